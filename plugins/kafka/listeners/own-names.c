#include "own-names.h"

#include "environment.h"
#include "listener.h"
#include "plugins/kafka/rebalance/proposal.h"
#include "sdk/name-check.h"

/* With `only`, the hosts of the brokers with these ids. */
static MrPairs hosts_of(const KafkaCluster *cluster, const Listener *listener,
                        const Replicas *only) {
        MrPairs hosts = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (node->is_broker && (!only || replicas_have(*only, (int32_t) node->id)))
                        mr_pairs_set(cluster->arena, &hosts, node->name,
                                     listener_host(cluster->arena, listener, node));
        }
        return hosts;
}

/* NULL if clients may well use a name of the user's own DNS, or a broker's. */
static const char *bootstrap_of(const KafkaCluster *cluster, const Listener *listener,
                                const MrPairs *brokers) {
        const ListenerBootstrap *declared = listener->configuration->bootstrap;
        const char *contact = listener_first_contact(cluster, listener);

        if (declared && (declared->host || declared->alternative_names.n > 0))
                return declared->host;
        if (!contact || !mr_environment(cluster->facts)->has_services ||
            listener->type == LISTENER_NODE_PORT || brokers->n == 0 ||
            !mr_starts_with(brokers->items[0].value, "@{"))
                return NULL;
        const char *host = mr_arena_strf(cluster->arena, "@{host:%s}", contact);
        return listener_has_domain(listener) ? mr_arena_strf(cluster->arena, "%s.%s", host,
                                                             mr_facts_domain(cluster->facts))
                                             : host;
}

static void check_proposal(const KafkaCluster *cluster, const Listener *listener,
                           const MrTaskReport *task, MrNameCheck check) {
        Replicas receivers = proposal_receivers(cluster, mr_tree_get(task->status, "proposal"));

        check.where = mr_arena_strf(cluster->arena,
                                    "partitions move to brokers with a fault on the listener %s",
                                    listener->name);
        check.hosts = hosts_of(cluster, listener, &receivers);
        check.task = task->resource;
        mr_parts_check_names(cluster->parts, check);
}

void own_names_check(const KafkaCluster *cluster, const MrDesired *desired) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (!listener_key_pair_file(arena, listener))
                        continue;
                MrNameCheck check = {
                        .where = mr_arena_strf(
                                arena,
                                "spec.kafka.listeners[%zu].configuration.brokerCertChainAndKey", i),
                        .secret = listener->configuration->key_pair->secret,
                        .key = listener->configuration->key_pair->certificate,
                        .hosts = hosts_of(cluster, listener, NULL),
                };
                const char *bootstrap = bootstrap_of(cluster, listener, &check.hosts);
                if (bootstrap)
                        mr_pairs_set(arena, &check.hosts, "bootstrap", bootstrap);
                mr_parts_check_names(cluster->parts, check);
                for (const MrTaskReport *task = desired->tasks; task; task = task->next)
                        check_proposal(cluster, listener, task, check);
        }
}
