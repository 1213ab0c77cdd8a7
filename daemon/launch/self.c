/* The launcher's container modes: copying itself, and the probes. */

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include "content.h"
#include "launch.h"

#define SELF "/proc/self/exe"
#define PORTS_NOTE "ready-ports"
#define METADATA_LINK "metadata-directory"

static int send_all(int to, int from) {
        for (;;) {
                ssize_t n = sendfile(to, from, NULL, 1U << 20);

                if (n < 0 && errno != EINTR)
                        return -1;
                if (n == 0)
                        return 0;
        }
}

/* Copies to a temporary name, then renames. */
static int copy_to(const char *source, const char *staged, const char *path) {
        _cleanup_(fd_close) int from = open(source, O_RDONLY | O_CLOEXEC);
        (void) unlink(staged);
        _cleanup_(fd_close) int to =
                open(staged, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0755);

        if (from < 0 || to < 0 || fchmod(to, 0755) < 0 || send_all(to, from) < 0)
                return -1;
        return rename(staged, path);
}

int file_copy(const char *from, const char *path, Failure *failure) {
        _cleanup_(text_free) char *staged = text_format("%s.new", path);

        if (copy_to(from, staged, path) == 0)
                return 0;
        int saved = errno;
        (void) unlink(staged);
        return failure_set(failure, LAUNCH_NO_STORAGE,
                           "cannot write %s: %s; it must be in a volume that can be written", path,
                           strerror(saved));
}

int self_copy(const char *path, Failure *failure) {
        return file_copy(SELF, path, failure);
}

void self_note_process(const char *run_directory) {
        _cleanup_(text_free) char *path = text_format("%s/pid", run_directory);
        FILE *file = fopen(path, "we");

        if (!file)
                return;
        fprintf(file, "%d\n", (int) getpid());
        (void) fclose(file);
}

pid_t self_main_process(const char *run_directory) {
        _cleanup_(text_free) char *path = text_format("%s/pid", run_directory), *text = NULL;
        size_t size;
        long pid = file_read(path, &text, &size) ? strtol(text, NULL, 10) : 0;

        return pid > 0 ? (pid_t) pid : 1;
}

/* A link remembers where the log was, because the description may be meant for the next pod. */
static int check_metadata_log(const Launch *launch, const char *run_directory, Failure *failure) {
        _cleanup_(text_free) char *note = text_format("%s/" METADATA_LINK, run_directory);
        struct stat st;

        for (size_t i = 0; i < launch->directories.n; i++)
                if (!directory_lacks_metadata_log(AT_FDCWD, launch->directories.items[i])) {
                        (void) !symlink(launch->directories.items[i], note);
                        return 0;
                }
        if (lstat(note, &st) < 0 || !directory_lacks_metadata_log(AT_FDCWD, note))
                return 0;
        return failure_set(failure, LAUNCH_NOT_READY,
                           "the node has lost its metadata log, and runs only on its open files; "
                           "if most controllers are ready, the annotation "
                           "strimzi.io/manual-rolling-update=true on its pod makes it copy theirs; "
                           "otherwise see 'millctl recover-quorum'");
}

void self_forget_metadata_log(const char *run_directory) {
        _cleanup_(text_free) char *note = text_format("%s/" METADATA_LINK, run_directory);

        (void) unlink(note);
}

void self_note_ports(const char *run_directory, const Launch *launch) {
        _cleanup_(text_free) char *path = text_format("%s/" PORTS_NOTE, run_directory);
        FILE *file = file_create(path);

        if (!file)
                return;
        for (size_t i = 0; i < launch->ready.n; i++)
                fprintf(file, "%s\n", launch->ready.items[i]);
        (void) fclose(file);
}

/* The note is empty while it is being written, and on a full disk. */
static void take_noted_ports(const char *run_directory, Launch *launch) {
        _cleanup_(text_free) char *path = text_format("%s/" PORTS_NOTE, run_directory);
        char *text = NULL;
        size_t size;

        if (!file_read(path, &text, &size))
                return;
        words_add(&launch->made, text);
        if (size > 0)
                launch->ready.n = 0;
        for (const char *port; (port = strsep(&text, "\n")) && *port;)
                words_add(&launch->ready, port);
}

int self_check_ready(const char *node_directory, const char *run_directory, pid_t pid,
                     Failure *failure) {
        _cleanup_(launch_done) Launch launch = {};

        if (launch_read(node_directory, &launch, failure) < 0)
                return -1;
        take_noted_ports(run_directory, &launch);
        const char *port = ports_waiting(&launch, pid);
        if (!port)
                return check_metadata_log(&launch, run_directory, failure);
        _cleanup_(text_free) char *text = loading_text(&launch, pid, port);
        return failure_set(failure, LAUNCH_NOT_READY, "%s", text);
}

int self_check_alive(const char *settings, pid_t pid, Failure *failure) {
        Liveness probe = liveness_parse(settings);

        if (!liveness_is_hung(pid, probe.port, probe.timeout_sec))
                return 0;
        return failure_set(failure, LAUNCH_NOT_READY, LIVENESS_HUNG);
}
