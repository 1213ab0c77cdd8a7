/* Tells the daemon of a write to Kafka, for its log. The brokers see only the daemon's super user.
 */

#include <errno.h>
#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/verbs/kafka/kafka.h"
#include "model/command-report.h"

/* Any other option is reported without its value. */
#define NAMING_OPTIONS "topic|group|transactional-id|operation|host|partition"

static void add_option(MrTree *names, const char *option, const char *value) {
        size_t n = mr_matches(option, NAMING_OPTIONS) ? strlen(value) : 0;

        if (mr_matches(option, "set|unset"))
                n = strcspn(value, "=");
        _cleanup_free_ char *word = mr_strf("--%s%s%.*s", option, n > 0 ? "=" : "", (int) n, value);
        mr_tree_append(names, mr_tree_new_string(word));
}

static MrTree *names_of(const Admin *admin) {
        MrTree *names = mr_tree_copy(admin->words);

        MR_TREE_EACH (values, admin->options) {
                const char *option = mr_tree_key(admin->options, values_at);
                if (admin_takes(NULL, option) || mr_streq(option, "yes"))
                        continue;
                MR_TREE_EACH (value, values)
                        add_option(names, option, mr_tree_string(value));
        }
        return names;
}

static int send_names(const Admin *admin, const MrTree *names, size_t first, MrError *err) {
        const AdminCommand *command = admin->command;
        _cleanup_free_ char *target =
                api_own_target(api_namespace(admin->ctl), "kafkas",
                               mr_tree_get_string(admin->described, "name"), "commands");
        _cleanup_free_ char *text =
                mr_strf("%s%s%s", command->noun, *command->action ? " " : "", command->action);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_set_string(body, "command", text);
        for (size_t i = first; i < first + REPORT_NAMES_MAX && i < mr_tree_size(names); i++)
                mr_tree_append(mr_tree_need_list(body, "names"),
                               mr_tree_copy(mr_tree_at(names, i)));
        return api_call(admin->ctl, "POST", target, "application/json", body, &reply, err);
}

void admin_report(const Admin *admin) {
        _cleanup_(mr_tree_freep) MrTree *names = names_of(admin);
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int r = 0;

        if (!admin->described || admin->ctl->options.dry_run)
                return;
        for (size_t i = 0; r >= 0 && (i == 0 || i < mr_tree_size(names)); i += REPORT_NAMES_MAX)
                r = send_names(admin, names, i, &err);
        if (r < 0)
                fprintf(admin->ctl->errors, "warning: the daemon has not logged this command: %s\n",
                        err.message);
}
