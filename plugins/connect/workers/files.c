/* The files, mounts and variables of a worker. */

#include "workers.h"

#include <string.h>

void workers_share(Workers *workers, const char *name, const char *content) {
        mr_pairs_set(workers->arena, &workers->space.files, name, content);
        mr_pairs_set(workers->arena, &workers->space.links,
                     mr_arena_strf(workers->arena, SHARED_DIRECTORY "/%s", name), name);
}

const char *workers_refuse_pair(const Workers *workers, const KeyPairSecret *pair, MrTlsRole role,
                                const char *where) {
        const char *faults = key_pair_check(workers->arena, workers->facts, pair, role).faults;

        return faults && !workers->resource->is_deleted
                       ? key_pair_refuse(workers->parts, where, pair, faults)
                       : NULL;
}

const char *workers_value(const Workers *workers, const char *name) {
        return mr_arena_strf(workers->arena, SHARED_VALUE "%s}", name);
}

static MrTree *copy_template(const Workers *workers, const char *name) {
        const MrTree *tree = workers_template(workers, name);

        return mr_parts_own(workers->parts, mr_tree_type(tree) == MR_TREE_MAP ? mr_tree_copy(tree)
                                                                              : mr_tree_new_map());
}

MrTree *workers_mount(Workers *workers, MrTree *take_volume, const char *name, const char *path) {
        MrTree *volume = mr_tree_append(mr_tree_need_list(workers->pod, "volumes"), take_volume),
               *mount = mr_tree_append(mr_tree_need_list(workers->container, "volumeMounts"),
                                       mr_tree_new_map());

        mr_tree_set_string(volume, "name", name);
        mr_tree_set_string(mount, "name", name);
        mr_tree_set_string(mount, "mountPath", path);
        return volume;
}

/* The user's name is that of a directory, and may be impossible for a volume. */
static const char *external_volume_name(MrArena *arena, const char *name) {
        char digest[MR_DIGEST_MAX];

        if (mr_matches(name, "[a-z0-9-]{0,53}[a-z0-9]"))
                return mr_arena_strf(arena, "ext-conf-%s", name);
        mr_digest(name, strlen(name), digest);
        return mr_arena_strf(arena, "ext-conf-%.16s", digest);
}

static void merge_external(Workers *workers) {
        const MrTree *external =
                mr_tree_find(workers->resource->tree, "spec.externalConfiguration", false);
        const MrTree *variables = mr_tree_get(external, "env"),
                     *volumes = mr_tree_get(external, "volumes");

        for (size_t i = 0; i < mr_tree_size(variables); i++)
                mr_tree_append(mr_tree_need_list(workers->container, "env"),
                               mr_tree_copy(mr_tree_at(variables, i)));
        for (size_t i = 0; i < mr_tree_size(volumes); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(volumes, i), "name");
                if (name)
                        workers_mount(workers, mr_tree_copy(mr_tree_at(volumes, i)),
                                      external_volume_name(workers->arena, name),
                                      mr_arena_strf(workers->arena, EXTERNAL_DIRECTORY "%s", name));
        }
}

int workers_collect_inputs(Workers *workers, MrError *err) {
        workers->pod = copy_template(workers, "pod");
        workers->container = copy_template(workers, workers->kind->container_template);
        merge_external(workers);
        if (java_is_in_container(workers->facts) || workers->resource->is_deleted)
                return 0;
        int r = workspace_add_variables(&workers->space, workers->container, err);
        return r < 0 ? r
                     : workspace_add_mounts(&workers->space, workers->pod, workers->container, err);
}

void workers_add_files(const Workers *workers, const char *node) {
        MrFile log = {.node = node,
                      .name = workers->log.name,
                      .content = workers->log.content,
                      .effect = workers->log_library == LOG_LOG4J2 ? MR_EFFECT_RELOAD
                                                                   : MR_EFFECT_RESTART};

        workspace_add_parts(&workers->space, node);
        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_FILE, .file = log});
}
