#pragma once

/* Two daemons and one Kafka: a cluster moves from a host into pods, or the other way. The
 * invariants on messages and service hold throughout, and the daemons never change Kafka in turns.
 */

#include "played.h"

#define ANNOTATE(key, value) "{metadata: {annotations: {" key ": " value "}}}"
#define ASK(verb) ANNOTATE("millrace.io/procedure", verb)
#define MOVE_SEC 1500

typedef enum Shape { COMBINED, SEPARATE } Shape;

typedef struct Move {
        Sim *sim;
        Slip source, target; /* each with the Sim of its daemon */
        bool is_into_pods;
        char writers[8]; /* S or T for each daemon that began to write */
        size_t n_writes;
        char topic_id[MR_KAFKA_ID_MAX];
        unsigned crash_percent; /* of the writes and steps after which a daemon crashes */
        bool crashes_at_phases; /* both do, at each mark in Kafka and at each new phase */
        size_t n_marks;
        MrBuf crashed_in; /* "SOURCE/TARGET " for the phases of each such crash */
        bool is_annotated;
        MrBuf hand_over;    /* empty until the user has it */
        const char *fields; /* of the spec of both Kafkas; may be NULL */
} Move;

static Move *current;

static inline void move_done(Move *m) {
        store_free(m->source.backup);
        store_free(m->target.backup);
        mr_buf_done(&m->hand_over);
        mr_buf_done(&m->crashed_in);
        sim_free(m->sim);
}
#define _cleanup_move_ _cleanup_(move_done) Move

/* --- the oracle */

static inline bool is_mark(const MrTree *body) {
        MR_TREE_EACH_IN (resource, body, "resources")
                MR_TREE_EACH_IN (option, resource, "configs")
                        if (!mr_starts_with(mr_tree_get_string(option, "name"), "millrace."))
                                return false;
        return mr_tree_get(body, "resources");
}

static inline void note_write(Sim *daemon, const char *api, const MrTree *body) {
        const char writer = daemon == current->source.sim ? 'S' : 'T';
        const size_t n = strlen(current->writers);

        current->n_writes++;
        current->n_marks += is_mark(body);
        if (is_mark(body) || current->writers[n - 1] == writer)
                return;
        sim_note(daemon, "%s is the first write of this daemon", api);
        if (n == strlen("STS"))
                return sim_violated(daemon, "the target writes after the cluster has gone back");
        current->writers[n] = writer;
}

static inline const SimCluster *cluster_of(const Move *m) {
        return m->sim->kafka->clusters.items[0];
}

static inline size_t count_running(const Move *m, const Slip *side) {
        size_t n = 0;

        RUNNING_EACH (process, m->sim->kafka)
                n += process_is_in_pod(process) == (side->sim != m->sim);
        return n;
}

static inline bool is_on(const Move *m, const Slip *side, int id) {
        return (id >= 10) == (side == &m->target);
}

/* Kafka has only the nodes of that side, every replica is in sync, and no move has left a trace. */
static inline void check_all_on(Move *m, const Slip *side) {
        const SimCluster *cluster = cluster_of(m);
        Sim *sim = m->sim;

        CHECK(sim, sim_kafka_calm(sim, 60, MOVE_SEC));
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

static inline void apply_pool(Sim *daemon, const char *name, const char *roles, int id) {
        _cleanup_free_ char *yaml =
                mr_strf("apiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\n"
                        "metadata: {name: %s%d, labels: {strimzi.io/cluster: c}, annotations: "
                        "{strimzi.io/next-node-ids: '[%d-%d]'}}\nspec: {replicas: 3, roles: [%s], "
                        "storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}}\n",
                        name, id, id, id + 2, roles);

        sim_apply(daemon, yaml);
}

static inline void apply_kafka(Sim *daemon, bool joins, const char *fields) {
        _cleanup_free_ char *yaml =
                mr_strf("apiVersion: kafka.strimzi.io/v1\nkind: Kafka\n"
                        "metadata: {name: c, annotations: {%s %s}}\n"
                        "spec: {%s kafka: {version: 4.3.1, config: {min.insync.replicas: 2, "
                        "default.replication.factor: 3}, "
                        "listeners: [{name: tls, port: 9093, type: %s, tls: true}]}}\n"
                        "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"
                        "metadata: {name: orders, labels: {strimzi.io/cluster: c}}\n"
                        "spec: {partitions: 3, replicas: 3}\n",
                        daemon->world ? "millrace.io/node-addresses: route," : "",
                        joins ? "millrace.io/join: 'true'" : "", fields,
                        daemon->world ? "route" : "internal");

        sim_apply(daemon, yaml);
}

static inline void apply_side(Sim *daemon, Shape shape, bool joins) {
        apply_pool(daemon, "p", shape == COMBINED ? "controller, broker" : "broker", 10 * joins);
        if (shape == SEPARATE)
                apply_pool(daemon, "q", "controller", 10 * joins + 3);
        apply_kafka(daemon, joins, current->fields ?: "");
}

static inline void begin_daemons(Move *m, bool is_into_pods, size_t n_hosts, uint64_t seed) {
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
        for (size_t i = 0; i < n_hosts; i++)
                sim_machine_add(sim);
        sim_start(sim);
        for (size_t i = 0; i < n_hosts; i++)
                sim_machine_enrol(sim, sim->machines[i]);
        sim_start(sim->peer);
}

static inline void begin_clusters(Move *m, Shape shape) {
        apply_side(m->source.sim, shape, false);
        CHECK(m->sim, sim_kafka_calm(m->sim, 30, 600));
        memcpy(m->topic_id, topic_find(cluster_of(m), "orders")->id, sizeof(m->topic_id));
        slip_step(&m->source, (char[]){"backup"});
        apply_side(m->target.sim, shape, true);
}

static inline void begin(Move *m, bool is_into_pods, Shape shape, uint64_t seed) {
        begin_daemons(m, is_into_pods, 0, seed);
        begin_clusters(m, shape);
}

static inline MrTree *relocation_of(const Slip *side) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(side->sim, "Kafka", "c");

        return mr_tree_copy(mr_tree_get(status, "relocation"));
}

static inline bool is_in(const Slip *side, const char *phases) {
        _cleanup_(mr_tree_freep) MrTree *relocation = relocation_of(side);

        return mr_matches(mr_tree_get_string(relocation, "phase") ?: "None", phases);
}

static inline bool status_says(const Slip *side, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(side->sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(status, 0, &text);
        return strstr(mr_buf_text(&text), words);
}

static inline void annotate_source(Move *m) {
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

static inline void hand_over(Move *m) {
        _cleanup_(mr_tree_freep) MrTree *secret = NULL;

        if (engine_hand_over(m->source.sim->engine, "Kafka", "default", "c", &secret, NULL) < 0)
                return;
        mr_json_write(secret, 0, &m->hand_over);
        sim_apply(m->target.sim, m->hand_over.data);
}

static inline void report(const Move *m) {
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

/* A mark is written just before the phase changes, and the status just after it. */
static inline void crash_at_phase(Move *m) {
        _cleanup_(mr_tree_freep) MrTree *source = relocation_of(&m->source),
                                        *target = relocation_of(&m->target);
        _cleanup_free_ char *phases =
                mr_strf("%s/%s ", mr_tree_get_string(source, "phase") ?: "None",
                        mr_tree_get_string(target, "phase") ?: "None");

        if (m->n_marks == 0 && mr_ends_with(mr_buf_text(&m->crashed_in), phases))
                return;
        m->n_marks = 0;
        mr_buf_puts(&m->crashed_in, phases);
        sim_crash(m->sim);
        sim_crash(m->sim->peer);
}

/* The user does what each phase asks for, until the side has one of these phases. */
static inline void drive(Move *m, const Slip *side, const char *phases) {
        const uint64_t limit = m->sim->now + MOVE_SEC * SIM_SEC;
        Sim *sim = m->sim;

        while (!is_in(side, phases) && !sim->violation && sim->now < limit) {
                const size_t n = sim->n_actions + m->n_writes;
                if (!m->is_annotated)
                        annotate_source(m);
                else if (m->hand_over.size == 0)
                        hand_over(m);
                else if (is_in(&m->target, "AwaitingFinish") && mr_matches("Joined", phases))
                        sim_patch(m->target.sim, "Kafka", "c", ASK("finish"));
                sim_run(sim, (m->crash_percent > 0 || m->crashes_at_phases ? 20 : 100) * SIM_MSEC);
                if (m->crashes_at_phases)
                        crash_at_phase(m);
                if (n != sim->n_actions + m->n_writes && sim_chance(sim, m->crash_percent))
                        sim_crash(sim_chance(sim, 50) ? sim : sim->peer);
        }
        if (!is_in(side, phases))
                report(m);
        check(sim, is_in(side, phases), phases);
}

static inline void finish(Move *m) {
        if (m->hand_over.size == 0)
                drive(m, &m->target, "Waiting");
        drive(m, &m->target, "Joined|None");
        drive(m, &m->source, "Left|None");
        check_all_on(m, &m->target);
}

static inline void await_return(Move *m) {
        drive(m, &m->source, "None");
        check_all_on(m, &m->source);
}

static inline void run(const Move *m, int64_t sec) {
        sim_run(m->sim, (uint64_t) sec * SIM_SEC);
        CHECK(m->sim, true);
}

/* The nodes without the quorum lose their sessions. */
static inline void split(Move *m, bool is_split) {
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
