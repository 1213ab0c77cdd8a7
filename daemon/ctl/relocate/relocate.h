#pragma once

/* millctl relocate. The verb asks both daemons in steps. A step takes a map and returns one, so
 * that another millctl can run it beside a daemon that is elsewhere. */

#include "ctl/ctl.h"

#define STEP_DESCRIBE "describe"   /* → {relocation, tenants} */
#define STEP_CHECK "check"         /* {target} → the same, as if the cluster were handed over */
#define STEP_CONNECT "connect"     /* {addresses, mayRefuse} → {ADDRESS: FAULT} */
#define STEP_HAND_OVER "hand-over" /* {target} → {secret}, or {relocation} until there is one */

/* step.c. Each request has `step`, `name` and `namespace`. */
int relocate_step(Ctl *ctl, const MrTree *request, MrTree *answer, MrError *err) _must_check_;

/* connect.c. Connects to each "HOST:PORT" among the keys, and sets the faults. */
void relocate_connect(const MrTree *addresses, bool may_refuse, MrTree *faults);
