/* Host resources through the local API. */

#include <errno.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/verbs/host/hosts.h"
#include "model/core-kinds.h"
#include "model/host-states.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define WAIT_SEC 90
#define LOOK_AGAIN_USEC 200000

const char *host_text(const MrTree *host, const char *path) {
        return mr_tree_find_string(host, path);
}

const char *host_state(const MrTree *host) {
        return host_text(host, "status.conditions[Ready].reason");
}

bool host_answers(const MrTree *host) {
        return host_state_answers(host_state(host));
}

int hosts_list(Ctl *ctl, MrTree **ret, MrError *err) {
        _cleanup_free_ char *target = api_target(&host_kind, NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = api_get(ctl, target, &list, err);
        if (r < 0)
                return r;
        const MrTree *items = mr_tree_get(list, "items");
        *ret = mr_tree_new_map();
        for (size_t i = 0; i < mr_tree_size(items); i++)
                mr_tree_set(*ret, host_text(mr_tree_at(items, i), "metadata.name"),
                            mr_tree_share(mr_tree_at(items, i)));
        return 0;
}

int hosts_find(const MrTree *hosts, const char *name, const MrTree **ret, MrError *err) {
        _cleanup_buf_ MrBuf quoted = {}, known = {};

        *ret = mr_tree_get(hosts, name);
        if (*ret)
                return 0;
        mr_text_quote(name, &quoted);
        for (size_t i = 0; i < mr_tree_size(hosts); i++)
                mr_buf_printf(&known, "%s%s", i > 0 ? ", " : "there are: ", mr_tree_key(hosts, i));
        return mr_fail(err, MR_INVALID, NULL, "there is no host %s; %s", quoted.data,
                       known.size > 0 ? known.data : "add one with 'millctl host add'");
}

MrTree *host_document(const char *name, const char *address, int64_t port, const MrTree *facts) {
        _cleanup_free_ char *version = mr_strf("%s/%s", host_kind.group, host_kind.versions[0]);
        MrTree *host = mr_tree_new_map();

        mr_tree_set_string(host, "apiVersion", version);
        mr_tree_set_string(host, "kind", host_kind.name);
        mr_tree_set_string(mr_tree_need_map(host, "metadata"), "name", name);
        MrTree *spec = mr_tree_need_map(host, "spec");
        mr_tree_set_string(spec, "address", address);
        mr_tree_set_int(spec, "port", port);
        mr_tree_set_string(spec, "hostKey", mr_tree_get_string(facts, "host_key"));
        mr_tree_set_string(spec, "machineId", mr_tree_get_string(facts, "machine_id"));
        return host;
}

int host_send(Ctl *ctl, const char *method, const char *name, const MrTree *body, bool is_dry_run,
              MrError *err) {
        bool is_new = mr_streq(method, "POST");
        _cleanup_free_ char *path = api_target(&host_kind, NULL, is_new ? NULL : name),
                            *target = mr_strf("%s%s", path, is_dry_run ? "?dryRun=All" : "");
        _cleanup_reply_ ApiReply reply = {};

        return api_call(ctl, method, target,
                        is_new ? "application/json" : "application/merge-patch+json", body, &reply,
                        err);
}

/* The caller frees the text. NULL means that the wait is over. */
static char *host_lacks(const MrTree *host, const MrTree *installed) {
        const char *message = host_text(host, "status.conditions[Ready].message"),
                   *version = mr_tree_get_string(installed, "version"),
                   *build = mr_tree_get_string(installed, "build");
        int64_t wanted = mr_tree_find_int(host, "metadata.generation", 0);

        if (!host)
                return mr_strdup("millraced does not answer");
        if (mr_tree_find_int(host, "status.observedGeneration", wanted) < wanted)
                return mr_strdup("millraced has not connected yet");
        if (!host_answers(host))
                return mr_strdup(message ? message : "millraced has not connected yet");
        if (version && !mr_streq(host_text(host, "status.version"), version))
                return mr_strf("it does not report version %s yet", version);
        if (build && !mr_streq(host_text(host, "status.build"), build))
                return mr_strf("it does not report build %s yet", build);
        return NULL;
}

static int state_print(Ctl *ctl, const char *name, const MrTree *host) {
        const char *version = host_text(host, "status.version"),
                   *message = host_text(host, "status.conditions[Ready].message");
        bool is_ready = host_state_is_ready(host_state(host)) || !message;

        fprintf(ctl->out, "%s: %s with %s%s%s\n", name, is_ready ? "ready" : "connected",
                version ? version : "millrace", is_ready ? "" : "; ", is_ready ? "" : message);
        return 0;
}

int host_wait(Ctl *ctl, const char *name, const MrTree *installed, MrError *err) {
        _cleanup_free_ char *target = api_target(&host_kind, NULL, name), *shown = NULL;
        int64_t limit = ctl->options.timeout_sec < 0 ? WAIT_SEC : ctl->options.timeout_sec;

        for (uint64_t start = now_usec();; usleep(LOOK_AGAIN_USEC)) {
                _cleanup_(mr_tree_freep) MrTree *host = NULL;
                int64_t seconds = (int64_t) ((now_usec() - start) / 1000000);

                (void) !api_get(ctl, target, &host, NULL);
                _cleanup_free_ char *lacks = host_lacks(host, installed);
                if (!lacks)
                        return state_print(ctl, name, host);
                if (seconds >= limit) {
                        (void) mr_fail(err, MR_TRANSIENT, NULL, "%s is not ready: %s", name, lacks);
                        return -ETIMEDOUT;
                }
                if (seconds < 2 || mr_streq(lacks, shown))
                        continue;
                fprintf(ctl->out, "%s: waiting: %s\n", name, lacks);
                (void) fflush(ctl->out);
                free(shown);
                shown = TAKE(lacks);
        }
}
