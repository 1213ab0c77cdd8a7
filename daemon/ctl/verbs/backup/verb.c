/* millctl backup and restore: the daemon's state and the administrator's files in one sealed file.
 * Both work on the files directly, because the API never returns a CA key. */

#include <errno.h>
#include <ftw.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <systemd/sd-id128.h>
#include <termios.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "config/config.h"
#include "crypto/secret.h"
#include "ctl/ctl-api.h"
#include "ctl/table.h"
#include "ctl/verbs/backup/backup.h"
#include "ctl/verbs/backup/restore.h"
#include "ctl/verbs/backup/rotation.h"
#include "ctl/verbs/host/brain-files.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "store/recovery.h"

#define USER "millrace"

/* The administrator's own files next to millraced.yaml. */
static const char *const settings[] = {BACKUP_SETTINGS, "hostd.yaml"};

/* --- the passphrase */

static int ask(const char *prompt, char **ret, MrError *err) {
        FILE *terminal = fopen("/dev/tty", "r+e");
        struct termios before, quiet;
        char *line = NULL;
        size_t size = 0;

        if (!terminal)
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no terminal to ask for the passphrase; use "
                               "--passphrase-file FILE, or --host-key");
        fputs(prompt, terminal);
        fflush(terminal);
        (void) tcgetattr(fileno(terminal), &before);
        quiet = before;
        quiet.c_lflag &= ~(tcflag_t) ECHO;
        (void) tcsetattr(fileno(terminal), TCSAFLUSH, &quiet);
        ssize_t n = getline(&line, &size, terminal);
        (void) tcsetattr(fileno(terminal), TCSAFLUSH, &before);
        fputc('\n', terminal);
        fclose(terminal);
        *ret = mr_strndup(n > 0 ? line : "", n > 0 ? strcspn(line, "\n") : 0);
        if (line)
                explicit_bzero(line, size);
        free(line);
        return 0;
}

static int read_passphrase(const char *path, char **ret, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        int r = read_file_capped(path, 4096, &text, err);
        if (r >= 0)
                *ret = mr_strndup(mr_buf_text(&text), strcspn(mr_buf_text(&text), "\n"));
        return r;
}

static int need_passphrase(const Options *options, bool twice, char **ret, MrError *err) {
        _cleanup_(secret_text_freep) char *again = NULL;

        int r = options->passphrase_file ? read_passphrase(options->passphrase_file, ret, err)
                                         : ask("Passphrase of the backup: ", ret, err);
        if (r >= 0 && strlen(*ret) < 8)
                r = mr_fail(err, MR_INVALID, NULL,
                            "the passphrase is too short; use 8 characters or more");
        if (r < 0 || !twice || options->passphrase_file)
                return r;
        r = ask("Once more: ", &again, err);
        return r < 0 || mr_streq(*ret, again)
                       ? r
                       : mr_fail(err, MR_INVALID, NULL, "the two passphrases differ");
}

/* --- the check of a backup */

/* Opening checks the format, version and integrity. Closing makes a second copy, which is not
 * needed.
 */
static int mark_state(const char *path, int64_t created, MrError *err) {
        _cleanup_free_ char *copy = mr_strf("%s.backup", path);
        Store *store = NULL;

        int r = store_open(path, &store, err);
        if (r >= 0)
                r = store_mark_restored(store, created, err);
        store_free(store);
        (void) unlink(copy);
        return r;
}

static int remove_entry(const char *path, const struct stat *st _unused_, int type _unused_,
                        struct FTW *place _unused_) {
        return remove(path);
}

/* Opens the state as a restore would, in a folder that only the caller can read. */
static int check_state(const Backup *all, MrError *err) {
        const MrBuf *state = &backup_find(all, BACKUP_STATE)->content;
        char folder[] = "/tmp/millctl-XXXXXX";

        if (!mkdtemp(folder))
                return mr_fail_errno(err, errno, NULL, "cannot create a directory in /tmp");
        _cleanup_free_ char *path = mr_strf("%s/" BACKUP_STATE, folder);
        int r = write_file_atomic(path, mr_buf_text(state), state->size, 0600, err);
        if (r >= 0)
                r = mark_state(path, all->created, err);
        (void) nftw(folder, remove_entry, 2, FTW_DEPTH | FTW_PHYS);
        return r;
}

static int unseal(const MrBuf *file, const char *passphrase, Backup *ret, MrError *err) {
        int r = backup_read(file, passphrase, ret, err);
        if (r >= 0 && !backup_find(ret, BACKUP_STATE))
                r = mr_fail(err, MR_INVALID, NULL, "it holds no " BACKUP_STATE);
        return r;
}

/* --- backup */

/* A running daemon locks the state file and keeps a copy next to it. It refreshes the copy after
 * each change, on request and when it stops. */
int backup_notify(Ctl *ctl, bool is_saved, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *version = NULL, *body = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};

        if (api_get(ctl, "/version", &version, NULL) < 0)
                return 0;
        mr_tree_set_bool(body, "saved", is_saved);
        return api_call(ctl, "POST", "/apis/millrace.io/v1/backups", "application/json", body,
                        &reply, err);
}

static int collect(const Config *config, Backup *backup, MrError *err) {
        int r = backup_add_state(backup, config->site.state, err);

        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(settings); i++) {
                _cleanup_free_ char *path = mr_strf("/etc/millrace/%s", settings[i]);
                r = backup_add_file(backup, settings[i], path, err);
        }
        if (r >= 0)
                r = brain_back_up(backup, err);
        return r < 0 ? r : backup_add_resources(backup, config->site.resources, err);
}

/* What `restore --dry-run` does. It comes before the write, so a bad backup replaces no good one.
 */
static int verify(const MrBuf *file, const char *passphrase, MrError *err) {
        _cleanup_(backup_done) Backup all = {};
        _cleanup_error_ MrError why = MR_ERROR_INIT;

        if (unseal(file, passphrase, &all, &why) >= 0 && check_state(&all, &why) >= 0)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "the new backup fails its check, and is not saved: %s", why.message);
}

static int save(Ctl *ctl, const char *path, const char *mark, MrError *err) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_(backup_done) Backup all = {.mark = mark};
        _cleanup_(secret_text_freep) char *passphrase = NULL;
        _cleanup_buf_ MrBuf file = {};

        int r = backup_check_target(path, "backup", backup_has_header, err);
        if (r >= 0)
                r = config_read(CONFIG_PATH, &config, err);
        if (r >= 0)
                r = backup_notify(ctl, false, err);
        if (r >= 0)
                r = collect(config, &all, err);
        if (r >= 0 && !ctl->options.host_key)
                r = need_passphrase(&ctl->options, true, &passphrase, err);
        if (r >= 0)
                r = backup_write(&all, passphrase, &file, err);
        if (r >= 0)
                r = verify(&file, passphrase, err);
        if (r >= 0)
                r = write_file_atomic(path, mr_buf_text(&file), file.size, 0600, err);
        if (r < 0)
                return r;
        fprintf(ctl->out, "%s: %zu files, %zu bytes, sealed with %s.\n", path, all.n, file.size,
                passphrase ? "the passphrase" : "the key of this host, which alone can read it");
        /* A backup that only this host can open is lost with it. */
        return passphrase ? backup_notify(ctl, true, err) : 0;
}

static int backup(Ctl *ctl, const char *path, MrError *err) {
        return save(ctl, path, NULL, err);
}

static int backup_numbered(Ctl *ctl, const char *folder, MrError *err) {
        _cleanup_free_ char *path = NULL, *mark = NULL;
        sd_id128_t machine;

        int r = sd_id128_get_machine(&machine);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot read /etc/machine-id");
        const Rotation rotation = {folder, SD_ID128_TO_STRING(machine),
                                   strtoul(ctl->options.keep, NULL, 10)};
        r = rotation_next(&rotation, &path, &mark, err);
        if (r >= 0)
                r = save(ctl, path, mark, err);
        return r < 0 ? r : rotation_prune(&rotation, ctl->out, err);
}

/* --- restore */

int restore_check_stopped(Ctl *ctl, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;

        if (api_get(ctl, "/version", &answer, NULL) < 0)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "millraced is running; stop it first: systemctl stop millraced");
}

static int give_to_daemon(const char *path, MrError *err) {
        const struct passwd *user = getpwnam(USER);

        if (geteuid() != 0 || !user)
                return 0;
        return chown(path, user->pw_uid, user->pw_gid) < 0
                       ? mr_fail_errno(err, errno, NULL, "cannot give %s to " USER, path)
                       : 0;
}

static int put_aside(Ctl *ctl, const char *path, MrError *err) {
        _cleanup_free_ char *aside = mr_strf("%s.before-restore", path),
                            *log = mr_strf("%s-wal", path), *copy = mr_strf("%s.backup", path),
                            *old_log = mr_strf("%s-wal", aside);

        if (rename(path, aside) == 0) {
                fprintf(ctl->out, "%s: the previous file was moved to %s.\n", path, aside);
                /* SQLite would apply the log of an earlier restore's file to this one. */
                (void) unlink(old_log);
        } else if (errno != ENOENT)
                return mr_fail_errno(err, errno, NULL, "cannot move %s aside", path);
        (void) rename(log, old_log);
        (void) unlink(copy);
        return 0;
}

static int restore_state(Ctl *ctl, const char *path, const Backup *all, MrError *err) {
        const BackupFile *state = backup_find(all, BACKUP_STATE);
        _cleanup_free_ char *fresh = mr_strf("%s.restored", path), *folder = mr_strdup(path);

        *strrchr(folder, '/') = '\0';
        if (mkdir(folder, 0700) < 0 && errno != EEXIST)
                return mr_fail_errno(err, errno, NULL, "cannot make %s", folder);
        int r = give_to_daemon(folder, err);
        if (r >= 0)
                r = write_file_atomic(fresh, mr_buf_text(&state->content), state->content.size,
                                      0600, err);
        if (r >= 0)
                r = mark_state(fresh, all->created, err);
        if (r >= 0)
                r = give_to_daemon(fresh, err);
        if (r >= 0)
                r = put_aside(ctl, path, err);
        if (r >= 0 && rename(fresh, path) < 0)
                r = mr_fail_errno(err, errno, NULL, "cannot make %s", path);
        if (r < 0)
                (void) unlink(fresh);
        else
                fprintf(ctl->out, "%s: restored.\n", path);
        return r;
}

static int write_beside(Ctl *ctl, const char *path, const MrBuf *content, MrError *err) {
        _cleanup_free_ char *beside = mr_strf("%s.from-backup", path);

        int r = write_file_atomic(beside, mr_buf_text(content), content->size, 0600, err);
        if (r >= 0)
                fprintf(ctl->out, "%s: written for comparison.\n", beside);
        return r;
}

/* An existing file is newer than any backup. */
static int restore_file(Ctl *ctl, const char *path, const MrBuf *content, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf there = {};
        const struct passwd *user = getpwnam(USER);

        int r = read_file_capped(path, MR_DOCUMENT_MAX, &there, NULL);
        if (r >= 0) {
                bool is_same = there.size == content->size &&
                               memcmp(mr_buf_text(&there), mr_buf_text(content), there.size) == 0;
                fprintf(ctl->out, "%s: %s.\n", path,
                        is_same ? "is the same" : "differs from the backup, and is left as it is");
                return is_same ? 0 : write_beside(ctl, path, content, err);
        }
        r = write_file_atomic(path, mr_buf_text(content), content->size, 0640, err);
        if (r >= 0 && geteuid() == 0 && user && chown(path, 0, user->pw_gid) < 0)
                r = mr_fail_errno(err, errno, NULL, "cannot let " USER " read %s", path);
        if (r >= 0)
                fprintf(ctl->out, "%s: restored.\n", path);
        return r;
}

static int restore_files(Ctl *ctl, const Config *config, const Backup *all, MrError *err) {
        _cleanup_(backup_done) Backup there = {};

        /* An unreadable file must not prevent a restore. The daemon reports it. */
        (void) !backup_add_resources(&there, config->site.resources, NULL);
        _cleanup_(mr_tree_freep) MrTree *keys = backup_resource_keys(&there);
        int r = 0;

        for (size_t i = 0; r >= 0 && i < all->n; i++) {
                const BackupFile *file = &all->items[i];
                const char *name = strrchr(file->name, '/');
                if (mr_streq(file->name, BACKUP_STATE) || brain_has_file(file))
                        continue;
                _cleanup_free_ char *path = name ? mr_strf("%s%s", config->site.resources, name)
                                                 : mr_strf("/etc/millrace/%s", file->name);
                /* The daemon would prefer the old file, and refuse the newer ones as duplicates. */
                if (name && access(path, F_OK) < 0 && backup_file_is_covered(file, keys)) {
                        fprintf(ctl->out, "%s: skipped, because other files have its resources.\n",
                                path);
                        r = write_beside(ctl, path, &file->content, err);
                } else
                        r = restore_file(ctl, path, &file->content, err);
        }
        return r;
}

static int restore_brain(Ctl *ctl, const Backup *all, bool is_takeover, MrError *err) {
        int64_t term = 0;

        int r = brain_restore(all, is_takeover, &term, err);
        if (r >= 0 && term > 0)
                fprintf(ctl->out, "Term %lld begins: %s.\n", (long long) term,
                        is_takeover ? "each host that this daemon reaches refuses the former one"
                                    : "this daemon takes the hosts, unless their control host "
                                      "still answers");
        return r;
}

static int open_backup(Ctl *ctl, const char *path, Backup *ret, MrError *err) {
        _cleanup_(secret_text_freep) char *passphrase = NULL;
        _cleanup_buf_ MrBuf file = {};
        bool is_needed = false;

        int r = read_file_capped(path, BACKUP_MAX, &file, err);
        if (r >= 0)
                r = backup_needs_passphrase(&file, &is_needed, NULL, err);
        if (r >= 0 && is_needed)
                r = need_passphrase(&ctl->options, false, &passphrase, err);
        if (r >= 0)
                r = unseal(&file, passphrase, ret, err);
        return r < 0 ? mr_error_at(err, r, path, 0, 0) : 0;
}

/* A host that was the control host before still has its files of that time. */
static int put_resources_aside(Ctl *ctl, const char *folder, MrError *err) {
        _cleanup_(backup_done) Backup there = {};

        int r = backup_add_resources(&there, folder, err);
        for (size_t i = 0; r >= 0 && i < there.n; i++) {
                _cleanup_free_ char *path = mr_strf("%s%s", folder,
                                                    strchr(there.items[i].name, '/')),
                                    *aside = mr_strf("%s.before-%lld", path,
                                                     (long long) now_realtime_sec());
                if (rename(path, aside) < 0)
                        return mr_fail_errno(err, errno, NULL, "cannot move %s aside", path);
                fprintf(ctl->out, "%s: the previous file was moved to %s.\n", path, aside);
        }
        return r;
}

int restore_all(Ctl *ctl, const Backup *all, bool is_takeover, MrError *err) {
        _cleanup_(config_freep) Config *config = NULL;

        int r = config_read(CONFIG_PATH, &config, err);
        if (r >= 0 && is_takeover)
                r = put_resources_aside(ctl, config->site.resources, err);
        /* Files first: a daemon that finds its state without them would take clusters down. */
        if (r >= 0)
                r = restore_files(ctl, config, all, err);
        /* A machine that has had a state of its own may have closed the port on purpose. */
        if (r >= 0 && (is_takeover || access(config->site.state, F_OK) < 0))
                restore_metrics_port(ctl, all);
        if (r >= 0)
                r = restore_state(ctl, config->site.state, all, err);
        /* Last: a new term must not give the hosts to a daemon without their state. */
        return r < 0 ? r : restore_brain(ctl, all, is_takeover, err);
}

void restore_print_age(Ctl *ctl, const char *what, int64_t created) {
        int64_t now = now_realtime_sec();
        _cleanup_free_ char *age = age_text(created < now && created >= 0 ? now - created : 0);
        char time[TIME_TEXT_MAX];

        time_text(created, time);
        fprintf(ctl->out, "%s is %s old: it was saved at %s.\n", what, age, time);
}

static int check(Ctl *ctl, const char *path, MrError *err) {
        _cleanup_(backup_done) Backup all = {};

        int r = open_backup(ctl, path, &all, err);
        if (r >= 0)
                r = check_state(&all, err);
        if (r < 0)
                return r;
        restore_print_age(ctl, "The backup", all.created);
        for (size_t i = 0; i < all.n; i++)
                fprintf(ctl->out, "  %s\n", all.items[i].name);
        fputs("It is intact, and this version can restore it.\n", ctl->out);
        return ctl_end_preview(ctl);
}

static int restore(Ctl *ctl, const char *path, MrError *err) {
        _cleanup_(backup_done) Backup all = {};

        int r = restore_check_stopped(ctl, err);
        if (r >= 0)
                r = open_backup(ctl, path, &all, err);
        if (r < 0)
                return r;
        restore_print_age(ctl, "The backup", all.created);
        r = restore_all(ctl, &all, false, err);
        if (r >= 0)
                fputs("Now start the daemon: systemctl start millraced\n"
                      "Where the backup differs from what runs, it waits for your review: millctl "
                      "review\n",
                      ctl->out);
        return r;
}

static int run(Ctl *ctl, int (*verb)(Ctl *ctl, const char *path, MrError *err)) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl, "name the file of the backup");
        return verb(ctl, ctl->options.arguments[0], &err) < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}

int verb_backup(Ctl *ctl) {
        if (ctl->options.keep && !mr_matches(ctl->options.keep, "^[1-9][0-9]{0,4}$"))
                return ctl_misused(ctl, "--keep needs a number from 1 to 99999");
        return run(ctl, ctl->options.keep ? backup_numbered : backup);
}

int verb_restore(Ctl *ctl) {
        return run(ctl, ctl->options.dry_run ? check : restore);
}
