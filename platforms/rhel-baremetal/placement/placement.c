/* Chooses a machine for one node after another. Hard rules exclude machines. The rest are ranked by
 * the criteria below, and the first in which two machines differ decides. */

#include "board.h"

typedef enum Criterion {
        BY_QUORUM_OF_MACHINE,
        BY_QUORUM_OF_ZONE,
        BY_PEERS_OF_MACHINE,
        BY_SOFT_TAINTS,
        BY_WEIGHT,
        BY_SOFT_SPREAD,
        BY_PEERS_OF_RACK,
        BY_PEERS_OF_ZONE,
        BY_LOAD,
        N_CRITERIA,
} Criterion;

static const struct {
        const char *merit;
        bool spreads; /* a gain in it is worth a hint */
} criteria[N_CRITERIA] = {
        [BY_QUORUM_OF_MACHINE] = {"spreads the quorum over hosts", true},
        [BY_QUORUM_OF_ZONE] = {"spreads the quorum over zones", true},
        [BY_PEERS_OF_MACHINE] = {"has the fewest nodes of this role", true},
        [BY_SOFT_TAINTS] = {"has the fewest taints", false},
        [BY_WEIGHT] = {"is preferred by the affinity", false},
        [BY_SOFT_SPREAD] = {"suits the topology spread", true},
        [BY_PEERS_OF_RACK] = {"evens out the racks", true},
        [BY_PEERS_OF_ZONE] = {"evens out the zones", true},
        [BY_LOAD] = {"has the fewest nodes", false},
};

typedef struct Score {
        int64_t of[N_CRITERIA]; /* less is better */
} Score;

/* All that is known while one node, which is not on the board, looks for a machine. */
typedef struct Search {
        Board *board;
        const Piece *piece;
        MrArena *arena;
        const Fit *fits;
        Bounds bounds;
        const Topology *zones, *racks;
        int64_t *load, *voters, *peers; /* per machine; peers share a duty with the node */
        int64_t *zone_voters, *zone_peers, *rack_peers;
        int64_t n_voters; /* of the node's quorum, placed or not */
} Search;

static void search_done(Search *search) {
        mr_arena_free(search->arena);
}

static Search search_begin(Board *board, const Piece *piece) {
        const char *rack_key = piece->node->rack_key;
        MrArena *arena = mr_arena_new();
        Search s = {board,
                    piece,
                    arena,
                    board_fits(board, piece->node),
                    .zones = board_topology(board, MR_ZONE_LABEL),
                    .racks = rack_key ? board_topology(board, rack_key) : NULL,
                    .load = mr_arena_new_array(arena, int64_t, board->n_machines + 1),
                    .voters = mr_arena_new_array(arena, int64_t, board->n_machines + 1),
                    .peers = mr_arena_new_array(arena, int64_t, board->n_machines + 1)};

        for (const Piece *other = board->pieces; other < board->pieces + board->n_pieces; other++) {
                const bool is_voter = pieces_share_quorum(piece, other);
                s.n_voters += is_voter;
                if (other->at != NOWHERE) {
                        s.load[other->at]++;
                        s.voters[other->at] += is_voter;
                        s.peers[other->at] += (other->duties & piece->duties) != 0;
                }
        }
        s.bounds = bounds_new(board, arena, piece, s.fits);
        s.zone_voters = board_sum(board, arena, s.zones, s.voters);
        s.zone_peers = board_sum(board, arena, s.zones, s.peers);
        s.rack_peers = s.racks ? board_sum(board, arena, s.racks, s.peers) : NULL;
        return s;
}

/* With `why`, all obstacles are looked for; without it, only the first. */
static bool search_allows(const Search *s, size_t machine, MrBuf *why) {
        const char *obstacle = s->fits[machine].obstacle;
        bool is_allowed = !obstacle || obstacle_add(why, "%s", obstacle);

        if (is_allowed || why)
                is_allowed &= bounds_allow(s->board, &s->bounds, machine, why);
        if (is_allowed || why)
                is_allowed &= room_suffices(s->board, s->piece->node, machine, why);
        return is_allowed;
}

/* By how many voters a place would exceed what the quorum can lose, if this node went there. */
static int64_t quorum_excess(const Search *s, int64_t voters) {
        int64_t excess = voters + 1 - (s->n_voters - 1) / 2;

        return s->piece->node->votes && excess > 0 ? excess : 0;
}

static Score search_score(const Search *s, size_t machine) {
        const size_t zone = s->zones->domain[machine];
        int64_t weight = s->fits[machine].weight, crowd = 0;

        bounds_weigh(&s->bounds, machine, &weight, &crowd);
        return (Score){{
                [BY_QUORUM_OF_MACHINE] = quorum_excess(s, s->voters[machine]),
                [BY_QUORUM_OF_ZONE] = quorum_excess(s, s->zone_voters[zone]),
                [BY_PEERS_OF_MACHINE] = s->peers[machine],
                [BY_SOFT_TAINTS] = s->fits[machine].soft_taints,
                [BY_WEIGHT] = -weight,
                [BY_SOFT_SPREAD] = crowd,
                [BY_PEERS_OF_RACK] = s->racks ? s->rack_peers[s->racks->domain[machine]] : 0,
                [BY_PEERS_OF_ZONE] = s->zone_peers[zone],
                [BY_LOAD] = s->load[machine],
        }};
}

/* The first criterion in which two scores differ, or N_CRITERIA. */
static Criterion decisive(const Score *a, const Score *b) {
        Criterion by = 0;

        while (by < N_CRITERIA && a->of[by] == b->of[by])
                by++;
        return by;
}

typedef struct Choice {
        size_t machine; /* or NOWHERE */
        Score score;
        size_t n_allowed;
        unsigned merits; /* one bit for each criterion in which it beat another machine */
} Choice;

static Choice search_choose(const Search *s) {
        Choice best = {NOWHERE};

        for (size_t i = 0; i < s->board->n_machines; i++) {
                if (!search_allows(s, i, NULL))
                        continue;
                const Score score = search_score(s, i);
                const Criterion by = decisive(&score, &best.score);
                if (best.n_allowed++ == 0)
                        best = (Choice){i, score, 1};
                else if (by < N_CRITERIA && score.of[by] < best.score.of[by])
                        /* It inherits the earlier merits, in which it equals the previous best. */
                        best = (Choice){i, score, best.n_allowed,
                                        (best.merits & ((1U << by) - 1)) | 1U << by};
                else if (by < N_CRITERIA)
                        best.merits |= 1U << by;
        }
        return best;
}

static const char *choice_text(MrArena *arena, const char *machine, const Choice *choice) {
        _cleanup_buf_ MrBuf merits = {};

        if (choice->n_allowed == 1)
                return mr_arena_strf(arena, "%s is the only host that fits", machine);
        if (choice->merits == 0)
                return mr_arena_strf(arena, "%s is the first of %zu hosts that fit equally well",
                                     machine, choice->n_allowed);
        for (Criterion by = 0; by < N_CRITERIA; by++)
                if (choice->merits & 1U << by)
                        obstacle_add(&merits, "%s", criteria[by].merit);
        return mr_arena_strf(arena, "%s %s", machine, merits.data);
}

static bool place_piece(MrArena *arena, Board *board, Piece *piece, PlaceNode *node) {
        _cleanup_(search_done) Search search = search_begin(board, piece);
        const Choice choice = search_choose(&search);

        if (choice.machine == NOWHERE)
                return false;
        board_put(board, piece, choice.machine);
        node->machine = board->machines[choice.machine]->name;
        node->reason = choice_text(arena, node->machine, &choice);
        return true;
}

static const char *refusal_text(MrArena *arena, Board *board, const Piece *piece) {
        _cleanup_(search_done) Search search = search_begin(board, piece);
        _cleanup_buf_ MrBuf all = {}, why = {};

        for (size_t i = 0; i < board->n_machines; i++) {
                mr_buf_clear(&why);
                search_allows(&search, i, &why);
                mr_buf_printf(&all, "%s%s %s", i > 0 ? "; " : "", board->machines[i]->name,
                              mr_buf_text(&why));
        }
        return all.size > 0 ? mr_arena_strdup(arena, all.data) : "there is no host";
}

static bool is_waiting(const PlaceNode *node) {
        return !node->machine && !node->is_other;
}

void place_nodes(MrArena *arena, const PlaceMachine *machines, size_t n_machines, PlaceNode *nodes,
                 size_t n_nodes) {
        _cleanup_(mr_arena_freep) MrArena *scratch = mr_arena_new();
        Board *board = board_new(scratch, machines, n_machines, nodes, n_nodes);
        Piece *const end = board->pieces + n_nodes;

        /* A later node can make room for an earlier one, by affinity or by evening out a spread. */
        for (bool has_placed = true; has_placed;) {
                has_placed = false;
                for (Piece *piece = board->pieces; piece < end; piece++)
                        if (is_waiting(piece->node))
                                has_placed |= place_piece(arena, board, piece,
                                                          &nodes[piece->node - nodes]);
        }
        for (const Piece *piece = board->pieces; piece < end; piece++)
                if (is_waiting(piece->node))
                        nodes[piece->node - nodes].reason = refusal_text(arena, board, piece);
}

/* Where a lifted node is best put back: on `home`, unless another machine improves the spread. */
static size_t better_machine(Board *board, const Piece *piece, size_t home) {
        _cleanup_(search_done) Search search = search_begin(board, piece);
        const Choice choice = search_choose(&search);
        const Score now = search_score(&search, home);
        const Criterion by = decisive(&choice.score, &now);

        return choice.machine != NOWHERE && by < N_CRITERIA && criteria[by].spreads &&
                               choice.score.of[by] < now.of[by]
                       ? choice.machine
                       : home;
}

MrStrings place_hints(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                      const PlaceNode *nodes, size_t n_nodes) {
        _cleanup_(mr_arena_freep) MrArena *scratch = mr_arena_new();
        Board *board = board_new(scratch, machines, n_machines, nodes, n_nodes);
        MrStrings hints = {mr_arena_new_array(arena, const char *, n_nodes + 1)};

        /* The last nodes move first, so the first keeps its machine and its standard ports. */
        for (size_t i = n_nodes; i-- > 0;) {
                Piece *piece = &board->pieces[i];
                const size_t home = piece->at;
                if (home == NOWHERE || piece->node->is_other)
                        continue;
                board_lift(board, piece);
                board_put(board, piece, better_machine(board, piece, home));
                if (piece->at != home)
                        hints.items[hints.n++] = mr_arena_strf(
                                arena, "%s could move from %s to %s", piece->node->name,
                                board->machines[home]->name, board->machines[piece->at]->name);
        }
        return hints;
}
