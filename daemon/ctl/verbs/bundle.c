/* millctl bundle: collects data for remote diagnosis. The daemon masks a resource's own secrets
 * before it answers. */

#include "ctl/verbs/bundle.h"

#include <errno.h>
#include <string.h>

#include "base/file.h"
#include "ctl/ctl-api.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define VERSIONS "versions.json"

static void add_tree(Backup *bundle, const char *name, const MrTree *tree) {
        mr_json_write(tree, MR_JSON_PRETTY, backup_add(bundle, name));
}

/* A message may quote a secret of another resource, such as a variable of a connector's workers.
 * Names stay, because a Secret may hold one too. So does the rest of a record, for its replay. */
static MrTree *copy_masked(const Masks *masks, const char *key, const MrTree *tree,
                           bool is_record) {
        const char *text = mr_tree_string(tree);
        const bool is_map = mr_tree_type(tree) == MR_TREE_MAP;

        if (masks && text &&
            (mr_streq(key, "message") || mr_streq(key, "trace") ||
             (!is_record && strchr(text, ' '))))
                return masks_copy(masks, tree);
        if (mr_tree_size(tree) == 0)
                return mr_tree_copy(tree);
        MrTree *copy = is_map ? mr_tree_new_map() : mr_tree_new_list();
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                const char *name = is_map ? mr_tree_key(tree, i) : key;
                MrTree *value = copy_masked(masks, name, mr_tree_at(tree, i), is_record);
                (void) (is_map ? mr_tree_set(copy, name, value) : mr_tree_append(copy, value));
        }
        return copy;
}

/* Store the error in place of missing data. Bundles matter most when something is broken. The
 * caller frees the result. */
static MrTree *add_answer(Ctl *ctl, const Masks *masks, Backup *bundle, const char *name,
                          const char *target) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (api_get(ctl, target, &tree, &err) < 0) {
                mr_tree_free(tree);
                tree = mr_tree_new_map();
                mr_tree_set_string(tree, "error", err.message);
        }
        _cleanup_(mr_tree_freep) MrTree *masked =
                copy_masked(masks, "", tree, mr_ends_with(name, "/record.json"));
        add_tree(bundle, name, masked);
        return TAKE(tree);
}

static void add_resource(Ctl *ctl, const Masks *masks, Backup *bundle, const MrKind *kind,
                         const MrTree *object, MrTree *described) {
        static const char *const views[] = {"record", "describe"};
        const MrTree *metadata = mr_tree_get(object, "metadata");
        const char *ns = mr_tree_get_string(metadata, "namespace"),
                   *name = mr_tree_get_string(metadata, "name");

        for (size_t i = 0; i < MR_ELEMENTS(views); i++) {
                _cleanup_free_ char *target = api_own_target(ns, kind->plural, name, views[i]);
                _cleanup_free_ char *file =
                        mr_strf("%s/%s/%s/%s.json", kind->plural, ns, name, views[i]);
                _cleanup_(mr_tree_freep) MrTree *answer =
                        add_answer(ctl, masks, bundle, file, target);
                if (mr_streq(views[i], "describe"))
                        mr_tree_append(described, TAKE(answer));
        }
}

/* A kind without its own plan appears in the records of the resources that use it. */
static int add_kind(Ctl *ctl, const Masks *masks, Backup *bundle, const MrKind *kind,
                    MrTree *described, MrError *err) {
        _cleanup_free_ char *target = api_target(kind, ctl->relay.ns, NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        if (!mr_kind_is_planned(kind))
                return 0;
        int r = api_get(ctl, target, &list, err);
        const MrTree *items = mr_tree_get(list, "items");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(items); i++)
                add_resource(ctl, masks, bundle, kind, mr_tree_at(items, i), described);
        return r;
}

static int collect(Ctl *ctl, Backup *bundle, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *versions = NULL, *described = mr_tree_new_list();
        const Registry *registry;

        int r = ctl_registry(ctl, &registry, err);
        if (r >= 0)
                r = api_get(ctl, "/version", &versions, err);
        if (r < 0)
                return r;
        _cleanup_(masks_freep) Masks *masks = bundle_masks_new(ctl);
        mr_tree_set_string(versions, "millctl", MILLRACE_VERSION);
        add_tree(bundle, VERSIONS, versions);
        _cleanup_free_ char *holds = ctl->relay.ns
                                             ? api_own_target(ctl->relay.ns, "holds", NULL, NULL)
                                             : mr_strdup("/apis/millrace.io/v1/holds");
        mr_tree_free(add_answer(ctl, masks, bundle, "holds.json", holds));
        for (size_t i = 0; r >= 0 && registry_kinds(registry)[i]; i++)
                r = add_kind(ctl, masks, bundle, registry_kinds(registry)[i], described, err);
        return r < 0 || !masks ? r : bundle_add_logs(ctl, masks, described, bundle, err);
}

static bool is_bundle(const MrBuf *file) {
        _cleanup_(backup_done) Backup bundle = {};

        return backup_unpack(file, &bundle, NULL) >= 0 && backup_find(&bundle, VERSIONS);
}

static int bundle_write(Ctl *ctl, const char *path, MrError *err) {
        _cleanup_(backup_done) Backup bundle = {};
        _cleanup_buf_ MrBuf packed = {};

        int r = backup_check_target(path, "bundle", is_bundle, err);
        if (r >= 0)
                r = collect(ctl, &bundle, err);
        if (r >= 0)
                r = backup_pack(&bundle, &packed, err);
        if (r >= 0)
                r = write_file_atomic(path, mr_buf_text(&packed), packed.size, 0600, err);
        if (r >= 0)
                fprintf(ctl->out, "%s: %zu files, %zu bytes; values of secrets are masked.\n", path,
                        bundle.n, packed.size);
        return r;
}

/* The kubectl plugin writes the file, because that is on its machine. */
static int bundle_print(Ctl *ctl, MrError *err) {
        _cleanup_(backup_done) Backup bundle = {};
        _cleanup_buf_ MrBuf packed = {};

        if (ctl->relay.mark)
                return mr_fail(err, MR_INVALID, NULL,
                               "this kubectl-millrace cannot write a bundle; install that of "
                               "version " MILLRACE_VERSION);
        int r = collect(ctl, &bundle, err);
        if (r >= 0)
                r = backup_pack(&bundle, &packed, err);
        if (r >= 0)
                (void) fwrite(mr_buf_text(&packed), 1, packed.size, ctl->raw);
        return r;
}

int verb_bundle(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl, "name the file to write");
        int r = ctl->relay.command ? bundle_print(ctl, &err)
                                   : bundle_write(ctl, ctl->options.arguments[0], &err);
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}
