#include <string.h>

#include "api/formats/formats.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define OPERATIONS_MAX 1000U
/* Each copy can double the object, so the work of a patch is counted, in about bytes. */
#define WORK_MAX MR_DOCUMENT_MAX
#define NODE_WORK 16U

/* What a JSON pointer names. The member itself may be absent. */
typedef struct Slot {
        MrTree *parent;
        MrBuf key;
        size_t index, depth;
} Slot;

static void slot_done(Slot *slot) {
        mr_buf_done(&slot->key);
}

static bool is_in_list(const Slot *slot) {
        return mr_tree_type(slot->parent) == MR_TREE_LIST;
}

static MrTree *slot_value(const Slot *slot) {
        return is_in_list(slot) ? mr_tree_at(slot->parent, slot->index)
                                : mr_tree_get(slot->parent, mr_buf_text(&slot->key));
}

static bool read_key(const char **pointer, MrBuf *key) {
        const char *at = *pointer + 1;

        mr_buf_clear(key);
        for (; *at && *at != '/'; at++) {
                if (*at != '~')
                        mr_buf_putc(key, *at);
                else if (at[1] == '0' || at[1] == '1')
                        mr_buf_puts(key, *++at == '0' ? "~" : "/");
                else
                        return false;
        }
        *pointer = at;
        return key->size <= MR_KEY_MAX;
}

static bool read_index(Slot *slot) {
        const char *key = mr_buf_text(&slot->key);
        int64_t n = (int64_t) mr_tree_size(slot->parent), index = n;

        if (!mr_streq(key, "-") && (key[strspn(key, "0123456789")] || (key[0] == '0' && key[1]) ||
                                    mr_parse_int(key, &index) < 0))
                return false;
        slot->index = (size_t) index;
        return index <= n;
}

static bool slot_find(MrTree *root, const char *pointer, Slot *slot) {
        if (!pointer || *pointer != '/')
                return false;
        for (MrTree *at = root; *pointer; at = slot_value(slot)) {
                slot->parent = at;
                slot->depth++;
                if (!read_key(&pointer, &slot->key) ||
                    !(is_in_list(slot) ? read_index(slot) : mr_tree_type(at) == MR_TREE_MAP))
                        return false;
        }
        return true;
}

static void slot_remove(const Slot *slot) {
        if (is_in_list(slot))
                mr_tree_remove_at(slot->parent, slot->index);
        else
                mr_tree_remove(slot->parent, mr_buf_text(&slot->key));
}

static void move_tail(MrTree *from, size_t start, MrTree *to) {
        for (size_t i = mr_tree_size(from); i-- > start;) {
                mr_tree_append(to, mr_tree_share(mr_tree_at(from, i)));
                mr_tree_remove_at(from, i);
        }
}

static void slot_add(const Slot *slot, MrTree *take_value) {
        if (!is_in_list(slot)) {
                mr_tree_set(slot->parent, mr_buf_text(&slot->key), take_value);
                return;
        }
        _cleanup_(mr_tree_freep) MrTree *tail = mr_tree_new_list();
        move_tail(slot->parent, slot->index, tail);
        mr_tree_append(slot->parent, take_value);
        move_tail(tail, 0, slot->parent);
}

static bool fits(const MrTree *value, size_t depth, size_t *work) {
        *work += NODE_WORK + (mr_tree_string(value) ? strlen(mr_tree_string(value)) : 0);
        for (size_t i = 0; i < mr_tree_size(value); i++) {
                *work += mr_tree_type(value) == MR_TREE_MAP ? strlen(mr_tree_key(value, i)) : 0;
                if (!fits(mr_tree_at(value, i), depth + 1, work))
                        return false;
        }
        return depth < MR_DEPTH_MAX && *work <= WORK_MAX;
}

/* Returns the value that an operation puts or tests, or NULL. A move removes it. */
static MrTree *take_operand(MrTree *root, const MrTree *operation, const char *op) {
        const char *from = mr_tree_get_string(operation, "from"),
                   *path = mr_tree_get_string(operation, "path");
        _cleanup_(slot_done) Slot slot = {};
        bool is_move = mr_streq(op, "move");

        if (!is_move && !mr_streq(op, "copy"))
                return mr_tree_get(operation, "value")
                               ? mr_tree_copy(mr_tree_get(operation, "value"))
                               : NULL;
        if (!path || !slot_find(root, from, &slot) || !slot_value(&slot) ||
            (is_move && mr_below(path, from)))
                return NULL;
        MrTree *value = mr_tree_copy(slot_value(&slot));
        if (is_move)
                slot_remove(&slot);
        return value;
}

/* Returns what is wrong, or NULL. */
static const char *apply_one(MrTree *root, const MrTree *operation, size_t *work) {
        static const char *const adding[] = {"add", "copy", "move"}, *const others[] = {"remove",
                                                                                        "replace",
                                                                                        "test"};
        const char *op = mr_tree_get_string(operation, "op");
        bool is_adding = mr_is_among(op, adding, MR_ELEMENTS(adding));
        _cleanup_(slot_done) Slot slot = {};

        if (!is_adding && !mr_is_among(op, others, MR_ELEMENTS(others)))
                return "op must be add, copy, move, remove, replace or test";
        _cleanup_(mr_tree_freep) MrTree *value = take_operand(root, operation, op);
        if (!value && !mr_streq(op, "remove"))
                return "it needs a value, or a valid path in \"from\"";
        if (!slot_find(root, mr_tree_get_string(operation, "path"), &slot) ||
            (!is_adding && !slot_value(&slot)))
                return "the object lacks its path; write one such as /spec/replicas";
        if (mr_streq(op, "test"))
                return mr_tree_equal(value, slot_value(&slot)) ? NULL
                                                               : "the test found another value";
        *work += mr_tree_size(slot.parent);
        if (!fits(value, slot.depth, work))
                return "the result is too large or too deep";
        if (!is_adding)
                slot_remove(&slot);
        if (!mr_streq(op, "remove"))
                slot_add(&slot, TAKE(value));
        return NULL;
}

int json_patch_apply(MrTree *target, const MrTree *operations, MrError *err) {
        size_t work = 0;

        if (mr_tree_type(operations) != MR_TREE_LIST || mr_tree_size(operations) > OPERATIONS_MAX)
                return mr_fail(err, MR_INVALID, NULL,
                               "a JSON patch must be a list of at most %u operations",
                               OPERATIONS_MAX);
        for (size_t i = 0; i < mr_tree_size(operations); i++) {
                const char *problem = apply_one(target, mr_tree_at(operations, i), &work);
                if (problem)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "operation %zu of the patch failed: %s", i + 1, problem);
        }
        return 0;
}
