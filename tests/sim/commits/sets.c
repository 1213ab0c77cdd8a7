/* Turns settings into documents.
 *
 *      acls=on super=ann,bob everyone=true     authorization, and allow.everyone.if.no.acl.found
 *      ms=720h minutes=60 hours=24             the brokers' retention
 *      policy=compact bytes=500000 minimum=2   their cleanup, largest message and minimum ISR
 *      orders.ms=720h pairs.minimum=1 …        the same for a topic
 *      9093=main/scram                         a listener: plain, ssl, tls, sasl or scram
 *      ann=tls/read+pairs                      a user: scram, tls or external, and its rules
 *      ann.resource=anna                       another name for its KafkaUser, but not in Kafka
 *      access=ann/main                         a KafkaAccess: a user or nobody, and a listener
 *      window=closed pause=2m                  the pace of a roll
 *      heap=512m version=4.3.1 brokers=4       reasons for a roll, and a new broker */

#include <ctype.h>
#include <string.h>

#include "commits.h"

#define ANNOTATION(name) "metadata.annotations[\"millrace.io/" name "\"]"
#define RULE(type, name, pattern, operations)                                                      \
        "{type: " type ", resource: {type: topic, name: '" name "', patternType: " pattern         \
        "}, operations: [" operations "]}"

static const MrPair rules[] = {
        {"read", RULE("allow", "orders", "literal", "Read")},
        {"write", RULE("allow", "orders", "literal", "Write")},
        {"orders", RULE("allow", "orders", "literal", "Read, Write")},
        {"prefix", RULE("allow", "ord", "prefix", "Read, Write")},
        {"pairs", RULE("allow", "pairs", "literal", "Read, Write")},
        {"all", RULE("allow", "*", "literal", "All")},
        {"deny", RULE("deny", "orders", "literal", "Write")},
};

static const struct {
        const char *setting, *of_broker, *of_topic;
} options[] = {
        {"ms", "log.retention.ms", "retention.ms"},
        {"minutes", "log.retention.minutes"},
        {"hours", "log.retention.hours"},
        {"policy", "log.cleanup.policy", "cleanup.policy"},
        {"bytes", "message.max.bytes", "max.message.bytes"},
        {"minimum", "min.insync.replicas", "min.insync.replicas"},
        {"everyone", "allow.everyone.if.no.acl.found"},
};

typedef struct Builder {
        MrArena *arena;
        const MrTree *settings;
        MrTree *set, *kafka;
} Builder;

void settings_edit(MrTree *settings, char *words) {
        for (char *value; (value = strsep(&words, " "));) {
                const char *key = strsep(&value, "=");
                if (!value || mr_streq(value, "-"))
                        mr_tree_remove(settings, key);
                else
                        mr_tree_set_string(settings, key, value);
        }
}

/* A copy that the caller may split, or NULL. `owner` may be NULL. */
static char *setting(const Builder *b, const char *owner, const char *key) {
        const char *value = mr_tree_get_string(
                b->settings, owner ? mr_arena_strf(b->arena, "%s.%s", owner, key) : key);

        return value ? mr_arena_strdup(b->arena, value) : NULL;
}

static MrTree *yaml(const char *text) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        if (mr_yaml_read(text, strlen(text), "a set", &list, NULL, NULL) < 0)
                abort();
        return mr_tree_copy(mr_tree_at(list, 0));
}

static void put_text(MrTree *document, const char *path, const char *text) {
        if (text)
                slip_put(document, path, mr_tree_new_string(text));
}

static MrTree *add_document(const Builder *b, const char *kind, const char *name,
                            const char *spec) {
        return mr_tree_set(b->set, mr_arena_strf(b->arena, "%s/%s", kind, name),
                           yaml(mr_arena_strf(b->arena,
                                              "{apiVersion: kafka.strimzi.io/v1, kind: %s, "
                                              "metadata: {name: %s, labels: {strimzi.io/cluster: "
                                              "c}}, spec: {%s}}",
                                              kind, name, spec)));
}

static MrTree *config_of(const Builder *b, const char *topic) {
        MrTree *config = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(options); i++) {
                const char *value = setting(b, topic, options[i].setting),
                           *key = topic ? options[i].of_topic : options[i].of_broker;
                if (value && key)
                        mr_tree_set(config, key,
                                    mr_ends_with(value, "h")
                                            ? mr_tree_new_int(atoll(value) * 3600000)
                                            : yaml(value));
        }
        return config;
}

static void add_topic(const Builder *b, const char *name, const char *spec) {
        slip_put(add_document(b, "KafkaTopic", name, spec), "spec.config", config_of(b, name));
}

static void add_listener(const Builder *b, const char *port) {
        char *kind = setting(b, NULL, port);
        const char *name = strsep(&kind, "/");
        MrTree *listener = tree_add_named(mr_tree_find(b->kafka, "spec.kafka", false), "listeners",
                                          "name", name);

        mr_tree_set_int(listener, "port", atoi(port));
        mr_tree_set_string(listener, "type", "internal");
        mr_tree_set_bool(listener, "tls", !mr_streq(kind, "plain") && !mr_streq(kind, "sasl"));
        if (!mr_streq(kind, "plain") && !mr_streq(kind, "ssl"))
                put_text(listener, "authentication.type",
                         mr_streq(kind, "tls") ? "tls" : "scram-sha-512");
}

static void add_authorization(const Builder *b) {
        MrTree *authorization = mr_tree_set(mr_tree_find(b->kafka, "spec.kafka", false),
                                            "authorization", yaml("{type: simple}"));

        for (char *rest = setting(b, NULL, "super"), *name; (name = strsep(&rest, ","));) {
                MrTree *list = mr_tree_need_list(authorization, "superUsers");
                mr_tree_append(list, mr_tree_new_string(name));
                if (!mr_streq(name, "ANONYMOUS"))
                        mr_tree_append(list,
                                       mr_tree_new_string(mr_arena_strf(b->arena, "CN=%s", name)));
        }
}

static void add_user(const Builder *b, const char *name) {
        char *rest = setting(b, NULL, name);
        const char *type = strsep(&rest, "/"), *resource = setting(b, name, "resource");
        const bool is_scram = mr_streq(type, "scram"), is_external = mr_streq(type, "external");

        if (!type)
                return;
        /* The name of a user of the type tls is always that of its resource. */
        MrTree *user = add_document(b, "KafkaUser",
                                    resource && (is_scram || is_external) ? resource : name, "");

        put_text(user, "spec.authentication.type",
                 is_scram      ? "scram-sha-512"
                 : is_external ? "tls-external"
                               : "tls");
        if (resource && (is_scram || is_external))
                put_text(user, ANNOTATION("username"),
                         mr_arena_strf(b->arena, "%s%s", is_scram ? "" : "CN=", name));
        if (rest)
                slip_put(user, "spec.authorization", yaml("{type: simple, acls: []}"));
        for (const char *word; (word = strsep(&rest, "+"));)
                for (size_t i = 0; i < MR_ELEMENTS(rules); i++)
                        if (mr_streq(rules[i].key, word))
                                mr_tree_append(mr_tree_find(user, "spec.authorization.acls", false),
                                               yaml(rules[i].value));
}

static void add_access(const Builder *b, char *listener) {
        const char *user = strsep(&listener, "/");
        MrTree *access = mr_tree_set(b->set, "KafkaAccess/access",
                                     yaml("{apiVersion: access.strimzi.io/v1alpha1, kind: "
                                          "KafkaAccess, metadata: {name: access}, spec: {kafka: "
                                          "{name: c}}}"));

        put_text(access, "spec.kafka.listener", listener);
        if (mr_streq(user, "nobody"))
                return;
        slip_put(access, "spec.user", yaml("{apiGroup: kafka.strimzi.io, kind: KafkaUser}"));
        put_text(access, "spec.user.name", user);
}

static void add_broker(const Builder *b) {
        if (mr_tree_find(b->kafka, "spec.kafka.replicas", false))
                slip_put(b->kafka, "spec.kafka.replicas", mr_tree_new_int(4));
        else
                add_document(b, "KafkaNodePool", "more",
                             "replicas: 1, roles: [broker], storage: {type: persistent-claim, "
                             "size: 1Gi}");
}

static void edit_kafka(const Builder *b) {
        slip_put(b->kafka, "spec.kafka.config", config_of(b, NULL));
        slip_put(b->kafka, "spec.kafka.listeners", NULL);
        for (size_t i = 0; i < mr_tree_size(b->settings); i++)
                if (isdigit((unsigned char) *mr_tree_key(b->settings, i)))
                        add_listener(b, mr_tree_key(b->settings, i));
        if (!set_listeners(b->set))
                slip_put(b->kafka, "spec.kafka.listeners",
                         yaml("[{name: main, port: 9092, type: internal, tls: false}]"));
        if (setting(b, NULL, "acls"))
                add_authorization(b);
        if (setting(b, NULL, "window"))
                put_text(b->kafka, ANNOTATION("roll-windows"), "* * 2 29 2 ?");
        put_text(b->kafka, ANNOTATION("roll-pause"), setting(b, NULL, "pause"));
        put_text(b->kafka, "spec.kafka.jvmOptions[\"-Xmx\"]", setting(b, NULL, "heap"));
        put_text(b->kafka, "spec.kafka.version", setting(b, NULL, "version"));
        if (setting(b, NULL, "brokers"))
                add_broker(b);
}

MrTree *set_of(const SlipCluster *cluster, const MrTree *settings) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrTree *set = slip_documents(cluster);
        const Builder b = {arena, settings, set, mr_tree_get(set, "Kafka/c")};

        edit_kafka(&b);
        mr_tree_remove(set, "KafkaTopic/single");
        add_topic(&b, "orders", "partitions: 3, replicas: 3");
        add_topic(&b, "pairs", "partitions: 1, replicas: 2");
        add_user(&b, "ann");
        add_user(&b, "bob");
        add_user(&b, "cat");
        if (setting(&b, NULL, "access"))
                add_access(&b, setting(&b, NULL, "access"));
        return set;
}
