/* Topics in which Kafka, Connect, a connector or a schema registry keeps its state. All depend on
 * the number of partitions, and rebuild the state from the whole log. A change that breaks this is
 * left out, and the rest of the spec applies. */

#include "topic.h"

#include <string.h>

#include "internal/kafka-rules.h"
#include "internal/tenants.h"
#include "plugins/common/effect.h"
#include "plugins/common/history.h"
#include "plugins/common/mirrored.h"
#include "sdk/strays.h"

#define REASON "InternalTopic"
#define REMOTE_RETENTION "rlmm.config.remote.log.metadata.topic.retention.ms"
#define USUAL_PARTITIONS "50"

static const Effect more_partitions = {EFFECT_BREAKS, WHEN_HIGHER,
                                       "another number of partitions loses that state"};
static const Effect other_policy = {EFFECT_BREAKS, WHEN_CHANGED,
                                    "another cleanup policy destroys that state"};
static const Effect less_retention = {EFFECT_BREAKS, WHEN_LOWER,
                                      "a shorter retention deletes that state"};

static void refuse(const char *keeper, const char *field, const char *kept, const Effect *effect,
                   MrParts *parts) {
        mr_parts_warn(parts, REASON,
                      "spec.%s is not applied: %s keeps its state in this topic, and %s; set it to "
                      "%s, or remove it",
                      mr_streq(field, TOPIC_PARTITIONS)
                              ? field
                              : mr_arena_strf(mr_parts_arena(parts), "config[\"%s\"]", field),
                      keeper, effect->what, kept);
}

static void impose(const char *keeper, MrPairs *spec, const char *field, const char *value,
                   const Effect *effect, MrParts *parts) {
        if (!mr_streq(mr_pairs_get(spec, field) ?: value, value))
                refuse(keeper, field, value, effect, parts);
        mr_pairs_set(mr_parts_arena(parts), spec, field, value);
}

/* A topic whose shape is known, and who keeps its state there. */
typedef struct Kept {
        const OwnTopic *own; /* NULL: it is no such topic */
        const char *keeper;
} Kept;

/* A connector of another namespace must name this Kafka, or anyone could make a topic keep its
 * messages for ever. */
static const MrResource *history_keeper(const TopicChange *change) {
        const MrResource *kafka = change->policy->kafka, *connector;

        for (size_t i = 0;
             kafka && (connector = mr_facts_next_resource(change->facts, "KafkaConnector", &i));) {
                if (connector->is_deleted || !mr_streq(history_topic(connector), change->name))
                        continue;
                const MrResource *named =
                        mirrored_kafka(change->facts, connector->ns,
                                       history_option(connector, "bootstrap.servers"));
                if (mr_streq(connector->ns, kafka->ns)
                            ? !named || (mr_streq(named->name, kafka->name) &&
                                         mr_streq(named->ns, kafka->ns))
                            : named && mr_streq(named->name, kafka->name) &&
                                      mr_streq(named->ns, kafka->ns) &&
                                      mr_facts_remembered(change->facts, MR_STATE_USER_FACT))
                        return connector;
        }
        return NULL;
}

static Kept kept_of(const TopicChange *change, MrArena *arena) {
        static const OwnTopic schemas = {SCHEMAS_TOPIC, .policy = "compact"},
                              history = {"", .policy = "delete"};

        if (own_topic_find(change->name))
                return (Kept){own_topic_find(change->name), "Kafka"};
        if (mr_streq(change->name, SCHEMAS_TOPIC))
                return (Kept){&schemas, "a schema registry"};
        const MrResource *connector = history_keeper(change);
        return connector ? (Kept){&history, mr_arena_strf(arena, "KafkaConnector/%s/%s",
                                                          connector->ns, connector->name)}
                         : (Kept){};
}

/* Running brokers already count with the partitions of their option. */
static void shape_own(const KafkaPolicy *policy, Kept kept, MrPairs *spec, MrParts *parts) {
        const OwnTopic *own = kept.own;
        int64_t n;
        const char *partitions =
                !own->partitions_option ? "1"
                : policy->kafka
                        ? mr_pairs_get(&policy->brokers, own->partitions_option) ?: USUAL_PARTITIONS
                        : "";
        if (mr_parse_int(partitions, &n) < 0)
                partitions = mr_pairs_get(spec, TOPIC_PARTITIONS) ?: USUAL_PARTITIONS;
        impose(kept.keeper, spec, TOPIC_PARTITIONS, partitions, &more_partitions, parts);
        impose(kept.keeper, spec, TOPIC_POLICY, own->policy, &other_policy, parts);
        if (!mr_streq(own->policy, "delete"))
                return;
        impose(kept.keeper, spec, "retention.ms", "-1", &less_retention, parts);
        impose(kept.keeper, spec, "retention.bytes", "-1", &less_retention, parts);
}

static const char *user_of(const TopicChange *change) {
        const char *user = mr_facts_remembered(change->facts, MR_STATE_USER_FACT);

        /* Unlike the topics of workers, a history is not compacted. */
        return mr_starts_with(user ?: "", "KafkaConnector/") ? NULL : user;
}

/* The spec of the topic's user, if that is a KafkaConnect beside this Kafka that names its
 * bootstrap service. Any other address may lead to another Kafka. */
static const MrTree *sure_user_of(const TopicChange *change, MrArena *arena) {
        const MrResource *kafka = change->policy->kafka;
        const char *user = user_of(change);

        if (!user || !kafka ||
            !mr_starts_with(user, mr_arena_strf(arena, "KafkaConnect/%s/", kafka->ns)))
                return NULL;
        const MrResource *connect =
                mr_facts_resource(change->facts, "KafkaConnect", strrchr(user, '/') + 1);
        const MrTree *spec = connect && mr_streq(connect->ns, kafka->ns)
                                     ? mr_tree_get(connect->tree, "spec")
                                     : NULL;
        const char *servers = mr_tree_get_string(spec, "bootstrapServers") ?: "";
        const char *service = mr_arena_strf(arena, "%s-kafka-bootstrap", kafka->name);
        if (!mr_starts_with(servers, service))
                return NULL;
        servers += strlen(service);
        if (*servers == '.' && mr_starts_with(servers + 1, kafka->ns))
                servers += 1 + strlen(kafka->ns);
        return mr_matches(servers, "(\\.svc(\\.cluster\\.local)?)?:[0-9]+") ? spec : NULL;
}

bool topic_needs_compaction(const TopicChange *change, MrArena *arena) {
        const OwnTopic *own = kept_of(change, arena).own;

        return own ? mr_streq(own->policy, "compact") : sure_user_of(change, arena) != NULL;
}

/* A possible namesake can end the warning by naming its policy. */
static void warn_of_user(const TopicChange *change, const char *policy, MrParts *parts) {
        if (user_of(change) && !mr_streq(policy, "compact") &&
            (!policy || sure_user_of(change, mr_parts_arena(parts))))
                mr_parts_warn(parts, REASON,
                              "%s keeps its state in a topic of this name, and starts only if that "
                              "is compacted; if this is the topic, set cleanup.policy: compact in "
                              "spec.config",
                              user_of(change));
}

void topic_shape_state(const TopicChange *change, MrParts *parts) {
        const Kept kept = kept_of(change, mr_parts_arena(parts));
        const MrTree *connect = sure_user_of(change, mr_parts_arena(parts));
        MrPairs *spec = &change->merge->spec;

        if (kept.own)
                return shape_own(change->policy, kept, spec, parts);
        if (!connect)
                return warn_of_user(change, mr_pairs_get(spec, TOPIC_POLICY), parts);
        const char *configs = mr_tree_get_string(connect, "configStorageTopic")
                                      ?: mr_tree_get_string(mr_tree_get(connect, "config"),
                                                            "config.storage.topic");
        impose(user_of(change), spec, TOPIC_POLICY, "compact", &other_policy, parts);
        if (mr_streq(configs ?: "connect-cluster-configs", change->name))
                impose(user_of(change), spec, TOPIC_PARTITIONS, "1", &more_partitions, parts);
}

/* Connect works only with compacted topics, so any other of that name has none of its state. */
static const char *keeper_of(const TopicChange *change, MrArena *arena) {
        return kept_of(change, arena).keeper
                       ?: user_of(change) && topic_is_compacted(change, arena) ? user_of(change)
                                                                               : NULL;
}

static bool expires(const TopicChange *change, const OwnTopic *own) {
        return !mr_streq(change->is_recalled ? own->policy
                                             : mr_pairs_get(&change->merge->kafka, TOPIC_POLICY),
                         "compact") ||
               mr_streq(own->policy, "delete");
}

static bool stays(const TopicChange *change, const char *keeper, const char *field,
                  MrParts *parts) {
        const OwnTopic *own = kept_of(change, mr_parts_arena(parts)).own;
        const TopicMerge *merge = change->merge;
        const char *to = mr_pairs_get(&merge->target, field),
                   *kept = mr_pairs_get(&merge->kafka, field);
        const Effect *effect = &more_partitions;

        /* The topic's creator has set options that a spec need not repeat. */
        if (!to)
                return !mr_pairs_get(&merge->agreed, field) || mr_streq(field, TOPIC_POLICY) ||
                       mr_starts_with(field, "retention.");
        if (mr_streq(field, TOPIC_POLICY)) {
                effect = &other_policy;
                kept = own ? own->policy : "compact";
        } else if (own && expires(change, own) && mr_starts_with(field, "retention.")) {
                effect = &less_retention;
                kept = kept ?: "-1";
        } else if (!mr_streq(field, TOPIC_PARTITIONS)) {
                return false;
        }
        if (effect_of(effect, kept, to) != EFFECT_BREAKS)
                return false;
        refuse(keeper, field, kept, effect, parts);
        return true;
}

/* The option that one of Kafka's topics needs so that its state does not expire, if any. */
static MrPair cure_of(const TopicChange *change, const OwnTopic *own, MrArena *arena) {
        const MrPairs *brokers = change->policy->kafka ? &change->policy->brokers : &(MrPairs){};
        const char *policy = topic_value_after(change->merge, TOPIC_POLICY);
        const char *msec = topic_value_after(change->merge, "retention.ms") ?: "";
        const char *bytes = topic_value_after(change->merge, "retention.bytes")
                                    ?: mr_pairs_get(brokers, "log.retention.bytes");

        if (mr_streq(own->policy, "compact")) {
                bool is_sound =
                        policy ? mr_streq(policy, "compact") : topic_is_compacted(change, arena);
                return (MrPair){is_sound ? NULL : TOPIC_POLICY, "compact"};
        }
        if (policy && strstr(policy, "compact") && !own->partitions_option)
                return (MrPair){TOPIC_POLICY, "delete"};
        if (*msec != '-' && !(mr_streq(own->name, OWN_TOPIC_REMOTE) &&
                              mr_streq(msec, mr_pairs_get(brokers, REMOTE_RETENTION))))
                return (MrPair){"retention.ms", "-1"};
        return (MrPair){bytes && *bytes != '-' ? "retention.bytes" : NULL, "-1"};
}

static void warn_of_damage(const TopicChange *change, MrParts *parts) {
        const Kept kept = kept_of(change, mr_parts_arena(parts));
        const OwnTopic *own = kept.own;

        if (!own)
                return warn_of_user(change, topic_value_after(change->merge, TOPIC_POLICY), parts);
        MrPair cure = cure_of(change, own, mr_parts_arena(parts));
        if (cure.key)
                mr_parts_warn(
                        parts, REASON,
                        "the cleanup of %s deletes the state of %s; set %s: %s in spec.config",
                        change->name, kept.keeper, cure.key, cure.value);
}

static void leave_out(const TopicChange *change, const char *keeper, MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);
        TopicMerge *merge = change->merge;
        MrStrings sending = {};
        MrPairs target = {};

        if (merge->shrinks)
                refuse(keeper, TOPIC_PARTITIONS, mr_pairs_get(&merge->kafka, TOPIC_PARTITIONS),
                       &more_partitions, parts);
        merge->shrinks = false;
        for (size_t i = 0; i < merge->sending.n; i++)
                if (!stays(change, keeper, merge->sending.items[i], parts))
                        mr_strings_add(arena, &sending, merge->sending.items[i]);
        for (size_t i = 0; i < merge->target.n; i++) {
                MrPair pair = merge->target.items[i];
                if (mr_strings_has(&sending, pair.key) || mr_strings_has(&merge->taking, pair.key))
                        mr_pairs_set(arena, &target, pair.key, pair.value);
        }
        merge->sending = sending;
        merge->target = target;
}

void topic_guard_state(const TopicChange *change, MrParts *parts) {
        const char *keeper = keeper_of(change, mr_parts_arena(parts));

        if (keeper)
                leave_out(change, keeper, parts);
        if (!change->is_recalled)
                warn_of_damage(change, parts);
}
