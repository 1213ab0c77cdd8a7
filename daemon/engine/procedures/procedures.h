#pragma once

/* Keeps the promises of sdk/procedure.h. It owns a copy of each stored record, and knows whether
 * that record would survive a crash.
 *
 * A step of a procedure waits for its record without a timeout. */

#include "engine/monitor/monitor.h"

typedef struct Procedures {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        /* The keys of the resources whose present annotation has finished work. They outlive a
         * Tracked, because a platform may report a resource as new when its adoption ends. */
        MrTree *used_finishes;
} Procedures;

/* Adds the stored record of the resource, or of a tenant's cluster. */
void procedures_add_facts(Procedures *procedures, const MrResource *resource, MrFacts *facts);
/* Decides which record the status gets, and holds the steps that must wait for it. */
void procedures_guard(Procedures *procedures, Tracked *tracked, const PlanInput *input,
                      Desire *desire, Plan *plan);
/* work_describe() of the last pass; may be NULL. */
const MrTree *procedures_described(const Tracked *tracked);
/* Appends their progress in the Prometheus text format. */
void procedures_export(const Procedures *procedures, MrBuf *out);
/* Passes a tenant's request on to its cluster; see sdk/request.h. NULL withdraws it. */
void procedures_request(Procedures *procedures, const Tracked *tenant, const MrFacts *facts,
                        const MrTree *request);
void procedures_forget(Tracked *tracked);
