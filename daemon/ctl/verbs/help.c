/* millctl help: everything in it comes from the tables of verbs and options. */

#include <string.h>

#include "ctl/ctl.h"
#include "ctl/table.h"
#include "io/command-name.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

void help_print_use(Ctl *ctl, Where where, const char *examples) {
        static const char *const places[] = {
                [WHERE_ALL] = ("on hosts, and on Kubernetes with '" COMMAND_PLUGIN "'"),
                [WHERE_OFFLINE] = "everywhere, without a daemon",
                [WHERE_PACKAGE] =
                        "on hosts, and for Kubernetes from a Linux machine with the package",
                [WHERE_HOSTS] = "only on hosts",
                [WHERE_CONTROL_HOST] = "only on hosts. Run it on the control host",
                [WHERE_THAT_HOST] = "only on hosts. Run it on the host that it is about",
        };
        _cleanup_free_ char *lines = mr_strdup(examples);

        fprintf(ctl->out, "\nWorks %s.\n\nExamples:\n", places[where]);
        for (char *rest = lines; rest;)
                fprintf(ctl->out, "  millctl %s\n", strsep(&rest, "\n"));
        fputs("\nOptions:\n", ctl->out);
}

static void print_subcommands(Ctl *ctl, const Verb *verb) {
        _cleanup_table_ Table table = {};

        table_init(&table, 2);
        for (const Verb *row = verb->subcommands; row->name; row++) {
                _cleanup_free_ char *usage = mr_strf("  %s %s", row->name, row->arguments);
                table_add(&table, usage);
                table_add(&table, row->doc);
        }
        fprintf(ctl->out, "\nCommands ('millctl help %s COMMAND' has details):\n", verb->name);
        table_print(&table, ctl->out);
}

/* `row` is the verb, or one of its subcommands. */
static void print_row(Ctl *ctl, const Verb *verb, const Verb *row) {
        fprintf(ctl->out, "millctl %s", verb->name);
        if (row != verb)
                fprintf(ctl->out, " %s", row->name);
        fprintf(ctl->out, "%s %s\n\n%s.\n%s", *row->options ? " [OPTION…]" : "", row->arguments,
                row->doc, row->more ?: "");
        if (row->subcommands)
                print_subcommands(ctl, row);
        if (row->examples)
                help_print_use(ctl, row->where ?: verb->where, row->examples);
        else
                fputc('\n', ctl->out);
        options_print_help(ctl_options, row->options, ctl->out);
}

/* "secret" means "secret tls" among others, and "drain h2" means "drain". */
static bool is_meant(const Verb *row, char **words, size_t n) {
        _cleanup_free_ char *name = mr_strdup(row->name);
        char *rest = name;

        for (size_t i = 0; i < n && rest && *rest != '-'; i++)
                if (!mr_streq(strsep(&rest, " "), words[i]))
                        return false;
        return n > 0;
}

void verb_print_help(Ctl *ctl, const Verb *verb, char **words, size_t n) {
        size_t n_printed = 0;

        for (const Verb *row = verb->subcommands; row && row->name; row++)
                if (is_meant(row, words, n)) {
                        fputs(n_printed++ > 0 ? "\n" : "", ctl->out);
                        print_row(ctl, verb, row);
                }
        if (n_printed == 0)
                print_row(ctl, verb, verb);
}

static void print_verbs(Ctl *ctl, bool wants_all) {
        fputs("millctl [--socket PATH | --kubeconfig FILE] VERB [OPTION…] [ARGUMENT…]\n", ctl->out);
        for (const VerbGroup *group = verb_groups; group->title; group++) {
                fprintf(ctl->out, "\n%s\n", group->title);
                for (const Verb *verb = group->verbs; verb->name; verb++)
                        fprintf(ctl->out, "  %-15s %s%s\n", verb->name, verb->doc,
                                verb->where >= WHERE_HOSTS ? " (hosts only)" : "");
                if (!wants_all)
                        break;
        }
        fputs(wants_all ? "\nExit codes: 0 done, 1 failed, 2 wrong usage, 3 timeout.\n"
                        : "\n'millctl help all' lists the other verbs too.\n",
              ctl->out);
        fputs("'millctl help VERB' has options and examples.\n"
              "Preview a command that destroys with --dry-run, and a changed file with plan -f.\n"
              "The manual is in /usr/share/doc/millrace/manual, or in packaging/doc of a clone.\n",
              ctl->out);
}

int verb_help(Ctl *ctl) {
        Options *options = &ctl->options;

        if (options->n_arguments == 0 || mr_streq(options->arguments[0], "all")) {
                print_verbs(ctl, options->n_arguments > 0);
                return CTL_OK;
        }
        const Verb *verb = verb_find(options->arguments[0]);
        if (!verb)
                return ctl_misused(ctl, "there is no verb %s", options->arguments[0]);
        options->arguments++;
        options->n_arguments--;
        options->help = true;
        if (verb->has_own_options)
                return verb->run(ctl);
        verb_print_help(ctl, verb, options->arguments, options->n_arguments);
        return CTL_OK;
}
