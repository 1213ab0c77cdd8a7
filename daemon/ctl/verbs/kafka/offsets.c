/* The admin client asks for the ends of a partition. RHEL 9's librdkafka would use version 0 of
 * ListOffsets, which Kafka 4 has removed. */

#include <unistd.h>

#include "base/clock.h"
#include "ctl/verbs/kafka/session.h"

#define TIME_NEWEST (-1)
#define TIME_OLDEST (-2)
#define AS_CONSUMER (-1)
#define READ_COMMITTED 1
#define PAUSE_USEC 250000U

int32_t session_leader(const Session *session, int32_t partition) {
        MR_TREE_EACH (entry, session_partitions(session))
                if (mr_tree_get_int(entry, "partition_index", -1) == partition)
                        return (int32_t) mr_tree_get_int(entry, "leader_id", -1);
        return -1;
}

static int ask(Session *session, int32_t partition, int64_t time, int64_t *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        int32_t leader = session_leader(session, partition);

        if (leader < 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "it has no leader; see 'millctl kafka topics describe --unhealthy'");
        MrTree *body = mr_tree_new_map();
        MrTree *entry =
                tree_add(tree_add_named(body, "topics", "name", admin_word(session->admin, 0)),
                         "partitions");
        mr_tree_set_int(body, "replica_id", AS_CONSUMER);
        mr_tree_set_int(body, "isolation_level", READ_COMMITTED);
        mr_tree_set_int(entry, "partition_index", partition);
        mr_tree_set_int(entry, "timestamp", time);
        int r = admin_call(session->admin, (KafkaRequest){KAFKA_LIST_OFFSETS, leader, body},
                           &response, err);
        if (r < 0)
                return r;
        const MrTree *answer = mr_tree_find(response, "topics[0].partitions[0]", false);
        *ret = mr_tree_get_int(answer, "offset", 0);
        return kafka_error_check_in(answer, err);
}

int session_offsets(Session *session, int32_t partition, int64_t *ret_start, int64_t *ret_end,
                    MrError *err) {
        uint64_t deadline = now_usec() + (uint64_t) SESSION_PATIENCE_SEC * 1000 * 1000;

        for (unsigned tries = 1;; tries++) {
                int r = ask(session, partition, TIME_OLDEST, ret_start, err);
                if (r >= 0)
                        r = ask(session, partition, TIME_NEWEST, ret_end, err);
                if (r >= 0 || err->kind == MR_DENIED || now_usec() > deadline)
                        return r;
                if (tries == 8)
                        fprintf(session->admin->ctl->errors,
                                "millctl: waiting for the leader of partition %d\n", partition);
                mr_error_done(err);
                usleep(PAUSE_USEC);
                r = session_look_up(session, err);
                if (r < 0)
                        return r;
        }
}
