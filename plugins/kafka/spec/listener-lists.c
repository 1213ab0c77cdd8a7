#include "listener-lists.h"

#include <ctype.h>
#include <string.h>

#include "str.h"

const char *list_append(MrArena *arena, const char *list, const char *item) {
        return list ? mr_arena_strf(arena, "%s,%s", list, item) : item;
}

MrStrings inherited_split(MrArena *arena, const char *list) {
        static const char separators[] = ", \t\r\n";
        MrStrings items = {};

        while (list && *(list += strspn(list, separators))) {
                size_t n = strcspn(list, separators);
                mr_strings_add(arena, &items, mr_arena_strndup(arena, list, n));
                list += n;
        }
        return items;
}

const char *inherited_normal(MrArena *arena, const char *text) {
        char *copy = mr_arena_strdup(arena, text ?: ""), *to = copy;

        for (const char *from = copy; *from; from++)
                if (!isspace((unsigned char) *from))
                        *to++ = (char) toupper((unsigned char) *from);
        *to = '\0';
        return copy;
}

MrStrings inherited_words(MrArena *arena, const MrPairs *options, const char *key) {
        return inherited_split(arena, inherited_normal(arena, mr_pairs_get(options, key)));
}

OldListener inherited_parse(MrArena *arena, const char *text) {
        int64_t port;

        if (!mr_matches(text, "[-_.A-Za-z0-9]+://\\[?[-%._:A-Za-z0-9]*]?:[0-9]+"))
                return (OldListener){};
        size_t n_name = strcspn(text, ":");
        const char *host = text + n_name + strlen("://"), *colon = strrchr(text, ':');
        if (mr_parse_int(colon + 1, &port) < 0 || port < 1 || port > UINT16_MAX)
                return (OldListener){};
        host += *host == '[';
        return (OldListener){
                inherited_normal(arena, mr_arena_strndup(arena, text, n_name)),
                mr_arena_strndup(arena, host, (size_t) (colon - host) - (colon[-1] == ']')), port};
}

const char *inherited_bound(const MrPairs *options) {
        return mr_pairs_get(options, OPTION_BOUND) ?: "PLAINTEXT://:9092";
}

static OldListener find(MrArena *arena, const char *list, const char *name) {
        MrStrings items = inherited_split(arena, list);

        for (size_t i = 0; i < items.n; i++) {
                OldListener listener = inherited_parse(arena, items.items[i]);
                if (mr_streq(listener.name, name))
                        return listener;
        }
        return (OldListener){};
}

int64_t inherited_port(MrArena *arena, const char *list, const char *name) {
        return find(arena, list, name).port;
}

MrStrings inherited_names(MrArena *arena, const MrPairs *options) {
        MrStrings items = inherited_split(arena, inherited_bound(options)), names = {};

        for (size_t i = 0; i < items.n; i++) {
                const char *name = inherited_parse(arena, items.items[i]).name;
                if (name)
                        mr_strings_add(arena, &names, name);
        }
        return names;
}

const char *inherited_protocol(MrArena *arena, const MrPairs *options, const char *name) {
        MrStrings items = inherited_words(arena, options, OPTION_PROTOCOLS);

        for (size_t i = 0; i < items.n; i++)
                if (mr_starts_with(items.items[i], name) && items.items[i][strlen(name)] == ':')
                        return items.items[i] + strlen(name) + 1;
        return mr_matches(name, "SSL|SASL_SSL|SASL_PLAINTEXT") ? name : "PLAINTEXT";
}

const char *inherited_between_brokers(MrArena *arena, const MrPairs *options) {
        const char *name = mr_pairs_get(options, OPTION_OF_BROKERS)
                                   ?: mr_pairs_get(options, "security.inter.broker.protocol");

        return inherited_normal(arena, name ?: "PLAINTEXT");
}

bool inherited_is_of_controllers(MrArena *arena, const MrPairs *options, const char *name) {
        MrStrings names = inherited_words(arena, options, OPTION_OF_CONTROLLERS);

        return mr_strings_has(&names, name);
}

OldListener inherited_advertised(MrArena *arena, const InheritedNode *entry, const MrPairs *options,
                                 const char *name) {
        const char *list = mr_pairs_get(options, OPTION_ADVERTISED);

        if (!name || !inherited_is_adopted(entry) ||
            (!list && inherited_is_of_controllers(arena, options, name)))
                return (OldListener){};
        return find(arena, list ?: inherited_bound(options), name);
}
