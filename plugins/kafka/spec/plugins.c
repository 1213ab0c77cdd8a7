/* Rows of spec.kafka.quotas and spec.kafka.tieredStorage. */

#include "kafka.h"

#include <math.h>
#include <string.h>

#include "str.h"

static const MrEnum quotas_types[] = {
        {"kafka", QUOTAS_KAFKA, "Kafka's own quotas, for each user."},
        {"strimzi", QUOTAS_STRIMZI, "Strimzi's plugin: for all clients of a broker together."},
        {},
};

#define MOST (INT64_C(1) << 53)

const MrField quotas_fields[] = {
        MR_ENUM("type", Quotas, type, quotas_types, .flags = MR_REQUIRED,
                .doc = "What enforces the limits: kafka or strimzi."),
        MR_INT("producerByteRate", Quotas, producer_byte_rate, .max = MOST, .unit = "bytes/s",
               .doc = "What producers may send: each user with type kafka, all of them together "
                      "to one broker with type strimzi."),
        MR_INT("consumerByteRate", Quotas, consumer_byte_rate, .max = MOST, .unit = "bytes/s",
               .doc = "What consumers may fetch, counted likewise."),
        MR_INT("requestPercentage", Quotas, request_percentage, .max = MOST, .unit = "%",
               .doc = "With type kafka: processor time of a broker each user may take."),
        MR_NUMBER("controllerMutationRate", Quotas, controller_mutation_rate, .unit = "mutations/s",
                  .doc = "With type kafka: partitions each user may create or delete."),
        MR_INT("minAvailableBytesPerVolume", Quotas, min_available_bytes, .max = MOST,
               .unit = "bytes",
               .doc = "With type strimzi: producers stop when a volume has less room than this."),
        MR_NUMBER("minAvailableRatioPerVolume", Quotas, min_available_ratio,
                  .doc = "With type strimzi: producers stop when a smaller part of a volume than "
                         "this is free."),
        MR_STRINGS("excludedPrincipals", Quotas, excluded,
                   .doc = "With type strimzi: users that are exempt from the limits, such as "
                          "User:my-user."),
        {},
};

int quotas_rule(const void *object, MrError *err) {
        const Quotas *quotas = object;

        if (!isnan(quotas->controller_mutation_rate) && quotas->controller_mutation_rate < 0)
                return mr_fail(err, MR_INVALID, "controllerMutationRate",
                               "a rate cannot be negative; use 0 or more");
        if (!isnan(quotas->min_available_ratio) &&
            (quotas->min_available_ratio < 0 || quotas->min_available_ratio > 1))
                return mr_fail(
                        err, MR_INVALID, "minAvailableRatioPerVolume",
                        "the free share of a volume must be between 0 and 1; use for example 0.1");
        if (!isnan(quotas->min_available_ratio) && quotas->min_available_bytes != MR_INT_UNSET)
                return mr_fail(err, MR_INVALID, "minAvailableRatioPerVolume",
                               "minAvailableBytesPerVolume sets the same limit in bytes; keep one "
                               "of them");
        for (size_t i = 0; i < quotas->excluded.n; i++)
                if (strchr(quotas->excluded.items[i], ';'))
                        return mr_fail(err, MR_INVALID, "excludedPrincipals",
                                       "a semicolon separates principals; write them as elements "
                                       "of the list");
        return 0;
}

static const MrField storage_manager_fields[] = {
        MR_STRING("className", StorageManager, class_name,
                  .pattern = "^[A-Za-z_$][A-Za-z0-9_$]*(\\.[A-Za-z_$][A-Za-z0-9_$]*)*$",
                  .form = "the name of a Java class with its package",
                  .doc = "Class of the plugin."),
        MR_STRING("classPath", StorageManager, class_path,
                  .doc = "Where its jars are, as Java writes a class path. Not needed for jars in "
                         "libs or extras of the distribution."),
        MR_MAP("config", StorageManager, config,
               .doc = "Its options, with the prefix rsm.config. added."),
        {},
};

static const MrEnum tiered_types[] = {
        {"custom", 0, "A plugin of your own."},
        {},
};

const MrField tiered_storage_fields[] = {
        MR_ENUM("type", TieredStorage, type, tiered_types, .flags = MR_REQUIRED,
                .doc = "Where older segments are kept."),
        MR_OBJECT("remoteStorageManager", TieredStorage, manager, StorageManager,
                  storage_manager_fields, .doc = "The plugin that keeps them."),
        {},
};

int tiered_storage_rule(const void *object, MrError *err) {
        const StorageManager *manager = ((const TieredStorage *) object)->manager;

        if (manager && !mr_is_empty(manager->class_name))
                return 0;
        return mr_fail(err, MR_INVALID,
                       manager ? "remoteStorageManager.className" : "remoteStorageManager",
                       "the type custom needs the class of a plugin; name it in "
                       "remoteStorageManager.className");
}
