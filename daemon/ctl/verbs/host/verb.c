/* millctl host: the table of its commands, and those that are short. */

#include <errno.h>
#include <string.h>

#include "ctl/verbs/host/brain-files.h"
#include "ctl/verbs/host/hosts.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static int add(Ctl *ctl, char **words, size_t n, MrError *err) {
        return hosts_add(ctl, words, n, NULL, err);
}

static int invite(Ctl *ctl, char **words _unused_, size_t n _unused_, MrError *err) {
        _cleanup_free_ char *key = NULL;

        int r = brain_need(&key, NULL, err);
        if (r < 0)
                return r;
        fprintf(ctl->errors, "Install the package and sshd on the new host, and run this line "
                             "there as root:\n");
        fprintf(ctl->out, "millctl host join %s\n", key);
        return 0;
}

static int document_print(Ctl *ctl, const MrTree *facts) {
        const char *port = mr_tree_get_string(facts, "port");
        _cleanup_buf_ MrBuf text = {};
        int64_t number = 0;

        if (!port || mr_parse_int(port, &number) < 0)
                number = 22;
        _cleanup_(mr_tree_freep) MrTree *host =
                host_document(mr_tree_get_string(facts, "name"),
                              mr_tree_get_string(facts, "full_name"), number, facts);
        mr_buf_puts(&text, "# Check the address. Then give this to 'millctl apply -f -' on the "
                           "host of millraced.\n");
        mr_yaml_write(host, &text);
        ctl_print(ctl, &text);
        return 0;
}

static int join(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        _cleanup_free_ char *key = mr_strf("%s %s", words[0], words[1]);
        _cleanup_(login_done) Login here = {.is_here = true, .host = mr_strdup("this host")};
        _cleanup_(mr_tree_freep) MrTree *facts = NULL;

        int r = login_facts(&here, &facts, err);
        if (r >= 0)
                r = host_brain_check(facts, key, here.host, err);
        if (r >= 0)
                r = host_shell_check(facts, here.host, err);
        /* A host that joins again keeps its nodes. */
        if (r >= 0 && (!mr_tree_get(facts, "brain") || host_is_copy(facts)) &&
            !ctl->options.with_nodes)
                r = host_nodes_check(facts, here.host, err);
        if (r >= 0)
                r = login_enrol(&here, "authorize", key, -1, NULL, err);
        return r < 0 ? r : document_print(ctl, facts);
}

/* Their usage and options are in ctl/subcommands.c. */
const HostCommand host_commands[] = {
        {"add", 1, SIZE_MAX, add},
        {"invite", 0, 0, invite},
        {"join", 2, 2, join},
        {"drain", 1, 1, host_drain},
        {"maintain", 1, 1, host_maintain},
        {"undrain", 1, 1, host_undrain},
        {"ok-to-stop", 1, 1, host_ok_to_stop},
        {"patch", 0, SIZE_MAX, host_patch},
        {"replace", 2, 2, host_replace},
        {"remove", 1, 1, host_remove},
        {"leave", 0, 0, host_leave},
        {"standby", 0, SIZE_MAX, host_standby},
        {"unstandby", 1, 1, host_unstandby},
        {"promote", 0, 1, host_promote},
        {"upgrade", 0, SIZE_MAX, host_upgrade},
        {},
};

/* With --standby, these take the place of the commands of the same name. */
static const HostCommand standby_commands[] = {
        {"invite", 1, 1, host_standby_invite},
        {"join", 0, 0, host_standby_join},
        {"leave", 0, 0, host_standby_leave},
        {},
};

static const HostCommand *command_find(const HostCommand *table, const Options *options) {
        const char *name = options->n_arguments > 0 ? options->arguments[0] : "";

        for (; table->name; table++)
                if (mr_streq(table->name, name))
                        return table;
        return NULL;
}

static const char *option_unfit(const Options *options, const Verb *command) {
        for (size_t i = 0; i < options->line.n_options; i++)
                if (!option_is_taken(command->options, options->line.options[i].option->name))
                        return options->line.options[i].option->name;
        return NULL;
}

int verb_host(Ctl *ctl) {
        const Options *options = &ctl->options;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const HostCommand *command =
                options->standby ? command_find(standby_commands, options) : NULL;
        const char *variant = command ? " --standby" : "";

        if (!command)
                command = command_find(host_commands, options);
        if (!command)
                return ctl_misused(ctl, "use host add, invite, join, drain, maintain, undrain, "
                                        "ok-to-stop, patch, replace, "
                                        "remove, leave, standby, unstandby, promote or upgrade");
        _cleanup_free_ char *name = mr_strf("%s%s", command->name, variant);
        const Verb *usage = verb_find_among(host_subcommands, name);
        size_t n = options->n_arguments - 1;
        if (n < command->min || n > command->max)
                return ctl_misused(ctl, "usage: millctl host %s %s", name, usage->arguments);
        if (option_unfit(options, usage))
                return ctl_misused(ctl, "host %s has no option --%s", command->name,
                                   option_unfit(options, usage));
        int r = command->run(ctl, options->arguments + 1, n, &err);
        (void) fflush(ctl->out);
        if (r >= 0)
                return r;
        (void) ctl_fail(ctl, &err);
        return r == -ETIMEDOUT ? CTL_TIMEOUT : CTL_FAILED;
}
