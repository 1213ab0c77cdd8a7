#include "dynamic.h"

#include <string.h>

#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/listeners/outer.h"
#include "plugins/kafka/spec/listener-lists.h"

/* --- from static to dynamic */

bool dynamic_is_asked(const MrResource *resource) {
        return mr_streq(mr_pairs_get(&resource->annotations, QUORUM_ANNOTATION), "dynamic");
}

int dynamic_admit(const MrResource *resource, MrError *err) {
        if (!mr_pairs_get(&resource->annotations, QUORUM_ANNOTATION) || dynamic_is_asked(resource))
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.annotations",
                       QUORUM_ANNOTATION
                       " has an unknown value; use dynamic, which cannot be undone");
}

/* Kafka 4.0 can report the feature without having it (KAFKA-18992). Only the voters of a dynamic
 * quorum have directory ids. The nodes restart for the change, so it counts only on request. */
bool dynamic_is_reached(const KafkaCluster *cluster) {
        /* Inherited options may name bootstrap servers of a static quorum. */
        if (!inherited_is_secured(cluster))
                return false;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (mr_tree_get(kafka_node_settings(cluster, cluster->nodes[i].name),
                                BOOTSTRAP_SERVERS))
                        return true;
        return dynamic_is_asked(cluster->resource) &&
               kafka_version_is_at_least(cluster->version, 4, 1) &&
               mr_tree_size(view_tree(cluster->view->votes, "")) > 0;
}

/* --- members */

bool dynamic_may_shrink(const KafkaCluster *cluster) {
        for (size_t i = 0; cluster->is_dynamic && i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (node->is_controller && !node->leaves && !node->kept_because)
                        return true;
        }
        return false;
}

/* --- bootstrap servers */

const char *dynamic_listener(const KafkaCluster *cluster, const MrTree *settings) {
        const char *name = mr_tree_get_string(settings, "controller.listener.names"),
                   *all = mr_tree_get_string(settings, "advertised.listeners");

        /* Kafka advertises an inherited listener as it is bound, unless it is listed. */
        if (cluster->traffic == TRAFFIC_INHERITED && mr_tree_get(settings, OPTION_BOUND))
                all = list_append(cluster->arena, all, mr_tree_get_string(settings, OPTION_BOUND));

        for (const char *p = all; name && p && *p; p += strcspn(p, ","), p += *p == ',')
                if (mr_starts_with(p, name) && mr_starts_with(p + strlen(name), "://"))
                        return mr_arena_strndup(cluster->arena, p, strcspn(p, ","));
        return NULL;
}

static bool is_listed(const KafkaCluster *cluster, const KafkaNode *controller,
                      const char *servers) {
        const MrTree *settings = kafka_node_settings(cluster, controller->name);
        const char *listener = dynamic_listener(cluster, settings);

        if (!listener || !servers || look_former_address(cluster, controller))
                return false;
        _cleanup_free_ char *all = mr_strf(",%s,", servers),
                            *one = mr_strf(",%s,",
                                           mr_tree_get_string(settings, OUTER_SETTING)
                                                   ?: strstr(listener, "://") + strlen("://"));
        return strstr(all, one);
}

/* A broker that has lost the leader asks only its bootstrap servers for the next one. So every
 * majority of the controllers that stay must include one of them. */
static bool are_enough(const KafkaCluster *cluster, const char *servers) {
        size_t n = 0, n_listed = 0;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (!node->is_controller || node->leaves)
                        continue;
                n++;
                n_listed += is_listed(cluster, node, servers);
        }
        return 2 * n_listed >= n;
}

const char *dynamic_kept_servers(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *servers =
                mr_tree_get_string(kafka_node_settings(cluster, node->name), BOOTSTRAP_SERVERS);

        /* An upgrade or a change of listeners restarts the node anyway. */
        if (!servers || !inherited_is_secured(cluster) ||
            (fact->version && !mr_streq(fact->version, cluster->version->name)))
                return NULL;
        /* The source's controllers are gone, and each would delay the search for a leader. */
        if (!relocation_is_target(cluster) && mr_tree_get(mr_node_told(fact), JOIN_SETTING))
                return NULL;
        /* A voter has the other voters in its log. */
        bool is_kept = node->is_controller || (!dynamic_listener(cluster, mr_node_told(fact)) &&
                                               are_enough(cluster, servers));
        return is_kept ? mr_arena_strdup(cluster->arena, servers) : NULL;
}

bool dynamic_is_needed(const KafkaCluster *cluster, const KafkaNode *leaving) {
        /* It helps no broker then, and keeps the brokers from restarting. */
        if (cluster_node_stays_down(cluster->facts, leaving->name))
                return false;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                const MrTree *settings =
                        fact && !cluster->nodes[i].is_controller ? fact->settings : NULL;
                const char *servers = mr_tree_get_string(settings, BOOTSTRAP_SERVERS);
                if (servers ? !are_enough(cluster, servers)
                            : mr_tree_get(settings, "controller.quorum.voters") != NULL)
                        return true;
        }
        return false;
}
