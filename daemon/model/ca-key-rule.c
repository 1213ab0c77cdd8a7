/* Which values of secrets are the keys of CAs. */

#include "ca-key-rule.h"

#include <string.h>

#include "core-kinds.h"
#include "facts-private.h"
#include "sdk/relocation.h"
#include "str.h"

#define CURRENT_KEY "ca.key"
#define PEM_BEGIN "-----BEGIN "

/* The name counts even without its resource, which may come later. */
bool facts_names_authority(const MrFacts *facts, const char *secret) {
        return mr_ends_with(secret, "-cluster-ca") || mr_ends_with(secret, "-clients-ca") ||
               mr_ends_with(secret, "-rest-ca") ||
               (facts && mr_streq(secret, mr_facts_remembered(facts, MR_STANDALONE_CA_FACT)));
}

static bool is_generated_authority(const MrFacts *facts, const char *secret) {
        return facts && mr_facts_secret(facts, secret, CURRENT_KEY) && facts_is_made(facts, secret);
}

/* One SEQUENCE fills the value. It begins with another, whose first field is X.509's version. */
static bool is_der_certificate(const unsigned char *der, size_t size) {
        return size > 16 && memcmp(der, "\x30\x82", 2) == 0 &&
               size == 4U + der[2] * 256U + der[3] && der[4] == 0x30 &&
               memcmp(der + 6 + (der[5] & 3), "\xa0\x03\x02\x01", 4) == 0;
}

bool document_is_certificate(const MrBuf *value) {
        const char *text = mr_buf_text(value);

        if (strlen(text) != value->size || !strstr(text, PEM_BEGIN))
                return is_der_certificate((const unsigned char *) text, value->size);
        for (const char *at = text; (at = strstr(at, PEM_BEGIN)); at++)
                if (!mr_starts_with(at, PEM_BEGIN "CERTIFICATE-----"))
                        return false;
        return true;
}

static bool is_named_as_key(const char *key) {
        return mr_streq(key, CURRENT_KEY) ||
               (mr_starts_with(key, "ca-") && mr_ends_with(key, ".key"));
}

bool facts_show_key(const MrFacts *facts, const char *secret, const char *key) {
        _cleanup_free_ char *plain = mr_strndup(key, strcspn(key, "#"));

        return is_named_as_key(plain) ||
               strstr(mr_facts_secret(facts, secret, plain) ?: "", MR_PRIVATE_KEY_MARK);
}

/* A user's Secret may have the key a second time, in any form: tls.key, key.der, ca.p12. */
static bool may_repeat_key(const MrFacts *facts, const char *secret, const char *key) {
        const MrResource *written = mr_facts_resource(facts, "Secret", secret);
        _cleanup_(mr_buf_wipe) MrBuf value = {};

        if (!written || document_secret_value(written, key, &value) <= 0)
                mr_buf_puts(&value, mr_facts_secret(facts, secret, key) ?: "");
        return value.size > 0 && !document_is_certificate(&value);
}

bool mr_is_ca_key(const MrFacts *facts, const char *secret, const char *key) {
        if (!secret || !key)
                return false;
        _cleanup_free_ char *plain = mr_strndup(key, strcspn(key, "#"));
        if (is_named_as_key(plain))
                return facts_names_authority(facts, secret) ||
                       is_generated_authority(facts, secret);
        return facts && facts_names_authority(facts, secret) &&
               mr_facts_secret(facts, secret, CURRENT_KEY) && may_repeat_key(facts, secret, plain);
}

/* Other secrets are not looked up, because a platform would then watch each mounted one. */
bool facts_may_have_ca_key(const MrFacts *facts, const char *secret) {
        if (!facts_names_authority(facts, secret))
                return (facts_is_made(facts, secret) || mr_ends_with(secret, MR_JOIN_KEY_SECRET)) &&
                       is_generated_authority(facts, secret);
        MrStrings keys = mr_facts_secret_keys(facts, secret, facts->arena);
        for (size_t i = 0; i < keys.n; i++)
                if (mr_is_ca_key(facts, secret, keys.items[i]))
                        return true;
        /* Users give such a name to the certificate of a remote cluster, too. */
        return !facts_is_written(facts, secret);
}

void mr_parts_warn_of_ca_key(MrParts *parts, const char *secret) {
        _cleanup_free_ char *text =
                mr_strf("the spec refers to the Secret %s, which has the key of a CA, so all but "
                        "its certificates is withheld; name another Secret. A running node may "
                        "keep its copy until its next restart. If a millrace before 0.6 copied the "
                        "key, give the CA a new key",
                        secret);

        mr_wait(parts, (MrWait){MR_GATE_SPEC, NULL, MR_REASON_CA_KEY, text});
}

/* A reference has its keys beside the Secret's name, or in a list of items. */
static bool names_key(const MrTree *reference, const char *secret) {
        const MrTree *items = mr_tree_get(reference, "items");

        for (size_t i = 0; i < mr_tree_size(items); i++)
                if (mr_is_ca_key(NULL, secret, mr_tree_get_string(mr_tree_at(items, i), "key")))
                        return true;
        for (size_t i = 0; i < mr_tree_size(reference); i++)
                if (mr_is_ca_key(NULL, secret, mr_tree_string(mr_tree_at(reference, i))))
                        return true;
        return false;
}

int document_check_ca_keys(const MrTree *tree, const char *path, MrError *err) {
        const char *field = mr_tree_get(tree, "secretName") ? "secretName" : "name",
                   *secret = mr_tree_get_string(tree, field);
        int r = 0;

        if (secret && names_key(tree, secret)) {
                _cleanup_free_ char *place = mr_strf("%s.%s", path, field);
                return mr_fail(err, MR_INVALID, place,
                               "%s holds the key of a CA; use a Secret of your own", secret);
        }
        for (size_t i = 0; r >= 0 && i < mr_tree_size(tree); i++) {
                _cleanup_free_ char *inner = mr_tree_type(tree) == MR_TREE_MAP
                                                     ? mr_strf("%s.%s", path, mr_tree_key(tree, i))
                                                     : mr_strf("%s[%zu]", path, i);
                r = document_check_ca_keys(mr_tree_at(tree, i), inner, err);
        }
        return r;
}
