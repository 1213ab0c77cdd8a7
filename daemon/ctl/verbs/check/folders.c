/* Whether the daemon's user can use the daemon's own files. */

#include <pwd.h>
#include <unistd.h>

#include "ctl/verbs/check/check.h"
#include "host/common/access.h"
#include "sdk/str.h"
#include "store/disk.h"

#define TMPFILES "run 'systemd-tmpfiles --create millrace.conf'"

static void check_state_disk(Check *check) {
        _cleanup_free_ char *state = mr_strf("%s/var/lib/millrace/state.db", check->root);
        const char *fault = store_disk_fault(state);

        if (fault)
                check_add(check, CHECK_FAIL, NULL, "the disk of /var/lib/millrace %s", fault);
}

void check_folders(Check *check) {
        static const struct {
                const char *path;
                unsigned want;
                const char *advice;
        } needs[] = {
                {"/etc/millrace", X_OK, TMPFILES},
                {"/etc/millrace/millraced.yaml", R_OK, "run 'chmod 0644' on it"},
                {"/etc/millrace/resources.d", R_OK | X_OK, TMPFILES},
                {"/var/lib/millrace", R_OK | W_OK | X_OK, "run 'systemctl restart millraced'"},
        };
        const struct passwd *account = check->user ? getpwnam(check->user) : NULL;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        check_state_disk(check);
        if (!account)
                return;
        const HostUser user = {.arena = arena,
                               .class = &(HostClass){.user = check->user, .group = check->user},
                               .uid = account->pw_uid,
                               .gid = account->pw_gid};
        for (size_t i = 0; i < MR_ELEMENTS(needs); i++) {
                const char *path = mr_arena_strf(arena, "%s%s", check->root, needs[i].path);
                struct stat st;
                if (stat(path, &st) == 0 && !host_user_may(&user, path, &st, needs[i].want))
                        check_add(check, CHECK_FAIL, needs[i].advice,
                                  "the daemon cannot use %s, which belongs to %u:%u, mode %04o",
                                  needs[i].path, st.st_uid, st.st_gid, st.st_mode & 07777);
        }
}
