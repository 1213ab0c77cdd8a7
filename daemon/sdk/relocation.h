#pragma once

/* A relocation moves a running cluster from one daemon, the source, to another, the target. The
 * operand decides which of them may act. The core holds the steps of the other, and carries the
 * cluster's secrets in a hand-over: a Secret that only the target can decrypt. */

#include "fact-keys.h"
#include "facts.h"
#include "part.h"

/* On the source: the target's description, in base64. */
#define MR_HAND_OVER_ANNOTATION "millrace.io/hand-over"

/* The names of Secrets, after that of the cluster. */
#define MR_HAND_OVER_SECRET "-hand-over" /* the user applies it at the target */
#define MR_JOIN_KEY_SECRET "-join"       /* the target's key pair, made like a CA */
#define MR_JOIN_SECRET "-join-source"    /* MR_DESCRIPTION_KEY has the source's description */

/* A map in the status. The core reads the members below. */
#define MR_RELOCATION_KEY "relocation"
#define MR_DESCRIPTION_KEY "description"
/* True: the operand goes on as if a deleted resource still existed. */
#define MR_KEEPS_NODES_KEY "keepsNodes"
/* True: the tenants may have changed their secrets, so the hand-over is not read again. */
#define MR_HAS_TENANTS_KEY "hasTenants"

/* Begins the name of an option by which the daemons talk. */
#define MR_RELOCATION_MARK "millrace.relocation."

/* The mark of a target's claims until the finish. No CA stays with such claims. A source's mark is
 * the id of the relocation. */
#define MR_MARK_LENT "lent"

/* Each text may be NULL, and must live as long as the parts. */
typedef struct MrRelocation {
        bool is_deleted; /* set by the core; see MR_KEEPS_NODES_KEY */

        /* Why this daemon stops, restarts and removes nothing, and writes no entity. A node that is
         * not wanted still goes if it may stop. It still writes MR_RELOCATION_MARK. */
        const char *frozen;
        /* These three hold only while it is frozen. */
        bool adds_no_node, updates_no_node;
        const char *only_secrets; /* it writes only secrets with this prefix */
        /* Why its CAs stay as they are. Entities without a tenant are left alone too. */
        const char *shared;
        const char *tenants_wait; /* why they are left alone */
        bool drops_tenants;       /* a deleted one then goes, and leaves its entities */
        bool probes_peer;         /* its probes need no running node on this side */
        const char *mark;         /* each claim records it */
        const char *recipient;    /* the certificate for which a hand-over may be made */
} MrRelocation;

/* Never NULL. */
MrRelocation *mr_parts_relocation(const MrParts *parts);
/* The mark that a source's claim has recorded, or NULL. */
const char *mr_claim_handed_over(const MrFacts *facts, const char *claim);
/* Whether a claim has recorded MR_MARK_LENT. */
bool mr_claim_is_lent(const MrFacts *facts, const char *claim);
/* For a platform: adds the mark of `record`, which may be NULL, to a claim's map. Returns that. */
MrTree *mr_claim_carry_mark(MrTree *claim, const MrTree *record);
