#include "private-ports.h"

#include <string.h>

#include "files.h"
#include "peers.h"

int host_private_ports_set(const char *root, const HostStep *step, MrError *err) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        int r = host_dir_open(root, PEERS_PRIVATE_DIRECTORY, step->content, &dir, err);
        if (r < 0 || dir.fd < 0)
                return r;
        _cleanup_free_ char *text = mr_strf("#%s\n%s", step->owner ?: "", step->content ?: "");
        r = step->content ? host_file_write(&dir, step->instance, text, strlen(text), 0, 0600, err)
                          : host_file_remove(&dir, step->instance, err);
        return r < 0 ? r : host_dir_sync(&dir, err);
}

static void add_file(const HostDir *dir, const char *name, MrTree *files) {
        _cleanup_buf_ MrBuf buffer = {};

        if (host_file_read(dir, name, HOST_FILE_MAX, &buffer, NULL) <= 0)
                return;
        const char *text = mr_buf_text(&buffer), *end = strchr(text, '\n');
        if (text[0] != '#' || !end)
                return;
        MrTree *file = mr_tree_need_map(files, name);
        mr_tree_set(file, "owner", mr_tree_new_string_n(text + 1, (size_t) (end - text - 1)));
        mr_tree_set_string(file, "content", end + 1);
}

MrTree *host_private_ports_observe(const char *root) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_names_ HostNames names = {};
        MrTree *files = mr_tree_new_map();

        if (host_dir_open(root, PEERS_PRIVATE_DIRECTORY, false, &dir, NULL) >= 0 && dir.fd >= 0 &&
            host_dir_list(&dir, false, &names, NULL) >= 0)
                for (size_t i = 0; i < names.n; i++)
                        add_file(&dir, names.items[i], files);
        return files;
}
