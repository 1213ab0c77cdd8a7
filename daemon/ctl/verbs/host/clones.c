/* A host is known by its machine id and its host key. Cloned images share them. */

#include <ctype.h>
#include <string.h>
#include <systemd/sd-id128.h>

#include "ctl/verbs/check/check.h"
#include "ctl/verbs/host/hosts.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* systemd would take the id from the copy that D-Bus keeps on Debian. */
#define NEW_ID "'rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup; reboot'"
/* A reboot would start its nodes, and they or its daemon reach the live cluster. */
#define POWER_OFF "power it off, and make a machine from a template as hosts.md describes"

static const char *fact(const Newcomer *one, const char *name) {
        return mr_tree_get_string(one->facts, name);
}

static bool has_id(const Newcomer *one, const char *name, int (*own_get)(sd_id128_t *)) {
        sd_id128_t own, theirs;

        return own_get(&own) >= 0 && sd_id128_from_string(fact(one, name), &theirs) >= 0 &&
               sd_id128_equal(own, theirs);
}

/* The first label of the name that the user gave, or the machine's own name for an address. */
static char *name_derive(const Newcomer *one) {
        const char *host = one->login.host;

        if (strchr(host, ':') || mr_matches(host, "^[0-9.]+$"))
                return mr_strdup(fact(one, "name"));
        char *name = mr_strndup(host, strcspn(host, "."));
        for (char *c = name; *c; c++)
                *c = (char) (*c == '_' ? '-' : tolower((unsigned char) *c));
        return name;
}

static const MrTree *host_with(const MrTree *hosts, const char *path, const char *value) {
        for (size_t i = 0; i < mr_tree_size(hosts); i++)
                if (mr_streq(host_text(mr_tree_at(hosts, i), path), value))
                        return mr_tree_at(hosts, i);
        return NULL;
}

/* A clone may have the name of its original, too. But then the original still answers. */
static bool is_same_machine(const Newcomer *one, const MrTree *host) {
        bool has_name = mr_streq(one->name, host_text(host, "metadata.name"));

        /* The same command has named this machine id before. */
        if (!host_text(host, "metadata.resourceVersion"))
                return false;
        if (one->is_named)
                return has_name;
        return (has_name && !host_answers(host)) ||
               (mr_streq(one->address, host_text(host, "spec.address")) &&
                one->port == mr_tree_find_int(host, "spec.port", 22));
}

/* Whether it was copied from a machine that millrace had begun to use. */
static bool was_in_use(const Newcomer *one) {
        return fact(one, "nodes") || fact(one, "brain");
}

static int id_check(Newcomer *one, const MrTree *hosts, MrError *err) {
        const MrTree *twin = host_with(hosts, "spec.machineId", fact(one, "machine_id"));
        const char *name = host_text(twin, "metadata.name"), *host = one->login.host,
                   *remedy = was_in_use(one) ? POWER_OFF : "run " NEW_ID " there";

        if (has_id(one, "machine_id", sd_id128_get_machine) &&
            !has_id(one, "boot_id", sd_id128_get_boot))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s has the machine id of this host, so it is a clone; %s", host,
                               remedy);
        if (!twin)
                return 0;
        if (!is_same_machine(one, twin))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s has the machine id of host %s; if it is a clone, %s; only if it "
                               "is %s itself, run 'millctl host add %s=%s@%s'",
                               host, name, remedy, name, name, one->login.user, host);
        free(one->name);
        one->name = mr_strdup(name);
        one->is_known = true;
        return 0;
}

/* A reinstalled host often has the name of the one that it replaces. */
static void name_number(Newcomer *one, const MrTree *hosts) {
        _cleanup_free_ char *stem = mr_strdup(one->name);

        for (unsigned n = 2; mr_tree_get(hosts, one->name); n++) {
                free(one->name);
                one->name = mr_strf("%s-%u", stem, n);
        }
}

static int name_check(Newcomer *one, const MrTree *hosts, const char *replaces, MrError *err) {
        const char *user = one->login.user, *host = one->login.host;

        if ((replaces || one->is_ours) && !one->is_named && !one->is_known)
                name_number(one, hosts);
        if (one->is_known || !mr_tree_get(hosts, one->name))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "host %s exists, and %s is another machine; if the old one is lost, use "
                       "'millctl host replace'; otherwise rename it with NAME=%s@%s",
                       one->name, host, user, host);
}

int host_nodes_check(const MrTree *facts, const char *host, MrError *err) {
        if (!mr_tree_get(facts, "nodes"))
                return 0;
        return mr_fail(
                err, MR_INVALID, NULL,
                "%s has nodes already, in /etc/millrace/nodes; if it is a clone, " POWER_OFF
                ". Only if it is the original, and its control host is lost, add --with-nodes, and "
                "adopt them",
                host);
}

bool host_is_copy(const MrTree *facts) {
        const char *then = mr_tree_get_string(facts, "authorized_on");

        return then && !mr_streq(then, mr_tree_get_string(facts, "machine_id"));
}

/* Up to 0.7, a host did not record its machine id. Such a host counts only if it has not heard of
 * the last restore. */
bool host_is_ours(const MrTree *facts, const char *key, int64_t term) {
        const char *seen = mr_tree_get_string(facts, "term");
        int64_t seen_term;

        if (!seen || mr_parse_int(seen, &seen_term) < 0 ||
            !mr_streq(mr_tree_get_string(facts, "authorized"), key))
                return false;
        return mr_tree_get(facts, "authorized_on") ? !host_is_copy(facts) : seen_term < term;
}

/* A host that does not answer may have lost its nodes to this machine since the backup,
 * unless it is this machine's successor. */
static int own_nodes_check(const Newcomer *one, const MrTree *hosts, const char *replaces,
                           MrError *err) {
        _cleanup_free_ char *nodes = mr_strdup(fact(one, "nodes"));
        const char *host = one->login.host;

        for (char *rest = nodes; rest;) {
                const char *node = strsep(&rest, " ");
                MR_TREE_EACH (other, hosts)
                        if ((host_answers(other) ||
                             mr_streq(host_text(other, "spec.replaces"), one->name)) &&
                            mr_tree_has_string(mr_tree_find(other, "status.nodes", false), node))
                                return mr_fail(
                                        err, MR_INVALID, NULL,
                                        "%s has the node %s, which is on host %s. If the node "
                                        "moved here after a backup that you have restored, add "
                                        "--with-nodes. Otherwise this machine is a clone or was "
                                        "replaced; " POWER_OFF,
                                        host, node, mr_tree_key(hosts, other_at));
        }
        if (nodes && replaces)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s has nodes of this millraced already, which must keep their data; "
                        "run 'millctl host add %s@%s'",
                        host, one->login.user, host);
        return 0;
}

int host_brain_check(const MrTree *facts, const char *key, const char *host, MrError *err) {
        const char *brain = mr_tree_get_string(facts, "brain"),
                   *authorized = mr_tree_get_string(facts, "authorized");

        if (!brain || !authorized || mr_streq(authorized, key))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "the millraced on %s manages %s; to take over all its hosts, use 'millctl "
                       "restore'; to release only this one, run 'millctl host leave' on it",
                       brain, host);
}

int host_shell_check(const MrTree *facts, const char *host, MrError *err) {
        const char *shell = mr_tree_get_string(facts, "shell");

        if (!shell || check_shell_runs_commands(shell))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "millrace-remote has the shell %s on %s, so sshd cannot run its forced "
                       "command; " CHECK_SHELL_REMEDY " there, and see hardening.md in the manual",
                       shell, host);
}

int newcomer_identify(Newcomer *one, const MrTree *hosts, const char *replaces, MrError *err) {
        const MrTree *twin = host_with(hosts, "spec.hostKey", fact(one, "host_key"));

        if (!one->name)
                one->name = name_derive(one);
        int r = id_check(one, hosts, err);
        if (r < 0)
                return r;
        if (twin && !mr_streq(host_text(twin, "spec.machineId"), fact(one, "machine_id")))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s has the host key of host %s, so it is a clone; %s",
                               one->login.host, host_text(twin, "metadata.name"),
                               was_in_use(one) ? POWER_OFF
                                               : "run 'rm /etc/ssh/ssh_host_*; ssh-keygen -A' "
                                                 "there, and restart sshd");
        r = name_check(one, hosts, replaces, err);
        if (r < 0 || one->is_known || has_id(one, "machine_id", sd_id128_get_machine))
                return r;
        return one->is_ours ? own_nodes_check(one, hosts, replaces, err)
                            : host_nodes_check(one->facts, one->login.host, err);
}
