#include "migration.h"

#include <string.h>

#include "claim.h"
#include "cluster.h"
#include "owner.h"
#include "plugins/common/version.h"
#include "storage.h"
#include "stored.h"

/* Released versions have stored these keys, so they never change. */
const MrFactField migration_record_fields[] = {
        MR_FACT("clusterId", MigrationRecord, cluster_id),
        MR_FACT("kafkaVersion", MigrationRecord, kafka_version),
        MR_FACT("elected", MigrationRecord, elected),
        MR_FACT("metadata", MigrationRecord, metadata),
        {},
};

MetadataMode migration_mode(const MrTree *settings) {
        if (mr_tree_get(settings, MIGRATION_FLAG))
                return MODE_BOTH;
        if (mr_tree_get(settings, "process.roles"))
                return MODE_KRAFT;
        return mr_tree_get(settings, "zookeeper.connect") ? MODE_ZOOKEEPER : MODE_UNKNOWN;
}

bool migration_is_abandoned(const MrResource *resource) {
        return mr_streq(mr_pairs_get(&resource->annotations, KRAFT_ANNOTATION), "disabled") ||
               mr_work_request(&migration_work, resource) == MR_WORK_UNDO;
}

/* --- what exists */

static void count_settings(Migration *m, const MrTree *settings) {
        const char *roles = mr_tree_get_string(settings, "process.roles");
        bool *modes = roles && strstr(roles, "controller") ? m->controllers : m->brokers;

        modes[migration_mode(settings)] = true;
}

/* A node has its owner on its disk, which may be unmounted. Controllers that seem to be gone would
 * begin a rollback. Once they are being removed, no new disk could end the wait. */
static bool lacks_disk(const Migration *m, const MrResource *resource, const MrFacts *facts,
                       const MrNodeFact *fact) {
        return !fact->owner && m->recorded <= MIGRATION_REVERTING_BROKERS &&
               mr_claim_node_had_data(facts, resource->ns, fact->node, m->cluster_id);
}

static void find_nodes(Migration *m, const MrResource *resource, const char *owner,
                       const MrFacts *facts) {
        const MrNodeFact *fact;

        for (size_t i = 0; (fact = mr_facts_next_node(facts, resource->name, &i));) {
                if (fact->state == MR_NODE_UNKNOWN && mr_streq(fact->owner ?: owner, owner))
                        m->unseen_node = fact->node;
                else if (fact->state != MR_NODE_ABSENT && lacks_disk(m, resource, facts, fact))
                        m->unseen_node = fact->node;
                if (fact->state == MR_NODE_ABSENT || !mr_streq(fact->owner, owner))
                        continue;
                if (mr_streq(fact->role, "zookeeper")) {
                        m->zookeeper_node = fact->node;
                        continue;
                }
                count_settings(m, fact->settings);
                count_settings(m, fact->applied);
                m->version = fact->version ?: m->version;
        }
}

/* A claim whose identity was read from its volume names no owner. */
static void find_claims(Migration *m, const MrResource *resource, const MrFacts *facts,
                        MrArena *arena) {
        MrPairs claims = storage_cluster_claims(arena, facts, resource->name);
        const char *owner = mr_owner_short(cluster_key(arena, resource));

        for (size_t i = 0; i < claims.n; i++) {
                MrClaimFact claim = mr_claim_fact(facts, claims.items[i].key);
                const char *quorum = claim.identity.quorum;
                if (!quorum || !mr_streq(claim.identity.cluster ?: owner, owner))
                        continue;
                if (mr_streq(quorum, "zookeeper")) {
                        m->zookeeper_claim = claims.items[i].key;
                        continue;
                }
                m->kraft_claim = claims.items[i].key;
                m->cluster_id = claim.identity.cluster_id;
        }
}

static void read_record(Migration *m, const MrResource *resource, const MrFacts *facts,
                        MrArena *arena) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        MrProcedure procedure = mr_procedure_read(&migration_work.kind, resource, facts, parts);
        MigrationRecord record;

        mr_fact_read(migration_record_fields, procedure.data, &record);
        m->recorded = procedure.kind ? (MigrationPhase) procedure.phase : MIGRATION_NONE;
        if (record.cluster_id && mr_matches(record.cluster_id, CLUSTER_ID_PATTERN))
                m->cluster_id = mr_arena_strdup(arena, record.cluster_id);
        if (record.kafka_version)
                m->version = mr_arena_strdup(arena, record.kafka_version);
}

/* --- the phase */

/* A controller without the flag ends the migration as soon as it leads. */
static MigrationPhase phase_after_approval(const Migration *m) {
        return m->controllers[MODE_BOTH] ||
                               (m->recorded == MIGRATION_FINALIZING && m->zookeeper_node)
                       ? MIGRATION_FINALIZING
                       : MIGRATION_REMOVING_ZOOKEEPER;
}

static MigrationPhase phase_with_kraft_brokers(const Migration *m) {
        bool are_all = !m->brokers[MODE_ZOOKEEPER] && !m->brokers[MODE_BOTH];

        if (m->recorded == MIGRATION_REVERTING_BROKERS ||
            (are_all && m->recorded >= MIGRATION_AWAITING_APPROVAL &&
             m->recorded <= MIGRATION_FINALIZING))
                return m->recorded;
        return MIGRATION_SWITCHING_BROKERS;
}

/* New controllers beside the znode /migration would erase the metadata. So once the controllers are
 * gone, the only way leads back. */
static MigrationPhase phase_without_controllers(const Migration *m) {
        bool has_not_begun =
                m->recorded <= MIGRATION_STARTING_CONTROLLERS || m->recorded == MIGRATION_NONE;

        if (m->recorded == MIGRATION_RESTORING_BROKERS || (has_not_begun && !m->brokers[MODE_BOTH]))
                return m->recorded;
        return MIGRATION_REMOVING_CONTROLLERS;
}

static MigrationPhase phase_with_controllers(const Migration *m, const MrResource *resource) {
        switch (m->recorded) {
        case MIGRATION_COPYING:
        case MIGRATION_REVERTING_BROKERS:
        case MIGRATION_REMOVING_CONTROLLERS:
                return m->recorded;
        case MIGRATION_SWITCHING_BROKERS:
                return m->brokers[MODE_ZOOKEEPER] ? MIGRATION_COPYING : m->recorded;
        default:
                if (m->recorded == MIGRATION_NONE && migration_is_abandoned(resource))
                        return MIGRATION_REMOVING_CONTROLLERS;
                return m->brokers[MODE_BOTH] ? MIGRATION_COPYING : MIGRATION_STARTING_CONTROLLERS;
        }
}

static MigrationPhase find_phase(const Migration *m, const MrResource *resource) {
        bool is_recorded = m->recorded != MIGRATION_NONE,
             has_old_brokers = m->brokers[MODE_ZOOKEEPER] || m->brokers[MODE_BOTH];

        if (!is_recorded && !m->zookeeper_node && !m->controllers[MODE_BOTH] && !has_old_brokers)
                return MIGRATION_NONE;
        if (m->controllers[MODE_KRAFT])
                return phase_after_approval(m);
        if (m->brokers[MODE_KRAFT])
                return phase_with_kraft_brokers(m);
        /* What cannot be seen does not contradict the record. */
        if (is_recorded && (m->unseen_node || !has_old_brokers))
                return m->recorded;
        return m->controllers[MODE_BOTH] || (m->unseen_node && m->brokers[MODE_BOTH])
                       ? phase_with_controllers(m, resource)
                       : phase_without_controllers(m);
}

Migration migration_of(const MrResource *resource, const MrFacts *facts, MrArena *arena) {
        Migration m = {};

        find_claims(&m, resource, facts, arena);
        read_record(&m, resource, facts, arena);
        find_nodes(&m, resource, cluster_key(arena, resource), facts);
        m.phase = find_phase(&m, resource);
        m.is_active = m.phase != MIGRATION_NONE && m.phase != MIGRATION_CHECKING;
        /* The status may not show the finish yet, or may come from a backup. */
        m.has_zookeeper =
                cluster_has_zookeeper(resource) &&
                !(m.controllers[MODE_KRAFT] &&
                  mr_streq(mr_pairs_get(&resource->annotations, KRAFT_ANNOTATION), "migration"));
        if (!m.is_active || !m.version || !kafka_version(m.version, true))
                m.version = mr_tree_find_string(resource->tree, "spec.kafka.version");
        return m;
}

bool migration_wants_zookeeper(const Migration *m) {
        return m->is_active ? m->phase != MIGRATION_REMOVING_ZOOKEEPER : m->has_zookeeper;
}

bool migration_wants_controllers(const Migration *m) {
        return m->is_active ? m->phase <= MIGRATION_REVERTING_BROKERS : !m->has_zookeeper;
}
