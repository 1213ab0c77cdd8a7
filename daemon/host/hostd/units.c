#include "units.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <systemd/sd-event.h>

#include "sdk/alloc.h"
#include "sdk/str.h"

/* systemd answers at once, except when it reloads a host full of units. */
#define CALL_TIMEOUT_USEC UINT64_C(90000000)
/* Long jobs are also polled, because a signal can be lost when systemd re-executes. */
#define WAIT_POLL_USEC UINT64_C(2000000)

typedef struct UnitsCall UnitsCall;
struct UnitsCall {
        HostUnits *units;
        UnitsCall *next;
        char *unit;
        char *job; /* the systemd job to wait for */
        bool is_waited, is_limited, is_enable, is_disable, is_question;
        bool absent_is_done; /* a missing unit counts as stopped and disabled */
        sd_bus_slot *slot;
        sd_event_source *timer;
        HostUnitsDone done;
        void *userdata;
};

struct HostUnits {
        sd_bus *bus;
        sd_bus_slot *job_removed;
        sd_bus_slot *subscribe;
        UnitsCall *calls; /* owned */
        bool has_unread_links;
};

static void call_free(UnitsCall *call) {
        sd_bus_slot_unref(call->slot);
        sd_event_source_disable_unref(call->timer);
        free(call->unit);
        free(call->job);
        free(call);
}

static void call_finish(UnitsCall *call, int r, MrError *err) {
        HostUnitsDone done = call->done;
        void *userdata = call->userdata;

        for (UnitsCall **p = &call->units->calls; *p; p = &(*p)->next)
                if (*p == call) {
                        *p = call->next;
                        break;
                }
        call_free(call);
        done(userdata, r, err);
}

static const struct {
        const char *name;
        MrErrorKind kind;
        const char *text; /* "%s" is the unit */
} failures[] = {
        {SYSTEMD_NAME ".UnitMasked", MR_DENIED,
         "%s is masked, so it stays down; run: systemctl unmask %s"},
        {SYSTEMD_NAME ".NoSuchUnit", MR_INVALID,
         "there is no template for %s; install the units of millrace"},
        {SYSTEMD_NAME ".BadUnitSetting", MR_INVALID,
         "systemd refuses a setting of %s; run: systemctl cat %s"},
        {SYSTEMD_NAME ".LoadFailed", MR_INVALID,
         "systemd cannot load %s; run: systemctl status %s"},
        {SYSTEMD_NAME ".ShuttingDown", MR_TRANSIENT,
         "the host is shutting down, so %s is left unchanged"},
        {SD_BUS_ERROR_FILE_NOT_FOUND, MR_INVALID,
         "there is no template for %s; install the units of millrace"},
        {SD_BUS_ERROR_ACCESS_DENIED, MR_DENIED,
         "systemd denies millrace-hostd access to %s; it must run as root"},
};

int host_units_fail(MrError *err, const sd_bus_error *error, const char *unit) {
        const char *message = error->message ? error->message : error->name;

        for (size_t i = 0; i < MR_ELEMENTS(failures); i++)
                if (unit && mr_streq(error->name, failures[i].name)) {
                        _cleanup_buf_ MrBuf text = {};

                        for (const char *p = failures[i].text; *p; p++)
                                if (p[0] == '%' && p[1] == 's') {
                                        mr_buf_puts(&text, unit);
                                        p++;
                                } else
                                        mr_buf_putc(&text, *p);
                        return mr_fail(err, failures[i].kind, NULL, "%s", mr_buf_text(&text));
                }
        return mr_fail(err, MR_TRANSIENT, NULL, "systemd's job for %s failed: %s",
                       unit ? unit : "this host", message ? message : "no answer");
}

/* The job is over when the unit is up, down or unloaded. Unloaded counts as down. */
static int wait_polled(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        UnitsCall *call = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const char *type = NULL;

        (void) ret_error;
        if (sd_bus_message_is_method_error(m, NULL)) {
                call_finish(call, 0, &err);
                return 0;
        }
        if (sd_bus_message_read(m, "v", "s", &type) >= 0 &&
            (mr_streq(type, "inactive") || mr_streq(type, "failed") ||
             (!call->absent_is_done && mr_streq(type, "active"))))
                call_finish(call, 0, &err);
        else if (call->is_limited &&
                 (mr_streq(type, "deactivating") || mr_streq(type, "activating")))
                call_finish(call, 1, &err);
        return 0;
}

static int wait_poll(sd_event_source *source, uint64_t usec, void *userdata) {
        UnitsCall *call = userdata;
        _cleanup_free_ char *path = NULL;

        (void) usec;
        call->slot = sd_bus_slot_unref(call->slot);
        if (sd_bus_path_encode(SYSTEMD_PATH "/unit", call->unit, &path) >= 0)
                (void) sd_bus_call_method_async(call->units->bus, &call->slot, SYSTEMD_NAME, path,
                                                "org.freedesktop.DBus.Properties", "Get",
                                                wait_polled, call, "ss", SYSTEMD_UNIT,
                                                "ActiveState");
        (void) sd_event_source_set_time_relative(source, WAIT_POLL_USEC);
        (void) sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
        return 0;
}

static int wait_begin(UnitsCall *call, const char *job) {
        call->job = mr_strdup(job);
        return sd_event_add_time_relative(sd_bus_get_event(call->units->bus), &call->timer,
                                          CLOCK_MONOTONIC, WAIT_POLL_USEC, 0, wait_poll, call);
}

static bool has_changed_links(const UnitsCall *call, sd_bus_message *m) {
        return (!call->is_enable || sd_bus_message_skip(m, "b") >= 0) &&
               sd_bus_message_enter_container(m, 'a', "(sss)") >= 0 &&
               sd_bus_message_at_end(m, 0) == 0;
}

static int reload_answer(sd_bus_message *m) {
        int outdated = 0;

        return sd_bus_message_read(m, "v", "b", &outdated) >= 0 && outdated;
}

static bool error_is_answer(const UnitsCall *call, const char *name) {
        if (call->is_question)
                return mr_streq(name, SYSTEMD_NAME ".NoSuchUnit");
        if (call->is_enable)
                return mr_streq(name, SYSTEMD_NAME ".UnitMasked");
        return call->absent_is_done && (mr_streq(name, SYSTEMD_NAME ".NoSuchUnit") ||
                                        mr_streq(name, SD_BUS_ERROR_FILE_NOT_FOUND));
}

static int call_answered(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        UnitsCall *call = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const sd_bus_error *error = sd_bus_message_get_error(m);
        const char *job = NULL;
        int r = 0;

        (void) ret_error;
        call->slot = sd_bus_slot_unref(call->slot);
        if (error) {
                if (!error_is_answer(call, error->name))
                        r = host_units_fail(&err, error, call->unit);
        } else if (call->is_question)
                r = reload_answer(m);
        else if (call->is_enable || call->is_disable)
                call->units->has_unread_links |= has_changed_links(call, m);
        else if (call->is_waited && sd_bus_message_read(m, "o", &job) >= 0 &&
                 wait_begin(call, job) >= 0)
                return 0;
        call_finish(call, r, &err);
        return 0;
}

static int job_removed(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        HostUnits *units = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const char *job = NULL;
        uint32_t id;

        (void) ret_error;
        if (sd_bus_message_read(m, "uo", &id, &job) < 0)
                return 0;
        /* systemd merges the stops of one unit into one job. */
        for (UnitsCall *call = units->calls, *next; call; call = next) {
                next = call->next;
                if (call->job && mr_streq(call->job, job))
                        call_finish(call, 0, &err);
        }
        return 0;
}

void host_units_limit_wait(HostUnits *units, const void *userdata) {
        for (UnitsCall *call = units->calls; call; call = call->next)
                call->is_limited |= call->userdata == userdata;
}

static UnitsCall *call_new(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata) {
        UnitsCall *call = mr_new(UnitsCall, 1);

        *call = (UnitsCall){.units = units,
                            .next = units->calls,
                            .unit = mr_strdup(unit),
                            .done = done,
                            .userdata = userdata};
        units->calls = call;
        return call;
}

static int message_new(HostUnits *units, const char *member, sd_bus_message **ret) {
        return sd_bus_message_new_method_call(units->bus, ret, SYSTEMD_NAME, SYSTEMD_PATH,
                                              SYSTEMD_MANAGER, member);
}

/* `r` is the result of building the message. Frees the call if it cannot be sent. */
static int call_send(UnitsCall *call, int r, sd_bus_message *m, MrError *err) {
        if (r >= 0)
                r = sd_bus_call_async(call->units->bus, &call->slot, m, call_answered, call,
                                      CALL_TIMEOUT_USEC);
        if (r >= 0)
                return 0;
        call->units->calls = call->next;
        call_free(call);
        return mr_fail(err, MR_TRANSIENT, NULL, "cannot ask systemd: %s", strerror(-r));
}

#define _cleanup_message_ _cleanup_(message_unref)

static void message_unref(sd_bus_message **m) {
        sd_bus_message_unref(*m);
}

typedef enum Wait {
        WAIT_NOT,
        WAIT_UP,
        WAIT_DOWN,
} Wait;

static int job_call_in(HostUnits *units, const char *member, const char *unit, const char *mode,
                       Wait wait, HostUnitsDone done, void *userdata, MrError *err) {
        UnitsCall *call = call_new(units, unit, done, userdata);
        _cleanup_message_ sd_bus_message *m = NULL;

        call->is_waited = wait != WAIT_NOT;
        call->absent_is_done = wait == WAIT_DOWN;
        int r = message_new(units, member, &m);
        if (r >= 0)
                r = sd_bus_message_append(m, "ss", unit, mode);
        return call_send(call, r, m, err);
}

static int job_call(HostUnits *units, const char *member, const char *unit, Wait wait,
                    HostUnitsDone done, void *userdata, MrError *err) {
        return job_call_in(units, member, unit, "replace", wait, done, userdata, err);
}

int host_units_stop_alone(HostUnits *units, const char *unit, bool restarts, HostUnitsDone done,
                          void *userdata, MrError *err) {
        return job_call_in(units, restarts ? "RestartUnit" : "StopUnit", unit,
                           "ignore-dependencies", restarts ? WAIT_UP : WAIT_DOWN, done, userdata,
                           err);
}

int host_units_is_bound(HostUnits *units, const char *unit, MrError *err) {
        static const char *const bonds[] = {"BoundBy", "RequisiteOf"};
        _cleanup_free_ char *path = NULL;
        bool is_bound = false;

        int r = sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path);
        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(bonds); i++) {
                _cleanup_message_ sd_bus_message *m = NULL;
                r = sd_bus_get_property(units->bus, SYSTEMD_NAME, path, SYSTEMD_UNIT, bonds[i],
                                        NULL, &m, "as");
                if (r >= 0)
                        r = sd_bus_message_enter_container(m, 'a', "s");
                is_bound |= r >= 0 && sd_bus_message_at_end(m, 0) == 0;
        }
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot ask systemd about %s", unit) : is_bound;
}

bool host_unit_is_stopping(sd_bus *bus, const char *unit) {
        _cleanup_free_ char *path = NULL, *state = NULL;

        return sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path) >= 0 &&
               sd_bus_get_property_string(bus, SYSTEMD_NAME, path, SYSTEMD_UNIT, "ActiveState",
                                          NULL, &state) >= 0 &&
               mr_streq(state, "deactivating");
}

static int service_usec(HostUnits *units, const char *unit, const char *property, uint64_t *ret,
                        MrError *err) {
        _cleanup_free_ char *path = NULL;

        int r = sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path);
        if (r >= 0)
                r = sd_bus_get_property_trivial(units->bus, SYSTEMD_NAME, path, SYSTEMD_SERVICE,
                                                property, NULL, 't', ret);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot ask systemd about %s", unit) : 0;
}

int host_units_stop_timeout(HostUnits *units, const char *unit, uint64_t *ret_sec, MrError *err) {
        uint64_t usec = 0;

        int r = service_usec(units, unit, "TimeoutStopUSec", &usec, err);
        *ret_sec = usec / 1000000;
        return r;
}

int host_units_started(HostUnits *units, const char *unit, uint64_t *ret_usec, MrError *err) {
        return service_usec(units, unit, "ExecMainStartTimestamp", ret_usec, err);
}

int host_units_start(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                     MrError *err) {
        return job_call(units, "StartUnit", unit, WAIT_NOT, done, userdata, err);
}

int host_units_bring_up(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                        MrError *err) {
        return job_call(units, "StartUnit", unit, WAIT_UP, done, userdata, err);
}

int host_units_restart(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                       MrError *err) {
        return job_call(units, "RestartUnit", unit, WAIT_NOT, done, userdata, err);
}

int host_units_refresh(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                       MrError *err) {
        return job_call(units, "ReloadOrRestartUnit", unit, WAIT_NOT, done, userdata, err);
}

int host_units_stop(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                    MrError *err) {
        return job_call(units, "StopUnit", unit, WAIT_DOWN, done, userdata, err);
}

int host_units_kill(HostUnits *units, const char *unit, const char *whom, HostUnitsDone done,
                    void *userdata, MrError *err) {
        UnitsCall *call = call_new(units, unit, done, userdata);
        _cleanup_message_ sd_bus_message *m = NULL;

        call->absent_is_done = true;
        int r = message_new(units, "KillUnit", &m);
        if (r >= 0)
                r = sd_bus_message_append(m, "ssi", unit, whom, SIGKILL);
        return call_send(call, r, m, err);
}

int host_units_enable(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                      MrError *err) {
        UnitsCall *call = call_new(units, unit, done, userdata);
        _cleanup_message_ sd_bus_message *m = NULL;

        call->is_enable = true;
        int r = message_new(units, "EnableUnitFiles", &m);
        if (r >= 0)
                r = sd_bus_message_append(m, "asbb", 1, unit, false, false);
        return call_send(call, r, m, err);
}

int host_units_disable(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                       MrError *err) {
        UnitsCall *call = call_new(units, unit, done, userdata);
        _cleanup_message_ sd_bus_message *m = NULL;

        call->absent_is_done = call->is_disable = true;
        int r = message_new(units, "DisableUnitFiles", &m);
        if (r >= 0)
                r = sd_bus_message_append(m, "asb", 1, unit, false);
        return call_send(call, r, m, err);
}

int host_units_forget(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                      MrError *err) {
        UnitsCall *call = call_new(units, unit, done, userdata);
        _cleanup_message_ sd_bus_message *m = NULL;

        call->absent_is_done = true;
        int r = message_new(units, "ResetFailedUnit", &m);
        if (r >= 0)
                r = sd_bus_message_append(m, "s", unit);
        return call_send(call, r, m, err);
}

int host_units_is_outdated(HostUnits *units, const char *unit, HostUnitsDone done, void *userdata,
                           MrError *err) {
        UnitsCall *call = call_new(units, unit, done, userdata);
        _cleanup_message_ sd_bus_message *m = NULL;
        _cleanup_free_ char *path = NULL;

        call->is_question = true;
        int r = sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path);
        if (r >= 0)
                r = sd_bus_message_new_method_call(units->bus, &m, SYSTEMD_NAME, path,
                                                   "org.freedesktop.DBus.Properties", "Get");
        if (r >= 0)
                r = sd_bus_message_append(m, "ss", SYSTEMD_UNIT, "NeedDaemonReload");
        return call_send(call, r, m, err);
}

int host_units_reload(HostUnits *units, HostUnitsDone done, void *userdata, MrError *err) {
        UnitsCall *call = call_new(units, NULL, done, userdata);
        _cleanup_message_ sd_bus_message *m = NULL;
        int r = message_new(units, "Reload", &m);

        units->has_unread_links = false;
        return call_send(call, r, m, err);
}

bool host_units_have_unread_links(const HostUnits *units) {
        return units->has_unread_links;
}

static int subscribed(sd_bus_message *m, void *userdata, sd_bus_error *ret_error) {
        (void) m;
        (void) userdata;
        (void) ret_error;
        return 0;
}

int host_units_new(sd_bus *bus, HostUnits **ret, MrError *err) {
        _cleanup_(host_units_freep) HostUnits *units = mr_new(HostUnits, 1);

        units->bus = bus;
        int r = sd_bus_match_signal_async(bus, &units->job_removed, SYSTEMD_NAME, SYSTEMD_PATH,
                                          SYSTEMD_MANAGER, "JobRemoved", job_removed, NULL, units);
        if (r >= 0)
                r = sd_bus_call_method_async(bus, &units->subscribe, SYSTEMD_NAME, SYSTEMD_PATH,
                                             SYSTEMD_MANAGER, "Subscribe", subscribed, units, NULL);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot listen to systemd");
        *ret = TAKE(units);
        return 0;
}

HostUnits *host_units_free(HostUnits *units) {
        if (!units)
                return NULL;
        while (units->calls) {
                UnitsCall *call = units->calls;

                units->calls = call->next;
                call_free(call);
        }
        sd_bus_slot_unref(units->job_removed);
        sd_bus_slot_unref(units->subscribe);
        free(units);
        return NULL;
}
