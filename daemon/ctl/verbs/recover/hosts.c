/* On hosts, the installed script does all, and runs through the user's ssh login. */

#include "ctl/ctl-api.h"
#include "ctl/verbs/recover/recover.h"
#include "sdk/str.h"

#define SCRIPT "/usr/libexec/millrace/millrace-recover"
#define NOT_FOUND 127

static int login_find(Ctl *ctl, const MrTree *hosts, RecoveryNode *node, MrError *err) {
        const char *name = mr_tree_get_string(node->described, "host");
        const MrTree *host = name ? mr_tree_get(hosts, name) : NULL;
        _cleanup_(mr_tree_freep) MrTree *facts = NULL;

        if (mr_tree_size(hosts) == 0 || host_is_local(host)) {
                node->login.is_here = true;
                return 0;
        }
        if (host && host_answers(host))
                return host_log_in(ctl, host, NULL, &node->login, &facts, err);
        return mr_fail(err, MR_INVALID, NULL,
                       "the host of %s does not answer, and may have the newest log; bring it "
                       "back, or give it up with 'millctl host replace'",
                       node->name);
}

static int logins_find(Recovery *recovery, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;

        int r = hosts_list(recovery->ctl, &hosts, err);
        RECOVERY_EACH (node, recovery)
                if (r >= 0)
                        r = login_find(recovery->ctl, hosts, node, err);
        return r;
}

static int run(Recovery *recovery, RecoveryNode *node, RecoveryCommand command, MrError *err) {
        const char *ns = api_namespace(recovery->ctl);
        _cleanup_free_ char *instance =
                mr_streq(ns, "default") ? mr_strdup(node->name) : mr_strf("%s_%s", ns, node->name);
        const char *words[] = {SCRIPT,       "--instance",     instance,
                               command.name, command.argument, NULL};

        int r = login_run(&node->login, words, command.input, command.out, err);
        if (r <= 0)
                return r;
        return mr_fail(err, MR_INVALID, NULL,
                       "the step '%s' failed for %s for the reason above; %s and run this command "
                       "again",
                       command.name, node->name,
                       r == NOT_FOUND ? "run 'millctl host upgrade'" : "correct it");
}

const RecoveryPlatform recovery_on_hosts = {logins_find, run, "units millrace-recover-*"};
