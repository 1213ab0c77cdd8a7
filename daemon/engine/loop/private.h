#pragma once

/* The top module. It owns and connects all others, runs the passes, and answers the local API. Its
 * public header is engine/engine.h.
 *
 * One pass runs at a time, and only for a resource that the work queue has handed out. */

#include "engine/apply/apply.h"
#include "engine/apply/summaries.h"
#include "engine/engine.h"
#include "engine/limiter/limiter.h"
#include "engine/metrics/metrics.h"
#include "engine/plan/plan.h"

struct Engine {
        EngineArgs args;
        LookMeans means; /* it owns their caches */
        ResourceCache *cache;
        Observer *observer;
        WorkQueue *queue;
        Emitter *emitter;
        SecretSync secrets;
        NodeRecords records;
        Requests *requests;
        Monitor monitor;
        Meter *meter;
        Procedures procedures;
        Serial *serial;
        Review *review;
        Tenants *tenants;
        StatusWriter *writer;
        Reporter reporter;
        Standbys *standbys;
        Hosts hosts;
        Planner planner;
        Applier applier;
        Summaries *summaries;

        StoreSubscription *subscription;
        sd_event_source *run, *timer;
        Tracked *current; /* the resource whose pass runs, or NULL */
        /* The resources whose status was saved during that pass, by key. Their documents get it
         * afterwards, so that a pass reads the same status from its start to its end. May be NULL.
         */
        MrTree *new_statuses;
        uint64_t n_rounds; /* a round ends when no queued resource can run */
        bool had_passes, first_round_done;
        bool are_ports_checked;   /* since the last observation or deletion */
        bool is_blind;            /* the verdicts say that the last observation has failed */
        char *state_line;         /* the last status line sent to systemd */
        uint64_t state_line_usec; /* when it was sent */
};

/* Gives a tenant its document until engine_unload(). Other resources keep theirs. */
int engine_load(Engine *engine, Tracked *tracked, MrError *err);
void engine_unload(Tracked *tracked);
void engine_clear_failure(Tracked *tracked);
/* Runs the pass over a resource from workqueue_peek(). It may free the resource. */
void engine_reconcile(Engine *engine, Tracked *tracked);

/* Writes the approvals that a failed pass has asked for into the status. */
void engine_list_approvals(Engine *engine, Tracked *tracked, const Desire *desire,
                           const MrFacts *facts);

/* See MrChanged. */
void engine_platform_changed(void *userdata, const char *ns, const char *name);

int engine_track_all(Engine *engine, MrError *err);
void engine_load_statuses(Engine *engine);
void engine_forget_all(Engine *engine);
void engine_store_changed(void *userdata, const StoreEvent *event);

/* failure.c */
void engine_fail(Engine *engine, Tracked *tracked, Failure failure);
/* See StepsEnded. */
void engine_steps_ended(void *userdata, Tracked *tracked, const Failure *failure);
