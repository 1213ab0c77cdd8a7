/* The options that millrace gives MirrorMaker's source connector if its spec lacks them.
 *
 * Any change of a connector restarts its tasks, and one that begins to read only committed messages
 * stops at an open transaction. So a connector that runs without such an option keeps Kafka's
 * default, and gets a warning. Connect has the options, so they need no record of their own. */

#include "connector.h"

#include <string.h>

#include "plugins/common/mirrored.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/connect/connect.h"
#include "spelling.h"

#define ISOLATION "consumer.isolation.level"
#define FACTOR "replication.factor"
#define REQUEST_SIZE "producer.override.max.request.size"
#define BUFFER_BYTES "33554432"

/* `risk` is NULL if Kafka's default is as good. */
static void give(const Connector *connector, MrPair option, const char *risk, MrPairs *config) {
        const MrTree *running = mr_tree_get(connector->fact.found, "config");
        MrArena *arena = connector->arena;

        if (mr_pairs_get(config, option.key))
                return;
        if (!running || mr_tree_get(running, option.key))
                mr_pairs_set(arena, config, option.key, option.value);
        else if (risk)
                safe_defaults_advise(connector->out->parts,
                                     mr_arena_strf(arena, "%s %s", connector->name, risk),
                                     mr_arena_strf(arena, "%s.config.%s: %s", connector->where,
                                                   option.key, option.value));
}

/* A target that is out of sight for a while does not lower the factor. */
static bool has_three_brokers(const Connector *connector) {
        const MrTree *running = mr_tree_get(connector->fact.found, "config");
        int64_t brokers = mirrored_brokers(
                connector->facts,
                mirrored_kafka(connector->facts, connector->resource->ns,
                               mr_pairs_get(&connector->config, "target.cluster." SERVERS_OPTION)));

        return brokers > 0 ? brokers >= 3 : mr_streq(mr_tree_get_string(running, FACTOR), "3");
}

/* The copy decides which messages it takes, and the producer's buffer has this size. A running
 * connector gets the option once a message has stopped it, because a change restarts its tasks. */
static void allow_large_messages(const Connector *connector, MrPairs *config) {
        const MrPairs *shared = &connect_home(connector->cluster)->client.config;
        const MrTree *running = mr_tree_get(connector->fact.found, "config");
        const char *trace =
                mr_tree_get_string(connector_instance(connector, "FAILED", true), "trace");

        if (!mr_pairs_get(config, REQUEST_SIZE) &&
            !mr_pairs_get(shared, "producer.max.request.size") &&
            mr_is_word(mr_pairs_get(shared, "connector.client.config.override.policy") ?: "all",
                       "all") &&
            (!running || mr_streq(mr_tree_get_string(running, REQUEST_SIZE), BUFFER_BYTES) ||
             strstr(trace ?: "", "max.request.size")))
                mr_pairs_set(connector->arena, config, REQUEST_SIZE, BUFFER_BYTES);
}

void connector_add_defaults(Connector *connector) {
        const MrTree *running = mr_tree_get(connector->fact.found, "config");
        MrPairs config = {};

        if (!connector_is_mirror(connector->class))
                return;
        options_add(connector->arena, "", &connector->config, &config);
        if (!mr_pairs_get(&config, "source." ISOLATION))
                give(connector, (MrPair){ISOLATION, "read_committed"},
                     "copies the messages of aborted transactions", &config);
        /* Excluding only the retention would also drop it from new copies, so that the copy of a
         * topic without a limit would get the target's default. */
        give(connector, (MrPair){MIRRORED_SYNC, "false"}, "can shorten the retention of its copies",
             &config);
        if (has_three_brokers(connector))
                give(connector, (MrPair){FACTOR, "3"}, "creates copies with two replicas", &config);
        else
                give(connector, (MrPair){FACTOR, "2"}, NULL, &config);
        allow_large_messages(connector, &config);
        connector->config = config;

        mr_tree_remove(connector->memory, MIRRORED_UNSYNCED);
        if (mr_is_word(running ? mr_tree_get_string(running, MIRRORED_SYNC)
                               : mr_pairs_get(&config, MIRRORED_SYNC),
                       "false"))
                mr_tree_set_bool(connector->memory, MIRRORED_UNSYNCED, true);
}
