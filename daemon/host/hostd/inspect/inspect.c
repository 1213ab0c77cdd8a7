#include "inspect.h"

#include <fcntl.h>
#include <grp.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "host/common/consent.h"
#include "host/common/origin.h"
#include "host/hostd/observe/facts.h"
#include "node-files.h"
#include "process.h"
#include "sdk/str.h"

#define PATIENCE_USEC ((uint64_t) 10 * 1000 * 1000)
#define ANSWER_MAX ((size_t) 3 * 1024 * 1024)
#define NOBODY 65534U

/* What is left for the remaining processes. */
typedef struct Budget {
        uint64_t deadline;
        size_t bytes;
} Budget;

/* The real user stays root, so the JVM's user can neither signal nor trace this process. A JVM of
 * root may be confined, as in a container, so it gets only what everybody can read. */
static bool become_user(const HostJvm *jvm) {
        if (geteuid() != 0)
                return geteuid() == jvm->uid;
        if (jvm->uid == 0)
                return setgroups(0, NULL) == 0 && setegid(NOBODY) == 0 && seteuid(NOBODY) == 0;
        return setgroups(jvm->n_groups, jvm->groups) == 0 && setegid(jvm->gid) == 0 &&
               seteuid(jvm->uid) == 0;
}

static void set_words(MrTree *map, const char *key, MrStrings words) {
        MrTree *list = mr_tree_need_list(map, key);

        for (size_t i = 0; i < words.n; i++)
                mr_tree_append(list, mr_tree_new_string(words.items[i]));
}

static bool child_run(const char *root, const HostJvm *jvm, MrArena *arena, int out) {
        _cleanup_fd_ int top = open(mr_arena_strf(arena, "%s/proc/%d/root", root, (int) jvm->pid),
                                    O_PATH | O_DIRECTORY | O_CLOEXEC);
        _cleanup_(mr_tree_freep) MrTree *process = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        HostJvm again;

        /* Another user's process may have got the id. */
        if (top < 0 || !host_jvm_read(root, jvm->pid, arena, &again) || again.uid != jvm->uid ||
            !become_user(jvm))
                return false;
        mr_tree_set_string(process, "cwd", jvm->cwd);
        set_words(process, "options", jvm->options);
        set_words(process, "arguments", jvm->arguments);
        MrTree *variables = mr_tree_need_list(process, "variables");
        for (size_t i = 0; i < jvm->environment.n; i++) {
                const char *pair = jvm->environment.items[i];
                mr_tree_append(variables, mr_tree_new_string_n(pair, strcspn(pair, "=")));
        }
        host_jvm_files(jvm, top, arena, process);
        mr_json_write(process, 0, &text);
        return fd_write_all(out, text.data, text.size) >= 0;
}

static MrTree *child_answer(int fd, Budget *budget) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        char chunk[4096];

        while (text.size < budget->bytes) {
                ssize_t n = read(fd, chunk, sizeof(chunk));
                if (n <= 0) {
                        budget->bytes -= text.size;
                        return mr_json_parse(text.data);
                }
                mr_buf_append(&text, chunk, (size_t) n);
        }
        return NULL;
}

/* A child does the reading, because a file system may hang. NULL if it fails. */
static MrTree *read_as_user(const char *root, const HostJvm *jvm, MrArena *arena, Budget *budget) {
        uint64_t now = now_usec();
        int ends[2];

        if (now >= budget->deadline || pipe2(ends, O_CLOEXEC) < 0)
                return NULL;
        _cleanup_fd_ int from = ends[0];
        pid_t child = fork();
        if (child == 0) {
                alarm((unsigned) ((budget->deadline - now) / 1000000) + 1);
                _exit(!child_run(root, jvm, arena, ends[1]));
        }
        fd_close(&ends[1]);
        if (child < 0)
                return NULL;
        MrTree *answer = child_answer(from, budget);
        (void) kill(child, SIGKILL);
        (void) waitpid(child, NULL, 0);
        return answer;
}

typedef struct Reading {
        const HostInspectArgs *args;
        MrArena *arena;
        Budget budget;
        HostJvm *jvms;
        size_t n_jvms;
        MrList origins;
        MrTree *answer;
} Reading;

static MrTree *describe(Reading *reading, const HostJvm *jvm) {
        MrTree *process = read_as_user(reading->args->root, jvm, reading->arena, &reading->budget)
                                  ?: mr_tree_new_map();
        int64_t n = 0;

        for (size_t i = 0; i < reading->n_jvms; i++)
                n += mr_streq(reading->jvms[i].unit, jvm->unit);
        mr_tree_set_int(process, "jvms", n);
        host_process_describe(reading->args, jvm, reading->arena, process);
        return process;
}

static bool is_being_adopted(const Reading *reading, const char *unit) {
        const HostOrigin *origins = reading->origins.items;

        for (size_t i = 0; i < reading->origins.n; i++)
                if (mr_streq(origins[i].service, unit) && !origins[i].is_finished)
                        return true;
        return false;
}

static void add(Reading *reading, const HostJvm *jvm) {
        const char *root = reading->args->root, *unit = jvm->unit;
        bool has_begun = is_being_adopted(reading, unit);

        if (!host_jvm_program(jvm) ||
            (unit && !has_begun && host_service_is_managed(root, unit, reading->arena)))
                return;
        if (reading->args->is_for_root || has_begun ||
            (unit && host_consent_read(root, unit, reading->arena, NULL)))
                mr_tree_append(mr_tree_get(reading->answer, "processes"), describe(reading, jvm));
        else
                mr_tree_append(mr_tree_need_list(reading->answer, "withheld"),
                               mr_tree_new_string(unit ?: ""));
}

static bool is_never(const HostDistribution *distribution _unused_, void *userdata _unused_) {
        return false;
}

void host_inspect(const HostInspectArgs *args, MrBuf *out) {
        _cleanup_(mr_arena_wipep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *answer = mr_tree_new_map();
        Reading reading = {args, arena, {now_usec() + PATIENCE_USEC, ANSWER_MAX}, .answer = answer};

        mr_tree_need_list(answer, "processes");
        reading.n_jvms = host_jvms_list(args->root, arena, &reading.jvms);
        (void) !host_origins_read(args->root, arena, &reading.origins, NULL);
        /* Services come first, so that a user's processes cannot use up their budget. */
        for (size_t i = 0; i < reading.n_jvms; i++)
                if (reading.jvms[i].unit)
                        add(&reading, &reading.jvms[i]);
        for (size_t i = 0; i < reading.n_jvms; i++)
                if (!reading.jvms[i].unit)
                        add(&reading, &reading.jvms[i]);
        mr_tree_set(answer, "host", host_facts(args->root, args->config, is_never, NULL));
        mr_json_write(answer, 0, out);
}
