/* What the status of a cluster says beside its conditions. Addresses are references: the platform
 * knows them. Clients follow a listener's entry, so it leaves out a change that is held back. */

#include "plugins/kafka/listeners/listener.h"

#include <inttypes.h>
#include <string.h>

#include "chain.h"
#include "desire.h"
#include "environment.h"
#include "internal/certificates.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/certificates/certificates.h"
#include "plugins/kafka/listeners/moved.h"
#include "plugins/kafka/migration/migration.h"
#include "plugins/kafka/quorum/quorum.h"
#include "stored.h"

#define FORMER_MAX 16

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

/* A broker keeps its address until it restarts, and that may wait long for a certificate. */
static const char *add_broker(const KafkaCluster *cluster, const Listener *listener,
                              const KafkaNode *node, MrTree *addresses, const char *servers) {
        MrArena *arena = cluster->arena;
        const char *host;
        int64_t port;

        if (mr_facts_node(cluster->facts, node->name) &&
            kafka_leftover_address(cluster, &(KafkaLeftover){.name = node->name},
                                   listener_id(arena, listener), &host, &port) &&
            !mr_is_empty(host))
                return add_address(cluster, addresses, servers, host,
                                   mr_arena_strf(arena, "%" PRId64, port));
        return add_address(cluster, addresses, servers, listener_host(arena, listener, node),
                           listener_advertised_port(arena, listener, node));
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
                        servers = port ? add_address(cluster, addresses, servers,
                                                     listener_host(arena, listener, node), port)
                                       : add_broker(cluster, listener, node, addresses, servers);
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

        /* Clients that need other addresses for the brokers may not reach the service's own. */
        if (contact && listener_is(listener, LISTENER_OWN_SERVICES) &&
            listener_overrides_address(cluster, listener)) {
                if (listener_is(listener, LISTENER_INSIDE))
                        contact = port = NULL;
                else if (listener_is(listener, LISTENER_ROUTED) &&
                         listener_shared_port(cluster, listener) > 0)
                        port = listener_bootstrap_port(cluster, listener);
        }
        mr_tree_set_string(entry, "bootstrapServers",
                           contact && !listener_is(listener, LISTENER_MACHINE_PORT)
                                   ? add_service(cluster, listener, contact, port, addresses)
                                   : add_brokers(cluster, listener, port, addresses));
}

/* A PEM file may also hold a private key, and a status is public. */
static const char *public_part(const KafkaCluster *cluster, const char *secret, const char *key) {
        const char *pem = mr_facts_secret(cluster->facts, secret, key), *text = NULL;

        if (!pem || !strstr(pem, MR_PRIVATE_KEY_MARK))
                return pem;
        MrChain chain = mr_chain_read(cluster->arena, pem);
        for (size_t i = 0; i < chain.n; i++)
                text = mr_arena_strf(cluster->arena, "%s%s", text ?: "", chain.items[i].text);
        return text;
}

/* The CAs of a chain and of the ca.crt beside it, as cert-manager writes them. Unlike the first
 * certificate, they outlast a renewal. NULL if ca.crt did not issue the chain. */
static const char *authorities_of(const KafkaCluster *cluster, const char *secret,
                                  const char *chain) {
        MrArena *arena = cluster->arena;
        const char *declared = mr_facts_secret(cluster->facts, secret, "ca.crt"), *text = "";
        bool has_issuer = false;

        if (!chain || !declared)
                return NULL;
        const char *both = mr_arena_strf(arena, "%s\n%s", chain, declared);
        size_t n_served = mr_chain_read(arena, chain).n;
        MrChain all = mr_chain_read(arena, both),
                path = mr_chain_read(arena, mr_chain_path(arena, both));
        for (size_t i = 1; i < all.n; i++) {
                for (size_t k = 1; i >= n_served && k < path.n; k++)
                        has_issuer |= mr_streq(all.items[i].digest, path.items[k].digest);
                if (!strstr(text, all.items[i].text))
                        text = mr_arena_strf(arena, "%s%s", text, all.items[i].text);
        }
        return has_issuer ? text : NULL;
}

static void add_certificate(MrTree *entry, const char *pem) {
        if (pem)
                mr_tree_append(mr_tree_need_list(entry, "certificates"), mr_tree_new_string(pem));
}

static const char *last_published(const KafkaCluster *cluster, const Listener *listener, size_t i) {
        const MrTree *status = mr_resource_status(cluster->resource),
                     *entry = mr_tree_element(mr_tree_get(status, "listeners"), "name",
                                              listener->name);
        const char *pem = mr_tree_string(mr_tree_at(mr_tree_get(entry, "certificates"), i));

        /* The status of an earlier release may hold a private key. */
        return pem && !strstr(pem, MR_PRIVATE_KEY_MARK) ? pem : NULL;
}

/* Adds what clients were told to trust, for as long as a broker may need it. NULL: nothing more. */
static const char *with_former(const KafkaCluster *cluster, const Listener *listener,
                               const char *trusted) {
        const char *former = last_published(cluster, listener, 1)
                                     ?: last_published(cluster, listener, 0),
                   *all = trusted;

        if (!trusted || !former || mr_streq(former, trusted) ||
            !certificates_may_show_former(cluster, listener))
                return NULL;
        MrChain chain = mr_chain_read(cluster->arena, former);
        for (size_t i = 0; i < chain.n && i < FORMER_MAX; i++)
                if (!strstr(all, chain.items[i].text))
                        all = mr_arena_strf(cluster->arena, "%s%s%s", all,
                                            mr_ends_with(all, "\n") ? "" : "\n",
                                            chain.items[i].text);
        return mr_streq(all, trusted) ? NULL : all;
}

/* What clients need to trust: the listener's own certificate and its CA, or the cluster's CA. */
static void add_certificates(const KafkaCluster *cluster, const Listener *listener, MrTree *entry) {
        const KeyPairSecret *pair =
                listener->configuration ? listener->configuration->key_pair : NULL;
        const char *last = last_published(cluster, listener, 0);

        if (pair && last && certificates_hold_pair(cluster, listener)) {
                add_certificate(entry, last);
                add_certificate(entry, authorities_of(cluster, pair->secret, last)
                                               ?: last_published(cluster, listener, 1));
        } else if (pair) {
                const char *chain = public_part(cluster, pair->secret, pair->certificate);
                const char *authorities = authorities_of(cluster, pair->secret, chain);
                add_certificate(entry, chain);
                add_certificate(entry, with_former(cluster, listener, authorities ?: chain)
                                               ?: authorities);
        } else if (!listener->inherited) {
                const char *secret = mr_arena_strf(cluster->arena, "%s-cluster-ca-cert",
                                                   cluster->resource->name);
                const char *authority = public_part(cluster, secret, "ca.crt");
                add_certificate(entry, with_former(cluster, listener, authority) ?: authority);
        }
}

static void add_listeners(const KafkaCluster *cluster, MrTree *status) {
        MrTree *list = mr_tree_need_list(status, "listeners");

        LISTENER_EACH (listener, cluster->spec->kafka) {
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "name", listener->name);
                if (!listener_keep_addresses(cluster, listener, entry))
                        add_addresses(cluster, listener, entry);
                if (listener->tls > 0)
                        add_certificates(cluster, listener, entry);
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
        listeners_record_machines(cluster, status);
        add_pools(cluster, status);
        mr_tree_set_string(status, "kafkaVersion", kafka_version_now(cluster));
        mr_tree_set_string(status, "kafkaMetadataState", migration_state(cluster));
        mr_tree_set_string(status, "clusterId", cluster->raw_view->cluster_id);
        if (cluster->is_kraft) {
                mr_tree_set_string(status, "kafkaMetadataVersion", kafka_metadata_now(cluster));
                kafka_registrations_record(cluster, status);
                kafka_voters_record(cluster, status);
        }
}

int pool_status(const MrResource *resource, const PoolSpec *spec, const MrFacts *facts,
                MrTree *status, MrError *err _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *cluster = mr_pairs_get(&resource->labels, CLUSTER_LABEL);
        const char *id = view_read(mr_facts_view(facts, KAFKA_PROBE), arena)->cluster_id;
        int64_t n = 0;

        if (!cluster)
                return 0;
        PoolNodes nodes = pool_nodes(cluster, facts, arena);
        MrTree *ids = mr_tree_need_list(status, "nodeIds"),
               *roles = mr_tree_need_list(status, "roles");
        for (size_t i = 0; i < nodes.n; i++)
                if (mr_streq(nodes.items[i].pool->name, resource->name)) {
                        mr_tree_append(ids, mr_tree_new_int(nodes.items[i].id));
                        n++;
                }
        for (size_t i = 0; i < spec->roles.n; i++)
                mr_tree_append(roles, mr_tree_new_string(spec->roles.items[i]));
        mr_tree_set_int(status, "replicas", n);
        mr_tree_set_string(status, "clusterId", id);
        mr_tree_set_string(
                status, "labelSelector",
                mr_arena_strf(
                        arena,
                        "strimzi.io/cluster=%s,strimzi.io/name=%s-kafka,strimzi.io/kind=Kafka,"
                        "strimzi.io/pool-name=%s",
                        cluster, cluster, resource->name));
        return 0;
}
