#pragma once

/* What goes into ssh and what comes out of it, as text. Pure. */

#include "link.h"

/* The command line, ended by NULL, in the arena. Refuses a target whose text ssh could read as an
 * option. `key` and `config` are paths. */
int ssh_arguments(MrArena *arena, const LinkTarget *target, const char *key, const char *config,
                  char ***ret, MrError *err) _must_check_;
/* Fails with an error that explains `said`, the stderr of an ssh that has ended. */
int ssh_explain(const char *said, const LinkTarget *target, MrError *err);
