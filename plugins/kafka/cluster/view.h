#pragma once

/* What a probe saw of a running cluster. daemon/kafka/view/view.h says what each part means, and
 * which question adds it. A zeroed member is unknown. Unless a comment says otherwise, the key of
 * an index is the id of a node.
 *
 * Maps with an entry for each topic or option stay trees, which are borrowed from the facts. So the
 * view of a healthy cluster costs the same with any number of partitions. */

#include "sdk/fact-list.h"

#define KAFKA_PROBE "kafka"

typedef MR_LIST_OF(MrNumber) Ids;

typedef struct SeenNumber {
        const char *key;
        MrNumber n;
} SeenNumber;
typedef MR_LIST_OF(SeenNumber) SeenNumbers;

typedef struct SeenGroup {
        const char *key;
        SeenNumbers numbers;
} SeenGroup;
typedef MR_LIST_OF(SeenGroup) SeenGroups;

typedef struct SeenTruth {
        const char *key;
        MrTruth is;
} SeenTruth;

/* Options or names of one node. The key "" stands for the whole cluster. */
typedef struct SeenTree {
        const char *key;
        const MrTree *tree;
} SeenTree;
typedef MR_LIST_OF(SeenTree) SeenTrees;

typedef struct SeenBroker {
        const char *key, *rack;
} SeenBroker;

/* A voter or an observer. */
typedef struct SeenMember {
        const char *key;
        MrNumber lag, last_caught_up_ms, last_fetch_ms;
        const char *directory;
        bool is_silent; /* of a voter: it does not fetch */
} SeenMember;
typedef MR_LIST_OF(SeenMember) SeenMembers;

typedef struct SeenQuorum {
        MrNumber leader, high_watermark;
        SeenMembers voters;
} SeenQuorum;

/* The probe leaves out a count of 0. */
typedef struct SeenOutages {
        int64_t offline_alone, offline_shared, under_replicated, below_minimum;
} SeenOutages;

/* Maps from a topic to a number of partitions. */
typedef struct SeenUnwell {
        const MrTree *offline, *below_minimum, *under_replicated;
} SeenUnwell;

typedef struct SeenPartitions {
        /* The view has the counts that decide whether a broker is ready, may stop and may lose its
         * data. Only then does the absence of another part mean that it is empty. */
        bool are_known;
        MrNumber offline;
        int64_t below_three; /* partitions with fewer replicas */
        SeenOutages outages;
        SeenUnwell unwell;
        SeenNumbers hosted, not_in_sync, only_here, blocked, blocked_unserved, unfollowed;
        SeenGroups blocked_led_by;
        SeenTrees topics, no_spare, only_here_names, blocking;
        SeenNumbers factors;     /* by topic */
        SeenNumbers in_one_rack; /* by " ID ID…" */
        MR_LIST_OF(SeenBroker) racks;
} SeenPartitions;

typedef struct SeenSpace {
        const char *key; /* a path */
        MrNumber size, free;
} SeenSpace;

typedef struct SeenSpaces {
        const char *key;
        MR_LIST_OF(SeenSpace) paths;
} SeenSpaces;

/* A broker's directory by its path, or the sum of them all. */
typedef struct SeenDisk {
        const char *key;
        int64_t n_open, n_cordoned;
        MrNumber total, usable;
        const MrTree *sizes, *futures;
} SeenDisk;

typedef struct SeenDisks {
        const char *key;
        SeenDisk sum;
        MR_LIST_OF(SeenDisk) dirs;
} SeenDisks;

/* One that is stranded or being reassigned. */
typedef struct SeenPartition {
        const char *key; /* its index */
        MrNumber leader;
        Ids replicas, removing;
        SeenNumbers ends, epochs;
} SeenPartition;

typedef struct SeenTopic {
        const char *key; /* its name */
        MR_LIST_OF(SeenPartition) partitions;
} SeenTopic;

typedef struct PartitionName {
        const char *topic;
        MrNumber index;
} PartitionName;

typedef struct SeenLeader {
        const char *key;
        MR_LIST_OF(PartitionName) partitions;
} SeenLeader;

/* A preferred leader, and the brokers that lead in its place. */
typedef struct SeenDisplaced {
        const char *key;
        MR_LIST_OF(SeenLeader) leaders;
} SeenDisplaced;

typedef struct SeenLeaders {
        SeenGroups ahead;
        MR_LIST_OF(SeenDisplaced) displaced;
} SeenLeaders;

typedef struct ClusterView {
        bool is_asked;     /* the probe has run, even if it failed */
        const char *error; /* why nothing is known, or NULL */
        const char *cluster_id;
        MrNumber controller;
        MR_LIST_OF(SeenBroker) brokers;
        SeenQuorum quorum;
        SeenMembers observers;
        SeenPartitions partitions;
        SeenLeaders leaders;
        SeenTrees configs, overrides, beneath, read, usual, hidden, fixed, rates, disk_rates,
                loggers;
        SeenTrees quotas, features, votes, registrations, controllers;
        SeenGroups log_dirs;
        SeenTrees offline_dirs, topic_bytes;
        const MrTree *producers, *writers;
        MR_LIST_OF(SeenSpaces) space;
        MR_LIST_OF(SeenDisks) disks;
        MR_LIST_OF(SeenTopic) stranded, reassignments;
        const MrTree *replicas, *minimums, *topic_options, *writes, *remote_topics; /* by topic */
        MR_LIST_OF(SeenTruth) migrating; /* by the name of a controller */
} ClusterView;

extern const MrFactField view_fields[], outage_fields[], id_fields[], number_fields[],
        truth_fields[];

/* `tree` is from mr_facts_view(), and may be NULL. The result is in the arena. */
const ClusterView *view_read(const MrTree *tree, MrArena *arena);

/* An id as the key of an index. The text lasts until the end of the block. */
#define ID_KEY(id) view_key((char[ID_KEY_MAX]){}, (id))
#define ID_KEY_MAX 21
const char *view_key(char text[ID_KEY_MAX], int64_t id);

/* 0 for a broker that the counts leave out. Unknown if the view lacks the counts. */
MrNumber view_count(SeenNumbers counts, int64_t id);
/* NULL if that node has not reported it. */
const MrTree *view_tree(SeenTrees trees, const char *key);
/* These two are also false without a view. A broker can be listed for a while after it has died. */
bool view_lists_broker(const ClusterView *view, int64_t id);
bool view_has_answer(const ClusterView *view, int64_t id);
/* The finalized level of a feature. */
MrNumber view_feature(const ClusterView *view, const char *name);
/* NULL if the view shows none. */
const SeenPartition *view_reassignment(const ClusterView *view, const char *topic, int64_t index);
/* The id of the active controller. -1: there is none, or it is unknown. */
int64_t view_leader(const SeenQuorum *quorum);
