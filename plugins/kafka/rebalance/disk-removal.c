/* Empties the JBOD volumes that the spec has dropped, one broker after another. It never removes
 * one: desire/storage.c does that, and only when Kafka shows it empty. */

#include <inttypes.h>

#include "disks.h"
#include "plugins/kafka/cluster/volumes.h"
#include "scale-down.h"

#define REASON "StorageChange"
#define NAMED_MAX 10

/* A broker that leaves takes all its volumes along. */
static bool is_emptied(const KafkaNode *node, int64_t id) {
        for (size_t i = 0; !node->kept_because && i < node->storage->volumes.n; i++)
                if (storage_volume_at(node->storage, i)->id == id)
                        return storage_volume_at(node->storage, i)->is_emptied;
        return false;
}

static bool has_work(const KafkaNode *node) {
        for (size_t i = 0; i < node->storage->volumes.n; i++)
                if (is_emptied(node, storage_volume_at(node->storage, i)->id))
                        return true;
        return false;
}

static bool wants(Job *job) {
        volumes_record(job->cluster, job->out->status);
        for (size_t i = 0; i < job->cluster->n_nodes; i++)
                if (has_work(&job->cluster->nodes[i]))
                        return true;
        return false;
}

static int64_t bytes_of(const Job *job, const KafkaNode *node) {
        const BrokerDisks *broker = disks_of(job->mover, node->id);
        int64_t bytes = 0;

        for (size_t i = 0; i < broker->n_replicas; i++)
                if (is_emptied(node, broker->replicas[i].volume))
                        bytes += broker->replicas[i].bytes;
        return bytes;
}

static int64_t bytes_left(const Job *job) {
        int64_t bytes = 0;

        for (size_t i = 0; i < job->cluster->n_nodes; i++)
                bytes += bytes_of(job, &job->cluster->nodes[i]);
        return bytes;
}

/* The summary is made again only for other volumes, so that its warning does not change with each
 * batch. */
static void record_summary(const Job *job) {
        const KafkaCluster *cluster = job->cluster;
        _cleanup_buf_ MrBuf text = {};
        int64_t n_volumes = 0, n = 0;

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                for (size_t i = 0; i < node->storage->volumes.n; i++)
                        n_volumes += storage_volume_at(node->storage, i)->is_emptied;
                if (has_work(node) && n++ < NAMED_MAX)
                        mr_buf_printf(&text, "%s%s on %s", n > 1 ? ", " : "",
                                      mr_size_text(cluster->arena, bytes_of(job, node)),
                                      node->name);
        }
        if (n_volumes == mr_number_or(job->notes->volumes, 0))
                return;
        job->notes->volumes = mr_number(n_volumes);
        job->notes->summary =
                mr_arena_strf(cluster->arena, "the volume removal moves %s to other volumes: %s%s",
                              mr_size_text(cluster->arena, bytes_left(job)), mr_buf_text(&text),
                              n > NAMED_MAX ? " and more on other brokers" : "");
}

/* A new volume is in use after a restart. */
static const char *find_unused(const Job *job, const KafkaNode *node, const BrokerDisks *broker) {
        for (size_t i = 0; i < node->storage->volumes.n; i++) {
                int64_t id = storage_volume_at(node->storage, i)->id;
                if (!disk_find(broker, id))
                        return mr_arena_strf(job->cluster->arena,
                                             "%s does not use volume %" PRId64 " yet", node->name,
                                             id);
        }
        return NULL;
}

static bool has_moves(const BrokerDisks *broker) {
        for (size_t i = 0; i < broker->n_replicas; i++)
                if (broker->replicas[i].target != broker->replicas[i].volume)
                        return true;
        return false;
}

/* Every broker is planned, so that a lack of space shows before the first move. */
static const char *plan(Job *job) {
        const KafkaCluster *cluster = job->cluster;
        bool has_chosen = false;

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                if (!has_work(node))
                        continue;
                BrokerDisks *broker = disks_of(job->mover, node->id);
                const char *unused = find_unused(job, node, broker);
                job->waits = job->waits ?: unused;
                for (size_t i = 0; i < broker->n_disks; i++)
                        broker->disks[i].leaves = is_emptied(node, broker->disks[i].id);
                if (!unused && !disk_plan(broker, false, cluster->arena))
                        return mr_arena_strf(
                                cluster->arena,
                                "the remaining volumes of %s have too little space for "
                                "its replicas; enlarge them, or add a volume",
                                node->name);
                for (size_t i = 0; has_chosen && i < broker->n_replicas; i++)
                        broker->replicas[i].target = broker->replicas[i].volume;
                has_chosen |= has_moves(broker);
        }
        record_summary(job);
        return NULL;
}

/* Only a damaged record has a move between brokers. */
static bool keeps(const Job *job _unused_, Move move _unused_) {
        return false;
}

static void warn(const Job *job) {
        const char *summary = job->notes ? job->notes->summary : NULL;

        if (job->obstacle)
                mr_wait(job->mover->parts, (MrWait){MR_GATE_SPEC, NULL, REASON, job->obstacle});
        else if (summary)
                mr_parts_warn(job->mover->parts, REASON, "%s", summary);
}

/* The status stores the name, so it never changes. */
const Purpose disk_removal_purpose = {"volume removal", wants, plan, keeps, bytes_left, warn};
