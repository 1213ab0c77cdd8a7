#include "look-file.h"

#include "base/clock.h"
#include "host/common/files.h"

#define DIRECTORY "/run/millrace-host"
#define NAME "look.json"
#define BYTES_MAX (16U << 20)
#define AGE_MAX_USEC UINT64_C(300000000)

void host_look_save(const char *root, const MrTree *look) {
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(look);
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        const MrTree *claims = mr_tree_get(copy, "claims");

        /* A claim may get data while no hostd runs, so the file never says that one has none. */
        MR_TREE_EACH (claim, claims) {
                if (!mr_tree_get_bool(claim, "prepared", true) ||
                    mr_tree_get_bool(claim, "lost", false) || mr_tree_get(claim, "no_log"))
                        return;
                mr_tree_remove(claim, "used");
        }
        mr_tree_remove(copy, "usage");
        mr_tree_set_int(copy, "saved_usec", (int64_t) now_usec());
        if (host_dir_open(root, DIRECTORY, false, &dir, NULL) >= 0 && dir.fd >= 0)
                (void) !host_json_write(&dir, NAME, copy, NULL);
}

MrTree *host_look_take(const char *root) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf text = {};

        if (host_dir_open(root, DIRECTORY, false, &dir, NULL) < 0 || dir.fd < 0 ||
            host_file_read(&dir, NAME, BYTES_MAX, &text, NULL) <= 0 ||
            host_file_remove(&dir, NAME, NULL) < 0)
                return NULL;
        _cleanup_(mr_tree_freep) MrTree *look = mr_json_parse(mr_buf_text(&text));
        const uint64_t saved = (uint64_t) mr_tree_get_int(look, "saved_usec", INT64_MAX);
        return now_usec() - saved < AGE_MAX_USEC ? TAKE(look) : NULL;
}
