/* Remembers what millrace has written, so that a procedure can tell that from a loss. */

#include "model/facts-stored.h"
#include "private.h"
#include "sdk/request.h"

#define MEMORY_SEC 600

void system_note_written(System *system, const char *kind, const char *name) {
        if (!system || !system->cluster)
                return;
        system->written = system->written ?: mr_tree_new_map();
        mr_tree_set_int(mr_tree_need_map(system->written, kind), name,
                        clocks_read(observer_clocks(system->tenants->observer)).early);
}

void system_add_written(System *system, MrFacts *facts) {
        if (!mr_facts_stored(facts, MR_PROCEDURE_KEY))
                system->written = mr_tree_free(system->written);
        if (!system->written)
                return;
        MR_TREE_EACH (times, system->written)
                for (size_t k = mr_tree_size(times); k-- > 0;)
                        if (mr_tree_int(mr_tree_at(times, k), 0) < mr_facts_now(facts) - MEMORY_SEC)
                                mr_tree_remove_at(times, k);
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(system->written);
        facts_store(facts, MR_WRITTEN_ENTITIES, copy);
}
