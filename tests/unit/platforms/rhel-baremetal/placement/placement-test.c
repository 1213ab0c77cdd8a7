/* Placement by example: the defaults, each rule of template.pod, room, risks and hints. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fixture.h"

/* One machine for each letter, which is its zone; "-" has none. */
#define SITE(zones)                                                                                \
        _cleanup_(site_done) Site site = site_of(zones);                                           \
        Site *s = &site

static Site site_of(const char *zones) {
        Site site = site_new(16, 32);

        for (const char *zone = zones; *zone; zone++)
                site_machine(&site, *zone == '-' ? NULL : (char[]){*zone, 0}, NULL);
        return site;
}

static PlaceNode *add(Site *s, const char *app, size_t n, const char *pod) {
        PlaceNode *first = &s->nodes[s->n_nodes];

        for (size_t i = 0; i < n; i++)
                site_node(s, app, i, site_yaml(s, pod));
        return first;
}

static PlaceNode *add_other(Site *s, const char *app, const char *machine, const char *pod) {
        PlaceNode *node = add(s, app, 1, pod);

        node->is_other = true;
        node->machine = machine;
        return node;
}

static void label(Site *s, size_t number, const char *key, const char *value) {
        MrTree *labels = mr_tree_append(s->trees, mr_tree_copy(s->machines[number - 1].labels));

        mr_tree_set_string(labels, key, value);
        s->machines[number - 1].labels = labels;
}

/* The machine of each node of the resource, or "-". */
static const char *placed(Site *s) {
        const char *text = "";

        place_nodes(ALL_OF(s));
        for (size_t i = 0; i < s->n_nodes; i++)
                if (!s->nodes[i].is_other)
                        text = mr_arena_strf(s->arena, "%s%s%s", text, *text ? " " : "",
                                             s->nodes[i].machine ? s->nodes[i].machine : "-");
        return text;
}

/* Places one more node and takes it away again. Returns its machine, or why it has none. */
static const char *tried(Site *s, const char *pod) {
        const PlaceNode *node = add(s, "data", 1, pod);

        place_nodes(ALL_OF(s));
        s->n_nodes--;
        return node->machine ? node->machine : node->reason;
}

static const char *joined(Site *s, MrStrings lines) {
        const char *text = "";

        for (size_t i = 0; i < lines.n; i++)
                text = mr_arena_strf(s->arena, "%s%s\n", text, lines.items[i]);
        return text;
}

static void test_one_of_a_role_per_host_and_zones_even(void **state _unused_) {
        SITE("aabbcc");

        add(s, "data", 4, NULL);
        add(s, "vote", 3, NULL);
        assert_string_equal(placed(s), "h2 h4 h6 h1 h1 h3 h5");
        assert_string_equal(s->nodes[4].reason, "h1 is the first of 6 hosts that fit equally well");
        assert_string_equal(s->nodes[1].reason,
                            "h4 has the fewest nodes of this role and evens out the zones and has "
                            "the fewest nodes");
        assert_null(place_machine_risk(ALL_OF(s)));
        assert_string_equal(place_zone_risk(ALL_OF(s)),
                            "zone a has data-0 and data-3, which may hold copies of the same data");
        for (size_t i = 0; i < 4; i++)
                s->nodes[i].rack_key = ZONE;
        assert_null(place_zone_risk(ALL_OF(s)));
}

static void test_defaults_yield(void **state _unused_) {
        SITE("--");

        add(s, "both", 3, NULL);
        assert_string_equal(placed(s), "h1 h2 h1");
        assert_string_equal(place_machine_risk(ALL_OF(s)), "h1 has 2 of 3 voters");
        assert_null(place_zone_risk(ALL_OF(s)));
        assert_int_equal(place_hints(ALL_OF(s)).n, 0);

        site_machine(s, NULL, NULL);
        assert_string_equal(placed(s), "h1 h2 h1");
        assert_string_equal(joined(s, place_hints(ALL_OF(s))), "both-2 could move from h1 to h3\n");
}

static void test_quorum_shares_a_host_to_survive_a_zone(void **state _unused_) {
        SITE("aaabc");

        add(s, "vote", 5, NULL);
        assert_string_equal(placed(s), "h1 h4 h5 h2 h4");
        assert_null(place_machine_risk(ALL_OF(s)));
        assert_null(place_zone_risk(ALL_OF(s)));
}

static void test_each_of_two_quorums_needs_its_own_majority(void **state _unused_) {
        SITE("---");
        PlaceNode *old = add(s, "old", 3, NULL);

        for (size_t i = 0; i < 3; i++) {
                old[i].votes = true;
                old[i].machine = i < 2 ? "h1" : "h2";
        }
        add(s, "vote", 3, NULL);
        assert_string_equal(placed(s), "h1 h1 h2 h3 h2 h1");
        assert_string_equal(place_machine_risk(ALL_OF(s)), "h1 has 2 of 3 voters");
}

static void test_risks(void **state _unused_) {
        SITE("aa-");

        add(s, "work", 1, NULL)->machine = "h1";
        assert_string_equal(place_machine_risk(ALL_OF(s)), "h1 has every work node");
        add(s, "work", 1, NULL)->machine = "h2";
        assert_null(place_machine_risk(ALL_OF(s)));
        assert_string_equal(place_zone_risk(ALL_OF(s)), "zone a has every work node");
        add(s, "vote", 1, NULL)->machine = "h3";
        assert_string_equal(place_machine_risk(ALL_OF(s)), "h3 has the only voter");
        assert_non_null(strstr(place_zone_risk(ALL_OF(s)), "on hosts without a zone"));
}

static void test_refusal_names_every_host(void **state _unused_) {
        SITE("---");
        const char *pod = "{nodeSelector: {disk: ssd}, affinity: {podAntiAffinity: {" HARD
                          ": [" OF_APP("data", HOSTNAME) "]}}}";

        label(s, 1, "disk", "ssd");
        label(s, 2, "disk", "ssd");
        s->machines[1].unavailable = "is offline for 4 min";
        add(s, "data", 2, pod);
        assert_string_equal(placed(s), "h1 -");
        assert_string_equal(s->nodes[0].reason, "h1 is the only host that fits");
        assert_string_equal(s->nodes[1].reason,
                            "h1 has data-0; h2 is offline for 4 min; h3 lacks disk=ssd");
        s->n_machines = 0;
        place_nodes(ALL_OF(s));
        assert_string_equal(s->nodes[0].machine, "h1");
        assert_string_equal(s->nodes[1].reason, "there is no host");
}

#define WHERE(requirement) "{matchExpressions: [{" requirement "}]}"

static void test_node_affinity(void **state _unused_) {
        SITE("ab");

        label(s, 1, "cores", "4");
        label(s, 2, "cores", "16");
        label(s, 1, "old", "");
        assert_string_equal(tried(s, ON(WHERE("key: " ZONE ", operator: In, values: [b]"))), "h2");
        assert_string_equal(tried(s, ON(WHERE("key: old, operator: NotIn, values: ['']"))), "h2");
        assert_string_equal(tried(s, ON(WHERE("key: old, operator: DoesNotExist"))), "h2");
        assert_string_equal(tried(s, ON(WHERE("key: cores, operator: Gt, values: ['4']"))), "h2");
        assert_string_equal(tried(s, ON(WHERE("key: cores, operator: Lt, values: ['4']"))),
                            "h1 lacks cores<4; h2 lacks cores<4");
        assert_string_equal(
                tried(s, ON(WHERE("key: x, operator: Exists") ", {matchFields: [{key: "
                                                              "metadata.name, operator: In, "
                                                              "values: [h2]}]}")),
                "h2");
        assert_non_null(strstr(tried(s, ON("{}")), "h2 cannot match an empty term"));
        assert_string_equal(
                tried(s, "{affinity: {nodeAffinity: {" SOFT ": [{weight: 1, preference: " WHERE(
                                 "key: old, operator: DoesNotExist") "}]}}}"),
                "h2");
}

static void test_taints(void **state _unused_) {
        SITE("--");

        s->machines[0].taints = site_yaml(s, "[{key: for, value: logs, effect: NoSchedule}]");
        s->machines[1].taints = site_yaml(s, "[{key: old, effect: NoExecute}]");
        assert_string_equal(tried(s, NULL), "h1 has the taint for=logs; h2 has the taint old");
        assert_string_equal(tried(s, "tolerations: [{key: for, value: logs}]"), "h1");
        assert_string_equal(tried(s, "tolerations: [{key: for, value: x}, {key: old}]"), "h2");
        assert_string_equal(tried(s, "tolerations: [{operator: Exists, effect: NoExecute}]"), "h2");
        s->machines[0].taints = site_yaml(s, "[{key: slow, effect: PreferNoSchedule}]");
        assert_string_equal(tried(s, NULL), "h1");
        assert_string_equal(tried(s, "tolerations: [{key: old, operator: Exists}]"), "h2");
}

static void test_pod_affinity(void **state _unused_) {
        SITE("aab");

        assert_string_equal(tried(s, NEAR(OF_APP("data", ZONE))), "h1");
        assert_non_null(strstr(tried(s, NEAR(OF_APP("db", HOSTNAME))), "with no node that"));
        PlaceNode *db = add_other(s, "db", "h3", NULL);
        assert_string_equal(tried(s, NEAR(OF_APP("db", ZONE))), "h3");
        assert_string_equal(tried(s, "{affinity: {podAffinity: {" SOFT ": [{weight: 5, "
                                     "podAffinityTerm: " OF_APP("db", ZONE) "}]}}}"),
                            "h3");
        db->ns = "far";
        assert_non_null(strstr(tried(s, NEAR(OF_APP("db", ZONE))), "with no node that"));
        assert_string_equal(tried(s, NEAR(OF_APP("db", ZONE ", namespaces: [far]"))), "h3");
        assert_string_equal(tried(s, NEAR(OF_APP("db", ZONE ", namespaceSelector: {}"))), "h3");
}

static void test_affinity_to_a_later_node(void **state _unused_) {
        SITE("--");

        add(s, "a", 1, NEAR(OF_APP("b", HOSTNAME)));
        add(s, "b", 1, "nodeSelector: {" HOSTNAME ": h2}");
        assert_string_equal(placed(s), "h2 h2");
}

static void test_anti_affinity(void **state _unused_) {
        SITE("aa");

        add_other(s, "db", "h1", NULL);
        assert_string_equal(tried(s, APART(OF_APP("db", ZONE))),
                            "h1 has db-0; h2 shares " ZONE "=a with db-0");
        assert_string_equal(tried(s, APART(OF_APP("db", ZONE ", matchLabelKeys: [app]"))), "h2");
        assert_string_equal(tried(s, APART(OF_APP("db", "unknown"))), "h2");
        add_other(s, "shy", "h2", APART(OF_APP("data", HOSTNAME)));
        assert_string_equal(tried(s, APART(OF_APP("db", HOSTNAME))),
                            "h1 has db-0; h2 has shy-0, whose anti-affinity forbids it");
}

static void test_topology_spread(void **state _unused_) {
        SITE("aab-");

        s->machines[2].taints = site_yaml(s, "[{key: old, effect: NoSchedule}]");
        add(s, "data", 1, NULL)->machine = "h1";
        assert_string_equal(tried(s, SPREAD("data", "")),
                            "h1 would exceed maxSkew over " ZONE
                            "; h2 would exceed maxSkew over " ZONE
                            "; h3 has the taint old; h4 lacks the label " ZONE);
        assert_string_equal(tried(s, SPREAD("data", "nodeTaintsPolicy: Honor")), "h2");
        assert_non_null(strstr(tried(s, SPREAD("data", "nodeTaintsPolicy: Honor, minDomains: 2")),
                               "h2 would exceed"));
        assert_string_equal(tried(s, SPREAD("data", "whenUnsatisfiable: ScheduleAnyway")), "h2");
        assert_string_equal(tried(s, "{nodeSelector: {" ZONE ": a}, " SPREAD("data", "") "}"),
                            "h2");
}

static void test_room(void **state _unused_) {
        SITE("-----");
        static const PlaceDisk disks[] = {{"fast", 30 * GIB}, {"fast", 30 * GIB}};
        static const int64_t port = 9094;
        PlaceNode *node = add(s, "data", 1, NULL), *other = add_other(s, "db", "h1", NULL);

        node->memory = other->memory = 3 * GIB;
        node->disks = other->disks = disks;
        node->n_disks = other->n_disks = 2;
        node->fixed_ports = other->fixed_ports = &port;
        node->n_fixed_ports = other->n_fixed_ports = 1;
        node->rack_key = "rack";
        for (size_t i = 1; i <= 4; i++)
                label(s, i, "rack", "r");
        s->machines[0].memory = 5 * GIB;
        s->machines[0].storage = site_yaml(s, "fast: {size: 107374182400, free: 107374182400}");
        s->machines[1].storage = site_yaml(s, "fast: {size: 107374182400, free: 22000000000}");
        s->machines[2].storage = site_yaml(s, "slow: {}");
        s->machines[3].taken_ports = site_yaml(s, "'9094': true");
        assert_string_equal(placed(s), "-");
        assert_string_equal(node->reason,
                            "h1 lacks 3.0 GiB of memory (about 2.0 GiB is left) "
                            "and lacks 60.0 GiB in the storage class fast (about 40.0 GiB is left) "
                            "and has db-0 on port 9094; "
                            "h2 lacks 60.0 GiB in the storage class fast (about 20.0 GiB is left); "
                            "h3 lacks the storage class fast; h4 has port 9094 in use; h5 lacks "
                            "the rack label rack");
        s->machines[2].storage = site_yaml(s, "fast: {size: 64424509440, free: 64424509440}");
        assert_string_equal(placed(s), "h3");

        node->machine = NULL;
        node->memory = node->n_fixed_ports = 0;
        s->machines[0].storage = site_yaml(s, "fast: {disks: 3}");
        s->machines[2].storage = s->machines[3].storage = site_yaml(s, "fast: {disks: 1}");
        assert_string_equal(placed(s), "-");
        assert_non_null(strstr(node->reason,
                               "h1 lacks 2 free disks in the storage class fast (it has 1); "));
        s->machines[0].storage = site_yaml(s, "fast: {disks: 4}");
        assert_string_equal(placed(s), "h1");
}

static void test_check(void **state _unused_) {
        SITE("");
        static const char *const cases[][2] = {
                {NULL, ""},
                {APART(OF_APP("a", ZONE)), ""},
                {"{priorityClassName: x, " SPREAD("a", "minDomains: 2") "}", ""},
                {"affinity: {podAntiAfinity: {}}",
                 "affinity.podAntiAfinity has no meaning on hosts\n"},
                {"tolerations: [{operator: Exist, tolerationSeconds: 5}]",
                 "tolerations[0].operator has no meaning on hosts unless it is Equal|Exists\n"
                 "tolerations[0].tolerationSeconds has no meaning on hosts: a taint never evicts a "
                 "node from a host\n"},
                {"topologySpreadConstraints: [{maxSkew: 0, labelSelector: {matchLabels: {a: 1}}}]",
                 "topologySpreadConstraints[0].topologyKey is missing\n"
                 "topologySpreadConstraints[0].labelSelector.matchLabels.a must be a string\n"
                 "topologySpreadConstraints[0].maxSkew must be from 1 to 2147483647\n"},
                {NEAR(OF_APP("a", ZONE ", namespaceSelector: {matchLabels: {team: x}}")),
                 "affinity.podAffinity." HARD
                 "[0].namespaceSelector.matchLabels.team has no meaning on hosts\n"},
                {"{affinity: [], tolerations: 1}",
                 "affinity must be a map\ntolerations must be a list\n"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                assert_string_equal(joined(s, place_check(s->arena, site_yaml(s, cases[i][0]))),
                                    cases[i][1]);
}

static void test_a_risk_to_the_quorum_comes_first(void **state _unused_) {
        SITE("--");

        add(s, "work", 1, NULL)->machine = "h1";
        add(s, "vote", 1, NULL)->machine = "h2";
        assert_string_equal(place_machine_risk(ALL_OF(s)),
                            "h2 has the only voter; h1 has every work node");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_a_risk_to_the_quorum_comes_first),
                cmocka_unit_test(test_one_of_a_role_per_host_and_zones_even),
                cmocka_unit_test(test_defaults_yield),
                cmocka_unit_test(test_quorum_shares_a_host_to_survive_a_zone),
                cmocka_unit_test(test_each_of_two_quorums_needs_its_own_majority),
                cmocka_unit_test(test_risks),
                cmocka_unit_test(test_refusal_names_every_host),
                cmocka_unit_test(test_node_affinity),
                cmocka_unit_test(test_taints),
                cmocka_unit_test(test_pod_affinity),
                cmocka_unit_test(test_affinity_to_a_later_node),
                cmocka_unit_test(test_anti_affinity),
                cmocka_unit_test(test_topology_spread),
                cmocka_unit_test(test_room),
                cmocka_unit_test(test_check),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
