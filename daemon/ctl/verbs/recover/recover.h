#pragma once

/* `millctl recover-quorum`. It runs the script millrace-recover beside each node, through the
 * user's own ssh login or kubectl, because the daemon must not be able to read or replace a node's
 * data. */

#include "ctl/verbs/host/hosts.h"

typedef struct Recovery Recovery;

typedef struct RecoveryNode {
        const MrTree *described; /* borrowed from the cluster's description, as these two are */
        const char *name, *id;
        Login login;
        MrTree *disk;     /* what `inspect` printed, as a map of strings */
        const char *vote; /* its directory id as a voter; "" in a static quorum; NULL: no voter */
        bool is_controller;
        bool is_lost;   /* it has no metadata log, or not the disk that votes */
        bool is_held;   /* by this command, perhaps in an earlier run */
        bool is_unread; /* its pod cannot run, and only its objects say that it has no log */
} RecoveryNode;

/* A command of millrace-recover, or "stop" or "start". */
typedef struct RecoveryCommand {
        const char *name;
        const char *argument; /* may be NULL */
        int input;            /* a descriptor, or negative for none */
        MrBuf *out;           /* may be NULL */
} RecoveryCommand;

/* How the nodes of a platform are reached. */
typedef struct RecoveryPlatform {
        int (*open)(Recovery *recovery, MrError *err);
        int (*run)(Recovery *recovery, RecoveryNode *node, RecoveryCommand command, MrError *err);
        const char *voters; /* where a user finds the temporary controllers */
} RecoveryPlatform;

extern const RecoveryPlatform recovery_on_hosts, recovery_in_pods;

struct Recovery {
        Ctl *ctl;
        const char *cluster;
        const RecoveryPlatform *platform;
        const char *kubectl;          /* the program; NULL before kubectl_find() */
        char *context;                /* its option --context=NAME */
        char *daemon_ns, *daemon_pod; /* NULL: the daemon has a socket here */
        MrTree *described;
        RecoveryNode *nodes;
        size_t n;
        RecoveryNode *best; /* the survivor with the newest log */
        size_t n_voters, n_lost_voters;
};

#define RECOVERY_EACH(node, recovery)                                                              \
        for (RecoveryNode *node = (recovery)->nodes; node < (recovery)->nodes + (recovery)->n;     \
             node++)

/* wait.c */

typedef struct RecoveryWait {
        uint64_t start_usec;
        char *last;
} RecoveryWait;

void recovery_wait_done(RecoveryWait *wait);
/* One round of a wait: prints the reason if it is new, and sleeps. Fails at the timeout. */
int recovery_wait(const Recovery *recovery, RecoveryWait *wait, const char *why,
                  MrError *err) _must_check_;

/* daemon.c */

/* Finds the daemon that runs the cluster, and sets `described`, which also has the "holds". */
int recovery_find_daemon(Recovery *recovery, MrError *err) _must_check_;
/* Runs a step beside that daemon: "describe"; "renew", "hold" or "release" with a node; or "elect"
 * with the ids of the surviving brokers, as in "0,3". `word` and `ret` may be NULL. */
int recovery_step(const Recovery *recovery, const char *step, const char *word, MrTree **ret,
                  MrError *err) _must_check_;

/* plan.c */

/* Sets `best`, the counts, and each node's `vote` and `is_lost` from the disks. Fails if a recovery
 * is impossible or not needed. */
int recovery_decide(Recovery *recovery, MrError *err) _must_check_;
/* Prints that decision, and what may be lost. */
void recovery_print(const Recovery *recovery);
bool recovery_is_broker(const RecoveryNode *node);
bool recovery_has_log(const MrTree *disk);

/* leaders.c */

/* Gives each partition without a leader to one of the `survivors`, and adds the "lines" for the
 * user to `answer`. Fails until those are the only active brokers; the error then says what to wait
 * for. */
int recovery_elect(const Recovery *recovery, const char *survivors, MrTree *answer,
                   MrError *err) _must_check_;
