/* From Kafka 4 on, log4j2 reloads its file by itself. For older brokers, millrace sets the levels
 * of existing loggers through the admin API. All else needs a restart: appenders and other lines,
 * new loggers, levels that Kafka refuses to set, and any change on a controller-only node. */

#include "logging.h"

#include <inttypes.h>
#include <string.h>

#include "internal/kafka-rules.h"
#include "plugins/kafka/cluster/entity.h"

/* The static setting that names the loggers a node has to be started with. */
#define STARTED_WITH "log4j.loggers"
#define REQUEST_LOGGER "kafka.request.logger"
#define WATCH_MAX_SEC 3600

static const MrPair levels[] = {
        {"kafka.network.RequestChannel$", "WARN"},
        {"kafka.request.logger", "WARN"},
        {},
};

/* These loggers have their own level, so a change of the root level does not affect them. */
static const char *const steady[] = {
        "org.apache.zookeeper", /* only in releases with a ZooKeeper client */
        "kafka",
        "kafka.authorizer.logger",
        "kafka.log.LogCleaner",
        "org.apache.kafka",
        "org.apache.kafka.controller",
        "state.change.logger",
        NULL,
};

/* Loggers that an administrator is likely to adjust. Kafka sets levels only for loggers that exist,
 * so the file creates these at startup. */
static const char *const prepared[] = {
        "io.strimzi",
        "kafka",
        "kafka.authorizer.logger",
        "kafka.cluster",
        "kafka.controller",
        "kafka.coordinator",
        "kafka.coordinator.group",
        "kafka.coordinator.transaction",
        "kafka.log",
        "kafka.log.LogCleaner",
        "kafka.network",
        "kafka.network.Processor",
        "kafka.network.RequestChannel$",
        "kafka.raft",
        "kafka.request.logger",
        "kafka.security",
        "kafka.server",
        "kafka.server.KafkaApis",
        "kafka.server.metadata",
        "kafka.utils",
        "kafka.zk",
        "kafka.zookeeper",
        "org.apache",
        "org.apache.kafka",
        "org.apache.kafka.clients",
        "org.apache.kafka.common",
        "org.apache.kafka.controller",
        "org.apache.kafka.coordinator",
        "org.apache.kafka.image",
        "org.apache.kafka.metadata",
        "org.apache.kafka.raft",
        "org.apache.kafka.server",
        "org.apache.kafka.storage",
        "org.apache.zookeeper",
        "state.change.logger",
        NULL,
};

static bool is_log4j2(const KafkaCluster *cluster) {
        return cluster->version->major >= 4;
}

int kafka_log_file(const KafkaCluster *cluster, MrParts *parts, LogFile *ret, MrError *err) {
        LogRequest request = {
                /* A deleted cluster's ConfigMap may be gone already. */
                .logging = cluster->resource->is_deleted ? NULL : cluster->spec->kafka->logging,
                .where = "spec.kafka.logging",
                .library = is_log4j2(cluster) ? LOG_LOG4J2 : LOG_RELOAD4J,
                .levels = levels,
                .steady = is_log4j2(cluster) ? steady + 1 : steady,
                .prepared = prepared,
                .facts = cluster->facts,
        };

        return log_file_make(parts, &request, ret, err);
}

bool kafka_log_is_told(const KafkaCluster *cluster) {
        return !is_log4j2(cluster);
}

MrFileEffect kafka_log_effect(const KafkaCluster *cluster) {
        return is_log4j2(cluster) ? MR_EFFECT_RELOAD : MR_EFFECT_NONE;
}

/* The logger levels that the running broker reported, or NULL before the first probe. */
static const MrTree *loggers_of(const KafkaCluster *cluster, const KafkaNode *node) {
        return view_tree(cluster->raw_view->loggers, ID_KEY(node->id));
}

/* Kafka's admin API refuses OFF and ALL. */
static bool can_be_told(const char *level) {
        return !mr_streq(level, "OFF") && !mr_streq(level, "ALL");
}

static bool is_prepared(const char *logger) {
        for (size_t i = 0; prepared[i]; i++)
                if (mr_streq(prepared[i], logger))
                        return true;
        return mr_streq(logger, LOG_ROOT);
}

/* The level that a logger inherits if it has none of its own. */
static const char *inherited(const LogFile *file, const char *logger) {
        _cleanup_free_ char *above = mr_strdup(logger);

        for (char *dot; (dot = strrchr(above, '.'));) {
                *dot = '\0';
                const char *level = mr_pairs_get(&file->levels, above);
                if (level)
                        return level;
        }
        return mr_pairs_get(&file->levels, LOG_ROOT);
}

/* Older releases report the root level for a logger without its own. So if the root level is wanted
 * below a package with another level, the report cannot confirm that it was set. */
static bool can_be_seen(const LogFile *file, const char *logger, const char *level) {
        const char *root = mr_pairs_get(&file->levels, LOG_ROOT);

        return mr_streq(logger, LOG_ROOT) || !mr_streq(level, root) ||
               mr_streq(inherited(file, logger), root);
}

static bool list_has(const char *list, const char *item) {
        size_t n = strlen(item);

        for (; list; list = strchr(list, ',') ? strchr(list, ',') + 1 : NULL)
                if (strncmp(list, item, n) == 0 && (list[n] == ',' || list[n] == '\0'))
                        return true;
        return false;
}

/* Returns this logger's entry in STARTED_WITH, or NULL if its level can be set at run time. Missing
 * information about a running broker never causes a restart. */
static const char *start_entry(const KafkaCluster *cluster, const KafkaNode *node,
                               const LogFile *file, const MrPair *pair) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *started_with = fact ? mr_tree_get_string(fact->settings, STARTED_WITH) : NULL;
        const MrTree *loggers = loggers_of(cluster, node);

        if (!can_be_told(pair->value) || !can_be_seen(file, pair->key, pair->value))
                return mr_arena_strf(cluster->arena, "%s=%s", pair->key, pair->value);
        if (is_prepared(pair->key))
                return NULL;
        if (!fact || !fact->settings || list_has(started_with, pair->key))
                return pair->key;
        return loggers && !mr_tree_get(loggers, pair->key) ? pair->key : NULL;
}

static bool is_default_level(const MrPair *pair) {
        for (size_t i = 0; levels[i].key; i++)
                if (mr_streq(levels[i].key, pair->key))
                        return mr_streq(levels[i].value, pair->value);
        return mr_streq(pair->key, LOG_ROOT) && mr_streq(pair->value, "INFO");
}

static void add_levels(const KafkaCluster *cluster, const LogFile *file, MrPairs *settings) {
        for (size_t i = 0; i < file->levels.n; i++) {
                const MrPair *pair = &file->levels.items[i];
                if (!is_default_level(pair))
                        mr_pairs_set(cluster->arena, settings,
                                     mr_arena_strf(cluster->arena, "log4j.logger.%s", pair->key),
                                     pair->value);
        }
}

void kafka_log_restart(const KafkaCluster *cluster, const KafkaNode *node, const LogFile *file,
                       MrPairs *settings) {
        const char *list = NULL;

        for (size_t i = 0; i < file->fixed.n; i++)
                mr_pairs_set(cluster->arena, settings, file->fixed.items[i].key,
                             file->fixed.items[i].value);
        if (!node->is_broker) {
                add_levels(cluster, file, settings);
                return;
        }
        for (size_t i = 0; i < file->levels.n; i++) {
                const char *entry = start_entry(cluster, node, file, &file->levels.items[i]);
                if (entry)
                        list = list ? mr_arena_strf(cluster->arena, "%s,%s", list, entry) : entry;
        }
        if (list)
                mr_pairs_set(cluster->arena, settings, STARTED_WITH, list);
}

static void add_setting(const KafkaCluster *cluster, const KafkaNode *node, const char *logger,
                        const char *level, MrParts *parts) {
        KafkaSetting setting = {.scope = mr_arena_strf(cluster->arena, "logger/%" PRId64, node->id),
                                .key = logger,
                                .value = level};

        kafka_add_setting(cluster->raw_view, setting, parts);
}

/* The level of the nearest logger above that exists in the broker. */
static const char *level_above(const MrTree *loggers, const char *logger) {
        _cleanup_free_ char *above = mr_strdup(logger);

        for (char *dot; (dot = strrchr(above, '.'));) {
                *dot = '\0';
                const char *level = mr_tree_get_string(loggers, above);
                if (level)
                        return level;
        }
        return mr_tree_get_string(loggers, LOG_ROOT);
}

/* Whether this logger has its own level. Otherwise Kafka reports the parent's level or, in older
 * releases, the root's. */
static bool is_set(const MrTree *loggers, const char *logger, const char *level) {
        return !mr_streq(level, level_above(loggers, logger)) &&
               !mr_streq(level, mr_tree_get_string(loggers, LOG_ROOT));
}

/* Resets levels that are set on the broker but absent from the spec. */
static void add_resets(const KafkaCluster *cluster, const KafkaNode *node, const LogFile *file,
                       const char *except, MrParts *parts) {
        const MrTree *loggers = loggers_of(cluster, node);

        for (size_t i = 0; i < mr_tree_size(loggers); i++) {
                const char *logger = mr_tree_key(loggers, i),
                           *level = mr_tree_string(mr_tree_at(loggers, i));
                if (level && is_set(loggers, logger, level) && can_be_told(level) &&
                    !mr_pairs_get(&file->levels, logger) && !mr_streq(logger, except))
                        add_setting(cluster, node, mr_arena_strdup(cluster->arena, logger), NULL,
                                    parts);
        }
}

/* A deadline that is far ahead comes from a slip or a wrong clock, and would flood the log. */
static int64_t watch_left_sec(const KafkaCluster *cluster) {
        const char *text =
                mr_pairs_get(&cluster->resource->annotations, MR_REQUEST_WATCH_ANNOTATION);
        int64_t now = mr_facts_now(cluster->facts), end = 0;

        if (!text || mr_parse_int(text, &end) < 0 || end <= now || end > now + WATCH_MAX_SEC)
                return 0;
        return end - now;
}

void kafka_log_end_watch(const KafkaCluster *cluster, MrDesired *out) {
        int64_t left = watch_left_sec(cluster);

        if (left == 0 && mr_pairs_get(&cluster->resource->annotations, MR_REQUEST_WATCH_ANNOTATION))
                mr_strings_add(cluster->arena, &out->answered, MR_REQUEST_WATCH_ANNOTATION);
        if (left > 0 && (out->recheck_sec == 0 || left < out->recheck_sec))
                out->recheck_sec = left;
}

/* Raises the request logger to INFO during a watch, and lowers it afterwards. These releases report
 * the level in effect, so that needs no record. OFF stays, because Kafka could not set it again.
 * Returns the logger if it has added its setting. */
static const char *add_watch(const KafkaCluster *cluster, const KafkaNode *node,
                             const LogFile *file, MrParts *parts) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *own = mr_pairs_get(&file->levels, REQUEST_LOGGER);
        const char *level = own ?: inherited(file, REQUEST_LOGGER);
        const char *seen = mr_tree_get_string(loggers_of(cluster, node), REQUEST_LOGGER);
        bool is_watched = watch_left_sec(cluster) > 0;

        if ((!is_watched && !mr_streq(seen, "INFO")) || !fact ||
            !mr_matches(fact->version ?: "", MR_REQUEST_WATCH_RELEASES) ||
            !mr_matches(level ?: "", "WARN|ERROR|FATAL"))
                return NULL;
        add_setting(cluster, node, REQUEST_LOGGER, is_watched ? "INFO" : own, parts);
        return REQUEST_LOGGER;
}

void kafka_log_settings(const KafkaCluster *cluster, const LogFile *file, MrParts *parts) {
        if (is_log4j2(cluster))
                return;
        for (size_t k = 0; k < cluster->n_nodes; k++) {
                const KafkaNode *node = &cluster->nodes[k];
                if (!node->is_broker)
                        continue;
                const char *watched = add_watch(cluster, node, file, parts);
                for (size_t i = 0; i < file->levels.n; i++) {
                        const MrPair *pair = &file->levels.items[i];
                        if (!mr_streq(pair->key, watched) && can_be_told(pair->value) &&
                            can_be_seen(file, pair->key, pair->value))
                                add_setting(cluster, node, pair->key, pair->value, parts);
                }
                add_resets(cluster, node, file, watched, parts);
        }
}
