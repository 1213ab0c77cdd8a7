/* millctl recover-quorum. Lost nodes are held throughout, and the copy of the log becomes theirs
 * only at the end. So an interrupted run starts no empty broker, and can be repeated. */

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "ctl/verbs/recover/recover.h"
#include "internal/frozen-text.h"
#include "kafka/trees.h"
#include "model/platform-name.h"

static void recovery_done(Recovery *recovery) {
        for (size_t i = 0; i < recovery->n; i++) {
                login_done(&recovery->nodes[i].login);
                mr_tree_free(recovery->nodes[i].disk);
        }
        free(recovery->nodes);
        mr_tree_free(recovery->described);
        free(recovery->context);
        free(recovery->daemon_ns);
        free(recovery->daemon_pod);
}

/* With an `input`, the command also gets the node's directory id. `out` may be NULL. */
static int script_run(Recovery *recovery, RecoveryNode *node, const char *command, int input,
                      MrBuf *out, MrError *err) {
        return recovery->platform->run(
                recovery, node,
                (RecoveryCommand){command, input >= 0 ? node->vote : NULL, input, out}, err);
}

/* --- reading the disks */

static int node_add(Recovery *recovery, const MrTree *described, MrError *err) {
        const MrTree *holds = mr_tree_get(recovery->described, "holds");
        const char *name = mr_tree_get_string(described, "name"), *dash = strrchr(name, '-'),
                   *hold = mr_tree_get_string(mr_tree_element(holds, "node", name), "reason");
        RecoveryNode *node = &recovery->nodes[recovery->n++];

        *node = (RecoveryNode){.described = described,
                               .name = name,
                               .id = dash ? dash + 1 : name,
                               .is_controller = mr_tree_get_bool(described, "votes", false),
                               .is_held = mr_streq(hold, FROZEN_RECOVERY_HOLD)};
        if (!hold || node->is_held)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "%s is held, and a recovery needs every node; run 'millctl release %s'",
                       name, name);
}

static int cluster_check(const Recovery *recovery, MrError *err) {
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
        int r = recovery_find_daemon(recovery, err);
        const char *platform = host_text(recovery->described, "platform");

        if (r >= 0)
                r = platform_check_served(platform, "recover-quorum", err);
        if (r >= 0)
                r = cluster_check(recovery, err);
        recovery->platform = platform_has_pods(platform) ? &recovery_in_pods : &recovery_on_hosts;
        recovery->nodes = mr_new(RecoveryNode, tree_count(recovery->described, "nodes") + 1);
        MR_TREE_EACH_IN (node, recovery->described, "nodes")
                if (r >= 0)
                        r = node_add(recovery, node, err);
        return r < 0 ? r : recovery->platform->open(recovery, err);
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
        _cleanup_(recovery_wait_done) RecoveryWait wait = {};

        for (;;) {
                _cleanup_error_ MrError why = MR_ERROR_INIT;
                if (attempt(recovery, &why) >= 0)
                        return 0;
                int r = recovery_wait(recovery, &wait, why.message, err);
                if (r < 0)
                        return r;
        }
}

/* The daemon gives a renewed controller its claims and files. It refuses a node that has them. Any
 * other broker gets them when the quorum is back and its partitions have other leaders. */
static int storage_provide(Recovery *recovery, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *now = NULL;

        RECOVERY_EACH (node, recovery)
                if (node->is_lost && !node->is_held)
                        (void) !recovery_step(recovery, "renew", node->name, NULL, NULL);
        int r = recovery_step(recovery, "describe", NULL, &now, err);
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
                r = recovery_step(recovery, "hold", node->name, NULL, err);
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
                        r = recovery_step(recovery, "release", node->name, NULL, err);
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

static int survivors_elect(Recovery *recovery, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        _cleanup_buf_ MrBuf ids = {};

        RECOVERY_EACH (node, recovery)
                if (recovery_is_broker(node) && !node->is_lost)
                        mr_buf_printf(&ids, "%s%s", ids.size > 0 ? "," : "", node->id);
        int r = recovery_step(recovery, "elect", mr_buf_text(&ids), &answer, err);
        MR_TREE_EACH_IN (line, answer, "lines")
                fprintf(recovery->ctl->out, "%s\n", mr_tree_string(line));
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
        fprintf(recovery->ctl->out,
                "Running temporary controllers (%s) until the surviving brokers lead.\n",
                recovery->platform->voters);
        int r = lost_voters_run(recovery, "vote", -1, err);
        return r < 0 ? r : await(recovery, survivors_elect, err);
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
