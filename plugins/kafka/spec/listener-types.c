/* What each type of listener means. Other code asks for a trait or a column, and names no type. */

#include "kafka.h"
#include "str.h"

#define ROUTER (LISTENER_OWN_SERVICES | LISTENER_ROUTED)

/* ID, name, traits, the reach of its Services, the routing in front of them, help. */
#define TYPES(ROW)                                                                                 \
        ROW(INTERNAL, "internal", LISTENER_INSIDE, INSIDE, NONE,                                   \
            "For clients that reach the nodes directly.")                                          \
        ROW(CLUSTER_IP, "cluster-ip", LISTENER_INSIDE | LISTENER_OWN_SERVICES, INSIDE, NONE,       \
            "Behind a service address for each broker.")                                           \
        ROW(ROUTE, "route", ROUTER | LISTENER_ADMITTED | LISTENER_NEEDS_TLS, INSIDE, ROUTE,        \
            "Behind an OpenShift route for each broker; needs tls.")                               \
        ROW(TLS_ROUTE, "tlsroute",                                                                 \
            ROUTER | LISTENER_ADMITTED | LISTENER_NEEDS_HOSTS | LISTENER_NEEDS_GATEWAY, INSIDE,    \
            GATEWAY, "Behind a TLSRoute of the Gateway API for each broker.")                      \
        ROW(INGRESS, "ingress",                                                                    \
            ROUTER | LISTENER_NEEDS_TLS | LISTENER_NEEDS_HOSTS | LISTENER_HAS_CLASS, INSIDE,       \
            INGRESS, "Behind an ingress for each broker; needs tls.")                              \
        ROW(LOAD_BALANCER, "loadbalancer",                                                         \
            LISTENER_OWN_SERVICES | LISTENER_BALANCED | LISTENER_HAS_CLASS, BALANCER, NONE,        \
            "Behind a load balancer for each broker.")                                             \
        ROW(NODE_PORT, "nodeport", LISTENER_OWN_SERVICES | LISTENER_MACHINE_PORT, NODE_PORT, NONE, \
            "On a port of every machine of the cluster.")

#define AS_ID(id, ...) TYPE_##id,
#define AS_WORD(id, name, traits, reach, routing, help) {name, TYPE_##id, help},
#define AS_TYPE(id, name, traits, reach, routing, help)                                            \
        {name, traits, MR_REACH_##reach, MR_ROUTING_##routing},

enum { TYPES(AS_ID) };
const MrEnum listener_type_words[] = {TYPES(AS_WORD){}};
const ListenerType listener_types[] = {TYPES(AS_TYPE){}};

bool listener_type_has(const char *name, unsigned traits) {
        const ListenerType *type = listener_types;

        while (type->name && !mr_streq(type->name, name))
                type++;
        return type->traits & traits;
}
