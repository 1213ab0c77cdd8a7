/* How a node reaches ZooKeeper. */

#include "properties.h"

#include <inttypes.h>

#include "plugins/common/nodes/ensemble-tls.h"
#include "plugins/common/nodes/ensemble.h"
#include "plugins/common/nodes/inherited-ensemble.h"

static const MrPair tls_options[] = {
        {"zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty"},
        {ZOOKEEPER_CLIENT_TLS, "true"},
        {"zookeeper.ssl.enabled.protocols", "TLSv1.3,TLSv1.2"},
        {"zookeeper.ssl.protocol", "TLSv1.3"},
        {"zookeeper.ssl.keystore.type", "PEM"},
        {"zookeeper.ssl.truststore.type", "PEM"},
        {"zookeeper.ssl.truststore.location", "@{file:cluster-ca.crt}"},
};

/* A broker keeps its list while the ensemble changes its size, so that it restarts only once. */
static const char *kept_list(const KafkaCluster *cluster, const KafkaNode *node, bool has_tls) {
        const MrTree *told = kafka_node_settings(cluster, node->name);

        if (has_tls != mr_streq(mr_tree_get_string(told, ZOOKEEPER_CLIENT_TLS), "true") ||
            !ensemble_plan(cluster->resource, cluster->facts).is_changing)
                return NULL;
        return mr_tree_get_string(told, "zookeeper.connect");
}

static const char *list_of(const KafkaCluster *cluster, const KafkaNode *node, bool has_tls) {
        const MrResource *resource = cluster->resource;
        const char *kept = kept_list(cluster, node, has_tls), *list = "";
        int64_t n = ensemble_members(resource, cluster->facts);

        if (kept)
                return mr_arena_strdup(cluster->arena, kept);
        if (!has_tls && (inherited_ensemble_is_external(resource) ||
                         n == (int64_t) inherited_ensemble_size(resource)))
                return inherited_ensemble(resource, cluster->arena).connect;
        for (int64_t i = 0; i < n; i++) {
                const char *member =
                        mr_arena_strf(cluster->arena, "%s-zookeeper-%" PRId64, resource->name, i);
                list = mr_arena_strf(cluster->arena, "%s%s@{addr:%s}:@{port:%s/%s}", list,
                                     i > 0 ? "," : "", member, member,
                                     has_tls ? ZOOKEEPER_CLIENTS : ZOOKEEPER_PLAIN);
        }
        return mr_arena_strf(cluster->arena, "%s%s", list, inherited_chroot(resource));
}

void zookeeper_link_add_options(const KafkaCluster *cluster, const KafkaNode *node,
                                MrPairs *pairs) {
        MrArena *arena = cluster->arena;
        bool has_tls = ensemble_tls(cluster->resource, cluster->facts, arena).for_brokers;

        mr_pairs_set(arena, pairs, "zookeeper.connect", list_of(cluster, node, has_tls));
        if (!has_tls)
                return;
        for (size_t i = 0; i < MR_ELEMENTS(tls_options); i++)
                mr_pairs_set(arena, pairs, tls_options[i].key, tls_options[i].value);
        mr_pairs_set(arena, pairs, "zookeeper.ssl.keystore.location",
                     mr_arena_strf(arena, "@{file:%s.pem}", node->name));
}
