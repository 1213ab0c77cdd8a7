/* A broker can lose passwords when it starts, and then refuses their users. So they are read as
 * soon as the broker answers, and not only in the next sweep. */

#include <inttypes.h>

#include "internal/passwords.h"
#include "private.h"
#include "reconcile/readiness.h"

/* A broker serves clients long before it is ready. But a quick restart may fall between two views,
 * so each run of a ready node counts too. */
static MrTree *find_serving(const Desire *desire, const MrFacts *facts, const MrTree *view) {
        const MrTree *answered = mr_tree_get(view, "configs");
        MrTree *serving = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(answered); i++)
                mr_tree_set(serving, mr_tree_key(answered, i), NULL);
        for (size_t i = 0; i < desire->health.n; i++) {
                const MrNodeHealth *health = &desire->health.items[i];
                const MrNodeFact *fact = desire_why_unready(desire, health->node)
                                                 ? NULL
                                                 : mr_facts_node(facts, health->node);
                _cleanup_free_ char *run =
                        fact ? mr_strf("%s %" PRId64, fact->node, fact->since) : NULL;
                mr_tree_set(serving, run, NULL);
        }
        return serving;
}

void system_follow_starts(System *system, const Desire *desire, const MrFacts *facts,
                          const MrTree *view) {
        _cleanup_(mr_tree_freep) MrTree *before = TAKE(system->serving);
        const Inventory *inventory = &system->inventory;
        bool has_started = false;

        system->serving = system->down ? NULL : find_serving(desire, facts, view);
        for (size_t i = 0; i < mr_tree_size(system->serving); i++)
                has_started |= !mr_tree_get(before, mr_tree_key(system->serving, i));
        for (size_t i = inventory_place(inventory, PASSWORD_KIND, "");
             has_started && i < inventory->n &&
             mr_streq(inventory->entries[i]->kind, PASSWORD_KIND);
             i++)
                if (inventory->entries[i]->seen_usec > 0)
                        system_request(system, inventory->entries[i]->kind,
                                       inventory->entries[i]->name);
}
