/* Why the node in a pod is down: how its container ended, or what keeps the pod from a machine or
 * from its end. */

#include <stdlib.h>
#include <string.h>

#include "fact-keys.h"
#include "internal/frozen-text.h"
#include "internal/names.h"
#include "kubernetes/lower/lower.h"
#include "room.h"
#include "state.h"

/* Of -XX:+ExitOnOutOfMemoryError. */
#define JAVA_MEMORY_EXIT 3
/* A container that a signal has ended reports this plus the signal's number. */
#define SIGNAL_EXIT 128
#define SIGNAL_MAX 64

static const char *metadata_of(const MrTree *pod, const char *key) {
        return mr_tree_get_string(mr_tree_get(pod, "metadata"), key);
}

/* --- containers */

/* The container's last termination, also while it waits for a restart. */
static const MrTree *last_end(const MrTree *status) {
        const MrTree *now = mr_tree_get(mr_tree_get(status, "state"), "terminated");

        return now ? now : mr_tree_get(mr_tree_get(status, "lastState"), "terminated");
}

/* A pod keeps its launcher through an upgrade, and the probes of earlier ones leave their output as
 * the termination message. A hang is the cause only if the kubelet has killed the node. */
static bool is_cause(const char *message, bool was_killed) {
        return !mr_is_empty(message) && !mr_starts_with(message, FROZEN_PROBE_PORT) &&
               !mr_starts_with(message, FROZEN_PROBE_LOG) &&
               (was_killed || !mr_starts_with(message, FROZEN_PROBE_HUNG));
}

/* Why the container last ended, or NULL. The caller frees the text. Only the log explains an exit
 * of Java. It may quote secrets, so the kubelet is not asked to copy it into the status. */
static char *cause_of_end(const MrTree *pod, const MrTree *status) {
        const MrTree *end = last_end(status);
        const char *message = mr_tree_get_string(end, "message");
        const int64_t code = mr_tree_get_int(end, "exitCode", 0);
        const bool was_killed = code > SIGNAL_EXIT && code <= SIGNAL_EXIT + SIGNAL_MAX;

        if (mr_streq(mr_tree_get_string(end, "reason"), "OOMKilled"))
                return mr_strdup(
                        "it ran out of memory; lower -Xmx or raise resources.limits.memory");
        if (is_cause(message, was_killed))
                return mr_strdup(message);
        if (!end || metadata_of(pod, "deletionTimestamp"))
                return NULL;
        return mr_strf("%s %d%s; see 'kubectl logs -n %s %s -c %s --previous'",
                       was_killed ? "it was killed by signal" : "it exited with status",
                       (int) (was_killed ? code - SIGNAL_EXIT : code),
                       code == JAVA_MEMORY_EXIT ? ", as Java does when its heap is full" : "",
                       metadata_of(pod, "namespace") ?: "", metadata_of(pod, "name") ?: "",
                       mr_tree_get_string(status, "name") ?: "");
}

/* Any waiting reason but normal startup is a failure. The last end explains only a back-off, and
 * not an image or a Secret that has gone missing since. */
static void note_waiting(MrTree *state, const MrTree *pod, const MrTree *status) {
        const MrTree *waiting = mr_tree_get(mr_tree_get(status, "state"), "waiting");
        const char *reason = mr_tree_get_string(waiting, "reason");

        mr_tree_set_int(state, "restarts",
                        mr_tree_get_int(state, "restarts", 0) +
                                mr_tree_get_int(status, "restartCount", 0));
        if (!reason || mr_streq(reason, "ContainerCreating") || mr_streq(reason, "PodInitializing"))
                return;
        _cleanup_free_ char *cause =
                mr_streq(reason, "CrashLoopBackOff") ? cause_of_end(pod, status) : NULL;
        mr_tree_set_bool(state, "failed", true);
        state_set_words(state, "message", reason, cause ?: mr_tree_get_string(waiting, "message"));
}

static void note_full_volume(MrTree *state, const char *message) {
        const char *middle = message && mr_starts_with(message, FROZEN_FULL_PATH)
                                     ? strstr(message, FROZEN_FULL_FREE)
                                     : NULL;
        char *end;

        if (!middle)
                return;
        int64_t available = strtoll(middle + strlen(FROZEN_FULL_FREE), &end, 10);
        if (!mr_starts_with(end, FROZEN_FULL_SIZE))
                return;
        const char *path = message + strlen(FROZEN_FULL_PATH);
        MrTree *full = mr_tree_need_map(state, "full");
        mr_tree_set(full, "path", mr_tree_new_string_n(path, (size_t) (middle - path)));
        mr_tree_set_int(full, "free", available);
        mr_tree_set_int(full, "size", strtoll(end + strlen(FROZEN_FULL_SIZE), NULL, 10));
        const char *reserve = strstr(end, FROZEN_FULL_RESERVE);
        if (reserve)
                mr_tree_set_int(full, "reserve",
                                strtoll(reserve + strlen(FROZEN_FULL_RESERVE), NULL, 10));
}

/* Other containers matter only while they keep ours from starting. */
static void note_containers(MrTree *state, const MrTree *pod) {
        const MrTree *status = mr_tree_get(pod, "status"),
                     *before = mr_tree_get(status, "initContainerStatuses"),
                     *ours = mr_tree_element(mr_tree_get(status, "containerStatuses"), "name",
                                             mr_tree_get_string(state, "role")),
                     *running = mr_tree_get(mr_tree_get(ours, "state"), "running");

        for (size_t i = 0; !running && i < mr_tree_size(before); i++)
                note_waiting(state, pod, mr_tree_at(before, i));
        note_waiting(state, pod, ours);
        if (mr_tree_get_bool(state, "serves", false))
                return;
        /* Deleting a pod deletes its log. So a node that starts again reports why it last ended. */
        _cleanup_free_ char *cause = cause_of_end(pod, ours);
        if (cause && !mr_tree_get(state, "message"))
                state_set_words(state, "message", "it ended before", cause);
        if (running)
                mr_tree_set_int(state, "launched",
                                seconds_of(mr_tree_get_string(running, "startedAt")));
        if (mr_tree_get_int(last_end(ours), "exitCode", 0) == BAD_STORAGE_EXIT)
                mr_tree_set_bool(state, "lost", true);
        if (mr_streq(mr_tree_get_string(last_end(ours), "reason"), "OOMKilled") ||
            mr_tree_get_int(last_end(ours), "exitCode", 0) == JAVA_MEMORY_EXIT)
                mr_tree_set_bool(state, MR_LACKS_MEMORY_KEY, true);
        note_full_volume(state, mr_tree_get_string(last_end(ours), "message"));
}

/* --- machines */

/* A pod does not tell a lost machine from one that is drained or full. See also stranded.c. */
static void note_replacement(MrTree *state, const MrTree *pod) {
        const char *set = mr_tree_get_string(state, "set"),
                   *machine = mr_tree_get_string(state, "silent");
        _cleanup_buf_ MrBuf text = {};

        if (!set || mr_tree_size(mr_tree_get(state, "claims")) == 0)
                return;
        if (machine)
                mr_buf_printf(&text,
                              "if its machine will not return, turn that off and run 'kubectl "
                              "delete node %s'; ",
                              machine);
        else
                mr_buf_printf(&text, "make room where its volume is; %s",
                              mr_tree_get(state, "lacks_room") ? IF_NO_MORE_ROOM "; " : "");
        mr_buf_printf(&text,
                      "only if its volume is tied to a machine or zone that will never run it "
                      "again, replace its claims by empty ones with "
                      "'kubectl annotate --field-manager=millctl -n %s statefulset "
                      "%s " MR_DISCARD_ANNOTATION "=true'",
                      metadata_of(pod, "namespace") ?: "", set);
        mr_tree_set_string(state, MR_REPLACEMENT_KEY, mr_buf_text(&text));
}

/* The scheduler has no reason for this, and its words differ between releases. */
static bool is_tied_by_volume(const char *message) {
        return strstr(message, "volume node affinity") ||
               strstr(message, "PersistentVolume's node affinity") ||
               strstr(message, "non-existent pv") || strstr(message, "[VolumeBinding]") ||
               strstr(message, "nodeinfo not found");
}

/* An unschedulable pod has failed, unless it only waits for a new or recreated claim to bind. */
static void note_unplaced(MrTree *state, const MrTree *pod) {
        const MrTree *placed = mr_tree_element(mr_tree_find(pod, "status.conditions", false),
                                               "type", "PodScheduled");
        const char *message = mr_tree_get_string(placed, "message") ?: "";

        if (!mr_streq(mr_tree_get_string(placed, "status"), "False"))
                return;
        bool waits = strstr(message, "unbound immediate") || strstr(message, "\" is being deleted");
        mr_tree_set_bool(state, "failed", !waits);
        mr_tree_set_bool(state, MR_UNPLACED_KEY, !waits);
        if (waits) {
                mr_tree_set_string(state, "message", "its pod waits for a claim to be bound");
                return;
        }
        const char *advice = NULL;
        if (strstr(message, "Insufficient ")) {
                mr_tree_set_bool(state, "lacks_room", true);
                advice = "make room on a machine; " IF_NO_MORE_ROOM;
        }
        note_replacement(state, pod);
        if (is_tied_by_volume(message) && mr_tree_get(state, MR_REPLACEMENT_KEY)) {
                /* Whether its machine may be lost, and not only full, cordoned or tainted. */
                mr_tree_set_bool(state, "tied",
                                 !advice && !strstr(message, "unschedulable") &&
                                         !strstr(message, "taint"));
                advice = mr_tree_get_string(state, MR_REPLACEMENT_KEY);
        }
        _cleanup_free_ char *advised =
                advice ? mr_strf("%s; the scheduler says: %s", advice, message) : NULL;
        state_set_words(state, "message", mr_tree_get_string(placed, "reason"), advised ?: message);
}

/* --- finalizers */

/* The kubelet sets the grace period to 0 when the containers have ended. Then only a finalizer
 * keeps the pod. That of the garbage collector goes by itself. */
static void note_finalizer(MrTree *state, const MrTree *pod) {
        const MrTree *metadata = mr_tree_get(pod, "metadata");
        const char *name = mr_tree_string(mr_tree_at(mr_tree_get(metadata, "finalizers"), 0));

        if (!name || mr_streq(name, "foregroundDeletion") ||
            mr_tree_get_int(metadata, "deletionGracePeriodSeconds", -1) != 0)
                return;
        _cleanup_free_ char *text =
                mr_strf("the finalizer %s keeps its deleted pod; repair the controller that set "
                        "it, or remove it with 'kubectl edit -n %s pod %s'",
                        name, metadata_of(pod, "namespace") ?: "", metadata_of(pod, "name") ?: "");
        mr_tree_set_string(state, "held", text);
        mr_tree_set_string(state, "message", text);
}

void state_of_down(MrTree *state, const MrTree *pod) {
        const MrTree *status = mr_tree_get(pod, "status");

        if (mr_tree_get(state, "silent"))
                note_replacement(state, pod);
        note_unplaced(state, pod);
        note_containers(state, pod);
        if (mr_streq(mr_tree_get_string(status, "phase"), "Failed")) {
                mr_tree_set_bool(state, "failed", true);
                state_set_words(state, "message", mr_tree_get_string(status, "reason"),
                                mr_tree_get_string(status, "message"));
        }
        note_finalizer(state, pod);
}
