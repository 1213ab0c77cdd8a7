/* What the status of a cluster says beside its conditions. Addresses are references: the platform
 * knows them. */

#include "plugins/kafka/listeners/listener.h"

#include <inttypes.h>

#include "environment.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/migration/migration.h"

/* "HOST" and "PORT", where a reference stands for what the platform knows. */
static const char *add_address(const KafkaCluster *cluster, MrTree *addresses, const char *servers,
                               const char *host, const char *port) {
        MrTree *address = mr_tree_append(addresses, mr_tree_new_map());
        const char *text = listener_address(cluster->arena, host, port);
        int64_t number;

        mr_tree_set_string(address, "host", host);
        if (mr_parse_int(port, &number) >= 0)
                mr_tree_set_int(address, "port", number);
        else
                mr_tree_set_string(address, "port", port);
        return servers ? mr_arena_strf(cluster->arena, "%s,%s", servers, text) : text;
}

/* The address of the service that leads to all brokers: it stays when brokers come and go. */
static const char *add_service(const KafkaCluster *cluster, const Listener *listener,
                               const char *contact, const char *port, MrTree *addresses) {
        MrArena *arena = cluster->arena;
        const char *host = mr_arena_strf(arena, "@{host:%s}", contact);

        if (listener_has_domain(listener))
                host = mr_arena_strf(arena, "%s.%s", host, mr_facts_domain(cluster->facts));
        return add_address(cluster, addresses, NULL, host, port);
}

/* Lists every broker, at the service's port if there is one. A declared bootstrap host comes first.
 * It is not enough alone, because its DNS record may not exist yet. */
static const char *add_brokers(const KafkaCluster *cluster, const Listener *listener,
                               const char *port, MrTree *addresses) {
        const char *host = port ? NULL : listener_bootstrap_host(listener), *servers = NULL;
        MrArena *arena = cluster->arena;

        if (host && kafka_brokers(cluster) > 0)
                servers = add_address(cluster, addresses, servers, host,
                                      listener_bootstrap_port(cluster, listener));
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (node->is_broker)
                        servers = add_address(
                                cluster, addresses, servers, listener_host(arena, listener, node),
                                port ? port : listener_advertised_port(arena, listener, node));
        }
        for (size_t i = 0; kafka_brokers(cluster) == 0 && i < cluster->n_leftovers; i++) {
                int64_t own;
                if (kafka_leftover_address(cluster, &cluster->leftovers[i],
                                           listener_id(arena, listener), &host, &own))
                        servers = add_address(cluster, addresses, servers, host,
                                              port ?: mr_arena_strf(arena, "%" PRId64, own));
        }
        return servers;
}

/* Adds the bootstrap addresses. A node port has no host of its own, so the brokers' machines are
 * used. */
static void add_addresses(const KafkaCluster *cluster, const Listener *listener, MrTree *entry) {
        MrTree *addresses = mr_tree_need_list(entry, "addresses");
        const char *contact = mr_environment(cluster->facts)->has_services
                                      ? listener_first_contact(cluster, listener)
                                      : NULL;
        const char *port = contact ? mr_arena_strf(cluster->arena, "@{port:%s}", contact) : NULL;

        mr_tree_set_string(entry, "bootstrapServers",
                           contact && listener->type != LISTENER_NODE_PORT
                                   ? add_service(cluster, listener, contact, port, addresses)
                                   : add_brokers(cluster, listener, port, addresses));
}

/* What clients need to trust: the certificate of the listener, or the authority of the cluster. */
static const char *certificate_of(const KafkaCluster *cluster, const Listener *listener) {
        const ListenerConfiguration *configuration = listener->configuration;

        if (configuration && configuration->key_pair)
                return mr_facts_secret(cluster->facts, configuration->key_pair->secret,
                                       configuration->key_pair->certificate);
        if (listener->inherited)
                return NULL;
        return mr_facts_secret(
                cluster->facts,
                mr_arena_strf(cluster->arena, "%s-cluster-ca-cert", cluster->resource->name),
                "ca.crt");
}

static void add_listeners(const KafkaCluster *cluster, MrTree *status) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrTree *list = mr_tree_need_list(status, "listeners");

        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                const char *certificate =
                        listener->tls > 0 ? certificate_of(cluster, listener) : NULL;
                mr_tree_set_string(entry, "name", listener->name);
                add_addresses(cluster, listener, entry);
                if (certificate)
                        mr_tree_append(mr_tree_need_list(entry, "certificates"),
                                       mr_tree_new_string(certificate));
        }
}

static void add_pools(const KafkaCluster *cluster, MrTree *status) {
        const MrResource *const *pools;
        size_t n = mr_facts_members(cluster->facts, POOL_KIND, cluster->resource->name, &pools);

        for (size_t i = 0; i < n; i++)
                mr_tree_set_string(mr_tree_append(mr_tree_need_list(status, "kafkaNodePools"),
                                                  mr_tree_new_map()),
                                   "name", pools[i]->name);
}

void kafka_status(const KafkaCluster *cluster, MrTree *status) {
        add_listeners(cluster, status);
        add_pools(cluster, status);
        mr_tree_set_string(status, "kafkaVersion", kafka_version_now(cluster));
        mr_tree_set_string(status, "kafkaMetadataState", migration_state(cluster));
        /* The last known id stays while Kafka does not answer. */
        mr_tree_set_string(
                status, "clusterId",
                mr_tree_get_string(mr_tree_get(cluster->resource->tree, "status"), "clusterId"));
        mr_tree_set_string(status, "clusterId", cluster->raw_view->cluster_id);
        if (cluster->is_kraft) {
                mr_tree_set_string(status, "kafkaMetadataVersion", kafka_metadata_now(cluster));
                kafka_registrations_record(cluster, status);
                kafka_voters_record(cluster, status);
        }
}
