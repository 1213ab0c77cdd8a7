#pragma once

#include "ctl/ctl.h"

/* `node` is an element of the nodes in `described`, the description of its cluster. */
typedef void (*NodeSeen)(const MrTree *described, const MrTree *node, void *userdata);
/* Lists the nodes of all resources in the selected namespace. Fails if the daemon does not answer.
 */
int nodes_each(Ctl *ctl, NodeSeen seen, void *userdata, MrError *err);
/* Gets the description of the cluster that has this node, or NULL. The caller frees it. */
int nodes_find_cluster(Ctl *ctl, const char *node, MrTree **ret, MrError *err) _must_check_;
/* Why a node of a description is not ready, or NULL if its state says it all. `steps` are those of
 * the same description. */
const char *node_waits(const MrTree *node, const MrTree *steps);
/* Prints the storage that is kept of removed nodes as a table, each line after `indent`. */
void nodes_print_kept(Ctl *ctl, const MrTree *kept, const char *indent);
