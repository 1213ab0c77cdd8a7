#pragma once

/* An approval to empty a broker covers the partitions that depended on it when it was given. Each
 * election then takes a partition off that list, which must not void the approval. So the status
 * keeps the approved list:
 *
 *      approvedLosses: {NODE: {rest, behind: {PARTITION: true}}} */

#include "survivors.h"

#define CONSENT_REASON "LoseMessages"

/* Keeps the record in a pass that cannot ask. Call it first. */
void consent_carry(const KafkaCluster *cluster, const KafkaNode *node, MrDesired *out);
/* As mr_approval_wait(). `down` names the other brokers that do not run. */
const char *consent_wait(const KafkaCluster *cluster, const KafkaNode *node, Survivors survivors,
                         const char *down, const char *loss, MrDesired *out);
