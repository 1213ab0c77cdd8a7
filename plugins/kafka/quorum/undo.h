#pragma once

/* Without a pin, an upgrade can be undone for seven days, because the metadata version or the
 * protocol rises only then. The cluster runs as if it were pinned, so no work is under way. */

#include "plugins/kafka/cluster/cluster.h"

/* Metadata versions, or with ZooKeeper protocols. */
typedef struct UndoFormats {
        const char *now, *next; /* `next` is that of the release, and higher */
        bool is_pinned;
        bool is_rolled_out; /* every node runs the release */
} UndoFormats;

/* Sets `cluster->undo`, and returns whether the cluster keeps `now` without a pin. */
bool undo_settle(KafkaCluster *cluster, UndoFormats formats);
/* The version that the cluster gets after the days. NULL outside them. */
const char *undo_deferred(const KafkaCluster *cluster);
/* The version that the status says is kept, or NULL. */
const char *undo_kept(const KafkaCluster *cluster);
void undo_record(const KafkaCluster *cluster, MrDesired *out);
