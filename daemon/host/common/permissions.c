#include "permissions.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "markers.h"
#include "node.h"
#include "sdk/part.h"
#include "sdk/str.h"

int host_unit_init(HostUnit *unit, const char *class_name, MrArena *arena, MrError *err) {
        const HostClass *class = host_config_class(unit->config, class_name);
        HostOrigin *origin = NULL;

        if (!class)
                return mr_fail(err, MR_INVALID, "class",
                               "this host has no such class; add it to " HOST_CONFIG_PATH);
        int r = host_origin_read(unit->root, unit->instance, arena, &origin, err);
        return r < 0 ? r : host_user_find(class, origin, arena, &unit->user, err);
}

uid_t host_unit_running_uid(const HostUnit *unit) {
        _cleanup_free_ char *path =
                mr_strf("%s/run/%s/%s", unit->root, unit->user.class->name, unit->instance);
        struct stat st;

        return lstat(path, &st) < 0 ? 0 : st.st_uid;
}

HostDir host_unit_claim(const HostUnit *unit, const MrTree *volume) {
        const HostStorageClass *storage = host_config_storage_class(
                unit->config, mr_tree_get_string(volume, "storage_class") ?: "");
        const char *name = mr_tree_get_string(volume, "claim");
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        HostDir claim = HOST_DIR_INIT;

        if (storage && host_name_is_valid(name) && !mr_tree_get_string(volume, "directory") &&
            host_dir_open(unit->root, storage->path, false, &base, NULL) >= 0 && base.fd >= 0)
                (void) !host_dir_open_beneath(&base, name, &claim, NULL);
        return claim;
}

/* A node's user chooses the names of its files, so only printable ASCII is passed on. */
MrTree *host_fault_add(MrTree *faults, const char *format, ...) {
        MrTree *fault = mr_tree_append(faults, mr_tree_new_map());
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        for (char *p = message; *p; p++)
                if (*p < ' ' || *p > '~')
                        *p = '?';
        mr_tree_set_string(fault, "message", message);
        return fault;
}

/* One pass over the files. It repairs them if it has a step, and otherwise only reports. */
typedef struct Visit {
        const HostUnit *unit;
        const HostStep *step;
        MrTree *faults;
        bool has_repairs;
        int r;
        MrError *err;
} Visit;

/* No mode in between lets a former owner or group read more than before. */
static int access_set(const HostDir *dir, const char *name, HostAccess access, MrError *err) {
        _cleanup_fd_ int fd = host_open_beneath(dir->fd, name, O_RDONLY | O_NONBLOCK);

        if (fd < 0 || fchmod(fd, access.mode & S_IRWXU) < 0 ||
            fchown(fd, access.uid, access.gid) < 0 || fchmod(fd, access.mode) < 0)
                return host_path_fail(err, fd < 0 ? -fd : errno, "set the owner and mode of",
                                      dir->path, name);
        return 0;
}

static void repair(Visit *visit, const HostDir *dir, const char *name, HostAccess access) {
        if (visit->step) {
                int r = access_set(dir, name, access, visit->r < 0 ? NULL : visit->err);
                visit->r = visit->r ?: r;
        } else if (!visit->has_repairs)
                mr_tree_set_bool(host_fault_add(visit->faults, "%s%s%s has a wrong owner or mode",
                                                dir->path, mr_streq(name, ".") ? "" : "/",
                                                mr_streq(name, ".") ? "" : name),
                                 "repairable", true);
        visit->has_repairs = true;
}

/* Java refuses such a file if others can read it. The present unit may have one that the spec no
 * longer has, and that the daemon therefore does not name. */
static bool is_password_file(const HostUnit *unit, const char *name) {
        const MrTree *options = mr_tree_get(unit->properties, "jvm_options");
        _cleanup_free_ char *end =
                mr_strf(".password.file=" HOST_NODES_DIRECTORY "/%s/%s", unit->instance, name);

        for (size_t i = 0; i < mr_tree_size(options); i++)
                if (mr_ends_with(mr_tree_string(mr_tree_at(options, i)) ?: "", end))
                        return true;
        return false;
}

static void visit_file(Visit *visit, const HostDir *node, const char *name) {
        const HostUser *user = &visit->unit->user;
        _cleanup_free_ char *path = mr_strf("%s/%s", node->path, name);
        const bool is_password = is_password_file(visit->unit, name);
        struct stat st;

        if (fstatat(node->fd, name, &st, AT_SYMLINK_NOFOLLOW) < 0 || !S_ISREG(st.st_mode) ||
            (host_user_may(user, path, &st, R_OK) &&
             !(is_password && st.st_mode & (S_IRWXG | S_IRWXO))))
                return;
        if (st.st_nlink > 1)
                (void) host_fault_add(visit->faults,
                                      "%s has a wrong owner or mode, and a hard link elsewhere; "
                                      "remove that link, and millrace repairs the file",
                                      path);
        else if (is_password || st.st_uid == user->uid ||
                 (visit->step && mr_strings_has(&visit->step->files, name)))
                repair(visit, node, name, (HostAccess){user->uid, user->gid, HOST_PRIVATE_MODE});
        else
                repair(visit, node, name, (HostAccess){geteuid(), user->gid, HOST_FILE_MODE});
}

/* No file is written into a directory of another group, so that counts too. */
static void visit_directory(Visit *visit, const HostDir *node) {
        const HostUser *user = &visit->unit->user;
        _cleanup_names_ HostNames names = {};
        struct stat st;

        if (fstat(node->fd, &st) < 0 || host_dir_list(node, true, &names, NULL) < 0)
                return;
        if (st.st_gid != user->gid || !host_user_may(user, node->path, &st, R_OK | X_OK))
                repair(visit, node, ".", (HostAccess){geteuid(), user->gid, HOST_NODE_MODE});
        for (size_t i = 0; i < names.n; i++) {
                const char *name = names.items[i];
                if (host_file_name_is_valid(name) || mr_streq(name, "launch") ||
                    mr_streq(name, "manifest.json") || mr_streq(name, HOST_KNOWN_NAME))
                        visit_file(visit, node, name);
        }
}

/* A new owner would lock out a process that still runs with the former id of its user. */
static void visit_claim(Visit *visit, const MrTree *volume) {
        const HostUser *user = &visit->unit->user;
        _cleanup_dir_ HostDir claim = host_unit_claim(visit->unit, volume);
        struct stat st;

        if (claim.fd < 0 || fstatat(claim.fd, "data", &st, AT_SYMLINK_NOFOLLOW) < 0 ||
            !S_ISDIR(st.st_mode) || (st.st_uid == user->uid && (st.st_mode & S_IRWXU) == S_IRWXU))
                return;
        _cleanup_(mr_tree_freep) MrTree *asked = host_json_read(&claim, "claim.json");
        if (!mr_streq(mr_tree_get_string(asked, "class"), user->class->name))
                return;
        if (st.st_uid != user->uid && st.st_uid != 0 &&
            st.st_uid == host_unit_running_uid(visit->unit))
                mr_tree_set_string(
                        host_fault_add(visit->faults,
                                       "the user %s had the id %u, and has %u now; hold and stop "
                                       "the node, and then run: chown -R %s: %s/data",
                                       user->name, st.st_uid, user->uid, user->name, claim.path),
                        "claim", mr_tree_get_string(volume, "claim"));
        else
                repair(visit, &claim, "data",
                       (HostAccess){user->uid, user->gid, S_IRWXU | (st.st_mode & 050)});
}

static void visit_all(Visit *visit, const HostDir *node) {
        const MrTree *volumes = mr_tree_get(visit->unit->properties, "volumes");

        visit_directory(visit, node);
        for (size_t i = 0; i < mr_tree_size(volumes); i++)
                visit_claim(visit, mr_tree_at(volumes, i));
}

void host_permissions_observe(const HostUnit *unit, MrTree *faults) {
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;

        if (host_node_open(unit->root, unit->instance, &node, NULL) >= 0 && node.fd >= 0)
                visit_all(&(Visit){.unit = unit, .faults = faults}, &node);
}

int host_permissions_repair(const char *root, const HostConfig *config, const HostStep *step,
                            MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *manifest = NULL, *faults = mr_tree_new_list();
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;

        int r = host_node_open(root, step->instance, &node, err);
        if (r >= 0 && node.fd >= 0)
                r = host_node_manifest_read(&node, &manifest, err);
        if (r < 0 || !manifest)
                return r;
        /* The manifest has the class, so no caller can give the files to another user. */
        HostUnit unit = {root, config, step->instance, mr_tree_get(manifest, "properties")};
        r = host_unit_init(&unit, mr_tree_get_string(manifest, "class") ?: "", arena, err);
        if (r < 0)
                return r;
        Visit visit = {.unit = &unit, .step = step, .faults = faults, .err = err};
        visit_all(&visit, &node);
        /* A launcher that waits after failed starts goes on when the directory changes. */
        if (visit.has_repairs)
                (void) futimens(node.fd, NULL);
        return visit.r;
}
