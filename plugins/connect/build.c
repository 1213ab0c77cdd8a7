/* Turns spec.build into a set of artifacts. */

#include "build.h"

#include "artifacts.h"

static void set_source(MrArena *arena, const BuildArtifact *artifact, MrTree *entry) {
        static const char *const types[] = {
                [BUILD_JAR] = "file",    [BUILD_TGZ] = "tar",    [BUILD_ZIP] = "zip",
                [BUILD_MAVEN] = "maven", [BUILD_OTHER] = "file",
        };

        mr_tree_set_string(entry, "type", types[artifact->type]);
        mr_tree_set_string(entry, "url",
                           artifact->type == BUILD_MAVEN ? artifact->repository : artifact->url);
        mr_tree_set_string(entry, "sha512", artifact->sha512);
        if (artifact->is_insecure)
                mr_tree_set_bool(entry, "insecure", true);
        if (artifact->type == BUILD_MAVEN)
                mr_tree_set_string(entry, "coordinates",
                                   mr_arena_strf(arena, "%s:%s:%s", artifact->group,
                                                 artifact->artifact, artifact->version));
        /* A name from the URL could hold a token. */
        if (artifact->type == BUILD_JAR)
                mr_tree_set_string(entry, "name", "artifact.jar");
        if (artifact->type == BUILD_OTHER)
                mr_tree_set_string(entry, "name",
                                   artifact->file_name ? artifact->file_name : "artifact");
}

static void add_plugin(MrArena *arena, const BuildPlugin *plugin, MrTree *list) {
        const BuildArtifact *artifacts = plugin->artifacts.items;

        for (size_t i = 0; i < plugin->artifacts.n; i++) {
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "directory", plugin->name);
                set_source(arena, &artifacts[i], entry);
        }
}

bool build_add(const Workers *workers, const Build *build) {
        MrTree *set = mr_parts_own(workers->parts, mr_tree_new_map());
        MrTree *list = mr_tree_need_list(set, "artifacts");

        if (!build || workers->resource->is_deleted)
                return false;
        if (java_is_in_container(workers->facts)) {
                workers_warn(workers, "NotYet",
                             "spec.build has no effect in pods yet; put the plugins into the "
                             "image that spec.image names");
                return false;
        }
        for (size_t i = 0; i < build->plugins.n; i++)
                add_plugin(workers->arena, (const BuildPlugin *) build->plugins.items + i, list);
        if (mr_tree_size(list) == 0)
                return false;
        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_ARTIFACTS,
                                              .artifacts = {.group = workers->group, .set = set}});
        return true;
}
