#pragma once

/* The list `procedures` of a description, in words. */

#include "ctl/ctl.h"

/* "'millctl procedure VERB KIND NAME'", with -n where it is needed. The caller frees it. */
char *procedures_command(const Ctl *ctl, const char *verb, const char *kind, const char *name);
/* What to do with work that waits for its finish. */
void procedures_print_choice(const Ctl *ctl, const char *kind, const char *name, FILE *out);
/* Each line begins with `indent`. */
void procedures_print(Ctl *ctl, const MrTree *description, const char *indent);
/* Whether this millctl can annotate the described cluster. */
bool procedures_may_steer(const Ctl *ctl, const MrTree *description);
