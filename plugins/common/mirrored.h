#pragma once

/* Which options of topics a mirror copies. Its source connector writes each option that is set on a
 * topic or dynamically on a broker into the copy, and deletes each that has Kafka's default. It
 * skips values from a broker's file (MirrorSourceConnector.targetConfig). */

#include "facts.h"

#define MIRRORED_SYNC "sync.topic.configs.enabled"
#define MIRRORED_ADVICE "to prevent that, set " MIRRORED_SYNC ": false in the mirror first"

/* A flag in the memory of a connector, status.sync.NAME: it runs without MIRRORED_SYNC. If its spec
 * does not set that option, nothing else tells a new mirror from an older one. */
#define MIRRORED_UNSYNCED "leavesOptions"

/* A source connector. MIRRORED_EACH() gives those between two clusters that the facts have. */
typedef struct Mirrored {
        const MrResource *mirror; /* a KafkaMirrorMaker2 or a KafkaConnector */
        const MrResource *source, *target;
        const MrTree *config;
        const char *topics, *excluded; /* lists of Java's regular expressions, or NULL */
        const char *alias;             /* of the source */
        bool is_before_4;
        bool is_unsynced;             /* unless `config` sets MIRRORED_SYNC */
        bool takes_any;               /* set by the caller: `source` and `target` may be NULL */
        size_t kind, cursor, element; /* the last is 1 for a resource's first mirror */
} Mirrored;

bool mirrored_next(const MrFacts *facts, Mirrored *one);

#define MIRRORED_EACH(one, facts) for (Mirrored one = {}; mirrored_next((facts), &(one));)

/* The Kafka that a list of servers in this namespace leads to, or NULL. */
const MrResource *mirrored_kafka(const MrFacts *facts, const char *ns, const char *servers);
/* The brokers that the spec of such a Kafka asks for. 0 for NULL. */
int64_t mirrored_brokers(const MrFacts *facts, const MrResource *kafka);
/* These two answer true if only Java can evaluate a pattern. They read `config`, and the first also
 * the patterns. */
bool mirrored_has_topic(const Mirrored *one, const char *topic);
/* False also if only Java can tell. */
bool mirrored_surely_has_topic(const Mirrored *one, const char *topic);
bool mirrored_has_option(const Mirrored *one, const char *key);
bool mirrored_excludes_option(const Mirrored *one, const char *key);
/* What the name of a copy has before that of its source. The caller frees it. NULL: the mirror has
 * a policy of its own. */
char *mirrored_prefix(const Mirrored *one);
/* Whether a copy gets Kafka's default for an option that the source lacks, and not the target's. */
bool mirrored_has_defaults(const Mirrored *one);
