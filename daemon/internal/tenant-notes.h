#pragma once

/* What a cluster and its tenants tell each other, where the nodes and the entities must change in a
 * certain order. The core only carries the texts, and keeps none over a restart. */

#include "facts.h"
#include "part.h"

/* For a cluster, mr_facts_stored() has {TENANT'S KEY: note}. */
#define MR_NOTES_FACT "tenant-notes"
/* The core puts this before the note of a tenant that is paused, or whose write was invalid. */
#define MR_NOTE_STUCK "!"
/* mr_facts_remembered() has this while a tenant's note may be missing, or older than its spec. */
#define MR_NOTES_LAG_FACT "tenant-notes-lag"
/* Likewise while the platform has not stored the cluster's last status. */
#define MR_UNSAVED_STATUS_FACT "unsaved-status"
/* For a cluster with `watched_kind`, mr_facts_stored() has {NAME: {found, owner}} once that kind is
 * listed. It has the entities without a tenant, and those in `watched`. An entity that is unknown
 * or being written has no `found`, and one that does not exist has no entry. */
#define MR_WATCHED_FACT "watched-entities"

/* The key of the cluster's notice in the view of a tenant. */
#define MR_NOTICE "notice"
/* In a notice: a kind whose entities affect other tenants too. The core gathers the changes of that
 * kind for a few seconds, and sets this flag in each. The protocol then writes them together. */
#define MR_TOGETHER "together"
/* A set of kinds in the result of a describe, and a flag of an entity in the view of a tenant: the
 * system has turned that kind off. Its entities may exist, although none is found. */
#define MR_DISABLED "disabled"

/* A key in the found body of an entity that is removed: the body that stays in its place. A deleted
 * tenant can plan no update, and the guard against mass deletion sees only removals. */
#define MR_REMAINDER "remainder"

typedef struct MrNotes {
        /* Of a tenant: */
        const char *note;
        const char *kept_access; /* a deletion says this instead of a loss of rights; may be NULL */
        const char *doubt;       /* why its deletion needs an approval, as a clause; may be NULL */
        bool needs_secret_first; /* it takes over entities, and must not if its Secret is refused */
        /* A Secret that it will make, but not yet. Another one of that name is no input. */
        const char *withheld_secret;
        MrStrings unwritten;   /* subjects that its cluster must not change before it is written */
        const MrTree *revoked; /* see MR_REVOKED in tenant-leaving.h; may be NULL */

        /* Of a cluster: */
        const MrTree *notice; /* a change queues the tenants that are not settled */
        bool follows;         /* a changed note queues the cluster */
        bool needs_all;       /* no step runs while MR_NOTES_LAG_FACT is set */
        const char *progress; /* what its change waits for, although no step may be left */
        /* Both map a node to a reason, and pass the gates of a user's request. The first keeps the
         * node down while it is noted. The second asks once to replace its claims. */
        MrPairs stops, discards;
        const char *watched_kind;
        const MrTree *watched; /* a set of names */
        const MrTree *remote;  /* see remote.h */
} MrNotes;

MrNotes *mr_parts_notes(MrParts *parts);

/* --- The resources of one commit arrive one by one and in any order, unless `millctl apply` brings
 * them. The core tells operands what may still be on its way. */

#define MR_ARRIVAL_FACT "arrival"
#define MR_ARRIVAL_SEC 30

typedef struct MrArrival {
        /* What is left of MR_ARRIVAL_SEC since the last edit of the resource or of its cluster. The
         * clock is monotonic, and a new daemon starts it again. */
        int64_t seconds;
        /* For a tenant: */
        bool is_cluster_refused; /* the cluster's newest spec is not the one in the facts */
        /* For a cluster. The strings are keys of tenants. */
        const char *unplanned;   /* one that had no pass over the newest specs; may be NULL */
        const MrTree *unwritten; /* a map from their unwritten subjects; may be NULL */
} MrArrival;

/* All is zero in a pass without a daemon. */
MrArrival mr_arrival(const MrFacts *facts);

/* Warns that `first` must arrive before `second`. `harm` is a clause: "messages are deleted". Only
 * `plan --before` and the preview of an edited cluster show it, because both have arrived in any
 * other pass. */
void mr_arrives_first(MrParts *parts, const MrFacts *facts, const MrResource *first,
                      const MrResource *second, const char *harm);
