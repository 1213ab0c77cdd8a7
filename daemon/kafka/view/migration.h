#pragma once

/* The two views that a migration from ZooKeeper needs. Either may be {error} instead. */

#include "kafka/view/view.h"

typedef struct KafkaCensus KafkaCensus;

/* Lists the metadata: {digests: {KIND: {NAME: DIGEST}}, moving: a topic under reassignment}. The
 * digests are the same with ZooKeeper and with KRaft. `client` is borrowed. */
KafkaCensus *kafka_census_of_metadata(KafkaClient *client, bool with_acls, KafkaSeen seen,
                                      void *userdata);
/* Asks each controller: {migrating: {NODE: bool}, controllers, quorum}. The last two are as in
 * view.h, and the quorum also has high_watermark. `addresses` is a list of {node}; the client knows
 * each by its index. */
KafkaCensus *kafka_census_of_controllers(KafkaClient *client, const MrTree *addresses,
                                         KafkaSeen seen, void *userdata);
/* Cancels. Takes and returns NULL. */
KafkaCensus *kafka_census_free(KafkaCensus *census);
