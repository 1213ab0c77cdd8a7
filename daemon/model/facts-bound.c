#include "facts-bound.h"

#include "facts-private.h"

Bound *facts_bound(const MrFacts *facts) {
        return *facts->bound;
}

static const Bound *look_up(const MrFacts *facts, const char *kind, MrBoundName name) {
        MrArena *arena = facts->arena;
        Bound **at = facts->bound;

        for (; *at; at = &(*at)->next)
                if (mr_streq((*at)->kind, kind) && mr_streq((*at)->name.ns, name.ns) &&
                    mr_streq((*at)->name.name, name.name))
                        return *at;
        *at = mr_arena_new_array(arena, Bound, 1);
        **at = (Bound){.kind = mr_arena_strdup(arena, kind),
                       .name = {mr_arena_strdup(arena, name.ns), mr_arena_strdup(arena, name.name)},
                       .arena = arena};
        return *at;
}

MrBoundFact mr_facts_bound(const MrFacts *facts, const char *kind, MrBoundName name) {
        return look_up(facts, kind, name)->fact;
}

const char *mr_facts_bound_note(const MrFacts *facts, MrBoundName secret, const char *key) {
        return mr_pairs_get(&look_up(facts, "Secret", secret)->notes, key);
}
