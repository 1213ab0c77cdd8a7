/* The hosts of one 'millctl host add' count together, and a plan warns of a bad spread. */

#include "tenant-cluster.h"

#include "several-hosts.h"
#include "sim/world/issuer.h"

static void set_adding(Sim *sim, size_t i, bool is_adding) {
        sim_patch(sim, "Host", sim->machines[i]->name,
                  is_adding ? "metadata: {labels: {millrace.io/adding: 'true'}}"
                            : "metadata: {labels: {millrace.io/adding: null}}");
}

static void add_host(Sim *sim) {
        sim_machine_enrol(sim, sim_machine_add(sim));
        set_adding(sim, sim->n_machines - 1, true);
        sweep(sim);
}

static const char *planned(Sim *sim, const char *path) {
        _cleanup_(mr_tree_freep) MrTree *plan = sim_plan(sim, "Kafka", "c");

        return text_at(plan, path);
}

static Sim *cluster_on(size_t n_hosts) {
        Sim *sim = sim_new(7);

        start_hosts(sim, n_hosts, false);
        apply_spec(sim, &(Spec){.shape = COMBINED, .voters = 3});
        return sim;
}

static void new_nodes_wait_for_the_last_host(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(1);

        set_adding(sim, 0, true);
        sweep(sim);
        assert_has(planned(sim, "waits"), "'millctl host add' has not finished for h1;");
        add_host(sim);
        sim_crash(sim);
        add_host(sim);
        for (size_t i = 0; i < 3; i++) {
                assert_int_equal(sim->n_nodes, 0);
                set_adding(sim, i, false);
                sweep(sim);
        }
        assert_true(sim_settle(sim, 300));
        for (size_t i = 0; i < 3; i++)
                assert_int_equal(sim_machine_count(sim, sim->machines[i]), 1);
        assert_string_equal(planned(sim, "risks"), "");
}

static void a_drained_node_waits_until_a_failed_host_is_removed(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3);

        assert_true(sim_settle(sim, 300));
        sim_machine_drain(sim, sim->machines[2], true);
        sweep(sim);
        add_host(sim);
        add_host(sim);
        set_adding(sim, 3, false);
        sweep(sim);
        assert_int_equal(sim_machine_count(sim, sim->machines[2]), 1);
        assert_has(planned(sim, "waits"), "has not finished for h5;");
        sim_delete(sim, "Host", "h5");
        sweep(sim);
        assert_int_equal(sim_machine_count(sim, sim->machines[3]), 1);
}

static void voters_on_one_host_are_a_risk_only_with_several_hosts(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(1);

        assert_true(sim_settle(sim, 300));
        assert_string_equal(planned(sim, "risks"), "");
        add_host(sim);
        assert_has(planned(sim, "risks[0].message"), "h1 has 3 of 3 voters");
}

static void an_issuer_that_the_control_host_lacks_is_a_risk(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = cluster_on(3);

        sim_issuer_declare(sim, "other", sim_issuer_ca(sim, "other"));
        sim_patch(sim, "Kafka", "c",
                  "spec: {clientsCa: {generateCertificateAuthority: false, type: cert-manager, "
                  "certManager: {issuerRef: {name: other}, caCertRef: {secretName: other-ca, "
                  "certificate: ca.crt}}}}");
        sweep(sim);
        assert_has(planned(sim, "risks"), "the control host h1 lacks the issuer other");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(new_nodes_wait_for_the_last_host),
                cmocka_unit_test(a_drained_node_waits_until_a_failed_host_is_removed),
                cmocka_unit_test(voters_on_one_host_are_a_risk_only_with_several_hosts),
                cmocka_unit_test(an_issuer_that_the_control_host_lacks_is_a_risk),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
