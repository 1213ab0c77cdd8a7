#include "log.h"

#include <string.h>

#include "base/log.h"
#include "base/message-ids.h"
#include "reconcile/ignored.h"
#include "sdk/str.h"

/* More tenants of one file are counted, not named. The journal drops messages after a flood. */
#define TENANTS_NAMED_MAX 100U

void source_log_errors(const char *path, const MrError *err, const char *advice) {
        for (const MrError *one = err; one; one = one->next) {
                _cleanup_free_ char *text = mr_error_text_one(one);
                bool has_path = strstr(text, path);
                log_error(NULL, MSG_RESOURCE_REFUSED, "%s%s%s%s.%s", has_path ? "" : path,
                          has_path ? "" : ": ", text, advice,
                          one->next ? "" : " Its previous content stays in effect.");
        }
}

static void report_warnings(const Document *document) {
        const MrResource *resource = &document->resource;

        MR_TREE_EACH (warning, document->warnings) {
                const char *path = mr_tree_get_string(warning, "path");
                if (mr_streq(mr_tree_get_string(warning, "reason"), "NotYet") ||
                    ignored_is_open(warning))
                        continue;
                log_warning(NULL, NULL, "%s:%lld:%lld: %s%s%s %s", document->source,
                            (long long) mr_tree_get_int(warning, "line", 0),
                            (long long) mr_tree_get_int(warning, "column", 0), path ? path : "",
                            path ? ":" : "", resource->name,
                            mr_tree_get_string(warning, "message"));
        }
}

void source_log_accepted(const char *path, const Documents *documents, const StoreFilePut *puts) {
        size_t n_tenants = 0;

        for (size_t i = 0; i < documents->n; i++)
                n_tenants += puts[i].has_changed && documents->items[i]->resource.kind->about_kind;
        if (n_tenants > TENANTS_NAMED_MAX)
                log_notice(NULL, MSG_RESOURCE_ACCEPTED,
                           "%s: accepted %zu new or changed resources.", path, n_tenants);
        for (size_t i = 0; i < documents->n; i++) {
                const MrResource *resource = &documents->items[i]->resource;
                if (!puts[i].has_changed)
                        continue;
                if (n_tenants <= TENANTS_NAMED_MAX || !resource->kind->about_kind)
                        log_notice(NULL, MSG_RESOURCE_ACCEPTED, "%s: accepted %s %s/%s.", path,
                                   resource->kind->name, resource->ns, resource->name);
                report_warnings(documents->items[i]);
        }
}
