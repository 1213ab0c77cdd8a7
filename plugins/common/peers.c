#include "peers.h"

#include "internal/network.h"
#include "sdk/java-properties.h"
#include "sdk/java.h"
#include "str.h"

static bool is_namespace(const char *text) {
        return mr_matches(text, "[*]|[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
}

static MrTree *items_of(const MrResource *resource, const char *annotation) {
        return mr_properties_split(mr_pairs_get(&resource->annotations, annotation), ',');
}

int peers_admit(const MrResource *resource, MrError *err) {
        static const char *const annotations[] = {PEERS_OF_BRIDGE, PEERS_OF_JMX};

        for (size_t i = 0; i < MR_ELEMENTS(annotations); i++) {
                _cleanup_(mr_tree_freep) MrTree *items = items_of(resource, annotations[i]);
                const bool has_networks = mr_ends_with(annotations[i], "networks");
                MR_TREE_EACH (item, items) {
                        if ((has_networks ? mr_network_is_cidr
                                          : is_namespace)(mr_tree_string(item)))
                                continue;
                        _cleanup_free_ char *path =
                                mr_strf("metadata.annotations[\"%s\"]", annotations[i]);
                        return mr_fail(err, MR_INVALID, path, "\"%.64s\" is not a %s",
                                       mr_tree_string(item),
                                       has_networks
                                               ? "network; write networks in CIDR notation, as "
                                                 "in 10.0.0.0/8,192.0.2.7/32"
                                               : "namespace; write names with commas between "
                                                 "them, or * for all");
                }
        }
        return 0;
}

/* Networks alone do not count in containers, because there millrace 0.9 ignored them. */
static const char *annotation_of(const PeersRule *rule, const MrFacts *facts) {
        return java_is_in_container(facts) ? rule->namespaces : rule->networks;
}

bool peers_are_named(const PeersRule *rule, const MrResource *resource, const MrFacts *facts) {
        return mr_pairs_get(&resource->annotations, annotation_of(rule, facts));
}

static bool is_limited(const PeersRule *rule, const MrResource *resource, const MrFacts *facts) {
        return peers_are_named(rule, resource, facts) ||
               safe_defaults_apply(resource, facts, rule->since);
}

/* A stored entry that is not valid admits nobody. */
MrStrings peers_of(const PeersRule *rule, const MrResource *resource, const MrFacts *facts,
                   MrArena *arena) {
        _cleanup_(mr_tree_freep) MrTree *networks = items_of(resource, rule->networks),
                                        *namespaces = items_of(resource, rule->namespaces);
        MrStrings peers = {};

        if (!is_limited(rule, resource, facts))
                return peers;
        mr_strings_add(arena, &peers,
                       java_is_in_container(facts)
                               ? mr_arena_strf(arena, MR_PEER_NAMESPACE "/%s", resource->ns)
                               : rule->hosts);
        MR_TREE_EACH (item, java_is_in_container(facts) ? namespaces : NULL)
                if (is_namespace(mr_tree_string(item)) &&
                    !mr_streq(mr_tree_string(item), resource->ns))
                        mr_strings_add(arena, &peers,
                                       mr_arena_strf(arena, MR_PEER_NAMESPACE "/%s",
                                                     mr_tree_string(item)));
        MR_TREE_EACH (item, networks)
                if (mr_network_is_cidr(mr_tree_string(item)))
                        mr_strings_add(arena, &peers, mr_arena_strdup(arena, mr_tree_string(item)));
        return peers;
}

void peers_advise(const PeersRule *rule, const MrResource *resource, const MrFacts *facts,
                  MrParts *parts) {
        const bool is_in_container = java_is_in_container(facts);
        MrArena *arena = mr_parts_arena(parts);

        if (is_limited(rule, resource, facts))
                return;
        safe_defaults_advise(
                parts,
                mr_arena_strf(arena,
                              "any address may use %s, until an annotation names the %s of its "
                              "clients",
                              rule->port, is_in_container ? "namespaces" : "networks"),
                mr_arena_strf(arena, "metadata.annotations[\"%s\"]: %s", annotation_of(rule, facts),
                              is_in_container ? resource->ns : "127.0.0.1/32"));
}
