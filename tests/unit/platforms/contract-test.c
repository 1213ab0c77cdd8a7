/* Holds each platform to the contract in platforms/README.md. A check returns the first breach, so
 * that the last tests can show that it finds one. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "environment.h"
#include "internal/observed.h"
#include "reconcile/identity.h"
#include "reconcile/omissions.h"
#include "records.h"
#include "rig.h"
#include "str.h"

static const MrNodeWanted *lower(World *w) {
        _cleanup_error_ MrError err = {};

        if (world_lower(w, &err) < 0)
                fail_msg("%s", err.message);
        const MrNodeWanted *node = mr_manifests_find_node(w->wanted, RIG_NODE);
        assert_non_null(node);
        return node;
}

static const char *fingerprint(World *w) {
        return mr_arena_strdup(w->arena, lower(w)->fingerprint);
}

/* All that a plan could print of the wanted manifests. */
static const char *printed(World *w) {
        _cleanup_buf_ MrBuf text = {};
        const MrManifest *manifest;

        (void) lower(w);
        for (size_t i = 0; (manifest = mr_manifests_at(w->wanted, i)); i++) {
                mr_json_write(manifest->body, 0, &text);
                mr_buf_puts(&text, manifest->is_secret ? "" : manifest->payload ?: "");
        }
        return mr_arena_strdup(w->arena, mr_buf_text(&text));
}

static const MrManifest *kept_volume(const MrManifests *manifests) {
        const MrManifest *manifest;

        for (size_t i = 0; (manifest = mr_manifests_at(manifests, i)); i++)
                if (mr_streq(manifest->name, RIG_CLAIM) && identity_is_carried(manifest) &&
                    manifest->keep)
                        return manifest;
        return NULL;
}

static const char *breach_of_lowering(World *w) {
        const char *first = printed(w), *before = fingerprint(w);

        if (!mr_streq(first, printed(w)))
                return "the same parts and facts give other manifests";
        if (strstr(first, RIG_PASSWORD))
                return "a plan would print a secret";
        if (!before)
                return "a complete node has no fingerprint";
        if (!mr_manifests_find_address(w->wanted, RIG_NODE, "tcp"))
                return "an endpoint has no address";
        if (!kept_volume(w->wanted))
                return "the wanted volume has no identity, or is not kept";
        world_part(w, MR_PART_FILE, "reloaded")->file.content = "two";
        if (!mr_streq(before, fingerprint(w)))
                return "a file that is reloaded restarts the node";
        world_part(w, MR_PART_FILE, "static")->file.content = "two";
        if (mr_streq(before, fingerprint(w)))
                return "a file that is read at the start restarts no node";
        before = fingerprint(w);
        mr_pairs_set(mr_parts_arena(w->parts),
                     &world_part(w, MR_PART_WORKLOAD, NULL)->workload.settings, "a", "c");
        return mr_streq(before, fingerprint(w)) ? "a static setting restarts no node" : NULL;
}

static const char *breach_of_observation(World *w) {
        _cleanup_(facts_freep) MrFacts *facts = world_facts(w);
        MrObservedNode node = mr_node_read(mr_tree_get(w->seen.nodes, "default/" RIG_NODE));
        MrClaimFact claim = mr_claim_read(mr_tree_get(w->seen.claims, "default/" RIG_CLAIM));
        const MrManifest *volume = kept_volume(w->seen.found);
        const char *omitted = omissions_find(w->parts, facts, w->arena);

        if (omitted)
                return mr_arena_strf(w->arena, "it does not report %s", omitted);
        if (node.fact.state != MR_NODE_RUNNING)
                return "a running node has another state";
        if (!mr_claim_has_data(claim) || !claim.ephemeral.no || !claim.kept.yes)
                return "a persistent claim with data is not reported so";
        if (!volume || !mr_streq(volume->owner, RIG_OWNER))
                return "the found volume has no identity or owner, or is not kept";
        if (!mr_streq(node.fact.fingerprint, fingerprint(w)))
                return "a node that has just started would restart";
        return NULL;
}

/* The daemon has had its last pass, and is away. */
static const char *breach_of_supervisor(World *w) {
        (void) lower(w);
        if (!w->rig->starts_alone(w, "true"))
                return "a node does not start again without the daemon";
        return w->rig->starts_alone(w, "rm m") ? "a supervisor starts a node on its emptied disk"
                                               : NULL;
}

static const char *breach_after_loss(World *w) {
        _cleanup_free_ char *request = mr_record_key(MR_RECORD_RENEW, "default", RIG_NODE);
        const MrNodeWanted *node = lower(w);

        /* A pod cannot start without its claim. */
        if (!strstr(kept_volume(w->wanted)->pending ?: "", "the disk of a known node is empty") ||
            (!node->pending && !mr_environment_read(w->seen.host).has_services))
                return "a node may start without the data that it had";
        mr_pairs_set(w->arena, &w->records, mr_arena_strdup(w->arena, request), "it is lost");
        return lower(w)->pending || kept_volume(w->wanted)->pending
                       ? "a user cannot start the node empty"
                       : NULL;
}

static void keep(const char *breach) {
        if (breach)
                fail_msg("the platform breaks its contract: %s", breach);
}

static void start_node(World *w) {
        world_observe(w);
        keep(breach_of_lowering(w));
        w->rig->run(w);
        world_observe(w);
}

static void keeps_the_contract(void **state) {
        World *w = *state;

        start_node(w);
        keep(breach_of_observation(w));
        /* Only hosts promise the facts of a machine. */
        if (w->rig == &rig_of_hosts) {
                MrMachine machine = mr_machine_read(w->seen.host);
                MrStrings keys = {};
                omissions_add(mr_machine_fields, &machine, w->arena, &keys);
                keep(keys.n > 0 ? keys.items[0] : NULL);
        }
        keep(breach_of_supervisor(w));
        w->rig->lose_disk(w);
        world_observe(w);
        keep(breach_after_loss(w));
}

/* --- the example with a flaw */

/* Gives a claim as if the platform had left that member zero. */
static void omit_of_claim(World *w, const char *key) {
        MrTree *map = mr_tree_at(w->seen.claims, 0);
        MrClaimFact claim = {};

        mr_tree_remove(map, key);
        mr_fact_read(mr_claim_fields, map, &claim);
        mr_tree_set(w->seen.claims, "default/" RIG_CLAIM, mr_claim_write(&claim));
}

static void expect_omission(World *w, const char *key, const char *of) {
        assert_string_equal(breach_of_observation(w) ?: "no breach",
                            mr_arena_strf(w->arena, "it does not report %s of the %s", key, of));
        world_observe(w);
        keep(breach_of_observation(w));
}

/* The keys are those of the contract, so this also fails if a row loses its mark. */
static void the_example_fails_without_any_one_vital_fact(void **state) {
        static const char *const of_node[] = {"since",   "fingerprint", "settings",
                                              "address", "owner",       "role",
                                              "version", "applied",     "applied_version"},
                                 *const of_claim[] = {"cluster",   "cluster_id", "role",
                                                      "quorum",    "node_id",    "node",
                                                      "directory", "prepared",   "lost",
                                                      "ephemeral", "size",       "kept"};
        World *w = *state;

        start_node(w);
        for (size_t i = 0; i < MR_ELEMENTS(of_node); i++) {
                mr_tree_remove(mr_tree_at(w->seen.nodes, 0), of_node[i]);
                expect_omission(w, of_node[i], "node " RIG_NODE);
        }
        for (size_t i = 0; i < MR_ELEMENTS(of_claim); i++) {
                omit_of_claim(w, of_claim[i]);
                expect_omission(w, of_claim[i], "claim " RIG_CLAIM);
        }
}

static void the_example_fails_without_its_record_of_a_claim(void **state) {
        World *w = *state;

        start_node(w);
        keep(breach_of_observation(w));
        w->rig->lose_disk(w);
        world_observe(w);
        w->records = (MrPairs){};
        assert_string_equal(breach_after_loss(w) ?: "no breach",
                            "a node may start without the data that it had");
}

static void the_example_fails_if_only_apply_checks_the_disk(void **state) {
        World *w = *state;

        start_node(w);
        processes_shell(w, "sed -i '/^exec/!d' nodes/" RIG_NODE "/start");
        assert_string_equal(breach_of_supervisor(w) ?: "no breach",
                            "a supervisor starts a node on its emptied disk");
}

int main(void) {
#define TEST(name, test, rig)                                                                      \
        { name, test, world_begin, world_end, (void *) (uintptr_t) & (rig) }
#define FLAW(test) TEST(#test, test, rig_of_processes)
        const struct CMUnitTest tests[] = {
                TEST("hosts_keep_the_contract", keeps_the_contract, rig_of_hosts),
                TEST("kubernetes_keeps_the_contract", keeps_the_contract, rig_of_kubernetes),
                TEST("openshift_keeps_the_contract", keeps_the_contract, rig_of_openshift),
                TEST("the_example_keeps_the_contract", keeps_the_contract, rig_of_processes),
                FLAW(the_example_fails_without_any_one_vital_fact),
                FLAW(the_example_fails_if_only_apply_checks_the_disk),
                FLAW(the_example_fails_without_its_record_of_a_claim),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
