#pragma once

/* Trees on one line, for messages. */

#include "tree.h"

/* Appends YAML's flow style: "{name: a, ports: [1, 2]}". Long output is truncated with "…". */
void tree_flow(const MrTree *tree, MrBuf *out);
