/* millctl kubeconfig: issues, lists and revokes access to the TLS listener. */

#include <fcntl.h>
#include <string.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/table.h"
#include "ctl/verbs/list.h"
#include "sdk/fd.h"
#include "sdk/quantity.h"
#include "sdk/str.h"

#define TARGET "/apis/millrace.io/v1/kubeconfigs"
#define SECONDS_MAX (3650 * MR_DAY_SEC)

int list_kubeconfigs(Ctl *ctl) {
        static const char *const header[] = {"NAME", "ROLE", "NAMESPACES", "EXPIRES"};
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_table_ Table table = {};

        if (api_get(ctl, TARGET, &answer, &err) < 0)
                return ctl_fail(ctl, &err);
        table_init(&table, MR_ELEMENTS(header));
        for (size_t i = 0; i < MR_ELEMENTS(header); i++)
                table_add(&table, header[i]);
        const MrTree *grants = mr_tree_get(answer, "items");
        MR_TREE_EACH (grant, grants) {
                _cleanup_free_ char *namespaces = column_value(grant, "namespaces");
                char expires[TIME_TEXT_MAX];
                time_text(mr_tree_get_int(grant, "expires", 0), expires);
                table_add(&table, mr_tree_get_string(grant, "name"));
                table_add(&table, mr_tree_get_string(grant, "role"));
                table_add(&table, *namespaces ? namespaces : "*");
                table_add(&table, expires);
        }
        table_print(&table, ctl->out);
        return CTL_OK;
}

static int revoke_all(Ctl *ctl, const char *name, MrError *err) {
        _cleanup_reply_ ApiReply reply = {};
        _cleanup_buf_ MrBuf target = {};

        mr_buf_puts(&target, TARGET "/");
        http_encode(name, &target);
        int r = api_call(ctl, "DELETE", mr_buf_text(&target), NULL, NULL, &reply, err);
        if (r >= 0)
                fprintf(ctl->out,
                        "All kubeconfigs of %s are revoked, and their connections are closed.\n",
                        name);
        return r;
}

static int request(Ctl *ctl, const char *name, int64_t seconds, ApiReply *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_free_ char *namespaces = mr_strdup(ctl->options.ns);

        mr_tree_set_string(body, "name", name);
        mr_tree_set_string(body, "role", ctl->options.role);
        mr_tree_set_int(body, "seconds", seconds);
        for (char *rest = namespaces; rest;)
                mr_tree_append(mr_tree_need_list(body, "namespaces"),
                               mr_tree_new_string(strsep(&rest, ",")));
        return api_call(ctl, "POST", TARGET, "application/json", body, ret, err);
}

/* A negative `fd` is standard output. */
static int issue_to(Ctl *ctl, int fd, const char *path, int64_t seconds, MrError *err) {
        const char *name = ctl->options.arguments[0];
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        _cleanup_reply_ ApiReply reply = {};
        char expires[TIME_TEXT_MAX];

        int r = request(ctl, name, seconds, &reply, err);
        if (r < 0)
                return r;
        api_print_warnings(ctl, &reply);
        mr_yaml_write(mr_tree_get(reply.body, "kubeconfig"), &text);
        if (fd < 0) {
                ctl_print(ctl, &text);
                return 0;
        }
        r = fd_write_all(fd, text.data, text.size);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot write %s", path);
        time_text(mr_tree_get_int(reply.body, "expires", 0), expires);
        fprintf(ctl->out,
                "%s gives %s the role %s in %s until %s. It has a private key; keep it secret.\n",
                path, name, ctl->options.role, ctl->options.ns ? ctl->options.ns : "all namespaces",
                expires);
        return 0;
}

/* The file comes first, so that a wrong path leaves no certificate behind. */
static int issue(Ctl *ctl, int64_t seconds, MrError *err) {
        const Options *options = &ctl->options;
        _cleanup_free_ char *path = options->output
                                            ? mr_strdup(options->output)
                                            : mr_strf("%s.kubeconfig", options->arguments[0]);

        if (mr_streq(path, "-"))
                return issue_to(ctl, -1, path, seconds, err);
        _cleanup_(fd_close) int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
        if (fd < 0 && errno == EEXIST)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s exists already; name another file with -o", path);
        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot create %s", path);
        int r = issue_to(ctl, fd, path, seconds, err);
        if (r < 0)
                (void) unlink(path);
        return r;
}

int verb_kubeconfig(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Options *options = &ctl->options;
        bool is_issuing = options->role || options->expires || options->ns || options->output ||
                          options->n_arguments > 0;
        int64_t seconds = 0;

        if (!is_issuing && !options->revoke)
                return list_kubeconfigs(ctl);
        if (is_issuing && (options->revoke || !options->role || options->n_arguments != 1))
                return ctl_misused(ctl, "use 'kubeconfig NAME --role team|view|edit', 'kubeconfig "
                                        "--revoke NAME', or 'list kubeconfigs'");
        if (mr_parse_duration(options->expires ?: "90d", MR_DAY_SEC, &seconds) < 0 ||
            seconds == 0 || seconds > SECONDS_MAX)
                return ctl_misused(ctl, "--expires takes a time such as 8h or 30d, up to 3650d");
        int r = is_issuing ? issue(ctl, seconds, &err) : revoke_all(ctl, options->revoke, &err);
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}
