/* The rules that the driver gives each remedy, with a row that only counts its calls. */

#include "operand-health.h"

#include "internal/tenants.h"
#include "model/facts-stored.h"
#include "plugins/kafka/remedies/remedies.h"
#include "sdk/verdict.h"

/* What the engine keeps between passes, and what the row is to find. */
typedef struct Bench {
        KafkaCluster cluster; /* first, so that the row finds the rest */
        MrTree *status, *saved, *watch;
        int64_t now_sec, acts, ends;
        RemedyNeed need;
        const char *obstacle, *off;
        bool cannot_save, cannot_end, is_paused, is_reviewed, waits_for_user;
} Bench;

static Bench *bench_of(const RemedyRun *run) {
        return (Bench *) (uintptr_t) run->cluster;
}

static RemedyFinding find(RemedyRun *run) {
        return (RemedyFinding){bench_of(run)->need, "it leaks",
                               mr_parts_own(run->cluster->parts, mr_tree_new_map()), "it is taped",
                               bench_of(run)->obstacle};
}

static void act(RemedyRun *run) {
        bench_of(run)->acts++;
}

static bool end(RemedyRun *run) {
        bench_of(run)->ends++;
        return !bench_of(run)->cannot_end;
}

static const Remedy tape = {"tape",          "Taped",        .lasts_sec = 30,
                            .rest_sec = 100, .gone_sec = 20, .tries = 2,
                            .find = find,    .act = act,     .end = end};

static MrFacts *facts_of(Bench *bench) {
        MrFacts *facts = facts_new(0, "test");
        _cleanup_(mr_tree_freep) MrTree *watch = mr_tree_new_map();

        mr_tree_set_int(watch, "now", bench->now_sec * 1000);
        mr_tree_set_bool(watch, "paused", bench->is_paused);
        if (bench->watch)
                mr_tree_set(watch, "last", TAKE(bench->watch));
        if (!bench->cannot_save) {
                mr_tree_free(bench->saved);
                bench->saved = mr_tree_copy(mr_tree_get(bench->status, MR_REMEDIES_KEY));
        }
        facts_store(facts, MR_WATCH_FACT, watch);
        facts_store(facts, MR_SAVED_REMEDIES_FACT, bench->saved);
        facts_remember(facts, MR_REVIEW_FACT, bench->is_reviewed ? "true" : NULL);
        return facts;
}

/* One pass each second. */
static void pass(Bench *bench, int64_t sec) {
        static const MrKind kind = {.name = "Kafka"};

        for (; sec > 0; sec--, bench->now_sec++) {
                _cleanup_(facts_freep) MrFacts *facts = facts_of(bench);
                _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
                _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();
                MrResource resource = {.kind = &kind, .ns = "default", .name = "c", .tree = tree};
                mr_tree_set(tree, "status", TAKE(bench->status));
                MrDesired out = {parts, mr_tree_new_map()};
                if (bench->off)
                        mr_pairs_set(mr_parts_arena(parts), &resource.annotations,
                                     MR_REMEDIES_OFF_ANNOTATION, bench->off);
                bench->cluster =
                        (KafkaCluster){&resource, NULL, facts, parts, mr_parts_arena(parts)};
                remedies_run((const Remedy *[]){&tape, NULL}, &bench->cluster, &out);
                bench->status = out.status;
                bench->watch = mr_tree_share(mr_parts_watch(parts));
                bench->waits_for_user = mr_tree_get_int(mr_tree_at(mr_parts_findings(parts), 0),
                                                        "verdict", 0) == MR_VERDICT_WAITING_FOR_YOU;
                bench->cluster = (KafkaCluster){};
        }
}

static void bench_done(Bench *bench) {
        mr_tree_free(bench->status);
        mr_tree_free(bench->saved);
        mr_tree_free(bench->watch);
}

#define BENCH(...) _cleanup_(bench_done) Bench bench = {.need = REMEDY_NEEDED, __VA_ARGS__}

static int64_t tries(const Bench *bench) {
        return mr_tree_int(mr_tree_find(bench->status, "remedies.tape.tries", false), 0);
}

static void a_fault_must_last_without_a_break(void **state _unused_) {
        BENCH();

        pass(&bench, 25);
        bench.need = REMEDY_UNKNOWN;
        pass(&bench, 1);
        bench.need = REMEDY_NEEDED;
        pass(&bench, 25);
        bench.watch = mr_tree_free(bench.watch); /* a new daemon */
        pass(&bench, 25);
        assert_int_equal(tries(&bench), 0);
        pass(&bench, 10);
        assert_int_equal(tries(&bench), 1);
        assert_true(bench.acts > 0);
}

static void an_unsaved_request_is_neither_done_nor_repeated(void **state _unused_) {
        BENCH(.cannot_save = true);

        pass(&bench, 500);
        assert_int_equal(tries(&bench), 1);
        assert_int_equal(bench.acts, 0);
}

static void tries_rest_and_are_bounded(void **state _unused_) {
        BENCH();

        pass(&bench, 120);
        assert_int_equal(tries(&bench), 1);
        pass(&bench, 100);
        assert_int_equal(tries(&bench), 2);
        assert_false(bench.waits_for_user);
        pass(&bench, 500);
        assert_int_equal(tries(&bench), 2);
        assert_true(bench.waits_for_user);
}

static void nothing_is_tried_against_a_hold(void **state _unused_) {
        for (int i = 0; i < 4; i++) {
                BENCH(.is_paused = i == 0, .is_reviewed = i == 1, .obstacle = i == 2 ? "no" : NULL,
                      .off = i == 3 ? "glue, tape" : NULL);
                pass(&bench, 200);
                assert_int_equal(tries(&bench), 0);
        }
}

static void a_paused_remedy_only_ends(void **state _unused_) {
        BENCH();

        pass(&bench, 40);
        bench.is_paused = bench.cannot_end = true;
        bench.acts = 0;
        pass(&bench, 200);
        bench.need = REMEDY_UNKNOWN;
        pass(&bench, 200);
        assert_int_equal(bench.acts + bench.ends, 0);
        bench.need = REMEDY_GONE;
        pass(&bench, 25);
        bench.need = REMEDY_UNKNOWN;
        pass(&bench, 25);
        assert_true(bench.ends > 25);
        assert_int_equal(tries(&bench), 1);
        bench.cannot_end = false;
        pass(&bench, 1);
        assert_int_equal(tries(&bench), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_fault_must_last_without_a_break),
                cmocka_unit_test(an_unsaved_request_is_neither_done_nor_repeated),
                cmocka_unit_test(tries_rest_and_are_bounded),
                cmocka_unit_test(nothing_is_tried_against_a_hold),
                cmocka_unit_test(a_paused_remedy_only_ends),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
