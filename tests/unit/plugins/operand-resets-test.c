/* Removed options and volumes leave a running broker. The broker of this test validates and
 * describes its options as Kafka 3.9.1 and 4.3.1 did. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "kafka/view/view.h"
#include "operand-fixture.h"
#include "str.h"

#define THREADS "num.io.threads"
#define FETCHERS "num.replica.fetchers"
#define CORDON "cordoned.log.dirs"
#define RETENTION "log.retention.bytes"
#define DEFAULTS                                                                                   \
        "{" THREADS ": '8', " FETCHERS ": '1', " CORDON ": '', " RETENTION                         \
        ": '-1', message.max.bytes: '1048588'}"

enum { OWN, SHARED, OF_FILE, USUAL, N_SOURCES };

typedef struct Broker {
        MrTree *sources[N_SOURCES];
        bool ignores_overrides;
} Broker;

static void broker_done(Broker *broker) {
        for (size_t i = 0; i < N_SOURCES; i++)
                mr_tree_free(broker->sources[i]);
}
#define _cleanup_broker_ _cleanup_(broker_done) Broker

static Broker broker_of(const char *own, const char *shared, const char *file,
                        bool ignores_overrides) {
        const char *texts[] = {own, shared, file, DEFAULTS};
        Broker broker = {.ignores_overrides = ignores_overrides};

        for (size_t i = 0; i < N_SOURCES; i++) {
                _cleanup_(mr_tree_freep) MrTree *documents = NULL;
                assert_true(mr_yaml_read(texts[i], strlen(texts[i]), NULL, &documents, NULL,
                                         NULL) >= 0);
                broker.sources[i] = mr_tree_copy(mr_tree_at(documents, 0));
        }
        return broker;
}

static const char *in_force(const Broker *broker, const char *key) {
        size_t i = broker->ignores_overrides ? SHARED : OWN;

        while (!mr_tree_get(broker->sources[i], key))
                i++;
        return mr_tree_get_string(broker->sources[i], key);
}

static char *view_of(const Broker *broker) {
        _cleanup_(mr_tree_freep) MrTree *configs = mr_tree_new_list(), *view = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        for (const char *key; (key = mr_tree_key(broker->sources[USUAL], mr_tree_size(configs)));) {
                MrTree *entry = mr_tree_append(
                        configs, mr_json_parse("{\"read_only\": false, \"is_sensitive\": false}"));
                mr_tree_set_string(entry, "name", key);
                mr_tree_set_string(entry, "value", in_force(broker, key));
                for (int i = 0; i < N_SOURCES; i++) {
                        if (!mr_tree_get(broker->sources[i], key))
                                continue;
                        MrTree *synonym = mr_tree_append(mr_tree_need_list(entry, "synonyms"),
                                                         mr_tree_new_map());
                        mr_tree_set_string(synonym, "name", key);
                        mr_tree_set_string(synonym, "value",
                                           mr_tree_get_string(broker->sources[i], key));
                        mr_tree_set_int(synonym, "source", i + 2);
                        mr_tree_set_int(entry, "config_source",
                                        mr_tree_get_int(entry, "config_source", i + 2));
                }
        }
        kafka_view_configs(configs, "0", view);
        mr_tree_set(mr_tree_get(view, "overrides"), "", mr_tree_copy(broker->sources[SHARED]));
        mr_json_write(view, 0, &text);
        return mr_buf_take(&text);
}

static long number_of(const Broker *broker, const char *key) {
        return strtol(in_force(broker, key), NULL, 10);
}

/* Sends the settings of one pass as one request, which must be valid. Returns their number. */
static size_t send(Broker *broker, const MrParts *parts) {
        long threads = number_of(broker, THREADS), fetchers = number_of(broker, FETCHERS);
        size_t n = 0;

        PART_EACH (part, parts, MR_PART_ENTITY) {
                const char *id = mr_below(setting_field(part, "scope") ?: "", "broker");
                if (!id || part->entity.is_unknown || part->entity.reloads ||
                    part->entity.pending || mr_tree_equal(part->entity.found, part->entity.wanted))
                        continue;
                MrTree *source = broker->sources[*id ? OWN : SHARED];
                mr_tree_remove(source, setting_field(part, "key"));
                mr_tree_set_string(source, setting_field(part, "key"),
                                   setting_field(part, "value"));
                n++;
        }
        broker->ignores_overrides &= n == 0;
        assert_in_range(number_of(broker, THREADS), threads / 2, 2 * threads);
        assert_in_range(number_of(broker, FETCHERS), fetchers / 2, 2 * fetchers);
        assert_null(strstr(in_force(broker, CORDON), "/gone"));
        return n;
}

static size_t pass(Broker *broker, const char *config) {
        _cleanup_free_ char *yaml = mr_strf(KRAFT_CLUSTER("version: 4.3.1, config: {%s}, ")
                                                    POOL("a", "1", "broker, controller", ""),
                                            config),
                            *view = view_of(broker);
        _cleanup_(world_freep) World *world = world_of(yaml);

        world_see_nodes(world, "{\"c-a-0\": " TOLD("4.3.1", BOTH ", \"log.dirs\": \"/a,/b\"") "}");
        world_see_view(world, "kafka", view);
        _cleanup_(mr_parts_freep) MrParts *parts = parts_of(world);
        return send(broker, parts);
}

static void settle(Broker *broker, const char *config) {
        for (size_t i = 0; pass(broker, config) > 0; i++)
                assert_true(i < 20);
        assert_false(broker->ignores_overrides);
}

static void removed_thread_counts_go_back_in_steps(void **state _unused_) {
        static const char *const overrides[][2] = {
                {"{" THREADS ": '20', " FETCHERS ": '4'}", "{}"},
                {"{" THREADS ": '1'}", "{}"},
                {"{}", "{" THREADS ": '70'}"},
                {"{" THREADS ": '2'}", "{" THREADS ": '70', " FETCHERS ": '9'}"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(overrides); i++) {
                _cleanup_broker_ broker = broker_of(overrides[i][0], overrides[i][1], "{}", false);
                settle(&broker, "");
                assert_int_equal(mr_tree_size(broker.sources[OWN]) +
                                         mr_tree_size(broker.sources[SHARED]),
                                 0);
        }
}

static void a_removed_option_of_the_file_returns_to_the_default(void **state _unused_) {
        _cleanup_broker_ broker =
                broker_of("{}", "{}", "{" THREADS ": '40', message.max.bytes: '500'}", false);

        settle(&broker, "");
        assert_string_equal(in_force(&broker, THREADS), "8");
        assert_string_equal(in_force(&broker, "message.max.bytes"), "1048588");
        /* The broker restarts with its new file. */
        mr_tree_remove(broker.sources[OF_FILE], THREADS);
        mr_tree_remove(broker.sources[OF_FILE], "message.max.bytes");
        settle(&broker, "");
        assert_int_equal(mr_tree_size(broker.sources[OWN]), 0);
}

static void a_broker_that_ignores_a_thread_count_recovers(void **state _unused_) {
        _cleanup_broker_ removed = broker_of("{" THREADS ": '20'}", "{}", "{}", true),
                         lowered =
                                 broker_of("{" THREADS ": '20'}", "{}", "{" THREADS ": '4'}", true);

        settle(&removed, "");
        assert_string_equal(in_force(&removed, THREADS), "8");
        settle(&lowered, THREADS ": 4");
        assert_string_equal(in_force(&lowered, THREADS), "4");
}

static void only_removed_volumes_leave_the_cordon(void **state _unused_) {
        _cleanup_broker_ one = broker_of("{" CORDON ": /gone}", "{}", "{}", true),
                         two = broker_of("{" CORDON ": '/gone, /b'}", "{}", "{}", true),
                         valid = broker_of("{" CORDON ": /new}", "{}", "{}", false);

        settle(&one, "");
        assert_null(mr_tree_get(one.sources[OWN], CORDON));
        settle(&two, "");
        assert_string_equal(in_force(&two, CORDON), "/b");
        assert_int_equal(pass(&valid, ""), 0);
}

static void a_repair_does_not_revive_an_older_retention(void **state _unused_) {
        _cleanup_broker_ broker = broker_of("{" CORDON ": /gone, " RETENTION ": '1000'}", "{}",
                                            "{" RETENTION ": '9000'}", true);

        assert_true(pass(&broker, RETENTION ": 9000") > 0);
        assert_string_equal(in_force(&broker, RETENTION), "9000");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(removed_thread_counts_go_back_in_steps),
                cmocka_unit_test(a_removed_option_of_the_file_returns_to_the_default),
                cmocka_unit_test(a_broker_that_ignores_a_thread_count_recovers),
                cmocka_unit_test(only_removed_volumes_leave_the_cordon),
                cmocka_unit_test(a_repair_does_not_revive_an_older_retention),
        };

        return cmocka_run_group_tests_name("removed options and volumes", tests, NULL, NULL);
}
