/* Room on machines, for the scheduler and for the kubelet's resizes. Each pod has a machine of its
 * own, with 16 cores and 24 GiB. The neighbour "crowd" leaves only 4 cores and 4 GiB of each. With
 * the neighbour "hunger", a process needs 2 GiB. With "sharing", all pods are on one machine, where
 * the scheduler counts deferred resizes too. */

#include "sizes.h"

#define GIB (UINT64_C(1) << 30)

static MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

static uint64_t amount_of(const MrTree *resources, const char *side, const char *name) {
        const char *text = mr_tree_get_string(mr_tree_get(resources, side), name);
        uint64_t amount = 0;

        if (text && (mr_streq(name, "cpu") ? mr_parse_milli : mr_parse_bytes)(text, &amount) < 0)
                abort();
        return amount;
}

uint64_t sizes_request(const MrTree *resources, const char *name) {
        return amount_of(resources, "requests", name) ?: amount_of(resources, "limits", name);
}

/* The kubelet's reason to refuse, or NULL. */
static const char *refusal_of(const SimKafka *kafka, const char *node, const MrTree *resources) {
        const uint64_t cpu = sizes_request(resources, "cpu"),
                       memory = sizes_request(resources, "memory");

        if (cpu > 16000 || memory > 24 * GIB)
                return "Infeasible";
        return has_neighbour(kafka, node, "crowd") && (cpu > 4000 || memory > 4 * GIB) ? "Deferred"
                                                                                       : NULL;
}

static const char *refusal_for(const SimKafka *kafka, const MrTree *pod) {
        return refusal_of(kafka, mr_tree_string(find(pod, "sim.node")),
                          find(pod, "spec.containers[0].resources"));
}

bool sizes_are_refused(const SimKafka *kafka, const MrTree *pod) {
        MR_TREE_EACH (other, objects_of(kafka, POD))
                if (has_neighbour(kafka, NULL, "sharing") && find(other, "sim.granted") &&
                    mr_streq(refusal_for(kafka, other), "Deferred"))
                        return true;
        return refusal_for(kafka, pod);
}

bool sizes_fit(const SimKafka *kafka, const MrTree *pod) {
        return !sizes_are_refused(kafka, pod) &&
               !find(pod, "spec.initContainers[launcher].env[NOWHERE]") &&
               !find(pod, "spec.affinity.nodeAffinity."
                          "requiredDuringSchedulingIgnoredDuringExecution."
                          "nodeSelectorTerms[0].matchFields");
}

char *sizes_refuse_claim(const SimKafka *kafka, const char *name) {
        const MrTree *claim = mr_tree_get(objects_of(kafka, CLAIM), name);
        const int64_t disk = mr_tree_int(find(claim, "sim.disk"), -1);

        if (!claim || object_is_deleted(claim))
                return mr_strf("persistentvolumeclaim \"%s\" %s", name,
                               claim ? "is being deleted" : "not found");
        if (disk >= 0 && kafka->disks.items[disk]->is_stranded)
                return mr_strdup("0/3 nodes are available: 3 node(s) didn't match "
                                 "PersistentVolume's node affinity.");
        return disk >= 0 && kafka->disks.items[disk]->lacks_room
                       ? mr_strdup("0/4 nodes are available: 1 Insufficient memory, 3 node(s) "
                                   "didn't match PersistentVolume's node affinity.")
                       : NULL;
}

const MrTree *sizes_grant(const SimKafka *kafka, MrTree *pod) {
        MrTree *own = mr_tree_need_map(pod, "sim");
        const MrTree *asked = find(pod, "spec.containers[0].resources");

        if (has_neighbour(kafka, NULL, "sharing"))
                mr_tree_set_string(mr_tree_get(pod, "spec"), "nodeName", "shared");
        if (refusal_for(kafka, pod))
                return mr_tree_get(own, "granted");
        MrTree *granted =
                mr_tree_set(own, "granted", asked ? mr_tree_copy(asked) : mr_tree_new_map());
        const MrTree *limits = mr_tree_get(asked, "limits");
        MR_TREE_EACH (limit, limits)
                if (!mr_tree_get(mr_tree_get(asked, "requests"), mr_tree_key(limits, limit_at)))
                        mr_tree_set(mr_tree_need_map(granted, "requests"),
                                    mr_tree_key(limits, limit_at), mr_tree_copy(limit));
        return granted;
}

bool sizes_kill(const SimKafka *kafka, const MrTree *pod) {
        const uint64_t limit = amount_of(find(pod, "sim.granted"), "limits", "memory");

        return limit > 0 && limit < 2 * GIB &&
               has_neighbour(kafka, mr_tree_string(find(pod, "sim.node")), "hunger");
}

void sizes_report(const SimKafka *kafka, const MrTree *pod, MrTree *status) {
        MrTree *container = find(status, "containerStatuses[0]"),
               *end = find(container, "lastState.terminated");
        const MrTree *granted = find(pod, "sim.granted");

        if (!container || !granted)
                return;
        if (end && sizes_kill(kafka, pod))
                mr_tree_set_string(end, "reason", "OOMKilled");
        if (mr_tree_size(granted) > 0)
                mr_tree_set(container, "resources", mr_tree_copy(granted));
        if (!refusal_for(kafka, pod) ||
            mr_tree_equal(granted, find(pod, "spec.containers[0].resources")))
                return;
        MrTree *condition = tree_add_named(status, "conditions", "type", "PodResizePending");
        mr_tree_set_string(condition, "status", "True");
        mr_tree_set_string(condition, "reason", refusal_for(kafka, pod));
}

void sim_kubernetes_strand(Sim *sim, const char *node, bool is_back) {
        _cleanup_free_ char *pod = mr_strf("%s-0", node);

        SIM_EACH (disk, sim->kafka->disks)
                if (!disk->is_gone && mr_streq(disk->node, node))
                        disk->is_stranded = !is_back;
        if (!is_back) {
                sim_kafka_take_down(sim, node, false);
                sim_kubernetes_delete_pod(sim, pod);
        }
}
