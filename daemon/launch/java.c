/* Builds java's command lines, runs the prepare command and executes java. */

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "archive.h"
#include "launch.h"
#include "runtime.h"

static void directory_close(DIR **directory) {
        if (*directory)
                (void) closedir(*directory);
}

void owned_done(Words *owned) {
        for (size_t i = 0; i < owned->n; i++)
                free((void *) (uintptr_t) owned->items[i]);
        words_done(owned);
}

static bool has_suffix(const char *text, const char *suffix) {
        size_t n = strlen(text), m = strlen(suffix);

        return n >= m && strcmp(text + n - m, suffix) == 0;
}

/* Only an image has alternative paths for java. A host names exactly one. */
bool launch_is_in_image(const Launch *launch) {
        return launch->other_java.n > 0;
}

/* The HTTP bridge is compiled for Java 21 from its release 1.0 on. */
static int java_needed(const Launch *launch) {
        /* An adopted node has run with its java before. */
        if (launch->class_path)
                return 0;
        _cleanup_(owned_done) Words jars = paths_matching(launch->libs, "*kafka-bridge-[1-9]*.jar");

        return jars.n > 0 ? 21 : 17;
}

/* The caller frees the text. */
static char *java_remedy(const Launch *launch) {
        int needed = java_needed(launch);

        if (launch->class_path)
                return text_format("the node was adopted with it, so install it again");
        if (launch_is_in_image(launch))
                return text_format("name an image with Java %d, in the spec or in the settings of "
                                   "the platform",
                                   needed);
        _cleanup_(text_free) char *java =
                launch->runtimes ? runtime_find(launch->runtimes, needed) : NULL;
        return java ? text_format("set 'java: %s' in /etc/millrace/hostd.yaml", java)
                    : text_format(
                              "install a Java %d runtime or set 'java' in /etc/millrace/hostd.yaml",
                              needed);
}

static const char *libs_remedy(const Launch *launch) {
        return launch_is_in_image(launch)
                       ? "name an image that has the software there, in the spec or "
                         "in the settings of the platform"
                       : "the distribution is missing or incomplete, see "
                         "'distributions' in /etc/millrace/hostd.yaml";
}

/* What is wrong with java, or NULL. An unknown version passes. The caller frees the text. */
static char *java_fault(const Launch *launch) {
        const char *java = launch->java;
        struct stat st;

        if (stat(java, &st) < 0)
                return text_format("java not found at %s%s%s", java, errno == ENOENT ? "" : ": ",
                                   errno == ENOENT ? "" : strerror(errno));
        if (!S_ISREG(st.st_mode) || access(java, X_OK) < 0)
                return text_format("%s is not a program that can be run", java);
        int version = runtime_version(java), needed = java_needed(launch);
        return version < 0 || version >= needed
                       ? NULL
                       : text_format("%s is java %d, and %d is needed", java, version, needed);
}

static int java_fail(const Launch *launch, char *take_fault, Failure *failure) {
        _cleanup_(text_free) char *fault = take_fault, *remedy = java_remedy(launch);

        return failure_set(failure, LAUNCH_NO_SOFTWARE, "%s; %s", fault, remedy);
}

static int libs_check(const Launch *launch, Failure *failure) {
        _cleanup_(directory_close) DIR *directory = opendir(launch->libs);

        if (!directory)
                return failure_set(failure, LAUNCH_NO_SOFTWARE, "cannot open %s: %s; %s",
                                   launch->libs, strerror(errno), libs_remedy(launch));
        for (const struct dirent *entry; (entry = readdir(directory));)
                if (has_suffix(entry->d_name, ".jar"))
                        return 0;
        return failure_set(failure, LAUNCH_NO_SOFTWARE, "%s holds no jars; %s", launch->libs,
                           libs_remedy(launch));
}

/* In an image, JAVA_HOME takes precedence. */
static void take_image_java(Launch *launch) {
        const char *home = launch_is_in_image(launch) ? getenv("JAVA_HOME") : NULL;
        _cleanup_(text_free) char *java = home ? text_format("%s/bin/java", home) : NULL;

        if (!java || access(java, X_OK) < 0)
                return;
        launch->java = TAKE(java);
        words_add(&launch->made, launch->java);
}

void java_find(Launch *launch) {
        take_image_java(launch);
        for (size_t i = 0; i < launch->other_java.n && access(launch->java, X_OK) < 0; i++)
                if (access(launch->other_java.items[i], X_OK) == 0)
                        launch->java = launch->other_java.items[i];
}

int java_check(const Launch *launch, Failure *failure) {
        char *fault = java_fault(launch);

        if (fault)
                return java_fail(launch, fault, failure);
        return launch->class_path ? 0 : libs_check(launch, failure);
}

static void owned_add(Words *words, Words *owned, char *take_word) {
        words_add(words, take_word);
        words_add(owned, take_word);
}

static void words_add_all(Words *words, const Words *more) {
        for (size_t i = 0; i < more->n; i++)
                words_add(words, more->items[i]);
}

static void archive_add(const Launch *launch, Words *words, Words *owned) {
        if (!launch->archive || access(launch->archive, R_OK) < 0)
                return;
        owned_add(words, owned, text_format("-XX:SharedArchiveFile=%s", launch->archive));
        words_add(words, "-Xshare:auto");
}

/* Agent jars stay off the class path, because their bundled libraries can conflict with others.
 * java adds an agent's jar itself when the agent is used. */
static int is_library(const struct dirent *entry) {
        return has_suffix(entry->d_name, ".jar") && !strstr(entry->d_name, "javaagent") &&
               !strchr(entry->d_name, ':');
}

/* Java itself expands the asterisk. CLASSPATH comes first, as in Kafka's scripts. */
static char *libs_path(const Launch *launch) {
        const char *first = launch_is_in_image(launch) ? getenv("CLASSPATH") : NULL;

        if (launch_is_in_image(launch) && launch->archive)
                return archive_class_path(launch->libs);
        return first && *first ? text_format("%s:%s/*", first, launch->libs)
                               : text_format("%s/*", launch->libs);
}

static char *class_path(const Launch *launch) {
        char *path = libs_path(launch);
        struct dirent **entries;
        int n = launch->extras ? scandir(launch->extras, &entries, is_library, alphasort) : 0;

        for (int i = 0; i < n; i++) {
                char *longer = text_format("%s:%s/%s", path, launch->extras, entries[i]->d_name);
                free(path);
                path = longer;
                free(entries[i]);
        }
        if (launch->extras && n >= 0)
                free(entries);
        for (size_t i = 0; i < launch->supplied.n; i++) {
                char *longer = text_format("%s:%s/*", path, launch->supplied.items[i]);
                free(path);
                path = longer;
        }
        return path;
}

static void class_add(const Launch *launch, const char *class, Words *words, Words *owned) {
        words_add(words, "-cp");
        if (launch->class_path)
                words_add(words, launch->class_path);
        else
                owned_add(words, owned, class_path(launch));
        words_add(words, class);
}

void java_command(const Launch *launch, Words *ret, Words *ret_owned) {
        words_add(ret, "java");
        archive_add(launch, ret, ret_owned);
        words_add_all(ret, &launch->options);
        class_add(launch, launch->main_class, ret, ret_owned);
        words_add_all(ret, &launch->arguments);
}

/* The prepare command gets the node's system properties, which locate the logging configuration. It
 * does not get the node's heap size or JMX port. */
void java_prepare_command(const Launch *launch, Words *ret, Words *ret_owned) {
        static const char remote[] = "-Dcom.sun.management.";

        words_add(ret, "java");
        archive_add(launch, ret, ret_owned);
        words_add(ret, "-Xmx256m");
        words_add(ret, "-XX:+UseSerialGC");
        words_add(ret, "-XX:TieredStopAtLevel=1");
        /* Otherwise a JVM that cannot start says why on stdout, which is discarded. */
        words_add(ret, "-XX:+DisplayVMOutputToStderr");
        for (size_t i = 0; i < launch->options.n; i++)
                if (has_suffix(launch->options.items[i], "/" FROZEN_OPTIONS_FILE) ||
                    (strncmp(launch->options.items[i], "-D", 2) == 0 &&
                     strncmp(launch->options.items[i], remote, strlen(remote)) != 0))
                        words_add(ret, launch->options.items[i]);
        class_add(launch, launch->prepare_class, ret, ret_owned);
        words_add_all(ret, &launch->prepare_arguments);
}

static void environment_add_default(const char *assignment, Words *environment) {
        for (size_t i = 0; i < environment->n; i++)
                if (strncmp(environment->items[i], assignment, strcspn(assignment, "=") + 1) == 0)
                        return;
        words_add(environment, assignment);
}

/* On a host, the other variables are those of the service manager. */
static bool is_inherited(const Launch *launch, const char *assignment) {
        size_t n = strcspn(assignment, "=");

        for (size_t i = 0; i < launch->environment.n; i++)
                if (strncmp(launch->environment.items[i], assignment, n) == 0 &&
                    !launch->environment.items[i][n])
                        return true;
        return launch_is_in_image(launch) || strncmp(assignment, "TZ=", 3) == 0;
}

static void java_exec(const Launch *launch, const Words *command) {
        _cleanup_(words_done) Words environment = {};

        words_add_all(&environment, &launch->assignments);
        for (char **variable = environ; *variable; variable++)
                if (is_inherited(launch, *variable))
                        words_add(&environment, *variable);
        environment_add_default("PATH=/usr/local/bin:/usr/bin:/bin", &environment);
        environment_add_default("LANG=C.UTF-8", &environment);
        execve(launch->java, (char *const *) (uintptr_t) command->items,
               (char *const *) (uintptr_t) environment.items);
}

/* Runs in the child. Discards stdout, which may contain credentials; stderr goes to the journal. */
_Noreturn static void prepare_child(const Launch *launch, pid_t parent, const Words *command) {
        int null = open("/dev/null", O_RDWR | O_CLOEXEC);

        (void) prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != parent || null < 0 || dup2(null, STDIN_FILENO) < 0 ||
            dup2(null, STDOUT_FILENO) < 0)
                _exit(126);
        java_exec(launch, command);
        fprintf(stderr, "cannot run %s: %s\n", launch->java, strerror(errno));
        _exit(127);
}

static int prepare_outcome(const Launch *launch, int status, Failure *failure) {
        if (WIFSIGNALED(status))
                return failure_set(failure, LAUNCH_NOT_PREPARED,
                                   "%s was killed by signal %d; the storage is not prepared",
                                   launch->prepare_class, WTERMSIG(status));
        if (WEXITSTATUS(status) != 0)
                return failure_set(failure, LAUNCH_NOT_PREPARED,
                                   "%s failed with exit code %d; the lines above say why, and the "
                                   "storage is not prepared",
                                   launch->prepare_class, WEXITSTATUS(status));
        if (!storage_is_prepared(launch))
                return failure_set(failure, LAUNCH_NOT_PREPARED,
                                   "%s succeeded, but %s is still missing", launch->prepare_class,
                                   launch->prepared);
        return 0;
}

int java_prepare(const Launch *launch, Failure *failure) {
        _cleanup_(words_done) Words command = {};
        _cleanup_(owned_done) Words owned = {};
        pid_t self = getpid();
        int status;

        notify_send("STATUS=preparing the storage\nEXTEND_TIMEOUT_USEC=300000000");
        java_prepare_command(launch, &command, &owned);

        pid_t child = fork();
        if (child < 0)
                return failure_set(failure, LAUNCH_NOT_PREPARED, "cannot start %s: %s",
                                   launch->java, strerror(errno));
        if (child == 0)
                prepare_child(launch, self, &command);
        while (waitpid(child, &status, 0) < 0)
                if (errno != EINTR)
                        return failure_set(failure, LAUNCH_NOT_PREPARED, "lost %s: %s",
                                           launch->prepare_class, strerror(errno));
        return prepare_outcome(launch, status, failure);
}

int java_become(const Launch *launch, Failure *failure) {
        _cleanup_(words_done) Words command = {};
        _cleanup_(owned_done) Words owned = {};

        java_command(launch, &command, &owned);
        java_exec(launch, &command);
        return java_fail(launch, text_format("cannot run %s: %s", launch->java, strerror(errno)),
                         failure);
}
