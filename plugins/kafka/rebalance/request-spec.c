/* KafkaRebalance: rows and rules. */

#include "request.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "plugins/common/nodes/pools.h"
#include "user-pattern.h"

static const MrEnum modes[] = {
        {"full", MODE_FULL, "Balances all brokers."},
        {"add-brokers", MODE_ADD_BROKERS, "Gives the listed brokers their share."},
        {"remove-brokers", MODE_REMOVE_BROKERS, "Empties the listed brokers."},
        {"remove-disks", MODE_REMOVE_DISKS, "Empties volumes onto others of the same broker."},
        {},
};

static const MrField volume_fields[] = {
        MR_INT("brokerId", BrokerVolumes, broker, .min = 0, .max = INT32_MAX, .flags = MR_REQUIRED,
               .doc = "Id of the broker."),
        MR_INTS("volumeIds", BrokerVolumes, volumes, .min = 0, .max = INT32_MAX,
                .flags = MR_REQUIRED, .doc = "Ids of its volumes to empty."),
        {},
};

static const MrField spec_fields[] = {
        MR_ENUM("mode", RebalanceSpec, mode, modes, .fallback = "full",
                .doc = "What the rebalance does."),
        MR_INTS("brokers", RebalanceSpec, brokers, .min = 0, .max = INT32_MAX,
                .doc = "Ids of the brokers for add-brokers and remove-brokers."),
        MR_LIST("moveReplicasOffVolumes", RebalanceSpec, volumes, BrokerVolumes, volume_fields,
                .min = 1, .max = 1000, .doc = "The volumes for remove-disks."),
        MR_BOOL("rebalanceDisk", RebalanceSpec, balances_disks, .fallback = "false",
                .doc = "Whether the mode full balances the volumes within each broker instead."),
        MR_STRING("excludedTopics", RebalanceSpec, excluded_topics,
                  .doc = "A regular expression for whole names. These topics move only off a "
                         "broker or volume that is emptied."),
        MR_INT("replicationThrottle", RebalanceSpec, throttle, .min = 0, .max = INT64_C(1) << 50,
               .unit = "bytes per second",
               .doc = "The most that a broker copies. The cluster's rate applies if this is absent "
                      "or 0."),
        MR_INT("concurrentPartitionMovementsPerBroker", RebalanceSpec, moves_per_broker, .min = 0,
               .max = INT32_MAX,
               .doc = "Large replicas that a broker sends or receives in one batch; 5 if absent or "
                      "0."),
        MR_INT("concurrentIntraBrokerPartitionMovements", RebalanceSpec, unread.integer, .min = 0,
               .max = INT32_MAX, .flags = MR_COMPANION,
               .doc = "Cruise Control's limit for moves between volumes."),
        MR_INT("concurrentLeaderMovements", RebalanceSpec, unread.integer, .min = 0,
               .max = INT32_MAX, .flags = MR_COMPANION,
               .doc = "Cruise Control's limit for changes of leaders."),
        MR_STRINGS("goals", RebalanceSpec, goals,
                   .doc = "Goals of Cruise Control. If all are goals for leaders, such as "
                          "PreferredLeaderElectionGoal, no replica moves. Others have no effect."),
        MR_BOOL("skipHardGoalCheck", RebalanceSpec, unread.word, .flags = MR_COMPANION,
                .doc = "Whether Cruise Control may skip its hard goals."),
        MR_STRINGS("replicaMovementStrategies", RebalanceSpec, unread.texts, .flags = MR_COMPANION,
                   .doc = "The order of moves in Cruise Control."),
        {},
};

static int spec_rule(const void *object, MrError *err) {
        const RebalanceSpec *spec = object;

        int r = spec->excluded_topics ? mr_pattern_match(spec->excluded_topics, "", err) : 0;
        return r < 0 ? mr_error_within(err, r, "excludedTopics") : 0;
}

bool request_has(const MrResource *resource, const char *annotation) {
        const char *value = mr_pairs_get(&resource->annotations, annotation);

        return value && strcasecmp(value, "true") == 0;
}

/* Cruise Control also takes the name of a goal with its package. */
bool request_is_of_leaders(const RebalanceSpec *spec) {
        for (size_t i = 0; i < spec->goals.n; i++) {
                const char *dot = strrchr(spec->goals.items[i], '.');
                if (!mr_matches(dot ? dot + 1 : spec->goals.items[i],
                                "PreferredLeaderElectionGoal|LeaderReplicaDistributionGoal|"
                                "LeaderBytesInDistributionGoal"))
                        return false;
        }
        return spec->goals.n > 0 && spec->mode == MODE_FULL && !spec->balances_disks;
}

static const char *check_broker(const KafkaCluster *cluster, int64_t id, const char *field) {
        if (kafka_broker_of_id(cluster, id))
                return NULL;
        return mr_arena_strf(cluster->arena, "the cluster has no broker %" PRId64 "; correct %s",
                             id, field);
}

const char *request_find_unknown(const KafkaCluster *cluster, const RebalanceSpec *spec) {
        bool has_brokers = spec->mode == MODE_ADD_BROKERS || spec->mode == MODE_REMOVE_BROKERS;
        const BrokerVolumes *listed = spec->volumes.items;
        const char *wrong = NULL;

        for (size_t i = 0; has_brokers && !wrong && i < spec->brokers.n; i++)
                wrong = check_broker(cluster, spec->brokers.items[i], "spec.brokers");
        for (size_t i = 0; spec->mode == MODE_REMOVE_DISKS && !wrong && i < spec->volumes.n; i++)
                wrong = check_broker(cluster, listed[i].broker, "spec.moveReplicasOffVolumes");
        return wrong;
}

#define NOT_IN_MODE " has no effect in this mode; check spec.mode"

const char *request_find_unused(const RebalanceSpec *spec) {
        if (spec->brokers.n > 0 && (spec->mode == MODE_FULL || spec->mode == MODE_REMOVE_DISKS))
                return "spec.brokers" NOT_IN_MODE;
        if (spec->volumes.n > 0 && spec->mode != MODE_REMOVE_DISKS)
                return "spec.moveReplicasOffVolumes" NOT_IN_MODE;
        if (spec->balances_disks && spec->mode != MODE_FULL)
                return "spec.rebalanceDisk" NOT_IN_MODE;
        return spec->goals.n > 0 && !request_is_of_leaders(spec)
                       ? "spec.goals has no effect, and this rebalance moves replicas; for leaders "
                         "alone, list only PreferredLeaderElectionGoal in the mode full"
                       : NULL;
}

int request_admit(const MrResource *resource, MrError *err) {
        const RebalanceSpec *spec = resource->spec;
        bool needs_brokers = spec->mode == MODE_ADD_BROKERS || spec->mode == MODE_REMOVE_BROKERS;

        if (request_has(resource, TEMPLATE_ANNOTATION))
                return 0;
        if (mr_is_empty(mr_pairs_get(&resource->labels, CLUSTER_LABEL)))
                return mr_fail(err, MR_INVALID, "metadata.labels",
                               "a KafkaRebalance belongs to a Kafka; add the label " CLUSTER_LABEL
                               " with its name");
        if (needs_brokers && spec->brokers.n == 0)
                return mr_fail(err, MR_INVALID, "spec.brokers",
                               "this mode needs brokers; list their ids");
        if (spec->mode == MODE_REMOVE_DISKS && spec->volumes.n == 0)
                return mr_fail(err, MR_INVALID, "spec.moveReplicasOffVolumes",
                               "this mode needs volumes; list them");
        return 0;
}

static const MrField progress_fields[] = {
        MR_STRING("rebalanceProgressConfigMap", MrUnread, text,
                  .doc = "The ConfigMap with the progress."),
        MR_INT("percent", MrUnread, integer, .doc = "The share of the bytes that has moved."),
        {},
};

static const MrField status_fields[] = {
        MR_STRING(
                "state", MrUnread, text, .flags = MR_REWRITTEN, .if_lost = MR_LOST_ASKS,
                .doc = "PendingProposal, ProposalReady, Rebalancing, Ready, Stopped or NotReady."),
        MR_STRING("sessionId", MrUnread, text, .doc = "Changes with each proposal."),
        MR_TREE("optimizationResult", MrUnread, tree, .flags = MR_ONLY_MAP,
                .doc = "What the proposal moves, in numbers."),
        MR_TREE("brokerLoad", MrUnread, tree, .flags = MR_ONLY_MAP,
                .doc = "The data, replicas, leaders and their writes of each broker, before and "
                       "after."),
        MR_TREE("proposal", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_ASKS, .doc = "The moves that an approval starts."),
        MR_OBJECT("progress", MrUnread, object, MrUnread, progress_fields,
                  .doc = "How far the moves are."),
        MR_TREE("handled", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_ASKS,
                .doc = "The spec and the annotation that led to this state."),
        {},
};

static const char *const versions[] = {"v1beta2", "v1", NULL};
static const char *const short_names[] = {"kr", NULL};
static const MrColumn columns[] = {
        {"CLUSTER", "metadata.labels.strimzi\\.io/cluster", false},
        {"TEMPLATE", "metadata.annotations.strimzi\\.io/rebalance-template", false},
        {"STATUS", "status.state", false},
        {"MESSAGE", "status.conditions[Ready].message", true},
        {},
};

const MrKind rebalance_kind = {
        .group = "kafka.strimzi.io",
        .versions = versions,
        .name = REBALANCE_KIND,
        .plural = "kafkarebalances",
        .short_names = short_names,
        .spec = spec_fields,
        .spec_size = sizeof(RebalanceSpec),
        .rule = spec_rule,
        .owner_kind = "Kafka",
        .owner_label = CLUSTER_LABEL,
        .columns = columns,
        .status = status_fields,
        .is_spec_optional = true,
        .is_task = true,
        .doc = "A proposal to move partitions, which runs once it is approved; the label "
               "strimzi.io/cluster names the cluster.",
};
