#include <assert.h>
#include <string.h>

#include "base/deadline.h"
#include "base/message-ids.h"
#include "events.h"
#include "io/command-name.h"
#include "reconcile/identity.h"
#include "reconcile/readiness.h"
#include "reconcile/secrets/request.h"
#include "ring.h"

/* The action of events that belong to no step. */
#define ACTION_LOOK "Reconcile"
/* A restart that waits longer than PATIENCE_USEC gets an event. After HELD_UP_MINUTES it becomes a
 * warning in the status. */
#define PATIENCE_USEC UINT64_C(30000000)
#define HELD_UP_MINUTES 10
#define HELD_UP_USEC (HELD_UP_MINUTES * UINT64_C(60000000))

struct Emitter {
        const EngineArgs *args;
        Observer *observer;
        Events *events;
        EmitterCounts counts;
};

typedef struct RestartWait {
        char *waits;      /* node, reason and subject of the wait that was reported last */
        Deadline event;   /* for the next report of the wait */
        char *held_up;    /* the warning about a long wait, or NULL */
        Deadline warning; /* for that warning, or its next update */
} RestartWait;

Emitter *emitter_new(const EngineArgs *args, Observer *observer) {
        Emitter *emitter = mr_new(Emitter, 1);

        *emitter = (Emitter){.args = args, .observer = observer, .events = events_new()};
        return emitter;
}

void emitter_free(Emitter *emitter) {
        events_free(emitter->events);
        free(emitter);
}

void emitter_forget(Tracked *tracked) {
        if (!tracked->wait)
                return;
        free(tracked->wait->waits);
        free(tracked->wait->held_up);
        free(TAKE(tracked->wait));
}

EmitterCounts emitter_counts(const Emitter *emitter) {
        return emitter->counts;
}

MrTree *emitter_events(const Emitter *emitter, const Tracked *tracked) {
        return events_of(emitter->events, tracked->key);
}

MrTree *emitter_events_after(const Emitter *emitter, int64_t version) {
        return events_after(emitter->events, version);
}

const char *emitter_held_up(const Tracked *tracked) {
        return tracked->wait ? tracked->wait->held_up : NULL;
}

char *failure_text(const Failure *failure) {
        return failure->err->message ? mr_error_text(failure->err)
                                     : mr_strdup(strerror(-failure->r));
}

typedef struct EventStyle {
        const char *reason; /* of the event */
        const char *message_id;
        int priority;
} EventStyle;

/* A step that follows a spec change is not a repair. */
static EventStyle style_of(const Tracked *tracked, const Step *step) {
        bool is_file = step->manifest && step->manifest->is_file;
        bool is_secret = step->manifest && mr_streq(step->manifest->kind, "Secret");

        if (step->verb == MR_VERB_RESTART)
                return (EventStyle){"Restarted", MSG_RESTART_BEGUN, LOG_NOTICE};
        if (step->verb == MR_VERB_START)
                return step->is_repair ? (EventStyle){"Repaired", MSG_NODE_REPAIRED, LOG_WARNING}
                                       : (EventStyle){"Started", MSG_NODE_STARTED, LOG_NOTICE};
        if (step->verb == MR_VERB_STOP)
                return (EventStyle){"Stopped", MSG_PART_APPLIED, LOG_NOTICE};
        if (is_secret && step->verb != MR_VERB_REMOVE &&
            mr_ends_with(step->manifest->name, REQUEST_SUFFIX))
                return (EventStyle){"Requested", MSG_PART_APPLIED, LOG_INFO};
        if (is_secret && step->verb != MR_VERB_REMOVE)
                return (EventStyle){"Issued", MSG_CERTIFICATE_ISSUED, LOG_NOTICE};
        if (step->is_repair && !step->is_of_drain && tracked->is_in_force)
                return (EventStyle){"Repaired", is_file ? MSG_FILE_REPAIRED : MSG_PART_APPLIED,
                                    LOG_WARNING};
        return (EventStyle){
                step->verb == MR_VERB_REMOVE   ? "Removed"
                : step->verb == MR_VERB_CREATE ? "Created"
                                               : "Updated",
                MSG_PART_APPLIED,
                LOG_INFO,
        };
}

static void emit(Emitter *emitter, const Tracked *tracked, MrEvent event) {
        const MrPlatformOps *ops = emitter->args->platform->platform;

        assert(!tracked->instead);
        events_add(emitter->events, tracked->key, event.node,
                   event.is_warning ? "Warning" : "Normal", event.reason, event.message);
        if (!ops->tell || !observer_platform(emitter->observer) || !tracked->kind)
                return;
        event.kind = tracked->kind->name;
        event.ns = tracked->ns;
        event.name = tracked->name;
        _cleanup_free_ char *message = command_for_cluster(event.message);
        event.message = message;
        ops->tell(observer_platform(emitter->observer), &event);
}

static const char *action_of(MrVerb verb) {
        static const char *const names[_MR_VERB_MAX] = {
                [MR_VERB_CREATE] = "Create", [MR_VERB_UPDATE] = "Update",
                [MR_VERB_REMOVE] = "Remove", [MR_VERB_START] = "Start",
                [MR_VERB_STOP] = "Stop",     [MR_VERB_RESTART] = "Restart",
        };

        return names[verb];
}

void emitter_change(Emitter *emitter, const Tracked *tracked, const char *change) {
        LogScope scope = tracked_scope(tracked, "report", NULL);

        log_notice(&scope, NULL, "%s: the spec changed: %s", tracked->key, change);
        emitter_doubt_losses(tracked);
        emit(emitter, tracked,
             (MrEvent){.reason = "SpecChanged", .action = ACTION_LOOK, .message = change});
}

/* The objects of a first start or a spec change would push all other events out, so only the
 * journal has them. Removed storage always gets an event. */
static bool needs_event(const Step *step, const EventStyle *style) {
        if (step->is_memory)
                return false;
        if (style->priority != LOG_INFO ||
            (step->verb == MR_VERB_REMOVE && step->manifest && identity_is_carried(step->manifest)))
                return true;
        return step->verb != MR_VERB_CREATE && !step->change;
}

static char *step_text(const Step *step, const char *reason) {
        const char *outcome = step->verb == MR_VERB_RESTART ? NULL : outcome_name(step->outcome);

        return mr_strf("%s %s: %s%s%s%s", mr_verb_name(step->verb), step->subject, reason,
                       outcome ? " (" : "", outcome ? outcome : "", outcome ? ")" : "");
}

void emitter_step(Emitter *emitter, const Tracked *tracked, const Step *step) {
        emitter->counts.steps++;
        if (!tracked)
                return;
        EventStyle style = style_of(tracked, step);
        LogScope scope = tracked_scope(tracked, "apply", step->node);
        _cleanup_free_ char *detail = step_text(step, step->reason),
                            *message = step_text(step, step_cause(step));

        log_fields(style.priority, &scope, style.message_id,
                   LOG_FIELDS({"MILLRACE_ACTION", mr_verb_name(step->verb)},
                              {"MILLRACE_REASON", step->reason}),
                   "%s: %s", tracked->key, detail);
        if (needs_event(step, &style))
                emit(emitter, tracked,
                     (MrEvent){
                             .node = step->node,
                             .is_warning = style.priority == LOG_WARNING,
                             .reason = style.reason,
                             .action = action_of(step->verb),
                             .message = message,
                     });
}

/* The node's last log message usually explains why it exited. */
void emitter_revival(Emitter *emitter, const Tracked *tracked, const NodeState *node,
                     const char *last) {
        const char *name = node->name, *where = node->where ?: name;
        LogScope scope = tracked_scope(tracked, "apply", name);
        _cleanup_free_ char *message = mr_strf("%s ended by itself and was started again%s%s", name,
                                               mr_is_empty(last) ? "; see the log of " : ": ",
                                               mr_is_empty(last) ? where : last);

        log_fields(LOG_WARNING, &scope, MSG_NODE_REPAIRED, LOG_FIELDS({"MILLRACE_REASON", message}),
                   "%s: %s", tracked->key, message);
        emit(emitter, tracked,
             (MrEvent){
                     .node = name,
                     .is_warning = true,
                     .reason = "Repaired",
                     .action = action_of(MR_VERB_START),
                     .message = message,
             });
}

void emitter_failure(Emitter *emitter, const Tracked *tracked, const Failure *failure) {
        LogScope scope = tracked_scope(tracked, "apply", NULL);
        _cleanup_free_ char *text = failure_text(failure);

        emitter->counts.failures++;
        if (mr_streq(tracked->error, text))
                return;
        log_fields(LOG_ERR, &scope, MSG_PASS_FAILED,
                   LOG_FIELDS({"MILLRACE_ERROR_KIND", mr_error_kind_name(failure->err->kind)}),
                   "%s: a step failed: %s", tracked->key, text);
        emit(emitter, tracked,
             (MrEvent){
                     .node = failure->node,
                     .is_warning = true,
                     .reason = "Failed",
                     .action = ACTION_LOOK,
                     .message = text,
             });
}

static void emit_waiting(Emitter *emitter, const Tracked *tracked, const Step *step) {
        LogScope scope = tracked_scope(tracked, "apply", step->node);
        _cleanup_free_ char *message =
                mr_strf("restart %s: %s; waits: %s", step->subject, step_cause(step), step->waits);

        log_notice(&scope, MSG_RESTART_HELD_UP, "%s: %s", tracked->key, message);
        emit(emitter, tracked,
             (MrEvent){
                     .node = step->node,
                     .reason = "Waiting",
                     .action = action_of(MR_VERB_RESTART),
                     .message = message,
             });
}

/* The text is refreshed only once per interval. Otherwise each changing count in it would raise a
 * new warning. */
static void note_held_up(Tracked *tracked, const Step *step, bool makes_progress) {
        if (makes_progress) {
                /* Half the time is left for the short waits between two nodes. */
                deadline_extend(&tracked->wait->warning, deadline_in(HELD_UP_USEC / 2));
                free(TAKE(tracked->wait->held_up));
        }
        if (!deadline_is_due(tracked->wait->warning))
                return;
        tracked->wait->warning = deadline_in(HELD_UP_USEC);
        free(tracked->wait->held_up);
        tracked->wait->held_up =
                mr_strf("the restart of %s has waited for more than %d minutes: %s", step->subject,
                        HELD_UP_MINUTES, step->waits);
}

void emitter_waiting(Emitter *emitter, Tracked *tracked, const Desire *desire, const Plan *plan,
                     bool makes_progress) {
        const Step *step = plan_waiting_restart(plan);

        if (!step) {
                emitter_forget(tracked);
                return;
        }
        if (!tracked->wait)
                *TRACKED_STATE(tracked->wait) = (RestartWait){.event = deadline_in(PATIENCE_USEC),
                                                              .warning = deadline_in(HELD_UP_USEC)};
        note_held_up(tracked, step, makes_progress);
        const Wait *wait = step->waits_for->wait;
        _cleanup_free_ char *key =
                mr_strf("%s %s %s", step->node, wait->reason, wait->subject ?: "");
        if (!deadline_is_due(tracked->wait->event) || mr_streq(tracked->wait->waits, key) ||
            desire_waits_for_time(desire, plan))
                return;
        tracked->wait->event = deadline_in(PATIENCE_USEC);
        free(tracked->wait->waits);
        tracked->wait->waits = TAKE(key);
        emit_waiting(emitter, tracked, step);
}

void emitter_notice(Emitter *emitter, const Tracked *tracked, const char *reason,
                    const char *message) {
        LogScope scope = tracked_scope(tracked, "report", NULL);

        log_notice(&scope, NULL, "%s: %s", tracked->key, message);
        emit(emitter, tracked,
             (MrEvent){.reason = reason, .action = ACTION_LOOK, .message = message});
}

void emitter_warning(Emitter *emitter, const Tracked *tracked, const char *reason,
                     const char *message) {
        LogScope scope = tracked_scope(tracked, "report", NULL);

        log_warning(&scope, MSG_RESOURCE_WARNING, "%s: %s", tracked->key, message);
        emit(emitter, tracked,
             (MrEvent){
                     .is_warning = true,
                     .reason = reason,
                     .action = ACTION_LOOK,
                     .message = message,
             });
}
