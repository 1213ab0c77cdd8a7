#pragma once

/* millctl plan --before */

#include "ctl/ctl.h"
#include "reconcile/offline.h"

/* Reads the old and the new files, and prints the plan. `args` has no documents yet. */
int plan_before(Ctl *ctl, OfflineArgs args, MrError *err) _must_check_;
