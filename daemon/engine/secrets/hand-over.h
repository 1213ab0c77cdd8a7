#pragma once

/* Makes and reads the hand-over of a relocation; see sdk/relocation.h. It has the generated CAs,
 * trust bundles and passwords of a cluster, and the credentials of its users. */

#include "reconcile/desire.h"
#include "secrets.h"

/* Returns the Secret for the user to apply at the target. */
int hand_over_make(SecretSync *secrets, const Tracked *cluster, const Desire *desire, MrTree **ret,
                   MrError *err) _must_check_;
/* Stores the secrets of the hand-over, if the cluster waits for one and the user has applied it. */
int hand_over_receive(SecretSync *secrets, Tracked *cluster, MrError *err) _must_check_;
