#pragma once

/* Applies the ready steps of a plan. It owns the batches that are under way, and remembers which
 * steps failed last.
 *
 * A batch has the steps of one carrier, and is a job in the work queue, so a resource has at most
 * one. A step that waits never runs, and a step that depends on a view runs only with a fresh one.
 */

#include "engine/entities/entities.h"
#include "engine/records/records.h"

/* The modules that it calls. */
typedef struct Applier {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        WorkQueue *queue;
        Emitter *emitter;
        SecretSync *secrets;
        NodeRecords *records;
        Review *review;
        Tenants *tenants;
        StepsEnded ended;
        void *userdata;
} Applier;

void applier_forget(Tracked *tracked);
/* Queues the resource and the rest of its cluster after a write by the engine. */
void applier_queue_related(Applier *applier, const Tracked *tracked);
/* Whether applier_begin() has records to store, even if no step is ready. */
bool applier_has_new_records(const MrManifests *wanted, const MrFacts *facts);
/* Begins the steps that the plan allows now. Returns 0 if nothing is left running. Returns 1 if a
 * batch is under way: it takes over desire and plan, and `ended` will be called. */
int applier_begin(Applier *applier, Tracked *tracked, Desire **desire, Plan **plan,
                  const MrFacts *facts, MrError *err);

/* Asks issuers for the certificates that are due. Each answer queues the resource. */
void applier_ask_issuers(Applier *applier, Tracked *tracked, const Desire *desire,
                         const MrFacts *facts);

/* Writes the ConfigMaps of its tasks and removes their annotations. The store may replace their
 * documents. A failure holds nothing back, and the next pass tries again. */
void applier_serve_tasks(Applier *applier, Tracked *tracked, const Desire *desire);
/* Deletes the ConfigMap of a deleted task. An API server does that itself. */
void applier_end_task(Applier *applier, const MrResource *task);
/* Ends a pass: the store may replace the document of `tracked`. See `answered` in MrDesired. */
void applier_remove_answered(Applier *applier, const Tracked *tracked, const Desire *desire);
