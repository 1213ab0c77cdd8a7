/* millctl kafka: administers a running cluster over Kafka's own protocol. */

#include <signal.h>
#include <unistd.h>

#include "ctl/hints.h"
#include "ctl/verbs/kafka/kafka.h"

#define WATCH_SEC 2U

void admin_done(Admin *admin) {
        admin->ctl->options.ns = NULL;
        kafka_client_free(admin->client);
        for (size_t i = 0; i < _ADMIN_PEM_MAX; i++)
                mr_buf_wipe(&admin->pem[i]);
        mr_buf_wipe(&admin->password);
        mr_buf_wipe(&admin->user);
        mr_tree_free(admin->contact);
        mr_tree_free(admin->described);
        sd_event_unref(admin->event);
        mr_tree_free(admin->options);
        mr_tree_free(admin->words);
        mr_tree_free(admin->rows);
        mr_tree_free(admin->problems);
}

/* Prints the result unless it is the same as last time. */
static int run_once(Admin *admin) {
        _cleanup_(mr_tree_freep) MrTree *rows = admin->rows, *problems = admin->problems;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        admin->rows = mr_tree_new_list();
        admin->problems = mr_tree_new_list();
        if (admin->command->run(admin, &err) < 0)
                admin_problem(admin, err.path, err.message);
        if (!admin->is_repeated || !mr_tree_equal(rows, admin->rows) ||
            !mr_tree_equal(problems, admin->problems))
                admin_print(admin);
        return mr_tree_size(admin->problems) > 0 ? CTL_FAILED : CTL_OK;
}

static int run(Admin *admin) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (admin_connect(admin, &err) < 0)
                return ctl_fail(admin->ctl, &err);
        int code = run_once(admin);
        admin->is_repeated = true;
        while (admin_option(admin, "watch") && !ferror(admin->ctl->out)) {
                sleep(WATCH_SEC);
                code = run_once(admin);
        }
        return code == CTL_OK && admin->ctl->options.dry_run ? ctl_end_preview(admin->ctl) : code;
}

int verb_kafka(Ctl *ctl) {
        _cleanup_(admin_done) Admin admin = {
                .ctl = ctl,
                .options = mr_tree_new_map(),
                .words = mr_tree_new_list(),
                .rows = mr_tree_new_list(),
                .problems = mr_tree_new_list(),
        };
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        char **words = ctl->options.arguments;
        size_t n = ctl->options.n_arguments;

        (void) signal(SIGPIPE, SIG_IGN);
        if (n > 1 && mr_streq(words[0], "complete")) {
                admin_complete(&admin, words + 1, n - 1);
                return CTL_OK;
        }
        int r = admin_parse(&admin, words, n, &err);
        bool wants_help = ctl->options.help || admin_option(&admin, "help");
        if (r >= 0 && (admin_word(&admin, wants_help ? 1 : 0) || admin_is_one_word(&admin)))
                r = admin_choose(&admin, &err);
        if (r >= 0 && (wants_help || !admin.command)) {
                admin_print_help(&admin);
                return wants_help ? CTL_OK : CTL_USAGE;
        }
        if (r >= 0 && admin_check(&admin, &err) >= 0)
                return run(&admin);
        _cleanup_free_ char *typed =
                mr_strf("kafka %s %s", admin_word(&admin, 0) ?: "", admin_word(&admin, 1) ?: "");
        (void) ctl_fail_text(ctl, "%s", err.message);
        if (!admin.command)
                hint_print(ctl, typed);
        fputs("See millctl kafka --help.\n", ctl->errors);
        return CTL_USAGE;
}
