#include "signer.h"

#include <sys/queue.h>

#include "str.h"
#include "timer.h"

/* An issuer that hangs must leave room for the others. millrace-sign.socket allows more than all.
 */
#define CALLS_OF_ISSUER 4
#define CALLS_MAX 16U

typedef struct Request {
        TAILQ_ENTRY(Request) entry;
        Signer *signer;
        MrTree *body;
        MrSigned done;
        void *userdata;
} Request;

typedef TAILQ_HEAD(Requests, Request) Requests;

struct Signer {
        Fleet *fleet;
        Requests waiting;
        MrTree *calls; /* the name of an issuer → the number of its calls under way */
        unsigned n_calls;
        sd_event_source *next;
};

static const char *issuer_of(const Request *request) {
        return mr_tree_get_string(request->body, "issuer");
}

static int64_t calls_of(const Request *request) {
        return mr_tree_get_int(request->signer->calls, issuer_of(request), 0);
}

static MrSignState state_of(const char *name) {
        return mr_streq(name, "issued")    ? MR_SIGN_ISSUED
               : mr_streq(name, "denied")  ? MR_SIGN_DENIED
               : mr_streq(name, "pending") ? MR_SIGN_PENDING
                                           : MR_SIGN_UNREACHABLE;
}

static void request_end(Request *request, MrSignAnswer answer) {
        /* The issuer still has the request after an outage, and must not get it twice. */
        if (answer.state == MR_SIGN_UNREACHABLE)
                answer.cookie = mr_tree_get_string(request->body, "cookie");
        request->done(request->userdata, &answer);
        mr_tree_free(request->body);
        free(request);
}

static void on_answer(void *userdata, int r, const MrError *err, const MrTree *answer) {
        Request *request = userdata;
        Signer *signer = request->signer;

        signer->n_calls--;
        if (calls_of(request) > 1)
                mr_tree_set_int(signer->calls, issuer_of(request), calls_of(request) - 1);
        else
                mr_tree_remove(signer->calls, issuer_of(request));
        (void) sd_event_source_set_enabled(signer->next, SD_EVENT_ONESHOT);
        request_end(request,
                    (MrSignAnswer){
                            .state = state_of(mr_tree_get_string(answer, "state")),
                            .message = r < 0 ? err->message : mr_tree_get_string(answer, "message"),
                            .certificate = mr_tree_get_string(answer, "certificate"),
                            .cookie = mr_tree_get_string(answer, "cookie"),
                            .retry_sec = mr_tree_get_int(answer, "retry_sec", 0),
                    });
}

static void request_send(Request *request) {
        _cleanup_error_ MrError err = {};
        Signer *signer = request->signer;

        signer->n_calls++;
        mr_tree_set_int(signer->calls, issuer_of(request), calls_of(request) + 1);
        int r = fleet_sign(signer->fleet, request->body, on_answer, request, &err);
        if (r < 0)
                on_answer(request, r, &err, NULL);
}

/* Sends one request in each turn of the loop. */
static int on_next(sd_event_source *source, void *userdata) {
        Signer *signer = userdata;
        Request *request = signer->n_calls < CALLS_MAX ? TAILQ_FIRST(&signer->waiting) : NULL;

        while (request && calls_of(request) >= CALLS_OF_ISSUER)
                request = TAILQ_NEXT(request, entry);
        if (!request)
                return 0;
        TAILQ_REMOVE(&signer->waiting, request, entry);
        (void) sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
        request_send(request);
        return 0;
}

void signer_add(Signer *signer, const MrSignRequest *wanted, MrSigned done, void *userdata) {
        Request *request = mr_new(Request, 1);
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "issuer", wanted->issuer);
        mr_tree_set_string(body, "namespace", wanted->ns);
        mr_tree_set_string(body, "csr", wanted->csr);
        mr_tree_set_string(body, "cookie", wanted->cookie);
        mr_tree_set_int(body, "duration_sec", wanted->duration_sec);
        *request = (Request){.signer = signer, .body = body, .done = done, .userdata = userdata};
        /* A node must not wait for a thousand users. */
        if (wanted->is_server)
                TAILQ_INSERT_HEAD(&signer->waiting, request, entry);
        else
                TAILQ_INSERT_TAIL(&signer->waiting, request, entry);
        (void) sd_event_source_set_enabled(signer->next, SD_EVENT_ONESHOT);
}

int signer_new(sd_event *event, Fleet *fleet, Signer **ret) {
        Signer *signer = mr_new(Signer, 1);

        *signer = (Signer){.fleet = fleet, .calls = mr_tree_new_map()};
        TAILQ_INIT(&signer->waiting);
        int r = defer_add_off(event, &signer->next, on_next, signer);
        *ret = r < 0 ? signer_free(signer) : signer;
        return r;
}

Signer *signer_free(Signer *signer) {
        for (Request *request; (request = TAILQ_FIRST(&signer->waiting));) {
                TAILQ_REMOVE(&signer->waiting, request, entry);
                request_end(request, (MrSignAnswer){.message = "the daemon stops"});
        }
        sd_event_source_disable_unref(signer->next);
        mr_tree_free(signer->calls);
        free(signer);
        return NULL;
}
