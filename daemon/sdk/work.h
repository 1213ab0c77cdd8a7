#pragma once

/* Long work takes many passes: a migration, an upgrade, a new CA key. Each kind is a table of its
 * phases, with what it changes and what it forbids. Users steer all kinds with the same verbs, and
 * `millctl describe` shows them in the same form.
 *
 * Work that must remember something has the record of procedure.h, and the driver below runs it.
 * Other work derives its phase from what exists, and only declares itself. */

#include "procedure.h"

/* What work changes. One kind holds up another if it forbids what that one changes. */
typedef enum MrChange {
        MR_CHANGE_VERSION = 1 << 0,    /* the software, and the formats that it writes */
        MR_CHANGE_METADATA = 1 << 1,   /* which system keeps the metadata */
        MR_CHANGE_QUORUM = 1 << 2,     /* how its quorum knows the voters */
        MR_CHANGE_VOTERS = 1 << 3,     /* the members of that quorum */
        MR_CHANGE_REPLICAS = 1 << 4,   /* which node has which data */
        MR_CHANGE_TRUST = 1 << 5,      /* CA keys, and the listeners between nodes */
        MR_CHANGE_SETTINGS = 1 << 6,   /* options that the running system stores */
        MR_CHANGE_SUPERVISOR = 1 << 7, /* who runs the nodes */
        MR_CHANGE_ALL = 0x7fffffff,    /* also those of later versions */
} MrChange;

typedef enum MrStageFlags {
        MR_STAGE_LOCKS = 1 << 0,         /* as in MrPhase */
        MR_STAGE_CHANGES_NODES = 1 << 1, /* the same */
        MR_STAGE_PAUSES = 1 << 2,        /* a pause holds the work at the end of this phase */
        MR_STAGE_ROLLS = 1 << 3,         /* a pause holds the restarts of ready nodes */
        MR_STAGE_NEEDS_FINISH = 1 << 4,  /* it lasts until the user asks to finish */
        MR_STAGE_UNDOES = 1 << 5,        /* it is part of the way back */
} MrStageFlags;

#define MR_STAGE_END SIZE_MAX

/* A row of a table of phases. Always set `next`, and `back` or `no_way_back`: 0 is a phase. */
typedef struct MrStage {
        const char *name;     /* NULL ends a table */
        const char *activity; /* may be NULL if the work has its own words */
        size_t next;          /* or MR_STAGE_END */
        /* Where an undo leads. A phase that names itself goes on, because it has nothing to undo or
         * is undoing already. */
        size_t back;
        unsigned flags;
        const char *no_way_back; /* instead of `back`: why, or what the user can do */
} MrStage;

typedef struct MrWork {
        size_t struct_size;   /* fields appended later are absent in older plugins */
        MrProcedureKind kind; /* never copy it. Version 0: it has no record */
        const char *title;    /* "the migration" */
        const char *reason;   /* "the migration ends first" */
        const MrStage *stages;
        unsigned changes, forbids; /* MrChange */
        MrWorkRequest cancel;      /* what the released value "cancel" asks of it */
} MrWork;

/* The first five fields. */
#define MR_WORK(name, version, title, stages)                                                      \
        sizeof(MrWork), {(name), (version)}, title, title " ends first", (stages)

/* --- what is under way */

typedef struct MrUnderWay {
        const MrWork *work;
        size_t stage;
        const char *activity;    /* NULL: that of the phase */
        const char *no_way_back; /* the same */
        MrWorkRequest request;
        struct MrUnderWay *next;
} MrUnderWay;

MrWorkRequest mr_work_request(const MrWork *work, const MrResource *resource);
/* Says that the work is in this phase now. The entry belongs to the parts. */
MrUnderWay *mr_work_declare(const MrParts *parts, const MrResource *resource, const MrWork *work,
                            size_t stage);
/* The list of what was declared, or NULL. */
const MrUnderWay *mr_work_declared(const MrParts *parts);
/* Why none of these changes may be made now, or NULL. It asks the list, which may be NULL, and the
 * core's own work. */
const char *mr_forbidden(const MrFacts *facts, const MrUnderWay *list, unsigned changes);
/* What to tell the user if the work is paused, or NULL. */
const char *mr_work_pause(const MrWork *work, const MrResource *resource);
/* Why the annotation keeps the work from beginning, or NULL. */
const char *mr_work_request_waits(const MrWork *work, const MrResource *resource);
/* The phase to which a request leads: back for an undo, and on for a finish that is due. Otherwise
 * it returns `stage`. Work without a record calls it with the phase that it has derived. */
size_t mr_work_steer(const MrWork *work, size_t stage, MrWorkRequest request);

/* --- the driver */

typedef struct MrRun MrRun;

/* What the phases do. It is apart from their table, because others read that too. Each function
 * returns what it waits for. After NULL the next phase follows, unless it has entered another. */
typedef struct MrDriver {
        const MrWork *work;
        const char *(*const *stages)(MrRun *run); /* by phase */
        /* May be NULL. It is called before each change of the phase, and may hold that. */
        const char *(*before)(MrRun *run, size_t next);
        /* Says how to finish. Only a phase with MR_STAGE_NEEDS_FINISH calls it. */
        const char *(*ask_to_finish)(MrRun *run);
} MrDriver;

/* The phase goes on, and has nothing to say. */
#define MR_RUN_BUSY ""

/* One pass over work with a record. */
struct MrRun {
        const MrDriver *driver;
        const MrResource *resource;
        const MrFacts *facts;
        MrParts *parts;
        MrProcedure *procedure; /* from mr_procedure_read(); it becomes the next record */
        void *own;
        bool finishes, undoes; /* from the annotation. Work with other reasons may change them */
        bool has_entered;
};

MrRun mr_run_make(const MrDriver *driver, const MrResource *resource, const MrFacts *facts,
                  MrParts *parts, MrProcedure *procedure, void *own);
/* Why the work may not begin, or NULL. */
const char *mr_run_obstacle(const MrRun *run);
/* Begins the work, ends it, or corrects its phase to what exists. Nothing holds that. */
void mr_run_enter(MrRun *run, size_t stage);
/* Leaves the current phase, unless a pause or `before` holds it. Returns what it waits for. */
const char *mr_run_go(MrRun *run, size_t stage);
/* Turns back, or runs the current phase. Returns what it waits for, or NULL. */
const char *mr_run_stage(MrRun *run);
/* Marks a wait that only a user can end, and returns it. */
const char *mr_run_block(const MrRun *run, const char *why);
/* Sets the activity from the phase and `waits`, which may be NULL. Warns if the work is blocked. */
void mr_run_report(const MrRun *run, const char *waits);
