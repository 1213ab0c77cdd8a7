/* The containers of a pod. An init container copies the launcher into a volume, so the main image
 * needs only Java and /opt/SOFTWARE/libs. */

#include <string.h>

#include "adoption.h"
#include "internal/names.h"
#include "internal/node-parts.h"

/* A busy machine may take long to run a probe. That must not count as a failure. */
#define PROBE_SLACK_SEC 60
/* The default is the daemon's own image, which contains both programs. */
#define LAUNCHER_IMAGE "registry.invalid/millrace/millraced:" MILLRACE_VERSION
#define DEFAULT_REGISTRY "docker.io/"
#define LAUNCHER "/usr/libexec/millrace/millrace-launch"
#define PLACE "/usr/libexec/millrace/millrace-place"

/* Our processes need no privileges. */
static MrTree *security(void) {
        MrTree *context = mr_tree_new_map();
        MrTree *dropped = mr_tree_need_list(mr_tree_need_map(context, "capabilities"), "drop");

        mr_tree_append(dropped, mr_tree_new_string("ALL"));
        mr_tree_set_bool(context, "allowPrivilegeEscalation", false);
        mr_tree_set_bool(context, "readOnlyRootFilesystem", true);
        return context;
}

void container_add_mount(MrTree *container, const char *name, const char *path, bool is_read_only) {
        MrTree *mount =
                mr_tree_append(mr_tree_need_list(container, "volumeMounts"), mr_tree_new_map());

        mr_tree_set_string(mount, "name", name);
        mr_tree_set_string(mount, "mountPath", path);
        if (is_read_only)
                mr_tree_set_bool(mount, "readOnly", true);
}

static MrTree *container_new(const Lowering *lowering, const char *name, const char *image) {
        MrTree *container = mr_tree_new_map();

        mr_tree_set_string(container, "name", name);
        mr_tree_set_string(container, "image", image);
        mr_tree_set_string(container, "imagePullPolicy", lowering->kube.image_pull_policy);
        mr_tree_set(container, "securityContext", security());
        return container;
}

/* Appends the user's entries. The API server rejects duplicates, so ours win. */
static void add_asked(MrTree *container, const MrTree *asked, const char *key, const char *id) {
        const MrTree *list = mr_tree_get(asked, key);

        MR_TREE_EACH (entry, list)
                if (!mr_tree_element(mr_tree_get(container, key), id,
                                     mr_tree_get_string(entry, id)))
                        mr_tree_append(mr_tree_need_list(container, key), mr_tree_copy(entry));
}

static void apply_asked(MrTree *container, const MrTree *asked) {
        add_asked(container, asked, "env", "name");
        add_asked(container, asked, "volumeMounts", "mountPath");
        object_copy(container, asked, "securityContext");
}

/* The API server drops empty values, and adds defaults. */
static bool covers(const MrTree *seen, const MrTree *asked) {
        for (size_t i = 0; i < mr_tree_size(asked); i++)
                if (!covers(mr_tree_type(asked) == MR_TREE_MAP
                                    ? mr_tree_get(seen, mr_tree_key(asked, i))
                                    : mr_tree_at(seen, i),
                            mr_tree_at(asked, i)))
                        return false;
        _cleanup_buf_ MrBuf a = {}, b = {};
        if (mr_tree_type(asked) == MR_TREE_NULL || !mr_tree_text(asked, &a))
                return true;
        if (!seen)
                return a.size == 0 || mr_streq(mr_buf_text(&a), "false");
        return mr_tree_text(seen, &b) && mr_streq(mr_buf_text(&a), mr_buf_text(&b));
}

static bool has_entries(const MrTree *container, const MrTree *asked, const char *key,
                        const char *id) {
        const MrTree *list = mr_tree_get(asked, key);

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(list, i), id);
                /* Of duplicates, only the first has ever counted. */
                if (!mr_streq(name, RUN_DIRECTORY) &&
                    !covers(mr_tree_element(mr_tree_get(container, key), id, name),
                            mr_tree_element(list, id, name)))
                        return false;
        }
        return true;
}

bool container_has_asked(const MrTree *container, const MrTree *asked) {
        return has_entries(container, asked, "env", "name") &&
               has_entries(container, asked, "volumeMounts", "mountPath") &&
               covers(mr_tree_get(container, "securityContext"),
                      mr_tree_get(asked, "securityContext"));
}

MrPairs lower_proxies(const Lowering *lowering, const MrWorkload *workload) {
        const MrTree *proxies = lowering->kube.proxies;
        MrPairs ret = {};

        for (size_t i = 0; i < mr_tree_size(proxies); i++)
                if (!mr_tree_element(mr_tree_get(workload->container, "env"), "name",
                                     mr_tree_key(proxies, i)))
                        mr_pairs_set(lowering->arena, &ret, mr_tree_key(proxies, i),
                                     mr_tree_string(mr_tree_at(proxies, i)));
        return ret;
}

void container_add_variable(MrTree *container, const char *name, const char *value) {
        MrTree *entry = mr_tree_append(mr_tree_need_list(container, "env"), mr_tree_new_map());

        mr_tree_set_string(entry, "name", name);
        mr_tree_set_string(entry, "value", value);
}

void container_add_details(const Lowering *lowering, const MrWorkload *workload,
                           MrTree *container) {
        MrPairs proxies = lower_proxies(lowering, workload);

        for (size_t i = 0; i < proxies.n; i++)
                container_add_variable(container, proxies.items[i].key, proxies.items[i].value);
        apply_asked(container, workload->container);
}

static void set_amount(MrTree *container, const char *key, const char *name, const char *text) {
        MrTree *resources = mr_tree_need_map(container, "resources");

        mr_tree_set_string(mr_tree_need_map(resources, key), name, text);
}

static void copy_amount(MrTree *container, const char *key, const char *name,
                        const MrTree *amount) {
        _cleanup_buf_ MrBuf text = {};

        if (!mr_streq(name, "memory") && !mr_streq(name, "cpu") &&
            mr_tree_type(amount) != MR_TREE_NULL && mr_tree_text(amount, &text))
                set_amount(container, key, name, mr_buf_text(&text));
}

/* Copies the resources other than CPU and memory. */
static void copy_amounts(const MrWorkload *workload, MrTree *container) {
        static const char *const sides[] = {"limits", "requests"};

        for (size_t i = 0; i < MR_ELEMENTS(sides); i++) {
                const MrTree *amounts = mr_tree_get(workload->resources, sides[i]);
                for (size_t k = 0; k < mr_tree_size(amounts); k++)
                        copy_amount(container, sides[i], mr_tree_key(amounts, k),
                                    mr_tree_at(amounts, k));
        }
}

static void set_ports(const Lowering *lowering, const MrWorkload *workload, MrTree *container) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, workload->node) {
                if (part->endpoint.loopback_only)
                        continue;
                MrTree *entry =
                        mr_tree_append(mr_tree_need_list(container, "ports"), mr_tree_new_map());
                mr_tree_set_string(entry, "name", part->endpoint.name);
                mr_tree_set_int(entry, "containerPort", inner_port(&part->endpoint));
                mr_tree_set_string(entry, "protocol", "TCP");
        }
}

static void set_check(MrTree *probe) {
        static const char *const command[] = {RUN_DIRECTORY "/launch", "--ready", NODE_DIRECTORY};
        MrTree *list = mr_tree_need_list(mr_tree_need_map(probe, "exec"), "command");

        for (size_t i = 0; i < MR_ELEMENTS(command); i++)
                mr_tree_append(list, mr_tree_new_string(command[i]));
        mr_tree_set_int(probe, "timeoutSeconds", 5);
}

/* The readiness probe checks only that the ports are bound; the operand judges cluster health.
 * The startup probe runs often to keep rolls fast, and allows a day because recovery can be slow.
 */
static void set_probes(const MrWorkload *workload, MrTree *container) {
        static const char *const keys[] = {"initialDelaySeconds", "timeoutSeconds", "periodSeconds",
                                           "successThreshold", "failureThreshold"};
        MrTree *ready = mr_tree_need_map(container, "readinessProbe"),
               *started = mr_tree_need_map(container, "startupProbe");

        set_check(ready);
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                object_copy(ready, workload->readiness, keys[i]);
        set_check(started);
        mr_tree_set_int(started, "periodSeconds", 2);
        mr_tree_set_int(started, "failureThreshold", 43200);
}

static const char *launcher_image(const Lowering *lowering) {
        const char *image = lowering->kube.launcher_image;

        return image ? image : LAUNCHER_IMAGE;
}

static int64_t first_ready_port(const Lowering *lowering, const MrWorkload *workload) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, workload->node)
                if (part->endpoint.is_ready_check)
                        return inner_port(&part->endpoint);
        return 0;
}

/* The probe is not in the fingerprint, so a pod gets it at its next restart. It reads no file,
 * because those may already be meant for the next pod. A hung process needs no grace period. */
void container_add_liveness(const Lowering *lowering, const MrWorkload *workload,
                            MrTree *container) {
        MrTree *probe = mr_tree_need_map(container, "livenessProbe"),
               *command = mr_tree_need_list(mr_tree_need_map(probe, "exec"), "command");
        int64_t timeout = mr_tree_get_int(workload->liveness, "timeoutSeconds", 5),
                delay = mr_tree_get_int(workload->liveness, "initialDelaySeconds", 15);
        _cleanup_free_ char *settings =
                mr_strf("port=%lld,timeoutSeconds=%lld",
                        (long long) first_ready_port(lowering, workload), (long long) timeout);

        mr_tree_append(command, mr_tree_new_string(RUN_DIRECTORY "/launch"));
        mr_tree_append(command, mr_tree_new_string("--ended"));
        mr_tree_append(command, mr_tree_new_string(settings));
        /* The API server drops a zero. */
        if (delay > 0)
                mr_tree_set_int(probe, "initialDelaySeconds", delay);
        mr_tree_set_int(probe, "timeoutSeconds", timeout + PROBE_SLACK_SEC);
        mr_tree_set_int(probe, "terminationGracePeriodSeconds", 1);
        object_copy(probe, workload->liveness, "periodSeconds");
        object_copy(probe, workload->liveness, "failureThreshold");
}

static void set_mounts(const Lowering *lowering, const MrWorkload *workload, MrTree *container) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, workload->node)
                container_add_mount(container, part->volume.name,
                                    lower_volume_path(lowering, &part->volume), false);
        container_add_mount(container, NODE_VOLUME, NODE_DIRECTORY, true);
        container_add_mount(container, RUN_VOLUME, RUN_DIRECTORY, false);
        container_add_mount(container, SCRATCH_VOLUME, "/tmp", false);
}

static const MrTree *images_of(const Lowering *lowering, const MrWorkload *workload) {
        return mr_tree_get(mr_environment(lowering->facts)->images, workload->software);
}

/* If the settings list images of a software, unlisted versions are rejected. */
int check_image(const Lowering *lowering, const MrWorkload *workload, MrError *err) {
        const MrTree *images = images_of(lowering, workload);
        _cleanup_buf_ MrBuf known = {};

        if (workload->image || !images || adoption_image(lowering, workload) ||
            mr_tree_get_string(images, workload->version))
                return 0;
        for (size_t i = 0; i < mr_tree_size(images); i++)
                mr_buf_printf(&known, "%s%s", i > 0 ? ", " : "", mr_tree_key(images, i));
        return mr_fail(
                err, MR_INVALID, NULL,
                "the settings of the platform name no image of %s %s, only of %s; use one of "
                "these versions, or name an image",
                workload->software, workload->version, mr_buf_text(&known));
}

/* A node that exists keeps its image, so that no upgrade stops a plugin's nodes. */
const char *lower_lacks_image(const Lowering *lowering, const MrWorkload *workload) {
        if (mr_streq(workload->software, MR_DEFAULT_SOFTWARE) || workload->image ||
            images_of(lowering, workload))
                return NULL;
        const char *text = mr_arena_strf(
                lowering->arena,
                "no image of %s %s is named; set platform_config.images.%s.\"%s\" in "
                "millraced.yaml, or name an image in the spec if its kind has that field",
                workload->software, workload->version, workload->software, workload->version);
        lower_warn_once(lowering, "NoImage", text);
        return mr_facts_node(lowering->facts, workload->node) ? NULL : text;
}

const char *lower_image(const Lowering *lowering, const MrWorkload *workload) {
        const char *named =
                adoption_image(lowering, workload)
                        ?: mr_tree_get_string(images_of(lowering, workload), workload->version);

        if (workload->image || named)
                return workload->image ? workload->image : named;
        return mr_arena_strf(lowering->arena, DEFAULT_REGISTRY "apache/%s:%s", workload->software,
                             workload->version);
}

void lower_warn_once(const Lowering *lowering, const char *reason, const char *text) {
        const char *other, *message;

        for (size_t i = 0; i < mr_manifests_warnings(lowering->out); i++) {
                mr_manifests_warning_at(lowering->out, i, &other, &message);
                if (mr_streq(message, text))
                        return;
        }
        mr_manifests_warn(lowering->out, reason, "%s", text);
}

static void warn_of_jar(Lowering *lowering, const MrWorkload *workload, const char *jar,
                        const char *before, const char *after) {
        const char *text =
                mr_arena_strf(lowering->arena,
                              "the image %s has no %s, %s nodes of %s %s; name an image that has "
                              "it, in the spec or in the settings of the platform",
                              lower_image(lowering, workload), jar, before, workload->group, after);

        lower_warn_once(lowering, "NotInImage", text);
}

/* The launcher's image has it, for a node whose own image lacks it. */
#define SUPPLIED_AGENT "jmx_prometheus_javaagent"

/* The default image has only the upstream jars. */
static void warn_of_jars(Lowering *lowering, const MrWorkload *workload) {
        const Place *place = place_get(lowering, workload->node);

        if (workload->image || images_of(lowering, workload))
                return;
        for (size_t i = 0; i < place->jars.n; i++)
                if (!strstr(workload->supplied_jar ?: "", place->jars.items[i]) &&
                    !mr_streq(place->jars.items[i], SUPPLIED_AGENT))
                        warn_of_jar(lowering, workload, place->jars.items[i], "and", "run without");
        for (size_t i = 0; i < workload->jars.n; i++)
                warn_of_jar(lowering, workload, workload->jars.items[i], "without which",
                            "do not start");
}

const char *container_image(const Lowering *lowering, const MrWorkload *workload) {
        const char *built = lower_built(lowering, workload).image;

        return built ? built : lower_image(lowering, workload);
}

/* The fingerprint has the default image without its registry, as the pods of 0.2 do. */
static const char *compared_image(const Lowering *lowering, const MrWorkload *workload) {
        bool is_named = workload->image || images_of(lowering, workload) ||
                        lower_built(lowering, workload).image;

        return container_image(lowering, workload) + (is_named ? 0 : strlen(DEFAULT_REGISTRY));
}

MrTree *lower_container(Lowering *lowering, const MrWorkload *workload) {
        MrTree *container =
                container_new(lowering, workload->role, compared_image(lowering, workload));
        MrTree *command = mr_tree_need_list(container, "command");

        mr_tree_append(command, mr_tree_new_string(RUN_DIRECTORY "/launch"));
        mr_tree_append(command, mr_tree_new_string(NODE_DIRECTORY));
        mr_tree_append(command, mr_tree_new_string(RUN_DIRECTORY));
        set_ports(lowering, workload, container);
        copy_amounts(workload, container);
        set_probes(workload, container);
        set_mounts(lowering, workload, container);
        place_add_variables(lowering, workload, container);
        container_add_details(lowering, workload, container);
        warn_of_jars(lowering, workload);
        return container;
}

/* Init containers get the main container's resources. This costs nothing, because a pod is sized by
 * the maximum, and a ResourceQuota rejects containers without resources. */
static void set_resources(const Lowering *lowering, const MrWorkload *workload, MrTree *container) {
        sizes_add(lowering, workload, container);
        copy_amounts(workload, container);
}

MrTree *lower_place_container(Lowering *lowering, const MrWorkload *workload) {
        MrTree *container = container_new(lowering, PLACE_CONTAINER, launcher_image(lowering));
        MrTree *command = mr_tree_need_list(container, "command");

        mr_tree_append(command, mr_tree_new_string(PLACE));
        place_add_arguments(lowering, workload, command);
        set_resources(lowering, workload, container);
        object_set_field(container, "NODE_NAME", "spec.nodeName");
        container_add_mount(container, RUN_VOLUME, RUN_DIRECTORY, false);
        container_add_mount(container, API_VOLUME, ACCOUNT_DIRECTORY, true);
        apply_asked(container, workload->init);
        return container;
}

MrTree *lower_init_container(Lowering *lowering, const MrWorkload *workload) {
        MrTree *container = container_new(lowering, LAUNCHER_CONTAINER, launcher_image(lowering));
        MrTree *command = mr_tree_need_list(container, "command");

        mr_tree_append(command, mr_tree_new_string(LAUNCHER));
        mr_tree_append(command, mr_tree_new_string("--copy"));
        mr_tree_append(command, mr_tree_new_string(RUN_DIRECTORY "/launch"));
        if (workload->supplied_jar)
                container_add_variable(container, "MILLRACE_SUPPLY", workload->supplied_jar);
        if (mr_strings_has(&place_get(lowering, workload->node)->jars, SUPPLIED_AGENT))
                container_add_variable(container, "MILLRACE_SUPPLY_AGENT", SUPPLIED_AGENT);
        set_resources(lowering, workload, container);
        container_add_mount(container, RUN_VOLUME, RUN_DIRECTORY, false);
        apply_asked(container, workload->init);
        return container;
}
