#include "client-options.h"

#include <string.h>

#include "alloc.h"
#include "spelling.h"
#include "str.h"

/* From DistributedConfig, ProducerConfig, ConsumerConfig and AdminClientConfig of Kafka 3.9.1 and
 * 4.4.0, without the options for security and addresses. */
static const char *const names[] = {
        "access.control.allow.methods",
        "access.control.allow.origin",
        "acks",
        "admin.listeners",
        "allow.auto.create.topics",
        "auto.commit.interval.ms",
        "auto.include.jmx.reporter",
        "auto.offset.reset",
        "batch.size",
        "buffer.memory",
        "buffer.memory.allocation.strategy",
        "check.crcs",
        "client.dns.lookup",
        "client.id",
        "client.rack",
        "compression.gzip.level",
        "compression.lz4.level",
        "compression.type",
        "compression.zstd.level",
        "config.providers",
        "config.storage.replication.factor",
        "config.storage.topic",
        "connect.protocol",
        "connections.max.idle.ms",
        "connector.client.config.override.policy",
        "default.api.timeout.ms",
        "delivery.timeout.ms",
        "enable.auto.commit",
        "enable.idempotence",
        "enable.metrics.push",
        "exactly.once.source.support",
        "exclude.internal.topics",
        "fetch.max.bytes",
        "fetch.max.wait.ms",
        "fetch.min.bytes",
        "group.id",
        "group.instance.id",
        "group.protocol",
        "group.remote.assignor",
        "header.converter",
        "header.converter.plugin.version",
        "heartbeat.interval.ms",
        "inter.worker.key.generation.algorithm",
        "inter.worker.key.size",
        "inter.worker.key.ttl.ms",
        "inter.worker.signature.algorithm",
        "inter.worker.verification.algorithms",
        "interceptor.classes",
        "internal.leave.group.on.close",
        "internal.throw.on.fetch.stable.offset.unsupported",
        "internal.topics.automatic.creation.enable",
        "isolation.level",
        "key.converter",
        "key.converter.plugin.version",
        "key.deserializer",
        "key.serializer",
        "linger.ms",
        "listeners",
        "max.block.ms",
        "max.in.flight.requests.per.connection",
        "max.partition.fetch.bytes",
        "max.poll.interval.ms",
        "max.poll.records",
        "max.request.size",
        "metadata.cluster.check.enable",
        "metadata.max.age.ms",
        "metadata.max.idle.ms",
        "metadata.recovery.rebootstrap.trigger.ms",
        "metadata.recovery.strategy",
        "metric.reporters",
        "metrics.num.samples",
        "metrics.recording.level",
        "metrics.sample.window.ms",
        "offset.flush.interval.ms",
        "offset.flush.timeout.ms",
        "offset.storage.partitions",
        "offset.storage.replication.factor",
        "offset.storage.topic",
        "partition.assignment.strategy",
        "partitioner.adaptive.partitioning.enable",
        "partitioner.availability.timeout.ms",
        "partitioner.class",
        "partitioner.ignore.keys",
        "partitioner.rack.aware",
        "plugin.discovery",
        "plugin.path",
        "rebalance.timeout.ms",
        "receive.buffer.bytes",
        "reconnect.backoff.max.ms",
        "reconnect.backoff.ms",
        "request.timeout.ms",
        "response.http.headers.config",
        "retries",
        "retry.backoff.max.ms",
        "retry.backoff.ms",
        "scheduled.rebalance.max.delay.ms",
        "send.buffer.bytes",
        "session.timeout.ms",
        "share.acknowledgement.mode",
        "share.acquire.mode",
        "socket.connection.setup.timeout.max.ms",
        "socket.connection.setup.timeout.ms",
        "status.storage.partitions",
        "status.storage.replication.factor",
        "status.storage.topic",
        "task.shutdown.graceful.timeout.ms",
        "topic.creation.enable",
        "topic.tracking.allow.reset",
        "topic.tracking.enable",
        "transaction.timeout.ms",
        "transaction.two.phase.commit.enable",
        "transactional.id",
        "value.converter",
        "value.converter.plugin.version",
        "value.deserializer",
        "value.serializer",
        "worker.sync.timeout.ms",
        "worker.unsync.backoff.ms",
};

const char *client_option_name(const char *key) {
        bool has_prefix = mr_starts_with(key, "producer.") || mr_starts_with(key, "consumer.") ||
                          mr_starts_with(key, "admin.");

        return has_prefix ? strchr(key, '.') + 1 : key;
}

bool client_option_exists(const char *name) {
        return mr_is_among(name, names, MR_ELEMENTS(names));
}

const char *client_option_meant(const char *name) {
        const char *meant = NULL;

        if (client_option_exists(name))
                return NULL;
        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                meant = mr_nearer_option(name, meant, names[i]);
        return meant;
}
