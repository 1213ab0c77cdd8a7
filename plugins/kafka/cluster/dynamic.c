#include "dynamic.h"

#include <string.h>

#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/config/entity.h"
#include "plugins/kafka/health/look.h"
#include "plugins/kafka/health/starts.h"
#include "plugins/kafka/relocation/outer.h"
#include "plugins/kafka/relocation/relocation.h"

#define FEATURE "kraft.version"

static const MrTree *told(const KafkaCluster *cluster, const char *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node);

        return fact ? mr_node_told(fact) : NULL;
}

/* --- from static to dynamic */

static bool is_asked(const MrResource *resource) {
        return mr_streq(mr_pairs_get(&resource->annotations, QUORUM_ANNOTATION), "dynamic");
}

int dynamic_admit(const MrResource *resource, MrError *err) {
        if (!mr_pairs_get(&resource->annotations, QUORUM_ANNOTATION) || is_asked(resource))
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
                if (mr_tree_get(told(cluster, cluster->nodes[i].name), BOOTSTRAP_SERVERS))
                        return true;
        return is_asked(cluster->resource) && kafka_version_is_at_least(cluster->version, 4, 1) &&
               mr_tree_size(view_tree(cluster->view->votes, "")) > 0;
}

static const char *find_obstacle(const KafkaCluster *cluster) {
        if (!cluster->is_kraft)
                return "the cluster uses ZooKeeper; migrate it to KRaft first";
        const char *forbidden = kafka_forbidden(cluster, dynamic_quorum_work.changes);
        if (forbidden)
                return forbidden;
        if (!inherited_is_secured(cluster))
                return SECURE_FIRST;
        if (!kafka_version_is_at_least(cluster->version, 4, 1))
                return "that needs Kafka 4.1 or newer; raise spec.kafka.version";
        const KafkaMetadata *metadata = kafka_metadata(kafka_metadata_now(cluster));
        if (metadata && metadata->level < kafka_metadata("3.9-IV0")->level)
                return "that needs spec.kafka.metadataVersion 3.9 or newer";
        return NULL;
}

static const char *conversion_waits(const KafkaCluster *cluster, const MrHealth *health) {
        /* The leader must have heard the directory id of every voter. */
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (!starts_is_working(cluster, health, i))
                        return mr_arena_strf(cluster->arena, "%s is not ready",
                                             cluster->nodes[i].name);
        return mr_work_pause(&dynamic_quorum_work, cluster->resource);
}

static bool runs_with_static_voters(const KafkaCluster *cluster) {
        for (size_t i = 0; inherited_is_secured(cluster) && i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && mr_tree_get(fact->settings, OPTION_VOTERS))
                        return true;
        }
        return false;
}

size_t dynamic_stage(const KafkaCluster *cluster) {
        if (!is_asked(cluster->resource) || cluster->resource->is_deleted)
                return MR_STAGE_END;
        if (cluster->is_dynamic)
                return runs_with_static_voters(cluster) ? DYNAMIC_ROLLING : MR_STAGE_END;
        return find_obstacle(cluster) ? MR_STAGE_END : DYNAMIC_CONVERTING;
}

void dynamic_convert(const KafkaCluster *cluster, MrDesired *out) {
        if (!is_asked(cluster->resource) || cluster->resource->is_deleted || cluster->is_dynamic)
                return;
        const char *waits = find_obstacle(cluster) ?: conversion_waits(cluster, &out->health);
        if (waits)
                return mr_parts_block(out->parts, "StaticQuorum",
                                      "the quorum does not become dynamic yet: %s", waits);
        KafkaSetting setting = {.scope = "feature/", .key = FEATURE, .value = "1"};
        mr_parts_add(out->parts,
                     (MrPart){.kind = MR_PART_ENTITY,
                              .entity = kafka_setting_entity(setting, "0", out->parts)});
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
        const MrTree *settings = told(cluster, controller->name);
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
        const char *servers = mr_tree_get_string(told(cluster, node->name), BOOTSTRAP_SERVERS);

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
