/* What the loss of one machine or one zone would take from a resource. */

#include <inttypes.h>

#include "board.h"
#include "str.h"

/* With this many racks, the usual three copies of data are in three different racks. */
#define RACKS_ENOUGH 3

/* The nodes of the resource in one domain. */
typedef struct Loss {
        int64_t voters, n_voters; /* of a quorum that would lose its majority; else 0 */
        uint64_t duties;
        const Piece *data[2]; /* the first two that may hold copies of the same data */
} Loss;

static bool is_placed(const Piece *piece) {
        return piece->at != NOWHERE && !piece->node->is_other;
}

static bool has_data(const Piece *piece) {
        return is_placed(piece) && mr_strings_has(&piece->node->duties, PLACE_DUTY_DATA);
}

static const char *rack_of(const Board *board, const Piece *piece) {
        const char *key = piece->node->rack_key;

        return key ? mr_tree_get_string(board->machines[piece->at]->labels, key) : NULL;
}

static bool has_enough_racks(const Board *board) {
        const char *racks[RACKS_ENOUGH];
        MrStrings seen = {racks};

        for (size_t i = 0; i < board->n_pieces && seen.n < RACKS_ENOUGH; i++) {
                const Piece *piece = &board->pieces[i];
                const char *rack = has_data(piece) ? rack_of(board, piece) : NULL;
                if (rack && !mr_strings_has(&seen, rack))
                        racks[seen.n++] = rack;
        }
        return seen.n == RACKS_ENOUGH;
}

static void loss_add_vote(const Board *board, const Topology *topology, Loss *loss,
                          const Piece *voter) {
        int64_t lost = 0, all = 0;

        for (const Piece *other = board->pieces; other < board->pieces + board->n_pieces; other++)
                if (pieces_share_quorum(voter, other)) {
                        all++;
                        lost += is_placed(other) &&
                                topology->domain[other->at] == topology->domain[voter->at];
                }
        if (2 * lost >= all) {
                loss->voters = lost;
                loss->n_voters = all;
        }
}

static void loss_add(const Board *board, Loss *loss, const Piece *piece, bool racks_protect) {
        loss->duties |= piece->duties;
        if (!has_data(piece) || loss->data[1])
                return;
        if (!loss->data[0])
                loss->data[0] = piece;
        else if (!racks_protect || !rack_of(board, piece) ||
                 !mr_streq(rack_of(board, piece), rack_of(board, loss->data[0])))
                loss->data[1] = piece;
}

/* Gives the gravest effect. `elsewhere` has the duties that other domains have, too. */
static void loss_explain(const Board *board, const Loss *loss, uint64_t elsewhere, MrBuf *why) {
        if (loss->n_voters == 1)
                obstacle_add(why, "has the only voter");
        else if (loss->voters > 0)
                obstacle_add(why, "has %" PRId64 " of %" PRId64 " voters", loss->voters,
                             loss->n_voters);
        for (size_t i = 0; i < board->n_duties && why->size == 0; i++)
                if (loss->duties & ~elsewhere & UINT64_C(1) << i)
                        obstacle_add(why, "has every %s node", board->duties[i]);
        if (loss->data[1] && why->size == 0)
                obstacle_add(why, "has %s and %s, which may hold copies of the same data",
                             loss->data[0]->node->name, loss->data[1]->node->name);
}

static const char *risk_text(MrArena *arena, const Board *board, const Topology *topology) {
        const size_t n = topology->n_domains;
        const bool racks_protect = has_enough_racks(board);
        Loss *losses = mr_arena_new_array(board->arena, Loss, n + 1);
        _cleanup_buf_ MrBuf all = {}, why = {};
        uint64_t once = 0, twice = 0;

        for (const Piece *piece = board->pieces; piece < board->pieces + board->n_pieces; piece++)
                if (is_placed(piece)) {
                        Loss *loss = &losses[topology->domain[piece->at]];
                        loss_add(board, loss, piece, racks_protect);
                        if (piece->node->votes)
                                loss_add_vote(board, topology, loss, piece);
                }
        for (size_t i = 0; i < n; i++) {
                twice |= once & losses[i].duties;
                once |= losses[i].duties;
        }
        /* The first round names the domains that would take a quorum with them. */
        for (size_t k = 0; k < 2 * n; k++) {
                const size_t i = k < n ? k : k - n;
                if ((losses[i].voters > 0) != (k < n))
                        continue;
                mr_buf_clear(&why);
                loss_explain(board, &losses[i], twice | losses[n].duties, &why);
                if (why.size > 0)
                        mr_buf_printf(&all, "%s%s%s %s", all.size > 0 ? "; " : "",
                                      topology->key ? "zone " : "", topology->names[i], why.data);
        }
        if (once != 0 && losses[n].duties != 0)
                mr_buf_printf(&all, "%ssome nodes are on hosts without a zone",
                              all.size > 0 ? "; " : "");
        return all.size > 0 ? mr_arena_strdup(arena, all.data) : NULL;
}

static const char *risk_by(const char *key, MrArena *arena, const PlaceMachine *machines,
                           size_t n_machines, const PlaceNode *nodes, size_t n_nodes) {
        _cleanup_(mr_arena_freep) MrArena *scratch = mr_arena_new();
        Board *board = board_new(scratch, machines, n_machines, nodes, n_nodes);

        return risk_text(arena, board, board_topology(board, key));
}

const char *place_machine_risk(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                               const PlaceNode *nodes, size_t n_nodes) {
        return risk_by(NULL, arena, machines, n_machines, nodes, n_nodes);
}

const char *place_zone_risk(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                            const PlaceNode *nodes, size_t n_nodes) {
        return risk_by(MR_ZONE_LABEL, arena, machines, n_machines, nodes, n_nodes);
}
