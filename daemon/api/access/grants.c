#include "api/access/grants.h"

#include <errno.h>
#include <inttypes.h>

#include "base/clock.h"
#include "base/file.h"
#include "crypto/key.h"
#include "crypto/secret.h"
#include "sdk/str.h"

#define FORMAT 1
#define GRANTS_MAX 1000U
#define AUTHORITY_DAYS 36500

struct Grants {
        char *path;
        Credentials authority;
        MrTree *by_certificate;
};

void credentials_done(Credentials *credentials) {
        free(TAKE(credentials->certificate));
        mr_string_wipe(&credentials->key);
}

Grants *grants_free(Grants *grants) {
        if (!grants)
                return NULL;
        credentials_done(&grants->authority);
        mr_tree_free(grants->by_certificate);
        free(grants->path);
        free(grants);
        return NULL;
}

const char *grants_authority(const Grants *grants) {
        return grants->authority.certificate;
}

/* An EC key is quick enough for the event loop. */
static int issue(const Credentials *signer, CertificateRequest request, Credentials *ret,
                 MrError *err) {
        int r = key_generate(KEY_EC_P256, &ret->key, err);

        request.now = now_realtime_sec();
        return r < 0 ? r
                     : certificate_issue(&request, ret->key, signer->certificate, signer->key,
                                         &ret->certificate, err);
}

static int save(const Grants *grants, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_tree_set_int(tree, "format", FORMAT);
        mr_tree_set_string(tree, "certificate", grants->authority.certificate);
        mr_tree_set_string(tree, "key", grants->authority.key);
        mr_tree_set(tree, "grants", mr_tree_copy(grants->by_certificate));
        mr_json_write(tree, 0, &text);
        return write_file_atomic(grants->path, text.data, text.size, 0600, err);
}

static int create(Grants *grants, MrError *err) {
        const CertificateRequest request = {.common_name = "millrace API CA",
                                            .validity_days = AUTHORITY_DAYS,
                                            .is_authority = true};
        int r = issue(&(Credentials){}, request, &grants->authority, err);

        grants->by_certificate = mr_tree_new_map();
        return r < 0 ? r : save(grants, err);
}

static int load(Grants *grants, const char *text, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_json_parse(text);
        const char *certificate = mr_tree_get_string(tree, "certificate"),
                   *key = mr_tree_get_string(tree, "key");

        if (mr_tree_get_int(tree, "format", 0) != FORMAT || !certificate || !key ||
            mr_tree_type(mr_tree_get(tree, "grants")) != MR_TREE_MAP ||
            certificate_matches_key(certificate, key, NULL) != 1)
                return mr_fail(err, MR_DENIED, NULL,
                               "%s is damaged or from a newer version; move it away, and make new "
                               "kubeconfigs",
                               grants->path);
        grants->authority = (Credentials){mr_strdup(certificate), mr_strdup(key)};
        grants->by_certificate = mr_tree_copy(mr_tree_get(tree, "grants"));
        return 0;
}

int grants_open(const char *path, Grants **ret, MrError *err) {
        _cleanup_(grants_freep) Grants *grants = mr_new(Grants, 1);
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        grants->path = mr_strdup(path);
        int r = read_file_capped(path, MR_DOCUMENT_MAX, &text, &why);
        if (r >= 0)
                r = load(grants, mr_buf_text(&text), err);
        else if (r == -ENOENT)
                r = create(grants, err);
        else
                mr_error_move(err, &why);
        if (r >= 0)
                *ret = TAKE(grants);
        return r;
}

int grants_issue_server(const Grants *grants, MrStrings names, Credentials *ret, MrError *err) {
        const CertificateRequest request = {
                .common_name = "millrace API", .names = names, .validity_days = 3650};

        return issue(&grants->authority, request, ret, err);
}

static int64_t seconds_left(const MrTree *grant) {
        int64_t expires = mr_tree_get_int(grant, "expires", 0), now = now_realtime_sec();

        return expires > now ? expires - now : 0;
}

int grants_add(Grants *grants, const MrTree *grant, Credentials *ret, MrError *err) {
        /* With the colon, no user's certificate can pass for that of a host. */
        _cleanup_free_ char *name = mr_strf("user:%s", mr_tree_get_string(grant, "name"));
        /* The certificate outlives its grant a little, so that its user gets an explanation. */
        const CertificateRequest request = {.common_name = name,
                                            .validity_days =
                                                    seconds_left(grant) / CERTIFICATE_DAY_SEC + 2};
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        MrTree *all = grants->by_certificate;

        for (size_t i = mr_tree_size(all); i-- > 0;)
                if (seconds_left(mr_tree_at(all, i)) == 0)
                        mr_tree_remove_at(all, i);
        if (mr_tree_size(all) >= GRANTS_MAX)
                return mr_fail(err, MR_INVALID, NULL,
                               "there are %u kubeconfigs already; revoke some", GRANTS_MAX);
        int r = issue(&grants->authority, request, ret, err);
        if (r >= 0)
                r = certificate_facts_read(ret->certificate, &facts, err);
        if (r < 0)
                return r;
        mr_tree_set(all, facts.digest, mr_tree_copy(grant));
        r = save(grants, err);
        if (r < 0)
                mr_tree_remove(all, facts.digest);
        return r;
}

/* A revoked grant stays as an expired one, so that a failed call can be repeated. */
int grants_revoke(Grants *grants, const char *name, MrError *err) {
        int n = 0;

        MR_TREE_EACH (grant, grants->by_certificate) {
                if (!mr_streq(mr_tree_get_string(grant, "name"), name))
                        continue;
                mr_tree_set_int(grant, "expires", 0);
                n++;
        }
        int r = save(grants, err);
        return r < 0 ? r : n;
}

const MrTree *grants_find(const Grants *grants, const char *certificate) {
        const MrTree *grant = mr_tree_get(grants->by_certificate, certificate);

        return seconds_left(grant) > 0 && mr_tree_get_string(grant, "name") ? grant : NULL;
}

MrTree *grants_list(const Grants *grants) {
        _cleanup_(mr_tree_freep) MrTree *sorted = mr_tree_new_map();
        MrTree *list = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(grants->by_certificate); i++) {
                const MrTree *grant = grants_find(grants, mr_tree_key(grants->by_certificate, i));
                if (!grant)
                        continue;
                _cleanup_free_ char *key =
                        mr_strf("%s %" PRId64 " %zu", mr_tree_get_string(grant, "name"),
                                mr_tree_get_int(grant, "expires", 0), i);
                mr_tree_set(sorted, key, mr_tree_copy(grant));
        }
        for (size_t i = 0; i < mr_tree_size(sorted); i++)
                mr_tree_append(list, mr_tree_copy(mr_tree_at(sorted, i)));
        return list;
}
