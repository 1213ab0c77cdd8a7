#include "service.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "sdk/alloc.h"
#include "sdk/str.h"

/* In the order of systemd.unit(5). */
static const char *const directories[] = {
        "/etc/systemd/system.control", "/run/systemd/system.control",
        "/run/systemd/transient",      "/run/systemd/generator.early",
        "/etc/systemd/system",         "/etc/systemd/system.attached",
        "/run/systemd/system",         "/run/systemd/system.attached",
        "/run/systemd/generator",      "/usr/local/lib/systemd/system",
        "/lib/systemd/system",         "/usr/lib/systemd/system",
        "/run/systemd/generator.late",
};

/* Returns whether a directory has the name. A link that cannot be followed may well work for
 * systemd. */
static bool look_up(const char *root, const char *name, const char **ret_fault) {
        struct stat st;

        for (size_t i = 0; i < MR_ELEMENTS(directories); i++) {
                _cleanup_free_ char *path = mr_strf("%s%s/%s", root, directories[i], name);
                if (lstat(path, &st) < 0)
                        continue;
                if (stat(path, &st) < 0)
                        *ret_fault = errno == ENOENT ? "missing" : NULL;
                else
                        *ret_fault = st.st_size == 0 ? "masked" : NULL;
                return true;
        }
        return false;
}

const char *host_service_fault(const char *root, const char *service) {
        const char *at = strchr(service, '@'), *fault = "missing";

        if (!look_up(root, service, &fault) && at) {
                _cleanup_free_ char *template =
                        mr_strf("%.*s@.service", (int) (at - service), service);
                (void) look_up(root, template, &fault);
        }
        return fault;
}
