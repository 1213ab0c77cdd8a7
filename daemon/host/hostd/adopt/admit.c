/* Decides which services may be adopted. The caller gains the user of the service, and can stop it.
 * So root must have given the unit that user, and its only JVM must be a node. A process that a
 * user starts through cron or a login does not pass. */

#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "adopt.h"
#include "host/hostd/inspect/node-files.h"
#include "sdk/part.h"
#include "sdk/str.h"

#define USUAL_JAVA "/usr/bin/java"
/* The kernel's limit for one argument. */
#define CLASS_PATH_MAX ((size_t) 128 * 1024)
/* From systemd's dynamic users to nobody. */
#define SHARED_UID_MIN 61184U
#define SHARED_UID_MAX 65535U

static int user_admit(const HostJvm *jvm, const char *unit_user, MrArena *arena, HostOrigin *origin,
                      MrError *err) {
        const struct passwd *user = getpwuid(jvm->uid);

        if (jvm->uid == 0 || !user || (jvm->uid >= SHARED_UID_MIN && jvm->uid <= SHARED_UID_MAX) ||
            mr_starts_with(user->pw_name, "millrace") ||
            !mr_matches(user->pw_name, "[A-Za-z0-9_][A-Za-z0-9_.@-]*"))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s runs as %s, and a node needs a user of its own; on one node at "
                               "a time, stop it, give its files to such a user, set User=, and "
                               "start it",
                               jvm->unit, user ? user->pw_name : "a user without a name");
        if (!mr_streq(unit_user, user->pw_name) &&
            !mr_streq(unit_user, mr_arena_strf(arena, "%u", jvm->uid)))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the JVM in %s runs as %s, but the unit does not; give the node a "
                               "unit with User=%s",
                               jvm->unit, user->pw_name, user->pw_name);
        int64_t *groups = mr_arena_new_array(arena, int64_t, jvm->n_groups + 1);
        for (size_t i = 0; i < jvm->n_groups; i++)
                groups[i] = jvm->groups[i];
        origin->user = mr_arena_strdup(arena, user->pw_name);
        origin->gid = jvm->gid;
        origin->groups = (MrInts){.items = groups, .n = jvm->n_groups};
        return 0;
}

/* A link outlasts an update of Java, which may have removed the running program already. */
static const char *java_of(const HostJvm *jvm) {
        _cleanup_free_ char *usual = realpath(USUAL_JAVA, NULL);

        if (jvm->command[0] == '/')
                return jvm->command;
        return mr_streq(usual, jvm->java) || access(jvm->java, F_OK) < 0 ? USUAL_JAVA : jvm->java;
}

static const char *class_path_of(const HostJvm *jvm, MrArena *arena) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < jvm->class_path.n; i++)
                mr_buf_printf(&text, "%s%s", i > 0 ? ":" : "", jvm->class_path.items[i]);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

static bool is_in_home(const char *path) {
        _cleanup_free_ char *bare = mr_strndup(path, strcspn(path, "*")),
                            *real = realpath(bare, NULL);

        return mr_below(path, "/home") || (real && mr_below(real, "/home"));
}

static bool reads_home(const HostOrigin *origin, const HostJvm *jvm, const MrStrings *files) {
        bool reads = is_in_home(origin->java) || is_in_home(jvm->cwd);

        for (size_t i = 0; i < jvm->class_path.n; i++)
                reads = reads || is_in_home(jvm->class_path.items[i]);
        for (size_t i = 0; i < origin->directories.n; i++)
                reads = reads || is_in_home(origin->directories.items[i].value);
        for (size_t i = 0; i < files->n; i++)
                reads = reads || is_in_home(files->items[i] ?: "");
        return reads;
}

static int software_admit(const char *root, const HostJvm *jvm, MrArena *arena, HostOrigin *origin,
                          MrError *err) {
        origin->java = java_of(jvm);
        origin->class_path = class_path_of(jvm, arena);
        origin->cwd = host_directory_is_plain(jvm->cwd) ? jvm->cwd : NULL;
        if (!host_jvm_shares_path(root, jvm, "/"))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s runs in a container or chroot; run it on the host first",
                               jvm->unit);
        if (!host_text_is_line(origin->java) || !host_text_is_line(origin->class_path) ||
            jvm->class_path.n == 0 || strlen(origin->class_path) >= CLASS_PATH_MAX)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the class path of %s is empty, too long, or has a control "
                               "character; correct it, and restart the node",
                               jvm->unit);
        return 0;
}

/* Two nodes on one service would be two processes on one directory. */
static int others_check(const char *root, const HostStep *step, MrArena *arena, MrError *err) {
        MrList list;

        int r = host_origins_read(root, arena, &list, err);
        for (size_t i = 0; r >= 0 && i < list.n; i++) {
                const HostOrigin *other = (const HostOrigin *) list.items + i;
                if (mr_streq(other->service, step->service) && !other->is_finished)
                        r = mr_fail(err, MR_TRANSIENT, NULL,
                                    "%s is being adopted as %s already; undo that adoption first",
                                    step->service, other->instance);
        }
        return r;
}

int host_origin_admit(const char *root, const HostStep *step, const char *unit_user, MrArena *arena,
                      HostOrigin *ret, MrError *err) {
        const HostMarker *volumes = step->volumes.items;
        HostJvm *jvm;
        int r;

        if (host_jvms_list(root, step->service, arena, &jvm) != 1 ||
            !mr_streq(host_jvm_program(jvm), step->class_name))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s does not run %s as its only JVM; start it, or correct the "
                               "service in the spec",
                               step->service, step->class_name);
        *ret = (HostOrigin){.instance = step->instance,
                            .class_name = step->class_name,
                            .service = step->service,
                            .owner = step->owner,
                            .cluster_id = step->cluster_id,
                            .version = step->version};
        for (size_t i = 0; i < step->volumes.n; i++)
                mr_pairs_set(arena, &ret->directories, volumes[i].claim, volumes[i].directory);
        if ((r = user_admit(jvm, unit_user, arena, ret, err)) < 0 ||
            (r = software_admit(root, jvm, arena, ret, err)) < 0 ||
            (r = others_check(root, step, arena, err)) < 0)
                return r;
        ret->reads_home = reads_home(ret, jvm, &step->files);
        return host_directories_check(root, jvm, step, arena, err);
}

int host_origin_check_unchanged(const char *root, const HostOrigin *origin, MrArena *arena,
                                MrError *err) {
        HostJvm *jvm;
        size_t n = host_jvms_list(root, origin->service, arena, &jvm);
        const struct passwd *user = getpwnam(origin->user);

        if (n == 0 || (n == 1 && user && user->pw_uid == jvm->uid &&
                       mr_streq(class_path_of(jvm, arena), origin->class_path)))
                return 0;
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "the user or the jars of %s have changed since the adoption began; undo "
                       "the adoption, and inspect the cluster again",
                       origin->service);
}
