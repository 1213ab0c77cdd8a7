/* A property of the three-way merge. Random edits on both sides, with timeouts and crashes at any
 * point, converge and lose no change that did not conflict. */

#include "tenant-cluster.h"

#include "sim/world/replicas.h"

#define ROUNDS 60
#define EDITS 18
#define KEYS 4
#define BY_RESOURCE 1U
#define BY_KAFKA 2U

typedef struct Key {
        char name[16];
        unsigned sides;      /* which may edit it in this round */
        const char *last[3]; /* by side */
} Key;

static unsigned side_of(Sim *sim, const Key *key) {
        return key->sides == (BY_RESOURCE | BY_KAFKA) ? 1 + (unsigned) sim_random(sim, 2)
                                                      : key->sides;
}

/* Few values, so that a side often returns to the base. "" removes the key. */
static void edit(Sim *sim, Key *key) {
        static const char *const values[] = {"", "p", "q"};
        unsigned side = side_of(sim, key);
        const char *value = key->last[side] = values[sim_random(sim, MR_ELEMENTS(values))];
        MrTree *config = mr_tree_get(sim_entity(sim, "Topic", "t"), "config");
        _cleanup_free_ char *patch =
                mr_strf("spec: {config: {%s: %s}}", key->name, *value ? value : "null");

        if (side == BY_RESOURCE)
                sim_patch(sim, TOPIC, "t", patch);
        else if (*value)
                mr_tree_set_string(config, key->name, value);
        else
                mr_tree_remove(config, key->name);
}

static void check(Sim *sim, const Key *key, int round) {
        _cleanup_free_ char *path = mr_strf("spec.%s%s", key->name[1] ? "" : "config.", key->name);
        const char *spec = stored(sim, TOPIC, "t", path),
                   *kafka = in_kafka(sim, "Topic", "t", path + strlen("spec."));
        const char *only = key->sides == (BY_RESOURCE | BY_KAFKA) ? NULL : key->last[key->sides];

        if (!mr_streq(spec, kafka) || (only && !mr_streq(only, spec)))
                fail_msg("round %d, key %s, side %u: resource \"%s\", Kafka \"%s\", last edit "
                         "\"%s\"",
                         round, key->name, key->sides, spec, kafka, only ? only : "?");
}

/* Partitions only grow, so the largest number of either side must win. */
static void grow(Sim *sim, int64_t *most) {
        _cleanup_free_ char *patch = mr_strf("spec: {partitions: %d}", (int) ++*most);

        if (sim_chance(sim, 50))
                sim_patch(sim, TOPIC, "t", patch);
        else
                mr_tree_set_int(sim_entity(sim, "Topic", "t"), "partitions", *most);
}

static void resize(Sim *sim, Key *key) {
        static const char *const values[] = {"1", "2", "3"};
        static const char *const brokers[] = {"[0]", "[0,1]", "[0,1,2]"};
        unsigned side = side_of(sim, key);
        size_t i = sim_random(sim, MR_ELEMENTS(values));
        _cleanup_free_ char *patch = mr_strf("spec: {replicas: %s}", values[i]);

        key->last[side] = values[i];
        if (side == BY_RESOURCE)
                return sim_patch(sim, TOPIC, "t", patch);
        MrTree *partition = mr_tree_find(sim->replicas, "partitions[0]", false);
        mr_tree_set(partition, "on", mr_json_parse(brokers[i]));
        mr_tree_remove(partition, "to");
        mr_tree_remove(sim_entity(sim, "Topic", "t"), "moving");
        mr_tree_set_int(sim_entity(sim, "Topic", "t"), "replicas", (int64_t) i + 1);
}

static void play_round(Sim *sim, int round) {
        Key keys[KEYS], replicas = {.name = "replicas", .sides = 1 + (unsigned) sim_random(sim, 3)};
        int64_t partitions = mr_tree_get_int(sim_entity(sim, "Topic", "t"), "partitions", 0);

        for (int i = 0; i < KEYS; i++)
                keys[i] = (Key){.name = {(char) ('a' + i)},
                                .sides = 1 + (unsigned) sim_random(sim, 3)};
        sim->link_fails = round % 2 ? 15 : 0;
        for (int i = 0; i < EDITS; i++) {
                uint64_t what = sim_random(sim, KEYS + 2);
                if (what < KEYS)
                        edit(sim, &keys[what]);
                else if (what == KEYS)
                        grow(sim, &partitions);
                else
                        resize(sim, &replicas);
                sim_run(sim, sim_random(sim, sim_chance(sim, 70) ? 50 : 3000) * SIM_MSEC);
                if (sim_chance(sim, 15))
                        sim_crash(sim);
        }
        sim->link_fails = 0;
        sweep(sim);
        sweep(sim);
        for (int i = 0; i < KEYS; i++)
                check(sim, &keys[i], round);
        check(sim, &replicas, round);
        check(sim, &(Key){.name = "partitions"}, round);
        assert_int_equal(mr_tree_get_int(sim_entity(sim, "Topic", "t"), "partitions", 0),
                         partitions);
        assert_string_equal(stored(sim, TOPIC, "t", "status.replicasChange"), "");
        size_t n_changes = sim->n_entity_changes;
        sim_kick(sim);
        assert_true(sim_settle(sim, 2));
        assert_int_equal(sim->n_entity_changes, n_changes);
}

static void edits_on_both_sides_converge_without_loss(void **state) {
        const char *seeds = getenv("MILLRACE_SIM_SEEDS");
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 3}}");
        assert_true(sim_settle(sim, 300));
        sim_add_topic(sim, (SimTopic){"t", 1, 1, 0});
        mr_tree_set_bool(sim->replicas, "resizes", true);
        put(sim, TOPIC, "t", "partitions: 1, replicas: 1");
        sweep(sim);
        for (int round = 0; round < ROUNDS * (seeds ? strtol(seeds, NULL, 10) : 1); round++)
                play_round(sim, round);
        assert_at_rest(sim);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(edits_on_both_sides_converge_without_loss),
        };

        return cmocka_run_group_tests_name("merge", tests, NULL, NULL);
}
