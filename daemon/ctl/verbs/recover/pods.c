/* In pods, the script runs through the user's kubectl. Each command starts from what exists, so it
 * can follow any interruption. */

#include <unistd.h>

#include "ctl/verbs/recover/kubectl.h"
#include "internal/names.h"
#include "sdk/str.h"

#define EXIT_REPORT_SEC 5
#define WITHOUT_SLEEPER                                                                            \
        "{\"spec\":{\"template\":{\"spec\":{\"initContainers\":[{\"name\":\"" POD_SLEEPER          \
        "\",\"$patch\":\"delete\"}]}}}}"

/* The text of millrace-recover, which the image of a node does not have. */
extern const char recovery_script[];

typedef struct Visit {
        const Recovery *recovery;
        RecoveryNode *node;
        RecoveryCommand command;
        PodObjects objects;
        const char *pod;
        const char *waits; /* why the attempt must be repeated; it follows the node's name */
} Visit;

static int set_patch(const Visit *visit, const char *type, const char *patch, MrError *err) {
        return kubectl_run(visit->recovery, NULL,
                           KUBECTL_WORDS("patch", "statefulset",
                                         mr_set_name(visit->node->name).text, "--type", type,
                                         "--patch", patch),
                           NULL, err);
}

/* A clean shutdown would wait minutes for the quorum. */
static int pod_delete(const Visit *visit, MrError *err) {
        if (!visit->objects.pod || host_text(visit->objects.pod, "metadata.deletionTimestamp"))
                return 0;
        return kubectl_run(visit->recovery, NULL,
                           KUBECTL_WORDS("delete", "pod", visit->pod, "--grace-period=1",
                                         "--wait=false", "--ignore-not-found"),
                           NULL, err);
}

#define SCRIPT_WORDS(visit, name)                                                                  \
        KUBECTL_WORDS("exec", (visit)->command.input >= 0 ? "-ic" : "-c",                          \
                      pod_running_container(&(visit)->objects), (visit)->pod, "--", "bash", "-c",  \
                      recovery_script, "-", (name), (visit)->command.argument)

/* --- reading a disk */

/* The daemon and kubectl may look at different Kubernetes clusters. */
static int disk_read(const Visit *visit, MrBuf *out, bool *ret_has_log, MrError *err) {
        const char *own = host_text(visit->recovery->described, "status.clusterId");
        _cleanup_buf_ MrBuf text = {};

        int r = kubectl_run(visit->recovery, NULL, SCRIPT_WORDS(visit, "inspect"), &text, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", visit->node->name);
        if (out)
                mr_buf_puts(out, mr_buf_text(&text));
        _cleanup_(mr_tree_freep) MrTree *disk = login_pairs_read(&text, '=');
        const char *found = mr_tree_get_string(disk, "cluster");
        if (ret_has_log)
                *ret_has_log = recovery_has_log(disk);
        if (!own || !found || mr_streq(own, found))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "%s has the data of the cluster %s, not of %s; check its claim, and the "
                       "context of %s",
                       visit->node->name, found, own, visit->recovery->kubectl);
}

/* The container of a node without data runs only for moments, so its failure says nothing. */
static int inspect(Visit *visit, MrError *err) {
        const PodObjects *objects = &visit->objects;
        bool lacks_log = !pod_has_sleeper(objects) && pod_lacks_log(objects);

        if (pod_running_container(objects)) {
                int r = disk_read(visit, visit->command.out, NULL, lacks_log ? NULL : err);
                if (r >= 0 || !lacks_log)
                        return r;
        }
        if (!lacks_log) {
                visit->waits = "does not run, and may have the newest log; Kubernetes starts it "
                               "again within five minutes, or 'kubectl describe pod' shows why not";
                return 0;
        }
        visit->node->is_unread = true;
        mr_buf_printf(visit->command.out, "roles=%s\n",
                      mr_tree_get_string(objects->settings, "process.roles") ?: "");
        return 0;
}

/* --- stopping and starting */

/* A log that was not seen must not be replaced, because it may be the best. */
static int loss_confirm(const Visit *visit, MrError *err) {
        bool has_log = false;

        int r = visit->node->is_unread ? disk_read(visit, NULL, &has_log, err) : 0;
        if (r < 0 || !has_log)
                return r;
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "%s has a metadata log after all; run this command again to see the new "
                       "choice",
                       visit->node->name);
}

/* Only a voter needs a pod. The launcher refuses the disk of any other lost node. */
static int stop(Visit *visit, MrError *err) {
        const PodObjects *objects = &visit->objects;

        if (!visit->node->vote)
                return pod_running_container(objects) ? pod_delete(visit, err) : 0;
        visit->waits = "gets a pod that only sleeps; 'kubectl describe pod' shows its progress";
        if (!objects->set)
                return 0;
        if (!pod_set_has_sleeper(objects)) {
                _cleanup_free_ char *patch = pod_sleeper_patch(objects);
                return set_patch(visit, "json", patch, err);
        }
        if (mr_tree_find_int(objects->set, "spec.replicas", 1) == 0)
                return set_patch(visit, "merge", "{\"spec\":{\"replicas\":1}}", err);
        if (!pod_has_sleeper(objects))
                return pod_delete(visit, err);
        if (!pod_running_container(objects))
                return 0;
        visit->waits = NULL;
        return loss_confirm(visit, err);
}

/* The set may still create a pod from its former template, so this waits for one without it. */
static int start(Visit *visit, MrError *err) {
        const PodObjects *objects = &visit->objects;
        bool lacks_pod = !objects->pod && mr_tree_find_int(objects->set, "spec.replicas", 0) > 0;

        if (pod_set_has_sleeper(objects) || pod_has_sleeper(objects) || lacks_pod)
                visit->waits = "gets its usual pod";
        if (pod_set_has_sleeper(objects))
                return set_patch(visit, "strategic", WITHOUT_SLEEPER, err);
        return pod_has_sleeper(objects) ? pod_delete(visit, err) : 0;
}

/* --- the other commands */

/* All but an export change the disk, which is safe only while Kafka cannot start. */
static int script_run(Visit *visit, MrError *err) {
        const char *name = visit->command.name;

        if (!mr_streq(name, "export") && !pod_has_sleeper(&visit->objects))
                return mr_streq(name, "dismiss")
                               ? 0
                               : mr_fail(err, MR_TRANSIENT, NULL,
                                         "the pod of %s was replaced; run this command again",
                                         visit->node->name);
        if (!pod_running_container(&visit->objects)) {
                visit->waits = "does not run; 'kubectl describe pod' shows why";
                return 0;
        }
        int r = kubectl_stream(visit->recovery, &visit->node->login, SCRIPT_WORDS(visit, name),
                               visit->command.input, err);
        if (r <= 0)
                return r;
        return mr_fail(err, MR_INVALID, NULL,
                       "the step '%s' failed for %s for the reason above; correct it and run this "
                       "command again",
                       name, visit->node->name);
}

static int attempt(Visit *visit, MrError *err) {
        visit->waits = NULL;
        int r = kubectl_get_node(visit->recovery, visit->node, &visit->objects, err);
        if (r < 0)
                return r;
        if (mr_streq(visit->command.name, "inspect"))
                return inspect(visit, err);
        if (mr_streq(visit->command.name, "stop"))
                return stop(visit, err);
        return mr_streq(visit->command.name, "start") ? start(visit, err) : script_run(visit, err);
}

/* A survivor that has restarted exits whenever it has waited a minute for the quorum. That may
 * interrupt a command that reads its disk. Kubernetes reports the exit a moment later. */
static int attempt_despite_exit(Visit *visit, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        const int output = visit->node->login.output;

        int r = attempt(visit, &why);
        _cleanup_free_ char *before = mr_strdup(pod_run(&visit->objects));
        if (r < 0 && before) {
                sleep(EXIT_REPORT_SEC);
                if (kubectl_get_node(visit->recovery, visit->node, &visit->objects, NULL) >= 0 &&
                    !mr_streq(before, pod_run(&visit->objects)) &&
                    (output == 0 ||
                     (ftruncate(output, 0) == 0 && lseek(output, 0, SEEK_SET) == 0))) {
                        visit->waits = "has exited, and starts again";
                        return 0;
                }
        }
        mr_error_move(err, &why);
        return r;
}

static int run(Recovery *recovery, RecoveryNode *node, RecoveryCommand command, MrError *err) {
        _cleanup_(recovery_wait_done) RecoveryWait wait = {};
        _cleanup_free_ char *pod = mr_strdup(mr_pod_name(node->name).text);
        Visit visit = {recovery, node, command, .pod = pod};

        int r = attempt_despite_exit(&visit, err);
        while (r >= 0 && visit.waits) {
                _cleanup_free_ char *why = mr_strf("%s %s", node->name, visit.waits);
                r = recovery_wait(recovery, &wait, why, err);
                if (r >= 0)
                        r = attempt_despite_exit(&visit, err);
        }
        pod_objects_done(&visit.objects);
        return r;
}

/* A sleeper marks an interrupted run too, because a daemon without state can lose a hold. */
static int node_open(const Recovery *recovery, RecoveryNode *node, MrError *err) {
        _cleanup_(pod_objects_done) PodObjects objects = {};

        int r = kubectl_get_node(recovery, node, &objects, err);
        node->login.is_here = true;
        node->is_held |= pod_set_has_sleeper(&objects) || pod_has_sleeper(&objects);
        if (r < 0 || !node->is_controller || !objects.set || objects.claim_name)
                return r;
        return mr_fail(err, MR_INVALID, NULL,
                       "%s keeps its metadata log on no claim, so a copy would go with its pod; a "
                       "recovery needs persistent storage",
                       node->name);
}

static int nodes_open(Recovery *recovery, MrError *err) {
        int r = kubectl_find(recovery, err);

        RECOVERY_EACH (node, recovery)
                if (r >= 0)
                        r = node_open(recovery, node, err);
        return r;
}

const RecoveryPlatform recovery_in_pods = {nodes_open, run, "in the containers " POD_SLEEPER};
