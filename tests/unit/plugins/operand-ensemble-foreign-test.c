/* Members and brokers fit in with those that Strimzi 0.45 runs. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fact-list.h"
#include "operand-fixture.h"
#include "procedure.h"
#include "sdk/adoption.h"
#include "str.h"
#include "unit/stored.h"

#define DISK "storage: {type: persistent-claim, size: 1Gi}"
#define CLUSTER(members)                                                                           \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {kafka: {version: 3.9.1, replicas: 1, " DISK ", " LISTENERS "},\n"                  \
        " zookeeper: {replicas: " members ", " DISK "}}\n"
#define MEMBER(i, more)                                                                            \
        "\"c-zookeeper-" i "\": {\"state\": \"running\", \"owner\": \"Kafka/default/c\", "         \
        "\"role\": \"zookeeper\", " more "}"
#define FOREIGN "\"foreign\": \"runs\""

static World *in_pods(const char *spec) {
        World *world = world_of(spec);

        world_see_host(world, "{\"services\": {}}");
        return world;
}

static World *adopting(void) {
        World *world = in_pods(CLUSTER("3"));

        store_fact(world->facts, MR_PROCEDURE_KEY,
                   "{\"kind\": \"Adoption\", \"phase\": \"Moving\"}");
        world_see_nodes(world, "{" MEMBER("0", FOREIGN) "," MEMBER("1", FOREIGN) "," MEMBER(
                                       "2", FOREIGN) "}");
        world_see_view(world, "zookeeper",
                       "{\"members\": {\"c-zookeeper-1\": {\"state\": \"leader\"}, "
                       "\"c-zookeeper-2\": {\"state\": \"follower\"}}}");
        return world;
}

static bool may_stop(World *world, const char *node) {
        JudgedNodes health = {};

        assert_int_equal(world_health(world, world->documents[0], &health, NULL), 0);
        MR_EACH (one, health)
                if (mr_streq(one->node, node))
                        return one->may_stop;
        return false;
}

static void a_member_moves_with_the_newest_version_of_the_server_list(void **state _unused_) {
        _cleanup_(world_freep) World *world = adopting();

        assert_false(may_stop(world, "c-zookeeper-0"));
        world_see_view(world, "zookeeper-lists",
                       "{\"members\": {\"c-zookeeper-0\": {\"list_version\": \"f00000000\"}, "
                       "\"c-zookeeper-1\": {\"list_version\": \"1000000002\"}, "
                       "\"c-zookeeper-2\": {\"list_version\": \"ffffffffffff@{x}\"}}}");
        assert_true(may_stop(world, "c-zookeeper-0"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-zookeeper-0", "version"), "1000000002");
}

static void a_later_member_gets_that_version_from_the_others(void **state _unused_) {
        _cleanup_(world_freep) World *world = in_pods(CLUSTER("3"));

        world_see_nodes(world, "{" MEMBER("2", "\"applied\": {\"version\": \"2a\"}") "}");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        assert_string_equal(setting_of(parts, "c-zookeeper-0", "version"), "2a");
}

static void assert_reverse_names(const World *world) {
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        MrStrings names = {};

        PART_EACH (part, parts, MR_PART_CERTIFICATE)
                if (mr_streq(part->certificate.name, "c-zookeeper-1"))
                        names = part->certificate.names;
        assert_true(mr_strings_has(&names, "*.c-zookeeper-nodes.default.svc.cluster.local"));
        assert_true(mr_strings_has(&names, "*.c-zookeeper-client.default.svc.cluster.local"));
        assert_true(mr_strings_has(&names, "*.c-zookeeper-1-alias.default.svc.cluster.local"));
}

static void a_certificate_covers_the_reverse_names_of_all_services(void **state _unused_) {
        _cleanup_(world_freep) World *during = adopting();
        _cleanup_(world_freep) World *after =
                in_pods(CLUSTER("3, config: {ssl.quorum.hostnameVerification: true}"));

        assert_reverse_names(during);
        world_see_nodes(after, "{" MEMBER("1", "\"aliases\": \"adopted\"") "}");
        assert_reverse_names(after);
}

static void brokers_open_the_control_plane_only_during_an_adoption(void **state _unused_) {
        _cleanup_(world_freep) World *during = adopting(), *after = in_pods(CLUSTER("3"));
        _cleanup_(mr_parts_freep) MrParts *with = parts_of(during), *without = parts_of(after);

        assert_non_null(strstr(setting_of(with, "c-kafka-0", "advertised.listeners"),
                               "CONTROLPLANE-9090://"));
        assert_string_equal(
                setting_of(with, "c-kafka-0", "listener.name.controlplane-9090.ssl.client.auth"),
                "required");
        assert_null(setting_of(with, "c-kafka-0", "control.plane.listener.name"));
        assert_null(strstr(setting_of(without, "c-kafka-0", "listeners"), "CONTROLPLANE"));
}

static void an_ensemble_of_two_is_not_adopted(void **state _unused_) {
        _cleanup_(world_freep) World *world = in_pods(CLUSTER("2"));
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_int_equal(mr_parts_adoption(parts)->problems.n, 1);
}

static void an_inspection_names_the_downtime_of_one_member_and_the_second_restart(
        void **state _unused_) {
        _cleanup_(world_freep) World *world =
                in_pods("apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\n"
                        "metadata: {name: c, annotations: {millrace.io/foreign: 'true'}}\n"
                        "spec: {kafka: {version: 3.9.1, replicas: 1, " DISK ", " LISTENERS "},\n"
                        " zookeeper: {replicas: 1, " DISK "}}\n");
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);

        assert_true(is_warned(parts, "AdoptionChanges", "ZooKeeper is down while"));
        assert_true(is_warned(parts, "AdoptionChanges", "restarts once more"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_member_moves_with_the_newest_version_of_the_server_list),
                cmocka_unit_test(a_later_member_gets_that_version_from_the_others),
                cmocka_unit_test(a_certificate_covers_the_reverse_names_of_all_services),
                cmocka_unit_test(brokers_open_the_control_plane_only_during_an_adoption),
                cmocka_unit_test(an_ensemble_of_two_is_not_adopted),
                cmocka_unit_test(
                        an_inspection_names_the_downtime_of_one_member_and_the_second_restart),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
