#pragma once

/* Asynchronous calls to systemd. Each function starts one operation. The event loop later calls
 * `done` once, with a result of 0 or more, or with a negative errno and an error. */

#include <stdbool.h>
#include <systemd/sd-bus.h>

#include "sdk/error.h"

#define SYSTEMD_NAME "org.freedesktop.systemd1"
#define SYSTEMD_PATH "/org/freedesktop/systemd1"
#define SYSTEMD_MANAGER "org.freedesktop.systemd1.Manager"
#define SYSTEMD_UNIT "org.freedesktop.systemd1.Unit"
#define SYSTEMD_SERVICE "org.freedesktop.systemd1.Service"

typedef struct HostUnits HostUnits;
typedef void (*HostUnitsDone)(void *userdata, int r, const MrError *err);

/* Subscribes to systemd's signals. `bus` is borrowed and must be attached to its event loop. */
int host_units_new(sd_bus *bus, HostUnits **ret, MrError *err) _must_check_;
HostUnits *host_units_free(HostUnits *units); /* cancels calls without callbacks */
DEFINE_CLEANUP(HostUnits *, host_units_free);

/* Each of these fails at once only when the bus is gone. */
int host_units_start(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                     MrError *err) _must_check_;
/* Done when the unit is up, has exited or has failed. The caller must check its effect. */
int host_units_bring_up(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                        MrError *err) _must_check_;
int host_units_restart(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                       MrError *err) _must_check_;
/* Reloads or starts the unit. Done when systemd has queued the job. */
int host_units_refresh(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                       MrError *err) _must_check_;
/* Done when the unit is down. */
int host_units_stop(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                    MrError *err) _must_check_;
/* Stops or restarts the unit, but not those that require it. Done when the job is over. */
int host_units_stop_alone(HostUnits *units, const char *unit, bool restarts, HostUnitsDone done,
                          void *userdata, MrError *err) _must_check_;
/* Returns 1 if another unit needs it to stay active. Unlike the other calls, it waits. */
int host_units_is_bound(HostUnits *units, const char *unit, MrError *err) _must_check_;
/* These wait too. Without an answer, the first returns false and the others an error. */
bool host_unit_is_stopping(sd_bus *bus, const char *unit);
int host_units_stop_timeout(HostUnits *units, const char *unit, uint64_t *ret_sec,
                            MrError *err) _must_check_;
/* When its main process started, in microseconds since the epoch. */
int host_units_started(HostUnits *units, const char *unit, uint64_t *ret_usec,
                       MrError *err) _must_check_;
/* The pending calls with this `userdata` answer 1 if their unit still stops or starts after two
 * seconds. systemd's job goes on. */
void host_units_limit_wait(HostUnits *units, const void *userdata);
/* Sends SIGKILL to the "main" process, or to "all". */
int host_units_kill(HostUnits *units, const char *unit, const char *whom, HostUnitsDone done,
                    void *userdata, MrError *err) _must_check_;
/* A masked unit counts as enabled, because the administrator's mask wins. */
int host_units_enable(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                      MrError *err) _must_check_;
int host_units_disable(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                       MrError *err) _must_check_;
/* Resets the unit's failed state. */
int host_units_forget(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                      MrError *err) _must_check_;
/* Answers 1 if systemd has loaded an older version of the unit's files. Answers 0 if they are
 * current or not loaded. */
int host_units_is_outdated(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                           MrError *err) _must_check_;
int host_units_reload(HostUnits *units, HostUnitsDone done, void *userdata,
                      MrError *err) _must_check_;
/* Whether a unit was enabled or disabled since the last host_units_reload(). */
bool host_units_have_unread_links(const HostUnits *units);

/* Turns an error of systemd into one with advice; `unit` may be NULL. Returns the negative errno.
 */
int host_units_fail(MrError *err, const sd_bus_error *error, const char *unit);
