#include "claims.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

#include "aside.h"
#include "disk.h"
#include "launch/content.h"
#include "markers.h"
#include "records.h"
#include "reserve.h"
#include "sdk/str.h"

#define IDENTITY_MAX 65536U

int host_class_ids(const HostClass *class, uid_t *ret_uid, gid_t *ret_gid, MrError *err) {
        const struct passwd *user = getpwnam(class->user);
        if (!user)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "this host has no user %s; run systemd-sysusers", class->user);
        *ret_uid = user->pw_uid;

        const struct group *group = getgrnam(class->group);
        if (!group)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "this host has no group %s; run systemd-sysusers", class->group);
        *ret_gid = group->gr_gid;
        if (*ret_uid == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "nodes never run as root; name a system user in " HOST_CONFIG_PATH);
        return 0;
}

/* Returns 1 with the identity, 0 when there is no identity.json. */
static int identity_read(const HostDir *claim, MrArena *arena, HostIdentity **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_buf_ MrBuf text = {};

        int r = host_file_read(claim, "identity.json", IDENTITY_MAX, &text, err);
        if (r <= 0)
                return r;
        r = mr_json_read(mr_buf_text(&text), text.size, NULL, &tree, err);
        if (r >= 0)
                r = host_identity_decode(tree, arena, ret, err);
        if (r < 0) {
                _cleanup_free_ char *path = mr_strf("%s/identity.json", claim->path);
                return mr_error_at(err, r, path, 0, 0);
        }
        return 1;
}

static int identity_write(const HostDir *claim, const HostIdentity *identity, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *tree = host_identity_tree(identity);
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, MR_JSON_PRETTY, &text);
        int r = host_file_write(claim, "identity.json", text.data, text.size, getegid(), 0644, err);
        return r < 0 ? r : host_dir_sync(claim, err);
}

/* Whether claim.json records that the claim has held data. */
static bool is_marked(const HostDir *claim) {
        _cleanup_(mr_tree_freep) MrTree *tree = host_json_read(claim, "claim.json");

        return mr_tree_get_bool(tree, "prepared", false);
}

/* Whether claim.json or a node's marker list records that the claim has held data. */
static bool was_prepared(const char *root, const HostDir *claim, const HostStep *step) {
        _cleanup_(mr_tree_freep) MrTree *markers = mr_tree_new_map();
        _cleanup_free_ char *path = mr_strf("%s/%s", step->base, step->claim);

        if (is_marked(claim))
                return true;
        host_markers_read_all(root, markers);
        return host_markers_find(markers, path) != NULL;
}

int host_claim_mark(const HostDir *claim, const MrTree *asked, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *tree =
                mr_tree_type(asked) == MR_TREE_MAP ? mr_tree_copy(asked) : mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_bool(tree, "prepared", true);
        mr_json_write(tree, MR_JSON_PRETTY, &text);
        return host_file_write(claim, "claim.json", text.data, text.size, getegid(), 0644, err);
}

/* Records the request and the disk's size, for comparison in later observations. */
static int claim_json_write(const char *root, const HostDir *claim, const HostStep *step,
                            MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        bool prepared = step->begins_anew != 1 && was_prepared(root, claim, step);

        mr_tree_set_string(tree, "class", step->class_name);
        mr_tree_set_string(tree, "storage_class", step->storage_class);
        mr_tree_set_bool(tree, "ephemeral", step->is_ephemeral == 1);
        mr_tree_set_int(tree, "size", step->size);
        mr_tree_set_bool(tree, "delete", step->is_deleted_with_node == 1);
        mr_tree_set_string(tree, "marker", step->marker);
        mr_tree_set_string(tree, "handed_over", step->handed_over);
        if (step->has_safe_defaults == 1)
                mr_tree_set_bool(tree, "safe_defaults", true);
        if (step->defaults_generation > 0)
                mr_tree_set_int(tree, "defaults_generation", step->defaults_generation);
        mr_tree_set_bool(tree, "prepared", prepared);
        if (step->storage && step->storage->devices.n > 0)
                mr_tree_set_int(tree, "disk",
                                step->disk > 0 ? step->disk : disk_size(root, claim->fd));
        mr_json_write(tree, MR_JSON_PRETTY, &text);
        return host_file_write(claim, "claim.json", text.data, text.size, getegid(), 0644, err);
}

static int identity_conflict(const HostDir *claim, const HostIdentity *found,
                             const HostIdentity *wanted, MrError *err) {
        if (!mr_streq(found->cluster, wanted->cluster) ||
            !mr_streq(found->cluster_id, wanted->cluster_id))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s holds data of cluster %s (id %s), not of %s (id %s); move it "
                               "away, or give the cluster "
                               "another name",
                               claim->path, found->cluster, found->cluster_id, wanted->cluster,
                               wanted->cluster_id);
        return mr_fail(err, MR_INVALID, NULL,
                       "%s holds data of %s %lld (quorum %s) of cluster %s, not of %s %lld (quorum "
                       "%s); move it away",
                       claim->path, found->role, (long long) found->node_id,
                       found->quorum ? found->quorum : "none", found->cluster, wanted->role,
                       (long long) wanted->node_id, wanted->quorum ? wanted->quorum : "none");
}

/* Data without identity.json is foreign. It is never adopted or changed. */
static int identity_ensure(const HostDir *claim, const HostIdentity *wanted, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        HostIdentity *found = NULL;

        int r = identity_read(claim, arena, &found, err);
        if (r < 0)
                return r;
        if (r > 0)
                return host_identity_equal(found, wanted)
                               ? 0
                               : identity_conflict(claim, found, wanted, err);
        if (faccessat(claim->fd, "data", F_OK, AT_SYMLINK_NOFOLLOW) == 0)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s/data exists, but no identity.json names its cluster; move it away",
                        claim->path);
        r = identity_write(claim, wanted, err);
        return r < 0 ? r : 1;
}

static bool directory_is_empty(int dirfd) {
        _cleanup_names_ HostNames names = {};
        HostDir dir = {.fd = dirfd, .path = NULL};

        return host_dir_list(&dir, true, &names, NULL) >= 0 && names.n == 0;
}

/* Sets the owner once, when the directory is created. Root never changes its content. */
static int data_ensure(const HostDir *claim, const HostClass *class, MrError *err) {
        struct stat st;
        uid_t uid;
        gid_t gid;

        int r = host_class_ids(class, &uid, &gid, err);
        if (r < 0)
                return r;
        bool made = mkdirat(claim->fd, "data", 0700) == 0;
        if (!made && errno != EEXIST)
                return host_path_fail(err, errno, "make", claim->path, "data");
        _cleanup_fd_ int fd = host_open_beneath(claim->fd, "data", O_RDONLY | O_DIRECTORY);
        if (fd < 0)
                return host_path_fail(err, -fd, "open", claim->path, "data");
        if (fstat(fd, &st) < 0)
                return host_path_fail(err, errno, "look at", claim->path, "data");
        if (st.st_uid == uid)
                return 0;
        if (st.st_uid != geteuid() || !directory_is_empty(fd))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s/data does not belong to %s; correct the owner with chown -R, or "
                               "move it away",
                               claim->path, class->user);
        if (fchown(fd, uid, gid) < 0 || fchmod(fd, 0750) < 0)
                return host_path_fail(err, errno, "set the owner of", claim->path, "data");
        r = host_dir_sync(claim, err);
        return r < 0 ? r : 1;
}

/* Forgets the markers of discarded data in every storage class. claim.json is reset afterwards, so
 * after a crash in between it still records the data. */
static int markers_forget(const char *root, const HostConfig *config, const HostStep *step,
                          MrError *err) {
        const HostStorageClass *classes = config->storage_classes.items;
        int r = step->directory ? host_markers_forget(root, step->directory, err) : 0;

        for (size_t i = 0; r >= 0 && i < config->storage_classes.n; i++) {
                _cleanup_free_ char *path = mr_strf("%s/%s/data", classes[i].path, step->claim);
                r = host_markers_forget(root, path, err);
        }
        return r;
}

bool host_claim_is_mounted(const HostDir *base, const HostDir *claim) {
        struct stat outer, inner;

        return base->fd >= 0 && claim->fd >= 0 && fstat(base->fd, &outer) == 0 &&
               fstat(claim->fd, &inner) == 0 && outer.st_dev != inner.st_dev;
}

bool host_claim_find_mounted(const char *root, const HostStep *step) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;

        return host_dir_open(root, step->base, false, &base, NULL) >= 0 && base.fd >= 0 &&
               host_dir_open_beneath(&base, step->claim, &claim, NULL) >= 0 &&
               host_claim_is_mounted(&base, &claim);
}

int64_t host_claim_disk_size(const char *root, const HostStep *step) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;

        if (host_dir_open(root, step->base, false, &base, NULL) < 0 || base.fd < 0 ||
            host_dir_open_beneath(&base, step->claim, &claim, NULL) < 0 || claim.fd < 0)
                return 0;
        return disk_size(root, claim.fd);
}

/* Refuses to write to the mount point while the disk is not mounted. */
static int mount_check(const HostStep *step, const HostDir *base, const HostDir *claim,
                       MrError *err) {
        _cleanup_free_ char *where = NULL, *unit = NULL;

        if (!step->storage || step->storage->devices.n == 0 || host_claim_is_mounted(base, claim))
                return 0;
        where = disk_mount_point(step->storage, step->claim);
        unit = disk_unit_name(where);
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "the disk of claim %s is not mounted; see systemctl status '%s'",
                       step->claim, unit);
}

/* The root of a new file system has no SELinux label, and new files inherit that. It gets the label
 * of its storage class. If the policy refuses, 'millctl check' reports the claim. */
static void label_inherit(const HostDir *base, const HostDir *claim) {
        static const char name[] = "security.selinux";
        char label[256] = {};

        if (fgetxattr(claim->fd, name, label, sizeof(label) - 1) < 0 ||
            !strstr(label, ":unlabeled_t"))
                return;
        ssize_t size = fgetxattr(base->fd, name, label, sizeof(label));
        if (size > 0)
                (void) fsetxattr(claim->fd, name, label, (size_t) size, 0);
}

/* A new claim may take the name of an abandoned one, but never its data. */
static int successor_check(const char *root, const HostDir *claim, const HostStep *step,
                           MrError *err) {
        if (!host_claim_is_abandoned(root, step->claim, NULL))
                return 0;
        if (faccessat(claim->fd, "identity.json", F_OK, AT_SYMLINK_NOFOLLOW) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s has the outdated data that its node has left, which is set "
                               "aside first; see the journal of millrace-hostd",
                               claim->path);
        return host_records_forget(root, step->claim, err);
}

int host_claim_create(const char *root, const HostConfig *config, const HostStep *step,
                      MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;
        int changed = 0;

        int r = host_claim_check_unique(root, config, step, err);
        if (r >= 0 && step->begins_anew != 1 && !(step->storage && step->storage->devices.n > 0))
                r = host_markers_check_base(root, step->base, step->claim, err);
        if (r >= 0)
                r = host_dir_open(root, step->base, true, &base, err);
        if (r >= 0)
                r = host_dir_make(&base, step->claim, getegid(), 0755, &claim, err);
        if (r >= 0)
                r = mount_check(step, &base, &claim, err);
        if (r >= 0)
                r = successor_check(root, &claim, step, err);
        if (r >= 0)
                r = host_claim_adopt(&claim, step->directory, err);
        if (r < 0)
                return r;
        label_inherit(&base, &claim);
        if (host_claim_is_mounted(&base, &claim))
                host_aside_check_disk(root, &base, &claim);
        r = identity_ensure(&claim, step->identity, err);
        if (r < 0)
                return r;
        changed = r;
        r = step->begins_anew == 1 ? markers_forget(root, config, step, err) : 0;
        if (r >= 0)
                r = claim_json_write(root, &claim, step, err);
        if (r < 0)
                return r;
        changed |= r;
        r = step->directory ? 0 : data_ensure(&claim, step->class, err);
        return r < 0 ? r : changed | r;
}

bool host_claim_held_data(const char *root, const HostVolume *volume) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;

        return host_dir_open(root, volume->base, false, &base, NULL) >= 0 && base.fd >= 0 &&
               host_dir_open_beneath(&base, volume->claim, &claim, NULL) >= 0 && claim.fd >= 0 &&
               is_marked(&claim);
}

static int removal_check(const HostDir *claim, const char *cluster_id, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        HostIdentity *found = NULL;

        int r = identity_read(claim, arena, &found, err);
        if (r < 0)
                return r;
        if (r == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s has no identity.json, so it is not removed; remove it by hand",
                               claim->path);
        if (!mr_streq(found->cluster_id, cluster_id))
                return mr_fail(err, MR_INVALID, "cluster_id",
                               "%s holds data of cluster %s (id %s), so it is not removed",
                               claim->path, found->cluster, found->cluster_id);
        return 0;
}

/* A mount point cannot be renamed, so rename its data directory instead. */
static int empty_disk(HostDir *claim, const char *hidden, HostDir *ret, MrError *err) {
        if (renameat(claim->fd, "data", claim->fd, hidden) < 0 && errno != ENOENT)
                return host_path_fail(err, errno, "rename", claim->path, "data");
        int r = host_dir_sync(claim, err);
        if (r < 0)
                return r;
        *ret = *claim;
        *claim = HOST_DIR_INIT;
        return 2;
}

int host_claim_forget(const char *root, const char *path, MrError *err) {
        static const char *const files[] = {"claim.json", "identity.json", HOST_RESERVE_NAME};
        _cleanup_dir_ HostDir claim = HOST_DIR_INIT;

        int r = host_dir_open(root, path + strlen(root), false, &claim, err);
        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(files); i++)
                r = host_file_remove(&claim, files[i], err);
        if (r >= 0)
                r = host_dir_sync(&claim, err);
        return r < 0 ? r : host_records_forget(root, strrchr(path, '/') + 1, err);
}

/* A deleted cluster comes back only with all its claims, also those that have only metadata. */
static bool is_set_aside(const HostConfig *config, const HostStep *step, const HostDir *claim) {
        _cleanup_fd_ int data = host_open_beneath(claim->fd, "data", O_RDONLY | O_DIRECTORY);
        _cleanup_free_ char *adopted = host_claim_adopted(claim);
        char found[CONTENT_PATH_MAX];

        if (config->set_aside_hours == 0 || step->purges == 1)
                return false;
        if (data == -ENOENT)
                return adopted != NULL;
        return step->group ? !directory_is_empty(data) : !volume_is_empty(claim->fd, "data", found);
}

int host_claim_remove(const char *root, const HostConfig *config, const HostStep *step,
                      HostDir *ret_base, MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;
        struct timespec now = {};

        int found = host_claim_find(root, config, step, &base, &claim, err);
        if (found < 0)
                return found;
        _cleanup_free_ char *silent =
                found == 0 ? host_claim_silent_place(root, config, step) : NULL;
        if (silent)
                return step->abandons == 1
                               ? host_claim_abandon(root, step->claim, step->cluster_id, err)
                               : host_silence_fail(err, silent);
        int r = found > 0 ? removal_check(&claim, step->cluster_id, err) : 0;
        if (r >= 0)
                r = markers_forget(root, config, step, err);
        if (r < 0 || found == 0)
                return r;

        (void) clock_gettime(CLOCK_REALTIME, &now);
        _cleanup_free_ char *hidden = mr_strf(HOST_REMOVED_PREFIX "%s-%lld-%ld", step->claim,
                                              (long long) now.tv_sec, now.tv_nsec);
        bool is_mounted = host_claim_is_mounted(&base, &claim);
        if (is_set_aside(config, step, &claim))
                r = host_aside_put(root, step, &base, &claim, err);
        else if (!is_mounted)
                r = host_rename(&base, step->claim, hidden, err);
        if (r < 0)
                return r;
        if (is_mounted)
                return empty_disk(&claim, hidden, ret_base, err);
        r = host_records_forget(root, step->claim, err);
        if (r < 0)
                return r;
        *ret_base = base;
        base = HOST_DIR_INIT;
        return 1;
}

int host_claims_sweep(const HostDir *base, MrError *err) {
        _cleanup_names_ HostNames names = {};

        int r = host_dir_list(base, true, &names, err);
        for (size_t i = 0; r >= 0 && i < names.n; i++) {
                _cleanup_dir_ HostDir claim = HOST_DIR_INIT;
                if (mr_starts_with(names.items[i], HOST_REMOVED_PREFIX))
                        r = host_tree_remove(base, names.items[i], err);
                else if (host_name_is_valid(names.items[i]) &&
                         host_dir_open_beneath(base, names.items[i], &claim, NULL) >= 0 &&
                         host_claim_is_mounted(base, &claim))
                        (void) !host_claims_sweep(&claim, NULL);
        }
        host_aside_measure(base);
        return r < 0 ? r : 0;
}

int host_claim_check(const char *root, const HostVolume *volume, const HostClass *class,
                     MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        HostIdentity *identity = NULL;
        struct stat st;
        uid_t uid;
        gid_t gid;

        int r = host_class_ids(class, &uid, &gid, err);
        if (r >= 0)
                r = host_dir_open(root, volume->base, false, &base, err);
        if (r >= 0 && base.fd >= 0)
                r = host_dir_open_beneath(&base, volume->claim, &claim, err);
        if (r < 0)
                return r;
        r = claim.fd < 0 ? 0 : identity_read(&claim, arena, &identity, err);
        if (r < 0)
                return r;
        if (r > 0 && volume->directory)
                return host_claim_check_place(&claim, volume->directory, err);
        if (r == 0 || fstatat(claim.fd, "data", &st, AT_SYMLINK_NOFOLLOW) < 0 ||
            !S_ISDIR(st.st_mode))
                return mr_fail(err, MR_INVALID, NULL,
                               "claim %s does not exist in storage class %s; create it first",
                               volume->claim, volume->storage_class);
        if (st.st_uid != uid)
                return mr_fail(err, MR_INVALID, NULL,
                               "the data of claim %s does not belong to %s; stop its node and "
                               "correct the owner with chown -R, or use a claim of this class",
                               volume->claim, class->user);
        return 0;
}
