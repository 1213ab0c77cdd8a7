#pragma once

/* `millctl recover-quorum`. It runs the script millrace-recover beside each node, through the
 * user's own login, because the daemon's key must not be able to read or replace a node's data. */

#include "ctl/host/hosts.h"

typedef struct RecoveryNode {
        const char *name, *id; /* borrowed from the description */
        const char *host;      /* NULL without Host resources */
        Login login;
        MrTree *disk;     /* what `inspect` printed, as a map of strings */
        const char *vote; /* its directory id as a voter; "" in a static quorum; NULL: no voter */
        bool is_controller;
        bool is_lost; /* it has no metadata log, or not the disk that votes */
        bool is_held; /* by this command, perhaps in an earlier run */
} RecoveryNode;

typedef struct Recovery {
        Ctl *ctl;
        const char *cluster;
        MrTree *described;
        RecoveryNode *nodes;
        size_t n;
        RecoveryNode *best; /* the survivor with the newest log */
        size_t n_voters, n_lost_voters;
} Recovery;

#define RECOVERY_EACH(node, recovery)                                                              \
        for (RecoveryNode *node = (recovery)->nodes; node < (recovery)->nodes + (recovery)->n;     \
             node++)

/* plan.c */

/* Sets `best`, the counts, and each node's `vote` and `is_lost` from the disks. Fails if a recovery
 * is impossible or not needed. */
int recovery_decide(Recovery *recovery, MrError *err) _must_check_;
/* Prints that decision, and what may be lost. */
void recovery_print(const Recovery *recovery);
bool recovery_is_broker(const RecoveryNode *node);

/* leaders.c */

/* Gives each partition without a leader to a surviving broker. Fails until those are the only
 * active brokers; the error then says what to wait for. */
int recovery_elect(Recovery *recovery, MrError *err) _must_check_;
