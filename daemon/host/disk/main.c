/* millrace-disk CLASS:CLAIM: see common/disk.h. Errors go to the journal and to a file that
 * millrace-hostd reads. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "host/common/claims.h"
#include "host/common/disk.h"
#include "host/common/files.h"
#include "sdk/str.h"

/* millrace-hostd reads this file to learn why the disk is not ready. NULL removes it. */
static void leave_message(const char *claim, const char *text) {
        _cleanup_dir_ HostDir directory = HOST_DIR_INIT;

        if (host_dir_open("", DISK_MESSAGES_DIRECTORY, true, &directory, NULL) < 0)
                return;
        if (text)
                (void) !host_file_write(&directory, claim, text, strlen(text), getegid(), 0644,
                                        NULL);
        else
                (void) !host_file_remove(&directory, claim, NULL);
}

static void on_format(const char *claim) {
        leave_message(claim, "its disk is still being formatted; if that does not end, see "
                             "'journalctl -t millrace-disk'");
}

static int bring(const char *class_name, const char *claim, MrError *err) {
        _cleanup_(host_config_freep) HostConfig *config = NULL;

        int r = host_config_read(HOST_CONFIG_PATH, &config, err);
        if (r < 0)
                return r;
        const HostStorageClass *class = host_config_storage_class(config, class_name);
        r = class ? 0 : host_config_check_list(config, "storage_classes", err);
        if (r < 0)
                return r;
        if (!class || class->devices.n == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is not a storage class with devices; add it to %s", class_name,
                               HOST_CONFIG_PATH);
        const Disk disk = {.root = "", .class = class, .claim = claim, .formats = on_format};
        const HostStep step = {.base = class->path, .claim = claim};
        return host_claim_find_mounted("", &step) ? disk_grow(&disk, err) : disk_bring(&disk, err);
}

int main(int argc, char **argv) {
        _cleanup_error_ MrError err = {};
        const char *colon = argc == 2 ? strchr(argv[1], ':') : NULL;

        if (!colon || !host_name_is_valid(colon + 1)) {
                (void) fputs("usage: millrace-disk CLASS:CLAIM\n", stderr);
                return 2;
        }
        (void) umask(0022);
        _cleanup_free_ char *class_name = mr_strndup(argv[1], (size_t) (colon - argv[1]));
        int r = bring(class_name, colon + 1, &err);
        leave_message(colon + 1, r < 0 ? err.message : NULL);
        if (r >= 0)
                return EXIT_SUCCESS;
        (void) fprintf(stderr, "%s\n", err.message);
        return EXIT_FAILURE;
}
