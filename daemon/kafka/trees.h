#pragma once

/* Shorthands for walking and building the trees of Kafka's messages. */

#include <inttypes.h>
#include <stdio.h>

#include "sdk/alloc.h"
#include "sdk/str.h"
#include "sdk/tree.h"

/* A number as a map key. The text lives until the end of the enclosing block. */
#define NUMBER_KEY_MAX 21
#define NUMBER_KEY(number) number_key((char[NUMBER_KEY_MAX]){}, (number))

/* A view needs one for each replica, several times. snprintf() was a fifth of its cost. */
static inline const char *number_key(char *text, int64_t number) {
        uint64_t rest = number < 0 ? -(uint64_t) number : (uint64_t) number;
        char *at = text + NUMBER_KEY_MAX;

        *--at = '\0';
        do
                *--at = (char) ('0' + rest % 10);
        while ((rest /= 10) > 0);
        if (number < 0)
                *--at = '-';
        return at;
}

/* Appends an empty map to the list map[list] and returns it. */
static inline MrTree *tree_add(MrTree *map, const char *list) {
        return mr_tree_append(mr_tree_need_list(map, list), mr_tree_new_map());
}

/* The same for a map that starts as {key: value}. */
static inline MrTree *tree_add_named(MrTree *map, const char *list, const char *key,
                                     const char *value) {
        MrTree *entry = tree_add(map, list);

        mr_tree_set_string(entry, key, value);
        return entry;
}

static inline size_t tree_count(const MrTree *map, const char *key) {
        return mr_tree_size(mr_tree_get(map, key));
}

static inline void tree_increase(MrTree *map, const char *key, int64_t by) {
        mr_tree_set_int(map, key,
                        (int64_t) ((uint64_t) mr_tree_get_int(map, key, 0) + (uint64_t) by));
}

/* Copies from[from_key] to map[key] unless it is absent or null. */
static inline void tree_carry(MrTree *map, const char *key, const MrTree *from,
                              const char *from_key) {
        if (mr_tree_type(mr_tree_get(from, from_key)) != MR_TREE_NULL)
                mr_tree_set(map, key, mr_tree_copy(mr_tree_get(from, from_key)));
}

static inline bool tree_has_number(const MrTree *list, int64_t number) {
        MR_TREE_EACH (item, list)
                if (mr_tree_int(item, ~number) == number)
                        return true;
        return false;
}

static inline void tree_set_error(MrTree *map, const char *key, const MrError *err) {
        _cleanup_free_ char *text = mr_error_text(err);

        mr_tree_set_string(map, key, text);
}
