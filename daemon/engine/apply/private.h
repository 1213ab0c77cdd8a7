#pragma once

#include "apply.h"
#include "protocols/link.h"

#define STUCK_ENTITIES "/entities"
#define STUCK_PLATFORM "/platform"
#define STUCK_CHANGE "/change" /* an object or a restart was refused */
#define STUCK_SHARED "/shared" /* that object belongs to no node */

typedef struct ApplyState {
        MrTree *stuck;        /* map: nodes, shared objects or STUCK_ names that failed lately */
        char *reloaded;       /* files that the last batch had the system reload */
        uint64_t reload_usec; /* when it was first asked to; 0: no reload is open */
        MrTree *requests;     /* map: the secret of a request → {busy, due, delay}; see sign.c */
} ApplyState;

/* Steps being carried out. It owns what the steps point into, so that a resource may change or go
 * meanwhile. */
typedef struct Batch {
        WorkJob job;
        Applier *applier;
        char *key; /* of the tracked resource */
        char *ns;
        Desire *desire;
        Plan *plan;
        const Step **steps;
        size_t n, at;
        const MrFacts *facts; /* only while the batch begins */
        MrAction *actions;
        Link *link;
        int64_t now_sec, spread_sec, day_sec;
} Batch;

void batch_cancel(WorkJob *job);
/* Frees the batch and reports its end. `failure.r` is not negative after success. */
void batch_end(Batch *take_batch, Failure failure);
void batch_step_done(Batch *batch, const Step *step);
/* Ends a batch; an MrApplied. */
void batch_applied(void *userdata, int r, const MrError *err, MrResults results);

/* Secrets of a batch, one after the other. */
int batch_issue_next(Batch *batch, MrError *err);

/* The probe from whose view the step's entity was read, or NULL. */
const char *step_probe(const Step *step);
int batch_submit_entities(Batch *batch, MrError *err);
int batch_write_entities(Batch *batch, MrError *err);
void applier_note_reloads(Tracked *tracked, const Plan *plan, const MrFacts *facts);

MrTree *config_map_of(const char *ns, const char *name, const MrTree *data);
int batch_begin_edit(Batch *batch, MrError *err);

/* stuck.c */
const MrTree *applier_stuck(const Tracked *tracked);
/* Marks a node, or the entities, as failed: the next batch takes them last. */
void applier_add_stuck(Tracked *tracked, const char *what);
/* `failed` is NULL if no single step is to blame. */
void applier_note_result(Tracked *tracked, bool has_failed, const Step *failed);
void batch_put_stuck_last(Batch *batch, const MrTree *stuck);

/* remove.c */
/* Gives the removal of a claim the id of its deleted cluster. Any other action stays as it is. */
int batch_join_group(Batch *batch, MrAction *action, MrError *err);
int batch_forget_secrets(Batch *batch, MrError *err);
