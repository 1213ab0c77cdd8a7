#include "specs.h"

#include "loss.h"
#include "model/approvals.h"
#include "str.h"

static MrTree *spec_of(const MrResource *resource) {
        const MrTree *spec = mr_tree_get(resource->tree, "spec");

        return mr_tree_type(spec) == MR_TREE_MAP ? mr_tree_copy(spec) : mr_tree_new_map();
}

const MrKind *specs_pool_kind(const Registry *registry, const MrKind *cluster) {
        for (const MrKind *const *kind = registry_kinds(registry); *kind; kind++)
                if ((*kind)->scale.wanted && mr_streq((*kind)->owner_kind, cluster->name))
                        return *kind;
        return NULL;
}

MrTree *specs_of(const Registry *registry, const MrResource *resource, const MrFacts *facts) {
        MrTree *specs = spec_of(resource), *pools = mr_tree_set(specs, "pools", mr_tree_new_list());
        const MrKind *kind = specs_pool_kind(registry, resource->kind);
        const MrResource *const *members;
        size_t n = kind ? mr_facts_members(facts, kind->name, resource->name, &members) : 0;

        for (size_t i = 0; i < n; i++)
                mr_tree_set_string(mr_tree_append(pools, spec_of(members[i])), "name",
                                   members[i]->name);
        return specs;
}

bool specs_are_held(MrParts *parts) {
        for (const Asked *asked = *approvals_of_parts(parts); asked; asked = asked->next)
                if (asked->message && mr_streq(asked->reason, MR_HIDE_STATE))
                        return true;
        return false;
}
