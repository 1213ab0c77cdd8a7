/* Producers fill the disks of three hosts. The test has its own account of the disks, and of the
 * quota that Kafka would give each client. Each partition is on all three brokers. */

#include "tenant-cluster.h"

#include <math.h>
#include <sys/param.h>

#include "backups.h"
#include "kafka/trees.h"
#include "several-hosts.h"
#include "sim/world/clocks.h"
#include "sim/world/producers.h"

#define MIB (INT64_C(1) << 20)
#define GIB (INT64_C(1) << 30)
#define BROKERS 3
#define PAUSE ANNOTATION("strimzi.io/pause-reconciliation", "true")
#define SLOWED "status.remedies.slow-producers"

typedef struct Client {
        const char *user, *id;
        double wish;  /* bytes a second to all brokers */
        double quota; /* before any remedy */
} Client;

typedef struct World {
        Sim *sim;
        int64_t size, topic, other[BROKERS];
        int64_t missing[BROKERS];      /* what a broker has yet to copy of the topic */
        int64_t other_rate, retention; /* what another program writes; 0: all is kept */
        Client clients[4];
        MrTree *rates; /* before any remedy */
        size_t n_changes, crash_at;
        MrTree *last;
        bool may_be_full;
} World;

static World world;

/* The order is that of Kafka's documentation. */
static double quota_of(const MrTree *rates, const Client *client) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *users[] = {mr_arena_strf(arena, "\"%s\"", client->user), "null", NULL},
                   *ids[] = {mr_arena_strf(arena, "\"%s\"", client->id), "null", NULL};

        for (size_t i = 0; i < 8; i++) {
                const char *user = users[i / 3], *id = ids[i % 3],
                           *key = !user ? mr_arena_strf(arena, "{\"client-id\":%s}", id)
                                  : !id ? mr_arena_strf(arena, "{\"user\":%s}", user)
                                        : mr_arena_strf(arena, "{\"client-id\":%s,\"user\":%s}", id,
                                                        user);
                if (mr_tree_get(rates, key) && (*client->id || !id))
                        return mr_tree_real(mr_tree_get(rates, key), 0);
        }
        return INFINITY;
}

static double quota_now(const char *user, const char *id) {
        _cleanup_(mr_tree_freep) MrTree *rates = sim_producers(world.sim);

        return quota_of(rates, &(Client){user, id});
}

static MrTree *claim_of(int broker) {
        _cleanup_free_ char *name = mr_strf("data-c-a-%d", broker);

        return mr_tree_get(world.sim->claims, name);
}

static SimNode *node_of(int broker) {
        _cleanup_free_ char *name = mr_strf("c-a-%d", broker);

        return sim_node(world.sim, name);
}

static int64_t free_on(int broker) {
        const int64_t left = world.size - world.topic + world.missing[broker] -
                             world.other[broker] - mr_tree_get_int(claim_of(broker), "reserve", 0);

        return left > 0 ? left : 0;
}

static void see_disks(Sim *sim _unused_, const MrProbe *probe, MrTree *view) {
        for (int i = 0; i < BROKERS; i++) {
                if (!claim_of(i) || !sim_node_answers(node_of(i)))
                        continue;
                MrTree *space = mr_tree_need_map(
                        mr_tree_need_map(mr_tree_need_map(view, "space"), NUMBER_KEY(i)), "/data");
                mr_tree_set_int(space, "size", world.size);
                mr_tree_set_int(space, "free", free_on(i));
                if (mr_strings_has(&probe->also, "topic_bytes"))
                        sim_producers_see_bytes(view, i, world.topic - world.missing[i]);
        }
        if (world.sim->lapsed && mr_tree_get(view, "producers"))
                mr_tree_set(view, "producers", mr_tree_copy(world.rates));
}

/* A broker exits on a full disk, and does not start there. */
static void review_disk(int broker) {
        if (!claim_of(broker))
                return;
        MrTree *space = mr_tree_need_map(claim_of(broker), "space");
        SimNode *node = node_of(broker);
        const bool is_full = free_on(broker) == 0;

        mr_tree_set_int(space, "size", world.size);
        mr_tree_set_int(space, "free", free_on(broker));
        if (is_full && !world.may_be_full)
                sim_violated(world.sim, "the disk of broker %d is full", broker);
        if (is_full == node->is_broken)
                return;
        node->is_broken = is_full;
        if (is_full)
                sim_node_down(world.sim, node, SIM_FAILED);
        else
                sim_node_start(world.sim, node);
        sim_host_changed(world.sim);
}

static void tick(void) {
        _cleanup_(mr_tree_freep) MrTree *rates = sim_producers(world.sim);

        for (const Client *client = world.clients; client->user; client++) {
                if (quota_of(rates, client) > client->quota)
                        sim_violated(world.sim, "%s gets more than before", client->user);
                world.topic += (int64_t) MIN(client->wish, BROKERS * quota_of(rates, client));
        }
        if (world.retention > 0 && world.sim->now / SIM_SEC % 20 == 0 &&
            world.topic > world.retention)
                world.topic = world.retention;
        for (int i = 0; i < BROKERS; i++) {
                world.other[i] += world.other_rate;
                review_disk(i);
        }
}

/* A step is a change of the records, of a quota or of a reserve. */
static void crash_if_due(void) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(world.sim, "Kafka", "c");
        MrTree *now = mr_tree_new_list();

        mr_tree_append(now, sim_producers(world.sim));
        mr_tree_append(now, mr_tree_copy(mr_tree_get(status, "remedies")));
        mr_tree_append(now, mr_tree_copy(mr_tree_get(claim_of(1), "reserve")));
        if (!mr_tree_equal(now, world.last) && ++world.n_changes == world.crash_at)
                sim_crash(world.sim);
        mr_tree_free(world.last);
        world.last = now;
}

static void run(int sec) {
        for (int i = 0; i < sec; i++) {
                for (int part = 0, n = world.crash_at > 0 ? 5 : 1; part < n; part++) {
                        sim_run(world.sim, SIM_SEC / (unsigned) n);
                        if (world.crash_at > 0)
                                crash_if_due();
                }
                tick();
                assert_well(world.sim);
        }
}

static bool has_own_rates(void) {
        _cleanup_(mr_tree_freep) MrTree *rates = sim_producers(world.sim);

        return mr_tree_equal(rates, world.rates);
}

static const char *status_at(const char *path) {
        return stored(world.sim, "Kafka", "c", path);
}

#define RUN_UNTIL(sec, condition)                                                                  \
        for (int waited = 0; !(condition); waited++, run(1))                                       \
                if (waited == (sec))                                                               \
        fail_msg("no %s: %s", #condition, status_at("status.remedies"))

static void note_own_rates(void) {
        mr_tree_free(world.rates);
        world.rates = sim_producers(world.sim);
        for (Client *client = world.clients; client->user; client++)
                client->quota = quota_of(world.rates, client);
}

static int end(void **state _unused_) {
        sim_free(world.sim);
        mr_tree_free(world.rates);
        mr_tree_free(world.last);
        world = (World){};
        sim_clocks = (SimClocks){};
        return 0;
}

/* The user shop has a quota from its resource, and the user batch one that was set by hand. */
static int begin(void **state _unused_) {
        world = (World){sim_new(7), 2 * GIB,
                        .clients = {{"ANONYMOUS", "flood"}, {"shop", "till"}, {"batch", "night"}}};
        Sim *sim = world.sim;

        sim->start_usec = 600 * SIM_MSEC;
        sim->catch_up_usec = 200 * SIM_MSEC;
        sim->on_look = see_disks;
        start_hosts(sim, BROKERS, true);
        apply_spec(sim, &(Spec){COMBINED, .voters = BROKERS});
        sim_patch(sim, "Kafka", "c", "spec: {entityOperator: {userOperator: {}}}");
        put(sim, USER, "shop", "quotas: {producerByteRate: 4194304, consumerByteRate: 5000}");
        must_settle(sim, 300);
        sim_producers_alter(sim, "{\"client-id\":\"night\",\"user\":\"batch\"}", "3000001");
        sim_run(sim, 61 * SIM_SEC);
        note_own_rates();
        assert_int_equal(mr_tree_size(world.rates), 2);
        return 0;
}

static void flood(double bytes) {
        for (Client *client = world.clients; client->user; client++)
                client->wish = bytes;
}

static void flood_until_slowed(void) {
        flood(4 * MIB);
        RUN_UNTIL(200, quota_now("shop", "till") < MIB);
}

static void assert_rates_return(void) {
        RUN_UNTIL(300, has_own_rates());
        flood(0);
        RUN_UNTIL(300, !*status_at("status.remedies"));
        run(70);
        assert_true(has_own_rates());
        assert_string_equal(in_kafka(world.sim, "Quota", "shop", "consumer_byte_rate"), "5000");
        assert_ready(world.sim, USER, "shop");
}

static void make_room(void) {
        world.size += 4 * GIB;
}

static void producers_that_never_stop_fill_no_disk_and_get_their_speed_back(void **state _unused_) {
        _cleanup_buf_ MrBuf metrics = {};

        flood_until_slowed();
        assert_true(is_told(world.sim, "ProducersSlowed", "grew most: logs"));
        sim_metrics(world.sim, &metrics);
        assert_has(mr_buf_text(&metrics), "claim=\"data-c-a-0\",topics=\"logs\"} ");
        run(2700);
        assert_true(quota_now("CN=c-kafka,O=io.strimzi", "tiers") > GIB);
        assert_true(quota_now("CN=cluster-operator,O=io.strimzi", "millrace") > GIB);
        assert_true(quota_now("other", "") < MIB);
        assert_has(status_at("status.verdict"), "WaitingForYou");
        assert_true(is_told(world.sim, "ProducersSlowed", "transactions and records"));
        assert_ready(world.sim, USER, "shop");
        make_room();
        assert_rates_return();
}

static void a_low_but_steady_volume_slows_no_producer(void **state _unused_) {
        for (int i = 0; i < BROKERS; i++)
                world.other[i] = world.size - 40 * MIB;
        flood(100);
        run(1300);
        assert_false(is_told(world.sim, "ProducersSlowed", ""));
        /* Retention keeps a minute of writes free. */
        for (int i = 0; i < BROKERS; i++)
                world.other[i] = world.size - 250 * MIB;
        world.retention = 10 * MIB;
        flood(0.3 * MIB);
        run(120);
        flood(0.7 * MIB);
        run(700);
        assert_false(is_told(world.sim, "ProducersSlowed", ""));
}

static void another_program_that_fills_a_disk_slows_no_producer(void **state _unused_) {
        flood(1000);
        world.other_rate = 10 * MIB;
        run(90);
        flood(MIB);
        run(60);
        assert_false(is_told(world.sim, "ProducersSlowed", ""));
}

/* Kafka mutes a client for as long as it was above its quota, in a window of up to 11 seconds. */
static void the_first_step_mutes_no_client_beyond_its_timeout(void **state _unused_) {
        world.size = 16 * GIB;
        world.clients[0].wish = 40 * MIB * BROKERS / 2.0;
        RUN_UNTIL(200, !has_own_rates());
        run(2);
        assert_true((world.clients[0].wish / BROKERS / quota_now("ANONYMOUS", "flood") - 1) * 11 <
                    30);
}

static void the_quotas_end_when_the_file_of_another_program_is_gone(void **state _unused_) {
        for (int i = 0; i < BROKERS; i++)
                world.other[i] = world.size - 400 * MIB;
        flood(MIB);
        RUN_UNTIL(400, !has_own_rates());
        memset(world.other, 0, sizeof(world.other));
        RUN_UNTIL(300, has_own_rates());
}

/* To the other brokers, the target of a move looks the same. */
static void copy_onto_a_small_disk(void) {
        world.size = 100 * GIB;
        world.missing[0] = world.topic = 2 * GIB;
        world.other[0] = world.size - world.topic - 300 * MIB;
        run(700);
        for (; world.missing[0] > 0; world.missing[0] -= 16 * MIB)
                run(1);
}

static void a_broker_that_copies_replicas_slows_no_producer(void **state _unused_) {
        world.clients[0].wish = 1000;
        copy_onto_a_small_disk();
        run(70);
        assert_false(is_told(world.sim, "ProducersSlowed", ""));
        flood_until_slowed();
}

static void a_broker_with_old_metadata_does_not_end_the_record(void **state _unused_) {
        apply_pool(world.sim, "b", "broker", 1, 0);
        must_settle(world.sim, 300);
        flood_until_slowed();
        flood(0);
        world.sim->lapsed = "c-b-3";
        make_room();
        run(200);
        world.sim->lapsed = NULL;
        assert_rates_return();
}

static void the_quotas_end_when_the_producers_have_stopped(void **state _unused_) {
        flood_until_slowed();
        flood(0);
        assert_rates_return();
}

static void no_added_quota_hides_a_lower_one(void **state _unused_) {
        for (int i = 0; i < 2; i++) {
                if (i == 0)
                        sim_producers_alter(world.sim, "{\"client-id\":\"flood\"}", "20000");
                else
                        sim_patch(world.sim, "Kafka", "c",
                                  "spec: {kafka: {quotas: {type: kafka, producerByteRate: "
                                  "2000000}}}");
                sim_run(world.sim, 70 * SIM_SEC);
                note_own_rates();
                flood_until_slowed();
                run(300);
                assert_true(quota_now("other", "new") < MIB);
                world.topic = 0;
                assert_rates_return();
        }
}

static void a_quota_that_changes_meanwhile_keeps_its_new_value(void **state _unused_) {
        flood_until_slowed();
        world.clients[1].quota = world.clients[2].quota = 8 * MIB;
        put(world.sim, USER, "shop", "quotas: {producerByteRate: 8388608, consumerByteRate: 5000}");
        sim_producers_alter(world.sim, "{\"client-id\":\"night\",\"user\":\"batch\"}", "2097152");
        run(60);
        assert_true(quota_now("shop", "till") < MIB && quota_now("batch", "night") < MIB);
        mr_tree_set_int(world.rates, "{\"user\":\"shop\"}", 8 * MIB);
        mr_tree_set_int(world.rates, "{\"client-id\":\"night\",\"user\":\"batch\"}", 2 * MIB);
        make_room();
        assert_rates_return();
}

static void a_paused_cluster_is_not_slowed_but_gets_its_speed_back(void **state _unused_) {
        flood_until_slowed();
        sim_patch(world.sim, "Kafka", "c", PAUSE);
        const double rate = quota_now("shop", "till");
        run(150);
        assert_true(quota_now("shop", "till") == rate);
        make_room();
        RUN_UNTIL(300, has_own_rates());
        world.size = world.topic + GIB;
        run(60);
        assert_true(has_own_rates());
}

static void the_annotation_ends_the_remedy(void **state _unused_) {
        flood_until_slowed();
        sim_patch(world.sim, "Kafka", "c",
                  ANNOTATION("millrace.io/disabled-remedies", "slow-producers"));
        RUN_UNTIL(30, has_own_rates());
        run(30);
        assert_true(has_own_rates());
}

static void a_quota_plugin_gives_only_a_warning(void **state _unused_) {
        world.sim->has_cause_to_restart = true;
        sim_patch(world.sim, "Kafka", "c", "spec: {kafka: {quotas: {type: strimzi}}}");
        run(70);
        flood(4 * MIB);
        RUN_UNTIL(100, is_told(world.sim, "RemedyWaits", "quota plugin"));
        assert_true(has_own_rates());
}

/* The former values are lost with the record, and the user's resource waits for the review. */
static void quotas_without_a_record_end_after_a_restore(void **state _unused_) {
        Store *backup = back_up(world.sim);

        flood_until_slowed();
        flood(0);
        world.clients[1].quota = world.clients[2].quota = INFINITY;
        put_back(world.sim, backup);
        sim_start(world.sim);
        RUN_UNTIL(120, isinf(quota_now("ANONYMOUS", "flood")));
        assert_true(quota_now("shop", "till") >= 4 * MIB);
}

/* --- the reserve */

static void fill_one_disk(void) {
        world.may_be_full = true;
        world.other[1] += free_on(1);
}

static void a_full_broker_gets_half_of_its_reserve_once(void **state _unused_) {
        mr_tree_set_int(claim_of(1), "reserve", 100 * MIB);
        fill_one_disk();
        RUN_UNTIL(120, free_on(1) > 0);
        assert_true(quota_now("ANONYMOUS", "flood") < MIB);
        RUN_UNTIL(60, sim_node_answers(node_of(1)));
        fill_one_disk();
        run(900);
        assert_int_equal(mr_tree_get_int(claim_of(1), "reserve", 0), 50 * MIB);
        assert_true(is_told(world.sim, "RemedyExhausted", "free-reserve"));
        /* The other brokers have room, so a broker that stays down slows no producer. */
        assert_true(has_own_rates());
}

static void the_reserve_stays_while_producers_cannot_be_slowed(void **state _unused_) {
        sim_patch(world.sim, "Kafka", "c",
                  ANNOTATION("millrace.io/disabled-remedies", "slow-producers"));
        mr_tree_set_int(claim_of(1), "reserve", 100 * MIB);
        fill_one_disk();
        run(300);
        assert_int_equal(free_on(1), 0);
        assert_true(is_told(world.sim, "RemedyWaits", "not slowed"));
}

/* --- both remedies, with faults */

static void story(void (*fault)(int sec)) {
        mr_tree_set_int(claim_of(1), "reserve", 100 * MIB);
        flood(4 * MIB);
        for (int sec = 0; sec < 600; sec += 10) {
                if (sec == 400)
                        fill_one_disk();
                if (fault)
                        fault(sec);
                run(10);
        }
        RUN_UNTIL(300, mr_tree_get_int(claim_of(1), "reserve", 0) == 50 * MIB);
        assert_true(free_on(0) > 0);
        make_room();
        assert_rates_return();
        assert_int_equal(mr_tree_get_int(claim_of(1), "reserve", 0), 50 * MIB);
}

static void a_crash_after_each_step(void **state) {
        const size_t stride = getenv("MILLRACE_QUICK") ? 7 : 1;

        for (size_t step = 1;; step += stride) {
                world.crash_at = step;
                story(NULL);
                if (world.n_changes < step)
                        return assert_true(step > 10);
                (void) end(state);
                (void) begin(state);
        }
}

static void jump(int sec) {
        if (sec % 70 == 0)
                sim_clocks.daemon = sec % 140 == 0 ? 86400 : -86400;
        if (sec > 500)
                sim_clocks.daemon = 0;
}

static void a_wrong_clock_changes_nothing(void **state _unused_) {
        story(jump);
}

static void flap(int sec) {
        if (sec % 30 == 0)
                sim_machine_connect(world.sim, node_of(2)->machine, false,
                                    sec % 60 == 0 && sec < 500);
}

static void a_flapping_host_changes_nothing(void **state _unused_) {
        story(flap);
}

static void a_spare_replaces_a_host_while_the_producers_are_slowed(void **state _unused_) {
        Sim *sim = world.sim;
        SimMachine *dead = sim->machines[1], *spare = sim_machine_add(sim);

        sim_machine_enrol(sim, spare);
        sim_patch(sim, "Host", spare->name, "spec: {spareAfter: 1m}");
        flood_until_slowed();
        sim_machine_power(sim, dead, false);
        dead->is_replaced = sim->has_cause_to_restart = true;
        RUN_UNTIL(200, sim_machine_count(sim, spare) == 1);
        assert_false(has_own_rates());
        RUN_UNTIL(200, mr_streq(status_at("status.conditions[Ready].status"), "True"));
        make_room();
        assert_rates_return();
        assert_well(sim);
}

#define FILLING(f) cmocka_unit_test_setup_teardown(f, begin, end)

int main(void) {
        const struct CMUnitTest tests[] = {
                FILLING(producers_that_never_stop_fill_no_disk_and_get_their_speed_back),
                FILLING(a_spare_replaces_a_host_while_the_producers_are_slowed),
                FILLING(a_low_but_steady_volume_slows_no_producer),
                FILLING(another_program_that_fills_a_disk_slows_no_producer),
                FILLING(the_first_step_mutes_no_client_beyond_its_timeout),
                FILLING(the_quotas_end_when_the_file_of_another_program_is_gone),
                FILLING(a_broker_that_copies_replicas_slows_no_producer),
                FILLING(a_broker_with_old_metadata_does_not_end_the_record),
                FILLING(the_quotas_end_when_the_producers_have_stopped),
                FILLING(no_added_quota_hides_a_lower_one),
                FILLING(a_quota_that_changes_meanwhile_keeps_its_new_value),
                FILLING(a_paused_cluster_is_not_slowed_but_gets_its_speed_back),
                FILLING(the_annotation_ends_the_remedy),
                FILLING(a_quota_plugin_gives_only_a_warning),
                FILLING(quotas_without_a_record_end_after_a_restore),
                FILLING(a_full_broker_gets_half_of_its_reserve_once),
                FILLING(the_reserve_stays_while_producers_cannot_be_slowed),
                FILLING(a_wrong_clock_changes_nothing),
                FILLING(a_flapping_host_changes_nothing),
                FILLING(a_crash_after_each_step),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
