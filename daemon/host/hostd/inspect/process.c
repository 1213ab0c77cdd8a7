/* The caller of an adoption gains the user of the service. So root must have given the unit that
 * user. A process that a user starts through cron or a login does not pass. */

#include "process.h"

#include <dirent.h>
#include <limits.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "host/common/groups.h"
#include "host/hostd/units.h"
#include "node-files.h"
#include "sdk/str.h"

#define USUAL_JAVA "/usr/bin/java"
/* The kernel's limit for one argument. */
#define CLASS_PATH_MAX ((size_t) 128 * 1024)
/* From systemd's dynamic users to nobody. */
#define SHARED_UID_MIN 61184U
#define SHARED_UID_MAX 65535U

typedef struct Process {
        const char *root;
        const HostJvm *jvm;
        MrArena *arena;
        MrTree *tree;
} Process;

_printf_(2, 3) static void refuse(const Process *process, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        mr_tree_append(mr_tree_need_list(process->tree, "obstacles"), mr_tree_new_string(text));
}

bool host_is_same_file(const char *a, const char *b) {
        struct stat one, other;

        return stat(a, &one) == 0 && stat(b, &other) == 0 && one.st_dev == other.st_dev &&
               one.st_ino == other.st_ino;
}

/* Whether a path means the same to the process as to the host. */
static bool shares_path(const Process *process, const char *path) {
        return host_is_same_file(mr_arena_strf(process->arena, "%s%s", process->root, path),
                                 mr_arena_strf(process->arena, "%s/proc/%d/root%s", process->root,
                                               (int) process->jvm->pid, path));
}

/* --- its user */

static bool unit_has_user(const Process *process, sd_bus *bus, const char *name) {
        _cleanup_free_ char *path = NULL, *user = NULL;

        if (sd_bus_path_encode(SYSTEMD_PATH "/unit", process->jvm->unit, &path) < 0 ||
            sd_bus_get_property_string(bus, SYSTEMD_NAME, path, SYSTEMD_SERVICE, "User", NULL,
                                       &user) < 0)
                return false;
        return mr_streq(user, name) ||
               mr_streq(user, mr_arena_strf(process->arena, "%u", process->jvm->uid));
}

static void describe_groups(const Process *process, const char *user) {
        const HostJvm *jvm = process->jvm;
        int64_t *groups = mr_arena_new_array(process->arena, int64_t, jvm->n_groups + 1);
        HostOrigin origin = {.user = user, .gid = jvm->gid, .groups = {groups, jvm->n_groups}};

        mr_tree_set_int(process->tree, "gid", jvm->gid);
        for (size_t i = 0; i < jvm->n_groups; i++) {
                groups[i] = jvm->groups[i];
                mr_tree_append(mr_tree_need_list(process->tree, "groups"),
                               mr_tree_new_int(groups[i]));
        }
        mr_tree_set_string(process->tree, "root_groups",
                           host_groups_like_root(&origin, process->arena));
}

static void describe_user(const Process *process, sd_bus *bus) {
        const HostJvm *jvm = process->jvm;
        const struct passwd *user = getpwuid(jvm->uid);
        const char *name = user ? mr_arena_strdup(process->arena, user->pw_name) : NULL;

        mr_tree_set_int(process->tree, "uid", jvm->uid);
        mr_tree_set_string(process->tree, "user", name);
        if (jvm->uid == 0 || !name || (jvm->uid >= SHARED_UID_MIN && jvm->uid <= SHARED_UID_MAX) ||
            mr_starts_with(name, "millrace") || !mr_matches(name, "[A-Za-z0-9_][A-Za-z0-9_.@-]*"))
                return refuse(process,
                              "the process runs as %s, and a node needs a user of its own; on one "
                              "node at a time, stop it, give its files to such a user, set User=, "
                              "and start it",
                              name ?: "a user without a name");
        if (bus && jvm->unit && !unit_has_user(process, bus, name))
                refuse(process,
                       "the JVM runs as %s, but its unit does not; give the node a unit with "
                       "User=%s",
                       name, name);
        describe_groups(process, name);
}

/* --- its software */

/* A link outlasts an update of Java, which may have removed the running program already. */
static const char *java_of(const HostJvm *jvm) {
        _cleanup_free_ char *usual = realpath(USUAL_JAVA, NULL);

        if (jvm->command[0] == '/')
                return jvm->command;
        return mr_streq(usual, jvm->java) || access(jvm->java, F_OK) < 0 ? USUAL_JAVA : jvm->java;
}

static void describe_software(const Process *process) {
        const HostJvm *jvm = process->jvm;
        _cleanup_buf_ MrBuf class_path = {};

        for (size_t i = 0; i < jvm->class_path.n; i++)
                mr_buf_printf(&class_path, "%s%s", i > 0 ? ":" : "", jvm->class_path.items[i]);
        if (!shares_path(process, "/"))
                refuse(process,
                       "the process runs in a container or chroot; run it on the host first");
        if (class_path.size == 0 || class_path.size >= CLASS_PATH_MAX ||
            !host_text_is_line(java_of(jvm)) || !host_text_is_line(class_path.data))
                return refuse(process, "the class path is empty, too long, or has a control "
                                       "character; correct it, and restart the node");
        mr_tree_set_string(process->tree, "java", java_of(jvm));
        mr_tree_set_string(process->tree, "class_path", class_path.data);
}

/* --- its directories */

static bool has_open_file(const Process *process, const char *directory) {
        DIR *files = opendir(mr_arena_strf(process->arena, "%s/proc/%d/fd", process->root,
                                           (int) process->jvm->pid));
        bool found = false;

        if (!files)
                return false;
        for (const struct dirent *entry; !found && (entry = readdir(files));) {
                char target[PATH_MAX] = {};
                found = readlinkat(dirfd(files), entry->d_name, target, sizeof(target) - 1) > 0 &&
                        mr_below(target, directory);
        }
        closedir(files);
        return found;
}

/* Kafka keeps files open in each directory that it uses. ZooKeeper does not. The stop of a unit
 * deletes its private /tmp and its runtime directory. */
static void describe_directory(const Process *process, const char *name) {
        const char *path = host_jvm_path(process->jvm, process->arena, name);
        _cleanup_free_ char *real =
                realpath(mr_arena_strf(process->arena, "%s%s", process->root, path), NULL);

        if (mr_streq(host_jvm_program(process->jvm), "kafka") &&
            !has_open_file(process, real ?: path))
                return;
        if (!real || mr_below(real, "/run") || !shares_path(process, path))
                return refuse(process,
                              "%s is temporary, or private to the unit; first move the data to a "
                              "place such as /var/lib",
                              name);
        mr_tree_set_string(mr_tree_need_map(process->tree, "used"), name, path);
}

void host_process_describe(const HostInspectArgs *args, const HostJvm *jvm, MrArena *arena,
                           MrTree *tree) {
        const MrTree *directories = mr_tree_get(tree, "directories");
        Process process = {args->root, jvm, arena, tree};

        mr_tree_set_string(tree, "program", host_jvm_program(jvm));
        mr_tree_set_int(tree, "pid", jvm->pid);
        mr_tree_set_string(tree, "unit", jvm->unit);
        describe_user(&process, args->bus);
        describe_software(&process);
        for (size_t i = 0; i < mr_tree_size(directories); i++)
                describe_directory(&process, mr_tree_key(directories, i));
}
