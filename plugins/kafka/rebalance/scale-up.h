#pragma once

/* spec.cruiseControl.autoRebalance: new brokers get their share. status.autoRebalance lists them
 * until then. No user approves these moves, so a new daemon plans again. */

#include "request.h"

extern const Purpose scale_up_purpose;

/* The template of a mode of autoRebalance. NULL: it names none, or that does not exist. */
const RebalanceSpec *auto_template(const KafkaCluster *cluster, const char *mode);
/* Adds the brokers to status.autoRebalance, if the spec has this mode. */
void auto_report(const Job *job, const char *mode, Replicas brokers);
