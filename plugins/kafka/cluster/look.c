/* Queries on the view of the running cluster: registered brokers and the lag of voters. */

#include "look.h"

#include <inttypes.h>
#include <string.h>

#include "claim.h"
#include "former.h"
#include "internal/observed.h"

#define DEFAULT_FETCH_TIMEOUT_MS 2000
#define STARTED_SEC 30

bool look_node_runs(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        return fact && fact->state == MR_NODE_RUNNING;
}

/* What follows `prefix` in the item of a comma-separated list that has it, or NULL. */
static const char *item_after(const char *list, const char *prefix) {
        for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',')
                if (mr_starts_with(p, prefix))
                        return p + strlen(prefix);
        return NULL;
}

/* Before Kafka 3.9, a controller has its address only in the list of voters. */
static const char *own_setting(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        /* Inherited addresses do not follow the host's. */
        if (!fact || cluster->traffic < TRAFFIC_OWN)
                return NULL;
        const char *advertised = mr_tree_get_string(fact->settings, "advertised.listeners"),
                   *setting = item_after(advertised, mr_arena_strf(cluster->arena, "%s://",
                                                                   cluster->replication_listener));
        if (!setting)
                setting = item_after(advertised, mr_arena_strf(cluster->arena, "%s://",
                                                               cluster->control_listener));
        if (!setting && node->is_controller)
                setting = item_after(mr_tree_get_string(fact->settings, "controller.quorum.voters"),
                                     mr_arena_strf(cluster->arena, "%" PRId64 "@", node->id));
        return setting;
}

const char *look_former_address(const KafkaCluster *cluster, const KafkaNode *node) {
        return former_address(cluster->arena, cluster->facts, node->name,
                              own_setting(cluster, node), 1);
}

bool look_runs_under(const KafkaCluster *cluster, const KafkaNode *node, const char *address) {
        return look_node_runs(cluster, node) &&
               mr_starts_with(own_setting(cluster, node) ?: "",
                              mr_arena_strf(cluster->arena,
                                            strchr(address, ':') ? "[%s]:" : "%s:", address));
}

/* --- controllers */

static int64_t fetch_timeout_ms(const KafkaCluster *cluster) {
        const char *text =
                mr_pairs_get(&cluster->spec->kafka->config, "controller.quorum.fetch.timeout.ms");
        int64_t value;

        return text && mr_parse_int(text, &value) == 0 && value > 0 ? value
                                                                    : DEFAULT_FETCH_TIMEOUT_MS;
}

/* A voter counts as caught up if it was fully replicated within the quorum's fetch timeout. */
static bool is_caught_up(const KafkaCluster *cluster, const SeenMember *voter) {
        const SeenMember *leading =
                MR_FIND(cluster->quorum->voters, ID_KEY(view_leader(cluster->quorum)));
        int64_t caught_up_ms = mr_number_or(voter->last_caught_up_ms, -1),
                leader_ms = leading ? mr_number_or(leading->last_caught_up_ms, -1) : -1;

        if (voter == leading || mr_number_or(voter->lag, -1) == 0)
                return true;
        return caught_up_ms >= 0 && leader_ms >= 0 &&
               leader_ms - caught_up_ms <= fetch_timeout_ms(cluster);
}

bool look_lags(const KafkaCluster *cluster, const KafkaNode *node) {
        const SeenMember *voter = MR_FIND(cluster->quorum->voters, ID_KEY(node->id));

        return voter && view_leader(cluster->quorum) >= 0 && !is_caught_up(cluster, voter);
}

/* The spec may already name another volume for the log, so the process's own setting decides. */
bool look_has_lost_only_log(const KafkaCluster *cluster, const KafkaNode *node) {
        if (!node->is_controller || !node->storage || !look_node_runs(cluster, node))
                return false;
        const char *path = mr_tree_get_string(mr_facts_node(cluster->facts, node->name)->settings,
                                              "metadata.log.dir");
        for (size_t i = 0; path && i < storage_volumes(node->storage); i++) {
                const char *claim = kafka_claim(cluster, node, i),
                           *directory = mr_claim_fact(cluster->facts, claim).directory;
                if (directory && (mr_streq(path, directory) || mr_below(path, directory)) &&
                    mr_claim_fact(cluster->facts, claim).lacks_log)
                        return true;
        }
        return false;
}

bool look_has_lost_log(const KafkaCluster *cluster, const KafkaNode *node) {
        if (look_has_lost_only_log(cluster, node))
                return true;
        if (!node->is_controller || !node->storage ||
            storage_volume_at(node->storage, node->metadata)->type == STORAGE_EPHEMERAL)
                return false;
        MrVolume volume = {.claim = kafka_claim(cluster, node, node->metadata),
                           .cluster_id = cluster->id};
        return mr_claim_is_lost(cluster->facts, cluster->resource->ns, &volume);
}

/* If both fail the check, they may share a wrong probe, which only their restarts replace. A probe
 * that the voter has passed before is not wrong. */
bool look_may_lack_log(const KafkaCluster *cluster, const KafkaNode *voter, const KafkaNode *node) {
        return look_has_lost_log(cluster, voter) ||
               mr_observed_node(cluster->facts, voter->name)->passed_check ||
               (mr_node_fails_check(cluster->facts, voter->name) &&
                !(node->name && mr_node_fails_check(cluster->facts, node->name)));
}

/* The platform sees a dead voter at once; the leader notices only after a timeout. A voter without
 * its log follows on the files that it has open, and dies at the next election. */
static bool is_seen_down(const KafkaCluster *cluster, const char *voter, const KafkaNode *judged) {
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (mr_streq(kafka_id_text(cluster, node.id), voter))
                        return !look_node_runs(cluster, &node) ||
                               mr_observed_node(cluster->facts, node.name)->silent_disk ||
                               look_may_lack_log(cluster, &node, judged);
        return false;
}

int64_t look_others_caught_up(const KafkaCluster *cluster, const KafkaNode *node) {
        const SeenMembers voters = cluster->quorum->voters;
        int64_t n = 0;

        MR_EACH (voter, voters)
                if (!mr_streq(voter->key, ID_KEY(node->id)) &&
                    !is_seen_down(cluster, voter->key, node))
                        n += is_caught_up(cluster, voter);
        return n;
}

/* A node votes long before its broker has recovered its logs and bound its ports. The view may
 * still show the last process of one that has only just started. */
static bool votes_while_starting(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const SeenMembers voters = cluster->quorum->voters;
        const SeenMember *leading = MR_FIND(voters, ID_KEY(view_leader(cluster->quorum))),
                         *own = MR_FIND(voters, ID_KEY(node->id));

        return fact && fact->state == MR_NODE_STARTING && fact->since > 0 &&
               mr_facts_now(cluster->facts) - fact->since >= STARTED_SEC && own && leading &&
               is_caught_up(cluster, own) && !look_has_lost_log(cluster, node);
}

bool look_needs_starting_voter(const KafkaCluster *cluster, const KafkaNode *node) {
        int64_t total = (int64_t) cluster->quorum->voters.n;
        KafkaNode other;

        /* Fewer than three voters lose their majority with any restart. */
        if (cluster->view->error || total < 3 || !votes_while_starting(cluster, node))
                return false;
        int64_t n = look_others_caught_up(cluster, node);
        for (size_t i = 0; kafka_member_at(cluster, i, &other); i++)
                n += other.id != node->id && votes_while_starting(cluster, &other);
        return n < total / 2 + 1;
}

bool kafka_majority_without(const KafkaCluster *cluster, const KafkaNode *node) {
        int64_t total = (int64_t) cluster->quorum->voters.n;

        return total > 0 && look_others_caught_up(cluster, node) >= total / 2 + 1;
}

bool kafka_majority_after(const KafkaCluster *cluster, const KafkaNode *node) {
        int64_t left = (int64_t) cluster->quorum->voters.n - 1;

        return left > 0 && look_others_caught_up(cluster, node) >= left / 2 + 1;
}

bool look_may_unregister_controllers(const KafkaCluster *cluster) {
        return cluster->is_kraft && cluster->traffic == TRAFFIC_OWN &&
               mr_number_or(view_feature(cluster->view, "metadata.version"), -1) >=
                       kafka_metadata("4.4-IV2")->level;
}

bool look_takes_options(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->is_broker &&
               (!mr_facts_node(cluster->facts, node->name) || look_node_runs(cluster, node));
}
