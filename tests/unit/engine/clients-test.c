/* Views, settings, entities and the exporter of a cluster use one client. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../kafka/kafka-fixture.h"
#include "engine/probe/views.h"
#include "kafka/view/survey.h"
#include "protocols/access.h"
#include "protocols/link.h"

/* The fixture's three brokers share one socket, so it counts the connections to all. */
#define BROKERS 3

typedef struct Cluster {
        KafkaWorld *world;
        Views *views;
        MrManifests *wanted;
        MrFacts *facts;
        MrProbe probe;
} Cluster;

static void on_seen(void *userdata) {
        ((KafkaWorld *) userdata)->is_done = true;
}

static void on_result(void *userdata, MrTree *take_result) {
        mr_tree_free(take_result);
        on_seen(userdata);
}

static void on_altered(void *userdata, MrTree *take_results) {
        assert_non_null(mr_tree_get(mr_tree_at(take_results, 0), "found"));
        on_result(userdata, take_results);
}

static void set_host(Cluster *cluster, const char *host) {
        mr_manifests_free(cluster->wanted);
        cluster->wanted = mr_manifests_new();
        mr_manifests_add_address(cluster->wanted,
                                 (MrAddress){"n", "e", host, 1, "127.0.0.1",
                                             fake_broker_port(cluster->world->broker)});
}

static int begin(void **state) {
        static const char *nodes[] = {"n"};
        Cluster *cluster = mr_new(Cluster, 1);

        kafka_fixture_begin(state);
        KafkaWorld *world = cluster->world = *state;
        cluster->views = views_new(&(LookMeans){.event = world->event}, on_seen, world);
        cluster->facts = facts_new(0, "test");
        cluster->probe = (MrProbe){"kafka", "kafka", {.items = nodes, .n = 1}, "e"};
        set_host(cluster, "first");
        *state = cluster;
        return 0;
}

static int end(void **state) {
        Cluster *cluster = *state;

        *state = cluster->world;
        views_free(cluster->views);
        mr_manifests_free(cluster->wanted);
        facts_free(cluster->facts);
        free(cluster);
        return kafka_fixture_end(state);
}

static void look(Cluster *cluster) {
        _cleanup_(facts_freep) MrFacts *seen = facts_new(0, "test");

        views_look(cluster->views, &(MrProbes){&cluster->probe, 1}, cluster->wanted, cluster->facts,
                   false);
        run(cluster->world);
        views_add_facts(cluster->views, seen);
        assert_int_equal(mr_tree_size(mr_tree_get(mr_facts_view(seen, "kafka"), "configs")),
                         BROKERS);
}

static Link *open_link(const Cluster *cluster) {
        _cleanup_(mr_tree_freep) MrTree *access =
                access_of_probe(&cluster->probe, cluster->wanted, cluster->facts, NULL);
        Link *link = NULL;

        assert_int_equal(link_new(views_means(cluster->views), access, &link, NULL), 0);
        return link;
}

static void describe(const Cluster *cluster, Link *link) {
        _cleanup_(mr_tree_freep) MrTree *query = flow("{Quota: true}");

        link_describe(link, query, on_result, cluster->world);
        run(cluster->world);
}

static void alter(Cluster *cluster) {
        _cleanup_(mr_tree_freep) MrTree *changes = flow(
                "[{kind: Setting, name: broker/1/a, wanted: {scope: broker/1, key: a, value: b}}]");
        Link *link = open_link(cluster);

        link_change(link, changes, on_altered, cluster->world);
        run(cluster->world);
        link_free(link);
}

static unsigned accepted(const Cluster *cluster) {
        return fake_broker_accepted(cluster->world->broker);
}

static void all_users_share_the_connections(void **state) {
        Cluster *cluster = *state;
        Link *link = open_link(cluster);

        look(cluster);
        unsigned first = accepted(cluster);
        assert_int_equal(first, BROKERS);
        for (int i = 0; i < 5; i++) {
                describe(cluster, link);
                alter(cluster);
                look(cluster);
        }
        KafkaClient *client = clients_find(views_means(cluster->views)->clients, "kafka", NULL);
        KafkaSurvey *survey = kafka_survey_new(
                client, &(KafkaSurveyArgs){.done = on_result, .userdata = cluster->world});
        run(cluster->world);
        assert_int_equal(accepted(cluster), first);
        kafka_survey_free(survey);
        kafka_client_free(client);
        link_free(link);
}

/* The broker never answers CreateTopics. */
static void a_view_does_not_wait_for_a_batch(void **state) {
        _cleanup_(mr_tree_freep) MrTree *changes = flow("[{kind: Topic, name: a, wanted: {}}]");
        Cluster *cluster = *state;
        Link *link = open_link(cluster);

        look(cluster);
        unsigned first = accepted(cluster);
        link_change(link, changes, on_result, cluster->world);
        while (fake_broker_asked(cluster->world->broker, KAFKA_CREATE_TOPICS) == 0)
                assert_true(sd_event_run(cluster->world->event, UINT64_MAX) > 0);
        for (int i = 0; i < 5; i++)
                look(cluster);
        assert_int_equal(accepted(cluster), first + 1);
        assert_int_equal(fake_broker_asked(cluster->world->broker, KAFKA_CREATE_TOPICS), 1);
        link_free(link);
}

/* With ZooKeeper only the controller has the newest in-sync sets. */
static void each_view_looks_the_controller_up(void **state) {
        Cluster *cluster = *state;

        look(cluster);
        look(cluster);
        assert_int_equal(fake_broker_asked(cluster->world->broker, KAFKA_DESCRIBE_CLUSTER), 2);
}

static void a_new_access_leaves_the_old_client_to_its_users(void **state) {
        Cluster *cluster = *state;
        Link *link = open_link(cluster);

        look(cluster);
        unsigned first = accepted(cluster);
        set_host(cluster, "second");
        look(cluster);
        views_clear(cluster->views);
        assert_null(clients_find(views_means(cluster->views)->clients, "kafka", NULL));
        describe(cluster, link);
        assert_int_equal(accepted(cluster), 2 * first);
        link_free(link);
}

static void assert_readable_after(Cluster *cluster, void (*drop)(Cluster *cluster)) {
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "test");

        look(cluster);
        views_add_facts(cluster->views, facts);
        _cleanup_(mr_tree_freep) MrTree *before = mr_tree_copy(mr_facts_view(facts, "kafka"));
        drop(cluster);
        assert_true(mr_tree_equal(mr_facts_view(facts, "kafka"), before));
}

static void want_no_probe(Cluster *cluster) {
        views_look(cluster->views, &(MrProbes){}, cluster->wanted, cluster->facts, false);
}

static void fail_to_probe(Cluster *cluster) {
        MrProbe probe = cluster->probe;

        probe.protocol = "unknown";
        views_look(cluster->views, &(MrProbes){&probe, 1}, cluster->wanted, cluster->facts, false);
}

static void clear(Cluster *cluster) {
        views_clear(cluster->views);
}

static void a_pass_can_still_read_a_view_that_it_has_dropped(void **state) {
        assert_readable_after(*state, want_no_probe);
        assert_readable_after(*state, fail_to_probe);
        assert_readable_after(*state, clear);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(all_users_share_the_connections, begin, end),
                cmocka_unit_test_setup_teardown(a_view_does_not_wait_for_a_batch, begin, end),
                cmocka_unit_test_setup_teardown(each_view_looks_the_controller_up, begin, end),
                cmocka_unit_test_setup_teardown(a_new_access_leaves_the_old_client_to_its_users,
                                                begin, end),
                cmocka_unit_test_setup_teardown(a_pass_can_still_read_a_view_that_it_has_dropped,
                                                begin, end),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
