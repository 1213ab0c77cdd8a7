/* millctl kafka transactions: list and abort */

#include "ctl/verbs/kafka/kafka.h"
#include "kafka/view/layout.h"

typedef struct Target {
        const char *topic;
        int64_t partition, offset;
} Target;

static MrTree *add_row(Admin *admin, const char *topic, int64_t partition, const MrTree *producer) {
        MrTree *row = admin_row(admin, "topic", topic);

        mr_tree_set_int(row, "partition", partition);
        tree_carry(row, "offset", producer, "current_txn_start_offset");
        tree_carry(row, "producer", producer, "producer_id");
        return row;
}

int admin_transactions_list(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *survey = NULL;

        int r = admin_survey_transactions(admin, admin_names, &survey, err);
        if (r < 0)
                return r;
        admin_note_missing(admin, mr_tree_get(survey, "topics"));
        MR_TREE_EACH_IN (topic, survey, "topics") {
                _cleanup_(mr_tree_freep) MrTree *partitions = kafka_layout_partitions(topic);
                const char *name = mr_tree_get_string(topic, "name");
                MR_TREE_EACH (partition, partitions) {
                        int64_t index = mr_tree_get_int(partition, "partition_index", 0);
                        MR_TREE_EACH (producer, kafka_survey_open(survey, name, index))
                                admin_set_known(add_row(admin, name, index, producer), "end",
                                                kafka_survey_number(survey, "newest", name, index));
                }
        }
        return 0;
}

static int read_number(const Admin *admin, const char *option, int64_t *ret, MrError *err) {
        if (mr_parse_int(admin_option(admin, option) ?: "", ret) < 0 || *ret < 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "give --%s a number from 'millctl kafka transactions list'", option);
        return 0;
}

static bool is_needed(const Admin *admin, const char *topic) {
        return admin_names(admin, topic) || mr_streq(topic, KAFKA_TRANSACTION_TOPIC);
}

static const MrTree *topic_of(const MrTree *survey, const char *name) {
        return mr_tree_get(mr_tree_get(survey, "topics"), name);
}

static const MrTree *producer_of(const MrTree *survey, const Target *target) {
        return mr_tree_get(kafka_survey_open(survey, target->topic, target->partition),
                           NUMBER_KEY(target->offset));
}

static int find_open(Admin *admin, const Target *target, MrTree **ret_survey, MrError *err) {
        int r = admin_survey_transactions(admin, is_needed, ret_survey, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *states =
                kafka_layout_partitions(topic_of(*ret_survey, KAFKA_TRANSACTION_TOPIC));
        if (!producer_of(*ret_survey, target))
                return mr_fail(err, MR_INVALID, target->topic,
                               "partition %" PRId64
                               " shows no open transaction that begins at offset %" PRId64
                               "; see 'millctl kafka transactions list'",
                               target->partition, target->offset);
        /* A coordinator that is down may have decided to commit. */
        if (mr_tree_size(states) == 0 || tree_count(mr_tree_get(*ret_survey, "stable"),
                                                    KAFKA_TRANSACTION_TOPIC) < mr_tree_size(states))
                return mr_fail(
                        err, MR_TRANSIENT, KAFKA_TRANSACTION_TOPIC,
                        "not all coordinators can be asked, so nothing was aborted; each partition "
                        "needs a leader, and you need the right to describe the topic");
        return 0;
}

static int describe(Admin *admin, int32_t broker, const char *id, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        MrTree *body = mr_tree_new_map();

        mr_tree_append(mr_tree_need_list(body, "transactional_ids"), mr_tree_new_string(id));
        int r = admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_TRANSACTIONS, broker, body},
                           &response, err);
        *ret = mr_tree_share(mr_tree_at(mr_tree_get(response, "transaction_states"), 0));
        return r;
}

/* Kafka silently leaves out the transactions that a user may not describe. */
static int check_rights(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *state = NULL;

        int r = describe(admin, KAFKA_ANY, "*", &state, err);
        if (kafka_error_code(state) == KAFKA_TRANSACTION_DENIED)
                return mr_fail(err, MR_DENIED, NULL,
                               "you need the right to describe all transactional ids, because a "
                               "running transaction must not be aborted");
        return r;
}

/* A marker ends a transaction in one partition. If its coordinator still went on to commit the
 * others, the producer would lose messages without an error. */
static int check_coordinator(Admin *admin, int32_t broker, const Target *target,
                             const MrTree *producer, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *listed = NULL, *state = NULL;
        MrTree *body = mr_tree_new_map();

        mr_tree_append(mr_tree_need_list(body, "producer_id_filters"),
                       mr_tree_copy(mr_tree_get(producer, "producer_id")));
        int r = admin_call(admin, (KafkaRequest){KAFKA_LIST_TRANSACTIONS, broker, body}, &listed,
                           err);
        const char *id = mr_tree_find_string(listed, "transaction_states[0].transactional_id");
        if (r < 0 || !id)
                return r;
        r = describe(admin, broker, id, &state, err);
        if (r < 0)
                return r;
        const MrTree *topic = mr_tree_element(mr_tree_get(state, "topics"), "topic", target->topic);
        if (tree_has_number(mr_tree_get(topic, "partitions"), target->partition))
                return mr_fail(err, MR_CONFLICT, target->topic,
                               "broker %d still coordinates this transaction (%s, %s), so it was "
                               "not aborted; wait for its timeout, restart its producer, or read "
                               "that broker's log",
                               broker, id, mr_tree_get_string(state, "transaction_state"));
        return kafka_error_check_in(state, err);
}

static int check_marker(const MrTree *response, KafkaFailure *failure) {
        return kafka_failure_check(
                mr_tree_find(response, "markers[0].topics[0].partitions[0]", false), failure);
}

static int write_marker(Admin *admin, const Target *target, const MrTree *survey, MrError *err) {
        _cleanup_(mr_tree_freep)
                MrTree *partitions = kafka_layout_partitions(topic_of(survey, target->topic)),
                       *response = NULL;
        const MrTree *producer = producer_of(survey, target);
        const int64_t leader = mr_tree_get_int(mr_tree_at(partitions, (size_t) target->partition),
                                               "leader_id", -1),
                      epoch = mr_tree_get_int(producer, "coordinator_epoch", -1);
        MrTree *body = mr_tree_new_map(), *marker = tree_add(body, "markers");

        tree_carry(marker, "producer_id", producer, "producer_id");
        tree_carry(marker, "producer_epoch", producer, "producer_epoch");
        mr_tree_set_bool(marker, "transaction_result", false);
        /* It is -1 before a producer's first marker. An epoch of 0 fences no coordinator. */
        mr_tree_set_int(marker, "coordinator_epoch", epoch < 0 ? 0 : epoch);
        mr_tree_append(mr_tree_need_list(tree_add_named(marker, "topics", "name", target->topic),
                                         "partition_indexes"),
                       mr_tree_new_int(target->partition));
        return admin_call(admin,
                          (KafkaRequest){KAFKA_WRITE_TXN_MARKERS, (int32_t) leader, body,
                                         .check = check_marker},
                          &response, err);
}

int admin_transactions_abort(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *before = NULL, *after = NULL;
        Target target = {admin_word(admin, 0)};

        int r = read_number(admin, "partition", &target.partition, err);
        if (r >= 0)
                r = read_number(admin, "offset", &target.offset, err);
        if (r < 0)
                return r;
        /* Nothing may delay the marker after the checks. */
        admin_report(admin);
        r = find_open(admin, &target, &before, err);
        if (r >= 0)
                r = check_rights(admin, err);
        MR_TREE_EACH_IN (broker, before, "brokers")
                if (r >= 0)
                        r = check_coordinator(admin,
                                              (int32_t) mr_tree_get_int(broker, "node_id", -1),
                                              &target, producer_of(before, &target), err);
        /* A coordinator also forgets a transaction that has just ended. The marker would then hit
         * the producer's next one. */
        if (r >= 0)
                r = find_open(admin, &target, &after, err);
        if (r < 0)
                return r;
        if (!mr_tree_equal(producer_of(before, &target), producer_of(after, &target)) ||
            !mr_tree_equal(topic_of(before, KAFKA_TRANSACTION_TOPIC),
                           topic_of(after, KAFKA_TRANSACTION_TOPIC)))
                return mr_fail(err, MR_CONFLICT, target.topic,
                               "the producer has just written, or a coordinator has moved, so "
                               "nothing was aborted; try again");
        if (ctl_is_confirmed(admin->ctl))
                r = write_marker(admin, &target, after, err);
        if (r >= 0)
                admin_set_result(
                        admin,
                        add_row(admin, target.topic, target.partition, producer_of(after, &target)),
                        "aborted");
        return r;
}
