/* The release of a resource whose spec names none. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "node-fact.h"
#include "node-version.h"
#include "operand-fixture.h"
#include "str.h"

typedef struct Kind {
        const char *name, *role, *nodes, *yaml;
} Kind;

#define HEAD(kind) "apiVersion: kafka.strimzi.io/v1beta2\nkind: " kind "\nmetadata: {name: c}\n"
#define KRAFT(more) KRAFT_CLUSTER("") more POOL("a", "2", "broker, controller", "")

static const Kind kraft = {"Kafka", "kafka", "c-a", KRAFT("")};
static const Kind zookeeper = {"Kafka", "zookeeper", "c-zookeeper",
                               HEAD("Kafka") "spec: {kafka: {replicas: 1, " LISTENERS
                                             ", storage: {type: ephemeral}}, zookeeper: "
                                             "{replicas: 1, storage: {type: ephemeral}}}\n"};
static const Kind connect_workers = {"KafkaConnect", "connect", "c-connect",
                                     HEAD("KafkaConnect") "spec: {bootstrapServers: 'k:1'}"};
static const Kind mirror = {
        "KafkaMirrorMaker2", "connect", "c-mirrormaker2",
        HEAD("KafkaMirrorMaker2") "spec: {connectCluster: b, clusters: [{alias: a, "
                                  "bootstrapServers: 'a:1'}, {alias: b, bootstrapServers: 'b:1'}], "
                                  "mirrors: [{sourceCluster: a, targetCluster: b, "
                                  "sourceConnector: {}}]}"};
static const Kind *const without_zookeeper[] = {&kraft, &connect_workers, &mirror};

typedef enum Platform { HOST, HOSTS, PODS } Platform;

/* `offered` and `nodes` are lists of releases, with blanks. A node's release in brackets is that of
 * a stopped node. */
typedef struct Case {
        Platform platform;
        const char *offered, *nodes, *expected;
} Case;

static void offer(World *world, const Case *c) {
        MrTree *host = world->trees[world->n_trees++] = mr_tree_new_map(), *machine = host;

        if (c->platform == PODS)
                mr_tree_need_map(host, "services");
        else
                mr_tree_need_list(host, "distributions");
        if (c->platform == HOSTS)
                machine = mr_tree_need_map(mr_tree_need_map(host, "machines"), "h1");
        _cleanup_free_ char *copy = mr_strdup(c->offered);
        for (char *rest = copy, *name; (name = strtok_r(rest, " ", &rest));) {
                if (c->platform == PODS) {
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(host, "images"), "kafka"), name,
                                "image");
                        continue;
                }
                MrTree *one = mr_tree_append(mr_tree_need_list(machine, "distributions"),
                                             mr_tree_new_map());
                mr_tree_set_string(one, "software", "kafka");
                mr_tree_set_string(one, "version", name);
        }
        facts_set_host(world->facts, host);
}

static void add_nodes(World *world, const Kind *kind, const char *releases) {
        _cleanup_free_ char *copy = mr_strdup(releases),
                            *owner = mr_strf("%s/default/c", kind->name);
        int i = 0;

        for (char *rest = copy, *word; (word = strtok_r(rest, " )", &rest)); i++) {
                _cleanup_free_ char *name = mr_strf("%s-%d", kind->nodes, i);
                bool runs = *word != '(';
                MrTree *node = world->trees[world->n_trees++] = mr_node_write(&(MrObservedNode){
                        .fact = {.state = runs ? MR_NODE_RUNNING : MR_NODE_STOPPED,
                                 .owner = owner,
                                 .role = kind->role,
                                 .version = runs ? word : NULL}});
                facts_add_node(world->facts, name, mr_node_set_applied_version(node, word + !runs));
        }
}

static void assert_release(const World *world, const Kind *kind, const Case *c) {
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        size_t n = 0;

        if (world_parts(world, world_find(world, kind->name, "c"), parts, &err) < 0)
                fail_msg("%s: %s", kind->name, err.message);
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                const MrPart *part = mr_parts_at(parts, i);
                if (part->kind != MR_PART_WORKLOAD)
                        continue;
                if (!mr_streq(part->workload.version, c->expected))
                        fail_msg("%s gets %s, not %s; offered: %s; nodes: %s", part->workload.node,
                                 part->workload.version, c->expected, c->offered, c->nodes);
                n++;
        }
        assert_true(n >= 2);
}

static void check(const Kind *kind, const Case *c) {
        _cleanup_(world_freep) World *world = world_of(kind->yaml);

        offer(world, c);
        add_nodes(world, kind, c->nodes);
        assert_release(world, kind, c);
}

static void check_all_kinds(const Case *cases, size_t n) {
        for (size_t k = 0; k < MR_ELEMENTS(without_zookeeper); k++)
                for (size_t i = 0; i < n; i++)
                        check(without_zookeeper[k], &cases[i]);
}

static void a_new_resource_gets_the_default_or_the_newest_release_on_offer(void **state _unused_) {
        for (Platform platform = HOST; platform <= PODS; platform++) {
                const Case cases[] = {
                        {platform, "", "", "4.3.2"},
                        {platform, "4.3.1 4.3.2 4.4.0", "", "4.3.2"},
                        {platform, "3.9.1 4.3.1", "", "4.3.1"},
                        {platform, "4.3.1 4.4.0", "", "4.4.0"},
                        {platform, "4.2.0 4.1.1 5.0.0", "", "4.2.0"},
                        {platform, "3.7.2", "", "4.3.2"},
                };
                check_all_kinds(cases, MR_ELEMENTS(cases));
                check(&zookeeper, &(Case){platform, "3.9.1 3.9.2 4.3.2", "", "3.9.1"});
                check(&zookeeper, &(Case){platform, "3.8.1 3.9.0 4.3.2", "", "3.9.0"});
                /* There is none, which the platform tells. */
                check(&zookeeper, &(Case){platform, "4.3.2", "", "3.9.1"});
        }
}

/* The nodes have what millrace 0.3 chose. There is no status, as under a daemon without state. */
static void an_upgrade_of_millrace_changes_no_release(void **state _unused_) {
        static const Case cases[] = {
                {HOST, "4.3.1 4.3.2", "4.3.1 4.3.1", "4.3.1"},
                {HOST, "4.3.1 4.3.2", "(4.3.1) (4.3.1)", "4.3.1"},
                {HOSTS, "4.3.1 4.4.0", "4.3.1 (4.3.1)", "4.3.1"},
                {HOST, "4.2.1 4.3.1 4.3.2", "4.3.1 4.2.1", "4.3.1"},
                {PODS, "", "4.3.1 4.3.1", "4.3.1"},
                {PODS, "", "(4.3.1) (4.3.1)", "4.3.1"},
                {PODS, "4.3.1 4.3.2 4.4.0", "4.3.1 4.3.1", "4.3.1"},
                {PODS, "4.3.2 4.4.0", "4.4.0 4.4.0", "4.4.0"},
                {PODS, "4.2.1 4.3.2 4.4.0", "4.4.0 4.2.1", "4.4.0"},
                {PODS, "4.1.1 4.2.1", "4.2.1 4.2.1", "4.2.1"},
        };

        check_all_kinds(cases, MR_ELEMENTS(cases));
        check(&zookeeper, &(Case){HOST, "3.9.1 3.9.2", "(3.9.1)", "3.9.1"});
        check(&zookeeper, &(Case){PODS, "3.9.1 3.9.2", "3.9.1", "3.9.1"});
}

static void installing_or_removing_a_release_on_a_host_moves_no_node(void **state _unused_) {
        static const Case cases[] = {
                {HOST, "4.2.2 4.3.2", "4.2.2 4.2.2", "4.2.2"},
                {HOSTS, "4.3.2 4.4.0", "(4.4.0) (4.4.0)", "4.4.0"},
                {HOST, "4.4.0", "4.3.2 4.3.2", "4.3.2"},
        };

        check_all_kinds(cases, MR_ELEMENTS(cases));
        check(&zookeeper, &(Case){HOST, "3.8.1 3.9.1", "3.8.1", "3.8.1"});
}

static void pods_follow_a_change_of_the_configured_images(void **state _unused_) {
        static const Case cases[] = {
                {PODS, "4.3.2", "4.3.1 4.3.1", "4.3.2"},
                {PODS, "4.3.2", "4.3.2 4.3.1", "4.3.2"},
                {PODS, "4.4.0", "4.3.1 4.3.1", "4.4.0"},
                {PODS, "4.2.1 4.4.0", "4.2.1 4.2.1", "4.4.0"},
                {PODS, "4.2.1 4.3.1 4.4.0", "4.2.1 4.2.1", "4.3.1"},
                {PODS, "4.3.2 4.4.0", "4.3.2 4.3.2", "4.3.2"},
        };

        check_all_kinds(cases, MR_ELEMENTS(cases));
        check(&zookeeper, &(Case){PODS, "3.8.1 3.9.1", "3.8.1", "3.9.1"});
}

static void removing_the_version_takes_a_half_done_upgrade_back(void **state _unused_) {
        static const Case cases[] = {
                {HOST, "4.3.2 4.4.0", "(4.4.0) 4.3.2", "4.3.2"},
                {PODS, "", "4.4.0 4.3.1", "4.3.1"},
        };

        check_all_kinds(cases, MR_ELEMENTS(cases));
}

static void without_nodes_the_status_tells_the_release_that_has_run(void **state _unused_) {
        static const Kind ran = {"Kafka", .yaml = KRAFT("status: {kafkaVersion: 4.3.1, clusterId: "
                                                        "MkU3OEVBNTcwNTJENDM2Qg}\n")},
                          waited = {"Kafka", .yaml = KRAFT("status: {kafkaVersion: 4.3.1}\n")};

        check(&ran, &(Case){HOST, "4.3.1 4.3.2", "", "4.3.1"});
        check(&ran, &(Case){PODS, "", "", "4.3.1"});
        check(&waited, &(Case){HOST, "4.3.2", "", "4.3.2"});
}

#define CLAIM(id)                                                                                  \
        "\"default/data-c-a-" id "\": {\"cluster\": \"default/c\", \"role\": \"kafka\", "          \
        "\"cluster_id\": \"MkU3OEVBNTcwNTJENDM2Qg\", \"prepared\": true}"

static void retained_data_is_not_upgraded_to_the_newest_release(void **state _unused_) {
        const Case c = {HOST, "4.3.1 4.4.0", "", "4.3.1"};
        _cleanup_(world_freep) World *world = world_of(kraft.yaml);

        offer(world, &c);
        world_see_claims(world, "{" CLAIM("0") ", " CLAIM("1") "}");
        assert_release(world, &kraft, &c);
}

static void nodes_of_another_resource_do_not_count(void **state _unused_) {
        const Case c = {HOST, "4.3.1 4.3.2", "4.3.1", "4.3.2"};
        _cleanup_(world_freep) World *world = world_of(kraft.yaml);

        offer(world, &c);
        add_nodes(world, &connect_workers, c.nodes);
        assert_release(world, &kraft, &c);
}

static void an_unknown_release_is_kept_but_never_chosen(void **state _unused_) {
        for (Platform platform = HOST; platform <= PODS; platform++) {
                const Case cases[] = {
                        {platform, "4.2.0 4.3.99 4.99.0", "", "4.2.0"},
                        {platform, "4.3.2 4.3.99", "4.3.2 4.3.2", "4.3.2"},
                        {platform, "4.3.2 4.99.0", "4.99.0 (4.99.0)", "4.99.0"},
                        {platform, "4.3.99 4.3.100", "4.3.100 4.3.99", "4.3.99"},
                };
                check_all_kinds(cases, MR_ELEMENTS(cases));
                check(&zookeeper, &(Case){platform, "3.9.1 3.9.99", "3.9.99", "3.9.99"});
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_new_resource_gets_the_default_or_the_newest_release_on_offer),
                cmocka_unit_test(an_upgrade_of_millrace_changes_no_release),
                cmocka_unit_test(installing_or_removing_a_release_on_a_host_moves_no_node),
                cmocka_unit_test(pods_follow_a_change_of_the_configured_images),
                cmocka_unit_test(removing_the_version_takes_a_half_done_upgrade_back),
                cmocka_unit_test(without_nodes_the_status_tells_the_release_that_has_run),
                cmocka_unit_test(retained_data_is_not_upgraded_to_the_newest_release),
                cmocka_unit_test(nodes_of_another_resource_do_not_count),
                cmocka_unit_test(an_unknown_release_is_kept_but_never_chosen),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
