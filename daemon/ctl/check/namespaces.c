/* Whether nodes are isolated from each other, and whether they start without user namespaces. The
 * shipped units need none, but a drop-in or a copy may. */

#include <glob.h>
#include <string.h>

#include "ctl/check/check.h"
#include "io/filter.h"
#include "launch/isolate.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* An instance that does not exist stands for its template. A pattern finds the loaded ones. */
static void units_show(MrBuf *out) {
        char words[][32] = {"systemctl",
                            "show",
                            "-pId,PrivateUsers",
                            "millraced",
                            "millrace-fetch@NAME",
                            "kafka@NAME",
                            "zookeeper@NAME",
                            "connect@NAME",
                            "kafka@*",
                            "zookeeper@*",
                            "connect@*"};
        char *argv[MR_ELEMENTS(words) + 1] = {};

        for (size_t i = 0; i < MR_ELEMENTS(words); i++)
                argv[i] = words[i];
        (void) !filter_run(argv, "", 0, out, NULL);
}

/* Returns the name within `shown`, or NULL. An empty line ends the properties of a unit. */
static const char *unit_with_private_users(char *shown) {
        const char *unit = NULL;
        bool has_them = false;

        for (char *rest = shown; rest;) {
                const char *line = strsep(&rest, "\n");
                if (mr_starts_with(line, "Id="))
                        unit = line + strlen("Id=");
                else if (*line)
                        has_them = !mr_streq(line, "PrivateUsers=no");
                else if (has_them)
                        return unit;
        }
        return NULL;
}

void check_namespaces(Check *check) {
        _cleanup_buf_ MrBuf shown = {};

        if (check_read_int(check, "/proc/sys/user/max_user_namespaces") != 0)
                return;
        if (!*check->root)
                units_show(&shown);
        const char *unit = unit_with_private_users(shown.data);
        if (!unit)
                return check_add(
                        check, CHECK_OK, NULL,
                        "user.max_user_namespaces is 0, and millrace needs no user namespace");
        _cleanup_free_ char *advice =
                mr_strf("remove that line from the file that 'systemctl cat %s' shows, and run "
                        "'systemctl daemon-reload'",
                        unit);
        check_add(check, CHECK_FAIL, advice,
                  "user.max_user_namespaces is 0, so %s cannot start with PrivateUsers=", unit);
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
