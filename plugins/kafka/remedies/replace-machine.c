/* Starts the nodes empty whose local volumes were on a lost machine of Kubernetes. That takes one
 * approval for all of them, or an annotation and proof that the machine no longer exists. The
 * request maps each node to its machine, as the fact `stranded` has it. */

#include "internal/observed.h"
#include "internal/tenant-notes.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/health/empty.h"
#include "remedies.h"
#include "sdk/approval.h"
#include "sdk/quantity.h"
#include "sdk/records.h"
#include "sdk/strays.h"
#include "sdk/verdict.h"

#define AFTER_ANNOTATION "millrace.io/replace-machine-after"
/* The platform takes a moment to find out that a machine is only full or cordoned. */
#define ASK_AFTER_SEC 20

/* -1 without a time. An empty text would be read as 0. */
static int64_t after_sec(const MrResource *resource) {
        const char *text = mr_pairs_get(&resource->annotations, AFTER_ANNOTATION);
        int64_t sec;

        return mr_is_empty(text) || mr_parse_duration(text, MR_DAY_SEC, &sec) < 0 ? -1 : sec;
}

int replace_machine_admit(const MrResource *resource, MrError *err) {
        const char *text = mr_pairs_get(&resource->annotations, AFTER_ANNOTATION);

        if (!text || (after_sec(resource) >= 0 && !mr_matches(text, "[0-9]+")))
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.annotations[\"" AFTER_ANNOTATION "\"]",
                       "\"%.40s\" is not a time; write it with a unit, such as 15m", text);
}

/* Maps each stranded node to its machine, unless its discard is asked for already. */
static MrTree *stranded_of(const KafkaCluster *cluster) {
        MrTree *nodes = mr_parts_own(cluster->parts, mr_tree_new_map());
        const MrNodeFact *fact;

        for (size_t i = 0; (fact = mr_facts_next_node_of(cluster->facts, cluster->resource, &i));)
                if (!mr_record_get(cluster->facts, MR_RECORD_DISCARD, cluster->resource->ns,
                                   fact->node))
                        mr_tree_set_string(nodes, fact->node,
                                           mr_observed_node(cluster->facts, fact->node)->stranded);
        return nodes;
}

/* NULL unless all nodes had one machine, which is known to be gone. */
static const char *machine_of(const MrTree *nodes) {
        const char *machine = mr_tree_string(mr_tree_at(nodes, 0));

        MR_TREE_EACH (own, nodes)
                if (!mr_streq(mr_tree_string(own), machine))
                        return NULL;
        return mr_is_empty(machine) ? NULL : machine;
}

/* A second failure is left to a person. */
static const char *why_unsafe(const KafkaCluster *cluster, const MrTree *nodes) {
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                const bool is_lost = mr_tree_get(nodes, node->name);
                const char *loss =
                        is_lost && node->is_broker ? kafka_loss_without(cluster, node) : NULL;
                if (loss)
                        return mr_arena_strf(cluster->arena, "without %s, %s", node->name, loss);
                if (!is_lost &&
                    !(look_node_runs(cluster, node) && kafka_is_ready(cluster, node->name)))
                        return mr_arena_strf(cluster->arena, "%s is not ready either", node->name);
        }
        if (mr_number_or(cluster->view->partitions.offline, 1) > 0)
                return "some partitions have no leader";
        return cluster->is_adopting ? "the adoption ends first"
                                    : kafka_forbidden(cluster, MR_CHANGE_VOTERS);
}

/* Why it does not act unasked, or NULL. */
static const char *why_not_unasked(const RemedyRun *run, const MrTree *nodes) {
        const KafkaCluster *cluster = run->cluster;
        const char *machine = machine_of(nodes);

        if (!machine)
                return "it is not known that their Node is deleted";
        return remedy_has_lasted(run, mr_arena_strf(cluster->arena, "gone %s", machine), true,
                                 after_sec(cluster->resource))
                       ? why_unsafe(cluster, nodes)
                       : "the time in " AFTER_ANNOTATION " has not passed yet";
}

static const char *ask(const RemedyRun *run, const MrTree *nodes) {
        const KafkaCluster *cluster = run->cluster;
        const char *names = mr_names_text(cluster->arena, nodes);
        char digest[MR_DIGEST_MAX];

        mr_tree_digest(nodes, digest);
        return mr_approval_wait(
                cluster->parts, cluster->facts,
                (MrApproval){"StartEmpty", cluster->resource->name, digest,
                             mr_arena_strf(cluster->arena,
                                           "the claims of %s would be replaced by empty ones, and "
                                           "the other nodes would fill them; approve only if their "
                                           "machine will never return",
                                           names)});
}

static RemedyFinding find(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const MrTree *nodes = stranded_of(cluster);
        const bool is_wanted = after_sec(cluster->resource) >= 0;

        if (mr_tree_size(nodes) == 0)
                return (RemedyFinding){REMEDY_GONE};
        const char *names = mr_names_text(cluster->arena, nodes),
                   *obstacle = is_wanted ? why_not_unasked(run, nodes) : "",
                   *fault = mr_arena_strf(cluster->arena, "the volumes of %s are on a lost machine",
                                          names);
        const bool is_due = remedy_has_lasted(run, "stranded", true, ASK_AFTER_SEC);
        if (obstacle && (!(is_due || machine_of(nodes)) || ask(run, nodes)))
                return (RemedyFinding){is_wanted ? REMEDY_NEEDED : REMEDY_UNKNOWN, fault,
                                       .obstacle = is_wanted ? obstacle : NULL};
        mr_tree_set(run->watch, "request", mr_tree_copy(nodes));
        return (RemedyFinding){
                mr_tree_equal(run->request, nodes) ? REMEDY_WORKS : REMEDY_NEEDED, fault, nodes,
                mr_arena_strf(cluster->arena, "%s; they start empty on others", fault)};
}

/* The machine may have returned since the request was saved, so this pass must have found it too.
 */
static void act(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const MrTree *nodes = mr_tree_get(run->watch, "request");

        for (size_t i = 0; mr_tree_equal(run->saved, nodes) && i < mr_tree_size(nodes); i++)
                mr_pairs_set(cluster->arena, &mr_parts_notes(cluster->parts)->discards,
                             mr_arena_strdup(cluster->arena, mr_tree_key(nodes, i)),
                             "its machine is lost");
}

const Remedy replace_machine_remedy = {
        "replace-machine", "ReplacingMachine", .gone_sec = 60, .tries = 3, .find = find, .act = act,
};
