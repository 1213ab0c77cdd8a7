/* Inherited options name the host of their node, and only the user knows the names and key stores
 * for another. The platform gets these names, and keeps the node where they are valid. */

#include "inherited.h"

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

        mr_parts_block(out->parts, REASON, "%s", why);
        MR_EACH (health, out->health)
                if (mr_streq(health->node, node->name)) {
                        health->may_lose_data = false;
                        health->only_here = why;
                }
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
