#include "internal/process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#define CAPTURED_MAX (8U << 20)

static void redirect(posix_spawn_file_actions_t *actions, int stream, int to) {
        if (stream == PROCESS_DISCARD)
                (void) posix_spawn_file_actions_addopen(actions, to, "/dev/null", O_RDWR, 0);
        else if (stream > 0)
                (void) posix_spawn_file_actions_adddup2(actions, stream, to);
}

int mr_process_start(Process process, pid_t *ret) {
        posix_spawn_file_actions_t actions;
        posix_spawnattr_t attributes;
        sigset_t none, all;

        (void) posix_spawn_file_actions_init(&actions);
        if (process.directory)
                (void) posix_spawn_file_actions_addchdir_np(&actions, process.directory);
        redirect(&actions, process.input, STDIN_FILENO);
        redirect(&actions, process.output, STDOUT_FILENO);
        redirect(&actions, process.errors, STDERR_FILENO);
        (void) sigemptyset(&none);
        (void) sigfillset(&all);
        (void) posix_spawnattr_init(&attributes);
        (void) posix_spawnattr_setsigmask(&attributes, &none);
        (void) posix_spawnattr_setsigdefault(&attributes, &all);
        (void) posix_spawnattr_setflags(
                &attributes,
                POSIX_SPAWN_SETSIGMASK |
                        (process.has_own_group ? POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF
                                               : 0));
        const int r = posix_spawnp(ret, process.arguments[0], &actions, &attributes,
                                   process.arguments, process.environment ?: environ);
        (void) posix_spawn_file_actions_destroy(&actions);
        (void) posix_spawnattr_destroy(&attributes);
        return -r;
}

int mr_process_wait(pid_t pid) {
        int status;

        while (waitpid(pid, &status, 0) < 0)
                if (errno != EINTR)
                        return -errno;
        return WIFEXITED(status) ? WEXITSTATUS(status) : -ECANCELED;
}

int mr_process_run(Process process, MrBuf *out) {
        char chunk[4096];
        int ends[2];
        pid_t pid;

        if (pipe2(ends, O_CLOEXEC) < 0)
                return -errno;
        process.output = process.output == PROCESS_CAPTURE ? ends[1] : process.output;
        process.errors = process.errors == PROCESS_CAPTURE ? ends[1] : process.errors;
        const int r = mr_process_start(process, &pid);
        (void) close(ends[1]);
        for (ssize_t n;
             r >= 0 && (n = TEMP_FAILURE_RETRY(read(ends[0], chunk, sizeof(chunk)))) > 0;)
                if (out && out->size < CAPTURED_MAX)
                        mr_buf_append(out, chunk, (size_t) n);
        (void) close(ends[0]);
        return r < 0 ? r : mr_process_wait(pid);
}
