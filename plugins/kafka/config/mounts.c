#include "mounts.h"

#include <string.h>

#include "environment.h"
#include "node-notes.h"
#include "plugins/common/java/variables.h"
#include "plugins/kafka/cluster/templates.h"
#include "plugins/kafka/spec/listener-template.h"

typedef struct Mounts {
        const KafkaCluster *cluster;
        const KafkaNode *node;
        const MrPairs *options;
        Workspace *items; /* one for each element of volumeMounts */
        size_t n;
} Mounts;

/* The pod template, with this node's templated volumes among the others. The caller frees. */
static MrTree *pod_of(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *asked = kafka_template(cluster, node, "pod"),
                     *templated = mr_tree_get(asked, "templatedVolumes");
        MrTree *pod = mr_tree_size(asked) > 0 ? mr_tree_copy(asked) : mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(templated); i++) {
                _cleanup_buf_ MrBuf text = {};
                mr_json_write(mr_tree_at(templated, i), 0, &text);
                mr_tree_append(mr_tree_need_list(pod, "volumes"),
                               mr_json_parse(template_host(cluster->arena, mr_buf_text(&text),
                                                           node->id, node->name)));
        }
        return pod;
}

static bool is_within(const char *path, const char *directory) {
        return path && (mr_streq(path, directory) || mr_below(path, directory));
}

static bool names_directory(const MrTree *tree, const char *directory) {
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                if (names_directory(mr_tree_at(tree, i), directory))
                        return true;
        return is_within(mr_tree_string(tree), directory);
}

static bool is_used_by(const MrFacts *facts, const char *name, const char *directory) {
        const MrEnvironment *all = mr_environment(facts);
        MrMachine machine = name ? mr_machine_read(mr_tree_get(all->machines, name)) : all->host;

        return names_directory(machine.storage_classes, directory) ||
               names_directory(machine.distributions, directory) ||
               is_within(mr_facts_java(facts, name), directory);
}

/* Whether it has data, software or the files of an adopted node. */
static bool is_needed(const KafkaCluster *cluster, const char *directory) {
        const MrTree *machines = mr_environment(cluster->facts)->machines;

        for (size_t i = 0; i < mr_tree_size(machines); i++)
                if (is_used_by(cluster->facts, mr_tree_key(machines, i), directory))
                        return true;
        return is_used_by(cluster->facts, NULL, directory) ||
               names_directory(mr_tree_find(cluster->resource->tree, "spec.inherited", false),
                               directory);
}

static bool is_supplied(const Mounts *mounts, const char *path) {
        for (size_t i = 0; i < mounts->n; i++)
                for (size_t k = 0; k < mounts->items[i].links.n; k++)
                        if (is_within(mounts->items[i].links.items[k].key, path))
                                return true;
        return false;
}

/* Whether the text names a path in the directory that only the host could have. */
static bool reads_host(const Mounts *mounts, const char *text, const char *directory) {
        for (const char *at = text; at && (at = strstr(at, directory)); at++) {
                size_t n = strcspn(at, " \t\n\"'\\:;,}");
                _cleanup_free_ char *path = mr_strndup(at, n - (at[n - 1] == '/'));
                if (mr_below(path, directory) && !strchr(path, '$') && !is_supplied(mounts, path))
                        return true;
        }
        return false;
}

static const char *option_reading_host(const Mounts *mounts, const char *directory) {
        const JavaOptions *jvm = mounts->node->jvm;
        const JavaProperty *properties = jvm ? jvm->properties.items : NULL;

        for (size_t i = 0; i < mounts->options->n; i++)
                if (reads_host(mounts, mounts->options->items[i].value, directory))
                        return mounts->options->items[i].key;
        for (size_t i = 0; properties && i < jvm->properties.n; i++)
                if (reads_host(mounts, properties[i].value, directory))
                        return properties[i].name;
        return NULL;
}

static bool has_place(const Mounts *mounts, const char *path) {
        const KafkaCluster *cluster = mounts->cluster;
        const char *hidden = mr_mount_directory(cluster->arena, path);

        if (!hidden || is_needed(cluster, hidden)) {
                java_warn(cluster->parts, "MountUnavailable",
                          "%s is not mounted: on a host it needs a directory /mnt/NAME that has no "
                          "data or software of the nodes; change mountPath",
                          path);
                return false;
        }
        const char *option = option_reading_host(mounts, hidden);
        if (option)
                java_warn(cluster->parts, "MountUnavailable",
                          "%s is not mounted: that would hide the host's %s, where %s names "
                          "another file; mount that file too, or change mountPath",
                          path, hidden, option);
        return !option;
}

/* Repeats the files that the node has from this mount. Returns whether there are any. */
static bool keep_mount(const KafkaCluster *cluster, const KafkaNode *node, const char *path,
                       MrPairs *settings) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const MrTree *told = fact && path ? mr_node_told(fact) : NULL;
        MrArena *arena = cluster->arena;
        bool has_any = false;

        if (!told)
                return false;
        const char *start = mr_arena_strf(arena, MR_NODE_MOUNT "%.*s",
                                          (int) strlen(path) - mr_ends_with(path, "/"), path);
        for (size_t i = 0; i < mr_tree_size(told); i++) {
                const char *key = mr_tree_key(told, i), *file = mr_tree_get_string(told, key);
                if (!file || !is_within(key, start))
                        continue;
                mr_pairs_set(arena, settings, mr_arena_strdup(arena, key),
                             mr_arena_strdup(arena, file));
                has_any = true;
        }
        return has_any;
}

static void add_mount(const Mounts *mounts, const Workspace *own, const char *path,
                      Workspace *space, MrPairs *settings) {
        MrArena *arena = mounts->cluster->arena;
        bool fits = own->links.n > 0;

        for (size_t i = 0; fits && i < own->links.n; i++)
                fits = has_place(mounts, own->links.items[i].key);
        if ((!fits || own->lacks_files) &&
            keep_mount(mounts->cluster, mounts->node, path, settings))
                return;
        if (!fits)
                return;
        for (size_t i = 0; i < own->links.n; i++) {
                MrPair link = own->links.items[i];
                mr_pairs_set(arena, settings, mr_arena_strf(arena, MR_NODE_MOUNT "%s", link.key),
                             link.value);
                mr_pairs_set(arena, &space->loose_files, link.value,
                             mr_pairs_get(&own->loose_files, link.value));
        }
}

void mounts_add(const KafkaCluster *cluster, const KafkaNode *node, const MrPairs *options,
                Workspace *space, MrPairs *settings) {
        const MrTree *asked =
                mr_tree_get(kafka_template(cluster, node, "kafkaContainer"), "volumeMounts");
        Mounts mounts = {cluster, node, options, .n = mr_tree_size(asked)};

        if (mounts.n == 0)
                return;
        _cleanup_(mr_tree_freep) MrTree *pod = pod_of(cluster, node);
        mounts.items = mr_arena_new_array(cluster->arena, Workspace, mounts.n);
        for (size_t i = 0; i < mounts.n; i++) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                mounts.items[i] = workspace_of(cluster->resource, cluster->facts, cluster->parts);
                if (workspace_add_mount(&mounts.items[i], pod, mr_tree_at(asked, i), &err) < 0)
                        java_warn(cluster->parts, "MountUnavailable", "%s", err.message);
        }
        for (size_t i = 0; i < mounts.n; i++)
                add_mount(&mounts, &mounts.items[i],
                          mr_tree_get_string(mr_tree_at(asked, i), "mountPath"), space, settings);
}
