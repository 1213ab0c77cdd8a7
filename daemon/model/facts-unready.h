#pragma once

#include "../sdk/facts.h"

/* Why the platform calls the node unready, or NULL; see sdk/unready.h. */
const char *facts_node_unready(const MrFacts *facts, const char *node);
/* For users: the node's state, or MR_NODE_UNKNOWN if its last report is from a machine that has
 * fallen silent since. No step goes by this, because the node may well serve. */
MrNodeState facts_node_shown(const MrFacts *facts, const char *node, const char **ret_message);
/* Corrects the state of an unprobed node; see sdk/fact-keys.h. */
void facts_count_node_as(MrFacts *facts, const char *node, MrNodeState state, int64_t since);
/* The reason in the health of a node that does its work, if only its platform calls it unready. */
#define HEALTH_WORKS_UNREADY "WorksUnready"
/* How many logs a starting node has loaded, or -1. Launchers and platforms report that only as
 * text, with MR_LOADING_TEXT, and the core reads it nowhere else. */
int64_t facts_node_loaded_logs(const MrNodeFact *fact);
/* A text that differs for each process of an observed node. */
const char *facts_node_process(MrArena *arena, const MrFacts *facts, const char *node);
