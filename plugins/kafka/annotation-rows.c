/* This operand's rows in the table of annotations. */

#include "plugins/kafka/annotation-rows.h"

#include "internal/kafka-rules.h"
#include "plugins/common/peers.h"

const MrAnnotation kafka_annotations[] = {
        {"millrace.io/new-secrets", .value = "true",
         .kinds = "Kafka KafkaUser KafkaConnect KafkaMirrorMaker2", .use = MR_ANNOTATION_ACTION,
         .doc = "makes new CAs or credentials instead of [waiting for lost "
                "ones](recovery.md), and is removed"},
        {"millrace.io/dedicated-issuer", .value = "true", .kinds = "Kafka",
         .doc = "declares that the [issuers' CAs](issuers.md#a-shared-ca) sign only for this "
                "cluster"},
        {JMX_NETWORKS_ANNOTATION, .kinds = "Kafka KafkaConnect KafkaMirrorMaker2 KafkaMirrorMaker",
         .doc = "further networks that may reach its [JMX port](kafka-metrics.md#open-a-jmx-port)"},
        {JMX_NAMESPACES_ANNOTATION,
         .kinds = "Kafka KafkaConnect KafkaMirrorMaker2 KafkaMirrorMaker",
         .doc = "in pods, further namespaces that may reach its [JMX "
                "port](kafka-metrics.md#open-a-jmx-port), or `*`"},
        {MR_TASK_ANNOTATION, .kinds = "KafkaRebalance", .use = MR_ANNOTATION_ACTION,
         .doc = "`approve`, `stop` or `refresh` for its [proposal](scaling.md#kafkarebalance)"},
        {"strimzi.io/next-node-ids", .kinds = "KafkaNodePool",
         .doc = "selects the ids to add first: `\"[0, 2, 10-20]\"`"},
        {"strimzi.io/remove-node-ids", .kinds = "KafkaNodePool",
         .doc = "selects the ids to remove first"},
        {"millrace.io/stop", .kinds = "Kafka",
         .doc = "[stops the whole cluster](stopping.md) if the value is its `NAMESPACE/NAME`, as "
                "`millctl stop` does. Remove it to start the cluster"},
        {"millrace.io/roll-batch", .kinds = "Kafka",
         .doc = "restarts [several brokers or a rack](changes.md#batches-pauses-and-windows) at a "
                "time"},
        {"millrace.io/roll-pause", .kinds = "Kafka",
         .doc = "[pauses](changes.md#batches-pauses-and-windows) between restarts"},
        {"millrace.io/roll-windows", .kinds = "Kafka",
         .doc = "restarts only [in these windows](changes.md#batches-pauses-and-windows)"},
        {"millrace.io/roll-batch.*", .kinds = "Kafka",
         .doc = "`roll-batch` for one cause: `request`, `upgrade` or `configuration`"},
        {"millrace.io/roll-pause.*", .kinds = "Kafka", .doc = "`roll-pause` for one cause"},
        {"millrace.io/roll-windows.*", .kinds = "Kafka", .doc = "`roll-windows` for one cause"},
        {MR_REQUEST_WATCH_ANNOTATION, .kinds = "Kafka", .use = MR_ANNOTATION_ACTION,
         .doc = "brokers log [old clients](upgrades.md#from-kafka-3-to-4) until this Unix time, "
                "at most an hour ahead. It is then removed"},
        {"millrace.io/unchecked-listeners", .kinds = "Kafka",
         .doc = "the daemon does not [check](listeners.md#checks) these listeners: "
                "`plain,external`"},
        {"millrace.io/safe-drain", .value = "false", .kinds = "Kafka",
         .doc = "a drain of pods does not "
                "[wait for the replicas](troubleshooting.md#a-drain-waits)"},
        {"millrace.io/disabled-remedies", .kinds = "Kafka",
         .doc = "turns these [remedies](remedies.md) off: `slow-producers,free-reserve`"},
        {"millrace.io/stop-slow-broker", .value = "true", .kinds = "Kafka",
         .doc = "a [slow broker](remedies.md#a-slow-broker) may be stopped without an approval"},
        {"millrace.io/replace-machine-after", .kinds = "Kafka",
         .doc = "in pods, the time after which the nodes of a [deleted "
                "machine](lost-machine.md#2-replace-local-volumes) start empty: `15m`"},
        {"millrace.io/max-volume-size", .kinds = "KafkaNodePool",
         .doc = "its volumes [grow](grow-volumes.md) up to this size: `2Ti`"},
        {"millrace.io/free-reserve", .kinds = "Kafka",
         .doc = "these pods get their whole [reserve](slowed-producers.md#the-reserve) if a volume "
                "is "
                "full: `my-cluster-kafka-1`"},
        {"millrace.io/scale-down", .kinds = "Kafka",
         .doc = "`manual` leaves the emptying of [brokers](scaling.md) and "
                "[volumes](scaling.md#disks) to "
                "you. `automatic` confirms it for those that millrace never saw in the spec"},
        {"millrace.io/demoted-brokers", .kinds = "Kafka",
         .doc = "these brokers keep their replicas and "
                "[lead none](scaling.md#demoting-a-broker): `\"[2, 5-7]\"`"},
        {"millrace.io/discard-claim", .kinds = "Kafka",
         .doc = "the name of a [retained claim](recovery.md#a-claim-that-is-not-deleted). With "
                "`deleteClaim: true`, "
                "**its data is deleted**"},
        {"millrace.io/accept-metadata", .kinds = "Kafka",
         .doc = "lets a migration go on although [the metadata "
                "differs](migration.md#if-the-metadata-differs)"},
        {"millrace.io/quorum", .value = "dynamic", .kinds = "Kafka",
         .doc = "[makes a static quorum dynamic](scaling.md#making-a-static-quorum-dynamic). "
                "**This cannot be undone**"},
        {"millrace.io/join", .value = "true", .kinds = "Kafka",
         .doc = "a new cluster waits to [join one of another daemon](relocation.md)"},
        {"millrace.io/hand-over", .kinds = "Kafka", .use = MR_ANNOTATION_ACTION,
         .doc = "the description of the target of a [relocation](relocation.md), in base64"},
        {"millrace.io/node-addresses", .kinds = "Kafka",
         .doc = "`route`, `loadbalancer` or `routable`: how [nodes "
                "outside](relocation.md#the-network) reach the pods"},
        {"strimzi.io/rebalance-auto-approval", .value = "true", .kinds = "KafkaRebalance",
         .doc = "runs its proposals without an approval"},
        {"strimzi.io/rebalance-template", .value = "true", .kinds = "KafkaRebalance",
         .doc = "makes it a [template](scaling.md#adding-brokers), which never runs"},
        {"strimzi.io/skip-broker-scaledown-check", .value = "true", .kinds = "Kafka",
         .doc = "removes a broker, or its broker role, **even if it still hosts partitions**. If "
                "its pool is gone or Kafka does not answer, that needs an "
                "[approval](approvals.md)"},
        {"strimzi.io/in-place-resizing-wait-for-deferred", .value = "true", .kinds = "Kafka",
         .doc = "if a pod's new size does not fit its machine, it waits instead of restarting "
                "elsewhere"},
        {"strimzi.io/in-place-resizing", .kinds = "Kafka",
         .doc = "none: pods are always resized in place if possible. `\"false\"` gives a warning"},
        {"strimzi.io/internal-cluster-security", .kinds = "Kafka",
         .doc = "none: nodes always use mutual TLS. Other types give a warning, and block the "
                "adoption of a running cluster"},
        {"strimzi.io/node-pools", .kinds = "Kafka",
         .doc = "none: existing pools are always used. `disabled` gives a warning"},
        {"strimzi.io/kraft", .kinds = "Kafka",
         .doc = "`migration`, `enabled`, `rollback` and `disabled` steer a "
                "[migration](migration.md#with-annotations). Outside one, `enabled` ignores "
                "`spec.zookeeper` with a warning, and is refused while ZooKeeper servers exist"},
        {"millrace.io/ca-key-type", .kinds = "Kafka",
         .doc = "the key type of new CAs: `EC`, `RSA` or `RSA-2048`"},
        {"millrace.io/ca-grace-period", .kinds = "Kafka KafkaConnect KafkaMirrorMaker2",
         .doc = "the time that clients get to trust a [new CA "
                "key](certificates.md#replacing-a-ca-key)"},
        {"strimzi.io/managed", .value = "false", .kinds = "KafkaTopic",
         .doc = "[detaches](topics.md#changing-a-topic) the resource from its topic"},
        {"millrace.io/replication-throttle", .kinds = "Kafka KafkaTopic",
         .doc = "limits the rate at which [replicas are "
                "copied](topics.md#changing-the-replication-factor), also in a "
                "[scale-down](scaling.md#pausing-cancelling-and-throttling)"},
        {"millrace.io/topic-sync", .kinds = "Kafka KafkaTopic",
         .doc = "`one-way` reverts [changes made in Kafka](topics.md#changes-made-in-kafka). "
                "`two-way` keeps two-way sync for a topic that a GitOps tool tracks"},
        {"millrace.io/confirm-first-sync", .value = "true", .kinds = "KafkaTopic KafkaUser",
         .doc = "accepts fewer replicas or a shorter retention for an [existing "
                "topic](topics.md#managing-an-existing-topic), and a new password or fewer ACLs "
                "for an existing user"},
        {"millrace.io/topic-id", .kinds = "KafkaTopic",
         .doc = "accepts a topic that was [created again](topics.md#deleting-topics) by another "
                "client"},
        {"millrace.io/namespaces", .kinds = "Kafka",
         .doc = "accepts topics and users from [other namespaces](topics.md#other-namespaces)"},
        {"millrace.io/teams", .kinds = "Kafka",
         .doc = "accepts topics and users from other namespaces [within limits](teams.md)"},
        {"millrace.io/username", .kinds = "KafkaUser",
         .doc = "sets the [name in Kafka](users.md#credentials)"},
        {"millrace.io/access-namespaces", .kinds = "KafkaUser Secret",
         .doc = "the namespaces in which a `KafkaAccess` may [copy its "
                "credentials](users.md#one-secret-for-an-application)"},
        {"millrace.io/stray-users", .kinds = "Kafka",
         .doc = "`report` or `prune` for [users without a "
                "resource](users.md#users-without-a-resource)"},
        {"millrace.io/ignored-users", .kinds = "Kafka",
         .doc = "the [users without a resource](users.md#users-without-a-resource) to leave alone"},
        {"strimzi.io/delete-claim", .use = MR_ANNOTATION_OWN, .doc = "`deleteClaim` of a claim"},
        {"strimzi.io/kafka-version", .use = MR_ANNOTATION_OWN,
         .doc = "the version of Kafka in a pod"},
        {"strimzi.io/discovery", .use = MR_ANNOTATION_OWN,
         .doc = "the ports and protocols of a Service"},
        {},
};
