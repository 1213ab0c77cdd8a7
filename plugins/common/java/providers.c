#include "providers.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>

#include "classes.h"
#include "str.h"
#include "variables.h"

#define DIRECTORY_CLASS KAFKA_PROVIDERS "DirectoryConfigProvider"

const MrPair strimzi_providers[] = {
        {ENV_ALIAS, KAFKA_PROVIDERS "EnvVarConfigProvider"},
        {"strimzifile", KAFKA_PROVIDERS "FileConfigProvider"},
        {"strimzidir", DIRECTORY_CLASS},
        {SECRETS_ALIAS, SECRET_PROVIDER},
        {},
};

void options_append(MrArena *arena, MrPairs *options, const char *key, const char *condition,
                    const char *value) {
        const char *before = mr_pairs_get(options, key);

        mr_pairs_set(arena, options, key,
                     mr_is_empty(before)
                             ? mr_arena_strf(arena, "%s%s", condition, value)
                             : mr_arena_strf(arena, "%s%s,%s", before, condition, value));
}

const char *provider_key(MrArena *arena, const char *alias) {
        return mr_arena_strf(arena, PROVIDERS ".%s.class", alias);
}

void provider_add(MrArena *arena, MrPairs *options, MrPair provider, const char *condition) {
        const char *key = provider_key(arena, provider.key);

        if (mr_pairs_get(options, key))
                return;
        options_append(arena, options, PROVIDERS, condition, provider.key);
        mr_pairs_set(arena, options, key, provider.value);
}

static void find_in_text(MrArena *arena, const char *text, const char *start, MrStrings *ret) {
        while (text && (text = strstr(text, start))) {
                text += strlen(start);
                size_t n = strcspn(text, "}");
                if (text[n] == '}')
                        mr_strings_add(arena, ret, mr_arena_strndup(arena, text, n));
                text += n;
        }
}

MrStrings provider_placeholders(MrArena *arena, const char *alias, const MrPairs *options,
                                const MrTree *others) {
        const char *start = mr_arena_strf(arena, "${%s:", alias);
        MrStrings ret = {};

        for (size_t i = 0; i < options->n; i++)
                find_in_text(arena, options->items[i].value, start, &ret);
        for (size_t i = 0; i < mr_tree_size(others); i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_at(others, i)); k++)
                        find_in_text(arena, mr_tree_string(mr_tree_at(mr_tree_at(others, i), k)),
                                     start, &ret);
        return ret;
}

/* Kubernetes expands $(NAME) only in variables and arguments. The message repeats nothing but a
 * name in capitals, because the text may be a part of a password. */
static void warn_of_variables(MrParts *parts, const char *key, const char *text) {
        for (; text && (text = strstr(text, "$(")); text++) {
                const char *name = text + strlen("$(");
                const int n = (int) strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789");
                if (n > 1 && n <= NAME_MAX && name[n] == ')' && !isdigit((unsigned char) *name))
                        return java_warn(parts, "PlaceholderUnresolved",
                                         "%s has $(%.*s), which stays text in an option; write "
                                         "${" ENV_ALIAS ":%.*s}",
                                         key, n, name, n, name);
        }
}

/* Only these aliases count, because connectors have expressions such as ${date:now:yyyy} too. */
void providers_warn_of_aliases(MrParts *parts, const MrPairs *options, const MrTree *others) {
        static const char *const usual[] = {"secret", "secrets", "configmap", "configmaps"};
        MrArena *arena = mr_parts_arena(parts);

        for (size_t i = 0; i < options->n; i++)
                warn_of_variables(parts, options->items[i].key, options->items[i].value);
        MR_TREE_EACH (map, others)
                for (size_t k = 0; k < mr_tree_size(map); k++)
                        warn_of_variables(parts, mr_tree_key(map, k),
                                          mr_tree_string(mr_tree_at(map, k)));
        for (size_t i = 0; i < MR_ELEMENTS(usual); i++) {
                const char *key = provider_key(arena, usual[i]);
                if (!mr_pairs_get(options, key) &&
                    provider_placeholders(arena, usual[i], options, others).n > 0)
                        java_warn(parts, "PlaceholderUnresolved",
                                  "no provider has the alias %s, so its placeholders stay text; "
                                  "correct the alias, or add it to " PROVIDERS " and set %s",
                                  usual[i], key);
        }
}

/* "NS/NAME:KEY" or "NAME:KEY" */
static void link_placeholder(Workspace *space, const char *text, bool is_secret) {
        if (!mr_matches(text, "([a-z0-9-]+/)?[a-z0-9][a-z0-9.-]*:\\.?[A-Za-z0-9_-][A-Za-z0-9._-]*"))
                return;
        const char *key = strchr(text, ':') + 1,
                   *path = mr_arena_strndup(space->arena, text, strcspn(text, ":")),
                   *name = strchr(path, '/') ? mr_below(path, space->resource->ns) : path;
        if (!workspace_link(space, mr_arena_strf(space->arena, "%s/%s", path, key), is_secret, name,
                            key) &&
            workspace_is_observed(space))
                java_warn(space->parts, "PlaceholderUnresolved",
                          "a placeholder names %s, but the namespace %s has no such %s or key; "
                          "add it there",
                          text, space->resource->ns, is_secret ? "Secret" : "ConfigMap");
}

const char *provider_link(Workspace *space, const char *class, const MrStrings *placeholders) {
        for (size_t i = 0; i < placeholders->n; i++)
                link_placeholder(space, placeholders->items[i], mr_streq(class, SECRET_PROVIDER));
        return DIRECTORY_CLASS;
}
