#include "unfilled.h"

#include <string.h>

#include "schema/warn.h"
#include "str.h"
#include "tree/yaml-cause.h"

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define WARNINGS_MAX 20

/* "${NAME}" and "${NAME:-default}" of a shell, and "{{ .Values.name }}" of Helm. Other forms belong
 * to the software: "${env:NAME}" to a config provider, and "${topic}" to a connector. */
static bool is_unfilled(const char *text) {
        for (const char *at = text; (at = strstr(at, "${"));) {
                at += 2;
                size_t n = strspn(at, CAPITALS) > 0 ? strspn(at, CAPITALS "0123456789_") : 0;
                if (n > 0 && (at[n] == '}' || mr_starts_with(at + n, ":-")))
                        return true;
        }
        for (const char *at = text; (at = strstr(at, "{{"));) {
                at += 2;
                if (mr_starts_with(at + strspn(at, "- "), ".Values."))
                        return true;
        }
        return false;
}

bool document_has_placeholder(const MrTree *value) {
        const char *text = mr_tree_string(value);

        return text && strpbrk(text, "${_<") && mr_matches(text, ".*(" UNFILLED_PATTERN ").*");
}

static void walk(const MrTree *tree, MrBuf *path, MrTree *warnings) {
        const char *text = mr_tree_string(tree);
        size_t own_size = path->size;

        if (text && is_unfilled(text))
                warning_add(
                        warnings, mr_buf_text(path), tree, "PlaceholderUnresolved",
                        "holds a placeholder of a template, which stays text; " PLACEHOLDER_ADVICE);
        for (size_t i = 0; i < mr_tree_size(tree) && mr_tree_size(warnings) < WARNINGS_MAX; i++) {
                path->size = own_size;
                if (mr_tree_type(tree) == MR_TREE_MAP)
                        mr_tree_path_key(path, mr_tree_key(tree, i));
                else
                        mr_tree_path_index(path, i);
                walk(mr_tree_at(tree, i), path, warnings);
        }
}

void unfilled_warn(const MrTree *spec, MrTree *warnings) {
        _cleanup_buf_ MrBuf path = {};

        mr_buf_puts(&path, "spec");
        walk(spec, &path, warnings);
}
