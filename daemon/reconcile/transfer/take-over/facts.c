/* Reads what is known about a foreign cluster. */

#include "model/annotations.h"
#include "private.h"
#include "sdk/adoption.h"
#include "sdk/environment.h"

static char *key_of(const MrResource *resource) {
        return mr_resource_key(resource->kind->name, resource->ns, resource->name);
}

static const MrTree *entry_of(const MrResource *resource, const MrFacts *facts) {
        const MrTree *all = mr_environment(facts)->foreign;
        _cleanup_free_ char *key = all ? key_of(resource) : NULL;

        return key ? mr_tree_get(all, key) : NULL;
}

static MrStrings strings_of(const MrTree *list, MrArena *arena) {
        MrStrings strings = {};

        for (size_t i = 0; i < mr_tree_size(list); i++)
                mr_strings_add(arena, &strings, mr_tree_string(mr_tree_at(list, i)));
        return strings;
}

ForeignFact foreign_fact(const MrResource *resource, const MrFacts *facts, MrArena *arena) {
        const MrTree *entry = entry_of(resource, facts), *survey = mr_tree_get(entry, "survey"),
                     *objects = mr_tree_get(survey, "objects");
        ForeignFact fact = {
                .pods = strings_of(mr_tree_get(entry, "pods"), arena),
                .is_surveyed = survey,
                .objects = mr_arena_new_array(arena, ForeignObject, mr_tree_size(objects)),
                .n_objects = mr_tree_size(objects),
                .set = mr_tree_get_string(survey, "set"),
                .problems = strings_of(mr_tree_get(survey, "problems"), arena),
        };

        for (size_t i = 0; i < fact.n_objects; i++) {
                const MrTree *object = mr_tree_at(objects, i);
                fact.objects[i] = (ForeignObject){mr_tree_get_string(object, "kind"),
                                                  mr_tree_get_string(object, "name"),
                                                  mr_tree_get_bool(object, "last", false)};
        }
        return fact;
}

const char *transfer_own_node(const MrResource *resource, const MrFacts *facts) {
        _cleanup_free_ char *key = key_of(resource);
        const MrNodeFact *node;

        for (size_t i = 0; (node = mr_facts_next_node(facts, resource->name, &i));)
                if (node->state != MR_NODE_ABSENT && mr_streq(node->owner, key))
                        return node->node;
        return NULL;
}

/* A backup may bring the annotation back, but not the uid. */
bool transfer_is_reversible(const MrResource *resource) {
        return resource->uid &&
               mr_streq(mr_pairs_get(&resource->annotations, MR_REVERSIBLE_ANNOTATION),
                        resource->uid);
}

bool transfer_is_possible(const MrResource *resource, const MrFacts *facts) {
        return mr_foreign_may_run(resource->kind) && mr_environment(facts)->foreign &&
               !resource_is_adopting(resource) && mr_adoption_phase(facts) == MR_ADOPTION_NONE;
}

bool take_over_is_foreign(const MrResource *resource, const MrFacts *facts) {
        return transfer_is_possible(resource, facts) &&
               (mr_pairs_get(&resource->annotations, MR_FOREIGN_ANNOTATION) ||
                entry_of(resource, facts));
}

bool take_over_asks_operands(const MrResource *resource, const MrFacts *facts) {
        return !take_over_is_foreign(resource, facts) ||
               (mr_tree_get(entry_of(resource, facts), "survey") &&
                !transfer_own_node(resource, facts));
}

bool take_over_has_secret(const MrResource *resource, const MrFacts *facts, const char *name) {
        if (!entry_of(resource, facts))
                return false;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        ForeignFact fact = foreign_fact(resource, facts, arena);

        for (size_t i = 0; i < fact.n_objects; i++)
                if (mr_streq(fact.objects[i].kind, MR_SECRET_COPY) &&
                    mr_streq(fact.objects[i].name, name))
                        return true;
        return false;
}

bool take_over_may_lack_keys(const MrResource *resource, const MrFacts *facts) {
        const MrTree *entry = entry_of(resource, facts), *survey = mr_tree_get(entry, "survey"),
                     *objects = mr_tree_get(survey, "objects");

        for (size_t i = 0; i < mr_tree_size(objects); i++)
                if (mr_streq(mr_tree_get_string(mr_tree_at(objects, i), "kind"), MR_SECRET_COPY) &&
                    mr_streq(mr_tree_get_string(mr_tree_at(objects, i), "serves"), "cluster"))
                        return true;
        return entry && !survey;
}
