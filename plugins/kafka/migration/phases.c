/* When a migration begins, and when each of its phases is done. */

#include "migration.h"

#include "plugins/common/nodes/ensemble.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/config/authorization.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/health/starts.h"
#include "sdk/stored.h"

#define PROTOCOL "inter.broker.protocol.version"
#define ARMED_KEY "mayMigrate"
/* A rollback must not wait long for a broker that the migration has broken. */
#define PATIENCE_SEC 120
#define ANNOUNCEMENT_SEC 20

typedef struct Run {
        const KafkaCluster *cluster;
        const Migration *migration;
        MrDesired *out;
        MrRun driven;
        MigrationRecord *record;
        const char *asked; /* the annotation, or "" */
} Run;

MrProbe *migration_add_probe(const KafkaCluster *cluster, const char *name, MrDesired *out) {
        MrProbe *items = mr_arena_new_array(cluster->arena, MrProbe, out->probes.n + 1),
                *probe = &items[out->probes.n];

        for (size_t i = 0; i < out->probes.n; i++)
                items[i] = out->probes.items[i];
        *probe = *kafka_probe(out);
        probe->name = probe->protocol = name;
        probe->also = (MrStrings){};
        probe->exporter = NULL;
        out->probes = (MrProbes){items, out->probes.n + 1};
        return probe;
}

/* --- checks; each returns what it waits for, or NULL */

static const char *await_node(const Run *run, size_t i, MetadataMode mode) {
        const KafkaCluster *cluster = run->cluster;
        const KafkaNode *node = &cluster->nodes[i];
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        MrTruth migrates = MR_GET(cluster->migration_view->migrating, node->name).is;

        if (!starts_is_working(cluster, &run->out->health, i))
                return mr_arena_strf(cluster->arena, "%s is not ready", node->name);
        if (migration_mode(fact->settings) != mode || migration_mode(mr_node_told(fact)) != mode)
                return mr_arena_strf(cluster->arena, "%s has yet to restart", node->name);
        if (node->is_controller && !(mode == MODE_BOTH ? migrates.yes : migrates.no))
                return mr_arena_strf(cluster->arena, "%s has not confirmed its mode", node->name);
        return NULL;
}

static const char *await_nodes(const Run *run, MetadataMode brokers) {
        const KafkaCluster *cluster = run->cluster;
        const char *waits = NULL;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                if (waits && starts_is_working(cluster, &run->out->health, i))
                        continue;
                waits = await_node(run, i,
                                   cluster->nodes[i].is_broker ? brokers : cluster->nodes[i].mode);
        }
        if (!waits && cluster->n_leftovers > 0)
                return mr_arena_strf(cluster->arena, "%s is in no node pool",
                                     cluster->leftovers[0].name);
        return waits;
}

static const char *await_reverted(const Run *run) {
        const KafkaCluster *cluster = run->cluster;

        if (run->migration->brokers[MODE_KRAFT])
                return await_nodes(run, MODE_BOTH) ?: "a broker still runs without ZooKeeper";
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (cluster->nodes[i].is_broker &&
                    !kafka_is_ready(cluster, cluster->nodes[i].name) && fact &&
                    fact->restarts == 0 &&
                    mr_facts_now(cluster->facts) - fact->since < PATIENCE_SEC)
                        return await_node(run, i, MODE_BOTH);
        }
        return NULL;
}

/* --- changes of the phase */

/* A rollback begins even if nothing can be listed, because that may be its reason. It removes the
 * controllers unchecked only if they have nothing to lose, or if the user says so. */
static const char *after_failed_listing(const Run *run, size_t next, const char *why) {
        const KafkaCluster *cluster = run->cluster;

        if (next != MIGRATION_REMOVING_CONTROLLERS)
                return next == MIGRATION_REVERTING_BROKERS ? NULL : why;
        if (migration_lost_controllers(cluster) || !znodes_have_copy(cluster))
                return NULL;
        return migration_ask_to_go_back(cluster, why, run->out);
}

/* The metadata must be as before the phase. It is recorded for the next comparison. */
static const char *compare_metadata(MrRun *driven, size_t next) {
        const Run *run = driven->own;
        MigrationPhase phase = run->migration->phase;

        if (phase == MIGRATION_REMOVING_ZOOKEEPER || phase == MIGRATION_REMOVING_CONTROLLERS ||
            (phase == MIGRATION_REVERTING_BROKERS && next == MIGRATION_COPYING))
                return NULL;
        MetadataList listed = metadata_list(run->cluster, run->out);
        if (listed.waits)
                return listed.error ? after_failed_listing(run, next, listed.waits) : listed.waits;
        if (next <= MIGRATION_COPYING && listed.moving)
                return mr_arena_strf(run->cluster->arena, "the reassignment of %s ends first",
                                     listed.moving);
        const char *waits =
                next == MIGRATION_REVERTING_BROKERS
                        ? NULL
                        : metadata_compare(run->cluster, &run->record->metadata, listed.digests);
        if (waits)
                return mr_run_block(driven, waits);
        /* The wait for the user is no step, and may take weeks. */
        run->record->metadata = mr_parts_own(
                run->out->parts,
                metadata_summary(next == MIGRATION_AWAITING_APPROVAL ? NULL : listed.digests));
        return NULL;
}

/* --- the phases */

static const char *check(MrRun *driven) {
        const Run *run = driven->own;
        const KafkaCluster *cluster = run->cluster;
        const char *id = cluster->view->cluster_id,
                   *waits = await_nodes(run, MODE_ZOOKEEPER) ?: znodes_reset(cluster, run->out);

        if (waits || !id || !mr_matches(id, CLUSTER_ID_PATTERN))
                return waits ?: "the brokers report no valid cluster id";
        run->record->cluster_id = id;
        run->record->kafka_version = cluster->version->name;
        return NULL;
}

static const char *start_controllers(MrRun *driven) {
        return await_nodes(driven->own, MODE_ZOOKEEPER);
}

static const char *copy(MrRun *driven) {
        const Run *run = driven->own;

        return await_nodes(run, MODE_BOTH) ?: znodes_await_copy(run->cluster, run->out);
}

static const char *await_kraft(MrRun *driven) {
        return await_nodes(driven->own, MODE_KRAFT);
}

static const char *ask_to_finish(MrRun *driven _unused_) {
        return "the brokers run on KRaft; run 'millctl procedure finish', which cannot be undone, "
               "or 'millctl procedure undo'";
}

/* Without its record, a migration is in this phase as soon as the last controller starts. */
static const char *remove_zookeeper(MrRun *driven) {
        const Run *run = driven->own;
        const KafkaCluster *cluster = run->cluster;
        const char *waits = NULL;
        const MrNodeFact *fact;

        for (size_t i = 0; run->migration->zookeeper_node && i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller && (waits = await_node(run, i, MODE_KRAFT)))
                        return waits;
        for (size_t i = 0;
             (fact = mr_facts_next_node(cluster->facts, cluster->resource->name, &i));)
                if (ensemble_ordinal(cluster->resource, fact) >= 0 &&
                    fact->state != MR_NODE_ABSENT) {
                        mr_health_add(run->out->parts, &run->out->health, fact->node);
                        mr_grant(run->out->parts, MR_GATE_STOP, fact->node);
                        waits = mr_arena_strf(cluster->arena, "%s still exists", fact->node);
                }
        return waits;
}

static const char *revert_brokers(MrRun *driven) {
        const Run *run = driven->own;
        const char *waits = await_reverted(run);

        if (waits)
                return waits;
        if (migration_is_abandoned(run->cluster->resource))
                return znodes_await_copy(run->cluster, run->out);
        if (mr_streq(run->asked, "migration") && kafka_controllers(run->cluster) > 0)
                return mr_run_go(driven, MIGRATION_COPYING);
        return mr_run_block(driven,
                            "the brokers use ZooKeeper again; set the annotation " KRAFT_ANNOTATION
                            " to disabled to remove the controllers, or to migration");
}

/* A broker that stops before it has heard of the new controller asks the removed ones for leave,
 * and hangs for five minutes. Its answers do not show whether it has heard. */
static const char *await_new_controller(const Run *run) {
        const KafkaCluster *cluster = run->cluster;
        int64_t now = mr_facts_now(cluster->facts),
                elected = mr_number_or(run->record->elected, now);
        const char *waits = znodes_await_election(cluster);
        bool is_needed = false;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                is_needed |= cluster->nodes[i].mode == MODE_BOTH &&
                             look_node_runs(cluster, &cluster->nodes[i]);
        if (!is_needed || waits)
                return is_needed ? waits : NULL;
        run->record->elected = mr_number(elected);
        return elected <= now && elected > now - ANNOUNCEMENT_SEC
                       ? "the new controller is telling the brokers"
                       : NULL;
}

/* The cluster has no controller meanwhile, so the znodes follow at once. */
static const char *remove_controllers(MrRun *driven) {
        const Run *run = driven->own;
        const KafkaCluster *cluster = run->cluster;
        const char *waits = NULL;

        for (size_t i = 0; i < cluster->n_leftovers; i++) {
                const KafkaLeftover *leftover = &cluster->leftovers[i];
                const MrNodeFact *fact = mr_facts_node(cluster->facts, leftover->name);
                if (leftover->was_controller || !mr_node_told(fact))
                        waits = mr_arena_strf(cluster->arena, "%s still exists", leftover->name);
        }
        return waits ?: znodes_reset(cluster, run->out) ?: await_new_controller(run);
}

/* A controller that was slow to die may have claimed ZooKeeper once more. */
static const char *restore_brokers(MrRun *driven) {
        const Run *run = driven->own;

        return znodes_reset(run->cluster, run->out) ?: await_nodes(run, MODE_ZOOKEEPER);
}

static const char *(*const stages[])(MrRun *driven) = {
        [MIGRATION_CHECKING] = check,
        [MIGRATION_STARTING_CONTROLLERS] = start_controllers,
        [MIGRATION_COPYING] = copy,
        [MIGRATION_SWITCHING_BROKERS] = await_kraft,
        [MIGRATION_AWAITING_APPROVAL] = await_kraft,
        [MIGRATION_FINALIZING] = await_kraft,
        [MIGRATION_REMOVING_ZOOKEEPER] = remove_zookeeper,
        [MIGRATION_REVERTING_BROKERS] = revert_brokers,
        [MIGRATION_REMOVING_CONTROLLERS] = remove_controllers,
        [MIGRATION_RESTORING_BROKERS] = restore_brokers,
};

static const MrDriver driver = {&migration_work, stages, compare_metadata, ask_to_finish};

/* Strimzi's annotation also finishes and undoes. An old file may say "disabled". As in Strimzi,
 * that does not undo a migration that is complete. */
static const char *advance(Run *run) {
        const Migration *m = run->migration;
        MrRun *driven = &run->driven;

        driven->finishes |= mr_streq(run->asked, "enabled");
        driven->undoes |=
                mr_streq(run->asked, "rollback") ||
                (mr_streq(run->asked, "disabled") && m->phase != MIGRATION_AWAITING_APPROVAL);
        if (m->unseen_node &&
            mr_facts_node(run->cluster->facts, m->unseen_node)->state != MR_NODE_UNKNOWN)
                return mr_arena_strf(run->cluster->arena, "the disk of %s is missing",
                                     m->unseen_node);
        if (m->unseen_node)
                return mr_arena_strf(run->cluster->arena, "the host of %s is offline",
                                     m->unseen_node);
        if (m->phase < MIGRATION_SWITCHING_BROKERS && !driven->undoes &&
            !mr_streq(run->asked, "migration"))
                return mr_run_block(driven, "set the annotation " KRAFT_ANNOTATION
                                            " to migration to go on, or to disabled to go back");
        return mr_run_stage(driven);
}

/* --- the beginning */

static bool is_current(const KafkaCluster *cluster, const char *version) {
        const KafkaMetadata *metadata = version ? kafka_metadata(version) : NULL;

        return !version ||
               (metadata &&
                metadata->level == kafka_metadata(cluster->version->metadata_version)->level);
}

static const char *obstacle_of_brokers(const KafkaCluster *cluster) {

        MrStrings ids = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                if (cluster->nodes[i].kept_because)
                        return "the scale-down ends first";
                mr_strings_add(cluster->arena, &ids, kafka_id_text(cluster, cluster->nodes[i].id));
        }
        /* The controllers would wait for that broker for ever. */
        MR_EACH (hosted, cluster->view->partitions.hosted)
                if (mr_number_or(hosted->n, 0) > 0 && !mr_strings_has(&ids, hosted->key))
                        return mr_arena_strf(
                                cluster->arena,
                                "broker %s has replicas but is not in the spec; reassign them",
                                hosted->key);
        return NULL;
}

static const char *find_obstacle(const Run *run) {
        const KafkaCluster *cluster = run->cluster;

        if (kafka_version_is_old(cluster->version))
                return "a migration needs Kafka 3.8 or newer; upgrade to the latest 3.9 first";
        if (!cluster->idle_pool)
                return "no node pool has the role controller; see 'millctl help migrate'";
        if (cluster->idle_pool_is_ephemeral)
                return "the controllers restart during a migration; give them persistent storage";
        if (!cluster->spec->kafka->version)
                return "the default version differs without ZooKeeper; set spec.kafka.version";
        if (!is_current(cluster, cluster->spec->kafka->metadata_version) ||
            !is_current(cluster, mr_pairs_get(&cluster->spec->kafka->config, PROTOCOL)
                                         ?: mr_pairs_get(&cluster->inherited, PROTOCOL)))
                return "inter.broker.protocol.version and spec.kafka.metadataVersion must match "
                       "the Kafka version; raise or remove them";
        if (authorization_needs_zookeeper(cluster))
                return authorization_needs_zookeeper(cluster);
        if (run->migration->kraft_claim)
                return mr_arena_strf(
                        cluster->arena,
                        "storage %s has outdated metadata of an earlier controller; delete it",
                        run->migration->kraft_claim);
        return mr_run_obstacle(&run->driven) ?: migration_obstacle_of_adopted(cluster) ?: obstacle_of_brokers(cluster);
}

/* Earlier versions stored the request without acting on it, and an upgrade must restart no node. */
static bool is_request_new(const Run *run) {
        const MrTree *status = mr_resource_status(run->cluster->resource);
        bool is_asked = mr_streq(run->asked, "migration") && run->cluster->idle_pool,
             is_new = !is_asked || run->migration->is_active ||
                      !mr_tree_get(status, "kafkaMetadataState") ||
                      mr_tree_get_bool(status, ARMED_KEY, false);

        if (is_new && (status || is_asked))
                mr_tree_set_bool(run->out->status, ARMED_KEY, true);
        return is_new;
}

static bool may_begin(const Run *run, bool is_new) {
        const KafkaCluster *cluster = run->cluster;

        if (cluster->is_kraft)
                return false;
        if (!mr_streq(run->asked, "migration")) {
                if (cluster->idle_pool)
                        mr_waitf(run->out->parts,
                                 (MrWait){MR_GATE_SPEC, .reason = MIGRATION_REASON},
                                 "the controllers of the pool %s run only with the "
                                 "annotation " KRAFT_ANNOTATION
                                 "=migration; set it, or delete the pool",
                                 cluster->idle_pool);
                /* For a cluster that was deleted during a migration. */
                if (mr_streq(run->asked, "rollback") && !run->migration->kraft_claim &&
                    !run->migration->unseen_node)
                        (void) znodes_reset(cluster, run->out);
                return false;
        }
        const char *obstacle =
                is_new ? find_obstacle(run)
                       : "the annotation " KRAFT_ANNOTATION
                         " was set under an earlier millrace; remove it, and set it again";
        if (obstacle)
                mr_waitf(run->out->parts, (MrWait){MR_GATE_SPEC, .reason = MIGRATION_REASON},
                         "the cluster stays with ZooKeeper: %s", obstacle);
        return !obstacle;
}

/* The core has the record meanwhile. A request that comes now must count as new afterwards. */
static void wait_for_adoption(const Run *run) {
        if (!run->cluster->is_kraft && is_request_new(run) && mr_streq(run->asked, "migration"))
                mr_waitf(run->out->parts, (MrWait){MR_GATE_SPEC, .reason = MIGRATION_REASON},
                         "the cluster stays with ZooKeeper: %s", mr_run_obstacle(&run->driven));
}

void migration_desire(const KafkaCluster *cluster, MrDesired *out) {
        const Migration *m = &cluster->migration;
        const MrResource *resource = cluster->resource;
        MrProcedure *procedure = &out->procedure;
        MigrationRecord record = {m->cluster_id, cluster->version->name};
        Run run = {cluster, m, out, .record = &record,
                   mr_pairs_get(&resource->annotations, KRAFT_ANNOTATION) ?: ""};
        const char *waits = NULL;

        if (resource->is_deleted)
                return;
        run.driven = mr_run_make(&driver, resource, cluster->facts, out->parts, procedure, &run);
        if (cluster->is_adopting)
                return wait_for_adoption(&run);
        if (m->recorded != MIGRATION_NONE)
                *procedure = mr_procedure_read(&migration_work.kind, resource, cluster->facts,
                                               out->parts);
        bool is_new = !cluster->is_kraft && is_request_new(&run);
        if (!m->is_active && !may_begin(&run, is_new))
                return mr_run_enter(&run.driven, MR_STAGE_END);
        migration_probe_controllers(cluster, out);
        /* The record follows the nodes. */
        if (!procedure->kind || m->phase != m->recorded) {
                mr_run_enter(&run.driven, m->is_active ? m->phase : MIGRATION_CHECKING);
        } else {
                mr_fact_read(migration_record_fields, procedure->data, &record);
                record.metadata =
                        metadata_without_own_changes(cluster, record.metadata, procedure->since);
                waits = advance(&run);
        }
        procedure->data = mr_parts_own(
                out->parts, mr_fact_write(migration_record_fields, &record, mr_tree_new_map()));
        mr_run_report(&run.driven, waits);
}
