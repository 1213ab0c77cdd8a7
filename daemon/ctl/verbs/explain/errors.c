/* Finds the entries of client-errors.txt in what a client has printed. */

#include <string.h>

#include "ctl/verbs/explain/explain.h"
#include "sdk/java-properties.h"
#include "sdk/str.h"

#define GENERAL "(general) "

static bool is_general(const Reason *entry) {
        return mr_starts_with(entry->name, GENERAL);
}

MrTree *client_error_phrases(const Reason *entry) {
        return mr_properties_split(entry->name + (is_general(entry) ? strlen(GENERAL) : 0), '|');
}

static bool write_entry(const Reason *entry, const char *text, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *phrases = client_error_phrases(entry);

        for (size_t i = 0; i < mr_tree_size(phrases); i++) {
                const char *phrase = mr_tree_string(mr_tree_at(phrases, i));
                if (!strcasestr(text, phrase))
                        continue;
                mr_buf_printf(out, "%sError: %s\nCause: %s.\n\n%s", out->size > 0 ? "\n" : "",
                              phrase, entry->meaning, entry->advice);
                return true;
        }
        return false;
}

bool client_errors_write(const char *text, MrBuf *out) {
        bool any = false;

        for (const Reason *entry = ctl_client_errors; entry->name; entry++)
                if (!any || !is_general(entry))
                        any |= write_entry(entry, text, out);
        return any;
}
