/* The steps of the large profile. The table at the end lists them. */

#include "sim/world/large.h"
#include "sim/world/messages/private.h"
#include "slips.h"

#define LARGE_PATIENCE_SEC (12 * 3600)
/* The user's next step comes while the first broker catches up. */
#define LARGE_PAUSE_SEC (12 * 60)

int slip_patience_sec(const Sim *sim) {
        return sim->is_large ? LARGE_PATIENCE_SEC : SLIP_PATIENCE_SEC;
}

bool slip_calm(Sim *sim, bool is_last) {
        if (is_last)
                return sim_kafka_calm(sim, SLIP_LAST_CALM_SEC, slip_patience_sec(sim));
        return sim_kafka_calm(sim, SLIP_CALM_SEC,
                              sim->is_large ? LARGE_PAUSE_SEC : SLIP_PATIENCE_SEC);
}

static void enlarge(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_large_begin(slip->sim);
}

static void lag(Slip *slip, const char *node, char *seconds) {
        sim_kafka_lag(slip->sim, node, (uint64_t) atoi(seconds) * SIM_SEC);
}

static void expect_no_stop(Slip *slip, const char *node, char *seconds) {
        const SimProcess *process = process_find(slip->sim->kafka, node);

        sim_run(slip->sim, (uint64_t) atoi(seconds) * SIM_SEC);
        if (!process || process->has_ended)
                sim_violated(slip->sim, "Patience: %s is stopped out of turn", node);
}

static void expect_outage(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_run(slip->sim, 30 * SIM_SEC);

        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, "Kafka", "c");
        const char *state = mr_tree_string(mr_tree_find(status, "verdict.state", false));
        if (!mr_streq(state, "Offline") && !mr_streq(state, "WritesRefused") &&
            !mr_streq(state, "Unknown"))
                sim_violated(slip->sim, "Truth: the verdict is %s during an outage", state);
}

const SlipStep slip_sizes[] = {
        {"large", enlarge},                 /* see world/large.h */
        {"lag", lag},                       /* NODE SECONDS: its followers fall out of sync */
        {"expect-no-stop", expect_no_stop}, /* NODE SECONDS */
        {"expect-outage", expect_outage},   /* the verdict shows one after 30 seconds */
        {},
};
