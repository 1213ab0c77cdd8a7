/* Judges whether clients can reach the brokers at their advertised addresses.
 *
 * The daemon may lawfully have no way to a listener. So only a name or a port that has answered
 * this daemon can be a fault, and the status remembers those:
 *
 *      LISTENER: {skipped: WHY}, or {from: MACHINE, onlyNames, brokers: {NODE: {address, answered,
 * fault}}}
 *
 * A fault changes only the verdict. No restart would mend it, so the nodes' health stays as it is.
 */

#include "reach.h"

#include <inttypes.h>
#include <string.h>

#include "internal/reach.h"
#include "listener.h"
#include "plugins/kafka/cluster/look.h"
#include "sdk/environment.h"
#include "sdk/java-properties.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"

#define LISTENER_CHECKS "listenerChecks"
#define UNCHECKED_ANNOTATION "millrace.io/unchecked-listeners"
/* The values of `answered` and of `fault`. */
#define NAME "name"
#define PORT "port"
/* A `fault` that only warns. */
#define ALL_PORTS "allPorts"
#define VARIABLE "@{variable:"

typedef struct Broker {
        const char *node, *host, *address;
        const char *answered, *fault;
        bool is_checked;
        MrReachability now;
} Broker;

typedef struct Check {
        const KafkaCluster *cluster;
        const Listener *listener;
        bool only_names;
        struct {
                Broker *items;
                size_t n;
        } brokers;
} Check;

/* --- what is checked */

static const char *why_skipped(const KafkaCluster *cluster, const Listener *listener,
                               const MrTree *exempt) {
        if (mr_tree_has_string(exempt, listener->name))
                return UNCHECKED_ANNOTATION " names it";
        if (listener->peers.n > 0 && !listener_admits_machines(cluster, listener))
                return "it has networkPolicyPeers";
        return listener->configuration && listener->configuration->source_ranges.n > 0
                       ? "it has loadBalancerSourceRanges"
                       : NULL;
}

/* A router or a load balancer accepts a connection whether or not the broker does. Without
 * Services, only a declared host can lead to one. */
static bool is_behind_proxy(const KafkaCluster *cluster, const Listener *listener) {
        if (!listener_is(listener, LISTENER_ROUTED | LISTENER_BALANCED))
                return false;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (!mr_starts_with(listener_host(cluster->arena, listener, &cluster->nodes[i]),
                                    "@{"))
                        return true;
        return mr_environment(cluster->facts)->has_services;
}

/* From another machine, other firewalls stand between the daemon and the ports of machines. */
static const char *machine_of_daemon(const Check *check, const char *recorded) {
        const MrFacts *facts = check->cluster->facts;
        const MrTree *machines = mr_environment(facts)->machines;

        if (mr_environment(facts)->has_services &&
            listener_is(check->listener, LISTENER_MACHINE_PORT))
                return mr_tree_get_string(mr_facts_view(facts, MR_REACH_VIEW), "boot") ?: recorded;
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                if (mr_tree_get_bool(mr_tree_at(machines, i), MR_MACHINE_KEY(is_local), false))
                        return mr_tree_key(machines, i);
        return NULL;
}

/* With a node port, the node learns its host from its machine. NULL: the address is not known. */
static const char *host_in_use(const Check *check, const KafkaNode *node, int64_t *ret_port) {
        const MrNodeFact *fact = mr_facts_node(check->cluster->facts, node->name);
        MrArena *arena = check->cluster->arena;
        const char *host =
                kafka_advertised(arena, fact, listener_id(arena, check->listener), ret_port);

        if (host && mr_starts_with(host, VARIABLE)) {
                host += strlen(VARIABLE);
                host = mr_tree_get_string(fact->learned,
                                          mr_arena_strndup(arena, host, strcspn(host, "}")))
                               ?: fact->machine;
        }
        return mr_is_empty(host) ? NULL : host;
}

static bool is_found(const Broker *broker) {
        return broker->now.name == MR_NAME_FOUND || broker->now.name == MR_NAME_SLOW;
}

/* A broker that is down keeps its record. */
static Broker check_broker(const Check *check, const KafkaNode *node, const MrTree *record) {
        const KafkaCluster *cluster = check->cluster;
        int64_t port = 0;
        Broker broker = {node->name, host_in_use(check, node, &port),
                         mr_tree_get_string(record, "address")};

        if (broker.host)
                broker.address = listener_address(cluster->arena, broker.host,
                                                  mr_arena_strf(cluster->arena, "%" PRId64, port));
        if (mr_streq(broker.address, mr_tree_get_string(record, "address"))) {
                broker.answered = mr_tree_get_string(record, "answered");
                broker.fault = mr_tree_get_string(record, "fault");
        }
        broker.is_checked = broker.host && look_node_runs(cluster, node) &&
                            view_lists_broker(cluster->view, node->id);
        if (broker.is_checked)
                broker.now = mr_parts_reach(cluster->parts, cluster->facts, broker.host,
                                            check->only_names ? 0 : port);
        if (broker.now.port == MR_PORT_OPEN || broker.now.port == MR_PORT_UNSTEADY)
                broker.answered = PORT;
        else if (is_found(&broker))
                broker.answered = broker.answered ?: NAME;
        return broker;
}

/* --- what is a fault */

/* Clients ask the same name servers for these names as the daemon does. */
static bool is_service_name(const Check *check, const char *host) {
        return mr_environment(check->cluster->facts)->has_services &&
               (mr_ends_with(host, ".svc") || strstr(host, ".svc."));
}

/* When the port stops answering on all of several brokers, a new rule may have shut out only the
 * daemon. Such a rule reaches the brokers some seconds apart, so an unsteady port proves nothing.
 */
static bool may_be_shut_out(const Check *check) {
        MR_EACH (broker, check->brokers)
                if (broker->now.port == MR_PORT_OPEN)
                        return false;
        return check->brokers.n > 1;
}

/* A recorded fault lasts until a check decides otherwise, also under a new daemon. */
static const char *fault_of(const Check *check, const Broker *broker) {
        const MrReachability now = broker->now;

        if (!broker->answered)
                return NULL;
        if (now.name == MR_NAME_ABSENT ||
            (now.name == MR_NAME_FAILED && is_service_name(check, broker->host)) ||
            (!is_found(broker) && mr_streq(broker->fault, NAME)))
                return NAME;
        if (check->only_names || !mr_streq(broker->answered, PORT))
                return NULL;
        if (now.port == MR_PORT_SILENT)
                return !mr_streq(broker->fault, PORT) && may_be_shut_out(check) ? ALL_PORTS : PORT;
        return now.port == MR_PORT_UNDECIDED && !mr_streq(broker->fault, NAME) ? broker->fault
                                                                               : NULL;
}

/* --- what users see */

static const char *exemption_text(const Check *check) {
        return mr_arena_strf(
                check->cluster->arena,
                "If clients are served, add %s to the annotation " UNCHECKED_ANNOTATION,
                check->listener->name);
}

static const char *cause_text(const Check *check, const Broker *broker) {
        if (mr_streq(broker->fault, PORT))
                return "accepts no connection; check firewalls, network policies and its limit of "
                       "connections";
        return is_service_name(check, broker->host)
                       ? "does not resolve; check the cluster's DNS servers and that Service"
                       : "does not resolve; restore its DNS record";
}

static void report(const Check *check) {
        _cleanup_(mr_tree_freep) MrTree *faulty = mr_tree_new_map();
        const KafkaCluster *cluster = check->cluster;
        const Broker *first = NULL;
        bool warns = false;

        MR_EACH (broker, check->brokers)
                if (broker->is_checked && mr_streq(broker->fault, ALL_PORTS))
                        warns = true;
                else if (broker->is_checked && broker->fault) {
                        first = first ?: broker;
                        mr_tree_set(faulty, broker->node, NULL);
                }
        if (warns)
                mr_parts_warn(cluster->parts, "ListenerUnreachable",
                              "the port of listener %s has stopped answering the daemon on all "
                              "brokers; check whether a new firewall rule or network policy also "
                              "shuts out clients. %s",
                              check->listener->name, exemption_text(check));
        if (!first || kafka_has_effect(cluster, KAFKA_NO_FINDINGS))
                return;
        const char *message = mr_arena_strf(
                cluster->arena, "listener %s of %s is unreachable because the %s of %s %s. %s",
                check->listener->name, mr_names_text(cluster->arena, faulty), first->fault,
                first->address, cause_text(check, first), exemption_text(check));
        mr_parts_finding(cluster->parts,
                         (MrFinding){MR_VERDICT_WRITES_REFUSED, message, .is_of_all = true});
}

/* The core expands references in a status. */
static void record_broker(MrParts *parts, const Broker *broker, MrTree *brokers) {
        const MrPair fields[] = {{"address", broker->address},
                                 {"answered", broker->answered},
                                 {"fault", broker->fault}};

        for (size_t i = 0; broker->address && i < MR_ELEMENTS(fields); i++)
                if (fields[i].value)
                        mr_tree_set_string(mr_tree_need_map(brokers, broker->node), fields[i].key,
                                           mr_parts_literal(parts, fields[i].value));
}

/* Adds the names whose lookups time out to `slow`. */
static void check_listener(const KafkaCluster *cluster, const Listener *listener, const MrTree *old,
                           MrTree *record, MrTree *slow) {
        Check check = {cluster, listener, is_behind_proxy(cluster, listener)};
        const char *from = machine_of_daemon(&check, mr_tree_get_string(old, "from"));
        const MrTree *known = mr_streq(from, mr_tree_get_string(old, "from"))
                                      ? mr_tree_get(old, "brokers")
                                      : NULL;
        KafkaNode node;

        check.brokers.items = mr_arena_new_array(cluster->arena, Broker,
                                                 cluster->n_nodes + cluster->n_leftovers + 1);
        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++)
                if (node.is_broker)
                        check.brokers.items[check.brokers.n++] =
                                check_broker(&check, &node, mr_tree_get(known, node.name));
        for (size_t i = 0; i < check.brokers.n; i++) {
                Broker *broker = &check.brokers.items[i];
                broker->fault = fault_of(&check, broker);
                record_broker(cluster->parts, broker, mr_tree_need_map(record, "brokers"));
                if (broker->answered && broker->now.name > MR_NAME_FOUND &&
                    !mr_streq(broker->fault, NAME))
                        mr_tree_set(slow, broker->host, NULL);
        }
        mr_tree_set_string(record, "from", from ? mr_parts_literal(cluster->parts, from) : NULL);
        if (check.only_names)
                mr_tree_set_bool(record, "onlyNames", true);
        report(&check);
}

static void warn_of_unknown(const KafkaCluster *cluster, const MrTree *exempt) {
        const MrTree *listeners =
                mr_tree_find(cluster->resource->tree, "spec.kafka.listeners", false);

        for (size_t i = 0; i < mr_tree_size(exempt); i++) {
                const char *name = mr_tree_string(mr_tree_at(exempt, i));
                if (!mr_is_empty(name) && !mr_tree_element(listeners, "name", name))
                        return mr_parts_warn(cluster->parts, "UnknownAnnotation",
                                             UNCHECKED_ANNOTATION
                                             ": there is no listener \"%.40s\"; list names from "
                                             "spec.kafka.listeners, separated by commas",
                                             name);
        }
}

void listeners_reach(const KafkaCluster *cluster, MrTree *status) {
        const MrTree *stored = mr_resource_status(cluster->resource);
        const MrList *listeners = &cluster->spec->kafka->listeners;
        _cleanup_(mr_tree_freep) MrTree *slow = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *exempt = mr_properties_split(
                mr_pairs_get(&cluster->resource->annotations, UNCHECKED_ANNOTATION), ',');

        warn_of_unknown(cluster, exempt);
        for (size_t i = 0; stored && i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                MrTree *record =
                        mr_tree_need_map(mr_tree_need_map(status, LISTENER_CHECKS), listener->name);
                const char *why = why_skipped(cluster, listener, exempt);
                if (why)
                        mr_tree_set_string(record, "skipped", why);
                else
                        check_listener(
                                cluster, listener,
                                mr_tree_get(mr_tree_get(stored, LISTENER_CHECKS), listener->name),
                                record, slow);
        }
        if (mr_tree_size(slow) > 0)
                mr_parts_warn(
                        cluster->parts, "NameServers",
                        "lookups of %s time out or fail on the daemon's host; check the name "
                        "servers in "
                        "its /etc/resolv.conf. The daemon uses the last addresses that it knows",
                        mr_names_text(cluster->arena, slow));
}
