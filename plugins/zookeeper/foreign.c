/* What a member needs to join members in Strimzi's pods; see README.md. */

#include "zookeeper.h"

#include <stdlib.h>

#include "internal/names.h"
#include "sdk/adoption.h"
#include "sdk/alias.h"
#include "spelling.h"
#include "str.h"

#define LISTS_PROBE "zookeeper-lists"

static bool is_adopted_from_pods(const Ensemble *ensemble) {
        return java_is_in_container(ensemble->facts) &&
               mr_adoption_phase(ensemble->facts) != MR_ADOPTION_NONE;
}

static const char *newer(const char *known, const char *other) {
        if (!other || !mr_matches(other, "[0-9a-f]{1,16}"))
                return known;
        return known && strtoull(known, NULL, 16) >= strtoull(other, NULL, 16) ? known : other;
}

const char *ensemble_list_version(const Ensemble *ensemble) {
        EnsembleView view =
                members_read(mr_facts_view(ensemble->facts, LISTS_PROBE), ensemble->arena);
        const char *version = NULL;

        for (int64_t i = 0; i < ensemble->n; i++) {
                const char *node = ensemble_node(ensemble, i);
                const MrNodeFact *fact = mr_facts_node(ensemble->facts, node);
                version = newer(version, MR_GET(view.members, node).list_version);
                if (fact)
                        version = newer(version, mr_tree_get_string(mr_node_told(fact),
                                                                    ZOOKEEPER_LIST_VERSION));
        }
        return version ? mr_arena_strdup(ensemble->arena, version) : NULL;
}

void ensemble_probe_foreign(const Ensemble *ensemble, MrProbes *probes) {
        MrProbe probe = probes->items[0];

        probe.name = LISTS_PROBE;
        probe.nodes = (MrStrings){};
        mr_strings_add(ensemble->arena, &probe.also, "conf");
        for (int64_t i = 0; is_adopted_from_pods(ensemble) && i < ensemble->n; i++)
                if (mr_node_is_foreign(ensemble->facts, ensemble_node(ensemble, i)))
                        mr_strings_add(ensemble->arena, &probe.nodes, ensemble_node(ensemble, i));
        if (probe.nodes.n > 0)
                probes->items[probes->n++] = probe;
}

void ensemble_judge_foreign(const Ensemble *ensemble, const char *node, MrParts *parts) {
        if (is_adopted_from_pods(ensemble) && mr_node_is_foreign(ensemble->facts, node) &&
            !ensemble_list_version(ensemble))
                mr_wait(parts, (MrWait){MR_GATE_STOP, node,
                                        .message = "no member has reported the version of its "
                                                   "server list yet"});
}

/* The user may turn that check on for our members too. Without aliases their certificates must stay
 * as they are. */
static bool needs_reverse_names(const Ensemble *ensemble, const char *node) {
        const char *asked =
                mr_pairs_get(&ensemble->spec->config, "ssl.quorum.hostnameVerification");

        return is_adopted_from_pods(ensemble) ||
               (mr_is_word(asked, "true") && mr_node_aliases(ensemble->facts, node));
}

void ensemble_add_reverse_names(const Ensemble *ensemble, const char *node, MrStrings *names) {
        const char *cluster = ensemble->resource->name;
        const MrPair services[] = {{cluster, "-zookeeper-nodes"},
                                   {cluster, "-zookeeper-client"},
                                   {node, MR_ALIAS_SUFFIX}};

        for (size_t i = 0; needs_reverse_names(ensemble, node) && i < MR_ELEMENTS(services); i++)
                mr_strings_add(ensemble->arena, names,
                               mr_arena_strf(ensemble->arena, "*.%s.%s.svc.%s",
                                             mr_short_name(services[i].key, services[i].value,
                                                           MR_LABEL_MAX)
                                                     .text,
                                             ensemble->resource->ns,
                                             mr_facts_domain(ensemble->facts)));
}

void ensemble_prepare_adoption(const Ensemble *ensemble, MrParts *parts) {
        if (mr_streq(mr_pairs_get(&ensemble->resource->annotations, MR_FOREIGN_ANNOTATION), "true"))
                mr_parts_warn(
                        parts, "AdoptionChanges", "%seach node restarts once more after the finish",
                        ensemble->n == 1 ? "ZooKeeper is down while its only member moves; " : "");
        if (ensemble->n == 2 && java_is_in_container(ensemble->facts))
                mr_adoption_refuse(parts, "two ZooKeeper members have no quorum while one moves; "
                                          "set spec.zookeeper.replicas to 3 first");
        for (int64_t i = 0; is_adopted_from_pods(ensemble) && i < ensemble->n; i++)
                mr_parts_defer_alias(parts, ensemble_node(ensemble, i));
}
