/* A user's credentials, and whether they may leave their namespace. The writer of a KafkaUser can
 * name any Secret there, so the user's consent covers only what millrace generated for it. */

#include "kafka-access.h"

#include <string.h>

#include "internal/certificates.h"
#include "secret-notes.h"

#define NO_EXEMPTION "none"
#define UNKNOWN_SOURCE "unknown"

typedef struct Credential {
        const MrResource *user;
        const char *copy_key; /* in the Secret of the KafkaAccess */
        const char *value;
        const char *source; /* "SECRET/KEY"; NULL: it was generated for the user */
        const char *guess;  /* the spec's source, if the value may have another one */
} Credential;

static MrBoundFact secret_of(const KafkaAccess *access, const MrResource *user, const char *name) {
        return mr_facts_bound(access->facts, "Secret", (MrBoundName){user->ns, name});
}

static const char *copied(const KafkaAccess *access, const char *key) {
        MrBoundName name = {access->resource->ns, access->published};
        MrPairs values = mr_facts_bound(access->facts, "Secret", name).values;

        return mr_pairs_get(&values, key);
}

/* Secrets of early versions have no owner. */
static bool is_generated(const MrResource *user, MrBoundFact secret) {
        return !user_secret_is_written(secret.resource) &&
               (!secret.owner || (mr_below(secret.owner, user_kind.name) &&
                                  mr_streq(strrchr(secret.owner, '/') + 1, user->name)));
}

/* The user's Secret lags behind its spec, and keeps a password whose reference was removed. So the
 * reference counts only if it has the same value. */
static void follow_reference(const KafkaAccess *access, bool is_written, Credential *credential) {
        const MrTree *given = mr_tree_find(credential->user->tree, PASSWORD_REFERENCE, false);
        const char *name = mr_tree_get_string(given, "name"),
                   *key = mr_tree_get_string(given, "key");

        if (!name || !key)
                return;
        MrPairs values = secret_of(access, credential->user, name).values;
        const char *value = mr_pairs_get(&values, key),
                   *source = mr_arena_strf(access->arena, "%s/%s", name, key);
        if (!mr_is_empty(value) && (is_written || mr_streq(value, credential->value))) {
                credential->value = value;
                credential->source = source;
        } else if (!credential->source) {
                credential->source = mr_tree_get_bool(given, "optional", false) ? NULL : source;
                credential->guess = source;
        }
}

static Credential find_credential(const KafkaAccess *access, const MrResource *user,
                                  const char *name) {
        bool is_tls = user_has_type(user->spec, USER_TLS);
        const char *key = is_tls ? "user.key" : PASSWORD_KEY;
        MrBoundFact secret = secret_of(access, user, name);
        Credential credential = {user, is_tls ? "ssl.keystore.key" : key,
                                 .value = mr_pairs_get(&secret.values, key)};

        if (!is_generated(user, secret))
                credential.source = mr_arena_strf(access->arena, "%s/%s", name, key);
        else if (!is_tls)
                credential.source = mr_facts_bound_note(
                        access->facts, (MrBoundName){user->ns, name}, MR_SOURCE_NOTE);
        if (!is_tls)
                follow_reference(access, user_secret_is_written(secret.resource), &credential);
        return credential;
}

bool kafka_access_has_kept_credentials(const KafkaAccess *access, MrBoundName user) {
        const MrBoundName cluster = mr_bound_name(
                mr_tree_find(access->resource->tree, kafka_access_kind.about_label, false),
                access->resource->ns);
        const MrResource *kafka = mr_facts_bound(access->facts, kafka_kind.name, cluster).resource;
        const char *prefix = policy_of(kafka, NULL, access->arena).secret_prefix,
                   *name = mr_arena_strf(access->arena, "%s%s", prefix ?: "", user.name),
                   *password = copied(access, PASSWORD_KEY),
                   *value = password ?: copied(access, "ssl.keystore.key");
        const MrBoundFact secret =
                mr_facts_bound(access->facts, "Secret", (MrBoundName){user.ns, name});

        return value && secret.owner && mr_below(secret.owner, user_kind.name) &&
               mr_streq(mr_pairs_get(&secret.values, password ? PASSWORD_KEY : "user.key"), value);
}

/* --- consent */

void kafka_access_end_exemption(KafkaAccess *access) {
        mr_tree_set_string(access->out->status, EXEMPTION_KEY, NO_EXEMPTION);
}

static bool is_unedited(const MrResource *resource) {
        const MrTree *status = mr_resource_status(resource);

        return mr_tree_get_int(status, "observedGeneration", -1) == resource->generation &&
               !mr_tree_element(mr_tree_get(status, "conditions"), "type", "ReconciliationPaused");
}

static const char *with_namespace(const KafkaAccess *access, const Credential *credential,
                                  const char *source) {
        return mr_arena_strf(access->arena, "%s/%s", credential->user->ns, source);
}

/* A copy from before 0.5 has no record yet. If no spec was edited since, the specs tell its source.
 * Otherwise only an equal value does. The record is in the status, because the application's team
 * can write anything into its Secret. */
static const char *find_exemption(const KafkaAccess *access, const Credential *credential,
                                  bool is_copied) {
        const MrTree *status = mr_resource_status(access->resource);
        const char *recorded = mr_tree_get_string(status, EXEMPTION_KEY),
                   *source = credential->guess ?: credential->source;
        bool is_unchanged = !recorded && mr_tree_get(status, "binding") &&
                            copied(access, credential->copy_key) && is_unedited(access->resource) &&
                            is_unedited(credential->user);

        if (!source || mr_streq(credential->user->ns, access->resource->ns))
                return NO_EXEMPTION;
        if (recorded && !mr_streq(recorded, UNKNOWN_SOURCE))
                return recorded;
        if (is_unchanged || (is_copied && !credential->guess))
                return with_namespace(access, credential, source);
        return is_copied ? UNKNOWN_SOURCE : NO_EXEMPTION;
}

static bool is_exempt(const KafkaAccess *access, const Credential *credential) {
        return mr_streq(mr_tree_get_string(access->out->status, EXEMPTION_KEY),
                        with_namespace(access, credential, credential->source));
}

static AccessState ask_source(KafkaAccess *access, const Credential *credential, bool is_copied) {
        const char *ns = access->resource->ns,
                   *name = mr_arena_strndup(access->arena, credential->source,
                                            strcspn(credential->source, "/"));
        MrBoundFact secret = secret_of(access, credential->user, name);
        const char *consent = secret.resource ? mr_pairs_get(&secret.resource->annotations,
                                                             ACCESS_ANNOTATION)
                                              : NULL,
                   *text = mr_arena_strf(access->arena,
                                         "the credentials come from the Secret %s/%s, which is not "
                                         "shared with the namespace %s; add %s to its "
                                         "annotation " ACCESS_ANNOTATION,
                                         credential->user->ns, name, ns, ns);

        /* After a start, the Secret may not have been read yet. */
        if (secret.values.n == 0 || credential->guess)
                return is_copied ? ACCESS_COMPLETE
                                 : kafka_access_lacks(
                                           access, ACCESS_WAITS, REASON_MISSING,
                                           mr_arena_strf(access->arena,
                                                         "the Secret %s/%s must share the user's "
                                                         "password, but does not have it; put it "
                                                         "there, or renew the password",
                                                         credential->user->ns, name));
        if (policy_list_has(consent, ns))
                kafka_access_end_exemption(access);
        else if (!consent && is_exempt(access, credential))
                mr_parts_warn(access->out->parts, "NotShared",
                              "%s. This copy is older than that rule, and is still kept current",
                              text);
        else
                return kafka_access_lacks(access, ACCESS_REVOKED, "NotShared", text);
        return ACCESS_COMPLETE;
}

static AccessState check_consent(KafkaAccess *access, const Credential *credential) {
        bool is_copied = mr_streq(copied(access, credential->copy_key), credential->value);

        mr_tree_set_string(access->out->status, EXEMPTION_KEY,
                           find_exemption(access, credential, is_copied));
        if (credential->source && !mr_streq(credential->user->ns, access->resource->ns))
                return ask_source(access, credential, is_copied);
        return ACCESS_COMPLETE;
}

/* --- values */

/* millrace adds no JAAS line to a Secret that a user wrote. */
static void add_password(KafkaAccess *access, const char *name, const char *password) {
        kafka_access_set(access, "username", name);
        kafka_access_set(access, "user", name);
        kafka_access_set(access, "sasl.mechanism", "SCRAM-SHA-512");
        kafka_access_set(access, "saslMechanism", "SCRAM-SHA-512");
        kafka_access_set(access, PASSWORD_KEY, password);
        kafka_access_set(access, JAAS_KEY,
                         mr_arena_strf(access->arena, JAAS_LINE,
                                       user_jaas_text(access->arena, name),
                                       user_jaas_text(access->arena, password)));
}

static AccessState lacks(KafkaAccess *access, const MrResource *user, AccessState state,
                         const char *reason, const char *what) {
        return kafka_access_lacks(access, state, reason,
                                  mr_arena_strf(access->arena, "the KafkaUser %s/%s has %s",
                                                user->ns, user->name, what));
}

AccessState kafka_access_add_credentials(KafkaAccess *access, const MrResource *user) {
        const MrTree *status = mr_resource_status(user);
        const char *secret = mr_tree_get_string(status, "secret"),
                   *name = mr_tree_get_string(status, "username");
        bool is_tls = user_has_type(user->spec, USER_TLS);

        if (!is_tls && !user_has_type(user->spec, USER_SCRAM_SHA_512))
                return ACCESS_COMPLETE;
        Credential credential =
                secret && name ? find_credential(access, user, secret) : (Credential){};
        /* The user may still have the key that an earlier version copied. */
        if (!is_tls && strstr(credential.value ?: "", MR_PRIVATE_KEY_MARK))
                return lacks(access, user, ACCESS_REVOKED, MR_REASON_CA_KEY,
                             "a private key as its password; give it another password");
        if (!credential.value) {
                /* After a start, a Secret that a user wrote may not have been read yet. */
                access->knows_user = name ? !mr_streq(copied(access, "username"), name)
                                          : !kafka_access_has_kept_credentials(
                                                    access, (MrBoundName){user->ns, user->name});
                return lacks(access, user, ACCESS_WAITS, REASON_MISSING, "no credentials yet");
        }
        AccessState state = check_consent(access, &credential);
        if (state == ACCESS_COMPLETE && is_tls) {
                MrPairs values = secret_of(access, user, secret).values;
                kafka_access_set(access, "ssl.keystore.crt", mr_pairs_get(&values, "user.crt"));
                kafka_access_set(access, credential.copy_key, credential.value);
        } else if (state == ACCESS_COMPLETE)
                add_password(access, name, credential.value);
        return state;
}
