#pragma once

/* Computes the desired state from a resource and facts. Operands produce parts, the platform lowers
 * them, and the core adds the platform-independent objects. Pure. */

#include "model/registry.h"
#include "plan.h"

/* Why a cluster is not ready while the operands have no say. */
typedef struct DesireState {
        const char *reason, *message;
        bool is_quiet;  /* otherwise a new reason is an event */
        bool is_answer; /* to an inspection, so a new message is an event too */
} DesireState;

typedef struct Desire {
        MrArena *arena;
        MrParts *parts;
        MrManifests *wanted;
        MrManifests *found; /* what concerns this resource: copies */
        MrHealth health;
        MrProbes probes;
        const char *owner;    /* "Kafka/default/my-cluster"; see sdk/owner.h */
        MrTree *status;       /* the operands' fields */
        bool lacks_handshake; /* see loaded_is_any_unknown() */
        /* As in MrDesired: */
        int64_t sweep_ms, recheck_sec;
        const char *condition;
        MrStrings answered;
        MrProcedure procedure;
        const MrTaskReport *tasks;
        MrComputation computation;
        const MrTree *request;
        /* Only transfer/ sets these: */
        DesireState state;
        Plan *plan;
        struct Adoption *adoption; /* valid for as long as the facts */
        struct Desire *dropped;    /* the operands' desire, if this one replaces it */
} Desire;

typedef struct DesireInput {
        const Registry *registry;
        const MrPlatformOps *platform;
        const Document *document;
        const MrFacts *facts;
        const MrManifests *observed; /* everything the platform has seen; NULL: an offline plan */
} DesireInput;

Desire *desire_new(void);
/* It wants nothing, and keeps the stored status, which another operator may read. */
Desire *desire_new_unchanged(const MrResource *resource);

typedef struct DesireWarning {
        const char *reason, *message;
        bool blocks;    /* a part of the spec is not in force */
        MrWaitEnd ends; /* of one that blocks */
} DesireWarning;

/* The warnings of the operands, and then those of the platform. Returns false at the end. */
bool desire_warning_at(const Desire *desire, size_t i, DesireWarning *ret);
/* Whether other work must end before a deletion of the resource begins. */
bool desire_defers_deletion(const Desire *desire);
/* Writes `procedure` into `status`. */
void desire_record_procedure(Desire *desire);
/* The two halves of an ordinary desire: what the operands want, and which observed objects concern
 * that. With `checks`, objects that millrace did not make are refused. */
int desire_fill(const DesireInput *input, Desire *desire, MrError *err) _must_check_;
int desire_find(const DesireInput *input, bool checks, Desire *desire, MrError *err) _must_check_;
/* See DesireInput. A failure that an approval can end sets `ret` too, for its list of approvals. */
int desire_make(const Registry *registry, const MrPlatformOps *platform, const Document *document,
                const MrFacts *facts, const MrManifests *observed, Desire **ret,
                MrError *err) _must_check_;
/* plan_make(), or the plan of a take-over or an adoption. */
int desire_plan(Desire *desire, const PlanInput *input, Plan **ret, MrError *err) _must_check_;
/* Its first probe of a protocol; NULL: none. */
const MrProbe *desire_probe(const Desire *desire, const char *protocol);
Desire *desire_free(Desire *desire);
DEFINE_CLEANUP(Desire *, desire_free);
