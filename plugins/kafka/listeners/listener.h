#pragma once

/* What a listener of the spec means for one broker: where it listens, what it advertises, and which
 * names its certificate needs. */

#include "plugins/common/in-force.h"
#include "plugins/kafka/cluster/cluster.h"

/* "tcp-clients", "tcp-external" … */
const char *listener_endpoint(MrArena *arena, const Listener *listener);
/* "PLAIN-9092", or the name that it has kept; see ids.h */
const char *listener_id(MrArena *arena, const Listener *listener);
/* "none", or the type of its authentication */
const char *listener_login(const Listener *listener);
/* "PLAINTEXT", "SASL_SSL" … */
const char *listener_protocol(const Listener *listener);

/* Whether brokers advertise fully qualified names. */
bool listener_has_domain(const Listener *listener);
/* The standard port to listen on: the broker's nodePort, the bootstrap's, or the listener's port.
 */
int64_t listener_port(const Listener *listener, int64_t id);
/* Whether that port was chosen for this broker alone. */
bool listener_port_is_fixed(const Listener *listener, int64_t id);
/* The advertised host: the declared one, or a reference that the platform resolves. */
const char *listener_host(MrArena *arena, const Listener *listener, const KafkaNode *node);
/* The same, but an earlier host for as long as no router has admitted the declared one. */
const char *listener_host_in_use(const KafkaCluster *cluster, const Listener *listener,
                                 const KafkaNode *node);
/* The host of a route or ingress, or NULL. */
const char *listener_routed_host(MrArena *arena, const Listener *listener, const KafkaNode *node);
const char *listener_advertised_port(MrArena *arena, const Listener *listener,
                                     const KafkaNode *node);
/* "HOST:PORT", the host of an IPv6 address in brackets. */
const char *listener_address(MrArena *arena, const char *host, const char *port);
/* The declared bootstrap host, or NULL. Its port is the brokers' port if they all share one. */
const char *listener_bootstrap_host(const Listener *listener);
const char *listener_bootstrap_port(const KafkaCluster *cluster, const Listener *listener);
/* The bootstrap service as "SERVICE/ENDPOINT", for use in references. NULL if there is none. */
const char *listener_first_contact(const KafkaCluster *cluster, const Listener *listener);
/* Whether this is Strimzi's legacy external listener, whose name is omitted from object names. */
bool listener_is_historic(const Listener *listener);
/* The service of one broker for a listener that has such services. */
const char *listener_service(const KafkaCluster *cluster, const Listener *listener,
                             const KafkaNode *node);
/* Adds the names of all listeners that the certificate of the broker needs. */
void listeners_add_names(const KafkaCluster *cluster, const KafkaNode *node, MrStrings *names);

/* Whether it is for the platform's own machines, and its peers name further clients. In pods, the
 * network keeps such a listener private. */
bool listener_admits_machines(const KafkaCluster *cluster, const Listener *listener);
/* Whether some clients may not connect. */
bool listener_is_guarded(const KafkaCluster *cluster, const Listener *listener);
/* Warns if the listener at this index stays open to all, because its cluster is not new. */
void listener_advise_peers(const KafkaCluster *cluster, size_t i, MrParts *parts);
/* Its port on this broker, with the peers from networkPolicyPeers. */
MrEndpoint listener_endpoint_part(const KafkaCluster *cluster, const Listener *listener,
                                  const KafkaNode *node);

/* "listener-external-9094.pem", or NULL if the listener uses the node's certificate. */
const char *listener_key_pair_file(MrArena *arena, const Listener *listener);
/* Whether the user has written the node's host down, in the spec or in a certificate. */
bool listener_is_pinned(MrArena *arena, const Listener *listener, const KafkaNode *node);
/* For custom authentication: the file name of a Secret's value, and a user's text with Strimzi's
 * mount paths replaced by these files. */
const char *listener_secret_file(MrArena *arena, const Listener *listener, const SecretKey *key);
const char *listener_secret_text(MrParts *parts, const Listener *listener, const char *text);
/* Set by millrace, so it is left out of a listenerConfig. */
bool listener_option_is_forbidden(const char *key);
/* Adds the listener's dynamic limits, such as max.connections, under their full keys. A value that
 * the user's options already set is kept. */
void listener_add_limits(MrArena *arena, const Listener *listener, MrPairs *pairs);

/* Checks that need the nodes: missing hosts, colliding ports and unusable Secrets. */
int listeners_check_nodes(const KafkaCluster *cluster, MrError *err);
void listeners_warn(const KafkaCluster *cluster, MrParts *parts);

/* Whether a KafkaAccess that names no listener takes `a` before `b`. */
bool listener_is_preferred(const Listener *a, const Listener *b);

/* A client logs in again after this time, so its connection ends with its password. */
#define SESSION_OPTION "connections.max.reauth.ms"
#define SESSION_MS "3600000"
/* Whether millrace sets that option for the listener. */
bool listener_limits_sessions(const KafkaCluster *cluster, const Listener *listener);

/* A change of a node's certificate restarts it, and a restart may move it to another machine. So
 * listeners on the ports of machines present a certificate of their own, which brokers reload. */
#define MACHINES_SECRET "kafka-machines"
#define MACHINES_KEY "machineAddresses" /* in the status */
bool listener_names_machines(const KafkaCluster *cluster, const Listener *listener);
/* The names of that certificate. There are none if no listener presents it. */
MrStrings listeners_machine_names(const KafkaCluster *cluster);
void listeners_record_machines(const KafkaCluster *cluster, MrTree *status);
/* The file of a listener that does not present the node's certificate, or NULL. */
const char *listener_keystore_file(const KafkaCluster *cluster, const Listener *listener);
void listener_advise(const KafkaCluster *cluster, size_t i, MrParts *parts);
/* Adds the names that the certificate of the listener needs on this broker. */
void listener_add_names(const KafkaCluster *cluster, const Listener *listener,
                        const KafkaNode *node, MrStrings *names);
/* Whether the spec gives a broker another host or port to advertise. */
bool listener_overrides_address(const KafkaCluster *cluster, const Listener *listener);
/* The port that the spec gives all brokers to advertise, or 0. */
int64_t listener_shared_port(const KafkaCluster *cluster, const Listener *listener);
