/* millctl apply: everything is read and checked here first, so that an error names its line and
 * nothing is half-applied. */

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "ctl/ctl-api.h"
#include "ctl/losses.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* The daemon ends an apply that was not renewed for 30 seconds. */
#define RENEW_USEC (5 * UINT64_C(1000000))

/* The metadata that users set, plus the generation, which counts their other changes. */
static MrTree *what_users_change(const MrTree *object) {
        MrTree *metadata = mr_tree_copy(mr_tree_get(object, "metadata"));

        mr_tree_remove(metadata, "resourceVersion");
        mr_tree_remove(metadata, "managedFields");
        return metadata;
}

static bool is_unchanged(const MrTree *before, const MrTree *after) {
        _cleanup_(mr_tree_freep) MrTree *a = what_users_change(before),
                                        *b = what_users_change(after);
        return mr_tree_equal(a, b);
}

/* The daemon repeats what the document's own warnings said already, with quotes made harmless for a
 * header. */
static bool is_known(const Document *document, const char *text) {
        MR_TREE_EACH (warning, document->warnings) {
                const char *path = mr_tree_get_string(warning, "path");
                _cleanup_free_ char *own = mr_strf("%s%s%s", path ? path : "", path ? ": " : "",
                                                   mr_tree_get_string(warning, "message"));
                for (char *c = own; *c; c++)
                        if (*c == '"' || *c == '\\')
                                *c = '\'';
                if (strncmp(own, text, strlen(text)) == 0)
                        return true;
        }
        return false;
}

static void add_new_warnings(const Document *document, const MrTree *warnings, MrTree *all) {
        for (size_t i = 0; i < mr_tree_size(warnings); i++) {
                const char *text = mr_tree_string(mr_tree_at(warnings, i));
                if (!is_known(document, text))
                        ctl_add_warning(document, text, all);
        }
}

/* The daemon names fields; the document knows where they are. */
static int locate(const Document *document, int r, MrError *err) {
        if (!err->path)
                return r;
        mr_error_place(err, document->tree);
        return mr_error_at(err, r, document->source, 0, 0);
}

static int apply_one(Ctl *ctl, const Document *document, MrTree *warnings, MrError *err) {
        const MrResource *resource = &document->resource;
        _cleanup_free_ char *target = api_target(resource->kind, resource->ns, resource->name);
        _cleanup_free_ char *title = kind_title(resource->kind, resource->name);
        _cleanup_(mr_tree_freep) MrTree *before = NULL;
        _cleanup_error_ MrError absent = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};

        int r = api_get(ctl, target, &before, &absent);
        if (r < 0 && r != -ENOENT) {
                mr_error_move(err, &absent);
                return r;
        }
        r = api_call(ctl, "PATCH", target, "application/apply-patch+yaml", document->tree, &reply,
                     err);
        add_new_warnings(document, reply.warnings, warnings);
        if (r < 0)
                return locate(document, r, err);
        fprintf(ctl->out, "%s %s\n", title,
                !before                            ? "created"
                : is_unchanged(before, reply.body) ? "unchanged"
                                                   : "configured");
        return 0;
}

/* The paths that keep the daemon from acting on a part of the documents, as a set. Tenants of one
 * kind do not depend on each other, so the daemon works on thousands while the rest arrives. */
static MrTree *announcements_of(const Documents *documents) {
        _cleanup_free_ char *id = mr_strf("%d-%" PRIu64, getpid(), now_usec());
        MrTree *targets = mr_tree_new_map();
        bool are_related = false;

        for (size_t i = 1; i < documents->n; i++)
                are_related |=
                        !documents->items[i]->resource.kind->about_kind ||
                        documents->items[i]->resource.kind != documents->items[0]->resource.kind;
        for (size_t i = 0; are_related && i < documents->n; i++) {
                _cleanup_free_ char *target =
                        api_own_target(documents->items[i]->resource.ns, "applies", id, NULL);
                mr_tree_set(targets, target, NULL);
        }
        return targets;
}

/* Each write reports a missing right itself. */
static int announce(Ctl *ctl, const char *method, const MrTree *targets, MrError *err) {
        for (size_t i = 0; i < mr_tree_size(targets); i++) {
                _cleanup_error_ MrError why = MR_ERROR_INIT;
                _cleanup_reply_ ApiReply reply = {};
                int r = api_call(ctl, method, mr_tree_key(targets, i), NULL, NULL, &reply, &why);
                if (r < 0 && (reply.status == 0 || reply.status == 429)) {
                        mr_error_move(err, &why);
                        return r;
                }
        }
        return 0;
}

int apply_documents(Ctl *ctl, const Documents *documents) {
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_list(),
                                        *targets = announcements_of(documents);
        _cleanup_error_ MrError unended = MR_ERROR_INIT;
        Deadline renewal = {};
        int code = CTL_OK;

        ctl_warn_of_documents(ctl, documents);
        for (size_t i = 0; i < documents->n; i++) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;

                if (deadline_left_usec(renewal) == 0) {
                        if (announce(ctl, "PUT", targets, &err) < 0) {
                                code = ctl_fail(ctl, &err);
                                break;
                        }
                        renewal = deadline_in(RENEW_USEC);
                }
                if (apply_one(ctl, documents->items[i], warnings, &err) < 0) {
                        code = ctl_fail(ctl, &err);
                        if (err.kind == MR_TRANSIENT) /* The daemon is unreachable. */
                                break;
                }
        }
        (void) announce(ctl, "DELETE", targets, &unended);
        ctl_print_warnings(ctl, warnings);
        return code;
}

int verb_apply(Ctl *ctl) {
        _cleanup_documents_ Documents documents = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Registry *registry;

        if (ctl->options.n_files == 0 || ctl->options.n_arguments > 0)
                return ctl_misused(ctl, "name the files to apply: millctl apply -f FILE");
        if (ctl_documents(ctl, &registry, &documents, &err) < 0)
                return ctl_fail(ctl, &err);
        losses_warn(ctl, &documents);
        return apply_documents(ctl, &documents);
}
