#pragma once

/* The large profile gives brokers the times of production. They take minutes to stop and to catch
 * up, and longer to recover after a kill. Some replica lags every few minutes, and topics come and
 * go. A world without messages gets the slow stop and the slow catch-up. */

#include "sim.h"

#define SIM_MINUTE (60 * SIM_SEC)
#define SIM_STOP_MIN_USEC (3 * SIM_MINUTE)
#define SIM_STOP_MAX_USEC (10 * SIM_MINUTE)
#define SIM_CATCH_UP_USEC (20 * SIM_MINUTE)
#define SIM_RECOVERY_USEC (40 * SIM_MINUTE)

/* large.c. Call it when the cluster runs. */
void sim_large_begin(Sim *sim);
/* A node gets SIGTERM now, and SIGKILL after `timeout_sec`. Returns how long its process lasts,
 * which is 0 in the small profile. */
uint64_t sim_large_stop(Sim *sim, const char *node, int64_t timeout_sec);
/* Begins the stop that a step of hostd needs first. Returns how long hostd waits for it. */
uint64_t sim_large_wait(Sim *sim, const MrTree *step);
/* After this time hostd ends the batch instead. */
#define SIM_BRIEF_USEC (2 * SIM_SEC)
/* Does what hostd has done of that step by then. Returns whether the step counts as done. */
bool sim_large_leave(Sim *sim, const MrTree *step);
/* Adds what hostd reports of a recovery, and of a stop that was killed. */
void sim_large_observe(const Sim *sim, const char *node, MrTree *instance);
/* When a timer of the daemon goes off that is set to `at`. */
uint64_t sim_large_timer(const Sim *sim, uint64_t at);

/* node.c. Returns how long the node goes on stopping. It does nothing to one that stops at once. */
uint64_t sim_node_stop_slowly(Sim *sim, SimNode *node);

/* messages/load.c. The node's followers fall out of sync for so long, where the others are in sync.
 */
void sim_kafka_lag(Sim *sim, const char *node, uint64_t usec);

/* alerts.c. From now on, the daemon's metrics are recorded each minute. */
void sim_alerts_begin(Sim *sim);
/* The shipped alerts that would have paged somebody since then, a line each. The caller frees it.
 */
char *sim_alerts_fired(Sim *sim);
/* The same for scrapes of the caller, which are a minute apart. `severity` may be NULL. */
void sim_alerts_scrape(Sim *sim, MrBuf *scrapes);
char *sim_alerts_of(Sim *sim, const MrBuf *scrapes, const char *severity);
