/* Collects and prints what will differ and what blocks. */

#include "private.h"

static void add(MrTree *map, const char *who, const char *format, va_list args) _printf_(3, 0);
static void add(MrTree *map, const char *who, const char *format, va_list args) {
        _cleanup_free_ char *text = mr_vstrf(format, args);
        MrTree *list = mr_tree_need_list(map, text);

        if (who && !mr_tree_has_string(list, who))
                mr_tree_append(list, mr_tree_new_string(who));
}

void survey_note(Survey *survey, const char *who, const char *format, ...) {
        va_list args;

        va_start(args, format);
        add(survey->out.notes, who, format, args);
        va_end(args);
}

void survey_block(Survey *survey, const char *who, const char *format, ...) {
        va_list args;

        va_start(args, format);
        add(survey->out.blockers, who, format, args);
        va_end(args);
}

/* Any user of a host may have written the text, so it must not control the terminal. */
static void put_text(const char *text, MrBuf *out) {
        for (; text && *text; text++)
                mr_buf_putc(out, (char) ((unsigned char) *text < ' ' ? '?' : *text));
}

static void join(const MrTree *tree, const char *separator, MrBuf *out) {
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                mr_buf_puts(out, i > 0 ? separator : "");
                put_text(mr_tree_type(tree) == MR_TREE_MAP ? mr_tree_key(tree, i)
                                                           : mr_tree_string(mr_tree_at(tree, i)),
                         out);
        }
}

const char *survey_join(Survey *survey, const MrTree *tree, const char *separator) {
        _cleanup_buf_ MrBuf text = {};

        join(tree, separator, &text);
        return mr_arena_strdup(survey->arena, mr_buf_text(&text));
}

static void put_findings(const char *title, const MrTree *map, MrBuf *out) {
        if (mr_tree_size(map) > 0)
                mr_buf_printf(out, "%s:\n", title);
        MR_TREE_EACH (who, map) {
                mr_buf_puts(out, "  - ");
                put_text(mr_tree_key(map, who_at), out);
                mr_buf_puts(out, mr_tree_size(who) > 0 ? "\n    (" : "");
                join(who, ", ", out);
                mr_buf_puts(out, mr_tree_size(who) > 0 ? ")\n" : "\n");
        }
}

void translation_report(const Translation *translation, MrBuf *out) {
        if (mr_tree_size(translation->nodes) > 0) {
                mr_buf_puts(out, "Nodes:\n  ");
                join(translation->nodes, "\n  ", out);
                mr_buf_putc(out, '\n');
        }
        put_findings("What will differ", translation->notes, out);
        put_findings("What blocks the adoption", translation->blockers, out);
}
