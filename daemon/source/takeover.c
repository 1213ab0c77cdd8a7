#include "takeover.h"

#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "internal/tenants.h"
#include "model/annotations.h"
#include "sdk/str.h"

#define SINCE_KEY "files/take-over-since"

static int64_t usec_of(struct timespec time) {
        return (int64_t) time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

int64_t source_takeover_since(Store *store) {
        _cleanup_(mr_tree_freep) MrTree *known = NULL;
        struct timespec now = {};
        int64_t since;

        (void) store_remembered(store, SINCE_KEY, &known, NULL);
        const char *stored = mr_tree_get_string(known, SINCE_KEY);
        if (stored && mr_parse_int(stored, &since) >= 0)
                return since;
        /* File times come from this clock. If the write fails, the next start tries again. */
        (void) clock_gettime(CLOCK_REALTIME_COARSE, &now);
        _cleanup_free_ char *text = mr_strf("%lld", (long long) usec_of(now));
        (void) store_remember(store, SINCE_KEY, text, NULL);
        return usec_of(now);
}

static bool is_older(const char *path, int64_t usec) {
        struct stat link, file;

        return lstat(path, &link) == 0 && stat(path, &file) == 0 && usec_of(link.st_ctim) < usec &&
               usec_of(file.st_ctim) < usec;
}

/* Earlier versions refused a file for an applied resource. Such a file may be long outdated, and an
 * upgrade must not enforce it. */
static int check_applied(const StoreResource *stored, int64_t since_usec, const char *path,
                         MrError *err) {
        if (mr_tree_get(mr_tree_find(stored->tree, "metadata.labels", false), MR_IMPORTED_LABEL) ||
            !is_older(path, since_usec))
                return 0;
        return mr_fail(
                err, MR_INVALID, NULL,
                "%s %s/%s was applied with millctl, and this file from before the upgrade may be "
                "outdated; check it with millctl plan -f, then touch it so that it takes over",
                stored->kind, stored->ns, stored->name);
}

/* Another file holds the resource already, and is still there. */
static int check_other_file(SourceIndex *index, const StoreResource *stored, const char *path,
                            MrError *err) {
        const char *other = stored->source + strlen("file:");
        _cleanup_free_ char *key = mr_resource_key(stored->kind, stored->ns, stored->name);
        const MrTree *there;

        if (mr_streq(other, path) || stored->is_deleting ||
            source_index_parsed(index, other, &there) < 0 || !mr_tree_get(there, key))
                return 0;
        return mr_fail(err, MR_INVALID, NULL, "%s %s/%s is in %s:%u already; remove one of the two",
                       stored->kind, stored->ns, stored->name, other,
                       (unsigned) mr_tree_get_int(there, key, 0));
}

int source_takeover_check(Store *store, SourceIndex *index, int64_t since_usec, const char *path,
                          const MrResource *resource, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        int r = 0;

        if (store_get(store, resource->kind->name, resource->ns, resource->name, &stored, NULL) < 0)
                return 0;
        if (mr_starts_with(stored.source, "file:"))
                r = check_other_file(index, &stored, path, err);
        else if (mr_streq(stored.source, "api"))
                r = check_applied(&stored, since_usec, path, err);
        return r < 0 ? mr_error_at(err, r, path, mr_tree_line(resource->tree),
                                   mr_tree_column(resource->tree))
                     : 0;
}
