#pragma once

/* Records are small values in the store that outlast a pass and the daemon. A record has a type, a
 * namespace and a name. Only model/records.c knows how keys and values are spelled. Released
 * versions have stored that spelling, so it never changes. */

#include "facts.h"
#include "manifest.h"

/* The name of a record is its node, unless the comment gives another. */
typedef enum MrRecordType {
        MR_RECORD_RESTART, /* a user's request, with its reason */
        MR_RECORD_DISCARD, /* the same */
        MR_RECORD_RENEW,   /* the same */
        MR_RECORD_MOVE,    /* a user's request, with the machine to move to */
        MR_RECORD_HOME,    /* an MrHomeRecord */
        MR_RECORD_TRAITS,  /* what the placement of other resources must know of the node */
        MR_RECORD_FILLED,  /* the id of the cluster whose data it held, even after a discard */
        MR_RECORD_RUN,     /* when its process was last seen to start */
        MR_RECORD_COUNTS,  /* the fingerprint that its process counts as after an upgrade */
        MR_RECORD_PORT,    /* "NODE/ENDPOINT": an MrPortRecord */
        MR_RECORD_CLAIM,   /* a claim: an MrClaimRecord */
        MR_RECORD_SIGNS,   /* an authority: the key that signs */
        _MR_RECORD_TYPE_MAX,
} MrRecordType;

/* The value from an earlier pass, or NULL. It is borrowed from the facts. */
const char *mr_record_get(const MrFacts *facts, MrRecordType type, const char *ns,
                          const char *name);
/* The core stores the value before it acts on the manifests. NULL deletes the record. */
void mr_record_set(MrManifests *manifests, MrRecordType type, const char *ns, const char *name,
                   const char *value);

/* The first part of a key. For a request it is also the action in a status. */
const char *mr_record_type_name(MrRecordType type);
/* The caller frees the key. */
char *mr_record_key(MrRecordType type, const char *ns, const char *name);
/* "NS/NAME" of a key, which the caller frees. NULL if the key has another type. */
char *mr_record_id(MrRecordType type, const char *key);

/* The functions below allocate in the arena. NULL text reads as a zeroed struct. */

typedef struct MrClaimRecord {
        const char *node;
        const char *cluster_id; /* NULL: any cluster, as early versions stored it */
        bool held_data;
} MrClaimRecord;

MrClaimRecord mr_claim_record_read(MrArena *arena, const char *text);
const char *mr_claim_record_text(MrArena *arena, MrClaimRecord record);

/* Why a node is down. The state lasts until it has started. */
typedef enum MrHomeState {
        MR_HOME_NORMAL,
        MR_HOME_RESTS,    /* its machine was drained */
        MR_HOME_EMPTIED,  /* its data was discarded */
        MR_HOME_REPLACES, /* its former machine is lost */
} MrHomeState;

typedef struct MrHomeRecord {
        const char *machine; /* NULL: the only one, which is no Host */
        MrHomeState state;
} MrHomeRecord;

MrHomeRecord mr_home_record_read(MrArena *arena, const char *text);
const char *mr_home_record_text(MrArena *arena, MrHomeRecord record);

typedef struct MrPortRecord {
        int64_t standard, allocated;
} MrPortRecord;

MrPortRecord mr_port_record_read(const char *text);
const char *mr_port_record_text(MrArena *arena, MrPortRecord record);
