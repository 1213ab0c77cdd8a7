#include "omissions.h"

#include "claim.h"
#include "internal/node-parts.h"
#include "internal/observed.h"
#include "model/platform-name.h"

void omissions_add(const MrFactField *fields, const void *fact, MrArena *arena, MrStrings *keys) {
        _cleanup_(mr_tree_freep) MrTree *known = mr_fact_write(fields, fact, mr_tree_new_map());

        for (const MrFactField *field = fields; field->key; field++)
                if (field->type == MR_FACT_STRUCT)
                        omissions_add(field->fields, (const char *) fact + field->offset, arena,
                                      keys);
                else if (field->is_vital && !mr_tree_get(known, field->key))
                        mr_strings_add(arena, keys, field->key);
}

static const char *text_of(MrStrings keys, const char *noun, const char *name, MrArena *arena) {
        const char *list = NULL;

        for (size_t i = 0; i < keys.n; i++)
                list = list ? mr_arena_strf(arena, "%s, %s", list, keys.items[i]) : keys.items[i];
        return list ? mr_arena_strf(arena, "%s of the %s %s", list, noun, name) : NULL;
}

static const char *of_claim(const MrVolume *volume, const MrFacts *facts, MrArena *arena) {
        MrClaimFact claim = mr_claim_fact(facts, volume->claim);
        MrIdentity *identity = &claim.identity;
        MrStrings keys = {};

        if (!claim.is_seen)
                return mr_arena_strf(arena, "the claim %s", volume->claim);
        /* A platform cannot report what the operand has not given it. */
        identity->cluster_id = volume->cluster_id ? identity->cluster_id : "none";
        identity->quorum = volume->quorum ? identity->quorum : "none";
        omissions_add(mr_claim_fields, &claim, arena, &keys);
        return text_of(keys, "claim", volume->claim, arena);
}

static const char *of_node(const char *name, const MrParts *parts, const MrFacts *facts,
                           MrArena *arena) {
        const MrObservedNode *node = mr_observed_node(facts, name);
        MrStrings keys = {};

        if (node->fact.state != MR_NODE_RUNNING)
                return NULL;
        omissions_add(mr_node_fields, node, arena, &keys);
        const char *text = text_of(keys, "node", name, arena);
        NODE_PART_EACH (part, parts, MR_PART_VOLUME, name)
                if (part->volume.marker && !part->volume.is_ephemeral)
                        text = text ?: of_claim(&part->volume, facts, arena);
        return text;
}

const char *omissions_find(const MrParts *parts, const MrFacts *facts, MrArena *arena) {
        const char *text = NULL;

        PART_EACH (part, parts, MR_PART_WORKLOAD)
                text = text ?: of_node(part->workload.node, parts, facts, arena);
        return text;
}

void omissions_warn(const MrParts *parts, const MrFacts *facts, MrManifests *wanted) {
        const char *platform = mr_facts_platform(facts),
                   *omitted = platform_is_ours(platform)
                                      ? NULL
                                      : omissions_find(parts, facts, mr_manifests_arena(wanted));

        if (omitted)
                mr_manifests_warn(wanted, "PlatformOmitsFact",
                                  "the platform %s does not report %s, so a safeguard is off; tell "
                                  "its author, and see Facts in /usr/share/millrace-sdk/README.md",
                                  platform, omitted);
}
