#include "reword.h"

#include "sdk/alloc.h"

static void reword(MrTree *map, const char *key, char *(*rewrite)(const char *message)) {
        _cleanup_free_ char *text = rewrite(mr_tree_get_string(map, key));

        if (text)
                mr_tree_set_string(map, key, text);
}

void status_reword(MrTree *status, char *(*rewrite)(const char *message)) {
        MrTree *conditions = mr_tree_get(status, "conditions");

        for (size_t i = 0; i < mr_tree_size(conditions); i++)
                reword(mr_tree_at(conditions, i), "message", rewrite);
        reword(mr_tree_get(status, "verdict"), "message", rewrite);
        reword(mr_tree_get(status, "verdict"), "details", rewrite);
}
