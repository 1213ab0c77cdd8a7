/* One at a time: of the nodes that serve, at most one is restarting or starved, whatever caused
 * that. Batches, stops and the test's own faults are exempt. */

#include "objects.h"

/* A JVM with fewer thousandths of a core misses its heartbeats. */
#define STARVING_MILLI 100

bool process_serves(const SimProcess *process) {
        for (size_t i = 0; i < process->n_dirs; i++)
                if (process->dirs[i].is_offline)
                        return false;
        return process->is_ready && process->cluster && !process->failure && !process->is_frozen &&
               !process->is_refused && !process->is_stuck && !process->stale &&
               process->lost_files_usec == 0;
}

/* Without a leader nobody serves, unless the first of several restarts has just taken it. */
static bool is_at_work(const SimKafka *kafka, const SimCluster *cluster) {
        SIM_EACH (process, kafka->processes)
                if (process->is_interrupted && process->cluster == cluster)
                        return true;
        return cluster->leader;
}

void restarts_note(const SimKafka *kafka, SimProcess *process) {
        const MrTree *pod = process_is_in_pod(process) ? pod_of(kafka, process->name) : NULL;

        if (kafka->checks_service && !kafka->sim->is_fault && process_serves(process) &&
            is_at_work(kafka, process->cluster) && !mr_tree_find(pod, "sim.is_evicted", false))
                process->is_interrupted = true;
}

void process_limit(SimKafka *kafka, SimProcess *process, int64_t milli) {
        const bool starves = milli > 0 && milli < STARVING_MILLI;

        if (!process || starves == process->is_starved)
                return;
        restarts_note(kafka, process);
        process->is_starved = process->is_frozen = starves;
        model_changed(kafka, "%s has %s CPU time", process->name,
                      starves ? "too little" : "enough");
}

static bool is_exempt(const SimKafka *kafka, const SimProcess *process) {
        const SimNode *node = sim_node(kafka->sim, process->name);

        return !node_is_to_run(kafka, process->name) || (node && node->is_broken) ||
               (!node && mr_tree_get(kafka->kubernetes->broken, process->name)) ||
               wishes_delete(kafka, process->cluster) || wishes_stop(kafka, process->cluster) ||
               wishes_batches(kafka, process->cluster) || wishes_hold(kafka, process->name);
}

static bool is_back(const SimKafka *kafka, const char *name) {
        const SimProcess *process = process_find(kafka, name);

        return process && process->is_ready && !process->is_starved;
}

void restarts_review(SimKafka *kafka) {
        const SimProcess *first = NULL;

        SIM_EACH (process, kafka->processes) {
                if (!process->is_interrupted)
                        continue;
                if (!kafka->checks_service || is_back(kafka, process->name) ||
                    is_exempt(kafka, process))
                        process->is_interrupted = false;
                else if (!first)
                        first = process;
                else if (first->cluster == process->cluster &&
                         !mr_streq(first->name, process->name))
                        sim_violated(kafka->sim,
                                     "One at a time: %s and %s are interrupted together",
                                     first->name, process->name);
        }
}
