/* The fields of KafkaTopic. */

#include "topic.h"

#include <string.h>

#include "plugins/common/nodes/pools.h"

#define NAME_LENGTH_MAX 249U

static const MrField topic_rows[] = {
        MR_STRING(
                "topicName", TopicSpec, name,
                .doc = "Name of the topic in Kafka; metadata.name when absent. It cannot change."),
        MR_INT(TOPIC_PARTITIONS, TopicSpec, unread.integer, .min = 1, .max = INT32_MAX,
               .doc = "Number of partitions; the brokers' num.partitions when absent. It can only "
                      "grow."),
        MR_INT(TOPIC_REPLICAS, TopicSpec, unread.integer, .min = 1, .max = INT16_MAX,
               .doc = "Copies of each partition; the brokers' default.replication.factor when "
                      "absent. A change moves data."),
        MR_TREE("config", TopicSpec, unread.tree, .flags = MR_ONLY_MAP,
                .doc = "Options of the topic, such as retention.ms. The brokers' defaults apply to "
                       "all others."),
        {},
};

static const MrField change_rows[] = {
        MR_INT("targetReplicas", MrUnread, integer,
               .doc = "The number of replicas after the change."),
        MR_STRING("state", MrUnread, text, .doc = "Either pending or ongoing."),
        MR_STRING("message", MrUnread, text, .doc = "How far the change is."),
        MR_STRING("sessionId", MrUnread, text,
                  .doc = "Set while the procedure of the Kafka carries out the change."),
        {},
};

static const MrField sync_rows[] = {
        MR_MAP("agreed", MrUnread, pairs,
               .doc = "The last values on which the resource and Kafka agreed."),
        MR_MAP("target", MrUnread, pairs,
               .doc = "New values of the fields that are being changed."),
        MR_STRINGS("sending", MrUnread, texts, .doc = "Fields that are being changed in Kafka."),
        MR_STRINGS("taking", MrUnread, texts,
                   .doc = "Fields that are being changed in the resource."),
        MR_MAP("taken", MrUnread, pairs,
               .doc = "Options that the resource took from Kafka. An edit of one that could lose "
                      "messages needs an approval."),
        MR_BOOL("deletedInKafka", MrUnread, word,
                .doc = "The topic is gone, so the resource is being deleted."),
        MR_BOOL("givenMinimum", MrUnread, word,
                .doc = "millrace has set min.insync.replicas to 1, because the topic has fewer "
                       "than three replicas."),
        MR_BOOL("recreated", MrUnread, word,
                .doc = "Another client deleted the topic and created it again, so deleting the "
                       "resource keeps it."),
        {},
};

static const MrField status_rows[] = {
        MR_STRING(MR_TENANT_CLUSTER, MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_TAKEN_FROM_SPEC, .doc = "Namespace and name of its Kafka."),
        MR_STRING("topicName", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_TAKEN_FROM_SPEC, .doc = "Name of the topic in Kafka."),
        MR_STRING("topicId", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "Id of the topic. Deleting the resource deletes only the topic with this "
                         "id."),
        MR_STRING("clusterId", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "Id of the cluster that has the topic."),
        MR_OBJECT("replicasChange", MrUnread, object, MrUnread, change_rows, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_STARTS_OVER,
                  .doc = "A change of spec.replicas that is under way."),
        MR_OBJECT("sync", MrUnread, object, MrUnread, sync_rows, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_ASKS, .doc = "The state of the three-way merge."),
        {},
};

static const char *const versions[] = {"v1beta2", "v1", "v1beta1", "v1alpha1", NULL};
static const char *const short_names[] = {"kt", NULL};
static const MrColumn columns[] = {
        {"CLUSTER", "metadata.labels.strimzi\\.io/cluster", false},
        {"PARTITIONS", "spec.partitions", false},
        {"REPLICATION FACTOR", "spec.replicas", false},
        {"READY", "status.conditions[Ready].status", false},
        {"TOPIC", "status.topicName", true},
        {},
};

/* Kafka allows '_' and capitals in a name, and Kubernetes does not. */
static void explain_name(const MrTree *document, MrTree *warnings _unused_, MrError *err) {
        const char *name = mr_tree_find_string(document, "metadata.name");

        if (mr_is_empty(name) || name[strspn(name, TOPIC_NAME_CHARACTERS)] ||
            strlen(name) > NAME_LENGTH_MAX)
                return;
        for (; err; err = err->next)
                if (mr_streq(err->path, "metadata.name")) {
                        _cleanup_free_ char *former = err->message;
                        err->message = mr_strf("%s, and put the name for Kafka into spec.topicName",
                                               former);
                }
}

const MrKind topic_kind = {
        .group = "kafka.strimzi.io",
        .versions = versions,
        .name = TOPIC_KIND,
        .plural = "kafkatopics",
        .short_names = short_names,
        .spec = topic_rows,
        .spec_size = sizeof(TopicSpec),
        .is_spec_optional = true,
        .columns = columns,
        .status = status_rows,
        .about_kind = "Kafka",
        .about_label = CLUSTER_LABEL,
        .finalizer = "strimzi.io/topic-operator",
        .explain = explain_name,
        .doc = "A topic of a Kafka cluster; the label strimzi.io/cluster names the cluster.",
};

static int check_name(const MrResource *resource, MrError *err) {
        const TopicSpec *spec = resource->spec;
        const char *name = spec->name ? spec->name : resource->name;
        size_t n = strlen(name);

        if (n > 0 && n <= NAME_LENGTH_MAX && strspn(name, TOPIC_NAME_CHARACTERS) == n &&
            !mr_streq(name, ".") && !mr_streq(name, ".."))
                return 0;
        return mr_fail(err, MR_INVALID, spec->name ? "spec.topicName" : "metadata.name",
                       "Kafka refuses this topic name; use up to %u letters, digits, dots, dashes "
                       "and underscores",
                       NAME_LENGTH_MAX);
}

static int check_option(const char *key, const MrTree *value, MrError *err) {
        bool is_nested = mr_tree_type(value) == MR_TREE_MAP;
        _cleanup_buf_ MrBuf path = {};

        mr_buf_puts(&path, "spec.config");
        mr_tree_path_key(&path, key);
        if (mr_streq(key, TOPIC_PARTITIONS) || mr_streq(key, TOPIC_REPLICAS))
                return mr_fail(err, MR_INVALID, mr_buf_text(&path),
                               "is not an option of a topic; move it to spec.%s", key);
        for (size_t i = 0; i < mr_tree_size(value); i++)
                is_nested = is_nested || mr_tree_type(mr_tree_at(value, i)) >= MR_TREE_LIST;
        if (is_nested)
                return mr_fail(err, MR_INVALID, mr_buf_text(&path),
                               "an option has one value or a list of values; write its name with "
                               "dots, as in retention.ms");
        return 0;
}

int topic_admit(const MrResource *resource, MrError *err) {
        const MrTree *config = mr_tree_find(resource->tree, "spec.config", false);
        int r = check_name(resource, err);

        for (size_t i = 0; i < mr_tree_size(config); i++) {
                MrError one = {};
                int r_one = check_option(mr_tree_key(config, i), mr_tree_at(config, i), &one);
                mr_error_add(err, &one);
                r = r < 0 ? r : r_one;
        }
        return r;
}
