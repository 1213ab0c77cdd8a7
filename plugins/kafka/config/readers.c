/* The options that only brokers read. Controllers get the same file but use only part of it: see
 * ControllerServer, ControllerApis, SocketServer and the raft client in Kafka's source.
 * "group.consumer." and "log.retention." are not listed, because ControllerConfigurationValidator
 * checks topic and group values against them. An unlisted option counts as read by all nodes. */

#include "properties.h"

#include "str.h"

/* An entry that ends with a dot is a prefix. */
static const char *const of_brokers[] = {
        "add.partitions.to.txn.",
        "alter.log.dirs.replication.",
        "auto.create.topics.enable",
        "controlled.shutdown.",
        "delete.records.purgatory.",
        "fetch.max.bytes",
        "fetch.purgatory.",
        "group.coordinator.",
        "group.initial.rebalance.delay.ms",
        "group.max.session.timeout.ms",
        "group.max.size",
        "group.min.session.timeout.ms",
        "initial.broker.registration.timeout.ms",
        "log.cleaner.enable",
        "log.flush.offset.checkpoint.interval.ms",
        "log.flush.scheduler.interval.ms",
        "log.flush.start.offset.checkpoint.interval.ms",
        "log.initial.task.delay.ms",
        "log.retention.check.interval.ms",
        "max.incremental.fetch.session.cache.slots",
        "max.request.partition.size.limit",
        "num.replica.alter.log.dirs.threads",
        "offset.metadata.max.bytes",
        "offsets.",
        "producer.id.expiration.check.interval.ms",
        "producer.purgatory.",
        "remote.log.index.",
        "remote.log.manager.",
        "remote.log.metadata.",
        "remote.log.reader.",
        "remote.log.storage.manager.",
        "replica.",
        "replication.quota.",
        "rlmm.config.",
        "rsm.config.",
        "share.coordinator.",
        "share.fetch.",
        "telemetry.max.bytes",
        "transaction.",
        "transactional.id.expiration.ms",
};

bool option_is_of_brokers(const char *key) {
        for (size_t i = 0; i < MR_ELEMENTS(of_brokers); i++)
                if (mr_ends_with(of_brokers[i], ".") ? mr_starts_with(key, of_brokers[i])
                                                     : mr_streq(key, of_brokers[i]))
                        return true;
        return false;
}
