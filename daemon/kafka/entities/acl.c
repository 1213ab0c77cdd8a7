/* The access rules of a principal. */

#include <string.h>

#include "internal/tenant-notes.h"
#include "kafka/entities/private.h"

#define MATCH_ANY 1
#define WORDS_MAX 16
#define CLUSTER_NAME "kafka-cluster"
/* In the client's memory: the id of a broker with an authorizer, if another one had none. */
#define CHOSEN "authorizer"
/* In the notes of an operation. */
#define MISSED "missed"
#define TRIED "tried"
#define TRY_USEC (3 * UINT64_C(1000000))

/* The fields of a rule. A word's index is Kafka's code for it. The codes that match several values
 * have no word, so a rule can never delete more than itself. */
typedef struct RuleField {
        const char *key, *described, *created, *filter;
        bool is_text;
        const char *words[WORDS_MAX];
} RuleField;

static const RuleField fields[] = {
        {"type", "permission_type", "permission_type", "permission_type",
         .words = {[2] = "deny", "allow"}},
        {"operation", "operation", "operation", "operation",
         .words = {[2] = "All",
                   "Read",
                   "Write",
                   "Create",
                   "Delete",
                   "Alter",
                   "Describe",
                   "ClusterAction",
                   "DescribeConfigs",
                   "AlterConfigs",
                   "IdempotentWrite",
                   "CreateTokens",
                   "DescribeTokens",
                   "TwoPhaseCommit"}},
        {"resource", "resource_type", "resource_type", "resource_type_filter",
         .words =
                 {[2] = "topic", "group", "cluster", "transactionalId", "delegationToken", "user"}},
        {"pattern", "pattern_type", "resource_pattern_type", "pattern_type_filter",
         .words = {[3] = "literal", "prefix"}},
        {"name", "resource_name", "resource_name", "resource_name_filter", .is_text = true},
        {"host", "host", "host", "host_filter", .is_text = true},
};

static int code_of(const RuleField *field, const char *word) {
        for (int i = 0; word && i < WORDS_MAX; i++)
                if (mr_streq(field->words[i], word))
                        return i;
        return -1;
}

static const char *word_of(const RuleField *field, const MrTree *value) {
        int64_t code = mr_tree_int(value, 0);

        if (field->is_text)
                return mr_tree_string(value);
        return code >= 0 && code < WORDS_MAX && field->words[code] ? field->words[code] : "unknown";
}

/* {PRINCIPAL: [rule, …]} */
static MrTree *reduce_resource(const MrTree *resource) {
        MrTree *reduced = mr_tree_new_map();

        MR_TREE_EACH_IN (acl, resource, "acls") {
                MrTree *rule = tree_add(reduced, mr_tree_get_string(acl, "principal"));
                for (const RuleField *field = fields; field < fields + MR_ELEMENTS(fields);
                     field++) {
                        const MrTree *holder = mr_tree_get(acl, field->described) ? acl : resource;
                        mr_tree_set_string(rule, field->key,
                                           word_of(field, mr_tree_get(holder, field->described)));
                }
        }
        return reduced;
}

/* Adds the ACLs of an answer to `all`: {PRINCIPAL: {rules}}. `asker` may be NULL. */
static void keep_rules(const KafkaAnswer *answer, const KafkaEntities *asker, MrTree *all) {
        MR_TREE_EACH_IN (resource, answer->response, "resources")
                MR_TREE_EACH (rules, resource) {
                        const char *principal = mr_tree_key(resource, rules_at);
                        if (asker && !entities_is_asked(asker, principal))
                                continue;
                        MrTree *kept = mr_tree_need_list(mr_tree_need_map(all, principal), "rules");
                        MR_TREE_EACH (rule, rules)
                                mr_tree_append(kept, mr_tree_share(rule));
                }
}

/* During a roll only some brokers have an authorizer. With ZooKeeper, only those can also write. */
static int32_t target_of(const KafkaJob *job) {
        return (int32_t) mr_tree_get_int(kafka_client_unseen(job->client), CHOSEN, KAFKA_ANY);
}

static void on_described(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (!mr_tree_get(operation->notes, TRIED) && (answer->code == KAFKA_SECURITY_DISABLED ||
                                                      (answer->err && answer->target != KAFKA_ANY)))
                return (void) mr_tree_set(operation->notes, MISSED, NULL);
        if (!entities_kind_failed(job, answer->err))
                keep_rules(answer, operation, operation->found);
}

static KafkaRequest request_for(int32_t target, const char *principal) {
        static const CodecFilter filter = {.list = "resources", .reduce = reduce_resource};
        MrTree *body = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                if (!fields[i].is_text)
                        mr_tree_set_int(body, fields[i].filter, MATCH_ANY);
        mr_tree_set_string(body, "principal_filter", principal);
        return (KafkaRequest){KAFKA_DESCRIBE_ACLS, target, body, .filter = &filter};
}

static void ask(KafkaJob *job, const char *principal) {
        kafka_job_ask(job, request_for(target_of(job), principal), on_described);
}

static void describe(KafkaJob *job) {
        entities_ask_each(job, ask);
}

static void on_tried(KafkaJob *job, const KafkaAnswer *answer) {
        if (!answer->err)
                mr_tree_set_int(kafka_client_unseen(job->client), CHOSEN, answer->target);
        else if (answer->code == KAFKA_SECURITY_DISABLED)
                mr_tree_set(((KafkaEntities *) job->owner)->notes, MR_DISABLED, NULL);
}

/* The filter matches no ACL, so the answers are small. */
static void try_brokers(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        if (!mr_tree_get(operation->notes, MISSED))
                return kafka_job_stop(job);
        mr_tree_set(operation->notes, TRIED, NULL);
        mr_tree_remove(kafka_client_unseen(job->client), CHOSEN);
        MR_TREE_EACH (broker, operation->brokers) {
                KafkaRequest request =
                        request_for((int32_t) mr_tree_get_int(broker, "broker_id", 0), "User:");
                request.timeout_usec = TRY_USEC;
                kafka_job_ask(job, request, on_tried);
        }
}

static void describe_again(KafkaJob *job) {
        KafkaEntities *operation = job->owner;

        mr_tree_free(operation->found);
        operation->found = mr_tree_new_map();
        if (target_of(job) == KAFKA_ANY && mr_tree_get(operation->notes, MR_DISABLED))
                mr_tree_set(mr_tree_need_map(operation->result, MR_DISABLED), operation->kind->name,
                            NULL);
        else
                describe(job);
}

static int check_field(const RuleField *field, const char *text, MrError *err) {
        _cleanup_buf_ MrBuf words = {};

        if (mr_is_empty(text))
                return mr_fail(err, MR_INVALID, NULL, "a rule has no %s", field->key);
        if (field->is_text || code_of(field, text) >= 0)
                return 0;
        for (size_t i = 0; i < WORDS_MAX; i++)
                if (field->words[i])
                        mr_buf_printf(&words, "%s%s", words.size > 0 ? ", " : "", field->words[i]);
        return mr_fail(err, MR_INVALID, NULL, "the %s \"%s\" is unknown; use one of %s", field->key,
                       text, mr_buf_text(&words));
}

static int check_rule(const MrTree *rule, MrError *err) {
        int r = 0;

        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(fields); i++)
                r = check_field(&fields[i], mr_tree_get_string(rule, fields[i].key), err);
        if (r >= 0 && mr_streq(mr_tree_get_string(rule, "resource"), "cluster") &&
            !mr_streq(mr_tree_get_string(rule, "name"), CLUSTER_NAME))
                return mr_fail(err, MR_INVALID, NULL,
                               "the name of the cluster resource must be " CLUSTER_NAME);
        return r;
}

/* Adds a rule to a set. False if it was there. */
static bool set_add(MrTree *set, const MrTree *rule) {
        _cleanup_buf_ MrBuf key = {};
        size_t before = mr_tree_size(set);

        for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                mr_buf_netstring(&key, mr_tree_get_string(rule, fields[i].key));
        mr_tree_set(set, mr_buf_text(&key), NULL);
        return mr_tree_size(set) > before;
}

/* The rules of `body` that `other` lacks, each once. */
static MrTree *rules_beyond(const MrTree *body, const MrTree *other) {
        _cleanup_(mr_tree_freep) MrTree *set = mr_tree_new_map();
        MrTree *rules = mr_tree_new_list();

        MR_TREE_EACH_IN (rule, other, "rules")
                (void) set_add(set, rule);
        MR_TREE_EACH_IN (rule, body, "rules")
                if (set_add(set, rule))
                        mr_tree_append(rules, mr_tree_share(rule));
        return rules;
}

static int check_beyond(const MrTree *body, const MrTree *other, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *rules = rules_beyond(body, other);
        int r = 0;

        for (size_t i = 0; r >= 0 && i < mr_tree_size(rules); i++)
                r = check_rule(mr_tree_at(rules, i), err);
        return r;
}

static int prepare(EntityChange *change, MrError *err) {
        if (!strchr(change->name, ':'))
                return mr_fail(err, MR_INVALID, NULL,
                               "a principal starts with its type, as in User:%s", change->name);
        change->wanted = change->wanted ?: mr_tree_get(change->found, MR_REMAINDER);
        if (tree_count(change->wanted, "rules") > 0) {
                change->now = mr_tree_new_map();
                mr_tree_set(change->now, "rules", rules_beyond(change->wanted, NULL));
        }
        int r = check_beyond(change->wanted, change->found, err);
        return r < 0 ? r : check_beyond(change->found, change->wanted, err);
}

static void on_listed(KafkaJob *job, const KafkaAnswer *answer) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();

        if (answer->err)
                return;
        keep_rules(answer, NULL, all);
        acl_find_lone_denials(job->owner, all);
}

static void list_for_denials(KafkaJob *job) {
        const KafkaEntities *operation = job->owner;

        for (size_t i = 0; i < operation->n_current; i++)
                if (acl_has_denial_together(operation->current[i]))
                        return kafka_job_ask(job, request_for(target_of(job), NULL), on_listed);
}

static void fill_entry(MrTree *entry, const MrTree *rule, bool is_filter) {
        for (const RuleField *field = fields; field < fields + MR_ELEMENTS(fields); field++) {
                const char *text = mr_tree_get_string(rule, field->key);
                mr_tree_set(entry, is_filter ? field->filter : field->created,
                            field->is_text ? mr_tree_new_string(text)
                                           : mr_tree_new_int(code_of(field, text)));
        }
}

typedef enum Sort { GRANT, DENIAL, LONE_DENIAL } Sort;

static Sort sort_of(const EntityChange *change, const MrTree *rule) {
        if (mr_streq(mr_tree_get_string(rule, "type"), "allow"))
                return GRANT;
        return acl_is_lone_denial(change, rule) ? LONE_DENIAL : DENIAL;
}

static size_t add_rules(const EntityChange *change, Sort sort, bool is_deletion, MrTree *request) {
        _cleanup_(mr_tree_freep) MrTree *rules =
                is_deletion ? rules_beyond(change->found, change->wanted)
                            : rules_beyond(change->wanted, change->found);
        const char *list = is_deletion ? "filters" : "creations",
                   *key = is_deletion ? "principal_filter" : "principal";
        size_t before = tree_count(request, list);

        MR_TREE_EACH (rule, rules)
                if (sort_of(change, rule) == sort)
                        fill_entry(tree_add_named(request, list, key, change->name), rule,
                                   is_deletion);
        return tree_count(request, list) - before;
}

static size_t add_new_denials(EntityChange *change, MrTree *request) {
        return add_rules(change, DENIAL, false, request);
}

static size_t add_new_grants(EntityChange *change, MrTree *request) {
        return add_rules(change, GRANT, false, request);
}

static size_t add_new_lone(EntityChange *change, MrTree *request) {
        return add_rules(change, LONE_DENIAL, false, request);
}

static size_t add_old_lone(EntityChange *change, MrTree *request) {
        return add_rules(change, LONE_DENIAL, true, request);
}

static size_t add_old_grants(EntityChange *change, MrTree *request) {
        return add_rules(change, GRANT, true, request);
}

static size_t add_old_denials(EntityChange *change, MrTree *request) {
        return add_rules(change, DENIAL, true, request);
}

static int take_result(EntityChange *change _unused_, const MrTree *result, MrError *err) {
        if (kafka_error_code(result) == KAFKA_SECURITY_DISABLED)
                return mr_fail(err, MR_DENIED, NULL,
                               "the cluster has no authorizer, so it cannot store ACLs; enable "
                               "authorization in the cluster, or remove the rules");
        MR_TREE_EACH_IN (match, result, "matching_acls")
                if (kafka_error_code(match) != KAFKA_OK)
                        return kafka_error_check_in(match, err);
        return kafka_error_check_in(result, err);
}

/* Rules that another client added meanwhile do not count. */
static bool is_visible(const EntityChange *change, const MrTree *seen) {
        _cleanup_(mr_tree_freep) MrTree *missing = rules_beyond(change->now, seen);
        _cleanup_(mr_tree_freep) MrTree *deleted = rules_beyond(change->found, change->now);
        _cleanup_(mr_tree_freep) MrTree *gone = rules_beyond(change->found, seen);

        return mr_tree_size(missing) == 0 && mr_tree_size(gone) == mr_tree_size(deleted);
}

#define CREATIONS                                                                                  \
        .api = KAFKA_CREATE_ACLS, .entries = "creations", .results = "results",                    \
        .take = take_result, .target = target_of
#define DELETIONS                                                                                  \
        .api = KAFKA_DELETE_ACLS, .entries = "filters", .results = "filter_results",               \
        .take = take_result, .target = target_of

static const EntityWrite new_denials = {CREATIONS, .add = add_new_denials};
static const EntityWrite new_grants = {CREATIONS, .add = add_new_grants};
static const EntityWrite new_lone = {CREATIONS, .add = add_new_lone, .despite_failure = true};
static const EntityWrite old_lone = {DELETIONS, .add = add_old_lone};
static const EntityWrite old_grants = {DELETIONS, .add = add_old_grants, .despite_failure = true};
static const EntityWrite old_denials = {DELETIONS, .add = add_old_denials};

static const KafkaStage reading[] = {{describe}, {try_brokers}, {describe_again}, {}};
/* New grants come before old ones go, so that replacing a rule does not interrupt a client. Denials
 * come first and go last, so that no state in between allows what both the old and the new rules
 * forbid. After a failure only the old grants still go: that takes rights away and gives none. */
static const KafkaStage writing[] = {
        {list_for_denials},
        {entities_write, &new_denials},
        {entities_write, &new_grants},
        {entities_write, &new_lone}, /* see acl-denials.c */
        {entities_write, &old_lone},
        {entities_write, &old_grants},
        {entities_write, &old_denials},
        {},
};

const EntityKind entity_acl = {
        .name = "ACL",
        .describe = reading,
        .prepare = prepare,
        .create = writing,
        .alter = writing,
        .remove = writing,
        .is_visible = is_visible,
};
