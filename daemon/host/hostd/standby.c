#include "standby.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/host-paths.h"
#include "host/common/batch.h"
#include "host/common/files.h"
#include "sdk/str.h"
#include "serial.h"

#define PARTIAL HOST_STANDBY_COPY ".new"

typedef struct Part {
        const char *key_id, *content;
        int64_t offset, size;
} Part;

static const MrField part_fields[] = {
        MR_STRING("key_id", Part, key_id, .flags = MR_REQUIRED, .pattern = "^[0-9a-f]{64}$",
                  .doc = "SHA-256 of the key that sealed the copy."),
        MR_INT("offset", Part, offset, .flags = MR_REQUIRED, .min = 0, .max = HOST_STANDBY_MAX,
               .doc = "Where this part begins."),
        MR_INT("size", Part, size, .flags = MR_REQUIRED, .min = 1, .max = HOST_STANDBY_MAX,
               .doc = "Size of the whole copy."),
        MR_STRING("content", Part, content, .flags = MR_REQUIRED, .doc = "This part in base64."),
        {},
};

/* A copy that this host cannot open must not replace one that it can. */
static int key_check(const HostDir *dir, const Part *part, MrError *err) {
        _cleanup_buf_ MrBuf id = {};

        int r = dir->fd < 0 ? 0 : host_file_read(dir, HOST_STANDBY_KEY_ID, MR_DIGEST_MAX, &id, err);
        if (r >= 0 && !mr_starts_with(mr_buf_text(&id), part->key_id))
                return mr_fail(err, MR_INVALID, NULL,
                               "it lacks the key of the copy; run 'millctl host standby' for it "
                               "again, or 'millctl host join --standby' there if it was invited");
        return r;
}

static int append(const HostDir *dir, const Part *part, const MrBuf *bytes, MrError *err) {
        _cleanup_fd_ int fd = host_open_beneath(dir->fd, PARTIAL, O_WRONLY);

        if (fd < 0 || lseek(fd, 0, SEEK_END) != part->offset)
                return mr_fail(err, MR_CONFLICT, "offset",
                               "the part does not follow the last one; send the copy again");
        ssize_t n = write(fd, bytes->data, bytes->size);
        if (n >= 0 && (size_t) n < bytes->size)
                return host_path_fail(err, ENOSPC, "write", dir->path, PARTIAL);
        return n < 0 || fsync(fd) < 0 ? host_path_fail(err, errno, "write", dir->path, PARTIAL) : 0;
}

int host_standby_store(const char *root, const char *text, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf bytes = {};
        Part part = {};

        int r = mr_json_read(text, strlen(text), NULL, &tree, err);
        if (r >= 0)
                r = host_serial_admit(root, tree, err);
        if (r >= 0)
                r = host_table_decode(part_fields, tree, arena, &part, err);
        if (r < 0)
                return r;
        if (mr_unbase64(part.content, strlen(part.content), &bytes) < 0 || bytes.size == 0 ||
            part.offset + (int64_t) bytes.size > part.size)
                return mr_fail(err, MR_INVALID, "content",
                               "it is not base64, or does not fit the size of the copy");
        r = host_dir_open(root, HOST_STATE_DIRECTORY, false, &dir, err);
        if (r >= 0)
                r = key_check(&dir, &part, err);
        if (r >= 0)
                r = part.offset == 0
                            ? host_file_write(&dir, PARTIAL, bytes.data, bytes.size, 0, 0600, err)
                            : append(&dir, &part, &bytes, err);
        if (r < 0 || part.offset + (int64_t) bytes.size < part.size)
                return r < 0 ? r : 0;
        if (renameat(dir.fd, PARTIAL, dir.fd, HOST_STANDBY_COPY) < 0)
                return host_path_fail(err, errno, "replace", dir.path, HOST_STANDBY_COPY);
        return host_dir_sync(&dir, err);
}

void host_standby_keep_previous(const char *root) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        if (host_dir_open(root, HOST_STATE_DIRECTORY, false, &dir, NULL) < 0 || dir.fd < 0 ||
            faccessat(dir.fd, HOST_STANDBY_COPY, F_OK, 0) < 0)
                return;
        (void) unlinkat(dir.fd, HOST_STANDBY_PREVIOUS, 0);
        (void) !linkat(dir.fd, HOST_STANDBY_COPY, dir.fd, HOST_STANDBY_PREVIOUS, 0);
}
