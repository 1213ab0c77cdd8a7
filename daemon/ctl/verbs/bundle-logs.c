/* The logs in a bundle. Hosts and kubectl send them as they are, so they are masked here. */

#include <stdlib.h>
#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/relay.h"
#include "ctl/verbs/bundle.h"
#include "ctl/verbs/host/hosts.h"
#include "internal/certificates.h"
#include "kafka/trees.h"
#include "model/secret-text.h"
#include "reconcile/report/mask-learn.h"

#define LINES "2000"
#define REASON "in the bundle"
/* Of all files of the kubectl plugin. This process shares the daemon's memory limit. */
#define RELAYED_MAX (64U * 1024 * 1024)

static int secrets_learn(Ctl *ctl, Masks *masks, MrError *err) {
        int r = 0;

        for (const MrKind *const *kind = registry_kinds(ctl->registry); r >= 0 && *kind; kind++) {
                _cleanup_free_ char *target = api_target(*kind, NULL, NULL);
                _cleanup_(mr_tree_freep) MrTree *list = NULL;
                r = api_get(ctl, target, &list, err);
                MR_TREE_EACH_IN (object, list, "items")
                        masks_learn_object(masks, REASON, object);
        }
        return r;
}

Masks *bundle_masks_new(Ctl *ctl) {
        _cleanup_(masks_freep) Masks *masks = masks_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (secrets_learn(ctl, masks, &err) >= 0)
                return TAKE(masks);
        fprintf(ctl->errors, "warning: the bundle has no logs, because they cannot be masked: %s\n",
                err.message);
        return NULL;
}

/* The last lines of a log may begin in the middle of a key. */
static bool begins_in_key(const char *text) {
        const char *marker = strstr(text, MR_PRIVATE_KEY_MARK);
        const char *dash = marker ? memrchr(text, '-', (size_t) (marker - text)) : NULL;

        return dash && mr_starts_with(dash, "-END ");
}

/* The end of an unknown secret is unknown too, so the rest of its line goes. */
static void add_masked(Backup *bundle, const Masks *masks, const char *name, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *plain = mr_tree_new_string(text),
                                        *masked = masks_copy(masks, plain);
        _cleanup_(mr_string_wipe) char *lines = mr_strdup(mr_tree_string(masked));
        MrBuf *out = backup_add(bundle, name);
        bool is_in_key = begins_in_key(lines);

        for (char *rest = lines; !mr_is_empty(rest);) {
                const char *line = strsep(&rest, "\n");
                bool is_marker = strstr(line, MR_PRIVATE_KEY_MARK);
                size_t start = is_in_key || is_marker ? 0 : secret_text_find(line, NULL, NULL);
                if (start == SIZE_MAX)
                        mr_buf_printf(out, "%s\n", line);
                else
                        mr_buf_printf(out, "%.*s" MR_SECRET_MASK REASON ")\n", (int) start, line);
                if (is_marker)
                        is_in_key = !strstr(line, "-----END");
        }
}

/* Returns what `millctl logs` prints for the node, or without one what `millctl check` prints. */
static char *output_of(const Ctl *ctl, const char *ns, const MrTree *node) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        char *text = NULL;
        size_t size = 0;
        Ctl inner = *ctl;

        inner.options = (Options){.ns = ns, .lines = LINES};
        inner.out = inner.errors = open_memstream(&text, &size);
        if (!inner.out)
                abort();
        if (!node)
                (void) verb_check(&inner);
        else if (host_logs_print(&inner, mr_tree_get_string(node, "host"),
                                 mr_tree_get_string(node, "name"), &err) < 0)
                (void) ctl_fail(&inner, &err);
        (void) fclose(inner.out);
        return text;
}

static void add_this_host(Ctl *ctl, const Masks *masks, Backup *bundle) {
        static const char *const words[] = {
                "journalctl", "--unit=millrace*", "--output=short-iso", "--lines", LINES, NULL};
        _cleanup_free_ char *findings = output_of(ctl, NULL, NULL);
        _cleanup_(mr_buf_wipe) MrBuf journal = {};

        if (login_run(&(Login){.is_here = true}, words, -1, &journal, NULL) != 0)
                mr_buf_puts(&journal, "millctl: journalctl failed; make the bundle as root\n");
        add_masked(bundle, masks, "logs/millrace.log", mr_buf_text(&journal));
        add_masked(bundle, masks, "check.txt", findings);
}

static int add_relayed(Ctl *ctl, const Masks *masks, Backup *bundle, MrError *err) {
        for (size_t size = 0;;) {
                _cleanup_(mr_buf_wipe) MrBuf name = {}, text = {};
                int r = relay_read_file(&name, &text, err);
                if (r <= 0)
                        return r;
                if (size > RELAYED_MAX) {
                        fprintf(ctl->errors, "warning: the bundle is full, so it lacks %s\n",
                                name.data);
                        continue;
                }
                add_masked(bundle, masks, name.data, mr_buf_text(&text));
                size += name.size + bundle->items[bundle->n - 1].content.size;
        }
}

int bundle_add_logs(Ctl *ctl, const Masks *masks, const MrTree *described, Backup *bundle,
                    MrError *err) {
        if (ctl->relay.command)
                return add_relayed(ctl, masks, bundle, err);
        MR_TREE_EACH (cluster, described) {
                const char *ns = mr_tree_get_string(cluster, "namespace");
                MR_TREE_EACH_IN (node, cluster, "nodes") {
                        _cleanup_free_ char *name =
                                mr_strf("logs/%s/%s.log", ns, mr_tree_get_string(node, "name"));
                        _cleanup_(mr_string_wipe) char *text = output_of(ctl, ns, node);
                        add_masked(bundle, masks, name, text);
                }
        }
        /* The journal of this machine says nothing about another daemon. */
        if (!ctl->remote && mr_below(ctl->socket, "/run/millrace"))
                add_this_host(ctl, masks, bundle);
        return 0;
}
