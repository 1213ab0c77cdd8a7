#include "kafka-access.h"

#include "plugins/common/template-spec.h"

#define NAMESPACE_ROW                                                                              \
        MR_STRING("namespace", AccessReference, ns,                                                \
                  .doc = "Its namespace; that of the KafkaAccess when absent.")

static const MrField kafka_fields[] = {
        MR_STRING("name", AccessReference, name, .flags = MR_REQUIRED, .doc = "Name of the Kafka."),
        NAMESPACE_ROW,
        MR_STRING("listener", AccessReference, listener,
                  .doc = "Name of a listener. The default is the first by name that suits the "
                         "user, and internal listeners come first."),
        {},
};

static const MrField user_fields[] = {
        MR_STRING("apiGroup", AccessReference, group, .flags = MR_REQUIRED,
                  .pattern = "^kafka\\.strimzi\\.io$", .form = "kafka.strimzi.io",
                  .doc = "API group of the user."),
        MR_STRING("kind", AccessReference, kind, .flags = MR_REQUIRED, .pattern = "^KafkaUser$",
                  .form = "KafkaUser", .doc = "Kind of the user."),
        MR_STRING("name", AccessReference, name, .flags = MR_REQUIRED,
                  .doc = "Name of the KafkaUser."),
        NAMESPACE_ROW,
        {},
};

static const MrField template_fields[] = {
        DETAIL("secret", metadata_template, MR_METADATA, "The Secret for the application."),
        {},
};

static const MrField access_fields[] = {
        MR_OBJECT("kafka", AccessSpec, kafka, AccessReference, kafka_fields, .flags = MR_REQUIRED,
                  .doc = "The cluster that the application connects to."),
        MR_OBJECT("user", AccessSpec, user, AccessReference, user_fields,
                  .doc = "Whose credentials the Secret has. A user of another namespace must list "
                         "this one in its annotation " ACCESS_ANNOTATION "."),
        MR_STRING("secretName", AccessSpec, secret,
                  .doc = "Name of the Secret; that of the KafkaAccess when absent."),
        MR_OBJECT("template", AccessSpec, unread.object, MrUnread, template_fields,
                  .flags = MR_METADATA, .doc = "Labels and annotations of the Secret."),
        {},
};

static int access_rule(const void *object, MrError *err) {
        const AccessSpec *spec = object;
        const MrPair names[] = {
                {"kafka.name", spec->kafka->name},
                {"kafka.namespace", spec->kafka->ns},
                {"user.name", spec->user ? spec->user->name : NULL},
                {"user.namespace", spec->user ? spec->user->ns : NULL},
                {"secretName", spec->secret},
        };

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                if (!mr_is_empty(names[i].value) && !mr_is_object_name(names[i].value))
                        return mr_fail(err, MR_INVALID, names[i].key,
                                       "\"%s\" is not a name; use lower-case letters, digits, "
                                       "\"-\" and \".\"",
                                       names[i].value);
        return 0;
}

static const MrField binding_fields[] = {
        MR_STRING("name", MrUnread, text, .doc = "Name of the Secret."),
        {},
};

static const MrField status_fields[] = {
        MR_OBJECT("binding", MrUnread, object, MrUnread, binding_fields,
                  .doc = "The Secret, as the Service Binding specification names it."),
        MR_STRING(EXEMPTION_KEY, MrUnread, text,
                  .doc = "NAMESPACE/SECRET/KEY that a copy from before millrace 0.5 follows "
                         "without the consent of that Secret; or none, or unknown."),
        {},
};

static const char *const versions[] = {"v1alpha1", NULL};
static const char *const short_names[] = {"ka", NULL};
static const MrColumn columns[] = {
        {"LISTENER", "spec.kafka.listener", false},
        {"CLUSTER", "spec.kafka.name", false},
        {"USER", "spec.user.name", false},
        {"READY", "status.conditions[Ready].status", false},
        {},
};

const MrKind kafka_access_kind = {
        .group = "access.strimzi.io",
        .versions = versions,
        .name = "KafkaAccess",
        .plural = "kafkaaccesses",
        .short_names = short_names,
        .spec = access_fields,
        .spec_size = sizeof(AccessSpec),
        .rule = access_rule,
        .columns = columns,
        .status = status_fields,
        .about_kind = "Kafka",
        .about_label = "spec.kafka",
        .doc = "A Secret with the addresses and the CA of a Kafka cluster, and a user's "
               "credentials.",
};
