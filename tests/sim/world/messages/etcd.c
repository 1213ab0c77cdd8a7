/* A restore of etcd. The objects go back in time, and the machines and disks do not. */

#include "objects.h"

static MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

MrTree *sim_kubernetes_snapshot(const Sim *sim) {
        MrTree *objects = mr_tree_copy(sim->kafka->kubernetes->objects);

        mr_tree_remove(objects, PULLED);
        return objects;
}

static bool is_same(const MrTree *a, const MrTree *b) {
        return mr_tree_equal(find(a, "metadata.uid"), find(b, "metadata.uid"));
}

/* A kubelet ends a pod that the server does not know. Its emptyDir goes with it. */
static void drop_unknown(SimKafka *kafka, const char *kind, const MrTree *restored) {
        const MrTree *present = objects_of(kafka, kind);

        for (size_t i = mr_tree_size(present); i-- > 0;) {
                const MrTree *object = mr_tree_at(present, i);
                if (is_same(object, mr_tree_get(restored, mr_tree_key(present, i))))
                        continue;
                if (mr_streq(kind, POD))
                        pod_end(kafka, object);
                else
                        object_drop(kafka, kind, mr_tree_key(present, i));
        }
}

/* A pod that still runs reports its status again. Any other starts anew. */
static void keep_progress(MrTree *pod, const MrTree *present) {
        _cleanup_(mr_tree_freep) MrTree *fresh = mr_tree_new_map();

        tree_carry(fresh, "node", mr_tree_get(pod, "sim"), "node");
        mr_tree_set(pod, "sim", mr_tree_copy(mr_tree_get(present, "sim") ?: fresh));
        mr_tree_remove(pod, "status");
        tree_carry(pod, "status", present, "status");
}

static void put_back(SimKafka *kafka, const char *kind, const MrTree *restored) {
        MR_TREE_EACH (old, restored) {
                const char *name = mr_tree_key(restored, old_at);
                const MrTree *present = mr_tree_get(objects_of(kafka, kind), name);
                if (mr_tree_equal(old, present))
                        continue;
                MrTree *object = mr_tree_copy(old);
                if (mr_streq(kind, POD))
                        keep_progress(object, present);
                object_changed(kafka, kind, mr_tree_set(objects_of(kafka, kind), name, object),
                               NULL);
        }
}

void sim_kubernetes_restore(Sim *sim, const MrTree *snapshot) {
        SimKafka *kafka = sim->kafka;
        _cleanup_(mr_tree_freep) MrTree *kinds = sim_kubernetes_snapshot(sim);

        sim->is_fault = true;
        for (size_t i = 0; i < mr_tree_size(kinds); i++) {
                const char *kind = mr_tree_key(kinds, i);
                drop_unknown(kafka, kind, mr_tree_get(snapshot, kind));
                put_back(kafka, kind, mr_tree_get(snapshot, kind));
        }
        sim->is_fault = false;
}
