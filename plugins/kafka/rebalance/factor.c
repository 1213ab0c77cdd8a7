#include "factor.h"

#include <inttypes.h>
#include <stdlib.h>

#include "cordon.h"
#include "internal/kafka-rules.h"
#include "internal/tenant-notes.h"
#include "plugins/kafka/health/starts.h"
#include "sdk/request.h"
#include "sdk/stored.h"
#include "sdk/unready.h"

/* A large broker may need this long to load its logs, and again to catch up. */
#define RESTART_SEC 3600

#define INTERNAL_DEFAULT 3
/* The record names so many topics that cannot change. */
#define LACKS_MAX 100
#define NOTICE_BROKERS "brokers"

/* --- requests */

static const MrFactField request_fields[] = {
        MR_FACT("topic", FactorRequest, topic),
        MR_FACT("replicas", FactorRequest, replicas),
        MR_FACT("rate", FactorRequest, rate),
        MR_FACT("at_least", FactorRequest, is_minimum),
        {},
};

MrTree *factor_request_tree(FactorRequest request) {
        return mr_fact_write(request_fields, &request, mr_tree_new_map());
}

static FactorRequest request_read(const MrTree *tree) {
        FactorRequest request = {};

        if (tree)
                mr_fact_read(request_fields, tree, &request);
        return request;
}

/* Job.own is a map: topic → request. The result has no topic if there is none. */
static FactorRequest request_for(const Job *job, const char *topic) {
        return request_read(mr_tree_get(job->own, topic));
}

static size_t factor_of(const Job *job, const RebalancePartition *partition) {
        FactorRequest request = request_for(job, partition->topic);
        int64_t n = mr_number_or(request.replicas, 0);

        return n < 1 || (request.is_minimum && (size_t) n < partition->replicas.n)
                       ? partition->replicas.n
                       : (size_t) n;
}

static int64_t count_targets(const KafkaCluster *cluster) {
        int64_t n = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                n += moves_is_target(cluster, cluster->nodes[i].id);
        return n;
}

void factor_tell_tenants(const KafkaCluster *cluster) {
        MrNotes *notes = mr_parts_notes(cluster->parts);
        MrTree *notice = mr_parts_own(cluster->parts, mr_tree_copy(notes->notice));

        mr_tree_set_int(notice, NOTICE_BROKERS, count_targets(cluster));
        notes->notice = notice;
}

const char *factor_lacks_brokers(const MrFacts *facts, const char *topic, int64_t replicas,
                                 MrArena *arena) {
        const MrTree *notice = mr_tree_get(mr_facts_view(facts, MR_SYSTEM_VIEW), MR_NOTICE);
        const int64_t brokers = mr_tree_get_int(notice, NOTICE_BROKERS, replicas);

        return replicas <= brokers
                       ? NULL
                       : mr_arena_strf(arena,
                                       "%s cannot get %" PRId64
                                       " replicas: the cluster has too few brokers; set "
                                       "spec.replicas to %" PRId64 " or less, or add brokers",
                                       topic, replicas, brokers);
}

/* --- Kafka's own topics */

/* 0 for a value that the broker resolves, such as ${env:…}. */
static int64_t configured_factor(const KafkaCluster *cluster, const char *option) {
        const char *text = mr_pairs_get(&cluster->spec->kafka->config, option);
        int64_t factor = INTERNAL_DEFAULT;

        return text && mr_parse_int(text, &factor) < 0 ? 0 : factor;
}

static bool has_grown(const char *last, int64_t factor, int64_t brokers) {
        char *end = NULL;

        return last && (factor > strtoll(last, &end, 10) ||
                        (*end == '/' && brokers > strtoll(end + 1, NULL, 10)));
}

/* The status has "FACTOR/BROKERS" as the spec was when the topic last needed nothing. Only a rise
 * of either starts a move, so a new version of millrace starts none. Returns the next such text. */
static const char *follow_internal(Job *job, const OwnTopic *topic, const char *last) {
        const KafkaCluster *cluster = job->cluster;
        int64_t brokers = count_targets(cluster),
                factor = configured_factor(cluster, topic->factor_option),
                wanted = factor < brokers ? factor : brokers,
                seen = mr_number_or(MR_GET(cluster->view->partitions.factors, topic->name).n, 0);
        const char *now = mr_arena_strf(cluster->arena, "%" PRId64 "/%" PRId64, factor, brokers);
        bool is_short = seen > 0 && seen < wanted;

        /* Most clusters never have this topic. */
        if (!last && seen == 0 && mr_streq(topic->name, OWN_TOPIC_REMOTE))
                return NULL;
        if (request_for(job, topic->name).topic)
                return now;
        if (!has_grown(last, factor, brokers)) {
                if (is_short)
                        mr_parts_warn(job->out->parts, "Replication",
                                      "%s has fewer replicas than %s asks for; to add them, give "
                                      "it a KafkaTopic with replicas: %" PRId64,
                                      topic->name, topic->factor_option, wanted);
                return last || !cluster->view->error ? now : NULL;
        }
        /* A view also counts the replicas that a batch is still adding. */
        if (!is_short && !job->has_batch)
                return seen > 0 ? now : last;
        mr_tree_set(job->own, topic->name,
                    factor_request_tree(
                            (FactorRequest){topic->name, mr_number(wanted), .is_minimum = true}));
        return last;
}

/* --- the purpose */

/* A broker has one rate for all topics, so the lowest counts. */
static void limit_rate(const Job *job, const RebalancePartition *partition) {
        int64_t rate = partition ? mr_number_or(request_for(job, partition->topic).rate, 0) : 0;

        if (rate > 0 && (job->mover->rate == 0 || rate < job->mover->rate))
                job->mover->rate = rate;
}

/* Without its requests, as after a start of the daemon, a batch keeps its rate. */
static void limit_batch(const Job *job) {
        for (size_t i = 0; i < batch_size(job->mover); i++) {
                const RebalancePartition *partition = batch_move(job->mover, i).partition;
                limit_rate(job, partition);
                if (partition && !request_for(job, partition->topic).topic)
                        job->mover->rate = mr_number_or(job->mover->record->rate, 0);
        }
}

static bool wants(Job *job) {
        const KafkaCluster *cluster = job->cluster;
        const MrTree *status = mr_resource_status(cluster->resource);
        const MrTree *requests = mr_facts_stored(cluster->facts, MR_TENANT_REQUESTS);
        const int64_t brokers = count_targets(cluster);

        job->own = mr_parts_own(job->out->parts, mr_tree_new_map());
        for (size_t i = 0; i < mr_tree_size(requests); i++) {
                const FactorRequest request = request_read(mr_tree_at(requests, i));
                /* Only that topic's author can end such a wait, so it is not the cluster's. */
                if (request.topic && mr_number_or(request.replicas, 0) <= brokers)
                        mr_tree_set(job->own, request.topic, mr_tree_copy(mr_tree_at(requests, i)));
        }
        for (size_t i = 0; own_topic_at(i); i++) {
                const char *topic = own_topic_at(i)->name,
                           *last = mr_tree_get_string(mr_tree_get(status, FACTOR_STATUS_KEY),
                                                      topic),
                           *next = follow_internal(job, own_topic_at(i), last);
                if (next)
                        mr_tree_set_string(mr_tree_need_map(job->out->status, FACTOR_STATUS_KEY),
                                           topic, next);
        }
        if (job->has_batch && job->mover->layout.partitions)
                limit_batch(job);
        return mr_tree_size(job->own) > 0 || job->has_batch;
}

static Replicas leaving_brokers(const KafkaCluster *cluster) {
        Replicas leaving = {mr_arena_new_array(cluster->arena, int32_t, cluster->n_nodes + 1)};

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].kept_because)
                        leaving.ids[leaving.n++] = (int32_t) cluster->nodes[i].id;
        return leaving;
}

static const char *lack_text(const Job *job, const RebalancePartition *partition) {
        return mr_arena_strf(job->cluster->arena, "%s cannot get %zu replicas: the cluster has %s",
                             partition->topic, factor_of(job, partition),
                             partition->lack == REBALANCE_LACKS_SPACE   ? "too little disk space"
                             : partition->lack == REBALANCE_LACKS_RACKS ? "too few racks"
                                                                        : "too few brokers");
}

/* A topic changes only if all its partitions can. Leaving brokers are the first to lose a replica,
 * but emptying them is the work of the scale-down. */
static const char *plan(Job *job) {
        Rebalance input = moves_input(job->mover, leaving_brokers(job->cluster));
        RebalancePartition *end = input.partitions + input.n_partitions;
        MrTree *lacks = mr_parts_own(job->out->parts, mr_tree_new_map());
        bool moves_any = false;

        /* The planner allocates by the factor, so a huge one is cut to one that still fails. */
        for (RebalancePartition *p = input.partitions; p < end; p++)
                p->factor = factor_of(job, p) > input.n_brokers ? input.n_brokers + 1
                                                                : factor_of(job, p);
        cordon_plan(&input, job->cluster->arena);
        for (const RebalancePartition *p = input.partitions; p < end; p++)
                if (p->lack && factor_of(job, p) != p->replicas.n && !mr_tree_get(lacks, p->topic))
                        mr_tree_set_string(lacks, p->topic, lack_text(job, p));
        for (RebalancePartition *p = input.partitions; p < end; p++) {
                if (factor_of(job, p) == p->replicas.n || mr_tree_get(lacks, p->topic))
                        p->reason = REBALANCE_STAYS;
                else
                        limit_rate(job, p);
                moves_any |= p->reason != REBALANCE_STAYS;
        }
        while (mr_tree_size(lacks) > LACKS_MAX)
                mr_tree_remove_at(lacks, mr_tree_size(lacks) - 1);
        job->notes->lacks = lacks;
        return moves_any ? NULL : mr_tree_string(mr_tree_at(lacks, 0));
}

/* A new daemon lacks the requests at first, and must not throw away what has been copied. */
static bool keeps(const Job *job, Move move) {
        FactorRequest request = request_for(job, move.partition->topic);

        for (size_t i = 0; i < move.to.n; i++)
                if (!replicas_have(move.from, move.to.ids[i]) &&
                    !moves_is_target(job->cluster, move.to.ids[i]))
                        return false;
        return request.topic
                       ? mr_number_or(request.replicas, 0) == (int64_t) move.to.n
                       : job->mover->procedure->phase == BATCH_MOVING && move.to.n > move.from.n;
}

static int64_t bytes_left(const Job *job) {
        const Layout *layout = &job->mover->layout;
        size_t most = job->cluster->n_nodes;
        int64_t bytes = 0;

        for (size_t i = 0; i < layout->n; i++) {
                const RebalancePartition *partition = &layout->partitions[i];
                const PartitionState *state = &layout->states[i];
                size_t factor = factor_of(job, partition);
                for (size_t k = 0;
                     request_for(job, partition->topic).topic && k < factor && factor <= most; k++)
                        if (k >= partition->replicas.n)
                                bytes += partition->bytes;
                        else if (!replicas_have(state->in_sync, partition->replicas.ids[k]))
                                bytes += partition->bytes - state->sizes[k];
        }
        return bytes;
}

static bool is_any_restarting(const Job *job) {
        const KafkaCluster *cluster = job->cluster;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (!fact || fact->restarts > 0 || starts_is_working(cluster, &job->out->health, i))
                        continue;
                if (fact->state == MR_NODE_STOPPING
                            ? !mr_node_is_unready(cluster->facts, fact->node)
                            : (fact->state == MR_NODE_STARTING || fact->state == MR_NODE_RUNNING) &&
                                      fact->since > mr_facts_now(cluster->facts) - RESTART_SEC)
                        return true;
        }
        return false;
}

/* A topic changes without batches if a node stays away. A slow restart is no reason for that. */
static void report(const Job *job) {
        const char *unready = is_any_restarting(job) ? NULL : job->mover->unready;

        if (!job->notes)
                return;
        if (job->obstacle)
                mr_parts_warn(job->out->parts, "Replication", "%s", job->obstacle);
        if (!job->mover->layout.partitions || mr_streq(unready, job->notes->unready))
                return;
        job->notes->unready = unready;
        job->notes->unready_since = mr_number(mr_facts_now(job->cluster->facts));
}

const Purpose factor_purpose = {FACTOR_PURPOSE, wants, plan, keeps, bytes_left, report};
