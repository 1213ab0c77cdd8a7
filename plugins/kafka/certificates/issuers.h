#pragma once

/* CAs whose certificates come from an issuer, and the principals that follow from that. */

#include "plugins/kafka/cluster/cluster.h"

#define DEDICATED_ANNOTATION "millrace.io/dedicated-issuer"

/* Refuses a CA that others may share, unless authorization keeps them out. */
int issuers_check(const KafkaCluster *cluster, MrParts *parts, MrError *err);
/* Does nothing if `spec`, which may be NULL, has no issuer. */
void issuers_add(const KafkaCluster *cluster, const CertificateAuthority *spec, const char *field,
                 const char *authority, MrParts *parts);
/* The principals of the nodes and of millrace, sorted. Empty if it never had an issuer. */
MrStrings issuers_principals(const KafkaCluster *cluster);
/* Those of millrace alone, also without an issuer. */
MrStrings issuers_own_principals(const KafkaCluster *cluster);
/* Tells the core which of them a running node does not take for a super user yet. */
void issuers_await_principals(const KafkaCluster *cluster, MrParts *parts);
