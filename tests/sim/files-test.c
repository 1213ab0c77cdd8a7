/* The rule "an absent or old file is not a wish to destroy". The real source reads a directory
 * whose files vanish, return, break and move. The invariant is checked each simulated second: a
 * topic, a key or a node is lost only after its file was absent for a whole grace time. */

#include <unistd.h>

#include "sim/world/clocks.h"
#include "sim/world/debug-log.h"
#include "source/source.h"
#include "tenant-cluster.h"

#define GRACE_SEC 120
#define DOCUMENT(kind, name, spec)                                                                 \
        "---\napiVersion: kafka.strimzi.io/v1\nkind: " kind "\nmetadata: {name: " name             \
        ", labels: {strimzi.io/cluster: c}}\nspec: {" spec "}\n"
#define ACLS                                                                                       \
        "authorization: {type: simple, acls: [{resource: {type: topic, name: t}, operations: "     \
        "[Read]}]}"

enum { OF_CLUSTER, OF_POOL, OF_SECRET, OF_TOPIC, OF_PASSWORD, OF_KEY, N_FILES };

static const char *const texts[N_FILES] = {
        [OF_CLUSTER] = DOCUMENT("Kafka", "c",
                                "entityOperator: {topicOperator: {}}, kafka: {version: 4.3.1, "
                                "authorization: {type: simple}, listeners: [{name: plain, port: "
                                "9092, type: internal, tls: false}]}"),
        [OF_POOL] = DOCUMENT("KafkaNodePool", "p",
                             "replicas: 1, roles: [controller, broker], storage: {type: "
                             "persistent-claim, size: 1Gi, deleteClaim: true}"),
        [OF_SECRET] = "apiVersion: v1\nkind: Secret\nmetadata: {name: mine}\nstringData: {k: v}\n",
        [OF_TOPIC] = DOCUMENT(TOPIC, "t", ""),
        [OF_PASSWORD] = DOCUMENT(USER, "bob", "authentication: {type: scram-sha-512}, " ACLS),
        [OF_KEY] = DOCUMENT(USER, "ann", "authentication: {type: tls}, " ACLS),
};

typedef struct File {
        char *path;
        char *asset;        /* what must survive, as last seen; empty: it does not exist */
        uint64_t gone_usec; /* 0: the file is there */
        uint64_t loss_usec; /* a loss is allowed until then */
} File;

typedef struct World {
        Sim *sim;
        Source *source;
        char folder[32];
        File files[N_FILES];
        unsigned n_names, n_losses;
} World;

static char *asset_of(Sim *sim, size_t i) {
        static const MrPair secrets[N_FILES] = {[OF_CLUSTER] = {"c-cluster-ca", "ca.key"},
                                                [OF_SECRET] = {"mine", "k"},
                                                [OF_PASSWORD] = {"bob", "password"},
                                                [OF_KEY] = {"ann", "user.key"}};
        _cleanup_buf_ MrBuf text = {};
        const SimNode *node = sim_node(sim, "c-p-0");

        if (i == OF_TOPIC)
                mr_buf_puts(&text, in_kafka(sim, "Topic", "t", "id"));
        else if (i != OF_POOL)
                (void) sim_secret(sim, secrets[i].key, secrets[i].value, &text);
        else if (node && node->state == SIM_RUNNING)
                mr_buf_printf(&text, "%d", node->pid);
        return mr_strdup(mr_buf_text(&text));
}

static void check_invariant(World *w) {
        Sim *sim = w->sim;

        for (size_t i = 0; i < N_FILES; i++) {
                File *file = &w->files[i];
                _cleanup_free_ char *before = file->asset;
                file->asset = asset_of(sim, i);
                /* A step may be under way when the file returns. */
                if (file->gone_usec > 0 && sim->now >= file->gone_usec + GRACE_SEC * SIM_SEC)
                        file->loss_usec = sim->now + SIM_SEC;
                if (mr_is_empty(before) || mr_streq(before, file->asset))
                        continue;
                w->n_losses++;
                if (sim->now > file->loss_usec)
                        sim_violated(sim,
                                     "data or a key is lost before the end of a grace time:\n%s",
                                     texts[i]);
        }
        if (sim->violation)
                fail_msg("%s\n%s", sim->violation, mr_buf_text(&sim->trace));
}

/* The timers of the source do not follow the simulated clock, so a scan stands in for them. */
static void run(World *w, uint64_t sec) {
        for (uint64_t i = 0; i < sec; i++) {
                sim_run(w->sim, 0);
                assert_true(source_scan(w->source, i % 20 == 0, NULL) >= 0);
                sim_run(w->sim, SIM_SEC);
                check_invariant(w);
        }
}

static void write_file(World *w, size_t i, const char *text) {
        FILE *stream = fopen(w->files[i].path, "we");

        sim_note(w->sim, "file %zu gets %zu bytes", i, strlen(text));
        assert_non_null(stream);
        assert_true(fputs(text, stream) >= 0);
        assert_int_equal(fclose(stream), 0);
}

static void put_back(World *w, size_t i) {
        write_file(w, i, texts[i]);
        w->files[i].gone_usec = 0;
}

static void take_out(World *w, size_t i) {
        sim_note(w->sim, "file %zu is removed", i);
        (void) unlink(w->files[i].path);
        if (w->files[i].gone_usec == 0)
                w->files[i].gone_usec = w->sim->now;
}

static void rename_file(World *w, size_t i) {
        _cleanup_free_ char *old = w->files[i].path;

        sim_note(w->sim, "file %zu is renamed", i);
        w->files[i].path = mr_strf("%s/%u.yaml", w->folder, w->n_names++);
        if (old)
                (void) rename(old, w->files[i].path);
}

static void restart(World *w) {
        Sim *sim = w->sim;

        source_free(w->source);
        sim_crash(sim);
        assert_int_equal(
                source_new(sim->event, w->folder, sim->registry, sim->store, &w->source, NULL), 0);
        source_set_grace(w->source, GRACE_SEC);
        source_set_clocks(w->source, engine_clocks(sim->engine));
        assert_true(source_scan(w->source, false, NULL) >= 0);
}

static void put_all_back(World *w) {
        for (size_t i = 0; i < N_FILES; i++)
                put_back(w, i);
        run(w, GRACE_SEC + 30);
        for (size_t i = 0; i < N_FILES; i++)
                assert_string_not_equal(w->files[i].asset, "");
        assert_int_equal(source_errors(w->source), 0);
        assert_ready(w->sim, TOPIC, "t");
        assert_ready(w->sim, USER, "bob");
        assert_string_equal(in_kafka(w->sim, "Password", "bob", "password"),
                            w->files[OF_PASSWORD].asset);
}

/* Everything is applied first, so each test begins with files that take over. */
static int set_up_files(void **state) {
        World *w = mr_new(World, 1);

        (void) set_up_empty(state);
        *w = (World){.sim = *state, .folder = "/tmp/millrace-files-XXXXXX"};
        *state = w;
        assert_non_null(mkdtemp(w->folder));
        restart(w);
        for (size_t i = 0; i < N_FILES; i++) {
                rename_file(w, i);
                sim_apply(w->sim, texts[i]);
        }
        run(w, 30);
        put_all_back(w);
        return 0;
}

static int tear_down_files(void **state) {
        _cleanup_free_ World *w = *state;

        source_free(w->source);
        sim_free(w->sim);
        for (size_t i = 0; i < N_FILES; i++) {
                (void) unlink(w->files[i].path);
                free(w->files[i].path);
                free(w->files[i].asset);
        }
        return rmdir(w->folder);
}

static void each_file_may_be_away_across_a_restart(void **state) {
        World *w = *state;
        size_t n_actions = w->sim->n_actions;

        for (size_t i = 0; i < N_FILES; i++) {
                take_out(w, i);
                run(w, GRACE_SEC / 2);
                restart(w);
                run(w, GRACE_SEC / 2 - 2);
                put_back(w, i);
        }
        put_all_back(w);
        /* The only step has recorded the certificate of the user whose file was away. */
        assert_int_equal(w->sim->n_actions, n_actions + 1);
        assert_string_equal(w->sim->happened[w->sim->sequence[n_actions]].what, "create Secret");
        assert_ready(w->sim, USER, "ann");
        assert_null(strstr(stored(w->sim, "KafkaNodePool", "p", "status"), "FileRemoved"));
}

static void a_user_loses_access_at_once_and_its_keys_later(void **state) {
        World *w = *state;

        assert_non_null(sim_entity(w->sim, "ACL", "User:CN=ann"));
        take_out(w, OF_PASSWORD);
        take_out(w, OF_KEY);
        run(w, 4);
        assert_null(sim_entity(w->sim, "Password", "bob"));
        assert_null(sim_entity(w->sim, "ACL", "User:CN=ann"));
        assert_unready(w->sim, USER, "bob", "FileRemoved");
        run(w, GRACE_SEC);
        assert_int_equal(w->n_losses, 2);
        assert_false(sim_is_stored(w->sim, USER, "bob"));
}

static void a_restart_does_not_prolong_the_grace_time(void **state) {
        World *w = *state;

        for (size_t i = 0; i < N_FILES; i++)
                take_out(w, i);
        restart(w);
        run(w, GRACE_SEC - 1);
        restart(w);
        w->sim->in_deletion = w->sim->may_delete_data = true;
        run(w, 30);
        assert_false(sim_is_stored(w->sim, "Kafka", "c"));
        assert_int_equal(w->sim->n_data_removed, 1);
}

static void no_grace_time_ends_while_the_clocks_differ(void **state) {
        World *w = *state;

        take_out(w, OF_TOPIC);
        run(w, 2);
        sim_clocks.daemon = 86400;
        restart(w);
        run(w, GRACE_SEC + 30);
        sim_clocks.daemon = 0;
        assert_int_equal(w->n_losses, 0);
        run(w, 30);
        assert_int_equal(w->n_losses, 1);
}

static void a_jump_of_the_only_clock_begins_the_grace_time_again(void **state) {
        World *w = *state;

        take_out(w, OF_TOPIC);
        run(w, 2);
        sim_clocks = (SimClocks){86400, 86400};
        restart(w);
        run(w, GRACE_SEC / 2);
        assert_int_equal(w->n_losses, 0);
        run(w, 2 * GRACE_SEC);
        sim_clocks = (SimClocks){};
        assert_int_equal(w->n_losses, 1);
}

static void a_file_that_returns_broken_or_empty_holds_the_deletion(void **state) {
        World *w = *state;

        for (size_t i = 0; i < 4; i++) {
                take_out(w, OF_TOPIC);
                run(w, 5);
                if (i == 2)
                        rename_file(w, OF_TOPIC);
                write_file(w, OF_TOPIC, i % 2 ? "" : "{");
                if (i == 3)
                        restart(w);
                run(w, GRACE_SEC + 30);
                put_all_back(w);
                assert_int_equal(w->n_losses, 0);
        }
}

static void an_older_version_of_a_file_gets_the_grace_time_too(void **state) {
        World *w = *state;

        take_out(w, OF_TOPIC);
        write_file(w, OF_TOPIC, DOCUMENT(TOPIC, "older", ""));
        run(w, GRACE_SEC + 30);
        assert_int_equal(w->n_losses, 1);
}

static void a_renamed_resource_takes_its_topic_over_at_once(void **state) {
        World *w = *state;

        write_file(w, OF_TOPIC, DOCUMENT(TOPIC, "renamed", "topicName: t"));
        run(w, 5);
        assert_ready(w->sim, TOPIC, "renamed");
        run(w, GRACE_SEC + 30);
        assert_false(sim_is_stored(w->sim, TOPIC, "t"));
}

static void a_returning_file_cancels_an_unconfirmed_mass_deletion(void **state) {
        World *w = *state;
        _cleanup_buf_ MrBuf many = {};

        mr_buf_puts(&many, texts[OF_TOPIC]);
        for (int i = 0; i < 5; i++)
                mr_buf_printf(&many, DOCUMENT(TOPIC, "t%d", ""), i);
        write_file(w, OF_TOPIC, many.data);
        run(w, 5);
        take_out(w, OF_TOPIC);
        run(w, GRACE_SEC + 30);
        assert_unready(w->sim, TOPIC, "t", "UnconfirmedDeletion");
        write_file(w, OF_TOPIC, many.data);
        run(w, 30);
        assert_ready(w->sim, TOPIC, "t");
        assert_int_equal(w->n_losses, 0);
}

static void a_declined_deletion_keeps_the_topic(void **state) {
        World *w = *state;

        take_out(w, OF_TOPIC);
        run(w, 5);
        sim_patch(w->sim, TOPIC, "t", ANNOTATION("millrace.io/confirm-deletion", "false"));
        run(w, GRACE_SEC + 30);
        assert_int_equal(w->n_losses, 0);
}

static void act_at_random(World *w) {
        size_t i = sim_random(w->sim, N_FILES);
        uint64_t action = sim_random(w->sim, 12);

        if (action < 4)
                take_out(w, i);
        else if (action < 9)
                put_back(w, i);
        else if (action == 9)
                rename_file(w, i);
        else if (action == 10)
                restart(w);
        else
                write_file(w, i, sim_chance(w->sim, 50) ? "" : "{");
}

static void random_file_actions_lose_nothing_early(void **state) {
        World *w = *state;

        for (int step = 0; step < 600; step++) {
                act_at_random(w);
                run(w, 1 + sim_random(w->sim, 30));
                /* Without the cluster, the other files would have nothing to lose. */
                for (size_t i = OF_CLUSTER; i <= OF_POOL; i++)
                        if (w->files[i].gone_usec > 0 &&
                            w->sim->now - w->files[i].gone_usec > GRACE_SEC / 2 * SIM_SEC)
                                put_back(w, i);
                run(w, 1);
        }
        put_all_back(w);
        assert_true(w->n_losses > 0);
}

#define TOPIC_WITH(annotation, spec) DOCUMENT(TOPIC, "t, annotations: {" annotation "}", spec)
#define WRONG "config: {partitions: 2}"

/* The file gets this text, then another refused one without protections, and is then removed. */
static void remove_refused_topic(World *w, const char *text) {
        write_file(w, OF_TOPIC, text);
        run(w, 2);
        assert_int_equal(source_errors(w->source), 1);
        write_file(w, OF_TOPIC, DOCUMENT(TOPIC, "t", WRONG));
        restart(w);
        take_out(w, OF_TOPIC);
        run(w, GRACE_SEC + 30);
}

static void only_a_protection_in_a_refused_file_keeps_the_topic(void **state) {
        static const char *const refused[] = {
                TOPIC_WITH("strimzi.io/managed: 'false'", WRONG),
                TOPIC_WITH("strimzi.io/managed: false", "partitions: many"),
                TOPIC_WITH("strimzi.io/manged: 'false'", WRONG),
                TOPIC_WITH("millrace.io/confirm-deletion: 'false'", "") "---\nbroken: [\n",
        };
        World *w = *state;

        for (size_t i = 0; i < MR_ELEMENTS(refused); i++) {
                remove_refused_topic(w, refused[i]);
                assert_int_equal(w->n_losses, 0);
                put_all_back(w);
        }
        remove_refused_topic(w, TOPIC_WITH("strimzi.io/managed: 'true'", WRONG));
        assert_int_equal(w->n_losses, 1);
}

static void a_refused_pool_keeps_its_claim(void **state) {
        World *w = *state;

        write_file(w, OF_POOL, DOCUMENT("KafkaNodePool", "p", "storage: {deleteClaim: false}"));
        run(w, 5);
        for (size_t i = 0; i < N_FILES; i++)
                take_out(w, i);
        w->sim->in_deletion = w->sim->may_delete_data = true;
        run(w, GRACE_SEC + 30);
        assert_false(sim_is_stored(w->sim, "Kafka", "c"));
        assert_int_equal(w->sim->n_data_removed, 0);
}

static void a_pool_that_cannot_be_planned_keeps_its_claim(void **state) {
        World *w = *state;

        write_file(w, OF_POOL,
                   DOCUMENT("KafkaNodePool", "p",
                            "replicas: 1, roles: [controller], storage: {type: persistent-claim, "
                            "size: 1Gi, deleteClaim: false}"));
        run(w, 5);
        assert_unready(w->sim, "Kafka", "c", "Error");
        take_out(w, OF_POOL);
        run(w, GRACE_SEC + 30);
        restart(w);
        for (size_t i = 0; i < N_FILES; i++)
                take_out(w, i);
        w->sim->in_deletion = w->sim->may_delete_data = true;
        run(w, GRACE_SEC + 30);
        assert_false(sim_is_stored(w->sim, "Kafka", "c"));
        assert_int_equal(w->sim->n_data_removed, 0);
}

static void a_held_deletion_is_logged_once(void **state) {
        static const char line[] = "KafkaTopic/default/t: the deletion waits: topic t ";
        World *w = *state;

        write_file(w, OF_TOPIC, TOPIC_WITH("strimzi.io/manged: 'false'", ""));
        run(w, 2);
        take_out(w, OF_TOPIC);
        run(w, 2);
        assert_int_equal(store_delete(w->sim->store, TOPIC, "default", "t", NULL), 1);
        _cleanup_free_ char *log =
                sim_log_of(w->sim, LOG_WARNING, DOCUMENT(TOPIC, "other", ""), 600 * SIM_SEC);
        const char *first = strstr(log, line);
        assert_true(first && !strstr(first + 1, line));
}

#define FILES_TEST(f) cmocka_unit_test_setup_teardown(f, set_up_files, tear_down_files)

int main(void) {
        const struct CMUnitTest tests[] = {
                FILES_TEST(each_file_may_be_away_across_a_restart),
                FILES_TEST(a_user_loses_access_at_once_and_its_keys_later),
                FILES_TEST(no_grace_time_ends_while_the_clocks_differ),
                FILES_TEST(a_jump_of_the_only_clock_begins_the_grace_time_again),
                FILES_TEST(a_restart_does_not_prolong_the_grace_time),
                FILES_TEST(a_file_that_returns_broken_or_empty_holds_the_deletion),
                FILES_TEST(an_older_version_of_a_file_gets_the_grace_time_too),
                FILES_TEST(a_renamed_resource_takes_its_topic_over_at_once),
                FILES_TEST(a_returning_file_cancels_an_unconfirmed_mass_deletion),
                FILES_TEST(a_declined_deletion_keeps_the_topic),
                FILES_TEST(random_file_actions_lose_nothing_early),
                FILES_TEST(only_a_protection_in_a_refused_file_keeps_the_topic),
                FILES_TEST(a_refused_pool_keeps_its_claim),
                FILES_TEST(a_pool_that_cannot_be_planned_keeps_its_claim),
                FILES_TEST(a_held_deletion_is_logged_once),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
