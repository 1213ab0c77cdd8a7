#include "entities.h"

#include <string.h>

#include "interim.h"
#include "renewal.h"
#include "str.h"

#define RANK_ENTITY 50

static void lower_entity(const char *ns, const MrEntity *entity, MrManifests *wanted,
                         MrManifests *found) {
        _cleanup_(mr_buf_wipe) MrBuf payload = {};
        MrManifest manifest = {
                .carrier = entity->is_resource ? MR_CARRIER_RESOURCE : MR_CARRIER_SYSTEM,
                .kind = entity->kind,
                .ns = ns,
                .name = entity->name,
                .rank = RANK_ENTITY,
                .probe = entity->probe,
                .is_of_procedure = entity->is_of_procedure,
                .keep = entity->probe,
                .is_retired = !entity->wanted,
        };

        if (entity->found) {
                manifest.body = mr_tree_copy(entity->found);
                if (!entity->wanted || entity->reloads ||
                    !mr_tree_equal(entity->found, entity->wanted))
                        mr_tree_set_string(manifest.body, "reissue", entity->reason);
                mr_manifests_add(found, manifest);
        }
        if (!entity->wanted)
                return;
        if (entity->secrets) {
                mr_json_write(entity->secrets, 0, &payload);
                manifest.payload = mr_buf_text(&payload);
                manifest.is_secret = true;
        }
        manifest.body = mr_tree_copy(entity->wanted);
        mr_tree_set_string(manifest.body, ENTITY_RELOADS, entity->reloads);
        manifest.pending = entity->pending;
        mr_manifests_add(wanted, manifest);
}

static bool is_accepted(const MrFacts *facts, const MrEntity *entity) {
        const MrTree *accepted = mr_tree_get(mr_facts_view(facts, entity->probe), VIEW_ACCEPTED);
        const MrTree *body = mr_tree_get(mr_tree_get(accepted, entity->kind), entity->name);

        if (entity->reloads)
                return mr_streq(mr_tree_get_string(body, ENTITY_RELOADS), entity->reloads);
        return body && mr_tree_equal(body, entity->wanted);
}

/* The first node that does not run with its current files, or NULL. */
static const char *outdated_node(const MrFacts *facts, const MrManifests *wanted, bool must_run) {
        for (size_t i = 0; i < mr_manifests_nodes(wanted); i++) {
                const MrNodeWanted *node = mr_manifests_node_at(wanted, i);
                const MrNodeFact *fact = mr_facts_node(facts, node->node);
                if (fact && fact->fingerprint ? !mr_streq(fact->fingerprint, node->fingerprint)
                                              : !must_run)
                        return node->node;
        }
        return NULL;
}

/* The body that is wanted now, or NULL if the entity has only one. The caller frees it. */
static MrTree *choose_body(const MrFacts *facts, const MrManifests *wanted,
                           const MrEntity *entity) {
        const MrTree *interim = mr_tree_get(entity->wanted, MR_ENTITY_INTERIM);

        if (!interim)
                return NULL;
        MrTree *body = mr_tree_copy(outdated_node(facts, wanted, false) ? interim : entity->wanted);
        mr_tree_remove(body, MR_ENTITY_INTERIM);
        return body;
}

void entities_lower(const Loading *loading, MrManifests *wanted, MrManifests *found) {
        PART_EACH (part, loading->parts, MR_PART_ENTITY) {
                MrEntity entity = part->entity;
                if (entity.reloads ? !renewal_needs_reload(loading, entity.reloads)
                                   : entity.is_unknown)
                        continue;
                _cleanup_(mr_tree_freep) MrTree *body =
                        choose_body(loading->facts, wanted, &entity);
                entity.wanted = body ? body : entity.wanted;
                if (entity.reloads)
                        entity.reason = mr_arena_strf(loading->arena, "%s must be reloaded",
                                                      entity.reloads);
                if (entity.probe && is_accepted(loading->facts, &entity))
                        entity.pending = "it was accepted, but is not in effect on all nodes yet";
                const char *late = mr_tree_get(entity.wanted, MR_ENTITY_NEEDS_FILES)
                                           ? outdated_node(loading->facts, wanted, true)
                                           : NULL;
                if (late)
                        entity.pending = mr_arena_strf(
                                loading->arena, "%s first restarts with the files that it names",
                                late);
                lower_entity(loading->ns, &entity, wanted, found);
        }
}

static MrTree *with_secrets(const MrManifest *wanted) {
        _cleanup_(mr_tree_freep) MrTree *secrets = NULL;
        MrTree *body = mr_tree_copy(wanted->body);

        if (!wanted->payload ||
            mr_json_read(wanted->payload, strlen(wanted->payload), NULL, &secrets, NULL) < 0)
                return body;
        return mr_tree_merge_patch(body, secrets);
}

MrTree *entities_change(const MrManifest *manifest, const MrManifests *wanted,
                        const MrManifests *found) {
        const MrManifest *from = mr_manifests_find(found, manifest->kind, manifest->ns,
                                                   manifest->name),
                         *to = mr_manifests_find(wanted, manifest->kind, manifest->ns,
                                                 manifest->name);
        MrTree *change = mr_tree_new_map();

        mr_tree_set_string(change, "kind", manifest->kind);
        mr_tree_set_string(change, "name", manifest->name);
        if (from)
                mr_tree_remove(mr_tree_set(change, "found", mr_tree_copy(from->body)), "reissue");
        if (to)
                mr_tree_set(change, "wanted", with_secrets(to));
        return change;
}
