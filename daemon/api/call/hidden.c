/* A CA key is never returned, because it can sign certificates for any node or user. */

#include <string.h>

#include "api/call/call.h"
#include "model/ca-key-rule.h"
#include "sdk/str.h"

bool api_is_authority(const char *name) {
        return mr_ends_with(name, "-cluster-ca") || mr_ends_with(name, "-clients-ca");
}

bool api_is_hidden(const char *name, const char *key) {
        return mr_streq(key, "ca.key") || mr_is_ca_key(NULL, name, key) ||
               (api_is_authority(name) && mr_ends_with(key, ".key"));
}

static const MrTree *value_of(const MrTree *secret, const char *key) {
        return mr_tree_get(mr_tree_get(secret, "stringData"), key)
                       ?: mr_tree_get(mr_tree_get(secret, "data"), key);
}

/* Beside the key of a CA, any value but a certificate may be that key in another form. */
static bool may_repeat_key(const char *name, const MrTree *secret, const char *key) {
        _cleanup_(mr_buf_wipe) MrBuf value = {}, line = {};
        const char *text = mr_tree_string(value_of(secret, key));

        if (!text || !facts_names_authority(NULL, name) || !value_of(secret, "ca.key"))
                return false;
        for (; *text; text++)
                if (*text != '\n' && *text != '\r')
                        mr_buf_putc(&line, *text);
        bool is_encoded = mr_unbase64(mr_buf_text(&line), line.size, &value) >= 0;
        return !document_is_certificate(is_encoded ? &value : &line);
}

/* In a user's Secret, a base64 value may span several lines. */
static void join_lines(MrTree *data, const char *key) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        const char *value = mr_tree_get_string(data, key);

        for (; value && *value; value++)
                if (*value != '\n' && *value != '\r')
                        mr_buf_putc(&text, *value);
        mr_tree_set_string(data, key, mr_buf_text(&text));
}

void api_hide_values(MrTree *object) {
        const char *name = mr_tree_get_string(mr_tree_get(object, "metadata"), "name");

        if (!mr_streq(mr_tree_get_string(object, "kind"), "Secret") ||
            !mr_streq(mr_tree_get_string(object, "apiVersion"), "v1"))
                return;
        bool has_key = facts_names_authority(NULL, name) && value_of(object, "ca.key");
        const MrTree *texts = mr_tree_get(object, "stringData");
        MrTree *data = mr_tree_type(mr_tree_get(object, "data")) == MR_TREE_MAP
                               ? mr_tree_get(object, "data")
                               : mr_tree_set(object, "data", mr_tree_new_map());
        for (size_t i = 0; i < mr_tree_size(data); i++)
                join_lines(data, mr_tree_key(data, i));
        for (size_t i = 0; i < mr_tree_size(texts); i++) {
                _cleanup_(mr_buf_wipe) MrBuf text = {};
                const char *value = mr_tree_string(mr_tree_at(texts, i));
                mr_base64(value ? value : "", value ? strlen(value) : 0, &text);
                mr_tree_set_string(data, mr_tree_key(texts, i), mr_buf_text(&text));
        }
        mr_tree_remove(object, "stringData");
        /* ca.key decides about the others, so it goes after them. */
        for (size_t i = mr_tree_size(data); i-- > 0;)
                if (!api_is_hidden(name, mr_tree_key(data, i)) &&
                    may_repeat_key(name, object, mr_tree_key(data, i)))
                        mr_tree_remove_at(data, i);
        for (size_t i = mr_tree_size(data); i > 0; i--)
                if (api_is_hidden(name, mr_tree_key(data, i - 1)))
                        mr_tree_remove_at(data, i - 1);
        /* kubectl keeps a copy of the whole Secret there. */
        MrTree *annotations = mr_tree_find(object, "metadata.annotations", false);
        const char *applied = mr_tree_get_string(annotations, LAST_APPLIED);
        if (applied &&
            (has_key || strstr(applied, api_is_authority(name) ? ".key\"" : "\"ca.key\"")))
                mr_tree_remove(annotations, LAST_APPLIED);
}

/* Returns how many hidden keys there are. With a NULL `to`, it only counts. */
static size_t copy_hidden(const char *name, const MrTree *from, MrTree *to) {
        static const char *const fields[] = {"data", "stringData"};
        size_t n = 0;

        for (size_t f = 0; f < MR_ELEMENTS(fields); f++) {
                const MrTree *values = mr_tree_get(from, fields[f]);
                for (size_t i = 0; mr_tree_type(values) == MR_TREE_MAP && i < mr_tree_size(values);
                     i++) {
                        const char *key = mr_tree_key(values, i);
                        if (!api_is_hidden(name, key) &&
                            (!may_repeat_key(name, from, key) || value_of(to, key)))
                                continue;
                        n++;
                        /* A field of the wrong type stays, so that validation refuses it. */
                        MrTreeType type = mr_tree_type(mr_tree_get(to, fields[f]));
                        if (to && (type == MR_TREE_MAP || type == MR_TREE_NULL))
                                mr_tree_set(mr_tree_need_map(to, fields[f]), key,
                                            mr_tree_copy(mr_tree_at(values, i)));
                }
        }
        return n;
}

void call_keep_hidden(const Call *call, MrTree *object) {
        _cleanup_resource_ StoreResource stored = {};

        if (mr_streq(call->kind->name, "Secret") && copy_hidden(call->name, object, NULL) == 0 &&
            store_get(call->api->store, "Secret", call->ns, call->name, &stored, NULL) >= 0 &&
            !api_metadata(stored.tree, "deletionTimestamp"))
                copy_hidden(call->name, stored.tree, object);
}
