/* Reads the rules about other nodes: pod affinity, pod anti-affinity and topology spread. */

#include <inttypes.h>

#include "board.h"
#include "str.h"

typedef struct TermList {
        Term **items;
        size_t n, allocated;
} TermList;

typedef struct Reader {
        Board *board;
        MrTree *index; /* what identifies a term → its position in `all` */
        TermList all, own;
} Reader;

static void list_add(TermList *list, Term *term) {
        MR_GROW(list->items, list->n, list->allocated);
        list->items[list->n++] = term;
}

/* Copies the list into the arena and empties it. */
static Term **list_flush(MrArena *arena, TermList *list, size_t *ret_n) {
        Term **items = mr_arena_new_array(arena, Term *, list->n + 1);

        for (size_t i = 0; i < list->n; i++)
                items[i] = list->items[i];
        *ret_n = list->n;
        list->n = 0;
        return items;
}

static void identify_source(const MrTree *source, const PlaceNode *owner, MrBuf *out) {
        static const char *const lists[] = {"matchLabelKeys", "mismatchLabelKeys"};

        mr_json_write(source, 0, out);
        for (size_t i = 0; i < MR_ELEMENTS(lists); i++) {
                const MrTree *keys = mr_tree_get(source, lists[i]);
                for (size_t k = 0; k < mr_tree_size(keys); k++) {
                        const char *key = mr_tree_string(mr_tree_at(keys, k));
                        mr_buf_netstring(out, key ? mr_pairs_get(&owner->labels, key) : NULL);
                }
        }
}

/* Terms with the same identity select the same nodes and have the same effect. */
static void identify(const Term *term, MrBuf *out) {
        mr_buf_printf(out, "%d %" PRId64 " ", (int) term->kind, term->weight);
        mr_buf_netstring(out, term->owner->ns);
        identify_source(term->source, term->owner, out);
        for (size_t i = 0; i < mr_tree_size(term->siblings); i++)
                identify_source(mr_tree_at(term->siblings, i), term->owner, out);
}

static void add_term(Reader *reader, Term wanted) {
        Board *board = reader->board;
        const char *key = mr_tree_get_string(wanted.source, "topologyKey");
        _cleanup_buf_ MrBuf identity = {};

        if (mr_is_empty(key))
                return; /* place_check() reports it */
        identify(&wanted, &identity);
        size_t at = (size_t) mr_tree_get_int(reader->index, identity.data, (int64_t) reader->all.n);
        if (at >= reader->all.n) {
                Term *term = mr_arena_new_array(board->arena, Term, 1);
                *term = wanted;
                term->topology = board_topology(board, key);
                term->selected = mr_arena_new_array(board->arena, int64_t, board->n_machines + 1);
                term->holders = mr_arena_new_array(board->arena, int64_t, board->n_machines + 1);
                at = reader->all.n;
                mr_tree_set_int(reader->index, identity.data, (int64_t) at);
                list_add(&reader->all, term);
        }
        list_add(&reader->own, reader->all.items[at]);
}

static void read_affinity(Reader *reader, const PlaceNode *node, bool attracts) {
        const MrTree *rules = mr_tree_get(mr_tree_get(node->pod, "affinity"),
                                          attracts ? "podAffinity" : "podAntiAffinity"),
                     *required = mr_tree_get(rules, REQUIRED),
                     *preferred = mr_tree_get(rules, PREFERRED);

        for (size_t i = 0; i < mr_tree_size(required); i++)
                add_term(reader, (Term){.kind = attracts ? TERM_NEAR : TERM_APART,
                                        .source = mr_tree_at(required, i),
                                        .siblings = attracts ? required : NULL,
                                        .owner = node});
        MR_TREE_EACH (preference, preferred)
                add_term(reader,
                         (Term){.kind = TERM_WEIGHED,
                                .source = mr_tree_get(preference, "podAffinityTerm"),
                                .owner = node,
                                .weight = preference_weight(preference) * (attracts ? 1 : -1)});
}

static void read_spread(Reader *reader, const PlaceNode *node) {
        const MrTree *constraints = mr_tree_get(node->pod, "topologySpreadConstraints");

        MR_TREE_EACH (source, constraints) {
                bool is_soft =
                        mr_streq(mr_tree_get_string(source, "whenUnsatisfiable"), "ScheduleAnyway");
                add_term(reader, (Term){.kind = is_soft ? TERM_SOFT_SPREAD : TERM_SPREAD,
                                        .source = source,
                                        .owner = node});
        }
}

void terms_read(Board *board) {
        Reader reader = {.board = board, .index = mr_tree_new_map()};
        Piece *const end = board->pieces + board->n_pieces;

        for (Piece *piece = board->pieces; piece < end; piece++) {
                read_affinity(&reader, piece->node, true);
                read_affinity(&reader, piece->node, false);
                read_spread(&reader, piece->node);
                piece->terms = list_flush(board->arena, &reader.own, &piece->n_terms);
        }
        for (Piece *piece = board->pieces; piece < end; piece++) {
                for (size_t i = 0; i < reader.all.n; i++)
                        if (term_selects(reader.all.items[i], piece->node))
                                list_add(&reader.own, reader.all.items[i]);
                piece->selected_by = list_flush(board->arena, &reader.own, &piece->n_selected_by);
        }
        mr_tree_free(reader.index);
        free(reader.all.items);
        free(reader.own.items);
}
