/* What the rules of one team allow. */

#include "team.h"

#include <math.h>
#include <string.h>

#include "desired.h"
#include "plugins/kafka/options/retention.h"

#define NAMED_MAX 5U
/* A change of the team's usage queues the tenant sooner. */
#define RECHECK_SEC 120
/* See subjects_unique_name(). */
#define SUBJECT_SUFFIX "(-[0-9a-f]{8})?"

const MrPair quota_names[TEAM_QUOTAS] = {
        {"producerByteRate", "producer_byte_rate"},
        {"consumerByteRate", "consumer_byte_rate"},
        {"requestPercentage", "request_percentage"},
        {"controllerMutationRate", "controller_mutation_rate"},
};

/* --- names */

static bool has_prefix_in(const MrStrings *prefixes, const char *name) {
        for (size_t i = 0; i < prefixes->n; i++)
                if (mr_starts_with(name, prefixes->items[i]))
                        return true;
        return false;
}

bool team_has(const Team *team, const MrStrings *list, const char *name) {
        return has_prefix_in(&team->prefixes, name) || (list && mr_strings_has(list, name));
}

const char *team_bare_name(const char *user) {
        return mr_starts_with(user, "CN=") ? user + strlen("CN=") : user;
}

/* A prefix must not cover "CN=shop.a,O=other" or "shop.a@example.org", which others may issue. */
bool team_has_user(const Team *team, const char *name) {
        name = team_bare_name(name);
        return mr_strings_has(&team->users, name) ||
               (team_has(team, NULL, name) && !name[strspn(name, TOPIC_NAME_CHARACTERS)]);
}

static const char *list_text(const MrStrings *list, MrArena *arena) {
        const char *text = "";

        for (size_t i = 0; i < list->n && i <= NAMED_MAX; i++)
                text = mr_arena_strf(arena, "%s%s%s", text, i > 0 ? ", " : "",
                                     i < NAMED_MAX ? list->items[i] : "…");
        return text;
}

const char *team_names_text(const Team *team, const char *rule, const MrStrings *list,
                            MrArena *arena) {
        return mr_arena_strf(arena, "the team %s has only the prefixes [%s]%s", team->ns,
                             list_text(&team->prefixes, arena),
                             list && list->n > 0 ? mr_arena_strf(arena, " and the %s [%s]", rule,
                                                                 list_text(list, arena))
                                                 : "");
}

MrPairs team_brokers(const MrResource *kafka, const MrListing *listing, MrArena *arena) {
        return listing && listing->options ? mr_pairs_of(arena, listing->options)
                                           : ((const KafkaSpec *) kafka->spec)->kafka->config;
}

/* Brokers may map a subject to its common name, and change its case. */
static bool is_same_user(const char *a, const char *b) {
        return strcasecmp(team_bare_name(a), team_bare_name(b)) == 0;
}

/* An issuer may sign these names of the nodes and the daemon without an organization. */
static bool is_of_cluster(const MrResource *kafka, const char *name) {
        if (mr_starts_with(name, "cluster-operator"))
                return mr_matches(name, "cluster-operator" SUBJECT_SUFFIX);
        return mr_starts_with(name, kafka->name) &&
               mr_matches(name + strlen(kafka->name), "-kafka" SUBJECT_SUFFIX);
}

bool team_is_super_user(const MrResource *kafka, const MrPairs *brokers, const char *name) {
        const Authorization *authorization =
                ((const KafkaSpec *) kafka->spec)->kafka->authorization;
        _cleanup_free_ char *others = mr_strdup(mr_pairs_get(brokers, TEAM_SUPER_USERS));

        for (size_t i = 0; authorization && i < authorization->super_users.n; i++)
                if (is_same_user(authorization->super_users.items[i], name))
                        return true;
        for (char *rest = others, *one; (one = strsep(&rest, ";"));) {
                for (size_t n = strlen(one); n > 0 && strchr(" \t\n", one[n - 1]);)
                        one[--n] = '\0';
                if (strchr(one, ':') && is_same_user(strchr(one, ':') + 1, name))
                        return true;
        }
        return is_of_cluster(kafka, team_bare_name(name));
}

/* --- ACLs */

const MrStrings *team_list_for(const Team *team, const char *resource) {
        return mr_streq(resource, "topic")             ? &team->topics
               : mr_streq(resource, "group")           ? &team->groups
               : mr_streq(resource, "transactionalId") ? &team->transactional_ids
                                                       : NULL;
}

static const char *name_fault(const Team *team, const MrTree *entry, MrArena *arena) {
        const char *resource = mr_tree_get_string(entry, "resource");
        const bool is_topic = mr_streq(resource, "topic"),
                   is_literal = mr_streq(mr_tree_get_string(entry, "pattern"), "literal");
        const MrStrings *list = team_list_for(team, resource);

        if (!list)
                return "a team has only topics, groups and transactional ids, and IdempotentWrite "
                       "on the cluster";
        if (team_has(team, is_literal ? list : NULL, mr_tree_get_string(entry, "name") ?: ""))
                return NULL;
        return mr_arena_strf(
                arena, "%s%s",
                team_names_text(team, mr_arena_strf(arena, "%ss", resource), list, arena),
                is_topic ? mr_arena_strf(arena, ", and reads [%s]", list_text(&team->reads, arena))
                         : "");
}

/* Why the team may not use the operation on a name that it has, or NULL. It is no reading one. */
static const char *operation_fault(const Team *team, const char *operation, const char *resource,
                                   const char *name, MrArena *arena) {
        const bool is_group = mr_streq(resource, "group"), deletes = mr_streq(operation, "Delete");

        if (mr_streq(operation, "Write") || (is_group && deletes))
                return NULL;
        if (is_group && mr_streq(operation, "AlterConfigs"))
                return team->sets_group_options == 1
                               ? NULL
                               : "a team sets the options of its groups only if its entry has "
                                 "groupOptions: true";
        if (mr_streq(resource, "topic") && (deletes || mr_streq(operation, "Create")) &&
            has_prefix_in(&team->streams, name))
                return NULL;
        return mr_arena_strf(
                arena,
                "a team has only Read, Write, Describe and DescribeConfigs, Delete for "
                "groups, and Create and Delete for topics under its streams [%s]",
                list_text(&team->streams, arena));
}

const char *team_acl_fault(const Team *team, bool is_open, const MrTree *entry, MrArena *arena) {
        static const char *const reading[] = {"Read", "Describe", "DescribeConfigs"};
        const char *operation = mr_tree_get_string(entry, "operation") ?: "",
                   *resource = mr_tree_get_string(entry, "resource"),
                   *name = mr_tree_get_string(entry, "name") ?: "";
        const bool reads = mr_is_among(operation, reading, MR_ELEMENTS(reading)),
                   is_topic = mr_streq(resource, "topic"),
                   denies = mr_streq(mr_tree_get_string(entry, "type"), "deny");

        if (denies && !is_open)
                return NULL;
        if (team->frozen)
                return team->frozen;
        if (mr_streq(resource, "cluster") && mr_streq(operation, "IdempotentWrite"))
                return is_open ? "with " TEAM_OPEN_OPTION ", it would lock out other clients"
                               : NULL;
        if (reads && !denies && is_topic && mr_strings_has(&team->reads, name) &&
            mr_streq(mr_tree_get_string(entry, "pattern"), "literal"))
                return NULL;
        const char *fault = name_fault(team, entry, arena);
        return fault || denies || reads ? fault
                                        : operation_fault(team, operation, resource, name, arena);
}

/* --- amounts */

bool team_has_quotas(const Team *team) {
        return team && (team->quotas || team->frozen);
}

double team_ceiling(const Team *team, size_t quota) {
        return team->frozen ? 0 : team->quotas ? team->quotas->ceilings[quota] : NAN;
}

bool team_quota_exceeds(const Team *team, size_t i, const MrTree *body) {
        return mr_tree_real(mr_tree_get(body, quota_names[i].value), INFINITY) >
               team_ceiling(team, i);
}

double team_default_quota(const MrResource *kafka, const Team *team, size_t i) {
        const MrTree *all = mr_tree_find(kafka->tree, "spec.kafka.quotas", false);
        const double usual = mr_tree_real(mr_tree_get(all, quota_names[i].key), 0);

        return isnan(team_ceiling(team, i)) && usual > 0 &&
                               mr_streq(mr_tree_get_string(all, "type"), "kafka")
                       ? usual
                       : NAN;
}

/* A user without a quota has the default. */
double team_exceeded_quota(const MrResource *kafka, const Team *team, size_t i,
                           const MrTree *body) {
        const double usual = team_default_quota(kafka, team, i);

        if (team_quota_exceeds(team, i, body))
                return team_ceiling(team, i);
        return mr_tree_real(mr_tree_get(body, quota_names[i].value), 0) > usual ? usual : NAN;
}

/* An empty policy deletes nothing. */
int64_t team_retention_ms(const MrPairs *brokers, const char *policy, const char *retention,
                          MrArena *arena) {
        int64_t msec;

        policy = policy ?: retention_in(arena, retention_of_topic(TOPIC_POLICY), brokers) ?: "";
        if (!strstr(policy, "delete"))
                return strstr(policy, "compact") ? -1 : TEAM_FOREVER;
        retention = retention ?: retention_in(arena, retention_of_broker(RETENTION_TIME), brokers);
        return retention && mr_parse_int(retention, &msec) == 0 && msec >= 0 ? msec : TEAM_FOREVER;
}

/* --- refusals */

void team_refuse(MrDesired *out, const char *why) {
        mr_wait(out->parts,
                (MrWait){MR_GATE_RESOURCE, NULL, MR_REASON_TEAM_RULE, why, MR_ENDS_BY_USER});
}

void team_ask_again(MrDesired *out) {
        out->recheck_sec = RECHECK_SEC;
}

void team_refuse_for_now(MrDesired *out, const char *why) {
        team_refuse(out, why);
        team_ask_again(out);
}

bool team_awaits_listing(const MrFacts *facts, const char *kind, MrDesired *out) {
        const MrListing *listing = mr_facts_listing(facts);

        if (!listing || listing->is_complete(listing->source, kind))
                return false;
        mr_wait(out->parts,
                RESOURCE_LACKS("the team's usage has not been read from the cluster yet"));
        team_ask_again(out);
        return true;
}
