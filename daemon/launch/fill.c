/* Some values, such as the machine's zone, reach a container only as environment variables. The
 * launcher substitutes them into copies of the files that refer to them. */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "launch.h"

#define REFERENCE "@{variable:"

/* The value of the variable named by the first `n` characters of `name`. Returns NULL if the launch
 * description does not list it. */
static const char *value_of(const Launch *launch, const char *name, size_t n) {
        for (size_t i = 0; i < launch->variables.n; i++) {
                const char *known = launch->variables.items[i];
                if (strlen(known) == n && strncmp(known, name, n) == 0) {
                        const char *value = getenv(known);
                        return value ? value : "";
                }
        }
        return NULL;
}

/* References to unlisted variables are left unchanged. */
static int text_write(const Launch *launch, const char *text, const char *path, FILE *to,
                      Failure *failure) {
        for (const char *at; (at = strstr(text, REFERENCE));) {
                const char *name = at + strlen(REFERENCE);
                size_t n = strcspn(name, "}");
                const char *value = name[n] == '}' ? value_of(launch, name, n) : NULL;

                fwrite(text, 1, (size_t) (at - text), to);
                text = value ? name + n + 1 : name;
                if (!value)
                        fputs(REFERENCE, to);
                else if (strpbrk(value, "\n\r\\"))
                        return failure_set(failure, LAUNCH_BAD_FILE,
                                           "%s: the variable %.*s has more than one line, or a "
                                           "backslash; give it a simple value",
                                           path, (int) n, name);
                else
                        fputs(value, to);
        }
        fputs(text, to);
        return 0;
}

static int file_fill(const char *from, const char *to, const Launch *launch, Failure *failure) {
        _cleanup_(text_free) char *text = NULL;
        size_t size = 0;

        if (!file_read(from, &text, &size))
                return failure_set(failure, LAUNCH_BAD_FILE, "cannot read %s: %s", from,
                                   strerror(errno));
        if (strlen(text) != size)
                return failure_set(failure, LAUNCH_BAD_FILE, "%s: the file is binary", from);
        text_leave_out(launch, text);
        FILE *file = file_create(to);
        int r = file ? text_write(launch, text, from, file, failure) : 0;
        bool is_bad = !file || ferror(file);
        if (file && fclose(file) != 0)
                is_bad = true;
        if (r == 0 && is_bad)
                return failure_set(failure, LAUNCH_NO_STORAGE,
                                   "cannot write %s: %s; it must be in a volume that can be "
                                   "written",
                                   to, strerror(errno));
        return r;
}

/* Loads the output of millrace-place into the environment. */
static int place_read(const char *path, Failure *failure) {
        _cleanup_(text_free) char *text = NULL;
        char *rest = NULL;
        size_t size = 0;

        if (!file_read(path, &text, &size))
                return failure_set(failure, LAUNCH_BAD_FILE,
                                   "cannot read %s: %s; millrace-place has to run before", path,
                                   strerror(errno));
        for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
                char *sign = strchr(line, '=');
                if (!sign || sign == line)
                        return failure_set(failure, LAUNCH_BAD_FILE,
                                           "%s: \"%.60s\" is not of the form NAME=VALUE", path,
                                           line);
                *sign = '\0';
                if (setenv(line, sign + 1, 1) < 0)
                        abort();
        }
        return 0;
}

/* Refuses to start without a required value. An empty rack, for example, would go unnoticed. */
static int needed_check(const Launch *launch, Failure *failure) {
        for (size_t i = 0; i < launch->needed.n; i++) {
                const char *line = launch->needed.items[i];
                size_t n = strcspn(line, " ");
                _cleanup_(text_free) char *name = text_format("%.*s", (int) n, line);
                const char *value = getenv(name);

                if (!value || !*value)
                        return failure_set(failure, LAUNCH_BAD_FILE, "%s has no value: %s", name,
                                           line[n] ? line + n + 1 : "it is needed");
        }
        return 0;
}

/* A pod that is the first to run millrace-place may have a description that was written for the pod
 * before it, and does not name the file. */
static int place_load(const char *run_directory, const Launch *launch, Failure *failure) {
        _cleanup_(text_free) char *usual = text_format("%s/place", run_directory);

        if (launch->place)
                return place_read(launch->place, failure);
        return launch->needed.n > 0 && access(usual, F_OK) == 0 ? place_read(usual, failure) : 0;
}

int files_fill(const char *node_directory, const char *run_directory, const Launch *launch,
               Failure *failure) {
        if (place_load(run_directory, launch, failure) < 0)
                return -1;
        if (needed_check(launch, failure) < 0)
                return -1;
        for (size_t i = 0; i < launch->fills.n; i++) {
                const char *name = launch->fills.items[i];
                _cleanup_(text_free) char *from = text_format("%s/%s", node_directory, name);
                _cleanup_(text_free) char *to = text_format("%s/%s", run_directory, name);

                if (file_fill(from, to, launch, failure) < 0)
                        return -1;
        }
        return 0;
}
