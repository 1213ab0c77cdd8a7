#include "applications.h"

#include <ctype.h>

#include "objects.h"

#define ANONYMOUS "User:ANONYMOUS"
/* Between the ports of the nodes on one host. */
#define PORT_STEP 10

#define SERVING_EACH(process, kafka)                                                               \
        RUNNING_EACH (process, kafka)                                                              \
                if (mr_streq(process->owner, "c") &&                                               \
                    broker_process(process->cluster, process->id) == process)

/* --- listeners */

/* The items of an option such as "A://h:1,B://h:2" or "A:SSL,B:SSL", by listener. */
static MrPairs by_listener(MrArena *arena, const SimProcess *process, const char *option) {
        char *rest = mr_arena_strdup(arena, mr_tree_get_string(process->file, option) ?: "");
        MrPairs pairs = {};

        for (char *item; (item = strsep(&rest, ","));) {
                const char *name = strsep(&item, ":");
                if (item)
                        mr_pairs_set(arena, &pairs, name, item + strspn(item, "/"));
        }
        return pairs;
}

static int port_of(const char *address) {
        return atoi(strrchr(address, ':') + 1);
}

static int64_t container_port(const MrTree *pod, const MrTree *target) {
        if (!mr_tree_string(target))
                return mr_tree_int(target, 0);
        return mr_tree_get_int(mr_tree_element(mr_tree_find(pod, "spec.containers[0].ports", false),
                                               "name", mr_tree_string(target)),
                               "containerPort", 0);
}

/* The port that the address reaches in the process, or 0. A Service forwards only its own ports. */
static int64_t port_reached(const SimKafka *kafka, const char *address, const SimProcess *process) {
        _cleanup_free_ char *name = mr_strndup(address, strcspn(address, ".:"));
        const MrTree *service =
                kafka->kubernetes ? mr_tree_get(objects_of(kafka, "Service"), name) : NULL;

        if (!address_leads_to(kafka, address, process))
                return 0;
        MR_TREE_EACH (port, mr_tree_find(service, "spec.ports", false))
                if (mr_tree_get_int(port, "port", 0) == port_of(address))
                        return container_port(pod_of(kafka, process->name),
                                              mr_tree_get(port, "targetPort")
                                                      ?: mr_tree_get(port, "port"));
        return service ? 0 : port_of(address);
}

/* The name of the listener at one of the addresses, or NULL. */
static const char *listener_at(MrArena *arena, const SimKafka *kafka, const SimProcess *process,
                               const char *addresses) {
        const MrPairs bound = by_listener(arena, process, "listeners");

        for (char *rest = mr_arena_strdup(arena, addresses), *at; (at = strsep(&rest, ","));) {
                const int64_t port = port_reached(kafka, at, process);
                for (size_t i = 0; i < bound.n; i++)
                        if (port_of(bound.items[i].value) == port)
                                return bound.items[i].key;
        }
        return NULL;
}

static bool wants_certificate(MrArena *arena, const SimProcess *process, const char *listener) {
        char *key = (char *) mr_arena_strf(arena, "listener.name.%s.ssl.client.auth", listener);

        for (char *at = key; *at; at++)
                *at = (char) tolower((unsigned char) *at);
        return mr_streq(mr_tree_get_string(process->file, key), "required");
}

/* --- one broker */

static const char *refusal_of_request(MrArena *arena, const SimProcess *process,
                                      const SimApplication *application, const char *principal) {
        const SimKafkaTopic *topic = topic_find(process->cluster, application->topic);

        if (!topic)
                return "lacks the topic";
        if (!acls_allow(process, principal, topic->name, application->reads))
                return mr_arena_strf(arena, "does not authorize %s", principal);
        if (!application->reads &&
            application->bytes > options_message_bytes(options_of(process, topic)))
                return "finds the message too large";
        return NULL;
}

static const char *refusal_of(MrArena *arena, const SimProcess *process, const char *listener,
                              const SimApplication *application) {
        const MrPairs protocols = by_listener(arena, process, "listener.security.protocol.map");
        const char *protocol = mr_pairs_get(&protocols, listener);

        if (!mr_streq(protocol, application->protocol))
                return mr_arena_strf(arena, "speaks %s at %s", protocol ?: "nothing", listener);
        const bool is_scram = mr_starts_with(protocol, "SASL_");

        if (!is_scram && !wants_certificate(arena, process, listener))
                return refusal_of_request(arena, process, application, ANONYMOUS);
        if (!application->user)
                return mr_arena_strf(arena, "wants a login at %s", listener);
        if (is_scram && !users_accept(process, application->user, application->password))
                return "refuses the password";
        return refusal_of_request(arena, process, application,
                                  mr_arena_strf(arena, "User:%s", application->user));
}

/* --- all brokers */

/* A broker answers with the addresses that the others have under the same name of a listener. */
static char *refusal_at(MrArena *arena, const SimKafka *kafka, const char *listener,
                        const SimApplication *application) {
        SERVING_EACH (process, kafka) {
                const MrPairs advertised = by_listener(arena, process, "advertised.listeners");
                const char *address = mr_pairs_get(&advertised, listener),
                           *why = address && address_leads_to(kafka, address, process)
                                          ? refusal_of(arena, process, listener, application)
                                          : mr_arena_strf(arena, "has no address for %s", listener);
                if (why)
                        return mr_strf("%s %s", process->name, why);
        }
        return NULL;
}

/* Whether a partition has a leader is the concern of service.c. */
static char *refusal_of_partitions(const SimKafkaTopic *topic) {
        SIM_EACH (partition, topic->partitions) {
                const SimAssignment *a = &partition->assignment;
                const SimProcess *leader = broker_process(topic->cluster, a->leader);
                if (leader && a->isr.n < a->replicas.n &&
                    a->isr.n < options_minimum(options_of(leader, topic)))
                        return mr_strf("%s-%d has too few replicas in sync", topic->name,
                                       partition->index);
        }
        return NULL;
}

char *sim_application_refusal(const Sim *sim, const SimApplication *application) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const SimCluster *cluster = NULL;
        const char *tried = NULL;

        SERVING_EACH (process, sim->kafka) {
                const char *listener =
                        listener_at(arena, sim->kafka, process, application->bootstrap);
                if (!listener || mr_streq(listener, tried))
                        continue;
                char *why = refusal_at(arena, sim->kafka, listener, application);
                if (why)
                        return why;
                tried = listener;
                cluster = process->cluster;
        }
        if (!cluster)
                return mr_strf("no broker listens at %s", application->bootstrap);
        return application->reads ? NULL
                                  : refusal_of_partitions(topic_find(cluster, application->topic));
}

const SimProcess *sim_application_entry(const Sim *sim, const SimApplication *application,
                                        int port) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        SERVING_EACH (process, sim->kafka) {
                const MrPairs bound = by_listener(arena, process, "listeners");
                for (size_t i = 0; i < bound.n; i++)
                        if ((port_of(bound.items[i].value) - port) % PORT_STEP == 0 &&
                            !refusal_of(arena, process, bound.items[i].key, application))
                                return process;
        }
        return NULL;
}
