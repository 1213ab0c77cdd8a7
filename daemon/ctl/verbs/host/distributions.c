/* The distributions that another host gets from this one: their list, and their archives. */

#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "ctl/verbs/host/hosts.h"
#include "host/common/cache.h"
#include "sdk/alloc.h"
#include "sdk/fd.h"

#define HOSTD_YAML "/etc/millrace/hostd.yaml"

/* The text goes through stdin, because a URL may hold a password. */
static int settings_append(Login *login, const MrBuf *text, MrError *err) {
        int fd = memfd_create("hostd.yaml", MFD_CLOEXEC);
        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot create a file in memory");
        int r = pwrite(fd, text->data, text->size, 0) == (ssize_t) text->size
                        ? login_run(login, (const char *[]){"tee", "-a", HOSTD_YAML, NULL}, fd,
                                    NULL, err)
                        : 1;
        close(fd);
        return r > 0 ? mr_fail(err, MR_INVALID, NULL, "cannot add to " HOSTD_YAML " on %s",
                               login->host)
                     : r;
}

static void paths_check(Ctl *ctl, const char *name, Login *login, const MrTree *distributions) {
        static const char *const keys[] = {"directory", "archive", "extras"};

        for (size_t i = 0; i < mr_tree_size(distributions); i++)
                for (size_t k = 0; k < MR_ELEMENTS(keys); k++) {
                        const char *path =
                                mr_tree_get_string(mr_tree_at(distributions, i), keys[k]);
                        if (path && *path == '/' && !mr_below(path, HOST_CACHE_DIRECTORY) &&
                            login_run(login, (const char *[]){"test", "-e", path, NULL}, -1, NULL,
                                      NULL) > 0)
                                fprintf(ctl->out, "%s: WARN  %s is missing; copy it there\n", name,
                                        path);
                }
}

/* `ret` is NULL if the host has no such list. */
static int list_read(Login *login, MrTree **ret, MrError *err) {
        _cleanup_free_ char *source = mr_strf("%s:" HOSTD_YAML, login->host ?: "localhost");
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;
        _cleanup_buf_ MrBuf text = {};

        int r = login->is_here ? read_file_capped(HOSTD_YAML, MR_DOCUMENT_MAX, &text, err)
                               : login_run(login, (const char *[]){"cat", HOSTD_YAML, NULL}, -1,
                                           &text, err);
        if (r >= 0)
                r = mr_yaml_read(mr_buf_text(&text), text.size, source, &documents, NULL, err);
        const MrTree *list = mr_tree_size(documents) > 0
                                     ? mr_tree_get(mr_tree_at(documents, 0), "distributions")
                                     : NULL;
        *ret = list ? mr_tree_copy(list) : NULL;
        return r;
}

static const MrTree *list_find(const MrTree *list, const char *software, const char *version) {
        for (size_t i = 0; software && version && i < mr_tree_size(list); i++) {
                const MrTree *entry = mr_tree_at(list, i);
                if (mr_streq(mr_tree_get_string(entry, "software"), software) &&
                    mr_streq(mr_tree_get_string(entry, "version"), version))
                        return entry;
        }
        return NULL;
}

static bool is_same_archive(const MrTree *a, const MrTree *b) {
        const char *archive = mr_tree_get_string(a, "archive"),
                   *sum = mr_tree_get_string(a, "sha512");

        return archive && mr_streq(sum, mr_tree_get_string(b, "sha512")) &&
               (sum || mr_streq(archive, mr_tree_get_string(b, "archive")));
}

/* Returns 0 if the host has the archive whole. Without a listed sum, gzip's own has to do. */
static int archive_check(Login *login, const char *path, const MrTree *entry, MrError *err) {
        static const char script[] = "exec >/dev/null 2>&1; [ -s \"$0\" ] || exit\n"
                                     "[ -n \"$1\" ] || exec gzip -cdf \"$0\"\n"
                                     "sha512sum \"$0\" | grep -qi \"^$1\"";
        const char *sum = mr_tree_get_string(entry, "sha512") ?: "";

        return login_run(login, (const char *[]){"sh", "-c", script, path, sum, NULL}, -1, NULL,
                         err);
}

static void archive_warn(Ctl *ctl, const char *name, const char *path, const MrTree *entry) {
        const char *archive = mr_tree_get_string(entry, "archive");

        /* A file that the administrator has listed by hand was never cached. */
        if (*archive == '/' && !mr_streq(archive, path))
                return;
        fprintf(ctl->out,
                "%s: WARN  %s is %s on the control host and was not sent; run "
                "'millctl install %s %s --all-hosts%s\n",
                name, path, access(path, F_OK) == 0 ? "damaged" : "missing",
                mr_tree_get_string(entry, "software"), mr_tree_get_string(entry, "version"),
                mr_starts_with(archive, "https://archive.apache.org/dist/kafka/")
                        ? "'"
                        : " --from FILE' with the original archive");
}

/* Returns 1 if neither host's cache has the archive whole. A broken connection looks like the end
 * of the file, so the script compares the size. */
static int archive_send(Ctl *ctl, const char *name, Login *login, const MrTree *entry,
                        MrError *err) {
        static const char store[] = "set -e; umask 022; mkdir -p \"${0%/*}\"\n"
                                    "trap 'rm -f \"$0.$$\"' EXIT; cat >\"$0.$$\"\n"
                                    "[ \"$(wc -c <\"$0.$$\")\" = \"$1\" ]; mv \"$0.$$\" \"$0\"";
        _cleanup_free_ char *path = host_cached_archive(mr_tree_get_string(entry, "software"),
                                                        mr_tree_get_string(entry, "version"));
        _cleanup_(fd_close) int fd = open(path, O_RDONLY | O_CLOEXEC);
        struct stat st;

        int r = archive_check(login, path, entry, err);
        if (r <= 0)
                return r;
        if (fd < 0 || fstat(fd, &st) < 0 ||
            archive_check(&(Login){.is_here = true}, path, entry, NULL) != 0) {
                archive_warn(ctl, name, path, entry);
                return 1;
        }
        fprintf(ctl->out, "%s: sending %s\n", name, path);
        _cleanup_free_ char *size = mr_strf("%lld", (long long) st.st_size);
        r = login_run(login, (const char *[]){"sh", "-c", store, path, size, NULL}, fd, NULL, err);
        return r > 0 ? mr_fail(err, MR_TRANSIENT, NULL,
                               "cannot write %s on %s for the reason above; correct it and run "
                               "this command again",
                               path, name)
                     : r;
}

static int list_copy(Ctl *ctl, const char *name, Login *login, const MrTree *list, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *more = mr_tree_new_map();
        _cleanup_buf_ MrBuf added = {};

        mr_tree_set(more, "distributions", mr_tree_copy(list));
        mr_buf_puts(&added, "\n# Copied by millctl host add.\n");
        mr_yaml_write(more, &added);
        int r = settings_append(login, &added, err);
        if (r >= 0)
                fprintf(ctl->out, "%s: copied the list of distributions\n", name);
        return r;
}

int host_distributions_copy(Ctl *ctl, const char *name, Login *login, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *ours = NULL, *theirs = NULL;

        int r = list_read(&(Login){.is_here = true}, &ours, err);
        if (r >= 0)
                r = list_read(login, &theirs, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(ours); i++) {
                const MrTree *entry = mr_tree_at(ours, i);
                if (is_same_archive(entry,
                                    list_find(theirs ?: ours, mr_tree_get_string(entry, "software"),
                                              mr_tree_get_string(entry, "version"))))
                        r = archive_send(ctl, name, login, entry, err);
        }
        if (r < 0 || mr_tree_size(ours) == 0 || theirs)
                return r < 0 ? r : 0;
        r = list_copy(ctl, name, login, ours, err);
        if (r >= 0)
                paths_check(ctl, name, login, ours);
        return r;
}

int host_download_send(Ctl *ctl, Login *login, const HostRelease *release, char **ret_sum,
                       MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *ours = NULL, *theirs = NULL;

        int r = list_read(&(Login){.is_here = true}, &ours, err);
        const MrTree *entry = list_find(ours, release->software, release->version);
        const char *archive = mr_tree_get_string(entry, "archive");
        const bool is_named = mr_streq(archive, release->from);
        /* Only a command without --from has a mirror. It means the listed archive. */
        if (r < 0 || !archive || (!is_named && !*release->mirror))
                return r < 0 ? r : 0;
        r = list_read(login, &theirs, err);
        const MrTree *listed = list_find(theirs, release->software, release->version);
        if (r < 0 || (listed && !is_same_archive(entry, listed)))
                return r < 0 ? r : 0;
        r = archive_send(ctl, login->host, login, entry, err);
        const bool is_from_cache =
                !is_named && !listed && (r == 0 || mr_below(archive, HOST_CACHE_DIRECTORY));
        if (is_named || is_from_cache)
                *ret_sum = mr_strdup(mr_tree_get_string(entry, "sha512"));
        return r < 0 ? r : is_from_cache;
}
