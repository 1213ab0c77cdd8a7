/* The states of a KafkaRebalance. One of a cluster is planned or runs at a time. */

#include "request.h"

#include <inttypes.h>

#include "limits.h"
#include "proposal.h"
#include "sdk/labels.h"
#include "sdk/stored.h"
#include "sdk/unreadable.h"

#define PENDING "PendingProposal"
#define PROPOSED "ProposalReady"
#define RUNNING "Rebalancing"
#define READY "Ready"
#define STOPPED "Stopped"
#define FAILED "NotReady"
#define REFRESH                                                                                    \
        "; for a new proposal, run 'millctl rebalance', or set the "                               \
        "annotation " REBALANCE_ANNOTATION "=refresh"

static const char *const results[] = {"proposal", "optimizationResult", "brokerLoad"};

static bool is_in(const MrTaskReport *task, const char *state) {
        return mr_streq(task->state, state);
}

static const char *session_of(const MrTaskReport *task) {
        return mr_tree_get_string(task->status, "sessionId");
}

static void enter(MrTaskReport *task, const char *state, const char *reason, const char *message) {
        task->state = state;
        task->reason = reason;
        task->message = message;
        if (!is_in(task, PROPOSED) && !is_in(task, RUNNING))
                mr_tree_remove(task->status, "proposal");
}

static void begin_session(MrTaskReport *task) {
        _cleanup_free_ char *seed =
                mr_strf("%s %s", task->resource->uid ?: "", session_of(task) ?: "");
        char id[MR_KAFKA_ID_MAX];

        mr_derived_id(seed, id);
        mr_tree_set_string(task->status, "sessionId", id);
        mr_tree_remove(task->status, "progress");
        for (size_t i = 0; i < MR_ELEMENTS(results); i++)
                mr_tree_remove(task->status, results[i]);
        enter(task, PENDING, NULL, NULL);
}

/* --- what the user asks for */

/* Versions without specifiedNodes skipped this kind. */
static bool is_upgrade(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);

        return mr_tree_get(status, "clusterId") && !mr_tree_get(status, MR_SPECIFIED_KEY);
}

/* Neither an upgrade nor a takeover from Strimzi may run an old request again. */
static void read_state(const Job *job, MrTaskReport *task, const MrTree *old) {
        static const char *const states[] = {PENDING, PROPOSED, RUNNING, READY, STOPPED, FAILED};
        const char *state = mr_tree_get_string(old, "state");
        const MrTree *ready = mr_tree_find(old, "conditions[Ready]", false);

        if (session_of(task) && mr_is_among(state, states, MR_ELEMENTS(states)))
                enter(task, state,
                      mr_streq(state, FAILED) ? mr_tree_get_string(ready, "reason") : NULL,
                      mr_tree_get_string(ready, "message"));
        else if (mr_streq(mr_tree_get_string(ready, "status"), "True"))
                enter(task, READY, NULL, NULL);
        else if (state || session_of(task) || is_upgrade(job->cluster))
                enter(task, STOPPED, NULL,
                      "it dates from another operator or an earlier version" REFRESH);
        else
                begin_session(task);
}

static void follow_spec(const Job *job, MrTaskReport *task, MrTree *handled) {
        char digest[MR_DIGEST_MAX];

        mr_tree_digest(mr_tree_get(task->resource->tree, "spec"), digest);
        _cleanup_free_ char *spec = mr_strf("%s/%.16s", job->cluster->resource->name, digest);
        if (mr_tree_get(handled, "spec") && !mr_streq(mr_tree_get_string(handled, "spec"), spec))
                begin_session(task);
        mr_tree_set_string(handled, "spec", spec);
}

/* An annotation counts once. In a file it stays, and must not approve the next proposal. */
static void follow_annotation(MrTaskReport *task, MrTree *handled) {
        const char *value = mr_pairs_get(&task->resource->annotations, REBALANCE_ANNOTATION);

        if (!value)
                return mr_tree_remove(handled, "annotation");
        if (mr_streq(value, mr_tree_get_string(handled, "annotation"))) {
                task->answered = REBALANCE_ANNOTATION;
                return;
        }
        mr_tree_set_string(handled, "annotation", value);
        mr_tree_remove(handled, "ignoredIn");
        if (mr_streq(value, "refresh"))
                begin_session(task);
        else if (mr_streq(value, "approve") && is_in(task, PROPOSED))
                enter(task, RUNNING, NULL, NULL);
        else if (mr_streq(value, "stop") &&
                 (is_in(task, PENDING) || is_in(task, PROPOSED) || is_in(task, RUNNING)))
                enter(task, STOPPED, NULL, "it was stopped" REFRESH);
        else
                mr_tree_set_string(handled, "ignoredIn", task->state);
}

static MrTaskReport *read_task(const Job *job, const MrResource *resource) {
        MrTaskReport *task = mr_arena_new_array(job->cluster->arena, MrTaskReport, 1);
        const MrTree *old = mr_resource_status(resource);

        task->resource = resource;
        task->status =
                mr_parts_own(job->out->parts, mr_tree_type(old) == MR_TREE_MAP ? mr_tree_copy(old)
                                                                               : mr_tree_new_map());
        mr_tree_remove(task->status, "conditions");
        read_state(job, task, old);
        if (request_has(resource, MR_PAUSE_ANNOTATION))
                return task;
        follow_spec(job, task, mr_tree_need_map(task->status, "handled"));
        follow_annotation(task, mr_tree_get(task->status, "handled"));
        if (is_in(task, PROPOSED) && request_has(resource, APPROVAL_ANNOTATION))
                enter(task, RUNNING, NULL, NULL);
        if (is_in(task, RUNNING) && job->mover->procedure->request == MR_WORK_UNDO)
                enter(task, STOPPED, NULL, "an undo of the Kafka's moves has cancelled it" REFRESH);
        return task;
}

/* --- the purpose */

static bool is_noted(const Job *job, const MrTaskReport *task) {
        return mr_streq(session_of(task),
                        MR_GET(job->mover->record->notes, request_purpose.name).session);
}

/* A proposal waits for moves that would make it stale. */
static int rank_of(const Job *job, const MrTaskReport *task) {
        if (!task || request_has(task->resource, MR_PAUSE_ANNOTATION))
                return 0;
        return is_in(task, RUNNING) ? 2 + is_noted(job, task) : is_in(task, PENDING);
}

/* A task that cannot be read is not deleted, so its batch runs to the end at its rate. */
static bool has_hidden_task(const Job *job) {
        if (!job->has_batch || !mr_facts_remembered(job->cluster->facts, MR_HIDDEN_TASKS_FACT))
                return false;
        job->mover->rate = mr_number_or(job->mover->record->first_rate, 0);
        return true;
}

/* job->own is the one KafkaRebalance that may run, or NULL. */
static bool wants(Job *job) {
        const MrResource *const *all;
        size_t n = mr_facts_members(job->cluster->facts, REBALANCE_KIND,
                                    job->cluster->resource->name, &all);
        MrTaskReport *first = NULL;

        if (has_hidden_task(job))
                return true;
        for (size_t i = 0; i < n; i++) {
                if (request_has(all[i], TEMPLATE_ANNOTATION))
                        continue;
                MrTaskReport *task = read_task(job, all[i]);
                task->next = job->out->tasks;
                job->out->tasks = task;
                if (rank_of(job, task) > rank_of(job, first))
                        first = task;
        }
        if (first && job->has_batch)
                proposal_limit(job, first->resource->spec);
        job->own = first;
        const RebalanceSpec *spec = first ? first->resource->spec : NULL;
        if (spec && spec->mode == MODE_REMOVE_BROKERS)
                job->mover->emptied = spec->brokers;
        /* The batch of a session that has ended is cancelled before the next one begins. */
        return first && (!job->has_batch || (is_in(first, RUNNING) && is_noted(job, first)));
}

static void propose(Job *job, MrTaskReport *task) {
        const MrTree *made = proposal_make(job, session_of(task), task->resource->spec);
        const char *obstacle = mr_tree_get_string(made, "obstacle");

        job->waits = "its proposal is being planned";
        if (obstacle)
                enter(task, FAILED, "NoProposal",
                      mr_arena_strf(job->cluster->arena, "%s" REFRESH, obstacle));
        if (!made || obstacle)
                return;
        for (size_t i = 0; i < MR_ELEMENTS(results); i++)
                mr_tree_set(task->status, results[i], mr_tree_copy(mr_tree_get(made, results[i])));
        mr_tree_set_string(mr_tree_get(task->status, "optimizationResult"),
                           "afterBeforeLoadConfigMap", task->resource->name);
        mr_tree_set_string(mr_tree_need_map(task->status, "progress"), "rebalanceProgressConfigMap",
                           task->resource->name);
        enter(task, PROPOSED, NULL, NULL);
}

static void run(Job *job, MrTaskReport *task) {
        const MrTree *proposal = mr_tree_get(task->status, "proposal");
        bool has_begun = mr_tree_find(task->status, "progress.percent", false);
        Replay replay = proposal_replay(job, proposal, has_begun);
        bool has_rest = replay.is_done && (mr_tree_get(proposal, "partial") ||
                                           proposal_is_needed(job, task->resource->spec));

        proposal_limit(job, task->resource->spec);
        if (has_rest || (replay.stale && request_has(task->resource, APPROVAL_ANNOTATION)))
                begin_session(task);
        else if (replay.stale)
                enter(task, FAILED, "StaleProposal",
                      mr_arena_strf(job->cluster->arena, "the proposal is stale: %s" REFRESH,
                                    replay.stale));
        else if (replay.is_done)
                enter(task, READY, NULL, NULL);
}

/* New notes are saved only on a fresh view, so no decision rests on an old one. */
static const char *plan(Job *job) {
        MrTaskReport *task = job->own;

        if (!task) {
                job->waits = "its KafkaRebalance cannot be read";
        } else if (!is_noted(job, task)) {
                job->notes->session = mr_arena_strdup(job->cluster->arena, session_of(task));
                job->notes->electing = (MrNumber){};
        } else if (is_in(task, PENDING)) {
                propose(job, task);
        } else {
                run(job, task);
        }
        return NULL;
}

static bool keeps(const Job *job, Move move) {
        return job->is_wanted && proposal_keeps(job, move);
}

static int64_t bytes_left(const Job *job) {
        const MrTaskReport *task = job->own;

        return task && is_in(task, RUNNING)
                       ? proposal_bytes_left(job, mr_tree_get(task->status, "proposal"))
                       : 0;
}

/* --- the status and the ConfigMap */

static int64_t percent_of(const MrTaskReport *task) {
        return mr_tree_find_int(task->status, "progress.percent", 0);
}

/* Returns the minutes left, or -1 if this pass does not know them. */
static int64_t note_progress(const Job *job, const MrTaskReport *task) {
        const MrProcedure *procedure = job->mover->procedure;
        int64_t total = mr_tree_find_int(task->status, "proposal.bytes", 0),
                left = procedure->bytes_left;

        if (is_in(task, READY)) {
                mr_tree_set_int(mr_tree_need_map(task->status, "progress"), "percent", 100);
                return 0;
        }
        if (!job->has_batch || !job->mover->layout.partitions || task != job->own || total <= 0)
                return -1;
        int64_t percent =
                left < total ? (int64_t) (100 * (double) (total - left) / (double) total) : 0;
        if (percent >= percent_of(task))
                mr_tree_set_int(mr_tree_need_map(task->status, "progress"), "percent", percent);
        return procedure->bytes_per_sec > 0 ? (left / procedure->bytes_per_sec + 59) / 60 : -1;
}

static void add_config(const Job *job, MrTaskReport *task, int64_t minutes) {
        const KafkaCluster *cluster = job->cluster;
        const char *name = task->resource->name;
        MrTree *data = mr_parts_own(job->out->parts, mr_tree_new_map());
        _cleanup_buf_ MrBuf load = {};

        mr_json_write(mr_tree_get(task->status, "brokerLoad"), 0, &load);
        mr_tree_set_string(data, "brokerLoad.json", mr_buf_text(&load));
        mr_tree_set_string(data, "completedByteMovementPercentage",
                           kafka_id_text(cluster, percent_of(task)));
        if (minutes >= 0)
                mr_tree_set_string(data, "estimatedTimeToCompletionInMinutes",
                                   kafka_id_text(cluster, minutes));
        for (size_t i = 0; i < mr_tree_size(data); i++)
                if (!mr_streq(mr_facts_config(cluster->facts, name, mr_tree_key(data, i)),
                              mr_tree_string(mr_tree_at(data, i))))
                        task->config = data;
        const MrResource *found = mr_facts_resource(cluster->facts, "ConfigMap", name);
        if (found && !mr_task_owns(task->resource, found->tree)) {
                task->config = NULL;
                task->warning =
                        (MrPair){"ForeignConfigMap", "another ConfigMap has its name and stays as "
                                                     "it is; see status.brokerLoad instead"};
        }
}

/* The verb acts only on the task that it has made. */
static const char *advice_to_approve(const Job *job, const MrResource *task) {
        bool has_ns = !mr_streq(task->ns, "default");

        if (!mr_streq(mr_pairs_get(&task->labels, MR_CREATOR_LABEL), "millctl"))
                return "set the annotation " REBALANCE_ANNOTATION "=approve";
        return mr_arena_strf(job->cluster->arena, "use 'millctl rebalance %s approve%s%s'",
                             job->cluster->resource->name, has_ns ? " -n " : "",
                             has_ns ? task->ns : "");
}

static const char *message_of(const Job *job, const MrTaskReport *task) {
        const MrTaskReport *first = job->own;
        MrArena *arena = job->cluster->arena;

        if (is_in(task, PROPOSED))
                return mr_arena_strf(
                        arena, "%sto run it, %s",
                        mr_tree_find(task->status, "proposal.partial", false)
                                ? "a further proposal will have the rest of the moves; "
                                : "",
                        advice_to_approve(job, task->resource));
        if (!is_in(task, PENDING) && !is_in(task, RUNNING))
                return task->message;
        if (request_has(task->resource, MR_PAUSE_ANNOTATION))
                return "it is paused; run 'millctl resume'";
        if (first && first != task)
                return mr_arena_strf(arena, "the KafkaRebalance %s goes first",
                                     first->resource->name);
        if (job->mover->procedure->request == MR_WORK_UNDO)
                return "an undo cancels all moves of the Kafka; run 'millctl procedure resume'";
        if (is_in(task, PENDING))
                return "it is planned once all nodes are ready and no partition moves";
        return mr_arena_strf(
                arena, "%" PRId64 "%% of the bytes have moved; the status of the Kafka has details",
                percent_of(task));
}

/* A plan shows the warnings of the Kafka, so it has those of a request that is new. */
static void warn_of_spec(const Job *job, const MrResource *resource) {
        const char *const texts[] = {request_find_unknown(job->cluster, resource->spec),
                                     request_find_unused(resource->spec)};

        for (size_t i = 0; i < MR_ELEMENTS(texts); i++)
                if (texts[i])
                        mr_parts_warn(job->out->parts, "Rebalance", "the KafkaRebalance %s: %s",
                                      resource->name, texts[i]);
}

static void report(const Job *job) {
        MrArena *arena = job->cluster->arena;

        for (MrTaskReport *task = job->out->tasks; task; task = task->next) {
                const char *ignored = mr_tree_find_string(task->status, "handled.ignoredIn"),
                           *unused = request_find_unused(task->resource->spec),
                           *weakness = mr_tree_find_string(task->status, "proposal.weakness");
                if (mr_tree_get(task->status, "brokerLoad"))
                        add_config(job, task, note_progress(job, task));
                if (is_in(task, PENDING))
                        warn_of_spec(job, task->resource);
                const char *doubt = limits_doubt(task->resource, arena);
                if (doubt)
                        task->warning = (MrPair){LIMITS_REASON, doubt};
                if (unused)
                        task->warning = (MrPair){"Ignored", unused};
                if (weakness)
                        task->warning = (MrPair){UNEVEN_RACKS, weakness};
                if (ignored)
                        task->warning = (MrPair){
                                "InvalidAnnotation",
                                mr_arena_strf(arena,
                                              "the annotation " REBALANCE_ANNOTATION
                                              " had no effect in the state %s; use approve for a "
                                              "ready proposal, stop before the end, or refresh",
                                              ignored)};
                task->message = message_of(job, task);
                mr_tree_set_string(task->status, "state", task->state);
        }
}

const Purpose request_purpose = {"rebalance", wants, plan, keeps, bytes_left, report};
