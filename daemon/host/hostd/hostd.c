#include "hostd.h"

#include <errno.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/message-ids.h"
#include "brain.h"
#include "call.h"
#include "host/common/peers.h"
#include "host/hostd/inspect/inspect.h"
#include "logs.h"
#include "private.h"
#include "sdk/str.h"
#include "sdk/timer.h"
#include "serial.h"
#include "show.h"
#include "standby.h"

/* A caller that waits for an observation. */
typedef struct Request {
        Hostd *hostd;
        sd_bus_message *message;
} Request;

static bool hostd_is_busy(const Hostd *hostd) {
        return hostd->n_queued > 0 || host_observer_is_busy(hostd->observer);
}

/* A batch or an observation borrows from the configuration, so it is reloaded only between them. */
static void config_need(Hostd *hostd) {
        if ((!hostd->config || !hostd_is_busy(hostd)) &&
            hostd_config_refresh(hostd->args.root, &hostd->config, &hostd->config_stat))
                host_observer_reconfigured(hostd->observer);
}

/* --- idleness */

static bool hostd_is_needed(const Hostd *hostd) {
        return hostd_is_busy(hostd) || hostd->has_subscribers || hostd->signings.first ||
               host_inhibitor_is_needed(hostd->inhibitor) || host_purger_is_needed(hostd->purger);
}

/* A call may have arrived while the name was being released. If so, stay and serve it. */
static int name_released(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        Hostd *hostd = userdata;

        (void) m;
        (void) ret_error;
        if (hostd_is_needed(hostd) && sd_bus_request_name(hostd->args.bus, HOSTD_NAME, 0) >= 0) {
                hostd->released = sd_bus_slot_unref(hostd->released);
                return 0;
        }
        return sd_event_exit(hostd->args.event, 0);
}

/* Release the name before exiting. A later call then activates a new process and is not lost. */
static int idle_expired(sd_event_source *source, uint64_t usec, void *userdata) {
        Hostd *hostd = userdata;

        (void) source;
        (void) usec;
        if (hostd_is_needed(hostd) || hostd->released)
                return 0;
        log_debug(NULL, NULL, "No subscribers are left; exiting.");
        return sd_bus_release_name_async(hostd->args.bus, &hostd->released, HOSTD_NAME,
                                         name_released, hostd);
}

/* Restarts the idle timer. Called whenever an activity ends. */
void hostd_idle_arm(Hostd *hostd) {
        (void) sd_event_source_set_time_relative(hostd->idle, hostd->args.idle_usec);
        (void) sd_event_source_set_enabled(hostd->idle, hostd_is_needed(hostd) ? SD_EVENT_OFF
                                                                               : SD_EVENT_ONESHOT);
}

static int subscribers_gone(sd_bus_track *track, void *userdata) {
        Hostd *hostd = userdata;

        (void) track;
        hostd->has_subscribers = false;
        hostd_idle_arm(hostd);
        return 1; /* 0 would make sd-bus call this again at once */
}

/* --- changes */

static void host_changed(void *userdata, const char *instance) {
        Hostd *hostd = userdata;

        if (!hostd->has_subscribers)
                return;
        config_need(hostd);
        host_watch_refresh(hostd->watch, hostd->config);
        (void) sd_bus_emit_signal(hostd->args.bus, HOSTD_PATH, HOSTD_NAME, "Changed", "s",
                                  instance);
}

static void growth_changed(void *userdata) {
        host_changed(userdata, "");
}

static const HostConfig *config_get(void *userdata) {
        config_need(userdata);
        return ((Hostd *) userdata)->config;
}

static void purger_changed(void *userdata, bool has_purged) {
        if (has_purged)
                host_changed(userdata, "");
        hostd_idle_arm(userdata);
}

static void disks_changed(void *userdata) {
        host_purger_restart(((Hostd *) userdata)->purger);
        host_changed(userdata, "");
}

static int method_subscribe(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        Hostd *hostd = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        (void) ret_error;
        int r = caller_check(m, &err);
        if (r < 0)
                return reply_error(m, r, &err);
        config_need(hostd);
        if (sd_bus_track_count_sender(hostd->subscribers, m) == 0)
                r = sd_bus_track_add_sender(hostd->subscribers, m);
        if (r < 0)
                return r;
        hostd->has_subscribers = true;
        host_watch_refresh(hostd->watch, hostd->config);
        hostd_idle_arm(hostd);
        return sd_bus_reply_method_return(m, NULL);
}

static int method_unsubscribe(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        Hostd *hostd = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        (void) ret_error;
        int r = caller_check(m, &err);
        if (r < 0)
                return reply_error(m, r, &err);
        (void) sd_bus_track_remove_sender(hostd->subscribers, m);
        return sd_bus_reply_method_return(m, NULL);
}

/* --- observe */

static void observed(void *userdata, int r, const MrError *err, const char *text) {
        Request *request = userdata;
        Hostd *hostd = request->hostd;

        if (r < 0)
                (void) reply_error(request->message, r, err);
        else
                (void) sd_bus_reply_method_return(request->message, "s", text);
        sd_bus_message_unref(request->message);
        free(request);
        hostd_queue_removals(hostd);
        hostd_idle_arm(hostd);
        (void) malloc_trim(0);
}

static int method_observe(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        Hostd *hostd = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        (void) ret_error;
        int r = caller_check(m, &err);
        if (r < 0)
                return reply_error(m, r, &err);
        config_need(hostd);
        Request *request = mr_new(Request, 1);
        *request = (Request){.hostd = hostd, .message = sd_bus_message_ref(m)};
        r = host_observer_run(hostd->observer, hostd->config, observed, request, &err);
        if (r < 0) {
                sd_bus_message_unref(request->message);
                free(request);
                return reply_error(m, r, &err);
        }
        hostd_idle_arm(hostd);
        return 1;
}

/* Checks the caller of a method that takes JSON, and reads that text. */
int hostd_call_read(Hostd *hostd, sd_bus_message *m, const char **ret_text, MrError *err) {
        int r = caller_check(m, err);
        if (r < 0)
                return r;
        config_need(hostd);
        if (sd_bus_message_read(m, "s", ret_text) < 0)
                return mr_fail(err, MR_INVALID, NULL, "the call carries no text; send JSON");
        return 0;
}

/* Logs, Show and Inspect. */
static int method_read(sd_bus_message *m, void *userdata, sd_bus_error *ret_error _unused_) {
        Hostd *hostd = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(mr_buf_wipe) MrBuf answer = {};
        const char *text = "", *method = sd_bus_message_get_member(m);

        int r = hostd_call_read(hostd, m, &text, &err);
        if (r < 0)
                return reply_error(m, r, &err);
        if (mr_streq(method, "Logs"))
                r = host_logs_read(hostd->config, text, &answer, &err);
        else if (mr_streq(method, "Show"))
                r = host_show(hostd->args.root, text, &answer, &err);
        else
                r = host_inspect_ask(hostd->args.root, &answer, &err);
        return r < 0 ? reply_error(m, r, &err) : sd_bus_reply_method_return(m, "s", answer.data);
}

/* --- sign */

static void signing_ended(void *userdata) {
        hostd_idle_arm(userdata);
}

static int method_sign(sd_bus_message *m, void *userdata, sd_bus_error *ret_error _unused_) {
        Hostd *hostd = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const char *text = "";

        int r = caller_check_local(m, &err);
        if (r >= 0)
                r = hostd_call_read(hostd, m, &text, &err);
        if (r >= 0)
                r = host_signing_start(&hostd->signings, hostd->config, m, text, &err);
        return r < 0 ? reply_error(m, r, &err) : 1;
}

/* --- the brain */

/* The signal makes the former brain observe, and so learn that it was replaced. */
int hostd_brain_admit(Hostd *hostd, const MrTree *brain, MrError *err) {
        int r = host_brain_admit(hostd->args.root, brain, err);
        if (r <= 0)
                return r;
        log_notice(NULL, NULL, "The millraced on %s manages this host now.",
                   mr_tree_get_string(brain, "name"));
        host_changed(hostd, "");
        return 0;
}

static int method_claim(sd_bus_message *m, void *userdata, sd_bus_error *ret_error _unused_) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(mr_tree_freep) MrTree *brain = NULL;
        const char *text = "";

        int r = hostd_call_read(userdata, m, &text, &err);
        if (r >= 0)
                r = mr_json_read(text, strlen(text), NULL, &brain, &err);
        if (r >= 0)
                r = hostd_brain_admit(userdata, brain, &err);
        return r < 0 ? reply_error(m, r, &err) : sd_bus_reply_method_return(m, NULL);
}

/* Advance and StoreCopy. */
static int method_store(sd_bus_message *m, void *userdata, sd_bus_error *ret_error _unused_) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const char *text = "", *root = ((Hostd *) userdata)->args.root;

        int r = hostd_call_read(userdata, m, &text, &err);
        if (r >= 0)
                r = mr_streq(sd_bus_message_get_member(m), "Advance")
                            ? host_serial_advance(root, text, &err)
                            : host_standby_store(root, text, &err);
        return r < 0 ? reply_error(m, r, &err) : sd_bus_reply_method_return(m, "s", "{}");
}

static int property_version(sd_bus *bus _unused_, const char *path _unused_,
                            const char *interface _unused_, const char *property _unused_,
                            sd_bus_message *reply, void *userdata _unused_,
                            sd_bus_error *ret_error _unused_) {
        return sd_bus_message_append(reply, "u", (uint32_t) HOST_PROTOCOL);
}

/* "Unprivileged" only switches off a check by capabilities that would refuse the daemon;
 * caller_check() decides. */
static const sd_bus_vtable hostd_vtable[] = {
        SD_BUS_VTABLE_START(0),
        SD_BUS_METHOD_WITH_ARGS("Observe", SD_BUS_NO_ARGS, SD_BUS_RESULT("s", host), method_observe,
                                SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Apply", SD_BUS_ARGS("s", batch), SD_BUS_RESULT("o", job),
                                hostd_method_apply, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Claim", SD_BUS_ARGS("s", brain), SD_BUS_NO_RESULT, method_claim,
                                SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Logs", SD_BUS_ARGS("s", request), SD_BUS_RESULT("s", page),
                                method_read, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Show", SD_BUS_ARGS("s", request), SD_BUS_RESULT("s", answer),
                                method_read, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Inspect", SD_BUS_ARGS("s", request), SD_BUS_RESULT("s", answer),
                                method_read, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("StoreCopy", SD_BUS_ARGS("s", part), SD_BUS_RESULT("s", answer),
                                method_store, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Advance", SD_BUS_ARGS("s", serial), SD_BUS_RESULT("s", answer),
                                method_store, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Sign", SD_BUS_ARGS("s", request), SD_BUS_RESULT("s", answer),
                                method_sign, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Subscribe", SD_BUS_NO_ARGS, SD_BUS_NO_RESULT, method_subscribe,
                                SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_METHOD_WITH_ARGS("Unsubscribe", SD_BUS_NO_ARGS, SD_BUS_NO_RESULT, method_unsubscribe,
                                SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_SIGNAL_WITH_ARGS("JobDone", SD_BUS_ARGS("o", job, "s", outcome), 0),
        SD_BUS_SIGNAL_WITH_ARGS("Changed", SD_BUS_ARGS("s", instance), 0),
        SD_BUS_PROPERTY("Version", "u", property_version, 0, SD_BUS_VTABLE_PROPERTY_CONST),
        SD_BUS_VTABLE_END,
};

static int hostd_sources_add(Hostd *hostd) {
        const HostdArgs *args = &hostd->args;

        int r = sd_event_add_time_relative(args->event, &hostd->idle, CLOCK_MONOTONIC,
                                           args->idle_usec, 0, idle_expired, hostd);
        if (r >= 0)
                r = defer_add_off(args->event, &hostd->next, hostd_job_next, hostd);
        if (r >= 0)
                r = sd_bus_track_new(args->bus, &hostd->subscribers, subscribers_gone, hostd);
        if (r >= 0)
                r = sd_bus_add_object_vtable(args->bus, &hostd->object, HOSTD_PATH, HOSTD_NAME,
                                             hostd_vtable, hostd);
        if (r >= 0)
                r = host_hold_new(args, &hostd->hold);
        if (r >= 0)
                r = host_inhibitor_new(args, &hostd->inhibitor);
        if (r >= 0)
                r = host_purger_new(args, hostd->disks,
                                    (HostPurgerCalls){config_get, purger_changed, hostd},
                                    &hostd->purger);
        return r;
}

int hostd_new(const HostdArgs *args, Hostd **ret, MrError *err) {
        _cleanup_(hostd_freep) Hostd *hostd = mr_new(Hostd, 1);

        hostd->args = *args;
        hostd->signings = (HostSignings){&hostd->args, signing_ended, hostd};
        hostd->last_id = now_usec();
        int r = host_disks_new(&hostd->args, (HostDisksCalls){config_get, disks_changed, hostd},
                               &hostd->disks);
        if (r >= 0)
                r = host_growth_new(args->event, hostd->disks, args->root, growth_changed, hostd,
                                    &hostd->growth);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot watch the disks");
        r = host_units_new(args->bus, &hostd->units, err);
        if (r >= 0)
                r = host_watch_new(args->event, args->bus, args->root, host_changed, hostd,
                                   &hostd->watch, err);
        if (r < 0)
                return r;
        hostd->observer =
                host_observer_new(args->bus, args->root, hostd->growth, hostd->disks, hostd->watch);
        r = hostd_sources_add(hostd);
        if (r >= 0)
                r = sd_bus_request_name(args->bus, HOSTD_NAME, 0);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot offer " HOSTD_NAME " on the bus");
        host_mounts_upgrade(args->root, hostd->units);
        /* An earlier process may have died between writing peers and loading them. After an
         * upgrade, the unit may also still run the old release. */
        (void) !host_units_restart(hostd->units, PEERS_UNIT, host_peers_told, NULL, NULL);
        *ret = TAKE(hostd);
        return 0;
}

Hostd *hostd_free(Hostd *hostd) {
        if (!hostd)
                return NULL;
        host_observer_free(hostd->observer);
        host_disks_free(hostd->disks);
        host_job_free(hostd->job);
        while (hostd->n_queued > 0)
                hostd_queue_drop_first(hostd);
        host_growth_free(hostd->growth);
        host_watch_free(hostd->watch);
        host_hold_free(hostd->hold);
        host_inhibitor_free(hostd->inhibitor);
        host_purger_free(hostd->purger);
        host_signings_done(&hostd->signings);
        host_units_free(hostd->units);
        sd_bus_slot_unref(hostd->object);
        sd_bus_slot_unref(hostd->released);
        sd_bus_track_unref(hostd->subscribers);
        sd_event_source_disable_unref(hostd->idle);
        sd_event_source_disable_unref(hostd->next);
        host_config_free(hostd->config);
        free(hostd);
        return NULL;
}
