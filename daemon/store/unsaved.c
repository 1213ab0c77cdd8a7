/* Buffers resources while the disk is full or failing. Platforms and files report a change only
 * once, so it must not be dropped. It goes into a temporary table in memory, which readers see as
 * stored. The next successful write flushes the table. */

#include <string.h>

#include "sdk/alloc.h"
#include "store/write.h"

#define COLUMNS "kind, ns, name, uid, source, generation, version, json"
#define RETRY_USEC UINT64_C(5000000)

/* A row without json is a removal. */
int unsaved_open(Store *store, MrError *err) {
        return store_run(store,
                         "CREATE TEMP TABLE unsaved(kind TEXT NOT NULL, ns TEXT NOT NULL, "
                         "name TEXT NOT NULL, uid TEXT, source TEXT, generation INTEGER, "
                         "version INTEGER, json TEXT, PRIMARY KEY(kind, ns, name))",
                         err);
}

int unsaved_write(Store *store, const Write *write, const ObjectKey *key, MrError *err) {
        bool is_removed = write->change == STORE_DELETED;
        int r = store_execute(
                store, err,
                "INSERT OR REPLACE INTO unsaved(" COLUMNS ") VALUES(?, ?, ?, ?, ?, ?, ?, ?)",
                "sssssiis", key->kind, key->ns, key->name,
                mr_tree_get_string(mr_tree_get(write->object, "metadata"), "uid"), write->source,
                write->generation, write->version, is_removed ? NULL : mr_buf_text(&write->json));

        return r < 0 ? r : 0;
}

int unsaved_save(Store *store, MrError *err) {
        static const char *const steps[] = {
                "INSERT OR REPLACE INTO resources(" COLUMNS ") SELECT " COLUMNS
                " FROM unsaved WHERE json IS NOT NULL",
                "DELETE FROM resources WHERE (kind, ns, name) IN "
                "(SELECT kind, ns, name FROM unsaved WHERE json IS NULL)",
                "DELETE FROM unsaved",
        };
        int64_t version;
        int r = store->has_unsaved ? store_next_version(store, &version, err) : 0;

        for (size_t i = 0; store->has_unsaved && r >= 0 && i < MR_ELEMENTS(steps); i++)
                r = store_execute(store, err, steps[i], "");
        return r < 0 ? r : 0;
}

void unsaved_saved(Store *store) {
        if (!store->has_unsaved)
                return;
        store->has_unsaved = false;
        if (store->save_timer)
                (void) sd_event_source_set_enabled(store->save_timer, SD_EVENT_OFF);
        store_backup_due(store);
}

static void try_later(Store *store) {
        if (!store->save_timer)
                return;
        (void) sd_event_source_set_time_relative(store->save_timer, RETRY_USEC);
        (void) sd_event_source_set_enabled(store->save_timer, SD_EVENT_ONESHOT);
}

void unsaved_begun(Store *store, const MrError *why) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (store->has_unsaved)
                return;
        store->has_unsaved = true;
        try_later(store);
        (void) mr_fail(&err, why->kind, NULL,
                       "%.*s; until that is fixed, changed resources are kept in memory and other "
                       "writes are refused",
                       (int) strcspn(why->message, ";"), why->message);
        if (store->failed)
                store->failed(store->failed_userdata, &err);
}

int store_save(Store *store, MrError *err) {
        _cleanup_transaction_ Transaction transaction = {};

        if (!store->has_unsaved)
                return 0;
        int r = store_begin(store, &transaction, err);
        if (r >= 0)
                r = unsaved_save(store, err);
        if (r >= 0)
                r = store_commit(&transaction, err);
        if (r >= 0)
                unsaved_saved(store);
        return r;
}

/* A checkpoint syncs the log, which the commit of a status does not. */
int store_sync(Store *store, MrError *err) {
        int r = store_save(store, err);

        store->n_edits++;
        return r < 0 || store->is_in_memory
                       ? r
                       : store_run(store, "PRAGMA main.wal_checkpoint(FULL)", err);
}

static int on_timer(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Store *store = userdata;

        if (store_save(store, NULL) < 0)
                try_later(store);
        return 0;
}

int unsaved_attach(Store *store, sd_event *event) {
        int r = sd_event_add_time_relative(event, &store->save_timer, CLOCK_MONOTONIC, 0, 0,
                                           on_timer, store);

        return r < 0 ? r
                     : sd_event_source_set_enabled(store->save_timer, store->has_unsaved
                                                                              ? SD_EVENT_ONESHOT
                                                                              : SD_EVENT_OFF);
}
