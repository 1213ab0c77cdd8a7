/* Plays a case. The table near the end lists its own steps. */

#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "commits.h"
#include "sim/world/messages/private.h"
#include "sim/world/millctl.h"

/* Longer than the daemon's resync, and than its wait for the rest of a commit. */
#define CALM_SEC 40
#define PATIENCE_SEC 1800
#define GAP_USEC (2 * SIM_SEC)

typedef struct Case {
        Slip slip; /* its documents are those that have arrived */
        const SlipCluster *cluster;
        MrTree *settings;
        Oracle *oracle;
} Case;

/* --- commits */

static MrTree *next_set(Case *c, char *words) {
        settings_edit(c->settings, words);

        MrTree *set = set_of(c->cluster, c->settings);
        MR_TREE_EACH (document, set) {
                _cleanup_error_ MrError err = {};
                if (!slip_is_admitted(c->slip.sim->registry, document, &err))
                        sim_violated(c->slip.sim, "the set is invalid: %s", err.message);
        }
        return set;
}

static void insert_anywhere(Sim *sim, MrTree *keys, const char *key) {
        char *order = mr_strf("%09" PRIu64 " %s", sim_random(sim, 1000000000), key);

        mr_tree_set_string(keys, order, key);
        free(order);
}

/* The keys of the documents that differ, in a random order. */
static MrTree *differences(const Case *c, const MrTree *set) {
        const MrTree *old = c->slip.documents;
        MrTree *keys = mr_tree_new_map();

        MR_TREE_EACH (document, set)
                if (!mr_tree_equal(document, mr_tree_get(old, mr_tree_key(set, document_at))))
                        insert_anywhere(c->slip.sim, keys, mr_tree_key(set, document_at));
        for (size_t i = 0; i < mr_tree_size(old); i++)
                if (!mr_tree_get(set, mr_tree_key(old, i)))
                        insert_anywhere(c->slip.sim, keys, mr_tree_key(old, i));
        return keys;
}

static void delete_resource(Case *c, const char *key) {
        _cleanup_free_ char *step = mr_strf("delete %s", key);

        slip_step(&c->slip, step);
}

static void apply_file(Sim *sim, const MrBuf *yaml) {
        char path[] = "/tmp/millrace-commit-XXXXXX.yaml";
        const int fd = mkstemps(path, strlen(".yaml"));
        _cleanup_free_ char *line = mr_strf("apply -f %s", path);
        _cleanup_buf_ MrBuf out = {};

        if (fd < 0 || write(fd, yaml->data, yaml->size) != (ssize_t) yaml->size || close(fd) < 0)
                abort();
        if (sim_millctl(sim, NULL, line, &out) != 0)
                sim_violated(sim, "millctl apply fails: %s", mr_buf_text(&out));
        (void) unlink(path);
}

static void commit(Case *c, char *words) {
        _cleanup_(mr_tree_freep) MrTree *set = next_set(c, words), *keys = differences(c, set);
        _cleanup_buf_ MrBuf yaml = {};

        oracle_add(c->oracle, set);
        MR_TREE_EACH (key, keys) {
                const MrTree *document = mr_tree_get(set, mr_tree_string(key));
                if (!document)
                        continue;
                mr_buf_puts(&yaml, "---\n");
                mr_yaml_write(document, &yaml);
                mr_tree_set(c->slip.documents, mr_tree_string(key), mr_tree_copy(document));
        }
        if (yaml.size > 0)
                apply_file(c->slip.sim, &yaml);
        MR_TREE_EACH (key, keys)
                if (!mr_tree_get(set, mr_tree_string(key)))
                        delete_resource(c, mr_tree_string(key));
}

static void trickle(Case *c, char *words) {
        _cleanup_(mr_tree_freep) MrTree *set = next_set(c, words), *keys = differences(c, set),
                                        *before = mr_tree_copy(c->slip.documents);

        oracle_add(c->oracle, set);
        MR_TREE_EACH (key, keys) {
                const MrTree *document = mr_tree_get(set, mr_tree_string(key));
                if (key_at > 0)
                        sim_run(c->slip.sim, GAP_USEC);
                if (document) {
                        sim_note(c->slip.sim, "%s arrives", mr_tree_string(key));
                        slip_apply(&c->slip, document);
                } else
                        delete_resource(c, mr_tree_string(key));
                oracle_add_mix(c->oracle, c->slip.documents, before);
        }
}

/* --- other steps */

static void await_starts(Case *c, char *number) {
        Sim *sim = c->slip.sim;
        const SimKafka *kafka = sim->kafka;
        const size_t n = kafka->processes.n + strtoull(number, NULL, 10);
        const uint64_t begin = sim->now;

        while (!sim->violation && kafka->processes.n < n &&
               (sim->now < begin + CALM_SEC * SIM_SEC ||
                sim->now < kafka->changed_usec + 4 * CALM_SEC * SIM_SEC))
                sim_run(sim, SIM_SEC);
}

static void forget(Case *c, char *node, bool is_in_snapshot) {
        _cleanup_free_ char *step = mr_strf("restart %s", node);

        sim_kafka_lose_passwords(c->slip.sim, node, is_in_snapshot);
        slip_step(&c->slip, step);
}

static void forget_once(Case *c, char *node) {
        forget(c, node, false);
}

static void forget_for_good(Case *c, char *node) {
        forget(c, node, true);
}

static const struct {
        const char *name;
        void (*run)(Case *c, char *rest);
} steps[] = {
        {"commit", commit},       /* SETTINGS: one `millctl apply` in any order, then deletions */
        {"trickle", trickle},     /* SETTINGS: document by document, as with kubectl or Argo CD */
        {"starts", await_starts}, /* N: until so many nodes have started, or nothing happens */
        {"forget", forget_once},  /* NODE: it restarts, and loses its passwords */
        {"forget-for-good", forget_for_good}, /* NODE: its snapshot lacks them too */
};

static void run_step(Case *c, char *step) {
        for (size_t i = 0; i < MR_ELEMENTS(steps); i++) {
                const size_t n = strlen(steps[i].name);
                if (mr_starts_with(step, steps[i].name) && step[n] == ' ') {
                        sim_note(c->slip.sim, "=== %s", step);
                        return steps[i].run(c, step + n + 1);
                }
        }
        slip_step(&c->slip, step);
}

/* --- a case */

/* A case may delete a user with a certificate, and create it again on purpose. */
static void approve_returned_users(Case *c) {
        _cleanup_(mr_tree_freep) MrTree *open = slip_open_approvals(&c->slip);

        MR_TREE_EACH (approval, open)
                if (mr_streq(mr_tree_get_string(approval, "reason"), "RevokedCertificate"))
                        (void) sim_give_approval(c->slip.sim, "KafkaUser",
                                                 mr_tree_get_string(approval, "subject"),
                                                 mr_tree_get_string(approval, "token"));
}

/* Returns whether the change has ended. In a closed window it may not. */
static bool await_end(Case *c) {
        Sim *sim = c->slip.sim;
        const uint64_t limit = sim->now + PATIENCE_SEC * SIM_SEC;

        while (sim_kafka_calm(sim, CALM_SEC, PATIENCE_SEC) && sim->now < limit) {
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c"),
                                                *plan = sim_plan(sim, "Kafka", "c");
                if (mr_tree_get(c->settings, "window"))
                        return false;
                if (slip_is_ready(status) && tree_count(plan, "steps") == 0)
                        return true;
                approve_returned_users(c);
        }
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        sim_violated(sim, "Progress: the change does not end: %s",
                     mr_tree_string(mr_tree_find(status, "verdict.message", false)) ?: "");
        return false;
}

static void settle(Case *c) {
        if (!await_end(c))
                return;
        sim_note(c->slip.sim, "the change has ended");
        c->oracle = c->oracle ?: oracle_new(c->slip.sim);
        oracle_settle(c->oracle, c->slip.documents);
}

static void create(Case *c, char *words) {
        static const int64_t hours[] = {1000, 480, 240, 48, 12, 0};
        _cleanup_(mr_tree_freep) MrTree *set = next_set(c, words);
        Sim *sim = c->slip.sim;

        for (size_t i = mr_tree_size(set); i-- > 0;)
                slip_apply(&c->slip, mr_tree_at(set, i));
        settle(c);
        if (!c->oracle)
                return sim_violated(sim, "the first set does not come up");
        PARTITION_EACH (partition, sim->kafka->clusters.items[0])
                for (size_t i = 0; i < MR_ELEMENTS(hours); i++)
                        if (!sim_partition_produce(sim->kafka, partition, hours[i] * 3600))
                                sim_violated(sim, "the first set takes no messages");
        sim->kafka->checks_service = true;
        sim_run(sim, SIM_SEC);
}

static char *trim(char *text) {
        text += strspn(text, " ");
        if (mr_ends_with(text, " "))
                text[strlen(text) - 1] = '\0';
        return text;
}

static int play(const char *line, SlipOptions options) {
        _cleanup_free_ char *copy = mr_strdup(line);
        char *rest = copy, *first = strsep(&rest, ";");
        const SlipCluster *cluster = slip_cluster(strsep(&first, " "));

        if (!cluster)
                return printf("there is no cluster \"%s\"\n", copy), EXIT_FAILURE;
        Case c = {slip_set_up_empty(cluster, options.seed), cluster, mr_tree_new_map()};
        Sim *sim = c.slip.sim;

        create(&c, first);
        for (char *together; !sim->violation && (together = strsep(&rest, ";"));) {
                for (char *step; !sim->violation && (step = strsep(&together, "&"));)
                        run_step(&c, trim(step));
                settle(&c);
        }
        if (options.is_verbose)
                printf("%s", mr_buf_text(&sim->trace));
        if (sim->violation)
                printf("%s\n", sim->violation);

        const int code = sim->violation ? EXIT_FAILURE : EXIT_SUCCESS;
        oracle_free(c.oracle);
        mr_tree_free(c.settings);
        slip_done(&c.slip);
        return code;
}

bool commits_pass(const char *line, SlipOptions options) {
        int status;

        (void) fflush(stdout);
        (void) fflush(stdin); /* otherwise the child's exit would move back in a file of cases */
        const pid_t pid = fork();
        if (pid == 0)
                exit(play(line, options));
        if (pid < 0 || waitpid(pid, &status, 0) < 0)
                abort();
        if (WIFSIGNALED(status))
                printf("signal %d\n", WTERMSIG(status));
        if (status != 0)
                printf("    MILLRACE_SIM_SEED=%" PRIu64 " MILLRACE_COMMIT='%s'\n", options.seed,
                       line);
        return status == 0;
}
