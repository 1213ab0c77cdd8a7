#pragma once

/* A cluster may limit what the tenants of another namespace, a team, do in it. Its operand has the
 * rules. The core gives that operand what no single tenant sees: all entities, and the writes that
 * other tenants have planned. */

#include "operand.h"

/* A key in the body of an entity: how much of a budget it uses. The default is 1. */
#define MR_ENTITY_SIZE "partitions"
/* A field of a cluster's status: {NAMESPACE: {usage: {NAME: number}, limits: {NAME: number}}}. */
#define MR_TEAMS_KEY "teams"
/* A key in the description of a cluster: {superUsers: {PRINCIPAL: true}, allowsEveryone,
 * lacksAuthorizer}. Each holds for at least one node. It is absent if no node's options are known.
 */
#define MR_PRIVILEGED_KEY "privileged"
/* For a cluster, mr_facts_stored() has the last result of `survey`. */
#define MR_SURVEY_FACT "team-survey"
/* Likewise {NAMESPACE: number}: the tenants that it has had, and that its spec does not accept. */
#define MR_UNACCEPTED_FACT "unaccepted-tenants"
/* For a tenant of the standalone cluster, mr_facts_remembered() has why it may gain nothing there.
 */
#define MR_UNNAMED_FACT "unnamed-namespace"
/* The reason of a tenant's refusal, and of the cluster's approval. */
#define MR_REASON_TEAM_RULE "TeamRule"
/* The reason of a warning about what exists, and would be refused if it were new. */
#define MR_REASON_BEYOND_RULE "BeyondTeamRule"
/* The reasons of two more approvals of the cluster, which it does not wait for. */
#define MR_REASON_FORMER_TEAM "FormerTeam"
#define MR_REASON_EXISTING_PASSWORD "ExistingPassword"
/* A key in the options of MrShared: a set of further kinds that each sweep lists. */
#define MR_SHARED_KINDS "kinds"

typedef struct MrListed {
        const char *name;
        const char *ns;   /* of the tenant that manages or has recorded it, or NULL */
        int64_t size;     /* with what is reserved; 0: it neither exists nor is planned */
        const char *json; /* its body, for a survey; may be NULL */
        bool is_unknown;  /* it has not been read, or the cluster is writing it */
} MrListed;

/* All entities of a system. */
typedef struct MrListing {
        const void *source;
        bool (*is_complete)(const void *source, const char *kind);
        /* Iterates in order over those whose names begin with that of `prefix`. Start with
         * *cursor 0. */
        bool (*next)(const void *source, MrEntityName prefix, size_t *cursor, MrListed *ret);
        const MrTree *options; /* see MrShared; may be NULL */
} MrListing;

/* NULL if the pass has no system. */
const MrListing *mr_facts_listing(const MrFacts *facts);
void facts_set_listing(MrFacts *facts, MrListing listing);

/* Further results of a pass. */
typedef struct MrShared {
        /* Of a tenant: the size that its first entity will have. It counts from now on. */
        int64_t reserved;
        /* Of a cluster with rules: a map with the options that they depend on. */
        const MrTree *options;
        /* Likewise {NAMESPACE: text}, for team-config.h. NULL: the rules are unreadable. */
        const MrTree *summaries;
        /* Of any cluster: who needs no ACL; see MR_PRIVILEGED_KEY. May be NULL. */
        const MrTree *privileged;
} MrShared;

MrShared *mr_parts_shared(MrParts *parts);

/* What a tenant may own in its cluster. Each mask has a bit for each item of `owned`. */
typedef struct MrOwnership {
        MrOwned owned;
        bool is_of_team;
        uint8_t only_read; /* it does not manage these */
        uint8_t unmanaged; /* it has not managed these yet, so every other owner comes first */
        uint8_t recorded; /* its status has these, so they count as its own even while it is passive
                           */
} MrOwnership;

typedef struct MrSharingOps {
        /* Adds the rules to a decoded spec, once for all passes. Faults become warnings, as
         * mr_decode() makes them, because they must not stop the cluster. */
        void (*decode)(const MrResource *resource, void *spec, MrArena *arena, MrTree *warnings);
        /* Replaces the answer of `owns`, if the tenant is of a team or no longer accepted. */
        void (*limit)(const MrResource *cluster, const MrResource *tenant, MrArena *arena,
                      MrOwnership *ownership);
        /* A new map, or NULL while the listing is incomplete. Under "excess" it has
         * {NAMESPACE: {changes, loss}}: the writes that take away what a team has beyond its rules.
         * The cluster makes them after an approval, so no tenant can hold them up. */
        MrTree *(*survey)(const MrResource *cluster, const MrListing *listing);
        /* Whether rules limit the namespace. */
        bool (*is_team)(const MrResource *cluster, const char *ns);
        /* Whether they keep the namespace from the data entity of that name. */
        bool (*is_foreign)(const MrResource *cluster, const char *ns, const char *name);
        /* Adds "KIND/NAME" to a set for each entity that a refused tenant could own. That has no
         * decoded spec or annotations. `cluster` may be NULL. */
        void (*could_own)(const MrResource *cluster, const MrResource *tenant, MrTree *names);
        /* Whether it has rules, also unreadable ones. */
        bool (*has_teams)(const MrResource *cluster);
        /* Whether the status shows that some cluster has served the tenant. */
        bool (*was_served)(const MrResource *tenant);
        /* Refuses a write that newly lets clients past a login or the rules. Unlike `admit`, it
         * passes what the stored resource has already. `stored` is NULL for a new one. */
        int (*admit_change)(const MrResource *resource, const MrResource *stored, MrError *err);
} MrSharingOps;

/* Whether a resource has no say in the data of that name. `cluster` may be NULL. */
static inline bool is_foreign_data(const MrOperandOps *ops, const MrResource *cluster,
                                   const MrResource *resource, const char *name) {
        return cluster && ops->sharing && ops->sharing->is_foreign(cluster, resource->ns, name);
}

/* `cluster` may be NULL. */
static inline MrOwnership tenant_ownership(const MrOperandOps *ops, const MrResource *cluster,
                                           const MrResource *tenant, MrArena *arena) {
        MrOwnership ownership = {};

        ops->tenants->owns(tenant, arena, &ownership.owned);
        if (cluster && ops->sharing)
                ops->sharing->limit(cluster, tenant, arena, &ownership);
        return ownership;
}
