#pragma once

/* The order between a cluster's restarts and the ACLs of its users. */

#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/options/authorizer.h"

/* Each tree is a set of principals. */
typedef struct AclRollout {
        bool uses_acls;                 /* by the spec */
        bool has_open, has_open_broker; /* one lacks an authorizer */
        bool has_enforcing;             /* a node has one, and no temporary super users */
        bool can_store;                 /* Kafka can read and write ACLs now */
        bool is_starting;               /* no node has an authorizer or the list yet */
        Leniency leniency;
        bool stays_lenient;            /* for now, although the spec is not */
        bool keeps_closed;             /* placeholders must stay */
        bool lags;                     /* the notes may be incomplete */
        MrTree *users[_ACLS_MAX];      /* by their notes */
        MrTree *stuck;                 /* they wait, but are paused, or Kafka refuses a write */
        const char *in_files, *wanted; /* the list of temporary super users; each may be NULL */
        MrTree *listed;                /* those of either list */
        MrTree *awaited;               /* the second roll waits for their ACLs */
        MrTree *recorded;              /* see revoked_settle() */
} AclRollout;

/* rollout.c. Call the first before the nodes' files are made. */
void rollout_settle(KafkaCluster *cluster);
void rollout_add_options(const KafkaCluster *cluster, MrPairs *properties);
/* The intersection and the union of two sets. The parts own the result. */
MrTree *rollout_both(const KafkaCluster *cluster, const MrTree *a, const MrTree *b);
MrTree *rollout_either(const KafkaCluster *cluster, const MrTree *a, const MrTree *b);

/* report.c: holds restarts, warns, and tells the users. Call it after the health is made. */
void rollout_report(const KafkaCluster *cluster, MrDesired *out);
/* "User:ann, User:bob and 3 more" */
const char *rollout_names(MrArena *arena, const MrTree *principals);

/* leftovers.c. The record of the last status, or NULL. */
const MrTree *leftovers_record(const KafkaCluster *cluster);
bool leftovers_are_awaited(const KafkaCluster *cluster);
/* Whether the last status has recorded the principal, whose ACLs then go as soon as they can. */
bool leftovers_have(const KafkaCluster *cluster, const char *principal);
/* Records it in the new status. Call it after rollout_report(). */
void leftovers_add(const KafkaCluster *cluster, const char *principal, MrDesired *out);
/* Records, removes and names ACLs without a resource. Returns the principals whose removal a roll
 * waits for. */
MrTree *leftovers_desire(const KafkaCluster *cluster, MrDesired *out, MrTree *notice);

/* revoked.c: adds the Secret with the record of revoked.h. Returns MR_RECORDED, which the parts
 * own, or NULL if no user asks for an entry. */
MrTree *revoked_settle(const KafkaCluster *cluster);
/* Warns of revoked certificates that keep their rights, because the cluster has no ACLs. */
void revoked_warn(const KafkaCluster *cluster);

/* privileged.c: sets `privileged` in MrShared. */
void privileged_state(const MrFacts *facts, const MrResource *kafka, MrParts *parts);
