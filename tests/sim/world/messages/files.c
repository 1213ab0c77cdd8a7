/* What a node needs to start, and what its readiness probe reads. */

#include "objects.h"

#define POD_FILES "/etc/millrace/node/"
#define HOST_FILES "/etc/millrace/nodes/"
#define MOUNTED "/mnt/input/"
#define PLACE_CONTAINER "place"
#define PLACEHOLDER "${strimzisecrets:"

static MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

/* The next word after `start` in the text, or NULL. */
static const char *next_word(MrArena *arena, const char **text, const char *start) {
        *text = strstr(*text ?: "", start);
        if (!*text)
                return NULL;
        *text += strlen(start);
        return mr_arena_strndup(arena, *text, strcspn(*text, " \n\"\\:;,}"));
}

/* --- pods */

/* The user's objects are in the daemon's store. */
static bool lacks(const SimKafka *kafka, const char *kind, const MrTree *source) {
        const char *name =
                mr_tree_get_string(source, "secretName") ?: mr_tree_get_string(source, "name");

        return name && mr_starts_with(name, "input") && !sim_is_stored(kafka->sim, kind, name) &&
               !mr_tree_get_bool(source, "optional", false);
}

/* The image needs its login once. From then on, the machines have it. */
static bool fails_to_pull(const SimKafka *kafka, const MrTree *spec) {
        if (strstr(mr_tree_get_string(spec, "image") ?: "", "/missing:"))
                return true;
        MR_TREE_EACH_IN (login, spec, "imagePullSecrets") {
                MrTree *pulled = objects_of(kafka, PULLED);
                const char *name = mr_tree_get_string(login, "name");
                if (!mr_tree_get(pulled, name) && lacks(kafka, "Secret", login))
                        return true;
                mr_tree_need_map(pulled, name);
        }
        return false;
}

bool files_block_pod(const SimKafka *kafka, const MrTree *spec) {
        MR_TREE_EACH (inner, spec)
                if (files_block_pod(kafka, inner))
                        return true;
        return fails_to_pull(kafka, spec) ||
               lacks(kafka, "Secret",
                     mr_tree_get(spec, "secret") ?: mr_tree_get(spec, "secretKeyRef")) ||
               lacks(kafka, "ConfigMap",
                     mr_tree_get(spec, "configMap") ?: mr_tree_get(spec, "configMapKeyRef"));
}

static bool is_projected(const MrTree *pod, const char *file) {
        const MrTree *volume = mr_tree_element(find(pod, "spec.volumes"), "name", "millrace-node");

        MR_TREE_EACH (source, find(volume, "projected.sources"))
                if (mr_tree_element(mr_tree_get(mr_tree_at(source, 0), "items"), "path", file))
                        return true;
        return false;
}

bool files_suffice_in_pod(const SimKafka *kafka, const MrTree *pod, const char *properties) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (const char *at = properties, *file; (file = next_word(arena, &at, POD_FILES));)
                if (!is_projected(pod, file))
                        return false;
        for (const char *at = properties, *name; (name = next_word(arena, &at, PLACEHOLDER));)
                if (!sim_is_stored(kafka->sim, "Secret", name))
                        return false;
        return !strstr(properties ?: "", MOUNTED) ||
               mr_tree_element(find(pod, "spec.containers[0].volumeMounts"), "mountPath", MOUNTED);
}

/* Up to 0.6, a launcher reads the answer of the place container only if its description says so,
 * and fails without it. A pod that began with that line may have such a launcher. */
bool files_give_zone(MrTree *pod, const char *launch) {
        const bool is_named = strstr(launch ?: "", "\nplace "),
                   has_answer = mr_tree_element(find(pod, "spec.initContainers"), "name",
                                                PLACE_CONTAINER);

        if (!find(pod, "sim.names_place"))
                mr_tree_set_bool(mr_tree_get(pod, "sim"), "names_place", is_named);
        if (is_named || !strstr(launch ?: "", "MILLRACE_ZONE"))
                return !is_named || has_answer;
        return mr_tree_get(find(pod, "metadata.labels"), ZONE_LABEL) ||
               (has_answer && !mr_tree_bool(find(pod, "sim.names_place"), false));
}

/* A pod keeps its launcher over an upgrade. Up to 0.5, that one reads the ports at each check. */
bool files_pass_probe(const SimKafka *kafka, const SimProcess *process) {
        const MrTree *files = mr_tree_get(objects_of(kafka, "ConfigMap"), process->name);
        const char *bound = mr_tree_get_string(process->file, "listeners"),
                   *at = mr_tree_get_string(mr_tree_get(files, "data"), "launch");
        char port[16];

        while (bound && at && (at = strstr(at, "\nready "))) {
                at += strlen("\nready ");
                (void) snprintf(port, sizeof(port), ":%d", atoi(at));
                if (!strstr(bound, port))
                        return false;
        }
        return true;
}

/* --- hosts */

bool files_suffice_on_host(const Sim *sim, const SimNode *node, const char *properties) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrTree *files = mr_tree_get(mr_tree_get(sim->instances, node->instance), "files");
        const char *own = mr_arena_strf(arena, HOST_FILES "%s/", node->instance);

        for (const char *at = properties, *file; (file = next_word(arena, &at, own));)
                if (!mr_tree_get(files, file))
                        return false;
        for (const char *at = properties, *file; (file = next_word(arena, &at, MOUNTED));)
                if (!mr_tree_get(mr_tree_get(node->running, "settings"),
                                 mr_arena_strf(arena, "millrace.mount:" MOUNTED "%s", file)))
                        return false;
        return !strstr(properties ?: "", PLACEHOLDER) || mr_tree_get(files, "workspace");
}
