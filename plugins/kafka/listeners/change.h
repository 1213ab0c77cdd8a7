#pragma once

/* Which changes of a listener may lock its clients out, or let others in. */

#include "plugins/common/effect.h"
#include "plugins/kafka/cluster/cluster.h"

/* By the path of a field within a listener: "configuration.brokers.0.host". */
extern const EffectRow listener_effects[];
/* Those of the fields that may also let more clients in. */
extern const EffectRow listener_openings[];

/* The listener's fields from before the roll, by their paths. NULL if the status lacks them. */
const MrTree *listener_record(const KafkaCluster *cluster, const Listener *listener);
/* Whether a field that decides who reaches the listener's Services differs from that record. */
bool listener_changes_reach(const KafkaCluster *cluster, const Listener *listener);
/* Compares the listeners with their record in the last status, and writes the next record. */
void listeners_state_changes(const KafkaCluster *cluster, MrDesired *out);
