#include "in-force.h"

#include <string.h>

#include "sdk/strays.h"
#include "str.h"

static bool take(InForce *one, const MrTree *settings) {
        const char *roles = mr_tree_get_string(settings, "process.roles");

        one->settings = settings;
        one->is_broker = !roles || strstr(roles, "broker");
        return mr_tree_size(settings) > 0;
}

bool in_force_next(const MrFacts *facts, const MrResource *kafka, InForce *one) {
        const MrNodeFact *node = one->node;

        if (node && one->settings != node->applied && take(one, node->applied))
                return true;
        while (kafka && (node = one->node = mr_facts_next_node_of(facts, kafka, &one->cursor)))
                if (mr_streq(node->role, "kafka") &&
                    (take(one, node->settings) || take(one, node->applied)))
                        return true;
        return false;
}
