#pragma once

/* A remedy ends a fault without a person. It asks only for what a user could ask for, passes the
 * same gates, and deletes no message. Each is a row of the table in table.c, and the driver in
 * remedies.c gives all of them these rules:
 *
 * - A try needs a fault that this daemon has watched for a while, and a rest since the last try.
 * - Its request is saved in status.remedies before the row acts on it.
 * - A cluster that is paused, stopped or under review gets no try, and no row acts. A row may still
 *   take back what it has done.
 * - After the last try, the verdict is WaitingForYou.
 * - An annotation turns a row off by its name, which also ends what it has done. */

#include "internal/remedies.h"
#include "plugins/kafka/cluster/cluster.h"

typedef enum RemedyNeed {
        REMEDY_UNKNOWN, /* a fact is missing, so the record stays as it is */
        REMEDY_GONE,    /* there is no fault */
        REMEDY_WORKS,   /* the last try is under way, or contains the fault */
        REMEDY_NEEDED,
} RemedyNeed;

/* Its texts go into the status, so they must not change with each pass. */
typedef struct RemedyFinding {
        RemedyNeed need;
        const char *fault; /* "host b is down"; not for REMEDY_UNKNOWN and REMEDY_GONE */
        /* With REMEDY_NEEDED, either the next try, or why there can be none now. */
        const MrTree *request; /* a map, which the driver copies */
        const char *action;    /* the request in words: "the spare c replaces it" */
        const char *obstacle;
        bool is_last; /* nothing is left to try, whatever the count says */
} RemedyFinding;

/* One pass over one row. */
typedef struct RemedyRun {
        const KafkaCluster *cluster;
        MrDesired *out;
        /* The record. A row may change these, to note its progress or to take a try back. */
        MrTree *request; /* of the last try; NULL: there was none */
        int64_t tries;
        const char *action;
        const MrTree *saved; /* the request as it would survive a crash; may be older, or NULL */
        bool is_held;        /* the cluster is paused, stopped or under review */
        /* The row's own memory; see MrWatch. `watched` is from the last pass, and may be NULL. */
        const MrTree *watched;
        MrTree *watch;
} RemedyRun;

typedef struct Remedy {
        const char *name;   /* in the status and the annotation */
        const char *reason; /* of its warning */
        int64_t lasts_sec;  /* how long a try must have been needed */
        int64_t rest_sec;   /* after a try, and after a start of the daemon that finds a record */
        int64_t gone_sec;   /* how long the fault must be gone before the record ends */
        int64_t tries;
        RemedyFinding (*find)(RemedyRun *run);
        /* Adds the parts for `saved`, in each pass. It is NULL if other code asks
         * mr_remedy_request(). That code must then heed a pause and a review itself. */
        void (*act)(RemedyRun *run);
        /* Takes back what `request` has done, and returns true once nothing is left. It is called
         * instead of `act`, from the time when the saved record is ending. May be NULL. */
        bool (*end)(RemedyRun *run);
} Remedy;

/* The seconds for which `is_true` has held in each pass, or -1 if it is false. `key` names the
 * condition in the row's memory. */
int64_t remedy_lasted_sec(const RemedyRun *run, const char *key, bool is_true);
/* Whether that is at least `sec`. It also asks for a pass at that time. */
bool remedy_has_lasted(const RemedyRun *run, const char *key, bool is_true, int64_t sec);
/* Runs the rows. The table ends with NULL. */
void remedies_run(const Remedy *const *table, const KafkaCluster *cluster, MrDesired *out);

extern const Remedy slow_remedy, reserve_remedy, grow_remedy, replace_host_remedy,
        replace_machine_remedy, slow_broker_remedy, level_brokers_remedy;
/* What the annotation for growth means before any volume is low: for new claims, and warnings. */
void grow_prepare(const KafkaCluster *cluster);

/* The table. It runs when all other parts, the probes and the health are made. */
void remedies_desire(const KafkaCluster *cluster, MrDesired *out);
int replace_machine_admit(const MrResource *resource, MrError *err);
int remedies_admit(const MrResource *resource, MrError *err);
