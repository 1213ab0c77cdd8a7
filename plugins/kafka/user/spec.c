/* The fields of KafkaUser. */

#include "user.h"

#include <string.h>

#include "plugins/common/nodes/pools.h"
#include "template-spec.h"

#define USERNAME_MAX 1024U

static const MrEnum authentication_types[] = {
        {"tls", USER_TLS, "millrace issues a key and a certificate."},
        {"tls-external", USER_TLS_EXTERNAL, "The user brings a certificate issued elsewhere."},
        {"scram-sha-512", USER_SCRAM_SHA_512, "The user has a password."},
        {},
};

static const MrField key_fields[] = {
        MR_STRING("name", MrUnread, text, .flags = MR_REQUIRED, .doc = "Name of the Secret."),
        MR_STRING("key", MrUnread, text, .flags = MR_REQUIRED,
                  .doc = "The key that holds the password."),
        MR_BOOL("optional", MrUnread, word,
                .doc = "Whether a password is generated while the key is missing."),
        {},
};

static const MrField source_fields[] = {
        MR_OBJECT("secretKeyRef", MrUnread, object, MrUnread, key_fields, .flags = MR_REQUIRED,
                  .doc = "A key of a Secret in the user's namespace."),
        {},
};

static const MrField password_fields[] = {
        MR_OBJECT("valueFrom", MrUnread, object, MrUnread, source_fields, .flags = MR_REQUIRED,
                  .doc = "Where the password is stored."),
        {},
};

static const MrField quota_fields[] = {
        MR_INT("producerByteRate", MrUnread, integer, .min = 0, .max = INT32_MAX,
               .unit = "bytes per second", .doc = "How fast the user may write to each broker."),
        MR_INT("consumerByteRate", MrUnread, integer, .min = 0, .max = INT32_MAX,
               .unit = "bytes per second", .doc = "How fast the user may read from each broker."),
        MR_INT("requestPercentage", MrUnread, integer, .min = 0, .max = INT32_MAX,
               .unit = "percent of one thread",
               .doc = "How much time each broker may spend on the user's requests."),
        MR_NUMBER("controllerMutationRate", MrUnread, number, .unit = "partitions per second",
                  .doc = "How fast the user may create and delete partitions."),
        {},
};

static const MrField authentication_fields[] = {
        MR_ENUM("type", UserAuthentication, type, authentication_types, .flags = MR_REQUIRED,
                .doc = "How the user authenticates."),
        MR_INT("validityDays", UserAuthentication, validity_days, .min = 1, .max = 36500,
               .unit = "days",
               .doc = "How long the certificate is valid; the validity of the clients CA when "
                      "absent."),
        MR_INT("renewalDays", UserAuthentication, renewal_days, .min = 1, .max = 36500,
               .unit = "days",
               .doc = "How long before it expires the certificate is renewed; given together with "
                      "validityDays."),
        MR_OBJECT("password", UserAuthentication, password, MrUnread, password_fields,
                  .flags = MR_SECRET,
                  .doc = "A password of your choice; one is generated when absent."),
        {},
};

static const MrCheck authentication_checks[] = {
        {"self.type == 'tls' || (!has(self.validityDays) && !has(self.renewalDays))",
         "validityDays and renewalDays belong to type tls; remove them"},
        {"has(self.renewalDays) == has(self.validityDays)",
         "validityDays and renewalDays go together; set both or none"},
        {"!has(self.renewalDays) || !has(self.validityDays) || "
         "self.renewalDays < self.validityDays",
         "renewalDays must be less than validityDays"},
        {},
};

static const MrField template_fields[] = {
        DETAIL("secret", metadata_template, MR_METADATA, "The Secret with the user's credentials."),
        {},
};

static const MrField user_fields[] = {
        MR_OBJECT("authentication", UserSpec, authentication, UserAuthentication,
                  authentication_fields, .checks = authentication_checks,
                  .doc = "How the user authenticates. Without it no credentials are made."),
        MR_OBJECT("authorization", UserSpec, authorization, UserAuthorization,
                  user_authorization_fields, .doc = "What the user may do."),
        MR_OBJECT("quotas", UserSpec, quotas, MrUnread, quota_fields,
                  .doc = "How much the user may use."),
        MR_OBJECT("template", UserSpec, unread.object, MrUnread, template_fields,
                  .flags = MR_METADATA, .doc = "Labels and annotations of the user's Secret."),
        {},
};

static int user_rule(const void *object, MrError *err) {
        const UserAuthentication *authentication = ((const UserSpec *) object)->authentication;

        if (!authentication)
                return 0;
        bool has_validity = authentication->validity_days != MR_INT_UNSET;
        bool has_renewal = authentication->renewal_days != MR_INT_UNSET;
        if ((has_validity || has_renewal) && authentication->type != USER_TLS)
                return mr_fail(err, MR_INVALID, "authentication",
                               "validityDays and renewalDays belong to type tls; remove them");
        if (has_validity != has_renewal)
                return mr_fail(err, MR_INVALID, "authentication",
                               "validityDays and renewalDays go together; set both or none");
        if (has_validity && authentication->renewal_days >= authentication->validity_days)
                return mr_fail(err, MR_INVALID, "authentication.renewalDays",
                               "certificates would be renewed as soon as they are made; "
                               "use less than validityDays, which is %lld",
                               (long long) authentication->validity_days);
        return 0;
}

static const MrField user_status_fields[] = {
        MR_STRING(MR_TENANT_CLUSTER, MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_TAKEN_FROM_SPEC, .doc = "Namespace and name of its Kafka."),
        MR_STRING("username", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_TAKEN_FROM_SPEC, .doc = "The user's name in Kafka."),
        MR_STRING("secret", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_TAKEN_FROM_SPEC, .doc = "Secret that holds the credentials."),
        MR_MAP("manages", MrUnread, pairs, .flags = MR_REWRITTEN, .if_lost = MR_LOST_ASKS,
               .doc = "What the resource manages in Kafka (acls, scram, quotas), and under which "
                      "name. Further keys record what Kafka last had."),
        MR_STRING("scramRevision", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "A salted digest of the password that was last written to Kafka."),
        {},
};

static const char *const versions[] = {"v1beta2", "v1", "v1beta1", "v1alpha1", NULL};
static const char *const short_names[] = {"ku", NULL};
static const MrColumn columns[] = {
        {"CLUSTER", "metadata.labels.strimzi\\.io/cluster", false},
        {"AUTHENTICATION", "spec.authentication.type", false},
        {"AUTHORIZATION", "spec.authorization.type", false},
        {"READY", "status.conditions[Ready].status", false},
        {},
};

const MrKind user_kind = {
        .group = "kafka.strimzi.io",
        .versions = versions,
        .name = USER_KIND,
        .plural = "kafkausers",
        .short_names = short_names,
        .spec = user_fields,
        .spec_size = sizeof(UserSpec),
        .rule = user_rule,
        .columns = columns,
        .status = user_status_fields,
        .about_kind = "Kafka",
        .about_label = CLUSTER_LABEL,
        .finalizer = "millrace.io/user",
        .doc = "A user of a Kafka cluster; the label strimzi.io/cluster names the cluster.",
};

int user_check_name(const MrResource *resource, MrError *err) {
        const char *name = mr_pairs_get(&resource->annotations, USERNAME_ANNOTATION);

        if (!name)
                return 0;
        if (user_has_type(resource->spec, USER_TLS))
                return mr_fail(err, MR_INVALID, "metadata.annotations",
                               "a user of type tls is named after its resource; "
                               "remove " USERNAME_ANNOTATION ", or use tls-external");
        if (!*name || strlen(name) > USERNAME_MAX || strpbrk(name, "\r\n") ||
            user_is_reserved(name))
                return mr_fail(err, MR_INVALID, "metadata.annotations",
                               USERNAME_ANNOTATION
                               " is empty, too long or reserved; use the name of one client");
        return 0;
}

int user_admit(const MrResource *resource, MrError *err) {
        const MrTree *quotas = mr_tree_find(resource->tree, "spec.quotas", false);
        const UserSpec *spec = resource->spec;

        if (spec->authentication && spec->authentication->password &&
            !user_has_type(spec, USER_SCRAM_SHA_512))
                return mr_fail(err, MR_INVALID, "spec.authentication.password",
                               "belongs to type scram-sha-512; remove it");
        for (size_t i = 0; i < mr_tree_size(quotas); i++)
                if (mr_tree_real(mr_tree_at(quotas, i), 1) <= 0)
                        return mr_error_within(err,
                                               mr_fail(err, MR_INVALID, mr_tree_key(quotas, i),
                                                       "Kafka needs a quota above 0; remove the "
                                                       "field for no limit"),
                                               "spec.quotas");
        int r = user_admit_acls(resource, err);
        return r < 0 ? r : user_check_name(resource, err);
}
