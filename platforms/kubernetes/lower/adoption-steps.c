/* The steps before and after the nodes move. Each function lists only what may run now, so a phase
 * takes several passes. */

#include <inttypes.h>

#include "adoption.h"
#include "aliases.h"
#include "annotation.h"
#include "owner.h"

/* An operator that restarts with a new scope answers within this time. */
#define SILENCE_SEC 120
#define PROBE_EVERY_SEC 15

static MrAdoption *work_of(const Adopting *adopting) {
        return mr_parts_adoption(adopting->lowering->parts);
}

static bool has_steps(const Adopting *adopting) {
        return work_of(adopting)->n_steps > adopting->n_other_steps;
}

static void add(const Adopting *adopting, MrVerb verb, MrManifest take_manifest,
                const char *reason) {
        mr_adoption_add_step(adopting->lowering->parts,
                             (MrAdoptionStep){adopting->phase, verb, take_manifest, reason});
}

static void add_wait(const Adopting *adopting, const char *waits) {
        mr_adoption_add_step(adopting->lowering->parts,
                             (MrAdoptionStep){adopting->phase, MR_VERB_UPDATE, .waits = waits});
}

static MrTree *map_of(const char *key, MrTree *take_value) {
        MrTree *map = mr_tree_new_map();

        mr_tree_set(map, key, take_value);
        return map;
}

static MrManifest target(const char *kind, const char *name, MrTree *take_patch) {
        return (MrManifest){.kind = kind, .name = name, .body = map_of(ADOPTION_KEY, take_patch)};
}

static MrManifest transfer(const char *kind, const char *name, MrTransfer what) {
        return (MrManifest){
                .kind = kind, .name = name, .body = map_of(MR_TRANSFER_KEY, mr_tree_new_int(what))};
}

static const char *annotation_of(const Adopting *adopting, const char *key) {
        return mr_pairs_get(&adopting->resource->annotations, key);
}

/* A NULL `value` removes it. */
static void annotate(const Adopting *adopting, const char *key, const char *value) {
        if (!mr_streq(annotation_of(adopting, key), value))
                add(adopting, MR_VERB_UPDATE,
                    target(adopting->resource->kind->name, adopting->resource->name,
                           map_of("metadata",
                                  map_of("annotations", map_of(key, mr_tree_new_string(value))))),
                    mr_arena_strf(adopting->lowering->arena, "it %s the annotation %s",
                                  value ? "gets" : "loses", key));
}

static void set_conditions(const Adopting *adopting, const char *json, const char *reason) {
        add(adopting, MR_VERB_UPDATE,
            target(adopting->resource->kind->name, adopting->resource->name,
                   map_of("status", map_of("conditions", mr_json_parse(json)))),
            reason);
}

static bool is_asked(const Adopting *adopting, const char *request) {
        return mr_streq(mr_take_over_request(annotation_of(adopting, MR_TAKE_OVER_ANNOTATION),
                                             annotation_of(adopting, MR_PROCEDURE_ANNOTATION),
                                             adopting->phase),
                        request);
}

static bool is_true(const Adopting *adopting, const char *key) {
        return mr_tree_get_bool(adopting->fact, key, false);
}

static void select_by(const Adopting *adopting, const char *set, MrPair label, const char *reason) {
        add(adopting, MR_VERB_UPDATE,
            target(MR_FOREIGN_SET_KIND, set,
                   map_of("spec",
                          map_of("selector",
                                 map_of("matchLabels",
                                        map_of(label.key, mr_tree_new_string(label.value)))))),
            reason);
}

/* Labels or deletes the surveyed objects that serve this; see sdk/take-over.h. */
static void take_objects(const Adopting *adopting, const char *serves, MrVerb verb) {
        const MrTree *objects = mr_tree_get(adopting->survey, "objects");

        MR_TREE_EACH (object, objects)
                if (mr_streq(mr_tree_get_string(object, "serves"), serves))
                        add(adopting, verb,
                            transfer(mr_tree_get_string(object, "kind"),
                                     mr_tree_get_string(object, "name"), MR_TRANSFER_TAKE),
                            verb == MR_VERB_REMOVE ? "only " MR_FOREIGN_OPERATOR " needed it"
                                                   : "it is labelled as millrace's");
}

/* --- forward */

static void keep_behaviour(const Adopting *adopting) {
        if (!annotation_of(adopting, MR_ADOPTED_IMAGES_ANNOTATION))
                annotate(adopting, MR_ADOPTED_IMAGES_ANNOTATION, adoption_images(adopting));
        if (mr_tree_find(adopting->resource->tree, MR_FOREIGN_SYNC_FIELD, false) &&
            !annotation_of(adopting, MR_FOREIGN_SYNC_ANNOTATION))
                annotate(adopting, MR_FOREIGN_SYNC_ANNOTATION, MR_FOREIGN_SYNC_VALUE);
}

/* An operator that has woken up undoes all this, so later phases repeat it. */
static void prepare(const Adopting *adopting) {
        const MrTree *sets = mr_tree_get(adopting->fact, MR_FOREIGN_SET_KIND),
                     *policies = mr_tree_get(adopting->fact, "NetworkPolicy");

        if (adopting->phase == MR_ADOPTION_PREPARING && !adoption_has_pause(adopting))
                return annotate(adopting, MR_PAUSE_ANNOTATION, "true");
        /* Without sets it runs no node, and may be gone. */
        if (!is_true(adopting, "paused") && (sets || adopting->phase == MR_ADOPTION_PREPARING))
                return add_wait(adopting,
                                MR_FOREIGN_OPERATOR "'s operator must confirm its pause with the "
                                                    "condition " MR_FOREIGN_PAUSED_CONDITION);
        keep_behaviour(adopting);
        for (size_t i = 0; i < mr_tree_size(sets); i++)
                if (!mr_tree_get_bool(mr_tree_at(sets, i), "narrow", false))
                        select_by(adopting, mr_tree_key(sets, i),
                                  (MrPair){MR_FOREIGN_POD_LABEL, MR_FOREIGN_POD_VALUE},
                                  "it must not select millrace's pods");
        /* Policies add up, so the copy admits all that ours will lack. */
        for (size_t i = 0; i < mr_tree_size(policies); i++)
                if (!mr_tree_get_bool(mr_tree_at(policies, i), "saved", false) &&
                    mr_manifests_find(adopting->lowering->out, "NetworkPolicy",
                                      adopting->lowering->ns, mr_tree_key(policies, i)))
                        add(adopting, MR_VERB_CREATE,
                            target("NetworkPolicy", mr_tree_key(policies, i), NULL),
                            "a copy keeps its rules until the adoption ends");
        if (!has_steps(adopting))
                take_objects(adopting, "cluster", MR_VERB_UPDATE);
}

static void settle(const Adopting *adopting) {
        const MrTree *deployments = mr_tree_get(adopting->fact, "Deployment");
        const char *pod = mr_tree_get_string(adopting->fact, "companion");

        for (size_t i = 0; i < mr_tree_size(deployments); i++)
                if (mr_tree_get_int(mr_tree_at(deployments, i), "replicas", 1) > 0)
                        add(adopting, MR_VERB_UPDATE,
                            target("Deployment", mr_tree_key(deployments, i),
                                   map_of("spec", map_of("replicas", mr_tree_new_int(0)))),
                            "it stops, because millrace does its work");
        if (!has_steps(adopting) && pod)
                add_wait(adopting,
                         mr_arena_strf(adopting->lowering->arena, "the pod %s still exists", pod));
        if (!has_steps(adopting))
                take_objects(adopting, "tenant", MR_VERB_UPDATE);
}

/* The other operator's settings cannot be read. But it confirms each change of a set, paused or
 * not, exactly if it runs and has the cluster in its scope. Returns why the finish waits. */
static const char *test_scope(const Adopting *adopting) {
        const MrTree *sets = mr_tree_get(adopting->fact, MR_FOREIGN_SET_KIND),
                     *set = mr_tree_at(sets, 0);
        bool is_answered = mr_tree_get_bool(set, "answered", false);
        int64_t now = mr_facts_now(adopting->lowering->facts), sent;
        MrArena *arena = adopting->lowering->arena;

        if (!set)
                return adoption_has_pause(adopting)
                               ? "without a " MR_FOREIGN_SET_KIND
                                 ", millrace cannot test the scope of " MR_FOREIGN_OPERATOR
                                 "; take the cluster out of it, then remove the "
                                 "annotation " MR_PAUSE_ANNOTATION
                               : NULL;
        if (mr_parse_int(mr_tree_get_string(set, PROBE_LABEL) ?: "", &sent) < 0 ||
            (is_answered && sent <= now - PROBE_EVERY_SEC))
                select_by(adopting, mr_tree_key(sets, 0),
                          (MrPair){PROBE_LABEL, mr_arena_strf(arena, "%" PRId64, now)},
                          "the change tests whether " MR_FOREIGN_OPERATOR
                          " still sees the cluster");
        else if (!is_answered && sent <= now - SILENCE_SEC)
                return NULL;
        return mr_arena_strf(arena,
                             MR_FOREIGN_OPERATOR
                             " must ignore the cluster for %d seconds; take the cluster out of its "
                             "namespaces or its selector, or remove its operator",
                             SILENCE_SEC);
}

static void await_finish(const Adopting *adopting) {
        const MrTree *problems = mr_tree_get(adopting->survey, "problems")
                                         ?: mr_tree_get(adopting->survey, "adoption_problems");

        /* An operator that is gone confirms nothing, and the finish tests for its silence. */
        if (adoption_has_pause(adopting) &&
            (is_true(adopting, "paused") || !is_asked(adopting, MR_TAKE_OVER_FINISH)))
                prepare(adopting);
        if (!is_asked(adopting, MR_TAKE_OVER_FINISH))
                return;
        const char *waits = mr_tree_string(mr_tree_at(problems, 0)) ?: test_scope(adopting);
        if (waits)
                work_of(adopting)->finish_waits = waits;
}

/* --- both ends */

/* `all` maps names to their kinds, unless `kind` is given. */
static void remove_all(const Adopting *adopting, const MrTree *all, const char *kind) {
        for (size_t i = 0; i < mr_tree_size(all); i++)
                add(adopting, MR_VERB_REMOVE,
                    target(kind ?: mr_tree_string(mr_tree_at(all, i)), mr_tree_key(all, i), NULL),
                    "the adoption ends");
}

static void finish(const Adopting *adopting) {
        remove_all(adopting, mr_tree_get(adopting->fact, MR_FOREIGN_SET_KIND), MR_FOREIGN_SET_KIND);
        remove_all(adopting, mr_tree_get(adopting->fact, "Deployment"), "Deployment");
        take_objects(adopting, "cluster", MR_VERB_UPDATE);
        take_objects(adopting, "operator", MR_VERB_REMOVE);
        remove_all(adopting, mr_tree_get(adopting->fact, "copies"), NULL);
        annotate(adopting, MR_REVERSIBLE_ANNOTATION, adopting->resource->uid);
        if (has_steps(adopting) || !adoption_has_pause(adopting))
                return;
        /* The core goes on from that status, and would take the cluster for a new one. */
        set_conditions(
                adopting,
                "[{\"type\": \"Reconciling\", \"status\": \"True\", \"reason\": \"Updating\"}]",
                "its status is millrace's from now on");
        annotate(adopting, MR_PAUSE_ANNOTATION, NULL);
}

/* Without its pause, the other operator restores all the rest. */
static void release(const Adopting *adopting) {
        const char *owner = mr_owner_key(adopting->lowering->arena, adopting->resource);
        const MrManifests *observed = work_of(adopting)->observed;
        const MrManifest *found;

        for (size_t i = 0; observed && (found = mr_manifests_at(observed, i)); i++) {
                if ((found->is_way || found->rank == RANK_CLAIM) && mr_streq(found->owner, owner) &&
                    !mr_tree_get(mr_tree_find(found->body, "metadata.annotations", false),
                                 ALIAS_OF_ANNOTATION))
                        add(adopting, MR_VERB_UPDATE,
                            transfer(found->kind, found->name, MR_TRANSFER_RETURN),
                            "it goes back to " MR_FOREIGN_OPERATOR);
        }
        annotate(adopting, MR_ADOPTED_IMAGES_ANNOTATION, NULL);
        if (!has_steps(adopting))
                annotate(adopting, MR_PAUSE_ANNOTATION, NULL);
        if (!has_steps(adopting))
                remove_all(adopting, mr_tree_get(adopting->fact, "copies"), NULL);
}

static const char *why_no_way_back(const Adopting *adopting) {
        const MrTree *nodes = mr_tree_get(adopting->fact, "nodes");
        bool is_known = adopting->fact && !mr_tree_get(adopting->fact, "unknown");

        for (size_t i = 0; is_known && i < mr_tree_size(nodes); i++)
                if (mr_tree_get_bool(mr_tree_at(nodes, i), "stranded", false))
                        return mr_arena_strf(adopting->lowering->arena,
                                             "the " MR_FOREIGN_SET_KIND
                                             " of %s is gone; go on with " MR_TAKE_OVER_ANNOTATION
                                             "=" MR_TAKE_OVER_START ", or remove the "
                                             "annotation " MR_PAUSE_ANNOTATION
                                             " to let " MR_FOREIGN_OPERATOR
                                             " restart all nodes at once",
                                             mr_tree_key(nodes, i));
        if (!is_asked(adopting, MR_TAKE_OVER_UNDO) || adopting->phase >= MR_ADOPTION_RETURNING)
                return NULL;
        if (!is_known || !is_true(adopting, "undone"))
                return BEING_READ;
        if (is_true(adopting, "paused") || !adoption_has_pause(adopting))
                return NULL;
        return MR_FOREIGN_OPERATOR "'s operator has not confirmed its pause since the request; it "
                                   "must run, and have this cluster in its scope";
}

void adoption_check_way_back(const Adopting *adopting) {
        const char *why = why_no_way_back(adopting);

        if (why && adopting->phase != MR_ADOPTION_FINISHING)
                mr_adoption_add_step(
                        adopting->lowering->parts,
                        (MrAdoptionStep){MR_ADOPTION_RETURNING, MR_VERB_UPDATE, .waits = why});
}

void adoption_add_steps(const Adopting *adopting) {
        if (is_true(adopting, "outdated") && adopting->phase != MR_ADOPTION_NONE &&
            adopting->phase != MR_ADOPTION_FINISHING && adopting->phase < MR_ADOPTION_RETURNING)
                set_conditions(adopting, "[]", MR_FOREIGN_OPERATOR " must confirm its pause again");
        switch (adopting->phase) {
        case MR_ADOPTION_PREPARING:
        case MR_ADOPTION_MOVING:
                return prepare(adopting);
        case MR_ADOPTION_SETTLING:
                return settle(adopting);
        case MR_ADOPTION_ADOPTED:
                return await_finish(adopting);
        case MR_ADOPTION_FINISHING:
                return finish(adopting);
        case MR_ADOPTION_RELEASING:
                return release(adopting);
        default:
                return;
        }
}
