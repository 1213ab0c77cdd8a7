#pragma once

/* Classes that Strimzi's images have and Apache's Kafka lacks. */

#include "facts.h"
#include "part.h"

#define KAFKA_PROVIDERS "org.apache.kafka.common.config.provider."
#define PROVIDER_JAR "kafka-kubernetes-config-provider"
#define SECRET_PROVIDER "io.strimzi.kafka.KubernetesSecretConfigProvider"
#define CONFIG_MAP_PROVIDER "io.strimzi.kafka.KubernetesConfigMapConfigProvider"

/* The class that Kafka has taken over from Strimzi under another name. Any other text stays. */
const char *class_current(const char *text);
/* "secrets" of "config.providers.secrets.class", if the class is in PROVIDER_JAR. Else NULL. */
const char *class_provider_alias(MrArena *arena, const MrPair *option);
/* The jars whose classes the options name. */
MrStrings classes_jars(MrArena *arena, const MrPairs *options);
/* Gives a container PROVIDER_JAR if `options` name it, and its account's token if `spec` uses it.
 */
void classes_supply(MrParts *parts, const MrFacts *facts, const MrPairs *options,
                    const MrTree *spec, MrWorkload *workload);
/* Gives a container Strimzi's OAuth jars, if the workload needs one or `spec` names their classes.
 */
void classes_supply_oauth(MrArena *arena, const MrFacts *facts, const MrTree *spec,
                          MrWorkload *workload);
/* Warns of each missing jar whose classes `tree` or its external logging names. `is_worker`: the
 * operand replaces the providers and the classes of class_current(). */
void classes_check(MrParts *parts, const MrFacts *facts, const MrTree *tree,
                   const MrWorkload *workload, bool is_worker);
