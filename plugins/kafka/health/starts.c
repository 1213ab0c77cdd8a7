#include "starts.h"

#include "internal/clocks.h"
#include "plugins/kafka/cluster/look.h"
#include "probe.h"
#include "sdk/restart.h"
#include "sdk/stored.h"
#include "sdk/unready.h"

#define STARTS_KEY "brokerStarts"
/* Lag that stays the same for this long does not count as passing. */
#define PASSING_SEC 300
/* Kafka may refuse an election, which must not hold a roll for long. */
#define ELECTION_SEC 60
/* A new configuration counts as harmful if the broker gets no further with it for this long. */
#define HARMED_SEC 120
/* A shrinking backlog changes the status at most this often. */
#define BACKLOG_SEC 30

static MrTree *record_in(const MrTree *status, const KafkaNode *node) {
        return mr_tree_get(mr_tree_get(status, STARTS_KEY), node->name);
}

static const MrTree *stored_record(const KafkaCluster *cluster, const KafkaNode *node) {
        return record_in(mr_resource_status(cluster->resource), node);
}

static bool is_of_process(const MrTree *record, const MrNodeFact *fact) {
        return fact && mr_tree_get_int(record, "since", -1) == fact->since;
}

/* 0 without the key, and INT64_MAX if the clock was set back. */
static int64_t age_of(const KafkaCluster *cluster, const MrTree *record, const char *key) {
        int64_t now = mr_facts_now(cluster->facts), then = mr_tree_get_int(record, key, now);

        return then < 0 || then > now ? INT64_MAX : now - then;
}

static int64_t n_behind(const KafkaCluster *cluster, const KafkaNode *node) {
        return mr_number_or(view_count(cluster->view->partitions.not_in_sync, node->id), 0);
}

/* A process of another supervisor has no fingerprint. */
static const char *configuration_of(const KafkaCluster *cluster, const MrNodeFact *fact) {
        return mr_arena_strf(cluster->arena, "%.16s", fact->fingerprint ?: "foreign");
}

int64_t starts_stalled_sec(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrTree *record = stored_record(cluster, node);

        if (!is_of_process(record, mr_facts_node(cluster->facts, node->name)) ||
            mr_tree_get_int(record, "behind", -1) != n_behind(cluster, node))
                return 0;
        int64_t age = age_of(cluster, record, "behindSince");
        return age == INT64_MAX ? 0 : age;
}

/* A broker whose machine is silent may still run, so it keeps its record. */
static MrTree *carry_record(const KafkaCluster *cluster, const KafkaNode *node, MrTree *status) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const MrTree *stored = stored_record(cluster, node);
        MrTree *all = mr_tree_need_map(status, STARTS_KEY);

        if (mr_tree_get(stored, "since") &&
            (is_of_process(stored, fact) || (fact && fact->state == MR_NODE_UNKNOWN)))
                return mr_tree_set(all, node->name, mr_tree_copy(stored));
        MrTree *record = mr_tree_need_map(all, node->name);
        mr_tree_set_string(record, "configuration", mr_tree_get_string(stored, "configuration"));
        if (look_node_runs(cluster, node))
                mr_tree_set_int(record, "since", fact->since);
        return record;
}

/* A view from before the start shows the previous process. Returns false if this may be one. */
static bool note_in_sync(const KafkaCluster *cluster, const KafkaNode *node, MrTree *record) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (!mr_tree_get(record, "caughtUp")) {
                if (!is_of_process(stored_record(cluster, node), fact) ||
                    mr_facts_remembered(cluster->facts, MR_OLD_VIEWS_FACT))
                        return false;
                mr_tree_set_int(record, "caughtUp", mr_facts_now(cluster->facts));
        }
        mr_tree_set_string(record, "configuration", configuration_of(cluster, fact));
        mr_tree_remove(record, "behind");
        mr_tree_remove(record, "behindSince");
        mr_tree_remove(record, "backlog");
        return true;
}

static void note_progress(const KafkaCluster *cluster, const KafkaNode *node, MrTree *record) {
        const MrTree *all = mr_tree_get(mr_facts_view(cluster->facts, KAFKA_PROBE), "behind");
        const Lag last = {mr_tree_get_int(record, "behind", 0),
                          mr_tree_get_int(record, "backlog", -1)},
                  lag = {n_behind(cluster, node), mr_tree_get_int(all, ID_KEY(node->id), -1)};
        const int64_t age = age_of(cluster, record, "behindSince");

        /* After the clock was set back, the broker gets its time again before a repair. */
        if (age != INT64_MAX &&
            (!lag_has_moved(last, lag) || (lag.entities == last.entities && age < BACKLOG_SEC)))
                return;
        mr_tree_set_int(record, "behind", lag.entities);
        mr_tree_set_int(record, "behindSince", mr_facts_now(cluster->facts));
        mr_tree_set_int(record, "backlog", lag.messages);
}

/* Returns the reason of its health. With NULL, its next restart is a repair. */
static const char *note_lag(const KafkaCluster *cluster, const KafkaNode *node, MrTree *record) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const char *proven = mr_tree_get_string(record, "configuration");

        note_progress(cluster, node, record);
        if (mr_tree_get(record, "caughtUp") && !mr_node_is_unready(cluster->facts, node->name))
                return MR_HEALTH_LAGGING;
        bool is_harmed = proven && !mr_streq(proven, configuration_of(cluster, fact)) &&
                         age_of(cluster, record, "behindSince") >= HARMED_SEC;
        return is_harmed ? NULL : MR_HEALTH_CATCHING_UP;
}

void starts_desire(const KafkaCluster *cluster, MrDesired *out) {
        for (size_t i = 0; !cluster->resource->is_deleted && i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
                MrNodeHealth *health = &out->health.items[i];
                if (!node->is_broker || (!stored_record(cluster, node) &&
                                         (!look_node_runs(cluster, node) || fact->since == 0)))
                        continue;
                MrTree *record = carry_record(cluster, node, out->status);
                if (kafka_is_ready(cluster, node->name) &&
                    !mr_node_is_unready(cluster->facts, node->name))
                        kafka_probe(out)->is_waited_for |= !note_in_sync(cluster, node, record);
                else if (mr_streq(health->reason, MR_HEALTH_CATCHING_UP))
                        health->reason = note_lag(cluster, node, record);
                /* A broker that is seen in sync for the first time has lost no leaders to a stop.
                 */
                if (age_of(cluster, record, "caughtUp") >= ELECTION_SEC ||
                    !mr_tree_get(stored_record(cluster, node), "configuration"))
                        starts_note_elected(out, node);
        }
}

bool starts_awaits_leaders(const MrDesired *out, const KafkaNode *node) {
        const MrTree *record = record_in(out->status, node);

        return mr_tree_get(record, "configuration") && !mr_tree_get(record, "elected");
}

void starts_note_elected(MrDesired *out, const KafkaNode *node) {
        MrTree *record = record_in(out->status, node);

        if (mr_tree_get(record, "caughtUp"))
                mr_tree_set_bool(record, "elected", true);
}

bool starts_is_working(const KafkaCluster *cluster, const MrHealth *health, size_t i) {
        return kafka_is_ready(cluster, health->items[i].node) ||
               (i < cluster->n_nodes && mr_streq(health->items[i].reason, MR_HEALTH_LAGGING) &&
                starts_stalled_sec(cluster, &cluster->nodes[i]) < PASSING_SEC);
}
