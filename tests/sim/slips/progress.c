/* Progress: when faults have ended, each change completes, or the status names what the user must
 * do. The user reads the status and the plan, and runs the commands that they name. */

#include <string.h>

#include "slips.h"

#define ADVICE_MAX 12
#define LOOK_SEC 10

static const char *text_at(const MrTree *tree, const char *path) {
        return mr_tree_string(mr_tree_find(tree, path, false));
}

bool slip_is_ready(const MrTree *status) {
        return mr_streq(text_at(status, "conditions[Ready].status"), "True") &&
               !mr_streq(text_at(status, "conditions[Reconciling].status"), "True");
}

static void add_line(MrBuf *out, const char *text) {
        if (!mr_is_empty(text) && !strstr(mr_buf_text(out), text))
                mr_buf_printf(out, "%s\n", text);
}

/* What the user reads, a line each. NULL: nothing is left to do, and clients are served. */
static char *read_state(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c"),
                                        *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_free_ char *obstacle = sim_clients_obstacle(sim, status);
        MrBuf text = {};

        if (slip_is_ready(status) && !obstacle && !mr_tree_get(plan, "error") &&
            tree_count(plan, "steps") + tree_count(plan, "waits") == 0)
                return NULL;
        add_line(&text, text_at(status, "verdict.message") ?: "there is no verdict");
        add_line(&text, text_at(status, "conditions[Ready].message"));
        add_line(&text, text_at(plan, "error"));
        TREE_EACH_IN (wait, plan, "waits")
                add_line(&text, mr_tree_string(wait));
        TREE_EACH_IN (step, plan, "steps")
                add_line(&text, text_at(step, "waits"));
        TREE_EACH_IN (approval, status, "approvals")
                add_line(&text, text_at(approval, "command"));
        return mr_buf_take(&text);
}

/* Even a cluster that is well has warnings, so only their commands count as advice. */
static char *with_warnings(Sim *sim, const char *state) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        MrBuf text = {};

        mr_buf_puts(&text, state);
        TREE_EACH_IN (condition, status, "conditions")
                if (mr_streq(text_at(condition, "type"), "Warning"))
                        add_line(&text, text_at(condition, "message"));
        return mr_buf_take(&text);
}

/* The harmless ones come first. */
static const struct {
        const char *command, *step;
} commands[] = {
        {"millctl release ", "release"},
        {"millctl undelete ", "undelete"},
        {"millctl restart ", "restart"},
        {"millctl review", "accept"},
        {"millctl adopt finish ", "finish"},
        {"restart the broker", "restart"},
        {"millctl approve kafka c ", "approve Kafka/c"},
        {"millctl start-empty ", "renew"},
        {"millctl delete-data ", "discard"},
};

/* The word after a command, or else the first node of its line. */
static char *subject_of(const char *text, const char *end) {
        const char *start = end;

        if (end[-1] != ' ') {
                while (start > text && start[-1] != '\n')
                        start--;
                start = strstr(start, "c-") ?: end;
        }
        return mr_strndup(start, strcspn(start, " ',;:\n"));
}

/* The first step that the text advises and the user has not taken yet, or NULL. */
static char *advice_of(const char *text, const MrTree *taken) {
        for (size_t i = 0; i < MR_ELEMENTS(commands); i++)
                for (const char *at = text; (at = strstr(at, commands[i].command));) {
                        at += strlen(commands[i].command);
                        _cleanup_free_ char *subject = subject_of(text, at),
                                            *step = mr_strf("%s %s", commands[i].step, subject);
                        if (!mr_tree_get(taken, step))
                                return TAKE(step);
                }
        return NULL;
}

/* Advice that this user cannot follow: a change of the spec, or a tool that is not simulated.
 */
static bool names_other_work(const char *text) {
        static const char *const words[] = {
                "spec.",          "millctl recover-quorum", "or move them",
                "delete the pod", "systemctl status",       "put the pool back",
                "apply each pool"};

        for (size_t i = 0; i < MR_ELEMENTS(words); i++)
                if (strstr(text, words[i]))
                        return true;
        return false;
}

void slip_check_progress(Slip *slip) {
        _cleanup_(mr_tree_freep) MrTree *taken = mr_tree_new_map();
        Sim *sim = slip->sim;

        for (int waited = 0; !sim->violation && sim_is_stored(sim, "Kafka", "c");) {
                _cleanup_free_ char *text = read_state(sim),
                                    *all = text ? with_warnings(sim, text) : NULL,
                                    *step = all ? advice_of(all, taken) : NULL;
                if (!text || (!step && names_other_work(text)))
                        return;
                if (step && mr_tree_size(taken) < ADVICE_MAX) {
                        mr_tree_set_bool(taken, step, true);
                        slip_step(slip, step);
                        (void) sim_kafka_calm(sim, SLIP_LAST_CALM_SEC, SLIP_PATIENCE_SEC);
                        waited = 0;
                } else if ((waited += LOOK_SEC) <= SLIP_PATIENCE_SEC) {
                        sim_run(sim, LOOK_SEC * SIM_SEC);
                } else {
                        text[strlen(text) - 1] = '\0';
                        sim_violated(sim, "Progress: %s. The user reads: %s",
                                     mr_tree_size(taken) > 0 ? "the advice does not help"
                                                             : "there is no advice",
                                     text);
                }
        }
}

void slip_expect_applied(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        for (int waited = 0; slip->checks_progress && !sim->violation; waited++) {
                _cleanup_free_ char *what = sim_wishes_unmet(sim);
                if (!what)
                        return;
                if (waited == SLIP_PATIENCE_SEC)
                        sim_violated(sim, "Progress: %s", what);
                sim_run(sim, SIM_SEC);
        }
}
