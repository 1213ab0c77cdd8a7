#include "records.h"

#include "sdk/str.h"

MrTree *host_record_read(const char *root, const char *folder, const char *name) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        return host_dir_open(root, folder, false, &dir, NULL) < 0 || dir.fd < 0
                       ? mr_tree_new_map()
                       : host_json_read(&dir, name);
}

int host_record_write(const char *root, const char *folder, const char *name, const MrTree *record,
                      MrError *err) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        int r = host_dir_open(root, folder, record != NULL, &dir, err);
        if (r < 0 || dir.fd < 0)
                return r;
        r = record ? host_json_write(&dir, name, record, err) : host_file_remove(&dir, name, err);
        return r <= 0 ? r : host_dir_sync(&dir, err);
}

int host_claim_abandon(const char *root, const char *claim, const char *cluster_id, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *record = mr_tree_new_map();

        mr_tree_set_string(record, "cluster_id", cluster_id);
        return host_record_write(root, HOST_RECORDS_ABANDONED, claim, record, err);
}

bool host_claim_is_abandoned(const char *root, const char *claim, const char *cluster_id) {
        _cleanup_(mr_tree_freep) MrTree *record =
                host_record_read(root, HOST_RECORDS_ABANDONED, claim);
        const char *id = mr_tree_get_string(record, "cluster_id");

        return id && (!cluster_id || mr_streq(id, cluster_id));
}

int host_records_forget(const char *root, const char *claim, MrError *err) {
        int r = host_record_write(root, HOST_RECORDS_SEEN, claim, NULL, err);

        return r < 0 ? r : host_record_write(root, HOST_RECORDS_ABANDONED, claim, NULL, err);
}

bool host_unit_was_killed(const char *root, const char *unit, uint64_t started_usec) {
        _cleanup_(mr_tree_freep) MrTree *record = host_record_read(root, HOST_RECORDS_KILLED, unit);

        return mr_tree_get_int(record, "started_usec", -1) == (int64_t) started_usec;
}
