/* Questions as millctl asks them. A yes that was not true at any time since the question is a
 * violation, and so is a plan that hides a node that is not ready. */

#include "machines.h"

#include <unistd.h>

#include "sdk/str.h"

#define PATIENCE_USEC (20 * SIM_SEC)

/* The world goes on while the real millctl sleeps. */
int usleep(useconds_t useconds) {
        sim_run(sim_now, useconds);
        return 0;
}

/* NULL: no fresh answer came. */
static MrTree *ask(Sim *sim, typeof(engine_fresh) *question, const char *kind, const char *name) {
        const uint64_t until = sim->now + PATIENCE_USEC;

        /* Real time passes between a fault and the question. */
        sim_run(sim, 1);
        for (uint64_t since = 0; sim->engine && !sim->violation && sim->now < until;) {
                _cleanup_(mr_tree_freep) MrTree *answer = NULL;
                if (question(sim->engine, kind, "default", name, since, &answer, NULL) < 0)
                        break;
                if (!mr_tree_get(answer, "pending"))
                        return TAKE(answer);
                since = (uint64_t) mr_tree_get_int(answer, "since", 0);
                sim_run(sim, 50 * SIM_MSEC);
        }
        return NULL;
}

static bool is_unwell_since(const SimNode *node, uint64_t usec) {
        return node->unwell_since > 0 && node->unwell_since <= usec;
}

static bool holds(const MrTree *answer, const char *type) {
        const MrTree *conditions = mr_tree_get(mr_tree_get(answer, "status"), "conditions");

        return mr_streq(mr_tree_get_string(mr_tree_element(conditions, "type", type), "status"),
                        "True");
}

static void check_plan_explains(Sim *sim, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", name);

        if (!mr_tree_get(plan, "error") && mr_tree_size(mr_tree_get(plan, "steps")) == 0 &&
            mr_tree_size(mr_tree_get(plan, "waits")) == 0)
                sim_violated(sim, "%s is not ready, and its plan does not say why", name);
}

bool sim_user_condition(Sim *sim, const char *kind, const char *name, const char *type) {
        const uint64_t asked = sim->now;
        _cleanup_(mr_tree_freep) MrTree *answer = ask(sim, engine_fresh, kind, name);

        if (!answer || !mr_streq(kind, "Kafka") || !mr_streq(type, "Ready"))
                return holds(answer, type);
        if (!holds(answer, type))
                check_plan_explains(sim, name);
        if (!holds(answer, type) || holds(answer, "Reconciling"))
                return false;
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (is_unwell_since(sim->nodes[i], asked))
                        sim_violated(sim, "wait reports Ready, but %s is not well",
                                     sim->nodes[i]->instance);
        return true;
}

MrTree *sim_user_ok_to_stop(Sim *sim, const SimMachine *machine) {
        return ask(sim, engine_ok_to_stop, "Host", machine->name);
}

/* Whether a well node of the machine has a duty that too few others can carry. */
static void check_spared(Sim *sim, const SimMachine *machine, uint64_t asked, bool of_voters) {
        size_t total = 0, here = 0, left = 0;

        for (size_t i = 0; i < sim->n_nodes; i++) {
                const SimNode *node = sim->nodes[i];
                if (of_voters ? !sim_node_votes(sim, node)
                              : !sim_node_has_role(sim, node, "broker"))
                        continue;
                total++;
                here += node->machine == machine && node->unwell_since == 0;
                left += node->machine != machine && !is_unwell_since(node, asked);
        }
        if (here > 0 && left < (of_voters ? total / 2 + 1 : total > 2 ? 2 : 1))
                sim_violated(sim, "%s is ok to stop, but only %zu other %s are well", machine->name,
                             left, of_voters ? "voters" : "brokers");
}

bool sim_user_may_stop(Sim *sim, const SimMachine *machine) {
        const uint64_t asked = sim->now;
        _cleanup_(mr_tree_freep) MrTree *answer = sim_user_ok_to_stop(sim, machine);

        if (!answer || mr_tree_size(mr_tree_get(answer, "waits")) > 0 ||
            mr_tree_size(mr_tree_get(answer, "breaks")) > 0)
                return false;
        check_spared(sim, machine, asked, true);
        check_spared(sim, machine, asked, false);
        return true;
}
