#include "policy.h"

#include <fnmatch.h>
#include <string.h>

#include "internal/kafka-rules.h"
#include "labels.h"
#include "no-cluster.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/cluster/pace.h"
#include "sdk/stored.h"
#include "team.h"

#define SYNC_ANNOTATION "millrace.io/topic-sync"
#define THROTTLE_ANNOTATION "millrace.io/replication-throttle"
#define NAMESPACES_ANNOTATION "millrace.io/namespaces"
#define STRAY_USERS_ANNOTATION "millrace.io/stray-users"
#define IGNORED_USERS_ANNOTATION "millrace.io/ignored-users"
#define THROTTLE_DEFAULT (UINT64_C(50) * 1024 * 1024)
#define PASSWORD_LENGTH 32

static const char *annotation(const MrResource *resource, const char *key) {
        return resource ? mr_pairs_get(&resource->annotations, key) : NULL;
}

/* NULL: the spec has no such section. */
static const MrTree *operator_of(const MrResource *kafka, const char *kind) {
        const MrTree *section =
                mr_tree_get(mr_tree_find(kafka->tree, "spec.entityOperator", false),
                            mr_streq(kind, TOPIC_KIND) ? "topicOperator" : "userOperator");

        return mr_tree_type(section) == MR_TREE_MAP ? section : NULL;
}

static bool has_acls(const Authorization *authorization) {
        return authorization &&
               (authorization->type == AUTHORIZATION_SIMPLE ||
                (authorization->type == AUTHORIZATION_KEYCLOAK && authorization->delegates > 0) ||
                (authorization->type == AUTHORIZATION_CUSTOM && authorization->has_admin_api > 0));
}

/* Argo CD, Flux and Helm do not notice a field that another client adds to their resource. */
static bool is_tracked(const MrResource *resource) {
        static const char *const marks[] = {
                "argocd.argoproj.io/tracking-id",
                "argocd.argoproj.io/instance",
                MR_INSTANCE_LABEL,
                "kustomize.toolkit.fluxcd.io/name",
                "helm.toolkit.fluxcd.io/name",
                "meta.helm.sh/release-name",
        };

        for (size_t i = 0; i < MR_ELEMENTS(marks); i++)
                if (annotation(resource, marks[i]) || mr_pairs_get(&resource->labels, marks[i]))
                        return true;
        return mr_streq(mr_pairs_get(&resource->labels, MR_MANAGER_LABEL), "Helm");
}

bool policy_allows_two_way(const MrResource *resource) {
        const char *value = annotation(resource, SYNC_ANNOTATION);

        if (value)
                return mr_streq(value, "two-way");
        return !mr_streq(resource->kind->name, TOPIC_KIND) || !is_tracked(resource);
}

static bool is_two_way(const MrResource *kafka) {
        return operator_of(kafka, TOPIC_KIND) && policy_allows_two_way(kafka);
}

static bool has_manual_users(const MrResource *kafka) {
        return mr_tree_find(kafka->tree, "spec.inherited", false);
}

static bool asks_to_prune(const MrResource *kafka) {
        return mr_streq(annotation(kafka, STRAY_USERS_ANNOTATION), "prune");
}

MrPairs kafka_options_join(MrArena *arena, MrPairs spec, MrPairs chosen) {
        MrPairs all = {};

        if (chosen.n == 0)
                return spec;
        for (size_t i = 0; i < chosen.n + spec.n; i++) {
                const MrPair *pair = i < chosen.n ? &chosen.items[i] : &spec.items[i - chosen.n];
                mr_pairs_set(arena, &all, pair->key, pair->value);
        }
        return all;
}

static KafkaPolicy policy_of_kafka(const MrResource *kafka, MrArena *arena) {
        const KafkaSpec *spec = kafka->spec;

        return (KafkaPolicy){
                .kafka = kafka,
                .cluster = kafka->name,
                .brokers = spec->kafka->config,
                .is_two_way = is_two_way(kafka),
                .prunes = asks_to_prune(kafka) && !has_manual_users(kafka),
                .has_manual_users = has_manual_users(kafka),
                .has_acls = has_acls(spec->kafka->authorization),
                .ignored_users = annotation(kafka, IGNORED_USERS_ANNOTATION),
                .secret_prefix = mr_tree_get_string(operator_of(kafka, USER_KIND), "secretPrefix"),
                .authority = mr_arena_strf(arena, "%s-clients-ca", kafka->name),
                .validity_days = cluster_ca_days(kafka, "clientsCa", "validityDays"),
                .renewal_days = cluster_ca_days(kafka, "clientsCa", "renewalDays"),
                .password_length = PASSWORD_LENGTH,
        };
}

KafkaPolicy policy_of(const MrResource *kafka, const MrTree *standalone, MrArena *arena) {
        if (kafka)
                return policy_of_kafka(kafka, arena);
        return (KafkaPolicy){
                .is_two_way = mr_streq(mr_tree_get_string(standalone, "topic_sync"), "two-way"),
                .has_acls = mr_tree_get_bool(standalone, "acls", true),
                .ignored_users = mr_tree_get_string(standalone, "ignored_users"),
                .alterable = mr_tree_get_string(standalone, "alterable_topic_config"),
                .secret_prefix = mr_tree_get_string(standalone, "secret_prefix"),
                .authority = mr_tree_get_string(standalone, "clients_ca"),
                .validity_days = mr_tree_get_int(standalone, "validity_days", 365),
                .renewal_days = mr_tree_get_int(standalone, "renewal_days", 30),
                .password_length = mr_tree_get_int(standalone, "password_length", PASSWORD_LENGTH),
        };
}

static void add_chosen(KafkaPolicy *policy, MrArena *arena) {
        const MrTree *status = mr_resource_status(policy->kafka);
        const MrPairs chosen = mr_pairs_of(arena, mr_tree_get(status, KAFKA_CHOSEN_KEY));

        policy->has_chosen_minimum = mr_streq(mr_pairs_get(&chosen, "min.insync.replicas"), "2");
        policy->brokers = kafka_options_join(arena, policy->brokers, chosen);
}

int policy_of_tenant(const MrResource *tenant, const MrFacts *facts, MrDesired *out,
                     KafkaPolicy *ret, MrError *err) {
        const MrTree *standalone = mr_tree_get(mr_facts_view(facts, MR_SYSTEM_VIEW), "standalone");
        const char *name = mr_pairs_get(&tenant->labels, CLUSTER_LABEL),
                   *why_not = mr_facts_remembered(facts, MR_NO_CLUSTER_FACT);
        MrArena *arena = mr_parts_arena(out->parts);

        *ret = policy_of(name && !standalone && !why_not ? mr_facts_resource(facts, "Kafka", name)
                                                         : NULL,
                         standalone, arena);
        if (ret->kafka)
                add_chosen(ret, mr_parts_arena(out->parts));
        ret->cluster = name;
        ret->team = team_of(ret->kafka, tenant->ns);
        ret->unnamed = mr_facts_remembered(facts, MR_UNNAMED_FACT);
        if (ret->unnamed)
                mr_parts_warn(out->parts, MR_REASON_BEYOND_RULE, "%s", ret->unnamed);
        if (ret->kafka)
                mr_tree_set_string(out->status, MR_TENANT_CLUSTER,
                                   mr_arena_strf(arena, "%s/%s", ret->kafka->ns, ret->kafka->name));
        else if (!standalone)
                mr_tree_set_string(
                        out->status, MR_TENANT_CLUSTER,
                        mr_tree_get_string(mr_resource_status(tenant), MR_TENANT_CLUSTER));
        if (ret->kafka || standalone)
                return 0;
        if (mr_is_empty(name) && !why_not && !tenant->is_deleted)
                return mr_fail(err, MR_INVALID, "metadata.labels",
                               "a %s belongs to a cluster; add the label " CLUSTER_LABEL
                               " with the cluster's name",
                               mr_streq(tenant->kind->name, TOPIC_KIND) ? "topic" : "user");
        ret->missing = why_not ?: kafka_missing_cluster(name ? name : "", facts, tenant->ns, arena);
        ret->authority = mr_arena_strf(arena, "%s-clients-ca", name ? name : "");
        return 0;
}

uint64_t policy_default_throttle(const MrResource *kafka) {
        const MrTree *config =
                kafka ? mr_tree_find(kafka->tree, "spec.cruiseControl.config", false) : NULL;
        _cleanup_buf_ MrBuf text = {};
        uint64_t rate;

        return mr_tree_text(mr_tree_get(config, POLICY_THROTTLE_OPTION), &text) &&
                               mr_parse_bytes(mr_buf_text(&text), &rate) >= 0
                       ? rate
                       : 0;
}

bool policy_has_throttle(const MrResource *resource) {
        return annotation(resource, THROTTLE_ANNOTATION) || policy_default_throttle(resource) > 0;
}

uint64_t policy_throttle(const KafkaPolicy *policy, const MrResource *topic) {
        const char *text = policy->team ? NULL : annotation(topic, THROTTLE_ANNOTATION);
        uint64_t rate;

        text = text ? text : annotation(policy->kafka, THROTTLE_ANNOTATION);
        if (text && mr_parse_bytes(text, &rate) >= 0)
                return rate;
        return policy_default_throttle(policy->kafka ?: topic) ?: THROTTLE_DEFAULT;
}

int64_t policy_interval_ms(const MrResource *kafka) {
        int64_t topics = mr_tree_get_int(operator_of(kafka, TOPIC_KIND), "reconciliationIntervalMs",
                                         0),
                users = mr_tree_get_int(operator_of(kafka, USER_KIND), "reconciliationIntervalMs",
                                        0);

        return topics == 0 || (users > 0 && users < topics) ? users : topics;
}

static bool matches_item(const char *list, const char *separator, const char *name) {
        for (const char *at = list; !mr_is_empty(at); at += strspn(at, ", \n")) {
                const char *end = strstr(at, separator);
                size_t n = end ? (size_t) (end - at) : strlen(at);
                while (n > 0 && strchr(" \n", at[n - 1]))
                        n--;
                _cleanup_free_ char *pattern = mr_strndup(at, n);
                if (fnmatch(pattern, name, FNM_NOESCAPE) == 0)
                        return true;
                at += n;
        }
        return false;
}

/* A comma without a blank may also be part of a name, as in "CN=a,O=b". */
bool policy_list_has(const char *patterns, const char *name) {
        return matches_item(patterns, ",", name) || matches_item(patterns, ", ", name);
}

bool policy_may_alter(const KafkaPolicy *policy, const char *option) {
        return !policy->alterable || strcasecmp(policy->alterable, "ALL") == 0 ||
               matches_item(policy->alterable, ",", option);
}

bool policy_serves(const MrResource *kafka, const MrKind *kind, const char *ns) {
        return mr_streq(mr_tree_get_string(operator_of(kafka, kind->name), "watchedNamespace"),
                        ns) ||
               teams_accept(kafka, ns) ||
               policy_list_has(annotation(kafka, NAMESPACES_ANNOTATION), ns);
}

void policy_warn_of_patterns(const MrResource *kafka, MrParts *parts) {
        static const char *const paths[] = {"spec.entityOperator.topicOperator.watchedNamespace",
                                            "spec.entityOperator.userOperator.watchedNamespace"};

        for (size_t i = 0; i < MR_ELEMENTS(paths); i++) {
                const char *ns = mr_tree_find_string(kafka->tree, paths[i]);
                if (!mr_is_empty(ns) && !mr_is_object_name(ns))
                        mr_parts_warn(parts, "WatchedNamespace",
                                      "%s: matches nothing, because it takes one name; for a list "
                                      "or a pattern, use the annotation " NAMESPACES_ANNOTATION,
                                      paths[i]);
        }
}

MrTree *policy_accepted(const MrResource *kafka) {
        _cleanup_free_ char *all = mr_strf(
                "%s,%s,%s", annotation(kafka, NAMESPACES_ANNOTATION) ?: "",
                mr_tree_get_string(operator_of(kafka, TOPIC_KIND), "watchedNamespace") ?: "",
                mr_tree_get_string(operator_of(kafka, USER_KIND), "watchedNamespace") ?: "");
        MrTree *set = mr_tree_new_map();

        for (char *rest = all, *one; (one = strsep(&rest, ", \n"));)
                if (*one)
                        mr_tree_set(set, one, NULL);
        return set;
}

MrStrings policy_lists(const MrResource *kafka, MrArena *arena) {
        MrStrings kinds = {};

        if (!kafka || is_two_way(kafka) || teams_of(kafka))
                mr_strings_add(arena, &kinds, TOPIC_ENTITY);
        if (!kafka || operator_of(kafka, USER_KIND) || annotation(kafka, STRAY_USERS_ANNOTATION) ||
            has_manual_users(kafka) || teams_of(kafka)) {
                mr_strings_add(arena, &kinds, ACL_ENTITY);
                mr_strings_add(arena, &kinds, PASSWORD_ENTITY);
                mr_strings_add(arena, &kinds, QUOTA_ENTITY);
        }
        return kinds;
}

static int admit_prefix(const MrResource *kafka, MrError *err) {
        const char *prefix = mr_tree_get_string(operator_of(kafka, USER_KIND), "secretPrefix");
        _cleanup_free_ char *name = mr_strf("%sa", prefix ? prefix : "");

        if (mr_is_object_name(name))
                return 0;
        return mr_fail(err, MR_INVALID, "spec.entityOperator.userOperator.secretPrefix",
                       "the name of a Secret cannot begin with this; use lower-case letters, "
                       "digits, '-' and '.'");
}

int policy_admit(const MrResource *resource, MrError *err) {
        static const struct {
                const char *key, *pattern, *form;
        } rules[] = {
                {SYNC_ANNOTATION, "one-way|two-way", "one-way or two-way"},
                {STRAY_USERS_ANNOTATION, "report|prune", "report or prune"},
                {THROTTLE_ANNOTATION, "[0-9]{1,9}(k|M|G|Ki|Mi|Gi)?",
                 "bytes per second such as 50Mi, or 0 for no limit"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rules); i++) {
                const char *value = annotation(resource, rules[i].key);
                if (value && !mr_matches(value, rules[i].pattern))
                        return mr_fail(err, MR_INVALID, "metadata.annotations",
                                       "%s has an unknown value; use %s", rules[i].key,
                                       rules[i].form);
        }
        if (asks_to_prune(resource) && has_manual_users(resource))
                return mr_fail(err, MR_INVALID, "metadata.annotations",
                               "the users of an adopted cluster are never pruned; "
                               "remove " STRAY_USERS_ANNOTATION
                               ", and delete them with Kafka's tools");
        int r = kafka_pace_admit(resource, err);
        return r >= 0 && resource->kind == &kafka_kind ? admit_prefix(resource, err) : r;
}
