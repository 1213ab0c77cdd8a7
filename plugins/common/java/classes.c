#include "classes.h"

#include <string.h>

#include "environment.h"
#include "java.h"
#include "properties.h"
#include "software.h"
#include "str.h"
#include "variables.h"

#define STRIMZI "io.strimzi.kafka."
#define OAUTH_JARS "kafka-oauth-"
/* The launcher's image has all of them under the name of the jar that they share. */
#define OAUTH_SET OAUTH_JARS "common"

/* From docker-images/artifacts/kafka-thirdparty-libs of Strimzi 0.45 and 1.2. */
static const struct {
        const char *start, *jar, *successor;
} classes[] = {
        {STRIMZI "EnvVarConfigProvider", "kafka-env-var-config-provider",
         KAFKA_PROVIDERS "EnvVarConfigProvider"},
        {STRIMZI "connect.mirror.IdentityReplicationPolicy", "mirror-maker-2-extensions",
         "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"},
        {SECRET_PROVIDER, PROVIDER_JAR, NULL},
        {CONFIG_MAP_PROVIDER, PROVIDER_JAR, NULL},
        {STRIMZI "oauth.client.", "kafka-oauth-client", NULL},
        {STRIMZI "oauth.server.Jaas", "kafka-oauth-server", NULL},
        {STRIMZI "oauth.server.OAuth", "kafka-oauth-server", NULL},
        {STRIMZI "oauth.server.authorizer.", "kafka-oauth-keycloak-authorizer", NULL},
        {STRIMZI "oauth.server.plain.", "kafka-oauth-server-plain", NULL},
        {STRIMZI "quotas.", "kafka-quotas-plugin", NULL},
        {STRIMZI "metrics.prometheus.Client", "client-metrics-reporter", NULL},
        {STRIMZI "metrics.prometheus.Server", "server-metrics-reporter", NULL},
        {"io.opentelemetry.instrumentation.kafkaclients.", "opentelemetry-kafka-clients-2.6", NULL},
        {"com.linkedin.kafka.cruisecontrol.metricsreporter.", "cruise-control-metrics-reporter",
         NULL},
        {"org.openpolicyagent.kafka.", "opa-authorizer", NULL},
        {"net.logstash.log4j.", "jsonevent-layout", NULL},
        {"JsonTemplateLayout", "log4j-layout-template-json", NULL},
};

const char *class_current(const char *text) {
        for (size_t i = 0; i < MR_ELEMENTS(classes); i++)
                if (classes[i].successor && mr_streq(text, classes[i].start))
                        return classes[i].successor;
        return text;
}

const char *class_provider_alias(MrArena *arena, const MrPair *option) {
        if ((!mr_streq(option->value, SECRET_PROVIDER) &&
             !mr_streq(option->value, CONFIG_MAP_PROVIDER)) ||
            !mr_matches(option->key, "config\\.providers\\..+\\.class"))
                return NULL;
        const char *alias = option->key + strlen("config.providers.");
        return mr_arena_strndup(arena, alias, strlen(alias) - strlen(".class"));
}

MrStrings classes_jars(MrArena *arena, const MrPairs *options) {
        MrStrings jars = {};

        for (size_t i = 0; i < MR_ELEMENTS(classes); i++)
                for (size_t k = 0; k < options->n; k++)
                        if (strstr(options->items[k].value ?: "", classes[i].start))
                                mr_strings_add(arena, &jars, classes[i].jar);
        return jars;
}

/* Where `part` begins in the first text that has it. The name of a logger loads no class. */
static const char *find_text(const MrTree *tree, const char *part) {
        const char *text = mr_tree_string(tree), *found = text ? strstr(text, part) : NULL;

        for (size_t i = 0; !found && i < mr_tree_size(tree); i++)
                if (!mr_tree_key(tree, i) || !mr_starts_with(mr_tree_key(tree, i), "logger."))
                        found = find_text(mr_tree_at(tree, i), part);
        return found;
}

void classes_supply(MrParts *parts, const MrFacts *facts, const MrPairs *options,
                    const MrTree *spec, MrWorkload *workload) {
        MrArena *arena = mr_parts_arena(parts);

        for (size_t i = 0; i < options->n && java_is_in_container(facts); i++) {
                const char *alias = class_provider_alias(arena, &options->items[i]);
                if (!alias)
                        continue;
                workload->supplied_jar = PROVIDER_JAR;
                if (mr_tree_get(workload->pod, "automountServiceAccountToken") ||
                    !find_text(spec, mr_arena_strf(arena, "${%s:", alias)))
                        continue;
                MrTree *pod = mr_parts_own(parts, mr_tree_type(workload->pod) == MR_TREE_MAP
                                                          ? mr_tree_copy(workload->pod)
                                                          : mr_tree_new_map());
                mr_tree_set_bool(pod, "automountServiceAccountToken", true);
                workload->pod = pod;
        }
}

void classes_supply_oauth(MrArena *arena, const MrFacts *facts, const MrTree *spec,
                          MrWorkload *workload) {
        MrStrings others = {};

        if (!java_is_in_container(facts))
                return;
        for (size_t i = 0; i < workload->jars.n; i++)
                if (!mr_starts_with(workload->jars.items[i], OAUTH_JARS))
                        mr_strings_add(arena, &others, workload->jars.items[i]);
        if (others.n == workload->jars.n && !find_text(spec, STRIMZI "oauth."))
                return;
        workload->jars = others;
        workload->supplied_jar = workload->supplied_jar ? mr_arena_strf(arena, "%s," OAUTH_SET,
                                                                        workload->supplied_jar)
                                                        : OAUTH_SET;
}

static bool is_supplied(const MrWorkload *workload, const char *jar) {
        return workload->supplied_jar &&
               strstr(workload->supplied_jar, mr_starts_with(jar, OAUTH_JARS) ? OAUTH_SET : jar);
}

/* Of images, only the default one is known. An offline plan assumes Apache's release on a host. */
static bool is_missing(const MrFacts *facts, const MrWorkload *workload, const char *jar) {
        const MrEnvironment *environment = mr_environment(facts);

        if (mr_strings_has(&workload->jars, jar) || is_supplied(workload, jar))
                return false;
        if (java_is_in_container(facts))
                return !workload->image && !mr_tree_get(environment->images, workload->software);
        return !environment->host.distributions ||
               !software_has_jar(facts, workload->software, workload->version, jar);
}

static const char *remedy_of(MrArena *arena, const MrFacts *facts, size_t i) {
        if (classes[i].successor)
                return mr_arena_strf(arena, "use %s", classes[i].successor);
        return mr_arena_strf(arena,
                             java_is_in_container(facts)
                                     ? "name an image that has the jar %s"
                                     : "put the jar %s into the extras of the distribution",
                             classes[i].jar);
}

/* The lines of the ConfigMap that `logging` names, as a map. */
static MrTree *external_logging(MrArena *arena, const MrFacts *facts, const MrTree *logging) {
        const MrTree *reference = mr_tree_find(logging, "valueFrom.configMapKeyRef", false);
        const char *name = mr_tree_get_string(reference, "name"),
                   *key = mr_tree_get_string(reference, "key");
        MrTree *map = mr_tree_new_map();

        if (!name || !key || !mr_streq(mr_tree_get_string(logging, "type"), "external"))
                return map;
        MrPairs lines = properties_read(arena, mr_facts_config(facts, name, key) ?: "");
        for (size_t i = 0; i < lines.n; i++)
                mr_tree_set_string(map, lines.items[i].key, lines.items[i].value);
        return map;
}

void classes_check(MrParts *parts, const MrFacts *facts, const MrTree *tree,
                   const MrWorkload *workload, bool is_worker) {
        MrArena *arena = mr_parts_arena(parts);
        _cleanup_(mr_tree_freep) MrTree *logging =
                external_logging(arena, facts, mr_tree_get(tree, "logging"));

        for (size_t i = 0; i < MR_ELEMENTS(classes); i++) {
                if ((is_worker &&
                     (classes[i].successor || mr_streq(classes[i].jar, PROVIDER_JAR))) ||
                    !is_missing(facts, workload, classes[i].jar))
                        continue;
                const char *class =
                        find_text(tree, classes[i].start) ?: find_text(logging, classes[i].start);
                if (class)
                        java_warn(parts, "MissingClass",
                                  "nodes of %s need %.*s, which Apache's Kafka lacks; %s",
                                  workload->group, (int) strcspn(class, " \t\r\n,;\"'"), class,
                                  remedy_of(arena, facts, i));
        }
}
