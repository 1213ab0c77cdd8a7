#pragma once

/* What an adoption needs to know of a JVM, and what keeps it from being adopted. */

#include "host/common/jvm.h"
#include "inspect.h"

/* Completes an element of `processes`, which has the JVM's files already. */
void host_process_describe(const HostInspectArgs *args, const HostJvm *jvm, MrArena *arena,
                           MrTree *process);
bool host_is_same_file(const char *a, const char *b);
