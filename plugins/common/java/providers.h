#pragma once

/* Configuration providers, which replace ${ALIAS:PATH:KEY} in options.
 *
 * Strimzi's providers for Secrets and ConfigMaps ask an API server, with the rights of the pod's
 * account. Without containers, Kafka's DirectoryConfigProvider takes their place. It reads the file
 * PATH/KEY below the working directory, so the same placeholders work. */

#include "workspace.h"

#define PROVIDERS "config.providers"
#define ENV_ALIAS "strimzienv"
#define SECRETS_ALIAS "strimzisecrets"

/* The providers that Strimzi gives each node: alias → class. An empty row ends the table. */
extern const MrPair strimzi_providers[];

/* Appends to an option that is a list with commas. `condition` is "", or from java/software.h. */
void options_append(MrArena *arena, MrPairs *options, const char *key, const char *condition,
                    const char *value);
/* The option that names the class of this alias. */
const char *provider_key(MrArena *arena, const char *alias);
/* Adds a provider, unless the options have one with its alias. */
void provider_add(MrArena *arena, MrPairs *options, MrPair provider, const char *condition);
/* The "PATH:KEY" of each placeholder for this alias. `others` is a list of maps, or NULL. */
MrStrings provider_placeholders(MrArena *arena, const char *alias, const MrPairs *options,
                                const MrTree *others);
/* Warns of placeholders whose alias no provider has. The arguments are as above. */
void providers_warn_of_aliases(MrParts *parts, const MrPairs *options, const MrTree *others);
/* Without containers: links the files that the placeholders name. `class` is Strimzi's provider for
 * Secrets or ConfigMaps. Returns the class that takes its place. */
const char *provider_link(Workspace *space, const char *class, const MrStrings *placeholders);
