#pragma once

/* The working state of placement, private to place*.c. Machines and nodes are sorted, and a machine
 * is known by its index. Counts are kept per machine, so a decision costs O(machines + nodes). */

#include "placement.h"

#define NOWHERE SIZE_MAX
#define WEIGHT_MAX 100
#define REQUIRED "requiredDuringSchedulingIgnoredDuringExecution"
#define PREFERRED "preferredDuringSchedulingIgnoredDuringExecution"
#define NAMESPACE_LABEL "kubernetes.io/metadata.name"

/* Machines with the same value of a label form a domain. */
typedef struct Topology {
        const char *key;    /* NULL: each machine is a domain */
        size_t *domain;     /* per machine; those without the label share the domain n_domains */
        const char **names; /* per domain */
        size_t n_domains;
        struct Topology *next;
} Topology;

/* How one machine suits one template, whatever runs there. */
typedef struct Fit {
        const char *obstacle; /* NULL: none */
        bool is_selected, is_tolerated;
        int64_t soft_taints, weight;
} Fit;

typedef struct Template {
        const PlaceNode *node; /* the first that has it */
        Fit *fits;             /* per machine */
        struct Template *next;
} Template;

typedef enum TermKind {
        TERM_NEAR,    /* required pod affinity */
        TERM_APART,   /* required pod anti-affinity */
        TERM_WEIGHED, /* preferred pod affinity or anti-affinity */
        TERM_SPREAD,  /* topology spread, DoNotSchedule */
        TERM_SOFT_SPREAD,
} TermKind;

/* A rule about other nodes. Nodes with an equal rule share one Term. */
typedef struct Term {
        TermKind kind;
        const MrTree *source;
        const MrTree *siblings; /* TERM_NEAR: a node counts only if it matches all of this list */
        const PlaceNode *owner; /* gives the namespace and the values of matchLabelKeys */
        const Topology *topology;
        int64_t weight; /* negative: it repels */
        int64_t *selected,
                *holders; /* per machine: nodes that it selects, and nodes that have it */
} Term;

typedef struct Piece {
        const PlaceNode *node;
        size_t at;       /* machine, or NOWHERE */
        uint64_t duties; /* one bit each; 0 for a node of another resource */
        Term **terms, **selected_by;
        size_t n_terms, n_selected_by;
        struct Piece *neighbor; /* the next on its machine, in the order of the board */
} Piece;

typedef struct Board {
        MrArena *arena;
        const PlaceMachine **machines;
        size_t n_machines;
        Piece *pieces;
        size_t n_pieces;
        Piece **residents; /* per machine: its first node */
        const char *duties[64];
        size_t n_duties;
        Topology *topologies;
        Template *templates;
} Board;

/* --- board.c */

Board *board_new(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                 const PlaceNode *nodes, size_t n_nodes);
void board_put(Board *board, Piece *piece, size_t machine);
void board_lift(Board *board, Piece *piece);
bool pieces_share_quorum(const Piece *a, const Piece *b);
const Topology *board_topology(Board *board, const char *key);
/* Sums per-machine counts by domain. */
int64_t *board_sum(const Board *board, MrArena *arena, const Topology *topology,
                   const int64_t *counts);
/* Adds an obstacle to those of one machine. `why` may be NULL. Returns false. */
bool obstacle_add(MrBuf *why, const char *format, ...) _printf_(2, 3);

/* --- labels.c */

/* Whether a label's value, NULL if absent, meets {operator, values}. */
bool requirement_holds(const MrTree *requirement, const char *value);
bool term_selects(const Term *term, const PlaceNode *node);
/* 0 if the weight is absent or out of range. */
int64_t preference_weight(const MrTree *preference);

/* --- fit.c, room.c */

const Fit *board_fits(Board *board, const PlaceNode *node);
bool room_suffices(const Board *board, const PlaceNode *node, size_t at, MrBuf *why);

/* --- terms.c */

void terms_read(Board *board);

/* --- bounds.c */

/* One term as it applies to the node that is being placed. */
typedef struct Bound {
        const Term *term;
        bool is_reverse; /* other nodes have the term, and it selects this one */
        int64_t *counts; /* per domain */
        int64_t limit;   /* TERM_SPREAD: the highest count that takes one more */
        bool is_first;   /* TERM_NEAR: the node begins the group that it wants to be near */
} Bound;

typedef struct Bounds {
        Bound *items;
        size_t n;
} Bounds;

Bounds bounds_new(const Board *board, MrArena *arena, const Piece *piece, const Fit *fits);
bool bounds_allow(const Board *board, const Bounds *bounds, size_t machine, MrBuf *why);
/* Adds the weights of preferred terms, and the counts of soft spread constraints. */
void bounds_weigh(const Bounds *bounds, size_t machine, int64_t *weight, int64_t *crowd);
