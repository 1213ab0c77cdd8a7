/* The first line is a regular expression, the rest a text. The expression is refused with a
 * message, or a match of the whole text is also a match within it. */

#include <string.h>

#include "base/pattern.h"
#include "sdk/alloc.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *line = mr_strndup(size > 0 ? (const char *) data : "", size);
        _cleanup_(pattern_freep) Pattern *pattern = NULL, *whole = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        char *text = line + strcspn(line, "\n");

        if (*text)
                *text++ = '\0';
        if (pattern_new(line, &pattern, &err) < 0) {
                if (!err.message)
                        abort();
                return 0;
        }
        /* A verb such as (*COMMIT) can end a search early. */
        if (pattern_search(pattern, text) == 0 && !strstr(line, "(*") &&
            pattern_new_whole(line, &whole, NULL) >= 0 && pattern_search(whole, text) > 0)
                abort();
        return 0;
}
