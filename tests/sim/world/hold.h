#pragma once

/* What a machine says when a process asks to hold it, before each observation. */

#include "machines.h"

struct Contender;

/* Returns 0, or the result of the observation as link.h has it. NULL: each hostd is too old. */
extern int (*sim_hold_machine)(const struct Contender *process, const SimMachine *machine,
                               MrTree **ret_other);
