/* Writes block-style YAML with libyaml's emitter, of which kubectl's is a port. The output must
 * read back as an equal tree. */

#include <string.h>
#include <yaml.h>

#include "alloc.h"
#include "internal/utf8.h"
#include "tree-node.h"

#define QUOTED_MAX 80U

static int take_output(void *out, unsigned char *bytes, size_t size) {
        mr_buf_append(out, bytes, size);
        return 1;
}

/* With valid UTF-8, only a lack of memory makes libyaml fail. */
static void emit(yaml_emitter_t *emitter, int is_made, yaml_event_t *take_event) {
        if (!is_made || !yaml_emitter_emit(emitter, take_event))
                abort();
}

/* Appends at most `limit` characters, with U+FFFD for each byte that is not UTF-8. Returns whether
 * that is all. */
static bool append_valid(const char *text, size_t limit, MrBuf *out) {
        for (const char *end = text + strlen(text); text < end && limit > 0; limit--) {
                uint32_t c;
                const size_t n = mr_utf8_decode(text, (size_t) (end - text), &c);
                mr_buf_append(out, n > 0 ? text : "\uFFFD", n > 0 ? n : strlen("\uFFFD"));
                text += n > 0 ? n : 1;
        }
        return !*text;
}

/* The emitter takes a safer style if the text needs one. */
static void emit_text(yaml_emitter_t *emitter, const char *text, yaml_scalar_style_t style) {
        _cleanup_(mr_buf_wipe) MrBuf valid = {};
        yaml_event_t event;

        if (!mr_utf8_is_valid(text, strlen(text))) {
                (void) append_valid(text, SIZE_MAX, &valid);
                text = mr_buf_text(&valid);
        }
        emit(emitter,
             yaml_scalar_event_initialize(&event, NULL, NULL, (const yaml_char_t *) text, -1, true,
                                          true, style),
             &event);
}

/* The emitter knows no types, so it would leave "on" or "1e3" plain. It would also leave Unicode's
 * line separators as they are, which readers of YAML 1.1 and 1.2 take differently. */
static void emit_string(yaml_emitter_t *emitter, const char *text) {
        const bool needs_quotes =
                scalar_is_ambiguous(text) || strstr(text, "\u2028") || strstr(text, "\u2029");

        emit_text(emitter, text,
                  needs_quotes         ? YAML_DOUBLE_QUOTED_SCALAR_STYLE
                  : strchr(text, '\n') ? YAML_LITERAL_SCALAR_STYLE
                                       : YAML_PLAIN_SCALAR_STYLE);
}

static void emit_tree(yaml_emitter_t *emitter, const MrTree *tree) {
        const bool is_map = mr_tree_type(tree) == MR_TREE_MAP;
        _cleanup_buf_ MrBuf text = {};
        yaml_event_t event;

        if (mr_tree_string(tree))
                return emit_string(emitter, mr_tree_string(tree));
        if (!is_map && mr_tree_type(tree) != MR_TREE_LIST) {
                emit_text(emitter, mr_tree_text(tree, &text) ? text.data : "null",
                          YAML_PLAIN_SCALAR_STYLE);
                return;
        }
        emit(emitter,
             is_map ? yaml_mapping_start_event_initialize(&event, NULL, NULL, true,
                                                          YAML_BLOCK_MAPPING_STYLE)
                    : yaml_sequence_start_event_initialize(&event, NULL, NULL, true,
                                                           YAML_BLOCK_SEQUENCE_STYLE),
             &event);
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                if (is_map)
                        emit_string(emitter, mr_tree_key(tree, i));
                emit_tree(emitter, mr_tree_at(tree, i));
        }
        emit(emitter,
             is_map ? yaml_mapping_end_event_initialize(&event)
                    : yaml_sequence_end_event_initialize(&event),
             &event);
}

static void document_begin(yaml_emitter_t *emitter, MrBuf *out) {
        yaml_event_t event;

        if (!yaml_emitter_initialize(emitter))
                abort();
        yaml_emitter_set_output(emitter, take_output, out);
        yaml_emitter_set_unicode(emitter, true);
        yaml_emitter_set_width(emitter, -1);
        emit(emitter, yaml_stream_start_event_initialize(&event, YAML_UTF8_ENCODING), &event);
        emit(emitter, yaml_document_start_event_initialize(&event, NULL, NULL, NULL, true), &event);
}

/* The stream gets no end. That could write "...", and callers append more keys. */
static void document_end(yaml_emitter_t *emitter) {
        yaml_event_t event;

        emit(emitter, yaml_document_end_event_initialize(&event, true), &event);
        yaml_emitter_delete(emitter);
}

void mr_yaml_write(const MrTree *tree, MrBuf *out) {
        yaml_emitter_t emitter;

        document_begin(&emitter, out);
        emit_tree(&emitter, tree);
        document_end(&emitter);
}

void mr_text_quote(const char *text, MrBuf *out) {
        _cleanup_buf_ MrBuf line = {};
        _cleanup_(mr_buf_wipe) MrBuf start = {};
        const bool is_all = append_valid(text, QUOTED_MAX, &start);
        yaml_emitter_t emitter;

        document_begin(&emitter, &line);
        emit_text(&emitter, mr_buf_text(&start), YAML_DOUBLE_QUOTED_SCALAR_STYLE);
        document_end(&emitter);
        mr_buf_append(out, line.data, strcspn(mr_buf_text(&line), "\n"));
        mr_buf_puts(out, is_all ? "" : "…");
}
