/* Ties the entries of spec.inherited to nodes, and their directories to volumes. */

#include "inherited.h"

#include <inttypes.h>

#include "claim-fact.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "sdk/adoption.h"

static const KafkaSpec *with_names(MrArena *arena, const KafkaSpec *spec) {
        KafkaSpec *copy = mr_arena_new_array(arena, KafkaSpec, 1);
        Listener *listeners = mr_arena_new_array(arena, Listener, spec->kafka->listeners.n);

        *copy = *spec;
        copy->kafka = mr_arena_new_array(arena, KafkaServer, 1);
        *copy->kafka = *spec->kafka;
        copy->kafka->listeners.items = listeners;
        for (size_t i = 0; i < spec->kafka->listeners.n; i++) {
                listeners[i] = ((const Listener *) spec->kafka->listeners.items)[i];
                listeners[i].inherited =
                        mr_pairs_get(&spec->inherited->listeners, listeners[i].name);
        }
        return copy;
}

int inherited_settle(KafkaCluster *cluster, MrError *err) {
        if (!cluster->spec->inherited)
                return 0;
        cluster->spec = with_names(cluster->arena, cluster->spec);
        cluster->inherited = inherited_broker_options(cluster);
        for (KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes; node++) {
                node->entry = inherited_entry(cluster->spec->inherited, node->id);
                node->inherited = inherited_options(cluster, node);
        }
        /* Another millrace made the cluster, so the usual names belong to listeners with its CA. */
        if (mr_streq(inherited_between_brokers(cluster->arena, &cluster->inherited),
                     LISTENER_REPLICATION)) {
                cluster->replication_listener = "REPLICATION-MTLS";
                cluster->control_listener = "CONTROLPLANE-MTLS";
        }
        return inherited_settle_traffic(cluster, err);
}

bool inherited_has_metadata(const KafkaNode *node, size_t volume) {
        const char *path = inherited_directory(node, volume);

        return path && mr_streq(path, node->entry->metadata_dir ?: node->entry->log_dirs.items[0]);
}

bool inherited_has_only_metadata(const KafkaNode *node, size_t volume) {
        const char *path = inherited_directory(node, volume);

        return path && !mr_strings_has(&node->entry->log_dirs, path);
}

static MrPairs directories_of(const KafkaCluster *cluster, const KafkaNode *node,
                              const InheritedNode *entry) {
        MrArena *arena = cluster->arena;
        MrPairs directories = {};
        /* A leftover has no storage in the spec. */
        bool is_single = node->storage ? node->storage->type != STORAGE_JBOD
                                       : mr_claim_fact(cluster->facts,
                                                       mr_arena_strf(arena, "data-%s", node->name))
                                                 .is_seen;

        for (int64_t id = 0; inherited_path(entry, id) && (id == 0 || !is_single); id++)
                mr_pairs_set(arena, &directories,
                             is_single ? "data" : mr_arena_strf(arena, "data-%" PRId64, id),
                             inherited_path(entry, id));
        return directories;
}

void inherited_add_origins(const KafkaCluster *cluster, MrParts *parts) {
        const Inherited *inherited = cluster->spec->inherited;
        KafkaNode node;

        for (size_t i = 0; inherited && kafka_member_at(cluster, i, &node); i++) {
                const InheritedNode *entry = inherited_entry(inherited, node.id);
                if (!inherited_is_adopted(entry))
                        continue;
                MrOrigin origin = {
                        .node = node.name,
                        .host = entry->host,
                        .service = entry->service,
                        .address = entry->address,
                        .directories = directories_of(cluster, &node, entry),
                        .version = inherited->version,
                };
                for (size_t k = 0; k < inherited->options.files.n; k++)
                        mr_strings_add(cluster->arena, &origin.files,
                                       inherited->options.files.items[k]);
                for (size_t k = 0; k < entry->options.files.n; k++)
                        mr_strings_add(cluster->arena, &origin.files,
                                       entry->options.files.items[k]);
                mr_parts_add_origin(parts, origin);
        }
}
