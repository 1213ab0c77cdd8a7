/* Prometheus' agent from millrace's own package. A node's fingerprint includes it even while its
 * host has a package without it, so the upgrade of that host restarts nothing. */

#include <string.h>

#include "lower.h"
#include "rhel-baremetal/names.h"
#include "str.h"

#define OPTION "-javaagent:" SUPPLIED_AGENT_PATH "="

/* An offline plan assumes that the host has it. */
static bool is_missing(const Lowering *lowering, const MrWorkload *workload) {
        return mr_tree_size(lower_distribution(lowering, workload).libs) > 0 &&
               !lower_host(lowering, workload->node)->metrics_agent.yes;
}

/* Whether the node started before the agent arrived. `arguments` is "PORT:FILE". */
static bool runs_without(const Lowering *lowering, const char *node, const MrTree *properties,
                         const char *arguments) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);
        const MrTree *listening = lower_host(lowering, node)->listening;
        _cleanup_free_ char *port = mr_strndup(arguments, strcspn(arguments, ":"));

        return fact && fact->state == MR_NODE_RUNNING && listening &&
               !mr_tree_get(listening, port) &&
               mr_streq(fact->fingerprint, mr_tree_get_string(properties, "fingerprint"));
}

static void warn(Lowering *lowering, const MrStrings *nodes, const char *why) {
        if (nodes->n == 0)
                return;
        const char *more =
                nodes->n > 1 ? mr_arena_strf(lowering->arena, " and %zu more", nodes->n - 1) : "";
        mr_manifests_warn(lowering->out, "MetricsUnavailable",
                          "metricsConfig has no effect on %s%s, %s", nodes->items[0], more, why);
}

void lower_supplied_agent(Lowering *lowering) {
        MrStrings missing = {}, early = {};

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const char *node = part->workload.node;
                const MrManifest *unit =
                        mr_manifests_find(lowering->out, "Unit", lowering->ns, node);
                const MrTree *properties = unit ? mr_tree_get(unit->body, "properties") : NULL;
                MrTree *options = mr_tree_get(properties, "jvm_options");

                for (size_t i = mr_tree_size(options); i-- > 0;) {
                        const char *option = mr_tree_string(mr_tree_at(options, i));
                        if (!mr_starts_with(option, OPTION))
                                continue;
                        if (is_missing(lowering, &part->workload)) {
                                mr_tree_remove_at(options, i);
                                mr_strings_add(lowering->arena, &missing, node);
                        } else if (runs_without(lowering, node, properties,
                                                option + strlen(OPTION))) {
                                mr_strings_add(lowering->arena, &early, node);
                        }
                }
        }
        warn(lowering, &missing,
             "because the host's package of millrace lacks Prometheus' agent; run 'millctl host "
             "upgrade', or put the jar " SUPPLIED_AGENT " into the extras of the distribution");
        warn(lowering, &early,
             "which started before the host had Prometheus' agent; run 'millctl restart' on the "
             "cluster");
}
