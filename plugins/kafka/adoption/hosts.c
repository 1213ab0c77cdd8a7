/* Inherited options name the host of their node, and only the user knows the names and key stores
 * for another. The platform gets these names, and keeps the node where they are valid. */

#include "inherited.h"

#include <inttypes.h>

#include "plugins/kafka/spec/listener-lists.h"
#include "retained.h"
#include "sdk/records.h"

#define REASON "InheritedOptions"

bool inherited_is_away(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        return node->entry && node->entry->host && fact && fact->host &&
               !mr_streq(fact->host, node->entry->host);
}

static void state_hosts(const KafkaCluster *cluster, const KafkaNode *node, const char *option) {
        MrArena *arena = cluster->arena;
        MrStrings open = inherited_open(cluster, node),
                  items = inherited_split(arena, mr_pairs_get(&node->inherited, option));

        for (size_t i = 0; i < items.n; i++) {
                OldListener old = inherited_parse(arena, items.items[i]);
                if (old.name && mr_strings_has(&open, old.name) && !mr_matches(old.host, "[0.:]*"))
                        mr_parts_add_address(cluster->parts,
                                             (MrAddress){node->name,
                                                         mr_arena_strf(arena, "%s-%zu", option, i),
                                                         old.host, old.port});
        }
}

/* The others would look for it on its old host, and a new list of voters would restart them all
 * before it has moved. */
static void hold_controller(const KafkaCluster *cluster, const KafkaNode *node, MrDesired *out) {
        const char *why = mr_arena_strf(
                cluster->arena,
                "%s cannot move, because inherited options name it as a voter; keep its entry in "
                "spec.inherited.nodes as it was, and " SECURE_FIRST,
                node->name);

        mr_wait(out->parts, (MrWait){MR_GATE_SPEC, NULL, REASON, why});
        mr_wait(out->parts, (MrWait){MR_GATE_DISCARD, node->name, REASON, why, MR_ENDS_BY_USER});
}

static bool is_listed_with(const KafkaCluster *cluster, const KafkaNode *node, int64_t port) {
        return mr_matches(mr_pairs_get(&node->inherited, OPTION_VOTERS) ?: "",
                          mr_arena_strf(cluster->arena,
                                        "(.*[, ])?%" PRId64 "@[^,]*:%" PRId64 "([, ].*)?", node->id,
                                        port));
}

/* Such a voter still follows the leader, so it looks well until the next election. The list may
 * name a forwarded port, so only a port that has matched it must stay. */
int inherited_check_voter(const KafkaCluster *cluster, const KafkaNode *node, MrError *err) {
        MrArena *arena = cluster->arena;
        MrStrings names = inherited_words(arena, &node->inherited, OPTION_OF_CONTROLLERS);

        if (!node->is_controller || !inherited_is_adopted(node->entry) || names.n == 0 ||
            cluster->traffic >= TRAFFIC_OWN)
                return 0;
        const MrTree *told = kafka_node_settings(cluster, node->name);
        const char *name = names.items[0];
        int64_t port = inherited_port(arena, mr_pairs_get(&node->inherited, OPTION_BOUND), name),
                before = inherited_port(arena, mr_tree_get_string(told, OPTION_BOUND), name);
        if (port > 0 && (port == before || !is_listed_with(cluster, node, before)))
                return 0;
        return mr_fail(err, MR_INVALID, "spec.inherited.nodes",
                       "%s would not listen where the other controllers look for it; put the "
                       "listener %s back into its option " OPTION_BOUND,
                       node->name, name);
}

static bool is_asked_to_move(const KafkaCluster *cluster, const KafkaNode *node) {
        return mr_record_get(cluster->facts, MR_RECORD_MOVE, cluster->resource->ns, node->name);
}

void inherited_guard_hosts(const KafkaCluster *cluster, MrDesired *out) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (!node->entry || !node->entry->service)
                        continue;
                state_hosts(cluster, node, OPTION_BOUND);
                state_hosts(cluster, node, OPTION_ADVERTISED);
                bool is_away = inherited_is_away(cluster, node);
                if (is_away)
                        mr_parts_warn(out->parts, REASON,
                                      "%s is on %s now, but its inherited options are for %s; move "
                                      "it there, or correct its host, listeners and key stores in "
                                      "spec.inherited.nodes",
                                      node->name, mr_facts_node(cluster->facts, node->name)->host,
                                      node->entry->host);
                if (node->is_controller && !inherited_is_secured(cluster) &&
                    (is_away || is_asked_to_move(cluster, node)))
                        hold_controller(cluster, node, out);
        }
}
