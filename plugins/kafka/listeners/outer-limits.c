#include "outer-limits.h"

#include <string.h>

#include "outer.h"
#include "plugins/common/effect.h"

#define LIMITS_SETTING "inner.limits"
#define RANGES "loadBalancerSourceRanges"
#define RANGE_KEYS ".*(source-ranges|ip-ranges|allowlist|whitelist).*"
/* These name one load balancer or its address, so a second one would take it from the clients. */
#define OWN_KEYS                                                                                   \
        ".*(dns|hostname|[-./]name$|[-./]e?ips?$|IPs$|[-./]pip|eip-|ipv[46]|ip-address|"           \
        "sharing-key|"                                                                             \
        "(balancer|lb)[-./]id$).*"
/* These are for the listener's port, or change the bytes that pass. */
#define PORT_KEYS ".*(proxy-?protocol|ssl|tls|cert|[-./]ports?([-_.]|$)).*"

/* Clouds and routers each have their own annotations for this. */
static bool has_restricting_word(const MrTree *tree) {
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                const char *value = mr_tree_string(mr_tree_at(tree, i)) ?: "";
                if (!mr_matches(value, "false|0\\.0\\.0\\.0/0") &&
                    (mr_matches(mr_tree_key(tree, i) ?: "",
                                ".*([Ii]nternal|[Pp]rivate|security-groups).*|" RANGE_KEYS) ||
                     mr_matches(value, "[Ii]nternal|[Pp]rivate|intranet") ||
                     has_restricting_word(mr_tree_at(tree, i))))
                        return true;
        }
        return false;
}

bool outer_restricts(const MrTree *tree) {
        return mr_tree_size(mr_tree_get(tree, RANGES)) > 0 || mr_tree_get(tree, "class") ||
               has_restricting_word(tree);
}

/* An unknown key may be the one that makes a load balancer private, so it is copied. */
static void add_shared(MrTree *limits, const char *kind, const MrTree *map) {
        for (size_t i = 0; i < mr_tree_size(map); i++) {
                const char *key = mr_tree_key(map, i),
                           *value = mr_tree_string(mr_tree_at(map, i)) ?: "true";
                if (!strstr(value, "{node") && !mr_matches(key, PORT_KEYS) &&
                    (mr_streq(value, "true") || !mr_matches(key, OWN_KEYS)))
                        mr_tree_set(mr_tree_need_map(limits, kind), key,
                                    mr_tree_copy(mr_tree_at(map, i)));
        }
}

static MrTree *limits_of(const MrTree *configuration) {
        static const char *const fields[] = {"class", RANGES};
        static const MrPair kinds[] = {{"labels", "perBrokerLabelsTemplate"},
                                       {"annotations", "perBrokerAnnotationsTemplate"}};
        const MrTree *brokers = mr_tree_get(configuration, "brokers");
        MrTree *limits = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                if (mr_tree_type(mr_tree_get(configuration, fields[i])) != MR_TREE_NULL)
                        mr_tree_set(limits, fields[i],
                                    mr_tree_copy(mr_tree_get(configuration, fields[i])));
        for (const MrPair *kind = kinds; kind < kinds + MR_ELEMENTS(kinds); kind++) {
                add_shared(limits, kind->key,
                           mr_tree_get(mr_tree_get(configuration, "bootstrap"), kind->key));
                add_shared(limits, kind->key, mr_tree_get(configuration, kind->value));
                for (size_t i = 0; i < mr_tree_size(brokers); i++)
                        add_shared(limits, kind->key,
                                   mr_tree_get(mr_tree_at(brokers, i), kind->key));
        }
        return limits;
}

/* Those of the first listener that is known to be restricted, or else of the first with any. */
static const MrTree *wanted_limits(const KafkaCluster *cluster, const char *type) {
        const MrTree *listeners =
                mr_tree_find(cluster->resource->tree, "spec.kafka.listeners", false);
        MrTree *best = mr_parts_own(cluster->parts, mr_tree_new_map());

        for (size_t i = 0; i < mr_tree_size(listeners) && !outer_restricts(best); i++) {
                const MrTree *listener = mr_tree_at(listeners, i);
                if (!mr_streq(mr_tree_get_string(listener, "type"), type))
                        continue;
                MrTree *one = mr_parts_own(cluster->parts,
                                           limits_of(mr_tree_get(listener, "configuration")));
                if (mr_tree_size(best) == 0 || outer_restricts(one))
                        best = one;
        }
        mr_tree_set_string(best, "type", type);
        return best;
}

const MrTree *outer_limits(const KafkaCluster *cluster, const char *type) {
        HOLDER_EACH (holder, cluster->holders) {
                const MrTree *told = holder->fact ? mr_node_told(holder->fact) : NULL;
                if (!mr_tree_get(told, OUTER_SETTING))
                        continue;
                MrTree *kept = mr_json_parse(mr_tree_get_string(told, LIMITS_SETTING));
                if (!kept ||
                    mr_streq(mr_tree_get_string(mr_parts_own(cluster->parts, kept), "type"), type))
                        return kept;
        }
        return wanted_limits(cluster, type);
}

void outer_limits_record(const KafkaCluster *cluster, const char *type, MrPairs *settings) {
        const MrTree *limits = outer_limits(cluster, type);
        _cleanup_buf_ MrBuf text = {};

        if (!limits)
                return;
        mr_json_write(limits, 0, &text);
        mr_pairs_set(cluster->arena, settings, LIMITS_SETTING,
                     mr_parts_literal(cluster->parts,
                                      mr_arena_strdup(cluster->arena, mr_buf_text(&text))));
}

const MrTree *outer_limits_beside(const KafkaCluster *cluster, const MrTree *limits,
                                  const MrTree *template) {
        static const char *const kinds[] = {"labels", "annotations"};
        MrTree *rest =
                mr_parts_own(cluster->parts, limits ? mr_tree_copy(limits) : mr_tree_new_map());

        for (size_t k = 0; k < MR_ELEMENTS(kinds); k++) {
                const MrTree *own = mr_tree_get(mr_tree_get(template, "metadata"), kinds[k]);
                MrTree *map = mr_tree_get(rest, kinds[k]);
                for (size_t i = 0; i < mr_tree_size(own); i++) {
                        if (map)
                                mr_tree_remove(map, mr_tree_key(own, i));
                        if (!mr_matches(mr_tree_key(own, i), RANGE_KEYS))
                                continue;
                        mr_tree_remove(rest, RANGES);
                        for (size_t at = mr_tree_size(map); at-- > 0;)
                                if (mr_matches(mr_tree_key(map, at), RANGE_KEYS))
                                        mr_tree_remove_at(map, at);
                }
        }
        return rest;
}

static bool covers(MrArena *arena, const char *ranges, const char *address) {
        static const Effect gain = {EFFECT_CLIENTS, WHEN_GAINS};

        return address && effect_of(&gain, ranges,
                                    mr_arena_strf(arena, "%s/%d", address,
                                                  strchr(address, ':') ? 128 : 32)) == EFFECT_NONE;
}

bool outer_limits_exclude(const KafkaCluster *cluster, const MrTree *limits,
                          const MrNodeFact *node) {
        const MrTree *list = mr_tree_get(limits, RANGES),
                     *annotations = mr_tree_get(limits, "annotations");
        _cleanup_buf_ MrBuf ranges = {};

        for (size_t i = 0; i < mr_tree_size(list); i++)
                mr_buf_printf(&ranges, "%s,", mr_tree_string(mr_tree_at(list, i)) ?: "");
        for (size_t i = 0; i < mr_tree_size(annotations); i++)
                if (mr_matches(mr_tree_key(annotations, i), RANGE_KEYS))
                        mr_buf_printf(&ranges, "%s,",
                                      mr_tree_string(mr_tree_at(annotations, i)) ?: "");
        return ranges.size > 0 && !covers(cluster->arena, mr_buf_text(&ranges), node->address) &&
               !covers(cluster->arena, mr_buf_text(&ranges), node->machine);
}
