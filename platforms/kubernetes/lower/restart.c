/* Restarts that are needed although the fingerprint matches. */

#include <string.h>

#include "build.h"
#include "claim-fact.h"
#include "internal/names.h"
#include "internal/node-parts.h"
#include "internal/observed.h"
#include "lower.h"

/* The kubelet notices a grown disk when it next syncs the pod, after up to 90 s. The resize of a
 * large file system then needs time too. */
#define GROWTH_SEC 150

/* A claim of the node with a pending file system resize, and when that began. */
static const char *growing_claim(const Lowering *lowering, const char *node, int64_t *ret_since) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node) {
                MrClaimFact claim = mr_claim_fact(lowering->facts, part->volume.claim);
                *ret_since = mr_number_or(claim.growing_since, 0);
                if (*ret_since > 0)
                        return part->volume.claim;
        }
        return NULL;
}

static void wait_for_room(const Lowering *lowering, const MrWorkload *workload) {
        mr_manifests_block(
                lowering->out, "ResizeDeferred",
                "%s keeps its current resources until its machine has room for the new ones",
                workload->node);
}

/* The container's image if it was edited after the pod's creation and is wrong; else NULL. */
static const char *other_image(MrArena *arena, const MrNodeFact *fact, const MrTree *template) {
        const MrTree *containers = mr_tree_get(mr_tree_get(template, "spec"), "containers");
        const char *image = mr_tree_get_string(fact->object, "image");
        const char *wanted = mr_tree_get_string(mr_tree_at(containers, 0), "image");

        return image && wanted &&
                               !mr_streq(image_qualified(arena, image),
                                         image_qualified(arena, wanted))
                       ? image
                       : NULL;
}

/* It is not taken as a request, because one from before an upgrade would then restart its node. */
static void warn_of_rollout(const Lowering *lowering, const char *node) {
        if (mr_tree_get(lower_seen_set(lowering, node), "rollout"))
                mr_manifests_warn(lowering->out, "RolloutIgnored",
                                  "'kubectl rollout restart' does not restart %s; run 'millctl "
                                  "restart %s', which waits until that is safe",
                                  node, node);
}

static void warn_of_held_room(const Lowering *lowering, const MrWorkload *workload) {
        if (mr_tree_get(lower_seen_set(lowering, workload->node), "still_holds"))
                lower_warn_once(lowering, "RestartFreesRoom",
                                mr_arena_strf(lowering->arena,
                                              "pods of %s free their former CPU or memory at their "
                                              "next restart; until then, the scheduler and quotas "
                                              "count it. To free it now, run 'millctl restart'",
                                              workload->group));
}

const char *lower_no_return(const Lowering *lowering, const char *node) {
        const MrObservedNode *seen = mr_observed_node(lowering->facts, node);
        const char *why = seen->fact.state == MR_NODE_RUNNING
                                  ? seen->cannot_start ?: sizes_lack_room(lowering, node)
                                  : NULL;

        return why ? mr_arena_strf(lowering->arena, "%s could not start again: %s", node, why)
                   : NULL;
}

void lower_restart(const Lowering *lowering, const MrWorkload *workload, const MrTree *template,
                   MrNodeWanted *wanted) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        const char *no_return = lower_no_return(lowering, workload->node);
        int64_t since;

        warn_of_rollout(lowering, workload->node);
        warn_of_held_room(lowering, workload);
        if (no_return)
                mr_manifests_warn(lowering->out, "CannotStart", "%s", no_return);
        if (!fact || !wanted->fingerprint || !mr_streq(fact->fingerprint, wanted->fingerprint))
                return;
        const char *claim = growing_claim(lowering, workload->node, &since),
                   *image = other_image(lowering->arena, fact, template);
        if (image)
                wanted->restart =
                        mr_arena_strf(lowering->arena,
                                      "another client has given its container the image %s", image);
        else if (claim) {
                wanted->restart = mr_arena_strf(
                        lowering->arena, "the file system of %s grows when it starts", claim);
                wanted->restart_sec = since + GROWTH_SEC - mr_facts_now(lowering->facts);
        } else if (mr_starts_with(fact->unresized ?: "", "Deferred") && workload->waits_for_room)
                wait_for_room(lowering, workload);
        else if (fact->unresized && !sizes_yielded(lowering, workload))
                wanted->restart =
                        mr_arena_strf(lowering->arena, "its machine cannot resize it in place: %s",
                                      fact->unresized);
}

/* --- unwritable pods; see apply/pod-change.h */

/* Services, policies and budgets select a pod by its labels. A pod of an earlier release has run
 * without the new ones, so they are not worth a restart. Returns the first that is, or NULL. */
static const char *lost_label(const MrNodeFact *fact, const MrManifest *pod) {
        const MrTree *wanted = pod ? mr_tree_get(pod->body, "labels") : NULL,
                     *seen = mr_tree_get(fact->object, "labels");
        const char *own = mr_tree_get_string(mr_tree_get(fact->object, "annotations"),
                                             FINGERPRINT_ANNOTATION);

        if (own && !mr_streq(own, fact->fingerprint))
                return NULL;
        for (size_t i = 0; i < mr_tree_size(wanted); i++)
                if (!mr_tree_equal(mr_tree_at(wanted, i),
                                   mr_tree_get(seen, mr_tree_key(wanted, i))))
                        return mr_tree_key(wanted, i);
        return NULL;
}

/* If the pod before it was unwritable too, the next one would be, and the restarts would not end.
 */
static void restart_for_label(const Lowering *lowering, const MrTree *seen, const char *label,
                              MrNodeWanted *wanted) {
        const char *why = mr_tree_get_string(seen, "unwritable");

        if (mr_tree_get(seen, "stays_unwritable"))
                return mr_manifests_warn(
                        lowering->out, "PodUnwritable",
                        "the pod %s lacks the label %s, because %s; let that policy "
                        "skip updates of pods",
                        mr_pod_name(wanted->node).text, label, why);
        wanted->restart = mr_arena_strf(lowering->arena,
                                        "its pod cannot get the label %s in place: %s", label, why);
        wanted->restart_sec = 0;
}

void lower_unwritable(const Lowering *lowering, const MrWorkload *workload, const char *fingerprint,
                      MrNodeWanted *wanted) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        const MrTree *seen = lower_seen_set(lowering, workload->node);

        if (!fact || !mr_tree_get(seen, "unwritable"))
                return;
        const MrShortName pod = mr_pod_name(workload->node);
        const char *label = budget_lacks_label(lowering, workload)
                                    ? CAUGHT_UP_LABEL
                                    : lost_label(fact, mr_manifests_find(lowering->out, "Pod",
                                                                         lowering->ns, pod.text));
        /* New sizes then come with an ordinary restart. */
        wanted->fingerprint = fingerprint;
        if (label)
                restart_for_label(lowering, seen, label, wanted);
        mr_manifests_remove(lowering->out, "Pod", lowering->ns, pod.text);
}
