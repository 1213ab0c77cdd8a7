/* The controllers of sets and claims, and the kubelet. */

#include "sim/world/large.h"
#include "sizes.h"

#define BAD_STORAGE_EXIT 65
#define BACK_OFF_USEC (10 * SIM_SEC)

static MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

static MrTree *hidden(MrTree *object) {
        return mr_tree_need_map(object, "sim");
}

MrTree *pod_of(const SimKafka *kafka, const char *node) {
        _cleanup_free_ char *name = mr_strf("%s-0", node);

        return mr_tree_get(objects_of(kafka, POD), name);
}

/* NULL for a pod that reads a claim. */
static const char *node_of(const MrTree *pod) {
        return mr_tree_get_string(mr_tree_get(pod, "sim"), "node");
}

bool pod_has_failed(const MrTree *pod) {
        return find(pod, "status.containerStatuses[0].state.waiting") ||
               find(pod, "status.conditions[PodScheduled]");
}

static SimDisk *disk_of(const SimKafka *kafka, const MrTree *holder, const char *key) {
        const int64_t number = mr_tree_get_int(holder, key, -1);

        return number < 0 ? NULL : kafka->disks.items[number];
}

/* --- neighbours */

/* Returns whether the neighbours let the pod be ready. */
static bool report_neighbours(const SimKafka *kafka, const MrTree *pod, MrTree *status) {
        const bool has_sidecar = has_neighbour(kafka, node_of(pod), "sidecar");

        if (has_sidecar) {
                MrTree *container = tree_add_named(status, "containerStatuses", "name", "sidecar");
                mr_tree_set_bool(container, "ready", false);
                mr_tree_set_string(
                        mr_tree_need_map(mr_tree_need_map(container, "state"), "waiting"), "reason",
                        "CrashLoopBackOff");
        }
        /* The control plane turns Ready off, and leaves the rest as the kubelet has reported it. */
        if (has_neighbour(kafka, node_of(pod), "silence")) {
                mr_tree_set_string(mr_tree_get(pod, "spec"), "nodeName", "silent");
                mr_tree_set_string(tree_add_named(status, "conditions", "type", "ContainersReady"),
                                   "status", "True");
                return false;
        }
        return !has_sidecar && !has_neighbour(kafka, node_of(pod), "gate");
}

/* --- claims */

static bool is_in_use(const SimKafka *kafka, const SimDisk *disk) {
        MR_TREE_EACH (pod, objects_of(kafka, POD)) {
                const MrTree *disks = find(pod, "sim.disks");
                for (size_t i = 0; i < mr_tree_size(disks); i++)
                        if (disk_of(kafka, disks, mr_tree_key(disks, i)) == disk)
                                return true;
        }
        return false;
}

/* A claim that is being deleted lasts as long as a scheduled pod has it. */
static void review_claim(SimKafka *kafka, MrTree *claim) {
        MrTree *requests = find(claim, "spec.resources.requests");
        SimDisk *disk = disk_of(kafka, hidden(claim), "disk");

        if (!disk) {
                mr_tree_set_int(hidden(claim), "disk", (int64_t) kafka->disks.n);
                disk = disk_new(kafka, object_name(claim), false);
                disk->is_in_pod = true;
                model_changed(kafka, "claim %s is new", disk->name);
        }
        if (object_is_deleted(claim) && !is_in_use(kafka, disk)) {
                disk->is_gone = true;
                model_changed(kafka, "claim %s is gone", disk->name);
                object_drop(kafka, CLAIM, disk->name);
        } else if (!mr_tree_equal(requests, find(claim, "status.capacity"))) {
                MrTree *status = mr_tree_need_map(claim, "status");
                mr_tree_set_string(mr_tree_get(claim, "spec"), "volumeName", disk->name);
                mr_tree_set_string(status, "phase", "Bound");
                mr_tree_set(status, "capacity", mr_tree_copy(requests));
                object_changed(kafka, CLAIM, claim, NULL);
        }
}

/* --- sets */

static void create_pod(SimKafka *kafka, const MrTree *set) {
        MrTree *pod = mr_tree_copy(find(set, "spec.template")),
               *metadata = mr_tree_get(pod, "metadata"),
               *owner = tree_add_named(metadata, "ownerReferences", "kind", SET);
        _cleanup_free_ char *name = mr_strf("%s-0", object_name(set));

        mr_tree_set_string(pod, "kind", POD);
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", "default");
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"),
                           "statefulset.kubernetes.io/pod-name", name);
        mr_tree_set_string(owner, "name", object_name(set));
        mr_tree_set_bool(owner, "controller", true);
        mr_tree_set_string(hidden(pod), "node", object_name(set));
        tree_carry(mr_tree_get(metadata, "labels"), "controller-revision-hash",
                   mr_tree_get(set, "status"), "updateRevision");
        if (kafka->kubernetes->tells_zone)
                mr_tree_set_string(mr_tree_get(metadata, "labels"), ZONE_LABEL, "a");
        server_admit(kafka, object_name(set), pod);
        if (quotas_admit(kafka, set, pod))
                object_changed(kafka, POD, object_add(kafka, POD, pod), NULL);
        else
                mr_tree_free(pod);
}

bool kubernetes_wants_pod(const SimKafka *kafka, const char *node) {
        const MrTree *set = mr_tree_get(objects_of(kafka, SET), node);

        return !object_is_deleted(set) && mr_tree_int(find(set, "spec.replicas"), 0) > 0;
}

static void review_set(SimKafka *kafka, const MrTree *set) {
        const MrTree *pod = pod_of(kafka, object_name(set));
        const bool runs = kubernetes_wants_pod(kafka, object_name(set));

        if (runs && !pod && !has_neighbour(kafka, object_name(set), "quota"))
                create_pod(kafka, set);
        else if (!runs && pod)
                object_delete(kafka, POD, object_name(pod));
        else if (object_is_deleted(set))
                object_drop(kafka, SET, object_name(set));
}

/* --- pods */

static void date_condition(MrTree *condition, const MrTree *pod) {
        const MrTree *last = mr_tree_element(find(pod, "status.conditions"), "type",
                                             mr_tree_get_string(condition, "type"));

        if (mr_tree_equal(mr_tree_get(last, "status"), mr_tree_get(condition, "status")))
                tree_carry(condition, "lastTransitionTime", last, "lastTransitionTime");
        else
                set_time(condition, "lastTransitionTime");
}

static void set_status(SimKafka *kafka, MrTree *pod, MrTree *take_status) {
        _cleanup_(mr_tree_freep) MrTree *status = take_status;

        sizes_report(kafka, pod, status);
        if (mr_tree_equal(status, find(pod, "sim.status")))
                return;
        mr_tree_set(hidden(pod), "status", mr_tree_copy(status));
        MR_TREE_EACH_IN (condition, status, "conditions")
                date_condition(condition, pod);
        mr_tree_set(pod, "status", TAKE(status));
        object_changed(kafka, POD, pod, NULL);
}

static MrTree *add_container(const MrTree *pod, MrTree *status) {
        return tree_add_named(status, "containerStatuses", "name",
                              mr_tree_string(find(pod, "spec.containers[0].name")));
}

/* The launcher names an annotation, which does the same as this command. */
static void report_end(const MrTree *pod, MrTree *container, int exit_code) {
        MrTree *end = mr_tree_need_map(mr_tree_need_map(container, "lastState"), "terminated");
        _cleanup_free_ char *advice =
                mr_strf("its disk is empty; millctl start-empty %s", node_of(pod));

        mr_tree_set_int(end, "exitCode", exit_code);
        if (exit_code == BAD_STORAGE_EXIT)
                mr_tree_set_string(end, "message", advice);
}

/* `exit_code` is 0 while the container runs. */
static void report(SimKafka *kafka, MrTree *pod, bool is_ready, int exit_code) {
        MrTree *status = mr_tree_new_map(), *container = add_container(pod, status),
               *state = mr_tree_need_map(container, "state");

        mr_tree_set_string(status, "phase", "Running");
        mr_tree_set_string(status, "podIP", "192.0.2.1");
        mr_tree_set_string(tree_add_named(status, "conditions", "type", "Ready"), "status",
                           report_neighbours(kafka, pod, status) && is_ready ? "True" : "False");
        mr_tree_set_bool(container, "ready", is_ready);
        if (exit_code == 0)
                tree_carry(mr_tree_need_map(state, "running"), "startedAt", hidden(pod),
                           "startedAt");
        else {
                mr_tree_set_string(mr_tree_need_map(state, "waiting"), "reason",
                                   "CrashLoopBackOff");
                report_end(pod, container, exit_code);
                mr_tree_set_int(hidden(pod), "retry", (int64_t) (kafka->sim->now + BACK_OFF_USEC));
        }
        set_status(kafka, pod, status);
}

/* The container has passed its probes before. */
static void report_failed_probe(SimKafka *kafka, MrTree *pod) {
        MrTree *status = mr_tree_new_map(), *container = add_container(pod, status);

        mr_tree_set_string(status, "phase", "Running");
        mr_tree_set_string(status, "podIP", "192.0.2.1");
        mr_tree_set_string(tree_add_named(status, "conditions", "type", "Ready"), "status",
                           "False");
        mr_tree_set_string(tree_add_named(status, "conditions", "type", "ContainersReady"),
                           "status", "False");
        mr_tree_set_bool(container, "started", true);
        tree_carry(mr_tree_need_map(mr_tree_need_map(container, "state"), "running"), "startedAt",
                   hidden(pod), "startedAt");
        set_status(kafka, pod, status);
}

static void report_unscheduled(SimKafka *kafka, MrTree *pod, const char *message) {
        MrTree *status = mr_tree_new_map(),
               *condition = tree_add_named(status, "conditions", "type", "PodScheduled");

        mr_tree_set_string(condition, "status", "False");
        mr_tree_set_string(condition, "reason", "Unschedulable");
        mr_tree_set_string(condition, "message", message);
        set_status(kafka, pod, status);
}

/* Gives the pod its disks, by the names of its volumes. */
static bool schedule(SimKafka *kafka, MrTree *pod) {
        _cleanup_(mr_tree_freep) MrTree *disks = mr_tree_new_map();

        if (!sizes_fit(kafka, pod)) {
                report_unscheduled(kafka, pod,
                                   sizes_are_refused(kafka, pod) ? "Insufficient memory"
                                                                 : "no match");
                return false;
        }
        MR_TREE_EACH (volume, find(pod, "spec.volumes")) {
                const char *name = mr_tree_string(find(volume, "persistentVolumeClaim.claimName"));
                const MrTree *claim = name ? mr_tree_get(objects_of(kafka, CLAIM), name) : NULL;
                _cleanup_free_ char *why = name ? sizes_refuse_claim(kafka, name) : NULL;
                if (why) {
                        report_unscheduled(kafka, pod, why);
                        return false;
                }
                tree_carry(disks, mr_tree_get_string(volume, "name"), find(claim, "sim"), "disk");
        }
        MR_TREE_EACH (volume, find(pod, "spec.volumes")) {
                const char *name = mr_tree_get_string(volume, "name");
                if (!mr_tree_get(volume, "emptyDir") || !mr_starts_with(name, "data"))
                        continue;
                _cleanup_free_ char *full = mr_strf("%s-%s", name, node_of(pod));
                mr_tree_set_int(disks, name, (int64_t) kafka->disks.n);
                disk_new(kafka, full, true)->is_in_pod = true;
        }
        mr_tree_set(hidden(pod), "disks", TAKE(disks));
        return true;
}

static MrTree *arguments_of(const char *launch) {
        static const char word[] = "\nprepare-argument ";
        MrTree *arguments = mr_tree_new_list();

        for (const char *at = launch; at && (at = strstr(at, word));) {
                at += strlen(word);
                mr_tree_append(arguments, mr_tree_new_string_n(at, strcspn(at, "\n")));
        }
        return arguments;
}

/* Properties with a secret value are in the node's own Secret. */
static const char *secret_properties(const SimKafka *kafka, const MrTree *pod, MrBuf *text) {
        _cleanup_free_ char *name = mr_strf("%s-files", node_of(pod));
        const char *value = mr_tree_get_string(
                find(mr_tree_get(objects_of(kafka, MR_SECRET_COPY), name), "data"),
                "server.properties");

        return value && mr_unbase64(value, strlen(value), text) >= 0 ? mr_buf_text(text) : NULL;
}

/* Returns the launcher's exit code, or 0 if the process runs. */
static int launch(SimKafka *kafka, MrTree *pod) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrTree *files =
                find(mr_tree_get(objects_of(kafka, "ConfigMap"), node_of(pod)), "data");
        _cleanup_(mr_tree_freep) MrTree *arguments =
                arguments_of(mr_tree_get_string(files, "launch"));
        _cleanup_buf_ MrBuf secret = {};
        SimLaunch launch = {
                .name = node_of(pod),
                .version =
                        mr_tree_string(find(pod, "metadata.annotations[\"millrace.io/version\"]")),
                .is_zookeeper = mr_tree_get(files, "zoo.cfg"),
                .properties = mr_tree_get_string(files, "zoo.cfg")
                                      ?: mr_tree_get_string(files, "server.properties") ?: secret_properties(kafka, pod, &secret),
                .arguments = arguments,
        };

        if (!files || sizes_kill(kafka, pod) ||
            mr_tree_get(kafka->kubernetes->broken, launch.name) ||
            files_block_pod(kafka, mr_tree_get(pod, "spec")) ||
            !files_give_zone(pod, mr_tree_get_string(files, "launch")) ||
            !files_suffice_in_pod(kafka, pod, launch.properties))
                return 1;
        MR_TREE_EACH (mount, find(pod, "spec.containers[0].volumeMounts")) {
                const char *path = mr_tree_get_string(mount, "mountPath");
                SimDisk *disk =
                        disk_of(kafka, find(pod, "sim.disks"), mr_tree_get_string(mount, "name"));
                if (!disk || launch.n_mounts == SIM_DIRS_MAX)
                        continue;
                if (!disk->is_formatted && strstr(mr_tree_get_string(files, "known") ?: "",
                                                  mr_arena_strf(arena, "%s/", path)))
                        return BAD_STORAGE_EXIT;
                launch.mounts[launch.n_mounts++] = (SimDir){mr_arena_strdup(arena, path), disk};
        }
        process_start(kafka, &launch);
        set_time(hidden(pod), "startedAt");
        mr_tree_remove(hidden(pod), "unprobed");
        return 0;
}

/* Of Connect, MirrorMaker or the bridge. Only its start is simulated. */
static void run_worker(SimKafka *kafka, MrTree *pod) {
        if (!files_block_pod(kafka, mr_tree_get(pod, "spec")))
                mr_tree_set_bool(hidden(pod), "works", true);
        report(kafka, pod, find(pod, "sim.works"), !find(pod, "sim.works"));
}

/* The kubelet restarts a container whose image has changed, and resizes one in place. */
static void follow_spec(SimKafka *kafka, MrTree *pod) {
        const MrTree *container = find(pod, "spec.containers[0]");
        const char *image = mr_tree_string(find(pod, "sim.image")),
                   *limit = mr_tree_string(find(sizes_grant(kafka, pod), "limits.cpu"));
        uint64_t milli = 0;

        if (!mr_streq(image, mr_tree_get_string(container, "image"))) {
                if (image)
                        model_changed(kafka, "%s has another image", object_name(pod));
                process_end(kafka, image ? process_find(kafka, node_of(pod)) : NULL, true);
                tree_carry(hidden(pod), "image", container, "image");
        }
        if (limit && mr_parse_milli(limit, &milli) < 0)
                abort();
        process_limit(kafka, process_find(kafka, node_of(pod)), (int64_t) milli);
}

/* Up to Kubernetes 1.34, a kubelet that restarts forgets the results of its probes. It reports each
 * container as not started until the startup probe has passed again. */
void kubernetes_restart_kubelet(SimKafka *kafka, const char *node, int64_t sec) {
        if (!kafka->kubernetes || kafka->kubernetes->tells_zone)
                return;
        MR_TREE_EACH (pod, objects_of(kafka, POD))
                if (!node || mr_streq(node, node_of(pod)))
                        mr_tree_set_int(hidden(pod), "unprobed",
                                        (int64_t) (kafka->sim->now + (uint64_t) sec * SIM_SEC));
}

static bool is_unprobed(const SimKafka *kafka, MrTree *pod, const SimProcess *process) {
        if ((int64_t) kafka->sim->now >= mr_tree_get_int(hidden(pod), "unprobed", 0) &&
            !process->is_starved && files_pass_probe(kafka, process))
                mr_tree_remove(hidden(pod), "unprobed");
        return find(pod, "sim.unprobed");
}

static void run_node(SimKafka *kafka, MrTree *pod) {
        SimProcess *process = process_find(kafka, node_of(pod));

        if (!mr_streq(mr_tree_string(find(pod, "metadata.labels[\"strimzi.io/kind\"]")), "Kafka"))
                return run_worker(kafka, pod);
        follow_spec(kafka, pod);
        if (process && process->has_ended) {
                report(kafka, pod, false, 0);
        } else if (process && process->failure) {
                process_end(kafka, process, false);
                report(kafka, pod, false, 1);
        } else if (process && find(pod, "sim.unprobed") && is_unprobed(kafka, pod, process)) {
                report(kafka, pod, false, 0);
        } else if (process && process->is_ready &&
                   (process->is_starved || !files_pass_probe(kafka, process)))
                report_failed_probe(kafka, pod);
        else if (process)
                report(kafka, pod, process->is_ready, 0);
        else if ((int64_t) kafka->sim->now >= mr_tree_get_int(hidden(pod), "retry", 0))
                report(kafka, pod, false, launch(kafka, pod));
}

/* It ends at once, and reports whether its claim has messages. */
static void run_reader(SimKafka *kafka, MrTree *pod) {
        const MrTree *disks = find(pod, "sim.disks");
        const SimDisk *disk = disk_of(kafka, disks, mr_tree_key(disks, 0));
        _cleanup_(mr_tree_freep) MrTree *result = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        MrTree *status = mr_tree_new_map(),
               *end = mr_tree_need_map(mr_tree_need_map(add_container(pod, status), "state"),
                                       "terminated");

        mr_tree_set_bool(result, "empty", disk_used(kafka, disk) == disk->foreign_bytes);
        mr_json_write(result, 0, &text);
        mr_tree_set_int(end, "exitCode", 0);
        mr_tree_set_string(end, "message", mr_buf_text(&text));
        mr_tree_set_string(status, "phase", "Succeeded");
        set_status(kafka, pod, status);
}

void pod_end(SimKafka *kafka, const MrTree *pod) {
        const MrTree *disks = find(pod, "sim.disks");

        process_end(kafka, process_find(kafka, node_of(pod)), true);
        /* A drain may take a ZooKeeper server and a broker at once. The broker's shutdown waits
         * for the election. */
        if (find(pod, "sim.is_evicted"))
                quorum_review(kafka);
        for (size_t i = 0; i < mr_tree_size(disks); i++) {
                SimDisk *disk = disk_of(kafka, disks, mr_tree_key(disks, i));
                disk->is_gone |= disk->is_ephemeral;
        }
        object_drop(kafka, POD, object_name(pod));
}

static void terminate(SimKafka *kafka, MrTree *pod) {
        const int64_t grace =
                mr_tree_int(find(pod, "metadata.deletionGracePeriodSeconds")
                                    ?: find(pod, "spec.terminationGracePeriodSeconds"),
                            30);
        const uint64_t usec = sim_large_stop(kafka->sim, node_of(pod), grace);

        if (usec > 0) {
                mr_tree_set_int(hidden(pod), "exits", (int64_t) (kafka->sim->now + usec));
                process_end(kafka, process_find(kafka, node_of(pod)), true);
                quorum_review(kafka);
                report(kafka, pod, false, 0);
        }
        if ((int64_t) kafka->sim->now >= mr_tree_get_int(hidden(pod), "exits", 0))
                pod_end(kafka, pod);
}

static void review_pod(SimKafka *kafka, MrTree *pod) {
        if (object_is_deleted(pod))
                terminate(kafka, pod);
        else if (find(pod, "sim.disks"))
                (node_of(pod) ? run_node : run_reader)(kafka, pod);
        else
                (void) schedule(kafka, pod);
}

/* Backwards, because a review may drop its object. */
void kubernetes_review(SimKafka *kafka) {
        const MrTree *claims = objects_of(kafka, CLAIM), *pods = objects_of(kafka, POD),
                     *sets = objects_of(kafka, SET);

        evictions_review(kafka);
        for (size_t i = mr_tree_size(claims); i-- > 0;)
                review_claim(kafka, mr_tree_at(claims, i));
        for (size_t i = mr_tree_size(pods); i-- > 0;)
                review_pod(kafka, mr_tree_at(pods, i));
        for (size_t i = mr_tree_size(sets); i-- > 0;)
                review_set(kafka, mr_tree_at(sets, i));
        routers_review(kafka);
}

void kubernetes_take_down(SimKafka *kafka, const char *name, bool is_clean) {
        MrTree *pod = pod_of(kafka, name);

        mr_tree_set(kafka->kubernetes->broken, name, NULL);
        process_end(kafka, process_find(kafka, name), is_clean);
        if (find(pod, "sim.disks"))
                report(kafka, pod, false, 1);
}

void kubernetes_heal(SimKafka *kafka, const char *name) {
        if (find(pod_of(kafka, name), "sim.unprobed"))
                mr_tree_remove(hidden(pod_of(kafka, name)), "unprobed");
        mr_tree_remove(kafka->kubernetes->broken, name);
        mr_tree_remove(kafka->kubernetes->neighbours, name);
        mr_tree_remove(kafka->kubernetes->neighbours, "");
}

void sim_kubernetes_delete_pod(Sim *sim, const char *name) {
        SimKafka *kafka = sim->kafka;
        const MrTree *pod = kafka->kubernetes ? mr_tree_get(objects_of(kafka, POD), name) : NULL;

        if (!node_of(pod))
                return;
        sim_kafka_take_down(sim, node_of(pod), true);
        MR_TREE_EACH (claim, objects_of(kafka, CLAIM)) {
                SimDisk *disk = disk_of(kafka, find(claim, "sim"), "disk");
                if (object_is_deleted(claim) && disk && mr_streq(disk->node, node_of(pod)))
                        sim_kafka_wipe(sim, disk);
        }
        mr_tree_remove(kafka->kubernetes->broken, node_of(pod));
        object_delete(kafka, POD, name);
}

void sim_kubernetes_scale_down(Sim *sim, const char *node) {
        MrTree *set = mr_tree_get(objects_of(sim->kafka, SET), node);

        mr_tree_set_int(mr_tree_get(set, "spec"), "replicas", 0);
        object_changed(sim->kafka, SET, set, NULL);
}
