#include "same-values.h"

#include <strings.h>

#include "inherited.h"
#include "internal/tenants.h"
#include "overrides.h"
#include "plugins/common/same-settings.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/table.h"
#include "sdk/stored.h"

/* Every release reads the providers, although only some define them. The default of the followers'
 * pool depends on another option. tiered-change.c compares the managers with a node's settings. */
#define AS_WRITTEN                                                                                 \
        "config\\.providers|remote\\.log\\.(manager\\.follower|(storage|metadata)\\.manager)\\..*"

static const char *time_in(const KafkaCluster *cluster, const Retention *time,
                           const MrTree *settings) {
        const MrPairs pairs = mr_pairs_of(cluster->arena, settings);

        return retention_in(cluster->arena, time, &pairs);
}

/* Whether the brokers have this time from milliseconds that the spec had before. The status stands
 * for a broker that has not answered. */
static bool runs_in_milliseconds(const KafkaCluster *cluster, const Retention *time,
                                 const char *goal) {
        const MrTree *status = mr_resource_status(cluster->resource),
                     *last = mr_tree_get(mr_tree_find(status, MR_DEFAULTS_PATH, false),
                                         time->topic_key);
        bool is_untold = false;

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                const MrTree *had =
                        settings_in_use(cluster->facts, node->name, cluster->version->name);
                if (!node->is_broker || !had)
                        continue;
                if (view_tree(cluster->raw_view->overrides, ID_KEY(node->id))
                            ? !mr_streq(overrides_value_now(cluster, node, time), goal)
                            : mr_tree_size(last) != 1 || !mr_tree_has_string(last, goal))
                        return false;
                is_untold |= !mr_streq(time_in(cluster, time, had), goal);
        }
        return is_untold;
}

/* Milliseconds win over the other units, and are dynamic. */
bool same_values_of_time(const KafkaCluster *cluster, const MrTree *had, const MrPairs *wanted,
                         const char *key) {
        const Retention *time = retention_of_synonym(key);
        const MrPairs *config = &cluster->spec->kafka->config;
        const char *goal = retention_in(cluster->arena, time, wanted);

        if (goal && mr_streq(time_in(cluster, time, had), goal))
                return true;
        if (inherited_keeps(cluster, time->key) || !retention_is_in(time, config))
                return false;
        return mr_pairs_get(config, time->key) ||
               (goal && mr_streq(retention_in(cluster->arena, time, config), goal) &&
                runs_in_milliseconds(cluster, time, goal));
}

typedef struct Edit {
        const KafkaCluster *cluster;
        const MrTree *had;
        MrPairs wanted;
} Edit;

/* A release that millrace does not know may have other options, and a newer minor other defaults.
 */
static bool is_same(const void *context, const char *key, const char *had, const char *wanted) {
        const Edit *edit = context;
        const KafkaVersion *version = edit->cluster->version;
        const Option *option = option_find(key, version);
        MrArena *arena = edit->cluster->arena;

        if (!option_find(key, NULL) || option_is_dynamic(key, version) ||
            mr_matches(key, AS_WRITTEN))
                return false;
        if (!option)
                return mr_streq(kafka_version(version->name, false)->name, version->name);
        if (retention_of_synonym(key))
                return same_values_of_time(edit->cluster, edit->had, &edit->wanted, key);
        if (option->kind == KIND_VERSION)
                return kafka_metadata(had) && kafka_metadata(had) == kafka_metadata(wanted);
        const char *usual = version->is_ahead ? NULL : option_usual(key, version);
        had = had ?: usual;
        wanted = wanted ?: usual;
        return had && wanted &&
               (mr_streq(option_as_reported(arena, key, wanted, had), had) ||
                (option->any_case && strcasecmp(had, wanted) == 0));
}

/* Hours in the file that the settings lack would outlast the next edit unseen. Kafka prefers
 * milliseconds, and those show in a view. */
static void keep_visible(MrArena *arena, const MrPairs *wanted, const MrPairs *kept,
                         MrPairs *file) {
        MR_EACH (pair, *wanted) {
                const Retention *time = retention_of_synonym(pair->key);
                const char *goal = time ? retention_in(arena, time, wanted) : NULL;
                if (goal && !mr_pairs_get(file, time->key) &&
                    !mr_streq(retention_in(arena, time, kept), goal))
                        mr_pairs_set(arena, file, time->key, goal);
        }
}

void same_values_keep(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *file,
                      MrPairs *restart) {
        const Edit edit = {cluster,
                           settings_in_use(cluster->facts, node->name, cluster->version->name),
                           *restart};

        settings_keep_same(cluster->arena, edit.had, is_same, &edit, restart);
        keep_visible(cluster->arena, &edit.wanted, restart, file);
}
