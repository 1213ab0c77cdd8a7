/* A topic that was created in Kafka gets a KafkaTopic, where the cluster syncs both ways. */

#include "topic.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

#include "plugins/common/nodes/pools.h"
#include "plugins/kafka/policy/team.h"

#define STEM_MAX 200U

/* Kafka allows names that a resource cannot have. The digest keeps "a_b" and "A_b" apart. */
static char *resource_name(const char *topic) {
        _cleanup_buf_ MrBuf name = {};
        char digest[MR_DIGEST_MAX];

        if (mr_is_object_name(topic))
                return mr_strdup(topic);
        for (const char *c = topic + strspn(topic, "._-"); *c && name.size < STEM_MAX; c++)
                mr_buf_putc(&name, (char) (isalnum((unsigned char) *c) ? tolower((unsigned char) *c)
                                                                       : '-'));
        mr_digest(topic, strlen(topic), digest);
        mr_buf_printf(&name, "%s%.10s", name.size > 0 ? "-" : "", digest);
        return mr_buf_take(&name);
}

/* Applications create these topics for their own state, and manage them themselves. */
static bool is_internal(const char *topic) {
        static const char *const patterns[] = {
                "__*",
                "_schemas",
                "_confluent*",
                "strimzi.cruisecontrol.*",
                /* Kafka Streams */
                "*-changelog",
                "*-repartition",
                "*-subscription-registration-topic",
                "*-subscription-response-topic",
                "*-KTABLE-FK-JOIN-*-topic",
                /* Connect and MirrorMaker 2 */
                "*connect-configs",
                "*connect-offsets",
                "*connect-status",
                "*connect-cluster-*",
                "mirrormaker2-cluster-*",
                "mm2-*.internal",
                "*.checkpoints.internal",
        };

        for (size_t i = 0; i < MR_ELEMENTS(patterns); i++)
                if (fnmatch(patterns[i], topic, 0) == 0)
                        return true;
        return false;
}

MrStrayFate topic_stray(const MrStray *stray, const KafkaPolicy *policy, MrTree *resource) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        if (!policy->is_two_way || teams_have_topic(policy->kafka, stray->name) ||
            is_internal(stray->name) || mr_tree_get_bool(stray->body, MR_ENTITY_INTERNAL, false))
                return MR_STRAY_IGNORE;
        _cleanup_free_ char *name = resource_name(stray->name);
        MrTree *metadata = mr_tree_need_map(resource, "metadata"),
               *spec = mr_tree_need_map(resource, "spec");
        MrPairs fields = topic_fields(stray->body, arena);

        mr_tree_set_string(resource, "apiVersion",
                           mr_arena_strf(arena, "%s/%s", topic_kind.group, topic_kind.versions[0]));
        mr_tree_set_string(resource, "kind", topic_kind.name);
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), CLUSTER_LABEL, policy->cluster);
        mr_tree_set_string(spec, "topicName", stray->name);
        for (size_t i = 0; i < fields.n; i++)
                topic_take_field(spec, fields.items[i].key, fields.items[i].value);
        return MR_STRAY_IMPORT;
}
