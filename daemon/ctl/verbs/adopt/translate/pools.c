/* Puts nodes with the same roles, disks and JVM options into one pool. */

#include "private.h"

#define NODE_IDS "strimzi.io/next-node-ids"

MrTree *survey_add_document(Survey *survey, const char *kind, const char *name) {
        MrTree *document = mr_tree_append(survey->out.documents, mr_tree_new_map()),
               *metadata = mr_tree_need_map(document, "metadata");

        mr_tree_set_string(document, "apiVersion",
                           survey->broker->is_kraft ? "kafka.strimzi.io/v1"
                                                    : "kafka.strimzi.io/v1beta2");
        mr_tree_set_string(document, "kind", kind);
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", survey->args->ns);
        return document;
}

/* Less than its file system, so that a new node of the pool fits on an equal host. */
MrTree *found_volume(const Found *node, const char *path) {
        int64_t gibibytes = mr_tree_get_int(mr_tree_get(node->process, "directories"), path, 0) /
                            (INT64_C(1) << 30) * 4 / 5;
        _cleanup_free_ char *size = mr_strf("%" PRId64 "Gi", gibibytes > 0 ? gibibytes : 1);
        MrTree *volume = mr_tree_new_map();

        mr_tree_set_string(volume, "type", "persistent-claim");
        mr_tree_set_string(volume, "size", size);
        return volume;
}

/* Returns the index of the one with the metadata log. */
static size_t list_disks(Survey *survey, const Found *node, MrTree **ret) {
        const char *metadata = node->is_kraft ? found_option(node, "metadata.log.dir") : NULL;

        *ret = survey_own(survey, mr_tree_copy(node->log_dirs));
        if (!metadata)
                return 0;
        MR_TREE_EACH (dir, node->log_dirs)
                if (mr_streq(found_path(survey, node, mr_tree_string(dir)),
                             found_path(survey, node, metadata)))
                        return dir_at;
        mr_tree_append(*ret, mr_tree_new_string(metadata));
        return mr_tree_size(node->log_dirs);
}

static MrTree *storage_of(const Found *node, const MrTree *disks, size_t metadata) {
        if (mr_tree_size(disks) == 1)
                return found_volume(node, mr_tree_string(mr_tree_at(disks, 0)));
        MrTree *storage = mr_tree_new_map();

        mr_tree_set_string(storage, "type", "jbod");
        MR_TREE_EACH (disk, disks) {
                MrTree *volume = mr_tree_append(mr_tree_need_list(storage, "volumes"),
                                                found_volume(node, mr_tree_string(disk)));
                mr_tree_set_int(volume, "id", (int64_t) disk_at);
                if (node->is_kraft && disk_at == metadata)
                        mr_tree_set_string(volume, "kraftMetadata", "shared");
        }
        return storage;
}

static MrTree *add_pool(Survey *survey, const Found *node, MrTree *names) {
        const char *base = node->is_broker ? "kafka" : "controller", *name = base;

        for (size_t i = 2; mr_tree_get(names, name) || mr_tree_get(survey->args->taken_pools, name);
             i++)
                name = mr_arena_strf(survey->arena, "%s%zu", base, i);
        mr_tree_set_bool(names, name, true);
        MrTree *pool = survey_add_document(survey, "KafkaNodePool", name),
               *spec = mr_tree_need_map(pool, "spec");
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(pool, "metadata"), "labels"),
                           "strimzi.io/cluster", survey->args->name);
        if (node->is_controller)
                mr_tree_append(mr_tree_need_list(spec, "roles"), mr_tree_new_string("controller"));
        if (node->is_broker)
                mr_tree_append(mr_tree_need_list(spec, "roles"), mr_tree_new_string("broker"));
        return spec;
}

static void add_id(MrTree *pool, int64_t id) {
        MrTree *annotations = mr_tree_need_map(mr_tree_get(pool, "metadata"), "annotations");
        const char *old = mr_tree_get_string(annotations, NODE_IDS);
        _cleanup_free_ char *ids =
                old ? mr_strf("%.*s,%" PRId64 "]", (int) strlen(old) - 1, old, id)
                    : mr_strf("[%" PRId64 "]", id);

        mr_tree_set_string(annotations, NODE_IDS, ids);
        tree_increase(mr_tree_get(pool, "spec"), "replicas", 1);
}

void survey_add_pools(Survey *survey) {
        _cleanup_(mr_tree_freep) MrTree *places = mr_tree_new_map(), *names = mr_tree_new_map();

        FOUND_EACH (node, survey->nodes) {
                _cleanup_buf_ MrBuf shape = {};
                MrTree *java = found_java(survey, node), *disks;
                size_t metadata = list_disks(survey, node, &disks);
                mr_buf_printf(&shape, "%d %d %zu %zu", node->is_broker, node->is_controller,
                              mr_tree_size(disks), metadata);
                mr_json_write(java, 0, &shape);
                if (!mr_tree_get(places, shape.data)) {
                        mr_tree_set_int(places, shape.data,
                                        (int64_t) mr_tree_size(survey->out.documents));
                        MrTree *spec = add_pool(survey, node, names);
                        mr_tree_set(spec, "storage", storage_of(node, disks, metadata));
                        mr_tree_set(spec, "jvmOptions", mr_tree_copy(java));
                }
                add_id(mr_tree_at(survey->out.documents,
                                  (size_t) mr_tree_get_int(places, shape.data, 0)),
                       node->id);
        }
}
