#include "faults.h"

#include <inttypes.h>

#include "claim-fact.h"
#include "environment.h"
#include "internal/remedies.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/cluster/volumes.h"
#include "probe.h"
#include "sdk/records.h"
#include "sdk/restart.h"
#include "sdk/space.h"
#include "sdk/stored.h"

/* Before the nodes that are only unready: they may be waiting for this one's replicas. */
#define ORDER_HEALS 8
/* A volume that fails sooner after a start may do so because of the new configuration. */
#define PROVEN_SEC 120
#define UNPROVOKED "unprovoked"

/* With the volume -1, any path of the broker counts. */
static bool is_in_use(const KafkaCluster *cluster, const KafkaNode *node, const char *path,
                      int64_t volume) {
        return node->is_broker && look_node_runs(cluster, node) &&
               (volume < 0 || volume_of_path(node, path) == volume);
}

static MrFill fill_seen(const KafkaCluster *cluster, const KafkaNode *node, int64_t volume) {
        SeenSpaces all = MR_GET(cluster->view->space, ID_KEY(node->id));

        MR_EACH (space, all.paths)
                if (is_in_use(cluster, node, space->key, volume))
                        return mr_fill(mr_number_or(space->size, 0), mr_number_or(space->free, -1));
        return MR_FILL_UNKNOWN;
}

bool faults_is_offline(const KafkaCluster *cluster, const KafkaNode *node, int64_t volume) {
        const MrTree *paths = view_tree(cluster->view->offline_dirs, ID_KEY(node->id));

        for (size_t i = 0; i < mr_tree_size(paths); i++)
                if (is_in_use(cluster, node, mr_tree_key(paths, i), volume))
                        return true;
        return false;
}

const char *faults_offline_text(const KafkaCluster *cluster, const KafkaNode *node) {
        if (!faults_is_offline(cluster, node, -1))
                return NULL;
        for (size_t i = 0; node->storage && i < node->storage->volumes.n; i++)
                if (faults_is_offline(cluster, node, storage_volume_at(node->storage, i)->id))
                        return mr_arena_strf(cluster->arena, "its volume %" PRId64 " is offline",
                                             storage_volume_at(node->storage, i)->id);
        return "one of its volumes is offline";
}

/* --- the record */

/* Not every platform has process ids. 0: it does not run. */
static int64_t process_of(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);

        if (!look_node_runs(cluster, node))
                return 0;
        return fact->pid ?: fact->since;
}

static MrTree *need_record(const KafkaCluster *cluster, const KafkaNode *node, MrTree *status) {
        MrTree *record = mr_tree_need_map(mr_tree_need_map(status, FAULTS_KEY), node->name);

        mr_tree_set_int(record, "process", process_of(cluster, node));
        return record;
}

/* A view from before a restart may have shown a volume as offline that is not any more. */
static bool is_moot(const KafkaCluster *cluster, const KafkaNode *node, const MrTree *record) {
        const MrTree *claims = mr_tree_get(record, "claims");

        for (size_t i = 0; i < mr_tree_size(claims); i++)
                if (mr_tree_get(mr_tree_at(claims, i), "full"))
                        return false;
        return !mr_tree_get(record, "cancelledCopy") &&
               fill_seen(cluster, node, -1) != MR_FILL_UNKNOWN &&
               !faults_is_offline(cluster, node, -1);
}

/* A record lasts until another process runs, because the node's machine may only be silent. */
static void carry_record(const KafkaCluster *cluster, const KafkaNode *node, const MrTree *stored,
                         MrTree *status) {
        const MrTree *record = mr_tree_get(mr_tree_get(stored, FAULTS_KEY), node->name);
        int64_t process = process_of(cluster, node);

        if (mr_tree_type(record) != MR_TREE_MAP || is_moot(cluster, node, record))
                return;
        if (process == 0 || process == mr_tree_get_int(record, "process", 0))
                mr_tree_set(mr_tree_need_map(status, FAULTS_KEY), node->name, mr_tree_copy(record));
        else if (mr_tree_get(record, UNPROVOKED))
                mr_tree_set_bool(need_record(cluster, node, status), UNPROVOKED, true);
}

/* KAFKA-19458 */
void faults_note_cancelled_copy(const KafkaCluster *cluster, const KafkaNode *node,
                                MrTree *status) {
        if (process_of(cluster, node) == 0)
                return;
        const char *name = mr_facts_node(cluster->facts, node->name)->version;
        const KafkaVersion *version = name ? kafka_version(name, false) : NULL;
        if (!kafka_version_is_at_least(version ?: cluster->version, 4, 2))
                mr_tree_set_bool(need_record(cluster, node, status), "cancelledCopy", true);
}

/* --- volumes */

typedef struct Volume {
        const char *name; /* for people */
        const char *claim;
        MrClaimFact facts; /* of the claim */
        MrFill fill;
        bool is_offline;
        bool is_sound; /* Kafka itself has shown it online, with room */
} Volume;

/* Kafka tells the free space only of a volume that is online, and a platform may not tell it. */
static Volume volume_at(const KafkaCluster *cluster, const KafkaNode *node, size_t i) {
        int64_t id =
                node->storage->type == STORAGE_JBOD ? storage_volume_at(node->storage, i)->id : -1;
        const char *claim = kafka_claim(cluster, node, i);
        MrClaimFact facts = mr_claim_fact(cluster->facts, claim);
        MrFill told = mr_space_fill(facts.space), seen = fill_seen(cluster, node, id);

        return (Volume){
                .name = id < 0 ? mr_arena_strf(cluster->arena, "the volume of %s", node->name)
                               : mr_arena_strf(cluster->arena, "volume %" PRId64 " of %s", id,
                                               node->name),
                .claim = claim,
                .facts = facts,
                .fill = told ?: seen,
                .is_offline = faults_is_offline(cluster, node, id),
                .is_sound = seen != MR_FILL_UNKNOWN && seen < MR_FILL_TIGHT && told < MR_FILL_TIGHT,
        };
}

/* Returns what the status says about the claim, or NULL. */
static const MrTree *note_volume(const KafkaCluster *cluster, const KafkaNode *node, Volume volume,
                                 MrTree *status) {
        if (process_of(cluster, node) > 0 && (volume.is_offline || volume.fill == MR_FILL_FULL)) {
                MrTree *record = need_record(cluster, node, status);
                int64_t since = mr_facts_node(cluster->facts, node->name)->since;
                if (!mr_tree_get(record, "claims") && since > 0 &&
                    mr_facts_now(cluster->facts) - since > PROVEN_SEC)
                        mr_tree_set_bool(record, UNPROVOKED, true);
                MrTree *entry = mr_tree_need_map(mr_tree_need_map(record, "claims"), volume.claim);
                if (volume.fill == MR_FILL_FULL)
                        mr_tree_set_bool(entry, "full", true);
                if (!mr_tree_get(entry, "capacity") || !volume.is_offline)
                        mr_tree_set_int(entry, "capacity", mr_number_or(volume.facts.capacity, 0));
        }
        MrTree *claims =
                mr_tree_get(mr_tree_get(mr_tree_get(status, FAULTS_KEY), node->name), "claims");
        /* A later failure has another cause, and a restart would not help. */
        if (claims && volume.is_sound && !volume.is_offline)
                mr_tree_remove(claims, volume.claim);
        return mr_tree_get(claims, volume.claim);
}

/* Where nobody sees the free space, a larger claim stands for it. A broker does not start with a
 * lost claim. */
static bool has_room_again(Volume volume, const MrTree *noted) {
        if (volume.facts.lost_data.yes)
                return false;
        if (volume.fill == MR_FILL_UNKNOWN)
                return mr_number_or(volume.facts.capacity, 0) >
                       mr_tree_get_int(noted, "capacity", INT64_MAX);
        return volume.fill < MR_FILL_TIGHT && mr_tree_get_bool(noted, "full", false);
}

static const char *ways_out(const KafkaCluster *cluster, const KafkaNode *node, Volume volume) {
        const bool is_pod = mr_environment(cluster->facts)->has_services;

        if (!volume.facts.space.size.is_known || mr_number_or(volume.facts.reserve, 0) == 0)
                return is_pod || !volume.facts.space.size.is_known
                               ? "raise the size of its storage"
                               : "enlarge its disk, or free space on it";
        if (is_pod)
                return mr_arena_strf(
                        cluster->arena,
                        "raise the size of its storage, or lower the retention of topics and "
                        "annotate the Kafka with " MR_FREE_RESERVE_ANNOTATION "=%s",
                        node->name);
        return mr_arena_strf(cluster->arena,
                             "enlarge its disk, or lower the retention of topics and run 'millctl "
                             "free-reserve %s'",
                             node->name);
}

static bool is_still_full(Volume volume, const MrTree *noted) {
        if (volume.fill == MR_FILL_FULL)
                return true;
        return mr_tree_get_bool(noted, "full", false) && !has_room_again(volume, noted) &&
               (volume.fill == MR_FILL_TIGHT ||
                (volume.fill == MR_FILL_UNKNOWN && volume.is_offline));
}

/* Kafka does not start with a full volume, so a restart would take the other volumes offline too.
 * A broker that does not answer serves nothing. After a discard or a move it starts empty. */
static void keep_running(const KafkaCluster *cluster, const KafkaNode *node, Volume volume) {
        const char *ns = cluster->resource->ns;

        if ((fill_seen(cluster, node, -1) == MR_FILL_UNKNOWN &&
             !faults_is_offline(cluster, node, -1)) ||
            mr_record_get(cluster->facts, MR_RECORD_DISCARD, ns, node->name) ||
            mr_record_get(cluster->facts, MR_RECORD_MOVE, ns, node->name))
                return;
        mr_waitf(cluster->parts,
                 (MrWait){MR_GATE_STOP, node->name, "VolumeFull", .ends = MR_ENDS_BY_USER},
                 "%s is full, and the broker would not start again; %s", volume.name,
                 ways_out(cluster, node, volume));
}

/* Warns about the volume. Returns why the broker restarts, or NULL. */
static const char *judge_volume(const KafkaCluster *cluster, const KafkaNode *node, Volume volume,
                                const MrTree *noted) {
        if (volume.is_offline && has_room_again(volume, noted)) {
                mr_parts_warn(cluster->parts, "VolumeOffline",
                              "%s has room again, and is offline until the broker has restarted",
                              volume.name);
                return mr_arena_strf(cluster->arena, "%s has room again", volume.name);
        }
        if (is_still_full(volume, noted))
                mr_parts_warn(cluster->parts, "VolumeFull", "%s is full%s; %s%s", volume.name,
                              volume.is_offline ? " and offline" : "",
                              ways_out(cluster, node, volume),
                              volume.is_offline ? "; the broker then restarts" : "");
        else if (volume.is_offline)
                mr_parts_warn(cluster->parts, "VolumeOffline",
                              "%s is offline, and the broker's log says why; %srepair the disk and "
                              "restart the broker, or empty the broker with a scale-down",
                              volume.name,
                              volume.fill == MR_FILL_UNKNOWN
                                      ? "if it is full, raise the size of its storage; otherwise "
                                      : "");
        return NULL;
}

static void judge_node(const KafkaCluster *cluster, const KafkaNode *node, MrDesired *out) {
        MrNodeHealth *health = &out->health.items[node - cluster->nodes];
        const char *restart = NULL;

        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                Volume volume = volume_at(cluster, node, i);
                const MrTree *noted = note_volume(cluster, node, volume, out->status);
                restart = judge_volume(cluster, node, volume, noted) ?: restart;
                if (is_still_full(volume, noted))
                        keep_running(cluster, node, volume);
                /* Kafka takes it offline at the next write. */
                kafka_probe(out)->is_waited_for |= volume.fill == MR_FILL_FULL;
        }
        const MrTree *record = mr_tree_get(mr_tree_get(out->status, FAULTS_KEY), node->name);
        if (faults_is_offline(cluster, node, -1))
                health->reason =
                        mr_tree_get(record, UNPROVOKED) ? MR_HEALTH_IMPAIRED : MR_HEALTH_DAMAGED;
        if (restart && !mr_waiting(out->parts, MR_GATE_STOP, node->name))
                health->order = ORDER_HEALS;
        if (!restart && process_of(cluster, node) > 0 && mr_tree_get(record, "cancelledCopy"))
                restart = "a copy between its volumes was cancelled, which stops retention and "
                          "compaction of that replica before Kafka 4.2";
        if (restart)
                mr_parts_restart(out->parts, node->name, restart);
}

void faults_desire(const KafkaCluster *cluster, MrDesired *out) {
        const MrTree *stored = mr_resource_status(cluster->resource);

        for (size_t i = 0; !cluster->resource->is_deleted && i < cluster->n_nodes; i++) {
                carry_record(cluster, &cluster->nodes[i], stored, out->status);
                judge_node(cluster, &cluster->nodes[i], out);
        }
}
