/* Questions about one resource. */

#include "cache.h"
#include "model/conditions.h"

const NodeStates *tracked_nodes(const Tracked *tracked) {
        static const NodeStates none;

        return tracked && tracked->nodes ? tracked->nodes : &none;
}

bool tracked_has_node(const Tracked *tracked, const char *ns, const char *node) {
        return tracked->document && mr_streq(tracked->document->resource.ns, ns) &&
               node_states_find(tracked_nodes(tracked), node);
}

LogScope tracked_scope(const Tracked *tracked, const char *station, const char *node) {
        return (LogScope){tracked->kind ? tracked->kind->name : NULL, tracked->ns, tracked->name,
                          station, node};
}

MrTree *tracked_steps(const Tracked *tracked) {
        return tracked->steps ? mr_tree_copy(tracked->steps) : mr_tree_new_list();
}

bool tracked_is_unplanned(const Tracked *tracked) {
        return tracked->document && mr_kind_is_planned(tracked->document->resource.kind) &&
               !tracked->steps;
}

bool tracked_follows(const Tracked *tracked, const MrResource *data) {
        const char *ns = tracked->document ? tracked->document->resource.ns : NULL;

        if (!tracked->followed)
                return false;
        _cleanup_free_ char *key = mr_resource_key(data->kind->name, ns ? ns : "", data->name);

        return (data->kind->is_global || mr_streq(data->ns, ns)) &&
               mr_tree_get(tracked->followed, key);
}

bool resource_is_member(const MrResource *resource, const MrResource *owner) {
        const MrKind *kind = resource->kind;

        return mr_streq(kind->owner_kind, owner->kind->name) && mr_streq(resource->ns, owner->ns) &&
               kind->owner_label && !kind->is_task &&
               mr_streq(mr_pairs_get(&resource->labels, kind->owner_label), owner->name);
}

bool resource_is_said_seen(const MrResource *resource) {
        const MrTree *status = mr_resource_status(resource);

        return mr_tree_get_int(status, "observedGeneration", -1) == resource->generation;
}

static bool has_condition(const MrResource *resource, const char *type) {
        const MrTree *status = mr_resource_status(resource),
                     *condition = mr_tree_element(mr_tree_get(status, "conditions"), "type", type);

        return mr_streq(mr_tree_get_string(condition, "status"), "True");
}

const char *resource_last_reason(const MrResource *resource) {
        return mr_tree_find_string(mr_resource_status(resource), "conditions[Ready].reason");
}

bool resource_is_said_in_force(const MrResource *resource) {
        return resource_is_said_seen(resource) && has_condition(resource, CONDITION_READY) &&
               !has_condition(resource, CONDITION_RECONCILING);
}
