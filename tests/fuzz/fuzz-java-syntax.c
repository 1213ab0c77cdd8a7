/* The input is a regular expression of Java, and a JAAS entry. An entry that reads well no longer
 * does with a second semicolon. */

#include <stdlib.h>

#include "plugins/common/java/syntax.h"
#include "sdk/alloc.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = mr_strndup(size > 0 ? (const char *) data : "", size);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const JaasEntry entry = syntax_read_jaas(arena, text);
        unsigned groups = 0;

        (void) syntax_check_regex(text, &groups);
        if (groups > size ||
            (entry.module &&
             !syntax_read_jaas(arena, mr_arena_strf(arena, "%s\n*/\n;", text)).problem))
                abort();
        return 0;
}
