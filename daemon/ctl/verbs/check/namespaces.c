/* Hosts without user namespaces. The shipped units need none, but a drop-in or a copy may. */

#include <string.h>

#include "ctl/verbs/check/check.h"
#include "io/filter.h"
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
