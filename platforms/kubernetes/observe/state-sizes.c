/* The CPU and memory of a pod: what was asked for, and what the kubelet has granted. */

#include "fact-keys.h"
#include "internal/observed.h"
#include "observe.h"
#include "owned.h"
#include "state.h"

static const struct {
        const char *name, *limit, *request;
} rows[] = {{"cpu", "cpu_limit", "cpu_request"}, {"memory", "memory_limit", "memory_request"}};

/* In the form of MR_LIMITS_KEY. */
static MrTree *limits_of(const MrTree *limits, const MrTree *requests) {
        _cleanup_(mr_tree_freep) MrTree *sizes = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                mr_tree_set_string(sizes, rows[i].limit, mr_tree_get_string(limits, rows[i].name));
                mr_tree_set_string(sizes, rows[i].request,
                                   mr_tree_get_string(requests, rows[i].name));
        }
        return mr_limits_copy(sizes);
}

MrTree *state_limits_of(const MrTree *container) {
        const MrTree *resources = mr_tree_get(container, "resources");

        return limits_of(mr_tree_get(resources, "limits"), mr_tree_get(resources, "requests"));
}

/* A kubelet reports a container once it has admitted the pod. One that cannot resize reports no
 * sizes. NULL: nothing is granted. */
static MrTree *granted_of(const MrTree *status, const MrTree *container) {
        const MrTree *own = mr_tree_element(mr_tree_get(status, "containerStatuses"), "name",
                                            mr_tree_get_string(container, "name")),
                     *resources =
                             mr_tree_get(own, "resources") ?: mr_tree_get(container, "resources");
        const char *phase = mr_tree_get_string(status, "phase");

        if (mr_streq(phase, "Failed") || (!own && !mr_streq(phase, "Running")))
                return NULL;
        return limits_of(mr_tree_get(resources, "limits"),
                         mr_tree_get(own, "allocatedResources")
                                 ?: mr_tree_get(resources, "requests"));
}

/* Whether another client, such as the Vertical Pod Autoscaler, has asked for the last resize. */
static bool is_resized_by_other(const MrTree *metadata) {
        const MrTree *managers = mr_tree_get(metadata, "managedFields");
        int64_t ours = 0, others = -1;

        MR_TREE_EACH (entry, managers) {
                int64_t time = seconds_of(mr_tree_get_string(entry, "time")),
                        *last = mr_streq(mr_tree_get_string(entry, "manager"), FIELD_MANAGER)
                                        ? &ours
                                        : &others;
                if (mr_streq(mr_tree_get_string(entry, "subresource"), "resize") && time > *last)
                        *last = time;
        }
        return others >= ours;
}

/* The condition of a resize outlasts its correction by a moment. Kubernetes 1.33 does not tell the
 * generation, but a revert shows in the sizes. */
static bool is_outdated(const MrTree *condition, const MrTree *pod, const MrTree *container) {
        const MrTree *own = mr_tree_element(mr_tree_find(pod, "status.containerStatuses", false),
                                            "name", mr_tree_get_string(container, "name"));
        _cleanup_(mr_tree_freep) MrTree *asked = state_limits_of(container),
                                        *has = state_limits_of(own);

        return mr_tree_get_int(condition, "observedGeneration", INT64_MAX) <
                       mr_tree_get_int(mr_tree_get(pod, "metadata"), "generation", 0) ||
               (mr_tree_get(own, "resources") && mr_tree_equal(asked, has));
}

/* A pod counts with the most that any of its containers has, and init containers cannot be resized.
 * They get the node's own sizes, because smaller ones may change the QoS class or break a
 * LimitRange. */
static void note_held(MrTree *state, const MrTree *pod) {
        _cleanup_(mr_tree_freep)
                MrTree *sizes = sizes_read(mr_tree_get_string(state, "fingerprint")),
                       *now = mr_limits_copy(sizes),
                       *first = state_limits_of(
                               mr_tree_element(mr_tree_find(pod, "spec.initContainers", false),
                                               "name", LAUNCHER_CONTAINER));

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                const int64_t limit = mr_tree_get_int(now, rows[i].limit, 0),
                              request = mr_tree_get_int(now, rows[i].request, 0) ?: limit,
                              had_limit = mr_tree_get_int(first, rows[i].limit, 0);
                if ((limit > 0 && limit < had_limit) ||
                    (request > 0 && request < mr_tree_get_int(first, rows[i].request, 0)))
                        mr_tree_set_bool(state, "still_holds", true);
        }
}

/* A resize that is only slow has no reason. */
void state_of_sizes(MrTree *state, const MrTree *pod, const MrTree *container) {
        const MrTree *status = mr_tree_get(pod, "status"),
                     *conditions = mr_tree_get(status, "conditions"),
                     *pending = true_condition(conditions, "PodResizePending"),
                     *stuck = pending ?: true_condition(conditions, "PodResizeInProgress");
        const char *reason = mr_tree_get_string(stuck, "reason");
        MrTree *granted = granted_of(status, container);

        note_held(state, pod);
        if (granted)
                mr_tree_set(state, MR_GRANTED_KEY, granted);
        if (reason && !is_resized_by_other(mr_tree_get(pod, "metadata")) &&
            !(pending && is_outdated(pending, pod, container)))
                state_set_words(state, "unresized", reason, mr_tree_get_string(stuck, "message"));
}

/* A lower value counts from when it is asked for, because it can arrive at any time. */
void state_keep_granted(MrTree *limits, const MrTree *granted) {
        for (size_t i = 0; granted && i < MR_ELEMENTS(rows); i++) {
                const int64_t limit = mr_tree_get_int(limits, rows[i].limit, 0),
                              request = mr_tree_get_int(limits, rows[i].request, 0),
                              had_limit = mr_tree_get_int(granted, rows[i].limit, 0),
                              had_request = mr_tree_get_int(granted, rows[i].request, 0);
                if (had_limit > 0 && had_limit < limit)
                        mr_tree_set_int(limits, rows[i].limit, had_limit);
                if (had_request < (request ?: limit) && (request > 0 || had_request != had_limit))
                        mr_tree_set_int(limits, rows[i].request, had_request);
        }
}
