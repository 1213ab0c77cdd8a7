#pragma once

#include "io/command-name.h"
#include "sdk/tree.h"

/* Passes the message of each condition through command_for_cluster() or its reverse. */
void status_reword(MrTree *status, char *(*rewrite)(const char *message));
