/* What each team has in Kafka, and what of that is beyond its rules. It counts by name, so a topic
 * that Streams created or that a deleted resource left behind counts too. */

#include "team.h"

#include <math.h>
#include <string.h>

#include "options.h"
#include "plugins/kafka/options/authorizer.h"

/* An approval covers what it shows, and its text is bounded. The rest follows in the next one. */
#define LOSS_MAX 1500U

MrListed team_listed(const MrListing *listing, const char *kind, const char *name) {
        MrListed one;

        return listing &&
                               listing->next(listing->source, (MrEntityName){kind, name},
                                             &(size_t){0}, &one) &&
                               mr_streq(one.name, name)
                       ? one
                       : (MrListed){};
}

/* Iterates over the entities whose names are `lead.name` and then a prefix or an item of `list`. */
static bool next(const Team *team, const MrStrings *list, const MrListing *listing,
                 MrEntityName lead, TeamCursor *at, MrListed *ret) {
        for (; listing && at->name < team->prefixes.n + list->n; *at = (TeamCursor){at->name + 1}) {
                const bool is_prefix = at->name < team->prefixes.n;
                const char *name = is_prefix ? team->prefixes.items[at->name]
                                             : list->items[at->name - team->prefixes.n];
                _cleanup_free_ char *joined = *lead.name ? mr_strf("%s%s", lead.name, name) : NULL;
                const MrEntityName whole = {lead.kind, joined ?: name};
                while (listing->next(listing->source, whole, &at->entity, ret) &&
                       (is_prefix || mr_streq(ret->name, whole.name)))
                        if (ret->size > 0 || (ret->ns && !mr_streq(lead.kind, TOPIC_ENTITY)))
                                return true;
        }
        return false;
}

bool team_next_topic(const Team *team, const MrListing *listing, TeamCursor *cursor,
                     MrListed *ret) {
        return next(team, &team->topics, listing, (MrEntityName){TOPIC_ENTITY, ""}, cursor, ret);
}

static const char *user_in(const char *kind, const char *entity) {
        return entity + (mr_streq(kind, ACL_ENTITY) ? strlen(PRINCIPAL_PREFIX) : 0);
}

MrTree *team_users(const Team *team, const MrListing *listing) {
        static const MrEntityName leads[] = {{ACL_ENTITY, PRINCIPAL_PREFIX},
                                             {ACL_ENTITY, PRINCIPAL_PREFIX "CN="},
                                             {PASSWORD_ENTITY, ""},
                                             {PASSWORD_ENTITY, "CN="},
                                             {QUOTA_ENTITY, ""},
                                             {QUOTA_ENTITY, "CN="}};
        MrTree *users = mr_tree_new_map();
        MrListed one;

        for (size_t i = 0; i < MR_ELEMENTS(leads); i++)
                for (TeamCursor at = {}; next(team, &team->users, listing, leads[i], &at, &one);)
                        if (team_has_user(team, user_in(leads[i].kind, one.name)) &&
                            (one.ns ? mr_streq(one.ns, team->ns)
                                    : !mr_streq(leads[i].kind, QUOTA_ENTITY)))
                                mr_tree_set(users, user_in(leads[i].kind, one.name), NULL);
        return users;
}

typedef struct Survey {
        const MrResource *kafka;
        const MrListing *listing;
        MrPairs brokers;
        MrArena *arena;
        MrTree *result;
} Survey;

static MrTree *part_of(const Survey *survey, const char *key, const Team *team) {
        return mr_tree_need_map(mr_tree_need_map(survey->result, key), team->ns);
}

/* Those that the last survey found, also before a restart. */
static const MrTree *foreign_users(const Survey *survey, const Team *team) {
        return mr_tree_get(mr_tree_get(survey->listing->options, TEAM_FOREIGN_USERS), team->ns);
}

static void count_topics(const Survey *survey, const Team *team, MrTree *usage) {
        int64_t n = 0, n_partitions = 0, n_unbounded = 0, longest = 0;
        MrListed one;

        for (TeamCursor at = {}; team_next_topic(team, survey->listing, &at, &one); n++) {
                _cleanup_(mr_tree_freep) MrTree *body = mr_json_parse(one.json);
                const MrTree *config = mr_tree_get(body, "config");
                n_partitions += one.size;
                if (!mr_tree_get(body, TOPIC_PARTITIONS))
                        continue;
                int64_t msec = team_retention_ms(
                        &survey->brokers, mr_tree_get_string(config, TOPIC_POLICY),
                        mr_tree_get_string(config, "retention.ms"), survey->arena);
                if (msec < 0 || msec == TEAM_FOREVER)
                        n_unbounded++;
                else if (msec > longest)
                        longest = msec;
                /* Streams keeps these for ever, and deletes each message once it has read it. */
                if (msec > team->max_retention_ms &&
                    (one.ns || !mr_ends_with(one.name, "-repartition")))
                        mr_tree_set(part_of(survey, "retained", team), one.name, NULL);
        }
        mr_tree_set_int(usage, "topics", n);
        mr_tree_set_int(usage, "partitions", n_partitions);
        mr_tree_set_int(usage, "unboundedTopics", n_unbounded);
        mr_tree_set_int(usage, "retentionSeconds", longest / 1000);
}

/* --- excess rights */

/* Returns false if the team's approval is full. */
static bool add_loss(const Survey *survey, const Team *team, const char *text) {
        MrTree *excess = part_of(survey, "excess", team);
        const char *loss = mr_tree_get_string(excess, "loss");

        if (loss && strlen(loss) + strlen(text) > LOSS_MAX)
                return false;
        mr_tree_set_string(
                excess, "loss",
                loss ? mr_arena_strf(survey->arena, "%s; %s", loss, text)
                     : mr_arena_strf(survey->arena,
                                     "the team %s has more than its rules allow, and clients may "
                                     "rely on that. Unless you widen the rules, %s",
                                     team->ns, text));
        return true;
}

/* `found` and `wanted` may be NULL. */
static void add_change(const Survey *survey, const Team *team, MrEntityName entity, MrTree *found,
                       MrTree *wanted) {
        if (mr_tree_equal(found, wanted))
                return;
        MrTree *change = mr_tree_append(
                mr_tree_need_list(part_of(survey, "excess", team), "changes"), mr_tree_new_map());
        mr_tree_set_string(change, "kind", entity.kind);
        mr_tree_set_string(change, "name", entity.name);
        if (found)
                mr_tree_set(change, "found", mr_tree_share(found));
        if (wanted)
                mr_tree_set(change, "wanted", mr_tree_share(wanted));
        mr_tree_set_string(change, "subject",
                           mr_arena_strf(survey->arena, "%s %s",
                                         mr_streq(entity.kind, ACL_ENTITY) ? ACL_ENTITY : "quota",
                                         entity.name));
        mr_tree_set_string(change, "reason", "it exceeds the rules of its team");
}

static void cut_acls(const Survey *survey, const Team *team, const char *user, MrListed acls) {
        _cleanup_(mr_tree_freep) MrTree *found = mr_json_parse(acls.json),
                                        *wanted = mr_json_parse(acls.json);
        MrTree *rules = mr_tree_get(wanted, "rules");

        if (!rules)
                return;
        for (size_t i = mr_tree_size(rules); i-- > 0;) {
                const MrTree *entry = mr_tree_at(rules, i);
                if (mr_streq(mr_tree_get_string(entry, "type"), "deny") ||
                    !team_acl_fault(team, false, entry, survey->arena))
                        continue;
                _cleanup_free_ char *words = user_acl_words(entry);
                if (add_loss(survey, team,
                             mr_arena_strf(survey->arena, "%s loses %s", user, words)))
                        mr_tree_remove_at(rules, i);
        }
        add_change(survey, team, (MrEntityName){ACL_ENTITY, acls.name}, found,
                   mr_tree_size(rules) > 0 ? wanted : NULL);
}

static void cut_quotas(const Survey *survey, const Team *team, const char *user, MrListed quotas) {
        _cleanup_(mr_tree_freep) MrTree *found = mr_json_parse(quotas.json),
                                        *wanted = mr_json_parse(quotas.json ?: "{}");

        if (!wanted || mr_tree_get(found, "error") || (!found && quotas.size > 0))
                return;
        for (size_t i = 0; i < TEAM_QUOTAS; i++) {
                const double most = team_exceeded_quota(survey->kafka, team, i, found);
                if (!isnan(most) && add_loss(survey, team,
                                             mr_arena_strf(survey->arena, "%s of %s becomes %.10g",
                                                           quota_names[i].key, user, most)))
                        mr_tree_set(wanted, quota_names[i].value, mr_tree_new_real(most));
        }
        if (mr_tree_size(wanted) > 0)
                add_change(survey, team, (MrEntityName){QUOTA_ENTITY, user}, found, wanted);
}

/* What a resource of another namespace manages is not the team's. A foreign user that the team has
 * left in Kafka still is, because the team has its credentials. */
static void check_user(const Survey *survey, const Team *team, const char *user) {
        const MrListed acls = team_listed(
                               survey->listing, ACL_ENTITY,
                               mr_arena_strf(survey->arena, PRINCIPAL_PREFIX "%s", user)),
                       password = team_listed(survey->listing, PASSWORD_ENTITY, user),
                       quotas = team_listed(survey->listing, QUOTA_ENTITY, user);
        const bool is_own = team_has_user(team, user) &&
                            !team_is_super_user(survey->kafka, &survey->brokers, user);
        const bool is_left = !is_own && !acls.ns && !password.ns && (acls.json || password.json) &&
                             mr_tree_get(foreign_users(survey, team), user);
        const char *ns = is_own || is_left ? acls.ns ?: password.ns ?: quotas.ns ?: team->ns : NULL;

        if (is_left || ((mr_streq(password.ns, team->ns) || mr_streq(acls.ns, team->ns)) &&
                        !mr_streq(ns, team->ns)))
                mr_tree_set_bool(part_of(survey, TEAM_FOREIGN_USERS, team), user, true);
        if (!acls.json && !password.json)
                return;
        if (mr_streq(acls.ns ?: ns, team->ns))
                cut_acls(survey, team, user, acls);
        if (mr_streq(quotas.ns ?: acls.ns ?: ns, team->ns))
                cut_quotas(survey, team, user, quotas);
}

/* Adds the users that teams manage, under any name, to a set for each namespace. */
static void add_managed(const Survey *survey, MrEntityName lead, MrTree *users) {
        MrListed one;

        for (size_t at = 0; survey->listing->next(survey->listing->source, lead, &at, &one);)
                if (one.ns && mr_tree_get(users, one.ns))
                        mr_tree_set(mr_tree_get(users, one.ns), user_in(lead.kind, one.name), NULL);
}

bool team_listing_allows(const MrListing *listing, const char *principal) {
        _cleanup_(mr_tree_freep) MrTree *body =
                mr_json_parse(team_listed(listing, ACL_ENTITY, principal).json);

        return mr_tree_element(mr_tree_get(body, "rules"), "type", "allow");
}

static void note_rules_for(const Survey *survey, const char *principal) {
        if (team_listing_allows(survey->listing, principal))
                mr_tree_set_bool(survey->result, principal, true);
}

MrTree *teams_survey(const MrResource *kafka, const MrListing *listing) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *users = mr_tree_new_map();
        const Teams *teams = teams_of(kafka);

        if (!teams || !listing->is_complete(listing->source, TOPIC_ENTITY) ||
            !listing->is_complete(listing->source, QUOTA_ENTITY))
                return NULL;
        const Survey survey = {kafka, listing, team_brokers(kafka, listing, arena), arena,
                               mr_tree_new_map()};
        for (size_t i = 0; i < teams->n; i++) {
                const Team *team = &teams->items[i];
                MrTree *own = mr_tree_set(users, team->ns, team_users(team, listing));
                MrTree *usage = part_of(&survey, "usage", team);
                mr_tree_set_int(usage, "users", (int64_t) mr_tree_size(own));
                count_topics(&survey, team, usage);
                team_survey_options(&(TeamOptions){team, survey.brokers, arena}, listing,
                                    survey.result);
                for (size_t k = 0; k < mr_tree_size(foreign_users(&survey, team)); k++)
                        mr_tree_set(own, mr_tree_key(foreign_users(&survey, team), k), NULL);
        }
        add_managed(&survey, (MrEntityName){ACL_ENTITY, PRINCIPAL_PREFIX}, users);
        add_managed(&survey, (MrEntityName){PASSWORD_ENTITY, ""}, users);
        for (size_t i = 0; i < teams->n; i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_at(users, i)); k++)
                        check_user(&survey, &teams->items[i], mr_tree_key(mr_tree_at(users, i), k));
        note_rules_for(&survey, PRINCIPAL_PREFIX "*");
        note_rules_for(&survey, PRINCIPAL_PREFIX "ANONYMOUS");
        return survey.result;
}
