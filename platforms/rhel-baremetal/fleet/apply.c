/* Applies a batch in order. Consecutive actions for one machine go there together.
 *
 * No other resource acts during a batch. So the fleet pings the machine meanwhile, and gives the
 * batch up when the machine is silent. The link would notice that only after 20 s. A slow stop ends
 * the batch with -EINPROGRESS. */

#include <errno.h>

#include "private.h"
#include "restart.h"
#include "str.h"

#define WATCH_USEC (SEC / 4)

static void on_applied(void *userdata, int r, const MrError *err, MrResults results);
static int on_watch(sd_event_source *source, uint64_t usec, void *userdata);

/* Without the timer, the link still ends the batch. */
static void watch(Fleet *fleet) {
        (void) fleet_set_timer(fleet, &fleet->watch, fleet_now_usec() + WATCH_USEC, on_watch);
}

static void end_watch(Fleet *fleet) {
        fleet->target = NULL;
        fleet->watch = sd_event_source_disable_unref(fleet->watch);
        fleet->silent_usec = 0;
}

static bool ends_unit(const MrAction *action) {
        return action->manifest &&
               mr_streq(action->manifest->kind,
                        action->verb == MR_VERB_REMOVE ? "Unit" : MR_LASTING_STOP);
}

/* If action `at` is the first of consecutive unit removals or lasting stops on several machines,
 * returns their number. Otherwise returns 0. */
static size_t count_joint_ends(const Fleet *fleet, size_t at) {
        const MrAction *first = fleet->actions + at;
        bool is_spread = false;
        size_t n = 0;

        if (at > 0 && ends_unit(first - 1))
                return 0;
        for (; at + n < fleet->n_actions && ends_unit(first + n); n++)
                is_spread |= !mr_streq(first[n].machine, first->machine);
        return is_spread ? n : 0;
}

/* A node needs its quorum for a clean shutdown, so all machines begin these steps at once. Each
 * step is sent again in its turn, which waits for it and reports a failure. */
static void end_together(Fleet *fleet, const MrAction *actions, size_t n) {
        _cleanup_free_ MrAction *own = mr_new(MrAction, n);

        for (size_t i = 0; i < n; i++) {
                Member *member = fleet_member(fleet, actions[i].machine);
                size_t n_own = 0;

                for (size_t k = 0; k < n; k++)
                        if (mr_streq(actions[k].machine, actions[i].machine))
                                own[n_own++] = actions[k];
                /* A machine gets all its steps with the first one. */
                if (member && !member->offline && mr_streq(own[0].node, actions[i].node))
                        link_send_ahead(member->link, own, n_own);
        }
}

static int send_next(Fleet *fleet, MrError *err) {
        const MrAction *first = fleet->actions + fleet->n_done;
        Member *member = fleet_member(fleet, first->machine);

        int r = contest_check(fleet, err);
        if (r < 0)
                return r;
        if (!member || member->offline)
                return mr_fail(err, MR_TRANSIENT, NULL, "%s",
                               member ? member->offline : "it is not a Host any more");
        end_together(fleet, first, count_joint_ends(fleet, fleet->n_done));
        fleet->n_sent = 1;
        while (fleet->n_done + fleet->n_sent < fleet->n_actions &&
               mr_streq(first[fleet->n_sent].machine, first->machine) &&
               count_joint_ends(fleet, fleet->n_done + fleet->n_sent) == 0)
                fleet->n_sent++;
        r = link_apply(member->link, first, fleet->n_sent, on_applied, member, err);
        if (r < 0)
                return r;
        member->is_applying = member->is_changed = true;
        fleet->target = member;
        if (!member->is_local)
                watch(fleet);
        return 0;
}

/* Names the machine. */
static int locate(const Fleet *fleet, int r, const MrError *err, MrError *ret) {
        const char *machine = fleet->actions[fleet->n_done].machine, *path = err->path;

        return machine ? mr_fail(ret, mr_error_kind(err, r), path, "host %s: %s", machine,
                                 err->message)
                       : mr_fail(ret, mr_error_kind(err, r), path, "%s", err->message);
}

static void fail(Fleet *fleet, int r, const MrError *err, MrResults results) {
        _cleanup_error_ MrError located = {};
        MrApplied done = TAKE(fleet->applied);

        if (r != -EINPROGRESS)
                r = locate(fleet, r, err, &located);
        done(fleet->applied_userdata, r, &located,
             (MrResults){fleet->n_done + results.n_done, fleet->n_done + results.failed});
}

static void give_up(Fleet *fleet) {
        _cleanup_error_ MrError err = {};
        int r = mr_fail(&err, MR_TRANSIENT, NULL, "it does not answer");

        member_set_offline(fleet->target, err.message);
        end_watch(fleet);
        fleet->changed(fleet->userdata, NULL, NULL);
        fail(fleet, r, &err, mr_results_after(0));
}

static void on_pinged(void *userdata) {
        const Member *member = userdata;

        if (member == member->fleet->target)
                member->fleet->silent_usec = 0;
}

/* The silence is counted in ticks, so a daemon that was stalled does not blame the machine. */
static int on_watch(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Fleet *fleet = userdata;

        if (fleet->silent_usec >= member_patience_usec(fleet->target)) {
                give_up(fleet);
                return 0;
        }
        if (fleet->silent_usec == 0)
                link_ping(fleet->target->link, on_pinged, fleet->target);
        fleet->silent_usec += WATCH_USEC;
        watch(fleet);
        return 0;
}

static void on_applied(void *userdata, int r, const MrError *failure, MrResults results) {
        Member *member = userdata;
        Fleet *fleet = member->fleet;
        _cleanup_error_ MrError err = {};

        member->is_applying = false;
        if (member != fleet->target)
                return fleet_schedule_retry(fleet);
        end_watch(fleet);
        if (r < 0)
                return fail(fleet, r, failure, results);
        fleet->n_done += fleet->n_sent;
        if (fleet->n_done == fleet->n_actions) {
                MrApplied done = TAKE(fleet->applied);
                return done(fleet->applied_userdata, 0, NULL, mr_results_after(fleet->n_done));
        }
        r = send_next(fleet, &err);
        if (r < 0)
                fail(fleet, r, &err, mr_results_after(0));
}

int fleet_apply(Fleet *fleet, const MrAction *actions, size_t n, MrApplied done, void *userdata,
                MrError *err) {
        _cleanup_error_ MrError why = {};

        if (fleet->applied || n == 0)
                return mr_fail(err, MR_BUG, NULL, "a batch is empty, or another is under way");
        fleet->actions = actions;
        fleet->n_actions = n;
        fleet->n_done = 0;
        int r = send_next(fleet, &why);
        if (r < 0)
                return locate(fleet, r, &why, err);
        fleet->applied = done;
        fleet->applied_userdata = userdata;
        return 0;
}
