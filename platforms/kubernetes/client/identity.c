#include "identity.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "alloc.h"
#include "internal/process.h"
#include "pace.h"
#include "str.h"
#include "timer.h"

/* Large enough for a certificate chain with its key. */
#define OUTPUT_MAX (256U * 1024)
#define TIMEOUT_USEC (60 * SEC)
/* A credential is renewed this long before it expires. */
#define MARGIN_SEC 60
/* The minimum interval between runs of the plugin. */
#define INTERVAL_USEC (5 * SEC)
#define BACKOFF_MAX_SEC 10
#define HINT_SHOWN 300

struct Identity {
        sd_event *event;
        const KubeExec *exec;
        IdentityKnown known;
        void *userdata;
        Credential credential;
        unsigned number;
        bool is_valid;
        uint64_t until_sec;       /* since the epoch; 0: no expiry */
        uint64_t not_before_usec; /* earliest next run, monotonic */
        uint64_t timeout_usec;
        unsigned failures;
        /* Set while the plugin runs. */
        sd_event_source *child, *io, *timer;
        pid_t pid;
        MrBuf output;
        const char *trouble; /* why we killed it, or NULL */
};

static uint64_t moment(const Identity *identity) {
        return pace_now(identity->event, CLOCK_MONOTONIC);
}

static uint64_t now_sec(const Identity *identity) {
        return pace_now(identity->event, CLOCK_REALTIME) / SEC;
}

/* --- results */

static void stop(Identity *identity) {
        identity->io = sd_event_source_disable_unref(identity->io);
        identity->child = sd_event_source_disable_unref(identity->child);
        identity->pid = 0;
        identity->trouble = NULL;
        (void) sd_event_source_set_enabled(identity->timer, SD_EVENT_OFF);
        mr_buf_wipe(&identity->output);
}

static void report_failure(Identity *identity, const char *what, const char *advice) {
        _cleanup_error_ MrError err = {};

        identity->not_before_usec =
                moment(identity) + pace_backoff(identity->failures++, BACKOFF_MAX_SEC);
        int r = mr_fail(&err, MR_TRANSIENT, NULL, "%s: %s; %s", identity->exec->where, what,
                        advice);
        identity->known(identity->userdata, r, &err);
}

/* Short-lived credentials get a smaller margin, so that the plugin does not run constantly. */
static void take(Identity *identity, Credential *take_credential) {
        uint64_t now = now_sec(identity);
        int64_t left = take_credential->expires_sec - (int64_t) now;
        int64_t margin = left < 10 * MARGIN_SEC ? left / 10 : MARGIN_SEC;

        credential_done(&identity->credential);
        identity->credential = *take_credential;
        *take_credential = (Credential){};
        identity->number++;
        identity->is_valid = true;
        identity->failures = 0;
        identity->not_before_usec = moment(identity) + INTERVAL_USEC;
        identity->until_sec = 0;
        if (identity->credential.expires_sec)
                identity->until_sec =
                        now + (left - margin > 5 ? (uint64_t) (left - margin) : UINT64_C(5));
        identity->known(identity->userdata, 0, NULL);
}

static void read_output(Identity *identity) {
        _cleanup_(mr_buf_wipe) MrBuf output = identity->output;
        _cleanup_error_ MrError err = {};
        Credential credential = {};

        identity->output = (MrBuf){};
        stop(identity);
        int r = credential_read(mr_buf_text(&output), output.size, identity->exec->api_version,
                                &credential, &err);
        if (r >= 0) {
                take(identity, &credential);
                return;
        }
        _cleanup_free_ char *text = mr_error_text(&err),
                            *what = mr_strf("the output of %s is not a credential: %s",
                                            identity->exec->command, text);
        report_failure(identity, what,
                       "run it by hand, as the daemon's user, to see what it prints");
}

/* Reads what the pipe holds. Returns true if more may come. */
static bool drain(Identity *identity, int fd) {
        char block[4096];
        ssize_t n;

        while ((n = read(fd, block, sizeof(block))) > 0 && identity->output.size <= OUTPUT_MAX)
                mr_buf_append(&identity->output, block, (size_t) n);
        explicit_bzero(block, sizeof(block));
        return n < 0 && (errno == EAGAIN || errno == EINTR);
}

static void end_it(Identity *identity, const char *trouble) {
        identity->trouble = trouble;
        if (identity->pid > 0)
                (void) kill(-identity->pid, SIGKILL);
}

static int on_output(sd_event_source *source, int fd, uint32_t events, void *userdata) {
        Identity *identity = userdata;

        (void) events;
        if (!drain(identity, fd))
                (void) sd_event_source_set_enabled(source, SD_EVENT_OFF);
        if (identity->output.size > OUTPUT_MAX)
                end_it(identity, "prints too much for a credential");
        return 0;
}

static char *verdict_of(const Identity *identity, const siginfo_t *info) {
        const char *command = identity->exec->command;

        if (identity->trouble)
                return mr_strf("%s %s and was ended", command, identity->trouble);
        if (info->si_code != CLD_EXITED)
                return mr_strf("%s was ended by signal %d", command, info->si_status);
        return info->si_status == 0 ? NULL
                                    : mr_strf("%s ended with status %d", command, info->si_status);
}

static int on_ended(sd_event_source *source, const siginfo_t *info, void *userdata) {
        Identity *identity = userdata;
        _cleanup_free_ char *what = verdict_of(identity, info);

        (void) source;
        (void) drain(identity, sd_event_source_get_io_fd(identity->io));
        if (!what && identity->output.size <= OUTPUT_MAX) {
                read_output(identity);
                return 0;
        }
        stop(identity);
        report_failure(identity, what ? what : "it prints too much for a credential",
                       "run it by hand, as the daemon's user, to see why");
        return 0;
}

/* --- running the plugin */

static void pipe_close(int (*fds)[2]) {
        for (size_t i = 0; i < 2; i++)
                if ((*fds)[i] >= 0)
                        (void) close((*fds)[i]);
}

static char **environment_of(const KubeExec *exec) {
        size_t n = 0, own = 0;

        while (environ[n])
                n++;
        while (exec->environment[own])
                own++;
        char **all = mr_new(char *, n + own + 1);
        size_t used = 0;
        for (size_t i = 0; i < n; i++) {
                size_t name = strcspn(environ[i], "=") + 1;
                bool is_set = false;
                for (size_t k = 0; k < own; k++)
                        is_set = is_set || strncmp(environ[i], exec->environment[k], name) == 0;
                if (!is_set)
                        all[used++] = environ[i];
        }
        memcpy(all + used, exec->environment, own * sizeof(char *));
        return all;
}

/* The plugin gets its own process group, so its children can be killed with it. Its stderr is
 * discarded because it may contain secrets. */
static int spawn(const KubeExec *exec, int output, pid_t *ret) {
        _cleanup_free_ char **environment = environment_of(exec);

        return mr_process_start((Process){exec->arguments, environment, .input = PROCESS_DISCARD,
                                          .output = output, .errors = PROCESS_DISCARD,
                                          .has_own_group = true},
                                ret);
}

static int follow(Identity *identity, int *take_fd) {
        int r = sd_event_add_io(identity->event, &identity->io, *take_fd, EPOLLIN, on_output,
                                identity);
        if (r < 0)
                return r;
        (void) sd_event_source_set_io_fd_own(identity->io, true);
        *take_fd = -1;
        r = sd_event_add_child(identity->event, &identity->child, identity->pid, WEXITED, on_ended,
                               identity);
        if (r < 0)
                return r;
        (void) sd_event_source_set_child_process_own(identity->child, true);
        (void) sd_event_source_set_time_relative(identity->timer, identity->timeout_usec);
        return sd_event_source_set_enabled(identity->timer, SD_EVENT_ONESHOT);
}

static int run(Identity *identity) {
        _cleanup_(pipe_close) int fds[2] = {-1, -1};

        if (pipe2(fds, O_CLOEXEC | O_NONBLOCK) < 0)
                return -errno;
        /* The plugin may not expect a non-blocking stdout. */
        if (fcntl(fds[1], F_SETFL, 0) < 0)
                return -errno;
        int r = spawn(identity->exec, fds[1], &identity->pid);
        if (r < 0)
                return r;
        r = follow(identity, &fds[0]);
        if (r >= 0)
                return 0;
        (void) kill(-identity->pid, SIGKILL);
        if (!identity->child)
                (void) mr_process_wait(identity->pid);
        return r;
}

static void begin(Identity *identity) {
        const KubeExec *exec = identity->exec;
        _cleanup_buf_ MrBuf hint = {};

        int r = run(identity);
        if (r >= 0)
                return;
        stop(identity);
        _cleanup_free_ char *what = mr_strf("%s cannot be run: %s", exec->command, strerror(-r));
        if (!mr_is_empty(exec->hint)) {
                _cleanup_free_ char *shown = mr_strndup(exec->hint, HINT_SHOWN);
                mr_buf_puts(&hint, "its hint: ");
                mr_text_quote(shown, &hint);
        } else
                mr_buf_puts(&hint, "install it, or name its path");
        report_failure(identity, what, mr_buf_text(&hint));
}

static int on_timer(sd_event_source *source, uint64_t usec, void *userdata) {
        Identity *identity = userdata;

        (void) source;
        (void) usec;
        if (identity->pid > 0)
                end_it(identity, "does not end");
        else
                begin(identity);
        return 0;
}

/* --- queries */

static bool is_good(const Identity *identity) {
        return identity->is_valid &&
               (identity->until_sec == 0 || now_sec(identity) < identity->until_sec);
}

/* Starts the plugin from a timer, so the callback never runs inside this call. */
const Credential *identity_get(Identity *identity) {
        if (is_good(identity))
                return &identity->credential;
        if (identity->pid > 0)
                return NULL;
        int enabled = SD_EVENT_OFF;
        (void) sd_event_source_get_enabled(identity->timer, &enabled);
        if (enabled == SD_EVENT_OFF) {
                uint64_t now = moment(identity);
                timer_at(identity->timer,
                         identity->not_before_usec > now ? identity->not_before_usec : now);
        }
        return NULL;
}

const Credential *identity_last(const Identity *identity) {
        return identity->number > 0 ? &identity->credential : NULL;
}

unsigned identity_number(const Identity *identity) {
        return identity->number;
}

void identity_refused(Identity *identity, unsigned number) {
        if (number == identity->number)
                identity->is_valid = false;
}

/* --- lifecycle */

int identity_new(sd_event *event, const KubeExec *exec, IdentityKnown known, void *userdata,
                 Identity **ret, MrError *err) {
        Identity *identity = mr_new(Identity, 1);

        *identity = (Identity){.event = sd_event_ref(event),
                               .exec = exec,
                               .known = known,
                               .userdata = userdata,
                               .timeout_usec = TIMEOUT_USEC};
        int r = timer_add_off(event, &identity->timer, 1000, on_timer, identity);
        if (r < 0) {
                identity_free(identity);
                return mr_fail_errno(err, -r, NULL, "cannot set up the event loop");
        }
        *ret = identity;
        return 0;
}

Identity *identity_free(Identity *identity) {
        if (!identity)
                return NULL;
        if (identity->pid > 0)
                (void) kill(-identity->pid, SIGKILL);
        stop(identity);
        sd_event_source_disable_unref(identity->timer);
        sd_event_unref(identity->event);
        credential_done(&identity->credential);
        free(identity);
        return NULL;
}
