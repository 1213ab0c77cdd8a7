/* A repository may keep a copy of its resources in a folder that no applier names. The copy is then
 * no duplicate, because it never reaches the cluster. */

#include <string.h>

#include "io/placeholders.h"
#include "kafka/trees.h"
#include "private.h"
#include "sdk/str.h"

/* The set of the files and plain folders that the appliers reach. */
static MrTree *reached_by(const Survey *survey) {
        MrTree *reached = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(survey->appliers); i++)
                TREE_EACH_IN (place, mr_tree_at(survey->appliers, i), "places")
                        for (size_t k = 0; mr_tree_key(mr_tree_get(place, "folders"), k); k++)
                                reached = mr_tree_merge_patch(
                                        reached,
                                        mr_tree_get(
                                                survey_folder(
                                                        survey,
                                                        mr_tree_key(mr_tree_get(place, "folders"),
                                                                    k)),
                                                "seen"));
        for (size_t i = mr_tree_size(reached); i-- > 0;)
                if (mr_tree_get_bool(survey_folder(survey, mr_tree_key(reached, i)), "exists",
                                     false))
                        mr_tree_remove_at(reached, i);
        return reached;
}

static char *file_of(const MrTree *entry) {
        return folders_resolve(".", mr_tree_get_string(entry, "source"));
}

static bool is_reached(const MrTree *reached, const MrTree *entry) {
        _cleanup_free_ char *path = file_of(entry);

        for (char *slash; !mr_tree_get(reached, path); *slash = '\0')
                if (!(slash = strrchr(path, '/')))
                        return false;
        return true;
}

MrTree *copies_find(const Registry *registry, const Documents *documents) {
        _cleanup_(survey_done) Survey survey =
                survey_make(registry, documents, appliers_of(documents, documents), "");
        _cleanup_(mr_tree_freep) MrTree *reached = reached_by(&survey),
                                        *written = placeholders_written(documents);
        MrTree *files = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(written); i++) {
                const char *key = mr_tree_key(written, i);
                bool is_applied = false;
                TREE_EACH_IN (entry, written, key)
                        is_applied |= is_reached(reached, entry);
                TREE_EACH_IN (entry, written, key) {
                        _cleanup_free_ char *file = file_of(entry);
                        mr_tree_set_bool(files, file,
                                         mr_tree_get_bool(files, file, true) && is_applied &&
                                                 !is_reached(reached, entry));
                }
        }
        for (size_t i = mr_tree_size(files); i-- > 0;)
                if (!mr_tree_bool(mr_tree_at(files, i), false))
                        mr_tree_remove_at(files, i);
        return files;
}
