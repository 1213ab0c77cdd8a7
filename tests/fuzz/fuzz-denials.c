/* The input is a broker's log. No text of a row can control a terminal. */

#include <stdlib.h>
#include <string.h>

#include "ctl/verbs/kafka/denials.h"
#include "sdk/alloc.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_texts(const MrTree *tree) {
        for (const char *c = mr_tree_string(tree) ?: ""; *c; c++)
                if (*c < ' ' || *c > '~')
                        abort();
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                check_texts(mr_tree_at(tree, i));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = mr_strndup(size > 0 ? (const char *) data : "", size);
        _cleanup_(denials_done) Denials denials = {};
        PodLog pod = {.denials = &denials};

        for (char *rest = text, *line; (line = strsep(&rest, "\n"));)
                if (*line == ' ')
                        denials_add_of_pod(line, &pod);
                else
                        denials_add(&denials, line);
        check_texts(denials.rows);
        return 0;
}
