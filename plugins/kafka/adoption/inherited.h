#pragma once

/* A cluster with spec.inherited. Its nodes run with their former options, to which millrace adds
 * its own listeners only on request. Unless a function takes an Inherited, it does nothing for
 * other clusters. */

#include "plugins/kafka/cluster/cluster.h"

#define OPTION_AUTO_JOIN "controller.quorum.auto.join.enable"
#define OPTION_VOTERS "controller.quorum.voters"
/* A restart setting of every node of such a cluster. */
#define SETTING_TRAFFIC "inherited.traffic"
#define SECURE_FIRST "set spec.inherited.internalTraffic: mtls first"

/* --- nodes.c */

/* Gives listeners their names, and nodes their entries and options. */
int inherited_settle(KafkaCluster *cluster, MrError *err);
bool inherited_has_metadata(const KafkaNode *node, size_t volume);
bool inherited_has_only_metadata(const KafkaNode *node, size_t volume);
void inherited_add_origins(const KafkaCluster *cluster, MrParts *parts);

/* --- listeners.c */

/* The listener of the spec with this inherited name, or NULL. */
const Listener *inherited_listener(const KafkaCluster *cluster, const char *name);
/* The names of the inherited listeners that the node should have now. */
MrStrings inherited_open(const KafkaCluster *cluster, const KafkaNode *node);
const char *inherited_endpoint(const KafkaCluster *cluster, const char *name);
void inherited_add_endpoints(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts);

/* Values of OPTION_BOUND, OPTION_ADVERTISED and OPTION_PROTOCOLS; NULL while empty. */
typedef struct Addresses {
        const char *bound, *advertised, *protocols;
} Addresses;

void inherited_add_addresses(const KafkaCluster *cluster, const KafkaNode *node,
                             Addresses *addresses);

/* --- options.c */

/* The inherited options of a node, as text of a part. */
MrPairs inherited_options(const KafkaCluster *cluster, const KafkaNode *node);
/* Those of the first adopted broker. */
MrPairs inherited_broker_options(const KafkaCluster *cluster);
/* Joins them with those of spec.kafka.config, before millrace derives any. */
void inherited_add_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *pairs);
/* No file gets OPTION_AUTO_JOIN, because a removed voter would add itself again. A node whose
 * restart settings have it keeps that entry, so it restarts for this only before it leaves. */
void inherited_record_auto_join(const KafkaCluster *cluster, const KafkaNode *node,
                                MrPairs *settings);
bool inherited_joins_by_itself(const KafkaCluster *cluster, const KafkaNode *node);
/* Whether a node needs its certificate from the cluster CA. True for other clusters. */
bool inherited_uses_own_tls(const KafkaCluster *cluster);

/* --- traffic.c */

/* Sets cluster->traffic. */
int inherited_settle_traffic(KafkaCluster *cluster, MrError *err);
size_t inherited_traffic_stage(const KafkaCluster *cluster);
/* Holds the first roll while other work forbids it, and reports the others. */
void inherited_decide_traffic(KafkaCluster *cluster);
/* Whether no node uses an inherited listener to reach another. True for other clusters. */
bool inherited_is_secured(const KafkaCluster *cluster);
const char *inherited_traffic_name(Traffic traffic);
/* The value of OPTION_OF_CONTROLLERS, for any cluster. */
const char *inherited_controller_names(const KafkaCluster *cluster, const KafkaNode *node);
/* Lets the probe log in as the brokers do, until all have millrace's listener. */
void inherited_redirect(const KafkaCluster *cluster, MrProbe *probe, MrParts *parts);

/* --- checks.c */

/* Refuses a spec that contradicts itself, or what the nodes record. */
int inherited_check(const KafkaCluster *cluster, MrError *err);
void inherited_record(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings);
/* Why a node cannot be added yet, or NULL. */
const char *inherited_node_waits(const KafkaCluster *cluster, const KafkaNode *node);

/* --- hosts.c */

/* Whether the node is on another host than its entry names. */
bool inherited_is_away(const KafkaCluster *cluster, const KafkaNode *node);
/* Refuses an adopted voter that would not listen where the others look for it. */
int inherited_check_voter(const KafkaCluster *cluster, const KafkaNode *node, MrError *err);
/* States the hosts that inherited listeners name, and holds moves that cannot work. */
void inherited_guard_hosts(const KafkaCluster *cluster, MrDesired *out);

/* --- expiry.c */

/* Adds "NODE/ENDPOINT" for each listener with an inherited certificate. */
void inherited_add_handshakes(const KafkaCluster *cluster, MrStrings *endpoints);
void inherited_warn_of_expiry(const KafkaCluster *cluster, MrParts *parts);
