#include "facts-bound.h"

#include "facts-private.h"

Bound *facts_bound(const MrFacts *facts) {
        return *facts->bound;
}

MrBoundFact mr_facts_bound(const MrFacts *facts, const char *kind, MrBoundName name) {
        MrArena *arena = facts->arena;
        Bound **at = facts->bound;

        for (; *at; at = &(*at)->next)
                if (mr_streq((*at)->kind, kind) && mr_streq((*at)->name.ns, name.ns) &&
                    mr_streq((*at)->name.name, name.name))
                        return (*at)->fact;
        *at = mr_arena_new_array(arena, Bound, 1);
        **at = (Bound){.kind = mr_arena_strdup(arena, kind),
                       .name = {mr_arena_strdup(arena, name.ns), mr_arena_strdup(arena, name.name)},
                       .arena = arena};
        return (*at)->fact;
}
