#include "reword.h"

#include "sdk/alloc.h"

void status_reword(MrTree *status, char *(*rewrite)(const char *message)) {
        MrTree *conditions = mr_tree_get(status, "conditions");

        for (size_t i = 0; i < mr_tree_size(conditions); i++) {
                MrTree *condition = mr_tree_at(conditions, i);
                _cleanup_free_ char *message = rewrite(mr_tree_get_string(condition, "message"));
                if (message)
                        mr_tree_set_string(condition, "message", message);
        }
}
