/* millctl logs: runs journalctl for the unit of a node, unless that is on another host. */

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "ctl/ctl-api.h"
#include "ctl/nodes.h"
#include "ctl/verbs/host/hosts.h"
#include "internal/names.h"
#include "internal/process.h"
#include "model/platform-name.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

typedef struct Known {
        const char *wanted;
        bool is_there;
        bool is_of_other_platform;
        MrBuf others;
} Known;

static void compare(const MrTree *described, const MrTree *entry, void *userdata) {
        const char *node = mr_tree_get_string(entry, "name");
        Known *known = userdata;

        known->is_of_other_platform = !platform_is_ours(mr_tree_get_string(described, "platform"));
        known->is_there = known->is_there || mr_streq(node, known->wanted);
        mr_buf_printf(&known->others, "%s%s", known->others.size > 0 ? ", " : "", node);
}

/* The journal is still useful for a removed node or while the daemon is down, so allow both. Only
 * its platform knows where a node of another one logs. */
static bool may_be_in_journal(Ctl *ctl, const char *node) {
        Known known = {.wanted = node};

        if (nodes_each(ctl, compare, &known, NULL) >= 0 && !known.is_there)
                fprintf(ctl->errors, "millctl: no resource has a node %s now; %s%s\n", node,
                        known.others.size > 0 ? "there are: " : "there is none at all",
                        mr_buf_text(&known.others));
        mr_buf_done(&known.others);
        return !known.is_of_other_platform;
}

/* A log has the text of clients, so it must pass the stream that escapes control characters. */
static int print_output(Ctl *ctl, char *const *arguments) {
        char block[4096];
        int ends[2];
        pid_t pid;

        if (pipe2(ends, O_CLOEXEC) < 0)
                return -errno;
        const int r = mr_process_start((Process){arguments, .output = ends[1]}, &pid);
        (void) close(ends[1]);
        for (ssize_t n;
             r >= 0 && fflush(ctl->out) == 0 && (n = read(ends[0], block, sizeof(block))) > 0;)
                (void) fwrite(block, 1, (size_t) n, ctl->out);
        (void) close(ends[0]);
        return r < 0 ? r : mr_process_wait(pid);
}

static int journal_show(Ctl *ctl, const char *ns, const char *node) {
        const Options *options = &ctl->options;
        const char *arguments[12] = {"journalctl", "--output=cat"};
        size_t n = 2;

        /* Matches any unit class. A namespace other than the default is a prefix of the name. */
        bool is_default = mr_streq(ns, "default");
        _cleanup_free_ char *unit =
                mr_strf("*@%s%s%s.service", is_default ? "" : ns, is_default ? "" : "_", node);
        arguments[n++] = "--unit";
        arguments[n++] = unit;
        if (options->follow)
                arguments[n++] = "--follow";
        if (options->lines) {
                arguments[n++] = "--lines";
                arguments[n++] = options->lines;
        }
        if (options->since) {
                arguments[n++] = "--since";
                arguments[n++] = options->since;
        }
        char *argv[MR_ELEMENTS(arguments)];
        memcpy(argv, arguments, sizeof(argv));
        const int r = print_output(ctl, argv);
        if (r >= 0)
                return r;
        if (r == -ENOENT)
                return ctl_fail_text(ctl,
                                     "there is no journalctl here; for a node in a pod, run "
                                     "'kubectl logs %s -n %s'",
                                     mr_pod_name(node).text, ns);
        return ctl_fail_text(ctl, "cannot run journalctl: %s", strerror(-r));
}

int verb_logs(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *host = NULL;

        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl, "name one node: millctl logs NODE");
        const char *node = ctl->options.arguments[0], *ns = api_namespace(ctl);
        if (!mr_is_object_name(node) || !mr_is_object_name(ns))
                return ctl_misused(ctl, "\"%s\" cannot be the name of a node", node);
        if (host_of_node(ctl, node, &host, &err) < 0)
                return ctl_fail(ctl, &err);
        if (!host && !ctl->remote && may_be_in_journal(ctl, node))
                return journal_show(ctl, ns, node);
        return host_logs_print(ctl, host, node, &err) < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}
