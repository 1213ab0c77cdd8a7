/* millctl host upgrade. It needs the user's own login, because the daemon's key must not be able to
 * install programs that run as root. */

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "ctl/verbs/host/hosts.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static int login_of(const Ctl *ctl, const MrTree *host, Login *ret, MrError *err) {
        const char *address = host_text(host, "spec.address");
        bool is_v6 = strchr(address, ':');
        _cleanup_free_ char *text =
                mr_strf("%s@%s%s%s:%" PRId64, ctl->options.user ? ctl->options.user : "root",
                        is_v6 ? "[" : "", address, is_v6 ? "]" : "",
                        mr_tree_find_int(host, "spec.port", 22));

        int r = login_parse(text, ret, err);
        ret->is_here |= geteuid() == 0 && host_is_local(host);
        return r;
}

static int machine_check(const MrTree *host, const MrTree *facts, MrError *err) {
        if (mr_streq(mr_tree_get_string(facts, "machine_id"), host_text(host, "spec.machineId")))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "the machine at %s is not host %s, because its machine id differs; correct "
                       "spec.address",
                       host_text(host, "spec.address"), host_text(host, "metadata.name"));
}

int host_log_in(const Ctl *ctl, const MrTree *host, const char *otherwise, Login *ret,
                MrTree **ret_facts, MrError *err) {
        int r = login_of(ctl, host, ret, err);
        ret->otherwise = otherwise;
        if (r >= 0)
                r = login_facts(ret, ret_facts, err);
        return r < 0 ? r : machine_check(host, *ret_facts, err);
}

static int package_replace(HostPackage *package, Login *login, MrTree **facts, MrError *err) {
        int r = host_package_prepare(package, login, *facts, err);
        if (r >= 0)
                r = host_package_install(package, login, err);
        return r < 0 ? r : login_facts(login, facts, err);
}

static int upgrade_one(Ctl *ctl, HostPackage *package, const MrTree *host, MrError *err) {
        const char *name = host_text(host, "metadata.name"),
                   *had = host_text(host, "status.version");
        _cleanup_(login_done) Login login = {};
        _cleanup_(mr_tree_freep) MrTree *facts = NULL;

        if (!package->given && host_answers(host) &&
            host_package_is_current(mr_tree_get(host, "status"))) {
                fprintf(ctl->out, "%s: has %s already\n", name, had);
                return 0;
        }
        int r = host_log_in(ctl, host, "install the package there yourself", &login, &facts, err);
        if (r >= 0 && (package->given || host_package_is_due(facts))) {
                fprintf(ctl->out, "%s: installing millrace\n", name);
                r = package_replace(package, &login, &facts, err);
        }
        return r < 0 ? r : host_wait(ctl, name, facts, err);
}

/* It stops at the first failure, so a bad package reaches one host. */
int host_upgrade(Ctl *ctl, char **words, size_t n, MrError *err) {
        _cleanup_(host_package_done) HostPackage package = {.given = ctl->options.package};
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        const MrTree *host = NULL;

        int r = hosts_list(ctl, &hosts, err);
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = hosts_find(hosts, words[i], &host, err);
        if (r >= 0 && mr_tree_size(hosts) == 0)
                fprintf(ctl->out, "There are no other hosts.\n");
        for (size_t i = 0; r >= 0 && i < (n > 0 ? n : mr_tree_size(hosts)); i++)
                r = upgrade_one(ctl, &package,
                                n > 0 ? mr_tree_get(hosts, words[i]) : mr_tree_at(hosts, i), err);
        return r;
}
