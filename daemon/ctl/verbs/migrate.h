#pragma once

/* What `millctl procedure` does after a migration. The follower has the Kafka. */

#include "ctl/follower.h"

#define MIGRATE_FINISHED                                                                           \
        "The cluster runs on KRaft. Keep the printed resources in place of your old ones.\n"
#define MIGRATE_UNDONE                                                                             \
        "The cluster uses ZooKeeper. Delete the pool of controllers, or keep it for another "      \
        "try.\n"

/* Whether a cluster has left ZooKeeper, and its resource still names it. */
bool migrate_has_remains(const Follower *kafka);
/* Removes ZooKeeper from the resource, and prints the resources to keep. */
int migrate_clean_up(Follower *kafka, bool may_write, MrError *err) _must_check_;
/* Withdraws the request for a migration that was undone, and with it the undo. */
int migrate_withdraw(Follower *kafka, MrError *err) _must_check_;
