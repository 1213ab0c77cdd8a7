#pragma once

/* Where each process gets a new address, a platform may give a node an alias: a second name, whose
 * address outlasts a restart. "@{addr:}" and "@{host:}" then stand for the alias. In the names of a
 * certificate they stand for the first name, if the platform reserves that; see reserved.h. */

#include "facts.h"
#include "part.h"

/* Why a cluster has aliases. It never changes. */
#define MR_ALIASES_CREATED "created" /* pinned endpoints keep the first name */
#define MR_ALIASES_ADOPTED "adopted" /* clients have never known another name */

/* A node's name with this suffix names the service that has the address. */
#define MR_ALIAS_SUFFIX "-alias"

/* The endpoint under which the host for "@{addr:}" is reserved. */
#define MR_WHOLE_NODE ""

/* One of the above, or NULL. */
const char *mr_node_aliases(const MrFacts *facts, const char *node);

/* Something of the user's, such as a certificate, depends on the hosts of the endpoints with this
 * name. The string is borrowed, and must live as long as the parts. */
void mr_parts_pin_endpoint(MrParts *parts, const char *endpoint);
bool mr_parts_is_pinned(const MrParts *parts, const char *endpoint);

/* The node's foreign process depends on what DNS says about its name and its address. So the alias
 * leads only to our process, and has the name only while that exists. The string is borrowed. */
void mr_parts_defer_alias(MrParts *parts, const char *node);
bool mr_parts_alias_is_deferred(const MrParts *parts, const char *node);
