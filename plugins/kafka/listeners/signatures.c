#include "signatures.h"

#include <string.h>

#include "exposure.h"
#include "listener.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "sdk/properties.h"

static void add_all(MrArena *arena, const MrPairs *more, MrPairs *options) {
        for (size_t i = 0; i < more->n; i++)
                mr_pairs_set(arena, options, more->items[i].key, more->items[i].value);
}

/* What server.properties will say about the listener's logins. A write has no facts to build it. */
static MrPairs options_of(MrArena *arena, const KafkaSpec *spec, const Listener *listener) {
        const MrPairs *shared = &spec->kafka->config, *own = &listener->authentication->config;
        const char *id = listener_id(arena, listener);
        MrPairs options = {};

        if (spec->inherited) {
                add_all(arena, &spec->inherited->options.config, &options);
                INHERITED_EACH (entry, spec->inherited)
                        add_all(arena, &entry->options.config, &options);
        }
        for (size_t i = 0; i < shared->n; i++)
                if (!option_is_forbidden(spec->kafka, shared->items[i].key))
                        mr_pairs_set(arena, &options, shared->items[i].key, shared->items[i].value);
        if (listener->inherited)
                return options;
        for (size_t i = 0; i < own->n; i++)
                mr_pairs_set(arena, &options, listener_key(arena, id, own->items[i].key),
                             properties_value(arena, own->items[i].value));
        mr_pairs_set(arena, &options, OPTION_PROTOCOLS,
                     mr_arena_strf(arena, "%s:%s", id, listener_protocol(listener)));
        return options;
}

/* Why the listener of that name accepts them, and the remedy. NULL if it does not. */
static const char *fault_of(MrArena *arena, const MrResource *kafka, const char *name) {
        const KafkaSpec *spec = kafka->spec;
        const KafkaCluster cluster = {
                .arena = arena,
                .spec = spec,
                .version = kafka_version(spec->kafka->version, cluster_has_zookeeper(kafka))};
        ClusterExposure exposure = {};

        for (size_t i = 0; cluster.version && i < spec->kafka->listeners.n; i++) {
                Listener listener = ((const Listener *) spec->kafka->listeners.items)[i];
                if (!mr_streq(listener.name, name) ||
                    !listener_has(&listener, AUTHENTICATION_CUSTOM))
                        continue;
                listener.inherited =
                        spec->inherited ? mr_pairs_get(&spec->inherited->listeners, name) : NULL;
                const MrPairs options = options_of(arena, spec, &listener);
                exposure_add_listener(&cluster, &options, listener_id(arena, &listener), &exposure);
        }
        return exposure.no_signature;
}

static const MrTree *written(const MrResource *kafka, const char *name) {
        return mr_tree_element(mr_tree_find(kafka->tree, "spec.kafka.listeners", false), "name",
                               name);
}

int signatures_admit(const MrResource *kafka, const MrResource *stored, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const KafkaSpec *spec = kafka->spec;

        /* The listeners of an adoption or a relocation have their clients already. */
        if (!stored && (spec->inherited || mr_pairs_get(&kafka->annotations, JOIN_ANNOTATION)))
                return 0;
        for (size_t i = 0; i < spec->kafka->listeners.n; i++) {
                const char *name = ((const Listener *) spec->kafka->listeners.items)[i].name,
                           *fault = fault_of(arena, kafka, name);
                if (!fault || (stored && fault_of(arena, stored, name) &&
                               mr_tree_equal(written(kafka, name), written(stored, name))))
                        continue;
                /* As a warning, the text begins with its field. */
                int r = mr_fail(err, MR_INVALID, "authentication", "%s", strchr(fault, ' ') + 1);
                return mr_error_within(err, r, "spec.kafka.listeners[%zu]", i);
        }
        return 0;
}
