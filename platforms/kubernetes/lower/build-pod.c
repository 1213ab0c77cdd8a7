/* A build as a pod that runs Buildah. Its termination message is the image with its digest, or the
 * end of its log. */

#include "build.h"

#define BUILDER_IMAGE "quay.io/containers/buildah:v1.41.4"
#define RECIPE_DIRECTORY "/dockerfile"
#define PUSH_KEY ".dockerconfigjson"
#define PUSH_DIRECTORY "/build/.docker"
#define APPARMOR_ANNOTATION "container.apparmor.security.beta.kubernetes.io/"
/* An object holds 1 MiB. */
#define DOCKERFILE_MAX 1000000

static const char *recipe_name(const BuildJob *job) {
        return mr_arena_strf(job->lowering->arena, "%s" DOCKERFILE_SUFFIX, job->artifacts->group);
}

static MrTree *recipe(const BuildJob *job) {
        MrTree *body = build_object_new(job, "v1", "ConfigMap", recipe_name(job), NULL);

        mr_tree_set_string(mr_tree_need_map(body, "data"), "Dockerfile", job->dockerfile);
        return body;
}

/* A pod would wait for a missing Secret without saying so in its status. */
static const char *prepare(const BuildJob *job) {
        Lowering *lowering = job->lowering;
        const char *secret = job->asked->push_secret;
        MrAccount account = {.name = job->name, .tags = job->asked->tags};

        account.tags.template = job->asked->account;
        lower_account(lowering, &account);
        if (!secret || !lower_is_live(lowering) ||
            mr_facts_secret(lowering->facts, secret, PUSH_KEY))
                return NULL;
        return mr_arena_strf(lowering->arena, "the key " PUSH_KEY " of secret %s", secret);
}

static void put_options(const MrStrings *options, MrBuf *out) {
        for (size_t i = 0; i < options->n; i++)
                mr_buf_printf(out, " %s", options->items[i]);
}

/* A kubelet may still mount the previous Dockerfile, so the script waits for its own. */
static const char *script_of(const BuildJob *job) {
        MrArena *arena = job->lowering->arena;
        _cleanup_buf_ MrBuf text = {};

        mr_buf_printf(&text,
                      "until grep -q %s " RECIPE_DIRECTORY "/Dockerfile; do sleep 1; done\n"
                      "buildah build --storage-driver=vfs --isolation=chroot --tag=%s",
                      job->revision, job->output);
        if (job->logins)
                mr_buf_puts(&text, " --volume=" LOGINS_DIRECTORY ":" LOGINS_DIRECTORY ":ro");
        put_options(&job->asked->build_options, &text);
        mr_buf_puts(&text, " --file=" RECIPE_DIRECTORY "/Dockerfile " RECIPE_DIRECTORY "\n"
                           "buildah push --storage-driver=vfs --digestfile=/var/tmp/digest");
        put_options(&job->asked->push_options, &text);
        mr_buf_printf(&text, " %s\necho \"%s@$(cat /var/tmp/digest)\" >/dev/termination-log",
                      job->output, image_repository(arena, job->output));
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

/* Adds a volume of this kind and its mount. Returns the volume's source. */
static MrTree *mount(MrTree *spec, const char *name, const char *path, const char *kind) {
        MrTree *container = mr_tree_at(mr_tree_get(spec, "containers"), 0);
        MrTree *volume = mr_tree_append(mr_tree_need_list(spec, "volumes"), mr_tree_new_map());

        container_add_mount(container, name, path, false);
        mr_tree_set_string(volume, "name", name);
        return mr_tree_need_map(volume, kind);
}

static void add_push_secret(const BuildJob *job, MrTree *spec, MrTree *container) {
        MrTree *secret = mount(spec, "docker-credentials", PUSH_DIRECTORY, "secret");
        MrTree *item = mr_tree_append(mr_tree_need_list(secret, "items"), mr_tree_new_map());

        mr_tree_set_string(secret, "secretName", job->asked->push_secret);
        mr_tree_set_string(item, "key", PUSH_KEY);
        mr_tree_set_string(item, "path", "config.json");
        container_add_variable(container, "REGISTRY_AUTH_FILE", PUSH_DIRECTORY "/config.json");
}

/* Buildah needs the default capabilities of a container, so this drops none. */
static MrTree *add_container(const BuildJob *job, MrTree *spec) {
        const char *image = job->lowering->kube.builder_image;
        MrTree *container =
                mr_tree_append(mr_tree_need_list(spec, "containers"), mr_tree_new_map());
        MrTree *arguments = mr_tree_need_list(container, "args");

        mr_tree_set_string(container, "name", job->name);
        mr_tree_set_string(container, "image", image ? image : BUILDER_IMAGE);
        mr_tree_set_string(container, "imagePullPolicy", job->lowering->kube.image_pull_policy);
        mr_tree_set_string(container, "terminationMessagePolicy", "FallbackToLogsOnError");
        mr_tree_append(arguments, mr_tree_new_string("/bin/bash"));
        mr_tree_append(arguments, mr_tree_new_string("-ec"));
        mr_tree_append(arguments, mr_tree_new_string(script_of(job)));
        build_set_resources(job, container);
        return container;
}

/* Buildah mounts in a user namespace, which containerd's default AppArmor profile denies. A server
 * that resizes pods has the field for the profile. Older ones all read the annotation. */
static void allow_mounts(const BuildJob *job, MrTree *body, const MrTree *container) {
        const char *key = mr_arena_strf(job->lowering->arena, APPARMOR_ANNOTATION "%s", job->name);
        MrTree *annotations = mr_tree_find(body, "metadata.annotations", false),
               *spec = mr_tree_get(body, "spec");

        if (mr_tree_get(annotations, key) ||
            mr_tree_get(mr_tree_get(spec, "securityContext"), "appArmorProfile") ||
            mr_tree_get(mr_tree_get(container, "securityContext"), "appArmorProfile"))
                return;
        if (job->lowering->kube.resizes.yes)
                mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(spec, "securityContext"),
                                                    "appArmorProfile"),
                                   "type", "Unconfined");
        else
                mr_tree_set_string(annotations, key, "unconfined");
}

static MrTree *run(const BuildJob *job) {
        MrTree *body = build_object_new(job, "v1", "Pod", job->name, job->asked->pod);
        MrTree *spec = mr_tree_need_map(body, "spec"), *container = add_container(job, spec);
        MrWorkload details = {
                .node = job->name, .pod = job->asked->pod, .container = job->asked->container};

        mr_tree_set_string(spec, "restartPolicy", "Never");
        mr_tree_set_string(spec, "serviceAccountName", job->name);
        mr_tree_set_bool(spec, "automountServiceAccountToken", false);
        mr_tree_set_string(mount(spec, "dockerfile", RECIPE_DIRECTORY, "configMap"), "name",
                           recipe_name(job));
        mount(spec, "build-context", "/var/tmp", "emptyDir");
        if (job->asked->push_secret)
                add_push_secret(job, spec, container);
        if (job->logins)
                mr_tree_set_string(mount(spec, "millrace-logins", LOGINS_DIRECTORY, "secret"),
                                   "secretName", job->logins);
        container_add_details(job->lowering, &details, container);
        pod_add_details(job->lowering, &details, spec);
        allow_mounts(job, body, container);
        return body;
}

const Builder pod_builder = {
        .run_word = "pod",
        .dockerfile_max = DOCKERFILE_MAX,
        .recipe = recipe,
        .run = run,
        .prepare = prepare,
};
