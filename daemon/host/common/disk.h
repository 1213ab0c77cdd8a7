#pragma once

/* Device storage: one whole disk per claim. Only millrace-disk may open block devices. It takes the
 * first blank disk listed in hostd.yaml, formats it and writes a mount unit; systemd mounts it. A
 * disk with any signature is never touched. */

#include "config.h"

#define DISK_UNITS_DIRECTORY "/etc/systemd/system"
#define DISK_MESSAGES_DIRECTORY "/run/millrace-disk"

typedef struct Disk {
        const char *root; /* prefix of every path, for tests; "" on a real host */
        const HostStorageClass *class;
        const char *claim;
        /* Runs a program and waits for it; what it prints is added to `out`. Returns its exit code,
         * or -errno. NULL: disk_run(). */
        int (*run)(const char *const arguments[], MrBuf *out);
        void (*formats)(const char *claim); /* called before mkfs; may be NULL */
} Disk;

/* "/srv/a b/c" → "srv-a\x20b-c.mount". The caller frees. */
char *disk_unit_name(const char *path);
/* Where the claim is mounted. The caller frees. */
char *disk_mount_point(const HostStorageClass *class, const char *claim);

/* The device that millrace mounts at a path, or NULL. The caller frees. */
char *disk_device(const char *root, const char *where);
/* Writes the mount unit that gives the claim this device, unless one of them has another. */
int disk_assign(const Disk *disk, const char *device, MrError *err) _must_check_;
/* Removes a mount unit, and the drop-in of its device. */
int disk_unit_remove(const char *root, const char *name, MrError *err) _must_check_;
/* Orders the mount units of earlier releases after the network. They need a reload of systemd, but
 * no new mount. Returns how many changed. A failure sets `err`, and the others go on. */
size_t disk_units_upgrade(const char *root, MrError *err);

/* Prepares the claim's disk for mounting. Returns 1 if it formatted the disk, otherwise 0. */
int disk_bring(const Disk *disk, MrError *err) _must_check_;
/* Grows a mounted claim's file system to the size of its disk. Skips mounts that millrace did not
 * create. */
int disk_grow(const Disk *disk, MrError *err) _must_check_;
/* The size in bytes of the disk that holds an open directory, or 0 if unknown. */
int64_t disk_size(const char *root, int fd);

int disk_run(const char *const arguments[], MrBuf *out);
