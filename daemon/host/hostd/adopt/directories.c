/* Checks the data directories of a foreign process. */

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "adopt.h"
#include "host/hostd/inspect/inspect.h"
#include "sdk/java-properties.h"
#include "sdk/part.h"
#include "sdk/str.h"

static bool is_same_file(const char *a, const char *b) {
        struct stat one, other;

        return stat(a, &one) == 0 && stat(b, &other) == 0 && one.st_dev == other.st_dev &&
               one.st_ino == other.st_ino;
}

bool host_jvm_shares_path(const char *root, const HostJvm *jvm, const char *path) {
        _cleanup_free_ char *ours = mr_strf("%s%s", root, path),
                            *theirs = mr_strf("%s/proc/%d/root%s", root, (int) jvm->pid, path);

        return is_same_file(ours, theirs);
}

static bool has_open_file(const char *root, const HostJvm *jvm, const char *directory) {
        _cleanup_free_ char *path = mr_strf("%s/proc/%d/fd", root, (int) jvm->pid),
                            *real = realpath(directory, NULL);
        DIR *files = real ? opendir(path) : NULL;
        bool found = false;

        if (!files)
                return false;
        for (const struct dirent *entry; !found && (entry = readdir(files));) {
                char target[PATH_MAX] = {};
                found = readlinkat(dirfd(files), entry->d_name, target, sizeof(target) - 1) > 0 &&
                        mr_below(target, real);
        }
        closedir(files);
        return found;
}

/* The stop of a unit deletes its private /tmp and its runtime directory. */
static int place_check(const char *root, const HostJvm *jvm, const char *directory, MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s%s", root, directory), *real = realpath(path, NULL);

        if (real && !mr_below(real, "/run") && host_jvm_shares_path(root, jvm, directory))
                return 0;
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "%s is missing, temporary, or private to %s; correct the spec, or first "
                       "move the data to a place such as /var/lib",
                       directory, jvm->unit);
}

/* `named` is the directory as the configuration of the process spells it. */
static int marker_check(const MrTree *process, const char *named, const HostMarker *volume,
                        MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s/%s", named, volume->path);
        const MrTree *file = mr_tree_get(mr_tree_get(process, "files"), path);
        const char *encoded = mr_tree_get_string(file, "content") ?: "";
        _cleanup_buf_ MrBuf text = {};
        _cleanup_(mr_tree_freep) MrTree *lines = mr_unbase64(encoded, strlen(encoded), &text) < 0
                                                         ? NULL
                                                         : mr_properties_split(text.data, '\n');

        for (size_t i = 0; i < volume->lines.n; i++)
                if (!mr_tree_has_string(lines, volume->lines.items[i] ?: ""))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%s does not say %s, so it belongs to another node; correct "
                                       "the spec",
                                       path, volume->lines.items[i] ?: "");
        return 0;
}

/* The directories in its configuration: as named there → full path. Kafka keeps files open in each
 * that it uses. ZooKeeper does not. */
static MrPairs used_directories(const char *root, const HostJvm *jvm, const MrTree *process,
                                MrArena *arena) {
        const MrTree *named = mr_tree_get(process, "directories");
        MrPairs used = {};

        for (size_t i = 0; i < mr_tree_size(named); i++) {
                const char *name = mr_tree_key(named, i),
                           *path = mr_arena_strf(arena, "%s%s", root,
                                                 host_jvm_path(jvm, arena, name));
                if (!mr_streq(mr_tree_get_string(process, "program"), "kafka") ||
                    has_open_file(root, jvm, path))
                        mr_pairs_set(arena, &used, name, path);
        }
        return used;
}

int host_directories_check(const char *root, const HostJvm *jvm, const HostStep *step,
                           MrArena *arena, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *process = host_inspect_one(root, jvm, arena);
        MrPairs used = used_directories(root, jvm, process, arena);
        MrStrings covered = {};
        int r = 0;

        for (size_t i = 0; r >= 0 && i < step->volumes.n; i++) {
                const HostMarker *volume = (const HostMarker *) step->volumes.items + i;
                const char *path = mr_arena_strf(arena, "%s%s", root, volume->directory);
                size_t before = covered.n;

                for (size_t k = 0; k < used.n; k++)
                        if (is_same_file(path, used.items[k].value))
                                mr_strings_add(arena, &covered, used.items[k].key);
                r = place_check(root, jvm, volume->directory, err);
                if (r >= 0 && covered.n == before)
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%s keeps no data in %s; correct the spec", jvm->unit,
                                       volume->directory);
                if (r >= 0)
                        r = marker_check(process, covered.items[before], volume, err);
        }
        for (size_t k = 0; r >= 0 && k < used.n; k++)
                if (!mr_strings_has(&covered, used.items[k].key))
                        r = mr_fail(err, MR_TRANSIENT, NULL,
                                    "%s also keeps data in %s; add it to the spec", jvm->unit,
                                    used.items[k].key);
        return r;
}

int host_directories_check_unlocked(const char *root, const HostOrigin *origin, MrError *err) {
        for (size_t i = 0; i < origin->directories.n; i++) {
                const char *directory = origin->directories.items[i].value;
                _cleanup_fd_ int dir = host_origin_open(root, directory),
                                 fd = host_open_beneath(dir, ".lock", O_RDONLY | O_NONBLOCK);
                struct flock lock = {.l_type = F_WRLCK};

                if (fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK)
                        return mr_fail(err, MR_TRANSIENT, NULL, "process %d has locked %s; stop it",
                                       (int) lock.l_pid, directory);
        }
        return 0;
}
