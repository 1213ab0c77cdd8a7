/* millctl help: everything in it comes from the tables of verbs and options. */

#include <string.h>

#include "ctl/ctl.h"
#include "sdk/alloc.h"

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
        fputs("millctl [--socket PATH | --kubeconfig FILE] VERB [OPTION…] [ARGUMENT…]\n\n",
              ctl->out);
        for (const Verb *verb = ctl_verbs; verb->name; verb++)
                fprintf(ctl->out, "  %-11s %s\n", verb->name, verb->doc);
        fputs("\n"
              "millctl help VERB has details. Exit codes: 0 done, 1 failed, 2 wrong usage, 3 "
              "timeout.\n",
              ctl->out);
        return CTL_OK;
}
