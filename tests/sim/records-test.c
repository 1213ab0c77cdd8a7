/* Each record of a status is lost in turn, in the middle of a change. The invariants of the slips
 * judge what follows. */

#include "played.h"

#define BROKERS "set KafkaNodePool/brokers spec."
#define RETENTION(ms) "set KafkaTopic/orders spec.config[\"retention.ms\"]=" ms

typedef struct Story {
        const char *kind, *name, *before, *after;
} Story;

static const Story stories[] = {
        {"Kafka", "c",
         "hosts-jbod; " BROKERS "replicas=4; reassign c-brokers-0; " BROKERS "replicas=3 & wait 4",
         "wait 60; expect-no-limits"},
        {"Kafka", "c",
         "pods-dual; down c-dual-1; set Kafka/c spec.kafka.config[\"num.io.threads\"]=4 & "
         "down c-dual-2 & wait 30",
         "heal; expect-no-limits"},
        {"KafkaNodePool", "brokers", "hosts-jbod; down c-brokers-1", "heal"},
        {"KafkaTopic", "orders", "hosts-dual; " RETENTION("6000000000") " & wait 0.01",
         "expect-no-limits"},
        {"KafkaUser", "ann", "hosts-dual; applications; watch", "wait 60"},
};

static void no_lost_record_does_harm(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);
        _cleanup_(mr_tree_freep) MrTree *slips = mr_tree_new_list();

        for (const Story *story = stories; story < stories + MR_ELEMENTS(stories); story++)
                for (const MrField *row = registry_find(sim->registry, story->kind)->status;
                     row->name; row++) {
                        _cleanup_free_ char *slip =
                                mr_strf("%s & forget %s/%s %s; %s; revert", story->before,
                                        story->kind, story->name, row->name, story->after);
                        if (row->if_lost)
                                mr_tree_append(slips, mr_tree_new_string(slip));
                }
        sim = sim_free(sim);
        assert_true(mr_tree_size(slips) > 80);
        assert_int_equal(slips_run(slips, (SlipOptions){1}), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {cmocka_unit_test(no_lost_record_does_harm)};

        return cmocka_run_group_tests(tests, NULL, NULL);
}
