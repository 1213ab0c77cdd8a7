#include "throttle.h"

#include <inttypes.h>
#include <string.h>

#include "disks.h"
#include "lowered.h"
#include "plugins/kafka/policy.h"
#include "proposal.h"

#define MINIMUM "min.insync.replicas"
#define LEADERS "leader.replication.throttled.replicas"
#define FOLLOWERS "follower.replication.throttled.replicas"
#define DISK_RATE "replica.alter.log.dirs.io.max.bytes.per.second"
/* The rate changes by a factor of two in this time, and by RATE_RANGE in all. */
#define ADAPT_SEC 30
#define RATE_RANGE 8
#define DIRECT_MARK "613" /* see daemon/kafka/entities/topic-rates.c */
#define RATE_MIN 1024

static const char *const rate_keys[] = {"leader.replication.throttled.rate",
                                        "follower.replication.throttled.rate"};

static MrTree *batch_of(const Mover *mover) {
        return mr_tree_get(mover->procedure->data, "batch");
}

/* --- topics */

static const char *option_of(const Mover *mover, const char *topic, const char *key) {
        return mr_tree_get_string(mr_tree_get(mover->cluster->view->topic_options, topic), key);
}

static MrTree *need_option(const Mover *mover, const char *topic, const char *key) {
        MrTree *options = mr_tree_need_map(mr_tree_need_map(batch_of(mover), "topics"), topic);

        if (!mr_tree_get(options, key)) {
                MrTree *option = mr_tree_need_map(options, key);
                mr_tree_set_string(option, "before", option_of(mover, topic, key));
                mr_tree_set_string(option, "value", option_of(mover, topic, key));
        }
        return mr_tree_get(options, key);
}

static void list_replica(const Mover *mover, const RebalancePartition *partition, const char *key,
                         int32_t id) {
        MrTree *option = need_option(mover, partition->topic, key);
        const char *list = mr_tree_get_string(option, "value");
        _cleanup_free_ char *all = mr_strf(",%s,", list ? list : ""),
                            *pair = mr_strf(",%" PRId32 ":%" PRId32 ",", partition->index, id);

        if (mr_streq(list, "*") || strstr(all, pair))
                return;
        _cleanup_free_ char *longer = mr_strf(
                "%s%" PRId32 ":%" PRId32, mr_is_empty(list) ? "" : all + 1, partition->index, id);
        mr_tree_set_string(option, "value", longer);
}

/* Kafka caps the minimum at the number of replicas, and counts those that are still being added. So
 * with fewer replicas than the minimum, it would refuse writes with acks=all during the copy.
 * Another order of the same replicas needs no copy. */
bool throttle_lowers(const Mover *mover, const RebalancePartition *partition, Replicas to) {
        if (to.n == partition->replicas.n && replicas_added(to, partition->replicas) == 0)
                return false;
        return (int64_t) partition->replicas.n <
               mr_tree_get_int(mover->cluster->view->minimums, partition->topic, 1);
}

static void lower_minimum(const Mover *mover, const RebalancePartition *partition) {
        int64_t n = (int64_t) partition->replicas.n;
        const RebalancePartition *other;

        if (!throttle_lowers(mover, partition, partition->target))
                return;
        /* The option holds for the whole topic, and must not weaken a partition with more replicas.
         * While the factor grows, those had no more before an earlier batch. */
        for (int64_t i = 0; (other = layout_find(&mover->layout, partition->topic, i)); i++)
                if (partition->target.n > partition->replicas.n)
                        n = (int64_t) other->replicas.n < n ? (int64_t) other->replicas.n : n;
                else if ((int64_t) other->replicas.n > n)
                        return;
        mr_tree_set_string(need_option(mover, partition->topic, MINIMUM), "value",
                           kafka_id_text(mover->cluster, n));
}

/* Any old replica may become the source of the copy. */
void throttle_record(const Mover *mover, const RebalancePartition *partition) {
        lower_minimum(mover, partition);
        for (size_t i = 0; i < partition->replicas.n; i++)
                list_replica(mover, partition, LEADERS, partition->replicas.ids[i]);
        for (size_t i = 0; i < partition->target.n; i++)
                if (!replicas_have(partition->replicas, partition->target.ids[i]))
                        list_replica(mover, partition, FOLLOWERS, partition->target.ids[i]);
}

/* `from` and `to` are "before" and "value", in either order. Returns true if nothing is left. */
static bool write_option(const Mover *mover, const char *topic, const char *key, const char *from,
                         const char *to) {
        const MrTree *option =
                mr_tree_get(mr_tree_get(mr_tree_get(batch_of(mover), "topics"), topic), key);
        const char *seen = option_of(mover, topic, key), *value = mr_tree_get_string(option, to);

        if (!mr_tree_get(mover->cluster->view->minimums, topic) ||
            !mr_streq(seen, mr_tree_get_string(option, from)) || mr_streq(seen, value))
                return true;
        batch_write(mover, mr_arena_strf(mover->cluster->arena, "topic/%s", topic), key, seen,
                    value);
        return false;
}

/* A leader throttles every replica that is out of sync, also one whose broker has only restarted.
 * So a topic has no throttled leaders while such a replica catches up. The rate of the followers
 * still limits the copy. */
static bool is_recovering(const Mover *mover, const char *topic) {
        for (size_t i = 0; i < batch_size(mover); i++) {
                Move move = batch_move(mover, i);
                if (!move.partition || !mr_streq(move.partition->topic, topic))
                        continue;
                for (const int32_t *id = move.from.ids; id < move.from.ids + move.from.n; id++)
                        if (replicas_have(move.partition->replicas, *id) &&
                            !replicas_have(layout_state(&mover->layout, move.partition)->in_sync,
                                           *id) &&
                            view_lists_broker(mover->cluster->view, *id))
                                return true;
        }
        return false;
}

static bool write_options(const Mover *mover, const char *from, const char *to) {
        _cleanup_(mr_tree_freep) MrTree *offline = lowered_offline(&mover->layout);
        const MrTree *topics = mr_tree_get(batch_of(mover), "topics");
        bool is_done = true;

        for (size_t i = 0; i < mr_tree_size(topics); i++) {
                const char *topic = mr_tree_key(topics, i);
                is_done &= mr_tree_get(offline, topic) ||
                           write_option(mover, topic, MINIMUM, from, to);
                is_done &= write_option(mover, topic, FOLLOWERS, from, to);
                is_done &= mover->unready && is_recovering(mover, topic)
                                   ? write_option(mover, topic, LEADERS, "value", "before")
                                   : write_option(mover, topic, LEADERS, from, to);
        }
        return is_done;
}

bool throttle_is_held(const Mover *mover) {
        _cleanup_(mr_tree_freep) MrTree *offline = lowered_offline(&mover->layout);

        for (size_t i = 0; i < batch_size(mover); i++) {
                Move move = batch_move(mover, i);
                if (move.partition && mr_tree_get(offline, move.partition->topic) &&
                    throttle_lowers(mover, move.partition, move.to))
                        return true;
        }
        return false;
}

void throttle_yield(const Mover *mover) {
        const MrTree *topics = mr_tree_get(batch_of(mover), "topics");

        for (size_t i = 0; i < mr_tree_size(topics); i++)
                if (is_recovering(mover, mr_tree_key(topics, i)))
                        (void) write_option(mover, mr_tree_key(topics, i), LEADERS, "value",
                                            "before");
}

const MrTree *throttle_hide(const MrFacts *facts, const char *topic, const MrTree *found,
                            MrParts *parts) {
        const char *seen = mr_tree_get_string(mr_tree_get(found, "config"), MINIMUM);
        _cleanup_(mr_tree_freep) MrTree *record = seen ? mr_procedure_stored(facts) : NULL;
        const MrTree *option = mr_tree_get(
                mr_tree_get(mr_tree_find(record, "data.batch.topics", false), topic), MINIMUM);

        option = option ?: mr_tree_get(mr_tree_find(record, "data.lowered", false), topic);
        if (!option || !mr_streq(seen, mr_tree_get_string(option, "value")))
                return found;
        MrTree *copy = mr_parts_own(parts, mr_tree_copy(found)),
               *config = mr_tree_get(copy, "config");
        mr_tree_remove(config, MINIMUM);
        mr_tree_set_string(config, MINIMUM, mr_tree_get_string(option, "before"));
        return copy;
}

/* --- brokers */

static ForeignRate foreign_rate(const MrTree *options, const char *option, const char *broker) {
        const char *text = mr_tree_get_string(options, option);
        ForeignRate found = {option, broker};

        return text && mr_parse_int(text, &found.rate) == 0 ? found : (ForeignRate){};
}

static bool has_users_rate(const Mover *mover) {
        return mover->rate > 0 || policy_has_throttle(mover->cluster->resource);
}

/* A cluster-wide rate takes the place of millrace's default. Kafka 3.8 ignores such a rate. */
static ForeignRate shared_rate(const Mover *mover) {
        const MrTree *shared = view_tree(mover->cluster->view->overrides, "");

        if (has_users_rate(mover) || !kafka_version_is_at_least(mover->cluster->version, 3, 9))
                return (ForeignRate){};
        if (disk_batch(mover))
                return foreign_rate(shared, DISK_RATE, "");
        ForeignRate leader = foreign_rate(shared, rate_keys[0], ""),
                    follower = foreign_rate(shared, rate_keys[1], "");
        return !follower.option || (leader.option && leader.rate <= follower.rate) ? leader
                                                                                   : follower;
}

static void claim_rates(const Mover *mover, Replicas brokers) {
        const KafkaCluster *cluster = mover->cluster;

        if (shared_rate(mover).option)
                return;
        for (size_t i = 0; i < brokers.n; i++) {
                const char *id = kafka_id_text(cluster, brokers.ids[i]);
                if (view_tree(cluster->view->configs, id) &&
                    mr_tree_size(view_tree(cluster->view->rates, id)) == 0)
                        mr_tree_set_bool(mr_tree_need_map(batch_of(mover), "rates"), id, true);
        }
}

static void claim_disk_rates(const Mover *mover) {
        const KafkaCluster *cluster = mover->cluster;

        if (shared_rate(mover).option)
                return;
        for (size_t i = 0; i < mr_tree_size(disk_batch(mover)); i++) {
                const char *id = kafka_id_text(
                        cluster, mr_tree_get_int(mr_tree_at(disk_batch(mover), i), "broker", -1));
                if (view_tree(cluster->view->configs, id) &&
                    mr_tree_size(view_tree(cluster->view->disk_rates, id)) == 0)
                        mr_tree_set_bool(mr_tree_need_map(batch_of(mover), "rates"), id, true);
        }
}

/* A direct change of a replication factor leaves its rates if another move ran at its end. A batch
 * begins while nothing moves, so it takes them over. */
static void claim_leftovers(const Mover *mover) {
        MR_EACH (broker, mover->cluster->view->rates) {
                const MrTree *rates = broker->tree;
                size_t n = 0;
                for (size_t k = 0; k < MR_ELEMENTS(rate_keys); k++) {
                        const char *rate = mr_tree_get_string(rates, rate_keys[k]);
                        n += rate && mr_ends_with(rate, DIRECT_MARK);
                }
                if (n > 0 && n == mr_tree_size(rates) && *broker->key)
                        mr_tree_set_bool(mr_tree_need_map(batch_of(mover), "rates"), broker->key,
                                         true);
        }
}

/* A node is unready when one of its replicas falls out of sync. A user's rate is the upper limit.
 */
static int64_t next_rate(const Mover *mover, int64_t first, int64_t rate) {
        int64_t since = mr_tree_get_int(mover->procedure->data, "rateSince", 0),
                most = has_users_rate(mover) ? first : first * RATE_RANGE;

        if (rate < first / RATE_RANGE || rate > most ||
            first != mr_tree_get_int(mover->procedure->data, "firstRate", first))
                return first;
        if (mover->procedure->phase != BATCH_MOVING ||
            since > mr_facts_now(mover->cluster->facts) - ADAPT_SEC)
                return rate;
        if (mover->unready)
                return rate / 2 < first / RATE_RANGE ? rate : rate / 2;
        return rate * 2 > most ? most : rate * 2;
}

void throttle_adapt(const Mover *mover) {
        MrTree *data = mover->procedure->data;
        uint64_t asked = mover->rate > 0
                                 ? (uint64_t) mover->rate
                                 : policy_throttle(&(KafkaPolicy){}, mover->cluster->resource);
        int64_t first = asked == 0 || asked > THROTTLE_UNLIMITED ? THROTTLE_UNLIMITED
                        : asked < RATE_MIN                       ? RATE_MIN
                                                                 : (int64_t) asked,
                last = mr_tree_get_int(data, "rate", 0), rate = next_rate(mover, first, last);

        mr_tree_set_int(data, "firstRate", first);
        if (disk_batch(mover))
                claim_disk_rates(mover);
        else if (mover->procedure->phase == BATCH_PLANNING)
                claim_leftovers(mover);
        if (rate != last) {
                mr_tree_set_int(data, "rate", rate);
                mr_tree_set_int(data, "rateSince", mr_facts_now(mover->cluster->facts));
        }
        for (size_t i = 0; i < batch_size(mover); i++) {
                claim_rates(mover, batch_move(mover, i).from);
                claim_rates(mover, batch_move(mover, i).to);
        }
}

ForeignRate throttle_foreign(const Mover *mover) {
        const ClusterView *view = mover->cluster->view;
        const SeenTrees all = disk_batch(mover) ? view->disk_rates : view->rates;
        const MrTree *ours = mr_tree_get(batch_of(mover), "rates");

        MR_EACH (broker, all)
                if (*broker->key && mr_tree_size(broker->tree) > 0 &&
                    !mr_tree_get(ours, broker->key))
                        return foreign_rate(broker->tree, mr_tree_key(broker->tree, 0),
                                            broker->key);
        return mr_tree_size(ours) > 0 ? (ForeignRate){} : shared_rate(mover);
}

/* Only a broker itself takes a change of its options, so one that is down is waited for. */
static bool is_awaited(const Mover *mover, const char *id) {
        const KafkaCluster *cluster = mover->cluster;

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                if (node->is_broker && mr_streq(kafka_id_text(cluster, node->id), id) &&
                    !batch_is_lost(mover, node)) {
                        mover->procedure->activity = mr_arena_strf(
                                cluster->arena, "the throttle of %s changes once it answers",
                                node->name);
                        return true;
                }
        return false;
}

static bool write_rates(const Mover *mover, const char *rate) {
        const MrTree *brokers = mr_tree_get(batch_of(mover), "rates");
        const KafkaCluster *cluster = mover->cluster;
        bool is_done = true, of_disks = disk_batch(mover);

        for (size_t i = 0; i < mr_tree_size(brokers); i++) {
                const char *id = mr_tree_key(brokers, i);
                if (!view_tree(cluster->view->configs, id)) {
                        is_done &= !is_awaited(mover, id);
                        continue;
                }
                const MrTree *rates =
                        view_tree(of_disks ? cluster->view->disk_rates : cluster->view->rates, id);
                for (size_t k = 0; k < (of_disks ? 1 : MR_ELEMENTS(rate_keys)); k++) {
                        const char *key = of_disks ? DISK_RATE : rate_keys[k],
                                   *seen = mr_tree_get_string(rates, key);
                        if (mr_streq(seen, rate))
                                continue;
                        batch_write(mover, mr_arena_strf(cluster->arena, "broker/%s", id), key,
                                    seen, rate);
                        is_done = false;
                }
        }
        return is_done;
}

bool throttle_set(const Mover *mover) {
        /* An even number never ends in DIRECT_MARK. */
        int64_t rate = mr_tree_get_int(mover->procedure->data, "rate", THROTTLE_UNLIMITED) / 2 * 2;
        bool has_rates = write_rates(mover, kafka_id_text(mover->cluster, rate));

        return write_options(mover, "before", "value") && has_rates;
}

bool throttle_remove(const Mover *mover) {
        bool lacks_rates = write_rates(mover, NULL);

        return write_options(mover, "value", "before") && lacks_rates;
}
