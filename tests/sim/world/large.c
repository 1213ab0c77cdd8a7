#include "large.h"

#include "clocks.h"
#include "messages/origins.h"
#include "messages/private.h"
#include "sdk/unready.h"

#define ON_TIME_USEC (20 * SIM_SEC)
#define N_LOGS 4000

void sim_large_begin(Sim *sim) {
        sim->is_large = true;
        if (sim->kafka)
                load_begin(sim->kafka);
}

static bool has_much_data(Sim *sim, const char *name) {
        if (sim->kafka)
                return load_is_on(sim->kafka, process_find(sim->kafka, name));
        const SimNode *node = sim_node(sim, name);

        return sim_node_is_up(node) && !node->is_drained && sim_node_has_role(sim, node, "broker");
}

uint64_t sim_large_stop(Sim *sim, const char *node, int64_t timeout_sec) {
        if (!sim->is_large || sim->is_fault || !has_much_data(sim, node))
                return 0;
        SimProcess *process = sim->kafka ? process_find(sim->kafka, node) : NULL;
        const uint64_t allowed = (uint64_t) timeout_sec * SIM_SEC,
                       needed = process && process->is_frozen
                                        ? UINT64_MAX
                                        : SIM_STOP_MIN_USEC +
                                                  sim_random(sim,
                                                             SIM_STOP_MAX_USEC - SIM_STOP_MIN_USEC),
                       usec = needed < allowed ? needed : allowed;

        sim_note(sim, "%s %s in %" PRIu64 " s", node, needed > allowed ? "is killed" : "exits",
                 usec / SIM_SEC);
        if (process) {
                process->exits_usec = sim->now + usec;
                process->is_killed = needed > allowed;
        }
        patience_check_stop(sim, node, needed > allowed);
        return usec;
}

static bool takes_storage(const MrTree *step, const SimNode *node) {
        const char *op = mr_tree_get_string(step, "op");

        return (mr_streq(op, "claim.remove") || mr_streq(op, "origin.return")) &&
               mr_ends_with(mr_tree_get_string(step, "claim")
                                    ?: mr_tree_get_string(step, "instance"),
                            node->instance);
}

uint64_t sim_large_wait(Sim *sim, const MrTree *step) {
        static const char *const stops[] = {"stop", "unit.remove", "origin.take",
                                            "origin.withdraw"};
        SimNode *node = sim_node(sim, mr_tree_get_string(step, "instance"));

        for (size_t i = 0; node && i < MR_ELEMENTS(stops); i++)
                if (mr_streq(mr_tree_get_string(step, "op"), stops[i]))
                        return sim_node_stop_slowly(sim, node);
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->now < sim->nodes[i]->exits_usec && takes_storage(step, sim->nodes[i]))
                        sim_violated(sim, "%s while %s stops", mr_tree_get_string(step, "op"),
                                     sim->nodes[i]->instance);
        return 0;
}

bool sim_large_leave(Sim *sim, const MrTree *step) {
        const char *op = mr_tree_get_string(step, "op"),
                   *name = mr_tree_get_string(step, "instance");

        sim_note(sim, "%s %s ends its batch", op, name);
        if (mr_streq(op, "unit.remove") || mr_tree_get(step, "lasting"))
                mr_tree_set_bool(mr_tree_get(sim->instances, name), "enabled", false);
        if (mr_streq(op, "origin.take"))
                sim_origin_block(sim, name);
        return mr_streq(op, "stop") || mr_streq(op, "origin.take");
}

void sim_large_observe(const Sim *sim, const char *node, MrTree *instance) {
        if (!sim->is_large || !sim->kafka)
                return;
        SIM_EACH (process, sim->kafka->processes)
                if (mr_streq(process->name, node) && process->has_ended &&
                    process->exits_usec <= sim->now)
                        mr_tree_set_int(instance, "killed",
                                        process->is_killed
                                                ? sim_world_sec() -
                                                          (int64_t) (sim->now / SIM_SEC -
                                                                     process->exits_usec / SIM_SEC)
                                                : 0);

        const SimProcess *process = process_find(sim->kafka, node);
        if (!process || !process_recovers(process))
                return;
        const int n_left =
                (int) (N_LOGS * (process->recovered_usec - sim->now) / SIM_RECOVERY_USEC);
        _cleanup_free_ char *text = mr_strf(MR_LOADING_TEXT "%d of %d", N_LOGS - n_left, N_LOGS);
        mr_tree_set_string(instance, "message", text);
}

static bool is_on_time(const SimKafka *kafka, uint64_t at) {
        const bool is_busy = kafka->sim->now <= kafka->busy_usec + LONG_TICK_USEC;

        return at <= kafka->changed_usec + (is_busy ? 300 * SIM_MSEC : ON_TIME_USEC) ||
               (!is_busy && at <= kafka->busy_usec + ON_TIME_USEC) ||
               at <= kafka->request_usec + ON_TIME_USEC;
}

/* Nearly all the cost of a simulated hour is in passes that see nothing new. So while nothing
 * changes, a timer waits for the next change or the next full minute. */
uint64_t sim_large_timer(const Sim *sim, uint64_t at) {
        if (!sim->is_large || (sim->kafka && is_on_time(sim->kafka, at)))
                return at;
        return (at + SIM_MINUTE - 1) / SIM_MINUTE * SIM_MINUTE;
}
