/* Commands that meet a refused spec, and starts without the daemon. The table at the end lists the
 * steps. */

#include <string.h>

#include "ctl/ctl.h"
#include "sim/world/machines.h"
#include "sim/world/messages/objects.h"
#include "sim/world/millctl.h"
#include "slips.h"

#define TICK_USEC (10 * SIM_MSEC)
#define BAD_VERSION "banana"

static size_t count_ended(const Sim *sim) {
        size_t n = 0;

        SIM_EACH (process, sim->kafka->processes)
                n += process->has_ended;
        return n;
}

static bool is_down(const Sim *sim) {
        return count_ended(sim) == sim->kafka->processes.n;
}

/* --- a refused spec */

typedef struct User {
        Slip *slip;
        SimApiServer *server; /* NULL on hosts */
        bool expects_stop;    /* from the exit codes */
} User;

static bool has_arrived(const SimApiServer *server) {
        _cleanup_resource_ StoreResource copy = {};

        (void) store_get(server->sim->store, "Kafka", "default", "c", &copy, NULL);
        const MrTree *written = mr_tree_find(server->kafka, "metadata.annotations", false),
                     *in_force = mr_tree_find(copy.tree, "metadata.annotations", false);
        return mr_tree_size(written) + mr_tree_size(in_force) == 0 ||
               mr_tree_equal(written, in_force);
}

static void type(User *user, const char *line) {
        Sim *sim = user->slip->sim;
        const bool was_down = is_down(sim), had_arrived = user->server && has_arrived(user->server);
        _cleanup_buf_ MrBuf out = {};

        const int code = sim_millctl(sim, user->server, line, &out);
        (void) slip_calm(sim, false);
        if (mr_starts_with(line, "start "))
                user->expects_stop = false;
        if (mr_starts_with(line, "stop ") && code != CTL_FAILED)
                user->expects_stop = true;
        if (code == CTL_USAGE)
                sim_violated(sim, "millctl does not understand '%s'", line);
        if (!was_down && is_down(sim) && !user->expects_stop)
                sim_violated(sim, "Truth: the cluster stops after '%s'", line);
        if (code == CTL_OK && had_arrived && !has_arrived(user->server))
                sim_violated(sim, "Truth: '%s' succeeds, and has no effect", line);
        if ((mr_matches(line, "(get|describe|plan|wait) .*") ||
             (user->server && mr_starts_with(line, "procedure "))) &&
            !strstr(mr_buf_text(&out), user->server ? BAD_VERSION : "3.9.1"))
                sim_violated(sim, "Truth: '%s' hides that the spec is refused", line);
}

static void set_version(const User *user, const char *version) {
        _cleanup_free_ char *patch =
                mr_strf("{\"spec\":{\"kafka\":{\"version\":\"%s\"}}}", version);

        if (user->server)
                sim_api_server_patch(user->server, patch);
        else
                sim_patch(user->slip->sim, "Kafka", "c", patch);
        (void) slip_calm(user->slip->sim, true);
}

/* An API server stores any version. A host takes only a known one, but cannot go back to 3.9. */
static void refused(Slip *slip, const char *first, char *rest) {
        Sim *sim = slip->sim;
        const char *version = mr_tree_string(
                mr_tree_find(mr_tree_get(slip->original, "Kafka/c"), "spec.kafka.version", false));
        _cleanup_free_ char *lines = mr_strf("%s %s", first, rest ?: "");
        SimApiServer server = sim->kafka->kubernetes ? sim_api_server_begin(sim) : (SimApiServer){};
        User user = {slip, server.sim ? &server : NULL, is_down(sim)};

        if (!user.server && !mr_starts_with(version, "4."))
                return;
        set_version(&user, user.server ? BAD_VERSION : "3.9.1");
        for (char *next = lines, *line; (line = strsep(&next, ","));)
                type(&user, line + strspn(line, " "));
        set_version(&user, version);
        if (user.expects_stop != is_down(sim))
                sim_violated(sim,
                             "Truth: with the corrected spec the cluster %s, against what "
                             "the commands have reported",
                             is_down(sim) ? "is down" : "runs");
        if (user.server)
                sim_api_server_end(&server);
        /* An apply leaves what a command has set. */
        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {millrace.io/stop: null, millrace.io/procedure: null, "
                  "strimzi.io/pause-reconciliation: null}}");
}

/* --- a start without the daemon */

static void start_nodes(Sim *sim) {
        for (size_t i = 0; i < sim->n_nodes; i++) {
                SimNode *node = sim->nodes[i];
                if (sim_node_is_up(node) || (node->machine && node->machine->is_off))
                        continue;
                mr_tree_set_bool(mr_tree_get(sim->instances, node->instance), "enabled", true);
                sim_node_start(sim, node);
        }
        if (!sim->kafka->kubernetes)
                return;
        MR_TREE_EACH (item, objects_of(sim->kafka, SET)) {
                MrTree *set = mr_tree_at(objects_of(sim->kafka, SET), item_at);
                mr_tree_set_int(mr_tree_get(set, "spec"), "replicas", 1);
                object_changed(sim->kafka, SET, set, NULL);
        }
}

static void start_by_hand(Slip *slip, const char *number, char *rest _unused_) {
        Sim *sim = slip->sim;
        const size_t n = count_ended(sim) + strtoul(number, NULL, 10);
        const uint64_t until = sim->now + (uint64_t) slip_patience_sec(sim) * SIM_SEC;

        while (!sim->violation && sim->now < until && !is_down(sim) && count_ended(sim) < n)
                sim_run(sim, TICK_USEC);
        sim_stop(sim);
        for (size_t i = 0; i < sim->n_machines; i++)
                sim_machine_power(sim, sim->machines[i], false);
        (void) slip_calm(sim, true);
        for (size_t i = 1; i < sim->n_machines; i++)
                sim_machine_power(sim, sim->machines[i], true);
        start_nodes(sim);
        (void) slip_calm(sim, true);

        const size_t n_ended = count_ended(sim);
        const bool has_quorum = sim->kafka->clusters.items[0]->leader;
        if (sim->n_machines > 0)
                sim_machine_power(sim, sim->machines[0], true);
        else
                sim_start(sim);
        (void) slip_calm(sim, true);
        if (has_quorum && count_ended(sim) > n_ended)
                sim_violated(sim, "Service: the daemon stops a cluster that was started by hand");
}

static void expect_stopped(Slip *slip, const char *first _unused_, char *rest _unused_) {
        (void) slip_calm(slip->sim, true);
        if (!is_down(slip->sim))
                sim_violated(slip->sim, "Progress: the cluster does not stop");
}

const SlipStep slip_stops[] = {
        /* LINE, …: of millctl, while the spec is refused. The user then corrects the spec. */
        {"refused", refused},
        /* N: when so many more nodes have ended, the daemon ends, and several hosts lose their
         * power. The user starts the nodes before the daemon returns. */
        {"start-by-hand", start_by_hand},
        {"expect-stopped", expect_stopped},
        {},
};
