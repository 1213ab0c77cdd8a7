/* The numbers are those of generated.proto in k8s.io/api and k8s.io/apimachinery. Other fields are
 * skipped, because the server sets them or they have no effect here. */

#include <errno.h>
#include <string.h>

#include "api/formats/formats.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define MAGIC "k8s" /* with its NUL */
#define FIELDS_MAX 10000U

typedef enum Type { TEXT, TEXTS, BYTES, FLAG, MESSAGE, MAP } Type;

typedef struct Row {
        unsigned number; /* 0 ends a table */
        Type type;
        const char *name;
        const struct Row *rows; /* of a MESSAGE, or of a MAP's entry */
} Row;

static const Row text_entry[] = {{1, TEXT, "key"}, {2, TEXT, "value"}, {}};
static const Row bytes_entry[] = {{1, TEXT, "key"}, {2, BYTES, "value"}, {}};
static const Row type_meta[] = {{1, TEXT, "apiVersion"}, {2, TEXT, "kind"}, {}};
static const Row metadata[] = {
        {1, TEXT, "name"},
        {3, TEXT, "namespace"},
        {5, TEXT, "uid"},
        {6, TEXT, "resourceVersion"},
        {11, MAP, "labels", text_entry},
        {12, MAP, "annotations", text_entry},
        {14, TEXTS, "finalizers"},
        {},
};
static const Row only_metadata[] = {{1, MESSAGE, "metadata", metadata}, {}};
static const Row secret[] = {
        {1, MESSAGE, "metadata", metadata}, {2, MAP, "data", bytes_entry}, {3, TEXT, "type"},
        {4, MAP, "stringData", text_entry}, {5, FLAG, "immutable"},        {},
};
static const Row config_map[] = {
        {1, MESSAGE, "metadata", metadata},
        {2, MAP, "data", text_entry},
        {3, MAP, "binaryData", bytes_entry},
        {4, FLAG, "immutable"},
        {},
};
static const Row of_resource[] = {
        {1, TEXT, "namespace"},
        {2, TEXT, "verb"},
        {3, TEXT, "group"},
        {5, TEXT, "resource"},
        {6, TEXT, "subresource"},
        {7, TEXT, "name"},
        {},
};
static const Row of_path[] = {{1, TEXT, "path"}, {2, TEXT, "verb"}, {}};
static const Row review_spec[] = {
        {1, MESSAGE, "resourceAttributes", of_resource},
        {2, MESSAGE, "nonResourceAttributes", of_path},
        {},
};
static const Row review[] = {{2, MESSAGE, "spec", review_spec}, {}};
static const Row preconditions[] = {{1, TEXT, "uid"}, {2, TEXT, "resourceVersion"}, {}};
static const Row deletion[] = {
        {2, MESSAGE, "preconditions", preconditions},
        {3, FLAG, "orphanDependents"},
        {4, TEXT, "propagationPolicy"},
        {5, TEXTS, "dryRun"},
        {},
};

static const struct {
        const char *name;
        const Row *rows;
} kinds[] = {
        {"ConfigMap", config_map},           {"DeleteOptions", deletion},
        {"Namespace", only_metadata},        {"Secret", secret},
        {"SelfSubjectAccessReview", review},
};

typedef struct Bytes {
        const char *data;
        size_t size;
} Bytes;

typedef struct Field {
        uint64_t number, integer;
        Bytes bytes; /* no data: it is an integer */
} Field;

static bool read_varint(Bytes *in, uint64_t *ret) {
        *ret = 0;
        for (unsigned shift = 0; shift < 64 && in->size > 0; shift += 7) {
                uint8_t byte = (uint8_t) *in->data++;
                in->size--;
                *ret |= (uint64_t) (byte & 0x7f) << shift;
                if (byte < 0x80)
                        return true;
        }
        return false;
}

/* These messages have only the wire types 0 (varint) and 2 (with a length). */
static bool read_field(Bytes *in, Field *ret) {
        uint64_t tag;

        *ret = (Field){};
        if (!read_varint(in, &tag) || !read_varint(in, &ret->integer))
                return false;
        ret->number = tag >> 3;
        if ((tag & 7) != 2 || ret->integer > in->size)
                return (tag & 7) == 0;
        ret->bytes = (Bytes){in->data, ret->integer};
        in->data += ret->integer;
        in->size -= ret->integer;
        return true;
}

static bool read_message(Bytes in, const Row *rows, MrTree *map, unsigned *n_fields);

static bool read_entry(Bytes in, const Row *rows, MrTree *map, unsigned *n_fields) {
        _cleanup_(mr_tree_freep) MrTree *entry = mr_tree_new_map();

        if (!read_message(in, rows, entry, n_fields))
                return false;
        const char *key = mr_tree_get_string(entry, "key"),
                   *value = mr_tree_get_string(entry, "value");
        return key && strlen(key) <= MR_KEY_MAX && mr_tree_set_string(map, key, value ? value : "");
}

static bool read_value(const Field *field, const Row *row, MrTree *map, unsigned *n_fields) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        Bytes in = field->bytes;

        if (!in.data || row->type == FLAG)
                return !in.data && row->type == FLAG &&
                       mr_tree_set_bool(map, row->name, field->integer != 0);
        if (row->type == MESSAGE)
                return read_message(in, row->rows, mr_tree_need_map(map, row->name), n_fields);
        if (row->type == MAP)
                return read_entry(in, row->rows, mr_tree_need_map(map, row->name), n_fields);
        if (row->type == BYTES)
                mr_base64(in.data, in.size, &text);
        else
                mr_buf_append(&text, in.data, in.size);
        /* Go sends an absent text as an empty one. */
        if (row->type == TEXTS)
                mr_tree_append(mr_tree_need_list(map, row->name),
                               mr_tree_new_string(mr_buf_text(&text)));
        else if (text.size > 0)
                mr_tree_set_string(map, row->name, mr_buf_text(&text));
        return strlen(mr_buf_text(&text)) == text.size;
}

static bool read_message(Bytes in, const Row *rows, MrTree *map, unsigned *n_fields) {
        while (in.size > 0) {
                Field field;
                if (++*n_fields > FIELDS_MAX || !read_field(&in, &field))
                        return false;
                for (const Row *row = rows; row->number != 0; row++)
                        if (row->number == field.number && !read_value(&field, row, map, n_fields))
                                return false;
        }
        return true;
}

/* Only valid UTF-8 comes back from JSON unchanged. */
static bool has_valid_texts(const MrTree *object) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_json_write(object, 0, &text);
        _cleanup_(mr_tree_freep) MrTree *again = mr_json_parse(mr_buf_text(&text));
        return again && mr_tree_equal(again, object);
}

static int fail_damaged(MrError *err) {
        return mr_fail(err, MR_INVALID, NULL,
                       "the protobuf message is damaged or too large; send JSON");
}

int protobuf_read(const char *data, size_t size, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *object = mr_tree_new_map();
        unsigned n_fields = 0;
        Field type, content;

        if (size < sizeof(MAGIC) || memcmp(data, MAGIC, sizeof(MAGIC)) != 0)
                return fail_damaged(err);
        Bytes in = {data + sizeof(MAGIC), size - sizeof(MAGIC)};
        if (!read_field(&in, &type) || type.number != 1 || !read_field(&in, &content) ||
            content.number != 2 || !read_message(type.bytes, type_meta, object, &n_fields))
                return fail_damaged(err);
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++) {
                if (!mr_streq(kinds[i].name, mr_tree_get_string(object, "kind")))
                        continue;
                if (!read_message(content.bytes, kinds[i].rows, object, &n_fields) ||
                    !has_valid_texts(object))
                        return fail_damaged(err);
                *ret = TAKE(object);
                return 0;
        }
        (void) mr_fail(err, MR_INVALID, NULL,
                       "this kind is not accepted as protobuf; send JSON, as kubectl apply does");
        return -EOPNOTSUPP;
}
