/* The observed claims among the facts. A namespace may have thousands, and a pass reads those of
 * one cluster. So a claim is decoded when it is first read. */

#include <string.h>

#include "claim-twin.h"
#include "claim.h"
#include "facts-private.h"
#include "internal/observed.h"
#include "relocation.h"
#include "str.h"

#define HELD_DATA "prepared"
#define LOST_DATA "lost"
#define UNMARKED "unmarked"
#define USED "used"

struct SeenClaim {
        const char *name;
        const MrTree *observed;
        MrClaimFact fact;
};

static const MrFactField identity_fields[] = {
        MR_FACT("cluster", MrIdentity, cluster, .is_vital = true),
        MR_FACT("cluster_id", MrIdentity, cluster_id, .is_vital = true),
        MR_FACT("role", MrIdentity, role, .is_vital = true),
        MR_FACT("quorum", MrIdentity, quorum, .is_vital = true),
        MR_FACT("directory_id", MrIdentity, directory_id),
        MR_FACT("node_id", MrIdentity, node_id, .is_vital = true),
        MR_FACT("user", MrIdentity, user),
        MR_FACT("group", MrIdentity, group),
        MR_FACT("aliases", MrIdentity, aliases),
        {},
};

static const MrFactField space_fields[] = {
        MR_FACT("size", MrSpace, size),
        MR_FACT("free", MrSpace, free),
        {},
};

static const char *const contents[] = {
        [MR_CONTENT_UNREAD] = "unread",
        [MR_CONTENT_EMPTY] = "empty",
        [MR_CONTENT_DATA] = "data",
        [MR_CONTENT_UNREADABLE] = "unreadable",
};

const MrFactField mr_claim_fields[] = {
        MR_FACT_NESTED("", MrClaimFact, identity, identity_fields),
        MR_FACT("uid", MrClaimFact, uid),
        MR_FACT("node", MrClaimFact, node, .is_vital = true),
        MR_FACT("directory", MrClaimFact, directory, .is_vital = true),
        MR_FACT("host", MrClaimFact, host),
        MR_FACT(HELD_DATA, MrClaimFact, held_data, .is_vital = true),
        MR_FACT(LOST_DATA, MrClaimFact, lost_data, .is_vital = true),
        MR_FACT("blank", MrClaimFact, is_blank),
        MR_FACT("unread", MrClaimFact, is_unread),
        MR_FACT("empty", MrClaimFact, is_empty),
        MR_FACT("ephemeral", MrClaimFact, ephemeral, .is_vital = true),
        MR_FACT("bypassable", MrClaimFact, may_be_bypassed),
        MR_FACT("shrinks", MrClaimFact, may_shrink),
        MR_FACT("storage_class", MrClaimFact, storage_class),
        MR_FACT("class", MrClaimFact, assigned_class),
        MR_FACT("attributes", MrClaimFact, attributes_class),
        MR_FACT("selector", MrClaimFact, selector),
        MR_FACT("source", MrClaimFact, source),
        MR_FACT("size", MrClaimFact, size, .is_vital = true),
        MR_FACT("capacity", MrClaimFact, capacity),
        MR_FACT("unbound_since", MrClaimFact, unbound_since),
        MR_FACT("growing", MrClaimFact, growing_since),
        MR_FACT("refused", MrClaimFact, is_growth_refused),
        MR_FACT(USED, MrClaimFact, used),
        MR_FACT_NESTED("space", MrClaimFact, space, space_fields),
        MR_FACT("reserve", MrClaimFact, reserve),
        MR_FACT("kept", MrClaimFact, kept, .is_vital = true),
        MR_FACT("sets_aside", MrClaimFact, sets_aside),
        MR_FACT_ENUM("content", MrClaimFact, content, contents, .unknown = MR_CONTENT_UNREADABLE),
        MR_FACT("content_message", MrClaimFact, content_message),
        MR_FACT("content_since", MrClaimFact, content_since),
        MR_FACT("reader", MrClaimFact, reader),
        MR_FACT(MR_NO_LOG_KEY, MrClaimFact, lacks_log),
        MR_FACT(MR_HANDED_OVER_KEY, MrClaimFact, handed_over),
        MR_FACT(MR_SAFE_DEFAULTS_KEY, MrClaimFact, has_safe_defaults),
        MR_FACT(MR_DEFAULTS_GENERATION_KEY, MrClaimFact, defaults_generation),
        MR_FACT(MR_CREATED_KEY, MrClaimFact, created),
        {},
};

MrIdentity mr_identity_read(const MrTree *map) {
        MrIdentity identity = {};

        mr_fact_read(identity_fields, map, &identity);
        return identity;
}

MrSpace mr_space_read(const MrTree *map) {
        MrSpace space = {};

        mr_fact_read(space_fields, map, &space);
        return space;
}

/* A platform may leave out HELD_DATA and LOST_DATA if they are false. So the map says
 * "unknown" in other ways: with UNMARKED, and with a null. */
MrClaimFact mr_claim_read(const MrTree *map) {
        MrClaimFact claim = {.is_seen = map != NULL};

        if (!map)
                return claim;
        mr_fact_read(mr_claim_fields, map, &claim);
        claim.held_data.no |=
                !mr_tree_get(map, HELD_DATA) && !mr_tree_get_bool(map, UNMARKED, false);
        claim.lost_data.no |= !mr_tree_get(map, LOST_DATA) && mr_truth_is_known(claim.held_data);
        claim.has_too_many_files = !claim.used.is_known && mr_tree_get(map, USED);
        claim.is_lent = mr_streq(claim.handed_over, MR_MARK_LENT);
        if (claim.is_lent)
                claim.handed_over = NULL;
        return claim;
}

MrTree *mr_claim_write(const MrClaimFact *claim) {
        MrTree *map = mr_fact_write(mr_claim_fields, claim, mr_tree_new_map());

        if (!mr_truth_is_known(claim->held_data))
                mr_tree_set_bool(map, UNMARKED, true);
        else if (!mr_truth_is_known(claim->lost_data))
                mr_tree_set(map, LOST_DATA, NULL);
        if (claim->has_too_many_files)
                mr_tree_set(map, USED, NULL);
        return map;
}

bool mr_claim_has_data(MrClaimFact claim) {
        return claim.held_data.yes && claim.lost_data.no;
}

bool mr_claim_may_have_data(MrClaimFact claim) {
        return claim.is_seen && !claim.held_data.no && !claim.lost_data.yes && !claim.is_blank &&
               !claim.is_empty;
}

void facts_set_claims(MrFacts *facts, const char *ns, const MrTree *claims) {
        facts->ns = mr_arena_strdup(facts->arena, ns);
        facts->claims = claims;
        facts->first_claim = mr_tree_place(claims, mr_arena_strf(facts->arena, "%s/", ns));
        facts->decoded->n = 0;
}

static SeenClaim *need_decoded(const MrFacts *facts, const char *name) {
        SeenClaims *all = facts->decoded;
        size_t at = mr_sorted_place(all->items, all->n, sizeof(SeenClaim),
                                    offsetof(SeenClaim, name), name);

        if (at == all->n || !mr_streq(all->items[at].name, name)) {
                MR_GROW(all->items, all->n, all->allocated);
                memmove(all->items + at + 1, all->items + at, (all->n++ - at) * sizeof(SeenClaim));
                all->items[at] = (SeenClaim){.name = mr_arena_strdup(facts->arena, name)};
        }
        return &all->items[at];
}

/* The observation is asked each time, because a discard removes a claim from it. */
MrClaimFact mr_claim_fact(const MrFacts *facts, const char *claim) {
        _cleanup_free_ char *key = claim ? mr_strf("%s/%s", facts->ns ?: "default", claim) : NULL;
        const MrTree *observed = key ? mr_tree_get(facts->claims, key) : NULL;

        if (!observed)
                return (MrClaimFact){};
        SeenClaim *seen = need_decoded(facts, claim);
        if (seen->observed != observed)
                *seen = (SeenClaim){seen->name, observed, mr_claim_read(observed)};
        return seen->fact;
}

const char *mr_claim_next_name(const MrFacts *facts, size_t *cursor) {
        size_t i = facts->first_claim + *cursor;
        const char *name = i < mr_tree_size(facts->claims)
                                   ? mr_below(mr_tree_key(facts->claims, i), facts->ns)
                                   : NULL;

        *cursor += name != NULL;
        return name;
}

size_t mr_claim_cursor(const MrFacts *facts, const char *name) {
        _cleanup_free_ char *key = mr_strf("%s/%s", facts->ns ? facts->ns : "default", name);

        return mr_tree_place(facts->claims, key) - facts->first_claim;
}

/* It looks at one claim in each namespace. '0' follows '/', so that key is past the namespace. */
char *facts_claim_twin(const MrFacts *facts, const char *claim, const char *cluster_id) {
        for (size_t i = 0; i < mr_tree_size(facts->claims);) {
                const char *first = mr_tree_key(facts->claims, i);
                _cleanup_free_ char *ns = mr_strndup(first, strcspn(first, "/")),
                                    *key = mr_strf("%s/%s", ns, claim), *end = mr_strf("%s0", ns);
                const MrTree *map =
                        mr_streq(ns, facts->ns) ? NULL : mr_tree_get(facts->claims, key);
                MrClaimFact other = map ? mr_claim_read(map) : (MrClaimFact){};
                if (other.node && mr_streq(other.identity.cluster_id, cluster_id))
                        return TAKE(ns);
                i = mr_tree_place(facts->claims, end);
        }
        return NULL;
}

const char *mr_claim_handed_over(const MrFacts *facts, const char *claim) {
        return mr_claim_fact(facts, claim).handed_over;
}

bool mr_claim_is_lent(const MrFacts *facts, const char *claim) {
        return mr_claim_fact(facts, claim).is_lent;
}

MrTree *mr_claim_carry_mark(MrTree *claim, const MrTree *record) {
        mr_tree_set_string(claim, MR_HANDED_OVER_KEY,
                           mr_tree_get_string(record, MR_HANDED_OVER_KEY));
        if (mr_tree_get_bool(record, MR_NO_LOG_KEY, false))
                mr_tree_set_bool(claim, MR_NO_LOG_KEY, true);
        if (mr_tree_get_bool(record, MR_SAFE_DEFAULTS_KEY, false))
                mr_tree_set_bool(claim, MR_SAFE_DEFAULTS_KEY, true);
        if (mr_tree_get(record, MR_DEFAULTS_GENERATION_KEY))
                mr_tree_set_int(claim, MR_DEFAULTS_GENERATION_KEY,
                                mr_tree_get_int(record, MR_DEFAULTS_GENERATION_KEY, 0));
        return claim;
}
