#pragma once

/* What the phases of both sides share within one pass. */

#include "plugins/kafka/cluster/relocation.h"

typedef struct Pass {
        const KafkaCluster *cluster;
        Relocation *r;
        MrDesired *out;
        MrRelocation *core;
        MrTree *status;
        const char *waits;   /* what the phase waits for, or NULL */
        bool is_blocked;     /* only the user can end that */
        int64_t total, left; /* the replicas to move */
        bool is_overdue;     /* neither those nor the phase have changed for long */
} Pass;

/* phases.c. What shows that this side is cut off or lacks a broker, or NULL. */
const char *relocation_trouble(const KafkaCluster *cluster);

/* steps.c */
void pass_block(Pass *p, const char *why);
void pass_set_mark(const Pass *p, const char *mark, bool is_set);
void pass_remove_marks(const Pass *p);
/* Returns false while the view lacks them. */
bool pass_read_replicas(const Pass *p);
void pass_set_side(const Pass *p, const char *key, const Side *side);
void pass_list_blockers(Pass *p, MrStrings blockers);
/* NULL if no broker of the other side runs. */
const char *pass_await_stop(const Pass *p, bool with_voters);

/* progress.c */
void progress_record(Pass *p);
/* NULL without a view. */
const char *progress_text(const Pass *p);
/* Blocks a phase that stands still. */
void progress_judge(Pass *p);

/* source.c */
void source_advance(Pass *p);
/* target.c */
void target_advance(Pass *p);
