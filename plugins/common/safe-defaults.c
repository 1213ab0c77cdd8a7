#include "safe-defaults.h"

#include "strays.h"

bool safe_defaults_apply(const MrResource *resource, const MrFacts *facts) {
        size_t cursor = 0;

        return !mr_facts_next_node_of(facts, resource, &cursor);
}

void safe_defaults_advise(MrParts *parts, const char *risk, const char *line) {
        mr_parts_warn(parts, "FormerDefaults", "%s; set %s", risk, line);
}
