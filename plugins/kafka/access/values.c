/* The keys of the Secret of a KafkaAccess. Frameworks spell them differently, so some values have
 * several keys. */

#include "kafka-access.h"

#include <string.h>

#include "plugins/kafka/listeners/listener.h"

#define UNKNOWN_RECHECK_SEC 15
#define TRUST_KEY "ssl.truststore.crt"
#define PEM_BEGIN "-----BEGIN CERTIFICATE-----"

static void set(KafkaAccess *access, const char *key, const char *value) {
        if (value)
                mr_pairs_set(access->arena, &access->values, key, value);
}

static AccessState lacks(KafkaAccess *access, AccessState state, const char *reason,
                         const char *text) {
        desired_lacks(access->out, reason, text);
        return state;
}

static MrBoundName name_at(const KafkaAccess *access, const char *path) {
        return mr_bound_name(mr_tree_find(access->resource->tree, path, false),
                             access->resource->ns);
}

/* No event tells that an unknown resource is missing for certain, so the pass is repeated. */
static AccessState lacks_resource(KafkaAccess *access, const char *kind, MrBoundName name,
                                  AccessState if_missing) {
        bool is_known = mr_facts_bound(access->facts, kind, name).is_known;

        access->out->recheck_sec = is_known ? 0 : UNKNOWN_RECHECK_SEC;
        return lacks(access, is_known ? if_missing : ACCESS_WAITS, REASON_MISSING,
                     mr_arena_strf(access->arena, "the %s %s/%s %s", kind, name.ns, name.name,
                                   is_known ? "is missing; create it, or correct the spec"
                                            : "has not been read; it may be missing or refused"));
}

/* --- the user */

static void add_password(KafkaAccess *access, const char *name, const MrPairs *secret) {
        set(access, "username", name);
        set(access, "user", name);
        set(access, "sasl.mechanism", "SCRAM-SHA-512");
        set(access, "saslMechanism", "SCRAM-SHA-512");
        set(access, "password", mr_pairs_get(secret, "password"));
        set(access, "sasl.jaas.config", mr_pairs_get(secret, "sasl.jaas.config"));
}

static AccessState add_credentials(KafkaAccess *access, const MrResource *user) {
        const MrTree *status = mr_tree_get(user->tree, "status");
        const char *name = mr_tree_get_string(status, "secret");
        bool is_tls = user_has_type(user->spec, USER_TLS);

        if (!is_tls && !user_has_type(user->spec, USER_SCRAM_SHA_512))
                return ACCESS_COMPLETE;
        MrPairs secret =
                name ? mr_facts_bound(access->facts, "Secret", (MrBoundName){user->ns, name}).values
                     : (MrPairs){};
        if (!mr_pairs_get(&secret, is_tls ? "user.key" : "password"))
                return lacks(access, ACCESS_WAITS, REASON_MISSING,
                             mr_arena_strf(access->arena,
                                           "the KafkaUser %s/%s has no credentials yet", user->ns,
                                           user->name));
        if (is_tls) {
                set(access, "ssl.keystore.crt", mr_pairs_get(&secret, "user.crt"));
                set(access, "ssl.keystore.key", mr_pairs_get(&secret, "user.key"));
        } else
                add_password(access, mr_tree_get_string(status, "username"), &secret);
        return ACCESS_COMPLETE;
}

static AccessState add_user(KafkaAccess *access, const UserSpec **ret) {
        MrBoundName name = name_at(access, "spec.user");
        const MrResource *user = mr_facts_bound(access->facts, user_kind.name, name).resource;
        const char *ns = access->resource->ns;

        if (!user)
                return lacks_resource(access, user_kind.name, name, ACCESS_REVOKED);
        if (!mr_streq(user->ns, ns) &&
            !policy_list_has(mr_pairs_get(&user->annotations, ACCESS_ANNOTATION), ns))
                return lacks(access, ACCESS_REVOKED, "NotShared",
                             mr_arena_strf(access->arena,
                                           "the KafkaUser %s/%s does not share its credentials "
                                           "with the namespace %s; add %s to its "
                                           "annotation " ACCESS_ANNOTATION,
                                           user->ns, user->name, ns, ns));
        *ret = user->spec;
        return add_credentials(access, user);
}

/* --- the listener */

/* `user` may be NULL. One without authentication logs in by means that only its listener knows. */
static bool suits(const Listener *listener, const UserSpec *user) {
        if (!user || !listener->authentication)
                return !user;
        return !user->authentication ||
               listener_has(listener, user_has_type(user, USER_SCRAM_SHA_512)
                                              ? AUTHENTICATION_SCRAM_SHA_512
                                              : AUTHENTICATION_TLS);
}

static bool comes_before(const Listener *a, const Listener *b) {
        bool is_internal = a->type == LISTENER_INTERNAL;

        return is_internal != (b->type == LISTENER_INTERNAL) ? is_internal
                                                             : strcmp(a->name, b->name) < 0;
}

static const Listener *choose_listener(const char *named, const KafkaSpec *kafka,
                                       const UserSpec *user) {
        const MrList *listeners = &kafka->kafka->listeners;
        const Listener *best = NULL;

        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (suits(listener, user) && (!named || mr_streq(listener->name, named)) &&
                    (!best || comes_before(listener, best)))
                        best = listener;
        }
        return named || !user || user->authentication ? best : NULL;
}

static MrStrings bundled(KafkaAccess *access, const MrResource *kafka) {
        MrBoundName name = {kafka->ns, cluster_trust(access->arena, kafka)};
        MrPairs bundle = mr_facts_bound(access->facts, "Secret", name).values;
        MrStrings all = {};

        for (const char *at = strstr(mr_pairs_get(&bundle, CLUSTER_TRUST_KEY) ?: "", PEM_BEGIN),
                        *next;
             at; at = next) {
                next = strstr(at + 1, PEM_BEGIN);
                mr_strings_add(access->arena, &all,
                               next ? mr_arena_strndup(access->arena, at, (size_t) (next - at))
                                    : at);
        }
        return all;
}

/* A user who replaces their own CA leaves only the new certificate in its Secret. The nodes' bundle
 * has the former one for as long as nodes present it. */
static const char *with_bundle(KafkaAccess *access, const MrResource *kafka, const char *text) {
        MrStrings all = bundled(access, kafka);

        for (size_t i = 0; i < all.n; i++)
                if (!strstr(text, all.items[i]))
                        text = mr_arena_strf(access->arena, "%s%s%s", text,
                                             mr_ends_with(text, "\n") ? "" : "\n", all.items[i]);
        return text;
}

static AccessState add_listener(KafkaAccess *access, const MrResource *kafka,
                                const Listener *listener) {
        const MrTree *status = mr_tree_element(mr_tree_find(kafka->tree, "status.listeners", false),
                                               "name", listener->name);
        const char *servers = mr_tree_get_string(status, "bootstrapServers"),
                   *trusted = mr_tree_string(mr_tree_at(mr_tree_get(status, "certificates"), 0));
        bool has_own = listener->configuration && listener->configuration->key_pair,
             is_inherited = mr_tree_find(kafka->tree, "spec.inherited", false);

        if (!servers || (listener->tls > 0 && !trusted && !is_inherited))
                return lacks(access, ACCESS_WAITS, NULL,
                             mr_arena_strf(access->arena,
                                           "the listener %s of the Kafka %s/%s has no %s yet",
                                           listener->name, kafka->ns, kafka->name,
                                           servers ? "certificate" : "address"));
        set(access, SERVERS_KEY, servers);
        set(access, "bootstrapServers", servers);
        set(access, "bootstrap-servers", servers);
        set(access, "security.protocol", listener_protocol(listener));
        set(access, "securityProtocol", listener_protocol(listener));
        set(access, TRUST_KEY, trusted && !has_own ? with_bundle(access, kafka, trusted) : trusted);
        return ACCESS_COMPLETE;
}

static AccessState add_cluster(KafkaAccess *access, const UserSpec *user) {
        MrBoundName name = name_at(access, kafka_access_kind.about_label);
        const MrResource *kafka = mr_facts_bound(access->facts, kafka_kind.name, name).resource;
        const char *named = access->spec->kafka->listener;

        if (!kafka)
                return lacks_resource(access, kafka_kind.name, name, ACCESS_WAITS);
        const Listener *listener = choose_listener(named, kafka->spec, user);
        if (listener)
                return add_listener(access, kafka, listener);
        return lacks(access, ACCESS_WAITS, "NoListener",
                     mr_arena_strf(access->arena,
                                   "the Kafka %s/%s has no listener%s%s%s; name a suitable one in "
                                   "spec.kafka.listener",
                                   name.ns, name.name, named ? " " : "", named ?: "",
                                   user ? " with the user's type of authentication" : ""));
}

/* The user comes first, so that no fault of the cluster delays a revocation. */
AccessState kafka_access_collect(KafkaAccess *access) {
        const UserSpec *user = NULL;
        AccessState state = access->spec->user ? add_user(access, &user) : ACCESS_COMPLETE;

        access->knows_user = !access->spec->user || user;
        set(access, "type", "kafka");
        set(access, "provider", "strimzi");
        return state == ACCESS_COMPLETE ? add_cluster(access, user) : state;
}

static bool is_credential(const char *key) {
        return mr_matches(key, "user|username|password|sasl.*|ssl\\.keystore\\..*");
}

/* A listener with its own certificate has nothing in common with the nodes' bundle. */
static const char *with_new_authority(KafkaAccess *access, const char *trusted) {
        MrBoundName name = name_at(access, kafka_access_kind.about_label);
        const MrResource *kafka = mr_facts_bound(access->facts, kafka_kind.name, name).resource;
        MrStrings all = kafka ? bundled(access, kafka) : (MrStrings){};

        for (size_t i = 0; kafka && i < all.n; i++)
                if (strstr(trusted, all.items[i]))
                        return with_bundle(access, kafka, trusted);
        return trusted;
}

MrPairs kafka_access_keep(KafkaAccess *access, MrPairs stored) {
        for (size_t i = 0; i < stored.n; i++) {
                const MrPair *pair = &stored.items[i];
                if (mr_streq(pair->key, TRUST_KEY))
                        set(access, pair->key, with_new_authority(access, pair->value));
                else if (!access->knows_user || !is_credential(pair->key))
                        set(access, pair->key, pair->value);
        }
        return access->values;
}
