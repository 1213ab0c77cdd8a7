#pragma once

/* Kafka cannot revoke a certificate. It only loses its rights, and would get those of the next user
 * with its name. So the cluster records the names whose certificates may still be valid.
 *
 * No time removes a name from that record, because a clock may be wrong. */

#include "internal/tenant-leaving.h"

/* The record is {trusted: [KEY], names: {NAME: {until, keys: [KEY]}}}. The keys are those of the
 * clients CAs that nodes trust now, and that they trusted when the name was revoked. */

/* Stands for the names that did not fit into the record. No user can have it. */
#define REVOKED_OTHERS "*"
/* The end of a certificate that millrace has not seen. The record has that of its CA instead. */
#define REVOKED_UNSEEN 0

/* The seconds for which a revoked certificate of this name may still be valid, or 0. */
int64_t revoked_seconds_left(const MrFacts *facts, const MrTree *record, const char *name);
