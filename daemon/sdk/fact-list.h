#pragma once

/* Lists within a fact. A list is unknown if `items` is NULL, which differs from an empty one. If
 * the elements are not maps, their table has a single row with the key "". */

#include "fact-table.h"
#include "field.h"

/* An MrList that knows the type of its elements. */
#define MR_LIST_OF(E)                                                                              \
        union {                                                                                    \
                MrList list;                                                                       \
                struct {                                                                           \
                        __typeof__(E) *items;                                                      \
                        size_t n;                                                                  \
                };                                                                                 \
        }

/* The argument is a declarator: NOLINTBEGIN(bugprone-macro-parentheses) */
#define MR_EACH(item, all)                                                                         \
        for (__auto_type item = (all).items; item && item < (all).items + (all).n; item++)
/* NOLINTEND(bugprone-macro-parentheses) */

#define MR_FACT_ITEMS(k, T, m, f)                                                                  \
        {                                                                                          \
                .key = (k), .offset = offsetof(T, m), .type = MR_FACT_LIST, .fields = (f),         \
                .size = sizeof(*((T *) 0)->m.items)                                                \
        }
/* An index is a map in the tree, and a list sorted by key in the struct. Its elements begin with
 * `const char *key`. */
#define MR_FACT_INDEX(k, T, m, f)                                                                  \
        {                                                                                          \
                .key = (k), .offset = offsetof(T, m), .type = MR_FACT_MAP, .fields = (f),          \
                .size = sizeof(*((T *) 0)->m.items)                                                \
        }

/* Like mr_fact_read(), for a table with lists. Their elements are in the arena. */
void mr_fact_read_all(const MrFactField *fields, const MrTree *map, MrArena *arena, void *fact);

/* The element with this key, or NULL. The key may be NULL. */
#define MR_FIND(index, name)                                                                       \
        ((__typeof__((index).items)) mr_index_find((index).list, sizeof(*(index).items), (name)))
/* A copy of that element. If there is none, all its members are unknown. */
#define MR_GET(index, name) (*(MR_FIND(index, name) ?: &(__typeof__(*(index).items)){}))
/* Adds the element if it is missing. That moves all elements, and borrows the key. */
#define MR_NEED(arena, index, name)                                                                \
        ((__typeof__((index).items)) mr_index_need((arena), &(index).list, sizeof(*(index).items), \
                                                   (name)))
/* Removes the element if it exists. That moves those after it. */
#define MR_DROP(index, name) mr_index_drop(&(index).list, sizeof(*(index).items), (name))
/* Adds a zeroed element to a short list. That moves all elements. */
#define MR_APPEND(arena, all)                                                                      \
        ((__typeof__((all).items)) mr_list_insert((arena), &(all).list, sizeof(*(all).items),      \
                                                  (all).n))

void *mr_index_find(MrList index, size_t size, const char *key);
void *mr_index_need(MrArena *arena, MrList *index, size_t size, const char *key);
void mr_index_drop(MrList *index, size_t size, const char *key);
void *mr_list_insert(MrArena *arena, MrList *list, size_t size, size_t at);
