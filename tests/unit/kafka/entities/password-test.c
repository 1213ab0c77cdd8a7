/* Passwords in a cluster of three brokers, each of which answers from its own script. */

#include "world.h"

#define HAS(iterations)                                                                            \
        "{results: [{user: a, credential_infos: [{mechanism: 2, iterations: " #iterations "}]}]}"
#define LACKS "{results: [{user: a, error_code: 91}]}"
#define SILENT "null"
#define ACCEPTS "{results: [{user: a}]}"
#define READ "Password: {a: null}"
#define DELETE(found) "[{kind: Password, name: a, found: {" found "}}]"

typedef struct Cluster {
        World *first; /* it has the client, and gets the writes */
        World others[2];
        char *brokers;
} Cluster;

static int begin_cluster(void **state) {
        Cluster *cluster = *state = mr_new(Cluster, 1);
        void *first = NULL;

        int r = begin(&first);
        cluster->first = first;
        cluster->first->keeps_client = true;
        for (World *other = cluster->others; other < cluster->others + 2; other++) {
                other->broker = fake_broker_new(cluster->first->event, handle, other);
                other->requests = mr_tree_new_map();
        }
        cluster->brokers =
                mr_strf("[{broker_id: 0, host: 127.0.0.1, port: %u}, {broker_id: 1, host: "
                        "127.0.0.1, port: %u}, {broker_id: 2, host: 127.0.0.1, port: %u}]",
                        fake_broker_port(cluster->first->broker),
                        fake_broker_port(cluster->others[0].broker),
                        fake_broker_port(cluster->others[1].broker));
        return r;
}

static int end_cluster(void **state) {
        _cleanup_free_ Cluster *cluster = *state;
        void *first = cluster->first;

        kafka_client_free(cluster->first->client);
        for (World *other = cluster->others; other < cluster->others + 2; other++) {
                fake_broker_free(other->broker);
                mr_tree_free(other->script);
                mr_tree_free(other->requests);
        }
        free(cluster->brokers);
        return end(&first);
}

/* `reads` has the answers of each broker. */
static void begin_play(Cluster *cluster, const char *input, const char *writes,
                       const char *const reads[3]) {
        for (size_t i = 0; i < 2; i++) {
                _cleanup_free_ char *own =
                        mr_strf("DescribeUserScramCredentials: [%s]", reads[i + 1]);
                mr_tree_free(cluster->others[i].script);
                cluster->others[i].script = flow(own);
        }
        _cleanup_free_ char *script =
                mr_strf("{DescribeCluster: [{cluster_id: c, controller_id: 0, brokers: %s}], "
                        "DescribeQuorum: [{topics: [{partitions: [{}]}]}], "
                        "DescribeUserScramCredentials: [%s], AlterUserScramCredentials: [%s]}",
                        cluster->brokers, reads[0], writes);
        start(cluster->first, input, script);
}

static const MrTree *finish(const Cluster *cluster) {
        while (cluster->first->operation)
                assert_true(sd_event_run(cluster->first->event, 60 * 1000 * 1000) >= 0);
        return cluster->first->result;
}

#define PLAY(cluster, input, writes, ...)                                                          \
        (begin_play(cluster, input, writes, (const char *[]){__VA_ARGS__}), finish(cluster))
#define FOUND(cluster, ...)                                                                        \
        mr_tree_find(PLAY(cluster, READ, "", __VA_ARGS__), "found.Password", false)

static unsigned count_writes(const Cluster *cluster) {
        return fake_broker_asked(cluster->first->broker, KAFKA_ALTER_USER_SCRAM_CREDENTIALS);
}

static void a_read_names_the_brokers_that_lack_a_password(void **state) {
        Cluster *cluster = *state;

        expect_flow(FOUND(cluster, HAS(4100), HAS(4100), HAS(4100)), "a: {iterations: 4100}");
        expect_flow(FOUND(cluster, HAS(4100), LACKS, HAS(4100)),
                    "a: {iterations: 4100, lacking: {'1': null}, most_have: true}");
        expect_flow(FOUND(cluster, LACKS, LACKS, HAS(4100)),
                    "a: {iterations: 4100, lacking: {'0': null, '1': null}}");
        expect_flow(FOUND(cluster, LACKS, LACKS, LACKS), "{}");
        expect_flow(FOUND(cluster, LACKS, HAS(4200), HAS(4100)),
                    "a: {iterations: 4200, differs: true}");
}

static void a_silent_broker_counts_for_nothing_in_a_read(void **state) {
        Cluster *cluster = *state;

        expect_flow(FOUND(cluster, HAS(4100), SILENT, HAS(4100)), "a: {iterations: 4100}");
        expect_flow(FOUND(cluster, LACKS, SILENT, LACKS), "{}");
        assert_null(FOUND(cluster, SILENT, SILENT, SILENT));
        assert_non_null(mr_tree_find(cluster->first->result, "errors.Password", false));
}

static void with_zookeeper_one_broker_answers_for_all(void **state) {
        Cluster *cluster = *state;

        fake_broker_unlearn(cluster->first->broker, KAFKA_DESCRIBE_QUORUM);
        expect_flow(FOUND(cluster, HAS(4100), LACKS, LACKS), "a: {iterations: 4100}");
        assert_int_equal(fake_broker_accepted(cluster->others[0].broker), 0);
}

static void a_deletion_first_writes_a_random_password(void **state) {
        Cluster *cluster = *state;
        _cleanup_free_ char *last = NULL;

        for (unsigned i = 0; i < 4; i += 2) {
                begin_play(cluster, DELETE("iterations: 4100"), ACCEPTS,
                           (const char *[]){LACKS, LACKS, LACKS});
                while (count_writes(cluster) == i)
                        assert_true(sd_event_run(cluster->first->event, 60 * 1000 * 1000) >= 0);
                const MrTree *sent =
                        mr_tree_get(cluster->first->requests, "AlterUserScramCredentials");
                const char *hash =
                        mr_tree_string(mr_tree_find(sent, "upsertions[0].salted_password", false));
                assert_int_equal(tree_count(sent, "deletions"), 0);
                assert_non_null(hash);
                assert_false(mr_streq(hash, last));
                free(last);
                last = mr_strdup(hash);
                expect_flow(finish(cluster), "[{}]");
                expect_flow(mr_tree_get(cluster->first->requests, "AlterUserScramCredentials"),
                            "{deletions: [{name: a, mechanism: 2}], upsertions: []}");
        }
}

static void no_deletion_follows_a_refused_random_password(void **state) {
        static const char denies[] = "{results: [{user: a, error_code: 31}]}";
        Cluster *cluster = *state;

        PLAY(cluster, DELETE("iterations: 4100"), denies, LACKS, LACKS, LACKS);
        expect_words(cluster->first, "[0].error", "CLUSTER_AUTHORIZATION_FAILED");
        expect_flow(PLAY(cluster, DELETE(""), denies, LACKS, LACKS, LACKS), "[{answer: {}}]");
        assert_int_equal(count_writes(cluster), 2);
}

static void a_deletion_is_done_when_each_broker_lacks_the_password(void **state) {
        Cluster *cluster = *state;

        expect_flow(PLAY(cluster, DELETE("iterations: 4100"), ACCEPTS, LACKS, LACKS,
                         HAS(4100) ", " HAS(4609) ", " LACKS),
                    "[{}]");
        assert_int_equal(
                fake_broker_asked(cluster->others[1].broker, KAFKA_DESCRIBE_USER_SCRAM_CREDENTIALS),
                3);
        PLAY(cluster, DELETE("iterations: 4100"), ACCEPTS, LACKS, SILENT, LACKS);
        expect_words(cluster->first, "[0].found.error", "broker 1 does not answer");
        assert_non_null(mr_tree_find(FOUND(cluster, LACKS, HAS(4100), LACKS), "a.behind", false));
        expect_flow(FOUND(cluster, LACKS, LACKS, LACKS), "{}");
        expect_flow(FOUND(cluster, LACKS, SILENT, LACKS), "{}");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, begin_cluster, end_cluster)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_read_names_the_brokers_that_lack_a_password),
                TEST(a_silent_broker_counts_for_nothing_in_a_read),
                TEST(with_zookeeper_one_broker_answers_for_all),
                TEST(a_deletion_first_writes_a_random_password),
                TEST(no_deletion_follows_a_refused_random_password),
                TEST(a_deletion_is_done_when_each_broker_lacks_the_password),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
