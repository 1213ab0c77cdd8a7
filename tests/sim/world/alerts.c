/* Records the daemon's metrics. alerts.py has promtool evaluate the shipped rules over them. */

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "large.h"
#include "sdk/str.h"

void sim_alerts_scrape(Sim *sim, MrBuf *scrapes) {
        mr_buf_printf(scrapes, "# SCRAPE %" PRId64 "\n", now_realtime_sec());
        if (sim->engine)
                engine_metrics(sim->engine, scrapes);
}

static void scrape(Sim *sim, void *data _unused_) {
        if (sim->is_ending)
                return mr_buf_done(&sim->scrapes);
        sim_alerts_scrape(sim, &sim->scrapes);
        sim_at(sim, SIM_MINUTE, scrape, NULL);
}

void sim_alerts_begin(Sim *sim) {
        scrape(sim, NULL);
}

static bool evaluate(int input, int output, const char *severity) {
        _cleanup_free_ char *script =
                mr_strf("%s/tests/sim/world/alerts.py", getenv("MILLRACE_SOURCE") ?: ".");
        const pid_t pid = fork();
        int status;

        if (pid == 0) {
                if (dup2(input, STDIN_FILENO) >= 0 && dup2(output, STDOUT_FILENO) >= 0)
                        execl("/usr/bin/python3", "/usr/bin/python3", script, severity, NULL);
                _exit(EXIT_FAILURE);
        }
        return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

char *sim_alerts_of(Sim *sim, const MrBuf *scrapes, const char *severity) {
        const int input = memfd_create("scrapes", MFD_CLOEXEC),
                  output = memfd_create("alerts", MFD_CLOEXEC);
        char text[4096] = {};

        if (input < 0 || output < 0)
                abort();
        if (pwrite(input, mr_buf_text(scrapes), scrapes->size, 0) != (ssize_t) scrapes->size ||
            !evaluate(input, output, severity) || pread(output, text, sizeof(text) - 1, 0) < 0)
                sim_violated(sim, "the alert rules cannot be evaluated");
        close(input);
        close(output);
        return mr_strdup(text);
}

char *sim_alerts_fired(Sim *sim) {
        return sim_alerts_of(sim, &sim->scrapes, NULL);
}
