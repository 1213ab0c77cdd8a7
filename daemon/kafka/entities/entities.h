#pragma once

/* Describes and changes what lives inside a Kafka cluster. The kinds, their names and bodies:
 *
 * Topic, by topic name
 *      {id, partitions, replicas, config: {KEY: "text"}, internal: true, moving: N, throttled:
 * true} `config` has the values set on the topic itself, without the two lists of throttled
 * replicas. Kafka reports them in its own spelling: "0.50" comes back as "0.5", "a, b" as "a,b".
 *      The last three keys appear only when they apply. `moving` counts partitions under
 *      reassignment; `replicas` is then the target.
 *      If partitions differ, `factors` counts them by their number of replicas.
 *      `under_replicated`, `offline_alone` and `offline_shared` count partitions as a view does.
 *      In a wanted body, absent `partitions` or `replicas` mean the broker's default on create and
 *      no change on alter. An absent `config` is an empty one. Other `replicas` start a
 *      reassignment, limited to `throttle` bytes per second if that is given. The former number
 *      cancels it. A throttle is removed once nothing moves, unless wanted has `throttled`.
 *      Rates that an administrator set on the brokers stay, and apply instead of `throttle`.
 *      `obsolete` has the options that Kafka keeps but no longer knows. Any change deletes them.
 * ACL, by principal ("User:CN=ann")
 *      {rules: [{type, operation, resource, pattern, name, host}]} in Strimzi's spelling and in any
 *      order. The cluster's name is "kafka-cluster". A principal without rules does not exist.
 *      If no broker has an authorizer, none is found, and the result has {disabled: {ACL: null}}.
 * Password, by user name
 *      The SCRAM-SHA-512 credential: found {iterations}, wanted {password, iterations}. Without
 *      `iterations`, a wanted one gets Kafka's minimum. With `only_if_stored: true` it is written
 *      only if the KRaft controller has one already. Otherwise the result is {answer: {}}.
 *      It is found if any broker that answers has it; see internal/passwords.h. A removal with
 *      found {} is for one that only a controller may have. While a broker may still have a removed
 *      one, the result and describes give the body {error}.
 * Quota, by user name ("CN=ann"); never the default user
 *      {producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate}
 * Usage, by topic name; it is only described, and only by name. See MR_USAGE in sdk/tenant.h
 * Limits, by topic name; it is only described
 *      {KEY: "text"} for what the topic keeps and takes, also if the value comes from the brokers
 * Setting, by "SCOPE/KEY"; read from a view, and not read back after a change
 *      {scope, key, value}. A wanted body without a value unsets the key. The scopes:
 *      "broker/ID", "broker/"  a dynamic option of one broker, or the default of all
 *      "logger/ID"             the level of a logger
 *      "quota/USER", "quota/"  a quota of one user, or the default of all
 *      "feature/"              the level of a feature, which is only ever raised
 *      "voter/"                key "ID/DIRECTORY", value "LISTENER://HOST:PORT"
 *      "registration/"         any write removes the key: "3" (a broker) or "controller-3"
 *      "topic/NAME"            an option of a topic
 *      "reassignment/TOPIC"    key "INDEX", value "[1,2,3]"; unsetting it cancels the move
 *      "survivor/TOPIC"        key "INDEX"; any write is an unclean election
 *
 * Trees are copied. The client and the worker must outlive the operation. */

#include "io/worker.h"
#include "kafka/client/client.h"

typedef struct KafkaEntities KafkaEntities; /* one operation under way */

/* Called once, from the loop, never from the starting call. May free the operation and the client.
 */
typedef void (*KafkaEntitiesDone)(void *userdata, MrTree *take_result);

/* query:  {KIND: true} for all, or {KIND: {NAME: null, …}}
 * result: {id: CLUSTER, found: {KIND: {NAME: body}}, errors: {KIND: "why"}}, or {error: "why"} if
 *         the cluster was not reached
 * An unreadable entity has the body {error: "why"}. An unreadable kind is only in `errors`. The
 * controller confirms that a named topic is missing. A list of all is one broker's copy, which may
 * lag behind other clients' writes: ask by name before acting on an absence. */
KafkaEntities *kafka_entities_describe(KafkaClient *client, const MrTree *query,
                                       KafkaEntitiesDone done, void *userdata);

/* See `change` in sdk/protocol.h. An error has `kept: true` if the cluster forbids removals.
 * A failed change may be partly applied, so describe the entity again. The operation waits about
 * four seconds a kind for reads to show the changes, but not for a flood of new topics. If the
 * broker lags longer, describes through the same client give {error, behind: true} for these
 * entities until it has caught up. Without a worker, passwords are hashed on the loop. */
KafkaEntities *kafka_entities_change(KafkaClient *client, Worker *worker, const MrTree *changes,
                                     KafkaEntitiesDone done, void *userdata);

/* Cancels. Takes and returns NULL. */
KafkaEntities *kafka_entities_free(KafkaEntities *operation);
