#pragma once

/* KafkaTopic. */

#include "internal/sharing.h"
#include "plugins/common/version.h"
#include "plugins/kafka/policy/policy.h"

/* Where a schema registry keeps its state by default. */
#define SCHEMAS_TOPIC "_schemas"

typedef struct TopicSpec {
        const char *name;
        MrUnread unread; /* topic_fields() reads the rest from the document */
} TopicSpec;

/* spec.c */
extern const MrKind topic_kind;
int topic_admit(const MrResource *resource, MrError *err);

/* topic.c */
void topic_owns(const MrResource *resource, MrOwned *ret);
int topic_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err);
const char *topic_name_in_spec(const MrResource *resource);

/* check.c: warns about what Kafka would refuse. `found` is the topic in Kafka, or NULL. */
void topic_check(const MrResource *resource, const KafkaPolicy *policy, const MrFacts *facts,
                 const MrTree *found, MrParts *parts);
/* Warns about the options of a spec that are never altered. */
void topic_warn_of_options(const MrTree *spec, const KafkaPolicy *policy, MrParts *parts);
/* The release of the cluster. NULL: unknown. */
const KafkaVersion *topic_version(const KafkaPolicy *policy);
/* Whether Kafka 4 removed this option, and the cluster has that release. */
bool topic_option_is_removed(const KafkaPolicy *policy, const char *option);

/* replicas.c */
typedef struct ReplicasChange {
        const MrResource *resource;
        const MrFacts *facts;
        const KafkaPolicy *policy;
        const char *name;
        const MrTree *old, *found; /* the last status and the entity; either may be NULL */
        const MrStrings *sending;  /* as in TopicMerge */
        MrTree *wanted;            /* the entity with those changes */
        MrDesired *out;
} ReplicasChange;

/* Adapts `wanted`, and sets status.replicasChange. Returns what the write waits for, or NULL. */
const char *topic_change_replicas(const ReplicasChange *change);
bool topic_is_in_procedure(const MrTree *status);

/* import.c */
MrStrayFate topic_stray(const MrStray *stray, const KafkaPolicy *policy, MrTree *resource);

/* merge.c. The fields of a topic are its partitions, its replicas and each key of its
 * config, as text. A spec and the body of an entity have the same shape. */
MrPairs topic_fields(const MrTree *topic, MrArena *arena);
/* `value` NULL removes a key of the config. */
void topic_set_field(MrTree *topic, const char *field, const char *value);
/* The same for a spec, where an option keeps the type that its author gave it. */
void topic_take_field(MrTree *spec, const char *field, const char *value);
/* Whether it is the partitions or the replicas. */
bool topic_is_count(const char *field);

typedef struct TopicMerge {
        MrPairs spec, kafka;
        bool is_two_way;
        bool is_imported; /* the spec was made from Kafka, and has not been merged yet */
        bool is_resizing; /* its replicas are changing, so their number is no change by a user */
        bool is_under_review; /* see internal/tenants.h */
        /* Results: */
        MrPairs target;            /* new values of the fields that change */
        MrPairs kept;              /* defaults that become the topic's own, outside the record */
        MrPairs agreed;            /* the base of the next merge */
        MrStrings sending, taking; /* fields that change in Kafka, and in the resource */
        MrStrings conflicts;       /* fields that both sides changed to different values */
        MrStrings drifted;         /* fields whose value in Kafka did not come from the spec */
        MrPairs taken; /* options that the spec has from Kafka; "" if it has unset one */
        bool shrinks;  /* the spec asks for fewer partitions than there are */
} TopicMerge;

/* `last` is what topic_merge_record() wrote after the last merge; NULL: this is the first. */
void topic_merge(TopicMerge *merge, const MrTree *last, MrArena *arena);
void topic_merge_record(const TopicMerge *merge, MrTree *record);
/* Kafka's value once the changes are sent, or NULL. */
const char *topic_value_after(const TopicMerge *merge, const char *field);

/* A value for people. */
const char *topic_shown(const MrPairs *fields, const char *field);
/* "FIELD: FROM → TO, …". Tokens of approvals are digests over it, so it never changes. */
const char *topic_words(const MrStrings *fields, const MrPairs *from, const MrPairs *to,
                        MrArena *arena);

/* The merge of one topic. */
typedef struct TopicChange {
        const KafkaPolicy *policy;
        const char *name;
        TopicMerge *merge;
        const MrFacts *facts;
        bool is_recalled; /* its side of Kafka has only what the status recorded */
} TopicChange;

/* loss.c: states what the changes lose; see sdk/loss.h. Returns the fields that can lose data. */
MrStrings topic_state_losses(const TopicChange *change, MrParts *parts);
/* The default that Kafka applies to the topic, if it keeps more than that of the brokers' spec. */
const char *topic_longer_default(const TopicChange *change, const char *key, MrArena *arena);
/* Whether any release accepts the value. Kafka keeps what an earlier one has accepted. */
bool topic_value_is_ever_valid(const char *key, const char *value);
bool topic_is_compacted(const TopicChange *change, MrArena *arena);
/* The value of a known option among the fields, or by the brokers' spec. NULL: it is unknown. */
const char *topic_value_in(MrArena *arena, const KafkaPolicy *policy, const MrPairs *fields,
                           const char *key);

/* defaults.c: the loosest or strictest default of an option that any broker runs, or NULL. */
const char *topic_running_default(const TopicChange *change, const char *key, bool is_strictest,
                                  MrArena *arena);

/* drift.c: takes out of `sending` what would lose messages over a value that was never recorded.
 * That waits for an approval. `found` is the topic in Kafka. */
void topic_guard_drift(const TopicChange *change, const MrStrings *losing, const MrTree *found,
                       MrDesired *out);
/* The options in which Kafka differs from the record `last`, in words, or NULL. `merge` has the
 * agreed values in place of a spec. */
const char *topic_drift(TopicMerge merge, const MrTree *last, MrArena *arena);

/* team.c: the rules of a team. See `limit` in MrSharingOps. */
void topic_limit(const Team *team, const MrResource *resource, MrOwnership *ownership);
/* The whole pass over a resource whose topic is not the team's: it changes nothing.
 * `is_in_force`: Kafka has the topic that the resource has managed, as the spec wants it. */
void topic_leave_foreign(const Team *team, const MrResource *resource, const char *name,
                         bool is_in_force, MrDesired *out);
/* Refuses the changes, or reserves their partitions. */
bool topic_fits_budget(const TopicChange *change, const MrResource *resource, MrDesired *out);

/* state.c: takes out of the merge what would break the state of Kafka or Connect, and warns. */
void topic_guard_state(const TopicChange *change, MrParts *parts);
/* Gives such a topic that does not exist yet the fields that Kafka or Connect needs. */
void topic_shape_state(const TopicChange *change, MrParts *parts);
/* Whether the topic surely holds state that needs compaction. */
bool topic_needs_compaction(const TopicChange *change, MrArena *arena);
