#include "jvm.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <time.h>

#include "files.h"
#include "sdk/str.h"

#define TEXT_MAX ((size_t) 256 * 1024)
#define NS INT64_C(1000000000)
#define JVMS_MAX 256U
#define DELETED " (deleted)"

DEFINE_CLEANUP(DIR *, closedir);

/* The non-empty pieces of a text. */
static MrStrings split(MrArena *arena, const char *text, size_t size, char separator) {
        size_t n = 0, most = 1;

        for (size_t i = 0; i < size; i++)
                most += text[i] == separator;
        const char **items = mr_arena_new_array(arena, const char *, most);
        for (size_t i = 0, start = 0; i <= size; i++) {
                if (i < size && text[i] != separator)
                        continue;
                if (i > start)
                        items[n++] = mr_arena_strndup(arena, text + start, i - start);
                start = i + 1;
        }
        return (MrStrings){.items = items, .n = n};
}

/* Empty if the file is unreadable or too long. */
static MrStrings read_pieces(int process, const char *name, char separator, MrArena *arena) {
        _cleanup_fd_ int fd = openat(process, name, O_RDONLY | O_CLOEXEC);
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        char chunk[4096];
        ssize_t n = -1;

        while (fd >= 0 && (n = read(fd, chunk, sizeof(chunk))) > 0 && text.size < TEXT_MAX)
                mr_buf_append(&text, chunk, (size_t) n);
        return split(arena, mr_buf_text(&text), n == 0 ? text.size : 0, separator);
}

static const char *read_link(int process, const char *name, MrArena *arena) {
        char path[PATH_MAX] = {};

        if (readlinkat(process, name, path, sizeof(path) - 1) <= 0)
                return NULL;
        if (mr_ends_with(path, DELETED))
                path[strlen(path) - strlen(DELETED)] = '\0';
        return mr_arena_strdup(arena, path);
}

static const char *after_prefix(MrStrings lines, const char *prefix) {
        for (size_t i = 0; i < lines.n; i++)
                if (mr_starts_with(lines.items[i], prefix))
                        return lines.items[i] + strlen(prefix);
        return "";
}

/* The four ids differ in a set-id program, whose arguments another user chose. */
static bool read_id(const char *line, MrArena *arena, unsigned *ret) {
        MrStrings ids = split(arena, line, strlen(line), '\t');
        int64_t id;

        if (ids.n != 4 || mr_parse_int(ids.items[0], &id) < 0)
                return false;
        for (size_t i = 1; i < ids.n; i++)
                if (!mr_streq(ids.items[i], ids.items[0]))
                        return false;
        *ret = (unsigned) id;
        return true;
}

static bool read_user(int process, MrArena *arena, HostJvm *jvm) {
        MrStrings status = read_pieces(process, "status", '\n', arena);
        const char *line = after_prefix(status, "Groups:\t");
        MrStrings words = split(arena, line, strlen(line), ' ');
        gid_t *groups = mr_arena_new_array(arena, gid_t, words.n + 1);
        int64_t id;

        for (size_t i = 0; i < words.n; i++)
                if (mr_parse_int(words.items[i], &id) >= 0)
                        groups[jvm->n_groups++] = (gid_t) id;
        jvm->groups = groups;
        return read_id(after_prefix(status, "Uid:"), arena, &jvm->uid) &&
               read_id(after_prefix(status, "Gid:"), arena, &jvm->gid);
}

/* The unit is the first name after the slices. Its processes may choose the names below it. */
static const char *unit_of_cgroup(const char *path, MrArena *arena) {
        MrStrings names = split(arena, path, strlen(path), '/');

        for (size_t i = 0; i < names.n && !mr_streq(names.items[i], "user.slice"); i++)
                if (!mr_ends_with(names.items[i], ".slice"))
                        return mr_ends_with(names.items[i], ".service") ? names.items[i] : NULL;
        return NULL;
}

static const char *read_unit(int process, MrArena *arena) {
        static const char legacy[] = ":name=systemd:";
        MrStrings lines = read_pieces(process, "cgroup", '\n', arena);

        for (size_t i = 0; i < lines.n; i++) {
                const char *rest = strchrnul(lines.items[i], ':');
                if (mr_starts_with(rest, legacy))
                        return unit_of_cgroup(rest + strlen(legacy), arena);
        }
        return unit_of_cgroup(after_prefix(lines, "0::"), arena);
}

static int64_t read_start(int process, MrArena *arena) {
        enum { START_FIELD = 21 };
        MrStrings fields = read_pieces(process, "stat", ' ', arena);
        struct timespec uptime, now;
        int64_t ticks;

        if (fields.n <= START_FIELD || mr_parse_int(fields.items[START_FIELD], &ticks) < 0 ||
            clock_gettime(CLOCK_BOOTTIME, &uptime) < 0 || clock_gettime(CLOCK_REALTIME, &now) < 0)
                return time(NULL);
        /* Whole seconds would differ from one reading to the next. */
        int64_t boot_ns = (now.tv_sec - uptime.tv_sec) * NS + now.tv_nsec - uptime.tv_nsec;
        return (boot_ns + ticks * (NS / sysconf(_SC_CLK_TCK))) / NS;
}

const char *host_jvm_path(const HostJvm *jvm, MrArena *arena, const char *path) {
        if (path[0] == '/')
                return path;
        return mr_arena_strf(arena, "%s/%s", mr_streq(jvm->cwd, "/") ? "" : jvm->cwd, path);
}

static void set_class_path(HostJvm *jvm, const char *text, MrArena *arena) {
        MrStrings entries = split(arena, text, strlen(text), ':');
        const char **items = mr_arena_new_array(arena, const char *, entries.n + 1);
        size_t size = 0, n = 0;

        for (; n < entries.n && size < 2 * TEXT_MAX; n++) {
                items[n] = host_jvm_path(jvm, arena, entries.items[n]);
                size += strlen(items[n]);
        }
        jvm->class_path = (MrStrings){.items = items, .n = n};
}

static void parse_command(HostJvm *jvm, MrStrings words, MrArena *arena) {
        static const char *const paths[] = {"-cp", "-classpath", "--class-path"};
        static const char *const opaque[] = {"-jar", "-m", "--module"};
        const char **options = mr_arena_new_array(arena, const char *, words.n);
        const char *class_path = after_prefix(jvm->environment, "CLASSPATH=");

        jvm->command = words.items[0];
        jvm->options.items = options;
        for (size_t i = 1; i < words.n && !jvm->main_class; i++) {
                const char *word = words.items[i];
                bool has_next = i + 1 < words.n;
                if (word[0] == '@' || mr_is_among(word, opaque, MR_ELEMENTS(opaque)))
                        break;
                if (word[0] != '-') {
                        jvm->main_class = word;
                        jvm->arguments = (MrStrings){words.items + i + 1, words.n - i - 1};
                } else if (has_next && mr_is_among(word, paths, MR_ELEMENTS(paths)))
                        class_path = words.items[++i];
                else if (mr_starts_with(word, "--class-path="))
                        class_path = strchr(word, '=') + 1;
                else if (has_next && mr_starts_with(word, "--add-") && !strchr(word, '='))
                        options[jvm->options.n++] =
                                mr_arena_strf(arena, "%s=%s", word, words.items[++i]);
                else
                        options[jvm->options.n++] = word;
        }
        set_class_path(jvm, class_path, arena);
}

/* The descriptor stays with this process, even if its id is reused. */
static int process_open(const char *root, pid_t pid) {
        _cleanup_free_ char *path = mr_strf("%s/proc/%d", root, (int) pid);

        return open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* A process that has ended has no command line. */
static bool is_named_java(int process, MrArena *arena) {
        MrStrings words = read_pieces(process, "cmdline", '\0', arena),
                  name = read_pieces(process, "comm", '\n', arena);

        return words.n > 0 && (mr_starts_with(basename(words.items[0]), "java") ||
                               (name.n > 0 && mr_streq(name.items[0], "java")));
}

bool host_jvm_read(const char *root, pid_t pid, MrArena *arena, HostJvm *ret) {
        _cleanup_fd_ int process = process_open(root, pid);

        if (process < 0)
                return false;
        HostJvm jvm = {.pid = pid, .java = read_link(process, "exe", arena)};
        if (!jvm.java || !mr_ends_with(jvm.java, "/java") || !is_named_java(process, arena))
                return false;
        jvm.unit = read_unit(process, arena);
        jvm.cwd = read_link(process, "cwd", arena);
        if (!jvm.cwd || !read_user(process, arena, &jvm))
                return false;
        jvm.since = read_start(process, arena);
        jvm.environment = read_pieces(process, "environ", '\0', arena);
        MrStrings words = read_pieces(process, "cmdline", '\0', arena);
        /* It may have become a set-id program meanwhile. */
        if (words.n == 0 || !mr_streq(jvm.java, read_link(process, "exe", arena)))
                return false;
        parse_command(&jvm, words, arena);
        *ret = jvm;
        return true;
}

/* Returns 0 after the last process. `proc` may be NULL. */
static pid_t next_pid(DIR *proc) {
        int64_t pid;

        for (const struct dirent *entry; proc && (entry = readdir(proc));)
                if (mr_parse_int(entry->d_name, &pid) >= 0)
                        return (pid_t) pid;
        return 0;
}

size_t host_jvms_list(const char *root, MrArena *arena, HostJvm **ret) {
        HostJvm *jvms = mr_arena_new_array(arena, HostJvm, JVMS_MAX);
        _cleanup_(closedirp) DIR *proc = opendir(mr_arena_strf(arena, "%s/proc", root));
        size_t n = 0;

        for (pid_t pid; n < JVMS_MAX && (pid = next_pid(proc)) > 0;)
                n += host_jvm_read(root, pid, arena, &jvms[n]);
        *ret = jvms;
        return n;
}

HostJvmSign host_jvm_find(const char *root, const char *unit) {
        _cleanup_(mr_arena_wipep) MrArena *arena = mr_arena_new();
        _cleanup_(closedirp) DIR *proc = opendir(mr_arena_strf(arena, "%s/proc", root));

        for (pid_t pid; (pid = next_pid(proc)) > 0;) {
                _cleanup_fd_ int process = process_open(root, pid);
                if (process >= 0 && mr_streq(read_unit(process, arena), unit) &&
                    is_named_java(process, arena))
                        return (HostJvmSign){pid, read_start(process, arena)};
        }
        return (HostJvmSign){};
}
