/* Wrong indentation puts a field one level too high or too low. Removing it would lose a setting.
 */

#include "misplaced.h"

#include <string.h>

#include "schema/warn.h"
#include "str.h"
#include "tree/yaml-cause.h"

typedef struct Search {
        const char *parent, *key; /* the parent's path has "[]" for each index */
        bool is_option;           /* the key has dots */
        bool is_done;
        MrBuf places;
} Search;

static bool is_child(const char *path, const char *parent) {
        size_t n = strlen(parent);

        if (n == 0)
                return !strchr(path, '.');
        return mr_starts_with(path, parent) && path[n] == '.' && !strchr(path + n + 1, '.');
}

static void consider(void *userdata, const MrKind *kind _unused_, const char *path,
                     const MrField *field, unsigned flags) {
        Search *search = userdata;
        const char *dot = strrchr(path, '.');

        if (search->is_done || !mr_streq(field->name, search->is_option ? "config" : search->key) ||
            !dot || !mr_starts_with(path, "spec") || flags & MR_OBSOLETE)
                return;
        _cleanup_free_ char *parent = mr_strndup(path, (size_t) (dot - path));
        if (search->is_option && mr_streq(parent, search->parent)) {
                mr_buf_clear(&search->places);
                mr_buf_puts(&search->places, path);
                search->is_done = true;
        } else if (is_child(parent, search->parent) || is_child(search->parent, parent))
                mr_buf_printf(&search->places, "%s%s", search->places.size > 0 ? " or " : "",
                              search->is_option ? path : parent);
}

/* NULL: there is no better advice. */
static char *advice_for(const Registry *registry, const MrKind *kind, const char *path) {
        const char *quoted = strstr(path, "[\""), *end = quoted ? quoted : strrchr(path, '.');
        _cleanup_buf_ MrBuf parent = {};

        if (value_cause(path))
                return mr_strf("its name holds %s", value_cause(path));
        if (mr_matches(path, "labels|annotations|namespace"))
                return mr_strdup("move it below metadata");
        if (quoted && mr_starts_with(path, "metadata["))
                return mr_strdup("move it below metadata.labels or metadata.annotations");
        for (const char *c = path; end && c < end; c += *c == '[' ? strcspn(c, "]") : 1)
                mr_buf_putc(&parent, *c);
        Search search = {.parent = mr_buf_text(&parent),
                         .key = end ? end + 1 : path,
                         .is_option = quoted && strchr(quoted, '.') && !strchr(quoted, '/')};
        registry_walk(registry, kind, consider, &search);
        char *advice =
                search.places.size > 0 ? mr_strf("move it below %s", search.places.data) : NULL;
        mr_buf_done(&search.places);
        return advice;
}

void misplaced_explain(const Registry *registry, Document *document) {
        for (size_t i = 0; i < mr_tree_size(document->warnings); i++) {
                MrTree *warning = mr_tree_at(document->warnings, i);
                const bool is_unexplained = mr_tree_get(warning, WARNING_UNEXPLAINED);
                mr_tree_remove(warning, WARNING_UNEXPLAINED);
                if (!is_unexplained || i >= MR_WARNINGS_MAX)
                        continue;
                _cleanup_free_ char *advice = advice_for(registry, document->resource.kind,
                                                         mr_tree_get_string(warning, "path"));
                _cleanup_free_ char *message =
                        advice ? mr_strf("unknown field, ignored; %s", advice) : NULL;
                mr_tree_set_string(warning, "message", message);
        }
}
