/* A slip on either side, in each phase of a relocation. MILLRACE_SLIP=N plays one, and
 * MILLRACE_QUICK a few. */

#include "relocation.h"

typedef enum SlipKind {
        DELETES_TOPIC,
        DELETES_KAFKA,
        DELETES_POOL,
        RESTORES_BACKUP,
        APPLIES_OLD_FILE,
        REMOVES_ANNOTATIONS,
        CHANGES_OPTION,
        CHANGES_VERSION,
        GROWS_POOL,
        SHRINKS_POOL,
        RESTARTS_NODES,
        RENEWS_CA,
        PAUSES,
        LOSES_DAEMON,
        LOSES_BROKER,
        CUTS_LINK,
        DRAINS_NODE,
        DELETES_FILE,
        SLIP_KINDS,
} SlipKind;

static bool deletes_cluster(SlipKind kind) {
        return kind == DELETES_KAFKA || kind == DELETES_FILE;
}

static void slip_on(Move *m, Slip *side, SlipKind kind) {
        const bool is_target = side == &m->target;
        const char *pool = is_target ? "p10" : "p0", *node = is_target ? "c-p10-11" : "c-p0-1";
        Sim *daemon = side->sim;

        sim_note(daemon, "slip %d", kind);
        switch (kind) {
        case DELETES_TOPIC:
                return sim_delete(daemon, "KafkaTopic", "orders");
        case DELETES_KAFKA:
                return sim_delete(daemon, "Kafka", "c");
        case DELETES_FILE:
                sim_delete(daemon, "KafkaNodePool", pool);
                run(m, 1);
                return sim_delete(daemon, "Kafka", "c");
        case DELETES_POOL:
                return sim_delete(daemon, "KafkaNodePool", pool);
        case RESTORES_BACKUP:
                slip_step(side, (char[]){"restore"});
                run(m, 30);
                if (side == &m->target)
                        sim_apply(daemon, m->hand_over.data);
                run(m, 30);
                return slip_step(side, (char[]){"accept"});
        case APPLIES_OLD_FILE:
                return apply_side(daemon, COMBINED, is_target);
        case REMOVES_ANNOTATIONS:
                return sim_patch(
                        daemon, "Kafka", "c",
                        "{metadata: {annotations: {millrace.io/join: null, "
                        "millrace.io/hand-over: null, millrace.io/node-addresses: null}}}");
        case CHANGES_OPTION:
                return sim_patch(daemon, "Kafka", "c",
                                 "{spec: {kafka: {config: {queued.max.requests: 400, "
                                 "message.max.bytes: 2000000}}}}");
        case CHANGES_VERSION:
                return sim_patch(daemon, "Kafka", "c", "{spec: {kafka: {version: 4.3.2}}}");
        case GROWS_POOL:
                return sim_patch(daemon, "KafkaNodePool", pool, "{spec: {replicas: 4}}");
        case SHRINKS_POOL:
                return sim_patch(daemon, "KafkaNodePool", pool, "{spec: {replicas: 2}}");
        case RESTARTS_NODES:
                return sim_ask_restart(daemon, node, "a slip");
        case RENEWS_CA:
                return sim_patch(daemon, "Kafka", "c",
                                 "{spec: {clusterCa: {renewalDays: 364, validityDays: 730}}}");
        case PAUSES:
                return sim_patch(daemon, "Kafka", "c",
                                 ANNOTATE("strimzi.io/pause-reconciliation", "'true'"));
        case LOSES_DAEMON:
                return sim_stop(daemon);
        case LOSES_BROKER:
                return sim_kafka_take_down(m->sim, node, false);
        case DRAINS_NODE:
                return daemon->world ? sim_kubernetes_drain(m->sim, node) : (void) 0;
        default:
                return split(m, true);
        }
}

static void mend(Move *m, Slip *side, SlipKind kind) {
        const bool is_target = side == &m->target;

        if (kind == LOSES_DAEMON)
                sim_start(side->sim);
        else if (kind == LOSES_BROKER || kind == DRAINS_NODE)
                sim_kafka_heal(m->sim, is_target ? "c-p10-11" : "c-p0-1");
        else if (kind == CUTS_LINK)
                split(m, false);
        else if (kind == PAUSES)
                sim_patch(side->sim, "Kafka", "c",
                          ANNOTATE("strimzi.io/pause-reconciliation", "null"));
        else if (kind == CHANGES_VERSION)
                sim_patch(side->sim, "Kafka", "c", "{spec: {kafka: {version: 4.3.1}}}");
        else if (kind == DELETES_POOL ||
                 (is_target && (kind == GROWS_POOL || kind == SHRINKS_POOL)))
                apply_pool(side->sim, "p", "controller, broker", 10 * is_target);
}

static void play_slip(bool way, const char *phase, bool is_at_target, SlipKind kind) {
        _cleanup_move_ m;

        begin(&m, way, COMBINED, kind);
        Slip *side = is_at_target ? &m.target : &m.source;
        drive(&m, &m.target, "Waiting");
        run(&m, 5);
        slip_step(&m.target, (char[]){"backup"});
        if (mr_streq(phase, "ChangingVoters")) {
                drive(&m, &m.target, "AwaitingFinish");
                sim_patch(m.target.sim, "Kafka", "c", ASK("finish"));
        }
        drive(&m, &m.target, phase);
        slip_on(&m, side, kind);
        run(&m, 180);
        for (int id = 0; id < 3 && kind != LOSES_BROKER && !mr_streq(phase, "ChangingVoters");
             id++) {
                _cleanup_free_ char *node = mr_strf("c-p0-%d", id);
                CHECK(m.sim, process_of(m.sim, node) && count_starts(m.sim, node) == 1);
        }
        mend(&m, side, kind);
        if (!is_at_target || !deletes_cluster(kind))
                return finish(&m);
        /* A target without nodes goes at once. */
        if (is_in(&m.source, "HandedOver") && !sim_is_stored(m.target.sim, "Kafka", "c"))
                sim_patch(m.source.sim, "Kafka", "c", ASK("undo"));
        drive(&m, &m.source, "None");
        check_all_on(&m, &m.source);
}

/* What the target's user deletes is gone, as in any cluster that it manages. */
static void test_no_slip_on_either_side_harms_a_move(void **state _unused_) {
        static const char *const phases[] = {"Joining", "Copying", "AwaitingFinish",
                                             "ChangingVoters"};
        const char *only = getenv("MILLRACE_SLIP");
        const size_t step = getenv("MILLRACE_QUICK") && !only ? 35 : 1;

        for (size_t n = 0; n < 4 * MR_ELEMENTS(phases) * SLIP_KINDS; n += step) {
                const SlipKind kind = n / 16;
                const bool is_at_target = n & 2;
                const char *phase = phases[n / 4 % 4];
                if ((only && strtoul(only, NULL, 10) != n) ||
                    (is_at_target &&
                     (kind == DELETES_TOPIC || (deletes_cluster(kind) && n / 4 % 4 == 3))))
                        continue;
                print_message("# MILLRACE_SLIP=%zu\n", n);
                play_slip(n & 1, phase, is_at_target, kind);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_no_slip_on_either_side_harms_a_move),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
