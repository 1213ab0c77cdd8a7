/* What a preview says is lost. */

#include "tenant-cluster.h"

#include "loss-cases.h"
#include "several-hosts.h"

static int set_up_cluster(void **state) {
        (void) set_up_empty(state);
        sim_apply(*state, BROKERS("3") CONTROLLERS("3") KAFKA(MONTH));
        must_settle(*state, 600);
        put(*state, TOPIC, "t", "partitions: 6, replicas: 3, config: {retention.ms: 86400000}");
        must_settle(*state, 60);
        return 0;
}

/* The messages under one key of the only preview, one a line. */
static char *said(Sim *sim, const char *yaml, const char *key) {
        _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(sim, yaml);
        const MrTree *list = mr_tree_get(mr_tree_at(previews, 0), key);
        _cleanup_buf_ MrBuf text = {};

        assert_int_equal(mr_tree_size(previews), 1);
        assert_non_null(list);
        for (size_t i = 0; i < mr_tree_size(list); i++)
                mr_buf_printf(&text, "%s\n", mr_tree_get_string(mr_tree_at(list, i), "message"));
        return mr_strdup(mr_buf_text(&text));
}

/* `words` NULL: nothing is lost. */
static void assert_loses(Sim *sim, const char *yaml, const char *words) {
        _cleanup_free_ char *text = said(sim, yaml, "losses");

        if (words ? !strstr(text, words) : *text != '\0')
                fail_msg("%s\nexpected: %s\nsaid: %s", yaml, words ? words : "nothing", text);
}

static void a_topic_names_its_messages_copies_and_failures(void **state) {
        for (size_t i = 0; i < MR_ELEMENTS(topic_losses); i++) {
                _cleanup_free_ char *spec = mr_strf("partitions: 6, %s", topic_losses[i].key),
                                    *yaml = tenant_yaml(TOPIC, "t", spec);
                assert_loses(*state, yaml, topic_losses[i].value);
        }
}

static void more_partitions_lose_the_order_of_compacted_keys(void **state) {
        _cleanup_free_ char *plain = tenant_yaml(TOPIC, "t", "partitions: 7"),
                            *keyed = tenant_yaml(
                                    TOPIC, "k", "partitions: 7, config: {cleanup.policy: compact}");

        put(*state, TOPIC, "k", "partitions: 6, config: {cleanup.policy: compact}");
        must_settle(*state, 60);
        assert_loses(*state, plain, NULL);
        assert_loses(*state, keyed, "from 6 to 7: keys move to other partitions");
}

static void a_cluster_names_its_messages_copies_and_failures(void **state) {
        for (size_t i = 0; i < MR_ELEMENTS(cluster_losses); i++)
                assert_loses(*state, cluster_losses[i].key, cluster_losses[i].value);
}

static void controllers_that_leave_are_not_said_to_stay(void **state) {
        _cleanup_free_ char *text = said(*state, CONTROLLERS("1"), "warnings");

        assert_has(text, "c-v-5 leaves the quorum");
        assert_null(strstr(text, "stays"));
}

static void a_shorter_retention_in_the_spec_needs_no_approval(void **state) {
        Sim *sim = *state;

        sim_apply(sim, KAFKA("log.retention.ms: 5000"));
        must_settle(sim, 120);
        sim_apply(sim, KAFKA("log.retention.ms: 1000"));
        must_settle(sim, 120);
        assert_string_equal(mr_tree_get_string(sim_node(sim, "c-b-0")->configs, "log.retention.ms"),
                            "1000");
}

#define CLUSTER_TEST(f) cmocka_unit_test_setup_teardown(f, set_up_cluster, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                CLUSTER_TEST(a_topic_names_its_messages_copies_and_failures),
                CLUSTER_TEST(more_partitions_lose_the_order_of_compacted_keys),
                CLUSTER_TEST(a_cluster_names_its_messages_copies_and_failures),
                CLUSTER_TEST(controllers_that_leave_are_not_said_to_stay),
                CLUSTER_TEST(a_shorter_retention_in_the_spec_needs_no_approval),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
