#include "decompression.h"

#include <inttypes.h>
#include <sys/param.h>

#include "plugins/common/advisories.h"
#include "plugins/common/safe-defaults.h"

#define OPTION "max.decompressed.message.bytes"
#define USUAL_REQUEST (INT64_C(100) << 20)
#define LIMIT_MAX INT64_C(2147483639)

/* NULL if the release lacks the option, or the spec has it. */
static const char *missing_limit(const KafkaCluster *cluster) {
        const MrPairs *config = &cluster->spec->kafka->config;
        int64_t bytes;

        if (mr_pairs_get(config, OPTION) || mr_pairs_get(&cluster->inherited, OPTION) ||
            !advisories_need_option(cluster->version, OPTION))
                return NULL;
        if (mr_parse_int(mr_pairs_get(config, "socket.request.max.bytes") ?: "", &bytes) < 0)
                bytes = USUAL_REQUEST;
        return mr_arena_strf(cluster->arena, "%" PRId64, MIN(MAX(bytes, USUAL_REQUEST), LIMIT_MAX));
}

void decompression_limit(KafkaCluster *cluster) {
        const char *limit = missing_limit(cluster);

        if (limit)
                mr_pairs_set(cluster->arena, &cluster->chosen, OPTION, limit);
}

void decompression_advise(const KafkaCluster *cluster, MrParts *parts) {
        const char *limit = missing_limit(cluster);

        if (limit && !cluster->resource->is_deleted)
                safe_defaults_advise(
                        parts, "one crafted batch can stop a broker",
                        mr_arena_strf(cluster->arena, "spec.kafka.config." OPTION ": %s", limit));
}
