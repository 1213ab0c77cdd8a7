/* Lookups and insertions in the lists of a fact. */

#include <string.h>

#include "fact-list.h"
#include "str.h"

void *mr_index_find(MrList index, size_t size, const char *key) {
        size_t at = key ? mr_sorted_place(index.items, index.n, size, 0, key) : index.n;

        if (at == index.n)
                return NULL;
        void *element = (char *) index.items + at * size;
        return mr_streq(*(const char **) element, key) ? element : NULL;
}

void *mr_list_insert(MrArena *arena, MrList *list, size_t size, size_t at) {
        char *items = mr_arena_alloc(arena, (list->n + 1) * size);

        if (list->items) {
                memcpy(items, list->items, at * size);
                memcpy(items + (at + 1) * size, (char *) list->items + at * size,
                       (list->n - at) * size);
        }
        *list = (MrList){items, list->n + 1};
        return items + at * size;
}

void *mr_index_need(MrArena *arena, MrList *index, size_t size, const char *key) {
        void *element = mr_index_find(*index, size, key);

        if (element)
                return element;
        element = mr_list_insert(arena, index, size,
                                 mr_sorted_place(index->items, index->n, size, 0, key));
        *(const char **) element = key;
        return element;
}

void mr_index_drop(MrList *index, size_t size, const char *key) {
        char *element = mr_index_find(*index, size, key);

        if (!element)
                return;
        index->n--;
        memmove(element, element + size,
                index->n * size - (size_t) (element - (char *) index->items));
}
