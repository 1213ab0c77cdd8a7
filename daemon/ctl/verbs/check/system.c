/* The service manager, cgroups and the host's hardening. */

#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statfs.h>
#include <systemd/sd-bus.h>

#include "crypto/fips.h"
#include "ctl/verbs/check/check.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define SYSTEMD_NEEDED 252

/* "252.39-1~deb12u1" → 252; -1 if systemd does not answer. A test root has the answer in a file. */
static int systemd_version(const Check *check) {
        _cleanup_free_ char *text = *check->root ? check_read(check, "/run/systemd/version") : NULL;
        sd_bus *bus = NULL;
        char *answer = NULL;

        if (*check->root)
                return text ? atoi(text) : -1;
        if (sd_bus_open_system(&bus) < 0)
                return -1;
        int r = sd_bus_get_property_string(
                bus, "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                "org.freedesktop.systemd1.Manager", "Version", NULL, &answer);
        int version = r < 0 ? -1 : atoi(answer);
        free(answer);
        sd_bus_flush_close_unref(bus);
        return version;
}

static void check_systemd(Check *check) {
        _cleanup_free_ char *init = check_read(check, "/proc/1/comm");
        int version = systemd_version(check);

        if (!mr_streq(init, "systemd"))
                return check_add(check, CHECK_FAIL,
                                 "nodes are systemd units; use a host that systemd has booted",
                                 "process 1 is %s, not systemd", init ? init : "unknown");
        if (version < 0)
                return check_add(check, CHECK_WARN,
                                 "see whether the system bus runs: systemctl status dbus",
                                 "the version of systemd cannot be read");
        check_add(check, version < SYSTEMD_NEEDED ? CHECK_FAIL : CHECK_OK,
                  "version 252 or later is needed, as in RHEL 9.2 and Debian 12",
                  "systemd is version %d", version);
}

static void check_cgroup(Check *check) {
        _cleanup_free_ char *path = mr_strf("%s/sys/fs/cgroup", check->root);
        _cleanup_free_ char *controllers = check_read(check, "/sys/fs/cgroup/cgroup.controllers");
        struct statfs fs;

        bool is_unified =
                controllers || (statfs(path, &fs) == 0 && fs.f_type == CGROUP2_SUPER_MAGIC);
        if (!is_unified)
                return check_add(check, CHECK_WARN,
                                 "limits still work where the v1 controllers do; boot with "
                                 "systemd.unified_cgroup_hierarchy=1",
                                 "control groups are not version 2");
        check_add(check, !controllers || strstr(controllers, "memory") ? CHECK_OK : CHECK_WARN,
                  "limits of memory will have no effect; enable the memory controller",
                  "control groups are version 2%s",
                  !controllers || strstr(controllers, "memory")
                          ? ""
                          : ", without the memory controller");
}

/* Debian's policy has the first boolean, and RHEL's has the second. */
static void check_execmem(Check *check, bool is_enforcing) {
        const char *remedy = NULL;

        if (check_read_int(check, "/sys/fs/selinux/booleans/allow_execmem") == 0)
                remedy = "run 'setsebool -P allow_execmem on'";
        else if (check_read_int(check, "/sys/fs/selinux/booleans/deny_execmem") == 1)
                remedy = "run 'setsebool -P deny_execmem off'";
        if (remedy)
                check_add(check, is_enforcing ? CHECK_FAIL : CHECK_WARN, remedy,
                          "the SELinux policy denies Java executable memory, so no node starts "
                          "while it is enforced");
}

/* A module without this boolean is too old: it does not let systemd follow links either. */
static void check_module(Check *check, bool is_enforcing) {
        int64_t is_allowed =
                check_read_int(check, "/sys/fs/selinux/booleans/millrace_sysadm_connect");
        _cleanup_free_ char *context = check_read(check, "/proc/self/attr/current");

        if (is_allowed < 0)
                check_add(check, CHECK_WARN, "run '/usr/libexec/millrace/millrace-selinux load'",
                          "the current SELinux module of millrace is not loaded");
        else if (is_allowed == 0 && context && strstr(context, ":sysadm_t:"))
                check_add(check, is_enforcing ? CHECK_FAIL : CHECK_WARN,
                          "run 'setsebool -P millrace_sysadm_connect on'",
                          "the SELinux policy denies your domain sysadm_t the socket of millraced");
}

static void check_selinux(Check *check) {
        int64_t enforcing = check_read_int(check, "/sys/fs/selinux/enforce");

        check_add(check, CHECK_OK, NULL, "SELinux is %s",
                  enforcing < 0    ? "not in use"
                  : enforcing == 1 ? "enforcing"
                                   : "permissive");
        check_execmem(check, enforcing == 1);
        if (enforcing >= 0)
                check_module(check, enforcing == 1);
}

static void check_fips(Check *check) {
        if (fips_is_on())
                check_add(check, CHECK_OK, NULL,
                          "OpenSSL is in FIPS mode, so new PKCS#12 stores have no MAC");
        else if (check_read_int(check, "/proc/sys/crypto/fips_enabled") == 1)
                check_add(check, CHECK_WARN, "enable OpenSSL's FIPS provider: man fips_module",
                          "the kernel is in FIPS mode, but OpenSSL is not");
}

/* Its default rules refuse jars and libraries that no package has installed. */
static void check_fapolicyd(Check *check) {
        if (!check_is_running(check, "fapolicyd"))
                return;
        _cleanup_free_ char *rules = check_read(check, "/etc/fapolicyd/compiled.rules");
        if (!rules)
                return check_add(
                        check, CHECK_WARN, "run this check as root",
                        "fapolicyd runs, and /etc/fapolicyd/compiled.rules cannot be read");
        bool has_rule = strstr(rules, "/var/lib/millrace-dist/") != NULL;
        check_add(check, has_rule ? CHECK_OK : CHECK_WARN,
                  "add the rules from /usr/share/doc/millrace/manual/hardening.md",
                  "fapolicyd runs %s a rule for Kafka's jars", has_rule ? "with" : "without");
}

void check_system(Check *check) {
        check_systemd(check);
        check_cgroup(check);
        check_selinux(check);
        check_fips(check);
        check_fapolicyd(check);
}
