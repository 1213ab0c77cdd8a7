#include "store/recovery.h"

#include <inttypes.h>

#include "sdk/alloc.h"
#include "sdk/str.h"
#include "store/private.h"
#include "store/records.h"

int store_remember_time(Store *store, const char *key, int64_t time, MrError *err) {
        _cleanup_free_ char *text = mr_strf("%" PRId64, time);

        return store_remember(store, key, text, err);
}

int store_remembered_time(Store *store, const char *key, int64_t *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        int r = store_remembered(store, key, &found, err);
        const char *text = mr_tree_get_string(found, key);
        return r < 0 ? r : text && mr_parse_int(text, ret) == 0;
}

int store_mark_restored(Store *store, int64_t created, MrError *err) {
        static const MrRecordType requests[] = {MR_RECORD_DISCARD, MR_RECORD_MOVE, MR_RECORD_RENEW,
                                                MR_RECORD_RESTART};
        int r = 0;

        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(requests); i++) {
                _cleanup_free_ char *prefix = mr_strf("%s/", mr_record_type_name(requests[i]));
                r = store_execute(store, err, "DELETE FROM remembered WHERE " STORE_BEGINS, "s",
                                  prefix);
        }
        return r < 0 ? r : store_remember_time(store, STORE_RESTORED, created, err);
}

int store_changes(const Store *store) {
        return sqlite3_total_changes(store->db);
}

uint64_t store_edits(const Store *store) {
        return store->n_edits;
}

int store_backup_all(Store *store, MrError *err) {
        store->is_backup_due = !store->is_in_memory;
        return store_backup(store, err);
}
