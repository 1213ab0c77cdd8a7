/* An observation asks the members that may have changed, polls a few others in turn, and waits a
 * short time for them. The rest keep their last answers, so the calls to one member during a roll
 * do not grow with the fleet.
 *
 * A member that fails or is silent is offline. It is retried in the background, so later
 * observations do not wait for it.
 *
 * A member is late before it is offline. The observation then ends with its last answer, and the
 * engine goes on with the resources that have nothing there. */

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "batch.h"
#include "environment.h"
#include "private.h"
#include "str.h"

/* The first call includes the login. */
#define FIRST_PATIENCE_USEC (5 * SEC)
#define PATIENCE_USEC (3 * SEC)
#define LATE_USEC (SEC / 4)
#define RETRY_MAX_SEC 8U
/* While the answer decides whether this daemon may act. */
#define RETRY_SOON_SEC 2U
/* A machine that loses power or its network reports nothing. Polling finds that. */
#define POLLED_MAX 8U
/* A smaller difference between clocks counts as none. */
#define CLOCK_TOLERANCE_MS 2000

static uint64_t usec_of(clockid_t clock) {
        struct timespec now = {};

        (void) clock_gettime(clock, &now);
        return (uint64_t) now.tv_sec * SEC + (uint64_t) now.tv_nsec / 1000;
}

uint64_t fleet_now_usec(void) {
        return usec_of(CLOCK_MONOTONIC);
}

int fleet_set_timer(Fleet *fleet, sd_event_source **source, uint64_t usec,
                    sd_event_time_handler_t handler) {
        *source = sd_event_source_disable_unref(*source);
        return sd_event_add_time(fleet->event, source, CLOCK_MONOTONIC, usec, 1000, handler, fleet);
}

/* --- one member */

/* The host read its clock at some time during the call. The daemon's may have jumped since. */
static int64_t clock_offset_sec(const Member *member, const MrTree *host) {
        int64_t age = (int64_t) (fleet_now_usec() - member->answered_usec),
                received = ((int64_t) usec_of(CLOCK_REALTIME) - age) / 1000,
                latency = (int64_t) (member->latency_usec / 1000),
                theirs = mr_tree_get_int(host, "time", -1);

        if (theirs < 0 || (theirs > received - latency - CLOCK_TOLERANCE_MS &&
                           theirs < received + CLOCK_TOLERANCE_MS))
                return 0;
        int64_t sec = (theirs - received + latency / 2) / 1000;
        /* Jitter must not rewrite the status. */
        return llabs(sec - member->clock_sec) <= 1 ? member->clock_sec : sec;
}

static void note_answer(Member *member, MrTree *take_answer) {
        mr_tree_free(member->answer);
        member->answer = take_answer;
        member->latency_usec = fleet_now_usec() - member->asked_usec;
        member->answered_usec = fleet_now_usec();
        member->failures = 0;
        member->is_refused = false;
        member->is_changed = member->is_applying;
        free(TAKE(member->offline));
        free(TAKE(member->outranked));
}

/* Returns whether the reason is new. */
static bool note_failure(Member *member, int r, const MrError *err) {
        unsigned sec = member->failures < 3 ? 1U << member->failures : RETRY_MAX_SEC;

        if (sec > RETRY_SOON_SEC && err->kind == MR_TRANSIENT &&
            (r == LINK_NOT_HELD || !member->fleet->has_seen_others))
                sec = RETRY_SOON_SEC;
        member->failures++;
        member->is_refused = err->kind != MR_TRANSIENT;
        member->retry_usec = fleet_now_usec() + sec * SEC;
        return member_set_offline(member, err->message);
}

static void on_answer(void *userdata, int r, const MrError *err, MrTree *take_answer);

static void ask(Member *member) {
        _cleanup_error_ MrError err = {};

        member->asked_usec = fleet_now_usec();
        member->is_late = member->is_stale = false;
        int r = link_observe(member->link, on_answer, member, &err);
        member->is_asked = r >= 0;
        if (member->is_asked)
                return;
        note_failure(member, r, &err);
        contest_note(member, r, NULL);
}

/* --- retries */

/* A machine stays offline until its batch has ended, or its answer could show half of it. A
 * daemon that yields asks the others too, which frees them. */
static bool needs_retry(const Member *member) {
        return (member->offline || member->fleet->self.yields) && member->link &&
               !member->is_asked && !member->is_applying;
}

static uint64_t silent_usec(const Member *member) {
        return member->asked_usec + member_patience_usec(member);
}

static bool may_fall_silent(const Member *member) {
        return member->is_late && member->is_asked && !member->offline;
}

static int on_retry(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Fleet *fleet = userdata;
        bool is_news = false;

        for (size_t i = 0; i < fleet->n; i++) {
                Member *member = fleet->members[i];
                if (needs_retry(member) && member->retry_usec <= fleet_now_usec())
                        ask(member);
                if (may_fall_silent(member) && silent_usec(member) <= fleet_now_usec())
                        is_news |= member_set_offline(member, "it does not answer");
        }
        fleet_schedule_retry(fleet);
        if (is_news)
                fleet->changed(fleet->userdata, NULL, NULL);
        return 0;
}

void fleet_schedule_retry(Fleet *fleet) {
        uint64_t next = UINT64_MAX;

        for (size_t i = 0; i < fleet->n; i++) {
                const Member *member = fleet->members[i];
                if (needs_retry(member) && member->retry_usec < next)
                        next = member->retry_usec;
                if (may_fall_silent(member) && silent_usec(member) < next)
                        next = silent_usec(member);
        }
        (void) fleet_set_timer(fleet, &fleet->retry, next, on_retry);
}

/* --- the observation */

static void finish(Fleet *fleet) {
        _cleanup_free_ Machine *machines = mr_new(Machine, fleet->n);
        _cleanup_error_ MrError refusal = {};
        MrObserved done = TAKE(fleet->observed);
        MrObservation observation;

        fleet->has_observed = true;
        fleet->deadline = sd_event_source_disable_unref(fleet->deadline);
        for (size_t i = 0; i < fleet->n; i++) {
                Member *member = fleet->members[i];
                if (member->is_awaited && silent_usec(member) <= fleet_now_usec())
                        member_set_offline(member, "it does not answer");
                member->is_late |= member->is_awaited;
                member->is_awaited = false;
                member->clock_sec = clock_offset_sec(member, mr_tree_get(member->answer, "host"));
                machines[i] = (Machine){
                        .name = member->name,
                        .document = member->document,
                        .answer = member->answer,
                        .offline = member->offline,
                        .offline_since = member->offline_since,
                        .clock_sec = member->clock_sec,
                        .is_local = member->is_local,
                        .is_refused = member->is_refused || !member->link,
                        .is_cached = member->is_cached,
                        .is_late = member->is_late && !member->offline,
                };
        }
        fleet_schedule_retry(fleet);
        int r = contest_check(fleet, &refusal);
        if (r < 0)
                return done(fleet->observed_userdata, r, &refusal, NULL);
        observation_of_machines(machines, fleet->n, &observation);
        done(fleet->observed_userdata, 0, NULL, &observation);
}

/* The last answer can stand in only if it shows all that the daemon has done there. */
static uint64_t awaited_usec(const Member *member) {
        if (!member->answer || member->is_changed || member->is_local || member->fleet->is_patient)
                return silent_usec(member);
        return member->asked_usec + LATE_USEC + 2 * member->latency_usec;
}

/* When the observation ends without further answers; 0: it awaits none. */
static uint64_t deadline_of(const Fleet *fleet) {
        uint64_t deadline = 0;

        for (size_t i = 0; i < fleet->n; i++)
                if (fleet->members[i]->is_awaited && awaited_usec(fleet->members[i]) > deadline)
                        deadline = awaited_usec(fleet->members[i]);
        return deadline;
}

static int on_deadline(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Fleet *fleet = userdata;

        if (!contest_is_open(fleet) ||
            fleet_set_timer(fleet, &fleet->deadline, fleet_now_usec() + LATE_USEC, on_deadline) < 0)
                finish(fleet);
        return 0;
}

/* Takes note of the end of a call. Returns whether the engine should observe again. */
static bool note_result(Member *member, int r, const MrError *err, MrTree *take_answer) {
        _cleanup_error_ MrError incomplete = {};

        /* The last complete answer stays, or the nodes of the machine would seem to be gone. */
        if (r >= 0 && (r = answer_check(take_answer, &incomplete)) < 0)
                err = &incomplete;
        if (r == -EOWNERDEAD && !member->outranked)
                member->outranked = mr_strdup(err->message);
        /* A late answer must not bring it online before its abandoned batch has ended. */
        if (r < 0 || (member->offline && member->is_applying)) {
                mr_tree_free(take_answer);
                return r < 0 && note_failure(member, r, err);
        }
        member->fleet->needs_patience |= member->is_late;
        note_answer(member, take_answer);
        return true;
}

static int observe_all(Fleet *fleet, MrError *err);

static void on_answer(void *userdata, int r, const MrError *err, MrTree *take_answer) {
        _cleanup_error_ MrError before = {}, after = {};
        Member *member = userdata;
        Fleet *fleet = member->fleet;
        const bool was_awaited = member->is_awaited;

        member->is_asked = member->is_awaited = false;
        (void) !contest_check(fleet, &before);
        contest_note(member, r, take_answer);
        bool is_news = note_result(member, r, err, take_answer);
        if (restored_may_end(fleet)) {
                restored_end(fleet);
                if (fleet->observed && observe_all(fleet, NULL) >= 0)
                        return;
        }
        (void) !contest_check(fleet, &after);
        is_news |= !mr_streq(before.message, after.message);
        if (r < 0 || member->offline || fleet->self.yields)
                fleet_schedule_retry(fleet);
        if (was_awaited && deadline_of(fleet) == 0 && !contest_is_open(fleet))
                finish(fleet);
        else if (was_awaited)
                (void) fleet_set_timer(fleet, &fleet->deadline, deadline_of(fleet), on_deadline);
        else if (is_news)
                fleet->changed(fleet->userdata, NULL, NULL);
}

/* A slow member gets more time, or it would never be part of an observation. */
uint64_t member_patience_usec(const Member *member) {
        return member->answer ? PATIENCE_USEC + 2 * member->latency_usec : FIRST_PATIENCE_USEC;
}

void fleet_refresh(Fleet *fleet) {
        for (size_t i = 0; i < fleet->n; i++)
                fleet->members[i]->is_stale = true;
}

static bool has_current_answer(const Member *member) {
        return member->answer && !member->offline && !member->is_stale && !member->is_changed &&
               !member->is_late;
}

/* A restored process is refused from its start, so it has members that no retry would ask. */
static bool needs_first_call(const Fleet *fleet) {
        for (size_t i = 0; fleet->self.is_restored && i < fleet->n; i++)
                if (!fleet->members[i]->offline && !fleet->members[i]->is_asked)
                        return true;
        return false;
}

static int observe_all(Fleet *fleet, MrError *err) {
        /* Retries find out when a refusal has ended. */
        int r = contest_check(fleet, err);
        if (r < 0 && !needs_first_call(fleet)) {
                fleet_schedule_retry(fleet);
                return r;
        }
        fleet->is_patient = fleet->needs_patience;
        fleet->needs_patience = false;
        for (size_t i = 0; i < POLLED_MAX; i++)
                fleet->members[fleet->polled++ % fleet->n]->is_stale = true;
        for (size_t i = 0; i < fleet->n; i++) {
                Member *member = fleet->members[i];
                /* Neither its last answer nor the late one shows the batch that it got since. */
                if (!member->offline && member->is_asked && member->is_changed)
                        member_set_offline(member, "it does not answer");
                member->is_cached = has_current_answer(member);
                if (member->offline || member->is_asked || member->is_cached)
                        continue;
                ask(member);
                member->is_awaited = member->is_asked;
        }
        uint64_t deadline = deadline_of(fleet);
        fleet_schedule_retry(fleet);
        r = fleet_set_timer(fleet, &fleet->deadline, deadline, on_deadline);
        /* Without the timer, the calls still end the observation. */
        return r < 0 && deadline == 0 ? mr_fail_errno(err, -r, NULL, "cannot set a timer") : 0;
}

static void on_single_answer(void *userdata, int r, const MrError *failure, MrTree *take_answer) {
        Fleet *fleet = userdata;
        MrObserved done = TAKE(fleet->observed);
        MrObservation observation = {};
        _cleanup_error_ MrError err = {};

        fleet->has_observed = true;
        if (r >= 0) {
                r = observation_of_host(take_answer, &observation, &err);
                failure = &err;
        } else {
                mr_tree_free(take_answer);
        }
        if (r >= 0 && observation.host)
                mr_tree_set_int(observation.host, MR_MACHINE_KEY(clock_sec),
                                clock_offset_sec(&(Member){.answered_usec = fleet_now_usec()},
                                                 observation.host));
        done(fleet->observed_userdata, r, failure, r < 0 ? NULL : &observation);
}

int fleet_observe(Fleet *fleet, MrObserved done, void *userdata, MrError *err) {
        if (fleet->observed)
                return mr_fail(err, MR_BUG, NULL, "an observation is under way already");
        if (fleet->self.is_restored && fleet_is_single(fleet))
                restored_end(fleet);
        int r = fleet_is_single(fleet)
                        ? link_observe(fleet->members[0]->link, on_single_answer, fleet, err)
                        : observe_all(fleet, err);
        if (r < 0)
                return r;
        fleet->observed = done;
        fleet->observed_userdata = userdata;
        return 0;
}
