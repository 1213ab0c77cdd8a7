#pragma once

/* Whether a new pod fits in place of `old`, which the quotas still count. All is pure. */

#include "tree.h"

/* By the refusal of one ResourceQuota; true if the message does not tell. */
bool quota_fits_in_place_of(const char *refusal, const MrTree *old);
/* By a list of ResourceQuotas or AppliedClusterResourceQuotas. `next` has not passed admission.
 * Returns why it does not fit, or NULL. The caller frees the text. */
char *quota_objection(const MrTree *quotas, const MrTree *next, const MrTree *old);
/* In thousandths for CPU; -1 if it cannot be read. */
int64_t quota_amount(const char *resource, const char *text);
