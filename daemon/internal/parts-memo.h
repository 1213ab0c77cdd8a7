#pragma once

#include "part.h"

/* A map in which an operand keeps an answer about all nodes, so that each node can ask for it. */
MrTree *mr_parts_memo(MrParts *parts);
