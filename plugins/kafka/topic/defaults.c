/* A topic goes by the defaults that its brokers run, and those follow their spec only with a delay.
 * So a change waits if it would delete messages or refuse writes that the old and the new specs
 * both allow. config/defaults.h has the other direction. */

#include "pass.h"

#include <string.h>

#include "internal/assumed.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "plugins/kafka/config/defaults.h"
#include "plugins/kafka/config/minimum.h"
#include "plugins/kafka/options/table.h"

/* One option of the topic. */
typedef struct Value {
        Retention option;
        const char *now, *next; /* its own, in Kafka and after the change; may be NULL */
        const char *goal;       /* the default by the brokers' spec; NULL: unknown */
        MrStrings running;      /* the defaults that brokers run */
        bool changes, is_in_spec;
} Value;

/* What the change of one option waits for. */
typedef enum Delay { DELAY_NONE, DELAY_COMMIT, DELAY_BROKERS } Delay;

/* Without a record, the brokers are taken to run their spec. */
static MrStrings running_of(const TopicChange *change, const Value *value, MrArena *arena) {
        const MrTree *all = mr_tree_get(mr_facts_view(change->facts, MR_SYSTEM_VIEW), MR_DEFAULTS),
                     *list = mr_tree_get(all, value->option.topic_key);
        MrStrings values = {};

        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (mr_tree_string(mr_tree_at(list, i)))
                        mr_strings_add(arena, &values, mr_tree_string(mr_tree_at(list, i)));
        if (values.n == 0 && (all || value->goal))
                mr_strings_add(arena, &values, all && !list ? value->option.usual : value->goal);
        return values;
}

/* An adopted cluster keeps the options that its spec does not have. */
static Value value_at(const TopicChange *change, Retention option, MrArena *arena) {
        const MrPairs *config = &change->policy->brokers;
        Value value = {option,
                       mr_pairs_get(&change->merge->kafka, option.topic_key),
                       topic_value_after(change->merge, option.topic_key),
                       retention_in(arena, &option, config),
                       .changes = mr_strings_has(&change->merge->sending, option.topic_key),
                       .is_in_spec = retention_is_in(&option, config)};

        value.running = running_of(change, &value, arena);
        if (!value.is_in_spec && ((const KafkaSpec *) change->policy->kafka->spec)->inherited &&
            value.running.n > 0)
                value.goal = value.running.items[0];
        return value;
}

/* Whether `to` deletes or refuses something that `from` allows. */
static bool is_stricter(const Value *value, const char *from, const char *to) {
        return retention_of_topic(value->option.topic_key)
                       ? retention_loses(&value->option, from, to)
                       : effect_of(&topic_option_find(value->option.topic_key, NULL)->effect, from,
                                   to) > EFFECT_NONE;
}

static const char *running_extreme(const Value *value, bool is_strictest) {
        const char *found = NULL;

        for (size_t i = 0; i < value->running.n; i++) {
                const char *other = value->running.items[i];
                if (!found || (is_strictest ? is_stricter(value, found, other)
                                            : is_stricter(value, other, found)))
                        found = other;
        }
        return found;
}

const char *topic_running_default(const TopicChange *change, const char *key, bool is_strictest,
                                  MrArena *arena) {
        Retention option;

        for (size_t i = 0;
             change->policy->kafka && default_at(i, topic_version(change->policy), &option); i++)
                if (mr_streq(option.topic_key, key)) {
                        const Value value = value_at(change, option, arena);
                        return running_extreme(&value, is_strictest);
                }
        return NULL;
}

/* A running default that is neither `now`, nor the goal, nor a number between them. */
static bool runs_outside(const Value *value) {
        int64_t a, b, n;

        for (size_t i = 0; i < value->running.n; i++) {
                const char *other = value->running.items[i];
                if (mr_streq(other, value->goal) || strcasecmp(other, value->now) == 0)
                        continue;
                if (mr_parse_int(value->now, &a) < 0 || mr_parse_int(value->goal, &b) < 0 ||
                    mr_parse_int(other, &n) < 0)
                        return true;
                /* As unsigned numbers, the negative ones for "no limit" are the largest. */
                if (((uint64_t) n < (uint64_t) a) == ((uint64_t) n < (uint64_t) b))
                        return true;
        }
        return false;
}

static bool returns_to_default(const Value *value) {
        return value->changes && !value->next && value->now && value->goal;
}

/* --- options that decide over writes */

/* A default that left the spec may stay until a restart, so only harm waits for that. */
static Delay delay_of_write(const Value *value) {
        const char *strictest = running_extreme(value, true);

        if (!returns_to_default(value) || !runs_outside(value))
                return DELAY_NONE;
        return value->is_in_spec || mr_streq(value->option.key, MINIMUM_OPTION) ||
                               (is_stricter(value, value->now, strictest) &&
                                is_stricter(value, value->goal, strictest))
                       ? DELAY_BROKERS
                       : DELAY_NONE;
}

static bool is_number_below(const char *a, const char *b) {
        int64_t x, y;

        return a && b && mr_parse_int(a, &x) == 0 && mr_parse_int(b, &y) == 0 && x < y;
}

/* A higher minimum must also wait for the topic's new replicas. */
static bool needs_for_write(const TopicMerge *merge, const Value *value) {
        const char *replicas = mr_pairs_get(&merge->kafka, TOPIC_REPLICAS);

        if (value->now || !value->goal)
                return false;
        if (value->next)
                return !mr_streq(value->next, value->goal);
        return mr_streq(value->option.key, MINIMUM_OPTION) &&
               is_number_below(replicas, topic_value_after(merge, TOPIC_REPLICAS)) &&
               is_number_below(replicas, value->goal);
}

/* --- retention. A limit applies only while the cleanup policy has its word. */

static const char *word_of(const Value *limit) {
        return mr_starts_with(limit->option.key, "log.cleaner.") ? "compact" : "delete";
}

/* `own` NULL stands for the default of any broker. */
static bool may_apply(const Value *policy, const char *own, const Value *limit) {
        for (size_t i = 0; !own && i < policy->running.n; i++)
                if (strstr(policy->running.items[i], word_of(limit)))
                        return true;
        return own && strstr(own, word_of(limit));
}

/* Whether this value of an applying limit deletes what the topic keeps now. */
static bool loses_old(const Value *policy, const Value *limit, const char *value) {
        return is_stricter(limit,
                           may_apply(policy, policy->now, limit)
                                   ? limit->now ?: running_extreme(limit, false)
                                   : "-1",
                           value);
}

/* The same for what it keeps by the new specs. */
static bool loses_new(const Value *policy, const Value *limit, const char *value) {
        return is_stricter(limit,
                           may_apply(policy, policy->next ?: policy->goal, limit)
                                   ? limit->next ?: limit->goal
                                   : "-1",
                           value);
}

static bool is_harmful(const Value *policy, const Value *limit, const char *value) {
        return value && loses_old(policy, limit, value) && loses_new(policy, limit, value);
}

static bool is_harmful_at_once(const Value *policy, const Value *limit) {
        return may_apply(policy, policy->next, limit) &&
               is_harmful(policy, limit, limit->next ?: running_extreme(limit, true));
}

/* What the change of the policy waits for, if it makes this limit apply. */
static Delay delay_of_policy(const Value *policy, const Value *limit) {
        if (!policy->changes || may_apply(policy, policy->now, limit))
                return DELAY_NONE;
        if (is_harmful_at_once(policy, limit))
                return DELAY_BROKERS;
        const bool is_by_default =
                !policy->next || (!limit->next && mr_streq(word_of(limit), "delete"));
        return is_by_default && may_apply(policy, policy->next ?: policy->goal, limit) &&
                               loses_old(policy, limit, limit->next ?: limit->goal)
                       ? DELAY_COMMIT
                       : DELAY_NONE;
}

/* `own` is the topic's policy meanwhile. A default that is far too long could fill the disks, so a
 * value that is long enough also stays until the brokers have theirs. */
static Delay delay_of_limit(const Value *policy, const char *own, const Value *limit) {
        if (!limit->changes || !may_apply(policy, policy->now, limit) ||
            !may_apply(policy, own, limit))
                return DELAY_NONE;
        if (is_harmful(policy, limit, limit->next ?: running_extreme(limit, true)))
                return DELAY_BROKERS;
        if (!returns_to_default(limit))
                return DELAY_NONE;
        if (limit->is_in_spec && !policy->changes && runs_outside(limit) &&
            !is_stricter(limit, limit->goal, limit->now))
                return DELAY_BROKERS;
        return is_stricter(limit, limit->now, limit->goal) ? DELAY_COMMIT : DELAY_NONE;
}

/* Whether the topic, as Kafka has it, would lose messages with the brokers' new defaults. */
static bool needs_for_limit(const Value *policy, const Value *limit) {
        return may_apply(policy, policy->now ?: policy->goal, limit) &&
               is_harmful(policy, limit, limit->now ?: limit->goal);
}

/* --- all options */

typedef struct Survey {
        MrStrings held;
        const Value *cause; /* its default must reach the brokers first; may be NULL */
        const Value *needs; /* its default must not change yet; may be NULL */
        MrStrings needed;   /* for MrNotes.unwritten */
        bool is_early;      /* the rest of the commit may still arrive */
} Survey;

static void note_delay(Survey *survey, const Value *held, const Value *cause, Delay delay,
                       MrArena *arena) {
        if (delay == DELAY_NONE || (delay == DELAY_COMMIT && !survey->is_early))
                return;
        if (!mr_strings_has(&survey->held, held->option.topic_key))
                mr_strings_add(arena, &survey->held, held->option.topic_key);
        if (delay == DELAY_BROKERS && !survey->cause)
                survey->cause = cause;
}

static bool is_in_flux(const Value *value) {
        return value->goal &&
               (value->running.n != 1 || !mr_streq(value->running.items[0], value->goal));
}

static void note_need(Survey *survey, const Value *value, const char *subject, MrArena *arena) {
        mr_strings_add(arena, &survey->needed, subject);
        if (is_in_flux(value))
                survey->needs = value;
}

static void survey_retention(Survey *survey, const Value *values, size_t n, MrArena *arena) {
        const Value *policy = values;

        while (policy->option.unit != RETENTION_POLICY)
                policy++;
        for (const Value *limit = values; limit < values + n; limit++)
                if (limit != policy)
                        note_delay(survey, policy,
                                   !policy->next && is_in_flux(policy) ? policy : limit,
                                   delay_of_policy(policy, limit), arena);
        const char *own = survey->held.n > 0 ? policy->now : policy->next;
        for (const Value *limit = values; limit < values + n; limit++) {
                if (limit == policy)
                        continue;
                const Value *cause = !limit->next && is_in_flux(limit) ? limit : policy;
                note_delay(survey, limit, cause, delay_of_limit(policy, own, limit), arena);
                if (needs_for_limit(policy, limit))
                        note_need(survey, !limit->now && is_in_flux(limit) ? limit : policy,
                                  DEFAULTS_RETENTION, arena);
        }
}

static Survey survey_of(const TopicChange *change, MrArena *arena) {
        const MrArrival arrival = mr_arrival(change->facts);
        Survey survey = {.is_early = arrival.seconds > 0 || arrival.is_cluster_refused ||
                                     mr_assumed(change->facts)};
        size_t n = 0, n_retention = 0;
        Retention option;

        if (!change->policy->kafka || change->merge->sending.n == 0)
                return survey;
        const KafkaVersion *version = topic_version(change->policy);
        for (; default_at(n, version, &option); n++)
                n_retention += !!retention_at(n);
        Value *values = mr_arena_new_array(arena, Value, n);
        for (size_t i = 0; default_at(i, version, &option); i++)
                values[i] = value_at(change, option, arena);
        survey_retention(&survey, values, n_retention, arena);
        for (const Value *value = values + n_retention; value < values + n; value++) {
                note_delay(&survey, value, value, delay_of_write(value), arena);
                if (needs_for_write(change->merge, value))
                        note_need(&survey, value, value->option.topic_key, arena);
        }
        return survey;
}

static const char *harm_of(const Value *value) {
        return retention_of_topic(value->option.topic_key)
                       ? "messages that both keep may be deleted"
                       : "the topic gets a value that neither has";
}

void topic_need_defaults(const Topic *topic, const TopicChange *change) {
        const Survey survey = survey_of(change, topic->arena);

        mr_parts_notes(topic->out->parts)->unwritten = survey.needed;
        if (survey.needs)
                mr_arrives_first(topic->out->parts, topic->facts, topic->resource,
                                 topic->policy.kafka, harm_of(survey.needs));
        if (survey.cause)
                mr_arrives_first(topic->out->parts, topic->facts, topic->policy.kafka,
                                 topic->resource, harm_of(survey.cause));
}

static const char *wait_text(const Topic *topic, const Survey *survey) {
        const Value *cause = survey->cause;

        if (cause)
                return mr_arena_strf(topic->arena,
                                     "the topic keeps its %s until all brokers run with their new "
                                     "default %s=%s, which may need their restart; see the status "
                                     "of the Kafka %s",
                                     survey->held.items[0], cause->option.topic_key,
                                     cause->goal ?: "(from a provider)", topic->policy.cluster);
        if (mr_arrival(topic->facts).is_cluster_refused)
                return "a retention that shortens through a default waits while the spec of its "
                       "Kafka is refused";
        return DEFAULTS_EARLY_TEXT;
}

const char *topic_await_defaults(const Topic *topic, const TopicChange *change) {
        const Survey survey = survey_of(change, topic->arena);
        TopicMerge *merge = change->merge;
        MrStrings others = {};

        if (survey.held.n == 0)
                return NULL;
        const char *waits = wait_text(topic, &survey);
        if (mr_assumed(topic->facts)) {
                mr_remark(topic->facts, MR_LATER, "%s", waits);
                return NULL;
        }
        if (!survey.cause) {
                topic->out->recheck_sec = mr_arrival(topic->facts).seconds ?: MR_ARRIVAL_SEC;
                merge->taking = (MrStrings){};
        }
        for (size_t i = 0; i < merge->sending.n; i++) {
                const char *field = merge->sending.items[i],
                           *now = mr_pairs_get(&merge->kafka, field);
                if (!mr_strings_has(&survey.held, field))
                        mr_strings_add(topic->arena, &others, field);
                /* The first sync was confirmed, so the next pass must not ask again. */
                else if (now && !topic_has_base(topic))
                        mr_pairs_set(topic->arena, &merge->agreed, field, now);
        }
        /* A write that waits would also stop the move of its replicas. */
        if (others.n + merge->kept.n == 0 && !mr_tree_get(topic->old, "replicasChange"))
                return waits;
        merge->sending = others;
        mr_wait(topic->out->parts, (MrWait){MR_GATE_SPEC, NULL, DEFAULTS_REASON, waits});
        return NULL;
}
