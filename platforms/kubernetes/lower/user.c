/* The user and the groups of a node's pod. On Kubernetes we name them. On OpenShift, the admission
 * of security context constraints (SCC) assigns them, except in the projects where it does not run.
 */

#include <string.h>

#include "claim-fact.h"
#include "internal/node-parts.h"
#include "kubernetes/observe/reader.h"

/* Admission puts it on each pod. */
#define SCC_ANNOTATION "openshift.io/scc"
#define SCC_REFUSAL "security context constraint"
#define SCC_MISSING "the required SCC"

static const char *const system_projects[] = {"default",   "kube-public",     "kube-system",
                                              "openshift", "openshift-infra", "openshift-node"};

static bool is_marked(const Lowering *lowering, const char *node) {
        return mr_tree_get(lower_seen_set(lowering, node), "without_scc");
}

/* The label openshift.io/run-level turns admission off, too. We may not read namespaces, so the
 * node's pod gives the answer. Between two pods, its set remembers it. */
bool user_meets_scc(const Lowering *lowering, const char *node) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);

        if (!lowering->flavor->assigns_users ||
            mr_is_among(lowering->ns, system_projects, MR_ELEMENTS(system_projects)))
                return false;
        if (fact && fact->object)
                return mr_tree_get(mr_tree_get(fact->object, "annotations"), SCC_ANNOTATION);
        return !is_marked(lowering, node) ||
               (fact && fact->message && strstr(fact->message, SCC_REFUSAL));
}

bool user_has_data(const Lowering *lowering, const char *node) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node)
                if (!part->volume.is_ephemeral &&
                    mr_claim_fact(lowering->facts, part->volume.claim).held_data.yes)
                        return true;
        return false;
}

/* A node that has written data as the user of its image keeps that user. */
bool user_is_ours(const Lowering *lowering, const char *node) {
        return !lowering->flavor->assigns_users ||
               (!user_meets_scc(lowering, node) &&
                (is_marked(lowering, node) || !mr_facts_node(lowering->facts, node) ||
                 !user_has_data(lowering, node)));
}

MrTree *user_context(bool is_ours) {
        MrTree *context = mr_tree_new_map();

        mr_tree_set_bool(context, "runAsNonRoot", true);
        mr_tree_set_string(mr_tree_need_map(context, "seccompProfile"), "type", "RuntimeDefault");
        if (!is_ours)
                return context;
        mr_tree_set_int(context, "runAsUser", 1000);
        mr_tree_set_int(context, "runAsGroup", 1000);
        mr_tree_set_int(context, "fsGroup", 1000);
        mr_tree_set_string(context, "fsGroupChangePolicy", "OnRootMismatch");
        return context;
}

/* Merges, because Pod Security may require our other fields. A custom user drops our default group,
 * and an explicit root drops runAsNonRoot. */
void user_apply_asked(const MrWorkload *workload, MrTree *spec) {
        const MrTree *asked = mr_tree_get(workload->pod, "securityContext"),
                     *user = mr_tree_get(asked, "runAsUser");

        if (mr_tree_size(asked) == 0)
                return;
        MrTree *context = mr_tree_need_map(spec, "securityContext");
        if (user)
                mr_tree_remove(context, "runAsGroup");
        if (user && mr_tree_get_int(asked, "runAsUser", 0) == 0)
                mr_tree_remove(context, "runAsNonRoot");
        for (size_t i = 0; i < mr_tree_size(asked); i++)
                object_copy(context, asked, mr_tree_key(asked, i));
}

void user_fit_project(const Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        if (!lowering->flavor->assigns_users)
                return;
        MrTree *context = user_context(user_is_ours(lowering, workload->node));

        mr_tree_set_string(context, "fsGroupChangePolicy", "OnRootMismatch");
        mr_tree_set(spec, "securityContext", context);
        user_apply_asked(workload, spec);
}

/* Images that specs name mostly descend from the other operator's, whose files and home belong to
 * user 1001 and group 0. A node with a claim keeps the user that owns its data. */
static void take_image_user(const MrWorkload *workload, MrTree *spec) {
        const MrTree *asked = mr_tree_get(workload->pod, "securityContext"),
                     *volumes = mr_tree_get(spec, "volumes");

        if (!workload->image || mr_matches(workload->image, "(.*/)?(apache|millrace)/[^/]*") ||
            mr_tree_get(asked, "runAsUser") ||
            mr_tree_get(mr_tree_get(workload->container, "securityContext"), "runAsUser"))
                return;
        for (size_t i = 0; i < mr_tree_size(volumes); i++)
                if (mr_tree_get(mr_tree_at(volumes, i), "persistentVolumeClaim"))
                        return;
        mr_tree_set_int(mr_tree_get(spec, "securityContext"), "runAsUser", 1001);
        mr_tree_set_int(mr_tree_get(spec, "securityContext"), "runAsGroup",
                        mr_tree_get_int(asked, "runAsGroup", 0));
}

void user_choose(const Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        user_fit_project(lowering, workload, spec);
        if (!user_is_ours(lowering, workload->node))
                return;
        take_image_user(workload, spec);
        reader_keep_owner(lowering, workload, spec);
}

/* The Event may be old, and about another SCC. */
static bool is_refused(const char *scc, const char *message) {
        return scc && message && strstr(message, scc) &&
               (strstr(message, SCC_REFUSAL) || strstr(message, SCC_MISSING));
}

/* The set keeps its pin until admission refuses it. The pod's annotation gives only the first one,
 * because admission may rewrite that at any update. A pod that has not started proves nothing. */
static const char *scc_to_keep(const Lowering *lowering, const char *node) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);
        const MrTree *seen = lower_seen_set(lowering, node);
        const char *pinned = mr_tree_get_string(seen, "scc");

        if (!fact || mr_tree_get(seen, "unpinned") ||
            (!fact->object && is_refused(pinned, fact->message)))
                return NULL;
        if (!mr_is_empty(pinned) || fact->state != MR_NODE_RUNNING)
                return pinned;
        return mr_tree_get_string(mr_tree_get(fact->object, "annotations"), SCC_ANNOTATION);
}

/* Another SCC with a priority would take the next pod, and give it another user or none. */
void user_pin_scc(const Lowering *lowering, const MrWorkload *workload, MrTree *template) {
        const char *scc = scc_to_keep(lowering, workload->node);
        MrTree *metadata = mr_tree_need_map(template, "metadata");

        if (!mr_is_empty(scc) &&
            !mr_tree_get(mr_tree_get(metadata, "annotations"), REQUIRED_SCC_ANNOTATION))
                mr_tree_set_string(mr_tree_need_map(metadata, "annotations"),
                                   REQUIRED_SCC_ANNOTATION, scc);
}
