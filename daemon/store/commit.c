/* Commits changes of resources in one transaction, then emits an event for each. */

#include <string.h>

#include "sdk/alloc.h"
#include "sdk/str.h"
#include "store/amend.h"
#include "store/write.h"

void write_done(Write *write) {
        mr_tree_free(write->object);
        mr_buf_done(&write->json);
        mr_buf_done(&write->before);
}

static const MrTree *labels_of(const MrTree *object) {
        return mr_tree_get(mr_tree_get(object, "metadata"), "labels");
}

void write_compare_labels(Write *write, const MrTree *stored) {
        if (!mr_tree_equal(labels_of(write->object), labels_of(stored)))
                mr_json_write(stored, 0, &write->before);
}

void write_stamp(Write *write, int64_t version) {
        MrTree *metadata = mr_tree_get(write->object, "metadata");
        _cleanup_free_ char *text = mr_strf("%lld", (long long) version);

        mr_tree_set_string(metadata, "resourceVersion", text);
        mr_tree_set_int(metadata, "generation", write->generation);
}

static int write_row(Store *store, const Write *write, const ObjectKey *key, MrError *err) {
        if (write->change == STORE_DELETED)
                return store_execute(store, err,
                                     "DELETE FROM resources WHERE kind = ? AND ns = ? AND name = ?",
                                     "sss", key->kind, key->ns, key->name);
        return store_execute(store, err,
                             "INSERT OR REPLACE INTO resources(kind, ns, name, uid, source, "
                             "generation, version, json)"
                             " VALUES(?, ?, ?, ?, ?, ?, ?, ?)",
                             "sssssiis", key->kind, key->ns, key->name,
                             mr_tree_get_string(mr_tree_get(write->object, "metadata"), "uid"),
                             write->source, write->generation, write->version,
                             mr_buf_text(&write->json));
}

static void write_return(Write *write, StoreResource *ret) {
        const MrTree *metadata = mr_tree_get(write->object, "metadata");

        *ret = (StoreResource){
                .kind = mr_strdup(mr_tree_get_string(write->object, "kind")),
                .ns = mr_strdup(mr_tree_get_string(metadata, "namespace")),
                .name = mr_strdup(mr_tree_get_string(metadata, "name")),
                .uid = mr_strdup(mr_tree_get_string(metadata, "uid")),
                .source = mr_strdup(write->source),
                .generation = write->generation,
                .version = write->version,
                .is_deleting = mr_tree_get(metadata, "deletionTimestamp") != NULL,
                .tree = TAKE(write->object),
        };
}

/* Within a transaction. */
static int write_one(Store *store, Write *write, bool in_memory, MrError *err) {
        ObjectKey key;

        int r = object_key(write->object, &key, err);
        if (r < 0)
                return r;
        write->version = ++store->version;
        write_stamp(write, write->version);
        mr_buf_clear(&write->json);
        mr_json_write(write->object, 0, &write->json);
        return in_memory ? unsaved_write(store, write, &key, err)
                         : write_row(store, write, &key, err);
}

static void write_tell(Store *store, Write *write) {
        const MrTree *metadata = mr_tree_get(write->object, "metadata");
        StoreEvent event = {.change = write->change,
                            .version = write->version,
                            .kind = mr_tree_get_string(write->object, "kind"),
                            .ns = mr_tree_get_string(metadata, "namespace"),
                            .name = mr_tree_get_string(metadata, "name"),
                            .is_status_only = write->is_status_only,
                            .before = write->before.size > 0 ? write->before.data : NULL};

        /* Other objects may come from YAML, with positions that the stored text lacks. */
        if (write->is_status_only)
                store_note_recent(store, mr_buf_text(&write->json), write->object);
        store_emit(store, event, mr_buf_take(&write->json));
}

static int write_to_disk(Store *store, Write *writes, size_t n, MrError *err) {
        _cleanup_transaction_ Transaction transaction = {};
        int r = writes->is_lazy ? store_begin_lazy(store, &transaction, err)
                                : store_begin(store, &transaction, err);

        if (r >= 0)
                r = unsaved_save(store, err);
        for (size_t i = 0; i < n && r >= 0; i++)
                r = write_one(store, &writes[i], false, err);
        if (r >= 0)
                r = store_save_version(store, err);
        if (r >= 0)
                r = store_commit(&transaction, err);
        if (r >= 0)
                unsaved_saved(store);
        return r;
}

static int write_to_memory(Store *store, Write *writes, size_t n, MrError *err) {
        _cleanup_transaction_ Transaction transaction = {};
        int r = store_begin(store, &transaction, err);

        for (size_t i = 0; i < n && r >= 0; i++)
                r = write_one(store, &writes[i], true, err);
        return r < 0 ? r : store_commit(&transaction, err);
}

/* Whether failed writes may be buffered in memory. An API write may not: it must be on disk before
 * the response. Platforms, files and status updates may, because they do not retry. */
static bool may_wait(const Write *writes, size_t n, const MrError *err) {
        bool all = err->kind == MR_TRANSIENT || err->kind == MR_DENIED;

        for (size_t i = 0; i < n; i++)
                all = all && (writes[i].is_status_only || !mr_streq(writes[i].source, "api"));
        return all;
}

void store_rehearse(Store *store, bool is_on) {
        store->is_rehearsal = is_on;
}

int write_commit_all(Store *store, Write *writes, size_t n, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;

        if (n == 0)
                return 0;
        if (store->is_rehearsal) {
                for (size_t i = 0; i < n; i++)
                        mr_tree_set_int(mr_tree_get(writes[i].object, "metadata"), "generation",
                                        writes[i].generation);
                return 0;
        }
        int r = write_to_disk(store, writes, n, &why);
        if (r < 0 && may_wait(writes, n, &why)) {
                r = write_to_memory(store, writes, n, NULL);
                if (r >= 0)
                        unsaved_begun(store, &why);
        }
        if (r < 0) {
                mr_error_move(err, &why);
                return r;
        }
        if (!writes->is_status_only)
                store_backup_due(store);
        for (size_t i = 0; i < n; i++)
                write_tell(store, &writes[i]);
        return 0;
}

int write_commit(Store *store, Write *write, StoreResource *ret, MrError *err) {
        int r = write_commit_all(store, write, 1, err);

        if (r >= 0 && ret)
                write_return(write, ret);
        return r;
}

int store_amend(Store *store, const StoreResource *changed, MrError *err) {
        _cleanup_write_ Write write = {.change = STORE_MODIFIED,
                                       .source = changed->source,
                                       .object = mr_tree_copy(changed->tree),
                                       .generation = changed->generation};

        return write_commit(store, &write, NULL, err);
}
