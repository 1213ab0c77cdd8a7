#include "answer.h"

#include <errno.h>
#include <string.h>

#include "alloc.h"
#include "internal/unreadable.h"
#include "str.h"

/* Each level reads its text again, so a refused value below this level is left out as a whole. */
#define SPLIT_DEPTH_MAX 8U

typedef struct Span {
        const char *begin, *end;
        unsigned depth; /* of its maps and lists */
} Span;

/* The object that is being read. */
typedef struct Salvage {
        MrBuf path;
        MrError fault;   /* the last one */
        size_t n_faults; /* also those that do not count */
        bool *is_broken; /* the answer is not JSON */
} Salvage;

static const char *skip_space(const char *at, const char *end) {
        while (at < end && *at && strchr(" \t\r\n", *at))
                at++;
        return at;
}

/* Finds the end of a key or a value. Jansson checks the rest of its syntax. */
static Span span_at(const char *at, const char *end) {
        Span span = {.begin = skip_space(at, end)};
        bool in_string = false;
        unsigned depth = 0;

        for (at = span.begin; at < end; at++) {
                if (in_string && *at == '\\' && at + 1 < end)
                        at++;
                else if (in_string || *at == '"')
                        in_string = in_string != (*at == '"');
                else if (depth == 0 && *at && strchr(",:]}", *at))
                        break;
                else if (*at == '[' || *at == '{')
                        span.depth += ++depth > span.depth;
                else if (*at == ']' || *at == '}')
                        depth--;
        }
        span.end = at;
        return span;
}

static MrTree *read_whole(Span span, unsigned level, MrError *err) {
        MrTree *tree = NULL;

        if (level + span.depth > MR_DEPTH_MAX)
                (void) mr_fail(err, MR_INVALID, NULL, "nested deeper than %u levels; flatten it",
                               MR_DEPTH_MAX);
        else if (mr_json_read(span.begin, (size_t) (span.end - span.begin), NULL, &tree, err) < 0)
                return NULL;
        return tree;
}

/* A user cannot correct the parts that the server and the daemon write. */
static void note_fault(Salvage *salvage, const char *message) {
        salvage->n_faults++;
        if (mr_matches(mr_buf_text(&salvage->path), "(status|metadata[.]managedFields)([.[].*)?"))
                return;
        mr_error_done(&salvage->fault);
        (void) mr_fail(&salvage->fault, MR_INVALID, salvage->path.size ? salvage->path.data : NULL,
                       "%s", message);
}

static MrTree *read_object(Span span, bool *is_broken);
static MrTree *read_value(Salvage *salvage, Span span, unsigned level);

/* Depths count from the start of an object, so an item and an event's object begin anew. */
static void read_member(Salvage *salvage, MrTree *parent, const char *key, Span value,
                        unsigned level) {
        const size_t path_size = salvage->path.size;

        if (key)
                mr_tree_path_key(&salvage->path, key);
        else
                mr_tree_path_index(&salvage->path, mr_tree_size(parent));
        const char *path = mr_buf_text(&salvage->path);
        const bool is_object = key ? level == 1 && mr_streq(key, "object")
                                   : level == 2 && mr_starts_with(path, "items[");
        MrTree *tree = is_object ? read_object(value, salvage->is_broken)
                                 : read_value(salvage, value, level);
        if (!key)
                mr_tree_append(parent, tree);
        else if (tree)
                mr_tree_set(parent, key, tree);
        salvage->path.data[salvage->path.size = path_size] = '\0';
}

/* Reads the members of a map or a list one by one. */
static MrTree *read_members(Salvage *salvage, Span span, unsigned level) {
        const bool is_map = *span.begin == '{';
        MrTree *tree = is_map ? mr_tree_new_map() : mr_tree_new_list();
        const char *at = span.begin;

        do {
                Span key = {}, value = span_at(at + 1, span.end);
                if (is_map && value.end < span.end && *value.end == ':') {
                        key = value;
                        value = span_at(key.end + 1, span.end);
                }
                at = value.end;
                _cleanup_(mr_tree_freep) MrTree *name = key.begin ? read_whole(key, 0, NULL) : NULL;
                if (value.begin == value.end || is_map != !!key.begin)
                        *salvage->is_broken = true;
                else if (is_map && !mr_tree_string(name))
                        note_fault(salvage, "a key contains a NUL character; remove it");
                else if (is_map && strlen(mr_tree_string(name)) > MR_KEY_MAX)
                        note_fault(salvage, "a key is longer than 1024 bytes; shorten it");
                else
                        read_member(salvage, tree, mr_tree_string(name), value, level + 1);
        } while (at < span.end && *at == ',' && !*salvage->is_broken);
        *salvage->is_broken |= at == span.end || *at != (is_map ? '}' : ']') ||
                               skip_space(at + 1, span.end) != span.end;
        return tree;
}

/* Returns NULL if nothing of the value can be read. */
static MrTree *read_value(Salvage *salvage, Span span, unsigned level) {
        _cleanup_error_ MrError err = {};
        MrTree *tree = read_whole(span, level, &err);

        if (tree)
                return tree;
        const size_t n_faults = salvage->n_faults;
        if (span.depth > 0 && strchr("[{", *span.begin) && level < SPLIT_DEPTH_MAX)
                tree = read_members(salvage, span, level);
        if (salvage->n_faults == n_faults)
                note_fault(salvage, err.message);
        return tree;
}

static MrTree *read_object(Span span, bool *is_broken) {
        Salvage salvage = {.is_broken = is_broken};
        MrTree *object = read_value(&salvage, span, 0), *metadata = mr_tree_get(object, "metadata");

        if (salvage.fault.message && mr_tree_type(metadata) == MR_TREE_MAP) {
                _cleanup_free_ char *text = mr_error_text(&salvage.fault);
                mr_tree_set_string(metadata, MR_UNREADABLE, text);
        }
        mr_buf_done(&salvage.path);
        mr_error_done(&salvage.fault);
        return object;
}

int answer_read(const char *text, size_t size, MrTree **ret, MrError *err) {
        if (mr_json_read(text, size, NULL, ret, NULL) >= 0)
                return 0;
        const Span span = span_at(text, text + size);
        bool is_broken = span.end != text + size;
        _cleanup_(mr_tree_freep) MrTree *answer = read_object(span, &is_broken);

        if (is_broken || mr_tree_type(answer) != MR_TREE_MAP) {
                (void) mr_fail(err, MR_TRANSIENT, NULL, "the answer of the API server is not JSON");
                return -EBADMSG;
        }
        *ret = TAKE(answer);
        return 0;
}
