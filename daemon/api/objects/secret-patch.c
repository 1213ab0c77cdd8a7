/* Patches a Secret. The store keeps stringData and CA keys, but clients see only the other keys,
 * all in data. */

#include <errno.h>

#include "api/objects/objects.h"
#include "sdk/str.h"

static const MrTree *value_of(const MrTree *secret, const char *field, const char *key) {
        return mr_tree_get(mr_tree_get(secret, field), key);
}

/* Gives the keys that the patch left alone their stored form again, hidden ones too. */
static void restore(MrTree *patched, const MrTree *shown, const MrTree *stored, const char *field) {
        const MrTree *values = mr_tree_get(stored, field);

        for (size_t i = 0; i < mr_tree_size(values); i++) {
                const char *key = mr_tree_key(values, i);
                if (!value_of(patched, "stringData", key) &&
                    mr_streq(mr_tree_string(value_of(patched, "data", key)),
                             mr_tree_string(value_of(shown, "data", key))))
                        mr_tree_set(mr_tree_need_map(patched, field), key,
                                    mr_tree_copy(mr_tree_at(values, i)));
        }
}

static void remove_keys(MrTree *map, const MrTree *keys) {
        for (size_t i = 0; mr_tree_type(keys) == MR_TREE_MAP && i < mr_tree_size(keys); i++)
                if (mr_tree_get(map, mr_tree_key(keys, i)))
                        mr_tree_remove(map, mr_tree_key(keys, i));
}

/* On the stored form, a JSON patch could copy a CA key to another name. */
static int patch_as_shown(Call *call, MrTree **secret) {
        _cleanup_(mr_tree_freep) MrTree *stored = TAKE(*secret), *shown = mr_tree_copy(stored);

        api_hide_values(shown);
        *secret = mr_tree_copy(shown);
        if (call_patch(call, secret) < 0)
                return -EINVAL;
        restore(*secret, shown, stored, "stringData");
        restore(*secret, shown, stored, "data");
        MrTree *data = mr_tree_get(*secret, "data");
        remove_keys(data, mr_tree_get(*secret, "stringData"));
        if (mr_tree_type(data) == MR_TREE_MAP && mr_tree_size(data) == 0 &&
            !mr_tree_get(stored, "data"))
                mr_tree_remove(*secret, "data");
        return 0;
}

int call_patch_secret(Call *call, MrTree **secret) {
        _cleanup_(mr_tree_freep) MrTree *patch = NULL;

        if (!mr_streq(call->request->content_type, MERGE_PATCH))
                return patch_as_shown(call, secret);
        if (call_body(call, &patch) < 0)
                return -EINVAL;
        /* The old text would override the new data. */
        remove_keys(mr_tree_get(*secret, "stringData"), mr_tree_get(patch, "data"));
        *secret = mr_tree_merge_patch(*secret, patch);
        return 0;
}
