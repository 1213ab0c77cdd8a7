#pragma once

/* A set names its pod NODE-0, and the pod's address changes at each start. An alias gives the node
 * the name NODE under the same headless Service, with an address that stays:
 *
 * Service NODE-alias                    has that address, and selects the node's pod
 * EndpointSlice NODE-alias-ipv4, -ipv6  adds the address to the headless Service, as NODE
 *
 * Neither changes when a pod is replaced, so they work while the daemon is down. */

#include "lower.h"
#include "sdk/alias.h"

/* Why the cluster has aliases. A quorum stores its members' names, so that must outlast the loss of
 * any objects. It is on the headless Service, on the sets and in the identity of the claims. */
#define ALIASES_ANNOTATION "millrace.io/aliases"
/* A claim that is restored from its volume alone has no identity. So this variable makes the
 * launcher mark the node's data, and the claim's reader reports the mark. */
#define ALIASES_VARIABLE "MILLRACE_ALIASES"
/* On the objects of an alias: the node's name. */
#define ALIAS_OF_ANNOTATION "millrace.io/alias-of"

/* The value for Lowering.aliases. */
const char *aliases_choose(const Lowering *lowering);
/* Adds ALIASES_ANNOTATION, if the cluster has aliases. */
void aliases_record(const Lowering *lowering, MrTree *body);
/* Adds ALIASES_VARIABLE. Call it after the fingerprint is taken, so that no pod restarts for it. */
void aliases_tell_launcher(const Lowering *lowering, MrTree *container);
int lower_aliases(Lowering *lowering, MrError *err) _must_check_;
