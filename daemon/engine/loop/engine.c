/* Connects the modules, and runs the work queue from the event loop. */

#include <systemd/sd-daemon.h>

#include "base/clock.h"
#include "base/message-ids.h"
#include "engine/secrets/aside.h"
#include "io/net/resolve.h"
#include "io/resident.h"
#include "private.h"

/* How long passes may block the event loop. Other work, such as a finished key, waits meanwhile. */
#define SLICE_USEC (SEC / 200)

void engine_kick(Engine *engine) {
        standbys_load(engine->standbys);
        workqueue_resync(engine->queue, "the settings or the hosts changed");
}

void engine_backups_changed(Engine *engine) {
        standbys_load(engine->standbys);
        workqueue_add_all(engine->queue, NULL, NULL, 0, "the backups changed");
}

bool engine_set_applying(Engine *engine, const char *ns, const char *id, bool is_of_tenants,
                         bool is_open) {
        const ApplyScope scope = is_of_tenants ? APPLY_OF_TENANTS : APPLY_OF_ALL;

        if (is_open)
                return workqueue_begin_apply(engine->queue, scope, ns, id);
        workqueue_end_apply(engine->queue, scope, ns, id);
        return true;
}

/* Sends the line for `systemctl status millraced` when it changes. Each line wakes systemd, so a
 * long queue of tenants sends one a second. */
static void notify_state(Engine *engine, CacheCounts counts) {
        if (workqueue_peek(engine->queue) && now_usec() < engine->state_line_usec + SEC)
                return;
        engine->state_line_usec = now_usec();
        char *text = observer_error(engine->observer)
                             ? mr_strf("STATUS=%s", observer_error(engine->observer))
                             : mr_strf("STATUS=%zu resources, %zu settled; %zu of %zu nodes ready.",
                                       counts.resources, counts.settled, counts.ready_nodes,
                                       counts.nodes);
        if (!mr_streq(text, engine->state_line))
                (void) sd_notify(false, text);
        free(engine->state_line);
        engine->state_line = text;
}

static void end_round(Engine *engine) {
        CacheCounts counts = cache_count(engine->cache);

        engine->n_rounds += engine->had_passes;
        engine->had_passes = false;
        notify_state(engine, counts);
        if (engine->first_round_done || observer_seen(engine->observer) == 0)
                return;
        engine->first_round_done = true;
        records_end_upgrade(&engine->records);
        log_notice(NULL, MSG_PASS_FINISHED, "The first pass over %zu resources is done.",
                   counts.resources);
        resident_trim();
}

/* Called when no queued resource can run. */
static void rest(Engine *engine) {
        if (!workqueue_peek(engine->queue))
                review_save(engine->review);
        end_round(engine);
        uint64_t next_usec = earlier_usec(workqueue_next_usec(engine->queue),
                                          tenants_next_usec(engine->tenants));
        (void) sd_event_source_set_time(engine->timer,
                                        earlier_usec(next_usec, serial_due_usec(engine->serial)));
        (void) sd_event_source_set_enabled(engine->timer, SD_EVENT_ONESHOT);
}

/* A platform that stores the statuses could not take a new one now. */
static void follow_sight(Engine *engine) {
        const char *error = observer_error(engine->observer);

        if (engine->args.platform->platform->follow)
                return;
        if (error)
                status_report_unobserved(&engine->reporter, error);
        else if (engine->is_blind)
                workqueue_add_all(engine->queue, NULL, NULL, 0, "the platform is observed again");
        engine->is_blind = error;
}

static void on_observed(void *userdata, bool is_first) {
        Engine *engine = userdata;

        follow_sight(engine);
        if (observer_error(engine->observer))
                return rest(engine);
        engine->are_ports_checked = false;
        records_count_nodes(&engine->records);
        if (review_begin(engine->review) && !is_first)
                workqueue_resync(engine->queue, "the state has gone back");
        if (is_first)
                records_begin_upgrade(&engine->records);
        if (is_first && engine->args.acts)
                engine->args.acts(engine->args.userdata);
        requests_recover(engine->requests);
        requests_read_triggers(engine->requests);
        if (is_first)
                secret_sync_begin(&engine->secrets);
        aside_tidy(&engine->secrets, NULL);
        observer_end_recovery(engine->observer);
        workqueue_observed(engine->queue);
        standalone_connect(engine->tenants);
}

/* A rise ends the evidence of an old state, so the marks of its review are saved first. */
static void advance_serial(Engine *engine) {
        const uint64_t due_usec = serial_due_usec(engine->serial);

        if (due_usec > 0 && due_usec <= now_usec())
                serial_raise(engine->serial, review_save(engine->review));
        serial_send(engine->serial);
}

/* Runs passes in time slices. Many resources take seconds, which would block the local API and
 * lease renewal. */
static int on_run(sd_event_source *source _unused_, void *userdata) {
        Engine *engine = userdata;
        uint64_t until_usec = now_usec() + SLICE_USEC;
        Tracked *next;

        advance_serial(engine);
        status_gather(engine->writer, true);
        while ((next = workqueue_peek(engine->queue))) {
                engine_reconcile(engine, next);
                if (now_usec() >= until_usec)
                        break;
        }
        status_gather(engine->writer, false);
        next = workqueue_peek(engine->queue);
        if (next)
                workqueue_wake(engine->queue);
        /* An observation would hold up everything but tenants. */
        if (next && !next->tenant)
                return 0;
        tenants_send(engine->tenants, next);
        workqueue_log_waits(engine->queue);
        if (workqueue_wants_observation(engine->queue)) {
                hosts_send(&engine->hosts);
                observer_begin(engine->observer);
        } else if (!observer_is_busy(engine->observer))
                rest(engine);
        return 0;
}

static int on_timer(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        workqueue_expire(((Engine *) userdata)->queue);
        return 0;
}

void engine_platform_changed(void *userdata, const char *ns, const char *name) {
        Engine *engine = userdata;

        observer_changed(engine->observer);
        /* Data may have been purged, and its cluster is no longer there to ask. Without resources
         * nobody asks either, and commands would answer from the old observation. */
        if (!ns && (mr_tree_size(observer_environment(engine->observer)->aside) > 0 ||
                    cache_resources(engine->cache)->n == 0))
                observer_want(engine->observer);
        workqueue_add_all(engine->queue, ns, name, WORK_OBSERVE, "the platform reported a change");
        tenants_platform_changed(engine->tenants, ns, name);
        workqueue_wake(engine->queue);
}

/* On hosts, the warning is of a clone that waits. After a rise its state is an old one, so what was
 * edited or deleted there needs a review if it takes over. */
static void on_warned(void *userdata, const MrError *err) {
        serial_make_due(((Engine *) userdata)->serial);
        log_warning(NULL, NULL, "%s.", err->message);
}

static void on_ended(void *userdata, const MrError *err) {
        Engine *engine = userdata;

        log_warning(NULL, NULL, "%s is closed and opened again, and nothing is done meanwhile: %s.",
                    engine->args.platform->name, err->message);
        engine->args.ended(engine->args.userdata);
}

static void on_kept(void *userdata, const char *ns, const char *name, const MrTree *secret) {
        secret_sync_take(&((Engine *) userdata)->secrets, ns, name, secret);
}

static int make_sources(Engine *engine, MrError *err) {
        int r = sd_event_add_defer(engine->args.event, &engine->run, on_run, engine);
        if (r >= 0)
                r = sd_event_source_set_enabled(engine->run, SD_EVENT_ONESHOT);
        /* Run after all pending events. */
        if (r >= 0)
                r = sd_event_source_set_priority(engine->run, SD_EVENT_PRIORITY_IDLE);
        if (r >= 0)
                r = sd_event_add_time(engine->args.event, &engine->timer, CLOCK_MONOTONIC,
                                      UINT64_MAX, 5000, on_timer, engine);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}

static void make_upper_modules(Engine *engine) {
        engine->hosts = (Hosts){.args = &engine->args,
                                .cache = engine->cache,
                                .observer = engine->observer,
                                .emitter = engine->emitter,
                                .monitor = &engine->monitor,
                                .reporter = &engine->reporter,
                                .standbys = engine->standbys};
        engine->planner = (Planner){.args = &engine->args,
                                    .cache = engine->cache,
                                    .observer = engine->observer,
                                    .emitter = engine->emitter,
                                    .requests = engine->requests,
                                    .review = engine->review,
                                    .tenants = engine->tenants,
                                    .hosts = &engine->hosts,
                                    .procedures = &engine->procedures};
        engine->applier = (Applier){.args = &engine->args,
                                    .cache = engine->cache,
                                    .observer = engine->observer,
                                    .queue = engine->queue,
                                    .emitter = engine->emitter,
                                    .secrets = &engine->secrets,
                                    .records = &engine->records,
                                    .review = engine->review,
                                    .tenants = engine->tenants,
                                    .ended = engine_steps_ended,
                                    .userdata = engine};
        engine->summaries = summaries_new(&engine->applier);
}

static void make_modules(Engine *engine) {
        const EngineArgs *args = &engine->args;
        ResourceCache *cache = engine->cache = cache_new(args);
        Observer *observer = engine->observer = observer_new(args, on_observed);
        WorkQueue *queue = engine->queue = workqueue_new(args, cache, observer, engine->run);
        Emitter *emitter = engine->emitter = emitter_new(args, observer);

        engine->means = (LookMeans){.event = args->event,
                                    .memo = tls_memo_new(observer_clocks(observer)),
                                    .worker = args->worker,
                                    .registry = args->registry,
                                    .resolver = resolver_new()};
        engine->secrets =
                (SecretSync){.args = args, .cache = cache, .observer = observer, .queue = queue};
        engine->records = (NodeRecords){.args = args,
                                        .cache = cache,
                                        .observer = observer,
                                        .queue = queue,
                                        .secrets = &engine->secrets};
        engine->requests = requests_new(args, cache, observer, queue, &engine->records);
        engine->monitor = (Monitor){.args = args,
                                    .means = &engine->means,
                                    .cache = cache,
                                    .observer = observer,
                                    .emitter = emitter};
        engine->meter = meter_new(args, cache, observer);
        engine->procedures =
                (Procedures){args, cache, observer, .used_finishes = mr_tree_new_map()};
        engine->serial = serial_new(args, observer, queue);
        engine->review = review_new(args, cache, observer, engine->serial);
        engine->tenants = tenants_new(args, &engine->means, cache, observer, queue, emitter,
                                      engine->review, engine_steps_ended, engine);
        engine->writer = status_writer_new(args);
        engine->reporter = (Reporter){.args = args,
                                      .observer = observer,
                                      .cache = cache,
                                      .emitter = emitter,
                                      .requests = engine->requests,
                                      .writer = engine->writer};
        engine->standbys =
                standbys_new(args, cache, observer, queue, engine->review, engine->serial);
        make_upper_modules(engine);
}

int engine_new(const EngineArgs *args, Engine **ret, MrError *err) {
        _cleanup_(engine_freep) Engine *engine = mr_new(Engine, 1);
        MrPlatformArgs platform = {
                .event = args->event,
                .config = args->platform_config,
                .changed = engine_platform_changed,
                .kept = on_kept,
                .ended = on_ended,
                .warned = on_warned,
                .userdata = engine,
                .following = args->following,
        };

        engine->args = *args;
        int r = make_sources(engine, err);
        make_modules(engine);
        if (r >= 0)
                r = serial_load(engine->serial, err);
        if (r >= 0)
                r = review_load(engine->review, err);
        if (r >= 0)
                r = observer_open(engine->observer, platform, err);
        if (r >= 0)
                r = engine_track_all(engine, err);
        if (r < 0)
                return r;
        engine->subscription = store_subscribe(args->store, engine_store_changed, engine);
        *ret = TAKE(engine);
        return 0;
}

void engine_configure(Engine *engine, int64_t grace_sec, int64_t resync_sec, int64_t day_sec) {
        engine->args.grace_sec = grace_sec;
        engine->args.resync_sec = resync_sec;
        engine->args.day_sec = day_sec;
        engine_kick(engine);
}

MrPlatform *engine_platform(const Engine *engine) {
        return observer_platform(engine->observer);
}

const Clocks *engine_clocks(const Engine *engine) {
        return observer_clocks(engine->observer);
}

Engine *engine_free(Engine *engine) {
        if (!engine)
                return NULL;
        store_unsubscribe(engine->subscription);
        LIST_EACH (WorkJob, job, workqueue_jobs(engine->queue))
                job->cancel(job);
        observer_close(engine->observer);
        summaries_free(engine->summaries);
        standbys_free(engine->standbys);
        engine_forget_all(engine);
        status_writer_free(engine->writer);
        meter_free(engine->meter);
        mr_tree_free(engine->procedures.used_finishes);
        tenants_free(engine->tenants);
        review_free(engine->review);
        serial_free(engine->serial);
        requests_free(engine->requests);
        emitter_free(engine->emitter);
        workqueue_free(engine->queue);
        observer_free(engine->observer);
        cache_free(engine->cache);
        tls_memo_free(engine->means.memo);
        resolver_free(engine->means.resolver);
        sd_event_source_disable_unref(engine->run);
        sd_event_source_disable_unref(engine->timer);
        free(engine->state_line);
        free(engine);
        return NULL;
}
