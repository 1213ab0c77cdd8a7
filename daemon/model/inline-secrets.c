#include "inline-secrets.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "alloc.h"
#include "secret-text.h"
#include "str.h"

/* Drops separators, so that "API_KEY" and "api.key" match. */
static char *squeezed(const char *name) {
        MrBuf out = {};

        for (; *name; name++)
                if (isalnum((unsigned char) *name))
                        mr_buf_putc(&out, (char) tolower((unsigned char) *name));
        return mr_buf_take(&out);
}

static bool ends_with_word(const char *name, const char *word) {
        size_t end = strlen(name), n = strlen(word);

        while (end > 0 && !isalnum((unsigned char) name[end - 1]))
                end--;
        return end >= n && strncasecmp(name + end - n, word, n) == 0 &&
               (end == n || !isalnum((unsigned char) name[end - n - 1]));
}

bool mr_is_secret_name(const char *name) {
        static const char *const within[] = {"password", "passwd", "passphrase", "jaasconfig"};
        static const char *const last[] = {
                "secret",      "token",           "apikey",        "secretkey",
                "accesskey",   "privatekey",      "keystorekey",   "credential",
                "credentials", "userinfo",        "pwd",           "accountkey",
                "masterkey",   "sharedkey",       "saskey",        "appkey",
                "authkey",     "licensekey",      "encryptionkey", "signingkey",
                "functionkey", "credentialsjson", "keyjson",       "keyfile",
                "keybase64",   "accesssignature", "authheader",    "webhookurl",
                "jaas",        "secretvalue",     "tokenvalue"};
        /* These end harmless words too: "bypass". */
        static const char *const words[] = {"pass", "pw", "sig"};
        _cleanup_free_ char *text = squeezed(name ? name : "");

        for (size_t i = 0; text && i < MR_ELEMENTS(within); i++)
                if (strstr(text, within[i]))
                        return true;
        for (size_t i = 0; text && i < MR_ELEMENTS(last); i++)
                if (mr_ends_with(text, last[i]))
                        return true;
        for (size_t i = 0; name && i < MR_ELEMENTS(words); i++)
                if (ends_with_word(name, words[i]))
                        return true;
        return false;
}

static void report_scalar(const char *name, const MrTree *value, MrSecretFound found,
                          void *userdata) {
        _cleanup_free_ char *lead = mr_strf("%s=", name);
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (mr_tree_text(value, &text) && secret_text_is_plain(mr_buf_text(&text)))
                found(name, lead, mr_buf_text(&text), userdata);
}

/* Names of Secrets and their keys are not secret. Neither are labels. */
static bool is_open(const char *parent, const char *key) {
        return mr_streq(parent, "passwordSecret") || mr_streq(parent, "labels") ||
               mr_streq(key, "pullSecret") || mr_streq(key, "pushSecret");
}

static bool has_private_key(const MrTree *value) {
        return mr_tree_string(value) && strstr(mr_tree_string(value), "PRIVATE KEY-----");
}

static void find_in(const char *parent, const MrTree *tree, MrSecretFound found, void *userdata) {
        const char *text = mr_tree_string(tree);
        const char *name = mr_tree_get_string(tree, mr_tree_get(tree, "name") ? "name" : "key");
        bool is_map = mr_tree_type(tree) == MR_TREE_MAP;

        if (text)
                (void) secret_text_find(text, found, userdata);
        if (name && (mr_is_secret_name(name) || has_private_key(mr_tree_get(tree, "value"))))
                report_scalar(name, mr_tree_get(tree, "value"), found, userdata);
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                const char *key = is_map ? mr_tree_key(tree, i) : parent;
                const MrTree *value = mr_tree_at(tree, i);
                if (is_map && (mr_is_secret_name(key) || has_private_key(value)) &&
                    !is_open(parent, key))
                        report_scalar(key, value, found, userdata);
                find_in(key, value, found, userdata);
        }
}

void mr_find_secrets(const MrTree *tree, MrSecretFound found, void *userdata) {
        find_in("", tree, found, userdata);
}

static void add_reference(const char *field, const MrTree *map, MrTree *found) {
        static const char *const keys[] = {"key", "certificate"};
        const bool is_config = mr_matches(field, "configMap(KeyRef)?");
        const char *name = mr_tree_get_string(
                map,
                is_config || mr_matches(field, "secretKeyRef|nodePublishSecretRef|imagePullSecrets")
                        ? "name"
                        : "secretName");

        if (!name || !mr_is_object_name(name) || mr_tree_get_bool(map, "optional", false))
                return;
        MrTree *entry =
                mr_tree_need_map(mr_tree_need_map(found, is_config ? "ConfigMap" : "Secret"), name);
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                if (mr_tree_get_string(map, keys[i]))
                        mr_tree_set(entry, mr_tree_get_string(map, keys[i]), NULL);
}

static void find_references(const char *field, const MrTree *tree, MrTree *found) {
        const bool is_map = mr_tree_type(tree) == MR_TREE_MAP;

        /* Users choose the keys of these maps. */
        if (mr_tree_size(tree) == 0 || mr_matches(field, "config|metadata|volumeAttributes"))
                return;
        if (is_map)
                add_reference(field, tree, found);
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                find_references(is_map ? mr_tree_key(tree, i) : field, mr_tree_at(tree, i), found);
}

void mr_find_references(const MrTree *spec, MrTree *found) {
        find_references("", spec, found);
}
