/* millctl install: says where a release comes from, and lets millrace-fetch install it. */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "ctl/ctl.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define FETCH "/usr/libexec/millrace/millrace-fetch"
/* The archive has every release but is slow. The mirror has only the current ones. */
#define ARCHIVE "https://archive.apache.org/dist"
#define MIRROR "https://dlcdn.apache.org"
#define RELEASE "/kafka/%s/kafka_2.13-%s.tgz"

int verb_install(Ctl *ctl) {
        const Options *options = &ctl->options;

        if (options->n_arguments != 2)
                return ctl_misused(ctl, "name the software and its version, such as kafka 4.3.2");
        const char *software = options->arguments[0], *version = options->arguments[1];
        if (!options->from && !mr_streq(software, "kafka"))
                return ctl_misused(ctl, "say with --from where %s comes from", software);
        if (!options->from && mr_matches(version, "[0-9.]+[.-][A-Za-z].*"))
                return ctl_misused(ctl,
                                   "Apache has no release %s; name your vendor's archive or "
                                   "directory with --from",
                                   version);
        if (options->sha512 && !mr_matches(options->sha512, "^[0-9A-Fa-f]{128}$"))
                return ctl_misused(ctl, "--sha512 takes 128 hexadecimal digits");
        if (geteuid() != 0)
                return ctl_fail_text(ctl, "only root can install software; use sudo");

        _cleanup_free_ char *archive = mr_strf(ARCHIVE RELEASE, version, version),
                            *mirror = mr_strf(MIRROR RELEASE, version, version);
        execl(FETCH, FETCH, "--install", software, version, options->from ? options->from : archive,
              options->sha512 ? options->sha512 : "", options->from ? "" : mirror, NULL);
        return ctl_fail_text(ctl, "cannot run " FETCH ": %s; install the millrace package",
                             strerror(errno));
}
