#include "ctl/verbs/backup/rotation.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "ctl/verbs/backup/backup.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define PREFIX "millrace-"
#define NAME_PATTERN "^" PREFIX "[0-9]{6}-[0-9-]{10}[.]backup$"

/* The names of all numbered backups, as the keys of a map. The oldest is first. */
static int list_names(const Rotation *rotation, MrTree *names, MrError *err) {
        DIR *dir = opendir(rotation->folder);

        if (!dir)
                return mr_fail_errno(err, errno, NULL, "cannot open the directory %s",
                                     rotation->folder);
        for (const struct dirent *entry; (entry = readdir(dir));)
                if (mr_matches(entry->d_name, NAME_PATTERN))
                        mr_tree_set_bool(names, entry->d_name, true);
        closedir(dir);
        return 0;
}

static char *mark_of(const Rotation *rotation, const char *name) {
        return mr_strf("%s/%s", rotation->machine, name);
}

static bool is_own(const Rotation *rotation, const char *name) {
        _cleanup_free_ char *path = mr_strf("%s/%s", rotation->folder, name),
                            *mark = mark_of(rotation, name);
        _cleanup_buf_ MrBuf file = {};
        struct stat st;

        return lstat(path, &st) == 0 && S_ISREG(st.st_mode) &&
               read_file_capped(path, BACKUP_MAX, &file, NULL) >= 0 && backup_has_mark(&file, mark);
}

int rotation_next(const Rotation *rotation, char **ret_path, char **ret_mark, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();
        char time[TIME_TEXT_MAX];

        int r = list_names(rotation, names, err);
        if (r < 0)
                return r;
        const size_t n = mr_tree_size(names);
        const char *last = n > 0 ? mr_tree_key(names, n - 1) : PREFIX "0";
        time_text(now_realtime_sec(), time);
        _cleanup_free_ char *name = mr_strf(PREFIX "%06ld-%.10s.backup",
                                            strtol(last + strlen(PREFIX), NULL, 10) + 1, time);
        if (!mr_matches(name, NAME_PATTERN))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s/%s has the highest possible number; move it elsewhere",
                               rotation->folder, last);
        *ret_path = mr_strf("%s/%s", rotation->folder, name);
        *ret_mark = mark_of(rotation, name);
        return 0;
}

int rotation_prune(const Rotation *rotation, FILE *out, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();

        int r = list_names(rotation, names, err);
        for (size_t i = mr_tree_size(names), n_own = 0; r >= 0 && i-- > 0;) {
                if (!is_own(rotation, mr_tree_key(names, i)) || ++n_own <= rotation->keep)
                        continue;
                _cleanup_free_ char *path =
                        mr_strf("%s/%s", rotation->folder, mr_tree_key(names, i));
                if (unlink(path) < 0)
                        return mr_fail_errno(err, errno, NULL, "cannot delete %s", path);
                fprintf(out, "%s: deleted.\n", path);
        }
        return r;
}
