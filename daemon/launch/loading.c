/* Tells how many logs a starting broker has loaded. Kafka keeps the segments of each loaded log
 * open, so the descriptors of its process show that with any release and at any log level. */

#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "launch.h"
#include "sdk/unready.h"

#define FOLDERS_MAX 1000000U

/* The folder of a partition ends with "-" and its index. */
static bool is_partition(const char *name) {
        const char *dash = strrchr(name, '-');

        return dash && dash[1] && !dash[1 + strspn(dash + 1, "0123456789")] &&
               strcmp(name, "__cluster_metadata-0") != 0;
}

static void add_partitions(const char *path, Words *names) {
        DIR *directory = opendir(path);

        if (!directory)
                return;
        for (const struct dirent *entry; names->n < FOLDERS_MAX && (entry = readdir(directory));)
                if (is_partition(entry->d_name))
                        words_add(names, text_format("%s", entry->d_name));
        (void) closedir(directory);
}

/* The name of the folder of an open segment, in `target`. NULL for any other descriptor. */
static const char *folder_of(int directory, const char *descriptor, char target[PATH_MAX]) {
        ssize_t n = readlinkat(directory, descriptor, target, PATH_MAX - 1);

        if (n < 4)
                return NULL;
        target[n] = '\0';
        char *slash = strrchr(target, '/');
        if (!slash || strcmp(target + n - 4, ".log") != 0)
                return NULL;
        *slash = '\0';
        slash = strrchr(target, '/');
        return slash ? slash + 1 : NULL;
}

static int compare(const void *a, const void *b) {
        return strcmp(*(const char *const *) a, *(const char *const *) b);
}

static size_t count_open(DIR *descriptors, const Words *names) {
        char *is_open = calloc(names->n, 1);
        char target[PATH_MAX];
        size_t n = 0;

        for (const struct dirent *entry; is_open && (entry = readdir(descriptors));) {
                const char *name = folder_of(dirfd(descriptors), entry->d_name, target);
                const char **found =
                        name ? bsearch(&name, names->items, names->n, sizeof(name), compare) : NULL;
                if (found && !is_open[found - names->items]) {
                        is_open[found - names->items] = 1;
                        n++;
                }
        }
        free(is_open);
        return n;
}

char *loading_text(const Launch *launch, pid_t pid, const char *port) {
        _cleanup_(text_free) char *path = text_format("/proc/%d/fd", (int) pid);
        _cleanup_(owned_done) Words names = {};

        for (size_t i = 0; i < launch->directories.n; i++)
                add_partitions(launch->directories.items[i], &names);
        DIR *descriptors = names.n > 0 ? opendir(path) : NULL;
        if (!descriptors)
                return text_format("waiting for port %s", port);
        qsort(names.items, names.n, sizeof(*names.items), compare);
        size_t n = count_open(descriptors, &names);
        (void) closedir(descriptors);
        return text_format("waiting for port %s; " MR_LOADING_TEXT "%zu of %zu", port, n, names.n);
}
