/* The real engine, API and millctl beside a simulated cluster of a given size.
 *
 *      growth AXIS SIZE
 *
 * Prints a line for each step: the CPU seconds, the seconds of the longest turn of the daemon's
 * loop, and the step's name. The CPU time includes millctl and the simulation. It writes its files
 * into the current directory. */

#include <stdio.h>
#include <time.h>

#include "api/api.h"
#include "sim/several-hosts.h"
#include "sim/world/millctl.h"
#include "sim/world/racks.h"

#define HEAD "---\napiVersion: kafka.strimzi.io/v1\nkind: "
#define NAMED "metadata: {name: %s%d, labels: {strimzi.io/cluster: c}"
#define MEMBER NAMED "}\n"
#define TENANT NAMED ", annotations: {millrace.io/confirm-deletion: 'true'}}\n"
#define BROKERS_A_HOST 10

typedef struct Axis {
        const char *name;
        const char *kinds, *one; /* arguments of millctl */
        /* Edition 1 changes all that edition 0 has. */
        void (*write)(FILE *file, int size, int edition);
        bool is_cluster;
} Axis;

static double step_began, longest_turn, turn_began; /* the last is 0 between turns */
static bool is_clock_running;

static double cpu_sec(void) {
        struct timespec now;

        clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
        return (double) now.tv_sec + (double) now.tv_nsec / 1e9;
}

static void end_turn(double began) {
        const double sec = cpu_sec() - began;

        longest_turn = sec > longest_turn ? sec : longest_turn;
}

/* The linker puts these around the functions that hold up the loop, and around the clock. */
uint64_t real_now(void) __asm__("__real_now_usec");
uint64_t timed_now(void) __asm__("__wrap_now_usec");
int real_run(sd_event *event, uint64_t usec) __asm__("__real_sd_event_run");
int timed_run(sd_event *event, uint64_t usec) __asm__("__wrap_sd_event_run");
__typeof__(api_handle) real_handle __asm__("__real_api_handle");
__typeof__(api_handle) timed_handle __asm__("__wrap_api_handle");

/* The daemon divides the work for tenants by its clock, which stands still in a simulation. */
uint64_t timed_now(void) {
        const bool runs = is_clock_running && turn_began > 0;

        return real_now() + (runs ? (uint64_t) ((cpu_sec() - turn_began) * 1e6) : 0);
}

int timed_run(sd_event *event, uint64_t usec) {
        turn_began = cpu_sec();
        const int r = real_run(event, usec);

        end_turn(turn_began);
        sim_now->now += timed_now() - real_now();
        turn_began = 0;
        return r;
}

void timed_handle(void *api, const HttpRequest *request, HttpResponse *response) {
        const double began = cpu_sec();

        real_handle(api, request, response);
        end_turn(began);
}

static void write_cluster(FILE *file, int brokers, int listeners, int edition) {
        fputs(HEAD "Kafka\nmetadata: {name: c}\nspec:\n"
                   "  entityOperator: {topicOperator: {}, userOperator: {}}\n"
                   "  kafka:\n    authorization: {type: simple}\n    listeners:\n",
              file);
        for (int i = 0; i < listeners; i++)
                fprintf(file,
                        "    - {name: l%d, port: %d, type: internal, tls: true, authentication: "
                        "{type: scram-sha-512}}\n",
                        i, 10000 + 100 * i);
        fprintf(file, HEAD "KafkaNodePool\n" MEMBER, "a", 0);
        fputs("spec: {replicas: 3, roles: [controller], " STORAGE "}\n", file);
        fprintf(file, HEAD "KafkaNodePool\n" MEMBER, "b", 0);
        fprintf(file,
                "spec: {replicas: %d, roles: [broker], jvmOptions: {-Xmx: %dm}, " STORAGE "}\n",
                brokers, 512 + edition);
}

static void write_brokers(FILE *file, int size, int edition) {
        write_cluster(file, size, 1, edition);
}

static void write_listeners(FILE *file, int size, int edition) {
        write_cluster(file, 10, size, edition);
}

static void write_user(FILE *file, int number, int acls, int edition) {
        fprintf(file,
                HEAD "KafkaUser\n" TENANT "spec:\n  authentication: {type: scram-sha-512}\n"
                     "  authorization:\n    type: simple\n    acls:\n",
                "n", number);
        for (int i = 0; i < acls; i++)
                fprintf(file, "    - {resource: {type: topic, name: t%d-%d}, operations: [Read]}\n",
                        i, edition);
}

static void write_acls(FILE *file, int size, int edition) {
        write_user(file, 0, size, edition);
}

static void write_users(FILE *file, int size, int edition) {
        for (int i = 0; i < size; i++)
                write_user(file, i, 1, edition);
}

static void write_topics(FILE *file, int size, int edition) {
        for (int i = 0; i < size; i++)
                fprintf(file, HEAD "KafkaTopic\n" TENANT "spec: {config: {retention.ms: %d}}\n",
                        "n", i, 900000 + edition);
}

static const Axis axes[] = {
        {"brokers", "kafkas", "kafka/c", write_brokers, true},
        {"listeners", "kafkas", "kafka/c", write_listeners, true},
        {"acls", "kafkausers", "kafkauser/n0", write_acls},
        {"users", "kafkausers", "kafkauser/n0", write_users},
        {"topics", "kafkatopics", "kafkatopic/n0", write_topics},
};

static void write_file(const char *path, void (*write)(FILE *, int, int), int size, int edition) {
        FILE *file = fopen(path, "we");

        if (file)
                write(file, size, edition);
        if (!file || fclose(file) != 0) {
                perror(path);
                exit(1);
        }
}

static void report(const Sim *sim, const char *name) {
        if (sim->violation) {
                fprintf(stderr, "growth: %s: %s\n", name ?: "start", sim->violation);
                exit(1);
        }
        if (name)
                printf("%.4f %.4f %s\n", cpu_sec() - step_began, longest_turn, name);
        (void) fflush(stdout);
        longest_turn = 0;
        step_began = cpu_sec();
}

static void millctl(Sim *sim, const char *verb, const char *arguments) {
        _cleanup_free_ char *line = mr_strf("%s %s", verb, arguments);
        _cleanup_buf_ MrBuf out = {};

        if (sim_millctl(sim, NULL, line, &out) == 0 || sim->violation)
                return;
        fprintf(stderr, "growth: millctl %s fails: %.500s\n", line, mr_buf_text(&out));
        exit(1);
}

static void time_verb(Sim *sim, const char *verb, const char *arguments) {
        millctl(sim, verb, arguments);
        report(sim, verb);
}

static void time_settling(Sim *sim, const char *name) {
        must_settle(sim, 3600);
        report(sim, name);
}

static void time_reading(Sim *sim, const Axis *axis) {
        const char *const verbs[][2] = {
                {"get", axis->kinds},       {"get -o yaml", axis->kinds},
                {"describe", axis->one},    {"plan", "-o wide"},
                {"plan -f", "second.yaml"}, {"wait", axis->one},
                {"list", "approvals"},      {"delete --dry-run -f", "first.yaml"},
        };
        _cleanup_buf_ MrBuf metrics = {};

        /* The passes that fall due during one verb must not count for the next. */
        for (size_t i = 0; i < MR_ELEMENTS(verbs); i++) {
                time_verb(sim, verbs[i][0], verbs[i][1]);
                time_settling(sim, NULL);
        }
        sim_metrics(sim, &metrics);
        report(sim, "metrics");
}

/* A whole rolling restart has passes for each broker, so this takes only its start. */
static void time_two_restarts(Sim *sim) {
        size_t n = 0;

        sim->start_usec = 2 * SIM_SEC;
        for (size_t before = 0, i = 0; n < 2 && i < 5000 && !sim->violation; i++) {
                sim_run(sim, 100 * SIM_MSEC);
                const size_t away = sim_count_restarting(sim);
                n += away < before;
                before = away;
        }
        if (n < 2)
                sim_violated(sim, "the brokers do not restart");
        report(sim, "two restarts of a roll");
}

static void measure(const Axis *axis, int size) {
        _cleanup_(sim_freep) Sim *sim = sim_new(1);

        is_clock_running = !axis->is_cluster;
        /* Nodes that start together take few passes. */
        sim->start_usec = sim->catch_up_usec = SIM_MSEC;
        sim->resync_sec = 3600;
        sim->has_cause_to_restart = true;
        start_hosts(sim, axis->write == write_brokers ? size / BROKERS_A_HOST ?: 1 : 3, false);
        write_file("cluster.yaml", write_brokers, 3, 0);
        write_file("first.yaml", axis->write, size, 0);
        write_file("second.yaml", axis->write, size, 1);
        if (!axis->is_cluster)
                millctl(sim, "apply -f", "cluster.yaml");
        time_settling(sim, NULL);
        time_verb(sim, "apply -f", "first.yaml");
        time_settling(sim, "passes until ready");
        sim_crash(sim);
        time_settling(sim, "passes of a new daemon");
        sim_kick(sim);
        time_settling(sim, "passes at rest");
        time_reading(sim, axis);
        millctl(sim, "apply -f", "second.yaml");
        report(sim, "apply -f of a change");
        if (axis->is_cluster) {
                time_two_restarts(sim);
                time_verb(sim, "describe", "kafka/c");
        } else
                time_settling(sim, "passes of a change");
        /* The rules for several hosts allow no deletion of a cluster. */
        sim->n_muted++;
        time_verb(sim, "delete --timeout 1h -f", "second.yaml");
}

int main(int argc, char **argv) {
        for (size_t i = 0; argc == 3 && i < MR_ELEMENTS(axes); i++)
                if (mr_streq(axes[i].name, argv[1])) {
                        measure(&axes[i], atoi(argv[2]));
                        return 0;
                }
        fputs("usage: growth brokers|listeners|acls|users|topics SIZE\n", stderr);
        return 2;
}
