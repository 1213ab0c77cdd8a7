/* Reading resources: rows become trees. */

#include <errno.h>
#include <string.h>

#include "sdk/alloc.h"
#include "sdk/resource.h"
#include "sdk/str.h"
#include "store/resources.h"
#include "tree/json-read.h"

/* Only one resource above this size is among the recent ones, which bounds their memory. */
#define LARGE_SIZE ((size_t) 128 * 1024)

void store_resource_done(StoreResource *resource) {
        free(resource->kind);
        free(resource->ns);
        free(resource->name);
        free(resource->uid);
        free(resource->source);
        mr_tree_free(resource->tree);
        *resource = (StoreResource){};
}

void store_resources_done(StoreResources *resources) {
        for (size_t i = 0; i < resources->n; i++)
                store_resource_done(&resources->items[i]);
        free(resources->items);
        *resources = (StoreResources){};
}

void store_forget_recent(Store *store) {
        for (size_t i = 0; i < MR_ELEMENTS(store->recent); i++) {
                free(store->recent[i].json);
                mr_tree_free(store->recent[i].tree);
                store->recent[i] = (Recent){};
        }
}

void store_note_recent(Store *store, const char *json, const MrTree *tree) {
        Recent *oldest = &store->recent[store->next_recent++ % MR_ELEMENTS(store->recent)];

        if (strlen(json) > LARGE_SIZE)
                store_forget_recent(store);
        free(oldest->json);
        mr_tree_free(oldest->tree);
        *oldest = (Recent){mr_strdup(json), mr_tree_copy(tree)};
}

#define COLUMNS "SELECT kind, ns, name, uid, source, generation, version, json FROM "
#define SAVED COLUMNS "resources "
/* Includes the resources that are buffered in memory. */
#define ALL                                                                                        \
        COLUMNS "(" COLUMNS "unsaved WHERE json IS NOT NULL UNION ALL " COLUMNS                    \
                "resources AS r WHERE NOT EXISTS (SELECT 1 FROM unsaved AS u "                     \
                "WHERE u.kind = r.kind AND u.ns = r.ns AND u.name = r.name)) "
#define THIS "WHERE kind = ? AND ns = ? AND name = ?"
#define THESE "WHERE (?1 IS NULL OR kind = ?1) AND (?2 IS NULL OR ns = ?2) ORDER BY kind, ns, name"

static MrTree *recall_or_read(Store *store, const char *json) {
        for (size_t i = 0; json && i < MR_ELEMENTS(store->recent); i++)
                if (mr_streq(json, store->recent[i].json))
                        return mr_tree_copy(store->recent[i].tree);
        MrTree *tree = read_stored_json(json);
        if (tree)
                store_note_recent(store, json, tree);
        return tree;
}

static StoreResource names_from_row(sqlite3_stmt *row) {
        return (StoreResource){
                .kind = mr_strdup(store_column(row, 0)),
                .ns = mr_strdup(store_column(row, 1)),
                .name = mr_strdup(store_column(row, 2)),
                .uid = mr_strdup(store_column(row, 3)),
                .source = mr_strdup(store_column(row, 4)),
                .generation = sqlite3_column_int64(row, 5),
                .version = sqlite3_column_int64(row, 6),
        };
}

static int resource_from_row(Store *store, sqlite3_stmt *row, bool is_listed, StoreResource *ret,
                             MrError *err) {
        const char *json = store_column(row, 7);
        MrTree *tree = is_listed ? read_stored_json(json) : recall_or_read(store, json);

        if (!tree)
                return store_damaged(store, err, "a resource in it cannot be read");
        *ret = names_from_row(row);
        ret->is_deleting = mr_tree_get(mr_tree_get(tree, "metadata"), "deletionTimestamp") != NULL;
        ret->tree = tree;
        return 0;
}

int store_get(Store *store, const char *kind, const char *ns, const char *name, StoreResource *ret,
              MrError *err) {
        _cleanup_statement_ sqlite3_stmt *statement = NULL;

        int r = store_prepare(store, &statement, err, store->has_unsaved ? ALL THIS : SAVED THIS,
                              "sss", kind, ns, name);
        if (r < 0)
                return r;
        r = store_step(store, statement, err);
        if (r < 0)
                return r;
        if (r == 0)
                return store_fail(err, ENOENT, MR_INVALID, "there is no %s %s in namespace %s",
                                  kind, name, ns);
        return resource_from_row(store, statement, false, ret, err);
}

int store_get_key(Store *store, const char *key, StoreResource *ret, MrError *err) {
        _cleanup_free_ char *kind = mr_strdup(key);
        char *ns, *name;

        return mr_resource_key_split(kind, &ns, &name)
                       ? store_get(store, kind, ns, name, ret, err)
                       : store_fail(err, ENOENT, MR_INVALID, "there is no resource %s", key);
}

static int list_rows(Store *store, const char *kind, const char *ns, bool with_trees,
                     StoreResources *ret, MrError *err) {
        _cleanup_statement_ sqlite3_stmt *statement = NULL;
        _cleanup_resources_ StoreResources list = {};
        size_t allocated = 0;

        int r = store_prepare(store, &statement, err, store->has_unsaved ? ALL THESE : SAVED THESE,
                              "ss", kind, ns);
        while (r >= 0 && (r = store_step(store, statement, err)) == 1) {
                MR_GROW(list.items, list.n, allocated);
                if (with_trees)
                        r = resource_from_row(store, statement, true, &list.items[list.n], err);
                else
                        list.items[list.n] = names_from_row(statement);
                list.n += r >= 0;
        }
        if (r < 0)
                return r;
        *ret = list;
        list = (StoreResources){};
        return 0;
}

int store_list(Store *store, const char *kind, const char *ns, StoreResources *ret, MrError *err) {
        return list_rows(store, kind, ns, true, ret, err);
}

int store_list_names(Store *store, const char *kind, StoreResources *ret, MrError *err) {
        return list_rows(store, kind, NULL, false, ret, err);
}
