#pragma once

/* What the operands of one Kafka cluster share: the identity of the cluster, its labels, and the
 * names in its certificates. The functions read the resource as a document, so that no operand
 * needs the structs of another. */

#include "facts.h"
#include "part.h"
#include "str.h"

#define CLUSTER_ORGANIZATION "io.strimzi"
#define CLUSTER_SOFTWARE "kafka"
#define COMMON_NAME_MAX 64 /* of X.509 */
#define CLUSTER_ID_PATTERN "[A-Za-z0-9_-]{22}"
#define KRAFT_ANNOTATION "strimzi.io/kraft"

/* "Kafka/default/my-cluster", the owner that is written on storage. */
const char *cluster_key(MrArena *arena, const MrResource *resource);
/* Whether the cluster uses ZooKeeper: it has spec.zookeeper or an external ensemble, and the KRaft
 * annotation does not mark that section as left over from a migration. */
bool cluster_has_zookeeper(const MrResource *resource);
/* Returns the cluster id from the existing claims, or derives it from the resource's uid. Fails if
 * two claims disagree, except for a deleted resource: its storage must not block the deletion. With
 * ZooKeeper that id is not Kafka's own, so a migrated cluster has two. */
int cluster_identity(const MrResource *resource, const MrFacts *facts, bool of_zookeeper,
                     MrArena *arena, char ret[MR_KAFKA_ID_MAX], MrError *err);
/* The id that the resource gives to a cluster without a past. */
void cluster_derive_id(const MrResource *resource, char ret[MR_KAFKA_ID_MAX]);

/* "strimzi.io/cluster" and its companions for a component: "kafka", "zookeeper". */
MrPairs cluster_labels(MrArena *arena, const MrResource *resource, const char *component);
/* SERVICE, SERVICE.NS, SERVICE.NS.svc, SERVICE.NS.svc.DOMAIN */
void cluster_add_service_names(MrArena *arena, const MrFacts *facts, MrStrings *names,
                               const char *service, const char *ns);
/* The default number of days before expiry at which a certificate is renewed. */
int64_t cluster_renewal_days(int64_t validity_days);
/* A number of days from spec.clusterCa or spec.clientsCa, or its default. */
int64_t cluster_ca_days(const MrResource *resource, const char *ca, const char *field);
/* Returns a reason if the time is outside spec.maintenanceTimeWindows, otherwise NULL. */
const char *cluster_renewal_postponed(const MrResource *resource, const MrFacts *facts);
/* Whether an unready node has been starting or running for longer than a normal start takes. */
bool cluster_node_is_late(const MrFacts *facts, const char *node);
/* The secret and its keys with the certificates that the cluster's nodes trust. */
#define CLUSTER_TRUST_KEY "cluster-ca.crt"
#define CLIENTS_TRUST_KEY "clients-ca.crt"
const char *cluster_trust(MrArena *arena, const MrResource *resource);
/* "@{secret:…}" for a file that holds them. */
const char *cluster_trust_text(MrArena *arena, const MrResource *resource, const char *key);
/* A node's certificate with its standard names. `headless` is the service that gives nodes their
 * DNS names. The caller adds any further names. */
MrCertificate cluster_node_certificate(MrArena *arena, const MrResource *resource,
                                       const MrFacts *facts, const char *node,
                                       const char *component, const char *headless);
/* Whether the node does not run, and is not just restarting. */
bool cluster_node_stays_down(const MrFacts *facts, const char *node);
