#pragma once

/* How full each volume of a broker is, and how fast it fills. Kafka reports the free space, so this
 * is the same on all platforms. The samples are in the memory of internal/remedies.h. */

#include "claim-fact.h"
#include "plugins/kafka/cluster/cluster.h"

/* Growth is measured over windows of these lengths. */
typedef enum FillWindow {
        FILL_SECONDS,
        FILL_MINUTE,
        FILL_TEN_MINUTES,
        FILL_HOUR,
        _FILL_WINDOW_MAX,
} FillWindow;

typedef struct Fill {
        const KafkaNode *node;
        const char *claim;
        MrClaimFact fact;
        int64_t limit; /* the sizeLimit of an ephemeral volume in a pod, or 0 */
        bool is_seen;  /* Kafka reports it. Otherwise the members below are 0 */
        int64_t size, free;
        /* Bytes a second in the last whole window of each length; 0 before that. It is negative if
         * more was deleted than written. */
        int64_t growth[_FILL_WINDOW_MAX];
        /* Bytes a second that producers add to its topics, and that it copies beyond that for a
         * move or a catch-up. A copy ends by itself, so the shortest window leaves it out. `topics`
         * names the fastest first. These are read only while it fills, or while producers are
         * slowed. */
        int64_t written, copied;
        const char *topics;
        const MrTree *by_topic; /* {TOPIC: its part of `written`}; may be NULL */
        /* Retention has made room at about this level before, and will again. */
        bool is_steady;
} Fill;

typedef MR_LIST_OF(Fill) Fills;

/* Takes a sample if the view is new. A second call in a pass gives the same result. */
Fills fills_of(const KafkaCluster *cluster);
/* The seconds until it is full at the growth of that window, or INT64_MAX. */
int64_t fill_left_sec(const Fill *fill, FillWindow window);
/* The index of the topic that grows most. */
size_t fill_fastest(const MrTree *by_topic);
/* Whether less than a quarter is free. */
bool fill_is_low(const Fill *fill);
/* Whether the platform has seen it full, while Kafka does not serve it. */
bool fill_is_lost(const Fill *fill);
/* Asks for the next samples, and gives the warnings that the platform cannot give. */
void fills_watch(const KafkaCluster *cluster, MrDesired *out);
