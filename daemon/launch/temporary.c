/* snappy and zstd unpack their native libraries into java.io.tmpdir at their first use. If that
 * fails, the node runs and looks healthy, but refuses each compressed message. The launcher is in
 * the node's sandbox, so only it can tell. */

#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "launch.h"

#define TMPDIR_OPTION "-Djava.io.tmpdir="

/* Java takes the last of equal options. */
static const char **option_find(const Launch *launch, const char *option) {
        const size_t n = strcspn(option, "=") + 1;

        for (size_t i = launch->options.n; i-- > 0;)
                if (strncmp(launch->options.items[i], option, n) == 0)
                        return &launch->options.items[i];
        return NULL;
}

/* A private /tmp is empty at each start, so the directory may have to be made. */
static bool is_writable(const char *path) {
        _cleanup_(text_free) char *inside = text_format("%s/.", path);

        for (char *slash = strchr(inside + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
                *slash = '\0';
                (void) mkdir(inside, 0700);
                *slash = '/';
        }
        return *path && access(inside, W_OK | X_OK) == 0;
}

void options_check_temporary(Launch *launch) {
        static const char *const own[] = {"-Dorg.xerial.snappy.tempdir=/tmp",
                                          "-DZstdTempFolder=/tmp"};
        const char **option = option_find(launch, TMPDIR_OPTION);
        struct statvfs fs;

        if (!option)
                return;
        const char *path = *option + strlen(TMPDIR_OPTION);
        if (!is_writable(path)) {
                fprintf(stderr,
                        "%sjava.io.tmpdir is %s, where the node cannot write; it uses /tmp\n",
                        getenv("JOURNAL_STREAM") ? "<4>" : "", path);
                *option = TMPDIR_OPTION "/tmp";
        } else if (statvfs(path, &fs) == 0 && fs.f_flag & ST_NOEXEC)
                for (size_t i = 0; i < MR_ELEMENTS(own); i++)
                        if (!option_find(launch, own[i]))
                                words_add(&launch->options, own[i]);
}
