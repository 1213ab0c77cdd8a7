/* What a change of a worker's options does. Each kind has its rows. */

#include "workers.h"

#include <string.h>

#include "plugins/common/secret-settings.h"

/* millrace makes these from other fields of the spec, or they only tune a client. */
static const EffectRow skipped[] = {
        {"adopted|millrace.*|?(*[. "
         "])@(ssl.@(key|trust)store.*|ssl.key.*|sasl.*|security.*|prometheus.*|"
         "config.providers*|metric.reporters|interceptor.classes|client.rack|"
         "heartbeat.interval.ms|session.timeout.ms)",
         {EFFECT_NONE}},
        {},
};

/* A value with a reference cannot be compared. */
static void pick(const Workers *workers, const MrPairs *options, const MrPairs *others,
                 MrPairs *ret) {
        for (size_t i = 0; i < options->n; i++) {
                const MrPair *pair = &options->items[i];
                const char *other = mr_pairs_get(others, pair->key);
                if (pair->value && !mr_streq(pair->value, other) && !strstr(pair->value, "@{") &&
                    !strstr(other ?: "", "@{") && !effect_row(skipped, pair->key))
                        mr_pairs_set(workers->arena, ret, pair->key, pair->value);
        }
}

void workers_state_changes(const Workers *workers, const MrWorkload *workload) {
        const MrNodeFact *fact = mr_facts_node(workers->facts, workload->node);
        const MrPairs stored = mr_pairs_of(workers->arena, fact ? mr_node_told(fact) : NULL),
                      told = settings_recorded(workers->arena, &stored),
                      wanted = settings_recorded(workers->arena, &workload->settings);
        MrPairs from = {}, to = {};

        if (told.n == 0 || workers->resource->is_deleted)
                return;
        pick(workers, &told, &wanted, &from);
        pick(workers, &wanted, &told, &to);
        effects_compare(workers->parts, workers->kind->effects, "", &from, &to);
        effects_state_others(workers->parts, workers->kind->effects, "", &from, &to);
}
