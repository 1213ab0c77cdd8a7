#pragma once

#include "objects.h"

uint64_t sizes_request(const MrTree *resources, const char *name); /* in bytes, or millicores */
bool sizes_are_refused(const SimKafka *kafka, const MrTree *pod);
/* Whether the scheduler finds a machine. No machine has the fields that an affinity asks for, and
 * none takes an init container with the variable NOWHERE. */
bool sizes_fit(const SimKafka *kafka, const MrTree *pod);
/* Why the scheduler places no pod with this claim, or NULL. The caller frees the text. */
char *sizes_refuse_claim(const SimKafka *kafka, const char *name);
/* Follows the pod's spec if there is room. Returns the resources that the container has. */
const MrTree *sizes_grant(const SimKafka *kafka, MrTree *pod);
/* Whether the process is killed for its memory. */
bool sizes_kill(const SimKafka *kafka, const MrTree *pod);
/* Completes a status. */
void sizes_report(const SimKafka *kafka, const MrTree *pod, MrTree *status);
