#pragma once

/* The data of the procedure that moves replicas. Released versions have stored the keys in
 * record.c, so they never change. */

#include "cluster.h"
#include "plugins/common/nodes/work.h"
#include "sdk/stored.h"

typedef struct MoveRecord {
        const char *topic;
        MrNumber partition;
        Ids from, to;
        SeenNumbers volumes; /* by broker; see room.h */
} MoveRecord;

typedef struct DiskMoveRecord {
        const char *topic;
        MrNumber partition, broker;
        MrNumber from, to; /* ids of volumes */
} DiskMoveRecord;

/* An option that a batch changes. NULL: it is not set on the topic. */
typedef struct OptionRecord {
        const char *key, *value, *before;
} OptionRecord;

typedef struct TopicRecord {
        const char *key;
        MR_LIST_OF(OptionRecord) options;
} TopicRecord;

/* A sample of the bytes that new replicas lack; see limits_watch(). */
typedef struct Backlog {
        MrNumber bytes, since, growth;
} Backlog;

typedef struct BatchRecord {
        MR_LIST_OF(MoveRecord) moves;
        MR_LIST_OF(DiskMoveRecord) disks; /* instead of `moves` */
        MR_LIST_OF(TopicRecord) topics;
        MR_LIST_OF(SeenTruth) rates; /* the brokers whose throttle rates are ours */
        Backlog backlog;
        bool is_seen; /* a view has shown all of these settings */
} BatchRecord;

/* What a purpose remembers while it is wanted. */
typedef struct Notes {
        const char *key; /* its name */
        /* The warnings of a scale-down or volume removal, and what they were made for. */
        const char *summary, *weakness;
        Ids targets;
        MrNumber volumes;
        /* Of a proposal: when a scale-up asked for it, or the session of its KafkaRebalance. */
        MrNumber planned;
        const char *session;
        MrNumber electing; /* when its last elections began */
        /* Of a change of factors. */
        const MrTree *lacks; /* {TOPIC: why it cannot change} */
        const char *unready; /* what keeps all moves from starting */
        MrNumber unready_since;
} Notes;

typedef struct MovesRecord {
        const char *purpose; /* of the current or last batch */
        BatchRecord batch;
        MR_LIST_OF(OptionRecord) lowered; /* by topic; see lowered.h */
        MR_LIST_OF(Notes) notes;
        MrNumber rate, first_rate; /* bytes per second */
        MrNumber rate_since;
        MrNumber moved; /* bytes of earlier batches */
} MovesRecord;

/* It borrows from `data`, which may be NULL. */
MovesRecord moves_record_read(const MrTree *data, MrArena *arena);
/* For readers outside the procedure. It is empty unless the stored procedure has this kind. */
MovesRecord moves_record_stored(const MrFacts *facts, MrArena *arena);
/* The caller frees it. */
MrTree *moves_record_tree(const MovesRecord *record);
bool moves_record_has_batch(const MovesRecord *record);
/* NULL if the batch does not change it. */
const OptionRecord *moves_record_option(const MovesRecord *record, const char *topic,
                                        const char *key);

/* Whether the current batch has a rate on the broker. Only a running broker can drop it. */
bool moves_throttle(const KafkaCluster *cluster, int64_t id);
