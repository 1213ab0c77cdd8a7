#include "sessions.h"

#include <inttypes.h>

#include "internal/observed.h"
#include "plugins/common/nodes/ensemble-tls.h"
#include "plugins/common/nodes/inherited-ensemble.h"
#include "plugins/common/nodes/members.h"
#include "plugins/kafka/certificates/certificates.h"
#include "sdk/verdict.h"

#define PROBE "kafka-sessions"

/* --- ZooKeeper */

/* The leader if it runs, because a follower may lag. NULL: no member can be asked. */
static const char *member_to_ask(const KafkaCluster *cluster) {
        EnsembleView ensemble =
                members_read(mr_facts_view(cluster->facts, MEMBERS_PROBE), cluster->arena);
        const char *best = NULL;

        if (cluster->is_kraft || cluster->migration.is_active)
                return NULL;
        MR_EACH (member, ensemble.members)
                if (member_serves(member->state) && (!best || member_leads(member->state)) &&
                    look_node_runs(cluster, &(KafkaNode){.name = member->key}))
                        best = member->key;
        return best;
}

static const char *path_of_id(const KafkaCluster *cluster) {
        return mr_arena_strf(cluster->arena, "%s/cluster/id", inherited_chroot(cluster->resource));
}

static const char *path_of_broker(const KafkaCluster *cluster, const KafkaNode *node) {
        return mr_arena_strf(cluster->arena, "%s/brokers/ids/%" PRId64,
                             inherited_chroot(cluster->resource), node->id);
}

void sessions_add_probe(const KafkaCluster *cluster, MrProbe secured, MrProbes *probes) {
        const char *member = member_to_ask(cluster);
        KafkaNode node;

        if (!member)
                return;
        bool has_tls = ensemble_tls(cluster->resource, cluster->facts, cluster->arena).for_probes;
        MrProbe probe = has_tls ? secured : (MrProbe){};
        probe.name = PROBE;
        probe.protocol = "znodes";
        probe.endpoint = has_tls ? ZOOKEEPER_CLIENTS : ZOOKEEPER_PLAIN;
        mr_strings_add(cluster->arena, &probe.nodes, mr_arena_strdup(cluster->arena, member));
        mr_strings_add(cluster->arena, &probe.also, path_of_id(cluster));
        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (node.is_broker)
                        mr_strings_add(cluster->arena, &probe.also, path_of_broker(cluster, &node));
        probes->items[probes->n++] = probe;
}

/* NULL unless ZooKeeper has answered in full, and for this cluster. */
static const MrTree *znodes_of(const KafkaCluster *cluster) {
        const MrTree *view = mr_facts_view(cluster->facts, PROBE),
                     *znodes = mr_tree_get(view, "znodes");
        _cleanup_(mr_tree_freep) MrTree *json =
                mr_json_parse(mr_tree_get_string(mr_tree_get(znodes, path_of_id(cluster)), "data"));
        const char *id = mr_tree_get_string(json, "id");

        return id && mr_streq(id, cluster->view->cluster_id) && !mr_tree_get(view, "error") ? znodes
                                                                                            : NULL;
}

/* --- both kinds of cluster */

static bool has_lapsed(const KafkaCluster *cluster, const MrTree *znodes, const KafkaNode *node) {
        if (!node->is_broker || !view_lists_broker(cluster->view, node->id) ||
            cluster->migration.is_active)
                return false;
        if (!cluster->is_kraft)
                return znodes && !mr_tree_get(znodes, path_of_broker(cluster, node));
        const SeenMember *observer = MR_FIND(cluster->view->observers, ID_KEY(node->id));
        return observer ? mr_number_or(observer->lag, 0) < 0 : look_lags(cluster, node);
}

bool sessions_is_alive(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *znodes = cluster->is_kraft ? NULL : znodes_of(cluster);

        return node->is_broker && view_lists_broker(cluster->view, node->id) &&
               !cluster->migration.is_active &&
               (cluster->is_kraft ? view_leader(cluster->quorum) >= 0 : znodes != NULL) &&
               !has_lapsed(cluster, znodes, node);
}

/* A broker that recovers its logs is fenced, but it fetches the metadata. */
bool sessions_is_gone(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *znodes = cluster->is_kraft ? NULL : znodes_of(cluster);
        const SeenMember *voter = MR_FIND(cluster->quorum->voters, ID_KEY(node->id)),
                         *observer = MR_FIND(cluster->view->observers, ID_KEY(node->id));

        if (cluster->migration.is_active || view_lists_broker(cluster->view, node->id))
                return false;
        if (!cluster->is_kraft)
                return znodes && !mr_tree_get(znodes, path_of_broker(cluster, node));
        return view_leader(cluster->quorum) >= 0 && (!voter || voter->is_silent) &&
               (!observer || mr_number_or(observer->lag, 0) < 0);
}

/* A new leader lists only the observers that have fetched from it, such as this broker. */
static bool is_unheard(const KafkaCluster *cluster, const KafkaNode *other, const KafkaNode *node) {
        const SeenMembers observers = cluster->view->observers;

        return other->is_broker && !other->is_controller && !node->is_controller &&
               !cluster->migration.is_active && view_lists_broker(cluster->view, other->id) &&
               MR_FIND(observers, ID_KEY(node->id)) && !MR_FIND(observers, ID_KEY(other->id));
}

const char *sessions_unknown_to_view(const KafkaCluster *cluster) {
        const MrTree *znodes = cluster->is_kraft ? NULL : znodes_of(cluster);
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();
        KafkaNode node;

        /* A voter may lag for a moment, so its lag does not count here. */
        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (!node.is_controller && has_lapsed(cluster, znodes, &node) &&
                    look_node_runs(cluster, &node))
                        mr_tree_set(names, node.name, NULL);
        if (mr_tree_size(names) == 0)
                return NULL;
        return mr_arena_strf(cluster->arena,
                             "%s %s no session with %s, and Kafka's list of partitions is "
                             "out of date; check their disks, and the network between them",
                             mr_names_text(cluster->arena, names),
                             mr_tree_size(names) == 1 ? "has" : "have",
                             cluster->is_kraft ? "the active controller" : "ZooKeeper");
}

const char *sessions_lapse(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *znodes = cluster->is_kraft ? NULL : znodes_of(cluster);
        KafkaNode other;

        /* The restart of such a node is a repair, and the others may need it. */
        if (has_lapsed(cluster, znodes, node) || certificates_are_refused(cluster, node) ||
            look_former_address(cluster, node))
                return NULL;
        for (size_t i = 0; kafka_member_at(cluster, i, &other); i++)
                if (other.id != node->id && view_lists_broker(cluster->view, other.id) &&
                    mr_observed_node(cluster->facts, other.name)->silent_disk)
                        return mr_arena_strf(
                                cluster->arena,
                                "the disk of %s does not answer, and the brokers do not know it",
                                other.name);
        if (!mr_facts_view(cluster->facts, PROBE) && member_to_ask(cluster))
                return "ZooKeeper has not been asked yet which brokers are alive";
        for (size_t i = 0; kafka_member_at(cluster, i, &other); i++)
                if (has_lapsed(cluster, znodes, &other) || is_unheard(cluster, &other, node))
                        return mr_arena_strf(
                                cluster->arena, "%s has %s, and the brokers do not know it yet",
                                other.name,
                                cluster->is_kraft ? "lost touch with the active controller"
                                                  : "lost its session with ZooKeeper");
        return NULL;
}
