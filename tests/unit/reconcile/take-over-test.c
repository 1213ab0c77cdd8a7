/* Which steps end the time in which a cluster can go back to Strimzi, and how it goes back. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "model/facts.h"
#include "model/manifests.h"
#include "reconcile/secrets/secrets.h"
#include "reconcile/transfer/take-over/private.h"
#include "unit/stored.h"

/* The node "a" runs version 1. */
static bool ends_way_back(Step step, const char *wanted_version, const char *uid) {
        _cleanup_(mr_tree_freep) MrTree *node =
                mr_json_parse("{\"state\": \"running\", \"version\": \"1\"}");
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "kubernetes");
        _cleanup_(desire_freep) Desire *desire = desire_new();
        _cleanup_(plan_freep) Plan *plan = plan_new();
        MrResource resource = {.uid = uid};

        mr_pairs_set(desire->arena, &resource.annotations, "millrace.io/reversible", "first");
        facts_add_node(facts, "a", node);
        mr_parts_add(desire->parts, (MrPart){.kind = MR_PART_WORKLOAD,
                                             .workload = {.node = "a", .version = wanted_version}});
        plan_add(plan, step);
        take_over_guard(&resource, facts, desire, plan);
        bool ends = mr_strings_has(&desire->answered, "millrace.io/reversible");
        assert_int_equal(plan_ready(plan), !ends && !step.wait);
        return ends;
}

static bool change_ends_it(MrVerb verb, MrManifest manifest, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_json_parse(json);

        manifest.body = body;
        return ends_way_back((Step){verb, &manifest}, "1", "first");
}

static void only_a_restart_into_another_version_is_irreversible(void **state _unused_) {
        assert_true(ends_way_back((Step){MR_VERB_RESTART, .node = "a"}, "2", "first"));
        assert_false(ends_way_back((Step){MR_VERB_RESTART, .node = "a"}, "1", "first"));
        assert_false(ends_way_back(
                (Step){MR_VERB_RESTART, .node = "a", .wait = &(Wait){.message = "no"}}, "2",
                "first"));
}

static void an_annotation_from_a_backup_has_no_effect(void **state _unused_) {
        assert_false(ends_way_back((Step){MR_VERB_RESTART, .node = "a"}, "2", "second"));
}

static void a_feature_is_irreversible_and_an_option_is_not(void **state _unused_) {
        assert_true(change_ends_it(
                MR_VERB_UPDATE,
                (MrManifest){MR_CARRIER_SYSTEM, .name = "feature//metadata.version"}, "{}"));
        assert_false(change_ends_it(
                MR_VERB_UPDATE, (MrManifest){MR_CARRIER_SYSTEM, .name = "broker/0/num.io.threads"},
                "{}"));
}

static void a_new_ca_key_is_irreversible_and_a_renewal_is_not(void **state _unused_) {
        MrManifest authority = {MR_CARRIER_STORE, .rank = RANK_AUTHORITY};

        assert_true(change_ends_it(MR_VERB_UPDATE, authority,
                                   "{\"certificate\": {}, \"terms\": {\"new_key\": true}}"));
        assert_false(change_ends_it(MR_VERB_UPDATE, authority, "{\"certificate\": {}}"));
}

static void removing_a_node_or_a_claim_is_irreversible(void **state _unused_) {
        assert_true(change_ends_it(MR_VERB_REMOVE, (MrManifest){.lingers = true}, "{}"));
        assert_true(change_ends_it(MR_VERB_REMOVE, (MrManifest){}, "{\"identity\": {}}"));
        assert_false(change_ends_it(MR_VERB_REMOVE, (MrManifest){}, "{}"));
}

#define OWNER "Kafka/ns/c"

static void see(MrManifests *observed, MrManifest manifest) {
        manifest.ns = "ns";
        manifest.owner = OWNER;
        manifest.body = mr_tree_new_map();
        mr_manifests_add(observed, manifest);
}

/* `nodes` is a map of facts. `expected` has the steps of a hand-back that may run. */
static void assert_goes_back_with(const char *nodes, bool has_alias, const char *expected) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_json_parse(nodes),
                                        *record = mr_json_parse("{\"kind\": \"HandBack\"}");
        _cleanup_(mr_manifests_freep) MrManifests *observed = mr_manifests_new();
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "kubernetes");
        _cleanup_(desire_freep) Desire *desire = desire_new();
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < mr_tree_size(all); i++) {
                const char *node = mr_tree_key(all, i);
                facts_add_node(facts, node, mr_tree_at(all, i));
                see(observed,
                    (MrManifest){
                            .kind = "StatefulSet", .name = node, .node = node, .lingers = true});
        }
        see(observed, (MrManifest){.kind = "Service", .name = "c-nodes", .is_way = true});
        if (has_alias) {
                see(observed, (MrManifest){.kind = "Service", .name = "c-0-alias", .is_way = true});
                see(observed, (MrManifest){.kind = "EndpointSlice",
                                           .name = "c-0-alias-ipv4",
                                           .is_way = true});
        }
        desire->owner = OWNER;
        desire->plan = plan_new();
        transfer_back(&(Transfer){&(MrResource){.ns = "ns", .name = "c"}, facts, observed,
                                  .own_node = mr_tree_size(all) > 0 ? "c-0" : NULL,
                                  .record = record, .out = desire});
        for (size_t i = 0; i < plan_size(desire->plan); i++)
                if (!plan_at(desire->plan, i)->waits)
                        mr_buf_printf(&text, "%s %s;", mr_verb_name(plan_at(desire->plan, i)->verb),
                                      plan_at(desire->plan, i)->manifest->name);
        assert_string_equal(mr_buf_text(&text), expected);
}

#define VOTER "\"c-voter\": {\"state\": \"running\"}"

static void a_hand_back_stops_the_quorum_after_the_brokers(void **state _unused_) {
        assert_goes_back_with("{\"c-0\": {\"state\": \"running\", \"order\": 1}, " VOTER "}", true,
                              "remove c-0;");
        assert_goes_back_with("{" VOTER "}", true, "remove c-voter;");
}

static void a_hand_back_removes_the_aliases_after_the_nodes(void **state _unused_) {
        assert_goes_back_with("{}", true, "remove c-0-alias-ipv4;remove c-0-alias;");
        assert_goes_back_with("{}", false, "update c-nodes;");
}

static void an_undo_ends_a_hand_back_whose_request_is_removed(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *host = mr_json_parse("{\"foreign\": {}}");
        _cleanup_(mr_manifests_freep) MrManifests *observed = mr_manifests_new();
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "kubernetes");
        _cleanup_(desire_freep) Desire *usual = desire_new();
        MrResource resource = {.kind = &(MrKind){.name = "Kafka", .group = "kafka.strimzi.io"},
                               .ns = "ns",
                               .name = "c"};

        facts_set_host(facts, host);
        store_fact(facts, MR_PROCEDURE_KEY,
                   "{\"kind\": \"HandBack\", \"version\": 1, \"phase\": \"Stopping\", "
                   "\"since\": 1, \"data\": {}}");
        see(observed, (MrManifest){.kind = "StatefulSet", .name = "c-0", .lingers = true});
        mr_pairs_set(usual->arena, &resource.annotations, MR_PROCEDURE_ANNOTATION, "undo");
        _cleanup_(desire_freep) Desire *desire =
                take_over_desire(&resource, facts, observed, usual, NULL);
        assert_non_null(desire);
        assert_int_equal(plan_size(desire->plan), 0);
        assert_null(desire->procedure.kind);
}

#define CUT "a123456789b123456789c123456789d123456789e123456789f123456789g12"

static void a_restored_secret_names_its_user_despite_a_cut_label(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *secret = mr_json_parse(
                "{\"metadata\": {\"namespace\": \"n\", \"name\": \"p-" CUT "34\", \"labels\": {"
                "\"app.kubernetes.io/managed-by\": \"strimzi-user-operator\", "
                "\"strimzi.io/kind\": \"KafkaUser\", \"app.kubernetes.io/instance\": \"" CUT
                "\"}}}");
        _cleanup_free_ char *owner = mr_foreign_owner(secret);

        assert_string_equal(owner, "KafkaUser/n/" CUT "34");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(only_a_restart_into_another_version_is_irreversible),
                cmocka_unit_test(an_annotation_from_a_backup_has_no_effect),
                cmocka_unit_test(a_feature_is_irreversible_and_an_option_is_not),
                cmocka_unit_test(a_new_ca_key_is_irreversible_and_a_renewal_is_not),
                cmocka_unit_test(removing_a_node_or_a_claim_is_irreversible),
                cmocka_unit_test(a_hand_back_stops_the_quorum_after_the_brokers),
                cmocka_unit_test(a_hand_back_removes_the_aliases_after_the_nodes),
                cmocka_unit_test(an_undo_ends_a_hand_back_whose_request_is_removed),
                cmocka_unit_test(a_restored_secret_names_its_user_despite_a_cut_label),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
