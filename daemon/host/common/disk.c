#include "disk.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/file.h"
#include "files.h"
#include "internal/process.h"
#include "node.h"
#include "sdk/str.h"

#define UNIT_MAX 65536U /* size limit for any file read here */
#define ARGUMENTS_MAX 7
#define SECTOR_SIZE 512 /* the kernel's unit, regardless of the disk's sector size */

#define HEADER "# Written by millrace-disk:"
#define DEVICE_TARGET "millrace-device@%s.target"
/* Any disk may be on the network, beneath LVM, multipath or LUKS, and nodes wait for the network
 * anyway. So all disks get the order of _netdev. It is spelled out, because systemd ignores that
 * option while a disk is mounted without it. Some initiators do not start remote-fs-pre.target.
 *
 * The stop of blk-availability unmounts disks. Upstream's iscsi.service is not ordered before
 * remote-fs-pre.target. hostd must not report a disk as missing at boot. Logins wait for
 * remote-fs.target, so that does not wait for a disk. */
#define MOUNT_ORDER                                                                                \
        "\n[Unit]\nDefaultDependencies=no\n"                                                       \
        "Wants=network-online.target remote-fs-pre.target " DEVICE_TARGET "\n"                     \
        "After=network.target network-online.target remote-fs-pre.target\n"                        \
        "After=local-fs-pre.target blk-availability.service iscsi.service\n"                       \
        "Before=umount.target millrace-hostd.service\nConflicts=umount.target\n"

char *disk_mount_point(const HostStorageClass *class, const char *claim) {
        return mr_strf("%s/%s", class->path, claim);
}

static char *unit_name(const char *path, const char *suffix) {
        _cleanup_buf_ MrBuf out = {};

        for (const char *p = path + strspn(path, "/"); *p; p++)
                if (*p == '/')
                        mr_buf_putc(&out, '-');
                else if (isalnum((unsigned char) *p) || strchr(":_", *p) ||
                         (*p == '.' && out.size > 0))
                        mr_buf_putc(&out, *p);
                else
                        mr_buf_printf(&out, "\\x%02x", (unsigned char) *p);
        mr_buf_puts(&out, suffix);
        return mr_buf_take(&out);
}

char *disk_unit_name(const char *path) {
        return unit_name(path, ".mount");
}

int disk_run(const char *const arguments[], MrBuf *out) {
        char *copied[ARGUMENTS_MAX + 1] = {};

        for (size_t i = 0; i < ARGUMENTS_MAX && arguments[i]; i++)
                copied[i] = mr_strdup(arguments[i]);
        int r = mr_process_run(
                (Process){copied, .output = PROCESS_CAPTURE, .errors = PROCESS_CAPTURE}, out);
        for (size_t i = 0; copied[i]; i++)
                free(copied[i]);
        return r;
}

static int run(const Disk *disk, const char *const arguments[], MrBuf *out, MrError *err) {
        int r = (disk->run ? disk->run : disk_run)(arguments, out);

        if (r == -ENOENT)
                return mr_fail(err, MR_INVALID, NULL, "%s is not installed; install %s",
                               arguments[0],
                               mr_streq(arguments[0], "wipefs") ? "util-linux" : "xfsprogs");
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot run %s", arguments[0]) : r;
}

/* --- mount units: which disk a claim has */

static int units_open(const Disk *disk, HostDir *ret, MrError *err) {
        return host_dir_open(disk->root, DISK_UNITS_DIRECTORY, true, ret, err);
}

/* The device in the unit's What= line, or NULL. */
static char *unit_device(const HostDir *units, const char *name) {
        _cleanup_buf_ MrBuf text = {};

        if (host_file_read(units, name, UNIT_MAX, &text, NULL) <= 0)
                return NULL;
        const char *what = strstr(mr_buf_text(&text), "\nWhat=");
        return what ? mr_strndup(what + 6, strcspn(what + 6, "\n")) : NULL;
}

static bool is_taken(const HostDir *units, const char *device) {
        _cleanup_names_ HostNames names = {};
        bool taken = false;

        if (host_dir_list(units, false, &names, NULL) < 0)
                return true;
        for (size_t i = 0; i < names.n && !taken; i++) {
                _cleanup_free_ char *other = mr_ends_with(names.items[i], ".mount")
                                                     ? unit_device(units, names.items[i])
                                                     : NULL;
                taken = mr_streq(other, device);
        }
        return taken;
}

/* millrace-device@.target says why. The mount works without this drop-in, whose name can be too
 * long, so a failure is ignored. */
static void device_order(const char *root, const char *device) {
        _cleanup_free_ char *unit = unit_name(device, ".device"), *instance = unit_name(device, ""),
                            *text = mr_strf(
                                    HEADER " a claim has this disk.\n\n[Unit]\nAfter=" DEVICE_TARGET
                                           "\n",
                                    instance);

        (void) !host_dropin_write(root, unit, HOST_DROPIN_NAME, text, NULL);
}

static char *mount_order(const char *device) {
        _cleanup_free_ char *instance = unit_name(device, "");

        return mr_strf(MOUNT_ORDER, instance);
}

static int unit_write(const Disk *disk, const HostDir *units, const char *device, MrError *err) {
        _cleanup_free_ char *where = disk_mount_point(disk->class, disk->claim),
                            *name = disk_unit_name(where), *order = mount_order(device);
        _cleanup_buf_ MrBuf text = {}, quoted = {};

        /* systemd treats '%' as a specifier, so double it. */
        for (const char *p = where; *p; p++)
                mr_buf_puts(&quoted, (char[]){*p, *p == '%' ? '%' : '\0', '\0'});
        mr_buf_printf(
                &text,
                HEADER
                " the disk of claim %s. Its data is beneath it, in data/.\n"
                "%sDescription=millrace claim %s\n\n"
                "[Mount]\nWhat=%s\nWhere=%s\nType=xfs\nOptions=_netdev,noatime,nodev,nosuid\n\n"
                "[Install]\nWantedBy=remote-fs.target\n",
                disk->claim, order, disk->claim, device, mr_buf_text(&quoted));
        int r = host_file_write(units, name, text.data, text.size, getegid(), 0644, err);
        if (r < 0)
                return r;
        device_order(disk->root, device);
        return host_dir_sync(units, err);
}

int disk_unit_remove(const char *root, const char *name, MrError *err) {
        _cleanup_dir_ HostDir units = HOST_DIR_INIT;

        int r = units_open(&(Disk){.root = root}, &units, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *device = unit_device(&units, name),
                            *unit = device ? unit_name(device, ".device") : NULL;
        if (unit)
                (void) !host_dropin_remove(root, unit, HOST_DROPIN_NAME, NULL);
        return host_file_remove(&units, name, err);
}

static void text_replace(char **text, const char *from, const char *to) {
        _cleanup_free_ char *before = *text;
        const char *at = strstr(before, from);

        *text = at ? mr_strf("%.*s%s%s", (int) (at - before), before, to, at + strlen(from))
                   : TAKE(before);
}

/* Keeps what an administrator has changed. The unit is written last, so a crash repeats all. */
static int unit_upgrade(const char *root, const HostDir *units, const char *name, MrError *err) {
        _cleanup_free_ char *device = unit_device(units, name),
                            *from = mr_strf("local-fs.target.wants/%s", name),
                            *to = mr_strf("remote-fs.target.wants/%s", name);
        _cleanup_buf_ MrBuf found = {};

        if (!device || host_file_read(units, name, UNIT_MAX, &found, NULL) <= 0)
                return 0;
        _cleanup_free_ char *text = mr_buf_take(&found), *order = mount_order(device);
        if (!mr_starts_with(text, HEADER) || strstr(text, "\nDefaultDependencies="))
                return 0;
        if (!strstr(text, "_netdev"))
                text_replace(&text, "\nOptions=", "\nOptions=_netdev,");
        text_replace(&text, "\n[Unit]\n", order);
        text_replace(&text, "\nWantedBy=local-fs.target", "\nWantedBy=remote-fs.target");
        device_order(root, device);
        /* A link that stays behind only starts the network in rescue mode. */
        (void) mkdirat(units->fd, "remote-fs.target.wants", 0755);
        (void) renameat(units->fd, from, units->fd, to);
        return host_file_write(units, name, text, strlen(text), getegid(), 0644, err);
}

size_t disk_units_upgrade(const char *root, MrError *err) {
        _cleanup_dir_ HostDir units = HOST_DIR_INIT;
        _cleanup_names_ HostNames names = {};
        size_t n = 0;

        if (units_open(&(Disk){.root = root}, &units, err) < 0 ||
            host_dir_list(&units, false, &names, err) < 0)
                return 0;
        for (size_t i = 0; i < names.n; i++)
                n += mr_ends_with(names.items[i], ".mount") &&
                     unit_upgrade(root, &units, names.items[i], err) > 0;
        return n;
}

char *disk_device(const char *root, const char *where) {
        _cleanup_free_ char *name = disk_unit_name(where);
        _cleanup_dir_ HostDir units = HOST_DIR_INIT;

        return units_open(&(Disk){.root = root}, &units, NULL) < 0 ? NULL
                                                                   : unit_device(&units, name);
}

int disk_assign(const Disk *disk, const char *device, MrError *err) {
        _cleanup_free_ char *where = disk_mount_point(disk->class, disk->claim),
                            *known = disk_device(disk->root, where);
        _cleanup_dir_ HostDir units = HOST_DIR_INIT;

        int r = units_open(disk, &units, err);
        if (r < 0 || mr_streq(known, device))
                return r;
        if (known)
                return mr_fail(err, MR_INVALID, NULL,
                               "claim %s has the disk %s now; remove that claim first", disk->claim,
                               known);
        if (is_taken(&units, device))
                return mr_fail(err, MR_INVALID, NULL,
                               "the disk %s belongs to another claim now, so its data is gone",
                               device);
        return unit_write(disk, &units, device, err);
}

/* --- disks */

/* Appends to `why` the reason that the disk is unusable. Appends nothing for a blank disk. */
static int look(const Disk *disk, const char *device, MrBuf *why, MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s%s", disk->root, device);
        const char *const arguments[] = {"wipefs", "--noheadings", "--output", "TYPE", path, NULL};
        _cleanup_buf_ MrBuf found = {};
        struct stat st;

        if (stat(path, &st) < 0)
                return mr_buf_puts(why, "is not there"), 0;
        if (!S_ISBLK(st.st_mode) && mr_is_empty(disk->root))
                return mr_buf_puts(why, "is not a block device"), 0;
        /* O_EXCL fails if the device is mounted or is part of another device. */
        _cleanup_fd_ int fd = open(path, O_RDONLY | O_EXCL | O_CLOEXEC | O_NONBLOCK);
        if (fd < 0)
                return mr_buf_printf(why, "cannot be opened (%s)", strerror(errno)), 0;
        int r = run(disk, arguments, &found, err);
        if (r < 0)
                return r;
        if (r > 0)
                mr_buf_printf(why, "cannot be read by wipefs");
        else if (found.size > 0)
                mr_buf_printf(why, "holds %.*s", (int) strcspn(mr_buf_text(&found), "\n"),
                              mr_buf_text(&found));
        return 0;
}

/* The first blank disk that no other claim has. */
static int choose(const Disk *disk, const HostDir *units, const char **ret, MrError *err) {
        _cleanup_buf_ MrBuf told = {};

        for (size_t i = 0; i < disk->class->devices.n; i++) {
                const char *device = disk->class->devices.items[i];
                _cleanup_buf_ MrBuf why = {};
                int r = 0;

                if (is_taken(units, device))
                        mr_buf_puts(&why, "belongs to another claim");
                else
                        r = look(disk, device, &why, err);
                if (r < 0)
                        return r;
                if (why.size == 0) {
                        *ret = device;
                        return 0;
                }
                mr_buf_printf(&told, "%s%s %s", told.size > 0 ? ", " : "", device,
                              mr_buf_text(&why));
        }
        return mr_fail(err, MR_INVALID, NULL,
                       "storage class %s has no blank disk left for %s: %s; add one to devices in "
                       "%s, or empty one whose data is not needed with 'wipefs --all'",
                       disk->class->name, disk->claim, mr_buf_text(&told), HOST_CONFIG_PATH);
}

/* Without -f, mkfs.xfs itself refuses a disk with a signature. */
static int format(const Disk *disk, const char *device, MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s%s", disk->root, device);
        const char *const arguments[] = {"mkfs.xfs", "-q", path, NULL};
        _cleanup_buf_ MrBuf out = {};

        int r = run(disk, arguments, &out, err);
        if (r > 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "mkfs.xfs fails for %s: %.*s; see %s",
                               device, (int) strcspn(mr_buf_text(&out), "\n"), mr_buf_text(&out),
                               "'journalctl -t millrace-disk'");
        return r;
}

/* Writes the mount unit before formatting, so that an interrupted run resumes with the same disk if
 * it is still blank. */
int disk_bring(const Disk *disk, MrError *err) {
        _cleanup_free_ char *where = disk_mount_point(disk->class, disk->claim),
                            *name = disk_unit_name(where), *known = NULL;
        _cleanup_dir_ HostDir units = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf why = {};
        const char *device = NULL;

        int r = units_open(disk, &units, err);
        if (r < 0)
                return r;
        device = known = unit_device(&units, name);
        if (!device) {
                r = choose(disk, &units, &device, err);
                if (r >= 0)
                        r = unit_write(disk, &units, device, err);
        } else
                r = look(disk, device, &why, err);
        if (r < 0)
                return r;
        /* The disk is not blank, so leave it unchanged. */
        if (why.size > 0)
                return 0;
        if (disk->formats)
                disk->formats(disk->claim);
        r = format(disk, device, err);
        return r < 0 ? r : 1;
}

/* --- disks that have grown */

/* Picks the error line from the output of xfs_growfs. */
static const char *complaint(const MrBuf *out, size_t *ret_size) {
        const char *line = strstr(mr_buf_text(out), "xfs_growfs: ");

        line = line ? line : mr_buf_text(out);
        *ret_size = strcspn(line, "\n");
        return line;
}

int disk_grow(const Disk *disk, MrError *err) {
        _cleanup_free_ char *where = disk_mount_point(disk->class, disk->claim),
                            *name = disk_unit_name(where), *device = NULL,
                            *path = mr_strf("%s%s", disk->root, where);
        const char *const arguments[] = {"xfs_growfs", "-d", path, NULL};
        _cleanup_dir_ HostDir units = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf out = {};

        int r = units_open(disk, &units, err);
        if (r < 0)
                return r;
        device = unit_device(&units, name);
        if (!device)
                return 0;
        r = run(disk, arguments, &out, err);
        if (r <= 0)
                return r;
        size_t n;
        const char *line = complaint(&out, &n);
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "the file system of %s cannot take all of %s: %.*s; see "
                       "'journalctl -t millrace-disk' and hostd.yaml(5)",
                       disk->claim, device, (int) n, line);
}

int64_t disk_size(const char *root, int fd) {
        _cleanup_buf_ MrBuf text = {};
        struct stat st;

        if (fstat(fd, &st) < 0)
                return 0;
        _cleanup_free_ char *path =
                mr_strf("%s/sys/dev/block/%u:%u/size", root, major(st.st_dev), minor(st.st_dev));
        /* sysfs reports every file as one page long, so the limit must be at least that. */
        if (read_file_capped(path, UNIT_MAX, &text, NULL) < 0)
                return 0;
        int64_t sectors = strtoll(mr_buf_text(&text), NULL, 10);
        return sectors > 0 && sectors <= INT64_MAX / SECTOR_SIZE ? sectors * SECTOR_SIZE : 0;
}
