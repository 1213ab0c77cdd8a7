/* Sorts the input of placement, and tracks which node is on which machine. */

#include "board.h"

#include <string.h>

#include "str.h"

static int compare_machines(const void *a, const void *b) {
        return strverscmp((*(const PlaceMachine *const *) a)->name,
                          (*(const PlaceMachine *const *) b)->name);
}

/* Voters choose first, because a quorum has the least room for a bad spread. */
static int compare_pieces(const void *a, const void *b) {
        const PlaceNode *x = ((const Piece *) a)->node, *y = ((const Piece *) b)->node;

        if (x->votes != y->votes)
                return x->votes ? -1 : 1;
        int r = strcmp(x->ns, y->ns);
        if (r == 0)
                r = strverscmp(x->name, y->name);
        return r != 0 ? r : x->is_other - y->is_other;
}

static size_t find_machine(const Board *board, const char *name) {
        const PlaceMachine wanted = {.name = name}, *key = &wanted;
        const PlaceMachine **found = name ? bsearch(&key, board->machines, board->n_machines,
                                                    sizeof(PlaceMachine *), compare_machines)
                                          : NULL;

        return found ? (size_t) (found - board->machines) : NOWHERE;
}

/* Duties beyond the size of the mask share its last bit. */
static uint64_t duty_bit(Board *board, const char *duty) {
        size_t i = 0;

        while (i < board->n_duties && !mr_streq(board->duties[i], duty))
                i++;
        if (i == MR_ELEMENTS(board->duties))
                i--;
        else if (i == board->n_duties)
                board->duties[board->n_duties++] = duty;
        return UINT64_C(1) << i;
}

static void read_duties(Board *board, Piece *piece) {
        const PlaceNode *node = piece->node;

        if (node->is_other)
                return;
        if (node->duties.n == 0)
                piece->duties = duty_bit(board, node->role ? node->role : "");
        for (size_t i = 0; i < node->duties.n; i++)
                piece->duties |= duty_bit(board, node->duties.items[i]);
}

/* A resource has two quorums while one replaces the other, and each needs its own majority. */
bool pieces_share_quorum(const Piece *a, const Piece *b) {
        return a->node->votes && b->node->votes && !a->node->is_other && !b->node->is_other &&
               mr_streq(a->node->role, b->node->role);
}

Board *board_new(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                 const PlaceNode *nodes, size_t n_nodes) {
        Board *board = mr_arena_new_array(arena, Board, 1);

        *board =
                (Board){.arena = arena,
                        .machines = mr_arena_new_array(arena, const PlaceMachine *, n_machines + 1),
                        .n_machines = n_machines,
                        .pieces = mr_arena_new_array(arena, Piece, n_nodes + 1),
                        .n_pieces = n_nodes,
                        .residents = mr_arena_new_array(arena, Piece *, n_machines + 1)};
        for (size_t i = 0; i < n_machines; i++)
                board->machines[i] = &machines[i];
        qsort(board->machines, n_machines, sizeof(PlaceMachine *), compare_machines);
        for (size_t i = 0; i < n_nodes; i++)
                board->pieces[i] = (Piece){.node = &nodes[i], .at = NOWHERE};
        qsort(board->pieces, n_nodes, sizeof(Piece), compare_pieces);

        terms_read(board);
        for (Piece *piece = board->pieces; piece < board->pieces + n_nodes; piece++) {
                size_t machine = find_machine(board, piece->node->machine);
                read_duties(board, piece);
                if (machine != NOWHERE)
                        board_put(board, piece, machine);
        }
        return board;
}

static void count_terms(const Piece *piece, int64_t change) {
        for (size_t i = 0; i < piece->n_terms; i++)
                piece->terms[i]->holders[piece->at] += change;
        for (size_t i = 0; i < piece->n_selected_by; i++)
                piece->selected_by[i]->selected[piece->at] += change;
}

static Piece **find_link(Board *board, const Piece *piece) {
        Piece **link = &board->residents[piece->at];

        while (*link && *link < piece)
                link = &(*link)->neighbor;
        return link;
}

void board_put(Board *board, Piece *piece, size_t machine) {
        piece->at = machine;
        Piece **link = find_link(board, piece);
        piece->neighbor = *link;
        *link = piece;
        count_terms(piece, 1);
}

void board_lift(Board *board, Piece *piece) {
        count_terms(piece, -1);
        *find_link(board, piece) = piece->neighbor;
        piece->at = NOWHERE;
}

static size_t need_domain(Topology *topology, const char *name) {
        for (size_t i = 0; i < topology->n_domains; i++)
                if (mr_streq(topology->names[i], name))
                        return i;
        topology->names[topology->n_domains] = name;
        return topology->n_domains++;
}

const Topology *board_topology(Board *board, const char *key) {
        for (const Topology *known = board->topologies; known; known = known->next)
                if (mr_streq(known->key, key))
                        return known;

        const size_t n = board->n_machines;
        Topology *topology = mr_arena_new_array(board->arena, Topology, 1);
        *topology = (Topology){.key = key,
                               .domain = mr_arena_new_array(board->arena, size_t, n + 1),
                               .names = mr_arena_new_array(board->arena, const char *, n + 1),
                               .next = board->topologies};
        for (size_t i = 0; i < n; i++) {
                const PlaceMachine *machine = board->machines[i];
                const char *name = key ? mr_tree_get_string(machine->labels, key) : machine->name;
                topology->domain[i] = name ? need_domain(topology, name) : NOWHERE;
        }
        for (size_t i = 0; i < n; i++)
                if (topology->domain[i] == NOWHERE)
                        topology->domain[i] = topology->n_domains;
        return board->topologies = topology;
}

int64_t *board_sum(const Board *board, MrArena *arena, const Topology *topology,
                   const int64_t *counts) {
        int64_t *sums = mr_arena_new_array(arena, int64_t, topology->n_domains + 1);

        for (size_t i = 0; i < board->n_machines; i++)
                sums[topology->domain[i]] += counts[i];
        return sums;
}

bool obstacle_add(MrBuf *why, const char *format, ...) {
        va_list args;

        if (!why)
                return false;
        if (why->size > 0)
                mr_buf_puts(why, " and ");
        va_start(args, format);
        mr_buf_vprintf(why, format, args);
        va_end(args);
        return false;
}
