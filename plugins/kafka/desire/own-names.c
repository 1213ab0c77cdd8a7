/* The names that the certificate in a listener's brokerCertChainAndKey needs. */

#include "desire.h"

#include <string.h>

#include "environment.h"
#include "internal/certificates.h"
#include "pkcs8.h"
#include "plugins/kafka/cluster/templates.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/rebalance/proposal.h"
#include "plugins/kafka/spec/listener-template.h"

#define KEYTAB "keyTab=\""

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
            listener_is(listener, LISTENER_MACHINE_PORT) || brokers->n == 0 ||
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

static void check_keytab(const KafkaCluster *cluster, const KafkaNode *node, const char *path,
                         MrNameCheck check) {
        const MrTree *pod = kafka_template(cluster, node, "pod"),
                     *mounts = mr_tree_get(kafka_template(cluster, node, "kafkaContainer"),
                                           "volumeMounts");

        for (size_t i = 0; i < mr_tree_size(mounts); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(mounts, i), "name"),
                           *key = mr_below(path,
                                           mr_tree_get_string(mr_tree_at(mounts, i), "mountPath")
                                                   ?: "");
                const MrTree *volume =
                        mr_tree_element(mr_tree_get(pod, "templatedVolumes"), "name", name)
                                ?: mr_tree_element(mr_tree_get(pod, "volumes"), "name", name);
                const char *secret = mr_tree_find_string(volume, "secret.secretName");
                if (!key || !secret)
                        continue;
                check.secret = template_host(cluster->arena, secret, node->id, node->name);
                check.key = mr_arena_strf(cluster->arena, "%s" MR_AS_BASE64, key);
                mr_parts_check_names(cluster->parts, check);
        }
}

/* A client asks for a ticket for the advertised host. Java completes a name that ends in ".svc",
 * so the broker then looks for another principal. */
static void check_kerberos(const KafkaCluster *cluster, const Listener *listener, size_t index) {
        const char *login = mr_pairs_get(&listener->authentication->config,
                                         "gssapi.sasl.jaas.config"),
                   *path = strstr(login ?: "", KEYTAB);
        MrArena *arena = cluster->arena;
        bool is_assigned = false;

        if (!path)
                return;
        path += strlen(KEYTAB);
        const char *where = mr_arena_strf(arena, "spec.kafka.listeners[%zu]", index);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                MrNameCheck check = {where};
                if (!node->is_broker)
                        continue;
                mr_pairs_set(arena, &check.hosts, node->name, listener_host(arena, listener, node));
                is_assigned |= mr_starts_with(check.hosts.items[0].value, "@{");
                check_keytab(cluster, node, mr_arena_strndup(arena, path, strcspn(path, "\"")),
                             check);
        }
        if (is_assigned && mr_environment(cluster->facts)->has_services &&
            !listener_has_domain(listener) && listener_is(listener, LISTENER_INSIDE))
                mr_parts_warn(cluster->parts, "KerberosNames",
                              "%s: Kerberos needs fully qualified names, but the advertised ones "
                              "end in .svc; set configuration.useServiceDnsDomain to true, and "
                              "make the keytabs for those names",
                              where);
}

void own_names_check(const KafkaCluster *cluster, const MrDesired *desired) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (listener_has(listener, AUTHENTICATION_CUSTOM))
                        check_kerberos(cluster, listener, i);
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
