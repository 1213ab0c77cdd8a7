#include "providers.h"

#include <string.h>

#include "environment.h"
#include "mounts.h"
#include "plugins/common/java/providers.h"
#include "plugins/common/java/variables.h"
#include "plugins/kafka/cluster/templates.h"

/* "${NAME:-DEFAULT}" is a shell's, and Kafka leaves it as it is. */
bool providers_are_used(const char *value) {
        const char *start = value ? strstr(value, "${") : NULL,
                   *colon = start ? strchr(start, ':') : NULL;

        return colon && colon[1] != '-';
}

/* Returns whether an option uses it. The spec may declare it itself. */
static bool add(const KafkaCluster *cluster, MrPair provider, Workspace *space,
                ServerProperties *properties) {
        MrArena *arena = cluster->arena;
        const char *key = provider_key(arena, provider.key);
        MrStrings used = provider_placeholders(arena, provider.key, &properties->all, NULL);

        if (used.n == 0 || mr_pairs_get(&properties->all, key))
                return used.n > 0;
        if (mr_streq(provider.key, SECRETS_ALIAS) && !java_is_in_container(cluster->facts))
                provider.value = provider_link(space, provider.value, &used);
        provider_add(arena, &properties->all, provider, "");
        mr_pairs_set(arena, &properties->restart, key, provider.value);
        return true;
}

/* Kafka resolves placeholders when it starts. A file with the missing value keeps the node as it
 * is. Other namespaces and patterns of keys are left to the provider. */
static void await_secrets(const Workspace *space, const KafkaNode *node, const MrPairs *options) {
        MrStrings used = provider_placeholders(space->arena, SECRETS_ALIAS, options, NULL);

        if (mr_pairs_get(options, provider_key(space->arena, SECRETS_ALIAS)) ||
            !(workspace_is_observed(space) || mr_environment(space->facts)->stores_secrets))
                return;
        for (size_t i = 0; i < used.n; i++) {
                char *key =
                        mr_arena_strdup(space->arena, mr_below(used.items[i], space->resource->ns)
                                                              ?: used.items[i]);
                if (!mr_matches(key, "[a-z0-9][a-z0-9.-]*:[A-Za-z0-9._-]+"))
                        continue;
                const char *name = strsep(&key, ":");
                MrStrings keys = mr_facts_secret_keys(space->facts, name, space->arena);
                if (!mr_strings_has(&keys, key))
                        return kafka_add_file(
                                node, "placeholder",
                                mr_arena_strf(space->arena, "@{secret:%s/%s}", name, key),
                                MR_EFFECT_RESTART, space->parts);
        }
}

int providers_add(const KafkaCluster *cluster, const KafkaNode *node, ServerProperties *properties,
                  MrError *err) {
        Workspace space = workspace_of(cluster->resource, cluster->facts, cluster->parts);
        const MrTree *container = kafka_template(cluster, node, "kafkaContainer");
        bool reads_variables = false;

        await_secrets(&space, node, &properties->all);
        providers_warn_of_aliases(cluster->parts, &properties->all, NULL);
        for (const MrPair *provider = strimzi_providers; provider->key; provider++)
                if (add(cluster, *provider, &space, properties))
                        reads_variables |= mr_streq(provider->key, ENV_ALIAS);
        if (java_is_in_container(cluster->facts))
                return 0;
        if (!reads_variables && mr_tree_size(mr_tree_get(container, "env")) > 0)
                java_warn(
                        cluster->parts, "IgnoredOption",
                        "template.kafkaContainer.env has no effect on a host unless an option has "
                        "${" ENV_ALIAS ":NAME}; use jvmOptions for options of Java");
        mounts_add(cluster, node, &properties->all, &space, &properties->restart);
        int r = reads_variables ? workspace_add_variables(&space, container, err) : 0;
        if (r >= 0 && space.links.n + space.variables.n > 0)
                workspace_add_parts(&space, node->name);
        else if (r >= 0)
                workspace_add_files(&space, node->name);
        return r;
}
