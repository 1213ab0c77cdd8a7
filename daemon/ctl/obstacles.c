#include "ctl/obstacles.h"

#include <string.h>

#include "internal/effects.h"
#include "internal/frozen-text.h"
#include "kafka/trees.h"
#include "model/annotations.h"
#include "model/cluster-stop.h"
#include "model/failed.h"
#include "sdk/adoption.h"
#include "sdk/procedure.h"
#include "sdk/spelling.h"
#include "sdk/str.h"

static const char *annotation(const MrTree *resource, const char *key) {
        return mr_tree_get_string(mr_tree_find(resource, "metadata.annotations", false), key);
}

static const MrTree *condition(const MrTree *resource, const char *key, const char *value) {
        return mr_tree_element(mr_tree_find(resource, "status.conditions", false), key, value);
}

/* The condition outlasts a resume by one pass. In an adoption, the pause is for another operator.
 */
const char *obstacle_of_pause(const MrTree *resource) {
        const char *work = mr_tree_find_string(resource, "status.procedure.kind");

        return mr_streq(annotation(resource, ANNOTATION_PAUSE), "true") &&
                               condition(resource, "type", "ReconciliationPaused") &&
                               !mr_streq(work, MR_ADOPTION_PROCEDURE) &&
                               !mr_streq(annotation(resource, MR_TAKE_OVER_ANNOTATION),
                                         MR_TAKE_OVER_START)
                       ? "the cluster is paused; 'millctl resume' ends that"
                       : NULL;
}

const char *obstacle_of_request(const MrTree *resource) {
        const char *asked = annotation(resource, MR_PROCEDURE_ANNOTATION);

        if (!asked || mr_streq(asked, "finish"))
                return NULL;
        return mr_matches(asked, "undo|cancel") ? "an earlier undo keeps new work from beginning; "
                                                  "'millctl procedure resume' ends that"
                                                : "the cluster's procedures are paused; 'millctl "
                                                  "procedure resume' ends that";
}

/* A topic has no condition Stalled, and most errors of Kafka pass by themselves. */
static bool is_option_refused(const MrTree *resource, const MrTree *ready) {
        const MrTree *config = mr_tree_find(resource, "spec.config", false);

        if (!mr_streq(mr_tree_get_string(ready, "reason"), "KafkaError") ||
            !condition(resource, "reason", "InvalidOption"))
                return false;
        for (size_t i = 0; i < mr_tree_size(config); i++)
                if (strstr(mr_tree_get_string(ready, "message") ?: "", mr_tree_key(config, i)))
                        return true;
        return false;
}

const char *obstacle_of_status(const MrTree *resource) {
        const MrTree *ready = condition(resource, "type", "Ready");
        const char *state = mr_tree_find_string(resource, "status.state");
        bool approves_itself =
                mr_is_word(annotation(resource, "strimzi.io/rebalance-auto-approval"), "true");

        if (is_option_refused(resource, ready) || condition(resource, "type", CONDITION_STALLED) ||
            (annotation(resource, STOP_ANNOTATION_KEY) &&
             condition(resource, "type", MR_STOPPED)) ||
            mr_matches(state ?: "", "Stopped|NotReady") ||
            (mr_streq(state, "ProposalReady") && !approves_itself))
                return mr_tree_get_string(ready, "message");
        return NULL;
}

/* The SDK gives a platform only text for what a step lacks, so the reason is always "Pending".
 * A Secret may still come, but only the user installs a release. */
static const char *reason_of(const MrTree *wait) {
        if (strstr(mr_tree_get_string(wait, "message") ?: "", FROZEN_INSTALL))
                return "NotInstalled";
        return mr_tree_get_string(wait, "reason") ?: "";
}

static bool lasts(const MrTree *plan, const MrTree *wait, int64_t left_sec) {
        const char *reason = reason_of(wait);

        /* A node that comes back can make an approval needless. */
        if (mr_streq(mr_tree_get_string(wait, "kind"), "approval"))
                return !mr_tree_get(plan, "unready");
        if (mr_streq(reason, "Window"))
                return mr_tree_get_int(plan, "windowClosedSeconds", 0) > left_sec;
        return mr_matches(reason, "Paused|ProcedurePaused|Held|NotInstalled");
}

const MrTree *obstacle_of_plan(const MrTree *plan, bool with_removals, int64_t left_sec,
                               const char **ret_why) {
        MR_TREE_EACH_IN (step, plan, "steps") {
                if (!with_removals && mr_streq(mr_tree_get_string(step, "verb"), "remove"))
                        continue;
                MR_TREE_EACH_IN (wait, step, "waitsFor")
                        if (lasts(plan, wait, left_sec)) {
                                *ret_why = mr_tree_get_string(wait, "message");
                                return step;
                        }
        }
        return NULL;
}
