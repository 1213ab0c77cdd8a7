#pragma once

#include "io/command-name.h"
#include "sdk/tree.h"

/* Passes the texts of the conditions and the verdict through command_for_cluster() or its reverse.
 */
void status_reword(MrTree *status, char *(*rewrite)(const char *message));
