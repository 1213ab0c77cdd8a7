/* What another host gets from this one: the package, and the list of distributions. */

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/build-id.h"
#include "base/file.h"
#include "ctl/host/hosts.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define REPACK "/usr/libexec/millrace/millrace-repack"
#define HOSTD_YAML "/etc/millrace/hostd.yaml"

void host_package_done(HostPackage *package) {
        if (package->made)
                (void) unlink(package->made);
        free(TAKE(package->made));
}

/* Builds have no order, so this host's build replaces any other of the same version. */
bool host_package_is_current(const MrTree *installed) {
        const char *version = mr_tree_get_string(installed, "version");
        int order = version ? strverscmp(version, MILLRACE_VERSION) : -1;

        return order > 0 ||
               (order == 0 && mr_streq(mr_tree_get_string(installed, "build"), build_id()));
}

bool host_package_is_due(const MrTree *facts) {
        return !mr_tree_get(facts, "can_join") || !host_package_is_current(facts);
}

static int given_check(const char *path, const Login *login, const char *system, MrError *err) {
        const char *ending = mr_starts_with(system, "deb") ? ".deb" : ".rpm";

        if (access(path, R_OK) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot read %s", path);
        if (!mr_ends_with(path, ending))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s does not fit %s; give --package a file that ends with %s", path,
                               login->host, ending);
        return 0;
}

static int own_make(HostPackage *package, MrError *err) {
        char path[] = "/var/tmp/millctl-XXXXXX";
        Login here = {.is_here = true};

        int fd = mkstemp(path);
        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot create a file in /var/tmp");
        close(fd);
        package->made = mr_strdup(path);
        int r = login_run(&here, (const char *[]){REPACK, path, NULL}, -1, NULL, err);
        return r > 0 ? mr_fail(err, MR_INVALID, NULL, "cannot copy the package of this host") : r;
}

int host_package_prepare(HostPackage *package, const Login *login, const MrTree *facts,
                         MrError *err) {
        const char *theirs = mr_tree_get_string(facts, "system");
        struct utsname own = {};

        if (package->given)
                return given_check(package->given, login, theirs, err);
        (void) uname(&own);
        _cleanup_free_ char *ours = mr_strf(
                "%s %s", access("/etc/debian_version", F_OK) == 0 ? "deb" : "rpm", own.machine);
        if (!mr_streq(ours, theirs))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s needs a package for '%s', and this host has one for '%s'; name "
                               "a file with --package",
                               login->host, theirs, ours);
        return package->made ? 0 : own_make(package, err);
}

int host_package_install(const HostPackage *package, Login *login, MrError *err) {
        const char *path = package->given ? package->given : package->made;

        int fd = open(path, O_RDONLY | O_CLOEXEC);
        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot read %s", path);
        int r = login_enrol(login, "install", NULL, fd, NULL, err);
        close(fd);
        return r;
}

/* --- distributions */

/* A file of comments gives NULL. */
static int settings_parse(const MrBuf *text, const char *source, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        int r = mr_yaml_read(mr_buf_text(text), text->size, source, &documents, NULL, err);
        *ret = mr_tree_size(documents) > 0 ? mr_tree_copy(mr_tree_at(documents, 0)) : NULL;
        return r;
}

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
                        if (path && *path == '/' &&
                            login_run(login, (const char *[]){"test", "-e", path, NULL}, -1, NULL,
                                      NULL) > 0)
                                fprintf(ctl->out, "%s: WARN  %s is missing; %s\n", name, path,
                                        mr_below(path, "/var/cache/millrace")
                                                ? "repeat its 'millctl install' with --all-hosts"
                                                : "copy it there");
                }
}

int host_distributions_copy(Ctl *ctl, const char *name, Login *login, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *ours = NULL, *theirs = NULL, *more = mr_tree_new_map();
        _cleanup_free_ char *source = mr_strf("%s:" HOSTD_YAML, name);
        _cleanup_buf_ MrBuf own_text = {}, their_text = {}, added = {};

        int r = read_file_capped(HOSTD_YAML, MR_DOCUMENT_MAX, &own_text, err);
        if (r >= 0)
                r = settings_parse(&own_text, HOSTD_YAML, &ours, err);
        if (r >= 0)
                r = login_run(login, (const char *[]){"cat", HOSTD_YAML, NULL}, -1, &their_text,
                              err);
        if (r >= 0)
                r = settings_parse(&their_text, source, &theirs, err);
        const MrTree *distributions = mr_tree_get(ours, "distributions");
        if (r < 0 || mr_tree_size(distributions) == 0 || mr_tree_get(theirs, "distributions"))
                return r;
        mr_tree_set(more, "distributions", mr_tree_copy(distributions));
        mr_buf_puts(&added, "\n# Copied by millctl host add.\n");
        mr_yaml_write(more, &added);
        r = settings_append(login, &added, err);
        if (r < 0)
                return r;
        fprintf(ctl->out, "%s: copied the list of distributions\n", name);
        paths_check(ctl, name, login, distributions);
        return 0;
}
