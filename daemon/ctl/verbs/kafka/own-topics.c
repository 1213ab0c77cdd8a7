#include "ctl/verbs/kafka/own-topics.h"

#include "internal/kafka-rules.h"

static bool departs(const MrTree *patch, const char *key, const char *sound) {
        return mr_tree_get(patch, key) && !mr_streq(mr_tree_get_string(patch, key), sound);
}

static const char *harm_of(const Admin *admin, const MrTree *patch, const char *policy) {
        bool compacts = mr_streq(policy, "compact");

        if (admin_option(admin, "partitions"))
                return "another number of partitions loses that state; leave out --partitions";
        if (departs(patch, "cleanup.policy", policy))
                return compacts ? "it needs cleanup.policy=compact"
                                : "it needs cleanup.policy=delete";
        if (!compacts &&
            (departs(patch, "retention.ms", "-1") || departs(patch, "retention.bytes", "-1")))
                return "a limited retention deletes that state; set it to -1";
        return NULL;
}

int admin_guard_own_topics(const Admin *admin, bool is_edit, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();
        const OwnTopic *own;

        for (size_t i = 0; (own = own_topic_at(i)); i++) {
                if (!mr_tree_has_string(admin->words, own->name))
                        continue;
                int r = admin_settings(admin, patch, err);
                if (r < 0)
                        return r;
                const char *harm = is_edit ? harm_of(admin, patch, own->policy)
                                           : "millctl neither creates nor deletes it";
                if (harm)
                        return mr_fail(err, MR_INVALID, own->name,
                                       "Kafka keeps its state in this internal topic, and %s",
                                       harm);
        }
        return 0;
}
