#pragma once

/* Code reads these texts, because nothing else crosses their boundary. The writer may be an older
 * release, so they are formats and never change. Each comment names the reader. The installed SDK
 * has two more: MR_LOADING_TEXT and MR_SECRET_MASK. A format that only one
 * module uses may stay there, with a comment that it never changes. */

/* A protecting annotation and its value, in the message of a refusal. Another operator's CRD keeps
 * no other field of the status. source/refusal.c */
#define FROZEN_PROTECTION "; %s=%s stays in force until the spec is valid"

/* Begins the stored reason of a request that ends with its annotation. model/request-record.h */
#define FROZEN_ANNOTATION "the annotation "

/* Begins the stored request to start a node empty, if it may lose data. model/records.c */
#define FROZEN_RENEW_LOSING "with --lose-data: "

/* Ends the stored reason of a restart of a whole cluster or pool. model/request-record.h */
#define FROZEN_RESTART_OF_ALL " (rolling restart)"

/* The stored reason of a hold by `millctl recover-quorum`. ctl/verbs/recover/verb.c */
#define FROZEN_RECOVERY_HOLD "millctl recover has not finished"

/* In a platform's `pending`, if only the user can install what is missing. ctl/obstacles.c */
#define FROZEN_INSTALL "run 'millctl install "

/* In the launcher's termination message, before the path, the free bytes and the size.
 * kubernetes/observe/state-down.c */
#define FROZEN_FULL_PATH "the volume of "
#define FROZEN_FULL_FREE " is full: "
#define FROZEN_FULL_SIZE " of "
#define FROZEN_FULL_RESERVE ", and its reserve has "
/* In a pod's launch description, before "VOLUME=BYTES". It is a value of the key "environment",
 * because the launcher of an older pod would fail on a new key. launch/reserve.c */
#define FROZEN_KEEP_RESERVE "keep-reserve:"
/* A node's private file with the JVM options that have a password. java reads it for the argument
 * "@PATH". Each line is one option in double quotes, with a backslash before each quote and
 * backslash. */
#define FROZEN_OPTIONS_FILE "java.options"

/* Begin the output of the launcher's probes. kubernetes/observe/state-down.c */
#define FROZEN_PROBE_PORT "waiting for port "
#define FROZEN_PROBE_LOG "the node has lost its metadata log"
#define FROZEN_PROBE_HUNG "the node hangs"

/* In a loss, before the figures that change by themselves. sdk/loss.h promises it to plugins.
 * engine/events/losses.c */
#define FROZEN_LOSS_FIGURES ";"

/* Begins hostd's message about a failed node. reconcile/order/starts.c */
#define FROZEN_FAILED "it failed"

/* In a node's message, before a command for that node's host. rhel-baremetal/fleet/machines.c */
#define FROZEN_SEE "; see: "
#define FROZEN_SEE_JOURNAL FROZEN_SEE "journalctl -u "

/* The kinds in a list of Kafka's metadata. A migration stores them as keys, and so the names of
 * their entries. kafka/migration/compare.c */
#define FROZEN_LISTED_CLUSTER "the cluster"
#define FROZEN_LISTED_TOPIC "topic"
#define FROZEN_LISTED_CONFIG "the configuration of topic"
#define FROZEN_LISTED_ACL "the ACL of"
#define FROZEN_LISTED_SCRAM "the SCRAM credential of"
#define FROZEN_LISTED_QUOTA "the quota of"
#define FROZEN_LISTED_OPTION "the cluster-wide option"

/* Tokens of approvals are digests over these. kafka/migration/compare.c, secrets/trust-change.c */
#define FROZEN_CHANGED "has changed"
#define FROZEN_MISSING "is missing"
#define FROZEN_DROPS "%s drops"
#define FROZEN_ADDS "%s adds"
