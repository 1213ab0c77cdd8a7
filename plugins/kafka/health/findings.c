#include "findings.h"

#include <inttypes.h>

#include "internal/kafka-rules.h"
#include "internal/observed.h"
#include "internal/remedies.h"
#include "plugins/common/nodes/members.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/quorum/quorum.h"
#include "sdk/verdict.h"
#include "sessions.h"

typedef struct Trouble {
        const MrTree *topics;
        MrVerdict verdict;
        const char *of_one, *of_several;
} Trouble;

static bool is_member(const KafkaCluster *cluster, int64_t id) {
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (node.is_broker && node.id == id)
                        return true;
        return false;
}

static bool share_a_key(const MrTree *one, const MrTree *other) {
        for (size_t i = 0; i < mr_tree_size(one); i++)
                if (mr_tree_get(other, mr_tree_key(one, i)))
                        return true;
        return false;
}

static const char *link_text(const KafkaCluster *cluster) {
        return relocation_work(cluster) ? "; check the link to the other side of the relocation"
                                        : "";
}

/* A broker that is no node here is named nowhere else. It may be alive and only cut off. */
static const char *removed_broker_text(const KafkaCluster *cluster, const MrTree *topics) {
        const SeenTrees hosted = cluster->view->partitions.topics;
        const char *advice =
                relocation_work(cluster)
                        ? "it is on the other side of the relocation, so check the link, and that "
                          "it runs"
                        : "it is in no pool, so start it where it runs, or restore its old volume "
                          "and then put the broker back";
        int64_t id;

        MR_EACH (broker, hosted)
                if (mr_parse_int(broker->key, &id) == 0 && !is_member(cluster, id) &&
                    !view_lists_broker(cluster->view, id) &&
                    share_a_key(view_tree(hosted, broker->key), topics))
                        return mr_arena_strf(cluster->arena,
                                             "; broker %" PRId64 " is missing, and %s; %s", id,
                                             kafka_hosted_topics(cluster, id), advice);
        return link_text(cluster);
}

static void add_trouble(const KafkaCluster *cluster, const Trouble *trouble, MrParts *parts) {
        const MrTree *topics = trouble->topics;
        MrArena *arena = cluster->arena;
        int64_t n = 0;

        for (size_t i = 0; i < mr_tree_size(topics); i++)
                n += mr_tree_int(mr_tree_at(topics, i), 0);
        if (n == 0)
                return;
        const char *message = mr_arena_strf(
                arena, "%" PRId64 " partition%s of %s %s%s", n, n == 1 ? "" : "s",
                mr_names_text(arena, topics), n == 1 ? trouble->of_one : trouble->of_several,
                trouble->verdict >= MR_VERDICT_WRITES_REFUSED ? removed_broker_text(cluster, topics)
                                                              : "");
        mr_parts_finding(parts, (MrFinding){trouble->verdict, message,
                                            mr_parts_own(parts, mr_tree_copy(topics))});
}

/* A node on a host that is out of reach may still run. */
static bool may_run(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return fact && (fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_UNKNOWN);
}

/* --- who answers; see daemon/protocols/ping.h */

static const MrTree *ping_of(const KafkaCluster *cluster, const char *key) {
        return mr_tree_get(mr_facts_view(cluster->facts, "ping"), key);
}

static MrTruth answers(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_broker ? mr_tree_get_truth(ping_of(cluster, "answers"), ID_KEY(node->id))
                               : (MrTruth){};
}

bool kafka_is_out_of_reach(const KafkaCluster *cluster, const KafkaNode *node) {
        return mr_tree_get(ping_of(cluster, "out_of_reach"), ID_KEY(node->id));
}

bool kafka_is_slow(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_broker && look_node_runs(cluster, node) &&
               mr_tree_get(ping_of(cluster, "slow"), ID_KEY(node->id));
}

static bool does_any_answer(const KafkaCluster *cluster) {
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (answers(cluster, &node).yes && may_run(cluster, &node))
                        return true;
        return false;
}

const char *kafka_unread_text(const KafkaCluster *cluster, const KafkaNode *node) {
        if (!does_any_answer(cluster))
                return mr_arena_strf(cluster->arena, "no broker answers: %s", cluster->view->error);
        return answers(cluster, node).no
                       ? "does not answer"
                       : mr_arena_strf(cluster->arena, "%sthe cluster cannot be read: %s",
                                       answers(cluster, node).yes ? "answers, but " : "",
                                       cluster->view->error);
}

/* A member of ZooKeeper says so itself. */
static bool lacks_leader(const KafkaCluster *cluster) {
        if (cluster->is_kraft)
                return ping_of(cluster, "quorum_fails");
        EnsembleView ensemble =
                members_read(mr_facts_view(cluster->facts, MEMBERS_PROBE), cluster->arena);
        bool is_looking = false;
        MR_EACH (member, ensemble.members) {
                if (member_serves(member->state))
                        return false;
                is_looking |= member->state == MEMBER_LOOKING;
        }
        return is_looking;
}

/* Silence alone may be a fault between the daemon and a broker. With a working quorum, Kafka drops
 * a broker that is really gone, and the view shows what follows. Returns false without a finding.
 */
static bool add_silence(const KafkaCluster *cluster, MrParts *parts) {
        _cleanup_(mr_tree_freep) MrTree *silent = mr_tree_new_map();
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (answers(cluster, &node).no && may_run(cluster, &node))
                        mr_tree_set(silent, node.name, NULL);
        if (mr_tree_size(silent) == 0 || !lacks_leader(cluster))
                return false;
        const char *message = mr_arena_strf(
                cluster->arena, "%s %s not answer, and without %s no other broker can take over",
                mr_names_text(cluster->arena, silent), mr_tree_size(silent) == 1 ? "does" : "do",
                cluster->is_kraft ? "an active controller" : "a leader of ZooKeeper");
        mr_parts_finding(parts, (MrFinding){MR_VERDICT_OFFLINE, message});
        return true;
}

/* Such a broker goes on sending heartbeats, so Kafka leaves it its partitions. */
static void add_silent_disks(const KafkaCluster *cluster, MrParts *parts) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (node.is_broker && may_run(cluster, &node) &&
                    mr_observed_node(cluster->facts, node.name)->silent_disk &&
                    (!cluster->view->partitions.are_known ||
                     view_lists_broker(cluster->view, node.id)))
                        mr_tree_set(names, node.name, NULL);
        if (mr_tree_size(names) > 0)
                mr_parts_finding(parts,
                                 (MrFinding){MR_VERDICT_WRITES_REFUSED,
                                             mr_arena_strf(cluster->arena, "writes to %s hang",
                                                           mr_names_text(cluster->arena, names))});
}

/* Such a broker stays in sync, so each write with acks=all waits for it. */
static void add_slow(const KafkaCluster *cluster, MrParts *parts) {
        const bool is_stopped =
                mr_tree_get(mr_remedy_request(cluster->facts, SLOW_BROKER_REMEDY), "stops");

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                if (!kafka_is_slow(cluster, &cluster->nodes[i]))
                        continue;
                const char *message = mr_arena_strf(
                        cluster->arena,
                        "%s answers much slower than the other brokers, and holds up its clients",
                        cluster->nodes[i].name);
                mr_parts_warn(parts, "SlowBroker", "%s", message);
                mr_parts_finding(parts, (MrFinding){is_stopped ? MR_VERDICT_CHANGING
                                                               : MR_VERDICT_WAITING_FOR_YOU,
                                                    message});
        }
}

/* --- the findings */

/* What follows from the processes alone, while Kafka does not answer. */
static void add_without_view(const KafkaCluster *cluster, MrParts *parts) {
        size_t brokers = 0, running_brokers = 0, voters = 0, running_voters = 0;
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++) {
                brokers += node.is_broker;
                running_brokers += node.is_broker && may_run(cluster, &node);
                bool votes = node.is_controller && !kafka_is_joining(cluster, &node);
                voters += votes;
                running_voters += votes && may_run(cluster, &node);
        }
        if (running_brokers == 0)
                return mr_parts_finding(parts, (MrFinding){MR_VERDICT_OFFLINE, "no broker runs",
                                                           .is_of_all = true});
        if (running_brokers < brokers && voters > 0 && running_voters <= voters / 2)
                return mr_parts_finding(
                        parts, (MrFinding){MR_VERDICT_OFFLINE,
                                           "the controllers have no majority, so the partitions of "
                                           "a lost broker get no new leader"});
        const char *message =
                mr_arena_strf(cluster->arena, "Kafka cannot be read: %s%s",
                              cluster->view->error ?: "it lists no partitions", link_text(cluster));
        mr_parts_finding(parts, (MrFinding){MR_VERDICT_UNKNOWN, message});
}

static void add_backlogs(const KafkaCluster *cluster, MrParts *parts) {
        const MrTree *behind = mr_tree_get(mr_facts_view(cluster->facts, KAFKA_PROBE), "behind");
        const SeenNumbers lagging = cluster->view->partitions.not_in_sync;
        KafkaNode node;
        int64_t id;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++) {
                int64_t n = mr_number_or(view_count(lagging, node.id), 0);
                if (n > 0 && view_lists_broker(cluster->view, node.id) &&
                    !view_tree(cluster->view->offline_dirs, ID_KEY(node.id)))
                        mr_parts_backlog(parts, node.name, n,
                                         mr_tree_get_int(behind, ID_KEY(node.id), -1));
        }
        MR_EACH (broker, lagging)
                if (mr_parse_int(broker->key, &id) == 0 && !is_member(cluster, id))
                        mr_parts_backlog(parts, NULL, mr_number_or(broker->n, 0), -1);
}

/* Such a broker starts, and serves only what is on its disk. */
static void add_remote_topics(const KafkaCluster *cluster, MrParts *parts) {
        const MrTree *topics = cluster->view->remote_topics;

        MR_EACH (broker, cluster->view->fixed) {
                if (!topics ||
                    !mr_streq(mr_tree_get_string(broker->tree, TIERED_STORAGE_OPTION), "false"))
                        continue;
                const char *message = mr_arena_strf(
                        cluster->arena,
                        "the remote segments of %s cannot be read, because broker %s runs without "
                        "tiered storage; set spec.kafka.tieredStorage as it was",
                        mr_names_text(cluster->arena, topics), broker->key);
                return mr_parts_finding(parts,
                                        (MrFinding){MR_VERDICT_FAILED, message,
                                                    mr_parts_own(parts, mr_tree_copy(topics))});
        }
}

static void warn_of_transactions(const KafkaCluster *cluster, MrParts *parts) {
        const MrTree *hanging = mr_tree_get(mr_facts_view(cluster->facts, KAFKA_PROBE), "hanging");

        MR_TREE_EACH (one, hanging) {
                const char *topic = mr_tree_get_string(one, "topic");
                const int64_t index = mr_tree_get_int(one, "index", -1);
                mr_parts_warn(parts, "HangingTransaction",
                              "a transaction in %s-%" PRId64
                              " has been open for longer than transaction.max.timeout.ms, and "
                              "consumers with read_committed cannot pass it; abort it with "
                              "'millctl kafka transactions abort -c %s -n %s --partition %" PRId64
                              " --offset %" PRId64 " --yes %s%s'",
                              topic, index, cluster->resource->name, cluster->resource->ns, index,
                              mr_tree_get_int(one, "offset", -1),
                              mr_starts_with(topic, "-") ? "-- " : "", topic);
        }
}

void kafka_findings(const KafkaCluster *cluster, MrParts *parts) {
        const SeenUnwell *unwell = &cluster->view->partitions.unwell;
        const Trouble troubles[] = {
                {unwell->offline, MR_VERDICT_OFFLINE, "has no leader", "have no leader"},
                {unwell->below_minimum, MR_VERDICT_WRITES_REFUSED,
                 "is below min.insync.replicas, and refuses writes with acks=all",
                 "are below min.insync.replicas, and refuse writes with acks=all"},
                {unwell->under_replicated, MR_VERDICT_REDUNDANCY_LOST, "lacks a replica",
                 "lack replicas"},
        };

        add_silent_disks(cluster, parts);
        add_slow(cluster, parts);
        if (add_silence(cluster, parts))
                return;
        if (!cluster->view->partitions.are_known)
                return add_without_view(cluster, parts);
        const char *stale = sessions_unknown_to_view(cluster);
        mr_parts_finding(parts, stale ? (MrFinding){MR_VERDICT_UNKNOWN, stale}
                                      : (MrFinding){MR_VERDICT_HEALTHY, .is_of_all = true});
        for (size_t i = 0; i < MR_ELEMENTS(troubles); i++)
                add_trouble(cluster, &troubles[i], parts);
        add_remote_topics(cluster, parts);
        add_backlogs(cluster, parts);
        warn_of_transactions(cluster, parts);
}
