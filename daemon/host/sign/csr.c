/* Some CAs copy whatever a request asks for. So the daemon must not ask for a CA, for another
 * template than root's, or for other names than those of hosts. The issuer's `names` or
 * the CA decide which hosts. */

#include <arpa/inet.h>
#include <fnmatch.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <string.h>

#include "crypto/pem.h"
#include "sdk/issuer-profile.h"
#include "sdk/str.h"
#include "sign.h"

#define HOSTS_VARIABLE "CERTMONGER_REQ_HOSTNAME"
#define ADDRESSES_VARIABLE "CERTMONGER_REQ_IP_ADDRESS"
#define NAME_PATTERN "^[A-Za-z0-9*_][A-Za-z0-9._-]{0,252}$"
#define ADDRESS_PATTERN "^([0-9]+[.][0-9.*]*|.*:.*)$"
/* The common names that the daemon makes up for nodes and for itself. */
#define GENERATED_PATTERN "^[a-z0-9-]+-[0-9a-f]{8}$"

static void extensions_free(X509_EXTENSIONS *extensions) {
        sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
}

DEFINE_CLEANUP(X509_EXTENSIONS *, extensions_free);
DEFINE_CLEANUP(X509_REQ *, X509_REQ_free);
DEFINE_CLEANUP(GENERAL_NAMES *, GENERAL_NAMES_free);
DEFINE_CLEANUP(BASIC_CONSTRAINTS *, BASIC_CONSTRAINTS_free);
DEFINE_CLEANUP(EXTENDED_KEY_USAGE *, EXTENDED_KEY_USAGE_free);
DEFINE_CLEANUP(ASN1_BIT_STRING *, ASN1_BIT_STRING_free);

/* NULL unless it is a plain name. The caller frees it. */
static char *name_text(const ASN1_STRING *string) {
        size_t size = (size_t) ASN1_STRING_length(string);
        _cleanup_free_ char *text =
                mr_strndup((const char *) ASN1_STRING_get0_data(string) ?: "", size);

        return strlen(text) == size && mr_matches(text, NAME_PATTERN) ? TAKE(text) : NULL;
}

static char *address_text(const ASN1_OCTET_STRING *address) {
        int size = ASN1_STRING_length(address);
        char text[INET6_ADDRSTRLEN];

        if (size != 4 && size != 16)
                return NULL;
        return mr_strdup(inet_ntop(size == 4 ? AF_INET : AF_INET6, ASN1_STRING_get0_data(address),
                                   text, sizeof(text)));
}

static bool names_add(X509_EXTENSION *extension, MrTree *variables) {
        _cleanup_(GENERAL_NAMES_freep) GENERAL_NAMES *names = X509V3_EXT_d2i(extension);
        _cleanup_buf_ MrBuf hosts = {}, addresses = {};

        /* A second list would hide the first from names_check(). */
        if (mr_tree_get(variables, HOSTS_VARIABLE) || mr_tree_get(variables, ADDRESSES_VARIABLE))
                return false;
        for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
                const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, i);
                MrBuf *list = name->type == GEN_DNS ? &hosts : &addresses;
                _cleanup_free_ char *text = name->type == GEN_DNS     ? name_text(name->d.dNSName)
                                            : name->type == GEN_IPADD ? address_text(name->d.ip)
                                                                      : NULL;
                if (!text)
                        return false;
                mr_buf_printf(list, "%s%s", list->size > 0 ? "\n" : "", text);
        }
        mr_tree_set_string(variables, HOSTS_VARIABLE, hosts.data);
        mr_tree_set_string(variables, ADDRESSES_VARIABLE, addresses.data);
        return names != NULL;
}

static bool is_no_ca(X509_EXTENSION *extension) {
        _cleanup_(BASIC_CONSTRAINTS_freep) BASIC_CONSTRAINTS *constraints =
                X509V3_EXT_d2i(extension);

        return constraints && !constraints->ca;
}

static bool signs_no_certificates(X509_EXTENSION *extension) {
        enum { KEY_CERT_SIGN = 5, CRL_SIGN = 6 };
        _cleanup_(ASN1_BIT_STRING_freep) ASN1_BIT_STRING *usage = X509V3_EXT_d2i(extension);

        return usage && !ASN1_BIT_STRING_get_bit(usage, KEY_CERT_SIGN) &&
               !ASN1_BIT_STRING_get_bit(usage, CRL_SIGN);
}

static bool is_for_tls(X509_EXTENSION *extension) {
        _cleanup_(EXTENDED_KEY_USAGE_freep) EXTENDED_KEY_USAGE *usages = X509V3_EXT_d2i(extension);

        for (int i = 0; i < sk_ASN1_OBJECT_num(usages); i++) {
                int nid = OBJ_obj2nid(sk_ASN1_OBJECT_value(usages, i));
                if (nid != NID_server_auth && nid != NID_client_auth)
                        return false;
        }
        return usages != NULL;
}

/* AD CS reads the name of the template from the request, as a BMPString. */
static bool is_template(X509_EXTENSION *extension, const char *profile) {
        const ASN1_OCTET_STRING *value = X509_EXTENSION_get_data(extension);
        const unsigned char *der = ASN1_STRING_get0_data(value);
        ASN1_BMPSTRING *name = d2i_ASN1_BMPSTRING(NULL, &der, ASN1_STRING_length(value));
        unsigned char *text = NULL;
        int size = name ? ASN1_STRING_to_UTF8(&text, name) : -1;
        bool is_same = profile && size == (int) strlen(profile) && mr_streq((char *) text, profile);

        OPENSSL_free(text);
        ASN1_BMPSTRING_free(name);
        return is_same;
}

static int extension_read(X509_EXTENSION *extension, const HostIssuer *issuer, MrTree *variables,
                          MrError *err) {
        const ASN1_OBJECT *type = X509_EXTENSION_get_object(extension);
        int nid = OBJ_obj2nid(type);
        char oid[80] = "";

        (void) OBJ_obj2txt(oid, sizeof(oid), type, true);
        if (nid == NID_subject_key_identifier ||
            (nid == NID_subject_alt_name && names_add(extension, variables)) ||
            (nid == NID_basic_constraints && is_no_ca(extension)) ||
            (nid == NID_key_usage && signs_no_certificates(extension)) ||
            (nid == NID_ext_key_usage && is_for_tls(extension)) ||
            (mr_streq(oid, MR_ISSUER_PROFILE_OID) && is_template(extension, issuer->profile)))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "millrace-sign refuses the extension %s of the request; it allows only TLS, "
                       "host names, addresses and the issuer's profile",
                       nid == NID_undef ? oid : OBJ_nid2sn(nid));
}

/* Other attributes can name a template or further names, too. */
static bool has_only_extensions(const X509_REQ *csr) {
        int n = X509_REQ_get_attr_count(csr);

        return n == 0 || (n == 1 && X509_REQ_get_attr_by_NID(csr, NID_ext_req, -1) == 0 &&
                          X509_ATTRIBUTE_count(X509_REQ_get_attr(csr, 0)) == 1);
}

static int extensions_read(X509_REQ *csr, const HostIssuer *issuer, MrTree *variables,
                           MrError *err) {
        _cleanup_(extensions_freep) X509_EXTENSIONS *extensions = X509_REQ_get_extensions(csr);
        int r = 0;

        if (!has_only_extensions(csr) || (!extensions && X509_REQ_get_attr_count(csr) > 0))
                return mr_fail(err, MR_INVALID, NULL,
                               "millrace-sign refuses the attributes of the request; it allows "
                               "only extensions");
        for (int i = 0; r >= 0 && i < sk_X509_EXTENSION_num(extensions); i++)
                r = extension_read(sk_X509_EXTENSION_value(extensions, i), issuer, variables, err);
        return r;
}

static size_t count_dots(const char *text) {
        size_t n = 0;

        for (; *text; text++)
                n += *text == '.';
        return n;
}

/* With equally many dots, no '*' covers one. "10.0.0.*" must not allow the host 10.0.0.com. */
static int name_check(const HostIssuer *issuer, const char *name, MrError *err) {
        for (size_t i = 0; name && i < issuer->names.n; i++) {
                const char *pattern = issuer->names.items[i];
                if (count_dots(pattern) == count_dots(name) &&
                    mr_matches(pattern, ADDRESS_PATTERN) == mr_matches(name, ADDRESS_PATTERN) &&
                    fnmatch(pattern, name, FNM_CASEFOLD) == 0)
                        return 0;
        }
        return mr_fail(err, MR_INVALID, NULL,
                       "the issuer %s may not be asked for %s; change the resource, or add that to "
                       "the issuer's 'names' in " HOST_CONFIG_PATH " on the daemon's host",
                       issuer->name, name ?: "this common name");
}

/* Many CAs take a common name for a host or an account. A user's request has no organization, so it
 * cannot pass for a node's. */
static int names_check(const X509_NAME *subject, const HostIssuer *issuer, const MrTree *variables,
                       MrError *err) {
        _cleanup_free_ char *all =
                mr_strf("%s\n%s", mr_tree_get_string(variables, HOSTS_VARIABLE) ?: "",
                        mr_tree_get_string(variables, ADDRESSES_VARIABLE) ?: "");
        bool is_of_node = X509_NAME_get_index_by_NID(subject, NID_organizationName, -1) >= 0;
        int r = 0, at = -1;

        for (char *rest = all; r >= 0 && rest;) {
                const char *name = strsep(&rest, "\n");
                r = *name ? name_check(issuer, name, err) : 0;
        }
        while (r >= 0 && (at = X509_NAME_get_index_by_NID(subject, NID_commonName, at)) >= 0) {
                _cleanup_free_ char *name =
                        name_text(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
                if (!name || !is_of_node || !mr_matches(name, GENERATED_PATTERN))
                        r = name_check(issuer, name, err);
        }
        return r;
}

static int principal_add(const X509_NAME *subject, const char *pattern, MrTree *variables,
                         MrError *err) {
        int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
        _cleanup_free_ char *name =
                at < 0 ? NULL
                       : name_text(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
        _cleanup_buf_ MrBuf principal = {};

        for (const char *mark; (mark = strstr(pattern, HOST_ISSUER_CN));) {
                if (!name)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "the common name cannot be part of a principal; use only "
                                       "letters, digits, '.', '_' and '-'");
                mr_buf_printf(&principal, "%.*s%s", (int) (mark - pattern), pattern, name);
                pattern = mark + strlen(HOST_ISSUER_CN);
        }
        mr_buf_puts(&principal, pattern);
        mr_tree_set_string(variables, "CERTMONGER_REQ_PRINCIPAL", principal.data);
        return 0;
}

/* Moves what was written to `bio` into a variable. */
static void variable_take(MrTree *variables, const char *name, BIO *bio) {
        char *data = NULL;
        long size = BIO_get_mem_data(bio, &data);

        if (size > 0)
                mr_tree_set(variables, name, mr_tree_new_string_n(data, (size_t) size));
        (void) BIO_reset(bio);
}

/* The request is written anew, so no other text around it reaches the command. */
static void texts_add(X509_REQ *csr, const EVP_PKEY *key, MrTree *variables) {
        _cleanup_(BIO_freep) BIO *bio = BIO_new(BIO_s_mem());
        _cleanup_buf_ MrBuf spki = {};
        unsigned char *der = NULL;
        int size = i2d_PUBKEY(key, &der);

        (void) PEM_write_bio_X509_REQ(bio, csr);
        variable_take(variables, "CERTMONGER_CSR", bio);
        (void) X509_NAME_print_ex(bio, X509_REQ_get_subject_name(csr), 0, XN_FLAG_RFC2253);
        variable_take(variables, "CERTMONGER_REQ_SUBJECT", bio);
        if (size > 0)
                mr_base64(der, (size_t) size, &spki);
        OPENSSL_free(der);
        mr_tree_set_string(variables, "CERTMONGER_SPKI", spki.data);
        mr_tree_set_string(variables, "CERTMONGER_KEY_TYPE", EVP_PKEY_get0_type_name(key));
}

int sign_csr_read(const HostSignRequest *request, MrTree *variables, EVP_PKEY **ret_key,
                  MrError *err) {
        _cleanup_(BIO_freep) BIO *bio = BIO_new_mem_buf(request->csr, -1);
        /* With a password of its own, OpenSSL does not ask a terminal for one. */
        _cleanup_(X509_REQ_freep) X509_REQ *csr =
                bio ? PEM_read_bio_X509_REQ(bio, NULL, NULL, (char[]){""}) : NULL;
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = csr ? X509_REQ_get_pubkey(csr) : NULL;
        const HostIssuer *issuer = request->issuer;

        if (!key || X509_REQ_verify(csr, key) <= 0)
                return mr_fail(err, MR_INVALID, NULL, "the request is not signed PKCS#10 in PEM");
        int r = extensions_read(csr, issuer, variables, err);
        if (r >= 0 && issuer->names.n > 0)
                r = names_check(X509_REQ_get_subject_name(csr), issuer, variables, err);
        if (r >= 0 && issuer->principal)
                r = principal_add(X509_REQ_get_subject_name(csr), issuer->principal, variables,
                                  err);
        if (r < 0)
                return r;
        texts_add(csr, key, variables);
        *ret_key = TAKE(key);
        return 0;
}
