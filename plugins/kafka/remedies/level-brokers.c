/* Decides when uneven brokers are rebalanced. rebalance/imbalance.h makes the moves. */

#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/rebalance/imbalance.h"
#include "plugins/kafka/rebalance/limits.h"
#include "plugins/kafka/rebalance/scale-up.h"
#include "plugins/kafka/rebalance/skew.h"
#include "remedies.h"

/* The rest after a run, as a multiple of the time for which an imbalance must last. */
#define REST_FACTOR 4
#define TRIES 3

/* Returns whether a run is under way. One that was skipped or cut short is no try. */
static bool follow_run(RemedyRun *run) {
        const MrTree *result = imbalance_result(run->cluster);
        const char *outcome = mr_tree_get_string(result, IMBALANCE_OUTCOME);

        if (run->request && outcome) {
                mr_tree_set_string(run->request, IMBALANCE_OUTCOME, outcome);
                run->tries -= !mr_tree_get_bool(result, "counts", false);
        }
        return run->request && !mr_tree_get(run->request, IMBALANCE_OUTCOME);
}

/* Says which broker is uneven, or returns NULL. The last result holds until a new view has sizes,
 * because a large cluster takes long to measure. */
static const char *measure(const RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const RebalanceSpec *template = auto_template(cluster, IMBALANCE_MODE);
        const int64_t view_ms = mr_watch(cluster->facts).view_ms;
        const char *imbalance = mr_tree_get_string(run->watched, "imbalance");
        Mover mover = {cluster};

        if (mr_tree_get_int(run->watched, "view", -1) != view_ms &&
            layout_read(cluster, &mover.layout)) {
                Rebalance input = moves_input(&mover, (Replicas){});
                input.only_leaders = template && request_is_of_leaders(template);
                imbalance = skew_find(&input, cluster->arena);
        }
        if (cluster->view->replicas)
                mr_tree_set_int(run->watch, "view", view_ms);
        mr_tree_set_string(run->watch, "imbalance", imbalance);
        return imbalance;
}

/* A failure, a restart or other moves begin the time again. */
static bool is_quiet(const RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (!look_node_runs(cluster, &cluster->nodes[i]))
                        return false;
        return cluster->view->replicas && cluster->view->reassignments.n == 0 &&
               !run->out->procedure.kind && !cluster->is_adopting &&
               !kafka_forbidden(cluster, MR_CHANGE_REPLICAS);
}

static const char *find_obstacle(const RemedyRun *run, bool has_rested) {
        const KafkaCluster *cluster = run->cluster;

        if (run->request && !has_rested)
                return mr_arena_strf(cluster->arena, "it rests after its last run: %s",
                                     mr_tree_get_string(run->request, IMBALANCE_OUTCOME));
        return imbalance_unhealthy(cluster) ?: imbalance_obstacle(cluster, run->out);
}

static RemedyFinding find(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const int64_t lasts_sec = limits_imbalance_sec(cluster);

        if (!auto_has_mode(cluster, IMBALANCE_MODE)) {
                run->request = NULL;
                return (RemedyFinding){REMEDY_GONE};
        }
        MrStrings *questions = &kafka_probe(run->out)->also;
        if (!mr_strings_has(questions, "replicas"))
                mr_strings_add(cluster->arena, questions, "replicas");
        if (follow_run(run))
                return (RemedyFinding){REMEDY_WORKS, "the brokers are uneven"};
        run->action = NULL;
        const bool has_rested =
                remedy_has_lasted(run, "rest", run->request, REST_FACTOR * lasts_sec);
        const char *imbalance = measure(run);
        if (!remedy_has_lasted(run, "uneven", imbalance && is_quiet(run), lasts_sec))
                return (RemedyFinding){imbalance ? REMEDY_UNKNOWN : REMEDY_GONE};
        if (run->tries >= TRIES)
                run->action = mr_arena_strf(cluster->arena, "a rebalance has ended: %s",
                                            mr_tree_get_string(run->request, IMBALANCE_OUTCOME));
        return (RemedyFinding){
                REMEDY_NEEDED, imbalance, mr_parts_own(cluster->parts, mr_tree_new_map()),
                mr_arena_strf(cluster->arena, "a rebalance runs, because %s", imbalance),
                find_obstacle(run, has_rested)};
}

/* The tries count until the brokers have been level for six hours, which bounds a load that keeps
 * shifting. */
const Remedy level_brokers_remedy = {
        IMBALANCE_REMEDY, "LevellingBrokers", .gone_sec = INT64_C(6) * 3600,
        .tries = TRIES,   .find = find,
};
