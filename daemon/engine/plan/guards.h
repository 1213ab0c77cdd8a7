#pragma once

/* The table of the engine's guards. CONTRIBUTING.md says how to add one. */

#include "plan.h"

/* A guard runs if it has the stage, the sort of resource and its state. */
typedef enum GuardMode {
        IN_PASS = 1 << 0, /* when a pass has made its plan */
        IN_PREVIEW =
                1 << 1, /* when a preview has. The guard must then change nothing but the plan */
        IN_REPORT = 1 << 2,  /* later in a pass, before its status; there is no `input` any more */
        OF_CLUSTER = 1 << 3, /* any resource with nodes */
        OF_TENANT = 1 << 4,
        IF_LIVE = 1 << 5,    /* also a cluster whose file is missing, in its grace time */
        IF_DELETED = 1 << 6, /* also a tenant whose file is missing */
} GuardMode;

typedef struct Guarded {
        Tracked *tracked;
        const MrFacts *facts;
        Desire *desire;
        Plan *plan;
        const PlanInput *input;
        const char *reason; /* a guard may give a tenant's condition Ready this reason */
} Guarded;

typedef struct Guard {
        const char *name;
        void (*run)(Planner *planner, Guarded *guarded);
        unsigned modes;
        bool only_notes; /* it holds nothing back */
} Guard;

extern const Guard guards[];
void planner_guard(Planner *planner, GuardMode stage, Guarded *guarded);
