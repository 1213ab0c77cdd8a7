/* millctl host patch: patches and reboots one host after another, with the steps that an
 * administrator would take by hand. A record on the control host lets it go on after a failure, and
 * after the reboot of the control host itself. */

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/host-paths.h"
#include "ctl/fresh.h"
#include "ctl/verbs/host/hosts.h"
#include "model/conditions.h"
#include "model/host-states.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* millrace-patch.service names this path too. The file has:
 *
 *      hosts           the names that are left. The first one has its turn
 *      generation      of that Host once this command has put it into maintenance
 *      clusters        the resources that had running nodes there, as "KIND/NAMESPACE/NAME"
 *      boot            its boot id when the administrator's command had succeeded
 */
#define RECORD HOST_STATE_DIRECTORY "/patch.json"
#define LOCK "/run/millrace-patch.lock"
#define LOOK_AGAIN_SEC 2

/* The work on one host. */
typedef struct Turn {
        Ctl *ctl;
        MrTree *record;
        const char *name;
        Login login;
        MrTree *facts;
} Turn;

static void turn_done(Turn *turn) {
        login_done(&turn->login);
        mr_tree_free(turn->facts);
}

static void say(const Turn *turn, const char *text) {
        fprintf(turn->ctl->out, "%s: %s\n", turn->name, text);
        (void) fflush(turn->ctl->out);
}

/* --- the record */

static const char *record_host(const MrTree *record) {
        return mr_tree_string(mr_tree_at(mr_tree_get(record, "hosts"), 0));
}

static int record_read(MrTree **ret, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        if (access(RECORD, F_OK) < 0 && errno == ENOENT)
                return mr_fail(err, MR_INVALID, NULL,
                               "no patch is unfinished; leave out --resume to begin one");
        int r = read_file_capped(RECORD, MR_DOCUMENT_MAX, &text, err);
        return r < 0 ? r : mr_json_read(mr_buf_text(&text), text.size, RECORD, ret, err);
}

static int record_save(const MrTree *record, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        if (!record_host(record))
                return unlink(RECORD) < 0 ? mr_fail_errno(err, errno, NULL, "cannot delete " RECORD)
                                          : 0;
        mr_json_write(record, 0, &text);
        return write_file_atomic(RECORD, mr_buf_text(&text), text.size, 0600, err);
}

static int64_t generation_of(const MrTree *host) {
        return mr_tree_find_int(host, "metadata.generation", 0);
}

static bool is_out_of_service(const MrTree *host) {
        return mr_tree_find_bool(host, "spec.drain", false) ||
               mr_tree_find_bool(host, "spec.maintenance", false);
}

/* A turn ends with `undrain`, which must not end a drain or maintenance of the administrator. */
static int mode_check(const MrTree *host, const MrTree *record, MrError *err) {
        const char *name = host_text(host, "metadata.name");

        if (!is_out_of_service(host) ||
            generation_of(host) == mr_tree_get_int(record, "generation", -1))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "%s is drained or in maintenance; end that with 'millctl host undrain %s', "
                       "or name only other hosts%s",
                       name, name,
                       record ? "" : ". If an earlier patch has left it so, add --resume");
}

/* All hosts, or the named ones. The control host is last, because its reboot ends this process. */
static int record_begin(Ctl *ctl, char **words, size_t n, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        const char *local = NULL;
        const MrTree *host = NULL;

        *ret = mr_tree_new_map();
        MrTree *names = mr_tree_need_list(*ret, "hosts");
        int r = hosts_list_several(ctl, &hosts, err);
        for (size_t i = 0; r >= 0 && i < (n ?: mr_tree_size(hosts)); i++) {
                const char *name = n > 0 ? words[i] : mr_tree_key(hosts, i);
                r = hosts_find(hosts, name, &host, err);
                if (r >= 0 && mr_streq(host_state(host), HOST_REPLACED)) {
                        fprintf(ctl->errors, "%s: skipped, because it was replaced\n", name);
                        continue;
                }
                if (r >= 0)
                        r = mode_check(host, NULL, err);
                if (r >= 0 && host_is_local(host))
                        local = name;
                else if (r >= 0 && !mr_tree_has_string(names, name))
                        mr_tree_append(names, mr_tree_new_string(name));
        }
        if (local)
                mr_tree_append(names, mr_tree_new_string(local));
        return r;
}

/* --- the steps of a turn. A positive result is an exit code, whose cause is printed already. */

/* Gets the Host anew, because the administrator may have changed it during a wait. */
static int turn_host(const Turn *turn, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        const MrTree *host = NULL;

        int r = hosts_list(turn->ctl, &hosts, err);
        if (r >= 0)
                r = hosts_find(hosts, turn->name, &host, err);
        if (r < 0)
                return r;
        *ret = mr_tree_copy(host);
        return mode_check(host, turn->record, err);
}

static int log_in(Turn *turn, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *host = NULL;

        int r = turn_host(turn, &host, err);
        return r < 0 ? r : host_log_in(turn->ctl, host, NULL, &turn->login, &turn->facts, err);
}

static bool has_rebooted(const Turn *turn) {
        const char *before = mr_tree_get_string(turn->record, "boot");

        return before && !mr_streq(before, mr_tree_get_string(turn->facts, "boot_id"));
}

static int stop_nodes(Turn *turn, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *host = NULL;

        int r = host_ask_to_stop(turn->ctl, turn->name, mr_tree_need_map(turn->record, "clusters"),
                                 err);
        if (r == 0)
                r = turn_host(turn, &host, err);
        if (r != 0)
                return r;
        mr_tree_set_int(turn->record, "generation", generation_of(host) + !is_out_of_service(host));
        r = record_save(turn->record, err);
        return r < 0 ? r : host_set_maintenance(turn->ctl, turn->name, true, err);
}

static int run_command(Turn *turn, MrError *err) {
        const char *const words[] = {"sh", "-c", turn->ctl->options.run, NULL};

        if (mr_tree_get(turn->record, "boot"))
                return 0;
        say(turn, "running the command");
        turn->login.output = STDOUT_FILENO;
        int r = login_run(&turn->login, words, -1, NULL, err);
        turn->login.output = 0;
        if (r > 0)
                return mr_fail(err, MR_INVALID, NULL, "the command failed on %s with exit code %d",
                               turn->name, r);
        if (r < 0)
                return r;
        mr_tree_set_string(turn->record, "boot", mr_tree_get_string(turn->facts, "boot_id"));
        return record_save(turn->record, err);
}

/* It looks for locks itself. Before systemd 257, logind lets root pass root's own locks.
 * systemctl's
 * --check-inhibitors also refuses while another user is logged in, as one who uses sudo is. */
static int request_reboot(Turn *turn, MrError *err) {
        static const char script[] =
                "case $(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 "
                "org.freedesktop.login1.Manager BlockInhibited) in *shutdown*) exit 1;; esac; "
                "systemctl reboot || [ \"$(systemctl is-system-running)\" = stopping ]";
        const char *const words[] = {"sh", "-c", script, NULL};

        say(turn, turn->login.is_here ? "rebooting; its maintenance ends after the boot, which "
                                        "'journalctl -u millrace-patch' then shows"
                                      : "rebooting, and waiting for its ssh login");
        turn->login.is_quiet = true;
        /* The reboot may cut ssh off, so only an exit code is a refusal. */
        int r = login_run(&turn->login, words, -1, NULL, turn->login.is_here ? err : NULL);
        if (r > 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s refuses to reboot; 'systemd-inhibit --list' shows its locks",
                               turn->name);
        return turn->login.is_here ? r : 0;
}

static int wait_for_boot(Turn *turn, MrError *err) {
        const uint64_t until = now_usec() + (uint64_t) turn->ctl->options.timeout_sec * 1000000;

        do {
                (void) sleep(LOOK_AGAIN_SEC);
                if (login_facts(&turn->login, &turn->facts, NULL) >= 0 && has_rebooted(turn))
                        return 0;
        } while (now_usec() < until);
        (void) mr_fail(err, MR_TRANSIENT, NULL,
                       "timed out: %s has not come back from its reboot; look at its console",
                       turn->name);
        return -ETIMEDOUT;
}

static int wait_for_cluster(Ctl *ctl, const char *key, MrError *err) {
        _cleanup_free_ char *copy = mr_strdup(key);
        char *name = copy;
        const char *kind_name = strsep(&name, "/"), *ns = strsep(&name, "/");
        const MrKind *kind = NULL;

        int r = ctl_kind(ctl, kind_name, &kind, err);
        if (r < 0 || !name)
                return r;
        ctl->options.ns = ns;
        r = wait_for_condition(ctl, kind, name, CONDITION_READY);
        ctl->options.ns = NULL;
        return r;
}

static int start_nodes(Turn *turn, MrError *err) {
        const MrTree *clusters = mr_tree_get(turn->record, "clusters");
        _cleanup_(mr_tree_freep) MrTree *host = NULL;

        int r = turn_host(turn, &host, err);
        if (r >= 0)
                r = host_set_maintenance(turn->ctl, turn->name, false, err);
        if (r == 0)
                r = host_wait(turn->ctl, turn->name, NULL, err);
        for (size_t i = 0; r == 0 && i < mr_tree_size(clusters); i++)
                r = wait_for_cluster(turn->ctl, mr_tree_key(clusters, i), err);
        return r;
}

static int end_turn(Turn *turn, MrError *err) {
        say(turn, "patched");
        mr_tree_remove(turn->record, "generation");
        mr_tree_remove(turn->record, "clusters");
        mr_tree_remove(turn->record, "boot");
        mr_tree_remove_at(mr_tree_get(turn->record, "hosts"), 0);
        return record_save(turn->record, err);
}

/* `ret_is_rebooting` says that this machine goes down now. */
static int take_turn(Ctl *ctl, MrTree *record, bool *ret_is_rebooting, MrError *err) {
        _cleanup_(turn_done) Turn turn = {ctl, record, record_host(record)};

        int r = log_in(&turn, err);
        if (r == 0 && !has_rebooted(&turn)) {
                r = stop_nodes(&turn, err);
                if (r == 0)
                        r = run_command(&turn, err);
                if (r == 0)
                        r = request_reboot(&turn, err);
                *ret_is_rebooting = r == 0 && turn.login.is_here;
                if (*ret_is_rebooting)
                        return 0;
                if (r == 0)
                        r = wait_for_boot(&turn, err);
        }
        if (r == 0)
                r = start_nodes(&turn, err);
        return r == 0 ? end_turn(&turn, err) : r;
}

/* --- the command */

/* The descriptor stays open until the process ends. */
static int lock(MrError *err) {
        int fd = open(LOCK, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "only root can patch: cannot open " LOCK);
        if (flock(fd, LOCK_EX | LOCK_NB) == 0)
                return 0;
        close(fd);
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "another 'millctl host patch' is running; wait for its end");
}

/* millrace-patch.service runs this at each start of the daemon while there is a record. */
static int after_boot(Ctl *ctl, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *record = NULL, *hosts = NULL;
        _cleanup_(turn_done) Turn turn = {.ctl = ctl};

        int r = record_read(&record, err);
        if (r >= 0)
                r = hosts_list(ctl, &hosts, err);
        turn.record = record;
        turn.name = record_host(record);
        if (r < 0 || !turn.name || !host_is_local(mr_tree_get(hosts, turn.name)))
                return r;
        r = log_in(&turn, err);
        if (r < 0 || !has_rebooted(&turn))
                return r;
        r = lock(err);
        if (r >= 0)
                r = start_nodes(&turn, err);
        return r == 0 ? end_turn(&turn, err) : r;
}

static void print_order(Ctl *ctl, const MrTree *record) {
        const MrTree *names = mr_tree_get(record, "hosts");

        fputs("To patch and reboot, in this order:", ctl->out);
        for (size_t i = 0; i < mr_tree_size(names); i++)
                fprintf(ctl->out, " %s", mr_tree_string(mr_tree_at(names, i)) ?: "?");
        fputc('\n', ctl->out);
}

static int take_turns(Ctl *ctl, MrTree *record, MrError *err) {
        bool is_rebooting = false;

        int r = record_save(record, err);
        if (r < 0)
                return r;
        while (r == 0 && !is_rebooting && record_host(record))
                r = take_turn(ctl, record, &is_rebooting, err);
        if (r == 0)
                return 0;
        (void) fflush(ctl->out);
        if (r < 0)
                (void) ctl_fail(ctl, err);
        fprintf(ctl->errors, "The patch has stopped at %s. To go on, repeat it with --resume.\n",
                record_host(record) ?: "its end");
        if (mr_tree_get(record, "generation"))
                fprintf(ctl->errors, "To give up, run 'millctl host undrain %s'.\n",
                        record_host(record));
        return r > 0 ? r : r == -ETIMEDOUT ? CTL_TIMEOUT : CTL_FAILED;
}

int host_patch(Ctl *ctl, char **words, size_t n, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *record = NULL;
        Options *options = &ctl->options;

        options->wait = true;
        if (options->timeout_sec < 0)
                options->timeout_sec = STOP_WAIT_SEC;
        if (options->after_boot && options->dry_run)
                return ctl_misused(ctl, "--after-boot has no --dry-run");
        if (options->after_boot)
                return after_boot(ctl, err);
        if (mr_is_empty(options->run))
                return ctl_misused(ctl, "give the command, as in --run 'dnf -y upgrade', or "
                                        "--run true to only reboot");
        int r = options->dry_run ? 0 : lock(err);
        if (r >= 0)
                r = options->resume ? record_read(&record, err)
                                    : record_begin(ctl, words, n, &record, err);
        if (r < 0)
                return r;
        print_order(ctl, record);
        return options->dry_run ? ctl_end_preview(ctl) : take_turns(ctl, record, err);
}
