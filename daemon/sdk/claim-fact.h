#pragma once

/* What a platform saw of one claim. Sizes are in bytes, and times in seconds since the epoch. */

#include "facts.h"
#include "space.h"

/* Whose data a claim holds; see MrVolume. */
typedef struct MrIdentity {
        const char *cluster; /* as mr_owner_short() writes it; NULL if it was read from the data */
        const char *cluster_id, *role, *quorum, *directory_id;
        MrNumber node_id;
        MrNumber user, group; /* of the files, on a volume that millrace did not make */
        const char *aliases;  /* see alias.h */
} MrIdentity;

/* What mr_parts_inspect() has found. */
typedef enum MrContent {
        MR_CONTENT_NOT_OFFERED, /* the platform does not read this claim on request */
        MR_CONTENT_UNREAD,
        MR_CONTENT_EMPTY,
        MR_CONTENT_DATA,
        MR_CONTENT_UNREADABLE,
} MrContent;

typedef struct MrClaimFact {
        bool is_seen; /* false: it does not exist, or cannot be observed. The rest is unknown */
        MrIdentity identity;
        const char *uid;       /* tells it from an earlier claim of its name */
        const char *node;      /* that uses it; NULL: none */
        const char *directory; /* its path in that node's process */
        const char *host;      /* its machine, where the platform places nodes itself */

        /* Its data. If the claim does not show these two, ask claim.h, which also has records. */
        MrTruth held_data, lost_data;
        bool is_blank;  /* it never had a disk */
        bool is_unread; /* a user made it, and its identity is still to be read */
        bool is_empty;  /* a user made it, and the reading found no data */

        /* How it is provisioned. */
        MrTruth ephemeral;
        bool may_be_bypassed; /* an ephemeral volume of its name would not use it */
        bool may_shrink;
        const char *storage_class, *assigned_class, *attributes_class;
        const MrTree *selector; /* labels of the volume */
        const char *source;     /* the volume or snapshot that it waits for */
        MrNumber size;          /* as requested */
        MrNumber capacity;      /* of a disk that it has to itself */
        MrNumber unbound_since;
        MrNumber growing_since; /* its file system grows at the node's next start */
        bool is_growth_refused;

        /* How full it is. */
        MrNumber used;
        bool has_too_many_files; /* to measure `used` */
        MrSpace space;           /* of its file system, which other claims may share */
        MrNumber reserve;        /* of that space, held back until a user frees it */

        /* Its removal; see aside.h. */
        MrTruth kept;    /* it stays when it is no longer wanted */
        bool sets_aside; /* its removal can be undone for a while */
        MrContent content;
        const char *content_message; /* what was found, or why it cannot be read */
        MrNumber content_since;      /* when the reading began */
        const char *reader;          /* the platform's own word for the state of the reading */

        /* fact-keys.h explains these. */
        bool lacks_log, has_safe_defaults, is_lent;
        const char *handed_over;
        MrNumber created;
        int defaults_generation; /* 0 for the first */
} MrClaimFact;

extern const MrFactField mr_claim_fields[];

/* A claim of the namespace. It is decoded once for these facts. */
MrClaimFact mr_claim_fact(const MrFacts *facts, const char *claim);
/* Iterates over the names of the namespace's claims. Start with *cursor 0, or with
 * mr_claim_cursor(). Returns NULL at the end. */
const char *mr_claim_next_name(const MrFacts *facts, size_t *cursor);

/* Whether the claim shows that it has data now. */
bool mr_claim_has_data(MrClaimFact claim);
/* Whether the claim is seen, and does not show that it has no data. */
bool mr_claim_may_have_data(MrClaimFact claim);

/* Convert an entry of MrObservation.claims. `map` may be NULL. The caller frees the new map. */
MrClaimFact mr_claim_read(const MrTree *map);
MrTree *mr_claim_write(const MrClaimFact *claim);
/* Reads the identity alone, of such an entry or from mr_volume_identity(). */
MrIdentity mr_identity_read(const MrTree *map);
