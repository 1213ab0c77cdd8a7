#pragma once

/* millctl procedure. */

#include "ctl/follower.h"

typedef enum ProcedureVerb {
        PROCEDURE_PAUSE,
        PROCEDURE_RESUME,
        PROCEDURE_FINISH,
        PROCEDURE_UNDO,
} ProcedureVerb;

typedef struct ProcedureCommand {
        Follower cluster;
        ProcedureVerb verb;
        MrTree *description;
        MrTree *followed;  /* the kinds that the verb acts on → their titles */
        MrTree *approvals; /* see approvals_report() */
        bool may_retry;
} ProcedureCommand;

/* procedure-checks.c */

/* Whether the verb acts on this entry of `procedures`. */
bool procedure_is_affected(const MrTree *procedure, ProcedureVerb verb);
/* Refuses a verb that cannot work, and says what to do instead. */
int procedure_check(const Follower *cluster, const MrTree *description, ProcedureVerb verb,
                    MrError *err) _must_check_;
/* Whether the status has a record that the description does not list, as after a restart. */
bool procedure_is_unlisted(const MrTree *description);

/* procedure-end.c */

/* Where the resource comes from: "platform", "file:PATH" or the local API. */
const char *procedure_source(const ProcedureCommand *command);
int procedure_end(ProcedureCommand *command, MrError *err) _must_check_;
/* Prints the resources without ZooKeeper, and stores them where it can. */
int procedure_end_migration(ProcedureCommand *command, MrError *err) _must_check_;
