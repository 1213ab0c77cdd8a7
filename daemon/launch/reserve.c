/* The reserve of a pod's volume. A node cannot start on a full volume, so it cannot delete its old
 * data either. Nothing but the launcher reaches the volume, so it tends the reserve at each start.
 * On hosts, millrace-hostd does that. */

#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "launch.h"
#include "sdk/space.h"

#define SIZE_PART 20
#define BYTES_MAX (INT64_C(1) << 30)

/* A volume that is only a directory of its machine, such as an emptyDir, shares the disk with
 * others. Its mount has that directory as its root. */
static bool has_own_file_system(const char *volume) {
        FILE *mounts = fopen("/proc/self/mountinfo", "re");
        _cleanup_(text_free) char *line = NULL, *words = text_format(" / %s ", volume);
        bool is_own = false;
        size_t size = 0;

        while (mounts && !is_own && getline(&line, &size, mounts) > 0)
                is_own = strstr(line, words);
        if (mounts)
                fclose(mounts);
        return is_own;
}

/* The bytes that the daemon lets the reserve of a full volume keep, or -1. */
static int64_t bytes_to_keep(const Launch *launch, const char *volume) {
        _cleanup_(text_free) char *prefix = text_format(FROZEN_KEEP_RESERVE "%s=", volume);

        for (size_t i = 0; i < launch->environment.n; i++)
                if (strncmp(launch->environment.items[i], prefix, strlen(prefix)) == 0)
                        return strtoll(launch->environment.items[i] + strlen(prefix), NULL, 10);
        return -1;
}

int64_t reserve_size(int64_t size, int64_t available, int64_t present, int64_t keep) {
        const int64_t whole = size / SIZE_PART < BYTES_MAX ? size / SIZE_PART : BYTES_MAX;

        if (mr_fill(size, available) >= MR_FILL_NEARLY_FULL)
                return keep >= 0 && keep < present ? keep : present;
        /* A volume that is low may need that space at its next peak. */
        return whole > present && available - (whole - present) >= 5 * whole ? whole : present;
}

static char *path_of(const char *directory) {
        _cleanup_(text_free) char *copy = text_format("%s", directory);

        return text_format("%s/" MR_RESERVE_FILE, dirname(copy));
}

int64_t reserve_bytes(const char *directory) {
        _cleanup_(text_free) char *path = path_of(directory);
        struct stat st;

        if (lstat(path, &st) < 0 || !S_ISREG(st.st_mode))
                return 0;
        return st.st_size < st.st_blocks * 512 ? st.st_size : st.st_blocks * 512;
}

/* A node starts without a reserve too, so no error counts. */
static void tend(const Launch *launch, const char *directory) {
        _cleanup_(text_free) char *path = path_of(directory), *copy = text_format("%s", path);
        const char *volume = dirname(copy);
        const int64_t present = reserve_bytes(directory);
        struct statvfs fs;

        if (statvfs(volume, &fs) < 0 || (present == 0 && !has_own_file_system(volume)))
                return;
        const int64_t size = reserve_size((int64_t) (fs.f_blocks * fs.f_frsize),
                                          (int64_t) (fs.f_bavail * fs.f_frsize), present,
                                          bytes_to_keep(launch, volume));
        if (size == present)
                return;
        _cleanup_(fd_close) int fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0660);
        if (fd >= 0 && (size < present || fallocate(fd, 0, 0, size) < 0))
                (void) !ftruncate(fd, size < present ? size : present);
}

void reserves_tend(const Launch *launch) {
        for (size_t i = 0; i < launch->directories.n; i++)
                tend(launch, launch->directories.items[i]);
}
