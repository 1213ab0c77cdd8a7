/* Reads the journal of a node on another host, in pages through the daemon. */

#include <string.h>
#include <systemd/sd-id128.h>
#include <unistd.h>

#include "ctl/ctl-api.h"
#include "ctl/verbs/host/hosts.h"
#include "io/filter.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define FOLLOW_LINES 10 /* as journalctl */
#define FOLLOW_USEC 500000
#define PAGES_MAX 256U

bool host_is_local(const MrTree *host) {
        sd_id128_t own;

        return sd_id128_get_machine(&own) >= 0 &&
               mr_streq(SD_ID128_TO_STRING(own), host_text(host, "spec.machineId"));
}

int host_of_node(Ctl *ctl, const char *node, char **ret, MrError *err) {
        _cleanup_free_ char *key = mr_strf("%s/%s", api_namespace(ctl), node);
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        const char *named = ctl->options.host;
        const MrTree *found = NULL;

        /* The local journal is useful while the daemon is down, too. */
        int r = hosts_list(ctl, &hosts, named ? err : NULL);
        if (named && r >= 0)
                r = hosts_find(hosts, named, &found, err);
        for (size_t i = 0; !named && i < mr_tree_size(hosts); i++) {
                const MrTree *host = mr_tree_at(hosts, i);
                if (mr_tree_has_string(mr_tree_find(host, "status.nodes", false), key) &&
                    !host_answers(found))
                        found = host;
        }
        *ret = found && !host_is_local(found) ? mr_strdup(host_text(found, "metadata.name")) : NULL;
        return named ? r : 0;
}

/* systemd-analyze has journalctl's parser of times. */
static int since_read(const char *text, int64_t *ret, MrError *err) {
        static const char label[] = "UNIX seconds: @";
        char program[] = "systemd-analyze", verb[] = "timestamp", end[] = "--";
        _cleanup_free_ char *time = mr_strdup(text);
        _cleanup_buf_ MrBuf said = {};

        int r = filter_run((char *[]){program, verb, end, time, NULL}, "", 0, &said, NULL);
        const char *at = r < 0 ? NULL : strstr(mr_buf_text(&said), label);
        if (!at)
                return mr_fail(err, MR_INVALID, NULL,
                               "--since takes a time such as -5min, today or '2026-01-31 12:00'");
        *ret = strtoll(at + strlen(label), NULL, 10);
        return 0;
}

static int request_fill(const Options *options, MrTree *request, MrError *err) {
        int64_t lines = options->follow && !options->since ? FOLLOW_LINES : -1, since = 0;

        if (mr_streq(options->lines, "all"))
                lines = -1;
        else if (options->lines && (mr_parse_int(options->lines, &lines) < 0 || lines < 0))
                return mr_fail(err, MR_INVALID, NULL, "--lines takes a number, or all");
        if (lines >= 0)
                mr_tree_set_int(request, "lines", lines);
        int r = options->since ? since_read(options->since, &since, err) : 0;
        mr_tree_set_int(request, "since", since);
        return r;
}

/* Another host wrote the text, so it must not control the terminal. */
void host_text_print(Ctl *ctl, const char *encoded) {
        _cleanup_buf_ MrBuf text = {};

        if (!encoded || mr_unbase64(encoded, strlen(encoded), &text) < 0)
                return;
        for (size_t i = 0; i < text.size; i++)
                if ((unsigned char) text.data[i] < ' ' && text.data[i] != '\t' &&
                    text.data[i] != '\n')
                        text.data[i] = '?';
        fputs(mr_buf_text(&text), ctl->out);
}

int host_read(Ctl *ctl, const MrTree *request, MrTree **ret, MrError *err) {
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), "logs", NULL, NULL);
        _cleanup_reply_ ApiReply reply = {};

        int r = api_call(ctl, "POST", target, "application/json", request, &reply, err);
        if (r < 0)
                return r;
        if (mr_tree_get_string(reply.body, "error"))
                return mr_fail(err, MR_TRANSIENT, NULL, "%s",
                               mr_tree_get_string(reply.body, "error"));
        *ret = TAKE(reply.body);
        return 0;
}

/* Moves the request behind the page. Returns 1 if more lines are there already. */
static int page_read(Ctl *ctl, MrTree *request, MrTree **ret, MrError *err) {
        int r = host_read(ctl, request, ret, err);
        if (r < 0)
                return r;
        mr_tree_set_string(request, "after", mr_tree_get_string(*ret, "cursor"));
        return mr_tree_get_bool(*ret, "more", false);
}

int host_read_journal(Ctl *ctl, MrTree *request, void (*add)(const char *line, void *userdata),
                      void *userdata, MrError *err) {
        int r = 1;

        for (size_t i = 0; r > 0 && i < PAGES_MAX; i++) {
                _cleanup_(mr_tree_freep) MrTree *page = NULL;
                r = page_read(ctl, request, &page, err);
                MR_TREE_EACH_IN (line, page, "lines") {
                        _cleanup_buf_ MrBuf text = {};
                        const char *encoded = mr_tree_string(line) ?: "";
                        if (mr_unbase64(encoded, strlen(encoded), &text) >= 0)
                                add(mr_buf_text(&text), userdata);
                }
        }
        return r;
}

static int page_print(Ctl *ctl, MrTree *request, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *page = NULL;

        int r = page_read(ctl, request, &page, err);
        if (r < 0)
                return r;
        MR_TREE_EACH_IN (line, page, "lines") {
                host_text_print(ctl, mr_tree_string(line));
                fputc('\n', ctl->out);
        }
        mr_tree_remove(request, "lines");
        return r;
}

/* Like journalctl, it outlasts a restart of the daemon, and also a lost link. */
static void follow(Ctl *ctl, MrTree *request) {
        for (bool has_failed = false; fflush(ctl->out) == 0;) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;

                int r = page_print(ctl, request, &err);
                if (r < 0 && !has_failed)
                        fprintf(ctl->errors, "millctl: %s; waiting for more lines\n", err.message);
                has_failed = r < 0;
                if (r <= 0)
                        usleep(FOLLOW_USEC);
        }
}

int host_logs_print(Ctl *ctl, const char *host, const char *node, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = mr_tree_new_map();

        mr_tree_set_string(request, "host", host);
        mr_tree_set_string(request, "node", node);
        int r = request_fill(&ctl->options, request, err);
        if (r < 0)
                return r;
        do
                r = page_print(ctl, request, err);
        while (r > 0 && fflush(ctl->out) == 0);
        if (r == 0 && ctl->options.follow)
                follow(ctl, request);
        return r < 0 ? r : 0;
}
