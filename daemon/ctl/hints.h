#pragma once

/* Finds the command that a user meant by a typing error, or by a habit from another tool. */

#include "ctl/ctl.h"

typedef struct Habit {
        const char *pattern; /* of the first words */
        const char *hint;
        const char *in_pods; /* the hint for the kubectl plugin, if it differs */
} Habit;

extern const Habit habits[]; /* NULL pattern at the end */

/* Prints one line about `typed`, the words after "millctl". Prints nothing if they begin with a
 * command, or resemble none. */
void hint_print(Ctl *ctl, const char *typed);
/* Prints what may have been meant by a word in the place of a kind, or nothing. */
void hint_print_kind(Ctl *ctl, const char *word);
