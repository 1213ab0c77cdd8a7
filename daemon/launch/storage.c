/* Prepares a node's storage as the service user. It creates a directory only if the parent exists,
 * and a file only if it is missing. Existing data is never changed. */

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "internal/frozen-text.h"
#include "launch.h"
#include "sdk/space.h"

/* Writes and syncs a temporary file for a later rename. Follows no link. */
static int file_stage(const char *path, const char *data, size_t size, mode_t mode) {
        (void) unlink(path);
        _cleanup_(fd_close) int fd =
                open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode);

        if (fd < 0)
                return -1;
        /* The mode is part of the contract, whatever the umask says. */
        if (fchmod(fd, mode) < 0 || fd_write_all(fd, data, size) < 0 || fsync(fd) < 0) {
                int saved = errno;

                (void) unlink(path);
                errno = saved;
                return -1;
        }
        return 0;
}

/* A rename survives a power failure once its directory is on disk. */
static void parent_sync(const char *path) {
        _cleanup_(text_free) char *parent = text_format("%s", path);
        char *slash = strrchr(parent, '/');

        if (slash)
                *(slash == parent ? slash + 1 : slash) = '\0';
        _cleanup_(fd_close) int fd = open(slash ? parent : ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd >= 0)
                (void) fsync(fd);
}

int manifest_copy(const char *node_directory, const char *run_directory, Failure *failure) {
        _cleanup_(text_free) char *from = text_format("%s/manifest.json", node_directory);
        _cleanup_(text_free) char *to = text_format("%s/manifest.json", run_directory);
        _cleanup_(text_free) char *staged = text_format("%s/.manifest.json.new", run_directory);
        _cleanup_(text_free) char *data = NULL;
        size_t size = 0;

        if (!file_read(from, &data, &size)) {
                if (errno != ENOENT)
                        return failure_of_read(failure, from);
                /* A copy from an earlier start would describe the wrong configuration. */
                (void) unlink(to);
                return 0;
        }
        if (file_stage(staged, data, size, 0640) < 0 || rename(staged, to) < 0)
                return failure_set(failure, LAUNCH_NO_STORAGE, "cannot write %s: %s", to,
                                   strerror(errno));
        return 0;
}

static bool is_file(const char *path) {
        struct stat st;

        return lstat(path, &st) == 0 && S_ISREG(st.st_mode);
}

bool storage_is_prepared(const Launch *launch) {
        for (size_t i = 0; i < launch->prepared_too.n; i++)
                if (!is_file(launch->prepared_too.items[i]))
                        return false;
        return launch->prepared && is_file(launch->prepared);
}

/* The kubelet sets this variable in every container. A unit does not have it. */
static int fail_empty(const char *path, Failure *failure) {
        return failure_set(
                failure, LAUNCH_BAD_STORAGE,
                "the disk of a known node is empty: %s is missing; mount the disk that holds its "
                "data, or, when the data is lost, start the node empty with %s",
                path,
                getenv("KUBERNETES_SERVICE_HOST")
                        ? "the annotation strimzi.io/delete-pod-and-pvc=true on its pod"
                        : "'millctl start-empty'");
}

static int known_check(const char *path, Failure *failure) {
        struct stat st;

        int r = lstat(path, &st);
        if (r == 0 && (S_ISREG(st.st_mode) || path[strlen(path) - 1] == '/'))
                return 0;
        if (r < 0 && errno != ENOENT && errno != ENOTDIR)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot access %s: %s; check the disk and its permissions", path,
                                   strerror(errno));
        return fail_empty(path, failure);
}

static bool has_line(const char *text, const char *line) {
        size_t n = strlen(line);

        for (const char *p = text; p; p = strchr(p, '\n')) {
                p += *p == '\n';
                if (strncmp(p, line, n) == 0 && (p[n] == '\n' || p[n] == '\0'))
                        return true;
        }
        return false;
}

/* Refuses a disk of another node. It is never adopted or reformatted. */
static int line_check(const char *path, const char *line, Failure *failure) {
        _cleanup_(text_free) char *text = NULL;
        size_t size = 0;

        if (!file_read(path, &text, &size)) {
                if (errno == ENOENT || errno == ENOTDIR)
                        return 0;
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot read %s: %s; check the disk and its permissions", path,
                                   strerror(errno));
        }
        if (has_line(text, line))
                return 0;
        return failure_set(failure, LAUNCH_BAD_STORAGE,
                           "the disk holds data of another node: %s does not say %s; mount the "
                           "disk that belongs here",
                           path, line);
}

static int data_check(const Launch *launch, Failure *failure) {
        for (size_t i = 0; i < launch->known.n; i++)
                if (known_check(launch->known.items[i], failure) < 0)
                        return -1;
        for (size_t i = 0; i + 1 < launch->expected_lines.n; i += 2)
                if (line_check(launch->expected_lines.items[i], launch->expected_lines.items[i + 1],
                               failure) < 0)
                        return -1;
        return 0;
}

/* A node that had data must not start with an empty disk. It would rejoin under its old identity
 * without the data it acknowledged. */
int storage_check(const Launch *launch, Failure *failure) {
        struct stat st;

        if (data_check(launch, failure) < 0)
                return -1;
        if (!launch->expect_prepared || storage_is_prepared(launch))
                return 0;
        if (lstat(launch->prepared, &st) < 0 && errno != ENOENT && errno != ENOTDIR)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot access %s: %s; check the disk and its permissions",
                                   launch->prepared, strerror(errno));
        return fail_empty(launch->prepared, failure);
}

static int directory_make(const char *path, Failure *failure) {
        struct stat st;

        if (mkdir(path, 0750) == 0) {
                parent_sync(path);
                return 0;
        }
        if (errno == ENOENT)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot make %s: its parent is missing; is the disk mounted?",
                                   path);
        if (errno != EEXIST)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot make %s: %s; check the disk and its permissions", path,
                                   strerror(errno));
        if (lstat(path, &st) < 0 || !S_ISDIR(st.st_mode))
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "%s is not a directory; move it away", path);
        if (access(path, W_OK) < 0 && errno == EROFS)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "the file system of %s is read-only; check its disk, and mount "
                                   "it writable",
                                   path);
        return 0;
}

static int content_check(const char *path, Failure *failure) {
        struct stat st;

        if (lstat(path, &st) == 0 && S_ISREG(st.st_mode))
                return 0;
        return failure_set(failure, LAUNCH_NO_STORAGE, "%s is not a regular file; move it away",
                           path);
}

static int content_make(const char *path, const char *text, Failure *failure) {
        _cleanup_(text_free) char *staged = text_format("%s.new", path);
        _cleanup_(text_free) char *data = text_format("%s\n", text);
        struct stat st;

        if (lstat(path, &st) == 0)
                return content_check(path, failure);
        if (errno != ENOENT)
                return failure_set(failure, LAUNCH_NO_STORAGE, "cannot access %s: %s", path,
                                   strerror(errno));
        if (file_stage(staged, data, strlen(data), 0640) < 0 || rename(staged, path) < 0)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot write %s: %s; check the disk and its permissions", path,
                                   strerror(errno));
        parent_sync(path);
        return 0;
}

int storage_make(const Launch *launch, Failure *failure) {
        for (size_t i = 0; i < launch->directories.n; i++)
                if (directory_make(launch->directories.items[i], failure) < 0)
                        return -1;
        for (size_t i = 0; i + 1 < launch->contents.n; i += 2)
                if (content_make(launch->contents.items[i], launch->contents.items[i + 1],
                                 failure) < 0)
                        return -1;
        return 0;
}

char *storage_describe_full(const Launch *launch) {
        for (size_t i = 0; i < launch->directories.n; i++) {
                struct statvfs fs;
                if (statvfs(launch->directories.items[i], &fs) < 0)
                        continue;
                int64_t size = (int64_t) (fs.f_blocks * fs.f_frsize),
                        available = (int64_t) (fs.f_bavail * fs.f_frsize);
                if (mr_fill(size, available) == MR_FILL_FULL)
                        return text_format(FROZEN_FULL_PATH
                                           "%s" FROZEN_FULL_FREE "%lld" FROZEN_FULL_SIZE
                                           "%lld bytes are free" FROZEN_FULL_RESERVE "%lld",
                                           launch->directories.items[i], (long long) available,
                                           (long long) size,
                                           (long long) reserve_bytes(launch->directories.items[i]));
        }
        return NULL;
}
