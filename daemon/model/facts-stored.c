/* Stored values as trees. Older plugins and recorded passes have them as JSON, so each form is
 * derived from the other on demand. */

#include "facts-stored.h"

#include "facts-private.h"

void facts_store(MrFacts *facts, const char *key, MrTree *value) {
        if (value)
                mr_tree_set(facts->stored, key, mr_tree_share(value));
}

const MrTree *mr_facts_stored(const MrFacts *facts, const char *key) {
        MrTree *value = mr_tree_get(facts->stored, key);

        if (value)
                return value;
        value = mr_json_parse(mr_pairs_get(&facts->remembered, key));
        return value ? mr_tree_set(facts->stored, key, value) : NULL;
}

const MrTree *mr_facts_status(const MrFacts *facts, const MrResource *resource) {
        _cleanup_free_ char *key =
                mr_resource_key(resource->kind->name, resource->ns, resource->name);

        return mr_facts_stored(facts, key);
}

const char *mr_facts_remembered(const MrFacts *facts, const char *key) {
        const MrTree *value = mr_tree_get(facts->stored, key);
        _cleanup_buf_ MrBuf text = {};

        if (!value)
                return mr_pairs_get(&facts->remembered, key);
        mr_json_write(value, 0, &text);
        return mr_arena_strdup(facts->arena, mr_buf_text(&text));
}
