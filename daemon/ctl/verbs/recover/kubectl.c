#include "ctl/verbs/recover/kubectl.h"

#include <string.h>

#include "ctl/ctl-api.h"
#include "internal/names.h"
#include "io/filter.h"
#include "kafka/trees.h"

#define WORDS_MAX 16U

typedef union Line {
        const char *words[WORDS_MAX + 1];
        char *argv[WORDS_MAX + 1];
} Line;

static Line line_of(const Recovery *recovery, const char *ns, const char *const *words) {
        Line line = {{recovery->kubectl, recovery->context, "--namespace",
                      ns ?: api_namespace(recovery->ctl)}};

        for (size_t n = 4; n < WORDS_MAX && *words; n++)
                line.words[n] = *words++;
        return line;
}

/* kubectl ends its messages with a line break. */
static int line_run(const Line *line, MrBuf *out, MrError *err) {
        _cleanup_buf_ MrBuf ignored = {};

        int r = filter_run(line->argv, "", 0, out ?: &ignored, err);
        if (r < 0 && err && err->message && mr_ends_with(err->message, "\n"))
                err->message[strlen(err->message) - 1] = '\0';
        return r;
}

int kubectl_find(Recovery *recovery, MrError *err) {
        static const char *const programs[] = {"kubectl", "oc"};
        _cleanup_buf_ MrBuf context = {};

        if (recovery->kubectl)
                return 0;
        for (size_t i = 0; !recovery->kubectl && i < MR_ELEMENTS(programs); i++)
                if (line_run(&(Line){{programs[i], "version", "--client"}}, NULL, NULL) >= 0)
                        recovery->kubectl = programs[i];
        if (!recovery->kubectl)
                return mr_fail(err, MR_INVALID, NULL,
                               "a recovery in pods needs your own kubectl or oc; run this command "
                               "on a machine that has one, not in the daemon's pod");
        /* A pod has no context, and an empty one means the default. */
        (void) line_run(&(Line){{recovery->kubectl, "config", "current-context"}}, &context, NULL);
        const char *name = mr_buf_text(&context);
        recovery->context = mr_strf("--context=%.*s", (int) strcspn(name, "\n"), name);
        return 0;
}

int kubectl_run(const Recovery *recovery, const char *ns, const char *const *words, MrBuf *out,
                MrError *err) {
        Line line = line_of(recovery, ns, words);

        return line_run(&line, out, err);
}

int kubectl_read(const Recovery *recovery, const char *ns, const char *const *words, MrTree **ret,
                 MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        int r = kubectl_run(recovery, ns, words, &text, err);
        if (r < 0 || text.size == 0)
                return r;
        return mr_json_read(text.data, text.size, recovery->kubectl, ret, err);
}

int kubectl_stream(const Recovery *recovery, Login *login, const char *const *words, int input,
                   MrError *err) {
        Line line = line_of(recovery, NULL, words);

        return login_run(login, line.words, input, NULL, err);
}

static int objects_add(const Recovery *recovery, const char *const *words, MrTree *all,
                       MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        int r = kubectl_read(recovery, NULL, words, &found, err);
        if (found && !mr_tree_get(found, "items"))
                mr_tree_append(mr_tree_need_list(all, "items"), TAKE(found));
        MR_TREE_EACH_IN (item, found, "items")
                mr_tree_append(mr_tree_need_list(all, "items"), mr_tree_copy(item));
        return r;
}

int kubectl_get_node(const Recovery *recovery, const RecoveryNode *node, PodObjects *ret,
                     MrError *err) {
        _cleanup_free_ char *set = mr_strf("statefulset/%s", mr_set_name(node->name).text),
                            *pod = mr_strf("pod/%s", mr_pod_name(node->name).text),
                            *files = mr_strf("configmap/%s", node->name);
        MrTree *all = mr_tree_new_map();

        int r = objects_add(
                recovery,
                KUBECTL_WORDS("get", "--ignore-not-found", "--output=json", set, pod, files), all,
                err);
        MR_TREE_EACH_IN (volume, node->described, "storage")
                if (r >= 0)
                        r = objects_add(recovery,
                                        KUBECTL_WORDS("get", "--ignore-not-found", "--output=json",
                                                      "persistentvolumeclaim",
                                                      mr_tree_get_string(volume, "claim")),
                                        all, err);
        pod_objects_done(ret);
        *ret = pod_objects_read(all);
        return r;
}
