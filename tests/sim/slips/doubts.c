/* Invariants that take an experiment. Each runs in a copy of the process, so the slip goes on
 * as if nothing had happened.
 *
 * It comes back: a node that serves starts again without the daemon, unless the status has said
 * that it cannot.
 *
 * Going back destroys nothing: an earlier state costs no message, and revives no user. ledger.c and
 * users.c judge that.
 *
 * Each approval can be declined, which declines.c judges. And an outage of all clients lasts until
 * pages.c has seen whether it pages. */

#include <sys/wait.h>
#include <unistd.h>

#include "sim/commits/commits.h"
#include "sim/world/messages/objects.h"
#include "sim/world/ports.h"
#include "slips.h"

/* One step in so many is followed by each experiment, and by a copy of the state. */
#define STEPS_PER_KILL 4
#define STEPS_PER_RESTORE 16
#define OUTAGES_PER_PAGE 8
#define STEPS_PER_COPY 6
/* A platform need not report what changes under a running node, so this includes a resync. */
#define NOTICE_SEC 40
#define RETURN_SEC 60

typedef struct Experiment {
        void (*run)(Slip *slip, const struct Experiment *experiment);
        const char *node;
        bool deletes_pod, waits;
        const char *name; /* for the violation of another invariant; may be NULL */
} Experiment;

/* --- in the copy */

/* An event loop does not survive a fork. */
static void start_daemon(Slip *slip) {
        if (sd_event_new(&slip->sim->event) < 0)
                abort();
        sim_start(slip->sim);
        slip_swap_memo(slip);
}

/* A pod mounts the user's own objects. If the user has deleted one, the status must name it. One
 * that never existed is no excuse, because no running pod can need it. */
static bool says_it_cannot(const Slip *slip, const Experiment *experiment) {
        Sim *sim = slip->sim;
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        bool says = false;

        MR_TREE_EACH_IN (condition, status, "conditions") {
                const char *reason = mr_tree_get_string(condition, "reason") ?: "",
                           *message = mr_tree_get_string(condition, "message") ?: "";
                sim_note(sim, "the user reads: %s: %s", reason, message);
                says |= mr_streq(reason, "CannotStart") ||
                        (experiment->deletes_pod && mr_streq(reason, "ClaimTerminating") &&
                         strstr(message, experiment->node)) ||
                        (sim->kafka->kubernetes && slip->has_lost_inputs &&
                         strstr(message, " input"));
        }
        return says;
}

/* systemd or the kubelet starts it again. */
static void kill_node(Sim *sim, const Experiment *experiment) {
        SimNode *node = sim_node(sim, experiment->node);

        model_fault(sim->kafka, "%s is %s", experiment->node,
                    experiment->deletes_pod ? "deleted" : "killed");
        if (node) {
                sim_node_down(sim, node, SIM_FAILED);
                node->state = SIM_DOWN; /* without the large profile's delay after a failure */
                sim_node_start(sim, node);
        } else if (experiment->deletes_pod)
                sim_kubernetes_delete_pod(sim, object_name(pod_of(sim->kafka, experiment->node)));
        else
                process_end(sim->kafka, process_find(sim->kafka, experiment->node), false);
}

/* A broker opens its ports only with a quorum, and a large one after a long recovery. */
static bool has_returned(const Sim *sim, const char *node, bool had_quorum) {
        const SimProcess *process = process_find(sim->kafka, node);

        return process && !process->failure && !process->is_starved &&
               (!had_quorum || sim->is_large || (process->is_ready && process->cluster));
}

/* Another program takes the node's port as soon as it is free, which nobody can see beforehand. */
static bool loses_its_port(Sim *sim, const char *name) {
        const SimNode *node = sim_node(sim, name);

        return node && sim_ports_refusal(sim, node->running);
}

static void try_return(Slip *slip, const Experiment *experiment) {
        Sim *sim = slip->sim;

        if (experiment->waits) {
                start_daemon(slip);
                sim_run(sim, NOTICE_SEC * SIM_SEC);
                sim_stop(sim);
        }
        const SimProcess *process = process_find(sim->kafka, experiment->node);
        if (!process || !process_serves(process) || says_it_cannot(slip, experiment) ||
            loses_its_port(sim, experiment->node))
                return;
        const bool had_quorum = process->cluster->leader;

        kill_node(sim, experiment);
        for (int i = 0; i < RETURN_SEC; i++) {
                sim_run(sim, SIM_SEC);
                if (has_returned(sim, experiment->node, had_quorum) ||
                    !node_is_to_run(sim->kafka, experiment->node))
                        return;
        }
        sim_violated(sim, "It comes back: %s does not return without the daemon after %s",
                     experiment->node, experiment->deletes_pod ? "its pod is deleted" : "a kill");
}

static void try_going_back(Slip *slip, const Experiment *experiment _unused_) {
        slip_state_put_back(slip->sim, slip->earlier ?: slip->snapshot);
        start_daemon(slip);
        (void) sim_kafka_calm(slip->sim, SLIP_LAST_CALM_SEC, RETURN_SEC);
}

static void go_on(Slip *slip) {
        SimKafka *kafka = slip->sim->kafka;

        start_daemon(slip);
        kafka->checks_service = kafka->checks_truth = true;
        kafka->served_usec = slip->sim->now;
        (void) slip_calm(slip->sim, false);
}

static void try_declining(Slip *slip, const Experiment *experiment _unused_) {
        go_on(slip);
        slip_decline(slip);
}

static void try_outage(Slip *slip, const Experiment *experiment _unused_) {
        go_on(slip);
        while (!slip->sim->violation && sim_outage_is_unjudged(slip->sim))
                sim_run(slip->sim, SIM_SEC);
}

/* It writes its violation, if any, then a zero and its events. */
static _Noreturn void run_copy(Slip *slip, const Experiment *experiment, int fd) {
        Sim *sim = slip->sim;

        mr_buf_clear(&sim->trace);
        sim->kafka->checks_service = sim->kafka->checks_truth = sim->checks_trust = false;
        slip->oracle = oracle_free(slip->oracle);
        slip_swap_memo(slip);
        sim_stop(sim);
        experiment->run(slip, experiment);
        if (sim->violation)
                (void) dprintf(fd, "%s%c%s", sim->violation, 0, mr_buf_text(&sim->trace));
        _exit(EXIT_SUCCESS);
}

/* --- in the slip */

static void run_experiment(Slip *slip, const Experiment *experiment, MrBuf *out) {
        char chunk[4096];
        int fds[2], status;

        (void) fflush(stdout);
        const pid_t pid = pipe(fds) < 0 ? -1 : fork();
        if (pid < 0)
                abort();
        if (pid == 0)
                run_copy(slip, experiment, fds[1]);
        (void) close(fds[1]);
        for (ssize_t n; (n = read(fds[0], chunk, sizeof(chunk))) > 0;)
                mr_buf_append(out, chunk, (size_t) n);
        (void) close(fds[0]);
        if (waitpid(pid, &status, 0) < 0 || status != 0)
                abort();
}

/* False if the experiment breaks an invariant. Only the `is_last` try counts as a violation. */
static bool holds(Slip *slip, Experiment experiment, bool is_last) {
        _cleanup_buf_ MrBuf out = {};

        run_experiment(slip, &experiment, &out);
        if (out.size > 0 && is_last) {
                sim_note(slip->sim, "=== in a copy of the world\n%s",
                         out.data + strlen(out.data) + 1);
                sim_violated(slip->sim, "%s%s",
                             experiment.name && !mr_starts_with(out.data, experiment.name)
                                     ? experiment.name
                                     : "",
                             out.data);
        }
        return out.size == 0;
}

/* A quota or a machine that admits no pod is the test's own doing, and leaves the container its
 * restarts. Few nodes need the daemon to notice something first, so the first try saves that time.
 */
static void check_return(Slip *slip, const char *node, bool deletes_pod) {
        const SimKafka *kafka = slip->sim->kafka;
        Experiment experiment = {try_return, node,
                                 deletes_pod && kafka->kubernetes &&
                                         !has_neighbour(kafka, node, "quota") && !slip->lasting};

        if (holds(slip, experiment, false))
                return;
        experiment.waits = true;
        (void) holds(slip, experiment, true);
}

/* The same line and seed give the same numbers, and the world's timings do not depend on them. */
static size_t draw(const Slip *slip, const char *what, size_t below) {
        _cleanup_free_ char *text =
                mr_strf("%" PRIu64 " %zu %s %s", slip->sim->seed, slip->n_steps, what, slip->line);
        char digest[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), digest);
        digest[8] = '\0';
        return strtoull(digest, NULL, 16) % below;
}

static bool is_due(const Slip *slip, const char *what, size_t steps) {
        return !slip->sim->violation &&
               (strstr(getenv("MILLRACE_SLIPS_DOUBT") ?: "", what) || draw(slip, what, steps) == 0);
}

static const char *draw_node(const Slip *slip) {
        const char *nodes[SIM_NODES_MAX];
        size_t n = 0;

        RUNNING_EACH (process, slip->sim->kafka)
                if (process_serves(process) && n < SIM_NODES_MAX)
                        nodes[n++] = process->name;
        return n > 0 ? nodes[draw(slip, "node", n)] : NULL;
}

/* Kubernetes starts the old pods without the daemon. Only log.retention.ms, which Kafka stores,
 * outranks the retention in their files. The manual names that limit. */
static bool old_pods_decide_retention(const SimKafka *kafka) {
        const MrTree *options = mr_tree_get(mr_tree_get(kafka->documents, "Kafka/c"), "options");

        return kafka->kubernetes && !mr_tree_get(options, "log.retention.ms");
}

bool slip_has_new_approval(Slip *slip) {
        _cleanup_(mr_tree_freep) MrTree *open = slip_open_approvals(slip);
        const size_t n = mr_tree_size(slip->declined);

        slip->declined = slip->declined ?: mr_tree_new_map();
        for (size_t i = 0; i < mr_tree_size(open); i++)
                mr_tree_set_bool(slip->declined, mr_tree_key(open, i), true);
        return mr_tree_size(slip->declined) > n;
}

void slip_doubt(Slip *slip) {
        if (!slip->line)
                return;
        slip->n_steps++;

        const char *node = draw_node(slip);
        if (node && is_due(slip, "kill", STEPS_PER_KILL))
                check_return(slip, node, draw(slip, "pod", 2) == 0);
        if (is_due(slip, "back", STEPS_PER_RESTORE) && !old_pods_decide_retention(slip->sim->kafka))
                (void) holds(slip, (Experiment){try_going_back, .name = "Going back: "}, true);
        if (!slip->declines && !slip->sim->violation && slip_has_new_approval(slip))
                (void) holds(slip, (Experiment){try_declining, .name = "Declining: "}, true);
        if (sim_outage_is_unjudged(slip->sim) && is_due(slip, "page", OUTAGES_PER_PAGE))
                (void) holds(slip, (Experiment){try_outage}, true);
        if (draw(slip, "copy", STEPS_PER_COPY) == 0)
                slip_state_take(slip->sim, &slip->earlier);
}

static void expect_return(Slip *slip, const char *node, char *how) {
        const SimProcess *process = process_find(slip->sim->kafka, node);

        if (!process || !process_serves(process))
                return sim_violated(slip->sim, "Service: %s does not serve", node);
        check_return(slip, node, mr_streq(how, "pod"));
}

const SlipStep slip_doubts[] = {
        {"expect-return", expect_return}, /* NODE [pod]: after a kill, or the deletion of its pod */
        {},
};
