/* Reads the list of the subjects that nodes accept; see MR_SUBJECTS_KEY. */

#include <string.h>

#include "issuer.h"
#include "str.h"

MrPairs mr_subjects_read(MrArena *arena, const char *text) {
        MrPairs lines = {};
        size_t most = 1;

        for (const char *c = text; c && *c; c++)
                most += *c == '\n';
        lines.items = mr_arena_new_array(arena, MrPair, most);
        while (text && *text) {
                size_t size = strcspn(text, "\n"), first = strcspn(text, " \n");
                if (first < size)
                        lines.items[lines.n++] = (MrPair){
                                mr_arena_strndup(arena, text, first),
                                mr_arena_strndup(arena, text + first + 1, size - first - 1)};
                text += size + (text[size] == '\n');
        }
        return lines;
}
