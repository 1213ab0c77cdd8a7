/* Carries out one action. The daemon may die at any line, so each action can be repeated.
 *
 * A node's process locks a file for as long as it lives, and the kernel names the lock's holder. A
 * stored pid could belong to a stranger by now. The lock also keeps a node from running twice. */

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>

#include "fd.h"
#include "processes.h"
#include "str.h"

/* The last node of a deleted cluster waits for a quorum that is gone. */
#define REMOVAL_STOP_SEC 30

/* --- stopping */

/* The descriptor stays with one process, even if its pid is reused before the signal. */
static void signal_holder(const char *lock, pid_t pid, int number) {
        _cleanup_(fd_close) int fd = (int) syscall(SYS_pidfd_open, pid, 0);

        if (fd >= 0 && disk_lock_holder(lock, NULL) == pid)
                (void) syscall(SYS_pidfd_send_signal, fd, number, NULL, 0);
}

int apply_stop(const Config *config, const char *node, bool is_removed, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *lock = node_path(arena, config, node, "lock"),
                   *path = node_path(arena, config, node, "run.json");
        _cleanup_(mr_tree_freep) MrTree *run = disk_read_json(path, err) ?: mr_tree_new_map();
        pid_t pid = disk_lock_holder(lock, err);
        struct timespec now; /* by a clock that cannot be set */

        if (err->kind != MR_OK)
                return -EIO;
        (void) clock_gettime(CLOCK_MONOTONIC, &now);
        if (mr_tree_get(run, "deadline")) {
                if (pid > 0 && now.tv_sec > mr_tree_get_int(run, "deadline", 0))
                        signal_holder(lock, pid, SIGKILL);
                return pid > 0;
        }
        /* The record comes first. Otherwise the next daemon could count on a node that is ending.
         */
        mr_tree_set_int(run, "deadline",
                        now.tv_sec + (is_removed ? REMOVAL_STOP_SEC
                                                 : mr_tree_get_int(run, "stop_timeout_sec", 0)));
        int r = disk_write_json(path, run, err);
        if (r >= 0 && pid > 0)
                signal_holder(lock, pid, SIGTERM);
        return r < 0 ? r : pid > 0;
}

/* --- starting */

/* All that the child needs. It may not allocate, because the daemon has threads. */
typedef struct Launch {
        const char *lock, *log, *filled, *script;
        char **prepare; /* NULL: the disk is formatted */
} Launch;

static char **command_of(MrArena *arena, const Config *config, const MrTree *options,
                         const char *class, const MrTree *arguments) {
        char **words = mr_arena_new_array(arena, char *,
                                          mr_tree_size(options) + mr_tree_size(arguments) + 5),
             **at = words;

        *at++ = mr_arena_strdup(arena, config->java);
        for (size_t i = 0; i < mr_tree_size(options); i++)
                *at++ = mr_arena_strdup(arena, mr_tree_string(mr_tree_at(options, i)));
        *at++ = mr_arena_strdup(arena, "-cp");
        *at++ = mr_arena_strf(arena, "%s/*", config->libs);
        *at++ = mr_arena_strdup(arena, class);
        for (size_t i = 0; i < mr_tree_size(arguments); i++)
                *at++ = mr_arena_strdup(arena, mr_tree_string(mr_tree_at(arguments, i)));
        return words;
}

/* Only a disk that never had data is formatted. The script checks the others again, but a restart
 * must know before its stop that the node can start. */
static int check_disk(MrArena *arena, const Config *config, const char *claim, const MrTree *body,
                      bool *ret_is_new, MrError *err) {
        const MrTree *lines = mr_tree_get(body, "marker_lines");
        const char *path = mr_arena_strf(arena, "%s/%s", claim_path(arena, config, claim, "data"),
                                         mr_tree_get_string(body, "marker") ?: ""),
                   *marker = body ? disk_read(arena, path, err) : NULL;

        if (!body || (!marker && disk_has(claim_path(arena, config, claim, "filled"), err)))
                return mr_fail(err, MR_TRANSIENT, NULL, "%s has lost its data", claim);
        for (size_t i = 0; marker && i < mr_tree_size(lines); i++) {
                const char *line = mr_tree_string(mr_tree_at(lines, i)) ?: "";
                if (!strstr(mr_arena_strf(arena, "\n%s\n", marker),
                            mr_arena_strf(arena, "\n%s\n", line)))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%s does not say %s; bring back the node's own disk", path,
                                       line);
        }
        *ret_is_new = !marker;
        return err->kind == MR_OK ? 0 : -EIO;
}

/* Otherwise the node would count as running, and its clients would reach another program. */
static int check_ports(const MrTree *body, MrError *err) {
        const char *address = mr_tree_get_string(body, "address");
        const MrTree *ports = mr_tree_get(body, "ports");

        for (size_t i = 0; i < mr_tree_size(ports); i++) {
                int port = (int) mr_tree_int(mr_tree_at(ports, i), 0);
                if (observe_listener(address, port))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%s:%d is taken; stop the program that listens there",
                                       address, port);
        }
        return 0;
}

static bool prepare_succeeds(char **command) {
        int status;
        pid_t pid = fork();

        if (pid == 0) {
                (void) prctl(PR_SET_PDEATHSIG, SIGKILL);
                execv(command[0], command);
                _exit(127);
        }
        return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

/* The node must outlive the daemon and its terminal, and must not keep its sockets open. */
__attribute__((noreturn)) static void run_child(const Launch *launch, int ready) {
        sigset_t none;

        sigemptyset(&none);
        if (setsid() < 0 || sigprocmask(SIG_SETMASK, &none, NULL) < 0 ||
            dup2(open("/dev/null", O_RDONLY), 0) < 0 ||
            dup2(open(launch->log, O_WRONLY | O_CREAT | O_APPEND, 0600), 1) < 0 || dup2(1, 2) < 0 ||
            dup2(ready, 3) < 0)
                _exit(126);
        closefrom(4);
        if (lockf(open(launch->lock, O_WRONLY | O_CREAT, 0600), F_TLOCK, 0) < 0)
                _exit(126);
        close(3);
        if ((launch->prepare && !prepare_succeeds(launch->prepare)) ||
            fsync(open(launch->filled, O_WRONLY | O_CREAT | O_CLOEXEC, 0600)) < 0)
                _exit(126);
        execl("/bin/sh", "sh", launch->script, (char *) NULL);
        _exit(127);
}

/* The loop reaps the child. The next observation shows that it has ended. */
static int on_child_end(sd_event_source *source _unused_, const siginfo_t *info _unused_,
                        void *userdata _unused_) {
        return 0;
}

/* Returns once the child has its lock, so that the next observation sees it. */
static int spawn(sd_event *event, const Launch *launch, MrError *err) {
        int ready[2];

        if (pipe2(ready, O_CLOEXEC) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot make a pipe");
        pid_t pid = fork();
        if (pid == 0)
                run_child(launch, ready[1]);
        int r = pid < 0 ? mr_fail_errno(err, errno, NULL, "cannot start a process") : 0;
        close(ready[1]);
        (void) !read(ready[0], &(char){0}, 1);
        close(ready[0]);
        if (pid > 0)
                (void) sd_event_add_child(event, NULL, pid, WEXITED, on_child_end, NULL);
        return r;
}

/* Starts the node, after a stop if this is a restart. The checks come before that stop. */
static int start(MrPlatform *platform, MrArena *arena, const MrAction *action, MrError *err) {
        const Config *config = &platform->config;
        const char *node = action->node;
        _cleanup_(mr_tree_freep) MrTree *body =
                disk_read_json(node_path(arena, config, node, "process.json"), err);
        const char *claim = mr_tree_get_string(body, "claim");
        const MrTree *directories = mr_tree_get(body, "directories");
        bool is_new = false;

        if (!claim)
                return mr_fail(err, MR_TRANSIENT, NULL, "its process.json is missing");
        if (access(config->java, X_OK) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot run %s", config->java);
        _cleanup_(mr_tree_freep) MrTree *volume =
                disk_read_json(claim_path(arena, config, claim, "claim.json"), err);
        int r = check_disk(arena, config, claim, volume, &is_new, err);
        if (r == 0 && action->verb == MR_VERB_RESTART)
                r = apply_stop(config, node, false, err);
        if (r != 0)
                return r;
        Launch launch = {node_path(arena, config, node, "lock"),
                         node_path(arena, config, node, "log"),
                         claim_path(arena, config, claim, "filled"),
                         node_path(arena, config, node, "start")};
        if (disk_lock_holder(launch.lock, err) > 0 || err->kind != MR_OK)
                return mr_fail(err, MR_TRANSIENT, NULL, "it runs already");
        r = action->verb == MR_VERB_START ? check_ports(body, err) : 0;
        if (r < 0)
                return r;
        (void) mkdir(claim_path(arena, config, claim, "data"), 0700);
        for (size_t i = 0; i < mr_tree_size(directories); i++)
                (void) mkdir(mr_tree_string(mr_tree_at(directories, i)) ?: "", 0700);
        if (is_new)
                launch.prepare =
                        command_of(arena, config, NULL, mr_tree_get_string(body, "prepare_class"),
                                   mr_tree_get(body, "prepare_arguments"));
        char **command =
                command_of(arena, config, mr_tree_get(body, "jvm_options"),
                           mr_tree_get_string(body, "main_class"), mr_tree_get(body, "arguments"));
        mr_tree_set_int(body, "since", time(NULL));
        r = script_write(launch.script, claim_path(arena, config, claim, "data"), volume, command,
                         err);
        if (r >= 0)
                r = disk_write_json(node_path(arena, config, node, "run.json"), body, err);
        return r < 0 ? r : spawn(platform->args.event, &launch, err);
}

/* --- objects */

static int remove_file(const char *path, MrError *err) {
        return unlink(path) == 0 || errno == ENOENT
                       ? 0
                       : mr_fail_errno(err, errno, NULL, "cannot remove %s", path);
}

/* The core's reason to remove a claim may be wrong, so this only moves it. */
static int set_aside(MrArena *arena, const Config *config, const char *claim, MrError *err) {
        const char *from = claim_path(arena, config, claim, "");
        char *to = mr_arena_strf(arena, "%s/removed/%s.XXXXXX", config->root, claim);

        if (!disk_has(from, err))
                return err->kind == MR_OK ? 0 : -EIO;
        (void) mkdir(mr_arena_strf(arena, "%s/removed", config->root), 0700);
        if (!mkdtemp(to) || rename(from, to) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot move %s to %s", from, to);
        return 0;
}

static int apply_volume(MrArena *arena, const Config *config, const MrAction *action,
                        MrError *err) {
        const MrManifest *volume = action->manifest;
        const char *path = claim_path(arena, config, volume->name, "claim.json"),
                   *data = claim_path(arena, config, volume->name, "data"),
                   *marker = mr_tree_get_string(volume->body, "marker") ?: "";
        bool starts_empty = mr_streq(volume->payload, "empty");

        if (action->verb == MR_VERB_REMOVE)
                return set_aside(arena, config, volume->name, err);
        /* Creating never overwrites, and a disk that has come back is not replaced. */
        if ((action->verb == MR_VERB_CREATE && (disk_has(path, err) || disk_has(data, err))) ||
            (starts_empty && disk_has(mr_arena_strf(arena, "%s/%s", data, marker), err)) ||
            err->kind != MR_OK)
                return mr_fail(err, MR_TRANSIENT, NULL, "it has appeared meanwhile");
        int r = starts_empty ? set_aside(arena, config, volume->name, err) : 0;
        return r < 0 ? r : disk_write_json(path, volume->body, err);
}

static int apply_process(MrArena *arena, const Config *config, const MrAction *action,
                         MrError *err) {
        const char *node = action->manifest->name,
                   *path = node_path(arena, config, node, "process.json");

        if (action->verb != MR_VERB_REMOVE)
                return disk_write_json(path, action->manifest->body, err);
        return apply_stop(config, node, true, err) ?: remove_file(path, err);
}

int apply_action(MrPlatform *platform, const MrAction *action, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Config *config = &platform->config;
        const MrManifest *manifest = action->manifest;

        if (action->verb == MR_VERB_STOP)
                return apply_stop(config, action->node, false, err);
        if (action->verb == MR_VERB_START || action->verb == MR_VERB_RESTART)
                return start(platform, arena, action, err);
        if (mr_streq(manifest->kind, "Volume"))
                return apply_volume(arena, config, action, err);
        if (mr_streq(manifest->kind, "Process"))
                return apply_process(arena, config, action, err);
        if (!mr_streq(manifest->kind, "File"))
                return mr_fail(err, MR_INVALID, NULL, "the platform processes has no %s",
                               manifest->kind);
        const char *path =
                file_path(arena, config, manifest->node, mr_below(manifest->name, manifest->node));
        return action->verb == MR_VERB_REMOVE ? remove_file(path, err)
                                              : disk_write(path, manifest->payload, err);
}
