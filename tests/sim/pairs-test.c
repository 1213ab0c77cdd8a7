/* Each two kinds of long work meet, in both orders, and each kind is paused and undone.
 * MILLRACE_SIM_TEST='Upgrade, then Moves' plays one case. With MILLRACE_SIM_SEED set, a failure
 * prints its events. MILLRACE_QUICK plays only those in `quick`. */

#include <glob.h>

#include "approvals.h"
#include "base/file.h"
#include "pairs-kinds.h"
#include "relocation.h"

#define N_WORKS MR_ELEMENTS(works)
#define HOLD_SEC 12

/* The work of the row is under way, and a user asks for that of the column.
 *
 *      W   The second waits for the first.
 *      B   Both wait, and the user is told to ask for the second only after the first.
 *      N   It waits because it needs what the first brings about. `holdsUp` does not list that.
 *      R   The second waits. One is part of a relocation, so two daemons play them.
 *      S   The second waits. One is the stop of the cluster, which lasts until a start.
 *      .   Both go on.
 *      ,   The second waits only while a node is not ready, or is due to restart.
 *
 * These are not played, because no world has Strimzi, and that of a relocation has only one kind of
 * cluster. Moves and a hand-back have a test of their own.
 *
 *      w   The second waits.
 *      n   The same, but `holdsUp` does not list that.
 *      s   Both go on.
 *
 * These cannot meet:
 *
 *      f   The second begins with a cluster that millrace does not run, and the first needs one
 *          that it runs.
 *      k   One needs ZooKeeper, and the other KRaft.
 *      d   Voters change only in a quorum that is dynamic already.
 *      t   The first begins only when the traffic is secured, or the quorum is dynamic.
 *      r   A take-back is only the undo of a hand-over.
 *      p   One exists only on hosts, and the other only on Kubernetes. */
static const char *const matrix[N_WORKS] = {
        /*                   Mo Mi Ad TO HB Up Vo DQ ST ZS ZT CA HO TB Jo St */
        /* Moves         */ "-  W  f  f  w  .  .  .  .  .  .  .  w  r  f  S",
        /* Migration     */ "W  -  f  f  w  W  W  k  t  W  t  .  w  r  f  S",
        /* Adoption      */ "W  W  -  w  w  B  W  W  W  W  W  W  w  r  f  S",
        /* TakeOver      */ "w  w  w  -  w  w  w  w  p  w  p  w  w  r  f  n",
        /* HandBack      */ "w  w  w  w  -  w  w  w  p  w  p  w  w  r  f  n",
        /* Upgrade       */ ".  W  f  f  s  -  .  W  .  .  .  .  R  r  f  S",
        /* Voters        */ ",  k  f  f  s  .  -  d  t  k  k  .  R  r  f  S",
        /* DynamicQuorum */ ".  k  f  f  s  .  .  -  t  k  k  .  n  r  f  S",
        /* SecureTraffic */ ".  W  f  p  p  .  N  W  -  .  .  .  n  r  f  S",
        /* ZooKeeperSize */ ".  W  f  f  s  .  k  k  .  -  .  .  k  r  f  S",
        /* ZooKeeperTls  */ ",  W  f  p  p  .  k  k  .  .  -  .  k  r  f  S",
        /* CaKey         */ ".  .  f  f  s  .  .  .  .  .  .  -  R  r  f  S",
        /* HandOver      */ "w  k  f  f  w  R  R  t  t  k  k  R  -  r  f  n",
        /* TakeBack      */ "n  k  f  f  w  R  R  t  t  k  k  R  r  -  f  n",
        /* Join          */ "n  k  f  f  w  R  R  t  t  k  k  R  n  r  -  n",
        /* Stop          */ "S  S  f  f  w  S  S  S  S  S  S  S  w  r  f  -",
};

static const char quick[] =
        "Moves, then (Migration|HandBack|Stop)|Stop, then CaKey|Migration, then (Moves|Upgrade)|"
        "Adoption, then (Moves|Migration)|Upgrade, then DynamicQuorum|"
        "(Moves|Migration|Adoption|Upgrade|Voters|CaKey) is paused|"
        "(Moves|Adoption|Upgrade) is undone|a leftover undo .*|each kind .*";

typedef struct Case {
        const Work *first, *second;
        char name[64];
        Sim *sim;
} Case;

static char cell(const Work *first, const Work *second) {
        return matrix[first - works][3 * (second - works)];
}

static Sim *begin_cluster(Case *c) {
        const Traits traits = c->first->needs | c->second->needs;
        Sim *sim = c->sim = cluster_new(traits);

        if (traits & ADOPTED && c->first != &works[ADOPTION]) {
                adopt(sim);
                complete(sim, &works[ADOPTION]);
                settle(sim);
        }
        return sim;
}

/* Returns a cluster in which the first work is held in its middle. */
static Sim *begin_case(Case *c) {
        Sim *sim = begin_cluster(c);

        hold(sim, c->first, true);
        c->first->ask(sim);
        reach(sim, c->first, UNDER_WAY);
        return sim;
}

/* A text that the user has not read before must have these words. */
static void expect_told(Sim *sim, const MrTree *before, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *texts = read_texts(sim);
        _cleanup_free_ char *pattern = mr_strf(".*(%s).*", words),
                            *what = mr_strf("nothing new says \"%s\"", words);
        bool is_there = false;

        for (size_t i = 0; i < mr_tree_size(texts); i++)
                is_there |= !mr_tree_get(before, mr_tree_key(texts, i)) &&
                            mr_matches(mr_tree_key(texts, i), pattern);
        expect(sim, is_there, what);
}

/* --- pairs */

/* Whether the second begins before the first has ended, or the time has. */
static bool overtakes(const Case *c, uint64_t sec, bool finishes) {
        Sim *sim = c->sim;

        for (const uint64_t limit = sim->now + sec * SIM_SEC;
             sim->now < limit && !sim->violation && c->first->stage(sim) != DONE;
             sim_run(sim, TICK)) {
                if (c->second->stage(sim) != NOT_BEGUN)
                        return true;
                if (finishes && c->first->stage(sim) == AWAITS_FINISH) {
                        request(sim, "finish");
                        finishes = false;
                }
        }
        return false;
}

/* A migration ends with a static quorum, whose voters cannot change. */
static void leave_static_quorum(Sim *sim) {
        patch(sim,
              "metadata: {annotations: {millrace.io/quorum: dynamic, strimzi.io/kraft: null}}\n"
              "spec: {zookeeper: null, kafka: {version: 4.3.1}}");
}

static void play_pair(void **state) {
        Case *c = *state;
        const char expected = cell(c->first, c->second);
        const bool waits = strchr("WBN", expected);
        Sim *sim = begin_case(c);
        _cleanup_(mr_tree_freep) MrTree *before = read_texts(sim);

        c->second->ask(sim);
        bool has_begun = overtakes(c, HOLD_SEC, false);
        expect(sim, c->first->stage(sim) != DONE, "the first is not held in its middle");
        if (waits && !has_begun)
                expect_told(sim, before, c->first->words);
        if (expected == 'B') {
                expect_told(sim, before, "set spec.kafka.version to that until");
                patch(sim, "spec: {kafka: {version: 4.3.1}}");
                complete(sim, c->first);
                c->second->ask(sim);
        }
        hold(sim, c->first, false);
        has_begun = has_begun || overtakes(c, PATIENCE_SEC, true);
        expect(sim, expected == ',' || has_begun != waits,
               waits ? "the second does not wait" : "the second waits");
        complete(sim, c->first);
        if (c->first == &works[MIGRATION] && c->second == &works[VOTING])
                leave_static_quorum(sim);
        /* An adoption does not record which brokers the spec has had. */
        if (c->first == &works[ADOPTION] && c->second == &works[MOVES]) {
                sim_run(sim, HOLD_SEC * SIM_SEC);
                expect(sim, sim_approve(sim, "Kafka", "c", "EmptyBroker"), "no approval is listed");
        }
        complete(sim, c->second);
        settle(sim);
}

static void a_hand_back_stops_no_node_until_the_moves_have_ended(void **state) {
        Case *c = *state;
        Sim *sim = begin_case(c);
        const SimProcess *broker = process_find(sim->kafka, "c-main-0");
        _cleanup_(mr_tree_freep) MrTree *before = read_texts(sim);

        annotate(sim, "millrace.io/take-over", "undo");
        sim_run(sim, HOLD_SEC * SIM_SEC);
        expect_told(sim, before, c->first->words);
        hold_copies(sim, false);
        for (int i = 0; i < PATIENCE_SEC && !broker->has_ended; i++) {
                (void) sim_approve(sim, "Kafka", "c", "HandBack");
                sim_run(sim, SIM_SEC);
        }
        expect(sim, broker->has_ended, "the hand-back does not begin");
        expect(sim, stage_of_moves(sim) == DONE, "the hand-back does not wait");
}

/* --- with the stop of the cluster */

static size_t count_disabled(const Sim *sim) {
        size_t n = 0;

        MR_TREE_EACH (instance, sim->instances)
                n += mr_tree_get(instance, "unit") && !mr_tree_get_bool(instance, "enabled", true);
        return n;
}

static void play_before_stop(void **state) {
        Case *c = *state;
        Sim *sim = begin_case(c);

        annotate(sim, "millrace.io/stop", "default/c");
        sim_run(sim, HOLD_SEC * SIM_SEC);
        expect(sim, count_disabled(sim) == 0, "the stop does not wait");
        expect_told(sim, NULL, "the stop of the cluster waits: .* ends first");
        hold(sim, c->first, false);
        if (!c->first->hold)
                complete(sim, c->first);
        sim_run(sim, PATIENCE_SEC * SIM_SEC);
        expect_told(sim, NULL, "the cluster is stopped");
        /* Only running nodes show the stage. */
        annotate(sim, "millrace.io/stop", "null");
        for (size_t i = 0; i < sim->n_nodes; i++)
                for (int sec = 0; sec < PATIENCE_SEC && sim->nodes[i]->state != SIM_RUNNING; sec++)
                        sim_run(sim, SIM_SEC);
        expect(sim, c->first->stage(sim) == DONE, "the stop came before the end of the first");
        settle(sim);
}

static void play_while_stopped(void **state) {
        Case *c = *state;
        Sim *sim = begin_cluster(c);

        annotate(sim, "millrace.io/stop", "default/c");
        sim_run(sim, HOLD_SEC * SIM_SEC);
        const size_t before = sim->n_actions;
        hold(sim, c->second, false);
        c->second->ask(sim);
        sim_run(sim, HOLD_SEC * SIM_SEC);
        expect(sim, sim->n_actions == before && count_disabled(sim) > 0,
               "the second does not wait");
        annotate(sim, "millrace.io/stop", "null");
        sim_run(sim, HOLD_SEC * SIM_SEC);
        complete(sim, c->second);
        settle(sim);
}

/* --- with two daemons. Both kinds of work are asked of the one on the host. */

static void play_before_hand_over(void **state) {
        const Work *first = ((Case *) *state)->first;
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        if (first == &works[UPGRADE])
                patch(m.target.sim, "spec: {kafka: {version: 4.4.0}}");
        hold(m.sim, first, true);
        first->ask(m.sim);
        reach(m.sim, first, UNDER_WAY);
        drive(&m, &m.source, "Checking|Freezing");
        run(&m, 60);
        expect(m.sim, m.n_marks == 0, "the hand-over does not wait");
        expect_told(m.sim, NULL, "the relocation cannot begin");
        hold(m.sim, first, false);
        drive(&m, &m.source, "HandedOver");
        expect(m.sim, first->stage(m.sim) == DONE, "the hand-over begins too early");
}

static void play_during_relocation(void **state) {
        const Case *c = *state;
        const bool joins = mr_streq(c->first->name, "Join");
        _cleanup_move_ m;

        begin(&m, !joins, COMBINED, 1);
        drive(&m, &m.target, "AwaitingFinish");
        if (mr_streq(c->first->name, "TakeBack")) {
                hold_copies(m.sim, true);
                request(m.target.sim, "undo");
                drive(&m, &m.source, "Returning");
        }
        c->second->ask(m.sim);
        run(&m, 60);
        expect(m.sim, c->second->stage(m.sim) == NOT_BEGUN, "the second does not wait");
        hold_copies(m.sim, false);
        request(m.target.sim, joins ? "finish" : "undo");
        drive(&m, joins ? &m.target : &m.source, "None");
        reach(m.sim, c->second, UNDER_WAY);
}

/* --- verbs */

static void expect_described(Sim *sim, const Work *work) {
        _cleanup_(mr_tree_freep) MrTree *answer = sim_describe(sim, "Kafka", "c");
        const MrTree *entry =
                mr_tree_element(mr_tree_get(answer, "procedures"), "kind", work->name);

        expect(sim, mr_tree_get_bool(entry, "isPaused", false), "it is not described as paused");
        for (const Work *other = works; other < works + N_WORKS; other++) {
                _cleanup_free_ char *what = mr_strf("holdsUp is wrong about %s", other->name);
                if (strchr("WBw.,s", cell(work, other)))
                        expect(sim,
                               mr_tree_has_string(mr_tree_get(entry, "holdsUp"), other->as_held) ==
                                       !!strchr("WBw", cell(work, other)),
                               what);
        }
}

/* Each kind would reach its end, or its last step, in less than this pause. */
static void play_pause(void **state) {
        Case *c = *state;
        Sim *sim = begin_case(c);

        request(sim, "pause");
        hold(sim, c->first, false);
        sim_run(sim, 60 * SIM_SEC);
        expect(sim, c->first->stage(sim) == UNDER_WAY, "it goes on despite the pause");
        for (size_t i = 0; i < sim->n_nodes; i++)
                expect(sim, sim->nodes[i]->unwell_since == 0, "the pause leaves a node down");
        expect_described(sim, c->first);
        request(sim, "null");
        complete(sim, c->first);
        settle(sim);
}

/* Work without a record has no undo. The user edits the spec, as the warning says. */
static void play_undo(void **state) {
        Case *c = *state;
        Sim *sim = begin_case(c);
        _cleanup_(mr_tree_freep) MrTree *before = read_texts(sim);

        request(sim, "undo");
        if (c->first <= &works[HAND_BACK]) {
                reach(sim, c->first, NOT_BEGUN);
                sim_run(sim, 60 * SIM_SEC);
                expect(sim, c->first->stage(sim) == NOT_BEGUN, "it begins again");
                request(sim, "null");
                c->first->ask(sim);
        } else {
                sim_run(sim, 5 * SIM_SEC);
                expect_told(sim, before, "goes on despite the undo");
        }
        hold(sim, c->first, false);
        complete(sim, c->first);
        settle(sim);
}

static void a_leftover_finish_does_not_finish_a_later_migration(void **state) {
        Case *c = *state;
        Sim *sim = begin_case(c);

        complete(sim, &works[ADOPTION]);
        migrate(sim);
        reach(sim, &works[MIGRATION], AWAITS_FINISH);
        sim_run(sim, 60 * SIM_SEC);
        expect(sim, !mr_tree_get(sim->migration, "final"), "the migration has lost its way back");
}

static void a_leftover_undo_lets_an_upgrade_run_and_tells_why_moves_wait(void **state) {
        Case *c = *state;
        Sim *sim = begin_case(c);

        request(sim, "undo");
        reach(sim, &works[MIGRATION], NOT_BEGUN);
        annotate(sim, "strimzi.io/kraft", "null");
        sim_delete(sim, "KafkaNodePool", "controller");
        upgrade(sim);
        complete(sim, &works[UPGRADE]);
        _cleanup_(mr_tree_freep) MrTree *before = read_texts(sim);
        scale_down(sim);
        sim_run(sim, HOLD_SEC * SIM_SEC);
        expect_told(sim, before, "'millctl procedure resume'");
        request(sim, "null");
        complete(sim, &works[MOVES]);
        settle(sim);
}

/* --- the list */

/* The plugins hide their symbols, so this counts the definitions in the sources. */
static void each_kind_of_work_has_a_row(void **state _unused_) {
        _cleanup_free_ char *pattern = mr_strf("%s/{daemon,plugins,platforms}/{*,*/*,*/*/*}/*.c",
                                               getenv("MILLRACE_SOURCE") ?: ".");
        size_t n = 0;
        glob_t files;

        assert_int_equal(glob(pattern, GLOB_BRACE, NULL, &files), 0);
        for (size_t i = 0; i < files.gl_pathc; i++) {
                _cleanup_buf_ MrBuf text = {};
                assert_true(read_file_capped(files.gl_pathv[i], 1 << 20, &text, NULL) >= 0);
                for (const char *at = mr_buf_text(&text); (at = strstr(at, "MR_WORK(")); at++)
                        n++;
        }
        globfree(&files);
        if (n != N_WORKS)
                fail_msg("the sources have %zu kinds of work, and pairs-kinds.h has %zu", n,
                         N_WORKS);
        for (size_t i = 0; i < N_WORKS; i++)
                if (strlen(matrix[i] ?: "") != 3 * N_WORKS - 2)
                        fail_msg("the row of %s in the matrix is not complete", works[i].name);
}

typedef struct Cases {
        Case cases[N_WORKS * (N_WORKS + 2)];
        struct CMUnitTest tests[N_WORKS * (N_WORKS + 2)];
        size_t n;
} Cases;

static int free_world(void **state) {
        Case *c = *state;

        c->sim = sim_free(c->sim);
        return 0;
}

static void add(Cases *all, CMUnitTestFunction test, size_t first, size_t second, char *take_name) {
        _cleanup_free_ char *name = take_name;
        Case *c = &all->cases[all->n];

        if (getenv("MILLRACE_QUICK") && !mr_matches(name, quick))
                return;
        *c = (Case){&works[first], &works[second]};
        (void) snprintf(c->name, sizeof(c->name), "%s", name);
        all->tests[all->n++] = (struct CMUnitTest){c->name, test, NULL, free_world, c};
}

int main(void) {
        Cases all = {};

        for (size_t i = 0; i < N_WORKS; i++) {
                if (!works[i].ask)
                        continue;
                add(&all, play_pause, i, i, mr_strf("%s is paused", works[i].name));
                add(&all, play_undo, i, i, mr_strf("%s is undone", works[i].name));
                for (size_t k = 0; k < N_WORKS; k++)
                        if (strchr("WBN.,", cell(&works[i], &works[k])))
                                add(&all, play_pair, i, k,
                                    mr_strf("%s, then %s", works[i].name, works[k].name));
        }
        for (size_t i = 0; i < N_WORKS; i++)
                for (size_t k = 0; k < N_WORKS; k++)
                        if (cell(&works[i], &works[k]) == 'R')
                                add(&all,
                                    works[i].ask ? play_before_hand_over : play_during_relocation,
                                    i, k, mr_strf("%s, then %s", works[i].name, works[k].name));
                        else if (cell(&works[i], &works[k]) == 'S')
                                add(&all, works[i].ask ? play_before_stop : play_while_stopped, i,
                                    k, mr_strf("%s, then %s", works[i].name, works[k].name));
        add(&all, each_kind_of_work_has_a_row, 0, 0, mr_strdup("each kind of work has a row"));
        add(&all, a_hand_back_stops_no_node_until_the_moves_have_ended, MOVES, HAND_BACK,
            mr_strdup("Moves, then HandBack"));
        add(&all, a_leftover_finish_does_not_finish_a_later_migration, ADOPTION, MIGRATION,
            mr_strdup("a leftover finish does not finish a later migration"));
        add(&all, a_leftover_undo_lets_an_upgrade_run_and_tells_why_moves_wait, MIGRATION, MOVES,
            mr_strdup("a leftover undo lets an upgrade run, and tells why moves wait"));
        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return _cmocka_run_group_tests("pairs", all.tests, all.n, NULL, NULL);
}
