/* The memory has:
 *
 *      open: {TOPIC: {"INDEX OFFSET PRODUCER": {index, offset, since_ms, is_late}}}
 *      waiting: {TOPIC: null} what the present round over all topics has not surveyed yet
 *      round_ms, survey_ms    when the next round and the next survey may begin */

#include "kafka/view/hanging.h"

#include "kafka/trees.h"
#include "kafka/view/layout.h"
#include "kafka/view/survey.h"

/* A view waits for its survey, so a large cluster takes several views for a round. */
#define PARTITIONS_A_SURVEY 5000U
#define SURVEY_PAUSE_MS 5000
/* Kafka's own metric of late transactions has this margin. */
#define MARGIN_MAX_MS 300000
#define SHOWN_MAX 10U

/* 0 if no broker reports it. */
static int64_t highest(const MrTree *view, const char *option) {
        int64_t most = 0, value;

        MR_TREE_EACH_IN (options, view, "fixed")
                if (mr_parse_int(mr_tree_get_string(options, option) ?: "", &value) == 0 &&
                    value > most && value <= INT32_MAX)
                        most = value;
        return most;
}

/* It is also the time from one round to the next. */
static int64_t margin_ms(const MrTree *view) {
        int64_t third = highest(view, KAFKA_TRANSACTION_TIMEOUT) / 3;

        return third < MARGIN_MAX_MS ? third : MARGIN_MAX_MS;
}

/* A transaction that was open before this time must have ended by now. */
static int64_t deadline_ms(const KafkaHanging *hanging) {
        return hanging->now_ms - highest(hanging->view, KAFKA_TRANSACTION_TIMEOUT) -
               highest(hanging->view, KAFKA_TRANSACTION_CLEANUP) - margin_ms(hanging->view);
}

static bool has_older(const MrTree *known, int64_t ms) {
        MR_TREE_EACH (transaction, known)
                if (mr_tree_get_int(transaction, "since_ms", 0) < ms)
                        return true;
        return false;
}

/* A broker that has not answered the view would cost another timeout. */
static bool is_time_to_survey(const KafkaHanging *hanging) {
        return hanging->now_ms >= mr_tree_get_int(hanging->memory, "survey_ms", 0) &&
               tree_count(hanging->view, "fixed") == tree_count(hanging->view, "brokers") &&
               highest(hanging->view, KAFKA_TRANSACTION_TIMEOUT) > 0 &&
               mr_tree_element(mr_tree_get(hanging->metadata, "topics"), "name",
                               KAFKA_TRANSACTION_TOPIC);
}

MrTree *kafka_hanging_choose(const KafkaHanging *hanging) {
        if (!is_time_to_survey(hanging))
                return NULL;
        MrTree *memory = hanging->memory, *chosen = mr_tree_new_map(), *open = mr_tree_new_map(),
               *waiting = mr_tree_new_map();
        const bool begins = tree_count(memory, "waiting") == 0 &&
                            hanging->now_ms >= mr_tree_get_int(memory, "round_ms", 0);
        const int64_t deadline = deadline_ms(hanging);
        size_t n = 0;

        /* Both maps are made anew, so that deleted topics leave them. */
        MR_TREE_EACH_IN (topic, hanging->metadata, "topics") {
                const char *name = mr_tree_get_string(topic, "name") ?: "";
                MrTree *known = mr_tree_get(mr_tree_get(memory, "open"), name);
                bool waits = begins || mr_tree_get(mr_tree_get(memory, "waiting"), name);
                if (mr_tree_size(known) > 0)
                        mr_tree_set(open, name, mr_tree_share(known));
                if (has_older(known, deadline) || (waits && n < PARTITIONS_A_SURVEY)) {
                        _cleanup_(mr_tree_freep) MrTree *partitions =
                                kafka_layout_partitions(topic);
                        n += waits ? mr_tree_size(partitions) : 0;
                        mr_tree_append(mr_tree_need_list(chosen, "topics"), mr_tree_share(topic));
                } else if (waits)
                        mr_tree_set(waiting, name, NULL);
        }
        mr_tree_set(memory, "open", open);
        mr_tree_set(memory, "waiting", waiting);
        mr_tree_set_int(memory, "survey_ms", hanging->now_ms + SURVEY_PAUSE_MS);
        if (begins)
                mr_tree_set_int(memory, "round_ms", hanging->now_ms + margin_ms(hanging->view));
        return mr_tree_size(chosen) > 0 ? chosen : mr_tree_free(chosen);
}

static void note_partition(const KafkaHanging *hanging, const MrTree *survey, const char *topic,
                           int64_t index, MrTree *kept) {
        const MrTree *known = mr_tree_get(mr_tree_get(hanging->memory, "open"), topic),
                     *open = kafka_survey_open(survey, topic, index);

        /* What could not be read has neither ended nor become late. */
        if (!open && kafka_survey_unstable(survey, topic, index) != 0)
                MR_TREE_EACH (transaction, known)
                        if (mr_tree_get_int(transaction, "index", -1) == index)
                                mr_tree_set(kept, mr_tree_key(known, transaction_at),
                                            mr_tree_share(transaction));
        MR_TREE_EACH (producer, open) {
                _cleanup_free_ char *key =
                        mr_strf("%" PRId64 " %s %" PRId64, index, mr_tree_key(open, producer_at),
                                mr_tree_get_int(producer, "producer_id", -1));
                MrTree *transaction = mr_tree_need_map(kept, key);
                int64_t since =
                        mr_tree_get_int(mr_tree_get(known, key), "since_ms", hanging->now_ms);
                mr_tree_set_int(transaction, "index", index);
                tree_carry(transaction, "offset", producer, "current_txn_start_offset");
                mr_tree_set_int(transaction, "since_ms", since);
                if (since < deadline_ms(hanging))
                        mr_tree_set_bool(transaction, "is_late", true);
        }
}

void kafka_hanging_note(const KafkaHanging *hanging, const MrTree *survey) {
        MR_TREE_EACH_IN (topic, survey, "topics") {
                _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
                const char *name = mr_tree_get_string(topic, "name");
                MrTree *kept = mr_tree_new_map();
                MR_TREE_EACH (partition, partitions)
                        note_partition(hanging, survey, name,
                                       mr_tree_get_int(partition, "partition_index", 0), kept);
                mr_tree_set(mr_tree_need_map(hanging->memory, "open"), name, kept);
        }
}

void kafka_view_hanging(const MrTree *memory, MrTree *view) {
        const MrTree *open = mr_tree_get(memory, "open");

        MR_TREE_EACH (topic, open)
                MR_TREE_EACH (transaction, topic) {
                        if (!mr_tree_get(transaction, "is_late") ||
                            tree_count(view, "hanging") == SHOWN_MAX)
                                continue;
                        MrTree *entry = tree_add_named(view, "hanging", "topic",
                                                       mr_tree_key(open, topic_at));
                        tree_carry(entry, "index", transaction, "index");
                        tree_carry(entry, "offset", transaction, "offset");
                }
}
