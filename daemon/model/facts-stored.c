/* The facts that the engine has as trees. */

#include "facts-stored.h"

#include "facts-private.h"

void facts_store(MrFacts *facts, const char *key, MrTree *value) {
        if (value)
                mr_tree_set(facts->stored, key, mr_tree_share(value));
}

const MrTree *mr_facts_stored(const MrFacts *facts, const char *key) {
        return mr_tree_get(facts->stored, key);
}

const char *mr_facts_remembered(const MrFacts *facts, const char *key) {
        return mr_pairs_get(&facts->remembered, key);
}
