#pragma once

/* Placement chooses a machine for each new node. A node that has a machine stays there. The rules
 * of template.pod mean what they mean to the Kubernetes scheduler. All functions are pure, and no
 * result depends on the order of the input. Results live in the arena. */

#include "alloc.h"
#include "facts.h"
#include "field.h"
#include "tree.h"

/* Nodes with this duty hold copies of each other's data. */
#define PLACE_DUTY_DATA "data"

typedef struct PlaceMachine {
        const char *name;
        const MrTree *labels; /* map; kubernetes.io/hostname is set */
        const MrTree *taints; /* list of {key, value, effect}; may be NULL */
        /* Why it takes no new node: "is offline for 4 min", "is drained". NULL: available. */
        const char *unavailable;
        uint64_t memory;           /* bytes; 0: unknown */
        const MrTree *storage;     /* map: class → {size, free} or {disks}; NULL: unknown */
        const MrTree *taken_ports; /* map: port → anything; may be NULL */
} PlaceMachine;

typedef struct PlaceDisk {
        const char *storage_class; /* not NULL */
        uint64_t size;
} PlaceDisk;

typedef struct PlaceNode {
        const char *ns, *name, *role, *group;
        bool is_other; /* of another resource: it only takes up room and matches selectors */
        /* What it does in its resource, such as "data" and "quorum". Nodes that share a duty are
         * spread. Without duties, the role is the duty. */
        MrStrings duties;
        bool votes;           /* the voters of one role form a quorum */
        MrPairs labels;       /* as a pod would have them */
        const MrTree *pod;    /* template.pod; may be NULL */
        const char *rack_key; /* a label that its machine must have, and to spread over; or NULL */
        uint64_t memory;
        const PlaceDisk *disks;
        size_t n_disks;
        const int64_t *fixed_ports;
        size_t n_fixed_ports;
        /* In: where it is, NULL if new. Out: where it goes, NULL if it fits nowhere. */
        const char *machine;
        /* Out, for new nodes: why there, or why nowhere with every machine's obstacles. It does not
         * name the node: "h1 has data-0; h2 is drained; h3 lacks disk=ssd". */
        const char *reason;
} PlaceNode;

void place_nodes(MrArena *arena, const PlaceMachine *machines, size_t n_machines, PlaceNode *nodes,
                 size_t n_nodes);

/* Why the placed nodes (not is_other) do not survive the loss of any one machine. NULL: they do. */
const char *place_machine_risk(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                               const PlaceNode *nodes, size_t n_nodes);
/* The same for zones. NULL also if none of their machines has a zone. */
const char *place_zone_risk(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                            const PlaceNode *nodes, size_t n_nodes);

/* Moves that would improve the spread, as sentences: "data-1 could move from h1 to h4". Each move
 * assumes the ones before it. */
MrStrings place_hints(MrArena *arena, const PlaceMachine *machines, size_t n_machines,
                      const PlaceNode *nodes, size_t n_nodes);

/* The rules of a template.pod that are malformed or have no meaning on hosts, as sentences that
 * begin with the path below template.pod. `pod` may be NULL. */
MrStrings place_check(MrArena *arena, const MrTree *pod);
/* Whether a template.pod has any rule of placement. */
bool place_has_rules(const MrTree *pod);
