#pragma once

/* The memory layout of a node, private to this folder. A node is 24 bytes, because a thousand
 * clusters may be in memory at once. Most nodes are numbers or short strings, which need no second
 * allocation. */

#include "tree.h"

/* A key with its source position. Most errors are about the key, not its value. */
typedef struct TreeKey {
        unsigned line;
        unsigned column;
        char name[];
} TreeKey;

typedef struct TreeEntry {
        TreeKey *key;  /* owned */
        MrTree *value; /* owned, never NULL */
} TreeEntry;

#define TREE_SHORT_MAX 16U /* bytes of a string held inside its node, NUL included */

struct MrTree {
        uint8_t type; /* MrTreeType */
        union {
                bool is_short;    /* the string is in short_string */
                uint8_t n_others; /* extra owners of a shared list or map */
        };
        uint16_t column;
        uint32_t line;
        union {
                bool boolean;
                int64_t integer;
                double real;
                char *string;
                char short_string[TREE_SHORT_MAX];
                struct {
                        union {
                                MrTree **items;     /* of a list */
                                TreeEntry *entries; /* of a map, sorted by key */
                        };
                        uint32_t n, allocated;
                };
        };
};

MrTree *tree_new(MrTreeType type);
TreeKey *tree_key_new(const char *name, size_t n, unsigned line, unsigned column);
/* Appends an entry without sorting. Call tree_sort() before the map is read. */
void tree_add_unsorted(MrTree *map, TreeKey *take_key, MrTree *take_value);
/* Sorts the entries. If two keys are equal, returns the later one (borrowed); otherwise NULL. */
const TreeKey *tree_sort(MrTree *map);
/* Frees the unused capacity of the array. */
void tree_trim(MrTree *list_or_map);
/* Returns true and the key's index, or false and the index at which to insert it. */
bool tree_search(const MrTree *map, const char *key, size_t *ret_i);

/* Implements YAML's "<<". `from` is a map or a list of maps. Adds their entries to the sorted
 * `map`, unless it already has the key. Returns an error message if `from` is invalid, or NULL. */
const char *tree_merge_key(MrTree *map, const MrTree *from);

/* Resolves the type of a plain YAML scalar as kubectl does. `ret` gets a scalar without a
 * position. */
typedef enum ScalarSurprise {
        SCALAR_AS_WRITTEN,
        SCALAR_BECAME_BOOL, /* yes, no, on, off, y, n */
} ScalarSurprise;
ScalarSurprise scalar_resolve(const char *text, size_t n, MrTree **ret);
/* Whether this text, without quotes, would be read as something other than this string. */
bool scalar_is_ambiguous(const char *text);
