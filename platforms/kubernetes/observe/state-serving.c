/* Whether the node in a pod serves, and what keeps the pod from being ready or from ending.
 *
 * The condition Ready also depends on sidecars, on readiness gates and on the kubelet's heartbeat.
 * Peers and clients reach the node through the headless Service whatever these say. */

#include <stdlib.h>
#include <string.h>

#include "fact-keys.h"
#include "internal/clocks.h"
#include "observe.h"
#include "state.h"
#include "str.h"

/* With less than the default of set_check(), a busy machine alone may fail the probe. */
#define AMPLE_TIMEOUT_SEC 5
/* After a failed liveness probe, the kubelet starts the next container before it reports the end of
 * the last one. */
#define LATE_REPORT_SEC 30

static const MrTree *condition_of(const MrTree *status, const char *type) {
        return mr_tree_element(mr_tree_get(status, "conditions"), "type", type);
}

/* When a kubelet falls silent, the control plane turns Ready off and changes nothing else. Minutes
 * later it deletes the pod, which only that kubelet can end. */
static bool is_machine_silent(const MrTree *status) {
        const MrTree *ready = condition_of(status, "Ready");

        if (!mr_streq(mr_tree_get_string(ready, "status"), "False"))
                return false;
        return (!mr_tree_get(ready, "reason") &&
                mr_streq(mr_tree_get_string(condition_of(status, "ContainersReady"), "status"),
                         "True")) ||
               mr_streq(mr_tree_get_string(condition_of(status, "DisruptionTarget"), "reason"),
                        "DeletionByTaintManager");
}

/* The caller frees the text. */
static char *unready_cause(const MrTree *status) {
        const MrTree *containers = mr_tree_get(status, "containerStatuses");

        for (size_t i = 0; i < mr_tree_size(containers); i++)
                if (!mr_tree_get_bool(mr_tree_at(containers, i), "ready", false))
                        return mr_strf("its container %s is not ready",
                                       mr_tree_get_string(mr_tree_at(containers, i), "name") ?: "");
        return mr_strdup(mr_tree_get_string(condition_of(status, "Ready"), "message")
                                 ?: "see 'kubectl describe pod'");
}

/* With a wrong delay or threshold in its probe, a container is unready from its start. */
static bool has_passed_check(const MrTree *status, const MrTree *container, int64_t started) {
        const MrTree *ready = condition_of(status, "ContainersReady"),
                     *probe = mr_tree_get(container, "readinessProbe");

        return started > 0 &&
               seconds_of(mr_tree_get_string(ready, "lastTransitionTime")) > started &&
               mr_tree_get_int(probe, "timeoutSeconds", 0) >= AMPLE_TIMEOUT_SEC;
}

/* The API server dates the binding of a pod, and the kubelet accepts it a moment later. */
static bool has_other_clock(const MrTree *status) {
        const int64_t bound = seconds_of(mr_tree_get_string(condition_of(status, "PodScheduled"),
                                                            "lastTransitionTime")),
                      accepted = seconds_of(mr_tree_get_string(status, "startTime"));

        return bound > 0 && accepted > 0 && llabs(accepted - bound) > MR_CLOCK_TOLERANCE_SEC;
}

/* When the containers stopped being ready, or the kubelet accepted the pod. Else 0. */
static int64_t unready_since(const MrTree *status) {
        const MrTree *ready =
                condition_of(status, "ContainersReady") ?: condition_of(status, "Ready");

        return mr_streq(mr_tree_get_string(ready, "status"), "False")
                       ? seconds_of(mr_tree_get_string(ready, "lastTransitionTime"))
                       : 0;
}

/* Up to Kubernetes 1.34, a kubelet that restarts reports each container as not started, until its
 * probes have run again. Returns whether this container has been ready before. */
static bool note_unprobed(MrTree *state, const MrTree *status, const MrTree *own) {
        const int64_t since = unready_since(status),
                      began = mr_tree_get_int(state, MR_BEGAN_KEY, 0);

        if (since > mr_tree_get_int(state, "since", 0))
                mr_tree_set_int(state, "since", since);
        if (!mr_tree_find(own, "state.running", false))
                return false;
        mr_tree_set_bool(state, MR_UNPROBED_KEY, true);
        return began > 0 && since > began + LATE_REPORT_SEC;
}

void state_copy_start(MrTree *node, const MrTree *from, MrNodeState state) {
        copy_field(node, MR_BEGAN_KEY, from, MR_BEGAN_KEY);
        copy_field(node, MR_UNPLACED_KEY, from, MR_UNPLACED_KEY);
        copy_field(node, MR_REPLACEMENT_KEY, from, MR_REPLACEMENT_KEY);
        if (state == MR_NODE_RUNNING || state == MR_NODE_STARTING)
                copy_field(node, MR_UNPROBED_KEY, from, MR_UNPROBED_KEY);
}

void state_of_serving(MrTree *state, const MrTree *pod, const MrTree *container) {
        const MrTree *status = mr_tree_get(pod, "status"),
                     *own = mr_tree_element(mr_tree_get(status, "containerStatuses"), "name",
                                            mr_tree_get_string(container, "name"));
        bool is_ready = mr_tree_get_bool(state, "ready", false);
        /* Without a startup probe, every container that runs counts as started. */
        bool is_bound =
                mr_tree_get_bool(own, "ready", false) ||
                (mr_tree_get(container, "startupProbe") && mr_tree_get_bool(own, "started", false));
        const int64_t since = seconds_of(mr_tree_find_string(own, "state.running.startedAt"));

        if (since > 0)
                mr_tree_set_int(state, MR_BEGAN_KEY, since);
        const bool serves = is_ready || (!mr_streq(mr_tree_get_string(status, "phase"), "Failed") &&
                                         (is_bound || note_unprobed(state, status, own)));
        mr_tree_set_bool(state, "serves", serves);
        if (has_other_clock(status))
                mr_tree_set_bool(state, MR_OTHER_CLOCK_KEY, true);
        if (is_machine_silent(status))
                mr_tree_set_string(state, "silent",
                                   mr_tree_get_string(mr_tree_get(pod, "spec"), "nodeName"));
        if (!serves || is_ready)
                return;
        _cleanup_free_ char *cause = unready_cause(status);
        mr_tree_set_string(state, "unready", cause);
        if (!mr_tree_get_bool(own, "ready", false))
                mr_tree_set_bool(state, "fails_check", true);
        if (mr_tree_get(state, "fails_check") && has_passed_check(status, container, since))
                mr_tree_set_bool(state, "passed_check", true);
        if (since > 0)
                mr_tree_set_int(state, "since", since);
}

const char *state_unready(MrArena *arena, const MrTree *of_pod, MrNodeState state) {
        const char *machine = mr_tree_get_string(of_pod, "silent"),
                   *cause = mr_tree_get_string(of_pod, "unready");

        if (mr_tree_get(of_pod, "held"))
                return mr_tree_get_string(of_pod, "held");
        if (machine && state == MR_NODE_STOPPING)
                return mr_arena_strf(arena,
                                     "its pod cannot end, because its machine %s does not report; "
                                     "start the machine, or make sure that it is off and run "
                                     "'kubectl delete node %s'",
                                     machine, machine);
        if (state != MR_NODE_RUNNING || !cause)
                return NULL;
        return machine ? mr_arena_strf(arena, "its machine %s does not report", machine)
                       : mr_arena_strf(
                                 arena, "it runs, but Services send no clients to its pod: %s%s",
                                 cause,
                                 mr_tree_get(of_pod, "fails_check")
                                         ? "; 'kubectl describe pod' shows why, and what to do"
                                         : "");
}
