#include "internal/inline-passwords.h"

#include <string.h>

#include "fact-list.h"
#include "resource.h"
#include "secret-text.h"

static void note(const char *name _unused_, const char *lead _unused_, const char *value _unused_,
                 void *userdata) {
        *(bool *) userdata = true;
}

bool mr_workload_has_password(const MrWorkload *workload) {
        const MrResource *const owners[] = {workload->tags.owner, workload->tags.whole};
        bool is_found = false;

        for (size_t i = 0; i < MR_ELEMENTS(owners); i++)
                if (owners[i])
                        mr_find_secrets(mr_tree_get(owners[i]->tree, "spec"), note, &is_found);
        /* The spec of a recorded pass is masked already. */
        MR_EACH (option, workload->jvm_options)
                is_found |= !!strstr(*option, MR_SECRET_MASK);
        MR_EACH (setting, workload->settings)
                is_found |= !!strstr(setting->value ?: "", MR_SECRET_MASK);
        return is_found;
}

bool mr_text_has_password(const char *text) {
        return secret_text_find(text, NULL, NULL) != SIZE_MAX || strstr(text, MR_SECRET_MASK);
}

const char *mr_options_file_add(MrArena *arena, const char *text, const char *option) {
        _cleanup_(mr_buf_wipe) MrBuf out = {};

        mr_buf_printf(&out, "%s\"", text ?: "");
        for (; *option; option++)
                mr_buf_printf(&out, "%s%c", *option == '"' || *option == '\\' ? "\\" : "", *option);
        return mr_arena_strf(arena, "%s\"\n", out.data);
}
