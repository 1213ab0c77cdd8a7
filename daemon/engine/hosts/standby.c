/* Keeps a sealed copy of the state on each standby host.
 *
 * A copy holds the keys of the CAs, which no API client may get. So a standby is not a field of a
 * Host. Root names it in a file next to the daemon's ssh key, together with a key for its copy. */

#include <errno.h>
#include <string.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/host-paths.h"
#include "io/standby-copy.h"
#include "model/host-states.h"
#include "private.h"
#include "store/recovery.h"

/* One copy covers the changes of this time. A large state waits longer, so that copies take at most
 * a twentieth of the loop. */
#define DELAY_USEC SEC
#define DELAY_FACTOR 20
/* A copy is renewed without a change too, in case the standby has lost it. */
#define REFRESH_USEC (3600 * SEC)
/* Observations share the connection, and must not wait long behind a part. */
#define PART_SIZE ((size_t) 192 * 1024)
#define BACKUP_RECENT_DAYS 7 /* also in standbys_risk(), and in the alert MillraceBackupOld */
#define KEEPS_COPY                                                                                 \
        "the daemon's state has gone back in time, so %s keeps its last copy until the review "    \
        "ends; to use that copy, stop millraced here and run 'millctl host promote' on %s"

struct Standbys {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        WorkQueue *queue;
        const Review *review;
        const Serial *serial;
        List all;
};

/* A former one stays while a copy is pending, because a call to its host cannot be cancelled. */
typedef struct Standby {
        Standbys *standbys;
        ListEntry entry;
        char *name, *resource; /* of its Host */
        char *key;             /* NULL: it is no longer a standby */
        sd_event_source *timer, *watch;
        int changes; /* store_changes() at the last copy */
        uint64_t delay_usec;
        bool is_pending;  /* a copy is due soon, or under way */
        bool is_outdated; /* its key has changed since the last copy began */
        bool has_copy;
        char *error; /* why the last copy failed; NULL: it did not */
        unsigned failures;
        /* The copy under way. */
        MrBuf sealed;
        size_t sent;
        char key_id[MR_DIGEST_MAX];
} Standby;

/* The work of a thread. */
typedef struct Sealing {
        char *state, *resources, *settings, *control, *key;
        int64_t created;
        MrBuf sealed;
        MrError err;
} Sealing;

static const char *control_directory(const Standbys *standbys) {
        const char *chosen = mr_tree_get_string(standbys->args->platform_config, "brain");

        return chosen ? chosen : CONTROL_DIRECTORY;
}

static MrMachine machine_of(const Standby *standby) {
        return observer_machine(standby->standbys->observer, standby->name);
}

static bool is_remote(const Standby *standby) {
        return standby->key && !machine_of(standby).is_local;
}

static void schedule(Standby *standby, uint64_t usec) {
        (void) sd_event_source_set_time_relative(standby->timer, usec);
        (void) sd_event_source_set_enabled(standby->timer, SD_EVENT_ONESHOT);
}

/* --- one copy */

static void finish(Standby *standby, const char *error) {
        bool has_copy = !error && !standby->is_outdated;

        if (has_copy != standby->has_copy || !mr_streq(error, standby->error))
                workqueue_add_all(standby->standbys->queue, NULL, NULL, 0,
                                  "the copy on a standby changed");
        if (error && !standby->error)
                log_warning(NULL, NULL, "The copy on the standby %s is stale: %s.", standby->name,
                            error);
        free(standby->error);
        standby->error = mr_strdup(error);
        standby->has_copy = has_copy;
        standby->failures = error ? standby->failures + 1 : 0;
        standby->is_pending = error;
        mr_buf_done(&standby->sealed);
        schedule(standby,
                 error ? standby->delay_usec + backoff_usec(standby->failures) : REFRESH_USEC);
}

static void send_part(Standby *standby);

static void on_stored(void *userdata, int r, const MrError *err, const MrTree *answer _unused_) {
        Standby *standby = userdata;

        if (r < 0 || standby->sent == standby->sealed.size)
                finish(standby, r < 0 ? err->message : NULL);
        else
                send_part(standby);
}

static void send_part(Standby *standby) {
        const Standbys *standbys = standby->standbys;
        _cleanup_(mr_tree_freep) MrTree *part = mr_tree_new_map();
        size_t left = standby->sealed.size - standby->sent, n = left < PART_SIZE ? left : PART_SIZE;
        _cleanup_error_ MrError err = {};
        _cleanup_buf_ MrBuf text = {};

        mr_base64(standby->sealed.data + standby->sent, n, &text);
        mr_tree_set_string(part, "key_id", standby->key_id);
        mr_tree_set_int(part, "offset", (int64_t) standby->sent);
        mr_tree_set_int(part, "size", (int64_t) standby->sealed.size);
        mr_tree_set_string(part, "content", text.data);
        serial_add(standbys->serial, standby->name, part);
        standby->sent += n;
        if (standbys->args->platform->platform->store_copy(observer_platform(standbys->observer),
                                                           standby->name, part, on_stored, standby,
                                                           &err) < 0)
                finish(standby, err.message);
}

static void sealing_work(void *data) {
        Sealing *sealing = data;
        _cleanup_(backup_done) Backup all = {.created = sealing->created};

        int r = backup_add_state(&all, sealing->state, &sealing->err);
        if (r >= 0)
                r = backup_add_control(&all, sealing->control, &sealing->err);
        if (r >= 0 && sealing->settings)
                r = backup_add_file(&all, BACKUP_SETTINGS, sealing->settings, &sealing->err);
        if (r >= 0 && sealing->resources)
                r = backup_add_resources(&all, sealing->resources, &sealing->err);
        if (r >= 0)
                (void) !standby_copy_write(&all, sealing->key, &sealing->sealed, &sealing->err);
}

static void sealing_done(void *data, void *userdata) {
        Sealing *sealing = data;
        Standby *standby = userdata;

        if (sealing->err.message)
                return finish(standby, sealing->err.message);
        mr_digest(sealing->key, strlen(sealing->key), standby->key_id);
        standby->sealed = sealing->sealed;
        sealing->sealed = (MrBuf){};
        standby->sent = 0;
        send_part(standby);
}

static void sealing_drop(void *data) {
        Sealing *sealing = data;

        free(sealing->state);
        free(sealing->resources);
        free(sealing->settings);
        free(sealing->control);
        secret_text_free(sealing->key);
        mr_buf_done(&sealing->sealed);
        mr_error_done(&sealing->err);
        free(sealing);
}

static int begin_copy(Standby *standby, MrError *err) {
        const EngineArgs *args = standby->standbys->args;
        uint64_t begun = now_usec();

        if (machine_of(standby).offline)
                return mr_fail(err, MR_TRANSIENT, NULL, "the host is offline");
        if (review_is_of_old_state(standby->standbys->review))
                return mr_fail(err, MR_TRANSIENT, NULL, KEEPS_COPY, standby->name, standby->name);
        int r = store_backup_all(args->store, err);
        if (r < 0)
                return r;
        standby->delay_usec = DELAY_USEC + DELAY_FACTOR * (now_usec() - begun);
        standby->changes = store_changes(args->store);
        standby->is_outdated = false;
        Sealing *sealing = mr_new(Sealing, 1);
        *sealing = (Sealing){.state = mr_strdup(args->state),
                             .resources = mr_strdup(args->resources),
                             .settings = mr_strdup(args->settings),
                             .control = mr_strdup(control_directory(standby->standbys)),
                             .key = mr_strdup(standby->key),
                             .created = now_realtime_sec()};
        r = worker_run(args->worker,
                       (WorkerTask){sealing_work, sealing_done, sealing_drop, sealing, standby},
                       err);
        if (r < 0)
                sealing_drop(sealing);
        return r;
}

static int on_due(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Standby *standby = userdata;
        _cleanup_error_ MrError err = {};

        standby->is_pending = is_remote(standby);
        if (standby->is_pending && begin_copy(standby, &err) < 0)
                finish(standby, err.message);
        return 0;
}

/* Runs after any other work of the loop, so it sees writes that the change feed lacks. */
static int on_work(sd_event_source *source _unused_, void *userdata) {
        Standby *standby = userdata;

        if (standby->is_pending || !machine_of(standby).is_seen || !is_remote(standby) ||
            (!standby->is_outdated &&
             standby->changes == store_changes(standby->standbys->args->store)))
                return 0;
        standby->is_pending = true;
        schedule(standby, standby->delay_usec);
        return 0;
}

/* --- the list */

Standbys *standbys_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                       WorkQueue *queue, const Review *review, const Serial *serial) {
        Standbys *standbys = mr_new(Standbys, 1);

        *standbys = (Standbys){.args = args,
                               .cache = cache,
                               .observer = observer,
                               .queue = queue,
                               .review = review,
                               .serial = serial};
        return standbys;
}

static Standby *standby_of(Standbys *standbys, const Tracked *host) {
        LIST_EACH (Standby, standby, &standbys->all)
                if (mr_streq(standby->resource, host->key))
                        return standby;
        return NULL;
}

static void standby_add(Standbys *standbys, const Tracked *host) {
        Standby *standby = mr_new(Standby, 1);

        *standby = (Standby){.standbys = standbys,
                             .name = mr_strdup(host->document->resource.name),
                             .resource = mr_strdup(host->key),
                             .delay_usec = DELAY_USEC};
        list_append(&standbys->all, &standby->entry);
        if (sd_event_add_time(standbys->args->event, &standby->timer, CLOCK_MONOTONIC, UINT64_MAX,
                              0, on_due, standby) < 0 ||
            sd_event_add_post(standbys->args->event, &standby->watch, on_work, standby) < 0)
                standby->error = mr_strdup("cannot set up the event loop");
}

static void standby_free(Standby *standby) {
        list_remove(&standby->entry);
        worker_cancel(standby->standbys->args->worker, standby);
        sd_event_source_disable_unref(standby->timer);
        sd_event_source_disable_unref(standby->watch);
        secret_text_free(standby->key);
        mr_buf_done(&standby->sealed);
        free(standby->name);
        free(standby->resource);
        free(standby->error);
        free(standby);
}

/* Keys belong to machine ids, so a new machine with an old name is not a standby. */
static const char *key_of(const MrTree *keys, const Tracked *host) {
        if (!host || !host->document || !host->document->resource.kind->is_machine)
                return NULL;
        return mr_tree_get_string(keys,
                                  mr_tree_find_string(host->document->tree, "spec.machineId"));
}

static MrTree *read_keys(const Standbys *standbys) {
        _cleanup_free_ char *path = mr_strf("%s/" CONTROL_STANDBYS, control_directory(standbys));
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        int r = read_file_capped(path, MR_DOCUMENT_MAX, &text, NULL);
        MrTree *keys = r < 0 ? NULL : mr_json_parse(text.data);
        if (!keys && r != -ENOENT)
                log_warning(NULL, NULL, "Cannot read %s; run 'millctl host standby' again.", path);
        return keys;
}

static bool has_state_to_lose(const Standbys *standbys) {
        return standbys->args->state && standbys->args->platform->platform->store_copy;
}

void standbys_load(Standbys *standbys) {
        _cleanup_(mr_tree_freep) MrTree *keys =
                has_state_to_lose(standbys) ? read_keys(standbys) : NULL;

        for (size_t i = 0; keys && i < cache_resources(standbys->cache)->n; i++)
                if (key_of(keys, cache_resources(standbys->cache)->items[i]) &&
                    !standby_of(standbys, cache_resources(standbys->cache)->items[i]))
                        standby_add(standbys, cache_resources(standbys->cache)->items[i]);
        LIST_EACH (Standby, standby, &standbys->all) {
                const char *key = key_of(keys, cache_get_key(standbys->cache, standby->resource));
                if (!key && !standby->is_pending) {
                        standby_free(standby);
                        continue;
                }
                /* The list and the settings are part of each copy, and may have changed too. */
                standby->changes = -1;
                if (mr_streq(key, standby->key))
                        continue;
                secret_text_free(standby->key);
                standby->key = mr_strdup(key);
                standby->is_outdated = true;
                standby->has_copy = false;
        }
}

void standbys_free(Standbys *standbys) {
        LIST_EACH (Standby, standby, &standbys->all)
                standby_free(standby);
        free(standbys);
}

/* --- status */

bool standby_exists(const Standbys *standbys, const char *name) {
        LIST_EACH (Standby, standby, &standbys->all)
                if (standby->key && mr_streq(standby->name, name))
                        return true;
        return false;
}

/* It has no time, because each new status causes another copy. */
void standby_report(Standbys *standbys, const Tracked *host, MrTree *status) {
        const Standby *standby = standby_of(standbys, host);

        if (!standby || !standby->key)
                return;
        mr_tree_set_string(status, "standby",
                           !is_remote(standby) ? STANDBY_CONTROL
                           : standby->error    ? STANDBY_STALE
                           : standby->has_copy ? STANDBY_CURRENT
                                               : STANDBY_COPYING);
        mr_tree_set_string(status, "standbyError", standby->error);
}

static bool is_on_several_hosts(const MrManifests *wanted) {
        const char *first = NULL;

        for (size_t i = 0; i < mr_manifests_nodes(wanted); i++) {
                const char *machine = mr_manifests_node_at(wanted, i)->machine;
                if (first && machine && !mr_streq(first, machine))
                        return true;
                first = first ? first : machine;
        }
        return false;
}

const char *standbys_risk(Standbys *standbys) {
        int64_t last;

        if (!has_state_to_lose(standbys))
                return NULL;
        LIST_EACH (Standby, standby, &standbys->all)
                if (is_remote(standby) && !standby->error)
                        return NULL;
        if (store_remembered_time(standbys->args->store, STORE_LAST_BACKUP, &last, NULL) > 0 &&
            last > now_realtime_sec() - BACKUP_RECENT_DAYS * INT64_C(86400))
                return NULL;
        return "no standby is current, and there is no backup of the last 7 days";
}

void standby_warn(Standbys *standbys, const Desire *desire) {
        LIST_EACH (Standby, standby, &standbys->all)
                if (is_remote(standby) && review_is_of_old_state(standbys->review))
                        return mr_manifests_warn(desire->wanted, "StandbyIsNewer", KEEPS_COPY,
                                                 standby->name, standby->name);
        const char *risk = is_on_several_hosts(desire->wanted) ? standbys_risk(standbys) : NULL;
        if (risk)
                mr_manifests_warn(
                        desire->wanted, "NoStandby",
                        "losing the control host would lose the CAs and passwords: %s; run "
                        "'millctl host standby NAME' or 'millctl backup FILE'",
                        risk);
}
