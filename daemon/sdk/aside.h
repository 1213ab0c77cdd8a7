#pragma once

/* Only what the disk shows to be empty is deleted unasked. A platform either sets other data aside
 * when it removes a claim, or it reads the claim first. MrClaimFact says which. */

#include "claim-fact.h"
#include "part.h"

/* Asks the platform to read a claim that no process uses, with the settings of a wanted node. Ask
 * until the claim is gone. The strings are copied. */
void mr_parts_inspect(MrParts *parts, const char *claim, const char *like_node);
/* Claim → node. */
const MrPairs *mr_parts_inspections(const MrParts *parts);

/* An entry of MrEnvironment.aside. The API shows its map, which also has name, ns, cluster, role
 * and path, and may have used, device and host. */
typedef struct MrSetAside {
        MrIdentity identity;
        const char *id;
        const char *claim;
        bool with_cluster; /* it went with its deleted cluster, whose claims all have this id */
        MrNumber since;
        MrNumber until;
} MrSetAside;

MrSetAside mr_aside_read(const MrTree *map);

/* The kind of a manifest whose body is such a map. Creating it restores the claim, and removing it
 * purges the data. */
#define MR_ASIDE_KIND "SetAside"

/* Members that the core adds to the body of a claim that it removes: true to set nothing aside, and
 * the id for the claims of a deleted cluster, which is "c" and seven hexadecimal digits. */
#define MR_REMOVAL_PURGE "purge"
#define MR_REMOVAL_GROUP "group"
/* True for the objects of a node that leaves its machine, if its data may be lost. The platform
 * must not report its claims again, also if their disk is silent or missing now. */
#define MR_REMOVAL_ABANDON "abandon"
