#pragma once

/* Gives a pass what the engine has stored, from JSON. */

#include "model/facts-stored.h"
#include "model/registry.h"

static inline void store_fact(MrFacts *facts, const char *key, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *value = mr_json_parse(json);

        facts_store(facts, key, value);
}

static inline void store_status(const Document *document, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *status = mr_json_parse(json);

        document_set_status((Document *) (uintptr_t) document, status);
}
