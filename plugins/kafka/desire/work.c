/* All long work of a cluster. A pass first declares what is under way, and only then lets each kind
 * decide. The phases, and who holds up whom, are in common/nodes/work.c. */

#include "plugins/kafka/cluster/cluster.h"

#include "desire.h"
#include "plugins/common/nodes/ensemble-tls.h"
#include "plugins/common/nodes/ensemble.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/migration/migration.h"
#include "plugins/kafka/quorum/quorum.h"
#include "plugins/kafka/rebalance/moves.h"
#include "plugins/kafka/relocation/relocation.h"
#include "sdk/restart.h"

typedef struct KafkaWork {
        const MrWork *work;
        /* Its phase, or MR_STAGE_END. It changes nothing. Here kafka_forbidden() knows only the
         * rows above. */
        size_t (*stage)(const KafkaCluster *cluster);
        /* May be NULL. It decides what the nodes run with, before their parts are made. */
        void (*settle)(KafkaCluster *cluster);
        /* May be NULL. It begins or advances the work, once the nodes' health is known. */
        void (*desire)(const KafkaCluster *cluster, MrDesired *out);
} KafkaWork;

/* The core begins it, because it also waits for the core's work, and covers ZooKeeper's nodes. */
static size_t stop_stage(const KafkaCluster *cluster) {
        return mr_stop_stage(cluster->resource);
}

static size_t migration_stage(const KafkaCluster *cluster) {
        return cluster->migration.is_active ? cluster->migration.phase : MR_STAGE_END;
}

/* The core takes the exact phase from the record. */
static size_t moves_stage(const KafkaCluster *cluster) {
        return mr_procedure_data(cluster->facts, &moves_work.kind) ? BATCH_PLANNING : MR_STAGE_END;
}

static size_t ensemble_size_stage(const KafkaCluster *cluster) {
        if (cluster->is_kraft || cluster->resource->is_deleted)
                return MR_STAGE_END;
        EnsemblePlan plan = ensemble_plan(cluster->resource, cluster->facts);
        return plan.is_changing || (plan.is_paused && plan.size != plan.asked) ? 0 : MR_STAGE_END;
}

static size_t ensemble_tls_stage(const KafkaCluster *cluster) {
        if (cluster->is_kraft || cluster->resource->is_deleted)
                return MR_STAGE_END;
        EnsembleTls tls = ensemble_tls(cluster->resource, cluster->facts, cluster->arena);
        if (!tls.is_changing)
                return MR_STAGE_END;
        return tls.stage > ENSEMBLE_PLAIN ? tls.stage - 1 : 0;
}

static size_t hand_over_stage(const KafkaCluster *cluster) {
        return relocation_work(cluster) == &hand_over_work ? relocation_phase(cluster)
                                                           : MR_STAGE_END;
}

static size_t take_back_stage(const KafkaCluster *cluster) {
        return relocation_work(cluster) == &take_back_work ? relocation_phase(cluster)
                                                           : MR_STAGE_END;
}

static size_t join_stage(const KafkaCluster *cluster) {
        return relocation_work(cluster) == &join_work ? relocation_phase(cluster) : MR_STAGE_END;
}

/* By priority. Work that only follows the spec comes after all that may hold it up. */
static const KafkaWork works[] = {
        {&stop_work, stop_stage},
        {&migration_work, migration_stage, .desire = migration_desire},
        {&moves_work, moves_stage, .desire = moves_desire},
        {&ensemble_size_work, ensemble_size_stage},
        {&ensemble_tls_work, ensemble_tls_stage},
        {&hand_over_work, hand_over_stage},
        {&take_back_work, take_back_stage},
        {&join_work, join_stage, .desire = relocation_desire},
        {&traffic_work, inherited_traffic_stage, inherited_decide_traffic},
        {&upgrade_work, kafka_upgrade_stage, kafka_hold_protocol},
        {&voters_work, kafka_voters_stage},
        {&dynamic_quorum_work, dynamic_stage, .desire = dynamic_convert},
};

void kafka_work_settle(KafkaCluster *cluster) {
        for (size_t i = 0; i < MR_ELEMENTS(works); i++) {
                const size_t stage = works[i].stage(cluster);
                if (stage == MR_STAGE_END)
                        continue;
                (void) kafka_declare(cluster, works[i].work, stage);
                cluster->effects |= works[i].work->stages[stage].flags;
        }
        for (size_t i = 0; i < MR_ELEMENTS(works); i++)
                if (works[i].settle)
                        works[i].settle(cluster);
}

void kafka_work_desire(const KafkaCluster *cluster, MrDesired *out) {
        for (size_t i = 0; i < MR_ELEMENTS(works); i++)
                if (works[i].desire)
                        works[i].desire(cluster, out);
}
