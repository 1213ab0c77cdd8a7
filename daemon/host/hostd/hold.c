#include "hold.h"

#include <string.h>

#include "base/clock.h"
#include "brain.h"
#include "call.h"
#include "holder.h"
#include "host/hostd/observe/facts.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

struct HostHold {
        const HostdArgs *args;
        sd_bus_slot *object, *guard;
        sd_bus_track *track; /* of the holder's connection */
        HostHolder holder;
};

static HostCaller caller_of(sd_bus_message *m) {
        return (HostCaller){sd_bus_message_get_sender(m), now_usec()};
}

static void challenge(const HostHold *hold, const char *rival) {
        (void) sd_bus_emit_signal(hold->args->bus, HOSTD_PATH, HOSTD_NAME, "Contested", "s", rival);
}

static int on_holder_gone(sd_bus_track *track _unused_, void *userdata) {
        host_holder_drop(&((HostHold *) userdata)->holder);
        return 1; /* 0 would make sd-bus call this again at once */
}

static void track_holder(HostHold *hold) {
        const char *connection = hold->holder.connection;

        if (!connection || (hold->track && sd_bus_track_contains(hold->track, connection)))
                return;
        hold->track = sd_bus_track_unref(hold->track);
        if (sd_bus_track_new(hold->args->bus, &hold->track, on_holder_gone, hold) < 0 ||
            sd_bus_track_add_name(hold->track, connection) < 0)
                host_holder_drop(&hold->holder);
}

/* After a change of its machine id, a daemon reaches its own hostd over ssh too. That link must not
 * be its rival. */
static bool is_meant(const HostHold *hold, const MrTree *request) {
        _cleanup_free_ char *own = host_machine_id(hold->args->root);

        return mr_streq(mr_tree_get_string(request, "machine_id") ?: own, own);
}

static int method_hold(sd_bus_message *m, void *userdata, sd_bus_error *ret_error _unused_) {
        _cleanup_(mr_tree_freep) MrTree *request = NULL, *host = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf answer = {};
        HostHold *hold = userdata;
        const char *text;

        int r = sd_bus_message_read(m, "s", &text);
        if (r < 0)
                return r;
        host_brain_observe(hold->args->root, host);
        r = caller_check(m, &err);
        if (r >= 0)
                r = mr_json_read(text, strlen(text), NULL, &request, &err);
        if (r >= 0 && is_meant(hold, request))
                r = host_holder_ask(&hold->holder, caller_of(m), mr_tree_get(host, "brain"),
                                    request, &err);
        if (r < 0)
                return reply_error(m, r, &err);
        track_holder(hold);
        if (r == 0)
                return sd_bus_reply_method_return(m, "s", "{}");
        challenge(hold, mr_tree_get_string(request, "name"));
        mr_json_write(hold->holder.daemon, 0, &answer);
        return sd_bus_reply_method_return(m, "s", answer.data);
}

/* Runs before each method, and returns 0 to let it run. It stops a daemon that has lost the hold,
 * and does not know that yet. */
static int guard(sd_bus_message *m, void *userdata, sd_bus_error *ret_error _unused_) {
        const char *method = sd_bus_message_get_member(m), *text;
        const bool is_inhibit = mr_streq(method, "Inhibit");
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostHolder *holder = &((HostHold *) userdata)->holder;

        if (!holder->connection || mr_streq(holder->connection, caller_of(m).connection) ||
            !(is_inhibit || mr_streq(method, "Apply") || mr_streq(method, "Advance") ||
              mr_streq(method, "StoreCopy")) ||
            caller_check(m, NULL) < 0 || sd_bus_message_read(m, "s", &text) <= 0)
                return 0;
        _cleanup_(mr_tree_freep) MrTree *request = mr_json_parse(text);
        const MrTree *brain = is_inhibit ? request : mr_tree_get(request, "brain");
        if (!brain || !host_holder_refuses(holder, caller_of(m), brain))
                return 0;
        challenge(userdata, "an unknown machine");
        int r = mr_fail(&err, MR_TRANSIENT, NULL,
                        "another millraced with this identity, on %s, holds this host; if one "
                        "machine is a clone of the other, shut the clone down",
                        mr_tree_get_string(holder->daemon, "name"));
        (void) reply_error(m, r, &err);
        return 1;
}

static const sd_bus_vtable hold_vtable[] = {
        SD_BUS_VTABLE_START(0),
        SD_BUS_METHOD_WITH_ARGS("Hold", SD_BUS_ARGS("s", request), SD_BUS_RESULT("s", other),
                                method_hold, SD_BUS_VTABLE_UNPRIVILEGED),
        SD_BUS_SIGNAL_WITH_ARGS("Contested", SD_BUS_ARGS("s", rival), 0),
        SD_BUS_VTABLE_END,
};

int host_hold_new(const HostdArgs *args, HostHold **ret) {
        HostHold *hold = *ret = mr_new(HostHold, 1);

        hold->args = args;
        int r = sd_bus_add_object(args->bus, &hold->guard, HOSTD_PATH, guard, hold);
        return r < 0 ? r
                     : sd_bus_add_object_vtable(args->bus, &hold->object, HOSTD_PATH, HOSTD_NAME,
                                                hold_vtable, hold);
}

HostHold *host_hold_free(HostHold *hold) {
        if (!hold)
                return NULL;
        sd_bus_slot_unref(hold->object);
        sd_bus_slot_unref(hold->guard);
        sd_bus_track_unref(hold->track);
        host_holder_drop(&hold->holder);
        free(hold);
        return NULL;
}
