#pragma once

/* Facts about the host: names, addresses, memory, processors, Java, storage and distributions. */

#include "host/common/config.h"
#include "sdk/tree.h"

/* Returns whether the distribution's fetcher is running. */
typedef bool (*HostIsFetching)(const HostDistribution *distribution, void *userdata);
MrTree *host_facts(const char *root, const HostConfig *config, HostIsFetching is_fetching,
                   void *userdata);

/* NULL if it cannot be read. Free it. */
char *host_machine_id(const char *root);
/* Reads the version from the runtime's "release" file. On failure, returns NULL and a message. */
char *host_java_version(const char *java, char **ret_message);
/* Finds the host's fully qualified name in text in /etc/hosts format, or returns NULL. */
char *host_fqdn_find(const char *hosts, const char *hostname);
