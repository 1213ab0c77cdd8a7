/* Creates, reads, updates and removes the ConfigMaps of records.h. */

#include <errno.h>
#include <string.h>
#include <systemd/sd-id128.h>

#include "kubernetes/client/pace.h"
#include "pruned.h"
#include "records.h"
#include "str.h"
#include "timer.h"

#define TIMEOUT_SEC 30
#define SIZE_MAX_BYTES 262144U
/* The tenants that arrive within this time after a creation share the next one. */
#define GATHER_USEC (SEC / 10)
#define SWEEP_USEC (SEC / 2)
#define BACKOFF_MAX_SEC 60
/* After a failed creation, new tenants get their status and finalizer first for this long. */
#define PAUSE_USEC (60 * SEC)
#define COMPONENT "new-resources"

static uint64_t moment(const Records *records) {
        return pace_now(records->follow->event, CLOCK_MONOTONIC);
}

static void arm(sd_event_source *timer, uint64_t at_usec) {
        if (sd_event_source_get_enabled(timer, NULL) <= 0)
                timer_at(timer, at_usec);
}

void records_warn(const Records *records, const MrError *err) {
        if (records->warned)
                records->warned(records->follow->concerned, err);
}

static RecordMap *add_map(Records *records, char *take_name) {
        RecordMap *map = mr_new(RecordMap, 1);

        map->of = records;
        map->name = take_name;
        list_append(&records->maps, &map->entry);
        return map;
}

static void map_free(RecordMap *map) {
        LIST_EACH (Record, record, &map->records)
                record_free(record);
        client_cancel(map->of->follow->client, map->request);
        list_remove(&map->entry);
        free(map->name);
        free(map);
}

static void send_request(RecordMap *map, const char *method, const MrTree *content,
                         ClientDone done) {
        _cleanup_free_ char *path = api_path(api_kind_of_manifest("ConfigMap"), map->of->ns,
                                             mr_streq(method, "POST") ? NULL : map->name);
        RequestArgs args = {
                .method = method,
                .path = path,
                .type = mr_streq(method, "PATCH") ? MERGE_TYPE : NULL,
                .content = content,
                .timeout_sec = TIMEOUT_SEC,
                /* Many tenants wait for it, so it goes before the requests for single ones. */
                .place_usec = 1,
                .done = done,
                .userdata = map,
        };

        map->request = client_request(map->of->follow->client, &args);
}

/* --- creating */

RecordMap *records_open_map(Records *records, size_t size) {
        RecordMap *last = list_item_or_null(records->maps.last, offsetof(RecordMap, entry));
        sd_id128_t id = {};

        arm(records->send, records->sent_usec + GATHER_USEC);
        if (last && !last->is_sent && last->size + size <= SIZE_MAX_BYTES)
                return last;
        (void) sd_id128_randomize(&id);
        return add_map(records, mr_strf("millrace-" COMPONENT "-" SD_ID128_FORMAT_STR,
                                        SD_ID128_FORMAT_VAL(id)));
}

/* Unless the server has refused the ConfigMap, it may exist, and is then deleted. */
static void on_created(void *userdata, int r, const MrError *err _unused_, unsigned status,
                       MrTree *take_answer) {
        RecordMap *map = userdata;
        Records *records = map->of;

        mr_tree_free(take_answer);
        map->request = NULL;
        map->is_saved = r >= 0;
        if (r < 0)
                records->paused_usec = moment(records) + PAUSE_USEC;
        LIST_EACH (Record, record, &map->records) {
                record->is_released |= r < 0;
                records->follow->concerns(records->follow->concerned, record->watched->ns,
                                          record->watched->name);
                if (status / 100 == 4)
                        record_drop(record);
        }
        if (map->records.n == 0)
                map_free(map);
        records_sweep_soon(records);
}

static void create(RecordMap *map) {
        _cleanup_(mr_tree_freep) MrTree *object = mr_tree_new_map();
        MrTree *metadata = mr_tree_need_map(object, "metadata"),
               *labels = mr_tree_need_map(metadata, "labels");

        mr_tree_set_string(object, "apiVersion", "v1");
        mr_tree_set_string(object, "kind", "ConfigMap");
        mr_tree_set_string(metadata, "name", map->name);
        /* With managed-by, a plan would take it for an obsolete object. */
        mr_tree_set_string(labels, "app.kubernetes.io/created-by", "millrace");
        mr_tree_set_string(labels, "app.kubernetes.io/component", COMPONENT);
        mr_tree_set_string(labels, "app.kubernetes.io/instance", map->of->owner);
        /* A restored resource has another uid, so its record would look like a deletion. */
        mr_tree_set_string(labels, "velero.io/exclude-from-backup", "true");
        LIST_EACH (Record, record, &map->records)
                mr_tree_set_string(mr_tree_need_map(object, "data"), record->uid, record->text);
        map->is_sent = true;
        send_request(map, "POST", object, on_created);
}

static int on_send(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Records *records = userdata;

        LIST_EACH (RecordMap, map, &records->maps)
                if (!map->is_sent)
                        create(map);
        records->sent_usec = moment(records);
        return 0;
}

/* --- updating and removing */

void records_sweep_soon(Records *records) {
        arm(records->sweep,
            moment(records) + (records->failures ? pace_backoff(records->failures, BACKOFF_MAX_SEC)
                                                 : SWEEP_USEC));
}

static void on_swept(void *userdata, int r, const MrError *err, unsigned status _unused_,
                     MrTree *take_answer) {
        RecordMap *map = userdata;
        Records *records = map->of;
        const bool is_done = r >= 0 || r == -ENOENT;

        mr_tree_free(take_answer);
        map->request = NULL;
        records->failures = is_done ? 0 : records->failures + 1;
        if (records->failures == 2)
                records_warn(records, err);
        LIST_EACH (Record, record, &map->records) {
                record->is_changed &= !(record->is_updating && is_done);
                if (record->is_leaving && is_done)
                        record_drop(record);
        }
        if (map->records.n == 0)
                map_free(map);
        records_sweep_soon(records);
}

static void sweep_map(RecordMap *map) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();
        MrTree *data = mr_tree_need_map(patch, "data");
        size_t n_leaving = 0;

        LIST_EACH (Record, record, &map->records) {
                record->is_leaving = record_has_ended(record);
                record->is_updating = record->is_changed;
                n_leaving += record->is_leaving;
                if (record->is_leaving)
                        mr_tree_set(data, record->uid, mr_tree_new_null());
                else if (record->is_updating)
                        mr_tree_set_string(data, record->uid, record->text);
        }
        if (n_leaving == map->records.n)
                send_request(map, "DELETE", NULL, on_swept);
        else if (mr_tree_size(data) > 0)
                send_request(map, "PATCH", patch, on_swept);
}

static int on_sweep(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        LIST_EACH (RecordMap, map, &((Records *) userdata)->maps)
                if (map->is_sent && !map->request)
                        sweep_map(map);
        return 0;
}

/* --- reading */

static void on_put(void *userdata, MrTree *object) {
        const char *name = mr_tree_get_string(mr_tree_get(object, "metadata"), "name");

        if (name)
                mr_tree_set(((Records *) userdata)->found, name,
                            mr_tree_copy(mr_tree_get(object, "data")));
}

static void on_remove(void *userdata _unused_, const MrTree *object _unused_) {
}

static void on_list(void *userdata _unused_, const char *ns _unused_) {
}

static void on_changed(void *userdata) {
        const Follow *follow = ((Records *) userdata)->follow;

        follow->changed(follow->userdata);
}

static int begin_read(Records *records, MrError *err) {
        static const WatchSink sink = {on_list, on_put, on_remove, on_list};
        _cleanup_free_ char *selector =
                mr_strf("labelSelector=app.kubernetes.io%%2Fcomponent%%3D" COMPONENT
                        "%%2Capp.kubernetes.io%%2Finstance%%3D%s",
                        records->owner);
        WatchArgs args = {
                .event = records->follow->event,
                .client = records->follow->client,
                .sink = &sink,
                .kind = api_kind_of_manifest("ConfigMap"),
                .selector = selector,
                .ns = records->ns,
                .is_once = true,
                .changed = on_changed,
                .userdata = records,
        };

        records->found = mr_tree_new_map();
        return watch_new(&args, &records->watch, err);
}

static void load_map(Records *records, const char *name, const MrTree *data) {
        RecordMap *map = add_map(records, mr_strdup(name));

        map->is_sent = map->is_saved = true;
        for (size_t i = 0; i < mr_tree_size(data); i++)
                record_load(map, mr_tree_key(data, i), mr_tree_string(mr_tree_at(data, i)) ?: "");
        records_sweep_soon(records);
}

int records_state(Records *records, MrError *err) {
        _cleanup_error_ MrError own = {};

        if (!records || records->is_read)
                return 1;
        if (!records->watch)
                return begin_read(records, err);
        int r = watch_state(records->watch, &own);
        if (r == 0 || (r < 0 && mr_error_kind(&own, r) != MR_DENIED)) {
                mr_error_move(err, &own);
                return r;
        }
        /* A daemon that has rights only in other namespaces does without records. */
        records->paused_usec = r < 0 ? UINT64_MAX : 0;
        records->is_read = true;
        records->watch = watch_free(records->watch);
        for (size_t i = 0; i < mr_tree_size(records->found); i++)
                load_map(records, mr_tree_key(records->found, i), mr_tree_at(records->found, i));
        records->found = mr_tree_free(records->found);
        return follow_state(records->follow, NULL, err);
}

/* --- life */

int records_new(Follow *follow, const char *ns, const char *lease, MrWarned warned, MrError *err) {
        Records *records = follow->records = mr_new(Records, 1);

        *records = (Records){.follow = follow,
                             .ns = mr_strdup(ns),
                             .owner = pruned_digest(lease),
                             .warned = warned};
        int r = timer_add_off(follow->event, &records->send, 1000, on_send, records);
        if (r >= 0)
                r = timer_add_off(follow->event, &records->sweep, 1000, on_sweep, records);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}

void records_free(Records *records) {
        if (!records)
                return;
        LIST_EACH (RecordMap, map, &records->maps)
                map_free(map);
        watch_free(records->watch);
        mr_tree_free(records->found);
        sd_event_source_disable_unref(records->send);
        sd_event_source_disable_unref(records->sweep);
        free(records->ns);
        free(records->owner);
        free(records);
}
