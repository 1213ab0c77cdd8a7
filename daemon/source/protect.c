#include "protect.h"

#include "base/file.h"
#include "base/log.h"
#include "internal/unreadable.h"
#include "model/annotations.h"
#include "model/cluster-stop.h"
#include "model/kind-names.h"
#include "model/overrides.h"
#include "model/protections.h"
#include "reconcile/expiry.h"
#include "refusal.h"
#include "store/amend.h"
#include "store/credentials.h"
#include "takeover.h"
#include "tree/yaml-parts.h"

/* It has no kind if the tree does not name one of our resources. */
static MrResource identify(const Registry *registry, const MrTree *tree) {
        const char *kind = mr_tree_find_string(tree, "kind"),
                   *name = mr_tree_find_string(tree, "metadata.name");

        return (MrResource){.kind = kind && name ? registry_find(registry, kind) : NULL,
                            .ns = mr_tree_find_string(tree, "metadata.namespace") ?: "default",
                            .name = name,
                            .tree = tree};
}

static bool find(Store *store, const MrResource *named, StoreResource *ret) {
        return named->kind &&
               store_get(store, named->kind->name, named->ns, named->name, ret, NULL) >= 0;
}

/* A stop that still waits must not begin after its user has withdrawn it. A file cannot withdraw
 * what a command has set. */
static bool withdraw_stop(StoreResource *stored, const MrTree *from) {
        MrTree *annotations = mr_tree_find(stored->tree, "metadata.annotations", false);

        if (!mr_tree_get(annotations, STOP_ANNOTATION_KEY) ||
            mr_tree_get(mr_tree_find(from, "metadata.annotations", false), STOP_ANNOTATION_KEY) ||
            stop_has_begun(mr_tree_get(stored->tree, "status")) ||
            mr_streq(stored->source, "api") || override_of(stored->tree, STOP_ANNOTATION_KEY))
                return false;
        mr_tree_remove(annotations, STOP_ANNOTATION_KEY);
        return true;
}

static void amend(const Registry *registry, Store *store, StoreResource *stored,
                  const MrTree *from) {
        _cleanup_error_ MrError err = {};
        const bool is_withdrawn = withdraw_stop(stored, from);

        if (!protections_add(registry, stored->tree, from) && !is_withdrawn)
                return;
        if (store_amend(store, stored, &err) < 0)
                log_error(NULL, NULL, "The new protection of %s %s/%s cannot be stored: %s",
                          stored->kind, stored->ns, stored->name, err.message);
        else
                log_notice(NULL, NULL, "The new protection of %s %s/%s is in force.", stored->kind,
                           stored->ns, stored->name);
}

void protect_copy(const Registry *registry, Store *store, const MrTree *resource) {
        MrResource named = identify(registry, resource);
        _cleanup_resource_ StoreResource stored = {};

        if (find(store, &named, &stored) && mr_streq(stored.source, STORE_SOURCE_PLATFORM))
                amend(registry, store, &stored, resource);
}

/* A store in memory has lost the accepted spec after a start. Without a spec, the nodes of a pool
 * would be removed. So the refused one stands in, with a mark that keeps the engine from acting. */
int protect_stand_in(const Registry *registry, Store *store, const MrTree *resource) {
        _cleanup_(document_freep) Document *document = NULL;
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(resource);

        int r = document_read(registry, mr_tree_copy(resource), NULL, &document, NULL);
        if (r < 0)
                return r;
        mr_tree_remove(mr_tree_get(copy, "metadata"), MR_UNREADABLE);
        refusal_recall_protections(copy);
        protection_set(copy, &(MrPair){ANNOTATION_REFUSED, "true"});
        return store_put_platform_resource(store, copy, NULL, NULL);
}

void protect_warn_of_expiry(Store *store, const char *ns, const char *key, const MrTree *refusal,
                            MrTree *status) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *stored = store_certificates_of(store, ns, key);

        refusal_warn_of_expiry(refusal, expiry_warning(arena, key, stored, NULL, INT64_MAX),
                               status);
}

/* --- files */

static void note_missed(const ProtectedFile *file, const MrResource *member) {
        const MrKind *kind = member->kind;

        if (!file->missed || !kind || !kind->owner_kind || !kind->owner_label || kind->is_task)
                return;
        const char *owner = mr_tree_get_string(mr_tree_find(member->tree, "metadata.labels", false),
                                               kind->owner_label);
        _cleanup_free_ char *key = mr_resource_key(kind->owner_kind, member->ns, owner ?: "");
        mr_tree_set_bool(file->missed, key, true);
}

/* Secrets are left out. A document of an unknown kind may be a misspelled one. */
static void note_written(const ProtectedFile *file, const MrResource *named) {
        if (!named->kind && mr_tree_size(named->tree) > 0)
                mr_tree_set(file->written, file->path, NULL);
        if (!named->kind || named->kind->is_data)
                return;
        _cleanup_free_ char *key = mr_resource_key(named->kind->name, named->ns, named->name);
        mr_tree_set(file->written, key, mr_tree_copy(named->tree));
}

static void protect_all(const ProtectedFile *file, const MrTree *documents) {
        MR_TREE_EACH (tree, documents) {
                MrResource named = identify(file->registry, tree);
                _cleanup_resource_ StoreResource stored = {};
                if (document_is_list(file->registry, tree)) {
                        protect_all(file, mr_tree_get(tree, "items"));
                        continue;
                }
                note_written(file, &named);
                if (!find(file->store, &named, &stored))
                        note_missed(file, &named);
                else if (!mr_streq(stored.source, STORE_SOURCE_PLATFORM) &&
                         source_takeover_check(file->store, file->index, file->takeover_usec,
                                               file->path, &named, NULL) >= 0)
                        amend(file->registry, file->store, &stored, tree);
        }
}

static bool allows_repeated_keys(const MrTree *tree _unused_, const void *userdata _unused_) {
        return true;
}

void protect_file(const ProtectedFile *file) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        _cleanup_error_ MrError err = {};

        /* A syntax error hides only its own document. */
        if (read_file_text(file->path, MR_DOCUMENT_MAX, &text, NULL) < 0 ||
            read_yaml_parts(mr_buf_text(&text), text.size, file->path,
                            (YamlSkip){allows_repeated_keys}, &documents, NULL, &err) < 0)
                mr_tree_set(file->written, file->path, NULL);
        protect_all(file, documents);
}
