#pragma once

/* All that a platform reports of a node, a claim or a machine. The structs of the SDK cannot grow,
 * and these may. sdk/fact-keys.h explains each member, and its row is in model/facts-*.c. */

#include "claim-fact.h"
#include "fact-keys.h"
#include "node-fact.h"

typedef struct NodeFact {
        MrObservedNode released;
        const char *applied_version, *applied_image;
        MrNumber began, killed;
        bool has_other_clock;
        const char *stop_refusal;
        const MrTree *limits, *next_limits, *granted;
        bool has_fixed_limits, lacks_memory;
        /* As reported. facts_node_unready() and mr_node_fails_check() add the unprobed nodes. */
        const char *unready;
        bool fails_check, passed_check;
        bool is_unprobed, is_unplaced;
        const char *replacement;
        const char *cannot_start, *wrong_permissions, *silent_disk;
        bool sets_boot;
} NodeFact;

typedef struct ClaimFact {
        MrClaimFact released;
        bool lacks_log, has_safe_defaults, is_lent;
        const char *handed_over;
        MrNumber created;
} ClaimFact;

/* It leaves out the large MrMachine, because a machine is decoded each time it is read. */
typedef struct MachineFact {
        const char *id;
        MrNumber serial;
        struct JavaFact {
                const char *path, *version;
        } java;
        const MrTree *issuers;
        const char *outdated; /* see mr_facts_outdated() */
        bool has_final_stop;
} MachineFact;

/* Each is decoded once for these facts. One that is not observed is all zero, and never NULL. */
const NodeFact *mr_observed_node(const MrFacts *facts, const char *node);
ClaimFact mr_observed_claim(const MrFacts *facts, const char *claim);

/* For the engine, which also reads an observation outside a pass. `map` may be NULL. */
NodeFact facts_read_node(const MrTree *map);
ClaimFact facts_read_claim(const MrTree *map);
MachineFact facts_read_machine(const MrTree *map);
/* The rows of all members but `released`. */
extern const MrFactField facts_node_fields[], facts_claim_fields[];

/* Whether the platform has the node. A pod without its set does not count, because a restore of
 * etcd can leave one behind. `fact` may be NULL. */
static inline bool mr_node_exists(const MrNodeFact *fact) {
        return fact && (!fact->object || fact->applied);
}

bool mr_node_fails_check(const MrFacts *facts, const char *node);

/* Makes the value of MR_LIMITS_KEY from a map, which may be NULL and may have quantities. The
 * caller frees the result. */
MrTree *mr_limits_copy(const MrTree *map);

#define OUTDATED_KEY "outdated"
/* Why no step may run there, with the command that upgrades it; or NULL. Without a `machine`, it is
 * about the launcher of pods. */
const char *mr_facts_outdated(const MrFacts *facts, const char *machine);

/* Such as 17, or 0 if it is unknown. A NULL `machine` is the only host. */
long mr_facts_java_release(const MrFacts *facts, const char *machine);
