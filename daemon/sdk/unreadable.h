#pragma once

/* A platform may observe most of its objects while one kind cannot be read. The objects of that
 * kind are then as last seen, or missing from the observation although they exist. The core holds
 * all steps on them, and no deletion of a resource that wants one ends. */

#include "environment.h"

/* A key for mr_facts_remembered(). The cluster has no task among its facts, but may have one that
 * is refused or cannot be listed. */
#define MR_HIDDEN_TASKS_FACT "tasks/hidden"

/* Why objects of this kind cannot be read, or NULL. MrEnvironment.unreadable is a map:
 * manifest kind → namespace ("": all) → why. */
static inline const char *mr_facts_unreadable(const MrFacts *facts, const char *kind,
                                              const char *ns) {
        const MrTree *all = mr_tree_get(mr_environment(facts)->unreadable, kind);
        const char *why = mr_tree_get_string(all, "");

        return why ? why : mr_tree_get_string(all, ns);
}
