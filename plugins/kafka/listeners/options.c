#include "options.h"

#include <string.h>

#include "listener.h"
#include "plugins/kafka/spec/listener-lists.h"

/* Kafka trims a value, such as the line break after a folded text of YAML. */
#define BLANKS "[[:cntrl:] ]*"
#define PACKAGE "org\\.apache\\.kafka\\.common\\.security\\.oauthbearer\\."

const char *listener_own_option(const ListenerOptions *options, const char *key) {
        const char *value =
                mr_pairs_get(options->properties, listener_key(options->arena, options->name, key));

        return mr_is_empty(value) ? NULL : value;
}

const char *listener_oauth_option(const ListenerOptions *options, const char *key) {
        const char *value =
                listener_own_option(options, mr_arena_strf(options->arena, "oauthbearer.%s", key))
                        ?: listener_own_option(options, key) ?: mr_pairs_get(options->properties, key);

        return value && value[strspn(value, " \t\r\n")] ? value : NULL;
}

MrStrings listener_mechanisms(const ListenerOptions *options) {
        MrArena *arena = options->arena;

        if (!mr_starts_with(inherited_protocol(arena, options->properties, options->name), "SASL_"))
                return (MrStrings){};
        return inherited_split(arena,
                               listener_own_option(options, MECHANISMS_OPTION)
                                       ?: mr_pairs_get(options->properties, MECHANISMS_OPTION));
}

bool is_oauth_class(const char *value, const char *pattern) {
        _cleanup_free_ char *whole = mr_strf(BLANKS PACKAGE "([a-z]+\\.)*(%s)" BLANKS, pattern);

        return mr_matches(value, whole);
}
