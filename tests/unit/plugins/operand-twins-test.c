/* When the status says that another process holds the id of a broker. */

#include "operand-health.h"
#include "unit/stored.h"

#define SESSION "{\"znodes\": {\"/cluster/id\": {\"data\": \"{\\\"id\\\": \\\"x\\\"}\"}, "
#define LEADER(id) "\"quorum\": {\"leader\": " id ", \"voters\": {\"1\": {\"lag\": 0}}}"

typedef struct Sight {
        const char *state; /* of broker 0, which advertises the host h0 */
        const char *host;  /* that Kafka has for its id; NULL: h0 */
        bool answers;
        int sec;            /* since that first seemed so */
        const char *quorum; /* NULL: it has a leader */
        const char *znodes; /* with ZooKeeper */
        const char *says;   /* NULL: there is no warning */
} Sight;

static void see(World *world, const Sight *s) {
        _cleanup_free_ char *nodes = mr_strf(
                "{\"c-kafka-0\": {\"state\": \"%s\", \"applied\": {\"advertised.listeners\": "
                "\"REPLICATION-9091://h0:9091\"}}, \"c-b-1\": " RUNNING "}",
                s->state);
        _cleanup_free_ char *view =
                mr_strf("{\"cluster_id\": \"x\", \"brokers\": {\"0\": {\"host\": \"%s\"}}, "
                        "\"partitions\": {}, %s}",
                        s->host ?: "h0", s->quorum ?: LEADER("1"));
        _cleanup_free_ char *stored =
                mr_strf("{\"heldNodeIds\": {\"c-kafka-0\": %lld}}", (long long) WORLD_NOW - s->sec);

        world_see_nodes(world, nodes);
        world_see_view(world, "kafka", view);
        world_see_view(world, "ping", s->answers ? "{}" : "{\"out_of_reach\": {\"0\": true}}");
        if (s->znodes)
                world_see_view(world, "kafka-sessions", s->znodes);
        store_status(world_find(world, "Kafka", "c"), stored);
}

static void expect(const char *yaml, const Sight *sights, size_t n) {
        for (const Sight *s = sights; s < sights + n; s++) {
                _cleanup_(world_freep) World *world = world_new();
                _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
                _cleanup_buf_ MrBuf text = {};

                assert_int_equal(world_read(world, yaml, NULL), 0);
                see(world, s);
                assert_int_equal(world_parts(world, world_find(world, "Kafka", "c"), parts, NULL),
                                 0);
                parts_write(parts, &text);
                const char *warning = strstr(mr_buf_text(&text), "another process holds");
                if (s->says)
                        assert_says(warning, s->says);
                else if (warning)
                        fail_msg("case %td: %s", s - sights, warning);
        }
}

static void a_session_that_outlives_the_process_belongs_to_another(void **state _unused_) {
        static const Sight sights[] = {
                {"starting", .sec = 19, .says = "DUPLICATE_BROKER_REGISTRATION; look for a clone"},
                {"stopped", .sec = 19, .says = "the id 0 of c-kafka-0"},
                {"running", "h7", true, 19, .says = "stop the broker at h7"},
                /* Its own session may not have ended yet, or the clock was set back. */
                {"starting", .sec = 18},
                {"starting", "h7", .sec = 18},
                {"starting", .sec = -100},
                /* It is the node's own process, or may be. */
                {"starting", .answers = true, .sec = 99},
                {"running", .sec = 99},
                {"stopping", .sec = 99},
                {"unknown", .sec = 99},
                /* The list of brokers is out of date. */
                {"stopped", .sec = 99, .quorum = LEADER("-1")},
                {"stopped", .sec = 99,
                 .quorum = LEADER("1") ", \"observers\": {\"0\": {\"lag\": -1}}"},
        };

        expect(KRAFT_CLUSTER(POOL("kafka", "1", "broker") POOL("b", "1", "controller")), sights,
               MR_ELEMENTS(sights));
}

static void zookeeper_must_confirm_the_session(void **state _unused_) {
        static const char alive[] = SESSION "\"/brokers/ids/0\": {\"data\": \"{}\"}}}";
        static const Sight sights[] = {
                {"starting", .sec = 28, .znodes = alive, .says = "NodeExists"},
                {"starting", .sec = 27, .znodes = alive},
                {"starting", .sec = 99, .znodes = SESSION "\"/other\": {}}}"},
                {"starting", .sec = 99},
        };

        expect(ZOOKEEPER_CLUSTER("1", "1"), sights, MR_ELEMENTS(sights));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_session_that_outlives_the_process_belongs_to_another),
                cmocka_unit_test(zookeeper_must_confirm_the_session),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
