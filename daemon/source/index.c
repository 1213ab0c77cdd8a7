#include "index.h"

#include <errno.h>
#include <string.h>

#include "model/file-grace.h"
#include "sdk/str.h"

#define FILE_PREFIX "file:"

struct SourceIndex {
        const Registry *registry; /* borrowed, like the store */
        Store *store;
        /* map path → map key → whether the version of the file that was accepted last has it.
         * Entries may be outdated, but none is missing. */
        MrTree *stored;
        MrTree *parsed; /* map path → map key → line, or the error as a negative errno */
};

int source_index_new(const Registry *registry, Store *store, SourceIndex **ret, MrError *err) {
        _cleanup_resources_ StoreResources all = {};

        int r = store_list(store, NULL, NULL, &all, err);
        if (r < 0)
                return r;
        SourceIndex *index = *ret = mr_new(SourceIndex, 1);
        *index = (SourceIndex){.registry = registry,
                               .store = store,
                               .stored = mr_tree_new_map(),
                               .parsed = mr_tree_new_map()};
        for (size_t i = 0; i < all.n; i++) {
                const StoreResource *resource = &all.items[i];
                if (!mr_starts_with(resource->source, FILE_PREFIX))
                        continue;
                _cleanup_free_ char *key =
                        mr_resource_key(resource->kind, resource->ns, resource->name);
                mr_tree_set(mr_tree_need_map(index->stored, resource->source + strlen(FILE_PREFIX)),
                            key, NULL);
        }
        return r;
}

void source_index_free(SourceIndex *index) {
        if (!index)
                return;
        mr_tree_free(index->stored);
        mr_tree_free(index->parsed);
        free(index);
}

const char *source_index_path(const SourceIndex *index, size_t i) {
        return i < mr_tree_size(index->stored) ? mr_tree_key(index->stored, i) : NULL;
}

MrTree *source_index_keys(const Documents *documents) {
        MrTree *keys = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(documents->places); i++) {
                const Document *document =
                        documents->items[mr_tree_int(mr_tree_at(documents->places, i), 0)];
                mr_tree_set_int(keys, mr_tree_key(documents->places, i),
                                mr_tree_line(document->resource.tree));
        }
        return keys;
}

void source_index_add(SourceIndex *index, const char *path, const Documents *documents) {
        MrTree *keys = mr_tree_need_map(index->stored, path);

        for (size_t i = 0; i < mr_tree_size(keys); i++)
                mr_tree_set_bool(keys, mr_tree_key(keys, i), false);
        for (size_t i = 0; i < mr_tree_size(documents->places); i++)
                mr_tree_set_bool(keys, mr_tree_key(documents->places, i), true);
}

bool source_index_has_all(const SourceIndex *index, const char *path) {
        const MrTree *keys = mr_tree_get(index->stored, path);

        for (size_t i = 0; i < mr_tree_size(keys); i++)
                if (!mr_tree_bool(mr_tree_at(keys, i), false))
                        return false;
        return mr_tree_size(keys) > 0;
}

int source_index_is_stored(const SourceIndex *index, const char *key, const char *path,
                           MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_error_ MrError why = {};

        int r = store_get_key(index->store, key, &stored, &why);
        if (r == -ENOENT)
                return 0;
        if (r < 0) {
                mr_error_move(err, &why);
                return r;
        }
        return (!stored.is_deleting || file_grace_end(stored.tree)) &&
               mr_starts_with(stored.source, FILE_PREFIX) &&
               mr_streq(stored.source + strlen(FILE_PREFIX), path);
}

int source_index_stored(SourceIndex *index, const char *path, MrTree **ret, MrError *err) {
        const MrTree *known = mr_tree_get(index->stored, path);
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(known); i++) {
                int r = source_index_is_stored(index, mr_tree_key(known, i), path, err);
                if (r < 0)
                        return r;
                if (r > 0)
                        mr_tree_set(keys, mr_tree_key(known, i),
                                    mr_tree_copy(mr_tree_at(known, i)));
        }
        if (mr_tree_size(keys) > 0)
                mr_tree_set(index->stored, path, mr_tree_copy(keys));
        else
                mr_tree_remove(index->stored, path);
        *ret = TAKE(keys);
        return 0;
}

int source_index_parsed(SourceIndex *index, const char *path, const MrTree **ret) {
        if (!mr_tree_get(index->parsed, path)) {
                _cleanup_documents_ Documents documents = {};
                int r = documents_read_path(index->registry, path, NULL, &documents, NULL);
                mr_tree_set(index->parsed, path,
                            r < 0 ? mr_tree_new_int(r) : source_index_keys(&documents));
        }
        int r = (int) mr_tree_get_int(index->parsed, path, 0);
        *ret = r < 0 ? NULL : mr_tree_get(index->parsed, path);
        return r;
}

void source_index_forget(SourceIndex *index, const char *path) {
        if (path) {
                mr_tree_remove(index->parsed, path);
                return;
        }
        mr_tree_free(index->parsed);
        index->parsed = mr_tree_new_map();
}
