/* Reads the documents of a text. After an error, reading continues with the next document. */

#include "yaml-parts.h"

#include <string.h>

#include "alloc.h"
#include "yaml-check.h"
#include "yaml-reader.h"

static void reader_done(Reader *reader) {
        reader_clear(reader);
        free(reader->anchors);
}

static int read_document(Reader *reader, const yaml_event_t *event, MrTree **ret) {
        _cleanup_error_ MrError own = MR_ERROR_INIT;
        MrError *all = reader->err;
        unsigned n_duplicates = reader->n_duplicates;
        int before = reader->r;

        reader->err = &own;
        int r = reader_node(reader, event, 0, ret);
        reader->err = all;
        if (r >= 0 && own.message && reader->skip.is_skipped &&
            reader->skip.is_skipped(*ret, reader->skip.userdata)) {
                reader->r = before;
                reader->n_duplicates = n_duplicates;
        } else
                mr_error_add(all, &own);
        return r;
}

static int read_stream(Reader *reader, MrTree *documents) {
        for (;;) {
                _cleanup_event_ yaml_event_t event = {};
                int r = reader_next(reader, &event);
                if (r < 0)
                        return r;
                if (event.type == YAML_STREAM_END_EVENT)
                        return 0;
                if (event.type == YAML_STREAM_START_EVENT ||
                    event.type == YAML_DOCUMENT_START_EVENT)
                        continue;
                reader_clear(reader);
                if (event.type == YAML_DOCUMENT_END_EVENT)
                        continue;
                MrTree *document;
                r = read_document(reader, &event, &document);
                if (r < 0)
                        return r;
                if (mr_tree_type(document) == MR_TREE_NULL)
                        mr_tree_free(document);
                else
                        mr_tree_append(documents, document);
        }
}

/* Resumes reading at `from`. `n_lines` is the number of lines before it. */
static int read_from(Reader *reader, const char *from, unsigned n_lines, MrTree *documents) {
        if (!yaml_parser_initialize(&reader->parser))
                abort();
        yaml_parser_set_input_string(&reader->parser, (const unsigned char *) from,
                                     (size_t) (reader->text + reader->size - from));
        reader->parser.mark.line = n_lines;
        int r = read_stream(reader, documents);
        reader_clear(reader);
        yaml_parser_delete(&reader->parser);
        return r;
}

/* Returns the next "---" line at or below the last error, or NULL. */
static const char *next_document(const Reader *reader, const char *from, unsigned *n_lines) {
        const char *end = reader->text + reader->size;

        while ((from = memchr(from, '\n', (size_t) (end - from)))) {
                from++;
                (*n_lines)++;
                if (*n_lines + 1 >= reader->line && end - from > 3 && memcmp(from, "---", 3) == 0 &&
                    strchr(" \r\n", from[3]))
                        return from;
        }
        return NULL;
}

int read_yaml_parts(const char *text, size_t size, const char *source, YamlSkip skip, MrTree **ret,
                    MrTree *warnings, MrError *err) {
        MrError all = MR_ERROR_INIT;
        _cleanup_(reader_done) Reader reader = {
                .text = text, .size = size, .warnings = warnings, .err = &all, .skip = skip};
        unsigned n_lines = 0;

        *ret = mr_tree_new_list();
        int r = text_check(text, size, &all);
        const char *from = r < 0 ? NULL : text;
        for (unsigned n = 0; from && n < MR_ERRORS_MAX; n++) {
                int r_part = read_from(&reader, from, n_lines, *ret);
                r = r_part < 0 ? r_part : r;
                from = r_part < 0 && !reader.is_hopeless ? next_document(&reader, from, &n_lines)
                                                         : NULL;
        }
        /* libyaml refuses some JSON, such as an emoji that is escaped as a pair of surrogates. */
        MrTree *json = NULL;
        const bool is_json = r < 0 && mr_json_read(text, size, NULL, &json, NULL) >= 0;
        if (reader.is_hopeless || is_json) {
                mr_tree_free(*ret);
                *ret = mr_tree_new_list();
        }
        if (is_json) {
                mr_tree_append(*ret, json);
                mr_error_done(&all);
                return 0;
        }
        mr_error_place(&all, NULL);
        mr_error_at(&all, r, source, 0, 0);
        mr_error_add(err, &all);
        return r < 0 ? r : reader.r;
}

int mr_yaml_read(const char *text, size_t size, const char *source, MrTree **ret, MrTree *warnings,
                 MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        int r = read_yaml_parts(text, size, source, (YamlSkip){}, &documents, warnings, err);
        if (r >= 0)
                *ret = TAKE(documents);
        return r;
}
