#include "flaws.h"

#include <limits.h>
#include <string.h>

#include "str.h"
#include "tree/yaml-parts.h"

static char *key_as_written(const MrKind *kind, const char *ns, const MrTree *tree) {
        const MrTree *metadata = mr_tree_get(tree, "metadata");

        ns = kind && kind->is_global ? NULL : mr_tree_get_string(metadata, "namespace") ?: ns;
        return mr_strf("%.63s/%.253s/%.500s", kind ? kind->name : mr_tree_get_string(tree, "kind") ?: "?", ns ?: "default", mr_tree_get_string(metadata, "name") ?: "?");
}

void flaws_add(MrTree *flaws, const MrKind *kind, const char *ns, const char *source,
               MrTree *take_tree, const MrError *err) {
        _cleanup_free_ char *key = key_as_written(kind, ns, take_tree);
        MrTree *flaw = mr_tree_append(mr_tree_need_list(flaws, key), mr_tree_new_map());

        mr_tree_set(flaw, "tree", take_tree);
        mr_tree_set_string(flaw, "source", source);
        if (kind && kind->is_data)
                mr_tree_set_bool(flaw, "is_data", true);
        for (; err; err = err->next) {
                _cleanup_free_ char *text = mr_error_text_one(err);
                MrTree *entry =
                        mr_tree_append(mr_tree_need_list(flaw, "errors"), mr_tree_new_map());
                mr_tree_set_string(entry, "path", err->path ?: "");
                mr_tree_set_string(entry, "text", text);
        }
}

/* Argo CD skips a file with "+argocd:skip-file-rendering" anywhere, and ytt runs each "#@". */
static const char *find_mark(const char *text) {
        if (strstr(text, "+argocd:"))
                return "+argocd:";
        return strstr(text, "#@ ") || strstr(text, "#@overlay/") ? "#@" : NULL;
}

int flaws_note_text(Documents *documents, const char *source, MrBuf *text, int r, MrError *err) {
        char digest[MR_DIGEST_MAX];

        documents->parsed = documents->parsed ?: mr_tree_new_map();
        if (r >= 0)
                mr_tree_set(documents->parsed, source,
                            mr_tree_new_string(find_mark(mr_buf_text(text))));
        if (r >= 0 || !err)
                return r;
        mr_digest(mr_buf_text(text), text->size, digest);
        if (documents->former && !mr_tree_get(documents->former->unparsed, digest))
                return r;
        _cleanup_free_ char *error = mr_error_text_one(err);
        documents->unparsed = documents->unparsed ?: mr_tree_new_map();
        MrTree *entry = mr_tree_need_map(documents->unparsed, digest);
        mr_tree_set_string(entry, "source", source);
        mr_tree_set_string(entry, "error", error);
        mr_error_done(err);
        return 0;
}

static bool is_any(const MrTree *tree _unused_, const void *userdata _unused_) {
        return true;
}

MrTree *flaws_read_repeats(const char *text, size_t size) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        return read_yaml_parts(text, size, NULL, (YamlSkip){is_any}, &list, NULL, NULL) < 0
                       ? NULL
                       : TAKE(list);
}

static void skip_to(Excerpt *rest, unsigned line) {
        while (rest->line < line && rest->text < rest->end)
                rest->line += *rest->text++ == '\n';
}

Excerpt flaws_cut(Excerpt *rest, const MrTree *list, size_t i) {
        skip_to(rest, mr_tree_line(mr_tree_at(list, i)));
        Excerpt part = *rest;

        skip_to(rest, mr_tree_line(mr_tree_at(list, i + 1)) ?: UINT_MAX);
        part.end = rest->text;
        return part;
}

void flaws_find_repeats(Excerpt document, const char *source, MrError *ret) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        if (mr_yaml_read(document.text, (size_t) (document.end - document.text), source, &list,
                         NULL, ret) >= 0)
                return;
        for (MrError *one = ret; one; one = one->next)
                one->line += document.line - 1;
}

bool flaws_are_in_items(const MrError *repeats, const MrTree *items) {
        size_t n = 0;

        for (; repeats; repeats = repeats->next)
                if (++n >= MR_ERRORS_MAX || repeats->line < mr_tree_line(mr_tree_at(items, 0)))
                        return false;
        for (size_t i = 1; i < mr_tree_size(items); i++)
                if (mr_tree_line(mr_tree_at(items, i)) <= mr_tree_line(mr_tree_at(items, i - 1)))
                        return false;
        return mr_tree_type(items) == MR_TREE_LIST && mr_tree_size(items) > 0;
}

/* Comments, empty lines, line ends and a byte order mark are no edit. */
static void put_content(Excerpt lines, MrBuf *out) {
        _cleanup_free_ char *copy = mr_strndup(lines.text, (size_t) (lines.end - lines.text));
        char *rest = copy + (mr_starts_with(copy, "\xef\xbb\xbf") ? 3 : 0);

        for (const char *line; (line = strsep(&rest, "\r\n"));)
                if (!strchr("#", line[strspn(line, "- \t")]))
                        mr_buf_printf(out, "%s\n", line);
}

bool flaws_mark_repeat(Excerpt lines, MrTree *tree, const MrError *repeats, MrError *ret) {
        _cleanup_buf_ MrBuf content = {};
        char digest[MR_DIGEST_MAX];
        Excerpt after = lines;

        skip_to(&after, UINT_MAX);
        after.line += lines.end > lines.text && lines.end[-1] != '\n';
        while (repeats && (repeats->line < lines.line || repeats->line >= after.line))
                repeats = repeats->next;
        if (!repeats)
                return false;
        put_content(lines, &content);
        mr_digest(mr_buf_text(&content), content.size, digest);
        if (mr_tree_type(tree) == MR_TREE_MAP)
                mr_tree_set_string(tree, "text", digest);
        mr_error_at(ret,
                    mr_fail(ret, MR_INVALID, NULL, "this key is written twice; remove one of them"),
                    repeats->source, repeats->line, repeats->column);
        return true;
}
