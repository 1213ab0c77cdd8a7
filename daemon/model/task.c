#include "task.h"

#include "str.h"

const MrTree *mr_computed(const MrFacts *facts, const char *key) {
        return mr_tree_get(mr_facts_view(facts, MR_COMPUTED_VIEW), key);
}

MrTree *mr_status_stored(const MrFacts *facts, const MrResource *resource) {
        _cleanup_free_ char *key =
                mr_resource_key(resource->kind->name, resource->ns, resource->name);

        return mr_json_parse(mr_facts_remembered(facts, key));
}

bool mr_task_owns(const MrResource *task, const MrTree *object) {
        return task->uid && mr_tree_element(mr_tree_find(object, "metadata.ownerReferences", false),
                                            "uid", task->uid);
}
