/* The TLS options of the listeners between nodes. */

#include "properties.h"

#include "plugins/common/tls-change.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/spec/listener-lists.h"

static bool has_tls(MrArena *arena, const char *protocols, const char *listener) {
        MrPairs options = {};

        if (protocols)
                mr_pairs_set(arena, &options, OPTION_PROTOCOLS, protocols);
        return mr_ends_with(inherited_protocol(arena, &options, listener), "SSL");
}

static void add_node(const KafkaCluster *cluster, const MrNodeFact *fact, const char *own,
                     const char *listener, TlsNodes *nodes) {
        if (fact && (!cluster->spec->inherited ||
                     has_tls(cluster->arena,
                             mr_tree_get_string(fact->settings ?: fact->applied, OPTION_PROTOCOLS),
                             listener)))
                tls_nodes_add(cluster->arena, nodes, fact, own);
}

/* An adopted node may lack the listener, and then has none of its options. */
static TlsNodes nodes_on(const KafkaCluster *cluster, const KafkaNode *node, const char *listener) {
        TlsNodes nodes = {};
        KafkaNode other;

        for (size_t i = 0; kafka_member_at(cluster, i, &other); i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, other.name);
                if (fact && (i < cluster->n_nodes || fact->state == MR_NODE_RUNNING))
                        add_node(cluster, fact, node->name, listener, &nodes);
        }
        return nodes;
}

void tls_keep_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *options,
                      MrParts *parts) {
        MrArena *arena = cluster->arena;
        MrStrings listeners = inherited_words(arena, options, OPTION_OF_CONTROLLERS),
                  plane = inherited_words(arena, options, OPTION_CONTROL_PLANE);
        TlsLink link = {"spec.kafka.config",
                        {"ssl.protocol", "ssl.enabled.protocols", "ssl.cipher.suites"}};

        if (cluster->is_adopting || cluster->resource->is_deleted)
                return;
        mr_strings_add(arena, &listeners, inherited_between_brokers(arena, options));
        if (plane.n > 0)
                mr_strings_add(arena, &listeners, plane.items[0]);
        if (inherited_is_secured(cluster))
                link.certificate = tls_certificate(arena, cluster->facts, node->name);
        else
                link.field = "spec.kafka.config or spec.inherited";
        for (size_t i = 0; i < listeners.n; i++) {
                if (!has_tls(arena, mr_pairs_get(options, OPTION_PROTOCOLS), listeners.items[i]))
                        continue;
                TlsNodes nodes = {};
                link.prefix = listener_key(arena, listeners.items[i], "");
                add_node(cluster, mr_facts_node(cluster->facts, node->name), node->name,
                         listeners.items[i], &nodes);
                if (!tls_stays(&link, &nodes, options))
                        nodes = nodes_on(cluster, node, listeners.items[i]);
                tls_guard(&link, &nodes, options, parts);
        }
}
