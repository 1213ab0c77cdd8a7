/* A packed body is a list: [JSON], or [DIFFERENCES, MODEL] where the model is of the first form.
 *
 * Both texts are cut into pieces that end after a quote. For each piece that differs, DIFFERENCES
 * has the number of equal pieces before it, a colon, and the piece. */

#include "packed.h"

#include <stdlib.h>
#include <string.h>

#include "manifest.h"
#include "str.h"

#define MODELS_MAX 4U

static const char *text_of(const MrTree *packed) {
        return mr_tree_string(mr_tree_at(packed, 0));
}

static size_t piece_size(const char *text) {
        size_t size = strcspn(text, "\"");

        return size + (text[size] != '\0');
}

/* Returns false if the texts have different numbers of pieces. */
static bool write_differences(const char *text, const char *model, MrBuf *out) {
        size_t n_equal = 0;

        while (*text && *model) {
                size_t size = piece_size(text), model_size = piece_size(model);
                if (size == model_size && memcmp(text, model, size) == 0)
                        n_equal++;
                else {
                        mr_buf_printf(out, "%zu:%.*s", n_equal, (int) size, text);
                        n_equal = 0;
                }
                text += size;
                model += model_size;
        }
        return !*text && !*model;
}

static void write_json(const MrTree *packed, MrBuf *out) {
        const char *at = text_of(packed), *model = text_of(mr_tree_at(packed, 1));

        while (model && *at) {
                char *colon;
                const char *equal = model;
                for (size_t n = strtoul(at, &colon, 10); n > 0; n--)
                        model += piece_size(model);
                mr_buf_append(out, equal, (size_t) (model - equal));
                mr_buf_append(out, colon + 1, piece_size(colon + 1));
                at = colon + 1 + piece_size(colon + 1);
                model += piece_size(model);
        }
        mr_buf_puts(out, model ? model : at);
}

static MrTree *packed_new(const MrBuf *text) {
        MrTree *packed = mr_tree_new_list();

        mr_tree_append(packed, mr_tree_new_string(mr_buf_text(text)));
        return packed;
}

MrTree *mr_body_pack(MrTree *take_body) {
        _cleanup_(mr_tree_freep) MrTree *body = take_body;
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(body, 0, &json);
        return packed_new(&json);
}

MrTree *mr_body_unpack(const MrTree *body) {
        _cleanup_buf_ MrBuf json = {};

        if (mr_tree_type(body) != MR_TREE_LIST)
                return mr_tree_copy(body);
        write_json(body, &json);
        return mr_json_parse(mr_buf_text(&json));
}

/* NULL: no model is similar. A tree has a limited number of owners, so the list keeps the newest
 * copy of the model. The one used last comes last. */
static MrTree *pack_differences(const char *json, MrTree *models) {
        for (size_t i = mr_tree_size(models); i-- > 0;) {
                _cleanup_buf_ MrBuf text = {};
                if (!write_differences(json, text_of(mr_tree_at(models, i)), &text) ||
                    text.size > strlen(json) * 2 / 3)
                        continue;
                MrTree *packed = packed_new(&text);
                MrTree *model = mr_tree_append(packed, mr_tree_share(mr_tree_at(models, i)));
                mr_tree_remove_at(models, i);
                mr_tree_append(models, mr_tree_share(model));
                return packed;
        }
        return NULL;
}

MrTree *mr_body_pack_among(MrTree *take_body, MrTree *old, MrTree *models) {
        _cleanup_(mr_tree_freep) MrTree *whole = mr_body_pack(take_body);
        _cleanup_buf_ MrBuf before = {};

        if (old)
                write_json(old, &before);
        if (mr_streq(before.data, text_of(whole)))
                return mr_tree_share(old);
        MrTree *packed = pack_differences(text_of(whole), models);
        if (packed)
                return packed;
        if (mr_tree_size(models) == MODELS_MAX)
                mr_tree_remove_at(models, 0);
        mr_tree_append(models, mr_tree_share(whole));
        return TAKE(whole);
}
