#include "ctl/verbs/recover/pod.h"

#include <string.h>

#include "ctl/verbs/host/hosts.h"
#include "kafka/trees.h"

#define TEMPLATE "spec.template.spec"
#define POINTER "/spec/template/spec"
/* LAUNCH_BAD_STORAGE */
#define EMPTY_DISK_EXIT 65

static const MrTree *at(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

static const MrTree *own_container(const PodObjects *objects) {
        return at(objects->set, TEMPLATE ".containers[0]");
}

static void claim_find(PodObjects *objects) {
        const char *log = mr_tree_get_string(objects->settings, "metadata.log.dir");

        MR_TREE_EACH_IN (mount, own_container(objects), "volumeMounts") {
                const char *path = mr_tree_get_string(mount, "mountPath");
                if (!log || !path || !mr_below(log, path))
                        continue;
                objects->mount = path;
                objects->claim_name =
                        host_text(mr_tree_element(at(objects->set, TEMPLATE ".volumes"), "name",
                                                  mr_tree_get_string(mount, "name")),
                                  "persistentVolumeClaim.claimName");
        }
        MR_TREE_EACH_IN (item, objects->list, "items")
                if (mr_streq(host_text(item, "kind"), "PersistentVolumeClaim") &&
                    mr_streq(host_text(item, "metadata.name"), objects->claim_name))
                        objects->claim = item;
}

PodObjects pod_objects_read(MrTree *take_list) {
        const MrTree *items = mr_tree_get(take_list, "items");
        PodObjects objects = {.list = take_list,
                              .set = mr_tree_element(items, "kind", "StatefulSet"),
                              .pod = mr_tree_element(items, "kind", "Pod"),
                              .files = mr_tree_element(items, "kind", "ConfigMap")};
        const char *settings = mr_tree_get_string(
                at(objects.set, "spec.template.metadata.annotations"), "millrace.io/settings");

        objects.settings = settings ? mr_json_parse(settings) : NULL;
        claim_find(&objects);
        return objects;
}

void pod_objects_done(PodObjects *objects) {
        mr_tree_free(objects->list);
        mr_tree_free(objects->settings);
        *objects = (PodObjects){};
}

bool pod_set_has_sleeper(const PodObjects *objects) {
        return mr_tree_element(at(objects->set, TEMPLATE ".initContainers"), "name", POD_SLEEPER);
}

bool pod_has_sleeper(const PodObjects *objects) {
        return mr_tree_element(at(objects->pod, "spec.initContainers"), "name", POD_SLEEPER);
}

static const MrTree *own_status(const PodObjects *objects) {
        const char *name = mr_tree_get_string(own_container(objects), "name");

        return name ? mr_tree_element(at(objects->pod, "status.containerStatuses"), "name", name)
                    : NULL;
}

const char *pod_running_container(const PodObjects *objects) {
        const MrTree *status =
                pod_has_sleeper(objects)
                        ? mr_tree_element(at(objects->pod, "status.initContainerStatuses"), "name",
                                          POD_SLEEPER)
                        : own_status(objects);

        return at(status, "state.running") && !at(objects->pod, "metadata.deletionTimestamp")
                       ? mr_tree_get_string(status, "name")
                       : NULL;
}

const char *pod_run(const PodObjects *objects) {
        const MrTree *status = own_status(objects);

        return at(status, "state.running") ? mr_tree_get_string(status, "containerID") : NULL;
}

static bool names_claim(const PodObjects *objects, const char *text) {
        _cleanup_free_ char *prefix = mr_strf("%s/", objects->mount);

        return text && strstr(text, prefix);
}

/* The claim is gone, the launcher has found it empty, or it has never had data. The last is the new
 * claim of a node that may start empty. */
bool pod_lacks_log(const PodObjects *objects) {
        const MrTree *end = at(own_status(objects), "state.terminated")
                                    ?: at(own_status(objects), "lastState.terminated");
        const char *known = host_text(objects->files, "data.known");

        if (!objects->set)
                return !mr_tree_element(mr_tree_get(objects->list, "items"), "kind",
                                        "PersistentVolumeClaim");
        if (!objects->claim)
                return objects->claim_name;
        if (mr_tree_get_int(end, "exitCode", 0) == EMPTY_DISK_EXIT &&
            names_claim(objects, mr_tree_get_string(end, "message")))
                return true;
        return known && !names_claim(objects, known);
}

static MrTree *operation_add(MrTree *patch, const char *op, size_t index, const char *key) {
        _cleanup_free_ char *path =
                mr_strf(POINTER "/initContainers/%zu%s%s", index, key ? "/" : "", key ?: "");
        MrTree *operation = mr_tree_append(patch, mr_tree_new_map());

        mr_tree_set_string(operation, "op", op);
        mr_tree_set_string(operation, "path", path);
        return operation;
}

char *pod_sleeper_patch(const PodObjects *objects) {
        static const char *const kept[] = {
                "name",           "command",   "image",           "env",
                "envFrom",        "resources", "imagePullPolicy", "volumeMounts",
                "securityContext"};
        const MrTree *own = own_container(objects);
        size_t last = mr_tree_size(at(objects->set, TEMPLATE ".initContainers"));
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_list();
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_string(operation_add(patch, "copy", last, NULL), "from",
                           POINTER "/containers/0");
        for (size_t i = 0; i < mr_tree_size(own); i++)
                if (!mr_is_among(mr_tree_key(own, i), kept, MR_ELEMENTS(kept)))
                        operation_add(patch, "remove", last, mr_tree_key(own, i));
        mr_tree_set_string(operation_add(patch, "add", last, "name"), "value", POD_SLEEPER);
        mr_tree_set(operation_add(patch, "add", last, "command"), "value",
                    mr_json_parse("[\"sleep\", \"2147483647\"]"));
        mr_json_write(patch, 0, &text);
        return mr_strdup(mr_buf_text(&text));
}
