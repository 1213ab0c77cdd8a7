#pragma once

/* The steps of a move to another daemon. cluster/relocation.h has its state. */

#include "plugins/kafka/cluster/relocation.h"

#define MARK_OPEN "open"         /* by the source, once it is frozen */
#define MARK_REACHED "reached"   /* by the source: each broker of the target answers it */
#define MARK_RETURNED "returned" /* by either, for good: the source manages the cluster */

/* phases.c. Sets `relocation`. A target also takes the source's cluster id and release. */
void relocation_settle(KafkaCluster *cluster);
/* Takes out the nodes that this side no longer wants. */
void relocation_select_nodes(KafkaCluster *cluster);
const char *relocation_secret(const KafkaCluster *cluster, const char *suffix);
/* Whether Kafka shows that a frozen side may remove this node. */
bool relocation_releases(const KafkaCluster *cluster, int64_t id);
/* Whether every claim of its nodes has the mark. */
bool relocation_has_marked_claims(const KafkaCluster *cluster);
/* Whether it has claims, and all are from a relocation to this side that was not finished. */
bool relocation_has_lent_claims(const KafkaCluster *cluster);
const char *relocation_mark_key(const KafkaCluster *cluster, const char *mark);
bool relocation_has_mark(const KafkaCluster *cluster, const char *mark);

/* side.c */
extern const MrFactField side_fields[];
/* Its addresses are references. */
Side side_describe(const KafkaCluster *cluster, MrStrings problems);
/* False if it is malformed. `tree` may be NULL, and must last. */
bool side_read(const MrTree *tree, MrArena *arena, Side *ret);
/* The id of the relocation to the owner of this certificate. */
const char *side_id_of_key(const char *key, MrArena *arena);
size_t side_count_brokers(const Side *side);

/* checks.c. Each text has its remedy. */
MrStrings relocation_problems(const KafkaCluster *cluster, const MrDesired *out);
void relocation_compare(const Side *source, const Side *target, MrArena *arena,
                        MrStrings *blockers);
/* Also sets the size and the time of the copy in `status`. */
void relocation_check_room(const KafkaCluster *cluster, MrTree *status, MrStrings *blockers);

/* steps.c. For both sides. It changes the parts and the health. */
void relocation_desire(const KafkaCluster *cluster, MrDesired *out);
int relocation_admit(const MrResource *resource, MrError *err) _must_check_;
