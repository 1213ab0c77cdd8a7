#pragma once

/* Names of nodes and claims on a host; see daemon/host/README.md. */

#include "part.h"

#define NODE_BASE "/etc/millrace/nodes"
#define DATA_BASE "/var/lib/millrace-data"
#define DISTRIBUTION_BASE "/var/lib/millrace-dist"
/* Begins the payload of a binary file; base64 follows. No UTF-8 text has this byte. */
#define BINARY_PAYLOAD "\xff"
/* The path has no version, so that a newer agent changes no unit. */
#define SUPPLIED_AGENT "jmx_prometheus_javaagent"
#define SUPPLIED_AGENT_PATH "/usr/share/millrace/" SUPPLIED_AGENT ".jar"
#define DEFAULT_STORAGE_CLASS "directory"

/* NODE in the namespace default, NS_NODE elsewhere. */
const char *instance_name(MrArena *arena, const char *ns, const char *node);
/* The namespace and the plain name an instance or claim name stands for; both live in the arena. */
void instance_split(MrArena *arena, const char *instance, const char **ret_ns,
                    const char **ret_node);
/* The name of an object that each machine has a copy of. `machine` may be NULL. */
const char *name_on_machine(MrArena *arena, const char *name, const char *machine);
const char *storage_class_of(const MrVolume *volume);
