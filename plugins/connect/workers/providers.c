/* The configuration providers of workers. */

#include "plugins/connect/client.h"

static void serve(Workers *workers, MrPair *option, const MrStrings *placeholders) {
        if (java_is_in_container(workers->facts)) {
                mr_tree_set_bool(workers->pod, "automountServiceAccountToken", true);
                workers->supplied_jar = PROVIDER_JAR;
                return;
        }
        option->value = provider_link(&workers->space, option->value, placeholders);
}

/* Only these aliases count, because connectors have expressions such as ${date:now:yyyy} too. */
static void warn_of_aliases(Workers *workers, const MrPairs *options, const MrTree *others) {
        static const char *const usual[] = {"secret", "secrets", "configmap", "configmaps"};

        for (size_t i = 0; i < MR_ELEMENTS(usual); i++) {
                const char *key = provider_key(workers->arena, usual[i]);
                if (!mr_pairs_get(options, key) &&
                    provider_placeholders(workers->arena, usual[i], options, others).n > 0)
                        java_warn(workers->parts, "PlaceholderUnresolved",
                                  "no provider has the alias %s, so its placeholders stay text; "
                                  "correct the alias, or add it to " PROVIDERS " and set %s",
                                  usual[i], key);
        }
}

void workers_provide(Workers *workers, MrPairs *options, const MrTree *others) {
        MrArena *arena = workers->arena;

        warn_of_aliases(workers, options, others);
        /* Secrets need a jar and the account's token, so pods get that provider only if it may be
         * used.
         */
        for (const MrPair *provider = strimzi_providers; provider->key; provider++)
                if (!mr_streq(provider->key, SECRETS_ALIAS) ||
                    !java_is_in_container(workers->facts))
                        provider_add(arena, options, *provider, "");
                else if (workers->are_adopted ||
                         provider_placeholders(arena, SECRETS_ALIAS, options, others).n > 0)
                        provider_add(arena, options, *provider, "@{with:" PROVIDER_JAR "}");
        for (size_t i = 0; i < options->n; i++) {
                const char *alias = class_provider_alias(arena, &options->items[i]);
                if (!alias)
                        continue;
                MrStrings placeholders = provider_placeholders(arena, alias, options, others);
                serve(workers, &options->items[i], &placeholders);
        }
}

MrPairs workers_complete(const Workers *workers, const MrPairs *options) {
        MrArena *arena = workers->arena;
        const char *aliases = mr_pairs_get(options, PROVIDERS);
        MrPairs ret = {};

        if (workers->kind->has_file_provider)
                mr_pairs_set(arena, &ret, PROVIDERS ".file.class",
                             KAFKA_PROVIDERS "FileConfigProvider");
        for (size_t i = 0; i < options->n; i++)
                mr_pairs_set(arena, &ret, options->items[i].key,
                             class_current(options->items[i].value));
        /* It goes first, because the launcher may cut off the end of the list. */
        if (workers->kind->has_file_provider && aliases &&
            !mr_matches(aliases, "(.*,)? *file *(,.*)?"))
                mr_pairs_set(arena, &ret, PROVIDERS, mr_arena_strf(arena, "file,%s", aliases));
        return ret;
}
