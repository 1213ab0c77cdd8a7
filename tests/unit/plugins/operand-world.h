#pragma once

/* A small world for tests of operands: the plugins as they are built, documents from YAML text,
 * facts from JSON text, and what an operand makes of them. Paths of the documents' own errors come
 * with the texts. */

#include "io/plugins.h"
#include "model/facts.h"

/* What a cluster with one broker needs, so that nothing is to be warned of. */
#define ONE_REPLICA                                                                                \
        "offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1, "       \
        "transaction.state.log.min.isr: 1, share.coordinator.state.topic.replication.factor: 1"

typedef struct World {
        Plugins plugins;
        Registry *registry;
        MrFacts *facts;
        Document *documents[16];
        size_t n_documents;
        MrTree *trees[32]; /* behind the facts */
        size_t n_trees;
        MrParts **parts; /* hold the results of world_desire() */
        size_t n_parts, allocated_parts;
} World;

/* What the operands say of a node: its health, and its waits at each gate. */
typedef struct Judged {
        const char *node, *reason, *interrupts;
        int order;
        bool has_expired, leads;
        int64_t passes_sec;
        bool is_ready, may_stop, may_lose_data;
        const char *waits, *stop_blocker, *discard_blocker, *start_waits;
} Judged;

typedef struct JudgedNodes {
        Judged *items;
        size_t n;
} JudgedNodes;

#define WORLD_NOW INT64_C(1790000000)

World *world_new(void);
World *world_free(World *world);
DEFINE_CLEANUP(World *, world_free);
/* Reads a stream of documents; all of them become facts, too. Returns the first error. */
int world_read(World *world, const char *yaml, MrError *err);
/* The document of a kind and name. */
const Document *world_find(const World *world, const char *kind, const char *name);
/* Facts as JSON: nodes {NODE: {…}}, claims {CLAIM: {…}}, views {PROBE: {…}}. */
void world_see_nodes(World *world, const char *json);
void world_see_claims(World *world, const char *json);
void world_see_host(World *world, const char *json);
void world_see_view(World *world, const char *probe, const char *json);

/* All operands' parts, health and status of one document. */
int world_parts(const World *world, const Document *document, MrParts *parts, MrError *err);
int world_desire(World *world, const Document *document, MrDesired *ret, MrError *err);
int world_health(World *world, const Document *document, JudgedNodes *ret, MrError *err);
int world_status(World *world, const Document *document, MrTree *status, MrError *err);

JudgedNodes desired_nodes(const MrDesired *desired);
/* The message of the waits at a gate, or NULL. */
const char *parts_wait(const MrParts *parts, MrGate gate, const char *subject);

/* Parts as text, one line a fact, in the order they were made; warnings at the end. */
void parts_write(const MrParts *parts, MrBuf *out);
/* The number of warnings, without those about the release and the former defaults. */
size_t spec_warnings(const MrParts *parts);
const MrPart *parts_find(const MrParts *parts, MrPartKind kind, const char *node, const char *name);
/* The entity of a Kafka setting, or NULL. */
const MrEntity *parts_setting(const MrParts *parts, const char *scope, const char *key);
/* Its wanted value; NULL: it is unset. */
const char *wanted_value(const MrEntity *setting);
/* The "scope", "key" or "value" of a setting; NULL for any other part. */
const char *setting_field(const MrPart *part, const char *field);
