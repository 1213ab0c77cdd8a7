/* millctl adopt: checks the command line, and runs one of the four commands. */

#include <errno.h>

#include "adopt.h"

static const char *find_misuse(const Options *options, const char *command, const char *name) {
        if (!mr_matches(command, "inspect|start|undo|finish"))
                return "use inspect, start, undo or finish";
        if (options->n_files > 0 && !mr_streq(command, "start"))
                return "only 'adopt start' takes -f";
        if (mr_streq(command, "inspect"))
                return options->name && !mr_is_object_name(options->name)
                               ? "--name takes lower-case letters, digits and '-'"
                               : NULL;
        if (options->name || options->cluster_id)
                return "only 'adopt inspect' takes --name and --cluster-id";
        if (options->n_arguments == (options->n_files > 0 ? 1U : 2U) &&
            (!name || mr_is_object_name(name)))
                return NULL;
        return mr_streq(command, "start") ? "give either -f FILE or the name of one cluster"
                                          : "give the name of one cluster, such as my-cluster";
}

int verb_adopt(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Options *options = &ctl->options;
        const char *command = options->n_arguments > 0 ? options->arguments[0] : "",
                   *name = options->n_arguments > 1 ? options->arguments[1] : NULL,
                   *misuse = find_misuse(options, command, name);

        if (misuse)
                return ctl_misused(ctl, "%s", misuse);
        if (mr_streq(command, "inspect"))
                return adopt_inspect(ctl, options->arguments + 1, options->n_arguments - 1, &err) <
                                       0
                               ? ctl_fail(ctl, &err)
                               : CTL_OK;
        int r = mr_streq(command, "start")  ? adopt_start(ctl, name, &err)
                : mr_streq(command, "undo") ? adopt_undo(ctl, name, &err)
                                            : adopt_finish(ctl, name, &err);
        if (r >= 0)
                return options->dry_run ? ctl_end_preview(ctl) : CTL_OK;
        (void) ctl_fail(ctl, &err);
        return r == -ETIME ? CTL_TIMEOUT : CTL_FAILED;
}
