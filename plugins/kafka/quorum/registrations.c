/* Unregisters removed brokers. Kafka would still place replicas on them, and refuse features that
 * their release lacks.
 *
 * Only Kafka 4 lists the brokers that are registered and down. For Kafka 3,
 * status.registeredNodeIds keeps each id until Kafka has accepted its removal. */

#include "plugins/kafka/cluster/cluster.h"

#include <string.h>

#include "plugins/kafka/cluster/entity.h"
#include "quorum.h"
#include "sdk/stored.h"

#define SCOPE "registration/"
#define STATUS_KEY "registeredNodeIds"

static void add_remembered(const KafkaCluster *cluster, MrTree *ids) {
        const MrTree *status = mr_resource_status(cluster->resource);
        const MrTree *list = mr_tree_get(status, STATUS_KEY);
        KafkaNode node;

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *id = kafka_id_text(cluster, mr_tree_int(mr_tree_at(list, i), -1));
                if (!kafka_setting_is_accepted(cluster->facts, SCOPE, id))
                        mr_tree_set_string(ids, id, "fenced");
        }
        for (size_t i = 0; !cluster->view->error && kafka_member_at(cluster, i, &node); i++)
                if (node.is_broker)
                        mr_tree_set_string(ids, kafka_id_text(cluster, node.id), "fenced");
}

/* The brokers that are registered and do not answer, as keys of a map. The caller frees it. */
static MrTree *fenced_brokers(const KafkaCluster *cluster) {
        const MrTree *listed = view_tree(cluster->view->registrations, "");
        MrTree *ids = listed ? mr_tree_copy(listed) : mr_tree_new_map();

        if (mr_starts_with(kafka_version_now(cluster), "3."))
                add_remembered(cluster, ids);
        MR_EACH (broker, cluster->view->brokers)
                mr_tree_remove(ids, broker->key);
        return ids;
}

/* A node that has lost its broker role stays registered like one that is gone. */
static bool is_only_controller(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *roles = fact ? mr_tree_get_string(mr_node_told(fact), "process.roles") : NULL;

        return !node->is_broker && roles && !strstr(roles, "broker");
}

/* A broker that left the spec, has no unit and hosts nothing. */
static bool is_gone(const KafkaCluster *cluster, const char *key) {
        KafkaNode node;
        int64_t id;

        if (mr_parse_int(key, &id) < 0 || id < 0)
                return false;
        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (node.id == id && !is_only_controller(cluster, &node))
                        return false;
        return kafka_hosted(cluster, id) == 0;
}

void kafka_unregister_brokers(const KafkaCluster *cluster, MrParts *parts) {
        _cleanup_(mr_tree_freep) MrTree *ids = fenced_brokers(cluster);

        for (size_t i = 0; i < mr_tree_size(ids); i++) {
                if (!is_gone(cluster, mr_tree_key(ids, i)))
                        continue;
                MrEntity entity = kafka_setting_entity((KafkaSetting){SCOPE, mr_tree_key(ids, i)},
                                                       "fenced", parts);
                mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
        }
}

bool kafka_has_gone(const KafkaCluster *cluster) {
        _cleanup_(mr_tree_freep) MrTree *ids = fenced_brokers(cluster);

        for (size_t i = 0; i < mr_tree_size(ids); i++)
                if (is_gone(cluster, mr_tree_key(ids, i)))
                        return true;
        return false;
}

static void add_id(const char *key, MrTree *status) {
        int64_t id;

        if (mr_parse_int(key, &id) == 0 && id >= 0)
                mr_tree_append(mr_tree_need_list(status, STATUS_KEY), mr_tree_new_int(id));
}

void kafka_registrations_record(const KafkaCluster *cluster, MrTree *status) {
        _cleanup_(mr_tree_freep) MrTree *fenced = fenced_brokers(cluster);

        MR_EACH (broker, cluster->view->brokers)
                add_id(broker->key, status);
        for (size_t i = 0; i < mr_tree_size(fenced); i++)
                add_id(mr_tree_key(fenced, i), status);
}
