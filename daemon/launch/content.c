#include "content.h"
#include "sdk/space.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define ENTRIES_MAX 1000000U
#define METADATA_LOG "__cluster_metadata-0"

enum {
        IN_VOLUME,
        IN_LOG_DIRECTORY,
        IN_PARTITION,
        _DEPTH_MAX,
};

/* The names that have no records, at each depth. A folder that Kafka is deleting ends with a random
 * id and "-delete". The folder of a live partition ends with its number, so it never matches. */
static const char *const harmless[_DEPTH_MAX][8] = {
        [IN_VOLUME] = {"lost+found", MR_RESERVE_FILE},
        [IN_LOG_DIRECTORY] = {METADATA_LOG, "*-[0-9]*.*-delete", "remote-log-index-cache",
                              "meta.properties", "*[-.]checkpoint", "*[-.]checkpoint.tmp",
                              ".kafka_cleanshutdown"},
        [IN_PARTITION] = {"partition.metadata", "leader-epoch-checkpoint", "*.index", "*.timeindex",
                          "*.txnindex", "*.snapshot"},
};

typedef struct Walk {
        char *path; /* of the current entry */
        unsigned n_entries;
} Walk;

static bool is_harmless(const char *name, int depth) {
        for (const char *const *pattern = harmless[depth]; *pattern; pattern++)
                if (fnmatch(*pattern, name, 0) == 0)
                        return true;
        return false;
}

static bool directory_is_empty(Walk *walk, int parent, const char *name, int depth);

static bool entry_is_empty(Walk *walk, int parent, const char *name, int depth) {
        struct stat st;

        if (++walk->n_entries > ENTRIES_MAX)
                return false;
        if (is_harmless(name, depth))
                return true;
        if (fstatat(parent, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
                return false;
        if (S_ISDIR(st.st_mode))
                return depth + 1 < _DEPTH_MAX && directory_is_empty(walk, parent, name, depth + 1);
        return S_ISREG(st.st_mode) && st.st_size == 0;
}

static bool entries_are_empty(Walk *walk, DIR *stream, int depth) {
        size_t n = strlen(walk->path);
        const struct dirent *entry;

        while ((errno = 0, entry = readdir(stream))) {
                if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0)
                        continue;
                (void) snprintf(walk->path + n, CONTENT_PATH_MAX - n, "%s%s", n > 0 ? "/" : "",
                                entry->d_name);
                if (!entry_is_empty(walk, dirfd(stream), entry->d_name, depth))
                        return false;
                walk->path[n] = '\0';
        }
        return errno == 0;
}

static bool directory_is_empty(Walk *walk, int parent, const char *name, int depth) {
        int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        DIR *stream = fd < 0 ? NULL : fdopendir(fd);

        if (!stream) {
                if (fd >= 0)
                        (void) close(fd);
                return false;
        }
        bool is_empty = entries_are_empty(walk, stream, depth);
        (void) closedir(stream);
        return is_empty;
}

bool volume_is_empty(int dirfd, const char *name, char ret_found[CONTENT_PATH_MAX]) {
        Walk walk = {.path = ret_found};

        ret_found[0] = '\0';
        if (directory_is_empty(&walk, dirfd, name, IN_VOLUME))
                return true;
        if (!ret_found[0])
                (void) snprintf(ret_found, CONTENT_PATH_MAX, ".");
        for (char *p = ret_found; *p; p++)
                if (*p < ' ' || *p > '~' || *p == '"' || *p == '\\')
                        *p = '?';
        return false;
}

bool directory_lacks_metadata_log(int dirfd, const char *name) {
        char path[PATH_MAX];
        const struct dirent *entry;

        (void) snprintf(path, sizeof(path), "%s/" METADATA_LOG, name);
        int fd = openat(dirfd, path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (fd < 0)
                return errno == ENOENT;
        DIR *stream = fdopendir(fd);
        if (!stream) {
                (void) close(fd);
                return false;
        }
        for (unsigned n = 0; (errno = 0, entry = readdir(stream)) && n < ENTRIES_MAX; n++)
                if (fnmatch("*.log", entry->d_name, 0) == 0)
                        break;
        bool lacks = !entry && errno == 0;
        (void) closedir(stream);
        return lacks;
}

/* The first match counts. Kafka takes each folder for a partition, and refuses one that has any
 * unreadable file. What a node replaces by renaming needs no W_OK. */
static const struct {
        const char *class_name;
        bool is_top;
        const char *pattern; /* a folder's name ends with a slash */
        unsigned access;
} accesses[] = {
        {"kafka", true, "*/", R_OK | W_OK | X_OK},
        {"kafka", true, "meta.properties", R_OK},
        {"kafka", true, "*[-.]checkpoint", R_OK},
        {"kafka", true, "*[-.]checkpoint.tmp", R_OK | W_OK},
        {"kafka", true, ".lock", R_OK | W_OK},
        {"kafka", true, ".kafka_cleanshutdown", R_OK},
        {"kafka", true, "*", 0},
        {"kafka", false, "*/", 0},
        {"kafka", false, "[0-9]*[0-9].log", R_OK | W_OK},
        {"kafka", false, "[0-9]*index", R_OK | W_OK},
        {"kafka", false, "*", R_OK},
        {"zookeeper", true, "version-2/", R_OK | W_OK | X_OK},
        {"zookeeper", true, "myid", R_OK},
        {"zookeeper", true, "*", 0},
        {"zookeeper", false, "*.*.*", 0},
        {"zookeeper", false, "log.*[0-9a-f]", R_OK | W_OK},
        {"zookeeper", false, "snapshot.*[0-9a-f]", R_OK},
        {"zookeeper", false, "*Epoch", R_OK},
        {"zookeeper", false, "*", 0},
};

unsigned entry_access(const char *class_name, const char *name, bool is_top, bool is_folder) {
        char text[NAME_MAX + 2];

        (void) snprintf(text, sizeof(text), "%s%s", name, is_folder ? "/" : "");
        for (size_t i = 0; i < sizeof(accesses) / sizeof(*accesses); i++)
                if (strcmp(accesses[i].class_name, class_name) == 0 &&
                    accesses[i].is_top == is_top && fnmatch(accesses[i].pattern, text, 0) == 0)
                        return accesses[i].access;
        return R_OK | W_OK | X_OK;
}
