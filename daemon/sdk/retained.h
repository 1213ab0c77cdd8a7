#pragma once

/* A retained node exists although no workload asks for it, and its operand still needs it. The
 * operand says so with an entry in its health and a wait of MR_GATE_STOP. While it has a wait of
 * MR_GATE_READY too, the core starts the node with the files that it has, and restarts no other
 * node. */

#include "fact-keys.h"
#include "facts.h"
#include "manifest.h"

/* The `reason` in the health of a node that left the spec, if it can get work until its process
 * ends. If it may stop, the core stops the node and removes nothing yet. Otherwise a node that
 * was stopped so stays down for a moment, until the operand can tell whether it is needed. */
#define MR_HEALTH_UNCHECKED "Unchecked"
/* A platform with MR_FINAL_STOP gets that stop with a manifest of that kind. It should allow only
 * the time of a removal: a node that has lost its quorum would use up a longer one. */
bool mr_facts_has_final_stop(const MrFacts *facts);

/* Tells probes where to reach an endpoint of a retained node. The strings must outlive the parts.
 */
void mr_parts_add_address(MrParts *parts, MrAddress address);
/* NULL beyond the last. */
const MrAddress *mr_parts_address_at(const MrParts *parts, size_t i);
