/* millctl adopt: checks the command line, and runs one of its commands. */

#include "adopt.h"

static const char *find_misuse(const Options *options, const char *command, const char *name) {
        if (!mr_matches(command, "inspect|start|consent|revoke"))
                return "use inspect, start, consent or revoke; 'millctl procedure' finishes or "
                       "undoes an adoption";
        if (options->keep_groups && !mr_matches(command, "start|consent"))
                return "only 'adopt start' and 'adopt consent' take --keep-groups";
        if (options->n_files > 0 && !mr_streq(command, "start"))
                return "only 'adopt start' takes -f";
        if (mr_streq(command, "inspect"))
                return options->name && !mr_is_object_name(options->name)
                               ? "--name takes lower-case letters, digits and '-'"
                               : NULL;
        if (options->name || options->cluster_id)
                return "only 'adopt inspect' takes --name and --cluster-id";
        if (mr_matches(command, "consent|revoke"))
                return !name              ? "name the services, such as kafka.service"
                       : options->dry_run ? "this command has no --dry-run"
                                          : NULL;
        if (options->n_arguments == (options->n_files > 0 ? 1U : 2U) &&
            (!name || mr_is_object_name(name)))
                return NULL;
        return "give either -f FILE or the name of one cluster";
}

static int run(Ctl *ctl, const char *command, char **words, size_t n, MrError *err) {
        if (mr_streq(command, "inspect"))
                return adopt_inspect(ctl, words, n, err);
        if (mr_streq(command, "consent"))
                return adopt_consent(ctl, words, n, err);
        if (mr_streq(command, "revoke"))
                return adopt_revoke(ctl, words, n, err);
        return adopt_start(ctl, n > 0 ? words[0] : NULL, err);
}

int verb_adopt(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Options *options = &ctl->options;
        const char *command = options->n_arguments > 0 ? options->arguments[0] : "",
                   *name = options->n_arguments > 1 ? options->arguments[1] : NULL,
                   *misuse = find_misuse(options, command, name);

        if (misuse)
                return ctl_misused(ctl, "%s", misuse);
        int r = adopt_groups_check(options->keep_groups, &err);
        if (r >= 0)
                r = run(ctl, command, options->arguments + 1, options->n_arguments - 1, &err);
        if (r >= 0)
                return options->dry_run && !mr_streq(command, "inspect") ? ctl_end_preview(ctl)
                                                                         : CTL_OK;
        return follower_fail(ctl, r, &err);
}
