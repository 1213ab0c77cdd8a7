/* The correction of a spec that could never run. The old spec gets as much of the edit as it needs
 * to be valid, so the rest of the edit is compared as usual. */

#include "model/unfilled.h"
#include "private.h"
#include "reconcile/report/revert.h"
#include "str.h"

#define TRIES_MAX 200

/* A template may fill a placeholder, kubectl reads a repeated key, and another operator runs older
 * releases. A duplicate has no path either. */
bool mend_may_have_run(const MrTree *tree, const char *path) {
        return !*path || mr_matches(path, "apiVersion|spec(\\.[a-z]+)?\\.version") ||
               document_has_placeholder(mr_tree_find(tree, path, false));
}

typedef struct Mending {
        World *world;
        Item *item;
        Item *cluster;        /* its old files must have a plan; may be NULL */
        const MrTree *errors; /* those of the reader; may be NULL */
} Mending;

/* If the edit removes the flawed key, a new key beside it is a part of the correction. */
static bool keeps_correction(const Mending *mending, const MrTree *tree) {
        const MrTree *next = mending->item->next->tree;

        for (size_t i = 0; i < mr_tree_size(mending->errors); i++) {
                const char *path = mr_tree_get_string(mr_tree_at(mending->errors, i), "path");
                if (!mr_tree_find(next, path, false) &&
                    !mr_tree_equal(mr_tree_find(tree, path, true),
                                   mr_tree_find(next, path, true)) &&
                    mr_tree_find(next, path, true) != mr_tree_get(next, "spec"))
                        return false;
        }
        return true;
}

static bool has_plan(const Mending *mending) {
        _cleanup_(paper_pass_done) Pass pass = {mending->world, mending->cluster, .is_old = true};

        paper_pass_run(&pass);
        return pass.plan;
}

static bool take_as_old(const MrTree *tree, void *userdata) {
        const Mending *mending = userdata;
        const Registry *registry = mending->world->args->registry;
        _cleanup_(document_freep) Document *document = NULL;
        Item *item = mending->item;
        Document *last = item->old;

        if (!keeps_correction(mending, tree) ||
            document_read(registry, mr_tree_copy(tree), item->next->source, &document, NULL) < 0 ||
            document_admit(registry, document, NULL) < 0)
                return false;
        item->old = document;
        if (mending->cluster && !has_plan(mending)) {
                item->old = last;
                return false;
        }
        document_free(item->mended);
        item->mended = TAKE(document);
        return true;
}

static void mend(Mending *mending, const MrTree *flawed) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_copy(mending->item->next->tree);

        mending->item->old = mending->item->next;
        revert_differences(&(Revert){take_as_old, mending, TRIES_MAX}, tree, flawed);
}

bool mend_could_not_run(const MrTree *flawed) {
        const MrTree *one = mr_tree_at(flawed, 0), *errors = mr_tree_get(one, "errors");

        for (size_t i = 0; i < mr_tree_size(errors); i++)
                if (mend_may_have_run(mr_tree_get(one, "tree"),
                                      mr_tree_get_string(mr_tree_at(errors, i), "path")))
                        return false;
        return mr_tree_size(flawed) == 1;
}

void mend_documents(World *world, const BeforeInput *input) {
        for (Item *item = world->items; item < world->items + world->n; item++) {
                const MrTree *flawed = mr_tree_get(input->old_flaws, item->key),
                             *one = mr_tree_at(flawed, 0);
                if (item->old || mr_tree_get(input->flaws, item->key) ||
                    !mend_could_not_run(flawed) || item->any->kind->is_data)
                        continue;
                item->corrected = mr_tree_get_string(mr_tree_find(one, "errors[0]", false), "text");
                mend(&(Mending){world, item, .errors = mr_tree_get(one, "errors")},
                     mr_tree_get(one, "tree"));
        }
}

/* The correction may also be in a pool, a ConfigMap or a Secret. */
static bool is_part_of(const Item *item, const Item *cluster) {
        if (item->any->kind->is_data)
                return item->next && mr_streq(item->any->ns, cluster->any->ns) && !item->mended;
        return item->home.cluster == cluster && !item->any->kind->about_kind &&
               !item->any->kind->is_task && item->next && !item->corrected;
}

bool mend_cluster(World *world, Item *cluster) {
        const char *error = mr_tree_get_string(cluster->baseline, "error");

        if (!error || !is_part_of(cluster, cluster) || mr_tree_get(world->partial, cluster->key) ||
            mend_may_have_run(cluster->old->tree, cluster->flaw))
                return false;
        _cleanup_free_ Document **olds = mr_new(Document *, world->n);
        for (size_t i = 0; i < world->n; i++) {
                olds[i] = world->items[i].old;
                if (is_part_of(&world->items[i], cluster))
                        world->items[i].old = world->items[i].next;
        }
        Mending mending = {world, .cluster = cluster};
        const bool is_corrected = has_plan(&mending);
        for (size_t i = 0; i < world->n; i++) {
                Item *item = mending.item = &world->items[i];
                item->old = olds[i];
                if (!is_corrected || !is_part_of(item, cluster) || !item_is_edited(item) ||
                    has_plan(&mending))
                        continue;
                item->old = item->next;
                if (olds[i])
                        mend(&mending, olds[i]->tree);
        }
        if (is_corrected)
                cluster->corrected = mr_arena_strdup(world->arena, error);
        return is_corrected;
}
