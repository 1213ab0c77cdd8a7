#include "ctl/verbs/host/brain-files.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <systemd/sd-id128.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/host-paths.h"
#include "config/config.h"
#include "crypto/seal.h"
#include "io/filter.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define IN_BACKUP BACKUP_CONTROL "/"
/* Its first line is the time of the backup. The platform's fleet/restored.c reads it. */
#define RESTORED "restored"
#define FILE_MAX 16384U
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

/* The directory belongs to the daemon, which could put links there. So root works in it with the
 * daemon's rights. */
typedef struct Folder {
        char *path;
        int lock;
        bool was_root;
} Folder;

static void folder_leave(Folder *folder) {
        if (folder->lock >= 0)
                close(folder->lock);
        if (folder->was_root && (seteuid(0) < 0 || setegid(0) < 0))
                mr_abort("cannot become root again");
        free(folder->path);
}

#define _cleanup_folder_ _cleanup_(folder_leave)
#define FOLDER_INIT ((Folder){.lock = -1})

/* Returns 0 if the directory is missing and `create` is false, otherwise 1. */
static int folder_enter(Folder *folder, bool create, MrError *err) {
        _cleanup_(config_freep) Config *config = NULL;
        const struct passwd *user = getpwnam("millrace");

        folder->was_root = geteuid() == 0 && user;
        int r = config_read(CONFIG_PATH, &config, err);
        if (r < 0)
                return r;
        const char *chosen = mr_tree_get_string(config->site.platform_config, "brain");
        folder->path = mr_strdup(chosen ? chosen : CONTROL_DIRECTORY);
        if (folder->was_root && (setegid(user->pw_gid) < 0 || seteuid(user->pw_uid) < 0))
                return mr_fail_errno(err, errno, NULL, "cannot become the user millrace");
        if (create && mkdir(folder->path, 0700) < 0 && errno != EEXIST)
                return mr_fail(err, MR_DENIED, NULL,
                               "cannot create %s: %s; run this as root on the host of millraced",
                               folder->path, strerror(errno));
        folder->lock = open(folder->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (folder->lock < 0 && errno == ENOENT)
                return 0;
        if (folder->lock < 0 || flock(folder->lock, LOCK_EX) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot open %s", folder->path);
        return 1;
}

static bool folder_has(const Folder *folder, const char *name) {
        return faccessat(folder->lock, name, F_OK, AT_EACCESS) == 0;
}

static int folder_read(const Folder *folder, const char *name, MrBuf *out, MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s/%s", folder->path, name);

        return read_file_capped(path, FILE_MAX, out, err);
}

static int folder_write(const Folder *folder, const char *name, const MrBuf *content,
                        MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s/%s", folder->path, name);

        return write_file_atomic(path, mr_buf_text(content), content->size, 0600, err);
}

static int identity_write(const Folder *folder, int64_t term, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *identity = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        struct utsname host = {};
        sd_id128_t id;

        int r = sd_id128_randomize(&id);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot get random numbers");
        (void) uname(&host);
        host.nodename[strspn(host.nodename, NAME_CHARACTERS)] = '\0';
        mr_tree_set_string(identity, "id", SD_ID128_TO_STRING(id));
        mr_tree_set_string(identity, "name", *host.nodename ? host.nodename : "unnamed");
        mr_tree_set_int(identity, "term", term);
        mr_json_write(identity, MR_JSON_PRETTY, &text);
        return folder_write(folder, CONTROL_IDENTITY, &text, err);
}

/* ECDSA, because every crypto policy of RHEL allows it. ssh-keygen runs as the real user, so it
 * writes into a directory of its own. */
static int key_generate(MrBuf *private, MrBuf *public, MrError *err) {
        char folder[] = "/tmp/millctl-XXXXXX";
        _cleanup_buf_ MrBuf said = {};

        if (!mkdtemp(folder))
                return mr_fail_errno(err, errno, NULL, "cannot create a directory in /tmp");
        _cleanup_free_ char *key = mr_strf("%s/key", folder), *pub = mr_strf("%s.pub", key);
        char words[][16] = {"ssh-keygen", "-qtecdsa", "-Cmillrace", "-N", "", "-f"};
        char *argv[] = {words[0], words[1], words[2], words[3], words[4], words[5], key, NULL};

        int r = filter_run(argv, "", 0, &said, err);
        if (r >= 0)
                r = read_file_capped(key, FILE_MAX, private, err);
        if (r >= 0)
                r = read_file_capped(pub, FILE_MAX, public, err);
        (void) unlink(key);
        (void) unlink(pub);
        (void) rmdir(folder);
        return r;
}

/* The identity comes last, because it marks a complete set. */
static int files_create(const Folder *folder, const MrBuf *private, const MrBuf *public,
                        MrError *err) {
        int r = folder_write(folder, "key", private, err);
        if (r >= 0)
                r = folder_write(folder, "key.pub", public, err);
        return r < 0 ? r : identity_write(folder, 1, err);
}

/* 0 if the identity cannot be read. */
static int64_t term_read(const Folder *folder) {
        _cleanup_buf_ MrBuf text = {};
        _cleanup_(mr_tree_freep) MrTree *identity =
                folder_read(folder, CONTROL_IDENTITY, &text, NULL) < 0
                        ? NULL
                        : mr_json_parse(mr_buf_text(&text));

        return mr_tree_get_int(identity, "term", 0);
}

int brain_need(char **ret_key, int64_t *ret_term, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf private = {}, public = {}, kept = {};
        _cleanup_folder_ Folder folder = FOLDER_INIT;

        /* A key is cheap, so it is made before it is known to be needed. */
        int r = key_generate(&private, &public, err);
        if (r >= 0)
                r = folder_enter(&folder, true, err);
        if (r >= 0 && !folder_has(&folder, CONTROL_IDENTITY))
                r = files_create(&folder, &private, &public, err);
        if (r >= 0)
                r = folder_read(&folder, "key.pub", &kept, err);
        if (r < 0)
                return r;
        if (!mr_matches(mr_buf_text(&kept), "^[a-z0-9-]+ [A-Za-z0-9+/=]+ millrace\n$"))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s/key.pub is damaged; restore it with 'millctl restore'",
                               folder.path);
        *ret_key = mr_strndup(kept.data, kept.size - strlen(" millrace\n"));
        if (ret_term)
                *ret_term = term_read(&folder);
        return 0;
}

bool brain_has_file(const BackupFile *file) {
        return mr_starts_with(file->name, IN_BACKUP);
}

int brain_back_up(Backup *backup, MrError *err) {
        _cleanup_folder_ Folder folder = FOLDER_INIT;

        int r = folder_enter(&folder, false, err);
        if (r <= 0 || !folder_has(&folder, CONTROL_IDENTITY))
                return r;
        return backup_add_control(backup, folder.path, err);
}

/* A missing or damaged file has no standbys. */
static MrTree *standbys_read(const Folder *folder) {
        _cleanup_free_ char *path = mr_strf("%s/" CONTROL_STANDBYS, folder->path);
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        _cleanup_(mr_tree_freep) MrTree *keys =
                read_file_capped(path, MR_DOCUMENT_MAX, &text, NULL) < 0 ? NULL
                                                                         : mr_json_parse(text.data);

        return mr_tree_type(keys) == MR_TREE_MAP ? TAKE(keys) : mr_tree_new_map();
}

int brain_standby_key(const char *machine, char **ret, MrError *err) {
        _cleanup_folder_ Folder folder = FOLDER_INIT;
        _cleanup_(mr_buf_wipe) MrBuf fresh = {};
        uint8_t bytes[SEAL_KEY_SIZE];

        int r = folder_enter(&folder, true, err);
        if (r >= 0)
                r = seal_random(bytes, sizeof(bytes), err);
        if (r < 0)
                return r;
        mr_base64(bytes, sizeof(bytes), &fresh);
        explicit_bzero(bytes, sizeof(bytes));
        _cleanup_(mr_tree_freep) MrTree *keys = standbys_read(&folder);
        const char *known = mr_tree_get_string(keys, machine);
        *ret = mr_strdup(known && strlen(known) == fresh.size ? known : fresh.data);
        return 0;
}

int brain_set_standby(const char *machine, const char *key, MrError *err) {
        _cleanup_folder_ Folder folder = FOLDER_INIT;
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        int r = folder_enter(&folder, true, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *keys = standbys_read(&folder);
        mr_tree_remove(keys, machine);
        mr_tree_set_string(keys, machine, key);
        mr_json_write(keys, MR_JSON_PRETTY, &text);
        return folder_write(&folder, CONTROL_STANDBYS, &text, err);
}

static int64_t term_after(const MrBuf *identity, int64_t at_least) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;

        if (mr_json_read(mr_buf_text(identity), identity->size, NULL, &tree, NULL) < 0)
                return at_least;
        int64_t term = mr_tree_get_int(tree, "term", 0);
        return term >= at_least && term < INT64_MAX ? term + 1 : at_least;
}

/* A backup does not know of later restores. The time makes the latest one win. */
static int64_t term_next(const Folder *folder) {
        _cleanup_buf_ MrBuf own = {}, followed = {};

        (void) !folder_read(folder, CONTROL_IDENTITY, &own, NULL);
        (void) !read_file_capped(HOST_STATE_DIRECTORY "/" HOST_BRAIN_FILE, FILE_MAX, &followed,
                                 NULL);
        return term_after(&own, term_after(&followed, now_realtime_sec()));
}

static int mark_write(const Folder *folder, int64_t created, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        mr_buf_printf(&text, "%lld\n", (long long) created);
        return folder_write(folder, RESTORED, &text, err);
}

static int mark_remove(const Folder *folder, MrError *err) {
        return unlinkat(folder->lock, RESTORED, 0) < 0 && errno != ENOENT
                       ? mr_fail_errno(err, errno, NULL, "cannot remove %s/" RESTORED, folder->path)
                       : 0;
}

int brain_is_waiting(int64_t *ret_created, MrError *err) {
        _cleanup_folder_ Folder folder = FOLDER_INIT;
        _cleanup_buf_ MrBuf text = {};

        int r = folder_enter(&folder, false, err);
        if (r <= 0 || folder_read(&folder, RESTORED, &text, NULL) < 0)
                return r < 0 ? r : 0;
        *ret_created = strtoll(mr_buf_text(&text), NULL, 10);
        return 1;
}

/* The term is new, because another host may have been promoted since the restore. */
int brain_take_over(MrError *err) {
        _cleanup_folder_ Folder folder = FOLDER_INIT;

        int r = folder_enter(&folder, true, err);
        if (r >= 0)
                r = identity_write(&folder, term_next(&folder), err);
        return r < 0 ? r : mark_remove(&folder, err);
}

int brain_restore(const Backup *backup, bool is_takeover, int64_t *ret_term, MrError *err) {
        const BackupFile *private = backup_find(backup, IN_BACKUP "key"),
                         *public = backup_find(backup, IN_BACKUP "key.pub"),
                         *identity = backup_find(backup, IN_BACKUP CONTROL_IDENTITY),
                         *standbys = backup_find(backup, IN_BACKUP CONTROL_STANDBYS);
        _cleanup_folder_ Folder folder = FOLDER_INIT;

        *ret_term = 0;
        if (!private || !public || !identity)
                return 0;
        int r = folder_enter(&folder, true, err);
        if (r >= 0)
                r = folder_write(&folder, "key", &private->content, err);
        if (r >= 0)
                r = folder_write(&folder, "key.pub", &public->content, err);
        if (r >= 0 && standbys)
                r = folder_write(&folder, CONTROL_STANDBYS, &standbys->content, err);
        if (r >= 0)
                r = is_takeover ? mark_remove(&folder, err)
                                : mark_write(&folder, backup->created, err);
        if (r < 0)
                return r;
        *ret_term = term_after(&identity->content, term_next(&folder));
        return identity_write(&folder, *ret_term, err);
}
