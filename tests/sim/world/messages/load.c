/* What much data and busy clients do to the brokers of the large profile. */

#include "private.h"
#include "sim/world/large.h"

/* Each of its partitions stands for hundreds. They catch up one after the other. */
#define BULK "bulk"
#define N_BULK 9

static SimCluster *cluster_of(const SimKafka *kafka) {
        return kafka->clusters.items[0];
}

bool load_is_on(const SimKafka *kafka, const SimProcess *process) {
        if (!kafka->sim->is_large || !process || !process->is_broker)
                return false;
        PARTITION_EACH (partition, cluster_of(kafka))
                if (!partition->topic->is_passing && log_find(partition, process))
                        return true;
        return false;
}

/* --- recovery */

void load_start(SimKafka *kafka, SimProcess *process) {
        for (size_t i = 0; i < process->n_dirs; i++)
                if (process->dirs[i].disk->needs_recovery && load_is_on(kafka, process))
                        process->recovered_usec = kafka->sim->now + SIM_RECOVERY_USEC;
        if (process->recovered_usec > 0)
                sim_note(kafka->sim, "  %s recovers its logs", process->name);
}

bool process_recovers(const SimProcess *process) {
        return sim_now->now < process->recovered_usec;
}

/* --- catching up */

static uint64_t catch_up_usec(const SimPartition *partition) {
        const int turn = mr_streq(partition->topic->name, BULK) ? partition->index + 1 : 1;

        return SIM_CATCH_UP_USEC * (uint64_t) turn / N_BULK;
}

bool load_holds_back(SimKafka *kafka, const SimPartition *partition, SimLog *log) {
        const uint64_t now = kafka->sim->now;

        if (kafka->sim->is_large && log->in_sync_usec == 0) {
                log->behind_usec = now;
                log->in_sync_usec = now + catch_up_usec(partition);
        }
        if (now >= log->in_sync_usec)
                return false;
        if (!log->lags)
                kafka->busy_usec = now;
        return true;
}

int64_t log_bytes(const SimPartition *partition, const SimLog *log) {
        const int64_t own = messages_count(&log->messages) * SIM_MESSAGE_BYTES;
        const SimLog *leading = sim_now->now < log->in_sync_usec ? log_of_leader(partition) : NULL;

        if (!leading)
                return own;
        return own + (messages_count(&leading->messages) * SIM_MESSAGE_BYTES - own) *
                             (int64_t) (sim_now->now - log->behind_usec) /
                             (int64_t) (log->in_sync_usec - log->behind_usec);
}

bool process_catches_up(const SimKafka *kafka, const SimProcess *process) {
        PARTITION_EACH (partition, cluster_of(kafka)) {
                const SimLog *log = log_find(partition, process);
                if (log && !log->lags && kafka->sim->now < log->in_sync_usec &&
                    !sim_ids_has(&partition->assignment.adding, process->id))
                        return true;
        }
        return false;
}

/* Kafka marks a shutdown as clean only if it has loaded all logs. */
void load_end(SimKafka *kafka, const SimProcess *process, bool is_clean) {
        if (!load_is_on(kafka, process))
                return;
        for (size_t i = 0; i < process->n_dirs; i++) {
                SimDisk *disk = process->dirs[i].disk;
                disk->needs_recovery = !is_clean || process->is_killed || process_recovers(process);
                if (disk->needs_recovery)
                        disk->clean_epoch = 0;
        }
        PARTITION_EACH (partition, cluster_of(kafka))
                if (log_find(partition, process))
                        log_end_catch_up(log_find(partition, process));
}

void log_end_catch_up(SimLog *log) {
        log->in_sync_usec = 0;
        log->lags = false;
}

/* --- passing lag */

/* Lag beside a replica that is missing would be a second fault. */
static void lag(SimKafka *kafka, SimPartition *partition, int id, uint64_t usec) {
        const SimAssignment *a = &partition->assignment;
        const SimCluster *cluster = partition->topic->cluster;
        SimLog *log = log_find(partition, broker_process(cluster, id));
        SimChange change = partition_unchanged(partition);

        if (!log || !cluster->leader || id == a->leader || a->replicas.n <= change.minimum ||
            partition_count_copies(partition) < a->replicas.n)
                return;
        log->lags = true;
        log->behind_usec = kafka->sim->now;
        log->in_sync_usec = kafka->sim->now + usec;
        model_fault(kafka, "broker %d lags", id);
        change.isr = sim_ids_without(&change.isr, id);
        partition_change(kafka, partition, change);
}

void sim_kafka_lag(Sim *sim, const char *node, uint64_t usec) {
        const SimProcess *process = process_find(sim->kafka, node);

        PARTITION_EACH (partition, cluster_of(sim->kafka))
                if (process)
                        lag(sim->kafka, partition, process->id, usec);
}

static void lag_somewhere(Sim *sim, void *data) {
        const SimKafkaTopic *topic = data;

        if (sim->is_ending || topic->is_deleted)
                return;
        SimPartition *partition = topic->partitions.items[sim_random(sim, N_BULK)];
        const SimIds followers =
                sim_ids_without(&partition->assignment.replicas, partition->assignment.leader);
        const int id = followers.items[sim_random(sim, followers.n)];

        lag(sim->kafka, partition, id, 30 * SIM_SEC + sim_random(sim, 30 * SIM_SEC));
        sim_at(sim, 2 * SIM_MINUTE + sim_random(sim, 3 * SIM_MINUTE), lag_somewhere, data);
}

/* --- topics that come and go */

static SimKafkaTopic *create(SimKafka *kafka, const char *name, int n) {
        SimKafkaTopic *topic = sim_topic_create(kafka, cluster_of(kafka), name, n, 3);

        if (topic)
                mr_tree_set_string(topic->config, MINIMUM, "2");
        return topic;
}

/* There are two names, so each returns with another id. */
static void come_or_go(Sim *sim, void *data _unused_) {
        if (sim->is_ending)
                return;
        const char *name = sim_chance(sim, 50) ? "job-a" : "job-b";
        SimKafkaTopic *topic = topic_find(cluster_of(sim->kafka), name);

        sim_at(sim, 2 * SIM_MINUTE + sim_random(sim, 6 * SIM_MINUTE), come_or_go, NULL);
        if (!cluster_of(sim->kafka)->leader)
                return;
        if (topic) {
                topic->is_deleted = topic->is_given_up = true;
                model_changed(sim->kafka, "a client deletes topic %s", name);
        } else if ((topic = create(sim->kafka, name, 1)))
                topic->is_passing = true;
}

void load_begin(SimKafka *kafka) {
        SimKafkaTopic *bulk = NULL;

        /* An adoption may have stopped a broker just now. */
        for (int i = 0; i < 100 && !(bulk = create(kafka, BULK, N_BULK)); i++)
                sim_run(kafka->sim, 100 * SIM_MSEC);
        if (!bulk)
                return sim_violated(kafka->sim, "the large profile needs three brokers");
        sim_at(kafka->sim, SIM_MINUTE, lag_somewhere, bulk);
        come_or_go(kafka->sim, NULL);
}

void load_review(SimKafka *kafka) {
        SIM_EACH (process, kafka->processes)
                if (process->has_ended ? kafka->sim->now < process->exits_usec
                                       : process_recovers(process))
                        kafka->busy_usec = kafka->sim->now;
}
