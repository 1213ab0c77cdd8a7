/* NODEDIR/workspace shows files of the node's flat directory elsewhere:
 *
 *      link FILE PATH          a symbolic link to FILE; a relative PATH is in the working directory
 *      store FILE PATH         the keys and certificates of FILE as a key store of Java; see jks.h
 *      variable FILE NAME      an environment variable with the content of FILE, or of
 *                              FILE.expanded if that exists
 *
 * A node that has this file gets RUNDIR/work as its working directory. */

#include "launch.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "jks.h"

#define ADVICE "; the daemon writes this file, and repairs it when it runs"

static int make_parents(const char *of) {
        _cleanup_(text_free) char *path = text_format("%s", of);

        for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
                *slash = '\0';
                int r = access(path, F_OK) == 0 ? 0 : mkdir(path, 0700);
                *slash = '/';
                if (r < 0)
                        return -1;
        }
        return 0;
}

/* The run directory outlives a restart, so the link may exist already. */
static int add_link(const char *file, const char *path, Failure *failure) {
        struct stat status;

        if (lstat(path, &status) == 0 && S_ISLNK(status.st_mode))
                (void) unlink(path);
        if (make_parents(path) < 0 || symlink(file, path) < 0)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot make the link %s: %s; choose another path for the mount",
                                   path, strerror(errno));
        return 0;
}

static int add_store(const char *file, const char *path, Failure *failure) {
        _cleanup_(text_free) char *pem = NULL;
        size_t size;

        if (!file_read(file, &pem, &size))
                return failure_of_read(failure, file);
        FILE *store = file_create(path);
        bool is_valid = store && jks_write(pem, store), is_bad = !store || ferror(store);
        if ((store && fclose(store) != 0) || is_bad)
                return failure_set(failure, LAUNCH_NO_STORAGE, "cannot write the key store %s: %s",
                                   path, strerror(errno));
        return is_valid ? 0
                        : failure_set(failure, LAUNCH_BAD_FILE, "%s is not valid PEM" ADVICE, file);
}

/* These would load code or JVM options that millrace-hostd refuses on a command line. */
static bool loads_code(const char *name) {
        static const char *const names[] = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS",
                                            "_JAVA_OPTIONS", "GCONV_PATH"};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                if (strcmp(name, names[i]) == 0)
                        return true;
        return strncmp(name, "LD_", 3) == 0 || strchr(name, '=');
}

/* Only java gets the variable, so it cannot change what the launcher does. */
static int add_variable(const char *file, const char *name, Launch *launch, Failure *failure) {
        _cleanup_(text_free) char *expanded = text_format("%s.expanded", file);
        _cleanup_(text_free) char *value = NULL;
        size_t size;

        if (!file_read(access(expanded, F_OK) == 0 ? expanded : file, &value, &size))
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot set the variable %s from %s: %s", name, file,
                                   strerror(errno));
        char *text = text_format("%s=%s", name, value);
        words_add(&launch->made, text);
        words_add(&launch->assignments, text);
        return 0;
}

static int parse_line(char *line, Workspace *workspace, Failure *failure) {
        const char *verb = strsep(&line, " "), *file = strsep(&line, " ");
        Words *pairs = strcmp(verb, "link") == 0       ? &workspace->links
                       : strcmp(verb, "store") == 0    ? &workspace->stores
                       : strcmp(verb, "variable") == 0 ? &workspace->variables
                                                       : NULL;

        if (!line || !*line || !*file || !pairs)
                return failure_set(failure, LAUNCH_BAD_FILE,
                                   "the file workspace has a wrong line" ADVICE);
        if (pairs == &workspace->variables && loads_code(line))
                return failure_set(failure, LAUNCH_BAD_FILE,
                                   "the variable %s is not allowed on a host; remove it", line);
        words_add(pairs, file);
        words_add(pairs, line);
        return 0;
}

int workspace_parse(char *text, size_t size, Workspace *ret, Failure *failure) {
        if (strlen(text) != size)
                return failure_set(failure, LAUNCH_BAD_FILE, "the file workspace is binary" ADVICE);
        for (char *line; (line = strsep(&text, "\n"));)
                if (*line && parse_line(line, ret, failure) < 0)
                        return -1;
        return 0;
}

void workspace_done(Workspace *workspace) {
        words_done(&workspace->links);
        words_done(&workspace->stores);
        words_done(&workspace->variables);
}

static int apply(const Workspace *workspace, Launch *launch, Failure *failure) {
        const Words *links = &workspace->links, *stores = &workspace->stores,
                    *variables = &workspace->variables;

        for (size_t i = 0; i < links->n; i += 2)
                if (add_link(links->items[i], links->items[i + 1], failure) < 0)
                        return -1;
        for (size_t i = 0; i < stores->n; i += 2)
                if (add_store(stores->items[i], stores->items[i + 1], failure) < 0)
                        return -1;
        for (size_t i = 0; i < variables->n; i += 2)
                if (add_variable(variables->items[i], variables->items[i + 1], launch, failure) < 0)
                        return -1;
        return 0;
}

int workspace_enter(const char *node_directory, const char *run_directory, Launch *launch,
                    Failure *failure) {
        _cleanup_(text_free) char *path = text_format("%s/workspace", node_directory);
        _cleanup_(text_free) char *work = text_format("%s/work", run_directory);
        _cleanup_(text_free) char *text = NULL;
        _cleanup_(workspace_done) Workspace workspace = {};
        size_t size;

        for (size_t i = 0; i < launch->links.n; i += 2) {
                _cleanup_(text_free) char *file =
                        text_format("%s/%s", node_directory, launch->links.items[i + 1]);
                if (add_link(file, launch->links.items[i], failure) < 0)
                        return -1;
        }
        if (!file_read(path, &text, &size))
                return errno == ENOENT ? 0 : failure_of_read(failure, path);
        if (workspace_parse(text, size, &workspace, failure) < 0)
                return -1;
        if ((mkdir(work, 0700) < 0 && errno != EEXIST) || chdir(work) < 0)
                return failure_set(failure, LAUNCH_NO_STORAGE, "cannot enter %s: %s", work,
                                   strerror(errno));
        return apply(&workspace, launch, failure);
}
