/* The two logins of several hosts: that of the control host's daemon, and the administrator's. */

#include <glob.h>
#include <pwd.h>
#include <string.h>
#include <unistd.h>

#include "base/host-paths.h"
#include "ctl/verbs/check/check.h"
#include "host/common/access.h"
#include "io/filter.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define AUTHORIZED_KEYS "/etc/ssh/millrace_authorized_keys"
#define REMOTE_USER "millrace-remote"

static bool has_file(const Check *check, const char *path) {
        _cleanup_free_ char *full = mr_strf("%s%s", check->root, path);

        return access(full, F_OK) == 0;
}

bool check_shell_runs_commands(const char *shell) {
        return !mr_matches(shell, "^.*/(nologin|false|true)$");
}

/* A host that no other manages does not need the account yet. */
static void check_shell(Check *check) {
        _cleanup_free_ char *accounts = check_read(check, "/etc/passwd");

        for (char *rest = accounts; rest;) {
                const char *line = strsep(&rest, "\n");
                if (!mr_starts_with(line, REMOTE_USER ":"))
                        continue;
                const char *shell = strrchr(line, ':') + 1;
                if (!check_shell_runs_commands(shell))
                        check_add(check, has_file(check, AUTHORIZED_KEYS) ? CHECK_FAIL : CHECK_WARN,
                                  CHECK_SHELL_REMEDY
                                  ", and see /usr/share/doc/millrace/manual/hardening.md",
                                  "millrace-remote has the shell %s, so a control host cannot "
                                  "connect",
                                  shell);
        }
}

/* sshd reads the key as millrace-remote, and ignores it if another user could change it. An open
 * connection hides such a fault until the daemon restarts. */
static void check_key(Check *check) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *folder = mr_arena_strf(arena, "%s/etc/ssh", check->root),
                   *file = mr_arena_strf(arena, "%s" AUTHORIZED_KEYS, check->root);
        const struct passwd *account = getpwnam(REMOTE_USER);
        const HostUser user = {.arena = arena,
                               .class = &(HostClass){.user = REMOTE_USER, .group = REMOTE_USER},
                               .uid = account ? account->pw_uid : (uid_t) -1,
                               .gid = account ? account->pw_gid : (gid_t) -1};
        struct stat above, key;

        if (stat(folder, &above) < 0 || stat(file, &key) < 0)
                return;
        if (!host_user_may(&user, folder, &above, X_OK) || above.st_mode & (S_IWGRP | S_IWOTH))
                check_add(check, CHECK_FAIL, "run 'chmod 0755 /etc/ssh'",
                          "/etc/ssh has mode %04o, so sshd refuses the control host's next login",
                          above.st_mode & 07777);
        if (!host_user_may(&user, file, &key, R_OK) || key.st_mode & (S_IWGRP | S_IWOTH) ||
            (key.st_uid != above.st_uid && key.st_uid != user.uid))
                check_add(check, CHECK_FAIL,
                          "run 'chown root " AUTHORIZED_KEYS "; chmod 0644 " AUTHORIZED_KEYS "'",
                          AUTHORIZED_KEYS " has the owner %u and mode %04o, so sshd refuses the "
                                          "control host's next login",
                          key.st_uid, key.st_mode & 07777);
}

/* False unless sshd is installed and the caller is root. Since OpenSSH 10.4, the keywords have
 * capitals. */
static bool is_root_refused(void) {
        char words[][48] = {"/usr/sbin/sshd", "-T", "-Cuser=root,host=localhost,addr=127.0.0.1"};
        char *argv[] = {words[0], words[1], words[2], NULL};
        _cleanup_buf_ MrBuf settings = {};

        return filter_run(argv, "", 0, &settings, NULL) >= 0 &&
               (strcasestr(mr_buf_text(&settings), "\npermitrootlogin no\n") ||
                strcasestr(mr_buf_text(&settings), "\npermitrootlogin forced-commands-only\n"));
}

static bool waives_password(const Check *check, const char *path) {
        _cleanup_free_ char *rules = check_read(check, path);

        for (char *rest = rules; rest;)
                if (mr_matches(strsep(&rest, "\n"), "^[^#]*(NOPASSWD|!authenticate).*$"))
                        return true;
        return false;
}

static bool has_sudo_without_password(const Check *check) {
        glob_t files = {};
        bool has = false;

        (void) glob("/etc/sudoers{,.d/*}", GLOB_BRACE, NULL, &files);
        for (size_t i = 0; !has && i < files.gl_pathc; i++)
                has = waives_password(check, files.gl_pathv[i]);
        globfree(&files);
        return has;
}

static void check_administrator(Check *check) {
        if (*check->root || !is_root_refused() || has_sudo_without_password(check))
                return;
        check_add(check,
                  has_file(check, HOST_STATE_DIRECTORY "/" HOST_STANDBY_KEY_ID) ? CHECK_OK
                                                                                : CHECK_WARN,
                  "in place of 'host add' and 'host standby' for this host, use 'millctl host "
                  "invite' and 'millctl host invite --standby NAME'",
                  "sshd refuses root, and sudoers has no NOPASSWD");
}

void check_logins(Check *check) {
        check_shell(check);
        check_key(check);
        check_administrator(check);
}
