#include "io/command-name.h"

#include <stdlib.h>
#include <string.h>

#include "sdk/alloc.h"
#include "sdk/buf.h"
#include "sdk/str.h"

/* Any pod has the first variable, also a CI job that runs millctl. */
bool command_is_in_pod(void) {
        return getenv("KUBERNETES_SERVICE_HOST") && getenv("MILLRACE_LAUNCHER_IMAGE");
}

static bool starts_with_verb(const char *text, const char *verbs) {
        _cleanup_free_ char *word = mr_strndup(text, strspn(text, "abcdefghijklmnopqrstuvwxyz-"));

        return mr_matches(word, verbs);
}

char *command_rename(const char *text, const char *from, const char *to, const char *verbs) {
        MrBuf out = {};

        for (const char *at; (at = strstr(text, from));) {
                mr_buf_append(&out, text, (size_t) (at - text));
                text = at + strlen(from);
                mr_buf_puts(&out, *text == ' ' && starts_with_verb(text + 1, verbs) ? to : from);
        }
        mr_buf_puts(&out, text);
        return mr_buf_take(&out);
}

char *command_for_cluster(const char *message) {
        return message && command_is_in_pod()
                       ? command_rename(message, COMMAND_MILLCTL, COMMAND_PLUGIN, VERBS_OF_PLUGIN)
                       : mr_strdup(message);
}

char *command_from_cluster(const char *message) {
        return message && command_is_in_pod()
                       ? command_rename(message, COMMAND_PLUGIN, COMMAND_MILLCTL, VERBS_OF_PLUGIN)
                       : mr_strdup(message);
}
