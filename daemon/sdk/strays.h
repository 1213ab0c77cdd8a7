#pragma once

/* Resources of other owners and namespaces. They give hints in messages, and show whether two
 * resources would keep their state in the same place. */

#include "facts.h"

/* Adds a resource of another namespace. A pass has those with a plan of their own, and the tenants
 * of other operands that concern a cluster. An offline plan has all but data and tenants. */
void facts_add_stranger(MrFacts *facts, const MrResource *resource);
/* Iterates over all resources of a kind, whatever their owner. Other namespaces come last. Start
 * with *cursor 0. Returns NULL at the end. */
const MrResource *mr_facts_next_resource(const MrFacts *facts, const char *kind, size_t *cursor);
/* The resources of a kind in the namespace, sorted by name. Only an offline plan has all tenants.
 */
size_t mr_facts_resources(const MrFacts *facts, const char *kind, const MrResource *const **ret);
/* Borrows MrObservation.nodes, which has the nodes of all namespaces. */
void facts_set_all_nodes(MrFacts *facts, const MrTree *nodes);
/* Iterates over the nodes of a resource of any namespace. Start with *cursor 0. Returns NULL at the
 * end. */
const MrNodeFact *mr_facts_next_node_of(const MrFacts *facts, const MrResource *owner,
                                        size_t *cursor);
