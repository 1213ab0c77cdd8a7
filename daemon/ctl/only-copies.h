#pragma once

/* Asks Kafka which partitions are complete only on some of its brokers. */

#include "ctl/ctl.h"
#include "ctl/table.h"

/* Adds the id of a node of a description as a key of `ids`, if the node runs Kafka. */
void only_copies_add_id(MrTree *ids, const MrTree *node);
/* Adds a row for each such partition. `table` begins zeroed, and has no cells while there is none.
 */
int only_copies_find(Ctl *ctl, const MrTree *described, const MrTree *ids, Table *table,
                     MrError *err) _must_check_;
