/* A repository may keep a copy of its resources in a folder that no applier names. The copy is then
 * taken for no duplicate. The review cannot be sure of that, so an edit of the copy is unknown. */

#include "private.h"

/* A kustomization between the path of an applier and the file keeps the tool from that file. */
static bool is_reached(const MrTree *route) {
        const MrTree *unlisted = mr_tree_get(route, "unlisted");

        MR_TREE_EACH_IN (targets, route, "appliers")
                MR_TREE_EACH (target, targets) {
                        const char *folder = mr_tree_key(mr_tree_get(target, "folders"), 0),
                                   *last = mr_tree_key(unlisted, mr_tree_size(unlisted) - 1);
                        if (!last || (!mr_streq(last, folder) && !mr_below(last, folder)))
                                return true;
                }
        return false;
}

MrTree *copies_find(const Registry *registry, const Documents *documents) {
        _cleanup_(sides_done) Sides sides = {};
        MrTree *files = mr_tree_new_map();

        survey_make(registry, documents, documents, &sides);
        MR_TREE_EACH (entries, sides.old.objects) {
                bool is_applied = false;
                if (objects_role(entries) != ROLE_RESOURCE)
                        continue;
                MR_TREE_EACH (entry, entries) {
                        _cleanup_(mr_tree_freep) MrTree *route = route_of_entry(&sides.old, entry);
                        mr_tree_set_bool(entry, "is_reached", is_reached(route));
                        is_applied |= is_reached(route);
                }
                MR_TREE_EACH (entry, entries) {
                        _cleanup_free_ char *file =
                                folders_resolve(".", mr_tree_get_string(entry, "source") ?: "");
                        mr_tree_set_bool(files, file,
                                         mr_tree_get_bool(files, file, true) && is_applied &&
                                                 !mr_tree_get_bool(entry, "is_reached", false));
                }
        }
        for (size_t i = mr_tree_size(files); i-- > 0;)
                if (!mr_tree_bool(mr_tree_at(files, i), false))
                        mr_tree_remove_at(files, i);
        return files;
}
