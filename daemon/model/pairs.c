/* Lists and maps of strings in an arena. */

#include <string.h>

#include "part.h"
#include "str.h"

void mr_strings_add(MrArena *arena, MrStrings *strings, const char *s) {
        /* The capacity is a power of two, so it follows from the size. */
        if ((strings->n & (strings->n - 1)) == 0) {
                size_t capacity = strings->n ? 2 * strings->n : 1;
                const char **items = mr_arena_new_array(arena, const char *, capacity);
                if (strings->n > 0)
                        memcpy(items, strings->items, strings->n * sizeof(*items));
                strings->items = items;
        }
        strings->items[strings->n++] = s;
}

void mr_pairs_set(MrArena *arena, MrPairs *pairs, const char *key, const char *value) {
        size_t at =
                mr_sorted_place(pairs->items, pairs->n, sizeof(MrPair), offsetof(MrPair, key), key);

        if (at < pairs->n && mr_streq(pairs->items[at].key, key)) {
                pairs->items[at].value = value;
                return;
        }
        if ((pairs->n & (pairs->n - 1)) == 0) {
                size_t capacity = pairs->n ? 2 * pairs->n : 1;
                MrPair *items = mr_arena_new_array(arena, MrPair, capacity);
                if (pairs->n > 0)
                        memcpy(items, pairs->items, pairs->n * sizeof(*items));
                pairs->items = items;
        }
        memmove(pairs->items + at + 1, pairs->items + at, (pairs->n - at) * sizeof(MrPair));
        pairs->items[at] = (MrPair){.key = key, .value = value};
        pairs->n++;
}

MrPairs mr_pairs_of(MrArena *arena, const MrTree *map) {
        MrPairs pairs = {};

        for (size_t i = 0; i < mr_tree_size(map); i++)
                mr_pairs_set(arena, &pairs, mr_tree_key(map, i),
                             mr_tree_string(mr_tree_at(map, i)));
        return pairs;
}
