#pragma once

/* The one procedure that moves replicas. Each reason to move them is a Purpose, with a row in the
 * table of moves.c. A batch serves one purpose: the first that can move something. So a purpose
 * that is stuck does not hold back the others. */

#include "batch.h"

#define UNEVEN_RACKS "UnevenRacks"

/* One purpose during one pass. */
typedef struct Job {
        const KafkaCluster *cluster;
        Mover *mover;
        MrDesired *out;
        void *own; /* for the purpose; from the cluster's arena */
        /* They are in the record, and last while the purpose is wanted. NULL in wants() and
         * for an unwanted purpose. A change by plan() is saved before a batch begins. */
        Notes *notes;
        bool is_wanted;       /* it has work, and the procedure runs */
        bool has_batch;       /* the current batch is its own */
        const char *obstacle; /* what plan() returned in this pass */
        const char *waits;    /* plan() sets it if no batch may begin yet */
} Job;

typedef struct Purpose {
        const char *name; /* as in "the scale-down waits" */
        /* Whether it has work. Called first in every pass, also without a view. layout.partitions
         * is NULL until a running procedure has read them. */
        bool (*wants)(Job *job);
        /* Called between batches while all nodes are ready. Sets `target` and `reason` of each
         * partition of the layout that should move. Returns what only a user can mend, or NULL. */
        const char *(*plan)(Job *job);
        /* Whether an unfinished move of its batch is still wanted. If not, the batch is cancelled.
         * Also called when wants() said no. */
        bool (*keeps)(const Job *job, Move move);
        /* The bytes of its unfinished moves, including those of the batch. */
        int64_t (*bytes_left)(const Job *job);
        /* Adds warnings and status. Called last in every pass. May be NULL. */
        void (*report)(const Job *job);
} Purpose;

/* Sets the procedure, and adds its steps and its question to the probe. `out` must have the probes
 * and the health. */
void moves_desire(const KafkaCluster *cluster, MrDesired *out);

/* Whether the spec wants this id as a broker. */
bool moves_is_target(const KafkaCluster *cluster, int64_t id);
/* The planner's input for the layout, with one broker for each node. Only targets are open. */
Rebalance moves_input(const Mover *mover, Replicas leaving);
/* Names the topics whose forced moves the planner found impossible. NULL: there are none. */
const char *moves_obstacle(const Mover *mover);
const char *moves_lack(const Rebalance *planned, MrArena *arena);
/* Names the topics that get less even racks, for the warning UNEVEN_RACKS. NULL: there are none. */
const char *moves_weakness(const Rebalance *planned, MrArena *arena);

/* relocation.c */
extern const struct Purpose relocation_purpose;
/* The source removes the reassignments and throttles that the target has left. */
void relocation_clean_up(const KafkaCluster *cluster);
