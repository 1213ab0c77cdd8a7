/* Steps with a wrong clock. The table at the end lists them. */

#include "sim/world/clocks.h"
#include "sim/world/messages/private.h"
#include "slips.h"

#define DAY_SEC 86400
/* Time for a resync, and for what the daemon does about it. */
#define WRONG_USEC (100 * SIM_SEC)

static int64_t seconds_of(const char *days) {
        return (int64_t) (strtod(days, NULL) * DAY_SEC);
}

static void set_daemon_clock(Slip *slip, const char *days, char *rest _unused_) {
        sim_clocks.daemon = seconds_of(days);
        model_changed(slip->sim->kafka, "the daemon's clock is %s days ahead", days);
}

static void share_clock(Slip *slip, const char *days, char *rest) {
        sim_clocks.report = seconds_of(days);
        set_daemon_clock(slip, days, rest);
}

static void run_with_clocks(Sim *sim, int64_t sec) {
        sim_clocks = (SimClocks){sec, sec};
        model_fault(sim->kafka, "all clocks are %" PRId64 " s ahead", sec);
        RUNNING_EACH (process, sim->kafka)
                names_review(sim->kafka, process);
        sim_run(sim, WRONG_USEC);
}

static char *keys_of(Sim *sim) {
        _cleanup_buf_ MrBuf cluster = {}, clients = {};

        if (!sim_secret(sim, "c-cluster-ca", "ca.key", &cluster) ||
            !sim_secret(sim, "c-clients-ca", "ca.key", &clients))
                sim_violated(sim, "a CA has no key");
        return mr_strf("%s%s", mr_buf_text(&cluster), mr_buf_text(&clients));
}

/* The nodes refuse each other after each jump, so only the recovery counts. */
static void jump_and_return(Slip *slip, const char *days, char *rest _unused_) {
        Sim *sim = slip->sim;
        _cleanup_free_ char *before = keys_of(sim);

        sim->kafka->checks_service = sim->kafka->checks_truth = false;
        run_with_clocks(sim, seconds_of(days));
        run_with_clocks(sim, 0);
        (void) slip_calm(sim, true);

        _cleanup_free_ char *after = keys_of(sim);
        if (!mr_streq(before, after))
                sim_violated(sim, "Progress: a wrong clock has cost the key of a CA");
}

/* No clock is wrong. The daemon gets its turn only afterwards, so a story must stop on the days
 * when something is due. */
static void pass_days(Slip *slip, const char *days, char *rest _unused_) {
        Sim *sim = slip->sim;

        sim->now += (uint64_t) seconds_of(days) * SIM_SEC;
        sim->kafka->served_usec = sim->now;
        model_changed(sim->kafka, "%s days have passed", days);
        RUNNING_EACH (process, sim->kafka) {
                names_review(sim->kafka, process);
                if (process->is_refused || process->fails_clients)
                        sim_violated(sim, "Names: a certificate of %s has expired", process->name);
        }
        sim_run(sim, WRONG_USEC);
        (void) slip_calm(sim, true);
}

static void expect_warning(Slip *slip, const char *answer, char *rest _unused_) {
        sim_run(slip->sim, 40 * SIM_SEC);

        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, "Kafka", "c");
        const bool warns =
                mr_tree_element(mr_tree_get(status, "conditions"), "reason", "ClockSkew");
        if (warns != mr_streq(answer, "yes"))
                sim_violated(slip->sim, "Truth: the status %s of the clock",
                             warns ? "warns" : "does not warn");
}

const SlipStep slip_clocks[] = {
        {"clock", set_daemon_clock},     /* DAYS: only the daemon's is so far ahead */
        {"shared-clock", share_clock},   /* DAYS: the platform confirms it, and the nodes do not */
        {"all-clocks", jump_and_return}, /* DAYS: as on a single host, for a while */
        {"days", pass_days},             /* DAYS: they pass at once */
        {"expect-clock-warning", expect_warning}, /* yes or no */
        {},
};
