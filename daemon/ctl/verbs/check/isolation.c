/* Whose files the code in a node can read. */

#include <glob.h>
#include <pwd.h>
#include <string.h>

#include "ctl/verbs/check/check.h"
#include "host/common/consent.h"
#include "host/common/jvm.h"
#include "launch/isolate.h"
#include "sdk/str.h"

/* A hand-installed Kafka often runs as the user of our nodes. Only root can see it. */
static void check_shared_users(Check *check) {
        _cleanup_(mr_arena_wipep) MrArena *arena = mr_arena_new();
        HostJvm *jvms;

        for (size_t i = 0, n = host_jvms_list(check->root, arena, &jvms); i < n; i++) {
                const struct passwd *user = getpwuid(jvms[i].uid);
                if (jvms[i].unit && user &&
                    mr_matches(user->pw_name, "kafka|zookeeper|kafka-connect") &&
                    !host_service_instance(check->root, jvms[i].unit, arena))
                        check_add(
                                check, CHECK_WARN, "adopt that service, or give it another user",
                                "%s runs as %s, as millrace's nodes do, so they can read its files",
                                jvms[i].unit, user->pw_name);
        }
}

/* Names the running nodes that are not isolated. Only root can see them. */
static void list_open_nodes(const Check *check, MrBuf *out) {
        _cleanup_free_ char *pattern =
                mr_strf("%s/run/{kafka,zookeeper,connect}/*/manifest.json", check->root);
        glob_t found = {};

        (void) glob(pattern, GLOB_BRACE, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
                char *directory = found.gl_pathv[i];
                *strrchr(directory, '/') = '\0';
                _cleanup_free_ char *mark = mr_strf("%s/" ISOLATION_MARK, directory);
                if (access(mark, F_OK) < 0)
                        mr_buf_printf(out, "%s%s", out->size > 0 ? ", " : "", basename(directory));
        }
        globfree(&found);
}

void check_isolation(Check *check) {
        bool has_namespaces =
                check_read_int(check, "/proc/sys/user/max_user_namespaces") != 0 &&
                check_read_int(check, "/proc/sys/kernel/unprivileged_userns_clone") != 0;
        _cleanup_buf_ MrBuf nodes = {};

        check_shared_users(check);
        list_open_nodes(check, &nodes);
        if (!has_namespaces && (*check->root || !isolation_has_landlock()))
                check_add(check, CHECK_WARN,
                          "boot a kernel with Landlock or allow user namespaces, and restart the "
                          "nodes; or give each cluster its own hosts",
                          "a node can read the keys of other nodes through /proc, because the "
                          "kernel offers neither user namespaces nor Landlock");
        else if (nodes.size > 0)
                check_add(check, CHECK_WARN, "restart them with 'millctl restart NODE'",
                          "these nodes were started without isolation, and can read the keys of "
                          "other nodes through /proc: %s",
                          nodes.data);
        else
                check_add(check, CHECK_OK, NULL, "nodes are isolated from each other");
}
