#pragma once

/* Only what the disk shows to be empty is deleted unasked. A platform either sets other data aside
 * when it removes a claim, or it reads the claim first. MrClaimFact says which. */

#include "part.h"

/* Asks the platform to read a claim that no process uses, with the settings of a wanted node. Ask
 * until the claim is gone. The strings are copied. */
void mr_parts_inspect(MrParts *parts, const char *claim, const char *like_node);
/* Claim → node. */
const MrPairs *mr_parts_inspections(const MrParts *parts);

/* The operand's decision on a claim that it no longer wants. */
typedef struct MrClaimVerdict {
        bool is_given;     /* false: the claim goes with its node */
        const char *waits; /* why it must stay; NULL: it may be deleted */
} MrClaimVerdict;

/* `waits` must outlive the parts. It may be the result of mr_approval_wait(). */
void mr_parts_judge_claim(MrParts *parts, const char *claim, const char *waits);
/* `parts` may be NULL. */
MrClaimVerdict mr_parts_claim_verdict(const MrParts *parts, const char *claim);

/* A host fact: the list of the data that is set aside. Each map has id, name, ns, claim, cluster,
 * role, identity, since, until and path, and may have used, device and host. With `with_cluster` it
 * went with its deleted cluster, whose claims all have this id. */
#define MR_ASIDE_FACT "aside"
/* A host fact: true if the list may lack some. */
#define MR_ASIDE_UNKNOWN_FACT "aside_unknown"
/* The kind of a manifest whose body is such a map. Creating it restores the claim, and removing it
 * purges the data. */
#define MR_ASIDE_KIND "SetAside"

/* Members that the core adds to the body of a claim that it removes: true to set nothing aside, and
 * the id for the claims of a deleted cluster, which is "c" and seven hexadecimal digits. */
#define MR_REMOVAL_PURGE "purge"
#define MR_REMOVAL_GROUP "group"
