#pragma once

/* The minimums that batches have lowered. None is written while its topic has an offline partition;
 * see config/minimum.h. A broker may never return, so one that cannot be restored outlasts its
 * batch in the data of the record, and other moves go on. */

#include "batch.h"

/* {TOPIC: INDEX} with one offline partition of each topic. The caller frees it. */
MrTree *lowered_offline(const Layout *layout);
/* Takes over the minimums that the batch leaves behind. */
void lowered_keep(const Mover *mover);
bool lowered_remain(const Mover *mover);
/* Called between batches. Adds steps and warnings. Returns false if no batch may begin yet. */
bool lowered_restore(const Mover *mover);
