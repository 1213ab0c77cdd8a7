#pragma once

#include "ctl/names.h"

typedef int (*DeletionAnswer)(Ctl *ctl, const Name *name, const char *token, MrError *err);

/* Prints the commands that answer all waiting deletions of a namespace, for each with several. */
int deletions_print_commands(Ctl *ctl, MrError *err);
/* Runs "VERB deletions TOKEN", and returns the exit code. */
int deletions_answer(Ctl *ctl, DeletionAnswer answer);
