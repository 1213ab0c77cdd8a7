/* The answers of several hosts are merged, and each node is lowered for its own host. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "records.h"
#include "retained.h"
#include "rhel-baremetal/fleet/machines.c"
#include "rhel-baremetal/fleet/observation.c"
#include "rhel-baremetal/names.c"
#include "unit/platforms/rhel-baremetal/lower/fixture.h"

#define N_HOSTS 3
#define NODE(name)                                                                                 \
        "instances: {" name ": {class: fish, state: running, since: 500, unit: {volumes: "         \
        "[{claim: data-" name "}], jvm_options: [-Xmx2g]}}}, claims: {data-" name                  \
        ": {prepared: true, identity: {cluster: default/c, cluster_id: id, role: fish, "           \
        "node_id: 3}}}"
#define EMPTY "instances: {}, claims: {}"

typedef struct World {
        BareWorld bare;
        Machine machines[N_HOSTS];
        MrTree *documents[N_HOSTS];
        MrObservation seen;
        MrTree *stored;
} World;

static MrTree *yaml(const char *text) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        assert_int_equal(mr_yaml_read(text, strlen(text), "test", &documents, NULL, NULL), 0);
        return mr_tree_copy(mr_tree_at(documents, 0));
}

/* NULL `content`: the host has not answered since the daemon started. */
static void answer(World *w, size_t i, const char *content) {
        _cleanup_free_ char *text = mr_strf("{version: 7, host: {address: h%zu.example}, %s}",
                                            i + 1, content ? content : "");

        mr_tree_free(w->machines[i].answer);
        w->machines[i].answer = content ? yaml(text) : NULL;
}

static void document(World *w, size_t i, const char *text) {
        mr_tree_free(w->documents[i]);
        w->machines[i].document = w->documents[i] = yaml(text);
}

static void want_two_nodes(World *w) {
        w->bare = bare_world("default");
        for (size_t i = 0; i < 2; i++) {
                const char *node = i == 0 ? "a" : "b";
                bare_add_node(&w->bare, node);
                bare_add_volume(&w->bare, node, i == 0 ? "data-a" : "data-b");
                bare_add_endpoint(&w->bare, node, "e", 7000);
                bare_add_file(&w->bare, node, "f", "@{addr:a}:@{port:a/e},@{addr:b}:@{port:b/e}",
                              MR_EFFECT_RESTART);
        }
}

static int set_up(void **state) {
        static const char *const names[] = {"h1", "h2", "h3"};
        World *w = *state = mr_new(World, 1);

        want_two_nodes(w);
        w->stored = mr_tree_new_map();
        for (size_t i = 0; i < N_HOSTS; i++) {
                w->machines[i].name = names[i];
                answer(w, i, EMPTY);
                document(w, i, "{spec: {}}");
        }
        return 0;
}

static int tear_down(void **state) {
        World *w = *state;

        bare_world_done(&w->bare);
        for (size_t i = 0; i < N_HOSTS; i++) {
                mr_tree_free(w->machines[i].answer);
                mr_tree_free(w->documents[i]);
        }
        mr_observation_done(&w->seen);
        mr_tree_free(w->stored);
        free(w);
        return 0;
}

/* Observes, lowers and stores, as the engine does. */
static void pass(World *w) {
        facts_free(w->bare.facts);
        mr_observation_done(&w->seen);
        observation_of_machines(w->machines, N_HOSTS, &w->seen);
        MrFacts *facts = w->bare.facts = facts_new(1000, "rhel-baremetal");
        facts_set_host(facts, w->seen.host);
        facts_set_claims(facts, "default", w->seen.claims);
        for (size_t i = 0; i < mr_tree_size(w->seen.nodes); i++)
                facts_add_node(facts, mr_below(mr_tree_key(w->seen.nodes, i), "default"),
                               mr_tree_at(w->seen.nodes, i));
        for (size_t i = 0; i < mr_tree_size(w->stored); i++)
                facts_remember(facts, mr_tree_key(w->stored, i),
                               mr_tree_string(mr_tree_at(w->stored, i)));
        bare_lower_well(&w->bare);
        const MrPairs *values = mr_manifests_remembered(w->bare.out);
        for (size_t i = 0; i < values->n; i++) {
                mr_tree_remove(w->stored, values->items[i].key);
                mr_tree_set_string(w->stored, values->items[i].key, values->items[i].value);
        }
}

static const MrNodeWanted *wanted(const World *w, const char *node) {
        return mr_manifests_find_node(w->bare.out, node);
}

static const char *file_of_a(const World *w) {
        return mr_manifests_find(w->bare.out, "File", "default", "a/f")->payload;
}

static void run_on_two_hosts(World *w) {
        answer(w, 0, NODE("a"));
        answer(w, 1, NODE("b"));
        pass(w);
}

static void assert_has(const char *text, const char *part) {
        if (!text || !strstr(text, part))
                fail_msg("'%s' is not in '%s'", part, text ? text : "(nothing)");
}

static void new_nodes_get_their_own_hosts_and_the_standard_port(void **state) {
        World *w = *state;

        pass(w);
        assert_string_equal(file_of_a(w), "h1.example:7000,h2.example:7000");
        assert_string_equal(bare_unit(&w->bare, "b")->machine, "h2");
        assert_has(wanted(w, "b")->placed, "it goes to h2");
        assert_string_equal(
                mr_manifests_find(w->bare.out, "Distribution", "", "fish-1.0 on h2")->machine,
                "h2");
}

static const char *message_of(World *w, const char *key) {
        mr_observation_done(&w->seen);
        observation_of_machines(w->machines, N_HOSTS, &w->seen);
        return mr_tree_get_string(mr_tree_get(w->seen.nodes, key), "message");
}

static void only_the_issuers_of_the_host_of_the_daemon_are_a_fact(void **state) {
        World *w = *state;

        for (size_t i = 0; i < N_HOSTS; i++)
                mr_tree_need_map(
                        mr_tree_need_map(mr_tree_get(w->machines[i].answer, "host"), "issuers"),
                        w->machines[i].name);
        w->machines[1].is_local = true;
        pass(w);
        const MrTree *issuers = mr_tree_get(w->seen.host, MR_ISSUERS_FACT);
        assert_int_equal(mr_tree_size(issuers), 1);
        assert_non_null(mr_tree_get(issuers, "h2"));
}

static void advice_about_a_node_works_on_the_host_of_the_daemon(void **state) {
        World *w = *state;

        answer(w, 1,
               "claims: {}, instances: {a: {message: 'it failed; see: journalctl -u fish@a'}, "
               "sea_b: {message: 'it failed; see: journalctl -u fish@sea_b'}, "
               "c: {message: 'waiting; see: systemctl list-jobs'}}");
        assert_string_equal(message_of(w, "default/a"), "it failed; see: millctl logs a");
        assert_string_equal(message_of(w, "sea/b"), "it failed; see: millctl logs b -n sea");
        assert_string_equal(message_of(w, "default/c"),
                            "waiting; see: systemctl list-jobs, on host h2");
        w->machines[1].is_local = true;
        assert_string_equal(message_of(w, "default/a"), "it failed; see: journalctl -u fish@a");
}

static void a_node_stays_where_its_claim_is(void **state) {
        World *w = *state;

        answer(w, 2, NODE("a"));
        mr_tree_set(w->machines[2].answer, "instances", mr_tree_new_map());
        pass(w);
        assert_string_equal(wanted(w, "a")->machine, "h3");
        assert_null(wanted(w, "a")->placed);
}

static void an_offline_host_changes_nothing_for_the_others(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        _cleanup_free_ char *before = mr_strdup(wanted(w, "a")->fingerprint);
        w->machines[1].offline = "no route";
        for (int is_restarted = 0; is_restarted < 2; is_restarted++) {
                pass(w);
                assert_int_equal(mr_facts_node(w->bare.facts, "b")->state, MR_NODE_UNKNOWN);
                assert_has(mr_facts_node(w->bare.facts, "b")->message,
                           "host h2 is offline: no route");
                assert_string_equal(wanted(w, "b")->machine, "h2");
                assert_string_equal(wanted(w, "a")->fingerprint, before);
                answer(w, 1, NULL);
                document(w, 1, "{spec: {}, status: {address: h2.example, nodes: [default/b]}}");
        }
}

static void a_node_that_was_never_seen_waits_for_its_offline_host(void **state) {
        World *w = *state;

        pass(w);
        w->machines[1].offline = "no route";
        pass(w);
        assert_string_equal(wanted(w, "b")->machine, "h2");
        assert_string_equal(bare_unit(&w->bare, "b")->pending, "host h2 is offline");
}

static void a_node_that_fits_nowhere_names_each_host(void **state) {
        World *w = *state;

        w->machines[0].offline = "no route";
        w->machines[0].offline_since = 1000 - 4 * 60;
        document(w, 1, "{spec: {drain: true}}");
        w->machines[2].document = NULL;
        pass(w);
        assert_string_equal(
                wanted(w, "a")->pending,
                "a fits on no host: h1 is offline for 4 min; h2 is drained; h3 is not a Host");
        assert_null(mr_manifests_find_address(w->bare.out, "a", NULL));
        assert_int_equal(mr_tree_size(w->stored), 0);
}

static void a_drained_node_moves_to_a_free_host(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        document(w, 1, "{spec: {drain: true}}");
        pass(w);
        assert_string_equal(wanted(w, "b")->machine, "h2");
        assert_string_equal(wanted(w, "b")->leaves,
                            "it moves from h2 to h3, because host h2 is drained");
        answer(w, 1, EMPTY);
        pass(w);
        assert_string_equal(file_of_a(w), "h1.example:7000,h3.example:7000");
}

static void a_drained_node_without_a_free_host_rests(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        document(w, 1, "{spec: {drain: true}}");
        document(w, 2, "{spec: {drain: true}}");
        pass(w);
        assert_null(wanted(w, "b")->leaves);
        assert_string_equal(wanted(w, "b")->rests, "host h2 is drained");
}

static void a_requested_move_ends_at_its_host(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        mr_tree_set_string(w->stored, "move/default/b", "h1");
        pass(w);
        assert_string_equal(wanted(w, "b")->leaves, "it moves from h2 to h1");
        answer(w, 1, EMPTY);
        pass(w);
        assert_string_equal(file_of_a(w), "h1.example:7000,h1.example:7010");
        assert_null(mr_tree_get(w->stored, "move/default/b"));
}

static void a_lost_node_starts_empty_only_on_the_successor(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        w->machines[1].offline = "no route";
        document(w, 2, "{spec: {replaces: h2}}");
        for (int i = 0; i < 2; i++) {
                pass(w);
                assert_string_equal(wanted(w, "b")->machine, "h3");
                assert_true(wanted(w, "b")->replaces_lost);
                assert_null(wanted(w, "b")->pending);
        }
        answer(w, 2, NODE("b"));
        pass(w);
        answer(w, 2, EMPTY);
        pass(w);
        assert_has(wanted(w, "b")->pending, "the disk of a known node is empty");
}

/* As after an undelete, which brings back the records of claims, but not the homes. */
static void a_node_whose_data_may_be_on_an_offline_host_is_not_placed_elsewhere(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        _cleanup_free_ char *home = mr_record_key(MR_RECORD_HOME, "default", "b");
        mr_tree_remove(w->stored, home);
        answer(w, 1, NULL);
        w->machines[1].offline = "no route";
        for (int i = 0; i < 2; i++) {
                pass(w);
                assert_null(wanted(w, "b")->machine);
                assert_has(wanted(w, "b")->pending, "millctl undelete");
        }
}

static void a_replaced_host_that_returns_loses_only_its_units(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        document(w, 2, "{spec: {replaces: h2}}");
        answer(w, 2, NODE("b"));
        pass(w);
        assert_string_equal(mr_facts_node(w->bare.facts, "b")->host, "h3");
        assert_int_equal(mr_facts_node(w->bare.facts, "b")->state, MR_NODE_RUNNING);
        assert_string_equal(
                mr_manifests_find(w->seen.found, "Volume", "default", "data-b")->machine, "h3");
        assert_string_equal(mr_manifests_find(w->seen.found, "Unit", "default", "b on h2")->machine,
                            "h2");
}

static void a_replaced_host_gets_no_node_back_while_its_successor_is_offline(void **state) {
        World *w = *state;

        document(w, 2, "{spec: {replaces: h2}}");
        answer(w, 2, NODE("b"));
        run_on_two_hosts(w);
        w->machines[2].offline = "it does not answer";
        pass(w);
        assert_int_equal(mr_facts_node(w->bare.facts, "b")->state, MR_NODE_UNKNOWN);
        assert_string_equal(wanted(w, "b")->machine, "h3");
        /* The successor's last answer may be from before the node began there. */
        answer(w, 2, EMPTY);
        pass(w);
        assert_string_equal(wanted(w, "b")->machine, "h3");
        assert_has(wanted(w, "b")->pending, "h3 is offline");
}

static void an_old_answer_does_not_undo_a_move(void **state) {
        World *w = *state;

        answer(w, 0, NODE("a"));
        answer(w, 2, NODE("b"));
        pass(w);
        answer(w, 1, NODE("b"));
        answer(w, 2, EMPTY);
        w->machines[1].offline = w->machines[2].offline = "it does not answer";
        pass(w);
        assert_string_equal(wanted(w, "b")->machine, "h3");
}

static void a_node_on_two_hosts_is_left_alone(void **state) {
        World *w = *state;

        answer(w, 2, NODE("b"));
        run_on_two_hosts(w);
        assert_int_equal(mr_facts_node(w->bare.facts, "b")->state, MR_NODE_UNKNOWN);
        assert_has(mr_facts_node(w->bare.facts, "b")->message, "exists on the hosts h2 and h3;");
        answer(w, 1,
               "instances: {b: {class: fish, state: failed, unit: {volumes: []}}}, claims: {}");
        pass(w);
        assert_has(mr_facts_node(w->bare.facts, "b")->message, "h2 and h3, and runs on h3;");
}

static void times_of_a_host_are_corrected_by_its_clock(void **state) {
        World *w = *state;

        w->machines[1].clock_sec = 60;
        run_on_two_hosts(w);
        assert_int_equal(mr_facts_node(w->bare.facts, "a")->since, 500);
        assert_int_equal(mr_facts_node(w->bare.facts, "b")->since, 440);
}

static void an_ipv6_address_gets_brackets_before_a_port(void **state) {
        World *w = *state;

        document(w, 1, "{spec: {nodeAddress: 'fd00::2'}}");
        run_on_two_hosts(w);
        assert_string_equal(file_of_a(w), "h1.example:7000,[fd00::2]:7000");
        assert_string_equal(mr_manifests_find_address(w->bare.out, "b", NULL)->host, "fd00::2");
}

/* The node b was adopted, and its options are for this host and name this address. */
static void inherit(World *w, const char *host, const char *address) {
        bare_world_done(&w->bare);
        want_two_nodes(w);
        mr_parts_add_origin(w->bare.parts, (MrOrigin){"b", host, "old.service"});
        mr_parts_add_address(w->bare.parts, (MrAddress){"b", "old", address, 7000});
        pass(w);
}

static const char *why_no_move(const World *w) {
        const char *reason, *message;

        assert_null(wanted(w, "b")->leaves);
        for (size_t i = 0; i < mr_manifests_warnings(w->bare.out); i++)
                if (mr_manifests_warning_at(w->bare.out, i, &reason, &message) &&
                    mr_streq(reason, "MoveWaits"))
                        return message;
        return NULL;
}

static void an_adopted_node_moves_once_its_addresses_are_those_of_the_new_host(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        mr_tree_set_string(w->stored, "move/default/b", "h3");
        inherit(w, "h2", "h2.example");
        assert_has(why_no_move(w), "set host: h3");
        assert_null(wanted(w, "b")->pending);
        inherit(w, "h3", "h2.example");
        assert_has(why_no_move(w), "h2.example is an address of h2");
        inherit(w, "h3", "h3.example");
        assert_string_equal(wanted(w, "b")->leaves, "it moves from h2 to h3");
        answer(w, 1, EMPTY);
        pass(w);
        assert_string_equal(wanted(w, "b")->machine, "h3");
        assert_null(mr_manifests_find(w->bare.out, "File", "default", "b/f")->pending);
}

static void inherit_file(World *w, const char *host) {
        MrOrigin origin = {"b", host, "old.service"};

        bare_world_done(&w->bare);
        want_two_nodes(w);
        mr_strings_add(mr_parts_arena(w->bare.parts), &origin.files, "/etc/key.jks");
        mr_parts_add_origin(w->bare.parts, origin);
        pass(w);
}

static void an_adopted_node_does_not_move_away_from_its_files_unasked(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        mr_tree_set_string(w->stored, "move/default/b", "h3");
        inherit_file(w, "h2");
        assert_has(why_no_move(w) ?: "", "/etc/key.jks");
        inherit_file(w, "h3");
        assert_string_equal(wanted(w, "b")->leaves, "it moves from h2 to h3");
}

static void an_adopted_node_never_gets_the_addresses_of_another_host(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        inherit(w, "h3", "h3.example");
        assert_has(wanted(w, "b")->pending, "millctl move b h3");
        w->machines[1].offline = "no route";
        document(w, 2, "{spec: {replaces: h2}}");
        inherit(w, "h2", "h2.example");
        assert_has(wanted(w, "b")->pending, "set host: h3");
        inherit(w, "h3", "h2.example");
        assert_has(wanted(w, "b")->pending, "h2.example is an address of h2");
        inherit(w, "h3", "h3.example");
        assert_null(wanted(w, "b")->pending);
}

static void a_drain_does_not_move_an_adopted_node_away_from_its_address(void **state) {
        World *w = *state;

        run_on_two_hosts(w);
        document(w, 1, "{spec: {drain: true}}");
        inherit(w, "h2", "h2.example");
        assert_has(why_no_move(w), "set host: h3");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(new_nodes_get_their_own_hosts_and_the_standard_port),
                TEST(only_the_issuers_of_the_host_of_the_daemon_are_a_fact),
                TEST(advice_about_a_node_works_on_the_host_of_the_daemon),
                TEST(a_node_stays_where_its_claim_is),
                TEST(an_offline_host_changes_nothing_for_the_others),
                TEST(a_node_that_was_never_seen_waits_for_its_offline_host),
                TEST(a_node_that_fits_nowhere_names_each_host),
                TEST(a_drained_node_moves_to_a_free_host),
                TEST(a_drained_node_without_a_free_host_rests),
                TEST(a_requested_move_ends_at_its_host),
                TEST(a_lost_node_starts_empty_only_on_the_successor),
                TEST(a_node_whose_data_may_be_on_an_offline_host_is_not_placed_elsewhere),
                TEST(a_replaced_host_that_returns_loses_only_its_units),
                TEST(a_replaced_host_gets_no_node_back_while_its_successor_is_offline),
                TEST(an_old_answer_does_not_undo_a_move),
                TEST(a_node_on_two_hosts_is_left_alone),
                TEST(times_of_a_host_are_corrected_by_its_clock),
                TEST(an_ipv6_address_gets_brackets_before_a_port),
                TEST(an_adopted_node_moves_once_its_addresses_are_those_of_the_new_host),
                TEST(an_adopted_node_never_gets_the_addresses_of_another_host),
                TEST(an_adopted_node_does_not_move_away_from_its_files_unasked),
                TEST(a_drain_does_not_move_an_adopted_node_away_from_its_address),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
