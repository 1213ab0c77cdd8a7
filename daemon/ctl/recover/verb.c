/* millctl recover-quorum. Lost nodes are held throughout, and the copy of the log becomes theirs
 * only at the end. So an interrupted run starts no empty broker, and can be repeated. */

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/recover/recover.h"
#include "kafka/trees.h"

#define SCRIPT "/usr/libexec/millrace/millrace-recover"
/* Stored holds have this text, so it keeps the former name of the verb. */
#define REASON "millctl recover has not finished"
#define NOT_FOUND 127
#define TIMEOUT_SEC 600

static void recovery_done(Recovery *recovery) {
        for (size_t i = 0; i < recovery->n; i++) {
                login_done(&recovery->nodes[i].login);
                mr_tree_free(recovery->nodes[i].disk);
        }
        free(recovery->nodes);
        mr_tree_free(recovery->described);
}

/* With an `input`, the command also gets the node's directory id. `out` may be NULL. */
static int script_run(const Recovery *recovery, RecoveryNode *node, const char *command, int input,
                      MrBuf *out, MrError *err) {
        const char *ns = api_namespace(recovery->ctl);
        _cleanup_free_ char *instance =
                mr_streq(ns, "default") ? mr_strdup(node->name) : mr_strf("%s_%s", ns, node->name);
        const char *words[] = {
                SCRIPT, "--instance", instance, command, input >= 0 ? node->vote : NULL, NULL};

        int r = login_run(&node->login, words, input, out, err);
        if (r <= 0)
                return r;
        return mr_fail(err, MR_INVALID, NULL,
                       "the step '%s' failed for %s for the reason above; %s and run this command "
                       "again",
                       command, node->name,
                       r == NOT_FOUND ? "run 'millctl host upgrade'" : "correct it");
}

static int describe(const Recovery *recovery, MrTree **ret, MrError *err) {
        _cleanup_free_ char *target = api_own_target(api_namespace(recovery->ctl), "kafkas",
                                                     recovery->cluster, "describe");

        return api_get(recovery->ctl, target, ret, err);
}

/* --- reading the disks */

static int login_find(Ctl *ctl, const MrTree *hosts, RecoveryNode *node, MrError *err) {
        const MrTree *host = node->host ? mr_tree_get(hosts, node->host) : NULL;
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

static int node_add(Recovery *recovery, const MrTree *described, const MrTree *hosts,
                    const MrTree *holds, MrError *err) {
        const char *name = mr_tree_get_string(described, "name"), *dash = strrchr(name, '-'),
                   *hold = mr_tree_get_string(mr_tree_element(holds, "node", name), "reason");
        RecoveryNode *node = &recovery->nodes[recovery->n++];

        *node = (RecoveryNode){.name = name,
                               .id = dash ? dash + 1 : name,
                               .host = mr_tree_get_string(described, "host"),
                               .is_controller = mr_tree_get_bool(described, "votes", false),
                               .is_held = mr_streq(hold, REASON)};
        if (hold && !node->is_held)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is held, and a recovery needs every node; run 'millctl release "
                               "%s'",
                               name, name);
        return login_find(recovery->ctl, hosts, node, err);
}

static int cluster_check(const Recovery *recovery, MrError *err) {
        if (!mr_streq(mr_tree_get_string(recovery->described, "platform"), "rhel-baremetal"))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s runs in pods; follow \"A lost majority of controllers in pods\" "
                               "in recovery.md of the manual",
                               recovery->cluster);
        if (tree_count(recovery->described, "nodes") == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "millraced does not know the nodes of %s yet; see 'millctl plan'",
                               recovery->cluster);
        if (!mr_streq(host_text(recovery->described, "status.kafkaMetadataState"), "KRaft"))
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s has no KRaft controllers; for a lost disk, use 'millctl start-empty "
                        "NODE'",
                        recovery->cluster);
        return 0;
}

static int nodes_find(Recovery *recovery, MrError *err) {
        _cleanup_free_ char *target =
                api_own_target(api_namespace(recovery->ctl), "holds", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL, *holds = NULL;

        int r = describe(recovery, &recovery->described, err);
        if (r >= 0)
                r = cluster_check(recovery, err);
        if (r >= 0)
                r = hosts_list(recovery->ctl, &hosts, err);
        if (r >= 0)
                r = api_get(recovery->ctl, target, &holds, err);
        recovery->nodes = mr_new(RecoveryNode, tree_count(recovery->described, "nodes") + 1);
        TREE_EACH_IN (node, recovery->described, "nodes")
                if (r >= 0)
                        r = node_add(recovery, node, hosts, mr_tree_get(holds, "items"), err);
        return r;
}

/* The temporary controllers of an interrupted run would keep the logs growing. */
static int disks_read(Recovery *recovery, MrError *err) {
        int r = 0;

        RECOVERY_EACH (node, recovery)
                if (r >= 0 && node->is_held && ctl_is_confirmed(recovery->ctl))
                        r = script_run(recovery, node, "dismiss", -1, NULL, err);
        RECOVERY_EACH (node, recovery) {
                _cleanup_buf_ MrBuf text = {};
                if (r >= 0)
                        r = script_run(recovery, node, "inspect", -1, &text, err);
                node->disk = login_pairs_read(&text, '=');
        }
        return r;
}

/* --- restoring */

/* Repeats `attempt`, and prints each new reason for which it fails. */
static int await(Recovery *recovery, int (*attempt)(Recovery *, MrError *), MrError *err) {
        int64_t asked = recovery->ctl->options.timeout_sec;
        const uint64_t start = now_usec();
        _cleanup_free_ char *last = NULL;

        for (;; sleep(1)) {
                _cleanup_error_ MrError why = MR_ERROR_INIT;
                if (attempt(recovery, &why) >= 0)
                        return 0;
                if ((int64_t) ((now_usec() - start) / 1000000) >= (asked < 0 ? TIMEOUT_SEC : asked))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "the recovery has not finished: %s; run this command again",
                                       why.message);
                if (!mr_streq(last, why.message))
                        fprintf(recovery->ctl->out, "Waiting: %s\n", why.message);
                (void) fflush(recovery->ctl->out);
                free(last);
                last = mr_strdup(why.message);
        }
}

/* "POST" renews the node, "PUT" holds it, and "DELETE" releases it. */
static int node_request(Ctl *ctl, const char *method, const RecoveryNode *node, MrError *err) {
        bool renews = mr_streq(method, "POST");
        _cleanup_free_ char *target =
                api_own_target(api_namespace(ctl), renews ? "renewals" : "holds",
                               renews ? NULL : node->name, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_set_string(body, "node", renews ? node->name : NULL);
        mr_tree_set_string(body, "reason", REASON);
        if (renews)
                mr_tree_set_bool(body, "loseData", true);
        return api_call(ctl, method, target, "application/json",
                        mr_streq(method, "DELETE") ? NULL : body, &reply, err);
}

/* The daemon gives a renewed controller its claims and files. It refuses a node that has them. Any
 * other broker gets them when the quorum is back and its partitions have other leaders. */
static int storage_provide(Recovery *recovery, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *now = NULL;

        RECOVERY_EACH (node, recovery)
                if (node->is_lost && !node->is_held)
                        (void) node_request(recovery->ctl, "POST", node, NULL);
        int r = describe(recovery, &now, err);
        RECOVERY_EACH (node, recovery) {
                const MrTree *step = mr_tree_element(mr_tree_get(now, "steps"), "node", node->name);
                const char *verb = mr_tree_get_string(step, "verb");
                if (node->is_lost && !node->is_held && node->is_controller &&
                    (mr_streq(verb, "create") || mr_streq(verb, "update")))
                        return mr_fail(
                                err, MR_TRANSIENT, NULL,
                                "%s gets its storage and files; 'millctl plan' shows the steps",
                                node->name);
        }
        return r;
}

static int lost_nodes_stop(Recovery *recovery, MrError *err) {
        int r = 0;

        RECOVERY_EACH (node, recovery) {
                if (r < 0 || !node->is_lost)
                        continue;
                node->is_held = true;
                r = node_request(recovery->ctl, "PUT", node, err);
                if (r >= 0)
                        r = script_run(recovery, node, "stop", -1, NULL, err);
        }
        return r;
}

static int held_nodes_start(Recovery *recovery, bool are_lost, MrError *err) {
        int r = 0;

        RECOVERY_EACH (node, recovery) {
                if (r < 0 || !node->is_held || node->is_lost != are_lost)
                        continue;
                if (node->is_controller || !node->is_lost)
                        r = script_run(recovery, node, "start", -1, NULL, err);
                if (r >= 0)
                        r = node_request(recovery->ctl, "DELETE", node, err);
        }
        return r;
}

static int lost_voters_run(Recovery *recovery, const char *command, int input, MrError *err) {
        int r = 0;

        RECOVERY_EACH (node, recovery) {
                if (r < 0 || !node->is_lost || !node->vote)
                        continue;
                if (input >= 0)
                        (void) lseek(input, 0, SEEK_SET);
                r = script_run(recovery, node, command, input, NULL, err);
        }
        return r;
}

/* The log holds credentials, so its copy has no name on this host. */
static int log_copy(Recovery *recovery, MrError *err) {
        char path[] = "/var/tmp/millctl-XXXXXX";

        int fd = mkostemp(path, O_CLOEXEC);
        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot create a file in /var/tmp");
        (void) unlink(path);
        fprintf(recovery->ctl->out, "Copying the log of %s.\n", recovery->best->name);
        recovery->best->login.output = fd;
        int r = script_run(recovery, recovery->best, "export", -1, NULL, err);
        recovery->best->login.output = 0;
        if (r >= 0)
                r = lost_voters_run(recovery, "import", fd, err);
        close(fd);
        return r;
}

static int leaders_move(Recovery *recovery, MrError *err) {
        bool has_lost = false, has_survivor = false;

        RECOVERY_EACH (node, recovery) {
                has_lost |= recovery_is_broker(node) && node->is_lost;
                has_survivor |= recovery_is_broker(node) && !node->is_lost;
        }
        if (!has_lost || !has_survivor)
                return 0;
        fputs("Running temporary controllers (units millrace-recover-*) until the surviving "
              "brokers lead.\n",
              recovery->ctl->out);
        int r = lost_voters_run(recovery, "vote", -1, err);
        return r < 0 ? r : await(recovery, recovery_elect, err);
}

static int restore(Recovery *recovery, MrError *err) {
        int r = await(recovery, storage_provide, err);

        if (r >= 0)
                r = lost_nodes_stop(recovery, err);
        if (r >= 0)
                r = log_copy(recovery, err);
        /* An interrupted run has finished these, and the quorum may need them. */
        if (r >= 0)
                r = held_nodes_start(recovery, false, err);
        if (r >= 0)
                r = leaders_move(recovery, err);
        if (r >= 0)
                r = lost_voters_run(recovery, "finish", -1, err);
        return r < 0 ? r : held_nodes_start(recovery, true, err);
}

int verb_recover_quorum(Ctl *ctl) {
        _cleanup_(recovery_done) Recovery recovery = {.ctl = ctl};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl, "name one cluster: millctl recover-quorum my-cluster");
        ctl->options.yes |= ctl->options.lose_data;
        recovery.cluster = ctl->options.arguments[0];
        if (nodes_find(&recovery, &err) < 0 || disks_read(&recovery, &err) < 0 ||
            recovery_decide(&recovery, &err) < 0)
                return ctl_fail(ctl, &err);
        recovery_print(&recovery);
        (void) fflush(ctl->out);
        if (!ctl_is_confirmed(ctl))
                return ctl_end_preview(ctl);
        (void) signal(SIGPIPE, SIG_IGN);
        if (restore(&recovery, &err) < 0)
                return ctl_fail(ctl, &err);
        fprintf(ctl->out, "The controllers of %s have the log and are starting.\n",
                recovery.cluster);
        return CTL_OK;
}
