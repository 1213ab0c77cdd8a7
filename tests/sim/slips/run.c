/* Sets each cluster up once, and plays each slip in a copy of that process. */

#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "slips.h"

/* Each new daemon would verify the same certificates again, which takes a tenth of a slip. */
void slip_swap_memo(Slip *slip) {
        Tracked *tracked = cache_get(slip->sim->engine->cache, "Kafka", "default", "c");

        if (!tracked)
                return;
        CertificateMemo *own = tracked->certificates;
        tracked->certificates = slip->memo ?: certificate_memo_new();
        slip->memo = own;
}

/* An event loop does not survive a fork, so the daemon stops before it. */
static void freeze(Slip *slip) {
        Sim *sim = slip->sim;

        slip_swap_memo(slip);
        sim_stop(sim);
        sim_run(sim, SIM_SEC);
        sim->event = sd_event_unref(sim->event);
}

static int play(Slip *slip, const char *text, SlipOptions options) {
        Sim *sim = slip->sim;

        if (sd_event_new(&sim->event) < 0)
                abort();
        mr_buf_clear(&sim->trace);
        sim_start(sim);
        slip_swap_memo(slip);
        sim_run(sim, 3 * SIM_SEC);
        sim->kafka->served_usec = sim->now;
        sim->kafka->checks_service = sim->kafka->checks_truth = true;
        slip->line = text;
        (void) slip_has_new_approval(slip);
        slip_play(slip, strchr(text, ';') + 1);
        if (mr_ends_with(text, "; revert"))
                slip_check_progress(slip);
        if (options.is_verbose)
                printf("%s", mr_buf_text(&sim->trace));
        if (sim->violation)
                printf("%s\n    MILLRACE_SIM_SEED=%" PRIu64 " MILLRACE_SLIP='%s'\n", sim->violation,
                       options.seed, text);
        (void) fflush(stdout);

        const int code = sim->violation ? EXIT_FAILURE : EXIT_SUCCESS;
        slip_done(slip);
        return code;
}

static bool passes(Slip *slip, const char *text, SlipOptions options) {
        int status;

        (void) fflush(stdout);
        const pid_t pid = fork();
        if (pid == 0)
                exit(play(slip, text, options));
        if (pid < 0 || waitpid(pid, &status, 0) < 0)
                abort();
        if (WIFSIGNALED(status))
                printf("signal %d\n    MILLRACE_SIM_SEED=%" PRIu64 " MILLRACE_SLIP='%s'\n",
                       WTERMSIG(status), options.seed, text);
        return status == 0;
}

static void run_on(const SlipCluster *cluster, const MrTree *slips, SlipOptions options,
                   MrTree *passed) {
        _cleanup_free_ char *prefix = mr_strf("%s;", cluster->name);
        _cleanup_(slip_done) Slip slip = {};

        MR_TREE_EACH (item, slips) {
                if (!mr_starts_with(mr_tree_string(item), prefix))
                        continue;
                if (!slip.sim) {
                        slip = slip_set_up_with_past(cluster, options.seed);
                        freeze(&slip);
                }
                if (slip.sim->violation)
                        return (void) printf("%s%s: %s\n", mr_buf_text(&slip.sim->trace),
                                             cluster->name, slip.sim->violation);
                if (passes(&slip, mr_tree_string(item), options))
                        mr_tree_append(passed, mr_tree_copy(item));
        }
}

MrTree *slips_passing(const MrTree *slips, SlipOptions options) {
        MrTree *passed = mr_tree_new_list();

        for (const SlipCluster *cluster = slip_clusters; cluster->name; cluster++)
                run_on(cluster, slips, options, passed);
        return passed;
}

size_t slips_run(const MrTree *slips, SlipOptions options) {
        _cleanup_(mr_tree_freep) MrTree *passed = slips_passing(slips, options);

        return mr_tree_size(slips) - mr_tree_size(passed);
}
