/* Who holds up whom comes last. Released versions have stored the names of kinds with a record, and
 * of their phases. */

#include "work.h"

#define END MR_STAGE_END
#define BACK MIGRATION_REVERTING_BROKERS
#define STEP (MR_STAGE_CHANGES_NODES | MR_STAGE_PAUSES)
#define FINAL "the controllers no longer write to ZooKeeper"

static const MrStage migration[] = {
        [MIGRATION_CHECKING] = {"Checking", "checking the cluster for the migration",
                                MIGRATION_STARTING_CONTROLLERS, BACK, MR_STAGE_PAUSES},
        [MIGRATION_STARTING_CONTROLLERS] = {"StartingControllers", "starting the controllers",
                                            MIGRATION_COPYING, BACK, STEP},
        [MIGRATION_COPYING] = {"CopyingMetadata", "connecting the brokers to the controllers",
                               MIGRATION_SWITCHING_BROKERS, BACK,
                               STEP | KAFKA_NO_ELECTIONS | KAFKA_BROKER_CONTROLS},
        [MIGRATION_SWITCHING_BROKERS] = {"SwitchingBrokers", "switching the brokers to KRaft",
                                         MIGRATION_AWAITING_APPROVAL, BACK, STEP},
        [MIGRATION_AWAITING_APPROVAL] = {"AwaitingApproval", "checking the migrated cluster",
                                         MIGRATION_FINALIZING, BACK,
                                         MR_STAGE_PAUSES | MR_STAGE_NEEDS_FINISH},
        [MIGRATION_FINALIZING] = {"Finalizing", "disconnecting the controllers from ZooKeeper",
                                  MIGRATION_REMOVING_ZOOKEEPER, .flags = STEP, FINAL},
        [MIGRATION_REMOVING_ZOOKEEPER] = {"RemovingZooKeeper", "removing ZooKeeper", END,
                                          .flags = STEP, FINAL},
        [MIGRATION_REVERTING_BROKERS] = {"RevertingBrokers",
                                         "switching the brokers back to ZooKeeper",
                                         MIGRATION_REMOVING_CONTROLLERS, BACK,
                                         STEP | MR_STAGE_UNDOES},
        [MIGRATION_REMOVING_CONTROLLERS] = {"RemovingControllers", "removing the controllers",
                                            MIGRATION_RESTORING_BROKERS,
                                            MIGRATION_REMOVING_CONTROLLERS,
                                            STEP | MR_STAGE_UNDOES | KAFKA_NO_ELECTIONS},
        [MIGRATION_RESTORING_BROKERS] = {"RestoringBrokers",
                                         "disconnecting the brokers from the controllers", END,
                                         MIGRATION_RESTORING_BROKERS, STEP | MR_STAGE_UNDOES},
        [MIGRATION_NONE] = {},
};

/* One batch follows another, until nothing has to move. */
static const MrStage moves[] = {
        [BATCH_PLANNING] = {"Planning", NULL, BATCH_THROTTLING, BATCH_PLANNING},
        [BATCH_THROTTLING] = {"Throttling", NULL, BATCH_MOVING, BATCH_CANCELLING, MR_STAGE_LOCKS},
        [BATCH_MOVING] = {"Moving", NULL, BATCH_CLEANING, BATCH_CANCELLING, MR_STAGE_LOCKS},
        [BATCH_CANCELLING] = {"Cancelling", NULL, BATCH_CLEANING, BATCH_CANCELLING,
                              MR_STAGE_LOCKS | MR_STAGE_UNDOES},
        [BATCH_CLEANING] = {"Cleaning", NULL, BATCH_PLANNING, BATCH_CLEANING},
        {},
};

static const MrStage upgrade[] = {
        [UPGRADE_ROLLING] = {"Rolling", "the nodes restart with the new release", UPGRADE_RAISING,
                             .flags = MR_STAGE_ROLLS, "set spec.kafka.version back"},
        [UPGRADE_RAISING] = {"Raising", "the metadata version or the protocol rises", END,
                             .flags = MR_STAGE_ROLLS, "older releases cannot read the new format"},
        {},
};

#define POOLS_BACK "set the replicas of the controllers' pools back"

static const MrStage voters[] = {
        [VOTERS_ADDING] = {"Adding", "new controllers catch up and get a vote", VOTERS_REMOVING,
                           .no_way_back = POOLS_BACK},
        [VOTERS_REMOVING] = {"Removing", "controllers leave the quorum", END,
                             .no_way_back = POOLS_BACK},
        {},
};

static const MrStage dynamic_quorum[] = {
        [DYNAMIC_CONVERTING] =
                {"Converting", "the quorum records its voters", DYNAMIC_ROLLING,
                 .no_way_back =
                         "remove the annotation millrace.io/quorum before the quorum changes"},
        [DYNAMIC_ROLLING] = {"Rolling", "the nodes restart without a static list of voters", END,
                             .flags = MR_STAGE_ROLLS, "Kafka cannot make a quorum static again"},
        {},
};

static const MrStage ensemble_size[] = {
        {"Resizing", "one member at a time joins or leaves", END,
         .no_way_back = "set spec.zookeeper.replicas back"},
        {},
};

#define TRAFFIC_BACK "set spec.inherited.internalTraffic back"

static const MrStage tls[] = {
        {"Opening", "the nodes restart to accept TLS", 1, .flags = MR_STAGE_ROLLS, TRAFFIC_BACK},
        {"Switching", "the nodes restart to connect with TLS", 2, .flags = MR_STAGE_ROLLS,
         TRAFFIC_BACK},
        {"Closing", "the nodes restart to close their old ports", END, .flags = MR_STAGE_ROLLS,
         "the nodes are closing their old ports"},
        {},
};

#define VOTED "the voters have begun to change; the way back is another relocation"
#define UNDO RELOCATION_UNDOING
#define LEAVES (KAFKA_FROZEN | KAFKA_KEEPS_MEMBERS | KAFKA_LOSES_BROKERS)
#define OBSERVES (KAFKA_JOINS | KAFKA_KEEPS_MEMBERS)

static const MrStage source[] = {
        [RELOCATION_NONE] = {""},
        [RELOCATION_CHECKING] = {"Checking", "the hand-over is being checked", RELOCATION_FREEZING,
                                 END},
        [RELOCATION_FREEZING] = {"Freezing", "the claims and Kafka record the hand-over",
                                 RELOCATION_HANDED_OVER, RELOCATION_RETURNING,
                                 LEAVES | KAFKA_NO_FINDINGS},
        [RELOCATION_HANDED_OVER] = {"HandedOver", "the target manages the cluster",
                                    RELOCATION_LEAVING, RELOCATION_RETURNING, LEAVES},
        [RELOCATION_LEAVING] = {"Leaving", "the nodes stop once Kafka no longer needs them", END,
                                .flags = LEAVES | KAFKA_NO_FINDINGS, VOTED},
        [RELOCATION_LEFT] = {"Left", "the cluster has moved to another daemon", END,
                             .flags = LEAVES | KAFKA_NO_FINDINGS, VOTED},
        [RELOCATION_RETURNING] = {"Returning", "the replicas move back from the target", END,
                                  RELOCATION_RETURNING, MR_STAGE_UNDOES},
        {},
};

static const MrStage target[] = {
        [RELOCATION_NONE... RELOCATION_RETURNING] = {""},
        [RELOCATION_WAITING] = {"Waiting", "it waits for the hand-over", RELOCATION_JOINING,
                                .flags = OBSERVES | KAFKA_FROZEN | KAFKA_NO_FINDINGS,
                                "nothing has begun; delete this Kafka"},
        [RELOCATION_JOINING] = {"Joining", "the nodes join the cluster", RELOCATION_COPYING, UNDO,
                                OBSERVES},
        [RELOCATION_COPYING] = {"Copying", "the replicas move here", RELOCATION_AWAITING_FINISH,
                                UNDO, OBSERVES},
        [RELOCATION_AWAITING_FINISH] = {"AwaitingFinish", "all replicas are here",
                                        RELOCATION_CHANGING_VOTERS, UNDO,
                                        MR_STAGE_NEEDS_FINISH | OBSERVES},
        [RELOCATION_CHANGING_VOTERS] = {"ChangingVoters", "the quorum moves here",
                                        RELOCATION_CLEANING, .flags = KAFKA_JOINS, VOTED},
        [RELOCATION_CLEANING] = {"Cleaning", "the source's brokers are unregistered", END,
                                 .flags = KAFKA_JOINS, VOTED},
        [RELOCATION_JOINED] = {"Joined", "the cluster has moved here", END, .no_way_back = VOTED},
        [RELOCATION_UNDOING] =
                {"Undoing", "the cluster goes back to the source, and so must its bootstrap name",
                 RELOCATION_RETURNED, UNDO, MR_STAGE_UNDOES | OBSERVES},
        [RELOCATION_RETURNED] = {"Returned", "the source manages the cluster again", END,
                                 RELOCATION_RETURNED,
                                 MR_STAGE_UNDOES | KAFKA_JOINS | LEAVES | KAFKA_NO_FINDINGS},
        {},
};

#define START "'millctl start' starts the cluster"

/* The core decides the phase, so its table has the effects. */
static const MrStage stop[] = {
        {"Stopping", "the brokers stop, and then the quorum", 1, .no_way_back = START},
        {"Stopped", "all nodes stay down", END, .no_way_back = START},
        {},
};

/* What each kind changes, and then what it forbids. An adoption forbids everything. */

const MrWork migration_work = {
        MR_WORK("Migration", 1, "the migration", migration), MR_CHANGE_METADATA,
        MR_CHANGE_VERSION | MR_CHANGE_VOTERS | MR_CHANGE_REPLICAS | MR_CHANGE_SUPERVISOR,
        .cancel = MR_WORK_UNDO};
const MrWork moves_work = {MR_WORK("Moves", 1, "the move of replicas", moves), MR_CHANGE_REPLICAS,
                           MR_CHANGE_METADATA | MR_CHANGE_SUPERVISOR, .cancel = MR_WORK_UNDO};
const MrWork upgrade_work = {MR_WORK("Upgrade", 0, "the upgrade of Kafka", upgrade),
                             MR_CHANGE_VERSION, MR_CHANGE_METADATA | MR_CHANGE_QUORUM};
const MrWork ensemble_size_work = {
        MR_WORK("ZooKeeperSize", 0, "ZooKeeper's change of size", ensemble_size), MR_CHANGE_VOTERS,
        MR_CHANGE_METADATA, .cancel = MR_WORK_PAUSE};
const MrWork traffic_work = {MR_WORK("SecureTraffic", 0, "the move to mutual TLS", tls),
                             MR_CHANGE_TRUST, MR_CHANGE_METADATA | MR_CHANGE_QUORUM};
const MrWork ensemble_tls_work = {MR_WORK("ZooKeeperTls", 0, "ZooKeeper's change of TLS", tls),
                                  MR_CHANGE_TRUST, MR_CHANGE_METADATA};
const MrWork voters_work = {MR_WORK("Voters", 0, "the change of voters", voters), MR_CHANGE_VOTERS};
const MrWork dynamic_quorum_work = {
        MR_WORK("DynamicQuorum", 0, "the change to a dynamic quorum", dynamic_quorum),
        MR_CHANGE_QUORUM};
const MrWork hand_over_work = {MR_WORK("HandOver", 0, "the hand-over", source),
                               MR_CHANGE_SUPERVISOR, MR_CHANGE_ALL, .cancel = MR_WORK_PAUSE};
const MrWork take_back_work = {MR_WORK("TakeBack", 0, "the return from the target", source),
                               MR_CHANGE_SUPERVISOR, MR_CHANGE_VERSION | MR_CHANGE_SUPERVISOR,
                               .cancel = MR_WORK_PAUSE};
const MrWork join_work = {MR_WORK("Join", 0, "the relocation", target), MR_CHANGE_SUPERVISOR,
                          MR_CHANGE_ALL & ~(MR_CHANGE_VOTERS | MR_CHANGE_REPLICAS),
                          .cancel = MR_WORK_PAUSE};
const MrWork stop_work = {MR_WORK("Stop", 0, "the stop of the cluster", stop), MR_CHANGE_ALL,
                          MR_CHANGE_ALL};
