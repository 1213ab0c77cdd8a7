/* millctl host standby, unstandby and promote. The key of a copy travels over the user's own
 * login or in an invitation, so the daemon's ssh key alone can neither read a copy nor forge one.
 */

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/host-paths.h"
#include "crypto/secret.h"
#include "ctl/verbs/backup/restore.h"
#include "ctl/verbs/host/brain-files.h"
#include "ctl/verbs/host/hosts.h"
#include "io/filter.h"
#include "io/standby-copy.h"
#include "model/host-states.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define COPY HOST_STATE_DIRECTORY "/" HOST_STANDBY_COPY
#define WAIT_SEC 90
#define LOOK_AGAIN_USEC 200000

/* --- on the standby */

static int copy_open(Ctl *ctl, const char *path, Backup *ret, MrError *err) {
        _cleanup_(login_done) Login here = {.is_here = true, .host = mr_strdup("this host")};
        _cleanup_(mr_buf_wipe) MrBuf key = {}, file = {};

        if (access(path, F_OK) < 0 && errno == ENOENT)
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no %s; run this on a standby, which 'millctl host standby "
                               "NAME' on the control host sets up",
                               path);
        int r = read_file_capped(path, HOST_STANDBY_MAX, &file, err);
        if (r >= 0)
                r = login_enrol(&here, "standby_key", NULL, -1, &key, err);
        if (r < 0)
                return r;
        r = standby_copy_read(&file, mr_buf_text(&key), ret, err);
        if (r < 0)
                return mr_error_at(err, r, path, 0, 0);
        restore_print_age(ctl, "The copy on this host", ret->created);
        return 0;
}

static int daemon_switch(bool is_on, MrError *err) {
        char words[][12] = {"systemctl", "enable", "disable", "--now", "millraced"};
        char *argv[] = {words[0], words[is_on ? 1 : 2], words[3], words[4], NULL};
        _cleanup_buf_ MrBuf said = {};

        return filter_run(argv, "", 0, &said, err);
}

/* A drill may have left a restored backup on a standby. The newer of the two states counts. */
static int state_take(Ctl *ctl, const char *file, MrError *err) {
        _cleanup_(backup_done) Backup all = {};
        int64_t restored = 0;

        const bool is_waiting = brain_is_waiting(&restored, NULL) > 0,
                   wants_copy = file || !is_waiting || access(COPY, F_OK) == 0;
        int r = is_waiting ? 0 : restore_check_stopped(ctl, err);
        if (r >= 0 && wants_copy)
                r = copy_open(ctl, file ?: COPY, &all, err);
        if (r >= 0 && is_waiting)
                r = daemon_switch(false, err);
        if (r < 0)
                return r;
        if (wants_copy && (file || all.created >= restored))
                return restore_all(ctl, &all, true, err);
        restore_print_age(ctl, "The restored backup", restored);
        return brain_take_over(err);
}

int host_promote(Ctl *ctl, char **words, size_t n, MrError *err) {
        int r = state_take(ctl, n > 0 ? words[0] : NULL, err);
        if (r < 0)
                return r;
        /* The copy ages from now on. A repeated command must not bring it back. */
        (void) rename(COPY, HOST_STATE_DIRECTORY "/" HOST_STANDBY_PREVIOUS);
        r = daemon_switch(true, err);
        if (r < 0)
                return r;
        fputs("This is the control host now.\n", ctl->out);
        return review_show(ctl, err);
}

/* --- on the control host */

int standby_key_send(Login *login, const char *key, MrError *err) {
        int fds[2];

        if (pipe2(fds, O_CLOEXEC) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot make a pipe");
        int r = write(fds[1], key, strlen(key)) < 0
                        ? mr_fail_errno(err, errno, NULL, "cannot write to a pipe")
                        : 0;
        close(fds[1]);
        if (r >= 0)
                r = login_enrol(login, "standby", NULL, fds[0], NULL, err);
        close(fds[0]);
        return r;
}

static int standby_begin(Ctl *ctl, const MrTree *host, Login *login, MrError *err) {
        const char *machine = host_text(host, "spec.machineId");
        _cleanup_(secret_text_freep) char *key = NULL;

        int r = brain_standby_key(machine, &key, err);
        if (r >= 0)
                r = standby_key_send(login, key, err);
        if (r >= 0)
                r = brain_set_standby(machine, key, err);
        return r < 0 ? r : backup_notify(ctl, false, err);
}

static int standby_add(Ctl *ctl, const MrTree *host, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *facts = NULL;
        _cleanup_(login_done) Login login = {};

        int r = host_log_in(ctl, host, "use 'millctl host invite --standby NAME'", &login, &facts,
                            err);
        return r < 0 ? r : standby_begin(ctl, host, &login, err);
}

static void print_missing_issuers(Ctl *ctl, const char *name, const MrTree *host) {
        const MrTree *missing = mr_tree_find(host, "status.missingIssuers", false);

        for (size_t i = 0; i < mr_tree_size(missing); i++)
                fprintf(ctl->out, "%s: lacks the issuer %s; see 'millctl explain IssuerMissing'\n",
                        name, mr_tree_string(mr_tree_at(missing, i)));
}

static int copy_wait(Ctl *ctl, const char *name, MrError *err) {
        int64_t limit = ctl->options.timeout_sec < 0 ? WAIT_SEC : ctl->options.timeout_sec;
        _cleanup_free_ char *shown = NULL;

        for (uint64_t start = now_usec();; usleep(LOOK_AGAIN_USEC)) {
                _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
                int64_t seconds = (int64_t) ((now_usec() - start) / 1000000);
                int r = hosts_list(ctl, &hosts, err);
                if (r < 0)
                        return r;
                const char *state = host_text(mr_tree_get(hosts, name), "status.standby"),
                           *error = host_text(mr_tree_get(hosts, name), "status.standbyError"),
                           *why = error ? error : "the first copy has not arrived";
                if (mr_streq(state, STANDBY_CURRENT) || mr_streq(state, STANDBY_CONTROL)) {
                        fprintf(ctl->out, "%s: standby %s\n", name,
                                mr_streq(state, STANDBY_CURRENT) ? "with a current copy"
                                                                 : "once another host takes over");
                        print_missing_issuers(ctl, name, mr_tree_get(hosts, name));
                        return 0;
                }
                if (seconds >= limit) {
                        (void) mr_fail(err, MR_TRANSIENT, NULL, "%s has no copy: %s", name, why);
                        return -ETIMEDOUT;
                }
                if (seconds < 5 || mr_streq(why, shown))
                        continue;
                fprintf(ctl->out, "%s: waiting: %s\n", name, why);
                (void) fflush(ctl->out);
                free(shown);
                shown = mr_strdup(why);
        }
}

int standby_make(Ctl *ctl, const MrTree *host, Login *login, MrError *err) {
        int r = standby_begin(ctl, host, login, err);

        return r < 0 ? r : copy_wait(ctl, host_text(host, "metadata.name"), err);
}

int host_standby(Ctl *ctl, char **words, size_t n, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        _cleanup_(backup_done) Backup all = {};
        const MrTree *host = NULL;

        if (n == 0)
                return copy_open(ctl, COPY, &all, err);
        int r = hosts_list(ctl, &hosts, err);
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = hosts_find(hosts, words[i], &host, err);
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = standby_add(ctl, mr_tree_get(hosts, words[i]), err);
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = copy_wait(ctl, words[i], err);
        return r;
}

/* The copies end first, so this works halfway for a host that is lost. */
int host_unstandby(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL, *facts = NULL;
        _cleanup_(login_done) Login login = {};
        const MrTree *host = NULL;

        int r = hosts_list(ctl, &hosts, err);
        if (r >= 0)
                r = hosts_find(hosts, words[0], &host, err);
        if (r >= 0)
                r = brain_set_standby(host_text(host, "spec.machineId"), NULL, err);
        if (r >= 0)
                r = backup_notify(ctl, false, err);
        if (r < 0)
                return r;
        fprintf(ctl->out, "%s: gets no more copies\n", words[0]);
        r = host_log_in(ctl, host, "run 'millctl host leave --standby' there to delete its copy",
                        &login, &facts, err);
        if (r >= 0)
                r = login_enrol(&login, "unstandby", NULL, -1, NULL, err);
        if (r >= 0)
                fprintf(ctl->out, "%s: its copy and key are deleted\n", words[0]);
        return r;
}
