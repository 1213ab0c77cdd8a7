/* spec.authorization of a user: its fields, and the ACL entries that they stand for. */

#include "user.h"

#include <string.h>

#include "internal/assumed.h"
#include "internal/kafka-rules.h"
#include "plugins/kafka/options/authorizer.h"
#include "plugins/kafka/policy/team.h"
#include "plugins/kafka/topic/topic.h"
#include "sdk/loss.h"
#include "sdk/spelling.h"
#include "sdk/verdict.h"

#define OPERATIONS                                                                                 \
        "^(Read|Write|Create|Delete|Alter|Describe|ClusterAction|AlterConfigs|DescribeConfigs|"    \
        "IdempotentWrite|All)$"
#define OPERATIONS_FORM                                                                            \
        "Read, Write, Create, Delete, Alter, Describe, ClusterAction, AlterConfigs, "              \
        "DescribeConfigs, IdempotentWrite or All"
#define RESOURCE_TOPIC 0
#define RESOURCE_CLUSTER 2
#define RULE_DENY 1
#define RULE_PATH "spec.authorization.acls[%zu]"
/* Brokers read the entries of all users for a resource in each request. */
#define TEAM_ENTRIES_MAX 1000U
#define NAMED_MAX 3U
#define RANGES_SINCE "4.4-IV1"

static const MrEnum authorization_types[] = {{"simple", 0, "ACLs that Kafka's authorizer keeps."},
                                             {}};

static const MrEnum rule_types[] = {
        {"allow", 0, "The user may do it."},
        {"deny", RULE_DENY, "The user may not do it, even if another rule allows it."},
        {},
};

static const MrEnum resource_types[] = {
        {"topic", RESOURCE_TOPIC, "A topic."},
        {"group", 1, "A consumer group."},
        {"cluster", RESOURCE_CLUSTER, "The cluster as a whole."},
        {"transactionalId", 3, "The id of a transactional producer."},
        {},
};

static const MrEnum pattern_types[] = {
        {"literal", 0, "Exactly this name, or every name for \"*\"."},
        {"prefix", 1, "Every name that begins with this text."},
        {},
};

static const MrField resource_fields[] = {
        MR_ENUM("type", AclResource, type, resource_types, .flags = MR_REQUIRED,
                .doc = "The kind of resource in Kafka."),
        MR_STRING("name", AclResource, name, .doc = "Its name. The cluster has none."),
        MR_ENUM("patternType", AclResource, pattern, pattern_types, .fallback = "literal",
                .doc = "How the name is matched."),
        {},
};

static const MrField rule_fields[] = {
        MR_ENUM("type", AclRule, type, rule_types, .fallback = "allow",
                .doc = "Whether the rule allows or denies."),
        MR_OBJECT("resource", AclRule, resource, AclResource, resource_fields, .flags = MR_REQUIRED,
                  .doc = "What the rule applies to."),
        MR_STRING("host", AclRule, host,
                  .doc = "IP address of the client; every address when absent or \"*\"."),
        MR_STRINGS("operations", AclRule, operations, .pattern = OPERATIONS,
                   .form = OPERATIONS_FORM, .doc = "What is allowed or denied."),
        MR_STRING("operation", AclRule, operation, .flags = MR_DEPRECATED, .pattern = OPERATIONS,
                  .form = OPERATIONS_FORM, .doc = "A single operation; use operations instead."),
        {},
};

static int check_rule(const AclRule *rule, MrError *err) {

        if (!rule->operation && rule->operations.n == 0)
                return mr_fail(err, MR_INVALID, "operations",
                               "a rule needs an operation; add one, such as [Read]");
        if (rule->resource->type != RESOURCE_CLUSTER && mr_is_empty(rule->resource->name))
                return mr_fail(err, MR_INVALID, "resource.name",
                               "a rule for a %s needs a name; use \"*\" for all",
                               resource_types[rule->resource->type].name);
        return 0;
}

const MrField user_authorization_fields[] = {
        MR_ENUM("type", UserAuthorization, type, authorization_types, .flags = MR_REQUIRED,
                .doc = "The kind of authorization."),
        MR_LIST("acls", UserAuthorization, acls, AclRule, rule_fields,
                .doc = "All rules of the user. Other rules for this user are removed from Kafka."),
        {},
};

/* These are no rules of the table, because release 0.1 stored such users and they must decode. */
int user_check_acls(const MrResource *resource, MrError *err) {
        const UserAuthorization *authorization = ((const UserSpec *) resource->spec)->authorization;
        int r = 0;

        if (authorization && !mr_tree_find(resource->tree, "spec.authorization.acls", false))
                return mr_fail(err, MR_INVALID, "spec.authorization.acls",
                               "is missing; write [] for a user without rights");
        for (size_t i = 0; authorization && i < authorization->acls.n; i++) {
                MrError one = {};
                int r_one = check_rule((const AclRule *) authorization->acls.items + i, &one);
                if (r_one < 0)
                        r = mr_error_within(&one, r_one, RULE_PATH, i);
                mr_error_add(err, &one);
        }
        return r;
}

int user_admit_acls(const MrResource *resource, MrError *err) {
        const UserAuthorization *authorization = ((const UserSpec *) resource->spec)->authorization;

        for (size_t i = 0; authorization && i < authorization->acls.n; i++) {
                const AclRule *rule = (const AclRule *) authorization->acls.items + i;
                if (!rule->operation || rule->operations.n == 0)
                        continue;
                int r = mr_fail(
                        err, MR_INVALID, "operation",
                        "a rule cannot have both operation and operations; keep only operations");
                return mr_error_within(err, r, RULE_PATH, i);
        }
        return user_check_acls(resource, err);
}

/* Why the name probably matches nothing; NULL: it can match. */
static const char *name_problem(MrArena *arena, const AclResource *resource) {
        const char *name = resource->name;

        if (resource->type == RESOURCE_CLUSTER || mr_is_empty(name) ||
            (mr_streq(name, "*") && !resource->pattern))
                return NULL;
        if (mr_streq(name, "*") || mr_streq(name, ".*"))
                return "this does not match every name; write name \"*\" with patternType literal";
        if (mr_ends_with(name, "*") && mr_matches(name, "[A-Za-z0-9._-]+\\*"))
                return mr_arena_strf(arena,
                                     "'*' is not a wildcard within a name; write name %.*s with "
                                     "patternType prefix",
                                     (int) strlen(name) - 1, name);
        if (strchr(name, '*') ||
            (resource->type == RESOURCE_TOPIC && name[strspn(name, TOPIC_NAME_CHARACTERS)]))
                return "Kafka takes this name literally, so the rule matches nothing; write one "
                       "rule for each name or prefix";
        return NULL;
}

/* An address range in CIDR notation. */
static bool is_range(MrArena *arena, const char *host) {
        size_t n = strcspn(host, "/");
        int64_t bits;

        return host[n] && mr_matches(host, "[0-9A-Fa-f.:]+/[0-9]{1,3}") &&
               mr_java_address(arena, mr_arena_strndup(arena, host, n)) &&
               mr_parse_int(host + n + 1, &bits) == 0 && bits <= (strchr(host, ':') ? 128 : 32);
}

/* A cluster that millrace does not run may have any metadata version. */
static bool takes_ranges(const KafkaPolicy *policy) {
        const KafkaVersion *version = topic_version(policy);

        if (!version)
                return true;
        const MrTree *kafka = policy->kafka->tree;
        const KafkaMetadata *metadata = kafka_metadata(
                mr_tree_find_string(kafka, "status.kafkaMetadataVersion")
                        ?: mr_tree_find_string(kafka, "spec.kafka.metadataVersion")
                        ?: version->metadata_version);
        return !metadata || metadata->level >= kafka_metadata(RANGES_SINCE)->level;
}

/* Why the host probably matches no client; NULL: it can match. */
static const char *host_problem(MrArena *arena, const KafkaPolicy *policy, const AclRule *rule) {
        if (mr_is_empty(rule->host) || mr_streq(rule->host, "*"))
                return NULL;
        if (is_range(arena, rule->host))
                return takes_ranges(policy)
                               ? NULL
                               : "a range of addresses works only from the metadata "
                                 "version " RANGES_SINCE
                                 "; upgrade the cluster, or write one rule for each address";
        const char *address = mr_java_address(arena, rule->host);
        if (!address)
                return "is not an IP address, so the rule may match no client; write one address, "
                       "or \"*\"";
        if (mr_starts_with(address, "fe80:") && !mr_matches(address, ".*%[0-9]+"))
                return "Kafka adds the number of the broker's interface to a link-local address, "
                       "so the rule matches no client; add it, as in %2";
        if (rule->type == RULE_DENY || mr_streq(address, rule->host))
                return NULL;
        return mr_arena_strf(arena,
                             "Kafka compares addresses as text, so the rule allows nothing; write "
                             "\"%s\"",
                             address);
}

void user_warn_of_acls(const User *user) {
        const UserAuthorization *authorization = user->spec->authorization;
        MrParts *parts = user->out->parts;

        for (size_t i = 0;
             authorization && i < authorization->acls.n && mr_parts_warnings(parts) < MR_ERRORS_MAX;
             i++) {
                const AclRule *rule = (const AclRule *) authorization->acls.items + i;
                const char *problem = name_problem(user->arena, rule->resource);
                if (problem)
                        mr_parts_warn(parts, "IneffectiveRule", RULE_PATH ".resource.name: %s", i,
                                      problem);
                problem = host_problem(user->arena, &user->policy, rule);
                if (problem)
                        mr_parts_warn(parts, "IneffectiveRule", RULE_PATH ".host: %s", i, problem);
        }
}

const char *user_why_no_acls(const User *user) {
        _cleanup_error_ MrError err = {};

        if (user_check_acls(user->resource, &err) < 0)
                return mr_arena_strf(user->arena, "%s: %s", err.path, err.message);
        return user->policy.has_acls
                       ? NULL
                       : "the cluster does not use ACLs; set spec.kafka.authorization.type of the "
                         "Kafka to simple, or remove spec.authorization of the user";
}

bool user_allows_anything(const User *user) {
        const UserAuthorization *authorization = user->spec->authorization;

        for (size_t i = 0; authorization && i < authorization->acls.n; i++)
                if (((const AclRule *) authorization->acls.items)[i].type != RULE_DENY)
                        return true;
        return false;
}

static MrTree *entry_of(const AclRule *rule, const char *operation) {
        const AclResource *resource = rule->resource;
        bool is_cluster = resource->type == RESOURCE_CLUSTER;
        MrTree *entry = mr_tree_new_map();

        mr_tree_set_string(entry, "type", rule_types[rule->type].name);
        mr_tree_set_string(entry, "operation", operation);
        mr_tree_set_string(entry, "resource", resource_types[resource->type].name);
        mr_tree_set_string(entry, "pattern",
                           pattern_types[is_cluster ? 0 : resource->pattern].name);
        mr_tree_set_string(entry, "name", is_cluster ? "kafka-cluster" : resource->name);
        mr_tree_set_string(entry, "host", mr_is_empty(rule->host) ? "*" : rule->host);
        return entry;
}

static MrTree *set_of_spec(const UserAuthorization *authorization) {
        MrTree *set = mr_tree_new_map();

        for (size_t i = 0; i < authorization->acls.n; i++) {
                const AclRule *rule = (const AclRule *) authorization->acls.items + i;
                if (rule->operation)
                        acl_set_add(set, entry_of(rule, rule->operation));
                for (size_t k = 0; k < rule->operations.n; k++)
                        acl_set_add(set, entry_of(rule, rule->operations.items[k]));
        }
        return set;
}

static MrTree *set_of_body(const MrTree *body) {
        const MrTree *rules = mr_tree_get(body, "rules");
        MrTree *set = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(rules); i++)
                acl_set_add(set, mr_tree_copy(mr_tree_at(rules, i)));
        return set;
}

/* Spells the hosts of deny entries as Kafka needs them. Allow entries stay as written, because an
 * upgrade or an adoption would otherwise grant access that the user has never had. */
static MrTree *set_respell(MrArena *arena, MrTree *take_set) {
        _cleanup_(mr_tree_freep) MrTree *written = take_set;
        MrTree *set = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(written); i++) {
                const char *host = mr_tree_get_string(mr_tree_at(written, i), "host");
                MrTree *entry = mr_tree_copy(mr_tree_at(written, i));
                if (host && mr_streq(mr_tree_get_string(entry, "type"), rule_types[RULE_DENY].name))
                        mr_tree_set_string(entry, "host", mr_java_address(arena, host) ?: host);
                acl_set_add(set, entry);
        }
        return set;
}

const char *user_why_not_adopted(const User *user, const char *principal) {
        MrEntityFact fact = mr_facts_entity(user->facts, ACL_ENTITY, principal);
        const char *refusal = user_why_no_acls(user);

        if (!refusal && user_acls_are_off(user, principal))
                return "Kafka shows its ACLs once the nodes have restarted with an authorizer";
        if (refusal || fact.unknown)
                return refusal ? refusal : fact.unknown;
        _cleanup_(mr_tree_freep)
                MrTree *wanted = set_respell(user->arena, set_of_spec(user->spec->authorization)),
                       *found = set_respell(user->arena, set_of_body(fact.found));
        for (size_t i = 0; i < mr_tree_size(found); i++)
                if (!mr_tree_get(wanted, mr_tree_key(found, i)))
                        return mr_arena_strf(user->arena,
                                             "Kafka has a rule that millrace did not set: %s; add "
                                             "it to the spec, or delete it in Kafka",
                                             mr_tree_key(found, i));
        return NULL;
}

/* --- the rules of a team */

static bool denies(const MrTree *entry) {
        return mr_streq(mr_tree_get_string(entry, "type"), rule_types[RULE_DENY].name);
}

static const MrTree *body_in_kafka(const User *user) {
        return mr_facts_entity(user->facts, ACL_ENTITY, user_principal(user)).found;
}

/* A name with quotes can have the words of another entry, so the entries themselves are compared.
 */
const char *user_why_acls_refused(const User *user) {
        if (!user->spec->authorization || user_check_acls(user->resource, NULL) < 0)
                return NULL;
        _cleanup_(mr_tree_freep)
                MrTree *wanted = set_respell(user->arena, set_of_spec(user->spec->authorization)),
                       *found = set_of_body(body_in_kafka(user));
        if (mr_tree_size(wanted) > TEAM_ENTRIES_MAX && mr_tree_size(wanted) > mr_tree_size(found))
                return mr_arena_strf(user->arena,
                                     "spec.authorization has %zu operations in all, and a team's "
                                     "user may have %u; use rules for prefixes",
                                     mr_tree_size(wanted), TEAM_ENTRIES_MAX);
        for (size_t i = 0; i < mr_tree_size(wanted); i++) {
                const MrTree *entry = mr_tree_at(wanted, i);
                if (mr_tree_equal(entry, mr_tree_get(found, mr_tree_key(wanted, i))))
                        continue;
                if (user->foreign && !denies(entry))
                        return user->foreign;
                const char *fault = team_acl_fault(
                        user->policy.team,
                        mr_is_word(mr_pairs_get(&user->brokers, TEAM_OPEN_OPTION), "true"), entry,
                        user->arena);
                if (fault)
                        return mr_arena_strf(user->arena,
                                             "spec.authorization would %s, but %s; remove that "
                                             "rule, or ask the owner of the Kafka",
                                             mr_tree_key(wanted, i), fault);
        }
        return NULL;
}

const char *user_why_rights_exceed(const User *user, const MrTree *body) {
        _cleanup_(mr_tree_freep) MrTree *found = set_of_body(body);

        for (size_t i = 0; i < mr_tree_size(found); i++) {
                const MrTree *entry = mr_tree_at(found, i);
                const char *fault = denies(entry) ? NULL
                                                  : team_acl_fault(user->policy.team, false, entry,
                                                                   user->arena);
                if (fault)
                        return mr_arena_strf(user->arena,
                                             "the ACLs of %s in Kafka %s, but %s; the owner of the "
                                             "Kafka can remove that right, or widen the rules",
                                             user->name, mr_tree_key(found, i), fault);
        }
        return NULL;
}

/* Without its deny entries, an excess right would reach further. */
static void keep_denials(const User *user, const MrTree *found, MrTree *wanted) {
        const char *excess =
                user->policy.team ? user_why_rights_exceed(user, body_in_kafka(user)) : NULL;

        if (excess && !user->policy.team->frozen)
                mr_parts_warn(user->out->parts, MR_REASON_BEYOND_RULE, "%s", excess);
        for (size_t i = 0; excess && i < mr_tree_size(found); i++)
                if (denies(mr_tree_at(found, i)))
                        acl_set_add(wanted, mr_tree_copy(mr_tree_at(found, i)));
}

/* --- changes */

/* Added and removed rules are counted apart, so that neither hides the other. */
static void name_difference(const MrTree *set, const MrTree *other, const char *verb, MrBuf *out) {
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(set); i++)
                if (!mr_tree_get(other, mr_tree_key(set, i)) && n++ < NAMED_MAX)
                        mr_buf_printf(out, "%s%s %s", out->size > 0 ? ", " : "",
                                      mr_tree_key(set, i), verb);
        if (n > NAMED_MAX)
                mr_buf_printf(out, ", and %zu more %s", n - NAMED_MAX, verb);
}

static void caution(const User *user, const MrTree *set, const MrTree *other, const char *verb) {
        for (size_t i = 0; mr_assumed(user->facts) && i < mr_tree_size(set); i++)
                if (!mr_tree_get(other, mr_tree_key(set, i)))
                        mr_parts_caution(user->out->parts,
                                         mr_arena_strf(user->arena, "%s %s the rule: %s",
                                                       user->name, verb, mr_tree_key(set, i)));
}

const char *user_rules_beyond_spec(const User *user, const MrTree *body) {
        _cleanup_(mr_tree_freep)
                MrTree *wanted = set_respell(user->arena, set_of_spec(user->spec->authorization)),
                       *found = set_respell(user->arena, set_of_body(body));

        for (size_t i = 0; i < mr_tree_size(wanted); i++)
                mr_tree_remove(found, mr_tree_key(wanted, i));
        return mr_tree_size(found) > 0 ? mr_names_text(user->arena, found) : NULL;
}

bool user_lacks_rules(const User *user, const MrTree *body) {
        _cleanup_(mr_tree_freep)
                MrTree *wanted = set_respell(user->arena, set_of_spec(user->spec->authorization)),
                       *found = set_of_body(body);

        for (size_t i = 0; i < mr_tree_size(wanted); i++)
                if (!mr_tree_get(found, mr_tree_key(wanted, i)))
                        return true;
        return false;
}

void user_want_acls(const User *user, MrEntity *entity) {
        _cleanup_(mr_tree_freep)
                MrTree *wanted = set_respell(user->arena, set_of_spec(user->spec->authorization)),
                       *found = set_of_body(entity->found);
        _cleanup_buf_ MrBuf words = {};

        keep_denials(user, found, wanted);
        user_order_acls(user, found, wanted);
        name_difference(wanted, found, "added", &words);
        name_difference(found, wanted, "removed", &words);
        caution(user, found, wanted, "loses");
        if (entity->found)
                caution(user, wanted, found, "gains");
        entity->reason = mr_arena_strdup(user->arena, mr_buf_text(&words));
        if (words.size == 0) {
                entity->wanted = entity->found;
        } else if (mr_tree_size(wanted) > 0) {
                MrTree *body = mr_parts_own(user->out->parts, mr_tree_new_map());
                for (size_t i = 0; i < mr_tree_size(wanted); i++)
                        mr_tree_append(mr_tree_need_list(body, "rules"),
                                       mr_tree_copy(mr_tree_at(wanted, i)));
                entity->wanted = body;
        }
}
