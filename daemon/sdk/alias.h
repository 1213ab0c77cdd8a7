#pragma once

/* Where each process gets a new address, a platform may give a node an alias: a second name, whose
 * address outlasts a restart. "@{addr:}" and "@{host:}" then stand for the alias. In the names of a
 * certificate they stand for the first name, if the platform reserves that; see reserved.h. */

#include "facts.h"
#include "part.h"

/* Why a cluster has aliases. It never changes. */
#define MR_ALIASES_CREATED "created" /* pinned endpoints keep the first name */
#define MR_ALIASES_ADOPTED "adopted" /* clients have never known another name */

/* The endpoint under which the host for "@{addr:}" is reserved. */
#define MR_WHOLE_NODE ""

/* One of the above, or NULL. */
const char *mr_node_aliases(const MrFacts *facts, const char *node);

/* Something of the user's, such as a certificate, depends on the hosts of the endpoints with this
 * name. The string is borrowed, and must live as long as the parts. */
void mr_parts_pin_endpoint(MrParts *parts, const char *endpoint);
bool mr_parts_is_pinned(const MrParts *parts, const char *endpoint);
