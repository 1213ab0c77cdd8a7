/* millrace-peers loads the nftables rules described in common/peers.h. With --stay it keeps running
 * and restores them when another program removes or changes them. */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <systemd/sd-daemon.h>
#include <systemd/sd-event.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "host/common/peers.h"
#include "internal/process.h"
#include "sdk/alloc.h"

#define RULES "/run/millrace-peers/rules"
/* Identifies our last nft process, whose changes are ignored. */
#define LOADER "/run/millrace-peers/loader"
/* Backoff, in case another program keeps changing the rules. */
#define PAUSE_MIN_MSEC 100
#define PAUSE_MAX_MSEC 5000
#define QUIET_USEC (60 * UINT64_C(1000000))

_Noreturn static void load_child(void) {
        _cleanup_error_ MrError err = {};
        _cleanup_free_ char *pid = mr_strf("%d", (int) getpid());

        if (write_file_atomic(LOADER, pid, strlen(pid), 0600, &err) < 0)
                (void) fprintf(stderr, "%s\n", err.message);
        (void) execl(PEERS_FILTER, PEERS_FILTER, "-f", RULES, (char *) NULL);
        (void) fprintf(stderr, "cannot run " PEERS_FILTER ": %s; install the package nftables\n",
                       strerror(errno));
        _exit(EXIT_FAILURE);
}

static int load(MrError *err) {
        pid_t child = fork();

        if (child < 0)
                return mr_fail_errno(err, errno, NULL, "cannot start " PEERS_FILTER);
        if (child == 0)
                load_child();
        return mr_process_wait(child) == 0 ? 0
                                           : mr_fail(err, MR_TRANSIENT, NULL,
                                                     "the packet filter refused the rules of " RULES
                                                     "; the lines above say why");
}

/* Returns how many ports are closed. */
static int load_rules(MrError *err) {
        _cleanup_buf_ MrBuf rules = {};

        int n_ports = peers_rules("", &rules, err);
        /* nft need not be installed if no port is restricted. */
        if (n_ports < 0 || (n_ports == 0 && access(PEERS_FILTER, X_OK) < 0))
                return n_ports;
        int r = write_file_atomic(RULES, mr_buf_text(&rules), rules.size, 0600, err);
        if (r >= 0)
                r = load(err);
        if (r < 0)
                return r;
        /* The unit keeps running while this file exists. */
        if (n_ports == 0)
                (void) unlink(RULES);
        return n_ports;
}

/* millrace-hostd reports a failure, because the ports may then be open. */
static int enforce(MrError *err) {
        int r = load_rules(err);

        if (r < 0)
                (void) !write_file_atomic(PEERS_FAILED, "", 0, 0644, NULL);
        else
                (void) unlink(PEERS_FAILED);
        return r;
}

static uint32_t loader(void) {
        _cleanup_buf_ MrBuf text = {};

        return read_file_capped(LOADER, 64, &text, NULL) < 0
                       ? 0
                       : (uint32_t) strtoul(mr_buf_text(&text), NULL, 10);
}

/* Drains the notifications. An overflow counts as a change of our table. */
static bool is_touched(int news) {
        char data[65536];
        bool touched = false;
        ssize_t n;

        while ((n = recv(news, data, sizeof(data), 0)) > 0 || errno == EINTR || errno == ENOBUFS)
                touched = n < 0 ? touched || errno == ENOBUFS
                                : peers_are_touched(data, (size_t) n, loader()) || touched;
        return touched;
}

static void say(const MrError *err) {
        _cleanup_free_ char *text = mr_error_text(err);

        (void) fprintf(stderr, "<3>%s\n", text);
}

typedef struct Guard {
        int news;
        sd_event_source *timer;
        uint64_t quiet_usec; /* the backoff resets at this time */
        int pause_msec;
        bool is_touched, is_first;
} Guard;

static void look_later(const Guard *guard, int msec) {
        (void) sd_event_source_set_time_relative(guard->timer, (uint64_t) msec * 1000);
        (void) sd_event_source_set_enabled(guard->timer, SD_EVENT_ONESHOT);
}

/* Schedules the repair with exponential backoff. */
static void answer_later(Guard *guard) {
        int longer = guard->pause_msec * 2;

        guard->is_touched = true;
        guard->is_first = now_usec() >= guard->quiet_usec;
        guard->pause_msec = guard->is_first           ? PAUSE_MIN_MSEC
                            : longer < PAUSE_MAX_MSEC ? longer
                                                      : PAUSE_MAX_MSEC;
        guard->quiet_usec = now_usec() + QUIET_USEC;
        look_later(guard, guard->pause_msec);
}

/* Restores changed rules. Exits when no port is restricted any more: a run that loads an empty rule
 * set then removes RULES. */
static int look(sd_event_source *timer, uint64_t usec _unused_, void *userdata) {
        _cleanup_error_ MrError err = {};
        Guard *guard = userdata;
        int n_ports = access(RULES, F_OK) == 0;

        if (guard->is_touched) {
                guard->is_touched = false;
                (void) is_touched(guard->news);
                n_ports = enforce(&err);
                if (guard->is_first && n_ports < 0)
                        say(&err);
                else if (guard->is_first && n_ports > 0)
                        (void) fprintf(stderr, "<5>Another program removed or changed the rules "
                                               "that close ports of nodes; they are in force "
                                               "again.\n");
                if (n_ports < 0)
                        answer_later(guard);
        }
        return n_ports == 0 ? sd_event_exit(sd_event_source_get_event(timer), 0) : 0;
}

static int heard(sd_event_source *source _unused_, int fd, uint32_t events _unused_,
                 void *userdata) {
        Guard *guard = userdata;
        bool touched = is_touched(fd);

        if (guard->is_touched)
                return 0;
        if (touched)
                answer_later(guard);
        else
                look_later(guard, PAUSE_MIN_MSEC);
        return 0;
}

static int stay(int news) {
        Guard guard = {.news = news};
        sd_event *event = NULL;

        int r = sd_event_default(&event);
        if (r >= 0)
                r = sd_event_add_time(event, &guard.timer, CLOCK_MONOTONIC, UINT64_MAX, 1000, look,
                                      &guard);
        if (r >= 0)
                r = sd_event_add_io(event, NULL, news, EPOLLIN, heard, &guard);
        if (r >= 0)
                r = sd_event_loop(event);
        sd_event_source_unref(guard.timer);
        sd_event_unref(event);
        return r;
}

int main(int argc, char **argv) {
        _cleanup_error_ MrError err = {};
        bool stays = argc == 2 && strcmp(argv[1], "--stay") == 0;
        /* Subscribe before loading, so that no change is missed. */
        int news = stays ? peers_listen() : -1;

        int r = enforce(&err);
        if (r > 0 && stays && news < 0)
                r = mr_fail_errno(&err, -news, NULL, "cannot listen to the packet filter");
        if (r < 0) {
                say(&err);
                return EXIT_FAILURE;
        }
        (void) sd_notify(false, "READY=1");
        return stays && r > 0 && stay(news) < 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}
