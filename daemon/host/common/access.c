#include "access.h"

#include <dirent.h>
#include <endian.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "claims.h"
#include "groups.h"
#include "launch/content.h"
#include "sdk/part.h"
#include "sdk/str.h"

#define DEPTH_MAX 4U
#define ACL_ENTRIES_MAX 64U

DEFINE_CLEANUP(DIR *, closedir);

int host_user_find(const HostClass *class, const HostOrigin *origin, MrArena *arena, HostUser *ret,
                   MrError *err) {
        *ret = (HostUser){arena, class, origin, origin ? origin->user : class->user};
        return host_class_ids(&(HostClass){class->name, ret->name, class->group}, &ret->uid,
                              &ret->gid, err);
}

static bool is_member(const HostUser *user, gid_t gid) {
        if (gid == user->gid)
                return true;
        const HostGroups groups = host_groups_of(user->class, user->origin, user->arena);
        const char *number = mr_arena_strf(user->arena, "%u", gid);
        return mr_streq(groups.primary, number) || mr_strings_has(&groups.others, number);
}

static bool has_all(unsigned bits, unsigned want) {
        return (bits & want) == want;
}

static bool acl_allows(const HostUser *user, const char *path, unsigned want) {
        struct {
                struct posix_acl_xattr_header header;
                struct posix_acl_xattr_entry entries[ACL_ENTRIES_MAX];
        } acl = {};

        if (getxattr(path, "system.posix_acl_access", &acl, sizeof(acl)) < 0)
                return getxattr(path, "system.nfs4_acl", NULL, 0) > 0;
        for (size_t i = 0; i < ACL_ENTRIES_MAX; i++) {
                const unsigned tag = le16toh(acl.entries[i].e_tag),
                               id = le32toh(acl.entries[i].e_id);
                if (has_all(le16toh(acl.entries[i].e_perm), want) &&
                    (tag == ACL_USER ? id == user->uid : tag == ACL_GROUP && is_member(user, id)))
                        return true;
        }
        return false;
}

/* The user database can be slow, so the usual cases do not ask it. With an ACL, the bits of the
 * group are its mask. */
bool host_user_may(const HostUser *user, const char *path, const struct stat *st, unsigned want) {
        const bool as_group = has_all(st->st_mode >> 3, want),
                   as_other = has_all(st->st_mode, want);

        if (st->st_uid == user->uid)
                return has_all(st->st_mode >> 6, want);
        if (as_group == as_other)
                return as_other;
        if (is_member(user, st->st_gid))
                return as_group;
        return as_other || acl_allows(user, path, want);
}

static bool is_obstacle(const HostUser *user, const char *path, const struct stat *st,
                        unsigned want) {
        return st->st_ctim.tv_sec >= user->started_sec && !host_user_may(user, path, st, want);
}

static const char *denied_as_written(const HostUser *user, const char *path, unsigned want) {
        char *copy = mr_arena_strdup(user->arena, path);
        struct stat st;

        for (char *end = copy; end && *copy;) {
                end = strchr(end + 1, '/');
                if (end)
                        *end = '\0';
                if (stat(copy, &st) < 0)
                        return NULL;
                if (is_obstacle(user, copy, &st, end ? X_OK : want))
                        return copy;
                if (end)
                        *end = '/';
        }
        return NULL;
}

const char *host_user_denied(const HostUser *user, const char *path, unsigned want) {
        char real[PATH_MAX];
        const char *denied = realpath(path, real) && !mr_streq(real, path)
                                     ? denied_as_written(user, real, want)
                                     : NULL;

        return denied ?: denied_as_written(user, path, want);
}

typedef struct Walk {
        const HostUser *user;
        bool writes;
        size_t left;
} Walk;

/* A node replaces the files at the top of its data by renaming, except its lock. It may make
 * its own files read-only, as Kafka does with snapshots. */
static unsigned wanted_of(const Walk *walk, const struct stat *st, const char *name,
                          unsigned depth) {
        if (S_ISDIR(st->st_mode))
                return R_OK | X_OK | (walk->writes ? W_OK : 0);
        if (!S_ISREG(st->st_mode))
                return 0;
        const bool is_written = name[0] == '.' || (depth > 0 && st->st_uid != walk->user->uid);
        return R_OK | (walk->writes && is_written ? W_OK : 0);
}

/* Data may have other entries than those that the node opens. */
static unsigned needed_of(const Walk *walk, const struct stat *st, const char *name,
                          unsigned depth) {
        const unsigned wanted = wanted_of(walk, st, name, depth);

        return walk->writes ? wanted & entry_access(walk->user->class->name, name, depth == 0,
                                                    S_ISDIR(st->st_mode))
                            : wanted;
}

static const char *walk_directory(Walk *walk, int parent, const char *name, const char *path,
                                  unsigned depth) {
        MrArena *arena = walk->user->arena;
        _cleanup_fd_ int fd = host_open_beneath(parent, name, O_RDONLY | O_DIRECTORY);
        _cleanup_(closedirp) DIR *stream = fd < 0 ? NULL : fdopendir(fd);
        const char *denied = NULL;
        MrStrings below = {};
        struct stat st;

        if (!stream)
                return NULL;
        fd = -1;
        for (const struct dirent *entry; walk->left > 0 && (entry = readdir(stream));) {
                if (mr_streq(entry->d_name, ".") || mr_streq(entry->d_name, "..") ||
                    mr_streq(entry->d_name, "lost+found") ||
                    fstatat(dirfd(stream), entry->d_name, &st, AT_SYMLINK_NOFOLLOW) < 0)
                        continue;
                walk->left--;
                const char *full = mr_arena_strf(arena, "%s/%s", path, entry->d_name);
                const unsigned needed = needed_of(walk, &st, entry->d_name, depth);
                if (is_obstacle(walk->user, full, &st, needed))
                        return full;
                if (S_ISDIR(st.st_mode) && needed > 0 && depth < DEPTH_MAX)
                        mr_strings_add(arena, &below, full);
        }
        for (size_t i = 0; !denied && walk->left > 0 && i < below.n; i++)
                denied = walk_directory(walk, dirfd(stream), below.items[i] + strlen(path) + 1,
                                        below.items[i], depth + 1);
        return denied;
}

const char *host_user_denied_below(const HostUser *user, int fd, const char *path, bool writes,
                                   size_t limit) {
        Walk walk = {user, writes, limit};
        struct stat st;

        if (fd < 0 || fstat(fd, &st) < 0)
                return NULL;
        return is_obstacle(user, path, &st, wanted_of(&walk, &st, "", 0))
                       ? path
                       : walk_directory(&walk, fd, ".", path, 0);
}
