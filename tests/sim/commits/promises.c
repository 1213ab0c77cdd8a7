/* What one set of resources gives an application. Only the documents are read. */

#include "commits.h"
#include "sim/world/messages/private.h"

static const MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

static const char *text_at(const MrTree *tree, const char *path) {
        return mr_tree_string(find(tree, path));
}

static const MrTree *kafka_of(const MrTree *set) {
        return find(mr_tree_get(set, "Kafka/c"), "spec.kafka");
}

/* --- logins */

const MrTree *set_listeners(const MrTree *set) {
        return mr_tree_get(kafka_of(set), "listeners");
}

Endpoint endpoint_of(const MrTree *listener) {
        static const char *const protocols[2][2] = {{"PLAINTEXT", "SSL"},
                                                    {"SASL_PLAINTEXT", "SASL_SSL"}};
        const char *type = text_at(listener, "authentication.type");

        return (Endpoint){(int) mr_tree_get_int(listener, "port", 0),
                          protocols[mr_streq(type, "scram-sha-512")]
                                   [mr_tree_get_bool(listener, "tls", false)],
                          mr_streq(type, "tls")};
}

Login login_of(MrArena *arena, const MrTree *user) {
        const char *resource = text_at(user, "metadata.name"),
                   *name = text_at(user, "metadata.annotations[\"millrace.io/username\"]");
        const bool is_scram = mr_streq(text_at(user, "spec.authentication.type"), "scram-sha-512");

        return (Login){
                mr_arena_strdup(arena, resource),
                mr_arena_strf(arena, "%s%s", name || is_scram ? "" : "CN=", name ?: resource),
                is_scram};
}

static bool is_named(const MrTree *document, const char *name) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        return mr_streq(text_at(document, "kind"), "KafkaUser") &&
               mr_streq(login_of(arena, document).name, name);
}

/* Each resource has a password of its own, but a certificate has only a name. */
bool set_has_user(const MrTree *set, Login login) {
        MR_TREE_EACH (document, set)
                if (is_named(document, login.name) &&
                    (!login.is_scram ||
                     mr_streq(text_at(document, "metadata.name"), login.resource)))
                        return true;
        return !login.resource;
}

const char *set_authenticates(const MrTree *set, Endpoint endpoint, Login login) {
        MR_TREE_EACH (listener, set_listeners(set)) {
                const Endpoint own = endpoint_of(listener);
                if (own.port != endpoint.port || !mr_streq(own.protocol, endpoint.protocol))
                        continue;
                if (mr_starts_with(own.protocol, "SASL_"))
                        return login.is_scram ? login.name : NULL;
                if (login.is_scram)
                        return NULL;
                return own.wants_certificate ? login.name : "ANONYMOUS";
        }
        return NULL;
}

/* Without a user and the name of a listener, it may get any listener. */
bool set_offers_access(const MrTree *set, Login login, const MrTree *listener) {
        const MrTree *access = mr_tree_get(set, "KafkaAccess/access");
        const char *named = text_at(access, "spec.kafka.listener"),
                   *type = !login.resource  ? NULL
                           : login.is_scram ? "scram-sha-512"
                                            : "tls";
        _cleanup_free_ char *key = mr_strf("KafkaUser/%s", login.resource ?: "");
        const MrTree *user = mr_tree_get(set, key);

        return access && mr_streq(text_at(access, "spec.user.name"), login.resource) &&
               (!login.resource || is_named(user, login.name)) &&
               mr_streq(text_at(user, "spec.authentication.type"), type) &&
               mr_streq(text_at(listener, "authentication.type"), type) &&
               (named ? mr_streq(named, text_at(listener, "name")) : login.resource != NULL);
}

/* --- rights */

static bool is_about(const MrTree *rule, const char *topic) {
        const char *name = text_at(rule, "resource.name");

        return mr_streq(text_at(rule, "resource.patternType"), "prefix")
                       ? mr_starts_with(topic, name)
                       : mr_streq(name, topic) || mr_streq(name, "*");
}

static bool covers(const MrTree *rule, bool reads) {
        const MrTree *operations = mr_tree_get(rule, "operations");

        return mr_tree_has_string(operations, "All") ||
               mr_tree_has_string(operations, reads ? "Read" : "Write");
}

bool set_authorizes(const MrTree *set, const char *name, const char *topic, bool reads) {
        const MrTree *authorization = mr_tree_get(kafka_of(set), "authorization");
        bool has_rules = false, is_allowed = false;

        if (!authorization || mr_tree_has_string(mr_tree_get(authorization, "superUsers"), name))
                return true;
        MR_TREE_EACH (user, set)
                MR_TREE_EACH (rule, find(user, "spec.authorization.acls")) {
                        has_rules |= is_about(rule, topic);
                        if (!is_about(rule, topic) || !covers(rule, reads) || !is_named(user, name))
                                continue;
                        if (mr_streq(text_at(rule, "type"), "deny"))
                                return false;
                        is_allowed = true;
                }
        return has_rules ? is_allowed
                         : mr_tree_bool(find(kafka_of(set),
                                             "config[\"allow.everyone.if.no.acl.found\"]"),
                                        false);
}

/* --- topics */

TopicLimits set_limits(const MrTree *set, const char *topic) {
        _cleanup_free_ char *key = mr_strf("KafkaTopic/%s", topic);
        const MrTree *spec = mr_tree_get(mr_tree_get(set, key), "spec");
        _cleanup_(mr_tree_freep)
                MrTree *own = wishes_as_text(mr_tree_get(spec, "config")),
                       *file = wishes_as_text(mr_tree_get(kafka_of(set), "config"));
        const SimOptions options = {.topic = own, .file = file};

        return (TopicLimits){options_retention_ms(options), options_message_bytes(options),
                             atoll(mr_tree_get_string(own, "retention.ms") ?: "0"),
                             mr_tree_get_int(spec, "replicas", 0) >
                                     (int64_t) options_minimum(options)};
}
