#include "progress.h"

#include "base/deadline.h"
#include "internal/clocks.h"
#include "internal/effects.h"
#include "internal/node-parts.h"
#include "model/annotations.h"
#include "model/facts-unready.h"
#include "private.h"
#include "reconcile/readiness.h"
#include "sdk/artifacts.h"
#include "sdk/environment.h"
#include "sdk/verdict.h"

/* One log can take minutes to recover, and a platform may report only every five. */
#define LOADING_USEC (900 * SEC)
/* For a container that may be recovering. Its count can get lost on the way to us. */
#define SILENT_START_USEC (3600 * SEC)
/* For a node that has left the spec, or that another supervisor stops. */
#define OTHER_STOP_USEC (900 * SEC)
#define LOOP_EXITS 3
/* Twice the longest delay before a platform starts a node again. */
#define LOOP_GAP_USEC (600 * SEC)
#define BIT(state) (1U << (state))

/* What a node has reached since it was last ready, stopped or exited. */
typedef struct Marks {
        unsigned states;
        int64_t loaded; /* 0: none yet */
        BestLag lag;
} Marks;

struct NodeProgress {
        char *name;
        Marks marks;
        Deadline deadline;
        uint64_t exit_usec;
        int64_t restarts, exits, behind;
        int64_t failed_since; /* as the last pass saw it; -1: it had not failed */
        MrNodeState state;
        bool is_seen, is_ready;
        bool has_failed; /* since it was last ready */
        bool is_on_way;  /* it stops or starts as planned, or it catches up */
};

typedef struct Pass {
        const Desire *desire;
        const Plan *plan;
        const MrFacts *facts;
        Progress *progress;
        bool was_ready;
        bool has_old_views; /* they may show a new process as ready, because the last one was */
} Pass;

#define NODE_EACH(node, progress)                                                                  \
        for (NodeProgress *node = (progress)->nodes;                                               \
             node && node < (progress)->nodes + (progress)->n; node++)

static NodeProgress *find_node(const Progress *progress, const char *name) {
        NODE_EACH (node, progress)
                if (mr_streq(node->name, name))
                        return node;
        return NULL;
}

static void drop_unseen(Progress *progress) {
        size_t n = 0;

        NODE_EACH (node, progress)
                if (node->is_seen) {
                        node->is_seen = false;
                        progress->nodes[n++] = *node;
                } else
                        free(node->name);
        progress->n = n;
}

void progress_done(Progress *progress) {
        drop_unseen(progress);
        free(progress->nodes);
}

/* Gives the resource its full patience from now, but no more than until `limit_usec`. */
static void extend(Progress *progress, uint64_t limit_usec) {
        deadline_extend(&progress->deadline,
                        (Deadline){earlier_usec(now_usec() + PROGRESS_PATIENCE_USEC, limit_usec)});
}

/* --- one node */

static void grant(NodeProgress *node, uint64_t usec) {
        node->deadline = deadline_in(usec);
}

static bool was_down(const NodeProgress *node) {
        return node->marks.states & ~BIT(MR_NODE_RUNNING);
}

/* A platform counts only its own restarts, and not the starts that millrace repeats. */
static void count_exits(NodeProgress *node, const MrNodeFact *fact) {
        const bool has_failed_anew = fact->state == MR_NODE_FAILED && fact->restarts == 0 &&
                                     fact->since != node->failed_since;

        if (fact->state == MR_NODE_UNKNOWN)
                return;
        node->failed_since = fact->state == MR_NODE_FAILED ? fact->since : -1;
        if (fact->restarts > node->restarts || has_failed_anew) {
                node->exits += has_failed_anew ? 1 : fact->restarts - node->restarts;
                node->exit_usec = now_usec();
                node->has_failed = true;
                if (node->exits < LOOP_EXITS)
                        node->marks = (Marks){};
        } else if (fact->restarts < node->restarts ||
                   (node->is_ready && now_usec() - node->exit_usec > LOOP_GAP_USEC))
                node->exits = 0;
        node->restarts = fact->restarts;
}

static uint64_t stop_usec(const Desire *desire, const char *node) {
        NODE_PART_EACH (part, desire->parts, MR_PART_WORKLOAD, node)
                if (part->workload.stop_timeout_sec > 0)
                        return (uint64_t) part->workload.stop_timeout_sec * SEC;
        return OTHER_STOP_USEC;
}

static void note_state(const Pass *pass, NodeProgress *node) {
        if (node->marks.states & BIT(node->state))
                return;
        if (node->state == MR_NODE_STOPPING)
                node->marks = (Marks){};
        node->marks.states |= BIT(node->state);
        grant(node,
              PROGRESS_PATIENCE_USEC +
                      (node->state == MR_NODE_STOPPING ? stop_usec(pass->desire, node->name) : 0));
}

static bool may_recover(const Pass *pass, const MrNodeFact *fact) {
        NODE_PART_EACH (part, pass->desire->parts, MR_PART_VOLUME, fact->node)
                if (!part->volume.is_ephemeral)
                        return pass->was_ready && mr_environment(pass->facts)->has_services &&
                               fact->address;
        return false;
}

/* The mark is 1 for a process without a count, and the count plus 2 otherwise. */
static void note_loading(const Pass *pass, NodeProgress *node, const MrNodeFact *fact) {
        const int64_t loaded = facts_node_loaded_logs(fact),
                      mark = loaded >= 0 ? loaded + 2 : may_recover(pass, fact);

        if (mark <= node->marks.loaded)
                return;
        node->marks.loaded = mark;
        grant(node, loaded >= 0 ? LOADING_USEC : SILENT_START_USEC);
}

static void note_backlog(NodeProgress *node, const MrTree *backlog) {
        const Lag lag = {mr_tree_get_int(backlog, "entities", 0),
                         mr_tree_get_int(backlog, "messages", -1)};

        node->behind = lag.messages;
        if (lag_note_best(&node->marks.lag, lag))
                grant(node, PROGRESS_PATIENCE_USEC);
}

static void note_unready(const Pass *pass, NodeProgress *node, const MrNodeFact *fact) {
        const MrTree *backlog = mr_parts_backlog_of(pass->desire->parts, node->name);

        node->has_failed |= fact->state == MR_NODE_FAILED || fact->state == MR_NODE_UNKNOWN;
        note_state(pass, node);
        if (fact->state == MR_NODE_STARTING)
                note_loading(pass, node, fact);
        if (fact->state == MR_NODE_RUNNING && backlog) {
                note_backlog(node, backlog);
                node->is_on_way = true;
        } else if (fact->state == MR_NODE_STARTING || fact->state == MR_NODE_STOPPING)
                node->is_on_way = !node->has_failed;
}

static void note_node(const Pass *pass, const char *name) {
        const MrNodeFact *fact = mr_facts_node(pass->facts, name) ?: &(MrNodeFact){.node = name};
        Progress *progress = pass->progress;
        NodeProgress *node = find_node(progress, name);

        /* Nothing else is expected of the nodes, so their clocks begin again at the start. */
        if (mr_effects(pass->desire->parts).keeps_nodes_down && fact->state != MR_NODE_STOPPING)
                return;
        if (!node) {
                MR_GROW(progress->nodes, progress->n, progress->allocated);
                node = &progress->nodes[progress->n++];
                /* Earlier exits may be long ago, unless it is down now. */
                *node = (NodeProgress){mr_strdup(name), .restarts = fact->state == MR_NODE_FAILED
                                                                            ? 0
                                                                            : fact->restarts};
        }
        node->is_seen = true;
        node->is_on_way = false;
        node->behind = 0;
        /* The long time for a stop or a recovery ends with it. */
        if (node->state != fact->state &&
            deadline_left_usec(node->deadline) > PROGRESS_PATIENCE_USEC)
                grant(node, PROGRESS_PATIENCE_USEC);
        node->state = fact->state;
        node->is_ready = desire_node_is_ready(pass->desire, pass->facts, name);
        count_exits(node, fact);
        if (!node->is_ready)
                return note_unready(pass, node, fact);
        if (pass->has_old_views)
                return;
        if (was_down(node))
                extend(progress, UINT64_MAX);
        node->marks = (Marks){};
        node->has_failed = false;
}

static bool is_overdue(const NodeProgress *node) {
        return !node->is_ready && deadline_is_due(node->deadline);
}

static bool is_healthy(const NodeProgress *node) {
        return node && node->is_on_way && !is_overdue(node);
}

static bool is_looping(const NodeProgress *node) {
        return !node->is_ready && node->exits >= LOOP_EXITS &&
               (node->state == MR_NODE_FAILED || now_usec() - node->exit_usec < LOOP_GAP_USEC);
}

/* --- the resource */

/* A NULL `node` stands for any step. */
static bool waits_for(const Plan *plan, const char *node, Wait like) {
        for (size_t i = 0; i < plan_size(plan); i++)
                for (const WaitList *one = plan_at(plan, i)->waits_for; one; one = one->next)
                        if (one->wait->kind == like.kind &&
                            (!like.reason || mr_streq(one->wait->reason, like.reason)) &&
                            (!node || mr_streq(plan_at(plan, i)->node, node)))
                                return true;
        return false;
}

/* Whether the user wants it to rest. */
static bool is_held(const Plan *plan) {
        return waits_for(plan, NULL, (Wait){WAIT_HOLD}) ||
               waits_for(plan, NULL, (Wait){WAIT_TIME, "StoppedByHand"});
}

static bool is_in(const MrTree *fact, const char *state) {
        return mr_streq(mr_tree_get_string(fact, "state"), state);
}

static bool fetches(const MrMachine *machine, const Desire *desire, const MrWorkload *workload) {
        const MrArtifacts *set = mr_artifacts_of(desire->parts, workload);

        return mr_streq(mr_distribution_find(machine->distributions, workload->software,
                                             workload->version)
                                .state,
                        "fetching") ||
               (set && is_in(mr_tree_get(machine->artifacts, mr_artifacts_id(desire->arena, set)),
                             "fetching"));
}

/* Downloads and builds of images often take longer than our patience, and report their own
 * failures. A build with a message has not begun. */
static bool gets_software(const Pass *pass) {
        const MrEnvironment *environment = mr_environment(pass->facts);
        const Desire *desire = pass->desire;

        if (!waits_for(pass->plan, NULL, (Wait){WAIT_DEPENDENCY}))
                return false;
        PART_EACH (part, desire->parts, MR_PART_WORKLOAD) {
                const MrNodeWanted *node =
                        mr_manifests_find_node(desire->wanted, part->workload.node);
                const MrMachine machine =
                        node && node->machine
                                ? mr_machine_read(mr_tree_get(environment->machines, node->machine))
                                : environment->host;
                if (fetches(&machine, desire, &part->workload))
                        return true;
        }
        for (size_t i = 0;
             mr_tree_size(environment->builds) > 0 && i < mr_manifests_size(desire->wanted); i++) {
                const MrManifest *manifest = mr_manifests_at(desire->wanted, i);
                const MrTree *run = mr_tree_get(
                        environment->builds,
                        mr_arena_strf(desire->arena, "%s/%s", manifest->ns ?: "", manifest->name));
                if (is_in(run, "running") && !mr_tree_get(run, "message"))
                        return true;
        }
        return false;
}

/* Whether nothing is to do, or its steps go on by themselves. */
static bool goes_on(const Pass *pass) {
        const Plan *plan = pass->plan;

        if (plan_size(plan) == 0 && desire_all_ready(pass->desire))
                return true;
        if (plan_ready(plan) > 0 || desire_progress(pass->desire) ||
            desire_waits_for_time(pass->desire, plan))
                return true;
        return (waits_for(plan, NULL, (Wait){WAIT_TIME, "Window"}) ||
                waits_for(plan, NULL, (Wait){WAIT_TIME, "RollPause"})) &&
               !waits_for(plan, NULL, (Wait){WAIT_DEPENDENCY});
}

static void note_spec(const Tracked *tracked, Progress *progress) {
        const MrResource *resource = &tracked->document->resource;

        /* A planned outage mutes the alerts, so a pause must not prolong it. */
        if (progress->generation != resource->generation ||
            (resource_is_paused(resource) && !progress->is_planned_outage))
                extend(progress, UINT64_MAX);
        extend(progress, tracked->arrived_usec + PROGRESS_PATIENCE_USEC);
        progress->generation = resource->generation;
}

/* Other nodes may wait for one that restarts, so its time is theirs too. But passing lag and other
 * steps must not hide a node that is overdue, or a change that something else blocks. */
static void note_resource(const Tracked *tracked, const Pass *pass) {
        const Step *restart = plan_waiting_restart(pass->plan);
        Progress *progress = pass->progress;
        bool has_overdue = false, moves = !tracked->error && goes_on(pass);

        progress->is_rolling =
                restart ? restart->waits_for->wait->kind == WAIT_HEALTH
                        : plan_has_ready(pass->plan, STEP_BIT(MR_VERB_RESTART), STEP_ANY);
        NODE_EACH (node, progress)
                has_overdue |= is_overdue(node) &&
                               !waits_for(pass->plan, node->name, (Wait){WAIT_TIME, "Window"});
        progress->is_blocked = !moves && (progress->is_blocked || desire_all_ready(pass->desire));
        NODE_EACH (node, progress) {
                if (!node->is_ready &&
                    (was_down(node) ? !is_looping(node) : !has_overdue && !progress->is_blocked))
                        extend(progress, node->deadline.usec);
                progress->is_rolling |=
                        was_down(node) && !(node->marks.states & BIT(MR_NODE_ABSENT));
        }
        progress->is_rolling &= pass->was_ready;
        if ((moves && !has_overdue) || is_held(pass->plan) || gets_software(pass))
                extend(progress, UINT64_MAX);
}

/* A stopped cluster has all the time. Any fault during a start is real. */
static void note_outage(const Pass *pass) {
        const MrEffects effects = mr_effects(pass->desire->parts);
        Progress *progress = pass->progress;

        if (effects.rests && plan_size(pass->plan) == 0)
                extend(progress, UINT64_MAX);
        progress->is_planned_outage = effects.outage && !is_held(pass->plan) &&
                                      !waits_for(pass->plan, NULL, (Wait){WAIT_APPROVAL});
        NODE_EACH (node, progress)
                if (!effects.keeps_nodes_down &&
                    (node->state == MR_NODE_UNKNOWN || node->state == MR_NODE_FAILED ||
                     is_looping(node)))
                        progress->is_planned_outage = false;
}

static void judge(const Tracked *tracked, Progress *progress) {
        note_spec(tracked, progress);
        progress->is_stalled = deadline_is_due(progress->deadline);
        if (!progress->is_stalled && !tracked->is_settled)
                workqueue_add_after(tracked, deadline_left_usec(progress->deadline));
}

/* Foreign nodes count, and those that have left the spec but are not gone. */
static void note_other_nodes(const Pass *pass) {
        for (size_t i = 0; i < pass->desire->health.n; i++) {
                const MrNodeHealth *health = &pass->desire->health.items[i];
                const MrNodeFact *fact = mr_facts_node(pass->facts, health->node);
                if (fact && !mr_manifests_find_node(pass->desire->wanted, health->node) &&
                    (desire_why_unready(pass->desire, health->node) ||
                     fact->state == MR_NODE_STOPPING))
                        note_node(pass, health->node);
        }
}

void progress_note(const Tracked *tracked, const Desire *desire, const Plan *plan,
                   const MrFacts *facts, bool was_ready) {
        const Pass pass = {desire,    plan,
                           facts,     &tracked->probing->progress,
                           was_ready, desire->probes.n > 0 && monitor_is_behind(tracked)};

        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++)
                note_node(&pass, mr_manifests_node_at(desire->wanted, i)->node);
        note_other_nodes(&pass);
        drop_unseen(pass.progress);
        pass.progress->has_orphans = mr_parts_backlog_of(desire->parts, NULL);
        note_resource(tracked, &pass);
        note_outage(&pass);
        judge(tracked, pass.progress);
}

void progress_note_failure(const Tracked *tracked, bool is_stopped) {
        if (!tracked->probing || !tracked->document)
                return;
        if (is_stopped) {
                tracked->probing->progress.is_planned_outage = true;
                extend(&tracked->probing->progress, UINT64_MAX);
        }
        judge(tracked, &tracked->probing->progress);
}

/* --- answers */

bool progress_node_is_healthy(const Tracked *tracked, const char *node) {
        return is_healthy(find_node(&tracked->probing->progress, node));
}

/* A failure beside another unready node is a second fault, even while it heals. */
bool progress_is_healthy(const Tracked *tracked) {
        const Progress *progress = &tracked->probing->progress;
        size_t n = 0, n_failed = 0;

        NODE_EACH (node, progress) {
                if (!node->is_ready && !is_healthy(node))
                        return false;
                n += !node->is_ready;
                n_failed += node->has_failed;
        }
        return n > 0 && !progress->has_orphans && (n_failed == 0 || n == 1);
}

bool progress_is_restarting(const Tracked *tracked) {
        NODE_EACH (node, &tracked->probing->progress)
                if (was_down(node) || node->marks.lag.has_gained)
                        return progress_is_healthy(tracked);
        return false;
}

bool progress_is_planned_outage(const Tracked *tracked) {
        return tracked->probing && tracked->probing->progress.is_planned_outage &&
               !progress_is_stalled(tracked);
}

bool progress_is_stalled(const Tracked *tracked) {
        return tracked->probing && tracked->probing->progress.is_stalled;
}

bool progress_is_roll_stalled(const Tracked *tracked) {
        return progress_is_stalled(tracked) && tracked->probing->progress.is_rolling;
}

bool progress_has_crash_loop(const Tracked *tracked) {
        if (tracked->probing)
                NODE_EACH (node, &tracked->probing->progress)
                        if (is_looping(node))
                                return true;
        return false;
}

void progress_describe(const Tracked *tracked, MrTree *node) {
        const NodeProgress *own =
                find_node(&tracked->probing->progress, mr_tree_get_string(node, "name"));

        if (own && own->behind > 0)
                mr_tree_set_int(node, "behind", own->behind);
}
