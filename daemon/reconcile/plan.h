#pragma once

/* A plan is the ordered list of steps from the found state to the wanted state. Each step has a
 * readable reason, and a blocked step says what it waits for. Making a plan is pure. */

#include "manifest.h"
#include "model/approvals.h"
#include "operand.h"
#include "platform.h"
#include "reconcile/report/mask.h"
#include "wait.h"

/* What a step means for a node that runs. */
typedef enum Outcome {
        OUTCOME_NONE,   /* nothing: it does not run, or the change concerns only its next start */
        OUTCOME_RELOAD, /* the process reads the file again by itself */
        OUTCOME_ALTER,  /* changed through the admin API */
        OUTCOME_LIMIT,  /* the limits of the running process change in place */
        OUTCOME_ROLL,   /* it restarts, in its turn */
} Outcome;

/* "reload", "alter", "live limit", "roll"; NULL for OUTCOME_NONE. */
const char *outcome_name(Outcome outcome);

typedef struct Step {
        MrVerb verb;
        const MrManifest
                *manifest; /* borrowed from wanted or found; NULL for start, stop, restart */
        const char *ns;
        const char *node;    /* NULL for what the whole resource shares */
        const char *role;    /* class of the node, for start, stop and restart */
        const char *subject; /* "file my-cluster-kafka-0/server.properties", "my-cluster-kafka-0" */
        const char *reason;
        const char *change; /* the spec change that caused it, or NULL; set by the engine */
        const Wait *wait;   /* the wait that it was added with, or NULL */
        /* The plan sets these two. NULL: the step may be carried out now. */
        const WaitList *waits_for;
        const char *waits; /* all their messages */
        int64_t delay_sec; /* a restart waits at least this long, for a window or a pause */
        bool is_repair;    /* repairs drift, as opposed to following a changed spec */
        Outcome outcome;
        bool follows_spec; /* a spec change may be its cause; false if it has a cause of its own */
        bool begins_anew;  /* its data was discarded */
        bool is_move;      /* it takes a node that has run off its machine */
        int64_t n_stops;   /* of a stop that a second check follows: how many that makes */
        bool stops_node;   /* an update that stops a running node, in an adoption */
        bool is_lasting;   /* a stop of the whole cluster; see MR_LASTING_STOP */
        bool is_kill;      /* a stop on a disk that does not answer; see MR_KILLING_STOP */
        bool is_of_drain;  /* it lets drains go on, or keeps them waiting */
        bool is_memory;    /* bookkeeping only: no event */
        bool is_gated;     /* decided by what was seen of the running system, so not carried out on
                              an old view */
} Step;

typedef struct Plan Plan;

Plan *plan_new(void);
Plan *plan_free(Plan *plan);
DEFINE_CLEANUP(Plan *, plan_free);
MrArena *plan_arena(Plan *plan);
Step *plan_add(Plan *plan, Step step);
void plan_remove(Plan *plan, size_t i);
void plan_move(Plan *plan, size_t i, size_t to); /* to an earlier place */
/* Another manifest of the same object, for as long as the plan lasts. */
const MrManifest *plan_manifest(Plan *plan, const MrManifest *like, MrTree *take_body);
/* Makes a wait that lasts as long as the plan. Returns NULL if it has no message. */
const Wait *plan_wait(Plan *plan, Wait wait);
/* The same with a formatted message. */
const Wait *plan_waitf(Plan *plan, Wait wait, const char *format, ...) _printf_(3, 4);
/* The SDK gives an operand's wait as text. If that text has a message of mr_approval_wait(), the
 * wait carries that approval. */
const Wait *plan_operand_wait(Plan *plan, Wait wait);
/* The same for an objection to a step, with the reason "Unsafe". */
const Wait *plan_objection(Plan *plan, const char *message);
/* The core's mr_approval_wait(). */
const Wait *plan_approval_wait(Plan *plan, const MrFacts *facts, MrApproval approval);
const Asked *plan_asked(const Plan *plan);
/* Gives plan_operand_wait() the operands' approvals. The plan borrows the list. */
void plan_know_asked(Plan *plan, const Asked *asked);
/* Adds a wait to every step, or to step `i`. Earlier waits stay. */
void plan_hold(Plan *plan, const Wait *wait);
void plan_hold_step(Plan *plan, size_t i, const Wait *wait);
bool step_ends_remedy(const Step *step); /* see MR_ENTITY_ENDS_REMEDY */
/* The step's wait with this reason, or NULL. */
const Wait *step_wait(const Step *step, const char *reason);
size_t plan_size(const Plan *plan);
const Step *plan_at(const Plan *plan, size_t i);
Step *plan_step(Plan *plan, size_t i);
/* The spec change if it is known, and the reason otherwise. */
const char *step_cause(const Step *step);
/* How many steps wait for nothing. */
size_t plan_ready(const Plan *plan);
/* The plan must be made again after this many seconds even when nothing happens; 0: no need. */
void plan_set_recheck(Plan *plan, int64_t seconds);
int64_t plan_recheck(const Plan *plan);

/* Everything order() looks at. All members are borrowed. */
typedef struct PlanInput {
        const MrPlatformOps *platform; /* only its pure slots are used */
        const MrManifests *wanted;
        const MrManifests *found;
        const MrFacts *facts;
        const MrHealth *health;
        const MrParts *parts;    /* they have the operands' waits and grants */
        const char *owner;       /* "Kafka/default/my-cluster" */
        const MrPairs *holds;    /* node → reason; may be NULL */
        const MrPairs *restarts; /* node → reason of a requested restart; may be NULL */
        const MrPairs *discards; /* node → reason for discarding its data; may be NULL */
        const Asked *asked;      /* the approvals that the operands ask for; may be NULL */
        const char *paused;      /* why a user has stopped all steps; may be NULL */
        const char *unsaved;     /* why the requests are saved before any step; may be NULL */
        int64_t grace_sec; /* how long a node stopped by hand stays down before it is started again
                            */
        bool is_deleted;
        bool assumes_health; /* for `plan --before`, which sees no running system */
} PlanInput;

int plan_make(const PlanInput *input, Plan **ret, MrError *err) _must_check_;

/* "create", "update" … with what is done to what, why, and what it waits for: one line a step. */
void plan_print_text(const Plan *plan, MrBuf *out);
MrTree *plan_to_tree(const Plan *plan);
/* Prints each manifest with its body and payload. Secret content is omitted and `masks` applies to
 * the rest. API objects are printed as complete documents without a payload, with extra details in
 * comments. */
void manifests_print(const MrManifests *manifests, const Masks *masks, MrBuf *out);
