/* The steps of a recovery that need the daemon's socket or the brokers' network. A user's machine
 * has neither if the daemon is a pod, so there `millctl recovery-step` runs them. */

#include <errno.h>
#include <signal.h>

#include "ctl/ctl-api.h"
#include "ctl/verbs/recover/kubectl.h"
#include "internal/frozen-text.h"
#include "kafka/trees.h"

#define DAEMON_LABEL "app.kubernetes.io/name=millrace"
#define USUAL_NAMESPACE "millrace"

static int describe(const Recovery *recovery, MrTree *answer, MrError *err) {
        static const char *const keys[] = {"platform", "nodes", "steps", "status"};
        const char *ns = api_namespace(recovery->ctl);
        _cleanup_free_ char *cluster = api_own_target(ns, "kafkas", recovery->cluster, "describe"),
                            *list = api_own_target(ns, "holds", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *described = NULL, *holds = NULL;

        int r = api_get(recovery->ctl, cluster, &described, err);
        if (r >= 0)
                r = api_get(recovery->ctl, list, &holds, err);
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                tree_carry(answer, keys[i], described, keys[i]);
        tree_carry(answer, "holds", holds, "items");
        return r;
}

static int renew(Ctl *ctl, const char *node, MrError *err) {
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), "renewals", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_set_string(body, "node", node);
        mr_tree_set_string(body, "reason", FROZEN_RECOVERY_HOLD);
        mr_tree_set_bool(body, "loseData", true);
        return api_call(ctl, "POST", target, "application/json", body, &reply, err);
}

/* A daemon without state may have lost the hold that is to be released. */
static int hold(Ctl *ctl, const char *node, bool is_held, MrError *err) {
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), "holds", node, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_set_string(body, "reason", FROZEN_RECOVERY_HOLD);
        int r = api_call(ctl, is_held ? "PUT" : "DELETE", target, "application/json",
                         is_held ? body : NULL, &reply, &why);
        if (r >= 0 || (r == -ENOENT && !is_held))
                return 0;
        mr_error_move(err, &why);
        return r;
}

static int step_run(const Recovery *recovery, const char *step, const char *word, MrTree *answer,
                    MrError *err) {
        if (mr_streq(step, "describe"))
                return describe(recovery, answer, err);
        if (word && mr_streq(step, "elect"))
                return recovery_elect(recovery, word, answer, err);
        if (word && mr_streq(step, "renew"))
                return renew(recovery->ctl, word, err);
        if (word && (mr_streq(step, "hold") || mr_streq(step, "release")))
                return hold(recovery->ctl, word, mr_streq(step, "hold"), err);
        return mr_fail(err, MR_INVALID, NULL,
                       "there is no such step %s; use the millctl of the daemon's version", step);
}

int verb_recovery_step(Ctl *ctl) {
        _cleanup_(mr_tree_freep) MrTree *answer = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf text = {};
        char **words = ctl->options.arguments;
        const size_t n = ctl->options.n_arguments;

        if (n < 2 || n > 3)
                return ctl_misused(ctl, "only millctl recover-quorum runs this command");
        (void) signal(SIGPIPE, SIG_IGN);
        if (step_run(&(Recovery){.ctl = ctl, .cluster = words[0]}, words[1],
                     n > 2 ? words[2] : NULL, answer, &err) < 0)
                mr_tree_set_string(answer, "error", err.message);
        mr_json_write(answer, 0, &text);
        ctl_print(ctl, &text);
        return CTL_OK;
}

static int step_run_in_pod(const Recovery *recovery, const char *step, const char *word,
                           MrTree **ret, MrError *err) {
        int r = kubectl_read(recovery, recovery->daemon_ns,
                             KUBECTL_WORDS("exec", recovery->daemon_pod, "--container=millraced",
                                           "--", "millctl", "recovery-step", "--namespace",
                                           api_namespace(recovery->ctl), recovery->cluster, step,
                                           word),
                             ret, err);
        if (r < 0 || (*ret && !mr_tree_get(*ret, "error")))
                return r;
        return mr_fail(err, MR_TRANSIENT, NULL, "%s",
                       mr_tree_get_string(*ret, "error") ?: "the daemon's pod gave no answer");
}

int recovery_step(const Recovery *recovery, const char *step, const char *word, MrTree **ret,
                  MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = recovery->daemon_pod ? NULL : mr_tree_new_map();

        int r = recovery->daemon_pod ? step_run_in_pod(recovery, step, word, &answer, err)
                                     : step_run(recovery, step, word, answer, err);
        if (r >= 0 && ret)
                *ret = TAKE(answer);
        return r;
}

/* --- finding the daemon */

/* A user who may not list all pods may still see those of the two likely namespaces. */
static int daemons_list(const Recovery *recovery, MrTree **ret, MrError *err) {
        const char *const places[] = {NULL, api_namespace(recovery->ctl), USUAL_NAMESPACE};
        int r = 0;

        for (size_t i = 0; i < MR_ELEMENTS(places) && tree_count(*ret, "items") == 0; i++) {
                *ret = mr_tree_free(*ret);
                r = kubectl_read(recovery, places[i],
                                 KUBECTL_WORDS("get", "pods", "--selector", DAEMON_LABEL,
                                               "--output=json",
                                               places[i] ? NULL : "--all-namespaces"),
                                 ret, i + 1 == MR_ELEMENTS(places) ? err : NULL);
        }
        return r;
}

/* A replica that stands by, and the daemon of other namespaces, know no nodes of the cluster. */
static int daemon_try(Recovery *recovery, const MrTree *pod, MrBuf *refusals, MrError *err) {
        _cleanup_free_ char *ns = mr_strdup(host_text(pod, "metadata.namespace")),
                            *name = mr_strdup(host_text(pod, "metadata.name"));
        _cleanup_(mr_tree_freep) MrTree *described = NULL;
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        Recovery trial = *recovery;

        trial.daemon_ns = ns;
        trial.daemon_pod = name;
        if (recovery_step(&trial, "describe", NULL, &described, &why) < 0 ||
            tree_count(described, "nodes") == 0) {
                mr_buf_printf(refusals, "\n%s/%s: %s", ns, name,
                              why.message ?: "it does not know the nodes");
                return 0;
        }
        if (recovery->daemon_pod)
                return mr_fail(err, MR_INVALID, NULL,
                               "both %s/%s and %s/%s say that they run %s; stop one of these pods",
                               recovery->daemon_ns, recovery->daemon_pod, ns, name,
                               recovery->cluster);
        recovery->daemon_ns = TAKE(ns);
        recovery->daemon_pod = TAKE(name);
        recovery->described = TAKE(described);
        return 0;
}

static int daemon_find_pod(Recovery *recovery, const char *local, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *pods = NULL;
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf refusals = {};
        int r = 0;

        if (daemons_list(recovery, &pods, &why) < 0)
                mr_buf_printf(&refusals, "\n%s", why.message);
        MR_TREE_EACH_IN (pod, pods, "items")
                if (r >= 0)
                        r = daemon_try(recovery, pod, &refusals, err);
        if (r < 0)
                return r;
        if (!recovery->daemon_pod)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "no daemon for %s was found here or in a pod with the label " DAEMON_LABEL
                        "; check --namespace, the context of %s, and that the daemon is "
                        "not older than this millctl\nhere: %s%s",
                        recovery->cluster, recovery->kubectl, local, mr_buf_text(&refusals));
        fprintf(recovery->ctl->out, "Using the daemon in the pod %s/%s, through '%s %s'.\n",
                recovery->daemon_ns, recovery->daemon_pod, recovery->kubectl, recovery->context);
        return 0;
}

int recovery_find_daemon(Recovery *recovery, MrError *err) {
        _cleanup_error_ MrError local = MR_ERROR_INIT;

        int r = recovery_step(recovery, "describe", NULL, &recovery->described, &local);
        if (r >= 0)
                return r;
        /* A user who names a socket means that daemon. */
        if (mr_streq(recovery->ctl->socket, CTL_SOCKET) && kubectl_find(recovery, NULL) >= 0)
                return daemon_find_pod(recovery, local.message, err);
        mr_error_move(err, &local);
        return r;
}
