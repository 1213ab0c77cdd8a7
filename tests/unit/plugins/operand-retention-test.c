/* The operand against a model of one broker's options: its own override, else the cluster-wide one,
 * else the file that it started with. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "model/approvals.h"
#include "operand-fixture.h"
#include "sdk/interim.h"
#include "str.h"
#include "unit/stored.h"

#define MS "log.retention.ms"
#define POLICY "log.cleanup.policy"
#define DAY INT64_C(86400000)

typedef struct Broker {
        MrTree *file, *own, *shared, *status;
        bool asks, has_asked; /* for an approval: in the last pass, and in any */
        /* Kafka 3.8.0 ignores minutes and hours from its first dynamic change on. */
        bool is_3_8_0, ignores_synonyms;
} Broker;

static Broker start(const char *config) {
        return (Broker){mr_json_parse(config), mr_tree_new_map(), mr_tree_new_map(),
                        mr_tree_new_map()};
}

static void broker_done(Broker *b) {
        mr_tree_free(b->file);
        mr_tree_free(b->own);
        mr_tree_free(b->shared);
        mr_tree_free(b->status);
}

static const char *option(const Broker *b, const char *key) {
        return mr_tree_get_string(b->own, key)
                       ?: mr_tree_get_string(b->shared, key) ?: mr_tree_get_string(b->file, key);
}

/* How long a message that is the last of its key lasts. */
static int64_t lifetime(const Broker *b) {
        const char *ms = option(b, MS), *minutes = option(b, "log.retention.minutes"),
                   *hours = option(b, "log.retention.hours");
        int64_t n = ms                    ? atoll(ms)
                    : b->ignores_synonyms ? 7 * DAY
                    : minutes             ? atoll(minutes) * 60000
                    : hours               ? atoll(hours) * 3600000
                                          : 7 * DAY;

        return n < 0 || mr_streq(option(b, POLICY), "compact") ? INT64_MAX : n;
}

static void see(World *world, const Broker *b) {
        _cleanup_(mr_tree_freep) MrTree *view = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {}, status = {};
        MrTree *configs = mr_tree_need_map(mr_tree_need_map(view, "configs"), "0");

        mr_tree_set(configs, MS, mr_tree_new_string(option(b, MS)));
        mr_tree_set_string(configs, POLICY, option(b, POLICY) ?: "delete");
        mr_tree_set(mr_tree_need_map(view, "overrides"), "0", mr_tree_copy(b->own));
        mr_tree_set(mr_tree_need_map(view, "overrides"), "", mr_tree_copy(b->shared));
        mr_tree_set(mr_tree_need_map(view, "hidden"), "0", mr_tree_copy(b->file));
        mr_json_write(view, 0, &text);
        world_see_view(world, "kafka", mr_buf_text(&text));
        mr_json_write(b->status, 0, &status);
        store_status(world_find(world, "Kafka", "c"), mr_buf_text(&status));
}

/* Carries out the steps one by one, and checks the lifetime after each. */
static void pass(Broker *b, const char *config, bool is_rolling, int64_t least) {
        _cleanup_free_ char *yaml = mr_strf(KRAFT_CLUSTER("version: %s, config: %s, ")
                                                    POOL("a", "1", "broker, controller", ""),
                                            b->is_3_8_0 ? "3.8.0" : "4.3.1", config);
        _cleanup_(world_freep) World *world = world_of(yaml);

        see(world, b);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        b->asks = *approvals_of_parts(parts);
        b->has_asked = b->has_asked || b->asks;
        for (size_t i = mr_parts_size(parts); i-- > 0;) {
                const MrPart *part = mr_parts_at(parts, i);
                const char *key = setting_field(part, "key");
                if (!key || !mr_starts_with(key, "log.") || part->entity.is_unknown ||
                    part->entity.pending)
                        continue;
                const MrTree *interim = mr_tree_get(part->entity.wanted, MR_ENTITY_INTERIM),
                             *body = is_rolling && interim ? interim : part->entity.wanted;
                MrTree *map =
                        mr_streq(setting_field(part, "scope"), "broker/") ? b->shared : b->own;
                if (mr_tree_equal(body, part->entity.found))
                        continue;
                mr_tree_remove(map, key);
                mr_tree_set_string(map, key, mr_tree_get_string(body, "value"));
                b->ignores_synonyms = b->is_3_8_0;
                if (lifetime(b) < least)
                        fail_msg("%s: messages last only %lld ms", config, (long long) lifetime(b));
        }
        mr_tree_free(b->status);
        b->status = mr_tree_new_map();
        assert_int_equal(world_status(world, world_find(world, "Kafka", "c"), b->status, NULL), 0);
}

static void apply(Broker *b, const char *config, bool is_rolling) {
        _cleanup_(broker_done) Broker fresh = start(config);
        int64_t least = lifetime(b) < lifetime(&fresh) ? lifetime(b) : lifetime(&fresh);

        for (int i = 0; i < 3; i++)
                pass(b, config, is_rolling, least);
}

static void restart(Broker *b, const char *config) {
        mr_tree_free(b->file);
        b->file = mr_json_parse(config);
}

static const char *const specs[] = {
        "{}",
        "{\"" MS "\": \"60000\"}",
        "{\"" MS "\": \"2592000000\"}",
        "{\"log.retention.minutes\": \"1\", \"" MS "\": \"2592000000\"}",
        "{\"log.retention.minutes\": \"43200\"}",
        "{\"log.retention.hours\": \"-1\"}",
        "{\"" POLICY "\": \"compact\"}",
};

static void follow(const char *first, const char *second, const char *third) {
        _cleanup_(broker_done) Broker b = start(first), fresh = start(third);

        pass(&b, first, false, 0);
        apply(&b, second, true);
        apply(&b, third, false);
        assert_false(b.has_asked);
        restart(&b, third);
        apply(&b, third, false);
        assert_int_equal(lifetime(&b), lifetime(&fresh));
        assert_true(!mr_tree_get(b.own, MS) || mr_tree_get(b.file, MS));
}

static void no_change_deletes_what_both_specs_keep(void **state _unused_) {
        for (size_t i = 0; i < MR_ELEMENTS(specs); i++)
                for (size_t k = 0; k < MR_ELEMENTS(specs); k++)
                        for (size_t n = 0; i != k && n < MR_ELEMENTS(specs); n++)
                                follow(specs[i], specs[k], specs[n]);
}

/* The broker may crash, and start with a file from before the roll. */
static void an_override_stays_during_a_roll(void **state _unused_) {
        _cleanup_(broker_done) Broker b = start(specs[0]);

        apply(&b, specs[1], false);
        apply(&b, specs[0], true);
        assert_string_equal(mr_tree_get_string(b.own, MS), "604800000");
        apply(&b, specs[0], false);
        assert_null(mr_tree_get(b.own, MS));
}

static void a_foreign_override_waits_only_if_it_keeps_more(void **state _unused_) {
        for (size_t i = 0; i < 8; i++) {
                const char *spec = specs[i & 1], *value = i & 2 ? "-1" : "5";
                _cleanup_(broker_done) Broker b = start(spec);
                apply(&b, spec, false);
                mr_tree_set_string(i & 4 ? b.own : b.shared, MS, value);
                apply(&b, spec, false);
                assert_int_equal(b.asks, (i & 2) != 0);
                assert_int_equal(lifetime(&b), i & 2 ? INT64_MAX : i & 1 ? 60000 : 7 * DAY);
        }
}

/* An administrator undoes a wrong spec by hand. */
static void a_former_value_of_the_spec_is_foreign(void **state _unused_) {
        _cleanup_(broker_done) Broker b = start(specs[2]);

        apply(&b, specs[2], false);
        apply(&b, specs[1], false);
        mr_tree_set_string(b.own, MS, "2592000000");
        apply(&b, specs[1], false);
        assert_true(b.asks);
        assert_int_equal(lifetime(&b), 30 * DAY);
}

/* The broker has restarted with a newer spec. Then the spec and the status go back. */
static void an_old_spec_shortens_no_retention_in_a_file(void **state _unused_) {
        static const char *const cases[][2] = {
                {"{}", "{\"" MS "\": \"2592000000\"}"},
                {"{}", "{\"log.retention.hours\": \"-1\"}"},
                {"{}", "{\"" POLICY "\": \"compact\"}"},
                {"{\"" MS "\": \"60000\"}", "{}"},
                {"{\"" MS "\": \"60000\"}", "{\"" MS "\": \"-1\"}"},
                {"{\"log.retention.hours\": \"1\"}", "{}"},
                {"{\"log.retention.hours\": \"1\"}", "{\"log.retention.minutes\": \"43200\"}"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(broker_done) Broker b = start(cases[i][0]);
                apply(&b, cases[i][0], false);
                restart(&b, cases[i][1]);
                int64_t newer = lifetime(&b);
                for (int n = 0; n < 4; n++) {
                        pass(&b, cases[i][0], n == 0, newer);
                        assert_true(b.asks);
                        if (n == 1)
                                restart(&b, cases[i][0]);
                        assert_int_equal(lifetime(&b), newer);
                }
        }
}

static void kafka_3_8_0_keeps_a_retention_in_hours(void **state _unused_) {
        const char *hours = "{\"log.retention.hours\": \"720\"}";
        _cleanup_(broker_done) Broker b = start("{}");

        b.is_3_8_0 = true;
        apply(&b, "{\"" MS "\": \"2592000000\"}", false);
        apply(&b, hours, true);
        restart(&b, hours);
        apply(&b, hours, false);
        assert_int_equal(lifetime(&b), 30 * DAY);
        assert_false(b.asks);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(kafka_3_8_0_keeps_a_retention_in_hours),
                cmocka_unit_test(no_change_deletes_what_both_specs_keep),
                cmocka_unit_test(an_override_stays_during_a_roll),
                cmocka_unit_test(a_foreign_override_waits_only_if_it_keeps_more),
                cmocka_unit_test(an_old_spec_shortens_no_retention_in_a_file),
                cmocka_unit_test(a_former_value_of_the_spec_is_foreign),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
