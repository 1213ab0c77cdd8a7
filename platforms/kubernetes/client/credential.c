#include "credential.h"

#include <errno.h>
#include <string.h>

#include "alloc.h"
#include "internal/dates.h"
#include "str.h"

void credential_done(Credential *credential) {
        mr_string_wipe(&credential->token);
        mr_string_wipe(&credential->certificate);
        mr_string_wipe(&credential->key);
        *credential = (Credential){};
}

/* The token goes into an HTTP header, so allow only printable characters. */
static int read_token(const MrTree *status, Credential *credential, MrError *err) {
        const char *token = mr_tree_get_string(status, "token");

        for (const char *c = token; c && *c; c++)
                if (*c <= ' ' || *c > '~')
                        return mr_fail(err, MR_INVALID, "status.token",
                                       "it contains characters that are invalid in a token");
        credential->token = mr_is_empty(token) ? NULL : mr_strdup(token);
        return 0;
}

static int read_pem(const MrTree *status, const char *key, const char *path, char **ret,
                    MrError *err) {
        const char *text = mr_tree_get_string(status, key);

        if (mr_is_empty(text))
                return 0;
        if (!mr_starts_with(text, "-----BEGIN "))
                return mr_fail(err, MR_INVALID, path, "this is not PEM");
        *ret = mr_strdup(text);
        return 0;
}

static int read_expiry(const MrTree *status, Credential *credential, MrError *err) {
        const char *text = mr_tree_get_string(status, "expirationTimestamp");

        if (!mr_is_empty(text) && mr_time_read(text, &credential->expires_sec, NULL) < 0)
                return mr_fail(err, MR_INVALID, "status.expirationTimestamp",
                               "this is not a time as in RFC 3339");
        return 0;
}

static int read_status(const MrTree *status, Credential *credential, MrError *err) {
        int r = read_token(status, credential, err);
        if (r >= 0)
                r = read_pem(status, "clientCertificateData", "status.clientCertificateData",
                             &credential->certificate, err);
        if (r >= 0)
                r = read_pem(status, "clientKeyData", "status.clientKeyData", &credential->key,
                             err);
        if (r >= 0)
                r = read_expiry(status, credential, err);
        if (r < 0)
                return r;
        if (!credential->certificate != !credential->key)
                return mr_fail(err, MR_INVALID, "status", "a certificate and its key go together");
        if (!credential->token && !credential->certificate)
                return mr_fail(err, MR_INVALID, "status",
                               "there is neither a token nor a certificate");
        return 0;
}

static int check_head(const MrTree *document, const char *api_version, MrError *err) {
        if (!mr_streq(mr_tree_get_string(document, "kind"), "ExecCredential"))
                return mr_fail(err, MR_INVALID, "kind", "this must be ExecCredential");
        if (!mr_streq(mr_tree_get_string(document, "apiVersion"), api_version))
                return mr_fail(err, MR_INVALID, "apiVersion",
                               "this must be %s, as the kubeconfig says", api_version);
        return 0;
}

int credential_read(const char *text, size_t size, const char *api_version, Credential *ret,
                    MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *document = NULL;
        Credential credential = {};

        if (mr_json_read(text, size, NULL, &document, NULL) < 0)
                return mr_fail(err, MR_INVALID, NULL, "this is not JSON");
        int r = check_head(document, api_version, err);
        if (r >= 0)
                r = read_status(mr_tree_get(document, "status"), &credential, err);
        if (r < 0)
                credential_done(&credential);
        else
                *ret = credential;
        return r;
}
