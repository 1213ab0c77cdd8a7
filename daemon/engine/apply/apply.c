/* Applies the ready steps of a plan, grouped by carrier. */

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "engine/limiter/limiter.h"
#include "engine/monitor/monitor.h"
#include "internal/clocks.h"
#include "private.h"
#include "reconcile/order/stops.h"
#include "reconcile/readiness.h"
#include "reconcile/secrets/left.h"
#include "sdk/restart.h"
#include "sdk/retained.h"

static void batch_free(Batch *batch) {
        workqueue_end_job(batch->applier->queue, &batch->job);
        worker_cancel(batch->applier->args->worker, batch);
        desire_free(batch->desire);
        plan_free(batch->plan);
        free(batch->steps);
        free(batch->actions);
        link_free(batch->link);
        free(batch->key);
        free(batch->ns);
        free(batch);
}

void batch_cancel(WorkJob *job) {
        batch_free(LIST_ITEM(Batch, job, job));
}

void batch_end(Batch *take_batch, Failure failure) {
        Applier *applier = take_batch->applier;
        Tracked *tracked = cache_get_key(applier->cache, take_batch->key);

        if (tracked) {
                workqueue_add(tracked, take_batch->job.is_of_platform ? WORK_OBSERVE : 0,
                              "its steps have ended");
                /* The success of another carrier does not end a failure of the platform. */
                if (failure.r < 0 || !mr_tree_get(applier_stuck(tracked), STUCK_PLATFORM))
                        applier->ended(applier->userdata, tracked, failure.r < 0 ? &failure : NULL);
        }
        batch_free(take_batch);
        workqueue_wake(applier->queue);
}

void applier_forget(Tracked *tracked) {
        if (!tracked->applying)
                return;
        mr_tree_free(tracked->applying->stuck);
        mr_tree_free(tracked->applying->requests);
        free(tracked->applying->reloaded);
        free(TAKE(tracked->applying));
}

void applier_queue_related(Applier *applier, const Tracked *tracked) {
        if (tracked->tenant) {
                workqueue_add(tracked, 0, "its steps have ended");
                return;
        }
        tenants_authority_changed(applier->tenants, tracked->cluster);
        workqueue_add_all(applier->queue, tracked->document->resource.ns, tracked->cluster, 0,
                          "a part of its cluster changed");
}

const char *step_probe(const Step *step) {
        return step->manifest ? step->manifest->probe : NULL;
}

/* A gate is decided by a view. So is an entity of a view: an old one may lack its last change. */
static bool needs_view(const Step *step) {
        return step->is_gated || step_probe(step);
}

static void forget(Applier *applier, MrRecordType type, const char *ns, const char *name) {
        (void) store_record_set(applier->args->store, type, ns, name, NULL, NULL);
}

static bool removes_node(const Batch *batch, const Step *step) {
        return step->verb == MR_VERB_REMOVE && step->node &&
               !mr_manifests_find_node(batch->desire->wanted, step->node);
}

/* Drops the records of removed storage and nodes. Only storage is recorded under its manifest's
 * name. */
static void forget_removed(const Batch *batch, const Step *step) {
        forget(batch->applier, MR_RECORD_CLAIM, step->ns, step->manifest->name);
        if (removes_node(batch, step))
                records_forget_node(batch->applier->records, step->ns, step->node);
}

void batch_step_done(Batch *batch, const Step *step) {
        Applier *applier = batch->applier;
        Tracked *tracked = cache_get_key(applier->cache, batch->key);

        if (step->verb == MR_VERB_RESTART || step->verb == MR_VERB_START) {
                forget(applier, MR_RECORD_RESTART, step->ns, step->node);
                forget(applier, MR_RECORD_RENEW, step->ns, step->node);
        }
        if (step->verb == MR_VERB_REMOVE && !batch->job.is_of_tenant && !step_probe(step))
                forget_removed(batch, step);
        if (tracked)
                limiter_note(tracked, step);
        if (tracked && step_probe(step))
                system_note_written(tracked->system, step->manifest->kind, step->manifest->name);
        emitter_step(applier->emitter, tracked, step);
}

/* Adds the failed step to the error, as the plan names it. */
static int name_step(const Step *step, int r, const MrError *err, MrError *ret) {
        const char *path = err->path;

        return mr_fail(ret, mr_error_kind(err, r), NULL, "%s%s%s%s%s", step ? step->subject : "",
                       step ? ": " : "", path ? path : "", path ? ": " : "", err->message);
}

/* A removed node may take partitions with it, which only a new view shows. */
static bool starts_or_removes_node(const Batch *batch) {
        for (size_t i = 0; i < batch->n; i++)
                if (batch->steps[i]->verb == MR_VERB_START ||
                    batch->steps[i]->verb == MR_VERB_RESTART ||
                    (batch->desire && removes_node(batch, batch->steps[i])))
                        return true;
        return false;
}

void batch_applied(void *userdata, int r, const MrError *err, MrResults results) {
        Batch *batch = userdata;
        _cleanup_error_ MrError within = {};

        for (size_t i = 0; i < batch->n && (r >= 0 || i < results.n_done); i++)
                batch_step_done(batch, batch->steps[i]);
        /* A node still stops. The next pass plans the other steps again. */
        if (r == -EINPROGRESS)
                r = 0;
        const Step *failed =
                r < 0 && results.failed < batch->n ? batch->steps[results.failed] : NULL;
        if (r < 0 && err && err->message)
                r = name_step(failed, r, err, &within);
        Tracked *tracked = cache_get_key(batch->applier->cache, batch->key);
        if (tracked) {
                monitor_acted(tracked, starts_or_removes_node(batch));
                applier_note_result(tracked, r < 0, failed);
        }
        batch_end(batch, (Failure){r, &within, .node = failed ? failed->node : NULL});
}

/* A discard must happen only once, even if the daemon crashes. So the request and the storage
 * records are deleted before the node starts. It then counts as a new node. A move becomes a
 * discard when its data goes, so that the missing data is no surprise after a crash. */
static int record_discards(Batch *batch, MrError *err) {
        const Tracked *tracked = cache_get_key(batch->applier->cache, batch->key);
        bool is_deletion = tracked && tracked->document && tracked->document->resource.is_deleted;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrPairs values = {};
        int r = 0;

        for (size_t i = 0; r >= 0 && i < batch->n; i++) {
                const Step *step = batch->steps[i];
                /* A deletion finds its nodes by these records when it ends. */
                if (removes_node(batch, step) && !is_deletion)
                        r = records_add_removed(batch->applier->records, step->ns, step->node,
                                                arena, &values, err);
                else if (step->verb == MR_VERB_START || step->verb == MR_VERB_RESTART ||
                         step->verb == MR_VERB_REMOVE)
                        r = records_add_dropped(batch->applier->records, step, batch->desire->parts,
                                                arena, &values, err);
                /* A removal of its data ends the count of a node's stops. */
                if (step->n_stops > 0 ||
                    (step->verb == MR_VERB_REMOVE && step->is_gated && step->node))
                        stops_stage(arena, &values, step->ns, step->node,
                                    (Stops){step->n_stops, batch->now_sec});
                if (r < 0 || (!step->begins_anew && !step->is_move))
                        continue;
                store_record_stage(arena, &values, MR_RECORD_DISCARD, step->ns, step->node,
                                   step->is_move ? step->reason : NULL);
                if (step->begins_anew)
                        r = records_add_storage(batch->applier->records, step->ns, step->node,
                                                arena, &values, err);
        }
        return r < 0 ? r : store_remember_all(batch->applier->args->store, &values, err);
}

static const char *machine_of(const Batch *batch, const Step *step) {
        const MrManifest *found;

        if (step->manifest)
                return step->manifest->machine;
        const MrNodeWanted *node = mr_manifests_find_node(batch->desire->wanted, step->node);
        if (node)
                return node->machine;
        /* A retained node starts where its objects are. */
        for (size_t i = 0; step->node && (found = mr_manifests_at(batch->desire->found, i)); i++)
                if (found->machine && mr_streq(found->node, step->node))
                        return found->machine;
        return NULL;
}

static const MrManifest *manifest_of(const Batch *batch, const Step *step) {
        static const MrManifest final_stop = {.kind = MR_FINAL_STOP, .name = ""},
                                lasting_stop = {.kind = MR_LASTING_STOP, .name = ""},
                                killing_stop = {.kind = MR_KILLING_STOP, .name = ""};

        if (step->verb != MR_VERB_STOP || !mr_facts_has_final_stop(batch->facts))
                return step->manifest;
        if (step->is_lasting)
                return &lasting_stop;
        if (step->is_kill)
                return &killing_stop;
        return mr_manifests_find_node(batch->desire->wanted, step->node) ? step->manifest
                                                                         : &final_stop;
}

static int begin_platform(Batch *batch, MrError *err) {
        Applier *applier = batch->applier;

        batch->job.is_of_platform = true;
        batch_put_stuck_last(batch, applier_stuck(cache_get_key(applier->cache, batch->key)));
        int r = record_discards(batch, err);
        if (r < 0)
                return r;
        batch->actions = mr_new(MrAction, batch->n);
        for (size_t i = 0; i < batch->n; i++) {
                const Step *step = batch->steps[i];
                batch->actions[i] = (MrAction){
                        .verb = step->verb,
                        .manifest = manifest_of(batch, step),
                        .ns = step->ns,
                        .node = step->node,
                        .role = step->role,
                        .machine = machine_of(batch, step),
                };
                r = batch_join_group(batch, &batch->actions[i], err);
                if (r < 0)
                        return r;
        }
        r = applier->args->platform->platform->apply(observer_platform(applier->observer),
                                                     batch->actions, batch->n, batch_applied, batch,
                                                     err);
        return r < 0 ? r : 1;
}

/* A batch holds the steps of one stage: the first stage that has any. */
typedef struct Stage {
        MrCarrier carrier;
        unsigned verbs;
        /* Returns 1 when batch_end() will be called, 0 when the batch is not needed any more. */
        int (*begin)(Batch *batch, MrError *err);
        bool is_of_view; /* it takes the entities of one probe */
} Stage;

#define REMOVALS STEP_BIT(MR_VERB_REMOVE)

/* Secrets are made before anything uses them, and removed after their last use. */
static const Stage stages[] = {
        {MR_CARRIER_STORE, ~REMOVALS, batch_issue_next},
        {MR_CARRIER_PLATFORM, STEP_ANY, begin_platform},
        {MR_CARRIER_SYSTEM, STEP_ANY, batch_write_entities, .is_of_view = true},
        {MR_CARRIER_RESOURCE, STEP_ANY, batch_begin_edit},
        {MR_CARRIER_SYSTEM, STEP_ANY, batch_submit_entities},
        {MR_CARRIER_STORE, REMOVALS, batch_forget_secrets},
};

static bool creates_secret_copy(const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->waits && step->verb == MR_VERB_CREATE && step->manifest &&
                    mr_streq(step->manifest->kind, MR_SECRET_COPY))
                        return true;
        }
        return false;
}

/* Any other change of an entity may be a revocation. */
static bool is_grant(const Step *step) {
        return step_carrier(step) == MR_CARRIER_SYSTEM &&
               (step->verb == MR_VERB_CREATE || step->manifest->is_secret);
}

static bool fits_probe(const Batch *batch, const Stage *stage, const Step *step) {
        return batch->n > 0 ? mr_streq(step_probe(step), step_probe(batch->steps[0]))
                            : stage->is_of_view == (step_probe(step) != NULL);
}

static bool choose_steps(Batch *batch, const Stage *stage, bool is_fresh) {
        /* The Secret's name may be taken. A password that nobody can read locks clients out. */
        bool holds_grants = creates_secret_copy(batch->plan);

        batch->n = 0;
        for (size_t i = 0; i < plan_size(batch->plan); i++) {
                const Step *step = plan_at(batch->plan, i);
                if ((holds_grants && is_grant(step)) || !fits_probe(batch, stage, step))
                        continue;
                if (!step->waits && step_carrier(step) == stage->carrier &&
                    stage->verbs & STEP_BIT(step->verb) && (is_fresh || !needs_view(step)))
                        batch->steps[batch->n++] = step;
        }
        return batch->n > 0;
}

/* A stage that fails must not hold back the others. Refused entities come last. A tenant's objects
 * do on every second retry, so that a refused Secret does not block a revocation. */
static bool comes_last(const Stage *stage, const Tracked *tracked) {
        if (tracked->tenant)
                return stage->carrier == MR_CARRIER_PLATFORM &&
                       workqueue_failures(tracked) % 2 == 1;
        return stage->is_of_view && mr_tree_get(applier_stuck(tracked), STUCK_ENTITIES);
}

/* While the platform fails, a cluster's options and other entities get every second retry. */
static bool jumps_ahead(const Stage *stage, const Tracked *tracked) {
        return stage->carrier == MR_CARRIER_SYSTEM &&
               mr_tree_get(applier_stuck(tracked), STUCK_PLATFORM) &&
               workqueue_failures(tracked) % 2 == 1;
}

static const Stage *choose_stage(Batch *batch, const Tracked *tracked, bool is_fresh) {
        const Stage *last = NULL;

        for (size_t i = 0; i < MR_ELEMENTS(stages); i++)
                if (jumps_ahead(&stages[i], tracked) && choose_steps(batch, &stages[i], is_fresh))
                        return &stages[i];
        for (size_t i = 0; i < MR_ELEMENTS(stages); i++) {
                if (comes_last(&stages[i], tracked))
                        last = &stages[i];
                else if (choose_steps(batch, &stages[i], is_fresh))
                        return &stages[i];
        }
        return last && choose_steps(batch, last, is_fresh) ? last : NULL;
}

/* Whether any ready step depends on a view. */
static bool depends_on_view(const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->waits && needs_view(step))
                        return true;
        }
        return false;
}

/* Each batch makes the views old. So a step that keeps failing would starve those that need one. */
static bool looks_before_retry(Tracked *tracked, const Desire *desire, const Plan *plan,
                               const MrFacts *facts) {
        bool is_needed = depends_on_view(plan);

        for (size_t i = 0; i < plan_size(plan); i++)
                is_needed |= plan_at(plan, i)->is_gated;
        if (!is_needed || tracked->tenant || workqueue_failures(tracked) == 0 ||
            !desire_has_running_node(desire, facts) || !monitor_is_behind(tracked))
                return false;
        views_look(monitor_views(tracked), &desire->probes, desire->wanted, facts, false);
        return views_are_looking(monitor_views(tracked));
}

static Batch *batch_new(Applier *applier, const Tracked *tracked, Desire **desire, Plan **plan,
                        const MrFacts *facts) {
        Batch *batch = mr_new(Batch, 1);

        batch->applier = applier;
        batch->key = mr_strdup(tracked->key);
        batch->ns = mr_strdup(tracked->document->resource.ns);
        batch->desire = TAKE(*desire);
        batch->plan = TAKE(*plan);
        batch->steps = mr_new(const Step *, plan_size(batch->plan));
        batch->facts = facts;
        batch->job = (WorkJob){
                .key = batch->key, .is_of_tenant = tracked->tenant, .cancel = batch_cancel};
        workqueue_begin_job(applier->queue, &batch->job);
        batch->now_sec = mr_facts_now(facts);
        batch->spread_sec = mr_facts_latest(facts) - batch->now_sec;
        batch->day_sec = facts_day(facts);
        return batch;
}

/* Returns the desire and plan of an unused batch to the caller. */
static void give_back(Batch *batch, Desire **desire, Plan **plan) {
        *desire = TAKE(batch->desire);
        *plan = TAKE(batch->plan);
        batch_free(batch);
}

/* A quorum notices a dead voter only after a timeout. An entity of a view may be a vote. Restarts
 * of other nodes are too many to ask all machines, so their operand uses its probe. */
static bool relies_on_other_machines(const Tracked *tracked, const Step *step) {
        const NodeState *node = node_states_find(tracked_nodes(tracked), step->node);

        if (step->verb == MR_VERB_START || step->verb == MR_VERB_RESTART)
                return node && node->votes;
        return step_probe(step) || step->stops_node ||
               (step->is_gated && (step->verb == MR_VERB_STOP || step->verb == MR_VERB_REMOVE));
}

/* A cached answer may be from a machine that has lost power since. So all are asked for as long as
 * a step that relies on them is ready. */
static bool awaits_all_machines(Applier *applier, Tracked *tracked, const Plan *plan) {
        bool needs_all = false;

        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                needs_all |= !step->waits && relies_on_other_machines(tracked, step);
        }
        if (!needs_all)
                return false;
        observer_refresh(applier->observer);
        if (!observer_environment(applier->observer)->is_cached)
                return false;
        workqueue_add(tracked, WORK_OBSERVE, "a step needs a new answer from every machine");
        return true;
}

bool applier_has_new_records(const MrManifests *wanted, const MrFacts *facts) {
        const MrPairs *pairs = mr_manifests_remembered(wanted);
        bool is_news = false;

        for (size_t i = 0; i < pairs->n && !is_news; i++)
                is_news = !mr_streq(mr_facts_remembered(facts, pairs->items[i].key),
                                    pairs->items[i].value);
        return is_news;
}

/* Clusters on one host share its ports. Other remembered values concern only their own cluster. */
static void queue_after_remembering(Applier *applier, const Tracked *tracked,
                                    const MrManifests *wanted) {
        const MrPairs *pairs = mr_manifests_remembered(wanted);

        for (size_t i = 0; i < pairs->n; i++)
                if (mr_below(pairs->items[i].key, mr_record_type_name(MR_RECORD_PORT))) {
                        tenants_authority_changed(applier->tenants, NULL);
                        workqueue_add_all(applier->queue, NULL, NULL, 0,
                                          "the ports in use changed");
                        return;
                }
        applier_queue_related(applier, tracked);
}

int applier_begin(Applier *applier, Tracked *tracked, Desire **desire, Plan **plan,
                  const MrFacts *facts, MrError *err) {
        bool fresh = !depends_on_view(*plan) || monitor_is_fresh(tracked, *desire, facts);

        /* A failure also ends without a success, when its step leaves the plan. */
        if (!tracked->error && applier_stuck(tracked))
                mr_tree_remove(tracked->applying->stuck, STUCK_PLATFORM);
        applier_note_reloads(tracked, *plan, facts);
        if (!fresh)
                views_look(monitor_views(tracked), &(*desire)->probes, (*desire)->wanted, facts,
                           false);
        int r = applier_has_new_records((*desire)->wanted, facts)
                        ? store_remember_all(applier->args->store,
                                             mr_manifests_remembered((*desire)->wanted), err)
                        : 0;
        if (r < 0)
                return r;
        if (r > 0)
                queue_after_remembering(applier, tracked, (*desire)->wanted);
        if (plan_ready(*plan) == 0 || awaits_all_machines(applier, tracked, *plan) ||
            looks_before_retry(tracked, *desire, *plan, facts))
                return 0;
        Batch *batch = batch_new(applier, tracked, desire, plan, facts);
        const Stage *stage = choose_stage(batch, tracked, fresh);
        for (size_t i = 0; stage && i < batch->n; i++) {
                const Step *step = batch->steps[i];
                assert(step_carrier(step) == stage->carrier);
                assert(!step->waits && (fresh || !needs_view(step)));
        }
        r = stage ? stage->begin(batch, err) : 0;
        batch->facts = NULL;
        if (r > 0)
                return 1;
        /* Each deleted user changes the record, and thousands of others need no pass for that. */
        const bool is_record =
                batch->n == 1 && left_is_record(batch->desire->parts, batch->steps[0]->manifest);
        give_back(batch, desire, plan);
        if (stage && r == 0 && is_record)
                workqueue_add(tracked, 0, "its steps have ended");
        else if (stage && r == 0)
                applier_queue_related(applier, tracked);
        return r;
}
