/* The connection of a link, and the signals that arrive on it. */

#include <string.h>
#include <unistd.h>

#include "link-private.h"
#include "str.h"

#define SEE_STATUS "; see 'systemctl status millrace-hostd'"

void link_disconnect(Link *link) {
        link->ping_slot = sd_bus_slot_unref(link->ping_slot);
        link->bus = sd_bus_close_unref(link->bus);
        link->ssh = ssh_free(link->ssh);
        link->has_answered = link->is_up = link->is_held = false;
        free(TAKE(link->inhibited));
}

/* Pending calls fail, and the next call reconnects. */
static int on_disconnected(sd_bus_message *message _unused_, void *userdata,
                           sd_bus_error *error _unused_) {
        _cleanup_(link_unrefp) Link *link = link_ref(userdata);
        _cleanup_error_ MrError err = {};
        bool is_change = link->is_up || !link->target;

        int r = link->ssh ? ssh_fail(link->ssh, link->has_answered, link->target, &err)
                          : mr_fail(&err, MR_TRANSIENT, NULL,
                                    "the connection to the system bus is gone" SEE_STATUS);
        link_disconnect(link);
        link_fail_all(link, r, &err);
        if (is_change)
                link_tell_changed(link);
        return 0;
}

static int on_changed(sd_bus_message *message _unused_, void *userdata,
                      sd_bus_error *error _unused_) {
        link_tell_changed(userdata);
        return 0;
}

static int on_job_done(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        Link *link = userdata;
        const char *job, *text;
        _cleanup_error_ MrError err = {};
        size_t n_done = 0;

        if (sd_bus_message_read(message, "os", &job, &text) < 0 || !mr_streq(job, link->job))
                return 0;
        int r = reply_read_outcome(text, &n_done, &err);
        link_finish_apply(link, r, &err, reply_results(&err, n_done));
        return 0;
}

static int subscribe(Link *link) {
        return sd_bus_call_method_async(link->bus, NULL, HOSTD_NAME, HOSTD_PATH, HOSTD_NAME,
                                        "Subscribe", NULL, NULL, NULL);
}

/* A stopped hostd loses its jobs. A new one needs our subscription and our hold. */
static int on_owner_changed(sd_bus_message *message, void *userdata, sd_bus_error *error _unused_) {
        _cleanup_(link_unrefp) Link *link = link_ref(userdata);
        _cleanup_error_ MrError err = {};
        const char *name, *before, *after;

        if (sd_bus_message_read(message, "sss", &name, &before, &after) < 0)
                return 0;
        free(TAKE(link->inhibited));
        link->is_held = false;
        if (*after)
                (void) subscribe(link);
        if (*before)
                link_fail_all(
                        link,
                        mr_fail(&err, MR_TRANSIENT, NULL, "millrace-hostd has stopped" SEE_STATUS),
                        &err);
        link_tell_changed(link);
        return 0;
}

static int add_matches(Link *link) {
        int r = sd_bus_match_signal_async(link->bus, NULL, HOSTD_NAME, HOSTD_PATH, HOSTD_NAME,
                                          "JobDone", on_job_done, NULL, link);
        if (r >= 0)
                r = sd_bus_match_signal_async(link->bus, NULL, HOSTD_NAME, HOSTD_PATH, HOSTD_NAME,
                                              "Changed", on_changed, NULL, link);
        if (r >= 0)
                r = sd_bus_match_signal_async(link->bus, NULL, HOSTD_NAME, HOSTD_PATH, HOSTD_NAME,
                                              "Contested", link_on_contested, NULL, link);
        if (r >= 0)
                r = sd_bus_match_signal_async(link->bus, NULL, "org.freedesktop.DBus.Local", NULL,
                                              "org.freedesktop.DBus.Local", "Disconnected",
                                              on_disconnected, NULL, link);
        if (r >= 0)
                r = sd_bus_add_match_async(
                        link->bus, NULL,
                        "type='signal',sender='org.freedesktop.DBus',"
                        "interface='org.freedesktop.DBus',member='NameOwnerChanged',"
                        "arg0='" HOSTD_NAME "'",
                        on_owner_changed, NULL, link);
        return r < 0 ? r : subscribe(link);
}

/* `take_fd` is the socket of ssh, or negative for a local bus. */
static int open_bus(Link *link, int take_fd) {
        if (take_fd < 0 && !link->bus_address)
                return sd_bus_open_system(&link->bus);
        int r = sd_bus_new(&link->bus);
        if (r >= 0)
                r = take_fd < 0 ? sd_bus_set_address(link->bus, link->bus_address)
                                : sd_bus_set_fd(link->bus, take_fd, take_fd);
        if (r < 0 && take_fd >= 0)
                close(take_fd);
        if (r >= 0)
                r = sd_bus_set_bus_client(link->bus, 1);
        return r < 0 ? r : sd_bus_start(link->bus);
}

static int open_ssh(Link *link, int *ret_fd, MrError *err) {
        _cleanup_free_ char *key = mr_strf("%s/key", link->brain_directory);

        return ssh_start(link->event, link->target, key, &link->ssh, ret_fd, err);
}

int link_connect(Link *link, MrError *err) {
        int fd = -1;

        /* A bus that is closing stays until on_disconnected() has failed its calls. */
        if (link->bus)
                return 0;
        int r = link->target ? open_ssh(link, &fd, err) : 0;
        if (r < 0)
                return r;
        r = open_bus(link, fd);
        if (r >= 0)
                r = sd_bus_attach_event(link->bus, link->event, 0);
        if (r >= 0)
                r = add_matches(link);
        if (r >= 0)
                return 0;
        r = link->ssh ? ssh_fail(link->ssh, false, link->target, err)
                      : mr_fail(err, MR_TRANSIENT, NULL,
                                "cannot reach the system bus (%s); check 'systemctl status dbus'",
                                strerror(-r));
        link_disconnect(link);
        return r;
}

int link_need(Link *link, MrError *err) {
        if (link->target && !link->is_up)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "host %s is not connected; see 'millctl get hosts'",
                               link->target->name);
        return link_connect(link, err);
}
