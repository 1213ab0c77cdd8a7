#include "throttle.h"

#include <inttypes.h>
#include <string.h>

#include "disks.h"
#include "lowered.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/policy/policy.h"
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
#define BATCH_SEC 600
#define BATCH_BYTES_MIN (INT64_C(64) << 20)
#define BATCH_BYTES_MAX (INT64_C(64) << 30)
#define FETCH_BYTES (INT64_C(1) << 20) /* the default of replica.fetch.max.bytes */
/* Kafka measures a rate over this time, so a copy can advance by as much at once. */
#define BURST_SEC 11

static const char *const rate_keys[] = {"leader.replication.throttled.rate",
                                        "follower.replication.throttled.rate"};

typedef enum Direction {
        SET,
        RESTORE,
} Direction;

/* --- topics */

static const char *option_of(const Mover *mover, const char *topic, const char *key) {
        return mr_tree_get_string(mr_tree_get(mover->cluster->view->topic_options, topic), key);
}

static OptionRecord *need_option(const Mover *mover, const char *topic, const char *key) {
        MrArena *arena = mover->cluster->arena;
        TopicRecord *record = MR_NEED(arena, mover->record->batch.topics, topic);
        OptionRecord *option = MR_FIND(record->options, key);

        if (!option) {
                option = MR_NEED(arena, record->options, key);
                option->before = option->value = option_of(mover, topic, key);
        }
        return option;
}

static bool list_has(const char *list, const char *item) {
        _cleanup_free_ char *all = mr_strf(",%s,", list ?: ""), *one = mr_strf(",%s,", item);

        return strstr(all, one);
}

static void list_replica(const Mover *mover, const RebalancePartition *partition, const char *key,
                         int32_t id) {
        OptionRecord *option = need_option(mover, partition->topic, key);
        const char *list = option->value;
        _cleanup_free_ char *item = mr_strf("%" PRId32 ":%" PRId32, partition->index, id);

        if (!mr_streq(list, "*") && !list_has(list, item))
                option->value = mr_arena_strf(mover->cluster->arena, "%s%s%s", list ?: "",
                                              mr_is_empty(list) ? "" : ",", item);
}

/* Kafka caps the minimum at the number of replicas, and counts those that are still being added. So
 * with fewer replicas than the minimum, it would refuse writes with acks=all during the copy.
 * Another order of the same replicas needs no copy. */
bool throttle_lowers(const Mover *mover, const RebalancePartition *partition, Replicas to) {
        if (replicas_are_reordered(partition->replicas, to))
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
        need_option(mover, partition->topic, MINIMUM)->value = kafka_id_text(mover->cluster, n);
}

static bool needs_throttle(const Mover *mover, Replicas from, Replicas to) {
        return relocation_work(mover->cluster) || !replicas_are_reordered(from, to);
}

/* Any old replica may become the source of the copy. */
void throttle_record(const Mover *mover, const RebalancePartition *partition) {
        if (!needs_throttle(mover, partition->replicas, partition->target))
                return;
        lower_minimum(mover, partition);
        for (size_t i = 0; i < partition->replicas.n; i++)
                list_replica(mover, partition, LEADERS, partition->replicas.ids[i]);
        for (size_t i = 0; i < partition->target.n; i++)
                if (!replicas_have(partition->replicas, partition->target.ids[i]))
                        list_replica(mover, partition, FOLLOWERS, partition->target.ids[i]);
        /* A take-back knows the lists of a lost target by its ids, and followers leave theirs. */
        for (size_t i = 0; relocation_work(mover->cluster) && i < partition->target.n; i++)
                list_replica(mover, partition, LEADERS, partition->target.ids[i]);
}

/* Returns true if nothing is left. */
static bool write_option(const Mover *mover, const char *topic, const char *key,
                         Direction direction) {
        const OptionRecord *option = moves_record_option(mover->record, topic, key);

        if (!option)
                return true;
        const char *seen = option_of(mover, topic, key),
                   *from = direction == SET ? option->before : option->value,
                   *value = direction == SET ? option->value : option->before;

        if (!mr_tree_get(mover->cluster->view->minimums, topic) || !mr_streq(seen, from) ||
            mr_streq(seen, value))
                return true;
        batch_write(mover, mr_arena_strf(mover->cluster->arena, "topic/%s", topic), key, seen,
                    value);
        return false;
}

/* `item` is "PARTITION:BROKER". The end is at most the last quarter of a copy, or its last fetch.
 */
static bool is_near_end(const Mover *mover, const char *topic, const char *item) {
        char *rest;
        const RebalancePartition *partition =
                layout_find(&mover->layout, topic, strtoll(item, &rest, 10));

        if (!partition || *rest != ':')
                return false;
        const PartitionState *state = layout_state(&mover->layout, partition);
        int32_t id = (int32_t) strtol(rest + 1, NULL, 10);
        int64_t lacks = partition->bytes;
        for (size_t i = 0; i < partition->replicas.n; i++)
                lacks -= partition->replicas.ids[i] == id ? state->sizes[i] : 0;
        return replicas_have(state->in_sync, id) || lacks <= FETCH_BYTES ||
               (lacks <= partition->bytes / 4 &&
                lacks / BURST_SEC <= mr_number_or(mover->record->rate, 0));
}

/* A follower forgets that it is in sync at each new leader epoch, so also at the end of its move.
 * If it is still listed, it fetches nothing while other copies use up the rate, and writes with
 * acks=all wait for it. So it leaves the list near its end. Its leader, which knows who is in sync,
 * throttles the rest. Returns true if nothing is left to write. */
static bool write_followers(const Mover *mover, const char *topic, Direction direction) {
        const OptionRecord *option = moves_record_option(mover->record, topic, FOLLOWERS);
        const char *seen = option_of(mover, topic, FOLLOWERS);
        MrArena *arena = mover->cluster->arena;
        _cleanup_buf_ MrBuf wanted = {}, known = {};

        if (!option || !option->value || !mr_tree_get(mover->cluster->view->minimums, topic))
                return true;
        for (char *rest = mr_arena_strdup(arena, option->value), *item;
             (item = strsep(&rest, ","));) {
                bool is_foreign = list_has(option->before, item);
                if (is_foreign || list_has(seen, item))
                        mr_buf_printf(&known, "%s%s", known.size > 0 ? "," : "", item);
                if (is_foreign || mover->procedure->phase != BATCH_MOVING ||
                    !is_near_end(mover, topic, item))
                        mr_buf_printf(&wanted, "%s%s", wanted.size > 0 ? "," : "", item);
        }
        const char *value = direction == SET && wanted.size > 0
                                    ? mr_arena_strdup(arena, mr_buf_text(&wanted))
                                    : option->before;
        /* A list that another client has changed stays. */
        if (mr_streq(seen, value) || !mr_streq(seen ?: "", mr_buf_text(&known)))
                return true;
        batch_write(mover, mr_arena_strf(arena, "topic/%s", topic), FOLLOWERS, seen, value);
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

static bool write_options(const Mover *mover, Direction direction) {
        _cleanup_(mr_tree_freep) MrTree *offline = lowered_offline(&mover->layout);
        bool is_done = true;

        MR_EACH (record, mover->record->batch.topics) {
                const char *topic = record->key;
                is_done &= mr_tree_get(offline, topic) ||
                           write_option(mover, topic, MINIMUM, direction);
                is_done &= write_followers(mover, topic, direction);
                is_done &= is_recovering(mover, topic)
                                   ? write_option(mover, topic, LEADERS, RESTORE)
                                   : write_option(mover, topic, LEADERS, direction);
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

        MR_EACH (record, mover->record->batch.topics)
                if (is_recovering(mover, record->key))
                        (void) write_option(mover, record->key, LEADERS, RESTORE);
}

const MrTree *throttle_hide(const MrFacts *facts, const char *topic, const MrTree *found,
                            MrParts *parts) {
        const char *seen = mr_tree_get_string(mr_tree_get(found, "config"), MINIMUM);

        if (!seen)
                return found;
        MovesRecord record = moves_record_stored(facts, mr_parts_arena(parts));
        const OptionRecord *option =
                moves_record_option(&record, topic, MINIMUM) ?: MR_FIND(record.lowered, topic);
        if (!option || !mr_streq(seen, option->value))
                return found;
        MrTree *copy = mr_parts_own(parts, mr_tree_copy(found)),
               *config = mr_tree_get(copy, "config");
        mr_tree_remove(config, MINIMUM);
        mr_tree_set_string(config, MINIMUM, option->before);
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
        if (batch_is_of_disks(mover))
                return foreign_rate(shared, DISK_RATE, "");
        ForeignRate leader = foreign_rate(shared, rate_keys[0], ""),
                    follower = foreign_rate(shared, rate_keys[1], "");
        return !follower.option || (leader.option && leader.rate <= follower.rate) ? leader
                                                                                   : follower;
}

static void claim(const Mover *mover, const char *id) {
        MR_NEED(mover->cluster->arena, mover->record->batch.rates, id)->is = mr_truth(true);
}

static void claim_rates(const Mover *mover, Replicas brokers) {
        const KafkaCluster *cluster = mover->cluster;

        if (shared_rate(mover).option)
                return;
        for (size_t i = 0; i < brokers.n; i++) {
                const char *id = kafka_id_text(cluster, brokers.ids[i]);
                if (view_tree(cluster->view->configs, id) &&
                    mr_tree_size(view_tree(cluster->view->rates, id)) == 0)
                        claim(mover, id);
        }
}

static void claim_disk_rates(const Mover *mover) {
        const KafkaCluster *cluster = mover->cluster;

        if (shared_rate(mover).option)
                return;
        MR_EACH (move, mover->record->batch.disks) {
                const char *id = kafka_id_text(cluster, mr_number_or(move->broker, -1));
                if (view_tree(cluster->view->configs, id) &&
                    mr_tree_size(view_tree(cluster->view->disk_rates, id)) == 0)
                        claim(mover, id);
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
                        claim(mover, broker->key);
        }
}

/* The copy may be why a replica falls out of sync. A user's rate is the upper limit.
 */
static int64_t next_rate(const Mover *mover, int64_t first, int64_t rate) {
        int64_t since = mr_number_or(mover->record->rate_since, 0),
                most = has_users_rate(mover) ? first : first * RATE_RANGE;

        if (rate < first / RATE_RANGE || rate > most ||
            first != mr_number_or(mover->record->first_rate, first))
                return first;
        if (mover->procedure->phase != BATCH_MOVING ||
            since > mr_facts_now(mover->cluster->facts) - ADAPT_SEC)
                return rate;
        if (mover->unready || mover->lags)
                return rate / 2 < first / RATE_RANGE ? rate : rate / 2;
        return rate * 2 > most ? most : rate * 2;
}

static int64_t first_rate(const Mover *mover) {
        uint64_t asked = mover->rate > 0
                                 ? (uint64_t) mover->rate
                                 : policy_throttle(&(KafkaPolicy){}, mover->cluster->resource);

        return asked == 0 || asked > THROTTLE_UNLIMITED ? THROTTLE_UNLIMITED
               : asked < RATE_MIN                       ? RATE_MIN
                                                        : (int64_t) asked;
}

int64_t throttle_batch_bytes(const Mover *mover) {
        int64_t bytes = first_rate(mover) * BATCH_SEC;

        return bytes < BATCH_BYTES_MIN   ? BATCH_BYTES_MIN
               : bytes > BATCH_BYTES_MAX ? BATCH_BYTES_MAX
                                         : bytes;
}

void throttle_adapt(const Mover *mover) {
        int64_t first = first_rate(mover), last = mr_number_or(mover->record->rate, 0),
                rate = next_rate(mover, first, last);

        mover->record->first_rate = mr_number(first);
        if (batch_is_of_disks(mover))
                claim_disk_rates(mover);
        else if (mover->procedure->phase == BATCH_PLANNING)
                claim_leftovers(mover);
        if (rate != last) {
                mover->record->rate = mr_number(rate);
                mover->record->rate_since = mr_number(mr_facts_now(mover->cluster->facts));
        }
        for (size_t i = 0; i < batch_size(mover); i++) {
                const Move move = batch_move(mover, i);
                if (!needs_throttle(mover, move.from, move.to))
                        continue;
                claim_rates(mover, move.from);
                claim_rates(mover, move.to);
        }
}

ForeignRate throttle_foreign(const Mover *mover) {
        const ClusterView *view = mover->cluster->view;
        const SeenTrees all = batch_is_of_disks(mover) ? view->disk_rates : view->rates;
        const BatchRecord *batch = &mover->record->batch;

        MR_EACH (broker, all)
                if (*broker->key && mr_tree_size(broker->tree) > 0 &&
                    !MR_FIND(batch->rates, broker->key))
                        return foreign_rate(broker->tree, mr_tree_key(broker->tree, 0),
                                            broker->key);
        return batch->rates.n > 0 ? (ForeignRate){} : shared_rate(mover);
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
        const KafkaCluster *cluster = mover->cluster;
        bool is_done = true, of_disks = batch_is_of_disks(mover);

        MR_EACH (broker, mover->record->batch.rates) {
                const char *id = broker->key;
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
        int64_t rate = mr_number_or(mover->record->rate, THROTTLE_UNLIMITED) / 2 * 2;
        bool has_rates = write_rates(mover, kafka_id_text(mover->cluster, rate));

        return write_options(mover, SET) && has_rates;
}

bool throttle_remove(const Mover *mover) {
        bool lacks_rates = write_rates(mover, NULL);

        return write_options(mover, RESTORE) && lacks_rates;
}
