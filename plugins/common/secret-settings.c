#include "secret-settings.h"

#include <string.h>

#include "inline-secrets.h"
#include "str.h"

#define LISTENER_PREFIX "listener.name."
/* Operands read these back, and a name within them may look like that of a password. */
#define PLACES                                                                                     \
        ".*(listeners|servers|voters|protocol\\.map|\\.connect|super\\.users|\\.location|"         \
        "[dD]irs?|host\\.name)|server\\.[0-9]+"

const char *setting_mask(MrArena *arena, const char *text) {
        char digest[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), digest);
        return mr_arena_strf(arena, MR_SECRET_MASK "%.2s)", digest);
}

bool setting_is_masked(const char *value) {
        return value &&
               (mr_starts_with(value, MR_SECRET_MASK) || mr_starts_with(value, HIDDEN_SETTING));
}

static void note(const char *name _unused_, const char *lead _unused_, const char *value _unused_,
                 void *userdata) {
        *(bool *) userdata = true;
}

static bool is_secret(const char *key, const char *value) {
        const char *own = mr_starts_with(key, LISTENER_PREFIX)
                                  ? strchr(key + strlen(LISTENER_PREFIX), '.')
                                  : NULL;
        _cleanup_(mr_tree_freep) MrTree *option = mr_tree_new_map();
        bool is_found = false;

        /* A login module without options has no password. */
        if (mr_ends_with(key, "jaas.config") && !strchr(value, '='))
                return false;
        mr_tree_set_string(option, own ?: key, value);
        mr_find_secrets(option, note, &is_found);
        return is_found && !mr_matches(key, PLACES);
}

const char *setting_recorded(MrArena *arena, const char *key, const char *value) {
        if (value && mr_starts_with(value, HIDDEN_SETTING))
                return mr_arena_strf(arena, MR_SECRET_MASK "%.2s)", value + strlen(HIDDEN_SETTING));
        return value && is_secret(key, value) ? setting_mask(arena, value) : value;
}

MrPairs settings_recorded(MrArena *arena, const MrPairs *settings) {
        MrPairs copy = {};

        for (size_t i = 0; i < settings->n; i++) {
                const MrPair *pair = &settings->items[i];
                mr_pairs_set(arena, &copy, pair->key,
                             setting_recorded(arena, pair->key, pair->value));
        }
        return copy;
}

void setting_hide(MrArena *arena, const char *key, const char *value, MrPairs *notes) {
        const char *recorded = setting_recorded(arena, key, value);

        if (setting_is_masked(recorded))
                mr_pairs_set(arena, notes, key, recorded);
}
