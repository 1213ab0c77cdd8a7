/* Finds out whether a namespace or a CRD is being deleted. The daemon may read neither, but the API
 * server then refuses the dry run of a creation. */

#include <errno.h>
#include <string.h>

#include "follow.h"
#include "kubernetes/client/pace.h"
#include "str.h"
#include "timer.h"

#define TIMEOUT_SEC 30
#define KEPT_USEC (600 * SEC)

typedef struct Closing {
        ListEntry entry; /* in Followed.closings */
        Request *request;
        uint64_t sent_usec, answered_usec; /* the second is when the answered request was sent */
        const char *why;
        char ns[];
} Closing;

/* Only the message tells the refusal for a CRD from a missing right. Older servers answer it with
 * 405, and newer ones with 403. A deleted namespace may take the daemon's RoleBinding along. */
static const char *why_refused(int r, const char *message) {
        if (r == -ENOENT)
                return "its namespace or its CRD was deleted";
        if (strstr(message, "is being terminated"))
                return "its namespace is being deleted";
        if (strstr(message, "custom resource definition is terminating"))
                return "its CRD is being deleted";
        return strstr(message, "cannot create resource") ? "" : NULL;
}

/* Webhooks are called after both checks, so one that is down answers too. */
static void on_answer(void *userdata, int r, const MrError *err, unsigned status,
                      MrTree *take_answer) {
        Closing *closing = userdata;
        const char *message = r < 0 && err->message ? err->message : "";

        mr_tree_free(take_answer);
        closing->request = NULL;
        if (r < 0 && r != -ENOENT && (err->kind == MR_TRANSIENT || status == 401) &&
            !strstr(message, "failed calling webhook"))
                return;
        closing->answered_usec = closing->sent_usec;
        closing->why = why_refused(r, message);
}

static void ask(const Followed *kind, Closing *closing) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_free_ char *list = api_path(&kind->api, closing->ns, NULL),
                            *path = mr_strf("%s?dryRun=All", list);

        mr_tree_set_string(body, "apiVersion", mr_below(kind->group, "/apis"));
        mr_tree_set_string(body, "kind", kind->kind->name);
        mr_tree_set_string(mr_tree_need_map(body, "metadata"), "generateName", "millrace-dry-run-");
        closing->sent_usec = pace_now(kind->follow->event, CLOCK_MONOTONIC);
        closing->request =
                client_request(kind->follow->client, &(RequestArgs){.method = "POST",
                                                                    .path = path,
                                                                    .content = body,
                                                                    .timeout_sec = TIMEOUT_SEC,
                                                                    .done = on_answer,
                                                                    .userdata = closing});
}

static void closing_free(const Followed *kind, Closing *closing) {
        client_cancel(kind->follow->client, closing->request);
        list_remove(&closing->entry);
        free(closing);
}

bool closing_find(Followed *kind, const char *ns, uint64_t since_usec, const char **ret) {
        Closing *closing = NULL;

        LIST_EACH (Closing, one, &kind->closings)
                if (mr_streq(one->ns, ns))
                        closing = one;
        if (!closing) {
                closing = mr_calloc(1, sizeof(Closing) + strlen(ns) + 1);
                memcpy(closing->ns, ns, strlen(ns));
                list_append(&kind->closings, &closing->entry);
        }
        const bool is_known = closing->answered_usec >= since_usec;
        *ret = is_known ? closing->why : NULL;
        if (!is_known && !closing->request)
                ask(kind, closing);
        LIST_EACH (Closing, one, &kind->closings)
                if (pace_now(kind->follow->event, CLOCK_MONOTONIC) > one->sent_usec + KEPT_USEC)
                        closing_free(kind, one);
        return is_known;
}

void closings_done(Followed *kind) {
        LIST_EACH (Closing, closing, &kind->closings)
                closing_free(kind, closing);
}
