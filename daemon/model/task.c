#include "task.h"

const MrTree *mr_computed(const MrFacts *facts, const char *key) {
        return mr_tree_get(mr_facts_view(facts, MR_COMPUTED_VIEW), key);
}

bool mr_task_owns(const MrResource *task, const MrTree *object) {
        return task->uid && mr_tree_element(mr_tree_find(object, "metadata.ownerReferences", false),
                                            "uid", task->uid);
}
