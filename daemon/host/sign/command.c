#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "host/common/files.h"
#include "sign.h"

#define UNCONFIGURED 4 /* the exit status of a helper that lacks something */

/* The standard input of this program is hostd's socket, which the command must not get. */
static _Noreturn void child_run(const MrStrings *command, const MrTree *variables, int out) {
        char **arguments = mr_new(char *, command->n + 1);
        int null = open("/dev/null", O_RDONLY | O_CLOEXEC);

        if (null < 0 || dup2(null, STDIN_FILENO) < 0 || dup2(out, STDOUT_FILENO) < 0)
                _exit(UNCONFIGURED);
        (void) setpgid(0, 0);
        (void) signal(SIGPIPE, SIG_DFL);
        for (size_t i = 0; i < mr_tree_size(variables); i++)
                (void) setenv(mr_tree_key(variables, i), mr_tree_string(mr_tree_at(variables, i)),
                              true);
        memcpy(arguments, command->items, command->n * sizeof(char *));
        (void) execv(arguments[0], arguments);
        (void) dprintf(STDOUT_FILENO, "cannot run it: %s", strerror(errno));
        _exit(UNCONFIGURED);
}

/* Reads what has arrived. Closes the pipe at its end. */
static void output_read(int *fd, MrBuf *output) {
        char chunk[4096];
        ssize_t n = 1;

        while (*fd >= 0 && output->size <= SIGN_OUTPUT_MAX &&
               (n = read(*fd, chunk, sizeof(chunk))) > 0)
                mr_buf_append(output, chunk, (size_t) n);
        if (n == 0)
                fd_close(fd);
}

/* The end of the pipe says nothing: a command may close it, or leave a process that has it. */
static bool child_await(pid_t child, int *fd, uint64_t deadline, MrBuf *output) {
        siginfo_t ended = {};

        while (ended.si_pid == 0 && output->size <= SIGN_OUTPUT_MAX && now_usec() < deadline) {
                (void) poll(&(struct pollfd){.fd = *fd, .events = POLLIN}, 1, *fd < 0 ? 5 : 100);
                (void) waitid(P_PID, (id_t) child, &ended, WEXITED | WNOHANG | WNOWAIT);
                output_read(fd, output);
        }
        return ended.si_pid != 0;
}

int sign_command_run(const HostIssuer *issuer, const MrTree *variables, MrBuf *output,
                     MrError *err) {
        const char *program = issuer->command.items[0];
        int ends[2], status = 0;

        if (pipe2(ends, O_CLOEXEC) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot run %s", program);
        _cleanup_fd_ int from = ends[0];
        pid_t child = fcntl(from, F_SETFL, O_NONBLOCK) < 0 ? -1 : fork();
        if (child == 0)
                child_run(&issuer->command, variables, ends[1]);
        fd_close(&ends[1]);
        if (child < 0)
                return mr_fail_errno(err, errno, NULL, "cannot run %s", program);
        (void) setpgid(child, child);
        bool has_ended = child_await(child, &from,
                                     now_usec() + (uint64_t) issuer->timeout_sec * 1000000, output);
        (void) kill(-child, SIGKILL);
        (void) waitpid(child, &status, 0);
        if (output->size > SIGN_OUTPUT_MAX)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s printed more than 64 KiB; send its log to the standard error",
                               program);
        if (!has_ended)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s did not end within %" PRId64
                               " s; check the CA, or raise timeout_sec in " HOST_CONFIG_PATH,
                               program, issuer->timeout_sec);
        if (!WIFEXITED(status))
                return mr_fail(err, MR_TRANSIENT, NULL, "%s was killed by signal %d" SIGN_SEE_LOG,
                               program, WTERMSIG(status));
        return WEXITSTATUS(status);
}
