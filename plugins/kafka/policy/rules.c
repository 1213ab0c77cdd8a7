/* Decodes the annotation millrace.io/teams. */

#include "team.h"

#include <string.h>

#include "internal/kafka-rules.h"
#include "plugins/kafka/cluster/relocation.h"
#include "quantity.h"

#define WORD_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789-._"
#define NAMES_MAX 1000
#define RETENTION_MAX_SEC (36500 * MR_DAY_SEC)
/* Without the separator, "shop" would cover "shopping". Kafka's own topics begin with '_'. */
#define PREFIXES                                                                                   \
        .max = NAMES_MAX, .pattern = "^[A-Za-z0-9][A-Za-z0-9._-]*[._-]$",                          \
        .form = "a name that ends with '.', '-' or '_', such as \"shop.\""
#define TOPICS .max = NAMES_MAX, .pattern = "^[A-Za-z0-9._-]+$", .form = "the name of one topic"
#define NAMES .max = NAMES_MAX, .pattern = "^[^*]+$", .form = "one name, without '*'"
#define QUOTA(name, i) MR_NUMBER(name, TeamQuotas, ceilings[i], .doc = "As in a KafkaUser.")

static const MrField quota_fields[] = {
        QUOTA("producerByteRate", 0),
        QUOTA("consumerByteRate", 1),
        QUOTA("requestPercentage", 2),
        QUOTA("controllerMutationRate", 3),
        {},
};

static int quota_rule(const void *object, MrError *err) {
        for (size_t i = 0; i < TEAM_QUOTAS; i++) {
                const double value = ((const TeamQuotas *) object)->ceilings[i];
                const bool is_whole = mr_ends_with(quota_fields[i].name, "ByteRate");
                if (value <= 0 || value > INT32_MAX ||
                    (is_whole && value > 0 && value != (int32_t) value))
                        return mr_fail(err, MR_INVALID, quota_fields[i].name,
                                       "must be a %snumber above 0 and at most %d; remove it for "
                                       "no limit",
                                       is_whole ? "whole " : "", INT32_MAX);
        }
        return 0;
}

static const MrField bound_fields[] = {
        MR_NUMBER("min", TeamOption, min, .doc = "The lowest value."),
        MR_NUMBER("max", TeamOption, max, .doc = "The highest value."),
        {},
};

static const MrField team_fields[] = {
        MR_STRINGS("prefixes", Team, prefixes, PREFIXES,
                   .doc = "The team's topics, groups, transactional ids and users begin so."),
        MR_STRINGS("topics", Team, topics, TOPICS, .doc = "Its further topics."),
        MR_STRINGS("users", Team, users, NAMES, .doc = "Its further users."),
        MR_STRINGS("groups", Team, groups, NAMES, .doc = "Its further groups."),
        MR_STRINGS("transactionalIds", Team, transactional_ids, NAMES,
                   .doc = "Its further transactional ids."),
        MR_STRINGS("reads", Team, reads, TOPICS, .doc = "Other topics that it may read."),
        MR_STRINGS("streams", Team, streams, PREFIXES,
                   .doc = "Prefixes under which its clients may create and delete topics."),
        MR_INT("maxPartitions", Team, max_partitions, .min = 0, .max = INT32_MAX,
               .doc = "The sum over all its topics."),
        MR_INT("maxUsers", Team, max_users, .min = 0, .max = INT32_MAX,
               .doc = "The number of its users."),
        MR_INT("minReplicas", Team, min_replicas, .min = 1, .max = INT16_MAX,
               .doc = "The fewest replicas of a topic."),
        MR_INT("maxReplicas", Team, max_replicas, .min = 1, .max = INT16_MAX,
               .doc = "The most replicas of a topic."),
        MR_TREE("topicOptions", Team, written_options, .flags = MR_ONLY_MAP,
                .doc = "Further options that its topics may set, and other bounds."),
        MR_BOOL("groupOptions", Team, sets_group_options, .fallback = "false",
                .doc = "Whether its users may set the options of its groups."),
        MR_STRING("maxRetention", Team, max_retention, .pattern = "^([0-9]{1,6}[smhd])+$",
                  .form = "a time such as 12h or 30d", .doc = "The longest retention.ms."),
        MR_OBJECT("quotas", Team, quotas, TeamQuotas, quota_fields, .rule = quota_rule,
                  .doc = "The default and the ceiling for each of its users."),
        {},
};

static const Team team_unreadable = {
        .frozen = "the Kafka's rules for teams are unreadable, so changes wait; ask its owner to "
                  "correct the annotation " TEAMS_ANNOTATION};
const Team team_removed = {.frozen = "its Kafka no longer accepts this namespace"};

static int check_names(const Team *team, MrError *err) {
        for (size_t i = 0; i < team->streams.n; i++)
                if (!team_has(team, NULL, team->streams.items[i]))
                        return mr_fail(err, MR_INVALID, "streams",
                                       "%s is outside the team's prefixes; add it to those too",
                                       team->streams.items[i]);
        for (size_t i = 0; i < team->topics.n; i++)
                if (own_topic_find(team->topics.items[i]))
                        return mr_fail(err, MR_INVALID, "topics",
                                       "%s has the state of all teams; remove it",
                                       team->topics.items[i]);
        return 0;
}

static int decode_option(const MrTree *bounds, MrArena *arena, TeamOption *option, MrError *err) {
        if (mr_tree_type(bounds) != MR_TREE_MAP)
                return mr_fail(err, MR_INVALID, NULL,
                               "must be bounds such as {min: 1, max: 9}, or {}");
        int r = mr_decode_strict(bound_fields, bounds, arena, option, err);
        if (r >= 0 && option->min > option->max)
                return mr_fail(err, MR_INVALID, "min", "is above max; lower it");
        return r;
}

/* A name may be unknown, because a newer Kafka has more options. */
static int decode_options(Team *team, MrArena *arena, MrError *err) {
        const MrTree *written = TAKE(team->written_options);

        team->n_options = mr_tree_size(written);
        team->options = mr_arena_new_array(arena, TeamOption, team->n_options);
        for (size_t i = 0; i < team->n_options; i++) {
                TeamOption *option = &team->options[i];
                int r = decode_option(mr_tree_at(written, i), arena, option, err);
                option->key = mr_arena_strdup(arena, mr_tree_key(written, i));
                if (r < 0)
                        return mr_error_within(err, r, "topicOptions[\"%.63s\"]", option->key);
        }
        return 0;
}

static int decode_team(const MrResource *kafka, const MrTree *tree, MrArena *arena, Team *team,
                       MrError *err) {
        int64_t sec;

        if (mr_streq(team->ns, kafka->ns))
                return mr_fail(err, MR_INVALID, NULL,
                               "this is the cluster's own namespace, whose Secrets have the key of "
                               "its CA; give the team another one");
        if (!mr_is_object_name(team->ns))
                return mr_fail(err, MR_INVALID, NULL,
                               "is not a namespace; write one entry for each, without patterns");
        int r = mr_decode_strict(team_fields, tree, arena, team, err);
        if (r < 0)
                return r;
        team->text = team_entry_text(tree, arena);
        team->max_retention_ms = TEAM_FOREVER;
        if (team->max_retention) {
                if (mr_parse_duration(team->max_retention, MR_DAY_SEC, &sec) < 0 ||
                    sec > RETENTION_MAX_SEC)
                        return mr_fail(err, MR_INVALID, "maxRetention",
                                       "is too long; remove it for no limit");
                team->max_retention_ms = sec * 1000;
        }
        if (team->max_replicas != MR_INT_UNSET && team->min_replicas > team->max_replicas)
                return mr_fail(err, MR_INVALID, "minReplicas", "is above maxReplicas; lower it");
        return decode_options(team, arena, err) ?: check_names(team, err);
}

static int decode_all(const MrResource *kafka, const char *text, MrArena *arena, Teams *teams,
                      MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        int r = mr_yaml_read(text, strlen(text), NULL, &documents, NULL, err);
        if (r < 0)
                return r;
        const MrTree *all = mr_tree_at(documents, 0);
        /* An empty text may come from a template's slip, and must not lift the limits. */
        if (mr_tree_size(documents) != 1 || mr_tree_type(all) != MR_TREE_MAP)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "must be one map of namespaces; write \"shop: {prefixes: [shop.]}\"");
        teams->items = mr_arena_new_array(arena, Team, mr_tree_size(all));
        for (size_t i = 0; i < mr_tree_size(all); i++) {
                Team team = {.ns = mr_arena_strdup(arena, mr_tree_key(all, i))};
                MrError one = {};
                int r_one = decode_team(kafka, mr_tree_at(all, i), arena, &team, &one);
                if (r_one < 0)
                        r = mr_error_within(&one, r_one, "%.63s", team.ns);
                else
                        teams->items[teams->n++] = team;
                mr_error_add(err, &one);
        }
        r = teams_separate(teams, arena, err) ?: r;
        if (r < 0)
                mr_error_place(err, all);
        return r;
}

void teams_decode(const MrResource *resource, void *spec, MrArena *arena, MrTree *warnings) {
        const char *text = mr_pairs_get(&resource->annotations, TEAMS_ANNOTATION);
        _cleanup_error_ MrError err = {};
        _cleanup_buf_ MrBuf fault = {};

        if (resource->kind != &kafka_kind || !text)
                return;
        Teams *teams = ((KafkaSpec *) spec)->teams = mr_arena_new_array(arena, Teams, 1);
        if (decode_all(resource, text, arena, teams, &err) >= 0)
                return;
        for (const MrError *one = &err; one; one = one->next)
                mr_buf_printf(&fault, "%s its line %u, %s%s%s%s ", one == &err ? "in" : "In",
                              one->line ?: 1, one->path ?: "", one->path ? ": " : "", one->message,
                              mr_ends_with(one->message, "?") ? "" : ".");
        mr_buf_puts(&fault, "Meanwhile, other namespaces get no new topics, users or rights");
        *teams = (Teams){.fault = mr_arena_strdup(arena, mr_buf_text(&fault))};

        const MrTree *place = mr_tree_find(resource->tree, TEAMS_PATH, true);
        MrTree *warning = mr_tree_append(warnings, mr_tree_new_map());
        mr_tree_set_string(warning, "reason", "InvalidTeamRules");
        mr_tree_set_string(warning, "path", TEAMS_PATH);
        mr_tree_set_string(warning, "message", teams->fault);
        mr_tree_set_int(warning, "line", mr_tree_line(place));
        mr_tree_set_int(warning, "column", mr_tree_column(place));
}

const Teams *teams_of(const MrResource *kafka) {
        return kafka ? ((const KafkaSpec *) kafka->spec)->teams : NULL;
}

const Team *team_of(const MrResource *kafka, const char *ns) {
        const Teams *teams = teams_of(kafka);

        if (!teams || mr_streq(kafka->ns, ns))
                return NULL;
        if (teams->fault)
                return &team_unreadable;
        size_t at = mr_sorted_place(teams->items, teams->n, sizeof(Team), offsetof(Team, ns), ns);
        return at < teams->n && mr_streq(teams->items[at].ns, ns) ? &teams->items[at] : NULL;
}

/* Unreadable rules accept each namespace that they mention. It gains nothing by that, but can still
 * renew and remove its users. */
bool teams_accept(const MrResource *kafka, const char *ns) {
        const char *text = mr_pairs_get(&kafka->annotations, TEAMS_ANNOTATION);
        const Team *team = team_of(kafka, ns);

        if (team != &team_unreadable)
                return team;
        for (const char *at = text; (at = strstr(at, ns)); at++)
                if ((at == text || !strchr(WORD_CHARACTERS, at[-1])) &&
                    strspn(at, WORD_CHARACTERS) <= strlen(ns))
                        return true;
        return false;
}

bool teams_have_topic(const MrResource *kafka, const char *name) {
        const Teams *teams = teams_of(kafka);

        for (size_t i = 0; teams && i < teams->n; i++)
                if (team_has(&teams->items[i], &teams->items[i].topics, name))
                        return true;
        return teams && teams->fault;
}

int teams_admit(const MrResource *kafka, const MrResource *stored, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Teams *teams = teams_of(kafka);

        /* The teams of a relocation have their clients already. */
        if (!teams || policy_of(kafka, NULL, arena).has_acls ||
            (!stored && mr_pairs_get(&kafka->annotations, JOIN_ANNOTATION)))
                return 0;
        const bool was_open = stored && !policy_of(stored, NULL, arena).has_acls;
        for (size_t i = 0; i < teams->n; i++) {
                const Team *team = &teams->items[i],
                           *old = was_open ? team_of(stored, team->ns) : NULL;
                if (!old || !mr_streq(old->text, team->text))
                        return mr_fail(err, MR_INVALID, TEAMS_PATH,
                                       "the brokers would use no ACLs, so the rules for %s would "
                                       "not bind its clients; set spec.kafka.authorization.type "
                                       "to simple, or remove that entry",
                                       team->ns);
        }
        return 0;
}
