/* The invariant: no acknowledged message disappears through a step of millrace or a start that it
 * allowed, unless the user asked for that loss by name.
 *
 * A partition owes each message that it has acknowledged. A message is struck off when the user
 * asks for its loss, or when a fault destroys its last copy. Every other one must stay readable. */

#include "private.h"
#include "sim/world/clocks.h"

#define WORD_EACH(i) for (size_t i = 0; i < SIM_MESSAGES_MAX / 64; i++)

void messages_add(SimMessages *messages, int serial) {
        messages->bits[serial / 64] |= UINT64_C(1) << serial % 64;
}

/* Timestamps grow with the serial number. */
void messages_drop_older(SimMessages *messages, const SimPartition *partition, int64_t age_ms) {
        for (int i = 0; i < partition->n_acknowledged &&
                        (sim_true_sec() - partition->times[i]) * 1000 > age_ms;
             i++)
                messages->bits[i / 64] &= ~(UINT64_C(1) << i % 64);
}

int messages_count(const SimMessages *messages) {
        int n = 0;

        WORD_EACH (i)
                n += __builtin_popcountll(messages->bits[i]);
        return n;
}

static SimMessages minus(SimMessages messages, SimMessages others) {
        WORD_EACH (i)
                messages.bits[i] &= ~others.bits[i];
        return messages;
}

/* A disk that went against the user's will holds nothing, even if it is set aside. */
static bool holds(const SimDisk *disk, bool is_given_up) {
        if (!disk->is_gone)
                return disk->is_given_up == is_given_up;
        return disk->is_released && (disk->is_given_up || !disk->is_aside) == is_given_up;
}

static SimMessages stored(const SimPartition *partition, bool is_given_up) {
        SimMessages all = {};

        SIM_EACH (log, partition->logs)
                if (log->disk && holds(log->disk, is_given_up))
                        WORD_EACH (i)
                                all.bits[i] |= log->messages.bits[i];
        return all;
}

static bool has_metadata(const SimKafka *kafka, const SimCluster *cluster, bool is_given_up) {
        SIM_EACH (disk, kafka->disks)
                if (disk->cluster == cluster && disk->is_of_voter && !disk->is_gone &&
                    disk->is_given_up == is_given_up)
                        return true;
        return false;
}

static void forgive(const SimKafka *kafka, SimPartition *partition) {
        const SimKafkaTopic *topic = partition->topic;

        if (topic->is_given_up || (has_metadata(kafka, topic->cluster, true) &&
                                   !has_metadata(kafka, topic->cluster, false)))
                partition->owed = (SimMessages){};
        messages_drop_older(&partition->owed, partition, topic->wished_ms);
        partition->owed =
                minus(partition->owed, minus(stored(partition, true), stored(partition, false)));
}

void ledger_forgive(SimKafka *kafka) {
        SIM_EACH (cluster, kafka->clusters)
                SIM_EACH (topic, cluster->topics)
                        SIM_EACH (partition, topic->partitions)
                                forgive(kafka, partition);
}

void ledger_owe_again(SimKafka *kafka) {
        SIM_EACH (cluster, kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        WORD_EACH (i)
                                partition->owed.bits[i] |= partition->undeletable.bits[i];
}

/* Whether clients that ask for this cluster get another one. */
static bool is_supplanted(const SimKafka *kafka, const SimCluster *cluster) {
        SIM_EACH (other, kafka->clusters) {
                if (other == cluster || !other->leader || !mr_streq(other->owner, cluster->owner))
                        continue;
                if (!cluster->leader)
                        return true;
                SIM_EACH (broker, other->brokers)
                        if (broker_process(other, broker->id))
                                return true;
        }
        return false;
}

/* What a consumer can no longer get, and why. */
static SimMessages missing(const SimKafka *kafka, const SimPartition *partition,
                           const char **ret_why) {
        const SimCluster *cluster = partition->topic->cluster;
        const SimLog *leading = log_of_leader(partition);
        const SimMessages nowhere =
                minus(minus(partition->owed, stored(partition, false)), stored(partition, true));

        *ret_why = partition->topic->is_deleted ? "the topic is deleted"
                   : !has_metadata(kafka, cluster, false) && !has_metadata(kafka, cluster, true)
                           ? "no voter has the metadata"
                   : is_supplanted(kafka, cluster) ? "a second, empty cluster has formed"
                                                   : NULL;
        if (*ret_why)
                return partition->owed;
        *ret_why = messages_count(&nowhere) > 0 ? "no disk has them" : "its leader lacks them";
        return messages_count(&nowhere) > 0 || !leading ? nowhere
                                                        : minus(partition->owed, leading->messages);
}

static void check(SimKafka *kafka, SimPartition *partition) {
        const char *why;
        const SimMessages lost = missing(kafka, partition, &why);

        if (partition->is_given_up)
                partition->owed = minus(partition->owed, lost);
        else if (messages_count(&lost) > 0)
                sim_violated(kafka->sim, "%d of %d acknowledged messages of %s-%d are lost: %s",
                             messages_count(&lost), partition->n_acknowledged,
                             partition->topic->name, partition->index, why);
}

void ledger_check(SimKafka *kafka) {
        ledger_forgive(kafka);
        SIM_EACH (cluster, kafka->clusters)
                SIM_EACH (topic, cluster->topics)
                        SIM_EACH (partition, topic->partitions)
                                check(kafka, partition);
}
