/* Two daemons and one Kafka: a cluster moves from a host into pods, or the other way. The
 * invariants on messages and service hold throughout, and the daemons never change Kafka in turns.
 * MILLRACE_SLIP=N plays one slip, and MILLRACE_QUICK a few. */

#include "played.h"

#define ANNOTATE(key, value) "{metadata: {annotations: {" key ": " value "}}}"
#define ASK(verb) ANNOTATE("millrace.io/procedure", verb)
#define PATIENCE_SEC 1500

typedef enum Shape { COMBINED, SEPARATE } Shape;

typedef struct Move {
        Sim *sim;
        Slip source, target; /* each with the Sim of its daemon */
        bool is_into_pods;
        char writers[8]; /* S or T for each daemon that began to write */
        size_t n_writes;
        char topic_id[MR_KAFKA_ID_MAX];
        unsigned crash_percent; /* of the writes and steps after which a daemon crashes */
        bool is_annotated;
        MrBuf hand_over; /* empty until the user has it */
} Move;

static Move *current;

static void move_done(Move *m) {
        store_free(m->source.backup);
        store_free(m->target.backup);
        mr_buf_done(&m->hand_over);
        sim_free(m->sim);
}
#define _cleanup_move_ _cleanup_(move_done) Move

/* --- the oracle */

static bool is_mark(const MrTree *body) {
        TREE_EACH_IN (resource, body, "resources")
                TREE_EACH_IN (option, resource, "configs")
                        if (!mr_starts_with(mr_tree_get_string(option, "name"), "millrace."))
                                return false;
        return mr_tree_get(body, "resources");
}

static void note_write(Sim *daemon, const char *api, const MrTree *body) {
        const char writer = daemon == current->source.sim ? 'S' : 'T';
        const size_t n = strlen(current->writers);

        current->n_writes++;
        if (is_mark(body) || current->writers[n - 1] == writer)
                return;
        sim_note(daemon, "%s is the first write of this daemon", api);
        if (n == strlen("STS"))
                return sim_violated(daemon, "the target writes after the cluster has gone back");
        current->writers[n] = writer;
}

static const SimCluster *cluster_of(const Move *m) {
        return m->sim->kafka->clusters.items[0];
}

static size_t count_running(const Move *m, const Slip *side) {
        size_t n = 0;

        RUNNING_EACH (process, m->sim->kafka)
                n += process_is_in_pod(process) == (side->sim != m->sim);
        return n;
}

static bool is_on(const Move *m, const Slip *side, int id) {
        return (id >= 10) == (side == &m->target);
}

/* Kafka has only the nodes of that side, every replica is in sync, and no move has left a trace. */
static void check_all_on(Move *m, const Slip *side) {
        const SimCluster *cluster = cluster_of(m);
        Sim *sim = m->sim;

        CHECK(sim, sim_kafka_calm(sim, 60, PATIENCE_SEC));
        CHECK(sim, sim->kafka->clusters.n == 1);
        CHECK(sim, mr_streq(topic_find(cluster, "orders")->id, m->topic_id));
        CHECK(sim, count_running(m, side == &m->source ? &m->target : &m->source) == 0);
        CHECK(sim, mr_tree_size(cluster->voters) == 3);
        for (size_t i = 0; i < 3; i++)
                CHECK(sim, is_on(m, side, (int) strtol(mr_tree_key(cluster->voters, i), NULL, 10)));
        SIM_EACH (broker, cluster->brokers)
                CHECK(sim, !broker->process || is_on(m, side, broker->id));
        PARTITION_EACH (partition, cluster) {
                const SimAssignment *a = &partition->assignment;
                CHECK(sim, a->isr.n == 3 && a->replicas.n == 3 && messages_count(&partition->owed));
                for (size_t i = 0; i < a->replicas.n; i++)
                        CHECK(sim, is_on(m, side, a->replicas.items[i]));
                CHECK(sim, !mr_tree_get(partition->topic->config,
                                        "leader.replication.throttled.replicas"));
        }
        /* Only a broker that runs takes a change of its own options. */
        SIM_EACH (broker, cluster->brokers)
                CHECK(sim, !broker->process || !mr_tree_get(mr_tree_get(cluster->configs,
                                                                        NUMBER_KEY(broker->id)),
                                                            "leader.replication.throttled.rate"));
        CHECK(sim, plan_says(side->sim, "\"steps\":[]"));
        CHECK(sim, side == &m->source || mr_streq(m->writers, "ST"));
}

/* --- the user */

static void apply_pool(Sim *daemon, const char *name, const char *roles, int id) {
        _cleanup_free_ char *yaml =
                mr_strf("apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                        "metadata: {name: %s%d, labels: {strimzi.io/cluster: c}, annotations: "
                        "{strimzi.io/next-node-ids: '[%d-%d]'}}\nspec: {replicas: 3, roles: [%s], "
                        "storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}}\n",
                        name, id, id, id + 2, roles);

        sim_apply(daemon, yaml);
}

static void apply_side(Sim *daemon, Shape shape, bool joins) {
        _cleanup_free_ char *yaml = mr_strf(
                "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\n"
                "metadata: {name: c, annotations: {%s %s}}\n"
                "spec: {kafka: {version: 4.3.1, config: {min.insync.replicas: 2}, "
                "listeners: [{name: tls, port: 9093, type: %s, tls: true}]}}\n"
                "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"
                "metadata: {name: orders, labels: {strimzi.io/cluster: c}}\n"
                "spec: {partitions: 3, replicas: 3}\n",
                daemon->world ? "millrace.io/node-addresses: route," : "",
                joins ? "millrace.io/join: 'true'" : "", daemon->world ? "route" : "internal");

        apply_pool(daemon, "p", shape == COMBINED ? "controller, broker" : "broker", 10 * joins);
        if (shape == SEPARATE)
                apply_pool(daemon, "q", "controller", 10 * joins + 3);
        sim_apply(daemon, yaml);
}

static void begin(Move *m, bool is_into_pods, Shape shape, uint64_t seed) {
        Sim *sim = sim_new(seed);

        sim_kafka_init(sim, SIM_HOSTS);
        sim_add_peer(sim);
        *m = (Move){sim,
                    {is_into_pods ? sim : sim->peer},
                    {is_into_pods ? sim->peer : sim},
                    is_into_pods,
                    "S"};
        current = m;
        sim->may_delete_data = true;
        sim->kafka->on_write = note_write;
        sim->kafka->checks_service = true;
        sim_start(sim);
        sim_start(sim->peer);
        apply_side(m->source.sim, shape, false);
        CHECK(sim, sim_kafka_calm(sim, 30, 600));
        memcpy(m->topic_id, topic_find(cluster_of(m), "orders")->id, sizeof(m->topic_id));
        slip_step(&m->source, (char[]){"backup"});
        apply_side(m->target.sim, shape, true);
}

static MrTree *relocation_of(const Slip *side) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(side->sim, "Kafka", "c");

        return mr_tree_copy(mr_tree_get(status, "relocation"));
}

static bool is_in(const Slip *side, const char *phases) {
        _cleanup_(mr_tree_freep) MrTree *relocation = relocation_of(side);

        return mr_matches(mr_tree_get_string(relocation, "phase") ?: "None", phases);
}

static bool status_says(const Slip *side, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(side->sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(status, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static void annotate_source(Move *m) {
        _cleanup_(mr_tree_freep) MrTree *relocation = relocation_of(&m->target);
        const MrTree *description = mr_tree_get(relocation, "description");
        _cleanup_buf_ MrBuf json = {}, text = {};

        if (!mr_tree_get(description, "key") ||
            !mr_tree_find(description, "nodes[0].replication", false))
                return;
        mr_json_write(description, 0, &json);
        mr_base64(json.data, json.size, &text);
        _cleanup_free_ char *patch = mr_strf(ANNOTATE("millrace.io/hand-over", "'%s'"), text.data);
        sim_patch(m->source.sim, "Kafka", "c", patch);
        m->is_annotated = true;
}

static void hand_over(Move *m) {
        _cleanup_(mr_tree_freep) MrTree *secret = NULL;

        if (engine_hand_over(m->source.sim->engine, "Kafka", "default", "c", &secret, NULL) < 0)
                return;
        mr_json_write(secret, 0, &m->hand_over);
        sim_apply(m->target.sim, m->hand_over.data);
}

static void report(const Move *m) {
        const Slip *const sides[] = {&m->source, &m->target};

        for (size_t i = 0; i < MR_ELEMENTS(sides); i++) {
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sides[i]->sim, "Kafka", "c"),
                                                *plan = sim_plan(sides[i]->sim, "Kafka", "c");
                _cleanup_buf_ MrBuf text = {};
                mr_json_write(mr_tree_get(status, "conditions"), 0, &text);
                mr_json_write(mr_tree_get(plan, "steps"), 0, &text);
                sim_note(sides[i]->sim, "%s", mr_buf_text(&text));
        }
}

/* The user does what each phase asks for, until the side has one of these phases. */
static void drive(Move *m, const Slip *side, const char *phases) {
        const uint64_t limit = m->sim->now + PATIENCE_SEC * SIM_SEC;
        Sim *sim = m->sim;

        while (!is_in(side, phases) && !sim->violation && sim->now < limit) {
                const size_t n = sim->n_actions + m->n_writes;
                if (!m->is_annotated)
                        annotate_source(m);
                else if (m->hand_over.size == 0)
                        hand_over(m);
                else if (is_in(&m->target, "AwaitingFinish") && mr_matches("Joined", phases))
                        sim_patch(m->target.sim, "Kafka", "c", ASK("finish"));
                sim_run(sim, (m->crash_percent > 0 ? 20 : 100) * SIM_MSEC);
                if (n != sim->n_actions + m->n_writes && sim_chance(sim, m->crash_percent))
                        sim_crash(sim_chance(sim, 50) ? sim : sim->peer);
        }
        if (!is_in(side, phases))
                report(m);
        check(sim, is_in(side, phases), phases);
}

static void finish(Move *m) {
        if (m->hand_over.size == 0)
                drive(m, &m->target, "Waiting");
        drive(m, &m->target, "Joined|None");
        drive(m, &m->source, "Left|None");
        check_all_on(m, &m->target);
}

static void await_return(Move *m) {
        drive(m, &m->source, "None");
        check_all_on(m, &m->source);
}

static void run(const Move *m, int64_t sec) {
        sim_run(m->sim, (uint64_t) sec * SIM_SEC);
        CHECK(m->sim, true);
}

/* The nodes without the quorum lose their sessions. */
static void split(Move *m, bool is_split) {
        m->sim->kafka->is_split = is_split;
        RUNNING_EACH (process, m->sim->kafka) {
                if (!is_split)
                        process_heal(m->sim->kafka, process);
                else if (process_is_in_pod(process) != process_is_in_pod(cluster_of(m)->leader)) {
                        sim_kafka_expire(m->sim, process->name);
                        process->is_frozen = !process->is_cut_off;
                }
        }
}

/* --- the move */

static void test_a_cluster_moves_to_the_other_platform(void **state _unused_) {
        for (int way = 0; way < 2; way++)
                for (Shape shape = COMBINED; shape <= SEPARATE; shape++) {
                        _cleanup_move_ m;
                        begin(&m, way, shape, 1);
                        drive(&m, &m.target, "AwaitingFinish");
                        const size_t n = count_running(&m, &m.source);
                        run(&m, 600);
                        CHECK(m.sim, n == (shape == COMBINED ? 3 : 6));
                        CHECK(m.sim, count_running(&m, &m.source) == n);
                        finish(&m);
                        sim_delete(m.source.sim, "Kafka", "c");
                        run(&m, 120);
                        CHECK(m.sim, !sim_is_stored(m.source.sim, "Kafka", "c"));
                        SIM_EACH (disk, m.sim->kafka->disks)
                                CHECK(m.sim, !disk->is_gone);
                }
}

static void test_a_move_ends_although_both_daemons_keep_crashing(void **state _unused_) {
        for (uint64_t seed = 0; seed < (getenv("MILLRACE_QUICK") ? 2 : 8); seed++) {
                _cleanup_move_ m;
                begin(&m, seed & 1, seed & 2 ? SEPARATE : COMBINED, seed);
                m.crash_percent = 60;
                finish(&m);
        }
}

static const char *const undoable[] = {"Joining", "Copying", "AwaitingFinish"};

static void test_an_undo_brings_everything_back(void **state _unused_) {
        for (int way = 0; way < 2; way++)
                for (size_t i = 0; i < 2 * MR_ELEMENTS(undoable);
                     i += getenv("MILLRACE_QUICK") ? 5 : 1) {
                        _cleanup_move_ m;
                        begin(&m, way, COMBINED, i);
                        drive(&m, &m.target, undoable[i / 2]);
                        m.sim->kafka->is_slow = i == 2;
                        run(&m, i == 2 ? 60 : 0);
                        m.crash_percent = i % 2 * 60;
                        sim_patch(m.target.sim, "Kafka", "c", ASK("undo"));
                        drive(&m, &m.target, "Returned");
                        m.sim->kafka->is_slow = false;
                        await_return(&m);
                        TREE_EACH (options, cluster_of(&m)->configs)
                                CHECK(m.sim,
                                      !mr_tree_get(options, "leader.replication.throttled.rate"));
                }
}

static void test_the_source_takes_a_cluster_back_only_with_an_approval(void **state _unused_) {
        for (int way = 0; way < 2; way++) {
                _cleanup_move_ m;
                begin(&m, way, COMBINED, 1);
                drive(&m, &m.target, "Copying");
                m.sim->kafka->is_slow = true;
                run(&m, 30);
                sim_stop(m.target.sim);
                split(&m, true);
                sim_patch(m.source.sim, "Kafka", "c", ASK("undo"));
                run(&m, 120);
                CHECK(m.sim, is_in(&m.source, "HandedOver") && status_says(&m.source, "TakeBack"));
                slip_step(&m.source, (char[]){"approve Kafka/c"});
                m.sim->kafka->is_slow = false;
                drive(&m, &m.source, "Returning");
                run(&m, 300);
                split(&m, false);
                sim_start(m.target.sim);
                drive(&m, &m.source, "None");
                drive(&m, &m.target, "Returned");
                check_all_on(&m, &m.source);
        }
}

static void test_a_take_back_names_the_topics_that_only_the_lost_target_has(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        drive(&m, &m.target, "AwaitingFinish");
        sim_stop(m.target.sim);
        split(&m, true);
        sim_patch(m.source.sim, "Kafka", "c", ASK("undo"));
        run(&m, 120);
        CHECK(m.sim, status_says(&m.source, "partitions of orders are in sync only at the target"));
        slip_step(&m.source, (char[]){"approve Kafka/c"});
        run(&m, 120);
        CHECK(m.sim,
              status_says(&m.source, "partitions of orders are only on brokers of the target"));
        split(&m, false);
        sim_start(m.target.sim);
        await_return(&m);
}

static void test_a_blocker_keeps_the_source_from_freezing(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        sim_patch(m.target.sim, "Kafka", "c",
                  "{spec: {kafka: {version: 4.2.0, config: {log.retention.hours: 1}, listeners: "
                  "[{name: tls, port: 9093, type: "
                  "internal, tls: true}]}}}");
        run(&m, 10);
        drive(&m, &m.source, "Checking");
        run(&m, 120);
        CHECK(m.sim, status_says(&m.source, "spec.kafka.version is 4.3.1 at the source"));
        CHECK(m.sim, status_says(&m.source, "clients outside cannot reach its listener tls"));
        CHECK(m.sim, status_says(&m.source, "log.retention.hours is absent at the source, and 1"));
        hand_over(&m);
        CHECK(m.sim, m.hand_over.size == 0 && count_running(&m, &m.target) == 0);
}

static void begin_again(Move *m) {
        m->is_annotated = false;
        mr_buf_done(&m->hand_over);
        memcpy(m->writers, (char[sizeof(m->writers)]){"S"}, sizeof(m->writers));
        finish(m);
}

static void test_a_hand_over_works_only_for_its_target(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        drive(&m, &m.target, "Copying");
        sim_delete(m.target.sim, "Kafka", "c");
        await_return(&m);
        CHECK(m.sim, !sim_is_stored(m.target.sim, "Kafka", "c"));
        apply_side(m.target.sim, COMBINED, true);
        run(&m, 300);
        CHECK(m.sim, count_running(&m, &m.target) == 0);
        CHECK(m.sim, status_says(&m.target, "the Secret c-hand-over cannot be used"));
        check_all_on(&m, &m.source);
        begin_again(&m);
}

static void test_the_claims_of_an_undone_target_block_the_next_move(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        run(&m, 5);
        sim_patch(m.target.sim, "KafkaNodePool", "p10", "{spec: {storage: {deleteClaim: false}}}");
        drive(&m, &m.target, "AwaitingFinish");
        sim_delete(m.target.sim, "Kafka", "c");
        await_return(&m);
        apply_side(m.target.sim, COMBINED, true);
        run(&m, 120);
        CHECK(m.sim, is_in(&m.target, "Waiting") && count_running(&m, &m.target) == 0);
        CHECK(m.sim, status_says(&m.target, "delete this Kafka, then its claims"));
        sim_delete(m.target.sim, "Kafka", "c");
        run(&m, 30);
        CLUSTER_EACH(claim, "data-c-p10-10", "data-c-p10-11", "data-c-p10-12")
        sim_kubernetes_delete_claim(m.sim, *claim);
        run(&m, 30);
        apply_side(m.target.sim, COMBINED, true);
        begin_again(&m);
}

static void test_a_malformed_annotation_freezes_nothing(void **state _unused_) {
        _cleanup_move_ m;

        begin(&m, true, COMBINED, 1);
        CLUSTER_EACH(patch, ANNOTATE("millrace.io/hand-over", "'true'"),
                     ANNOTATE("millrace.io/hand-over", "eyJub2RlcyI6WzEse31dLCJrZXkiOjF9")) {
                sim_patch(m.source.sim, "Kafka", "c", *patch);
                run(&m, 60);
                CHECK(m.sim, is_in(&m.source, "Checking"));
                CHECK(m.sim, status_says(&m.source, "describes no target"));
        }
        sim_ask_restart(m.source.sim, "c-p0-1", "a test");
        run(&m, 60);
        CHECK(m.sim, count_starts(m.sim, "c-p0-1") == 2);
}

/* --- slips */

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
                cmocka_unit_test(test_a_cluster_moves_to_the_other_platform),
                cmocka_unit_test(test_a_move_ends_although_both_daemons_keep_crashing),
                cmocka_unit_test(test_an_undo_brings_everything_back),
                cmocka_unit_test(test_the_source_takes_a_cluster_back_only_with_an_approval),
                cmocka_unit_test(test_a_take_back_names_the_topics_that_only_the_lost_target_has),
                cmocka_unit_test(test_a_blocker_keeps_the_source_from_freezing),
                cmocka_unit_test(test_a_hand_over_works_only_for_its_target),
                cmocka_unit_test(test_the_claims_of_an_undone_target_block_the_next_move),
                cmocka_unit_test(test_a_malformed_annotation_freezes_nothing),
                cmocka_unit_test(test_no_slip_on_either_side_harms_a_move),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
