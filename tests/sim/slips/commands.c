/* The commands of millctl and of other tools. The table at the end lists the steps. */

#include <string.h>

#include "sim/world/machines.h"
#include "sim/world/undelete.h"
#include "slips.h"
#include "store/private.h"
#include "store/recovery.h"

#define AWAIT_TRIES 200

static bool is_accepted(Slip *slip, int r) {
        if (r < 0)
                sim_note(slip->sim, "that is refused");
        return r >= 0;
}

/* --- nodes */

static void restart(Slip *slip, const char *node, char *rest _unused_) {
        is_accepted(slip, engine_restart(slip->sim->engine, "default", node ? NULL : "c", node,
                                         "a slip", NULL));
}

static void discard(Slip *slip, const char *node, char *rest _unused_) {
        is_accepted(slip, sim_discard(slip->sim, node));
}

static void renew(Slip *slip, const char *node, char *rest _unused_) {
        if (is_accepted(slip, sim_renew(slip->sim, node)))
                sim_consent_start_empty(slip->sim, node, false);
}

static void renew_losing(Slip *slip, const char *node, char *rest _unused_) {
        if (is_accepted(slip, sim_renew_losing(slip->sim, node)))
                sim_consent_start_empty(slip->sim, node, true);
}

static void hold(Slip *slip, const char *node, char *rest _unused_) {
        sim_hold(slip->sim, node, "a slip");
}

static void release(Slip *slip, const char *node, char *rest _unused_) {
        sim_release(slip->sim, node);
}

/* --- hosts */

static void move(Slip *slip, const char *node, char *host) {
        Sim *sim = slip->sim;
        const SimMachine *emptiest = sim->machines[0];

        for (size_t i = 0; i < sim->n_machines; i++)
                if (sim_machine_count(sim, sim->machines[i]) < sim_machine_count(sim, emptiest))
                        emptiest = sim->machines[i];
        is_accepted(slip, engine_move(sim->engine, "default", node, host ?: emptiest->name, NULL));
}

static void drain(Slip *slip, const char *node, char *rest _unused_) {
        SimMachine *machine = sim_home_of(slip->sim, node);

        if (machine)
                sim_machine_drain(slip->sim, machine, true);
}

static void stop_if_ok(Slip *slip, const char *node, char *rest _unused_) {
        Sim *sim = slip->sim;
        const SimMachine *machine = sim_home_of(sim, node);
        _cleanup_(mr_tree_freep) MrTree *answer =
                machine ? sim_user_ok_to_stop(sim, machine) : NULL;

        if (!answer || tree_count(answer, "waits") + tree_count(answer, "breaks") > 0)
                return sim_note(sim, "it is not ok to stop");
        sim_note(sim, "%s is ok to stop", machine->name);
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->machine == machine) {
                        sim->nodes[i]->is_broken = true;
                        sim_node_down(sim, sim->nodes[i], SIM_DOWN);
                }
}

/* --- other tools */

static void reassign(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_move_singles(slip->sim, node);
}

static void stop_by_hand(Slip *slip, const char *name, char *rest _unused_) {
        _cleanup_free_ char *node = mr_strndup(name, strcspn(name, "."));

        sim_kafka_take_down(slip->sim, node, true);
        if (slip->sim->kafka->kubernetes)
                sim_kubernetes_scale_down(slip->sim, node);
        sim_kafka_heal(slip->sim, node);
}

static void delete_pod(Slip *slip, const char *pod, char *rest _unused_) {
        sim_kubernetes_delete_pod(slip->sim, pod);
}

static void annotate(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_annotate(slip->sim, node, "strimzi.io/delete-pod-and-pvc");
}

/* --- waiting */

static void await(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;
        uint64_t since = 0;

        for (int i = 0; i < AWAIT_TRIES && !sim->violation; i++) {
                _cleanup_(mr_tree_freep) MrTree *answer = NULL;
                sim_run(sim, 100 * SIM_MSEC);
                if (engine_fresh(sim->engine, "Kafka", "default", "c", since, &answer, NULL) < 0)
                        return;
                since = (uint64_t) mr_tree_get_int(answer, "since", 0);
                if (!mr_tree_get(answer, "pending") && slip_is_ready(mr_tree_get(answer, "status")))
                        return sim_truth_of_wait(sim);
        }
        sim_note(sim, "the wait times out");
}

/* --- approvals */

static void approve(Slip *slip, const char *key, char *token) {
        _cleanup_free_ char *kind = mr_strndup(key, strcspn(key, "/"));
        const char *name = strchr(key, '/') + 1;
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, kind, name);

        MR_TREE_EACH_IN (approval, status, "approvals") {
                const char *own = mr_tree_get_string(approval, "token");
                if (token && !mr_streq(token, own))
                        continue;
                sim_note(slip->sim, "the user reads: %s", mr_tree_get_string(approval, "loss"));
                if (is_accepted(slip, sim_give_approval(slip->sim, kind, name, own)))
                        sim_consent_approve(slip->sim, approval);
        }
}

static void withdraw(Slip *slip, const char *target, char *rest _unused_) {
        _cleanup_(mr_tree_freep) MrTree *what = mr_tree_new_map(), *answer = NULL;
        const char *slash = strchr(target, '/');

        if (slash)
                mr_tree_set(what, "kind", mr_tree_new_string_n(target, (size_t) (slash - target)));
        mr_tree_set_string(what, slash ? "name" : "node", slash ? slash + 1 : target);
        if (is_accepted(slip, sim_withdraw(slip->sim, what, &answer)))
                sim_consent_withdraw(slip->sim, slash ? NULL : target);
}

/* --- data and state that come back */

static void set_aside(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_aside_begin(slip->sim);
}

static void undelete(Slip *slip, const char *name, char *rest _unused_) {
        is_accepted(slip, sim_undelete(slip->sim, name, NULL));
}

static void back_up(Slip *slip, const char *first _unused_, char *rest _unused_) {
        if (!slip->backup && store_open(STORE_IN_MEMORY, &slip->backup, NULL) < 0)
                abort();
        slip_copy_store(slip->sim->store, slip->backup);
}

/* The user's wishes stay as they are: an old backup is no wish for a loss. */
static void restore(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        if (!slip->backup)
                return sim_violated(sim, "the slip restores, and has no backup");
        sim_stop(sim);
        slip_copy_store(slip->backup, sim->store);
        is_accepted(slip, store_mark_restored(sim->store, 1, NULL));
        sim_start(sim);
}

static void accept_restored(Slip *slip, const char *first _unused_, char *rest _unused_) {
        _cleanup_(mr_tree_freep) MrTree *keys = mr_json_parse("[\"Kafka/default/c\"]"),
                                        *answer = NULL;

        is_accepted(slip, sim_review(slip->sim, keys, &answer));
}

const SlipStep slip_commands[] = {
        {"restart", restart},        /* NODE, or without one all nodes */
        {"discard", discard},        /* NODE: delete-data */
        {"renew", renew},            /* NODE: start-empty */
        {"lose-data", renew_losing}, /* NODE: start-empty --lose-data */
        {"hold", hold},              /* NODE */
        {"release", release},        /* NODE */
        {"move", move},              /* NODE [HOST]: by default to the emptiest */
        {"drain", drain},            /* NODE: its host */
        {"ok-to-stop", stop_if_ok},  /* NODE: if its host may stop, the user stops its nodes */
        {"reassign", reassign},      /* NODE: its partitions with one replica go elsewhere */
        {"stop", stop_by_hand},      /* NODE: with systemctl, or by scaling its StatefulSet */
        {"delete-pod", delete_pod},  /* POD */
        {"annotate", annotate},      /* NODE: its StatefulSet, with delete-pod-and-pvc */
        {"await", await},            /* millctl wait, for 20 seconds */
        {"approve", approve},        /* KIND/NAME [TOKEN]: by default all that the status lists */
        {"withdraw", withdraw},      /* NODE or KIND/NAME */
        {"set-aside", set_aside},    /* from now on the only host sets removed data aside */
        {"undelete", undelete},      /* NAME */
        {"backup", back_up},
        {"restore", restore},
        {"accept", accept_restored}, /* what was restored of the Kafka */
        {},
};
