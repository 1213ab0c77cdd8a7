/* Warns when one failure can stop a resource, and says which moves would spread it better. */

#include "homes-private.h"

MrStrings homes_hints(const Housing *housing, const PlaceInput *board) {
        return place_hints(housing->arena, board->machines, board->n_machines, board->nodes,
                           board->n_nodes);
}

/* Traits can only exclude a move, unless a node of ours has rules. */
static MrStrings hints_of(const Housing *housing, PlaceInput *board) {
        bool has_rules = false;

        for (size_t i = 0; i < housing->homes.n; i++)
                has_rules = has_rules || place_has_rules(board->nodes[i].pod);
        if (!has_rules && homes_hints(housing, board).n == 0)
                return (MrStrings){};
        traits_read(housing, board);
        return homes_hints(housing, board);
}

void homes_advise(const Housing *housing, PlaceInput *board, MrManifests *out) {
        MrArena *arena = housing->arena;
        const char *risk = place_machine_risk(arena, board->machines, board->n_machines,
                                              board->nodes, board->n_nodes),
                   *zone_risk = risk ? NULL
                                     : place_zone_risk(arena, board->machines, board->n_machines,
                                                       board->nodes, board->n_nodes);
        MrStrings hints = hints_of(housing, board);

        if (risk)
                mr_manifests_warn(out, MR_SHARED_HOST, MR_HOST_RISK "%s", risk);
        else if (zone_risk)
                mr_manifests_warn(out, "SharedZone", "the loss of one zone can stop it: %s",
                                  zone_risk);
        for (size_t i = 0; i < hints.n; i++)
                mr_manifests_hint(out, hints.items[i]);
}
