/* Takes certificate requests to cert-manager. Each call reads the secret's CertificateRequest, and
 * creates it if it is absent. It deletes one that is outdated or has its final answer. The core
 * repeats the call, so there is no watch, and a cluster without cert-manager sees no request. */

#include <string.h>

#include "kubernetes/client/pace.h"
#include "kubernetes/live.h"
#include "request.h"

#define TIMEOUT_SEC 30
/* More calls wait here, so that they do not stand before the statuses in the client's queue. */
#define RUNNING_MAX 8
/* A new request is read again after this time, when most approvers and issuers have decided. An
 * answer "pending" before each denial would hide that denial in the status. */
#define REST_USEC SEC

typedef struct Signing Signing;
/* `status` is that of HTTP, or 0. `found` is the answer of a request that succeeded. */
typedef void (*SigningStep)(Signing *signing, unsigned status, const MrError *err,
                            const MrTree *found);

struct Signing {
        ListEntry entry;
        MrPlatform *platform;
        MrTree *wanted;
        Request *request;
        SigningStep next;
        MrSignState state;
        MrBuf text;            /* the certificate, or what to say about the object */
        sd_event_source *rest; /* NULL until it has created the object */
        MrSigned done;
        void *userdata;
};

static void start_next(MrPlatform *platform);

static const char *metadata_of(const MrTree *object, const char *key) {
        return mr_tree_get_string(mr_tree_get(object, "metadata"), key);
}

static void deliver(Signing *signing) {
        bool is_issued = signing->state == MR_SIGN_ISSUED;
        _cleanup_free_ char *message = is_issued ? NULL
                                                 : mr_strf("the CertificateRequest %s %s",
                                                           metadata_of(signing->wanted, "name"),
                                                           mr_buf_text(&signing->text));

        list_remove(&signing->entry);
        client_cancel(signing->platform->client, signing->request);
        signing->done(
                signing->userdata,
                &(MrSignAnswer){.state = signing->state,
                                .message = message,
                                .certificate = is_issued ? mr_buf_text(&signing->text) : NULL});
        sd_event_source_disable_unref(signing->rest);
        mr_tree_free(signing->wanted);
        mr_buf_done(&signing->text);
        free(signing);
}

static void finish(Signing *signing) {
        MrPlatform *platform = signing->platform;

        deliver(signing);
        start_next(platform);
}

static void fail(Signing *signing, const char *participle, unsigned status, const MrError *err) {
        /* A quota and a webhook answer 403 too. Only the authorizer names the verb. */
        bool lacks_right = status == 403 && strstr(err->message, " cannot ");

        mr_buf_printf(&signing->text, "cannot be %s: %s", participle,
                      lacks_right ? "give the daemon the right to get, create and delete "
                                    "certificaterequests, as the Role millrace-cert-manager does"
                                  : err->message);
        finish(signing);
}

static void move_to(Signing *signing, List *list) {
        list_remove(&signing->entry);
        list_append(list, &signing->entry);
        start_next(signing->platform);
}

static void on_answered(void *userdata, int r, const MrError *err, unsigned status,
                        MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Signing *signing = userdata;

        signing->request = NULL;
        signing->next(signing, status, r < 0 ? err : NULL, answer);
}

static void ask(Signing *signing, const char *method, const MrTree *content, SigningStep next) {
        _cleanup_free_ char *path =
                api_path(&certificate_request_kind, metadata_of(signing->wanted, "namespace"),
                         mr_streq(method, "POST") ? NULL : metadata_of(signing->wanted, "name"));

        signing->next = next;
        signing->request =
                client_request(signing->platform->client, &(RequestArgs){.method = method,
                                                                         .path = path,
                                                                         .content = content,
                                                                         .is_minor = true,
                                                                         .timeout_sec = TIMEOUT_SEC,
                                                                         .done = on_answered,
                                                                         .userdata = signing});
}

static void delete_found(Signing *signing, const MrTree *found, SigningStep next) {
        _cleanup_(mr_tree_freep) MrTree *options = removal_of_uid(metadata_of(found, "uid"));

        ask(signing, "DELETE", options, next);
}

static int on_rested(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Signing *signing = userdata;

        move_to(signing, &signing->platform->signings.waiting);
        return 0;
}

static void on_created(Signing *signing, unsigned status, const MrError *err,
                       const MrTree *found _unused_) {
        if (status == 404) {
                mr_buf_puts(&signing->text, "cannot be created: cert-manager is not installed; "
                                            "install it with its CRDs");
                finish(signing);
        } else if (err)
                fail(signing, "created", status, err);
        else if (!signing->rest &&
                 sd_event_add_time_relative(signing->platform->event, &signing->rest,
                                            CLOCK_MONOTONIC, REST_USEC, 0, on_rested, signing) >= 0)
                move_to(signing, &signing->platform->signings.resting);
        else {
                mr_buf_puts(&signing->text, "was just created");
                signing->state = MR_SIGN_PENDING;
                finish(signing);
        }
}

static void on_outdated_deleted(Signing *signing, unsigned status, const MrError *err,
                                const MrTree *found _unused_) {
        if (err && status != 404)
                fail(signing, "replaced", status, err);
        else
                ask(signing, "POST", signing->wanted, on_created);
}

/* A certificate is good even if its request stays. The next call deletes that, or says why not. */
static void on_final_deleted(Signing *signing, unsigned status _unused_,
                             const MrError *err _unused_, const MrTree *found _unused_) {
        finish(signing);
}

static void take_answer_of(Signing *signing, const MrTree *found) {
        signing->state = certificate_request_state(found, &signing->text);
        if (signing->state == MR_SIGN_PENDING)
                finish(signing);
        else
                delete_found(signing, found, on_final_deleted);
}

static void on_read(Signing *signing, unsigned status, const MrError *err, const MrTree *found) {
        if (status == 404)
                ask(signing, "POST", signing->wanted, on_created);
        else if (err)
                fail(signing, "read", status, err);
        else if (!certificate_request_is_ours(found)) {
                mr_buf_puts(&signing->text, "exists, and millrace did not make it; delete it if "
                                            "nothing needs it");
                finish(signing);
        } else if (!certificate_request_is_same(found, signing->wanted))
                delete_found(signing, found, on_outdated_deleted);
        else
                take_answer_of(signing, found);
}

static void start_next(MrPlatform *platform) {
        ListEntry *entry = platform->signings.waiting.first;

        if (!entry || platform->signings.running.n >= RUNNING_MAX)
                return;
        list_remove(entry);
        list_append(&platform->signings.running, entry);
        ask(LIST_ITEM(Signing, entry, entry), "GET", NULL, on_read);
}

void kubernetes_sign(MrPlatform *platform, const MrSignRequest *request, MrSigned done,
                     void *userdata) {
        Signing *signing = mr_new(Signing, 1);
        const Watched *owner = follow_find(platform->follow, request->owner_kind, request->ns,
                                           request->owner_name);

        *signing = (Signing){.platform = platform,
                             .wanted = certificate_request_new(request),
                             .state = MR_SIGN_UNREACHABLE,
                             .done = done,
                             .userdata = userdata};
        /* A resource from a file is no object, and the garbage collector would take its request. */
        if (owner)
                watched_own(owner, mr_tree_get(signing->wanted, "metadata"));
        move_to(signing, &platform->signings.waiting);
}

static void abandon_all(List *signings) {
        LIST_EACH (Signing, signing, signings) {
                if (signing->state == MR_SIGN_UNREACHABLE)
                        mr_buf_puts(&signing->text, "waits, because the daemon stops");
                deliver(signing);
        }
}

void signings_done(MrPlatform *platform) {
        abandon_all(&platform->signings.running);
        abandon_all(&platform->signings.resting);
        abandon_all(&platform->signings.waiting);
}
