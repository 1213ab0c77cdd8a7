/* The command line of `millctl kafka`. Options may stand anywhere. */

#include <string.h>

#include "ctl/verbs/kafka/kafka.h"

#define COMMON                                                                                     \
        "output cluster namespace bootstrap-server ca-file cert-file key-file user password-file"

int admin_parse(Admin *admin, char **words, size_t n, MrError *err) {
        const Syntax syntax = {"kafka", admin_options};
        _cleanup_(command_line_done) CommandLine line = {};

        int r = command_line_parse(&syntax, words, n, &line, err);
        for (size_t i = 0; i < line.n_options; i++)
                mr_tree_append(mr_tree_need_list(admin->options, line.options[i].option->name),
                               mr_tree_new_string(line.options[i].value));
        for (size_t i = 0; i < line.n_arguments; i++)
                mr_tree_append(admin->words, mr_tree_new_string(line.arguments[i]));
        admin->ctl->options.dry_run = admin_option(admin, "dry-run");
        admin->ctl->options.yes = admin_option(admin, "yes");
        admin->unfinished = line.unfinished;
        admin->ctl->options.ns = admin_option(admin, "namespace");
        return r;
}

/* "topic" is as good as "topics". */
static bool is_noun(const char *word, const char *noun) {
        _cleanup_free_ char *plural = mr_strf("%ss", word ? word : "");

        return mr_streq(word, noun) || mr_streq(plural, noun);
}

int admin_choose(Admin *admin, MrError *err) {
        const char *noun = admin_word(admin, 0), *action = admin_word(admin, 1);
        _cleanup_buf_ MrBuf actions = {};

        for (const AdminCommand *command = admin_commands; command->noun; command++) {
                if (!is_noun(noun, command->noun))
                        continue;
                mr_buf_printf(&actions, "%s%s", actions.size > 0 ? ", " : "", command->action);
                if (action && *command->action && !mr_streq(action, command->action))
                        continue;
                admin->command = command;
                if (*command->action)
                        mr_tree_remove_at(admin->words, 1);
                mr_tree_remove_at(admin->words, 0);
                return 0;
        }
        if (actions.size > 0)
                return mr_fail(err, MR_INVALID, NULL, "kafka %s has no command %s; use %s", noun,
                               action, mr_buf_text(&actions));
        return mr_fail(err, MR_INVALID, NULL, "kafka has no command %s", noun ? noun : "");
}

bool admin_is_one_word(const Admin *admin) {
        for (const AdminCommand *command = admin_commands; command->noun; command++)
                if (mr_streq(admin_word(admin, 0), command->noun))
                        return !*command->action;
        return false;
}

char *admin_option_names(const AdminCommand *command) {
        return mr_strf(COMMON " %s", command ? command->options : "");
}

bool admin_takes(const AdminCommand *command, const char *option) {
        _cleanup_free_ char *names = admin_option_names(command);

        return option_is_taken(names, option);
}

static int check_pairs(const Admin *admin, MrError *err) {
        static const char *const needs[][2] = {
                {"ca-file", "bootstrap-server"}, {"user", "bootstrap-server"},
                {"cert-file", "ca-file"},        {"cert-file", "key-file"},
                {"key-file", "cert-file"},       {"user", "password-file"},
                {"password-file", "user"},
        };
        static const char *const required[] = {"to", "new-password-file"};

        for (size_t i = 0; i < MR_ELEMENTS(needs); i++)
                if (admin_option(admin, needs[i][0]) && !admin_option(admin, needs[i][1]))
                        return mr_fail(err, MR_INVALID, NULL, "--%s needs --%s", needs[i][0],
                                       needs[i][1]);
        for (size_t i = 0; i < MR_ELEMENTS(required); i++)
                if (admin_takes(admin->command, required[i]) && !admin_option(admin, required[i]))
                        return mr_fail(err, MR_INVALID, NULL, "--%s is missing", required[i]);
        if (admin_option(admin, "cluster") && admin_option(admin, "bootstrap-server"))
                return mr_fail(err, MR_INVALID, NULL,
                               "use --cluster or --bootstrap-server, not both");
        return 0;
}

int admin_check(const Admin *admin, MrError *err) {
        const AdminCommand *command = admin->command;
        const char *usage = command->arguments, *output = admin_option(admin, "output");
        size_t n = mr_tree_size(admin->words), min = *usage && *usage != '[';
        const char *gap = *command->action ? " " : "";

        for (size_t i = 0; i < mr_tree_size(admin->options); i++)
                if (!admin_takes(command, mr_tree_key(admin->options, i)))
                        return mr_fail(err, MR_INVALID, NULL, "kafka %s%s%s has no option --%s",
                                       command->noun, gap, command->action,
                                       mr_tree_key(admin->options, i));
        if (n < min || (n > min && !strstr(usage, "…")))
                return mr_fail(err, MR_INVALID, NULL, "kafka %s%s%s takes %s", command->noun, gap,
                               command->action, *usage ? usage : "no arguments");
        if (output && !mr_matches(output, "wide|json|yaml"))
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no format %s; use wide, json or yaml", output);
        if (mr_matches(command->action, "delete|abort") && !admin->ctl->options.yes &&
            !admin->ctl->options.dry_run)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s %s cannot be undone; add --yes to do it, or --dry-run for "
                               "a preview",
                               mr_streq(command->action, "abort") ? "aborting" : "deleting",
                               command->noun);
        if (mr_streq(admin_option(admin, "key-separator"), ""))
                return mr_fail(err, MR_INVALID, NULL, "--key-separator must not be empty");
        return check_pairs(admin, err);
}

const char *admin_option(const Admin *admin, const char *name) {
        const MrTree *values = mr_tree_get(admin->options, name);

        return values ? mr_tree_string(mr_tree_at(values, mr_tree_size(values) - 1)) : NULL;
}

const char *admin_word(const Admin *admin, size_t i) {
        return mr_tree_string(mr_tree_at(admin->words, i));
}

bool admin_names(const Admin *admin, const char *name) {
        MR_TREE_EACH (word, admin->words)
                if (mr_streq(mr_tree_string(word), name))
                        return true;
        return mr_tree_size(admin->words) == 0;
}

int admin_settings(const Admin *admin, MrTree *patch, MrError *err) {
        MR_TREE_EACH_IN (key, admin->options, "unset")
                mr_tree_set(patch, mr_tree_string(key), NULL);
        MR_TREE_EACH_IN (pair, admin->options, "set") {
                const char *text = mr_tree_string(pair), *equals = strchr(text, '=');
                if (!equals || equals == text)
                        return mr_fail(err, MR_INVALID, NULL, "--set takes KEY=VALUE, not %s",
                                       text);
                _cleanup_free_ char *key = mr_strndup(text, (size_t) (equals - text));
                mr_tree_set_string(patch, key, equals + 1);
        }
        return 0;
}
