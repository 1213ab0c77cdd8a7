/* The variables that Flux puts in place of "${NAME}". Their values are in an applier's postBuild,
 * or in a ConfigMap or Secret. */

#include <ctype.h>
#include <string.h>

#include "internal/assumed.h"
#include "private.h"
#include "sdk/str.h"

char *variables_text(const Documents *documents) {
        MrBuf text = {};

        for (size_t i = 0; i < documents->n; i++)
                if (!documents->items[i]->resource.kind->is_data)
                        mr_json_write(documents->items[i]->tree, 0, &text);
        for (size_t i = 0; i < mr_tree_size(documents->flaws); i++) {
                const MrTree *list = mr_tree_at(documents->flaws, i);
                for (size_t k = 0; k < mr_tree_size(list); k++)
                        if (!mr_tree_get(mr_tree_at(list, k), "is_data"))
                                mr_json_write(mr_tree_get(mr_tree_at(list, k), "tree"), 0, &text);
        }
        return mr_buf_take(&text) ?: mr_strdup("");
}

static bool is_used(const char *text, const char *name) {
        _cleanup_free_ char *start = mr_strf("${%s", name);

        while ((text = strstr(text, start))) {
                text += strlen(start);
                if (!isalnum((unsigned char) *text) && *text != '_')
                        return true;
        }
        return false;
}

MrTree *variables_used(const MrTree *post_build, const char *text) {
        if (!strstr(text, "${"))
                return NULL;
        MrTree *copy = mr_tree_copy(post_build), *values = mr_tree_get(copy, "substitute");
        /* With any variable, Flux also replaces the placeholders that have no value. */
        if (mr_tree_size(values) + mr_tree_size(mr_tree_get(copy, "substituteFrom")) > 0)
                mr_tree_set_bool(copy, "is_on", true);
        for (size_t i = mr_tree_size(values); i-- > 0;)
                if (!is_used(text, mr_tree_key(values, i) ?: ""))
                        mr_tree_remove_at(values, i);
        return copy;
}

static void add_values(const MrTree *document, const char *text, MrTree *all) {
        static const char *const fields[] = {"data", "stringData"};
        const char *kind = mr_tree_get_string(document, "kind");

        for (size_t k = 0; k < MR_ELEMENTS(fields); k++) {
                const MrTree *data = mr_tree_get(document, fields[k]);
                for (size_t i = 0; mr_tree_key(data, i); i++) {
                        char digest[MR_DIGEST_MAX];
                        if (!is_used(text, mr_tree_key(data, i)))
                                continue;
                        mr_tree_digest(mr_tree_at(data, i), digest);
                        mr_tree_set(
                                mr_tree_need_map(mr_tree_need_map(all, mr_tree_key(data, i)), kind),
                                digest, NULL);
                }
        }
}

/* Variable → kind → the set of the digests of its values. */
static MrTree *values_of(const Survey *survey) {
        const Documents *documents = survey->documents;
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < documents->n; i++)
                if (documents->items[i]->resource.kind->is_data)
                        add_values(documents->items[i]->tree, survey->used, all);
        for (size_t i = 0; i < mr_tree_size(documents->flaws); i++) {
                const MrTree *list = mr_tree_at(documents->flaws, i);
                for (size_t k = 0; k < mr_tree_size(list); k++)
                        if (mr_tree_get(mr_tree_at(list, k), "is_data"))
                                add_values(mr_tree_get(mr_tree_at(list, k), "tree"), survey->used,
                                           all);
        }
        return all;
}

/* A code is posted in public, so the values of a Secret stay out of it. */
void variables_compare(const Sides *sides) {
        _cleanup_(mr_tree_freep) MrTree *old = values_of(&sides->old),
                                        *next = values_of(&sides->next);
        _cleanup_free_ char *still_used = variables_text(sides->next.documents);

        for (size_t i = 0, n = mr_tree_size(old); i < n + mr_tree_size(next); i++) {
                const char *name = i < n ? mr_tree_key(old, i) : mr_tree_key(next, i - n);
                const MrTree *from = mr_tree_get(old, name), *to = mr_tree_get(next, name);
                if (mr_tree_equal(from, to) || !is_used(still_used, name))
                        continue;
                before_add(
                        sides->report, MR_UNKNOWN, NULL,
                        "a ConfigMap or Secret changes the value of ${%s}; check its uses by hand",
                        name);
                before_note_edit(sides->report, mr_tree_get(from, "ConfigMap"),
                                 mr_tree_get(to, "ConfigMap"));
        }
}
