#include "crypto/certificate-memo.h"

#include <stdio.h>
#include <string.h>

#include "base/java-anchor.h"
#include "crypto/answer.h"
#include "crypto/certificate.h"
#include "crypto/key.h"
#include "crypto/pem.h"
#include "sdk/buf.h"
#include "sdk/str.h"

/* A successful check. It holds from `since` up to, but not including, `until`. */
typedef struct Entry {
        char *name; /* secret name and key prefix; a newer check replaces the entry */
        char digest[MR_DIGEST_MAX];
        int64_t since, until;
} Entry;

/* The cached contents of a PEM text. */
typedef struct Text {
        char digest[MR_DIGEST_MAX];
        CertificateBrief *items;
        size_t n;
        bool is_plain; /* only certificates, formatted as by certificate_split() */
} Text;

typedef struct Answer {
        char digest[MR_DIGEST_MAX]; /* of the question */
        int answer;
} Answer;

/* New entries evict the oldest ones: after a text changes, its old version is not needed. */
#define ROOM_MIN 64
/* A pass of a cluster asks about each node. With less room, it would evict all before its reuse. */
#define ROOM_A_CERTIFICATE 4

struct CertificateMemo {
        int64_t day;   /* of its last check */
        PemCache read; /* until certificate_memo_rest() */
        Entry *items;  /* sorted by name */
        size_t n, allocated;
        size_t more_room; /* for texts, and for answers */
        Text *texts;
        size_t n_texts, next_text, allocated_texts;
        Answer *answers;
        size_t n_answers, next_answer, allocated_answers;
};

CertificateMemo *certificate_memo_new(void) {
        return mr_new(CertificateMemo, 1);
}

static void memo_empty(CertificateMemo *memo) {
        for (size_t i = 0; i < memo->n; i++)
                free(memo->items[i].name);
        for (size_t i = 0; i < memo->n_texts; i++)
                free(TAKE(memo->texts[i].items));
        memo->n = memo->n_texts = memo->next_text = memo->n_answers = 0;
}

CertificateMemo *certificate_memo_free(CertificateMemo *memo) {
        if (!memo)
                return NULL;
        memo_empty(memo);
        pem_cache_done(&memo->read);
        free(memo->items);
        free(memo->texts);
        free(memo->answers);
        free(memo);
        return NULL;
}

static void add_wanted(MrBuf *all, const MrCertificate *wanted) {
        mr_buf_netstring(all, wanted->name);
        mr_buf_netstring(all, wanted->authority);
        mr_buf_netstring(all, wanted->key_prefix);
        mr_buf_netstring(all, wanted->common_name);
        mr_buf_netstring(all, wanted->organization);
        mr_buf_printf(all, "%lld %lld %d %d %zu", (long long) wanted->validity_days,
                      (long long) wanted->renewal_days, wanted->with_pkcs12, wanted->with_authority,
                      wanted->names.n);
        for (size_t i = 0; i < wanted->names.n; i++)
                mr_buf_netstring(all, wanted->names.items[i]);
}

static void add_terms(MrBuf *all, const CertificateTerms *terms) {
        mr_buf_netstring(all, terms ? terms->signer : NULL);
        mr_buf_netstring(all, terms ? terms->issuers : NULL);
        mr_buf_putc(all, terms && terms->is_from_issuer ? '1' : '0');
}

static void digest_of(const CertificateQuestion *question, char ret[MR_DIGEST_MAX]) {
        const MrCertificate *wanted = question->wanted;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_buf_wipe) MrBuf all = {};
        const char *secret, *key;

        const char *signer =
                question->terms && question->terms->signer ? question->terms->signer : "ca";
        mr_buf_printf(&all, "%lld ", (long long) question->day_sec);
        add_wanted(&all, wanted);
        add_terms(&all, question->terms);
        for (size_t i = 0; (key = certificate_key_at(wanted, i, arena, &secret)); i++)
                mr_buf_netstring(&all, question->lookup(secret, key, question->userdata));
        if (wanted->authority)
                mr_buf_netstring(
                        &all, question->lookup(certificate_public_secret(arena, wanted->authority),
                                               mr_arena_strf(arena, "%s.crt", signer),
                                               question->userdata));
        mr_digest(all.data, all.size, ret);
}

static size_t place_of(const CertificateMemo *memo, const char *name) {
        return mr_sorted_place(memo->items, memo->n, sizeof(Entry), offsetof(Entry, name), name);
}

static Entry *entry_need(CertificateMemo *memo, const char *name) {
        size_t at = place_of(memo, name);

        if (at < memo->n && mr_streq(memo->items[at].name, name))
                return &memo->items[at];
        MR_GROW(memo->items, memo->n, memo->allocated);
        memmove(memo->items + at + 1, memo->items + at, (memo->n - at) * sizeof(*memo->items));
        memo->n++;
        memo->items[at] = (Entry){.name = mr_strdup(name)};
        return &memo->items[at];
}

void certificate_memo_rest(CertificateMemo *memo) {
        if (!memo)
                return;
        pem_cache_done(&memo->read);
        memo->more_room = ROOM_A_CERTIFICATE * memo->n;
}

CertificateVerdict certificate_memo_check(CertificateMemo *memo,
                                          const CertificateQuestion *question) {
        const MrCertificate *wanted = question->wanted;
        int64_t now = question->now, latest = now + question->spread_sec;
        char digest[MR_DIGEST_MAX];

        if (!memo)
                return certificate_check(question);
        /* Nobody tells it that a user or a node is gone, so it begins anew each day. */
        if (memo->n > 0 && memo->day != now / CERTIFICATE_DAY_SEC)
                memo_empty(memo);
        memo->day = now / CERTIFICATE_DAY_SEC;
        _cleanup_free_ char *name = mr_strf("%s/%s", wanted->name, wanted->key_prefix);
        Entry *entry = entry_need(memo, name);
        digest_of(question, digest);
        if (mr_streq(entry->digest, digest) && latest >= entry->since && now < entry->until)
                return (CertificateVerdict){.until = entry->until};

        CertificateQuestion asked = *question;
        asked.read = &memo->read;
        CertificateVerdict verdict = certificate_check(&asked);
        memcpy(entry->digest, digest, sizeof(digest));
        entry->since = latest;
        entry->until = verdict.reason ? INT64_MIN : verdict.until;
        return verdict;
}

static void copy_text(char *to, size_t size, const char *from) {
        size_t length = from ? strlen(from) : 0;

        if (length < size)
                memcpy(to, from ? from : "", length + 1);
}

static void set_identity(X509 *certificate, CertificateBrief *brief) {
        const ASN1_OCTET_STRING *id = X509_get0_subject_key_id(certificate);
        char digest[MR_DIGEST_MAX] = "";

        if (id)
                mr_digest(ASN1_STRING_get0_data(id), (size_t) ASN1_STRING_length(id), digest);
        (void) snprintf(brief->identity, sizeof(brief->identity), "%s.%.16s%s%.16s",
                        brief->key_digest, brief->name_digest, id ? "." : "", digest);
}

static int brief_read(X509 *certificate, CertificateBrief *ret) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        int r = certificate_facts_of(certificate, &facts, NULL);

        if (r < 0)
                return r;
        *ret = (CertificateBrief){.not_before = facts.not_before,
                                  .not_after = facts.not_after,
                                  .is_authority = facts.is_authority,
                                  .lacks_constraints = certificate_lacks_constraints(certificate)};
        copy_text(ret->common_name, sizeof(ret->common_name), facts.common_name);
        copy_text(ret->principal, sizeof(ret->principal), facts.principal);
        copy_text(ret->digest, sizeof(ret->digest), facts.digest);
        copy_text(ret->key_digest, sizeof(ret->key_digest), facts.key_digest);
        copy_text(ret->name_digest, sizeof(ret->name_digest), facts.name_digest);
        set_identity(certificate, ret);
        return 0;
}

static bool is_plain(const char *pem, STACK_OF(X509) * certificates) {
        for (int i = 0; i < sk_X509_num(certificates); i++) {
                _cleanup_free_ char *text = NULL;

                if (pem_write_certificate(sk_X509_value(certificates, i), &text, NULL) < 0 ||
                    !mr_starts_with(pem, text))
                        return false;
                pem += strlen(text);
        }
        return !*pem;
}

static CertificateBriefs briefs_read(PemCache *read, const char *pem, MrArena *arena,
                                     bool *ret_plain) {
        _cleanup_(x509_stack_freep) STACK_OF(X509) *certificates = NULL;

        if (pem_cache_read(read, pem, "it", &certificates, NULL) < 0)
                return (CertificateBriefs){};
        *ret_plain = is_plain(pem, certificates);
        size_t n = (size_t) sk_X509_num(certificates);
        CertificateBrief *items = mr_arena_new_array(arena, CertificateBrief, n);
        for (size_t i = 0; i < n; i++)
                if (brief_read(sk_X509_value(certificates, (int) i), &items[i]) < 0)
                        return (CertificateBriefs){};
        MrChain chain = n > 1 ? mr_chain_read(arena, pem) : (MrChain){};
        for (size_t i = 0; i < chain.n && i < n; i++)
                items[i].is_issuer = chain.items[i].is_issuer;
        return (CertificateBriefs){.items = items, .n = n};
}

static void remember_text(CertificateMemo *memo, const char *digest,
                          const CertificateBriefs *briefs, bool plain) {
        Text *text;

        if (memo->n_texts < ROOM_MIN + memo->more_room) {
                MR_GROW(memo->texts, memo->n_texts, memo->allocated_texts);
                text = &memo->texts[memo->n_texts++];
        } else {
                text = &memo->texts[memo->next_text++ % memo->n_texts];
                free(text->items);
        }
        memcpy(text->digest, digest, MR_DIGEST_MAX);
        text->n = briefs->n;
        text->is_plain = plain;
        text->items = mr_new(CertificateBrief, briefs->n);
        if (briefs->n > 0)
                memcpy(text->items, briefs->items, briefs->n * sizeof(CertificateBrief));
}

static const Text *find_text(const CertificateMemo *memo, const char *digest) {
        for (size_t i = 0; memo && i < memo->n_texts; i++)
                if (mr_streq(memo->texts[i].digest, digest))
                        return &memo->texts[i];
        return NULL;
}

CertificateBriefs certificate_memo_briefs(CertificateMemo *memo, const char *pem, MrArena *arena) {
        char digest[MR_DIGEST_MAX];
        bool plain = false;

        if (!pem)
                return (CertificateBriefs){};
        mr_digest(pem, strlen(pem), digest);
        const Text *text = find_text(memo, digest);
        if (text) {
                CertificateBrief *items = mr_arena_new_array(arena, CertificateBrief, text->n);
                if (text->n > 0)
                        memcpy(items, text->items, text->n * sizeof(CertificateBrief));
                return (CertificateBriefs){.items = items, .n = text->n};
        }
        CertificateBriefs briefs = briefs_read(memo ? &memo->read : NULL, pem, arena, &plain);
        if (memo)
                remember_text(memo, digest, &briefs, plain);
        return briefs;
}

#define END "-----END CERTIFICATE-----\n"

int certificate_memo_split(CertificateMemo *memo, const char *pem, MrArena *arena, MrStrings *ret,
                           MrError *err) {
        char digest[MR_DIGEST_MAX];

        mr_digest(pem, strlen(pem), digest);
        const Text *text = find_text(memo, digest);
        if (!text || !text->is_plain)
                return certificate_split(pem, arena, ret, err);
        *ret = (MrStrings){};
        for (const char *end; (end = strstr(pem, END)); pem = end + strlen(END))
                mr_strings_add(arena, ret,
                               mr_arena_strndup(arena, pem, (size_t) (end - pem) + strlen(END)));
        return 0;
}

/* Returns NULL if the answer is not cached. */
static const int *find_answer(const CertificateMemo *memo, const char *digest) {
        for (size_t i = 0; memo && i < memo->n_answers; i++)
                if (mr_streq(memo->answers[i].digest, digest))
                        return &memo->answers[i].answer;
        return NULL;
}

static int remember_answer(CertificateMemo *memo, const char *digest, int answer) {
        if (!memo)
                return answer;
        if (memo->n_answers < ROOM_MIN + memo->more_room) {
                MR_GROW(memo->answers, memo->n_answers, memo->allocated_answers);
                memo->next_answer = memo->n_answers++;
        } else
                memo->next_answer = (memo->next_answer + 1) % memo->n_answers;
        Answer *entry = &memo->answers[memo->next_answer];
        memcpy(entry->digest, digest, MR_DIGEST_MAX);
        entry->answer = answer;
        return answer;
}

bool certificate_memo_is_signed_by(CertificateMemo *memo, const char *certificate,
                                   const char *authority) {
        _cleanup_buf_ MrBuf question = {};
        char digest[MR_DIGEST_MAX];

        mr_buf_netstring(&question, certificate);
        mr_buf_netstring(&question, authority);
        mr_digest(question.data, question.size, digest);
        const int *answer = find_answer(memo, digest);
        return answer ? *answer
                      : remember_answer(memo, digest,
                                        certificate_is_signed_by(certificate, authority, NULL) ==
                                                1);
}

bool certificate_memo_leads_to(CertificateMemo *memo, const char *chain, const char *anchors) {
        _cleanup_buf_ MrBuf question = {};
        char digest[MR_DIGEST_MAX];

        mr_buf_puts(&question, "path ");
        mr_buf_netstring(&question, chain);
        mr_buf_netstring(&question, anchors);
        mr_digest(question.data, question.size, digest);
        const int *answer = find_answer(memo, digest);
        return answer ? *answer
                      : remember_answer(memo, digest, certificate_leads_to(chain, anchors));
}

bool certificate_memo_is_key(CertificateMemo *memo, const char *key) {
        char digest[MR_DIGEST_MAX];
        KeyKind kind;

        mr_digest(key, strlen(key), digest);
        const int *answer = find_answer(memo, digest);
        return answer ? *answer
                      : remember_answer(memo, digest, key_read_kind(key, &kind, NULL) >= 0);
}

/* Only success is cached, as for certificates. */
MrSignerVerdict certificate_memo_check_signer(CertificateMemo *memo, const MrSigner *signer,
                                              MrArena *arena) {
        _cleanup_(mr_buf_wipe) MrBuf question = {};
        char digest[MR_DIGEST_MAX];

        mr_buf_printf(&question, "signer %u ", signer->roles);
        mr_buf_netstring(&question, signer->chain);
        mr_buf_netstring(&question, signer->key);
        for (size_t i = 0; i < signer->n_leaves; i++) {
                const MrLeaf *leaf = &signer->leaves[i];
                mr_buf_netstring(&question, leaf->common_name);
                mr_buf_netstring(&question, leaf->organization);
                for (size_t k = 0; k < leaf->names.n; k++)
                        mr_buf_netstring(&question, leaf->names.items[k]);
        }
        mr_digest(question.data, question.size, digest);
        if (find_answer(memo, digest))
                return (MrSignerVerdict){.is_authority = true};
        MrSignerVerdict verdict = mr_signer_check(arena, *signer);
        if (!verdict.fault)
                remember_answer(memo, digest, true);
        return verdict;
}
