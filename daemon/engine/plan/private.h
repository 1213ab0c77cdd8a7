#pragma once

#include "plan.h"

typedef struct PlanState {
        char *planned_spec;      /* JSON; see change.c */
        MrTree *users;           /* USERS_FACT, until a secret changes; may be NULL */
        MrTree *namespaces;      /* set of the others that have had its users; may be NULL */
        MrTree *trials, *proven; /* see trials.c; may be NULL */
        MrTree *processes;       /* see unprobed.c; may be NULL */
        bool would_renew;        /* see planner_would_renew() */
        /* Of a cluster; see stand-in.c. */
        bool has_failed;    /* its last pass could not plan it */
        MrTree *planned;    /* list: it and its pools, as of the last plan; may be NULL */
        Documents stand_in; /* that list is decoded into this when it is needed */
        MrTree *read; /* set of the keys of the resources whose change queues it; may be NULL */
        /* Of a binding; see bindings.c. */
        char *cluster; /* its key */
        bool is_behind;
} PlanState;

/* Loads secrets that were looked up but are not in the facts yet, including those for the probes of
 * `desire`, if given. Returns 1 if any were added; the caller must then repeat its lookups. Later
 * passes preload them. Loading on demand keeps a pass's cost independent of other resources'
 * secrets. */
int planner_complete_facts(Planner *planner, Tracked *tracked, const Desire *desire, MrFacts *facts,
                           MrError *err) _must_check_;

/* Has the platform watch the user's data that the pass looked up. Returns 1 when
 * all that exists is loaded, else 0. `desire` is NULL if making it failed. With `is_all`, data that
 * is no longer needed is dropped. */
int planner_follow(Planner *planner, Tracked *tracked, const MrFacts *facts, const Desire *desire,
                   bool is_all, MrError *err);

/* Sets the `change` of the steps, and reports a new change as one event. */
void planner_explain(Planner *planner, Tracked *tracked, const Desire *desire, const MrFacts *facts,
                     Plan *plan);

/* bindings.c */
/* Fills what a binding has looked up. Returns 1 if the caller must repeat its lookups. */
int planner_fill_bound(Planner *planner, Tracked *tracked, MrFacts *facts,
                       MrError *err) _must_check_;
/* The key of a binding that is behind the cluster with this key, or NULL. */
const char *planner_binding_behind(const Planner *planner, const char *cluster);

/* kept-claims.c: the first is for a pass without a desired state, the second for any other. */
void planner_note_kept_claims(Planner *planner, const Tracked *tracked, const MrFacts *facts);
void planner_keep_claims(Planner *planner, const Tracked *tracked, const MrFacts *facts,
                         Desire *desire);
/* Adds the notes to the facts of a deletion, because the CAs stay with the data. */
int planner_add_kept_claims(Planner *planner, const Tracked *tracked, MrFacts *facts,
                            MrError *err) _must_check_;

/* lent.c */
/* The tenant's cluster, if `secret` is the MR_LENT_NAME of a secret of its clients CA. Else NULL.
 */
const MrResource *planner_lender(const Tracked *tracked, const MrFacts *facts, const char *secret);
/* Adds such a secret to the facts, without its keys. Ignores any other. */
int planner_lend(Planner *planner, const Tracked *tracked, const char *secret, MrFacts *facts,
                 MrError *err) _must_check_;

/* approvals.c */
void planner_add_approvals(Planner *planner, const Tracked *tracked, MrFacts *facts);

/* stand-in.c. Call it when the whole spec has a plan. */
void planner_keep_spec(const Planner *planner, Tracked *tracked);
/* Whether a stand-in is being made, which must not see this stored resource. */
bool planner_hides(const Tracked *whose, const MrResource *resource);

/* trials.c */
void planner_note_trials(Tracked *tracked, const Desire *desire, const MrFacts *facts);
/* Adds PROVEN_LIMITS_FACT, as of the last pass. */
void planner_add_proven(const Tracked *tracked, MrFacts *facts);

/* unprobed.c. Call these three around the making of a desire. The first returns the records for the
 * others, or NULL, and the last may take them. The second returns whether the desire, which may be
 * NULL, must be made again. */
MrTree *planner_assume_running(const Planner *planner, const Tracked *tracked, MrFacts *facts);
bool planner_check_running(const Tracked *tracked, MrTree *records, const Desire *desire,
                           MrFacts *facts);
void planner_keep_running(Tracked *tracked, MrTree **records);

/* users.c */
/* Adds what an earlier pass has read. */
void planner_add_users(const Tracked *tracked, MrFacts *facts);
/* Reads them if `desire`, which may be NULL, needs them. Returns 1 if it must be made again. */
int planner_fill_users(Planner *planner, Tracked *tracked, const Desire *desire, MrFacts *facts,
                       MrError *err) _must_check_;
void planner_users_changed(Planner *planner, const char *ns);
