/* Takes certificate requests to their issuers, and notes the answers; see
 * reconcile/secrets/request.h. This is no step, so a slow issuer holds up nothing else. */

#include <string.h>

#include "base/clock.h"
#include "crypto/certificate.h"
#include "crypto/pem.h"
#include "internal/certificates.h"
#include "model/facts.h"
#include "private.h"
#include "reconcile/secrets/secrets.h"

#define DELAY_MAX_SEC 300
#define POLL_MAX_SEC 60
/* Each retry after an unusable answer has a certificate issued, which a CA records and may
 * charge for. The answer is kept, so a corrected caCertRef needs no retry. */
#define REISSUE_MIN_SEC 120
#define REISSUE_MAX_SEC (INT64_C(6) * 3600)
#define MESSAGE_MAX 400
#define COOKIE_MAX 4096

typedef struct SignCall {
        Applier *applier;
        char *key, *ns, *secret; /* the secret of the request */
        char *csr, *cookie;
} SignCall;

static void call_free(SignCall *call) {
        free(call->key);
        free(call->ns);
        free(call->secret);
        free(call->csr);
        free(call->cookie);
        free(call);
}
DEFINE_CLEANUP(SignCall *, call_free);

static char *stored_csr(const Applier *applier, const char *ns, const char *secret) {
        _cleanup_buf_ MrBuf csr = {};

        return store_secret_get(applier->args->store, ns, secret, REQUEST_PREFIX ".csr", &csr,
                                NULL) > 0
                       ? mr_buf_take(&csr)
                       : NULL;
}

/* The issuer's text gets into statuses, events and metrics. */
static char *plain_message(const char *message) {
        char *text = message ? mr_strndup(message, strnlen(message, MESSAGE_MAX)) : NULL;

        for (char *c = text; c && *c; c++)
                if (*c < ' ' || *c > '~')
                        *c = *c == '\n' ? ' ' : '?';
        return text;
}

/* NULL unless it is short enough, and ASCII as PEM and cookies are. */
static const char *bounded(const char *text, size_t size) {
        for (size_t i = 0; text && text[i]; i++)
                if (i == size || (unsigned char) text[i] > '~')
                        return NULL;
        return text;
}

/* An issuer that is down for a while still has the request. */
static void note_answer(const SignCall *call, const MrSignAnswer *answer) {
        _cleanup_(mr_tree_freep) MrTree *note = mr_tree_new_map();
        _cleanup_free_ char *message = plain_message(answer->message);
        _cleanup_error_ MrError err = {};
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_int(note, "state", answer->state);
        mr_tree_set_string(note, "message", message);
        mr_tree_set_string(note, "certificate", bounded(answer->certificate, PEM_SIZE_MAX));
        if (answer->state < MR_SIGN_DENIED)
                mr_tree_set_string(note, "cookie",
                                   bounded(answer->cookie, COOKIE_MAX) ?: call->cookie);
        mr_json_write(note, 0, &text);
        if (store_secret_annotate(call->applier->args->store, call->ns, call->secret, ANSWER_NOTE,
                                  mr_buf_text(&text), &err) < 0)
                log_warning(NULL, NULL, "The issuer's answer for %s is lost: %s.", call->key,
                            err.message);
}

static int64_t next_delay(const MrSignAnswer *answer, int64_t last) {
        int64_t most = answer->state == MR_SIGN_PENDING ? POLL_MAX_SEC : DELAY_MAX_SEC,
                delay = last > 0 ? 2 * last : 1;

        if (answer->retry_sec > delay)
                return answer->retry_sec < DELAY_MAX_SEC ? answer->retry_sec : DELAY_MAX_SEC;
        return delay < most ? delay : most;
}

static void on_signed(void *userdata, const MrSignAnswer *answer) {
        _cleanup_(call_freep) SignCall *call = userdata;
        const Tracked *tracked = cache_get_key(call->applier->cache, call->key);
        _cleanup_free_ char *csr = stored_csr(call->applier, call->ns, call->secret);
        MrTree *entry = tracked && tracked->applying
                                ? mr_tree_get(tracked->applying->requests, call->secret)
                                : NULL;

        if (mr_streq(csr, call->csr))
                note_answer(call, answer);
        if (!entry)
                return;
        bool is_current = mr_streq(csr, call->csr);
        int64_t n_issued = mr_tree_get_int(entry, "issued", 0) + (answer->state == MR_SIGN_ISSUED);
        mr_tree_remove(entry, "busy");
        mr_tree_set_int(entry, "delay",
                        is_current ? next_delay(answer, mr_tree_get_int(entry, "delay", 0)) : 0);
        mr_tree_set_int(entry, "issued", is_current ? n_issued : 0);
        mr_tree_set_int(entry, "answered", (int64_t) now_usec());
        workqueue_add(tracked, 0, "an issuer has answered");
}

static SignCall *call_new(Applier *applier, const Tracked *tracked, const char *secret,
                          const MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *last =
                mr_json_parse(facts_annotation(facts, secret, ANSWER_NOTE));
        SignCall *call = mr_new(SignCall, 1);

        *call = (SignCall){
                .applier = applier,
                .key = mr_strdup(tracked->key),
                .ns = mr_strdup(tracked->ns),
                .secret = mr_strdup(secret),
                .csr = stored_csr(applier, tracked->ns, secret),
                .cookie = mr_strdup(mr_tree_get_string(last, "cookie")),
        };
        return call;
}

static void ask(Applier *applier, const Tracked *tracked, const MrManifest *manifest,
                const MrFacts *facts) {
        const MrPlatformOps *ops = applier->args->platform->platform;
        const MrResource *owner = &tracked->document->resource;
        const MrTree *issuer = mr_tree_get(manifest->body, REQUEST_ASKS);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        SignCall *call = call_new(applier, tracked, manifest->name, facts);
        MrCertificate asked = {};
        CertificateTerms terms;

        (void) secrets_certificate(manifest, arena, &asked, &terms);
        const char *secret = mr_arena_strndup(arena, manifest->name,
                                              strlen(manifest->name) - strlen(REQUEST_SUFFIX));
        /* The issuer of a lent CA serves the cluster's namespace, so the cluster asks. The tenant's
         * namespace may have another issuer of that name. */
        if (tracked->tenant && strchr(asked.authority ?: "", MR_LENT_MARK)) {
                owner = mr_facts_resource(facts, owner->kind->about_kind,
                                          mr_pairs_get(&owner->labels, owner->kind->about_label));
                secret = mr_arena_strf(arena, MR_LENT_NAME, tracked->ns, secret);
        }
        MrSignRequest request = {
                .ns = owner->ns,
                .secret = secret,
                .owner_kind = owner->kind->name,
                .owner_name = owner->name,
                .owner_uid = owner->uid,
                .owner_version = owner->api_version,
                .issuer = mr_tree_get_string(issuer, "name"),
                .issuer_kind = mr_tree_get_string(issuer, "kind"),
                .issuer_group = mr_tree_get_string(issuer, "group"),
                .csr = call->csr,
                .common_name = asked.common_name,
                .duration_sec = certificate_days_sec(asked.validity_days, facts_day(facts)),
                .is_server = asked.names.n > 0,
                .cookie = call->cookie,
        };
        if (ops->sign && call->csr && request.issuer)
                ops->sign(observer_platform(applier->observer), &request, on_signed, call);
        else
                on_signed(call, &(MrSignAnswer){.message = ops->sign ? "the request cannot be read"
                                                                     : "this platform has no "
                                                                       "issuers"});
}

static bool is_asked(const MrManifest *manifest) {
        return manifest && manifest->carrier == MR_CARRIER_STORE &&
               mr_tree_get(manifest->body, REQUEST_ASKS);
}

/* A request that is made anew has no backoff. */
static void drop_ended(MrTree *requests, const Tracked *tracked, const Desire *desire) {
        for (size_t i = mr_tree_size(requests); i-- > 0;)
                if (!mr_tree_get(mr_tree_at(requests, i), "busy") &&
                    !is_asked(mr_manifests_find(desire->wanted, "Secret", tracked->ns,
                                                mr_tree_key(requests, i))))
                        mr_tree_remove_at(requests, i);
}

/* A user who declares another CA has probably changed the issuer too, so the backoff ends. */
static void follow_ca(MrTree *entry, const MrManifest *manifest) {
        const char *ca = mr_tree_get_string(mr_tree_get(manifest->body, "trouble"), "ca"),
                   *before = mr_tree_get_string(entry, "ca");

        if (!ca)
                return;
        if (before && !mr_streq(ca, before)) {
                mr_tree_remove(entry, "issued");
                mr_tree_remove(entry, "delay");
        }
        mr_tree_set_string(entry, "ca", ca);
}

/* The seconds between an answer and the next call. Issued certificates are counted separately,
 * because some issuers answer "pending" before each. Retries come sooner around the expiry of the
 * present certificate. */
static int64_t delay_of(const MrTree *entry, const MrManifest *manifest, int64_t now) {
        const MrTree *trouble = mr_tree_get(manifest->body, "trouble");
        int64_t n = mr_tree_get_int(entry, "issued", 0), delay = REISSUE_MIN_SEC,
                most = llabs(mr_tree_get_int(trouble, "expires", 0) - now) / 2;

        if (n == 0 || !mr_streq(mr_tree_get_string(trouble, "state"), "unusable"))
                return mr_tree_get_int(entry, "delay", 0);
        while (--n > 0 && delay < REISSUE_MAX_SEC && 2 * delay <= most)
                delay *= 2;
        return delay < REISSUE_MAX_SEC ? delay : REISSUE_MAX_SEC;
}

void applier_ask_issuers(Applier *applier, Tracked *tracked, const Desire *desire,
                         const MrFacts *facts) {
        const MrResource *resource = &tracked->document->resource;
        const MrManifest *manifest;

        if (tracked->applying)
                drop_ended(tracked->applying->requests, tracked, desire);
        if (resource->is_deleted || !review_may_act(applier->review, tracked))
                return;
        for (size_t i = 0; (manifest = mr_manifests_at(desire->wanted, i)); i++) {
                if (!is_asked(manifest))
                        continue;
                ApplyState *state = TRACKED_STATE(tracked->applying);
                state->requests = state->requests ?: mr_tree_new_map();
                MrTree *entry = mr_tree_need_map(state->requests, manifest->name);
                follow_ca(entry, manifest);
                int64_t left = mr_tree_get_int(entry, "answered", 0) +
                               delay_of(entry, manifest, mr_facts_now(facts)) * (int64_t) SEC -
                               (int64_t) now_usec();
                if (mr_tree_get(entry, "busy"))
                        continue;
                if (left > 0) {
                        workqueue_add_after(tracked, (uint64_t) left);
                        continue;
                }
                mr_tree_set_bool(entry, "busy", true);
                ask(applier, tracked, manifest, facts);
        }
}
