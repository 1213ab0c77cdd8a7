/* The package that another host gets from this one. */

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/build-id.h"
#include "ctl/verbs/host/hosts.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define REPACK "/usr/libexec/millrace/millrace-repack"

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
