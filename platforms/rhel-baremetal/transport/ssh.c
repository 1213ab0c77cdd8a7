#include "ssh.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "internal/process.h"
#include "ssh-text.h"
#include "str.h"

/* -F skips /etc/ssh/ssh_config, which is where RHEL includes its crypto policy. */
#define CRYPTO_POLICY "/etc/crypto-policies/back-ends/openssh.config"
#define STDERR_MAX 8192U

struct Ssh {
        sd_event_source *child; /* NULL once it has ended */
        sd_event_source *errors;
        char *known_hosts; /* a temporary file */
        MrBuf said;        /* the end of its stderr */
};

/* Reads once. Returns false when there is nothing to read now. */
static bool errors_read(Ssh *ssh) {
        char chunk[4096];

        ssize_t n = read(sd_event_source_get_io_fd(ssh->errors), chunk, sizeof(chunk));
        if (n == 0)
                (void) sd_event_source_set_enabled(ssh->errors, SD_EVENT_OFF);
        if (n <= 0)
                return false;
        mr_buf_append(&ssh->said, chunk, (size_t) n);
        if (ssh->said.size > STDERR_MAX)
                mr_buf_drop(&ssh->said, ssh->said.size - STDERR_MAX);
        return true;
}

static int on_errors(sd_event_source *source _unused_, int fd _unused_, uint32_t events _unused_,
                     void *userdata) {
        (void) errors_read(userdata);
        return 0;
}

static int on_ended(sd_event_source *source, const siginfo_t *info _unused_, void *userdata) {
        Ssh *ssh = userdata;

        if (!ssh)
                return sd_event_source_set_floating(source, false);
        ssh->child = sd_event_source_unref(ssh->child);
        return 0;
}

/* Returns the end of a pipe for ssh to write to, or a negative errno. */
static int errors_open(Ssh *ssh, sd_event *event) {
        int ends[2];

        if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) < 0)
                return -errno;
        int r = sd_event_add_io(event, &ssh->errors, ends[0], EPOLLIN, on_errors, ssh);
        if (r < 0) {
                close(ends[0]);
                close(ends[1]);
                return r;
        }
        (void) sd_event_source_set_io_fd_own(ssh->errors, true);
        return ends[1];
}

static int child_start(Ssh *ssh, sd_event *event, char **arguments, int socket) {
        /* The daemon's environment may hold secrets. */
        char path[] = "PATH=/usr/bin:/bin", *environment[] = {path, NULL};
        pid_t pid = 0;

        int errors = errors_open(ssh, event);
        if (errors < 0)
                return errors;
        int r = mr_process_start((Process){arguments, environment, .input = socket,
                                           .output = socket, .errors = errors},
                                 &pid);
        close(errors);
        if (r < 0)
                return r;
        r = sd_event_add_child(event, &ssh->child, pid, WEXITED, on_ended, ssh);
        if (r < 0) {
                (void) kill(pid, SIGKILL);
                (void) mr_process_wait(pid);
        }
        return r;
}

/* KnownHostsCommand would need no file, but it calls setresuid(), which the sandbox forbids. The
 * daemon's /tmp is private. */
static int known_hosts_write(Ssh *ssh, const char *host_key, MrError *err) {
        char path[] = "/tmp/millrace-host-XXXXXX";

        int fd = mkostemp(path, O_CLOEXEC);
        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot create a file for ssh in /tmp");
        ssh->known_hosts = mr_strdup(path);
        int r = dprintf(fd, SSH_ALIAS " %s\n", host_key) < 0
                        ? mr_fail_errno(err, errno, NULL, "cannot write %s", path)
                        : 0;
        close(fd);
        return r;
}

static int ssh_run(Ssh *ssh, sd_event *event, char **arguments, int *ret_fd, MrError *err) {
        int pair[2];

        if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot create a socket for ssh");
        int r = child_start(ssh, event, arguments, pair[1]);
        close(pair[1]);
        if (r < 0) {
                close(pair[0]);
                return mr_fail(err, MR_TRANSIENT, NULL, "cannot run " SSH_PROGRAM ": %s%s",
                               strerror(-r), r == -ENOENT ? "; install the OpenSSH client" : "");
        }
        *ret_fd = pair[0];
        return 0;
}

int ssh_start(sd_event *event, const LinkTarget *target, const char *key, Ssh **ret, int *ret_fd,
              MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(ssh_freep) Ssh *ssh = mr_new(Ssh, 1);

        int r = ssh_target_check(target, err);
        if (r >= 0 && access(key, R_OK) < 0)
                r = mr_fail(err, MR_TRANSIENT, NULL,
                            "cannot read the ssh key %s: %s; 'millctl host add' and 'millctl "
                            "host invite' create it",
                            key, strerror(errno));
        if (r >= 0)
                r = known_hosts_write(ssh, target->host_key, err);
        if (r < 0)
                return r;
        const SshFiles files = {
                .key = key,
                .config = access(CRYPTO_POLICY, R_OK) == 0 ? CRYPTO_POLICY : "/dev/null",
                .known_hosts = ssh->known_hosts,
        };
        r = ssh_run(ssh, event, ssh_arguments(arena, target, &files), ret_fd, err);
        if (r >= 0)
                *ret = TAKE(ssh);
        return r;
}

Ssh *ssh_free(Ssh *ssh) {
        if (!ssh)
                return NULL;
        if (ssh->child) {
                (void) sd_event_source_send_child_signal(ssh->child, SIGKILL, NULL, 0);
                (void) sd_event_source_set_userdata(ssh->child, NULL);
                (void) sd_event_source_set_floating(ssh->child, true);
                sd_event_source_unref(ssh->child);
        }
        sd_event_source_disable_unref(ssh->errors);
        if (ssh->known_hosts)
                (void) unlink(ssh->known_hosts);
        free(ssh->known_hosts);
        mr_buf_done(&ssh->said);
        free(ssh);
        return NULL;
}

int ssh_fail(Ssh *ssh, bool has_answered, const LinkTarget *target, MrError *err) {
        /* ssh writes its reason before it closes the socket. A pipe holds 16 chunks. */
        for (int i = 0; i < 16 && errors_read(ssh); i++)
                continue;
        return ssh_explain(mr_buf_text(&ssh->said), has_answered, target, err);
}
