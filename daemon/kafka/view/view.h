#pragma once

/* Reads the state of a cluster. A view is a tree:
 *
 *      cluster_id, controller         with KRaft the controller is arbitrary; see quorum
 *      brokers: {ID: {host, port, rack}}
 *      quorum: {leader, leader_epoch, voters: {ID: {lag, last_caught_up_ms, silent}}}
 *                                     with KRaft only; a silent voter does not fetch
 *      partitions: {total, under_replicated, offline, below_minimum,
 *                   unwell: {one of those three: {TOPIC: n}}, each under its worst trouble
 *                   offline_alone, offline_shared, if any: those with one replica or with several
 *                                     that have none in sync, as only eligible leaders allow
 *                   no_spare: {ID: {TOPIC: n}}, with no more replicas than min.insync.replicas
 *                   hosted: {ID: n}, not_in_sync: {ID: n},
 *                   only_here: {ID: n}, those on ID that no other broker leads or could take over
 *                   only_here_names: {ID: {"topic-0": 1}}, the first of them
 *                   blocked_counts: {ID: n}, blocking: {ID: ["topic-0: 2 of 3 in sync, …", …]},
 *                   blocked_led_by: {ID: {LEADER: n}}, with those of blocked_unserved under -1
 *                   blocked_unserved: {ID: n}, those with no leader, or with ID out of sync
 *                   below_three: how many have fewer than three replicas; absent if none
 *                   factors: {TOPIC: the fewest replicas}, for names that begin with "__"
 *                   racks: {ID: NAME}, in_one_rack: {" ID ID…": n}, brokers of one rack that
 *                                     share partitions, and how many of them those can spare
 *                   unfollowed: {ID: n}}, led by ID, with followers of which none is in sync
 *      behind: {ID: n}                messages that its replicas lack, if some are not in sync
 *      configs: {ID: {KEY: VALUE}}    dynamic options in force; null: falls back to another key
 *      overrides: {ID: {KEY: VALUE}}  those set at run time; ID "" has all cluster-wide defaults
 *                                     These are the stored values, which a broker may be ignoring.
 *      beneath: {ID: {KEY: VALUE}}    for each overridden option, the file's value or the default
 *      read: {ID: {KEY: VALUE}}       those from the broker's file
 *      usual: {ID: {KEY: VALUE}}      Kafka's default, for each option that this file changes
 *      hidden: {ID: {KEY: VALUE}}     options of logs in that file, beneath an override or synonym
 *      fixed: {ID: {KEY: VALUE}}      a few read-only options in force; see configs.c
 *      remote_topics: {TOPIC: true}   those with remote.storage.enable, if any
 *      hanging: [{topic, index, offset}]        the first few transactions of hanging.h, if any
 *      rates: {ID: {KEY: VALUE}}      replication throttles set on the broker, if any
 *      voters: {"": {"ID/DIRECTORY": "votes"}}  of a quorum whose voters have directory ids
 *      observers: {ID: {directory, lag, last_fetch_ms}}  no directory on 3.8; lag -1: it is silent
 *      error                          instead of all other keys
 *
 * With the matching KafkaAsk:
 *
 *      loggers: {ID: {LOGGER: LEVEL}} a logger without a level reports its parent's, in older
 *                                     releases that of "root"
 *      quotas: {USER: {KEY: VALUE}}   "" is the default user; null: not set
 *      producers: {ENTITY: n}         each producer_byte_rate. ENTITY is JSON, with "user" and
 *                                     "client-id" if it has them; null is the default
 *      writers: {literal: {TOPIC: {PRINCIPAL: null}}, prefixed: the same}   whom ACLs let write
 *      topic_bytes: {ID: {PATH: {TOPIC: {PARTITION: n}}}, largest: {TOPIC: {PARTITION: n}}}
 *      log_dirs: {ID: {PATH: n}}      replicas in each directory; -1: offline
 *                                     A view without topics always has it.
 *      space: {ID: {PATH: {size, free}}}        bytes of its file system, from Kafka 3.3 on
 *      offline_dirs: {ID: {PATH: true}}         with `space`, if there are any
 *      stored: {TOPIC: {KEY: VALUE}}            the options that are set on each topic, if any
 *      features: {"": {NAME: LEVEL}}  the finalized ones
 *      registrations: {"": {ID: "fenced"}}      from Kafka 4.0 on
 *      leaders: {ahead: {ID: {NEXT: n}},        lists of replicas in which NEXT follows ID
 *                displaced: {ID: {LEADER: [{topic, index}]}}}   ID is preferred and in sync
 *      stranded: {TOPIC: {INDEX: {leader, replicas, ends: {ID: OFFSET}, epochs: {ID: EPOCH}}}}
 *                                     all partitions of only_here, and where the logs of followers
 *                                     end, as far as they answer; -1: the directory is offline
 *                                     The epoch is that of the newest record; -1: there is none
 *
 * With KAFKA_ASK_REPLICAS, `partitions` accounts for reassignments, and there are:
 *
 *      replicas: {TOPIC: " INDEX LEADER N REPLICA… N IN-SYNC… …"}, in the order of the index
 *      disks: {ID: {sizes: {TOPIC: " INDEX BYTES …"}, open, total, usable, dirs}}
 *                                     the number and bytes of directories that take new replicas
 *                                     cordoned: the number of those that are cordoned, if any
 *                                     dirs: {PATH: the same, and futures: sizes of partial copies}
 *                                     A broker's only directory does not repeat the sizes.
 *      disk_rates: {ID: {KEY: VALUE}} the throttle of moves between disks
 *      reassignments: {TOPIC: {INDEX: {replicas, adding_replicas, removing_replicas}}}
 *      minimums: {TOPIC: n}           min.insync.replicas in force
 *      topic_options: {TOPIC: {KEY: VALUE}}     that and the throttled replicas, if set on it
 *      writes: {TOPIC: {INDEX: bytes a second}} with KAFKA_ASK_WRITES too; over a day, see writes.h
 *
 * A view of controllers has only controllers: {"": {ID: "registered"}}, running or not. */

#include "kafka/client/client.h"

typedef struct KafkaView KafkaView;

/* Called once, from the loop. May free the view. */
typedef void (*KafkaSeen)(void *userdata, MrTree *take_view);

typedef enum KafkaAsk {
        KAFKA_ASK_LOGGERS = 1U << 0,
        KAFKA_ASK_QUOTAS = 1U << 1,
        KAFKA_ASK_LOG_DIRS = 1U << 2,
        KAFKA_ASK_FEATURES = 1U << 3,
        KAFKA_ASK_REGISTRATIONS = 1U << 4,
        KAFKA_ASK_REPLICAS = 1U << 5,
        KAFKA_ASK_SPACE = 1U << 6,
        KAFKA_ASK_STRANDED = 1U << 7,
        KAFKA_ASK_LEADERS = 1U << 8,
        KAFKA_ASK_WRITES = 1U << 9,
        KAFKA_ASK_PRODUCERS = 1U << 10,
        KAFKA_ASK_TOPIC_BYTES = 1U << 11,
        KAFKA_ASK_STORED = 1U << 12,
        KAFKA_ASK_WRITERS = 1U << 13,
        /* This flag alone means that the client talks to controllers. */
        KAFKA_ASK_CONTROLLERS = KAFKA_ASK_REGISTRATIONS,
} KafkaAsk;

/* The flag for a question of a probe, such as "loggers". 0 for an unknown one. */
unsigned kafka_question_flag(const char *question);
/* DescribeQuorum for the metadata log. A cluster with ZooKeeper gives no response and no error. */
KafkaRequest kafka_quorum_request(void);
/* DescribeCluster for the registered controllers. Only a controller answers it. */
KafkaRequest kafka_controllers_request(void);

/* `client` is borrowed. `also` is a set of KafkaAsk flags. */
KafkaView *kafka_view_new(KafkaClient *client, unsigned also, KafkaSeen seen, void *userdata);
/* Adds a user to `quotas`. Call it before the loop runs again. */
void kafka_view_add_user(KafkaView *view, const char *user);
KafkaView *kafka_view_free(KafkaView *view); /* no callback any more; takes and returns NULL */

/* Pure: responses in, tree out. `minimums` maps a topic to its min.insync.replicas. `reassignments`
 * is as in a view, or NULL. */
MrTree *kafka_view_partitions(const MrTree *metadata, const MrTree *minimums,
                              const MrTree *reassignments);
MrTree *kafka_view_leaders(const MrTree *metadata);
MrTree *kafka_view_quorum(const MrTree *describe_quorum);
MrTree *kafka_view_quotas(const MrTree *describe_client_quotas);
MrTree *kafka_view_writers(const MrTree *describe_acls);
MrTree *kafka_view_producers(const MrTree *describe_client_quotas);
/* These add a DescribeConfigs result to a view: of a broker, of the cluster (id ""), and of
 * loggers. */
void kafka_view_configs(const MrTree *configs, const char *broker, MrTree *view);
void kafka_view_defaults(const MrTree *configs, const char *broker, MrTree *view);
void kafka_view_loggers(const MrTree *configs, const char *broker, MrTree *view);
/* Adds `space` and `offline_dirs` to a view. */
void kafka_view_space(const MrTree *describe_log_dirs, const char *broker, MrTree *view);
void kafka_view_topic_bytes(const MrTree *describe_log_dirs, const char *broker, MrTree *view);
MrTree *kafka_view_log_dirs(const MrTree *describe_log_dirs);
/* Adds voters and observers to a view. */
void kafka_view_members(const MrTree *describe_quorum, MrTree *view);
MrTree *kafka_view_registrations(const MrTree *describe_cluster);
MrTree *kafka_view_controllers(const MrTree *describe_cluster);
MrTree *kafka_view_features(const MrTree *api_versions);
/* These add the parts of KAFKA_ASK_REPLICAS. `metadata` is packed as in layout.h. */
void kafka_view_replicas(const MrTree *metadata, const MrTree *minimums, MrTree *view);
void kafka_view_sizes(const MrTree *describe_log_dirs, const char *broker, MrTree *view);
void kafka_view_reassignments(const MrTree *response, const char *broker, MrTree *view);
void kafka_view_topic_options(const MrTree *result, MrTree *view);
