#pragma once

/* Holds producers to one rate through Kafka's quotas, and gives each entry its value back. See
 * config/slowed.h for the request. */

#include "remedies.h"

/* Whether the view shows that the daemon has slowed the producers, with or without a record. */
bool rates_are_lowered(const KafkaCluster *cluster);
/* Whether the quotas in force allow slowing only some users. */
bool rates_may_single_out(const RemedyRun *run);
/* Notes the present values in the request, and lowers those whose note is saved. Returns true once
 * the view shows the rate in force. */
bool rates_lower(RemedyRun *run, int64_t rate);
/* Returns true once the view shows no lowered value. */
bool rates_restore(RemedyRun *run);
