#include "reserve.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "aside.h"
#include "claims.h"
#include "sdk/space.h"
#include "sdk/str.h"

#define MIB (INT64_C(1) << 20)
#define SIZE_PART 20
/* Freeing it must count as room. */
#define LEAST_BYTES (64 * MIB)
_Static_assert(LEAST_BYTES > 2 * MR_FULL_BYTES_MAX, "a freed reserve leaves a disk tight");

static int64_t least(int64_t a, int64_t b) {
        return a < b ? a : b;
}

/* It grows with the data, so that idle nodes cost little. It grows only while much more is free:
 * then a freed one stays freed, and it never pushes out data that is set aside. */
int64_t host_reserve_size(HostReserveInput input) {
        int64_t limit = least(input.size / SIZE_PART, input.most),
                wanted = least(limit, input.data > LEAST_BYTES ? input.data : LEAST_BYTES),
                left = input.free - (wanted - input.present);

        if (wanted <= input.present || left < 2 * wanted ||
            host_space_is_short(&(HostSpace){{left, left, left}, input.size}, INT64_MAX))
                return least(input.present, input.most);
        return wanted;
}

/* Returns the bytes that it holds. A file system without fallocate() keeps an empty file. */
static int64_t resize(const HostDir *dir, int64_t from, int64_t to) {
        struct stat st;

        if (to == 0) {
                (void) unlinkat(dir->fd, HOST_RESERVE_NAME, 0);
                return 0;
        }
        _cleanup_fd_ int fd = openat(dir->fd, HOST_RESERVE_NAME,
                                     O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
        if (fd < 0)
                return from;
        if (to < from || fallocate(fd, 0, 0, to) < 0)
                (void) !ftruncate(fd, least(from, to));
        return fstat(fd, &st) < 0 ? 0 : least(st.st_size, st.st_blocks * 512);
}

/* `data` is negative if no claim uses the directory. Returns the bytes of its reserve. */
static int64_t tend(const HostDir *dir, const HostConfig *config, int64_t data) {
        struct stat st = {};
        struct statvfs fs;

        if ((fstatat(dir->fd, HOST_RESERVE_NAME, &st, AT_SYMLINK_NOFOLLOW) == 0 &&
             !S_ISREG(st.st_mode)) ||
            fstatvfs(dir->fd, &fs) < 0)
                return 0;
        HostReserveInput input = {(int64_t) (fs.f_blocks * fs.f_frsize),
                                  (int64_t) (fs.f_bavail * fs.f_frsize), data, st.st_size,
                                  data < 0 ? 0 : config->reserve_mib * MIB};
        /* After a mistake in hostd.yaml, the default may stand in for another size. */
        int64_t size = host_config_check(config, NULL) < 0 ? st.st_size : host_reserve_size(input);
        return size == st.st_size && data >= 0 ? least(st.st_size, st.st_blocks * 512)
                                               : resize(dir, st.st_size, size);
}

static void report(MrTree *claim, int64_t bytes) {
        if (bytes > 0)
                mr_tree_set_int(claim, "reserve", bytes);
}

/* A claim with too many files to count is large. */
static int64_t data_of(const MrTree *claim) {
        return mr_tree_get_int(claim, "used", INT64_C(1) << 40);
}

static bool is_in(const HostStorageClass *class, const MrTree *claims, size_t i) {
        _cleanup_free_ char *path = mr_strf("%s/%s", class->path, mr_tree_key(claims, i));

        return mr_streq(mr_tree_get_string(mr_tree_at(claims, i), "path"), path);
}

static void tend_class(const HostDir *base, const HostConfig *config, const HostStorageClass *class,
                       MrTree *claims) {
        _cleanup_(mr_tree_freep) MrTree *sharing = mr_tree_new_map();
        int64_t data = 0;

        for (size_t i = 0; i < mr_tree_size(claims); i++) {
                _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
                MrTree *claim = mr_tree_at(claims, i);
                if (!is_in(class, claims, i) || mr_tree_get(claim, "directory") ||
                    host_dir_open_beneath(base, mr_tree_key(claims, i), &dir, NULL) < 0)
                        continue;
                if (host_claim_is_mounted(base, &dir))
                        report(claim, tend(&dir, config, data_of(claim)));
                else {
                        mr_tree_set_bool(sharing, mr_tree_key(claims, i), true);
                        data += data_of(claim);
                }
        }
        int64_t bytes = tend(base, config, mr_tree_size(sharing) > 0 ? data : -1);
        for (size_t i = 0; i < mr_tree_size(sharing); i++)
                report(mr_tree_get(claims, mr_tree_key(sharing, i)), bytes);
}

void host_reserves_tend(const char *root, const HostConfig *config, MrTree *claims) {
        const HostStorageClass *classes = config->storage_classes.items;

        for (size_t i = 0; i < config->storage_classes.n; i++) {
                _cleanup_dir_ HostDir base = HOST_DIR_INIT;
                if (host_dir_open(root, classes[i].path, false, &base, NULL) >= 0 && base.fd >= 0)
                        tend_class(&base, config, &classes[i], claims);
        }
}

int host_reserve_free(const char *root, const HostStep *step, MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;

        int r = host_dir_open(root, step->base, false, &base, err);
        if (r >= 0 && base.fd >= 0)
                r = host_dir_open_beneath(&base, step->claim, &claim, err);
        if (r < 0)
                return r;
        if (claim.fd < 0)
                return mr_fail(err, MR_INVALID, "claim",
                               "storage class %s has no such claim; name one that Observe lists",
                               step->storage_class);
        const HostDir *dir = host_claim_is_mounted(&base, &claim) ? &claim : &base;
        struct stat st;
        if (step->size <= 0)
                r = host_file_remove(dir, HOST_RESERVE_NAME, err);
        else if (fstatat(dir->fd, HOST_RESERVE_NAME, &st, AT_SYMLINK_NOFOLLOW) == 0 &&
                 S_ISREG(st.st_mode) && st.st_size > step->size &&
                 resize(dir, st.st_size, step->size) > step->size)
                r = mr_fail(err, MR_TRANSIENT, "claim",
                            "its reserve does not shrink; check the disk");
        return r < 0 ? r : 0;
}
