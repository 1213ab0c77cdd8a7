#include "io/filter.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "internal/process.h"
#include "sdk/alloc.h"
#include "sdk/fd.h"
#include "sdk/str.h"

#define SIZE_MAX_KIB 1024U

typedef struct Pipes {
        int in[2], out[2], errors[2];
} Pipes;

static void pipes_done(Pipes *pipes) {
        for (int i = 0; i < 2; i++) {
                fd_close(&pipes->in[i]);
                fd_close(&pipes->out[i]);
                fd_close(&pipes->errors[i]);
        }
}

static int pipes_open(Pipes *pipes) {
        *pipes = (Pipes){{-1, -1}, {-1, -1}, {-1, -1}};
        if (pipe2(pipes->in, O_CLOEXEC) < 0 || pipe2(pipes->out, O_CLOEXEC) < 0 ||
            pipe2(pipes->errors, O_CLOEXEC) < 0)
                return -errno;
        return 0;
}

static void read_all(int fd, MrBuf *out) {
        char chunk[4096];

        for (ssize_t n; (n = read(fd, chunk, sizeof(chunk))) > 0 || (n < 0 && errno == EINTR);)
                if (n > 0 && out->size < SIZE_MAX_KIB * 1024)
                        mr_buf_append(out, chunk, (size_t) n);
        explicit_bzero(chunk, sizeof(chunk));
}

/* The input fits in the pipe buffer, so writing all of it before reading cannot deadlock. */
static int talk(Pipes *pipes, const void *input, size_t size, MrBuf *out, MrBuf *errors) {
        int r = fd_write_all(pipes->in[1], input, size);
        if (r < 0)
                return r;
        fd_close(&pipes->in[1]);
        read_all(pipes->out[0], out);
        read_all(pipes->errors[0], errors);
        return 0;
}

int filter_run(char *const argv[], const void *input, size_t size, MrBuf *out, MrError *err) {
        _cleanup_(pipes_done) Pipes pipes;
        _cleanup_buf_ MrBuf errors = {};
        pid_t pid;

        int r = pipes_open(&pipes);
        if (r >= 0 && size > 4096 &&
            (size > SIZE_MAX_KIB * 1024 || fcntl(pipes.in[1], F_SETPIPE_SZ, (int) size) < 0))
                r = -EFBIG;
        if (r >= 0)
                r = mr_process_start((Process){argv, .input = pipes.in[0], .output = pipes.out[1],
                                               .errors = pipes.errors[1]},
                                     &pid);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot run %s", argv[0]);
        fd_close(&pipes.in[0]);
        fd_close(&pipes.out[1]);
        fd_close(&pipes.errors[1]);
        r = talk(&pipes, input, size, out, &errors);
        const int code = mr_process_wait(pid);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "%s does not listen", argv[0]);
        if (code != 0)
                return mr_fail(err, MR_DENIED, NULL, "%s failed: %s", argv[0],
                               errors.size > 0 ? mr_buf_text(&errors) : "it printed nothing");
        return 0;
}
