#pragma once

/* What the nodes of a Kafka run. A spec reaches them one restart at a time, and a roll may wait for
 * days. So whatever depends on a cluster asks here before it relies on the spec.
 *
 * The answer comes from the platform's observation and not from a status, so it is never older than
 * the spec, and it covers a cluster in another namespace. It has the settings that need a restart.
 * A dynamic option is not among them. */

#include "facts.h"

/* One configuration that a node runs, or that it would start with. A node in its turn has both. */
typedef struct InForce {
        const MrNodeFact *node;
        const MrTree *settings; /* a map, never NULL */
        bool is_broker;
        size_t cursor;
} InForce;

/* Skips a node whose settings are unknown, such as a foreign one. `kafka` may be NULL. */
bool in_force_next(const MrFacts *facts, const MrResource *kafka, InForce *one);

#define IN_FORCE_EACH(one, facts, kafka)                                                           \
        for (InForce one = {}; in_force_next((facts), (kafka), &(one));)

/* NULL: the option is not set. */
static inline const char *in_force_get(const InForce *one, const char *key) {
        return mr_tree_get_string(one->settings, key);
}

/* Kafka calls a listener NAME-PORT, unless the listener has kept an earlier name. The broker then
 * has a setting such as "listener.kept.SASL-9302" with the value "SCRAM-9300". */
#define IN_FORCE_KEPT "listener.kept."

/* "listener.name.plain-9092.KEY" */
const char *listener_key(MrArena *arena, const char *id, const char *key);
/* Returns NAME-PORT of the listener that Kafka calls `id`. */
const char *in_force_listener_origin(const MrTree *settings, const char *id);
/* What Kafka calls the listener with this port in the spec. NULL if the broker has none. */
const char *in_force_listener_id(MrArena *arena, const MrTree *settings, int64_t port);

/* Whether a listener of the node asks for no login. */
bool in_force_admits_anonymous(MrArena *arena, const InForce *one);

/* How a client connects to a listener. */
typedef struct InForceClient {
        int64_t port;          /* of the listener in the spec */
        const char *protocol;  /* Kafka's security.protocol */
        const char *mechanism; /* of SASL; NULL: any */
        bool has_certificate;
        /* Its address also leads to brokers that have the same listener on its former port. */
        bool follows_port;
        bool needs_port; /* but its first request goes to a broker that runs with the new one */
} InForceClient;

/* Why the client must not move to the listener yet: a broker does not accept it there before its
 * restart. NULL if all brokers do, or there are none. */
const char *in_force_listener_waits(MrArena *arena, const MrFacts *facts, const MrResource *kafka,
                                    InForceClient client);
