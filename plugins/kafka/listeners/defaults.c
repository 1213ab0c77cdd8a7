/* The defaults of listeners that only clusters since millrace 0.10 have. */

#include "listener.h"

#include <string.h>

#include "environment.h"
#include "plugins/common/safe-defaults.h"

/* Beyond two for each broker, the certificate keeps this many addresses of former machines. */
#define FORMER_MACHINES_MAX 32U

static bool has_defaults(const KafkaCluster *cluster) {
        return safe_defaults_apply(cluster->resource, cluster->facts, MR_DEFAULTS_0_10);
}

static bool lacks_session_limit(const KafkaCluster *cluster, const Listener *listener) {
        const MrPairs *config = &cluster->spec->kafka->config;

        if (listener->inherited || !listener_has(listener, AUTHENTICATION_SCRAM_SHA_512) ||
            mr_pairs_get(config, SESSION_OPTION) ||
            mr_pairs_get(&cluster->inherited, SESSION_OPTION))
                return false;
        const char *prefix = mr_arena_strf(cluster->arena, "listener.name.%s.",
                                           listener_id(cluster->arena, listener));
        MR_EACH (option, *config)
                if (strncasecmp(option->key, prefix, strlen(prefix)) == 0 &&
                    mr_ends_with(option->key, SESSION_OPTION))
                        return false;
        return true;
}

bool listener_limits_sessions(const KafkaCluster *cluster, const Listener *listener) {
        return lacks_session_limit(cluster, listener) && has_defaults(cluster);
}

/* --- the addresses of machines */

static bool needs_machines(const KafkaCluster *cluster, const Listener *listener) {
        return listener->tls > 0 && listener_is(listener, LISTENER_MACHINE_PORT) &&
               mr_environment(cluster->facts)->has_services && !listener->inherited &&
               !listener_key_pair_file(cluster->arena, listener);
}

bool listener_names_machines(const KafkaCluster *cluster, const Listener *listener) {
        return needs_machines(cluster, listener) && has_defaults(cluster);
}

const char *listener_keystore_file(const KafkaCluster *cluster, const Listener *listener) {
        return listener_names_machines(cluster, listener)
                       ? mr_arena_strf(cluster->arena, "machines-%s.pem", listener->name)
                       : listener_key_pair_file(cluster->arena, listener);
}

static void add_machine(const char *host, MrTree *set) {
        if (mr_matches(host ?: "", "[A-Za-z0-9][A-Za-z0-9.-]{0,252}|[0-9A-Fa-f:]{2,39}"))
                mr_tree_set(set, host, NULL);
}

/* A broker learns its machine's address before Kafka starts. */
static void add_machine_of(const MrNodeFact *broker, MrTree *set) {
        add_machine(broker->machine, set);
        MR_TREE_EACH (value, broker->learned)
                if (mr_matches(mr_tree_key(broker->learned, value_at),
                               ".*_(ADDRESS|HOSTNAME|IP|DNS)"))
                        add_machine(mr_tree_string(value), set);
}

/* A machine stays while its broker is down, or each restart would need two new certificates. */
static MrTree *machines_of(const KafkaCluster *cluster) {
        const MrTree *former = mr_tree_get(mr_resource_status(cluster->resource), MACHINES_KEY);
        MrTree *set = mr_parts_own(cluster->parts, mr_tree_new_map());
        bool is_needed = false;

        LISTENER_EACH (listener, cluster->spec->kafka)
                is_needed |= listener_names_machines(cluster, listener);
        for (size_t i = 0; is_needed && i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && cluster->nodes[i].is_broker)
                        add_machine_of(fact, set);
        }
        if (is_needed && mr_tree_size(former) <= 2 * kafka_brokers(cluster) + FORMER_MACHINES_MAX)
                MR_TREE_EACH (host, former)
                        add_machine(mr_tree_string(host), set);
        return set;
}

MrStrings listeners_machine_names(const KafkaCluster *cluster) {
        const MrTree *machines = machines_of(cluster);
        MrStrings names = {};

        LISTENER_EACH (listener, cluster->spec->kafka) {
                if (!listener_names_machines(cluster, listener))
                        continue;
                cluster_add_service_names(cluster->arena, cluster->facts, &names,
                                          mr_arena_strf(cluster->arena, "%s-%s-bootstrap",
                                                        kafka_group(cluster), listener->name),
                                          cluster->resource->ns);
                for (size_t i = 0; i < cluster->n_nodes; i++)
                        if (cluster->nodes[i].is_broker)
                                listener_add_names(cluster, listener, &cluster->nodes[i], &names);
        }
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                if (!mr_strings_has(&names, mr_tree_key(machines, i)))
                        mr_strings_add(cluster->arena, &names, mr_tree_key(machines, i));
        return names;
}

void listeners_record_machines(const KafkaCluster *cluster, MrTree *status) {
        const MrTree *machines = machines_of(cluster);

        for (size_t i = 0; i < mr_tree_size(machines); i++)
                mr_tree_append(mr_tree_need_list(status, MACHINES_KEY),
                               mr_tree_new_string(mr_tree_key(machines, i)));
}

/* --- older clusters */

void listener_advise(const KafkaCluster *cluster, size_t i, MrParts *parts) {
        const Listener *listener = (const Listener *) cluster->spec->kafka->listeners.items + i;
        const ListenerBootstrap *bootstrap =
                listener->configuration ? listener->configuration->bootstrap : NULL;

        listener_advise_peers(cluster, i, parts);
        if (lacks_session_limit(cluster, listener) && !has_defaults(cluster))
                safe_defaults_advise(parts, "a connection outlives its replaced password",
                                     "spec.kafka.config." SESSION_OPTION ": " SESSION_MS);
        if (needs_machines(cluster, listener) && !has_defaults(cluster) &&
            !(bootstrap && bootstrap->alternative_names.n > 0) &&
            !listener_overrides_address(cluster, listener))
                safe_defaults_advise(
                        parts,
                        mr_arena_strf(cluster->arena,
                                      "the certificates of listener %s lack the addresses of the "
                                      "machines",
                                      listener->name),
                        mr_arena_strf(cluster->arena,
                                      "spec.kafka.listeners[%zu].configuration.bootstrap."
                                      "alternativeNames: [ADDRESS, …]",
                                      i));
}
