#include "keep.h"

#include <string.h>

#include "internal/authorities.h"
#include "owned.h"

static MrTree *values_of(const MrTree *data) {
        MrTree *values = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(data); i++) {
                const char *key = mr_tree_key(data, i);
                const char *text = mr_tree_string(mr_tree_at(data, i));
                _cleanup_(mr_buf_wipe) MrBuf bytes = {};
                if (text && owned_is_binary(key))
                        mr_tree_set_string(values, key, text);
                else if (text && mr_unbase64(text, strlen(text), &bytes) >= 0)
                        mr_tree_set_string(values, key, mr_buf_text(&bytes));
        }
        return values;
}

static bool is_left(const MrTree *owners) {
        for (size_t i = 0; i < mr_tree_size(owners); i++)
                if (!mr_streq(mr_tree_get_string(mr_tree_at(owners, i), "kind"),
                              "PersistentVolumeClaim"))
                        return false;
        return mr_tree_size(owners) > 0;
}

MrTree *keep_read(const MrTree *object) {
        const MrTree *metadata = mr_tree_get(object, "metadata"),
                     *labels = mr_tree_get(metadata, "labels");
        const char *text =
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), KEPT_ANNOTATION);
        _cleanup_(mr_tree_freep) MrTree *kept = NULL;

        if (!text || mr_json_read(text, strlen(text), NULL, &kept, NULL) < 0 ||
            mr_tree_type(kept) != MR_TREE_MAP)
                return NULL;
        mr_tree_set(kept, "values", values_of(mr_tree_get(object, "data")));
        if (labels)
                mr_tree_set(kept, "labels", mr_tree_copy(labels));
        mr_tree_remove(kept, "arrived");
        mr_tree_remove(kept, "edited");
        const MrTree *data = mr_tree_get(object, "data");
        for (size_t i = 0; i < mr_tree_size(data); i++)
                if (owned_value_is_changed(object, mr_tree_key(data, i)))
                        mr_tree_append(mr_tree_need_list(kept, "edited"),
                                       mr_tree_new_string(mr_tree_key(data, i)));
        mr_tree_remove(kept, MR_LEFT_NOTE);
        if (is_left(mr_tree_get(metadata, "ownerReferences")))
                mr_tree_set_string(kept, MR_LEFT_NOTE, "true");
        mr_tree_set_string(
                kept, "owner",
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), RESOURCE_ANNOTATION));
        return TAKE(kept);
}

void keep_note_arrival(MrTree *kept, const MrTree *object, const char *known_uid,
                       bool has_observed) {
        const char *uid = mr_tree_get_string(mr_tree_get(object, "metadata"), "uid");

        /* In the first list every object is new to us. */
        if (kept && !mr_streq(uid, known_uid) && (has_observed || !owned_is_applied(object)))
                mr_tree_set_bool(kept, "arrived", true);
}
