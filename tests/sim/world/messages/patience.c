/* Patience: millrace does not kill, restart or hand back a broker only because it is slow. Its
 * other half, that a healthy change pages nobody, is in ../alerts.c. */

#include "private.h"

static bool has_own_timeout(const SimKafka *kafka) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(kafka->documents, 0, &text);
        return strstr(mr_buf_text(&text), "terminationGracePeriodSeconds");
}

static bool is_only_slow(const SimKafka *kafka, const SimProcess *process) {
        for (size_t i = 0; i < process->n_dirs; i++)
                if (process->dirs[i].is_offline || process->dirs[i].disk->is_given_up)
                        return false;
        return !process->is_frozen && !process->is_refused && !process->failure &&
               process->cluster && !wishes_delete(kafka, process->cluster);
}

/* Whether the process has started with all that is wanted of it. The next phase of a change of
 * certificates may begin with the broker that is out of sync anyway. */
static bool is_current(const SimKafka *kafka, const SimProcess *process) {
        const SimProcess *last = NULL;

        SIM_EACH (other, kafka->processes)
                if (other != process && mr_streq(other->name, process->name))
                        last = other;
        return last && last->ended_usec > kafka->request_usec &&
               (process_recovers(process) || last->ended_usec > kafka->secret_usec);
}

static const char *impatience(const SimKafka *kafka, const char *node, bool is_killed) {
        const SimProcess *process = kafka ? process_find(kafka, node) : NULL;

        if (process && !is_only_slow(kafka, process))
                return NULL;
        if (is_killed && !(kafka && has_own_timeout(kafka)))
                return "is killed while it shuts down";
        if (!process || !is_current(kafka, process))
                return NULL;
        if (process_recovers(process))
                return "is stopped while it recovers";
        return process_catches_up(kafka, process) ? "is stopped while it catches up" : NULL;
}

void patience_check_stop(Sim *sim, const char *node, bool is_killed) {
        const char *what = impatience(sim->kafka, node, is_killed);
        const unsigned n_muted = sim->n_muted;

        /* A host mutes the rules about its steps, but not the invariants. */
        sim->n_muted = 0;
        if (what)
                sim_violated(sim, "Patience: %s %s", node, what);
        sim->n_muted = n_muted;
}
