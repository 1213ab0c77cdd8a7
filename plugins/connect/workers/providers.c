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

void workers_provide(Workers *workers, MrPairs *options, const MrTree *others) {
        MrArena *arena = workers->arena;

        providers_warn_of_aliases(workers->parts, options, others);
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

/* Each client of a worker has its own list. */
static bool is_reporters(const char *key) {
        return mr_streq(key, REPORTERS_OPTION) || mr_ends_with(key, "." REPORTERS_OPTION);
}

MrPairs workers_complete(const Workers *workers, const MrPairs *options) {
        MrArena *arena = workers->arena;
        const char *aliases = mr_pairs_get(options, PROVIDERS);
        MrPairs ret = {};

        if (workers->kind->has_file_provider)
                mr_pairs_set(arena, &ret, PROVIDERS ".file.class",
                             KAFKA_PROVIDERS "FileConfigProvider");
        for (size_t i = 0; i < options->n; i++) {
                const MrPair *pair = &options->items[i];
                mr_pairs_set(arena, &ret, pair->key,
                             is_reporters(pair->key)
                                     ? metrics_reporters(arena, workers->spec->metrics, pair->value)
                                     : class_current(pair->value));
        }
        /* It goes first, because the launcher may cut off the end of the list. */
        if (workers->kind->has_file_provider && aliases &&
            !mr_matches(aliases, "(.*,)? *file *(,.*)?"))
                mr_pairs_set(arena, &ret, PROVIDERS, mr_arena_strf(arena, "file,%s", aliases));
        return ret;
}
