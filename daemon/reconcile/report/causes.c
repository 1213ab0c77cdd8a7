/* Only the operands and the platform know what a field does. So a difference causes a restart if
 * the node would get another fingerprint without it, and a change in place if that object would
 * differ. */

#include "causes.h"

#include <string.h>

#include "model/facts.h"
#include "revert.h"
#include "specs.h"
#include "str.h"
#include "words.h"

/* Each try computes the whole cluster, and the daemon does nothing else meanwhile. So all searches
 * together compute only so many nodes, at about a millisecond each. */
#define TRIES_MAX 100
#define NODES_MAX 500
/* With more restarts, too few tries are left to find a cause. */
#define RESTARTS_MAX (NODES_MAX / 4)

/* What the searches share. A search tries a field after its parent, which often gives the same
 * specs. */
typedef struct Tries {
        size_t left;
        MrTree *specs, *effects; /* of the last one */
} Tries;

typedef struct Search {
        const DesireInput *input;
        const MrTree *old;
        Plan *plan;
        Revert revert;
        MrTree *effects; /* of the new specs */
        Tries *tries;
        MrTree *nodes;   /* the set of those whose restart is explained; NULL: all objects count */
        Outcome outcome; /* unless it is OUTCOME_NONE, only the objects of these steps count */
} Search;

static Document *read_with(const Registry *registry, MrTree *take_tree, const MrTree *spec,
                           const char *extra_key) {
        Document *document = NULL;

        mr_tree_remove(mr_tree_set(take_tree, "spec", mr_tree_copy(spec)), extra_key);
        return document_read(registry, take_tree, NULL, &document, NULL) < 0 ? NULL : document;
}

/* A pool that the edit removes is known only by its spec. */
static MrTree *pool_tree(const DesireInput *input, const MrKind *kind, const char *name) {
        const MrResource *pool = mr_facts_resource(input->facts, kind->name, name),
                         *cluster = &input->document->resource;

        if (pool)
                return mr_tree_copy(pool->tree);
        _cleanup_free_ char *version = mr_strf("%s/%s", kind->group, kind->versions[0]);
        MrTree *tree = mr_tree_new_map(), *metadata = mr_tree_need_map(tree, "metadata");
        mr_tree_set_string(tree, "apiVersion", version);
        mr_tree_set_string(tree, "kind", kind->name);
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", cluster->ns);
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), kind->owner_label, cluster->name);
        return tree;
}

static char *key_of(const MrManifest *manifest) {
        return mr_strf("%s/%s/%s", manifest->kind, manifest->ns ?: "", manifest->name);
}

/* {objects: key → body, nodes: node → its fingerprint} */
static MrTree *effects_in(const MrManifests *wanted) {
        MrTree *effects = mr_tree_new_map();

        for (size_t i = 0; i < mr_manifests_size(wanted); i++) {
                _cleanup_free_ char *key = key_of(mr_manifests_at(wanted, i));
                mr_tree_set(mr_tree_need_map(effects, "objects"), key,
                            mr_tree_copy(mr_manifests_at(wanted, i)->body));
        }
        for (size_t i = 0; i < mr_manifests_nodes(wanted); i++) {
                const MrNodeWanted *node = mr_manifests_node_at(wanted, i);
                mr_tree_set_string(mr_tree_need_map(effects, "nodes"), node->node,
                                   node->fingerprint);
        }
        return effects;
}

/* NULL if these specs have no plan. `documents` has the cluster, and then its pools. */
static MrTree *effects_with(const DesireInput *input, const MrKind *kind, Document **documents,
                            size_t n) {
        _cleanup_free_ const MrResource **pools = mr_new(const MrResource *, n);
        _cleanup_(desire_freep) Desire *desire = NULL;

        for (size_t i = 0; i < n; i++) {
                if (!documents[i])
                        return NULL;
                pools[i] = &documents[i]->resource;
        }
        MrFacts *facts = facts_vary(input->facts, kind, pools[0]->name, pools + 1, n - 1);
        int r = desire_make(input->registry, input->platform, documents[0], facts, input->observed,
                            &desire, NULL);
        MrTree *effects = r < 0 ? NULL : effects_in(desire->wanted);
        desire = desire_free(desire);
        facts_vary_done(facts);
        return effects;
}

static MrTree *effects_of(const DesireInput *input, const MrTree *specs) {
        const MrKind *kind = specs_pool_kind(input->registry, input->document->resource.kind);
        const MrTree *pools = mr_tree_get(specs, "pools");
        const size_t n = 1 + mr_tree_size(pools);
        _cleanup_free_ Document **documents = mr_new(Document *, n);

        documents[0] =
                read_with(input->registry, mr_tree_copy(input->document->tree), specs, "pools");
        for (size_t i = 1; i < n; i++) {
                const MrTree *spec = mr_tree_at(pools, i - 1);
                const char *name = mr_tree_get_string(spec, "name");
                if (name)
                        documents[i] = read_with(input->registry, pool_tree(input, kind, name),
                                                 spec, "name");
        }
        MrTree *effects = effects_with(input, kind, documents, n);
        for (size_t i = 0; i < n; i++)
                document_free(documents[i]);
        return effects;
}

static const char *fingerprint_in(const MrTree *effects, const char *node) {
        return mr_tree_get_string(mr_tree_get(effects, "nodes"), node);
}

static bool has_same_objects(const Search *search, const MrTree *effects) {
        for (size_t i = 0; effects && i < plan_size(search->plan); i++) {
                const Step *step = plan_at(search->plan, i);
                if (step->outcome != search->outcome || !step->manifest)
                        continue;
                _cleanup_free_ char *key = key_of(step->manifest);
                if (!mr_tree_equal(mr_tree_get(mr_tree_get(effects, "objects"), key),
                                   mr_tree_get(mr_tree_get(search->effects, "objects"), key)))
                        return false;
        }
        return effects;
}

static void tries_done(Tries *tries) {
        mr_tree_free(tries->specs);
        mr_tree_free(tries->effects);
}

/* NULL if these specs have no plan, or no try is left. */
static const MrTree *try_specs(const Search *search, const MrTree *specs) {
        Tries *tries = search->tries;

        if (tries->specs && mr_tree_equal(tries->specs, specs))
                return tries->effects;
        if (tries->left == 0)
                return NULL;
        tries_done(tries);
        *tries = (Tries){tries->left - 1, mr_tree_copy(specs), effects_of(search->input, specs)};
        return tries->effects;
}

static bool has_same_effects(const MrTree *specs, void *userdata) {
        const Search *search = userdata;
        const MrTree *effects = try_specs(search, specs);

        if (search->outcome != OUTCOME_NONE)
                return has_same_objects(search, effects);
        for (size_t i = 0; i < mr_tree_size(search->nodes); i++)
                if (!mr_streq(fingerprint_in(effects, mr_tree_key(search->nodes, i)),
                              fingerprint_in(search->effects, mr_tree_key(search->nodes, i))))
                        return false;
        return search->nodes || mr_tree_equal(effects, search->effects);
}

/* Leaves only the causes in `specs`, and returns their words. */
static const char *narrow(Search *search, MrTree *specs) {
        const DesireInput *input = search->input;

        revert_differences(&search->revert, specs, search->old);
        return words_of_spec_change(
                plan_arena(search->plan),
                registry_operand_of(input->registry, input->document->resource.kind), search->old,
                specs);
}

/* The restarts for this change, by pool. Without its number, a node's name is that of its pool. */
static MrTree *restarts_of(const Plan *plan, const char *change) {
        MrTree *pools = mr_tree_new_map();

        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (step->verb != MR_VERB_RESTART || step->change != change)
                        continue;
                const char *end = strrchr(step->node, '-');
                _cleanup_free_ char *pool =
                        mr_strndup(step->node, end ? (size_t) (end - step->node) : 0);
                mr_tree_set(mr_tree_need_map(pools, pool), step->node, NULL);
        }
        return pools;
}

/* What a node takes without its restart is no part of that. */
static void rename_steps(const Search *search, const char *change, const char *words) {
        for (size_t i = 0; i < plan_size(search->plan); i++) {
                Step *step = plan_step(search->plan, i);
                if (step->change == change &&
                    (search->outcome == OUTCOME_NONE || step->outcome == search->outcome) &&
                    (!search->nodes ||
                     (step->node && mr_tree_get(search->nodes, step->node) &&
                      (step->outcome == OUTCOME_NONE || step->outcome == OUTCOME_ROLL))))
                        step->change = words;
        }
}

/* A fingerprint may wait for a secret or an address. */
static bool has_fingerprints(const Search *search) {
        for (size_t i = 0; i < mr_tree_size(search->nodes); i++)
                if (!fingerprint_in(search->effects, mr_tree_key(search->nodes, i)))
                        return false;
        return true;
}

/* Whether some steps for this change have the outcome, and others do not. */
static bool is_mixed(const Plan *plan, const char *change, Outcome outcome) {
        bool has[2] = {};

        for (size_t i = 0; change && i < plan_size(plan); i++)
                if (plan_at(plan, i)->change == change)
                        has[plan_at(plan, i)->outcome == outcome] = true;
        return has[0] && has[1];
}

static void narrow_in_place(Search search, const MrTree *specs, const char *change,
                            Outcome outcome) {
        if (!search.effects || !is_mixed(search.plan, change, outcome))
                return;
        _cleanup_(mr_tree_freep) MrTree *causes = mr_tree_copy(specs);

        search.outcome = outcome;
        search.revert.userdata = &search;
        const char *words = narrow(&search, causes);
        if (words)
                rename_steps(&search, change, words);
}

void causes_narrow(const DesireInput *input, const MrTree *old, const char *change, Plan *plan) {
        _cleanup_(mr_tree_freep) MrTree *pools = change ? restarts_of(plan, change) : NULL;

        size_t n_restarts = 0;

        for (size_t i = 0; i < mr_tree_size(pools); i++)
                n_restarts += mr_tree_size(mr_tree_at(pools, i));
        if (n_restarts > RESTARTS_MAX ||
            (n_restarts == 0 && !is_mixed(plan, change, OUTCOME_ALTER)))
                return;
        _cleanup_(mr_tree_freep)
                MrTree *specs = specs_of(input->registry, &input->document->resource, input->facts),
                       *effects = effects_of(input, specs);
        _cleanup_(tries_done)
                Tries tries = {NODES_MAX / (1 + mr_tree_size(mr_tree_get(effects, "nodes")))};
        Search search = {input, old, plan, {has_same_effects, &search}, effects, &tries};
        bool is_known = mr_tree_size(pools) > 0;
        search.revert.tries = TRIES_MAX;
        narrow_in_place(search, specs, change, OUTCOME_ALTER);
        narrow_in_place(search, specs, change, OUTCOME_RELOAD);
        for (size_t i = 0; i < mr_tree_size(pools); i++) {
                _cleanup_(mr_tree_freep) MrTree *causes = mr_tree_copy(specs);
                search.nodes = mr_tree_at(pools, i);
                search.revert.tries = TRIES_MAX;
                if (has_fingerprints(&search))
                        rename_steps(&search, change, narrow(&search, causes));
                else
                        is_known = false;
        }
        search.nodes = NULL;
        search.revert.tries = TRIES_MAX;
        if (is_known)
                rename_steps(&search, change, narrow(&search, specs));
}
