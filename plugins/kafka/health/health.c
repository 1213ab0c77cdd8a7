/* Decides whether a node is ready, and whether the quorum can spare its log. */

#include "health.h"

#include <inttypes.h>

#include "faults.h"
#include "findings.h"
#include "former.h"
#include "internal/observed.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/certificates/certificates.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/config/logging.h"
#include "plugins/kafka/config/quotas.h"
#include "plugins/kafka/listeners/outer.h"
#include "plugins/kafka/quorum/ids.h"
#include "plugins/kafka/quorum/quorum.h"
#include "plugins/kafka/quorum/removed-controllers.h"
#include "probe.h"
#include "retained.h"
#include "sdk/restart.h"
#include "sessions.h"
#include "stop.h"

#define ORDER_FORMER_ADDRESS 9
#define ORDER_NOT_READY 10
#define ORDER_NODE 11
#define ORDER_ACTIVE_CONTROLLER 12

static const char *waits_of_broker(const KafkaCluster *cluster, const KafkaNode *node) {

        if (!view_lists_broker(cluster->view, node->id))
                return "is not registered with the cluster yet";
        const char *offline = faults_offline_text(cluster, node);
        if (offline)
                return offline;
        int64_t n = mr_number_or(view_count(cluster->view->partitions.not_in_sync, node->id), -1);
        if (n < 0)
                return "the state of its partitions is unknown";
        return n > 0 ? mr_arena_strf(cluster->arena,
                                     "%" PRId64 " of its partitions are not in sync yet", n)
                     : NULL;
}

/* Whether a voter has caught up once since it started. Later lag is checked before the next
 * restart. */
static bool has_followed(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        SeenMember voter = MR_GET(cluster->quorum->voters, ID_KEY(node->id));

        if (node->id == view_leader(cluster->quorum) || !fact || fact->since == 0)
                return true;
        return mr_number_or(voter.lag, -1) == 0 ||
               mr_number_or(voter.last_caught_up_ms, -1) / 1000 >= fact->since;
}

static const char *waits_of_controller(const KafkaCluster *cluster, const KafkaNode *node) {

        if (view_leader(cluster->quorum) < 0)
                return "the controllers have no leader yet";
        /* It gets no vote during a pause or a copy, and must not hold up other work for that. */
        if (node->joins && !kafka_may_vote(cluster, node->id) &&
            MR_FIND(cluster->view->observers, ID_KEY(node->id)) &&
            (mr_work_pause(&voters_work, cluster->resource) || relocation_work(cluster)))
                return NULL;
        /* A joining controller is unready too: the quorum is smaller than planned until it votes.
         */
        if (!MR_FIND(cluster->quorum->voters, ID_KEY(node->id)))
                return node->joins ? "is not a voter of the controller quorum yet"
                                   : "is not in the quorum of controllers yet";
        /* Only the quorum shows whether an unprobed voter still works. */
        if (!has_followed(cluster, node) ||
            (mr_observed_node(cluster->facts, node->name)->is_unprobed && look_lags(cluster, node)))
                return "has not caught up with the other controllers yet";
        return NULL;
}

static const char *recovery_of(const KafkaCluster *cluster) {
        return mr_arena_strf(cluster->arena, "see 'millctl recover-quorum %s -n %s'",
                             cluster->resource->name, cluster->resource->ns);
}

/* A new disk has no vote until a leader has given it one. If the next voter fails before that, all
 * controllers may run, or wait for a quorum, and never elect one. Only their logs show which disks
 * vote. */
static const char *unread_text(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *text = kafka_unread_text(cluster, node);

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller &&
                    !look_node_runs(cluster, &cluster->nodes[i]) &&
                    !kafka_format_waits(cluster, &cluster->nodes[i]))
                        return text;
        return node->joins ? mr_arena_strf(cluster->arena,
                                           "%s; if that began when half or more of the controllers "
                                           "got new disks, %s",
                                           text, recovery_of(cluster))
                           : text;
}

/* A connection error is news only if a broker runs and should answer. */
static const char *waits_without_view(const KafkaCluster *cluster, const KafkaNode *node) {

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (cluster->nodes[i].is_broker && fact && fact->state == MR_NODE_RUNNING &&
                    (fact->since == 0 || cluster_node_is_late(cluster->facts, fact->node)))
                        return unread_text(cluster, node);
        }
        return "waits for the first broker";
}

static bool have_all_lost_log(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (!look_has_lost_log(cluster, &cluster->nodes[i]))
                        return false;
        return true;
}

/* For a whole disk, the platform names the way out. */
static const char *way_to_log(const KafkaCluster *cluster, const KafkaNode *node) {
        if (!look_has_lost_only_log(cluster, node))
                return "";
        if (kafka_controllers(cluster) == 1 || have_all_lost_log(cluster))
                return "; no controller has it on disk, so copy the topics to another cluster "
                       "before it stops";
        if (cluster->voters.loss)
                return mr_arena_strf(cluster->arena, "; %s", recovery_of(cluster));
        return mr_arena_strf(cluster->arena,
                             "; 'millctl restart %s' copies it from the other controllers",
                             node->name);
}

/* A broker asks the quorum for leave to shut down. Kafka's timeout for that is no option, and no
 * request or signal ends the wait cleanly. */
static bool stops_without_quorum(const KafkaCluster *cluster, const KafkaNode *node) {
        size_t n = 0, n_down = 0;

        if (!node->is_broker || !cluster->is_kraft)
                return false;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                n += cluster->nodes[i].is_controller;
                n_down += cluster->nodes[i].is_controller && fact &&
                          (fact->state == MR_NODE_STOPPED || fact->state == MR_NODE_FAILED ||
                           certificates_are_refused(cluster, &cluster->nodes[i]));
        }
        return n > 0 && 2 * n_down >= n;
}

static const char *why_unready(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (fact && fact->state == MR_NODE_STOPPING && stops_without_quorum(cluster, node))
                return "may wait up to 5 minutes for the quorum, which has ended, and then shuts "
                       "down cleanly; do not kill it";
        if (!fact || fact->state != MR_NODE_RUNNING)
                return mr_arena_strf(cluster->arena, "is %s",
                                     mr_node_state_name(fact ? fact->state : MR_NODE_ABSENT));
        if (look_has_lost_log(cluster, node))
                return mr_arena_strf(cluster->arena,
                                     "has lost its metadata log, and runs only on its open files%s",
                                     way_to_log(cluster, node));
        if (certificates_lacked_name(cluster, node))
                return mr_arena_strf(cluster->arena,
                                     "presents a certificate that lacks its name %s",
                                     certificates_lacked_name(cluster, node));
        if (cluster->view->error)
                return waits_without_view(cluster, node);
        const char *why = node->is_broker ? waits_of_broker(cluster, node) : NULL;
        return why || !node->is_controller ? why : waits_of_controller(cluster, node);
}

/* empty.c adds what concerns the partitions. */
static void judge_data(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *why = "the other controllers are not a majority that has all metadata";

        mr_wait(cluster->parts,
                (MrWait){MR_GATE_START, node->name, .message = kafka_format_waits(cluster, node)});
        mr_grant(cluster->parts, MR_GATE_DISCARD, node->name);
        if (!node->is_controller || kafka_majority_without(cluster, node))
                return;
        mr_wait(cluster->parts, (MrWait){MR_GATE_REPLACE, node->name, .message = why});
        /* The vote of the only node goes with its data, and the approval covers both. */
        if (!node->is_broker || cluster->n_nodes + cluster->n_leftovers > 1)
                mr_wait(cluster->parts, (MrWait){MR_GATE_DISCARD, node->name, .message = why});
}

static int64_t active_controller(const KafkaCluster *cluster) {
        return cluster->is_kraft && !kafka_has_effect(cluster, KAFKA_BROKER_CONTROLS)
                       ? view_leader(cluster->quorum)
                       : mr_number_or(cluster->view->controller, -1);
}

static bool has_broker_that_stays(const KafkaCluster *cluster) {
        if (relocation_work(cluster) && cluster->relocation->peer.nodes.n > 0)
                return true;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (view_lists_broker(cluster->view, cluster->nodes[i].id))
                        return true;
        return false;
}

/* Kafka can give an empty broker a partition until it is unregistered. Metadata that lacks the
 * broker has all such partitions, but only another broker can report that. */
static bool may_get_partitions(const KafkaCluster *cluster, const KafkaNode *node) {
        MrNodeState state = mr_facts_node(cluster->facts, node->name)->state;

        return node->is_broker && state != MR_NODE_ABSENT && kafka_hosted(cluster, node->id) == 0 &&
               has_broker_that_stays(cluster) &&
               (state == MR_NODE_RUNNING || state == MR_NODE_STARTING ||
                state == MR_NODE_STOPPING || view_lists_broker(cluster->view, node->id));
}

/* For a broker that stays although the spec has dropped it. */
static bool is_stopped_unchecked(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return node->is_broker && !cluster->migration.is_active && fact &&
               fact->state == MR_NODE_STOPPED && kafka_hosted(cluster, node->id) < 0;
}

/* The way back from a migration removes all controllers, with their votes. That needs the saved
 * phase, and a sight of every node. */
static bool is_removing_controllers(const Migration *migration) {
        return migration->is_active && migration->phase == MIGRATION_REMOVING_CONTROLLERS &&
               migration->recorded == migration->phase && !migration->unseen_node;
}

static const char *why_leftover_stays(const KafkaCluster *cluster, const KafkaLeftover *leftover) {
        const int64_t n = kafka_kept_by(cluster, leftover->id);

        if (leftover->was_controller && is_removing_controllers(&cluster->migration))
                return NULL;
        if (leftover->was_controller && kafka_may_vote(cluster, leftover->id))
                return cluster->is_dynamic ? "it votes in the quorum of controllers"
                                           : "it votes in the quorum of controllers, which is "
                                             "static; put the node back";
        if (n < 0)
                return "it is not known yet whether it hosts partitions";
        return n == 0 ? NULL
                      : mr_arena_strf(cluster->arena,
                                      "%s; put the node back, and lower replicas instead",
                                      kafka_hosted_topics(cluster, leftover->id));
}

/* A node that left the spec may be removed once it has no partitions and no vote. Until then it
 * has to be ready like the others. */
static void judge_leftover(const KafkaCluster *cluster, const KafkaLeftover *leftover,
                           MrNodeHealth *health) {
        const KafkaNode node = kafka_leftover_node(leftover);

        mr_grant(cluster->parts, MR_GATE_STOP, node.name);
        if (leftover->has_lost_id)
                return;
        const char *why = why_leftover_stays(cluster, leftover);
        if (why ? is_stopped_unchecked(cluster, &node) : may_get_partitions(cluster, &node))
                health->reason = MR_HEALTH_UNCHECKED;
        if (!why)
                return;
        mr_wait(cluster->parts, (MrWait){MR_GATE_STOP, node.name, .message = why});
        mr_wait(cluster->parts,
                (MrWait){MR_GATE_READY, node.name, .message = why_unready(cluster, &node)});
        why = leftover->has_data ? ids_conflict(cluster, node.name)
                                 : "it has no data; put its node pool back";
        mr_wait(cluster->parts,
                (MrWait){MR_GATE_START, node.name, .message = why, MR_ENDS_BY_USER});
}

/* Whether partitions that are out of sync are all that is wrong with the node. */
static bool only_lags(const KafkaCluster *cluster, const KafkaNode *node) {
        return look_node_runs(cluster, node) && view_lists_broker(cluster->view, node->id) &&
               mr_number_or(view_count(cluster->view->partitions.not_in_sync, node->id), 0) > 0 &&
               !look_has_lost_log(cluster, node) && !look_former_address(cluster, node) &&
               !certificates_lacked_name(cluster, node) &&
               !certificates_are_refused(cluster, node) && !faults_is_offline(cluster, node, -1) &&
               !(node->is_controller && waits_of_controller(cluster, node));
}

/* Returns whether the node may stop. */
static bool judge_stop(const KafkaCluster *cluster, const KafkaNode *node) {
        MrWait wait = {MR_GATE_STOP, node->name};

        mr_grant(cluster->parts, MR_GATE_STOP, node->name);
        if (look_needs_starting_voter(cluster, node)) {
                wait.message = "it is still starting, but the quorum needs its vote; bring the "
                               "other controllers back first";
                mr_wait(cluster->parts,
                        (MrWait){MR_GATE_INTERRUPT, node->name, .message = wait.message});
        } else {
                wait.message = stop_waits(cluster, node, &wait.seconds);
        }
        mr_wait(cluster->parts, wait);
        return !mr_waiting(cluster->parts, MR_GATE_STOP, node->name);
}

static void judge_node(const KafkaCluster *cluster, const KafkaNode *node, MrNodeHealth *health) {
        const char *former = look_former_address(cluster, node),
                   *conflict = ids_conflict(cluster, node->name);

        former_add_unready(cluster->parts, health, former, why_unready(cluster, node));
        mr_wait(cluster->parts,
                (MrWait){MR_GATE_STOP, node->name, .message = conflict, MR_ENDS_BY_USER});
        mr_wait(cluster->parts,
                (MrWait){MR_GATE_START, node->name, .message = conflict, MR_ENDS_BY_USER});
        const bool may_stop = judge_stop(cluster, node), lags = only_lags(cluster, node);
        if (lags)
                health->reason = MR_HEALTH_CATCHING_UP;
        if (!may_stop && stop_may_cure_followers(cluster, node))
                health->reason = MR_HEALTH_UNFOLLOWED;
        if (node->kept_because && is_stopped_unchecked(cluster, node))
                health->reason = MR_HEALTH_UNCHECKED;
        judge_data(cluster, node);
        health->has_expired = certificates_are_refused(cluster, node);
        health->leads = node->id == active_controller(cluster);
        /* The partitions of a broker that lags may be unable to spare any other. */
        bool is_first = lags ? may_stop
                             : !kafka_is_ready(cluster, node->name) || kafka_is_slow(cluster, node);
        health->order = former          ? ORDER_FORMER_ADDRESS
                        : is_first      ? ORDER_NOT_READY
                        : health->leads ? ORDER_ACTIVE_CONTROLLER
                                        : ORDER_NODE;
}

void kafka_health(const KafkaCluster *cluster, MrDesired *out) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                judge_node(cluster, &cluster->nodes[i],
                           mr_health_add(out->parts, &out->health, cluster->nodes[i].name));
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                judge_leftover(cluster, &cluster->leftovers[i],
                               mr_health_add(out->parts, &out->health, cluster->leftovers[i].name));
}

/* TLS handshakes are expensive for a JVM that just started, and it has just read its certificates.
 * So probe only when all nodes are ready, or when one is late and a peer's certificate may be the
 * cause. A node that does not exist may itself wait for the result, to get its certificate. */
static void add_probe_of_certificates(const KafkaCluster *cluster, MrProbes *probes) {
        bool is_any_ready = false, is_any_unready = false, is_any_late = false;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const bool is_ready = !why_unready(cluster, &cluster->nodes[i]);
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                is_any_ready |= is_ready;
                is_any_unready |= !is_ready && fact && fact->state != MR_NODE_ABSENT;
                is_any_late |=
                        !is_ready && cluster_node_is_late(cluster->facts, cluster->nodes[i].name);
        }
        if ((is_any_ready && !is_any_unready) || is_any_late)
                certificates_add_probe(cluster, is_any_late, probes);
}

/* Which controllers are registered is known to controllers only. */
static void add_probe_of_controllers(const KafkaCluster *cluster, MrProbe probe, MrProbes *probes) {
        probe.name = "controllers";
        probe.endpoint = ENDPOINT_CONTROL;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller)
                        mr_strings_add(cluster->arena, &probe.nodes, cluster->nodes[i].name);
        mr_strings_add(cluster->arena, &probe.also, "registrations");
        probes->items[probes->n++] = probe;
}

/* They come last, because the brokers of the spec are more likely to stay. */
static void add_leftovers(const KafkaCluster *cluster, MrParts *parts, MrProbe *probe) {
        for (size_t i = 0; i < cluster->n_leftovers; i++) {
                MrAddress address = {.node = cluster->leftovers[i].name,
                                     .endpoint = ENDPOINT_REPLICATION};
                if (!kafka_leftover_address(cluster, &cluster->leftovers[i],
                                            cluster->replication_listener, &address.host,
                                            &address.port))
                        continue;
                const MrNodeFact *fact = mr_facts_node(cluster->facts, address.node);
                address.at = mr_tree_get(mr_node_told(fact), OUTER_SETTING) ? NULL : fact->address;
                address.at_port = address.port;
                mr_parts_add_address(parts, address);
                mr_strings_add(cluster->arena, &probe->nodes, address.node);
        }
}

/* kafka_probes() adds it first. */
MrProbe *kafka_probe(const MrDesired *out) {
        return &out->probes.items[0];
}

void kafka_probes(const KafkaCluster *cluster, MrParts *parts, MrProbes *ret) {
        const MrResource *resource = cluster->resource;
        MrArena *arena = cluster->arena;
        MrProbe probe = {
                .name = KAFKA_PROBE,
                .protocol = "kafka",
                .endpoint = ENDPOINT_REPLICATION,
                .secret = mr_arena_strf(arena, "%s-cluster-operator-certs", resource->name),
                .secret_prefix = "cluster-operator",
                .authority = cluster_trust(arena, resource),
                .authority_key = CLUSTER_TRUST_KEY,
        };

        for (size_t i = 0; i < cluster->n_nodes; i++)
                former_add_to_probe(arena, cluster->nodes[i].name,
                                    look_former_address(cluster, &cluster->nodes[i]), &probe);
        const MrProbe bare = probe;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_broker)
                        mr_strings_add(arena, &probe.nodes, cluster->nodes[i].name);
        add_leftovers(cluster, parts, &probe);
        inherited_redirect(cluster, &probe, parts);
        relocation_redirect(cluster, &probe);
        mr_strings_add(arena, &probe.also, "quotas");
        const MrStrings own = quotas_own_scopes(cluster);
        for (size_t i = 0; i < own.n; i++)
                mr_strings_add(arena, &probe.also, own.items[i]);
        mr_strings_add(arena, &probe.also, "space");
        probe.exporter = mr_tree_find(resource->tree, "spec.kafkaExporter", false);
        probe.is_waited_for = cluster->needs_log_dirs;
        if (cluster->needs_log_dirs)
                mr_strings_add(arena, &probe.also, "log_dirs");
        if (cluster->is_kraft) {
                mr_strings_add(arena, &probe.also, "features");
                mr_strings_add(arena, &probe.also, "registrations");
        }
        if (kafka_log_is_told(cluster))
                mr_strings_add(arena, &probe.also, "loggers");
        ret->items = mr_arena_new_array(arena, MrProbe, 4);
        ret->items[ret->n++] = probe;
        if (look_may_unregister_controllers(cluster) || removed_controllers_matter(cluster))
                add_probe_of_controllers(cluster, bare, ret);
        sessions_add_probe(cluster, bare, ret);
        add_probe_of_certificates(cluster, ret);
}
