#pragma once

/* judge_cluster() decides the conditions and the verdict of a cluster. The engine gathers its input
 * and stores its result. On Kubernetes, source/refusal.c lays the refusal of a newer spec over that
 * status, because such a spec never reaches the engine. */

#include "internal/effects.h"
#include "judgement.h"
#include "nodes.h"

/* How far the pass came. */
typedef enum JudgeCase {
        JUDGE_PLANNED,
        JUDGE_STEPS_FAILED,
        JUDGE_UNPLANNED,
        JUDGE_INVALID,    /* it was not planned, and needs a new spec */
        JUDGE_UNOBSERVED, /* no pass can run, so the judgement has no conditions */
} JudgeCase;

/* What the engine's clocks say; see engine/monitor/progress.h. */
typedef struct Pace {
        bool is_stalled, has_crash_loop;
        bool nodes_move;        /* the unready ones are on their way, or one has changed lately */
        bool is_planned_outage; /* long work plans one, and nothing has gone wrong */
} Pace;

/* How well the views show the running system. */
typedef struct Sight {
        bool is_unprobed; /* nodes run, and there is no view yet */
        bool is_outdated; /* settings have changed since the last view */
        bool is_unseen;   /* a node was started since the last view */
} Sight;

/* What the platform shows of the cluster's nodes and claims. */
typedef struct Presence {
        bool has_node;
        bool runs, starts, is_unseen; /* of any node. One that starts has a process */
        /* No node runs, although its claims show that it has run, and nobody has stopped it. */
        bool should_run;
} Presence;

typedef struct JudgeInput {
        MrArena *arena; /* for the result, which also borrows from the other members */
        JudgeCase pass;
        const MrPlatformOps *platform;
        const MrKind *kind;       /* NULL: no plugin knows it */
        const Document *document; /* NULL: it cannot be decoded */
        LastStatus last;
        const NodeStates *nodes; /* of the last plan; a pool has those of its cluster */
        const char *pool_of;     /* the name of that cluster; NULL: it is no pool */
        Pace pace;
        bool stays_stopped; /* without a plan: it was stopped, is to stay so, and no node runs */
        Presence presence;
        /* Without a plan: it has the findings; may be NULL. It comes with fresh `nodes`,
         * `sight.is_unprobed` and `failed_tenants`. */
        const Desire *stand_in;

        /* Each of these may be NULL. */
        const char *error;        /* of this pass, or of one whose retry has not succeeded */
        const char *error_reason; /* if this pass has failed */
        const char *refusal;      /* why nothing is done for a refused spec */
        const char *held_up;      /* why a restart has waited for too long */
        const char *expiry;       /* see reconcile/expiry.h */
        const MrTree *approvals;  /* as in the status */

        /* These are only set with JUDGE_PLANNED. */
        const Desire *desire;
        const Plan *plan;     /* NULL for a tenant */
        const MrFacts *facts; /* may be NULL */
        MrEffects effects;
        Sight sight;
        MrPair strays;          /* the reason and message of a warning about unowned entities */
        const MrTree *blocking; /* map: the reasons of warnings that show a wait */
        MrTree *failed_tenants, *tenants_to_approve; /* maps: "KafkaTopic/orders" */
} JudgeInput;

/* It also judges a failed pass of any other resource but a tenant. */
Judgement judge_cluster(const JudgeInput *input);

/* Other resources have no verdict, and some of the same conditions. `paused` is what a paused
 * tenant would do, or NULL. */
Judgement judge_tenant(const JudgeInput *input, Standing standing, const MrParts *paused);
Judgement judge_member(const JudgeInput *input, Standing standing);
Judgement judge_task(const JudgeInput *input, const MrTaskReport *report, const MrParts *parts);

/* What keeps a resource from being ready, or NULL. The text lives as long as `desire`. */
const char *status_missing(const Desire *desire, const Plan *plan, const NodeStates *nodes);
/* Whether a tenant that is not ready only needs time, and no help from a user. */
bool status_is_under_way(const Desire *desire, const Plan *plan, const MrFacts *facts);
