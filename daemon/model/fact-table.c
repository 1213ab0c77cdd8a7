/* Converts facts between their structs and the maps of an observation. */

#include "fact-table.h"

#include "fact-list.h"
#include "str.h"

static MrTruth truth_of(const MrTree *value) {
        return (MrTruth){.yes = mr_tree_bool(value, false), .no = !mr_tree_bool(value, true)};
}

static MrNumber number_of(const MrTree *value) {
        return (MrNumber){mr_tree_type(value) == MR_TREE_INT, mr_tree_int(value, 0)};
}

MrTruth mr_tree_get_truth(const MrTree *map, const char *key) {
        return truth_of(mr_tree_get(map, key));
}

MrNumber mr_tree_get_number(const MrTree *map, const char *key) {
        return number_of(mr_tree_get(map, key));
}

static unsigned word_of(const MrFactField *field, const char *word) {
        for (unsigned i = 0; i < field->n_words; i++)
                if (word ? mr_streq(field->words[i], word) : !field->words[i])
                        return i;
        return field->unknown;
}

static MrList list_of(const MrFactField *field, const MrTree *all, MrArena *arena) {
        if (mr_tree_type(all) != (field->type == MR_FACT_MAP ? MR_TREE_MAP : MR_TREE_LIST))
                return (MrList){};
        MrList list = {mr_arena_alloc(arena, mr_tree_size(all) * field->size), mr_tree_size(all)};

        for (size_t i = 0; i < list.n; i++) {
                void *element = (char *) list.items + i * field->size;
                if (field->type == MR_FACT_MAP)
                        *(const char **) element = mr_tree_key(all, i);
                mr_fact_read_all(field->fields, mr_tree_at(all, i), arena, element);
        }
        return list;
}

static void read_member(const MrFactField *field, const MrTree *value, MrArena *arena,
                        void *member) {
        switch (field->type) {
        case MR_FACT_TEXT:
                *(const char **) member = mr_tree_string(value);
                break;
        case MR_FACT_TRUTH:
                *(MrTruth *) member = truth_of(value);
                break;
        case MR_FACT_NUMBER:
                *(MrNumber *) member = number_of(value);
                break;
        case MR_FACT_FLAG:
                *(bool *) member = mr_tree_bool(value, false);
                break;
        case MR_FACT_INT64:
                *(int64_t *) member = mr_tree_int(value, 0);
                break;
        case MR_FACT_INT:
                *(int *) member = (int) mr_tree_int(value, 0);
                break;
        case MR_FACT_TREE:
                *(const MrTree **) member = mr_tree_type(value) == MR_TREE_NULL ? NULL : value;
                break;
        case MR_FACT_WORD:
                *(unsigned *) member = word_of(field, mr_tree_string(value));
                break;
        case MR_FACT_STRUCT:
                mr_fact_read_all(field->fields, value, arena, member);
                break;
        case MR_FACT_LIST:
        case MR_FACT_MAP:
                *(MrList *) member = list_of(field, value, arena);
                break;
        }
}

void mr_fact_read_all(const MrFactField *fields, const MrTree *map, MrArena *arena, void *fact) {
        for (const MrFactField *field = fields; field->key; field++)
                read_member(field, *field->key ? mr_tree_get(map, field->key) : map, arena,
                            (char *) fact + field->offset);
}

void mr_fact_read(const MrFactField *fields, const MrTree *map, void *fact) {
        mr_fact_read_all(fields, map, NULL, fact);
}

static MrTree *text_tree(const char *text) {
        return text ? mr_tree_new_string(text) : NULL;
}

static MrTree *int_tree(int64_t value) {
        return value != 0 ? mr_tree_new_int(value) : NULL;
}

/* A share changes only the count of references. */
static MrTree *shared_tree(const MrTree *tree) {
        union {
                const MrTree *borrowed;
                MrTree *counted;
        } cast = {tree};

        return tree ? mr_tree_share(cast.counted) : NULL;
}

static MrTree *struct_tree(const MrFactField *fields, const void *member) {
        MrTree *map = mr_fact_write(fields, member, mr_tree_new_map());

        return mr_tree_size(map) > 0 ? map : mr_tree_free(map);
}

static MrTree *member_tree(const MrFactField *field, const void *member);

static MrTree *list_tree(const MrFactField *field, const MrList *list) {
        const MrFactField *first = field->fields;

        if (!list->items)
                return NULL;
        MrTree *all = field->type == MR_FACT_MAP ? mr_tree_new_map() : mr_tree_new_list();
        for (size_t i = 0; i < list->n; i++) {
                const void *element = (const char *) list->items + i * field->size;
                MrTree *value =
                        *first->key || first->type == MR_FACT_STRUCT
                                ? mr_fact_write(field->fields, element, mr_tree_new_map())
                                : member_tree(first, (const char *) element + first->offset);
                if (field->type == MR_FACT_LIST)
                        mr_tree_append(all, value);
                else if (value)
                        mr_tree_set(all, *(const char *const *) element, value);
        }
        return all;
}

/* NULL if the member is unknown. */
static MrTree *member_tree(const MrFactField *field, const void *member) {
        const MrTruth *truth = member;
        const MrNumber *number = member;

        switch (field->type) {
        case MR_FACT_TEXT:
                return text_tree(*(const char *const *) member);
        case MR_FACT_TRUTH:
                return mr_truth_is_known(*truth) ? mr_tree_new_bool(truth->yes) : NULL;
        case MR_FACT_NUMBER:
                return number->is_known ? mr_tree_new_int(number->value) : NULL;
        case MR_FACT_FLAG:
                return *(const bool *) member ? mr_tree_new_bool(true) : NULL;
        case MR_FACT_INT64:
                return int_tree(*(const int64_t *) member);
        case MR_FACT_INT:
                return int_tree(*(const int *) member);
        case MR_FACT_TREE:
                return shared_tree(*(const MrTree *const *) member);
        case MR_FACT_WORD:
                return text_tree(field->words[*(const unsigned *) member]);
        case MR_FACT_STRUCT:
                return struct_tree(field->fields, member);
        case MR_FACT_LIST:
        case MR_FACT_MAP:
                return list_tree(field, member);
        }
        return NULL;
}

MrTree *mr_fact_write(const MrFactField *fields, const void *fact, MrTree *map) {
        for (const MrFactField *field = fields; field->key; field++) {
                const void *member = (const char *) fact + field->offset;
                if (!*field->key) {
                        mr_fact_write(field->fields, member, map);
                        continue;
                }
                MrTree *value = member_tree(field, member);
                if (value)
                        mr_tree_set(map, field->key, value);
        }
        return map;
}

const char *mr_fact_key(const MrFactField *fields, size_t offset) {
        for (const MrFactField *field = fields; field->key; field++)
                if (field->offset == offset)
                        return field->key;
        mr_abort("The member at offset %zu of a fact has no row.", offset);
}
