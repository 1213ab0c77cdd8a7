/* The commands of `millctl host` that take a host out of service, or ask whether that is safe. */

#include <errno.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/fresh.h"
#include "ctl/verbs/host/hosts.h"
#include "model/conditions.h"
#include "model/core-kinds.h"
#include "sdk/str.h"

#define ANSWER_SEC 60
#define POLL_MSEC 2000
#define ASK_AGAIN_SEC 2

int hosts_list_several(Ctl *ctl, MrTree **ret, MrError *err) {
        int r = hosts_list(ctl, ret, err);
        if (r >= 0 && mr_tree_size(*ret) == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "this command needs several hosts, and none was added; a single "
                               "machine cannot stop without an outage, so only check that 'millctl "
                               "describe' shows no warning CannotStart");
        return r;
}

static int host_check(Ctl *ctl, const char *name, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        const MrTree *host = NULL;

        int r = hosts_list_several(ctl, &hosts, err);
        return r < 0 ? r : hosts_find(hosts, name, &host, err);
}

/* `mode` is the field of the spec that becomes true, or NULL. */
static int mode_set(Ctl *ctl, const char *name, const char *mode, const char *text, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();
        MrTree *spec = mr_tree_need_map(patch, "spec");

        if (ctl->options.timeout_sec >= 0 && !ctl->options.wait)
                return ctl_misused(ctl, "--timeout needs --wait");
        mr_tree_set(spec, "drain", NULL);
        mr_tree_set(spec, "maintenance", NULL);
        if (mode)
                mr_tree_set_bool(spec, mode, true);
        int r = host_check(ctl, name, err);
        if (r >= 0)
                r = host_send(ctl, "PATCH", name, patch, false, err);
        if (r < 0)
                return r;
        fprintf(ctl->out, "%s: %s%s\n", name, text,
                mode && !ctl->options.wait ? "; 'millctl get hosts' shows the progress" : "");
        if (ctl->options.timeout_sec < 0)
                ctl->options.timeout_sec = STOP_WAIT_SEC;
        return mode && ctl->options.wait
                       ? wait_for_condition(ctl, &host_kind, name, CONDITION_DRAINED)
                       : 0;
}

int host_set_maintenance(Ctl *ctl, const char *name, bool is_on, MrError *err) {
        return is_on ? mode_set(ctl, name, "maintenance", "its nodes stop and keep their data", err)
                     : mode_set(ctl, name, NULL, "may run nodes again", err);
}

int host_drain(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        return mode_set(ctl, words[0], "drain", "draining", err);
}

int host_maintain(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        return host_set_maintenance(ctl, words[0], true, err);
}

int host_undrain(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        return host_set_maintenance(ctl, words[0], false, err);
}

/* --- ok-to-stop */

static int verdict_print(Ctl *ctl, const char *name, const MrTree *answer) {
        const MrTree *waits = mr_tree_get(answer, "waits"), *breaks = mr_tree_get(answer, "breaks");
        bool is_ok = mr_tree_size(waits) + mr_tree_size(breaks) == 0;

        fprintf(ctl->out, "%s is %sok to stop\n", name, is_ok ? "" : "not ");
        for (size_t i = 0; i < mr_tree_size(waits); i++)
                fprintf(ctl->out, "waits    %s\n", mr_tree_string(mr_tree_at(waits, i)));
        for (size_t i = 0; i < mr_tree_size(breaks); i++)
                fprintf(ctl->out, "breaks   %s\n", mr_tree_string(mr_tree_at(breaks, i)));
        return is_ok ? CTL_OK : CTL_FAILED;
}

int host_ask_to_stop(Ctl *ctl, const char *name, MrTree *clusters, MrError *err) {
        _cleanup_(fresh_done)
                Fresh fresh = {.kind = &host_kind, .name = name, .route = "ok-to-stop"};
        _cleanup_free_ char *shown = NULL;
        const uint64_t start = now_usec();
        const int64_t limit = ctl->options.timeout_sec >= 0 ? ctl->options.timeout_sec
                              : ctl->options.wait           ? STOP_WAIT_SEC
                                                            : ANSWER_SEC;

        int r = host_check(ctl, fresh.name, err);
        while (r >= 0 && (r = fresh_ask(ctl, &fresh, POLL_MSEC, err)) >= 0) {
                const char *why =
                        r > 0 ? mr_tree_string(mr_tree_at(mr_tree_get(fresh.answer, "waits"), 0))
                              : mr_tree_get_string(fresh.answer, "pending");
                if (r > 0 && (!why || !ctl->options.wait)) {
                        const MrTree *served = mr_tree_get(fresh.answer, "serves");
                        for (size_t i = 0; clusters && i < mr_tree_size(served); i++)
                                mr_tree_set_bool(clusters, mr_tree_key(served, i), true);
                        return verdict_print(ctl, fresh.name, fresh.answer);
                }
                if ((int64_t) ((now_usec() - start) / 1000000) >= limit) {
                        (void) mr_fail(err, MR_TRANSIENT, NULL, "timed out, so do not stop %s: %s",
                                       fresh.name, why);
                        return -ETIMEDOUT;
                }
                if (!mr_streq(why, shown))
                        fprintf(ctl->out, "%s: waiting: %s\n", fresh.name, why);
                (void) fflush(ctl->out);
                free(shown);
                shown = mr_strdup(why);
                if (r > 0) {
                        fresh.since = 0;
                        (void) sleep(ASK_AGAIN_SEC);
                }
        }
        return r;
}

int host_ok_to_stop(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        return host_ask_to_stop(ctl, words[0], NULL, err);
}
