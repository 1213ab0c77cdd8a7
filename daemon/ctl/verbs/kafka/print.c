/* Rows, problems and help of `millctl kafka`. */

#include <ctype.h>
#include <string.h>

#include "ctl/table.h"
#include "ctl/verbs/kafka/kafka.h"
#include "internal/utf8.h"
#include "sdk/quantity.h"

MrTree *admin_row(Admin *admin, const char *key, const char *value) {
        MrTree *row = mr_tree_append(admin->rows, mr_tree_new_map());

        mr_tree_set_string(row, key, value);
        return row;
}

void admin_set_result(const Admin *admin, MrTree *row, const char *result) {
        _cleanup_free_ char *text =
                mr_strf("%s%s", admin->ctl->options.dry_run ? "would be " : "", result);

        mr_tree_set_string(row, "result", text);
}

void admin_set_known(MrTree *row, const char *key, int64_t number) {
        if (number >= 0)
                mr_tree_set_int(row, key, number);
}

void admin_problem(Admin *admin, const char *name, const char *why) {
        _cleanup_free_ char *text = name ? mr_strf("%s: %s", name, why) : mr_strdup(why);

        mr_tree_append(admin->problems, mr_tree_new_string(mr_utf8_make_printable(text)));
}

bool admin_refused(Admin *admin, const char *name, const MrTree *result) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (result && kafka_error_check_in(result, &err) >= 0)
                return false;
        admin_problem(admin, name, result ? err.message : "the broker's answer leaves it out");
        return true;
}

void admin_note_missing(Admin *admin, const MrTree *found) {
        MR_TREE_EACH (word, admin->words)
                if (!mr_tree_get(found, mr_tree_string(word)))
                        admin_problem(admin, mr_tree_string(word), "not found");
}

static void add_cell(Table *table, const char *key, const MrTree *value) {
        _cleanup_buf_ MrBuf text = {};

        if (value && mr_ends_with(key, "Bytes"))
                mr_buf_puts(&text,
                            MR_FORMAT_SIZE((uint64_t) mr_tree_int(value, 0), MR_SIZE_COLUMN));
        else
                (void) mr_tree_text(value, &text);
        MR_TREE_EACH (item, value) {
                const char *name = mr_tree_key(value, item_at);
                if (item_at > 0)
                        mr_buf_putc(&text, name ? ' ' : ',');
                if (name)
                        mr_buf_printf(&text, "%s=", name);
                (void) mr_tree_text(item, &text);
        }
        table_add(table, text.size > 0 ? mr_utf8_make_printable(text.data) : "-");
}

/* "inSync" → "IN-SYNC", "usedBytes" → "USED" */
static void add_heading(Table *table, const char *key) {
        _cleanup_buf_ MrBuf text = {};

        for (; *key && !mr_streq(key, "Bytes"); key++)
                mr_buf_printf(&text, "%s%c", isupper((unsigned char) *key) ? "-" : "",
                              *key & ~0x20);
        table_add(table, mr_buf_text(&text));
}

static void print_table(const Admin *admin, bool is_wide) {
        const char *all = admin->command->columns;
        _cleanup_free_ char *columns = mr_strndup(all, strcspn(all, is_wide ? "" : "|"));
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_list();
        _cleanup_table_ Table table = {};

        for (char *rest = columns, *key; (key = strsep(&rest, " |"));)
                if (*key)
                        mr_tree_append(keys, mr_tree_new_string(key));
        table_init(&table, mr_tree_size(keys));
        MR_TREE_EACH (key, keys)
                add_heading(&table, mr_tree_string(key));
        MR_TREE_EACH (row, admin->rows)
                MR_TREE_EACH (key, keys)
                        add_cell(&table, mr_tree_string(key),
                                 mr_tree_get(row, mr_tree_string(key)));
        table_print(&table, admin->ctl->out);
}

void admin_print(const Admin *admin) {
        const char *output = admin_option(admin, "output");
        _cleanup_buf_ MrBuf text = {};

        /* An empty list after a failure would claim that there is nothing. */
        if (admin->command->columns &&
            (mr_tree_size(admin->rows) > 0 || mr_tree_size(admin->problems) == 0)) {
                if (mr_streq(output, "json"))
                        mr_json_write(admin->rows,
                                      admin_option(admin, "watch") ? 0 : MR_JSON_PRETTY, &text);
                else if (mr_streq(output, "yaml"))
                        mr_yaml_write(admin->rows, &text);
                else
                        print_table(admin, output != NULL);
                if (admin_option(admin, "watch"))
                        mr_buf_puts(&text, mr_streq(output, "yaml") ? "---\n" : "\n");
        }
        ctl_print(admin->ctl, &text);
        fflush(admin->ctl->out);
        MR_TREE_EACH (problem, admin->problems)
                (void) ctl_fail_text(admin->ctl, "%s", mr_tree_string(problem));
}

static char *command_line(const AdminCommand *command, const char *before, const char *after) {
        return mr_strf("%s%s%s%s %s", before, command->noun, *command->action ? " " : "",
                       command->action, after);
}

static void print_commands(Ctl *ctl) {
        const Verb *verb = verb_find("kafka");
        _cleanup_table_ Table table = {};

        table_init(&table, 2);
        fprintf(ctl->out, "millctl kafka [OPTION…] COMMAND\n\n%s.\n\n", verb->doc);
        for (const AdminCommand *command = admin_commands; command->noun; command++) {
                _cleanup_free_ char *usage = command_line(command, "  ", command->arguments);
                table_add(&table, usage);
                table_add(&table, command->doc);
        }
        table_print(&table, ctl->out);
        fputs("\nA noun alone means list. 'millctl help kafka COMMAND' has details.\n", ctl->out);
        help_print_use(ctl, WHERE_ALL, verb->examples);
}

void admin_print_help(const Admin *admin) {
        const AdminCommand *command = admin->command;
        _cleanup_free_ char *names = admin_option_names(command);

        if (command) {
                _cleanup_free_ char *usage = command_line(command, "millctl kafka ", "[OPTION…]"),
                                    *example = command_line(command, "kafka ", command->example);
                fprintf(admin->ctl->out, "%s %s\n\n%s.\n", usage, command->arguments, command->doc);
                help_print_use(admin->ctl, WHERE_ALL, example);
        } else
                print_commands(admin->ctl);
        options_print_help(admin_options, names, admin->ctl->out);
}
