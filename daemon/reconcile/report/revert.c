#include "revert.h"

#include "str.h"

/* A key of a map, or an index of a list. */
typedef struct Place {
        MrTree *parent;
        const char *key;
        size_t i;
} Place;

/* Replaces the value there, if `is_taken`. A NULL value leaves none. */
static void put(Place place, bool is_taken, MrTree *take_value) {
        if (place.key && take_value)
                return (void) mr_tree_set(place.parent, place.key, take_value);
        if (place.key)
                return mr_tree_remove(place.parent, place.key);
        if (is_taken)
                mr_tree_remove_at(place.parent, place.i);
        if (!take_value)
                return;
        size_t n = mr_tree_size(place.parent) - place.i;
        for (mr_tree_append(place.parent, take_value); n > 0; n--) {
                mr_tree_append(place.parent, mr_tree_share(mr_tree_at(place.parent, place.i)));
                mr_tree_remove_at(place.parent, place.i);
        }
}

static bool try_value(Revert *revert, const MrTree *root, Place place, MrTree *now,
                      MrTree *take_value) {
        _cleanup_(mr_tree_freep) MrTree *kept = now ? mr_tree_share(now) : NULL;

        put(place, now, take_value);
        if (revert->tries > 0 && (revert->tries--, revert->allows(root, revert->userdata)))
                return true;
        put(place, take_value, TAKE(kept));
        return false;
}

static void revert_parts(Revert *revert, const MrTree *root, MrTree *tree, const MrTree *old);

/* Returns whether the place has a value afterwards. */
static bool revert_place(Revert *revert, const MrTree *root, Place place, MrTree *now,
                         const MrTree *old) {
        if (revert->tries == 0 || (now && old && mr_tree_equal(now, old)))
                return now;
        if (try_value(revert, root, place, now, old ? mr_tree_copy(old) : NULL))
                return old;
        if (!now && !(place.key && mr_tree_type(old) == MR_TREE_MAP &&
                      try_value(revert, root, place, NULL, mr_tree_new_map())))
                return false;
        now = place.key ? mr_tree_get(place.parent, place.key) : mr_tree_at(place.parent, place.i);
        if (!old || mr_tree_type(now) == mr_tree_type(old))
                revert_parts(revert, root, now, old);
        return true;
}

static const char *name_at(const MrTree *list, size_t i) {
        return mr_tree_get_string(mr_tree_at(list, i), "name");
}

static void revert_elements(Revert *revert, const MrTree *root, MrTree *list, const MrTree *old) {
        const bool has_names = name_at(list, 0) || name_at(old, 0);

        if (!has_names && mr_tree_size(list) != mr_tree_size(old))
                return;
        for (size_t i = 0; revert->tries > 0 && i < mr_tree_size(list);)
                i += revert_place(revert, root, (Place){list, .i = i}, mr_tree_at(list, i),
                                  name_at(list, i) ? mr_tree_element(old, "name", name_at(list, i))
                                                   : mr_tree_at(old, i));
        for (size_t i = 0; revert->tries > 0 && i < mr_tree_size(old); i++)
                if (name_at(old, i) && !mr_tree_element(list, "name", name_at(old, i)))
                        revert_place(
                                revert, root,
                                (Place){list, .i = i < mr_tree_size(list) ? i : mr_tree_size(list)},
                                NULL, mr_tree_at(old, i));
}

static void revert_parts(Revert *revert, const MrTree *root, MrTree *tree, const MrTree *old) {
        if (mr_tree_type(tree) == MR_TREE_LIST)
                revert_elements(revert, root, tree, old);
        if (mr_tree_type(tree) != MR_TREE_MAP)
                return;
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_map();
        for (size_t i = 0, n = mr_tree_size(tree); i < n + mr_tree_size(old); i++)
                mr_tree_set(keys, i < n ? mr_tree_key(tree, i) : mr_tree_key(old, i - n), NULL);
        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                const char *key = mr_tree_key(keys, i);
                revert_place(revert, root, (Place){tree, key}, mr_tree_get(tree, key),
                             mr_tree_get(old, key));
        }
}

void revert_differences(Revert *revert, MrTree *tree, const MrTree *old) {
        revert_parts(revert, tree, tree, old);
}
