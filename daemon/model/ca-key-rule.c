/* Which values of secrets are the keys of CAs. */

#include "ca-key-rule.h"

#include <string.h>

#include "facts-private.h"
#include "sdk/relocation.h"
#include "str.h"

#define CURRENT_KEY "ca.key"

/* The name counts even without its resource, which may come later. */
static bool is_named_as_authority(const MrFacts *facts, const char *secret) {
        return mr_ends_with(secret, "-cluster-ca") || mr_ends_with(secret, "-clients-ca") ||
               mr_ends_with(secret, "-rest-ca") ||
               (facts && mr_streq(secret, mr_facts_remembered(facts, MR_STANDALONE_CA_FACT)));
}

static bool is_generated_authority(const MrFacts *facts, const char *secret) {
        return facts && mr_facts_secret(facts, secret, CURRENT_KEY) && facts_is_made(facts, secret);
}

bool mr_is_ca_key(const MrFacts *facts, const char *secret, const char *key) {
        if (!secret || !key)
                return false;
        _cleanup_free_ char *plain = mr_strndup(key, strcspn(key, "#"));
        if (mr_streq(plain, CURRENT_KEY) ||
            (mr_starts_with(plain, "ca-") && mr_ends_with(plain, ".key")))
                return is_named_as_authority(facts, secret) ||
                       is_generated_authority(facts, secret);
        /* A user's Secret may have the key a second time, such as in tls.key. */
        return facts && is_named_as_authority(facts, secret) &&
               mr_facts_secret(facts, secret, CURRENT_KEY) &&
               strstr(mr_facts_secret(facts, secret, plain) ?: "", MR_PRIVATE_KEY_MARK);
}

/* Other secrets are not looked up, because a platform would then watch each mounted one. */
bool facts_may_have_ca_key(const MrFacts *facts, const char *secret) {
        if (!is_named_as_authority(facts, secret))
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
        _cleanup_free_ char *text = mr_strf(
                "the spec refers to the key of a CA in the Secret %s, which is withheld; name "
                "another Secret. If a millrace before 0.5 ran this spec, the key was copied, so "
                "give the CA a new key",
                secret);

        for (size_t i = 0; i < mr_parts_warnings(parts); i++) {
                const char *reason, *message;
                mr_parts_warning_at(parts, i, &reason, &message);
                if (mr_streq(message, text))
                        return;
        }
        mr_parts_block(parts, MR_REASON_CA_KEY, "%s", text);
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
