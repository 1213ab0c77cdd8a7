#include "ctl/file-errors.h"

#include "ctl/ctl-api.h"
#include "sdk/str.h"

#define FILES_SHOWN 10U

MrTree *file_errors_fetch(Ctl *ctl) {
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (api_get(ctl, "/apis/millrace.io/v1/fileerrors", &answer, &err) < 0)
                return NULL;
        return mr_tree_copy(mr_tree_get(answer, "items"));
}

void file_errors_warn(Ctl *ctl, const MrTree *errors, const char *except) {
        size_t n = 0;

        MR_TREE_EACH (error, errors)
                if (!mr_streq(mr_tree_get_string(error, "path"), except) && n++ < FILES_SHOWN)
                        fprintf(ctl->errors, "warning: a file is refused: %s\n",
                                mr_tree_get_string(error, "message"));
        if (n > FILES_SHOWN)
                fprintf(ctl->errors,
                        "warning: %zu files are refused in all; see the daemon's log\n", n);
}
