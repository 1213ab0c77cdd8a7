/* Decides whether a resource is being adopted, and gathers what its phases and steps depend on. */

#include "model/annotations.h"
#include "model/core-work.h"
#include "private.h"
#include "reconcile/transfer/take-over/take-over.h"
#include "sdk/environment.h"
#include "sdk/owner.h"

/* The user deletes only what millrace made. Where both operators share the resource, it is the
 * cluster itself. */
bool adoption_precedes_deletion(const MrResource *resource, const MrFacts *facts) {
        return resource->is_deleted && !resource->kind->about_kind &&
               !mr_environment(facts)->foreign && mr_adoption_phase(facts) != MR_ADOPTION_NONE;
}

static bool drops_operands(MrAdoptionPhase phase) {
        return phase == MR_ADOPTION_NONE || phase == MR_ADOPTION_PREPARING ||
               phase == MR_ADOPTION_RELEASING;
}

static bool is_adopting(const MrAdoption *work, const MrFacts *facts) {
        return !work->resource->kind->about_kind &&
               (work->is_open || resource_is_adopting(work->resource) ||
                mr_adoption_phase(facts) != MR_ADOPTION_NONE);
}

bool adoption_is_unprepared(const MrParts *parts, const MrFacts *facts) {
        return is_adopting(mr_parts_adoption(parts), facts) &&
               drops_operands(mr_adoption_phase(facts));
}

/* Takes the adoption's nodes from the observed ones, because a wrong spec may omit some. */
static void find_nodes(Adoption *adoption) {
        MrArena *arena = adoption->usual->arena;
        const char *owner = mr_owner_key(arena, adoption->resource);
        const MrNodeFact *fact;

        for (size_t i = 0;
             (fact = mr_facts_next_node(adoption->facts, adoption->resource->name, &i));) {
                MrForeignFact foreign = mr_foreign_fact(adoption->facts, fact->node);
                if (!mr_streq(fact->owner, owner))
                        continue;
                if (fact->state == MR_NODE_UNKNOWN && !adoption->unknown)
                        adoption->unknown =
                                mr_arena_strf(arena, "%s: %s", fact->node, fact->message);
                if (foreign.state == MR_FOREIGN_NONE || foreign.state == MR_FOREIGN_UNSEEN)
                        continue;
                mr_strings_add(arena, &adoption->nodes, mr_arena_strdup(arena, fact->node));
                adoption->n_taken += foreign.state == MR_FOREIGN_TAKEN;
                adoption->n_returned += foreign.state == MR_FOREIGN_RUNS && !foreign.has_own;
        }
}

static bool has_unsupervised_node(const Adoption *adoption) {
        for (size_t i = 0; i < adoption->nodes.n; i++)
                if (adoption_is_unsupervised(adoption, adoption->nodes.items[i]))
                        return true;
        return false;
}

static void run(Adoption *adoption) {
        Desire *out = adoption->out;
        MrProcedure *next = &out->procedure;

        *next = mr_procedure_read(&adoption_work.kind, adoption->resource, adoption->facts,
                                  out->parts);
        const char *node = mr_tree_get_string(next->data, DATA_NODE);
        adoption->node = node ? mr_arena_strdup(out->arena, node) : NULL;
        if (adoption->has_failed || next->foreign)
                next->activity = adoption->halted = "the adoption cannot go on";
        else
                adoption_advance(adoption);
}

bool adoption_desire(const MrResource *resource, const MrFacts *facts, bool has_failed,
                     Desire **desire) {
        if (resource->kind->about_kind ||
            (resource->is_deleted && !adoption_precedes_deletion(resource, facts)))
                return false;
        const MrAdoption *work = mr_parts_adoption((*desire)->parts);
        const char *asked = mr_pairs_get(&resource->annotations, MR_TAKE_OVER_ANNOTATION),
                   *verb = mr_pairs_get(&resource->annotations, MR_PROCEDURE_ANNOTATION),
                   *request = mr_take_over_request(asked, verb,
                                                   mr_adoption_phase(facts) != MR_ADOPTION_NONE)
                                      ?: "";
        Adoption *adoption = mr_arena_new_array((*desire)->arena, Adoption, 1);
        /* An operator that wakes up takes its Secrets back, so a restarted daemon has no keys. Only
         * the platform's steps can end that failure. */
        bool lacks_keys = has_failed && work->is_open &&
                          mr_adoption_phase(facts) > MR_ADOPTION_PREPARING &&
                          take_over_may_lack_keys(resource, facts);

        *adoption = (Adoption){resource,
                               facts,
                               .usual = *desire,
                               .work = work,
                               .request = resource->is_deleted ? MR_TAKE_OVER_UNDO : request,
                               .phase = mr_adoption_phase(facts),
                               .unknown = work->unknown,
                               .has_failed = has_failed && !lacks_keys};
        find_nodes(adoption);
        /* An offline plan shows the cluster as it will be. */
        if (!work->observed || (adoption->has_failed && !has_unsupervised_node(adoption)))
                return false;
        if (!is_adopting(work, facts) && adoption->nodes.n == 0) {
                if (mr_streq(asked, MR_TAKE_OVER_FINISH))
                        mr_strings_add((*desire)->arena, &(*desire)->answered,
                                       MR_TAKE_OVER_ANNOTATION);
                return false;
        }
        if (has_failed || drops_operands(adoption->phase)) {
                *desire = desire_new_unchanged(resource);
                (*desire)->dropped = adoption->usual;
        }
        adoption->out = *desire;
        adoption->out->adoption = adoption;
        /* After the finish, it would ask for another adoption. */
        if (adoption->phase == MR_ADOPTION_FINISHING && mr_streq(asked, MR_TAKE_OVER_START))
                mr_strings_add((*desire)->arena, &(*desire)->answered, MR_TAKE_OVER_ANNOTATION);
        run(adoption);
        return true;
}
