#pragma once

/* The short form of a plan: one line for each change instead of one for each object. Pure. */

#include "tree.h"

/* `steps` is the list that plan_to_tree() makes. Returns a list of {verb, text, waits, approvals},
 * which the caller frees. `approvals` counts the waits for an approval, which come first. */
MrTree *summary_lines(const MrTree *steps);
/* Prints those lines. Each begins with `indent`. */
void summary_print(const MrTree *steps, const char *indent, MrBuf *out);
/* Prints a line for each step instead. */
void summary_print_wide(const MrTree *steps, MrBuf *out);
