#include "archive.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

/* Exists from a start with the archive until the node is ready. */
#define TRIED "archive-tried"
/* Kafka's scripts leave this jar out, so the archive of Apache's image was made without it. */
#define LEFT_OUT "connect-file"

static bool names_sharing(const char *options) {
        static const char *const words[] = {"-Xshare",           "SharedSpaces",
                                            "SharedArchive",     "ArchiveClassesAtExit",
                                            "RecordDynamicDump", "-XX:AOT"};

        for (size_t i = 0; options && i < MR_ELEMENTS(words); i++)
                if (strstr(options, words[i]))
                        return true;
        return false;
}

/* Java refuses some of these options beside an archive. CLASSPATH would make the archive stale. */
static bool is_left_to_user(const Launch *launch) {
        const char *first = getenv("CLASSPATH");

        for (size_t i = 0; i < launch->options.n; i++)
                if (names_sharing(launch->options.items[i]))
                        return true;
        return (first && *first) || names_sharing(getenv("JAVA_TOOL_OPTIONS")) ||
               names_sharing(getenv("JDK_JAVA_OPTIONS")) || names_sharing(getenv("_JAVA_OPTIONS"));
}

/* The caller frees the path. */
static char *path_beside(const char *libs) {
        _cleanup_(text_free) char *home =
                text_format("%.*s", (int) (strrchr(libs, '/') - libs), libs);

        return text_format("%s%s.jsa", home, strrchr(home, '/') ?: "/");
}

/* A damaged archive can crash java. So a start that has failed is repeated without it. */
static bool may_try(const char *run_directory) {
        _cleanup_(text_free) char *path = text_format("%s/" TRIED, run_directory);
        _cleanup_(fd_close) int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640);

        return fd >= 0;
}

void archive_choose(const char *run_directory, Launch *launch) {
        if (!launch_is_in_image(launch) || !launch->libs || is_left_to_user(launch))
                return;
        _cleanup_(text_free) char *path = path_beside(launch->libs);
        if (access(path, R_OK) < 0 || !may_try(run_directory))
                return;
        launch->archive = path;
        words_add(&launch->made, TAKE(path));
}

void archive_confirm(const char *run_directory) {
        _cleanup_(text_free) char *path = text_format("%s/" TRIED, run_directory);

        (void) unlink(path);
}

/* What java's own "*" takes. */
static int is_jar(const struct dirent *entry) {
        const char *dot = strrchr(entry->d_name, '.');

        return dot && (strcmp(dot, ".jar") == 0 || strcmp(dot, ".JAR") == 0) &&
               !strchr(entry->d_name, ':');
}

static int compare(const struct dirent **a, const struct dirent **b) {
        int order = !!strstr((*a)->d_name, LEFT_OUT) - !!strstr((*b)->d_name, LEFT_OUT);

        return order != 0 ? order : strcmp((*a)->d_name, (*b)->d_name);
}

/* The class path must begin with that of the archive. The order of "*" differs between machines. */
char *archive_class_path(const char *libs) {
        struct dirent **entries = NULL;
        int n = scandir(libs, &entries, is_jar, compare);
        char *path = text_format("%s", "");

        for (int i = 0; i < n; i++) {
                char *longer =
                        text_format("%s%s%s/%s", path, i ? ":" : "", libs, entries[i]->d_name);
                free(path);
                path = longer;
                free(entries[i]);
        }
        free(entries);
        return path;
}
