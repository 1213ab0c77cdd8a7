/* What a record of records.h means for its resource. */

#include "records.h"

#include <errno.h>
#include <string.h>

#include "approval.h"
#include "internal/tenants.h"
#include "kubernetes/client/pace.h"
#include "str.h"

#define TEXT_MAX 16384U
/* Finalizers leave the server to the statuses of other new tenants. Each record adds this much. */
#define DELAY_EACH_USEC (SEC / 50)
#define DELAY_MAX_USEC (30 * SEC)

static uint64_t digest_of(const MrTree *resource) {
        return status_digest(mr_tree_find(resource, "status." STATUS_MANAGES, false));
}

static const char *metadata_text(const MrTree *resource, const char *key) {
        return mr_tree_get_string(mr_tree_get(resource, "metadata"), key);
}

static Record *add(RecordMap *map, const char *uid, const char *text, const MrTree *resource) {
        Record *record = mr_new(Record, 1);

        *record = (Record){.map = map,
                           .uid = mr_strdup(uid),
                           .text = mr_strdup(text),
                           .digest = digest_of(resource)};
        list_append(&map->records, &record->entry);
        map->size += strlen(text);
        map->of->n++;
        return record;
}

static void attach(Record *record, Watched *watched) {
        record->watched = watched;
        watched->record = record;
}

static bool is_new(const Watched *watched) {
        return !watched->has_status && (watched->is_creating || !watched->sent) &&
               !watched->is_deleting && !watched->is_foreign && !watched_has_our_finalizer(watched);
}

static int record_anew(Watched *watched, const MrTree *resource) {
        Follow *follow = watched->of->follow;
        _cleanup_buf_ MrBuf json = {};

        if (!follow->records || !follow->records->is_read || !is_new(watched) ||
            !mr_streq(metadata_text(resource, "uid"), watched->uid) ||
            pace_now(follow->event, CLOCK_MONOTONIC) < follow->records->paused_usec)
                return -EOPNOTSUPP;
        mr_json_write(resource, 0, &json);
        if (json.size > TEXT_MAX)
                return -E2BIG;
        attach(add(records_open_map(follow->records, json.size), watched->uid, mr_buf_text(&json),
                   resource),
               watched);
        watched->record->is_known = true;
        return 0;
}

int watched_record(Watched *watched, const MrTree *resource) {
        Record *record = watched->record;

        if (!record)
                return record_anew(watched, resource);
        record->is_outdated |= record->digest != digest_of(resource) || record_has_ended(record);
        return record->is_outdated ? -ESTALE : record->map->is_saved;
}

bool watched_is_recorded(const Watched *watched) {
        return watched->record && !watched->record->is_outdated;
}

uint64_t record_delay(const Watched *watched, uint64_t otherwise_usec) {
        if (!watched_is_recorded(watched))
                return otherwise_usec;
        const uint64_t usec = watched->record->map->of->n * DELAY_EACH_USEC;
        return usec < DELAY_MAX_USEC ? usec : DELAY_MAX_USEC;
}

bool watched_is_gone(const Watched *watched) {
        return watched->record && watched->record->is_gone;
}

bool record_matches(const Watched *watched, const MrTree *resource) {
        return !watched->record->is_gone &&
               mr_streq(metadata_text(resource, "uid"), watched->record->uid) &&
               (!metadata_text(resource, "deletionTimestamp") ||
                mr_has_finalizer(watched->of->kind, resource));
}

void record_merge(Watched *watched, MrTree *resource) {
        Record *record = watched->record;
        _cleanup_(mr_tree_freep) MrTree *recorded =
                watched->has_status ? NULL : mr_json_parse(record->text);

        /* A status "Creating" of the same spec may be older than the record. */
        if (recorded && mr_tree_get_int(mr_tree_get(resource, "status"), "observedGeneration", 0) <=
                                mr_tree_get_int(mr_tree_get(recorded, "metadata"), "generation", 0))
                mr_tree_set(resource, "status", mr_tree_copy(mr_tree_get(recorded, "status")));
        record->is_known = true;
}

/* The core gets what it would have found if the resource had had its finalizer. */
static void report_recorded(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *resource = mr_json_parse(watched->record->text);
        MrTree *metadata = mr_tree_need_map(resource, "metadata");

        watched_leave(watched);
        mr_tree_set_string(metadata, "deletionTimestamp",
                           mr_tree_get_string(metadata, "creationTimestamp"));
        mr_tree_append(mr_tree_need_list(metadata, "finalizers"),
                       mr_tree_new_string(MR_RECORD_FINALIZER));
        watched_take(watched, resource);
}

void record_note_status(Record *record, const MrTree *status) {
        const MrTree *approvals = mr_tree_get(status, MR_APPROVALS_KEY);
        _cleanup_buf_ MrBuf json = {};

        record->is_held = mr_tree_element(approvals, "reason", MR_DELETE_IN_CLUSTER);
        if (!record->is_held)
                return;
        _cleanup_(mr_tree_freep) MrTree *resource = mr_json_parse(record->text);
        MrTree *recorded = mr_tree_need_map(resource, "status");
        if (mr_tree_equal(approvals, mr_tree_get(recorded, MR_APPROVALS_KEY)))
                return;
        mr_tree_set(recorded, MR_APPROVALS_KEY, mr_tree_copy(approvals));
        mr_json_write(resource, 0, &json);
        free(record->text);
        record->text = mr_strdup(mr_buf_text(&json));
        record->is_changed = true;
        record->is_updating = false;
        records_sweep_soon(record->map->of);
}

static void warn_of_successor(const Watched *watched) {
        _cleanup_error_ MrError err = {};

        (void) mr_fail(&err, MR_TRANSIENT, NULL,
                       "%s/%s/%s waits until the deletion of the former resource of that name has "
                       "ended",
                       watched->of->kind->name, watched->ns, watched->name);
        records_warn(watched->record->map->of, &err);
}

/* A successor that a daemon has seen is from a restore, which has also brought the record back. */
static bool is_in_use(const Watched *watched, const MrTree *successor) {
        return mr_tree_get(successor, "status") || mr_has_finalizer(watched->of->kind, successor);
}

void record_report_gone(Watched *watched, const MrTree *found) {
        const MrFollowing *core = watched->of->follow->core;
        Record *record = watched->record;
        const bool is_successor = found && !mr_streq(metadata_text(found, "uid"), record->uid);

        if (is_successor && !record->is_known && is_in_use(watched, found)) {
                record->is_released = true;
                record->watched = NULL;
                watched->record = NULL;
                return records_sweep_soon(record->map->of);
        }
        if (is_successor && !record->has_successor)
                warn_of_successor(watched);
        record->has_successor |= is_successor;
        if (record->is_gone)
                return record_check(watched);
        /* A core that has not asked for the finalizer may not act yet, and would forget it. */
        const bool is_untouched =
                watched->is_reported && !watched->needs_finalizer && !record->is_released;
        record->is_gone = true;
        watched_forget_writes(watched);
        watched->needs_finalizer = false;
        if (!record->is_known || is_untouched)
                report_recorded(watched);
        else if (watched->is_reported)
                core->gone(core->userdata, watched->of->kind, watched->ns, watched->name);
        /* The core holds a resource whose deletion it has begun. */
        record->is_released = !watched->needs_finalizer;
        record_check(watched);
}

bool record_has_ended(const Record *record) {
        const Watched *watched = record->watched;

        return record->is_released || (record->is_held && record->has_successor) ||
               (watched && record->is_known && !record->is_gone && watched->has_status &&
                watched_has_our_finalizer(watched));
}

void record_check(Watched *watched) {
        if (watched->record && record_has_ended(watched->record))
                records_sweep_soon(watched->record->map->of);
}

void record_load(RecordMap *map, const char *uid, const char *text) {
        const Follow *follow = map->of->follow;
        _cleanup_(mr_tree_freep) MrTree *resource = mr_json_parse(text);
        Followed *kind = follow_find_kind(follow, mr_tree_get_string(resource, "kind"));
        const char *ns = metadata_text(resource, "namespace"),
                   *name = metadata_text(resource, "name");
        Record *record = add(map, uid, text, resource);

        if (!kind || !kind->kind->finalizer || !ns || !name ||
            (follow->namespaces && !mr_tree_has_string(follow->namespaces, ns)))
                return;
        Watched *watched = followed_need(kind, ns, name);
        /* A creation that timed out may have left a second record of the name. */
        record->is_released = watched->record;
        if (!watched->record)
                attach(record, watched);
        kind->is_listed = false;
        followed_list_again(kind);
}

void record_free(Record *record) {
        if (record->watched)
                record->watched->record = NULL;
        record->map->of->n--;
        list_remove(&record->entry);
        free(record->uid);
        free(record->text);
        free(record);
}

void record_drop(Record *record) {
        Watched *watched = record->watched;
        const bool is_gone = record->is_gone;

        if (record->has_successor)
                followed_list_again(watched->of);
        record_free(record);
        if (is_gone) {
                watched->is_reported = false;
                watched_drop(watched);
        } else if (watched)
                watched_check(watched);
}
