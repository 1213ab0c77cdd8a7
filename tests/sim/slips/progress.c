/* Progress: when faults have ended, each change completes, or the status names what the user must
 * do. The user reads the status and the plan, and does what they say. */

#include <string.h>

#include "sim/world/millctl.h"
#include "slips.h"

#define ADVICE_MAX 12
#define LOOK_SEC 10
/* The user gives nothing up before that. */
#define HOPE_SEC 40

bool slip_is_ready(const MrTree *status) {
        return mr_streq(mr_tree_find_string(status, "conditions[Ready].status"), "True") &&
               !mr_streq(mr_tree_find_string(status, "conditions[Reconciling].status"), "True");
}

static void add_line(MrBuf *out, const char *text) {
        if (!mr_is_empty(text) && !strstr(mr_buf_text(out), text))
                mr_buf_printf(out, "%s\n", text);
}

static void read_topics(const Slip *slip, MrBuf *out) {
        for (size_t i = 0; i < mr_tree_size(slip->documents); i++) {
                const char *key = mr_tree_key(slip->documents, i),
                           *name = mr_below(key, "KafkaTopic");
                _cleanup_(mr_tree_freep) MrTree *status =
                        name ? sim_status(slip->sim, "KafkaTopic", name) : NULL;
                if (!name || slip_is_ready(status))
                        continue;
                mr_buf_printf(out, "%s: %s\n", key,
                              mr_tree_find_string(status, "conditions[Ready].message") ?: "");
                MR_TREE_EACH_IN (approval, status, "approvals")
                        add_line(out, mr_tree_find_string(approval, "command"));
        }
}

/* What the user reads, a line each. NULL: nothing is left to do, and clients are served. */
static char *read_state(const Slip *slip) {
        Sim *sim = slip->sim;
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c"),
                                        *plan = sim_plan(sim, "Kafka", "c");
        _cleanup_free_ char *obstacle = sim_clients_obstacle(sim, status);
        MrBuf text = {};

        /* A cluster stays ready while it only lacks its redundancy. */
        const bool is_whole =
                !slip->lasting || mr_streq(mr_tree_find_string(status, "verdict.state"), "Healthy");

        read_topics(slip, &text);
        if (text.size == 0 && is_whole && slip_is_ready(status) && !obstacle &&
            !mr_tree_get(plan, "error") &&
            tree_count(plan, "steps") + tree_count(plan, "waits") == 0)
                return NULL;
        add_line(&text, mr_tree_find_string(status, "verdict.message") ?: "there is no verdict");
        add_line(&text, mr_tree_find_string(status, "verdict.details"));
        add_line(&text, mr_tree_find_string(status, "conditions[Ready].message"));
        add_line(&text, mr_tree_find_string(plan, "error"));
        MR_TREE_EACH_IN (wait, plan, "waits")
                add_line(&text, mr_tree_string(wait));
        MR_TREE_EACH_IN (step, plan, "steps")
                if (mr_tree_find_string(step, "waits"))
                        mr_buf_printf(&text, "%s waits: %s\n",
                                      mr_tree_find_string(step, "subject") ?: "",
                                      mr_tree_find_string(step, "waits"));
        MR_TREE_EACH_IN (approval, status, "approvals")
                add_line(&text, mr_tree_find_string(approval, "command"));
        return mr_buf_take(&text);
}

void slip_explain(Sim *sim, const char *reason, MrBuf *out) {
        _cleanup_free_ char *line = mr_strf("explain %s", reason);
        _cleanup_buf_ MrBuf text = {};

        (void) sim_millctl(sim, NULL, line, &text);
        for (const char *at = mr_buf_text(&text); *at; at++)
                mr_buf_putc(out, *at == '\n' ? ' ' : *at);
        mr_buf_putc(out, '\n');
}

/* The user also looks up the verdict, the warnings, and why it is not ready. */
static char *advice_with_explanations(const Slip *slip, const char *text, const MrTree *taken) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, "Kafka", "c");
        _cleanup_buf_ MrBuf all = {};

        mr_buf_puts(&all, text);
        slip_explain(slip->sim, mr_tree_find_string(status, "verdict.state") ?: "", &all);
        MR_TREE_EACH_IN (condition, status, "conditions")
                if (mr_matches(mr_tree_find_string(condition, "type"), "Warning|Ready") &&
                    mr_tree_find_string(condition, "reason"))
                        slip_explain(slip->sim, mr_tree_find_string(condition, "reason"), &all);
        return advice_for_good(mr_buf_text(&all), taken, slip);
}

static char *advice_of(const Slip *slip, const char *text, const MrTree *taken) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, "Kafka", "c");
        _cleanup_buf_ MrBuf warnings = {};

        MR_TREE_EACH_IN (condition, status, "conditions")
                if (mr_streq(mr_tree_find_string(condition, "type"), "Warning"))
                        add_line(&warnings, mr_tree_find_string(condition, "message"));
        return advice_next(text, mr_buf_text(&warnings), taken, slip);
}

static void check_harm(Sim *sim, const char *step) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        if (mr_starts_with(step, "delete-pod ") &&
            mr_tree_element(mr_tree_get(status, "conditions"), "reason", "CannotStart"))
                sim_violated(sim, "Progress: the advice is to %s, which would not return", step);
}

void slip_check_progress(Slip *slip) {
        _cleanup_(mr_tree_freep) MrTree *taken = mr_tree_new_map();
        Sim *sim = slip->sim;

        /* The daemon may not have noticed the fault yet. */
        if (slip->lasting)
                sim_run(sim, HOPE_SEC * SIM_SEC);
        for (int waited = 0; !sim->violation && sim_is_stored(sim, "Kafka", "c");) {
                _cleanup_free_ char *text = read_state(slip),
                                    *step = text ? advice_of(slip, text, taken) : NULL;
                if (text && !step && slip->lasting && waited % HOPE_SEC == HOPE_SEC / 2)
                        step = advice_with_explanations(slip, text, taken);
                if (!text || (!step && advice_is_beyond_model(text, slip)))
                        return;
                if (step && mr_tree_size(taken) < ADVICE_MAX) {
                        mr_tree_set_bool(taken, step, true);
                        /* An earlier document lacks the annotation that asks to finish. */
                        if (mr_starts_with(step, "put-back"))
                                mr_tree_remove(taken, "finish c");
                        sim_note(sim, "the user reads: %s", text);
                        check_harm(sim, step);
                        slip_step(slip, step);
                        (void) slip_calm(sim, true);
                        waited = 0;
                } else if ((waited += LOOK_SEC) <= SLIP_PATIENCE_SEC) {
                        sim_run(sim, LOOK_SEC * SIM_SEC);
                        if (sim->now - sim->kafka->busy_usec < LOOK_SEC * SIM_SEC)
                                (void) slip_calm(sim, true);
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

        for (int waited = 0; !sim->violation; waited++) {
                _cleanup_free_ char *what = sim_wishes_unmet(sim);
                if (!what)
                        return;
                if (waited == SLIP_PATIENCE_SEC)
                        sim_violated(sim, "Progress: %s", what);
                sim_run(sim, SIM_SEC);
        }
}

void slip_expect_recovery(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        for (int waited = 0; !sim->violation; waited += LOOK_SEC) {
                _cleanup_free_ char *text = read_state(slip);
                if (!text)
                        return;
                if (waited >= slip_patience_sec(sim))
                        sim_violated(sim, "Progress: the cause is gone, but the user reads: %s",
                                     text);
                sim_run(sim, LOOK_SEC * SIM_SEC);
        }
}
