#include "ctl/parser.h"

#include <getopt.h>
#include <string.h>

#include "ctl/table.h"
#include "sdk/alloc.h"
#include "sdk/buf.h"
#include "sdk/str.h"

/* Results of getopt_long(). That of a long option is FIRST_ROW plus its index in the table. */
enum { ARGUMENT = 1, FIRST_ROW = 256 };

bool option_is_listed(const char *names, const char *name) {
        _cleanup_free_ char *all = mr_strf(" help %s ", names ?: name),
                            *word = mr_strf(" %s ", name);

        return strstr(all, word);
}

bool option_is_taken(const char *names, const char *name) {
        _cleanup_free_ char *hidden = mr_strf("(%s)", name);

        return option_is_listed(names, name) || option_is_listed(names, hidden) ||
               (mr_streq(name, "yes") && option_is_listed(names, "dry-run"));
}

static struct option *getopt_rows(const Syntax *syntax, MrBuf *letters) {
        size_t n = 0;

        while (syntax->table[n].name)
                n++;
        struct option *rows = mr_new(struct option, n + 1), *row = rows;
        mr_buf_puts(letters, syntax->stops_at_command ? "+:" : "-:");
        for (size_t i = 0; i < n; i++) {
                const Option *option = &syntax->table[i];
                if (!option_is_taken(syntax->names, option->name))
                        continue;
                *row++ = (struct option){option->name,
                                         option->value ? required_argument : no_argument, NULL,
                                         FIRST_ROW + (int) i};
                if (option->letter)
                        mr_buf_printf(letters, "%c%s", option->letter, option->value ? ":" : "");
        }
        return rows;
}

/* Rows may share a letter, if no command takes both. */
static const Option *option_of(const Syntax *syntax, int c) {
        if (c >= FIRST_ROW)
                return &syntax->table[c - FIRST_ROW];
        for (const Option *option = syntax->table; option->name; option++)
                if (option->letter == c && option_is_taken(syntax->names, option->name))
                        return option;
        return NULL;
}

static int refuse(const Syntax *syntax, int c, const char *word, CommandLine *line, MrError *err) {
        if (c == ':') {
                line->unfinished = option_of(syntax, optopt);
                return mr_fail(err, MR_INVALID, NULL, "option %s needs a value", word);
        }
        if (optopt >= FIRST_ROW)
                return mr_fail(err, MR_INVALID, NULL, "option --%s takes no value",
                               syntax->table[optopt - FIRST_ROW].name);
        if (optopt)
                return mr_fail(err, MR_INVALID, NULL, "%s has no option -%c", syntax->command,
                               optopt);
        if (mr_matches(word, "--(kubeconfig|socket)(=.*)?"))
                return mr_fail(err, MR_INVALID, NULL, "write %s before the verb %s", word,
                               syntax->command);
        return mr_fail(err, MR_INVALID, NULL, "%s has no option %s", syntax->command, word);
}

static void option_add(CommandLine *line, const Option *option, const char *word) {
        const char *value = option->value ? optarg : "";

        /* As for kubectl, -o=json means -o json. */
        if (*value == '=' && value != word && !mr_starts_with(word, "--"))
                value++;
        line->options =
                mr_realloc_array(line->options, line->n_options + 1, sizeof(*line->options));
        line->options[line->n_options++] = (GivenOption){option, value, line->n_arguments};
}

int command_line_parse(const Syntax *syntax, char **words, size_t n, CommandLine *ret,
                       MrError *err) {
        _cleanup_buf_ MrBuf letters = {};
        _cleanup_free_ struct option *rows = getopt_rows(syntax, &letters);
        _cleanup_free_ char **argv = mr_new(char *, n + 2);
        char program[] = "millctl", dry_run[] = "--dry-run";

        argv[0] = program;
        /* Users of kubectl write --dry-run=client. */
        for (size_t i = 0; i < n; i++)
                argv[i + 1] = mr_streq(words[i], "--dry-run=client") ? dry_run : words[i];
        *ret = (CommandLine){.arguments = mr_new(char *, n + 1)};
        optind = 0; /* makes getopt forget the previous line */
        for (int c; (c = getopt_long((int) n + 1, argv, mr_buf_text(&letters), rows, NULL)) >= 0;) {
                const Option *option = option_of(syntax, c);
                if (c == ARGUMENT)
                        ret->arguments[ret->n_arguments++] = optarg;
                else if (option)
                        option_add(ret, option, argv[optind - 1]);
                else
                        return refuse(syntax, c, argv[optind - 1], ret, err);
        }
        for (char **rest = argv + optind; *rest; rest++)
                ret->arguments[ret->n_arguments++] = *rest;
        return 0;
}

void command_line_done(CommandLine *line) {
        free(line->options);
        free(line->arguments);
        *line = (CommandLine){};
}

void options_print_help(const Option *table, const char *names, FILE *out) {
        _cleanup_table_ Table help = {};

        table_init(&help, 2);
        for (const Option *option = table; option->name; option++) {
                if (!option_is_listed(names, option->name))
                        continue;
                char letter[] = {'-', option->letter, ',', '\0'};
                _cleanup_free_ char *left = mr_strf("  %3s --%s %s", option->letter ? letter : "",
                                                    option->name, option->value ?: "");
                table_add(&help, left);
                table_add(&help, option->doc);
        }
        table_print(&help, out);
}
