/* The keys of the Secret of a KafkaAccess. Frameworks spell them differently, so some values have
 * several keys. */

#include "kafka-access.h"

#include <string.h>

#include "chain.h"
#include "java-properties.h"
#include "plugins/common/in-force.h"
#include "plugins/kafka/listeners/listener.h"

#define RECHECK_SEC 15
#define TRUST_KEY "ssl.truststore.crt"
#define PEM_BEGIN "-----BEGIN CERTIFICATE-----"

static MrBoundName name_at(const KafkaAccess *access, const char *path) {
        return mr_bound_name(mr_tree_find(access->resource->tree, path, false),
                             access->resource->ns);
}

/* No event tells that an unknown resource is missing for certain, so the pass is repeated. */
static AccessState lacks_resource(KafkaAccess *access, const char *kind, MrBoundName name,
                                  AccessState if_missing) {
        bool is_known = mr_facts_bound(access->facts, kind, name).is_known;

        access->out->recheck_sec = is_known ? 0 : RECHECK_SEC;
        return kafka_access_lacks(
                access, is_known ? if_missing : ACCESS_WAITS, REASON_MISSING,
                mr_arena_strf(access->arena, "the %s %s/%s %s", kind, name.ns, name.name,
                              is_known ? "is missing; create it, or correct the spec"
                                       : "has not been read; it may be missing or refused"));
}

/* --- the user */

static AccessState add_user(KafkaAccess *access, const UserSpec **ret) {
        MrBoundName name = name_at(access, "spec.user");
        const MrResource *user = mr_facts_bound(access->facts, user_kind.name, name).resource;
        const char *ns = access->resource->ns;

        if (!user)
                return lacks_resource(access, user_kind.name, name,
                                      kafka_access_has_kept_credentials(access, name)
                                              ? ACCESS_WAITS
                                              : ACCESS_REVOKED);
        if (!mr_streq(user->ns, ns) &&
            !policy_list_has(mr_pairs_get(&user->annotations, ACCESS_ANNOTATION), ns))
                return kafka_access_lacks(
                        access, ACCESS_REVOKED, "NotShared",
                        mr_arena_strf(access->arena,
                                      "the KafkaUser %s/%s does not share its credentials "
                                      "with the namespace %s; add %s to its "
                                      "annotation " ACCESS_ANNOTATION,
                                      user->ns, user->name, ns, ns));
        *ret = user->spec;
        access->knows_user = true;
        return kafka_access_add_credentials(access, user);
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

/* Why the brokers do not serve the listener of the spec yet, or NULL. */
static const char *why_not_open(const KafkaAccess *access, const MrResource *kafka,
                                const Listener *listener) {
        const bool is_scram = listener_has(listener, AUTHENTICATION_SCRAM_SHA_512);

        if (listener->inherited)
                return NULL;
        return in_force_listener_waits(access->arena, access->facts, kafka,
                                       (InForceClient){listener->port, listener_protocol(listener),
                                                       is_scram ? "SCRAM-SHA-512" : NULL,
                                                       listener->authentication,
                                                       .follows_port = true});
}

/* 2 for the listener that the Secret has. After a change of all its addresses, only the protocol
 * still hints at it. */
static int nearness_of(const KafkaAccess *access, const MrResource *kafka,
                       const Listener *listener) {
        const MrPairs stored = kafka_access_stored(access);
        const MrTree *status = mr_tree_element(mr_tree_get(mr_resource_status(kafka), "listeners"),
                                               "name", listener->name);
        _cleanup_(mr_tree_freep)
                MrTree *old = mr_properties_split(mr_pairs_get(&stored, SERVERS_KEY), ','),
                       *now = mr_properties_split(mr_tree_get_string(status, "bootstrapServers"),
                                                  ',');

        MR_TREE_EACH (server, old)
                if (mr_tree_has_string(now, mr_tree_string(server)))
                        return 2;
        return mr_streq(mr_pairs_get(&stored, "security.protocol"), listener_protocol(listener));
}

static bool is_better(const KafkaAccess *access, const MrResource *kafka, const Listener *a,
                      const Listener *b) {
        const int lead = nearness_of(access, kafka, a) - nearness_of(access, kafka, b);

        if (lead != 0)
                return lead > 0;
        /* Both kinds suit only a Secret without a user, which has no credentials. */
        if (!a->authentication != !b->authentication)
                return !a->authentication;
        return listener_is_preferred(a, b);
}

/* With `awaited`, it chooses among the open listeners that can stand in for that one. */
static const Listener *choose_listener(const KafkaAccess *access, const MrResource *kafka,
                                       const UserSpec *user, const Listener *awaited) {
        const MrList *listeners = &((const KafkaSpec *) kafka->spec)->kafka->listeners;
        const char *named = access->spec->kafka->listener;
        const Listener *best = NULL;

        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (awaited &&
                    (listener->type != awaited->type || why_not_open(access, kafka, listener)))
                        continue;
                if (suits(listener, user) && (!named || mr_streq(listener->name, named)) &&
                    (!best || is_better(access, kafka, listener, best)))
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

/* The status has the listener's chain, and then its CA if that is known. Certificates are public,
 * so they need no consent. */
static const char *own_trust(KafkaAccess *access, const Listener *listener,
                             const MrTree *certificates) {
        const char *chain = mr_tree_string(mr_tree_at(certificates, 0)),
                   *authority = mr_tree_string(mr_tree_at(certificates, 1));

        if (!authority && !mr_chain_has_root(chain))
                mr_parts_warn(access->out->parts, "UnknownAuthority",
                              TRUST_KEY
                              " lacks the root CA of the listener %s, so some clients cannot "
                              "verify the brokers; add that CA as ca.crt to the Secret %s",
                              listener->name, listener->configuration->key_pair->secret);
        return authority ?: chain;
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
                return kafka_access_lacks(
                        access, ACCESS_WAITS, NULL,
                        mr_arena_strf(access->arena,
                                      "the listener %s of the Kafka %s/%s has no %s yet",
                                      listener->name, kafka->ns, kafka->name,
                                      servers ? "certificate" : "address"));
        kafka_access_set(access, SERVERS_KEY, servers);
        kafka_access_set(access, "bootstrapServers", servers);
        kafka_access_set(access, "bootstrap-servers", servers);
        kafka_access_set(access, "security.protocol", listener_protocol(listener));
        kafka_access_set(access, "securityProtocol", listener_protocol(listener));
        if (trusted)
                kafka_access_set(
                        access, TRUST_KEY,
                        has_own ? own_trust(access, listener, mr_tree_get(status, "certificates"))
                                : with_bundle(access, kafka, trusted));
        return ACCESS_COMPLETE;
}

/* Until the brokers serve a new listener, the Secret has an open one, or stays as it is. */
static AccessState add_when_open(KafkaAccess *access, const MrResource *kafka, const UserSpec *user,
                                 const Listener *listener) {
        const char *waits = why_not_open(access, kafka, listener);

        if (!waits)
                return add_listener(access, kafka, listener);
        const Listener *open = choose_listener(access, kafka, user, listener);

        access->out->recheck_sec = RECHECK_SEC;
        kafka_access_lacks(access, ACCESS_WAITS, NULL,
                           mr_arena_strf(access->arena,
                                         "its Secret gets the listener %s after the roll: %s%s",
                                         listener->name, waits,
                                         open ? ""
                                              : "; keep its present listener until then, or its "
                                                "clients are refused"));
        return open ? add_listener(access, kafka, open) : ACCESS_WAITS;
}

static AccessState add_cluster(KafkaAccess *access, const UserSpec *user, AccessState of_user) {
        MrBoundName name = name_at(access, kafka_access_kind.about_label);
        const MrResource *kafka = mr_facts_bound(access->facts, kafka_kind.name, name).resource;
        const char *named = access->spec->kafka->listener;

        if (!kafka)
                return lacks_resource(access, kafka_kind.name, name, ACCESS_WAITS);
        const Listener *listener = choose_listener(access, kafka, user, NULL);
        if (listener)
                return of_user == ACCESS_COMPLETE ? add_when_open(access, kafka, user, listener)
                                                  : of_user;
        return kafka_access_lacks(
                access, ACCESS_WAITS, "NoListener",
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

        access->knows_user |= !access->spec->user;
        kafka_access_set(access, "type", "kafka");
        kafka_access_set(access, "provider", "strimzi");
        /* A wrong listener shows even before the user has credentials. */
        return state == ACCESS_COMPLETE || (state == ACCESS_WAITS && user)
                       ? add_cluster(access, user, state)
                       : state;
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
                        kafka_access_set(access, pair->key,
                                         with_new_authority(access, pair->value));
                else if (!access->knows_user || !is_credential(pair->key))
                        kafka_access_set(access, pair->key, pair->value);
        }
        return access->values;
}
