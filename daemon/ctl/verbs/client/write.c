/* Each file says in its first line that it is ours, with a checksum of the rest. So no separate
 * record can disagree with the files after a crash, and an edit shows. packaging/kubectl-millrace
 * follows the same rules. */

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "ctl/verbs/client/client.h"
#include "sdk/str.h"

#define FILE_MAX (4U << 20)
#define CKSUM_POLYNOMIAL 0x04C11DB7U

typedef enum Found {
        FOUND_NOTHING,
        FOUND_SAME,
        FOUND_OURS,
        FOUND_FOREIGN,
} Found;

static uint32_t crc_add(uint32_t crc, uint8_t byte) {
        crc ^= (uint32_t) byte << 24;
        for (int i = 0; i < 8; i++)
                crc = (crc << 1) ^ (crc >> 31 ? CKSUM_POLYNOMIAL : 0);
        return crc;
}

/* That of cksum(1), the only checksum that the kubectl plugin finds on every POSIX system. */
static uint32_t cksum(const char *text) {
        uint32_t crc = 0;

        for (const char *c = text; *c; c++)
                crc = crc_add(crc, (uint8_t) *c);
        for (size_t n = strlen(text); n > 0; n >>= 8)
                crc = crc_add(crc, (uint8_t) n);
        return ~crc;
}

const char *client_mark_text(MrArena *arena, const char *text) {
        return mr_arena_strf(
                arena, "# Written by millctl client-config. Do not edit. cksum %" PRIu32 " %zu\n%s",
                cksum(text), strlen(text), text);
}

static Found examine(MrArena *arena, const char *path, const char *wanted) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        struct stat st;

        /* The write then reports any other error than a missing file. */
        if (lstat(path, &st) < 0)
                return FOUND_NOTHING;
        if (!S_ISREG(st.st_mode) || read_file_capped(path, FILE_MAX, &text, NULL) < 0)
                return FOUND_FOREIGN;
        const char *all = mr_buf_text(&text), *end = strchr(all, '\n');
        if (!end || strlen(all) != text.size || !mr_streq(all, client_mark_text(arena, end + 1)))
                return FOUND_FOREIGN;
        return mr_streq(all, wanted) ? FOUND_SAME : FOUND_OURS;
}

int client_write_files(Ctl *ctl, const Client *client, const char *folder, bool prints_all,
                       MrError *err) {
        const MrPairs *files = &client->files;
        Found *found = mr_arena_new_array(client->arena, Found, files->n);

        for (size_t i = 0; i < files->n; i++) {
                _cleanup_free_ char *path = mr_strf("%s/%s", folder, files->items[i].key);
                found[i] = examine(client->arena, path, files->items[i].value);
                if (found[i] == FOUND_FOREIGN && *files->items[i].value)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "client-config did not write %s, or it was edited, so no "
                                       "file was changed; move it away, or name another --dir",
                                       path);
        }
        for (size_t i = 0; i < files->n; i++) {
                _cleanup_free_ char *path = mr_strf("%s/%s", folder, files->items[i].key);
                const char *text = files->items[i].value;
                bool writes = *text && found[i] != FOUND_SAME;
                if (!*text && found[i] == FOUND_OURS && unlink(path) < 0)
                        return mr_fail_errno(err, errno, NULL, "cannot remove %s", path);
                if (writes && write_file_atomic(path, text, strlen(text), 0600, err) < 0)
                        return -EIO;
                if (writes || (*text && prints_all))
                        fprintf(ctl->out, "%s\n", path);
        }
        return 0;
}
