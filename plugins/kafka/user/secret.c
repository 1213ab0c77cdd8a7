/* The Secret of a KafkaUser: a key with its certificate, or a password. */

#include <string.h>

#include "desired.h"
#include "internal/assumed.h"
#include "internal/certificates.h"
#include "internal/tenant-leaving.h"
#include "internal/tenant-notes.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/policy/team.h"
#include "sdk/approval.h"
#include "secret-notes.h"
#include "user.h"

#define RENEW_ANNOTATION "strimzi.io/force-renew"

/* What a secret of a node is called: "kafka-0", "POOL-3". */
static bool is_node_name(const char *rest, const char *set) {
        size_t size = strlen(set);

        return strncmp(rest, set, size) == 0 && mr_matches(rest + size, "-[0-9]+");
}

/* Whether a secret that is called "CLUSTER-REST" belongs to the cluster itself: its authorities,
 * its nodes. */
static bool is_taken(const char *rest, const char *cluster, const MrFacts *facts) {
        const MrResource *const *pools;

        if (mr_matches(
                    rest,
                    "cluster-ca|cluster-ca-cert|clients-ca|clients-ca-cert|cluster-operator-certs|"
                    "clients-ca" MR_REVOKED_SUFFIX
                    "|trustbundle|kafka-jmx|kafka-machines|zookeeper-jmx"))
                return true;
        size_t n = mr_facts_members(facts, POOL_KIND, cluster, &pools);
        for (size_t i = 0; i < n; i++)
                if (is_node_name(rest, pools[i]->name))
                        return true;
        return is_node_name(rest, "kafka") || is_node_name(rest, "zookeeper");
}

static int check_name(const User *user, MrError *err) {
        for (const char *dash = user->secret; (dash = strchr(dash, '-')); dash++) {
                const char *cluster =
                        mr_arena_strndup(user->arena, user->secret, (size_t) (dash - user->secret));
                /* The user's own cluster may not exist yet. */
                if ((mr_streq(cluster, user->policy.cluster) ||
                     mr_facts_resource(user->facts, "Kafka", cluster)) &&
                    is_taken(dash + 1, cluster, user->facts))
                        return mr_fail(
                                err, MR_INVALID, "metadata.name",
                                "the cluster %s has a secret of this name; give the user another",
                                cluster);
        }
        if (!mr_is_object_name(user->secret))
                return mr_fail(err, MR_INVALID, "metadata.name",
                               "a Secret cannot be named %s; change the name or the secret prefix",
                               user->secret);
        return 0;
}

static bool signs_for(const MrResource *kafka, const char *ns) {
        const MrTree *watched = mr_tree_find(
                kafka->tree, "spec.entityOperator.userOperator.watchedNamespace", false);

        return mr_streq(kafka->ns, ns) || mr_streq(mr_tree_string(watched), ns) ||
               team_of(kafka, ns);
}

static int check_certificate(const User *user, MrError *err) {
        const MrResource *kafka = user->policy.kafka;

        if (strlen(user->resource->name) > COMMON_NAME_MAX)
                return mr_fail(
                        err, MR_INVALID, "metadata.name",
                        "a certificate holds at most %d characters of a name; use a shorter one",
                        COMMON_NAME_MAX);
        /* A deletion signs nothing, and must remove a Secret from earlier. */
        if (kafka && !user->resource->is_deleted && !signs_for(kafka, user->resource->ns) &&
            !user_was_signed(user))
                return mr_fail(err, MR_INVALID, "spec.authentication.type",
                               "the clients CA signs only in the namespace %s, for teams, and in "
                               "userOperator.watchedNamespace; move the user there, or use "
                               "scram-sha-512 or tls-external",
                               kafka->ns);
        if (!user->policy.authority)
                return mr_fail(err, MR_INVALID, "spec.authentication.type",
                               "no CA is configured for users; set standalone.clients_ca in "
                               "millraced.yaml");
        return 0;
}

static MrTags tags_of(const User *user) {
        const MrResource *resource = user->resource;
        MrTags tags = {.component = "kafka-user",
                       .instance = resource->name,
                       .part_of = mr_arena_strf(user->arena, "strimzi-%s", resource->name),
                       .template = mr_tree_find(resource->tree, "spec.template.secret", false),
                       .owner = resource};

        if (user->policy.cluster)
                mr_pairs_set(user->arena, &tags.labels, CLUSTER_LABEL, user->policy.cluster);
        mr_pairs_set(user->arena, &tags.labels, "strimzi.io/kind", "KafkaUser");
        return tags;
}

/* The status also names a cluster that is gone, or that no longer accepts the user. A CA of the
 * same name in the user's namespace must not sign in its place. */
static const char *authority_of(const User *user) {
        const char *cluster = mr_tree_get_string(user->out->status, MR_TENANT_CLUSTER);

        if (!cluster || mr_below(cluster, user->resource->ns) ||
            !(user->policy.kafka || user->policy.missing))
                return user->policy.authority;
        return mr_arena_strf(user->arena, MR_LENT_NAME,
                             mr_arena_strndup(user->arena, cluster, strcspn(cluster, "/")),
                             user->policy.authority);
}

static void add_certificate(const User *user) {
        const UserAuthentication *own = user->spec->authentication;
        const KafkaPolicy *policy = &user->policy;
        /* A certificate cannot be revoked, so a team's lasts no longer than the owner has set. */
        bool has_days = own->validity_days != MR_INT_UNSET &&
                        !(policy->team && own->validity_days > policy->validity_days);
        MrTags tags = tags_of(user);
        MrCertificate certificate = {
                .name = user->secret,
                .authority = authority_of(user),
                .key_prefix = "user",
                .common_name = user->resource->name,
                .validity_days = has_days ? own->validity_days : policy->validity_days,
                .renewal_days = has_days ? own->renewal_days : policy->renewal_days,
                .with_pkcs12 = true,
                .with_authority = true,
                .postponed = policy->kafka ? cluster_renewal_postponed(policy->kafka, user->facts)
                                           : NULL,
                .labels = tags.labels,
                .tags = tags,
        };

        mr_parts_add(user->out->parts,
                     (MrPart){.kind = MR_PART_CERTIFICATE, .certificate = certificate});
}

/* --- passwords */

const char *user_jaas_text(MrArena *arena, const char *text) {
        _cleanup_(mr_buf_wipe) MrBuf out = {};

        for (const char *c = text; *c; c++)
                if (*c == '"' || *c == '\\')
                        mr_buf_printf(&out, "\\%c", *c);
                else if (*c == '\n' || *c == '\r')
                        mr_buf_puts(&out, *c == '\n' ? "\\n" : "\\r");
                else
                        mr_buf_putc(&out, *c);
        return mr_arena_strdup(arena, mr_buf_text(&out));
}

static const char *jaas_text(const User *user, const char *text) {
        return mr_parts_literal(user->out->parts, user_jaas_text(user->arena, text));
}

static void add_password(User *user, const char *password) {
        MrTags tags = tags_of(user);
        MrSecretPart secret = {.name = user->secret, .labels = tags.labels, .tags = tags};

        user->generates = !password;
        if (password && user->source)
                mr_pairs_set(user->arena, &secret.tags.annotations, MR_SOURCE_NOTE, user->source);
        if (user->copied_key)
                mr_pairs_set(user->arena, &secret.tags.annotations, MR_COPIED_KEY_NOTE,
                             user->copied_key);
        mr_pairs_set(user->arena, &secret.values, PASSWORD_KEY,
                     password ? mr_parts_literal(user->out->parts, password)
                              : mr_arena_strf(user->arena, "@{random:%d}",
                                              (int) user->policy.password_length));
        mr_pairs_set(user->arena, &secret.values, JAAS_KEY,
                     mr_arena_strf(user->arena, JAAS_LINE, jaas_text(user, user->name),
                                   password ? jaas_text(user, password) : MR_SAME_RANDOM));
        mr_parts_add(user->out->parts, (MrPart){.kind = MR_PART_SECRET, .secret = secret});
}

bool user_has_published_password(const User *user) {
        return mr_ends_with(
                mr_facts_secret(user->facts, user->secret, JAAS_KEY) ?: "",
                mr_arena_strf(user->arena, " password=\"%s\";", jaas_text(user, user->password)));
}

/* A chosen password may be weak. The uid of its Secret keeps readers of the status from guessing
 * it by its digest. */
static void read_password(User *user, const char *name, const char *key) {
        const MrResource *secret = mr_facts_resource(user->facts, "Secret", name);
        const char *password = mr_facts_secret(user->facts, name, key);

        if (!secret && mr_assumed(user->facts) && !mr_streq(name, user->secret))
                password = mr_arena_strf(user->arena, "%s/%s", name, key);
        user->password = mr_is_empty(password) ? NULL : password;
        user->chosen = user_secret_is_written(secret) ? secret : NULL;
        user->salt = secret ? secret->uid : user->resource->uid;
}

/* Clients of an inherited user may log in with a password that was set by hand. hand-over.c has
 * that case for a team. */
static const char *why_not_generated(const User *user) {
        MrEntityFact fact = mr_facts_entity(user->facts, PASSWORD_ENTITY, user->name);

        if (!user_is_inherited(user))
                return NULL;
        return fact.found && !user->policy.team
                       ? "Kafka has a password that millrace did not set; name it in "
                         "spec.authentication.password. Deleting it in Kafka instead locks its "
                         "clients out"
                       : fact.unknown;
}

bool user_secret_is_written(const MrResource *secret) {
        return secret && mr_tree_size(mr_tree_get(secret->tree, "data")) +
                                         mr_tree_size(mr_tree_get(secret->tree, "stringData")) >
                                 0;
}

static bool is_written(const User *user) {
        return user_secret_is_written(mr_facts_resource(user->facts, "Secret", user->secret));
}

static const char *withhold(User *user, const char *authority) {
        user->names_ca_key = true;
        mr_parts_warn_of_ca_key(user->out->parts, authority);
        return "the key of a CA cannot be a password; name another Secret in "
               "spec.authentication.password";
}

/* A password keeps its source after the reference is removed. That Secret is looked up, so that a
 * KafkaAccess still sees its consent. */
static void keep_source(User *user) {
        MrPairs notes = mr_facts_secret_notes(user->facts, user->secret, user->arena);

        user->source = mr_pairs_get(&notes, MR_SOURCE_NOTE);
        if (user->source)
                (void) mr_facts_resource(
                        user->facts, "Secret",
                        mr_arena_strndup(user->arena, user->source, strcspn(user->source, "/")));
}

/* Returns why there can be no password now, or NULL. */
static const char *find_password(User *user) {
        const MrTree *given = mr_tree_find(user->resource->tree, PASSWORD_REFERENCE, false);
        const char *name = mr_tree_get_string(given, "name"),
                   *key = mr_tree_get_string(given, "key");

        /* The prefix of the Secret is not known yet. */
        if (user->policy.missing)
                return user->policy.missing;
        if (given) {
                const char *authority = user_authority_in(user, name, key);
                if (authority)
                        return withhold(user, authority);
                read_password(user, name, key);
                user->source = mr_arena_strf(user->arena, "%s/%s", name, key);
                user->is_named = user->password;
                if (user->password)
                        return NULL;
                if (!mr_tree_get_bool(given, "optional", false))
                        return mr_arena_strf(
                                user->arena,
                                "the password is missing; create the Secret %s with the key %s",
                                name, key);
        }
        if (mr_secret_request(user->facts, user->secret, RENEW_ANNOTATION, user->arena) &&
            !is_written(user))
                return NULL;
        if (user_authority_in(user, user->secret, PASSWORD_KEY) && !is_written(user))
                return NULL;
        keep_source(user);
        read_password(user, user->secret, PASSWORD_KEY);
        return user->password ? NULL : why_not_generated(user);
}

/* A PKCS#12 file became a password as base64. */
static bool is_key(const User *user, const char *password) {
        const MrTree *given = mr_tree_find(user->resource->tree, PASSWORD_REFERENCE, false);
        const char *name = mr_tree_get_string(given, "name"),
                   *key = mr_tree_get_string(given, "key");

        return strstr(password, MR_PRIVATE_KEY_MARK) ||
               (name && key && mr_ends_with(key, ".p12") &&
                mr_streq(password, mr_facts_secret(user->facts, name, key)));
}

/* A random password replaces a copied key, and so reaches all who copy this Secret in turn. The
 * Secret stays wanted afterwards, because a platform updates its own copy in a later pass. */
static void overwrite_key(User *user) {
        const char *stored = mr_facts_secret(user->facts, user->secret, PASSWORD_KEY);

        if (!stored || is_written(user))
                return;
        keep_source(user);
        add_password(user, is_key(user, stored) ? NULL : stored);
}

bool user_awaits_confirmation(const User *user) {
        return user->resource->is_deleted && mr_deletion_waits(user->resource);
}

static void desire_password(User *user) {
        const char *lacks =
                user->resource->is_deleted ? NULL : user_guard_hand_over(user, find_password(user));

        if (user_awaits_confirmation(user))
                (void) find_password(user);
        mr_wait(user->out->parts, RESOURCE_LACKS(lacks));
        user_warn_of_copied_key(user);
        user->generates = !lacks && !user->password;
        user->is_unconfirmed = user_awaits_first_sync(user);
        if (user->is_unconfirmed && !user->password) {
                user->generates = false;
                mr_parts_notes(user->out->parts)->withheld_secret = user->secret;
                return;
        }
        /* A Secret that the administrator wrote serves as it is. */
        if (!lacks && !(is_written(user) && (user->password || user->resource->is_deleted)))
                add_password(user, user->password);
        else if (user->names_ca_key || user->copied_key)
                overwrite_key(user);
}

/* The status names the old Secret until it is gone. Applications may still mount the Secret of an
 * inherited user, so that one stays. */
static void retire_secret(const User *user) {
        const char *old = mr_tree_get_string(user->old, "secret");

        if (old && !mr_streq(old, user->secret) && !user_is_inherited(user) &&
            mr_facts_secret_keys(user->facts, old, user->arena).n > 0 &&
            !mr_facts_resource(user->facts, "Secret", old)) {
                mr_parts_add(user->out->parts,
                             (MrPart){.kind = MR_PART_RETIRED_SECRET, .secret = {.name = old}});
                return;
        }
        mr_tree_remove(user->out->status, "secret");
        mr_tree_set_string(user->out->status, "secret", user->secret);
}

/* Applications mount a Secret by its name, so a new prefix applies only to new Secrets. */
static const char *secret_name(const User *user) {
        const char *old = mr_tree_get_string(user->old, "secret"),
                   *prefix = user->policy.secret_prefix;

        if (old && mr_facts_secret_keys(user->facts, old, user->arena).n > 0)
                return old;
        return mr_arena_strf(user->arena, "%s%s", prefix ? prefix : "", user->resource->name);
}

static bool may_be_in_kafka(const User *user) {
        MrOwned owned = {};

        user_owns(user->resource, user->arena, &owned);
        for (size_t i = 0; i < owned.n; i++) {
                MrEntityFact fact =
                        mr_facts_entity(user->facts, owned.items[i].kind, owned.items[i].name);
                if (fact.found || fact.unknown)
                        return true;
        }
        return !mr_facts_view(user->facts, MR_SYSTEM_VIEW);
}

/* The annotation may stay after the move, but by then the cluster has its certificates. */
static bool awaits_hand_over(const User *user) {
        const MrResource *kafka = user->policy.kafka;

        return kafka && mr_pairs_get(&kafka->annotations, JOIN_ANNOTATION) &&
               mr_facts_secret_keys(
                       user->facts,
                       mr_arena_strf(user->arena, "%s-cluster-operator-certs", kafka->name),
                       user->arena)
                               .n == 0;
}

/* A restore keeps our finalizer and drops the status. */
bool user_is_restored(const User *user) {
        return !mr_tree_get(user->old, "username") &&
               mr_tree_has_string(mr_tree_find(user->resource->tree, "metadata.finalizers", false),
                                  user->resource->kind->finalizer);
}

/* A hand-over looks like a restore, but brings the newest passwords. */
bool user_has_restored_password(const User *user) {
        const MrResource *kafka = user->policy.kafka;

        if (!user_is_restored(user) || !user_has_type(user->spec, USER_SCRAM_SHA_512) ||
            (kafka && mr_pairs_get(&kafka->annotations, JOIN_ANNOTATION)))
                return false;
        return user->spec->authentication->password ||
               (mr_facts_secret_keys(user->facts, user->secret, user->arena).n > 0 &&
                !mr_streq(mr_pairs_get(&user->resource->annotations, MR_NEW_SECRETS), "true"));
}

/* A restore skips a Secret that exists, so a new one would lock the clients out. A failure adds no
 * user name to the status, so the wait lasts. */
static int check_restored(const User *user, MrError *err) {
        const MrResource *resource = user->resource;

        if (!user_is_restored(user) ||
            mr_tree_find(resource->tree, "spec.authentication.password", false) ||
            mr_streq(mr_pairs_get(&resource->annotations, MR_NEW_SECRETS), "true") ||
            mr_facts_secret_keys(user->facts, user->secret, user->arena).n > 0 ||
            !may_be_in_kafka(user))
                return 0;
        if (awaits_hand_over(user))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the Secret %s comes with the hand-over of the cluster; see "
                               "'millctl help relocate'",
                               user->secret);
        const char *waits = mr_approval_wait(
                user->out->parts, user->facts,
                (MrApproval){
                        "NewSecrets", resource->name,
                        .loss = mr_arena_strf(user->arena,
                                              "this user comes from a backup, but the Secret %s is "
                                              "missing; unless you restore it, the user gets new "
                                              "credentials, which its clients do not know",
                                              user->secret)});
        return waits ? mr_fail(err, MR_TRANSIENT, NULL,
                               "%s, or annotate the KafkaUser with " MR_NEW_SECRETS "=true", waits)
                     : 0;
}

static void keep_parts(const User *user) {
        for (size_t i = 0; i < mr_parts_size(user->out->parts); i++) {
                MrPart *part = mr_parts_edit(user->out->parts, i);
                if (part->kind == MR_PART_CERTIFICATE)
                        part->certificate.outlives = part->certificate.tags.stays = true;
                else if (part->kind == MR_PART_SECRET)
                        part->secret.tags.stays = true;
        }
}

void user_keep_secret(const User *user) {
        bool waits = desired_lack(user->out);

        PART_EACH (part, user->out->parts, MR_PART_ENTITY)
                waits = waits || (part->entity.found && user_awaits_confirmation(user));
        if (user->resource->is_deleted && waits)
                keep_parts(user);
}

/* Whether it has never had credentials. A Secret that was deleted after a leak returns at once. */
static bool is_new(const User *user) {
        return !user->resource->is_deleted && !mr_tree_get(user->old, "secret") &&
               (is_written(user) ||
                mr_facts_secret_keys(user->facts, user->secret, user->arena).n == 0);
}

int user_add_secret(User *user, MrError *err) {
        bool is_tls = user_has_type(user->spec, USER_TLS), is_deleted = user->resource->is_deleted;

        if (is_tls || user_has_type(user->spec, USER_SCRAM_SHA_512)) {
                user->secret = secret_name(user);
                int r = check_name(user, is_deleted ? NULL : err);
                if (r >= 0 && is_tls)
                        r = check_certificate(user, is_deleted ? NULL : err);
                if (r >= 0 && !is_deleted)
                        r = check_restored(user, err);
                /* A user that could never get its Secret can still be deleted. */
                if (r < 0)
                        return is_deleted ? 0 : r;
                if (is_new(user) && user_await_limits(user)) {
                        if (!is_tls)
                                (void) user_guard_hand_over(user, "it waits for the roll");
                        return 0;
                }
                if (is_tls)
                        add_certificate(user);
                else
                        desire_password(user);
                /* The user then stays in Kafka, and a returning resource takes the Secret over. */
                if (user_declines_deletion(user) || mr_tenant_is_leaving(user->resource))
                        keep_parts(user);
        }
        retire_secret(user);
        return 0;
}
