#include "inspect.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "host/common/files.h"
#include "host/hostd/observe/facts.h"
#include "node-files.h"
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

static MrTree *describe(const char *root, const HostJvm *jvm, MrArena *arena, Budget *budget) {
        MrTree *process = read_as_user(root, jvm, arena, budget) ?: mr_tree_new_map();
        const struct passwd *user = getpwuid(jvm->uid);

        mr_tree_set_string(process, "program", host_jvm_program(jvm));
        mr_tree_set_int(process, "pid", jvm->pid);
        mr_tree_set_int(process, "uid", jvm->uid);
        mr_tree_set_string(process, "user", user ? user->pw_name : NULL);
        mr_tree_set_string(process, "unit", jvm->unit);
        return process;
}

MrTree *host_inspect_one(const char *root, const HostJvm *jvm, MrArena *arena) {
        return describe(root, jvm, arena, &(Budget){now_usec() + PATIENCE_USEC, ANSWER_MAX});
}

static bool is_never(const HostDistribution *distribution _unused_, void *userdata _unused_) {
        return false;
}

void host_inspect(const char *root, const HostConfig *config, MrBuf *out) {
        _cleanup_(mr_arena_wipep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *answer = mr_tree_new_map();
        MrTree *processes = mr_tree_need_list(answer, "processes");
        Budget budget = {now_usec() + PATIENCE_USEC, ANSWER_MAX};
        HostJvm *jvms;
        size_t n = host_jvms_list(root, NULL, arena, &jvms);

        /* Services come first, so that a user's processes cannot use up their budget. */
        for (size_t i = 0; i < n; i++)
                if (jvms[i].unit && host_jvm_program(&jvms[i]))
                        mr_tree_append(processes, describe(root, &jvms[i], arena, &budget));
        for (size_t i = 0; i < n; i++)
                if (!jvms[i].unit && host_jvm_program(&jvms[i]))
                        mr_tree_append(processes, describe(root, &jvms[i], arena, &budget));
        mr_tree_set(answer, "host", host_facts(root, config, is_never, NULL));
        mr_json_write(answer, 0, out);
}
