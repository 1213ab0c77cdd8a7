#include "options.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/retention.h"
#include "plugins/kafka/options/table.h"
#include "sdk/spelling.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"

/* Kafka's default for a segment. */
#define WEEK_MS INT64_C(604800000)
/* {TOPIC: {KEY: VALUE}} in an entry of status.teams. A survey and the shared options have a map of
 * those by namespace. */
#define KEPT "keptOptions"
#define KEPT_TOPICS_MAX 200U
/* In a survey: {NAMESPACE: warning}. */
#define WARNINGS "optionWarnings"

typedef struct Range {
        double min, max;
} Range;

static const Range all = {-INFINITY, INFINITY}, none = {INFINITY, -INFINITY};

/* --- bounds */

/* false is below true. NaN: it has no order. */
static double number_of(const char *text) {
        char *end = NULL;

        if (mr_is_word(text, "true") || mr_is_word(text, "false"))
                return mr_is_word(text, "true");
        const double number = text ? strtod(text, &end) : NAN;
        return isfinite(number) && end != text && !*end ? number : NAN;
}

static bool is_within(Range range, const char *text) {
        return (range.min == all.min && range.max == all.max) ||
               (number_of(text) >= range.min && number_of(text) <= range.max);
}

bool team_needs_default(const char *key) {
        Retention option;

        for (size_t i = 0; default_at(i, NULL, &option); i++)
                if (mr_streq(option.key, key))
                        return true;
        return mr_starts_with(key, "log.retention.") || mr_streq(key, TEAM_PARTITIONS_OPTION) ||
               mr_streq(key, TEAM_FACTOR_OPTION) || mr_streq(key, TEAM_OPEN_OPTION);
}

static double default_of(const TeamOptions *options, const char *key) {
        Retention option;

        for (size_t i = 0; default_at(i, NULL, &option); i++)
                if (mr_streq(option.topic_key, key))
                        return number_of(retention_in(options->arena, &option, &options->brokers)
                                                 ?: option.usual);
        return number_of("false");
}

static Range range_of_all_teams(const TeamOptions *options, const char *key) {
        const Option *option = topic_option_find(key, NULL);
        const TeamBounds bounds = option ? option->team : (TeamBounds){};
        const int64_t retention = options->team->max_retention_ms;
        Range range = {bounds.min ? (double) bounds.min : all.min,
                       bounds.max ? (double) bounds.max : all.max};

        if (bounds.use == TEAM_UNDECIDED || bounds.use == TEAM_NEVER)
                return none;
        if (bounds.use == TEAM_UP_TO_DEFAULT)
                range.max = default_of(options, key);
        if (bounds.use == TEAM_WITHIN_RETENTION && options->team->max_retention)
                range.max = (double) (retention > WEEK_MS ? retention : WEEK_MS);
        return range;
}

/* A rule without a key stands for none. */
static TeamOption rule_of(const Team *team, const char *key) {
        for (size_t i = 0; i < team->n_options; i++)
                if (mr_streq(team->options[i].key, key))
                        return team->options[i];
        return (TeamOption){NULL, NAN, NAN};
}

static Range range_with(const TeamOptions *options, const char *key, TeamOption rule) {
        Range range = range_of_all_teams(options, key);

        if (!rule.key)
                return range;
        if (range.min > range.max || (isnan(rule.min) && isnan(rule.max)))
                range = all;
        return (Range){isnan(rule.min) ? range.min : rule.min,
                       isnan(rule.max) ? range.max : rule.max};
}

/* The narrowest rule that allows the value too. */
static TeamOption widen(const TeamOptions *options, TeamOption rule, MrPair option) {
        const Range range = range_with(options, option.key, rule);
        const double number = number_of(option.value);

        if (is_within(range, option.value))
                return rule;
        if (isnan(number) || mr_is_word(option.value, "true"))
                return (TeamOption){option.key, NAN, NAN};
        return (TeamOption){option.key, number < range.min ? number : rule.min,
                            number > range.max ? number : rule.max};
}

bool team_allows_option(const TeamOptions *options, MrPair option, const char *kept) {
        TeamOption rule = rule_of(options->team, option.key);

        if (!isnan(number_of(kept)))
                rule = widen(options, rule, (MrPair){option.key, kept});
        return mr_streq(option.value, kept) ||
               is_within(range_with(options, option.key, rule), option.value);
}

/* --- words */

static const char *number_text(double number, MrArena *arena) {
        const int64_t whole = number >= (double) INT64_MAX   ? INT64_MAX
                              : number <= (double) INT64_MIN ? -INT64_MAX
                                                             : (int64_t) number;

        return (double) whole == number ? mr_arena_strf(arena, "%" PRId64, whole)
                                        : mr_arena_strf(arena, "%.15g", number);
}

static const char *range_text(Range range, MrArena *arena) {
        const char *min = number_text(range.min, arena), *max = number_text(range.max, arena);

        if (isinf(range.min) || isinf(range.max))
                return mr_arena_strf(arena, "%s or %s", isinf(range.min) ? max : min,
                                     isinf(range.min) ? "less" : "more");
        return range.min == range.max ? min : mr_arena_strf(arena, "between %s and %s", min, max);
}

const char *team_option_limit(const TeamOptions *options, const char *key) {
        const Team *team = options->team;
        const Option *option = topic_option_find(key, NULL);
        const TeamOption rule = rule_of(team, key);
        const Range range = range_with(options, key, rule);
        const TeamUse use = option && isnan(rule.max) ? option->team.use : TEAM_UNDECIDED;

        if (range.min > range.max)
                return mr_arena_strf(options->arena, "the team %s may not set it", team->ns);
        return mr_arena_strf(options->arena, "the team %s may set it only to %s%s", team->ns,
                             option && option->kind == KIND_BOOLEAN && range.max == 0
                                     ? "false"
                                     : range_text(range, options->arena),
                             use == TEAM_UP_TO_DEFAULT ? ", as on the brokers"
                             : use == TEAM_WITHIN_RETENTION && team->max_retention
                                     ? ", or messages stay beyond maxRetention"
                                     : "");
}

static const char *rule_text(TeamOption rule, MrArena *arena) {
        const bool has_min = !isnan(rule.min), has_max = !isnan(rule.max);

        return mr_arena_strf(arena, "%.100s: {%s%s%s%s%s}", rule.key, has_min ? "min: " : "",
                             has_min ? number_text(rule.min, arena) : "",
                             has_min && has_max ? ", " : "", has_max ? "max: " : "",
                             has_max ? number_text(rule.max, arena) : "");
}

const char *team_option_rule(const TeamOptions *options, MrPair option) {
        const TeamOption rule = widen(options, rule_of(options->team, option.key), option);

        return mr_arena_strf(options->arena, "topicOptions: {%s}", rule_text(rule, options->arena));
}

/* The whole field, so that it can replace the present one. */
static const char *rules_text(const TeamOptions *options, const MrTree *topics) {
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_map();
        const char *text = "";

        for (size_t i = 0; i < options->team->n_options; i++)
                mr_tree_set(keys, options->team->options[i].key, NULL);
        for (size_t i = 0; i < mr_tree_size(topics); i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_at(topics, i)); k++)
                        mr_tree_set(keys, mr_tree_key(mr_tree_at(topics, i), k), NULL);
        for (size_t k = 0; k < mr_tree_size(keys); k++) {
                MrPair option = {mr_tree_key(keys, k)};
                TeamOption rule = rule_of(options->team, option.key);
                for (size_t i = 0; i < mr_tree_size(topics); i++)
                        if ((option.value = mr_tree_get_string(mr_tree_at(topics, i), option.key)))
                                rule = widen(options, rule, option);
                text = mr_arena_strf(options->arena, "%s%s%s", text, k > 0 ? ", " : "",
                                     rule_text(rule, options->arena));
        }
        return text;
}

/* --- the record */

static const MrTree *kept_of(const Team *team, const MrListing *listing) {
        return mr_tree_get(mr_tree_get(listing ? listing->options : NULL, KEPT), team->ns);
}

const char *team_kept_option(const Team *team, const MrListing *listing, const char *topic,
                             const char *key) {
        return mr_tree_get_string(mr_tree_get(kept_of(team, listing), topic), key);
}

static void add_excess(const TeamOptions *options, const char *topic, const MrTree *config,
                       MrTree *topics) {
        for (size_t i = 0; i < mr_tree_size(config); i++) {
                const MrPair option = {mr_tree_key(config, i),
                                       mr_tree_string(mr_tree_at(config, i))};
                if (option.value && !topic_is_throttle(option.key) &&
                    !team_allows_option(options, option, NULL))
                        mr_tree_set_string(mr_tree_need_map(topics, topic), option.key,
                                           option.value);
        }
}

/* Adds the topics of the last record that Kafka does not show now. */
static void add_absent(const TeamOptions *options, const MrListing *listing, MrTree *topics) {
        const MrTree *former = kept_of(options->team, listing);

        for (size_t i = 0; i < mr_tree_size(former) && mr_tree_size(topics) < KEPT_TOPICS_MAX;
             i++) {
                const char *name = mr_tree_key(former, i);
                _cleanup_(mr_tree_freep) MrTree *body =
                        mr_json_parse(team_listed(listing, TOPIC_ENTITY, name).json);
                if (!mr_tree_get(body, TOPIC_PARTITIONS) &&
                    team_has(options->team, &options->team->topics, name))
                        add_excess(options, name, mr_tree_at(former, i), topics);
        }
}

void team_survey_options(const TeamOptions *options, const MrListing *listing, MrTree *survey) {
        _cleanup_(mr_tree_freep) MrTree *topics = mr_tree_new_map();
        const Team *team = options->team;
        MrListed one;

        for (TeamCursor at = {}; team_next_topic(team, listing, &at, &one);) {
                _cleanup_(mr_tree_freep) MrTree *body = mr_json_parse(one.json);
                add_excess(options, one.name, mr_tree_get(body, "config"), topics);
        }
        if (mr_tree_size(topics) > 0)
                mr_tree_set_string(
                        mr_tree_need_map(survey, WARNINGS), team->ns,
                        mr_arena_strf(options->arena,
                                      "the team %s has options beyond its rules in %s. They stay, "
                                      "but a new cluster would refuse them; to allow them, give "
                                      "its entry topicOptions: {%s}",
                                      team->ns, mr_names_text(options->arena, topics),
                                      rules_text(options, topics)));
        while (mr_tree_size(topics) > KEPT_TOPICS_MAX)
                mr_tree_remove_at(topics, mr_tree_size(topics) - 1);
        add_absent(options, listing, topics);
        if (mr_tree_size(topics) > 0)
                mr_tree_set(mr_tree_need_map(survey, KEPT), team->ns, TAKE(topics));
}

/* The last record stands until the first survey, and while the rules are unreadable. */
void teams_report_options(const KafkaCluster *cluster, MrTree *shared, MrDesired *out) {
        const MrTree *survey = mr_facts_stored(cluster->facts, MR_SURVEY_FACT),
                     *warnings = mr_tree_get(survey, WARNINGS);
        const bool is_new = mr_tree_get(survey, "usage") && !cluster->spec->teams->fault;
        const MrTree *teams =
                is_new ? mr_tree_get(survey, KEPT)
                       : mr_tree_get(mr_resource_status(cluster->resource), MR_TEAMS_KEY);

        for (size_t i = 0; i < mr_tree_size(teams); i++) {
                const char *ns = mr_tree_key(teams, i);
                const MrTree *kept =
                        is_new ? mr_tree_at(teams, i) : mr_tree_get(mr_tree_at(teams, i), KEPT);
                if (!kept || !team_of(cluster->resource, ns))
                        continue;
                mr_tree_set(mr_tree_need_map(mr_tree_need_map(out->status, MR_TEAMS_KEY), ns), KEPT,
                            mr_tree_copy(kept));
                mr_tree_set(mr_tree_need_map(shared, KEPT), ns, mr_tree_copy(kept));
        }
        for (size_t i = 0; i < mr_tree_size(warnings) && i < TEAM_WARNED_MAX; i++)
                mr_parts_warn(cluster->parts, MR_REASON_BEYOND_RULE, "%s",
                              mr_tree_string(mr_tree_at(warnings, i)));
}
