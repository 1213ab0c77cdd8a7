#include "crypto/answer.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <string.h>

#include "crypto/certificate.h"
#include "sdk/buf.h"
#include "sdk/chain.h"
#include "sdk/str.h"

/* Refuses SHA-1 and RSA below 2048 bits, as the TLS libraries of RHEL 9 do. */
#define SECURITY_LEVEL 2

DEFINE_CLEANUP(X509_STORE_CTX *, X509_STORE_CTX_free);

/* Returns an X509_V_ code. With `now` 0, it checks only the path. */
static int verify(const char *chain, const char *anchors, int purpose, int64_t now) {
        _cleanup_(x509_stack_freep) STACK_OF(X509) *shown = NULL, *trusted = NULL;
        _cleanup_(X509_STORE_CTX_freep) X509_STORE_CTX *context = X509_STORE_CTX_new();

        if (!context || pem_read_certificates(chain, "it", &shown, NULL) < 0 ||
            pem_read_certificates(anchors, "it", &trusted, NULL) < 0 ||
            X509_STORE_CTX_init(context, NULL, sk_X509_value(shown, 0), shown) != 1)
                return X509_V_ERR_UNSPECIFIED;
        X509_STORE_CTX_set0_trusted_stack(context, trusted);
        X509_STORE_CTX_set_flags(context, X509_V_FLAG_PARTIAL_CHAIN |
                                                  (now == 0 ? X509_V_FLAG_NO_CHECK_TIME : 0));
        if (now != 0) {
                X509_VERIFY_PARAM *parameters = X509_STORE_CTX_get0_param(context);
                X509_VERIFY_PARAM_set_time(parameters, (time_t) now);
                X509_VERIFY_PARAM_set_auth_level(parameters, SECURITY_LEVEL);
                (void) X509_VERIFY_PARAM_set_purpose(parameters, purpose);
        }
        int code = X509_verify_cert(context) == 1
                           ? X509_V_OK
                           : X509_STORE_CTX_get_error(context) ?: X509_V_ERR_UNSPECIFIED;
        ERR_clear_error();
        return code;
}

bool certificate_leads_to(const char *chain, const char *anchors) {
        return chain && anchors && verify(chain, anchors, 0, 0) == X509_V_OK;
}

static const char *role_fault(MrArena *arena, const AnswerQuestion *question, MrTlsRole role,
                              int64_t not_before) {
        const char *faults = mr_key_pair_check(arena,
                                               (MrKeyPair){mr_chain_path(arena, question->answer),
                                                           question->key, role},
                                               question->now)
                                     .faults;

        if (faults)
                return faults;
        /* The check above has bounded how far the issuer's clock is ahead. */
        int code = verify(question->answer, question->anchors,
                          role == MR_TLS_SERVER ? X509_PURPOSE_SSL_SERVER : X509_PURPOSE_SSL_CLIENT,
                          not_before > question->now ? not_before : question->now);
        return code == X509_V_OK ? NULL
                                 : mr_arena_strf(arena, "its chain does not verify: %s",
                                                 X509_verify_cert_error_string(code));
}

const char *answer_fault(MrArena *arena, const AnswerQuestion *question) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        if (mr_chain_read(arena, question->answer).n == 0 ||
            certificate_facts_read(question->answer, &facts, NULL) < 0)
                return "it cannot be read as PEM";
        if (facts.is_authority)
                return "it is the certificate of a CA";
        if (!certificate_leads_to(question->answer, question->anchors))
                return mr_arena_strf(arena,
                                     "it is signed by %.200s, which does not lead to the CA in "
                                     "caCertRef",
                                     facts.issuer);
        for (size_t i = 0; i < question->names.n; i++)
                if (!certificate_facts_has_name(&facts, question->names.items[i]))
                        return mr_arena_strf(arena, "it lacks the name %s",
                                             question->names.items[i]);
        const char *fault = role_fault(arena, question, MR_TLS_CLIENT, facts.not_before);
        return fault || question->names.n == 0
                       ? fault
                       : role_fault(arena, question, MR_TLS_SERVER, facts.not_before);
}

/* --- principals */

static const char *keyword_of(int nid) {
        static const struct {
                int nid;
                const char *keyword;
        } rows[] = {
                {NID_commonName, "CN"},        {NID_countryName, "C"},
                {NID_localityName, "L"},       {NID_stateOrProvinceName, "ST"},
                {NID_organizationName, "O"},   {NID_organizationalUnitName, "OU"},
                {NID_streetAddress, "STREET"}, {NID_domainComponent, "DC"},
                {NID_userId, "UID"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                if (rows[i].nid == nid)
                        return rows[i].keyword;
        return NULL;
}

/* Java writes any other attribute as its OID, and its value as DER in hex. */
static bool put_encoded(const X509_NAME_ENTRY *entry, MrBuf *out) {
        unsigned char *der = NULL;
        char oid[80];
        int length = OBJ_obj2txt(oid, sizeof(oid), X509_NAME_ENTRY_get_object(entry), 1),
            size = i2d_ASN1_PRINTABLE(X509_NAME_ENTRY_get_data(entry), &der);
        bool is_whole = length > 0 && length < (int) sizeof(oid) && size > 0;

        if (is_whole)
                mr_buf_printf(out, "%s=#", oid);
        for (int i = 0; is_whole && i < size; i++)
                mr_buf_printf(out, "%02x", der[i]);
        OPENSSL_free(der);
        return is_whole;
}

/* ";" separates principals and "$" begins a variable. Releases of Java differ in "=" and "#". */
static bool put_text(const char *keyword, const ASN1_STRING *value, MrBuf *out) {
        const unsigned char *text = ASN1_STRING_get0_data(value);
        int size = ASN1_STRING_length(value), type = ASN1_STRING_type(value);

        if (size == 0 || text[0] == ' ' || text[size - 1] == ' ' ||
            (type != V_ASN1_UTF8STRING && type != V_ASN1_PRINTABLESTRING &&
             type != V_ASN1_IA5STRING))
                return false;
        mr_buf_printf(out, "%s=", keyword);
        for (int i = 0; i < size; i++) {
                if (text[i] < ' ' || text[i] == 0x7f || strchr(";$=#", text[i]) ||
                    (text[i] > 0x7f && type != V_ASN1_UTF8STRING))
                        return false;
                if (strchr(",+\"\\<>", text[i]))
                        mr_buf_putc(out, '\\');
                mr_buf_putc(out, (char) text[i]);
        }
        return true;
}

char *certificate_principal(X509 *certificate) {
        const X509_NAME *name = X509_get_subject_name(certificate);
        _cleanup_buf_ MrBuf out = {};

        for (int i = X509_NAME_entry_count(name); i-- > 0;) {
                const X509_NAME_ENTRY *entry = X509_NAME_get_entry(name, i);
                const char *keyword = keyword_of(OBJ_obj2nid(X509_NAME_ENTRY_get_object(entry)));
                if (out.size > 0)
                        mr_buf_putc(&out, ',');
                /* A part with several values has fewer sets than entries. */
                if (X509_NAME_ENTRY_set(entry) != i ||
                    !(keyword ? put_text(keyword, X509_NAME_ENTRY_get_data(entry), &out)
                              : put_encoded(entry, &out)))
                        return NULL;
        }
        return out.size > 0 ? mr_buf_take(&out) : NULL;
}
