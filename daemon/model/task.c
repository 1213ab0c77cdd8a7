#include "task.h"

#include "stored.h"

const MrTree *mr_computed(const MrFacts *facts, const char *key) {
        return mr_tree_get(mr_facts_view(facts, MR_COMPUTED_VIEW), key);
}

MrTree *mr_status_stored(const MrFacts *facts, const MrResource *resource) {
        const MrTree *status = mr_facts_status(facts, resource);

        return status ? mr_tree_copy(status) : NULL;
}

bool mr_task_owns(const MrResource *task, const MrTree *object) {
        return task->uid && mr_tree_element(mr_tree_find(object, "metadata.ownerReferences", false),
                                            "uid", task->uid);
}
