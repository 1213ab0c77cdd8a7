#pragma once

/* Has each pass judged by reconcile/status/, and owns the statuses that are not stored yet.
 *
 * Only statuses of tenants wait for a commit, and only until the end of a time slice. An unchanged
 * condition keeps its transition time. */

#include "engine/events/events.h"
#include "engine/requests/requests.h"

typedef struct StatusWriter StatusWriter;

/* The modules that it calls. */
typedef struct Reporter {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        Emitter *emitter;
        Requests *requests;
        StatusWriter *writer;
} Reporter;

StatusWriter *status_writer_new(const EngineArgs *args);
void status_writer_free(StatusWriter *writer);
/* Commits if the stored status of this resource is outdated. */
void status_flush(StatusWriter *writer, const Tracked *tracked);
void status_commit(StatusWriter *writer);
void status_write(StatusWriter *writer, const Tracked *tracked, MrTree *take_status);
/* While this is on, statuses of tenants reach the store with the next commit. */
void status_gather(StatusWriter *writer, bool is_on);

/* Writes the status of a pool whose cluster does not exist, because no pass will. */
void status_report_stray(Reporter *reporter, const Tracked *member);
/* Adds Ready to `status`, and writes it. A NULL `message` means ready. */
void status_report_state(Reporter *reporter, const Tracked *tracked, MrTree *status,
                         const char *reason, const char *message);
/* Writes conditions and the operands' fields, if they changed. */
void status_report(Reporter *reporter, Tracked *tracked, const Desire *desire, const Plan *plan,
                   const MrFacts *facts);
/* `reason` is that of a guard that holds the plan; NULL: none does. */
void status_report_tenant(Reporter *reporter, Tracked *tracked, const Desire *desire,
                          const Plan *plan, const MrFacts *facts, const char *reason);
/* Keeps the error and makes it the reason why the resource is not ready. `renews`: the error does
 * not keep its certificates from being renewed. The last two are from planner_stand_in(), or NULL.
 */
void status_report_failure(Reporter *reporter, Tracked *tracked, const Failure *failure,
                           bool renews, const Desire *stand_in, const MrFacts *facts);
/* The platform cannot be observed, so no pass runs. Every verdict becomes Unknown. */
void status_report_unobserved(Reporter *reporter, const char *why);

/* Call it whenever a tenant's status is loaded or written. `status` may be NULL. */
void status_note_tenant(const Tracked *tracked, const MrTree *status);
/* The verdicts inside a cluster: {entities: {NAME: STATE}, others: STATE}. The caller frees it. */
MrTree *status_entity_verdicts(const Tracked *tracked);

/* Adds a list of approvals to a plan or preview. An open one is a wait, unless that shows it
 * already. */
void status_add_approvals(const MrTree *list, MrTree *answer);
/* Adds to the answer of engine_plan() what no step shows. */
void status_add_waits(Reporter *reporter, const Tracked *tracked, MrTree *answer);
