#pragma once

/* Carries out moves in batches, as phases of a procedure. The procedure's own code plans, and this
 * module does the rest. Between two batches Kafka has no throttle of ours. For minimums, see
 * lowered.h. */

#include "layout.h"
#include "plugins/kafka/cluster/moves-record.h"

typedef struct Mover {
        const KafkaCluster *cluster;
        MrProcedure *procedure;
        MrParts *parts;
        MovesRecord *record; /* it becomes the data of the procedure at the end of the pass */
        Layout layout;
        MrInts emptied;                /* ids of the brokers that the current request empties */
        const char *unready;           /* why no move may start now, or NULL */
        const char *unready_to_demote; /* the same for a demotion */
        bool lags;                     /* a broker has passing lag, which only lowers the rate */
        int64_t rate; /* the purpose's own limit in bytes per second; 0: that of the cluster */
        int64_t moves_per_broker; /* of large replicas in a batch; 0: five */
        bool elects;              /* it waits for elections; a batch does not end before them */
        MrRun run;                /* `own` is the Mover */
        struct Job *jobs;         /* see moves.h */
} Mover;

/* One move of the current batch. */
typedef struct Move {
        const RebalancePartition *partition; /* NULL: it was deleted */
        Replicas from, to;
        SeenNumbers volumes; /* see room.h */
} Move;

/* Begins a batch with some of the planned partitions. If none can move now, returns why. */
const char *batch_begin(Mover *mover);
/* Moves what is copied from `bytes_left` of the procedure to `bytes_done`. */
void batch_count(const Mover *mover);
/* Whether the batch must turn back, although it is still wanted. */
bool batch_fails(Mover *mover);
/* The phases of a batch; see MrDriver. */
const char *batch_throttle(MrRun *run);
const char *batch_follow(MrRun *run);
const char *batch_cancel(MrRun *run);
const char *batch_clean(MrRun *run);
size_t batch_size(const Mover *mover);
Move batch_move(const Mover *mover, size_t i);
/* Whether the spec has dropped this broker, or a request empties it. */
bool batch_empties(const Mover *mover, const KafkaNode *node);
/* Whether such a broker is down for more than a restart. */
bool batch_is_lost(const Mover *mover, const KafkaNode *node);
/* Adds a step that changes a setting from `seen` to `value`. Either may be NULL. */
void batch_write(const Mover *mover, const char *scope, const char *key, const char *seen,
                 const char *value);
