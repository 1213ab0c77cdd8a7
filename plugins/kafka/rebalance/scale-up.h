#pragma once

/* spec.cruiseControl.autoRebalance: new brokers get their share. status.autoRebalance lists them
 * until then. No user approves these moves, so a new daemon plans again. */

#include "request.h"

#define AUTO_STATUS_KEY "autoRebalance"

extern const Purpose scale_up_purpose;

bool auto_has_mode(const KafkaCluster *cluster, const char *mode);
/* The template of a mode of autoRebalance. NULL: it names none, or that does not exist. */
const RebalanceSpec *auto_template(const KafkaCluster *cluster, const char *mode);
/* Says that the template which the mode names does not exist, or returns NULL. */
const char *auto_template_lack(const KafkaCluster *cluster, const char *mode);
/* For proposal_make(). It changes with `planned` of the notes. */
const char *auto_plan_key(const Job *job, const char *mode);
/* Lists the mode in status.autoRebalance, and returns its entry. */
MrTree *auto_report_mode(const Job *job, const char *mode);
/* Call it when all purposes have reported. */
void auto_report_state(const KafkaCluster *cluster, MrDesired *out);
/* Adds the brokers to status.autoRebalance, if the spec has this mode. */
void auto_report(const Job *job, const char *mode, Replicas brokers);
