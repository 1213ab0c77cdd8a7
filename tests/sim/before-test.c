/* `plan --before` knows only files. A running cluster then takes the same edit, and must restart,
 * remove and lose what that plan has said. */

#include "tenant-cluster.h"

#include "changes-cases.h"
#include "io/documents.h"
#include "loss-cases.h"
#include "reconcile/before/before.h"
#include "sim/world/messages/kafka.h"

#define CLUSTER BROKERS("3") CONTROLLERS("3") KAFKA(MONTH) "---\n"
#define A_TOPIC                                                                                    \
        "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n"                                      \
        "metadata: {name: t, labels: {strimzi.io/cluster: c}}\n"                                   \
        "spec: {partitions: 6, replicas: 3, config: {retention.ms: 86400000}}\n"

static Sim *start(void **state, const char *yaml) {
        Sim *sim = sim_new(5);

        sim_kafka_init(sim, mr_streq(*state, "kubernetes") ? SIM_KUBERNETES : SIM_HOSTS);
        fetch_all(sim);
        sim_start(sim);
        sim_apply(sim, yaml);
        assert_true(sim_kafka_calm(sim, 20, 900));
        return sim;
}

/* With `is_partial`, the new files also have the old resources that `next` lacks. */
static MrTree *compare(Sim *sim, const char *old, const char *next, bool is_partial) {
        const MrPlugin *platform = plugins_find_platform(
                &sim->plugins, sim->kafka->kubernetes ? "kubernetes" : "hosts");
        _cleanup_(mr_tree_freep) MrTree *host = mr_tree_new_map();
        _cleanup_documents_ Documents from = {}, to = {};

        assert_int_equal(
                documents_read_text(sim->registry, old, strlen(old), "old", NULL, &from, NULL), 0);
        assert_int_equal(
                documents_read_text(sim->registry, next, strlen(next), "new", NULL, &to, NULL), 0);
        for (size_t i = 0; is_partial && i < from.n; i++) {
                Document *copy;
                if (documents_find(&to, &from.items[i]->resource))
                        continue;
                assert_int_equal(document_read(sim->registry, mr_tree_copy(from.items[i]->tree),
                                               NULL, &copy, NULL),
                                 0);
                documents_add(&to, copy);
        }
        if (platform->platform->settings)
                assert_int_equal(platform->platform->settings(platform->platform, NULL, host, NULL),
                                 0);
        return before_plan(&(OfflineArgs){sim->registry, platform, to.items, to.n, .host = host},
                           &(BeforeInput){from.items, from.n}, NULL);
}

static char *lines_of(const MrTree *set) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < mr_tree_size(set); i++)
                mr_buf_printf(&text, "%s\n", mr_tree_key(set, i));
        return mr_strdup(mr_buf_text(&text));
}

/* The sorted entries of a list of all reports that match the pattern. A step is "VERB SUBJECT", and
 * a message ends before its figures. */
static char *said(const MrTree *reports, const char *key, const char *pattern) {
        _cleanup_(mr_tree_freep) MrTree *set = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(reports); i++) {
                const MrTree *list = mr_tree_get(mr_tree_at(reports, i), key);
                if (mr_tree_string(list) && mr_matches(mr_tree_string(list), pattern))
                        mr_tree_set(set, mr_tree_string(list), NULL);
                for (size_t k = 0; k < mr_tree_size(list); k++) {
                        const MrTree *one = mr_tree_at(list, k);
                        const char *message = mr_tree_get_string(one, "message");
                        _cleanup_free_ char *line =
                                message ? mr_strndup(message, strcspn(message, ";"))
                                        : mr_strf("%s %s", mr_tree_get_string(one, "verb"),
                                                  mr_tree_get_string(one, "subject"));
                        if (mr_matches(line, pattern))
                                mr_tree_set(set, line, NULL);
                }
        }
        return lines_of(set);
}

static bool says(const MrTree *reports, const char *key, const char *pattern) {
        _cleanup_free_ char *text = said(reports, key, pattern);

        return *text;
}

static bool differ(const char *edit, char *take_offline, char *take_running) {
        _cleanup_free_ char *offline = take_offline, *running = take_running;

        if (!mr_streq(offline, running))
                print_error("%s\nthe files say:\n%sthe cluster says:\n%s\n", edit, offline,
                            running);
        return !mr_streq(offline, running);
}

/* Applies the edit, and lists the processes that start. */
static char *starts_after(Sim *sim, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *set = mr_tree_new_map(), *known = mr_tree_new_map();
        const size_t n = sim->kafka->processes.n;

        SIM_EACH (process, sim->kafka->processes)
                mr_tree_set(known, process->name, NULL);
        sim_apply(sim, yaml);
        assert_true(sim_kafka_calm(sim, 20, 1800));
        for (size_t i = n; i < sim->kafka->processes.n; i++) {
                const char *name = sim->kafka->processes.items[i]->name;
                _cleanup_free_ char *line =
                        mr_strf("%s %s", mr_tree_get(known, name) ? "restart" : "start", name);
                mr_tree_set(set, line, NULL);
        }
        return lines_of(set);
}

/* "NODE restarts …" of a later phase counts like a step. */
static char *starts_said(const MrTree *reports) {
        _cleanup_free_ char *now = said(reports, "steps", "(re)?start .*"),
                            *later = said(reports, "later", "[^ ]+ restarts .*");
        _cleanup_buf_ MrBuf text = {};

        mr_buf_puts(&text, now);
        for (const char *line = later; *line; line = strchr(line, '\n') + 1)
                mr_buf_printf(&text, "restart %.*s\n", (int) strcspn(line, " "), line);
        return mr_strdup(mr_buf_text(&text));
}

static size_t play(void **state, const char *spec, const Change *change) {
        _cleanup_(sim_freep) Sim *sim = start(state, spec);
        _cleanup_free_ char *next = change_spec(spec, change);
        const char *edit = change->adds ?: change->after;

        /* Each broker and volume gets data. */
        assert_non_null(sim_topic_create(sim->kafka, sim->kafka->clusters.items[0], "t", 6, 2));
        sim_run(sim, 15 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, spec, next, false),
                                        *previews = sim_preview(sim, next);
        /* The daemon refuses a change from or to a jbod, and no other edit. None is unknown. */
        size_t n = differ(edit, said(reports, "unknown", ".*"), mr_strdup(""));
        n += differ(edit, said(reports, "error", ".*"),
                    said(reports, "error", "the storage of .* stays .* jbod, .*"));
        n += differ(edit, said(reports, "losses", ".*"), said(previews, "losses", ".*"));
        n += differ(edit, said(reports, "steps", "update setting (broker|quota)/.*"),
                    said(previews, "steps", "update setting (broker/.*/(log\\.ret|lis)|quota/).*"));
        return n + differ(edit, starts_said(reports), starts_after(sim, next));
}

static void play_all(void **state, const char *spec, const Change *changes, size_t n) {
        size_t n_wrong = 0;

        for (size_t i = 0; i < n; i++)
                n_wrong += changes[i].drained ? 0 : play(state, spec, &changes[i]);
        assert_int_equal(n_wrong, 0);
}

static void edits_restart_the_nodes_that_were_named(void **state) {
        play_all(state, WITHOUT_ZOOKEEPER(VOLUME("0")), of_kraft, MR_ELEMENTS(of_kraft));
}

static void edits_with_jbod_or_zookeeper_restart_the_named_nodes(void **state) {
        play_all(state, WITHOUT_ZOOKEEPER(TWO_VOLUMES), of_jbod, MR_ELEMENTS(of_jbod));
        play_all(state, with_zookeeper, of_zookeeper, MR_ELEMENTS(of_zookeeper));
}

static bool losses_differ(Sim *sim, const char *yaml, const char *words) {
        _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, CLUSTER A_TOPIC, yaml, true),
                                        *previews = sim_preview(sim, yaml);

        assert_int_equal(says(reports, "losses", ".*"), words != NULL);
        /* The daemon says this of the cluster, and the files of the pool. */
        if (words && mr_starts_with(words, "it loses"))
                return !says(reports, "losses", "the cluster loses the KafkaNodePool b .* is typo");
        return differ(yaml, said(reports, "losses", ".*"), said(previews, "losses", ".*"));
}

static void losses_are_those_of_the_daemon(void **state) {
        _cleanup_(sim_freep) Sim *sim = start(state, CLUSTER A_TOPIC);
        size_t n_wrong = 0;

        for (size_t i = 0; i < MR_ELEMENTS(topic_losses); i++) {
                _cleanup_free_ char *spec = mr_strf("partitions: 6, %s", topic_losses[i].key),
                                    *yaml = tenant_yaml(TOPIC, "t", spec);
                n_wrong += losses_differ(sim, yaml, topic_losses[i].value);
        }
        for (size_t i = 0; i < MR_ELEMENTS(cluster_losses); i++)
                n_wrong += losses_differ(sim, cluster_losses[i].key, cluster_losses[i].value);
        assert_int_equal(n_wrong, 0);
}

static void more_partitions_of_a_compacted_topic_are_a_loss(void **state) {
        _cleanup_free_ char *topic = tenant_yaml(
                                    TOPIC, "k", "partitions: 6, config: {cleanup.policy: compact}"),
                            *old = mr_strf(CLUSTER "%s", topic),
                            *next = change_spec(topic, &(Change){"partitions: 6", "partitions: 7"});
        _cleanup_(sim_freep) Sim *sim = start(state, old);
        _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, old, next, true),
                                        *previews = sim_preview(sim, next);

        assert_true(says(reports, "losses", ".*keys move.*"));
        assert_false(differ(next, said(reports, "losses", ".*"), said(previews, "losses", ".*")));
}

/* The losses that `millctl delete` gets from the daemon. */
static char *deletion_said(Sim *sim, const char *kind, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *resources = mr_tree_new_list(), *previews = NULL;
        _cleanup_resource_ StoreResource stored = {};

        assert_int_equal(store_get(sim->store, kind, "default", name, &stored, NULL), 0);
        mr_tree_set_string(mr_tree_need_map(stored.tree, "metadata"), "deletionTimestamp",
                           "2026-01-01T00:00:00Z");
        mr_tree_append(resources, TAKE(stored.tree));
        for (int i = 0; i < 50 && engine_preview(sim->engine, resources, &previews, NULL) < 0; i++)
                sim_run(sim, 200 * SIM_MSEC);
        return said(previews, "losses", ".*");
}

static void a_removed_topic_is_deleted(void **state) {
        _cleanup_(sim_freep) Sim *sim = start(state, CLUSTER A_TOPIC);
        _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, CLUSTER A_TOPIC, CLUSTER, false);

        assert_int_equal(mr_tree_size(reports), 1);
        assert_true(says(reports, "losses", "topic t is deleted.*"));
        _cleanup_free_ char *running = deletion_said(sim, TOPIC, "t");
        assert_true(
                mr_starts_with(running, "topic t is deleted with all its messages (6 messages"));
        const SimKafkaTopic *topic = sim_kafka_partition(sim, "t", 0)->topic;
        sim->kafka->has_producer = false;
        sim_delete(sim, TOPIC, "t");
        sim_run(sim, 90 * SIM_SEC);
        assert_true(topic->is_deleted);
}

static void assert_disks_go_as_said(Sim *sim, const MrTree *reports, size_t n_gone) {
        assert_true(sim_kafka_calm(sim, 60, 1800));
        SIM_EACH (disk, sim->kafka->disks) {
                _cleanup_free_ char *loss = mr_strf("storage %s is deleted.*", disk->name);
                if (says(reports, "losses", loss) != disk->is_gone)
                        fail_msg("%s is %s", disk->name, disk->is_gone ? "gone" : "still there");
                n_gone -= disk->is_gone;
        }
        assert_int_equal(n_gone, 0);
}

static void a_removed_pool_loses_the_storage_that_was_named(void **state) {
        static const char old[] = CLUSTER POOL("x", "c", "broker", "2", ", deleteClaim: true");
        _cleanup_(sim_freep) Sim *sim = start(state, old);
        _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, old, CLUSTER, false);
        _cleanup_free_ char *losses = deletion_said(sim, "KafkaNodePool", "x");

        assert_has(losses, "loses the KafkaNodePool x");
        assert_true(says(reports, "conditions", "c-x-6 stays while it hosts partitions"));
        sim_delete(sim, "KafkaNodePool", "x");
        assert_disks_go_as_said(sim, reports, 2);
}

static void new_brokers_hide_no_loss(void **state) {
        static const char next[] = POOL("g", "c", "broker", "3", "") CONTROLLERS("3")
                KAFKA("log.retention.hours: 24, offsets.retention.minutes: 5") "---\n" A_TOPIC;
        static const char *const losses[] = {".*older than 1 day .*30 days.*", ".*idle groups.*"};
        _cleanup_(sim_freep) Sim *sim = start(state, CLUSTER A_TOPIC);
        _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, CLUSTER A_TOPIC, next, false);

        /* Its brokers stay, because they host the topic. */
        sim_delete(sim, "KafkaNodePool", "b");
        sim_run(sim, 30 * SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(sim, next);
        for (size_t i = 0; i < MR_ELEMENTS(losses); i++) {
                assert_true(says(reports, "losses", losses[i]));
                assert_true(says(previews, "losses", losses[i]));
        }
}

#define GUARDED(more)                                                                              \
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: c}\n"                      \
        "spec: {kafka: {version: 4.3.1, " more                                                     \
        "listeners: [{name: a, port: 9092, type: internal, tls: false}]}}\n"

static void warnings_are_those_of_the_daemon(void **state) {
        static const char old[] = BROKERS("3") CONTROLLERS("3")
                GUARDED("metadataVersion: 4.2-IV1, config: {acme.a: 1}, authorization: {type: "
                        "simple, superUsers: [a]}, ");
        static const struct {
                Change change;
                const char *list, *pattern;
        } cases[] = {
                {{"acme.a: 1", ""}, "risks", "acme.a is removed.*"},
                {{"acme.a: 1", "allow.everyone.if.no.acl.found: true"},
                 "risks",
                 ".*without an ACL"},
                {{"[a]", "[a, b]"}, "risks", "User:b becomes.*"},
                {{"authorization: {type: simple, superUsers: [a]},", ""},
                 "risks",
                 ".*every client.*"},
                {{"false}", "false}, {name: e, port: 9094, type: nodeport, tls: false}"},
                 "risks",
                 ".*from outside.*"},
                {{"metadataVersion: 4.2-IV1, ", ""}, "risks", ".*this is final.*4.2-IV1"},
                {{"4.3.1,", "4.3.1, livenessProbe: {periodSeconds: 3},"},
                 "warnings",
                 ".*next restart.*"},
        };
        _cleanup_(sim_freep) Sim *sim = start(state, old);

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *next = change_spec(old, &cases[i].change);
                _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, old, next, false),
                                                *previews = sim_preview(sim, next);
                /* On a host, the launcher reads a new probe at once. */
                bool is_said = sim->kafka->kubernetes || mr_streq(cases[i].list, "risks");
                if (says(reports, cases[i].list, cases[i].pattern) != is_said ||
                    says(previews, cases[i].list, cases[i].pattern) != is_said)
                        fail_msg("%s", cases[i].pattern);
        }
}

static void a_heartbeat_above_its_session_fails_the_review_and_warns_in_the_daemon(void **state) {
        static const char next[] = KAFKA(MONTH ", broker.session.timeout.ms: 1000");
        _cleanup_(sim_freep) Sim *sim = start(state, CLUSTER);
        _cleanup_(mr_tree_freep) MrTree *reports = compare(sim, CLUSTER, next, true),
                                        *previews = sim_preview(sim, next);

        assert_true(says(reports, "error", ".*fences the brokers.*"));
        assert_true(says(previews, "warnings", ".*fences the brokers.*"));
        assert_null(mr_tree_get(mr_tree_at(previews, 0), "error"));
}

static void a_removed_kafka_loses_the_storage_that_was_named(void **state) {
        _cleanup_(sim_freep) Sim *sim = start(state, CLUSTER);
        _cleanup_(mr_tree_freep) MrTree *reports =
                compare(sim, CLUSTER, BROKERS("3") CONTROLLERS("3"), false);

        assert_true(says(reports, "later", "this storage is retained: data-c-v-3.*"));
        assert_false(differ("c", said(reports, "losses", ".*"), deletion_said(sim, "Kafka", "c")));
        sim_delete(sim, "Kafka", "c");
        assert_disks_go_as_said(sim, reports, 3);
}

static void a_deleted_kafka_loses_its_ephemeral_storage(void **state) {
        _cleanup_free_ char *old = change_spec(
                CLUSTER, &(Change){"persistent-claim, size: 1Gi, deleteClaim: true", "ephemeral"});
        _cleanup_(sim_freep) Sim *sim = start(state, old);
        _cleanup_free_ char *losses = deletion_said(sim, "Kafka", "c");

        assert_has(losses, "c-b-2 is ");
        assert_null(strstr(losses, "c-v-"));
}

#define ON(f, platform)                                                                            \
        {                                                                                          \
#f " on " platform, f, .initial_state = (char[]) {                                 \
                        platform                                                                   \
                }                                                                                  \
        }
#define ON_BOTH(f) ON(f, "hosts"), ON(f, "kubernetes")

int main(void) {
        const struct CMUnitTest tests[] = {
                ON_BOTH(losses_are_those_of_the_daemon),
                ON_BOTH(more_partitions_of_a_compacted_topic_are_a_loss),
                ON_BOTH(new_brokers_hide_no_loss),
                ON_BOTH(warnings_are_those_of_the_daemon),
                ON_BOTH(a_heartbeat_above_its_session_fails_the_review_and_warns_in_the_daemon),
                ON_BOTH(a_deleted_kafka_loses_its_ephemeral_storage),
                ON_BOTH(a_removed_topic_is_deleted),
                ON_BOTH(a_removed_pool_loses_the_storage_that_was_named),
                ON_BOTH(a_removed_kafka_loses_the_storage_that_was_named),
                ON_BOTH(edits_restart_the_nodes_that_were_named),
                ON_BOTH(edits_with_jbod_or_zookeeper_restart_the_named_nodes),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
