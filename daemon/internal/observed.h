#pragma once

/* What the core and our own plugins ask about an observed node or machine. */

#include "claim-fact.h"
#include "fact-keys.h"
#include "node-fact.h"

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

/* It is decoded once for these facts. A node that is not observed is all zero, and never NULL. */
const MrObservedNode *mr_observed_node(const MrFacts *facts, const char *node);

/* For the engine, which also reads an observation outside a pass. `map` may be NULL. */
MachineFact facts_read_machine(const MrTree *map);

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
