#pragma once

/* Without a limit, one crafted batch makes a broker allocate 2 GiB (CVE-2026-114349). The releases
 * with the fix set none. Ours is the size of the largest request, so it refuses no message that a
 * producer could send without compression. */

#include "plugins/kafka/cluster/cluster.h"

/* Adds the limit to the chosen options of a new cluster. */
void decompression_limit(KafkaCluster *cluster);
/* Gives any other cluster the line to add. */
void decompression_advise(const KafkaCluster *cluster, MrParts *parts);
