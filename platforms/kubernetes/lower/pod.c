/* The template of a node's pod. */

#include <string.h>

#include "aliases.h"
#include "internal/frozen-text.h"
#include "internal/node-parts.h"

/* Keys of a user's template that go into the pod as they are. */
static const char *const passed[] = {
        "affinity",           "automountServiceAccountToken",
        "dnsConfig",          "dnsPolicy",
        "hostAliases",        "hostUsers",
        "imagePullSecrets",   "priorityClassName",
        "schedulerName",      "tolerations",
        "enableServiceLinks", "topologySpreadConstraints",
};
/* Keys that are read elsewhere. */
static const char *const known[] = {"metadata",         "terminationGracePeriodSeconds",
                                    "tmpDirSizeLimit",  "volumes",
                                    "templatedVolumes", "securityContext"};

static void apply_asked(Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        for (size_t i = 0; i < mr_tree_size(workload->pod); i++) {
                const char *key = mr_tree_key(workload->pod, i);
                if (mr_is_among(key, passed, MR_ELEMENTS(passed)))
                        object_copy(spec, workload->pod, key);
                else if (!mr_is_among(key, known, MR_ELEMENTS(known)))
                        mr_manifests_warn(lowering->out, "NotYet",
                                          "template.pod.%s has no effect on %s yet", key,
                                          workload->node);
        }
        user_apply_asked(workload, spec);
}

static MrTree *add_volume(MrTree *volumes, const char *name) {
        MrTree *volume = mr_tree_append(volumes, mr_tree_new_map());

        mr_tree_set_string(volume, "name", name);
        return volume;
}

static void add_storage(const Lowering *lowering, const MrVolume *part, MrTree *volumes) {
        MrTree *volume = add_volume(volumes, part->name);

        if (!part->is_ephemeral) {
                mr_tree_set_string(mr_tree_need_map(volume, "persistentVolumeClaim"), "claimName",
                                   part->claim);
                return;
        }
        MrTree *directory = mr_tree_need_map(volume, "emptyDir");
        if (part->size > 0)
                mr_tree_set_string(directory, "sizeLimit", bytes_text(lowering->arena, part->size));
}

/* Finds or adds the source for this object in a projected volume. */
static MrTree *source_of(MrTree *sources, const char *kind, const char *name) {
        for (size_t i = 0; i < mr_tree_size(sources); i++) {
                MrTree *source = mr_tree_get(mr_tree_at(sources, i), kind);
                if (mr_streq(mr_tree_get_string(source, "name"), name))
                        return source;
        }
        MrTree *source = mr_tree_need_map(mr_tree_append(sources, mr_tree_new_map()), kind);
        mr_tree_set_string(source, "name", name);
        return source;
}

static void project(MrTree *sources, const char *secret, const char *node, const char *key,
                    const char *path) {
        MrTree *source = secret ? source_of(sources, "secret", secret)
                                : source_of(sources, "configMap", node);
        MrTree *item = mr_tree_append(mr_tree_need_list(source, "items"), mr_tree_new_map());

        mr_tree_set_string(item, "key", key);
        mr_tree_set_string(item, "path", path);
}

/* Projects all files of a node into one directory. The fingerprint is made without `own`, the
 * node's Secret, because the place of a file with a password is no reason for a restart. */
static void project_files(const MrWorkload *workload, const NodeFiles *files, const char *own,
                          MrTree *volume) {
        MrTree *sources =
                mr_tree_set(mr_tree_need_map(volume, "projected"), "sources", mr_tree_new_list());

        for (const NodeFile *file = files->items; file && file < files->items + files->n; file++)
                project(sources, file->is_private ? own : file->secret, workload->node,
                        file->secret ? file->key : file->name, file->name);
        if (own && files->has_options_file)
                project(sources, own, NULL, FROZEN_OPTIONS_FILE, FROZEN_OPTIONS_FILE);
}

/* The size is a string, a number, or {amount, format} as in older specs. */
static void set_limit(MrTree *directory, const MrTree *size) {
        _cleanup_buf_ MrBuf text = {};

        if (!mr_tree_text(size, &text)) {
                (void) mr_tree_text(mr_tree_get(size, "amount"), &text);
                (void) mr_tree_text(mr_tree_get(size, "format"), &text);
        }
        mr_tree_set_string(directory, "sizeLimit", mr_buf_text(&text));
}

static void add_scratch(const MrWorkload *workload, MrTree *volumes) {
        const MrTree *limit = mr_tree_get(workload->pod, "tmpDirSizeLimit");
        MrTree *directory = mr_tree_need_map(add_volume(volumes, SCRATCH_VOLUME), "emptyDir");

        mr_tree_set_string(directory, "medium", "Memory");
        mr_tree_set_string(directory, "sizeLimit", "5Mi");
        if (limit)
                set_limit(directory, limit);
        mr_tree_need_map(add_volume(volumes, RUN_VOLUME), "emptyDir");
}

/* The service account token and CA, for the place container only. */
static void add_account(MrTree *volumes) {
        MrTree *projected = mr_tree_need_map(add_volume(volumes, API_VOLUME), "projected");
        MrTree *sources = mr_tree_need_list(projected, "sources");
        MrTree *token =
                mr_tree_need_map(mr_tree_append(sources, mr_tree_new_map()), "serviceAccountToken");
        MrTree *authority = source_of(sources, "configMap", "kube-root-ca.crt");
        MrTree *item = mr_tree_append(mr_tree_need_list(authority, "items"), mr_tree_new_map());

        mr_tree_set_string(token, "path", "token");
        mr_tree_set_int(token, "expirationSeconds", 3607);
        mr_tree_set_string(item, "key", "ca.crt");
        mr_tree_set_string(item, "path", "ca.crt");
}

static const char *filled_text(const Lowering *lowering, const MrWorkload *workload,
                               const char *text) {
        static const char id[] = "{nodeId}", pod[] = "{nodePodName}";
        _cleanup_buf_ MrBuf out = {};

        while (*text) {
                if (mr_starts_with(text, id)) {
                        mr_buf_printf(&out, "%lld", (long long) workload->node_id);
                        text += strlen(id);
                } else if (mr_starts_with(text, pod)) {
                        mr_buf_puts(&out, workload->node);
                        text += strlen(pod);
                } else
                        mr_buf_putc(&out, *text++);
        }
        return mr_arena_strdup(lowering->arena, mr_buf_text(&out));
}

/* Copies the tree and expands {nodeId} and {nodePodName} in all strings. */
static MrTree *filled(const Lowering *lowering, const MrWorkload *workload, const MrTree *tree) {
        MrTreeType type = mr_tree_type(tree);
        MrTree *copy = type == MR_TREE_MAP    ? mr_tree_new_map()
                       : type == MR_TREE_LIST ? mr_tree_new_list()
                                              : NULL;

        if (type == MR_TREE_STRING)
                return mr_tree_new_string(filled_text(lowering, workload, mr_tree_string(tree)));
        for (size_t i = 0; copy && i < mr_tree_size(tree); i++) {
                MrTree *value = filled(lowering, workload, mr_tree_at(tree, i));
                if (type == MR_TREE_MAP)
                        mr_tree_set(copy, mr_tree_key(tree, i), value);
                else
                        mr_tree_append(copy, value);
        }
        return copy ? copy : mr_tree_copy(tree);
}

static void add_asked(MrTree *volumes, MrTree *take_volume) {
        MrTree *directory = mr_tree_get(mr_tree_append(volumes, take_volume), "emptyDir");
        const MrTree *limit = mr_tree_get(directory, "sizeLimit");

        if (limit)
                set_limit(directory, limit);
}

static void add_volumes(Lowering *lowering, const MrWorkload *workload, const NodeFiles *files,
                        MrTree *spec) {
        MrTree *volumes = mr_tree_need_list(spec, "volumes");

        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, workload->node)
                add_storage(lowering, &part->volume, volumes);
        project_files(workload, files, NULL, add_volume(volumes, NODE_VOLUME));
        add_scratch(workload, volumes);
}

/* Default pull secrets. The user's template overrides them. */
static void set_pull_secrets(const Lowering *lowering, MrTree *spec) {
        const MrTree *names = lowering->kube.image_pull_secrets;

        for (size_t i = 0; i < mr_tree_size(names); i++) {
                MrTree *list = mr_tree_need_list(spec, "imagePullSecrets");
                mr_tree_set_string(mr_tree_append(list, mr_tree_new_map()), "name",
                                   mr_tree_string(mr_tree_at(names, i)));
        }
}

void pod_add_details(Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        MrTree *volumes = mr_tree_need_list(spec, "volumes");
        const MrTree *asked = mr_tree_get(workload->pod, "volumes");
        const MrTree *templated = mr_tree_get(workload->pod, "templatedVolumes");

        for (size_t i = 0; i < mr_tree_size(asked); i++)
                add_asked(volumes, mr_tree_copy(mr_tree_at(asked, i)));
        for (size_t i = 0; i < mr_tree_size(templated); i++)
                add_asked(volumes, filled(lowering, workload, mr_tree_at(templated, i)));
        /* Only a pod without pull secrets gets those of its account, which an image stream needs.
         */
        if (!lower_built(lowering, workload).is_stream)
                set_pull_secrets(lowering, spec);
        apply_asked(lowering, workload, spec);
}

#define LONG_STOP_SEC 900
/* Fingerprints keep the default of earlier releases, so that an upgrade restarts no pod. */
#define FORMER_STOP_SEC 300

bool pod_has_long_default(const MrWorkload *workload) {
        return workload->stop_timeout_sec == LONG_STOP_SEC &&
               mr_strings_has(&workload->duties, "data") &&
               mr_tree_get_int(workload->pod, "terminationGracePeriodSeconds", -1) < 0;
}

MrTree *lower_pod(Lowering *lowering, const MrWorkload *workload, const NodeFiles *files) {
        MrTree *template = mr_tree_new_map(), *spec = mr_tree_need_map(template, "spec");

        object_set_tags(lowering, mr_tree_need_map(template, "metadata"), &workload->pod_tags);
        mr_tree_set_string(spec, "serviceAccountName", workload->account);
        mr_tree_set_bool(spec, "automountServiceAccountToken", false);
        mr_tree_set_int(spec, "terminationGracePeriodSeconds",
                        pod_has_long_default(workload) ? FORMER_STOP_SEC
                                                       : workload->stop_timeout_sec);
        mr_tree_set(spec, "securityContext", user_context(!lowering->flavor->assigns_users));
        mr_tree_append(mr_tree_need_list(spec, "containers"), lower_container(lowering, workload));
        add_volumes(lowering, workload, files, spec);
        spread_group(lowering, workload, spec);
        pod_add_details(lowering, workload, spec);
        place_require_labels(lowering, workload, spec);
        return template;
}

/* Mounts the list of marker files that the launcher checks. */
static void add_known(const MrWorkload *workload, MrTree *volumes) {
        MrTree *projected = mr_tree_get(mr_tree_element(volumes, "name", NODE_VOLUME), "projected");
        MrTree *source = source_of(mr_tree_get(projected, "sources"), "configMap", workload->node);
        MrTree *item = mr_tree_append(mr_tree_need_list(source, "items"), mr_tree_new_map());

        mr_tree_set_string(item, "key", KNOWN_KEY);
        mr_tree_set_string(item, "path", KNOWN_FILE);
}

/* The pod's grace period applies to namespace deletion, garbage collection and drains. When all
 * nodes stop at once, those without a quorum use all of it, so it is long only for a node
 * with data. Our own restarts pass the full timeout (apply/act-grace.c). The value is not in the
 * fingerprint, so a change restarts nothing. */
static void set_grace(const MrWorkload *workload, MrTree *spec) {
        if (pod_has_long_default(workload))
                mr_tree_set_int(spec, "terminationGracePeriodSeconds", workload->stop_timeout_sec);
        else if (workload->stop_timeout_sec > GRACE_SEC &&
                 !mr_tree_get(workload->pod, "terminationGracePeriodSeconds"))
                mr_tree_set_int(spec, "terminationGracePeriodSeconds", GRACE_SEC);
}

/* The cluster autoscaler removes no machine with an emptyDir on disk, unless the pod lists it. */
static void allow_eviction(const Lowering *lowering, MrTree *template) {
        static const char key[] = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
        MrTree *annotations =
                mr_tree_need_map(mr_tree_need_map(template, "metadata"), "annotations");
        const char *asked = mr_tree_get_string(annotations, key);

        mr_tree_set_string(annotations, key,
                           asked ? mr_arena_strf(lowering->arena, "%s," RUN_VOLUME, asked)
                                 : RUN_VOLUME);
}

static bool has_text(const MrTree *tree, const char *part) {
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                if (has_text(mr_tree_at(tree, i), part))
                        return true;
        return strstr(mr_tree_string(tree) ?: "", part);
}

/* A spec with a section for each role is searched only in that of the node. */
static bool names_account_file(const MrResource *resource, const char *role) {
        const MrTree *spec = resource ? mr_tree_get(resource->tree, "spec") : NULL;

        return has_text(mr_tree_get(spec, role) ?: spec,
                        "/run/secrets/kubernetes.io/serviceaccount");
}

/* The token is not in the fingerprint. So an upgrade restarts no pod that runs without it. */
static void mount_used_token(const MrWorkload *workload, MrTree *spec) {
        if (mr_tree_type(mr_tree_get(workload->pod, "automountServiceAccountToken")) !=
                    MR_TREE_BOOL &&
            (names_account_file(workload->tags.owner, workload->role) ||
             names_account_file(workload->tags.whole, workload->role)))
                mr_tree_set_bool(spec, "automountServiceAccountToken", true);
}

void pod_select_architecture(const Lowering *lowering, MrTree *spec) {
        static const char key[] = "kubernetes.io/arch";

        if (lowering->kube.launcher_arch && !mr_tree_get(mr_tree_get(spec, "nodeSelector"), key))
                mr_tree_set_string(mr_tree_need_map(spec, "nodeSelector"), key,
                                   lowering->kube.launcher_arch);
}

void lower_pod_start(Lowering *lowering, const MrWorkload *workload, const NodeFiles *files,
                     MrTree *template) {
        MrTree *spec = mr_tree_get(template, "spec");
        MrTree *before = mr_tree_need_list(spec, "initContainers");

        project_files(workload, files,
                      mr_arena_strf(lowering->arena, "%s" FILES_SUFFIX, workload->node),
                      mr_tree_element(mr_tree_get(spec, "volumes"), "name", NODE_VOLUME));
        set_grace(workload, spec);
        spread_role(lowering, workload, spec);
        spread_zones(lowering, workload, spec);
        pod_select_architecture(lowering, spec);
        mount_used_token(workload, spec);
        allow_eviction(lowering, template);
        mr_tree_set_string(mr_tree_at(mr_tree_get(spec, "containers"), 0), "image",
                           container_image(lowering, workload));
        user_choose(lowering, workload, spec);
        user_pin_scc(lowering, workload, template);
        sizes_add(lowering, workload, mr_tree_at(mr_tree_get(spec, "containers"), 0));
        container_add_liveness(lowering, workload, mr_tree_at(mr_tree_get(spec, "containers"), 0));
        aliases_tell_launcher(lowering, mr_tree_at(mr_tree_get(spec, "containers"), 0));
        add_known(workload, mr_tree_get(spec, "volumes"));
        if (place_asks(lowering, workload->node)) {
                mr_tree_append(before, lower_place_container(lowering, workload));
                add_account(mr_tree_need_list(spec, "volumes"));
        }
        mr_tree_append(before, lower_init_container(lowering, workload));
}
