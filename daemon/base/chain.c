/* Which certificates of a PEM text issued which. */

#include "chain-private.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>

#include "buf.h"
#include "str.h"

#define BEGIN "-----BEGIN CERTIFICATE-----"

void certificates_done(Certificates *all) {
        for (int i = 0; i < all->n; i++)
                X509_free(all->items[i]);
        free(all->items);
        *all = (Certificates){};
        ERR_clear_error();
}

Certificates certificates_read(const char *pem) {
        char no_passphrase[] = ""; /* with NULL, OpenSSL would prompt for one */
        BIO *in = pem ? BIO_new_mem_buf(pem, -1) : NULL;
        Certificates all = {};
        size_t allocated = 0;

        for (X509 *one; in && (one = PEM_read_bio_X509(in, NULL, NULL, no_passphrase));) {
                size_t n = (size_t) all.n++;
                MR_GROW(all.items, n, allocated);
                all.items[n] = one;
        }
        BIO_free(in);
        if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
                certificates_done(&all);
        ERR_clear_error();
        return all;
}

bool certificate_has_issuer(X509 *certificate, X509 *issuer) {
        return X509_NAME_cmp(X509_get_issuer_name(certificate), X509_get_subject_name(issuer)) ==
                       0 &&
               EVP_PKEY_eq(X509_get0_pubkey(certificate), X509_get0_pubkey(issuer)) != 1 &&
               X509_verify(certificate, X509_get0_pubkey(issuer)) == 1;
}

int certificates_sort_path(Certificates *all) {
        int n = all->n > 0;

        for (int i = 1; i < all->n; i++) {
                X509 *next = all->items[i];
                if (!certificate_has_issuer(all->items[n - 1], next))
                        continue;
                all->items[i] = all->items[n];
                all->items[n] = next;
                i = n++;
        }
        return n;
}

static const char *take_text(MrArena *arena, BIO *take_bio) {
        char *data = NULL;
        long size = take_bio ? BIO_get_mem_data(take_bio, &data) : 0;
        const char *text = size > 0 ? mr_arena_strndup(arena, data, (size_t) size) : "";

        BIO_free(take_bio);
        return text;
}

const char *certificate_subject(MrArena *arena, X509 *certificate) {
        BIO *out = BIO_new(BIO_s_mem());

        if (out)
                (void) X509_NAME_print_ex(out, X509_get_subject_name(certificate), 0,
                                          XN_FLAG_ONELINE & ~XN_FLAG_SPC_EQ);
        return take_text(arena, out);
}

static const char *text_of(MrArena *arena, X509 *certificate) {
        BIO *out = BIO_new(BIO_s_mem());

        if (out)
                (void) PEM_write_bio_X509(out, certificate);
        return take_text(arena, out);
}

static MrChainLink link_of(MrArena *arena, X509 *certificate) {
        unsigned char *der = NULL;
        int size = i2d_X509(certificate, &der);
        char digest[MR_DIGEST_MAX] = "";

        if (size > 0)
                mr_digest(der, (size_t) size, digest);
        OPENSSL_free(der);
        return (MrChainLink){
                .text = text_of(arena, certificate),
                .digest = mr_arena_strdup(arena, digest),
                .label = mr_arena_strf(arena, "%s (SHA-256 %.12s…)",
                                       certificate_subject(arena, certificate), digest),
        };
}

/* Repeats, because the root of a shuffled chain comes before the CA that it issued. */
static void mark_issuers(const Certificates *all, MrChainLink *links) {
        for (bool has_grown = true; has_grown;) {
                has_grown = false;
                for (int i = 1; i < all->n; i++)
                        for (int k = 0; k < all->n && !links[i].is_issuer; k++)
                                if ((k < i || links[k].is_issuer) &&
                                    certificate_has_issuer(all->items[k], all->items[i]))
                                        has_grown = links[i].is_issuer = true;
        }
}

MrChain mr_chain_read(MrArena *arena, const char *pem) {
        _cleanup_(certificates_done) Certificates all = certificates_read(pem);
        MrChainLink *links = mr_arena_new_array(arena, MrChainLink, (size_t) all.n + 1);

        for (int i = 0; i < all.n; i++)
                links[i] = link_of(arena, all.items[i]);
        mark_issuers(&all, links);
        return (MrChain){links, (size_t) all.n};
}

/* Most texts have one certificate, and reading one is slow. */
static bool has_several(const char *pem) {
        const char *first = pem ? strstr(pem, BEGIN) : NULL;

        return first && strstr(first + 1, BEGIN);
}

const char *mr_chain_without_issuers(MrArena *arena, const char *pem) {
        MrChain chain = has_several(pem) ? mr_chain_read(arena, pem) : (MrChain){};
        _cleanup_buf_ MrBuf text = {};
        bool has_issuer = false;

        for (size_t i = 0; i < chain.n; i++) {
                has_issuer = has_issuer || chain.items[i].is_issuer;
                if (!chain.items[i].is_issuer)
                        mr_buf_puts(&text, chain.items[i].text);
        }
        return has_issuer ? mr_arena_strdup(arena, mr_buf_text(&text)) : pem;
}

const char *mr_chain_path(MrArena *arena, const char *pem) {
        _cleanup_(certificates_done) Certificates all =
                certificates_read(has_several(pem) ? pem : NULL);
        _cleanup_buf_ MrBuf text = {};
        bool is_path = true;

        for (int i = 1; i < all.n; i++)
                is_path = is_path && certificate_has_issuer(all.items[i - 1], all.items[i]);
        if (is_path)
                return pem;
        int n = certificates_sort_path(&all);
        for (int i = 0; i < n; i++)
                mr_buf_puts(&text, text_of(arena, all.items[i]));
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

bool mr_chain_has_root(const char *pem) {
        _cleanup_(certificates_done) Certificates all = certificates_read(pem);

        for (int i = 0; i < all.n; i++)
                if (X509_verify(all.items[i], X509_get0_pubkey(all.items[i])) == 1)
                        return true;
        return false;
}
