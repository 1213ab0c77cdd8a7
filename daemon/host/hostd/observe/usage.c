#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/log.h"
#include "host/common/claims.h"
#include "host/common/disk.h"
#include "host/common/markers.h"
#include "launch/content.h"
#include "sdk/str.h"

/* Observes claims. The walk through data/ delays the answer, so it is bounded. A claim with
 * too many entries reports its usage as unknown. */

#define USED_MAX_AGE_USEC INT64_C(60000000)
#define ENTRIES_MAX 4096
#define DEPTH_MAX 16
#define JSON_MAX 65536U

typedef struct Walk {
        int64_t bytes;
        int entries;
} Walk;

static int walk_directory(Walk *walk, int take_fd, int depth);

static int walk_entry(Walk *walk, int dirfd, const char *name, int depth) {
        struct stat st;

        if (++walk->entries > ENTRIES_MAX || depth > DEPTH_MAX)
                return -EFBIG;
        if (fstatat(dirfd, name, &st, AT_SYMLINK_NOFOLLOW) < 0)
                return 0;
        walk->bytes += (int64_t) st.st_blocks * 512;
        if (!S_ISDIR(st.st_mode))
                return 0;
        int fd = host_open_beneath(dirfd, name, O_RDONLY | O_DIRECTORY);
        return fd < 0 ? 0 : walk_directory(walk, fd, depth + 1);
}

static int walk_directory(Walk *walk, int take_fd, int depth) {
        DIR *stream = fdopendir(take_fd);
        struct dirent *entry;
        int r = 0;

        if (!stream) {
                (void) close(take_fd);
                return 0;
        }
        while (r >= 0 && (entry = readdir(stream)))
                if (!mr_streq(entry->d_name, ".") && !mr_streq(entry->d_name, ".."))
                        r = walk_entry(walk, dirfd(stream), entry->d_name, depth);
        (void) closedir(stream);
        return r;
}

static int64_t claim_used(MrTree *usage, const HostDir *claim, int data) {
        MrTree *used = mr_tree_need_map(usage, claim->path);
        int64_t now = (int64_t) now_usec(), bytes = mr_tree_get_int(used, "bytes", 0);
        Walk walk = {};

        /* A new claim is about to fill, and costs nothing to measure. */
        if (bytes != 0 && now - mr_tree_get_int(used, "at", 0) < USED_MAX_AGE_USEC)
                return bytes;
        int fd = host_open_beneath(data, ".", O_RDONLY | O_DIRECTORY);
        if (fd < 0)
                return -1;
        bytes = walk_directory(&walk, fd, 0) >= 0 ? walk.bytes : -1;
        mr_tree_set_int(used, "at", now);
        mr_tree_set_int(used, "bytes", bytes);
        return bytes;
}

/* Returns NULL if the file is missing or invalid. An error is described in `message`. */
static MrTree *json_of(const HostDir *claim, const char *name, char **message) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf text = {};
        MrTree *tree = NULL;

        int r = host_file_read(claim, name, JSON_MAX, &text, &err);
        if (r > 0)
                r = mr_json_read(mr_buf_text(&text), text.size, name, &tree, &err);
        if (r < 0 && message && !*message)
                *message = mr_error_text(&err);
        return tree;
}

static void copy_members(MrTree *to, const MrTree *from) {
        static const char *const names[] = {"class",
                                            "storage_class",
                                            "ephemeral",
                                            "size",
                                            "delete",
                                            "marker",
                                            "disk",
                                            "restored",
                                            "handed_over",
                                            "safe_defaults",
                                            "defaults_generation"};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                if (mr_tree_get(from, names[i]))
                        mr_tree_set(to, names[i], mr_tree_copy(mr_tree_get(from, names[i])));
}

/* Whether the claim's marker exists. It is a file, unless it ends with a slash. */
static bool marker_exists(int data, const char *marker) {
        struct stat st;
        _cleanup_fd_ int fd = host_open_beneath(data, marker, O_PATH);

        return fd >= 0 && fstat(fd, &st) == 0 &&
               (mr_ends_with(marker, "/") ? S_ISDIR(st.st_mode) : S_ISREG(st.st_mode));
}

static bool lacks_metadata_log(int data, const char *marker) {
        _cleanup_free_ char *copy = mr_strdup(marker);

        if (!strchr(marker, '/'))
                return directory_lacks_metadata_log(data, ".");
        _cleanup_fd_ int fd = host_open_beneath(data, dirname(copy), O_PATH);
        return fd >= 0 && directory_lacks_metadata_log(fd, ".");
}

/* Detects lost data: a claim that once had its marker must still have it. This is recorded in
 * claim.json and in the node's marker list, from which `known` comes. A claim without a marker
 * cannot be checked. */
static void data_observe(const HostDir *claim, int data, const MrTree *asked, const char *known,
                         MrTree *out) {
        const char *wanted = mr_tree_get_string(asked, "marker"), *marker = wanted ? wanted : known;
        bool is_noted = mr_tree_get_bool(asked, "prepared", false);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!marker || !host_path_is_plain(marker))
                return;
        bool is_there = marker_exists(data, marker);
        if (wanted && !is_noted && (is_there || known) && host_claim_mark(claim, asked, &err) < 0)
                log_warning(NULL, NULL, "%s", err.message);
        mr_tree_set_bool(out, "prepared", is_there || is_noted || known);
        mr_tree_set_bool(out, "lost", (is_noted || known) && !is_there);
        if (is_there && lacks_metadata_log(data, marker))
                mr_tree_set_bool(out, "no_log", true);
}

/* For a claim on its own disk: reports the capacity, and whether the disk has grown beyond the file
 * system. */
static void capacity_observe(const char *root, const HostDir *base, const HostDir *claim,
                             MrTree *out) {
        int64_t disk = mr_tree_get_int(out, "disk", 0);
        struct statvfs st;

        mr_tree_remove(out, "disk");
        if (!host_claim_is_mounted(base, claim) || fstatvfs(claim->fd, &st) < 0)
                return;
        mr_tree_set_int(out, "capacity", (int64_t) st.f_blocks * (int64_t) st.f_frsize);
        if (disk > 0 && disk_size(root, claim->fd) > disk)
                mr_tree_set_bool(out, "outgrown", true);
}

/* The claim's file system, which other claims may share. */
static void space_observe(int fd, MrTree *out) {
        struct statvfs st;

        if (fstatvfs(fd, &st) < 0)
                return;
        MrTree *space = mr_tree_need_map(out, "space");
        mr_tree_set_int(space, "size", (int64_t) st.f_blocks * (int64_t) st.f_frsize);
        mr_tree_set_int(space, "free", (int64_t) st.f_bavail * (int64_t) st.f_frsize);
}

typedef struct Look {
        const char *root;
        MrTree *usage;
        MrTree *markers; /* of all nodes */
        MrTree *claims;  /* the result */
} Look;

static void claim_observe(const Look *look, const HostDir *claim, const char *path, MrTree *out) {
        _cleanup_free_ char *message = NULL;
        _cleanup_(mr_tree_freep) MrTree *asked = json_of(claim, "claim.json", NULL);
        MrTree *identity = json_of(claim, "identity.json", &message);
        _cleanup_free_ char *adopted = host_claim_adopted(claim);
        _cleanup_fd_ int data = host_claim_open_data(look->root, claim);
        int64_t used = claim_used(look->usage, claim, data);

        mr_tree_set_string(out, "path", path);
        mr_tree_set(out, "used", used < 0 ? NULL : mr_tree_new_int(used));
        mr_tree_set(out, "identity", identity);
        mr_tree_set_string(out, "directory", adopted);
        space_observe(adopted ? data : claim->fd, out);
        copy_members(out, asked);
        data_observe(claim, data, asked, host_markers_find(look->markers, path), out);
        mr_tree_set_string(out, "message", message);
}

static int base_observe(const Look *look, const HostStorageClass *class, MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        _cleanup_names_ HostNames names = {};

        int r = host_dir_open(look->root, class->path, false, &base, err);
        if (r < 0 || base.fd < 0)
                return r;
        r = host_dir_list(&base, false, &names, err);
        for (size_t i = 0; r >= 0 && i < names.n; i++) {
                _cleanup_dir_ HostDir claim = HOST_DIR_INIT;
                _cleanup_free_ char *path = mr_strf("%s/%s", class->path, names.items[i]);

                if (!host_name_is_valid(names.items[i]) ||
                    mr_tree_get(look->claims, names.items[i]))
                        continue;
                /* Skip lost+found, files and other foreign entries. */
                if (host_dir_open_beneath(&base, names.items[i], &claim, NULL) < 0 || claim.fd < 0)
                        continue;
                /* Without identity and data, creation was interrupted and will be repeated. */
                if (faccessat(claim.fd, "identity.json", F_OK, AT_SYMLINK_NOFOLLOW) < 0 &&
                    faccessat(claim.fd, "data", F_OK, AT_SYMLINK_NOFOLLOW) < 0)
                        continue;
                MrTree *out = mr_tree_need_map(look->claims, names.items[i]);
                claim_observe(look, &claim, path, out);
                capacity_observe(look->root, &base, &claim, out);
        }
        return r;
}

int host_claims_observe(const char *root, const HostConfig *config, MrTree *usage, MrTree *claims,
                        MrError *err) {
        const HostStorageClass *classes = config->storage_classes.items;
        _cleanup_(mr_tree_freep) MrTree *markers = mr_tree_new_map();
        const Look look = {.root = root, .usage = usage, .markers = markers, .claims = claims};

        host_markers_read_all(root, markers);
        for (size_t i = 0; i < config->storage_classes.n; i++) {
                int r = base_observe(&look, &classes[i], err);
                if (r < 0)
                        return r;
        }
        return 0;
}
