#pragma once

/* What the engine does for the remedies of plugins/kafka/remedies/remedies.h. It tells pure code
 * which records would survive a crash, and keeps a tree from one pass to the next. */

#include "java-properties.h"
#include "part.h"
#include "resource.h"
#include "stored.h"

/* A field of the status: {NAME: {tries, message, request, ending}}. */
#define MR_REMEDIES_KEY "remedies"
/* Stored facts. The first is that field as it was last saved to disk and in the platform. */
#define MR_SAVED_REMEDIES_FACT "saved-remedies"
#define MR_WATCH_FACT "watch"

#define MR_REMEDIES_OFF_ANNOTATION "millrace.io/disabled-remedies"

static inline bool mr_remedy_is_off(const MrResource *resource, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *off = mr_properties_split(
                mr_pairs_get(&resource->annotations, MR_REMEDIES_OFF_ANNOTATION), ',');

        return mr_tree_has_string(off, name);
}

/* The request that a remedy may act on, or NULL. A remedy that is ending has none. */
static inline const MrTree *mr_remedy_request(const MrFacts *facts, const char *name) {
        const MrTree *record = mr_tree_get(mr_facts_stored(facts, MR_SAVED_REMEDIES_FACT), name);

        return mr_tree_get(record, "ending") ? NULL : mr_tree_get(record, "request");
}

/* Times are milliseconds of a monotonic clock, so a wrong date does not affect them. */
typedef struct MrWatch {
        int64_t now_ms;
        int64_t view_ms; /* when the probes of the present views began; 0: there are none */
        /* mr_parts_watch() of the last pass. NULL after a start of the daemon, and after minutes
         * without a successful pass. */
        const MrTree *last;
        bool is_paused; /* by a user, or because a spec is refused */
} MrWatch;

static inline MrWatch mr_watch(const MrFacts *facts) {
        const MrTree *fact = mr_facts_stored(facts, MR_WATCH_FACT);

        return (MrWatch){mr_tree_get_int(fact, "now", 0), mr_tree_get_int(fact, "view", 0),
                         mr_tree_get(fact, "last"), mr_tree_get_bool(fact, "paused", false)};
}

/* A map that the next pass gets as MrWatch.last. It is never stored. */
MrTree *mr_parts_watch(MrParts *parts);
/* A key of that map: the longest time between two probes, in seconds. */
#define MR_WATCH_PROBE_KEY "probeSeconds"
/* Another one, for the metrics: {labels, seconds} of the volume that slows the clients. */
#define MR_WATCH_FILLING_KEY "filling"

/* The request of this remedy maps a claim to the bytes that its reserve is to keep. The platform
 * frees the rest, while the volume is nearly full. */
#define MR_RESERVE_REMEDY "free-reserve"
/* Names the nodes whose whole reserve a user frees, where no command reaches their disks. */
#define MR_FREE_RESERVE_ANNOTATION "millrace.io/free-reserve"
