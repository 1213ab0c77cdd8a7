/* A member of an ensemble that begins without data waits for a leader before it votes. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "operand-fixture.h"
#include "str.h"

#define ENSEMBLE(members)                                                                          \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\n"                 \
        "spec: {kafka: {replicas: 1, " LISTENERS                                                   \
        ", storage: {type: persistent-claim, size: 1Gi}}, zookeeper: {replicas: " members          \
        ", storage: {type: persistent-claim, size: 1Gi}}}\n"

/* A letter for each member: "+" has data and runs; "-" is stopped, its storage new; "0" was never
 * made; "l" is stopped and has lost its data; "L" has lost it and runs; "s" starts on new storage;
 * "w" is up with data and was told to wait, "x" the same and follows nobody. */
static void see(World *world, const char *members) {
        _cleanup_buf_ MrBuf nodes = {}, claims = {}, view = {};
        const char *sign = "";

        for (int i = 0; members[i]; i++) {
                char m = members[i];
                if (m == '0')
                        continue;
                mr_buf_printf(&nodes,
                              "%s\"c-zookeeper-%d\": {\"state\": \"%s\", \"applied\": {%s}}", sign,
                              i,
                              strchr("-l", m) ? "stopped"
                              : m == 's'      ? "starting"
                                              : "running",
                              strchr("wx", m) ? "\"db.autocreate\": \"false\"" : "");
                mr_buf_printf(&claims,
                              "%s\"default/data-c-zookeeper-%d\": {\"prepared\": %s, \"lost\": %s}",
                              sign, i, strchr("-s", m) ? "false" : "true",
                              strchr("lL", m) ? "true" : "false");
                mr_buf_printf(&view, "%s\"c-zookeeper-%d\": {\"state\": \"%s\"}", sign, i,
                              strchr("+w", m) ? "follower" : "looking");
                sign = ", ";
        }
        _cleanup_free_ char *all_nodes = mr_strf("{%s}", mr_buf_text(&nodes)),
                            *all_claims = mr_strf("{%s}", mr_buf_text(&claims)),
                            *all = mr_strf("{\"members\": {%s}}", mr_buf_text(&view));
        world_see_nodes(world, all_nodes);
        world_see_claims(world, all_claims);
        world_see_view(world, "zookeeper", all);
}

/* Which of them wait: "..w" */
static void assert_waits(const char *members, const char *expected) {
        static const char *const specs[] = {ENSEMBLE("1"), ENSEMBLE("2"), ENSEMBLE("3"),
                                            ENSEMBLE("4"), ENSEMBLE("5")};
        _cleanup_(world_freep) World *world = world_of(specs[strlen(members) - 1]);

        see(world, members);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        for (int i = 0; members[i]; i++) {
                _cleanup_free_ char *node = mr_strf("c-zookeeper-%d", i);
                const char *value = setting_of(parts, node, "db.autocreate");
                if (mr_streq(value, "false") != (expected[i] == 'w'))
                        fail_msg("%s: %s has %s", members, node, value ? value : "nothing");
        }
}

static void a_new_ensemble_elects_at_once(void **state _unused_) {
        static const char *const ensembles[] = {"0", "000", "sss", "---", "+ss", "++s"};

        for (size_t i = 0; i < MR_ELEMENTS(ensembles); i++)
                assert_waits(ensembles[i], "...");
        /* The last one is made when the others are an ensemble already. */
        assert_waits("-++", "w..");
        assert_waits("++0", "..w");
}

static void who_begins_anew_waits_for_a_leader(void **state _unused_) {
        assert_waits("+l+", ".w.");
        assert_waits("+L+", ".w.");
        assert_waits("+++l-", "...ww");
        /* It goes on with what it was told: it would restart otherwise. */
        assert_waits("+w+", ".w.");
        assert_waits("+x+", ".w.");
}

/* Where those with data are no majority the empty ones are needed. */
static void nobody_waits_where_nobody_could_lead(void **state _unused_) {
        assert_waits("l", ".");
        assert_waits("+l", "..");
        assert_waits("+ll", "...");
        assert_waits("lll", "...");
        assert_waits("++lll", ".....");
        assert_waits("+xl", ".w.");
        assert_waits("+wl", ".ww");
}

/* Nobody can ask it how it is, so those count that run. */
static void a_member_whose_certificate_has_ended_needs_a_majority_beside_it(void **state _unused_) {
        static const struct {
                const char *second;
                bool may_stop;
        } cases[] = {{"running", true}, {"starting", true}, {"failed", false}, {"stopped", false}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(world_freep) World *world = world_of(ENSEMBLE("3"));
                _cleanup_free_ char *nodes =
                        mr_strf("{\"c-zookeeper-0\": {\"state\": \"running\"}, \"c-zookeeper-1\": "
                                "{\"state\": \"running\"}, \"c-zookeeper-2\": {\"state\": \"%s\"}}",
                                cases[i].second);
                JudgedNodes health = {};

                world_see_nodes(world, nodes);
                world_see_view(world, "tls",
                               "{\"c-zookeeper-0\": {\"tcp-clients\": {\"not_after\": 1}}}");
                assert_int_equal(
                        world_health(world, world_find(world, "Kafka", "c"), &health, NULL), 0);
                for (size_t k = 0; k < health.n; k++)
                        if (mr_streq(health.items[k].node, "c-zookeeper-0"))
                                assert_int_equal(health.items[k].may_stop, cases[i].may_stop);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_new_ensemble_elects_at_once),
                cmocka_unit_test(who_begins_anew_waits_for_a_leader),
                cmocka_unit_test(nobody_waits_where_nobody_could_lead),
                cmocka_unit_test(a_member_whose_certificate_has_ended_needs_a_majority_beside_it),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
