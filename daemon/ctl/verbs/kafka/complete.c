/* Shell completion for `millctl kafka`. Names come from the cluster that the line names. Failures
 * print nothing. */

#include <string.h>

#include "ctl/verbs/kafka/kafka.h"

static void add_words(MrTree *candidates, const char *words) {
        _cleanup_free_ char *copy = mr_strdup(words);

        for (char *rest = copy; rest;)
                mr_tree_set(candidates, strsep(&rest, " "), NULL);
}

/* `usage` is a placeholder such as "[TOPIC…]". */
static void add_names(Admin *admin, const char *usage, MrTree *candidates) {
        static const struct {
                const char *placeholder, *column;
                int (*list)(Admin *admin, MrError *err);
        } sources[] = {
                {"TOPIC", "name", admin_topics_list},
                {"GROUP", "name", admin_groups_list},
                {"USER", "name", admin_users_list},
                {"PRINCIPAL", "principal", admin_acls_list},
        };
        const char *password = admin_option(admin, "password-file");

        if (strstr(usage, "ENTITY"))
                add_words(candidates,
                          "user= client-id= ip= default-user default-client-id default-ip");
        if (admin_option(admin, "user") && (!password || mr_streq(password, "-")))
                return;
        admin->words = mr_tree_free(admin->words);
        for (size_t i = 0; i < MR_ELEMENTS(sources); i++)
                if (strstr(usage, sources[i].placeholder) && admin_connect(admin, NULL) >= 0 &&
                    sources[i].list(admin, NULL) >= 0)
                        MR_TREE_EACH (row, admin->rows)
                                mr_tree_set(candidates, mr_tree_get_string(row, sources[i].column),
                                            NULL);
}

static void add_values(Admin *admin, const Option *option, MrTree *candidates) {
        if (mr_streq(option->name, "output"))
                add_words(candidates, "wide json yaml");
        else if (mr_streq(option->name, "to") || mr_streq(option->name, "from"))
                add_words(candidates, "earliest latest");
        else if (mr_streq(option->name, "operation"))
                add_words(candidates, "All Read Write Create Delete Alter Describe ClusterAction "
                                      "DescribeConfigs AlterConfigs IdempotentWrite");
        else if (mr_streq(option->name, "cluster"))
                (void) !admin_clusters(admin, candidates, NULL);
        else
                add_names(admin, option->value, candidates);
}

static void add_options(Admin *admin, MrTree *candidates) {
        (void) !admin_choose(admin, NULL);
        _cleanup_free_ char *names = admin_option_names(admin->command);
        for (const Option *option = admin_options; option->name; option++) {
                _cleanup_free_ char *word = mr_strf("--%s", option->name);
                if (option_is_listed(names, option->name))
                        mr_tree_set(candidates, word, NULL);
        }
}

static void add_commands(const char *noun, MrTree *candidates) {
        for (const AdminCommand *command = admin_commands; command->noun; command++)
                if (!noun || mr_starts_with(command->noun, noun))
                        mr_tree_set(candidates, noun ? command->action : command->noun, NULL);
}

void admin_complete(Admin *admin, char **words, size_t n) {
        _cleanup_(mr_tree_freep) MrTree *candidates = mr_tree_new_map();
        const char *typed = words[n - 1];

        if (admin_parse(admin, words, n - 1, NULL) < 0) {
                if (admin->unfinished)
                        add_values(admin, admin->unfinished, candidates);
        } else if (*typed == '-')
                add_options(admin, candidates);
        else if (!admin_word(admin, 1) && !admin_is_one_word(admin))
                add_commands(admin_word(admin, 0), candidates);
        else if (admin_choose(admin, NULL) >= 0)
                add_names(admin, admin->command->arguments, candidates);
        for (size_t i = 0; i < mr_tree_size(candidates); i++) {
                const char *word = mr_tree_key(candidates, i);
                if (mr_starts_with(word, typed) && !strchr(word, '\n'))
                        fprintf(admin->ctl->out, "%s\n", word);
        }
}
