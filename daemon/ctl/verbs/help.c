/* millctl help: everything in it comes from the tables of verbs and options. */

#include "ctl/ctl.h"

void verb_print_help(Ctl *ctl, const Verb *verb) {
        fprintf(ctl->out, "millctl %s%s %s\n\n%s.\n", verb->name,
                *verb->options ? " [OPTION…]" : "", verb->arguments, verb->doc);
        if (verb->more)
                fprintf(ctl->out, "%s", verb->more);
        fputs("\n", ctl->out);
        options_print_help(ctl_options, verb->options, ctl->out);
}

int verb_help(Ctl *ctl) {
        if (ctl->options.n_arguments > 0) {
                const Verb *verb = verb_find(ctl->options.arguments[0]);
                if (!verb)
                        return ctl_misused(ctl, "there is no verb %s", ctl->options.arguments[0]);
                verb_print_help(ctl, verb);
                return CTL_OK;
        }
        fputs("millctl [--socket PATH | --kubeconfig FILE] VERB [OPTION…] [ARGUMENT…]\n", ctl->out);
        for (const VerbGroup *group = verb_groups; group->title; group++) {
                fprintf(ctl->out, "\n%s\n", group->title);
                for (const Verb *verb = group->verbs; verb->name; verb++)
                        fprintf(ctl->out, "  %-15s %s\n", verb->name, verb->doc);
        }
        fputs("\n"
              "Preview a command that destroys with --dry-run, and a changed file with plan -f.\n"
              "millctl help VERB has details. Exit codes: 0 done, 1 failed, 2 wrong usage, 3 "
              "timeout.\n",
              ctl->out);
        return CTL_OK;
}
