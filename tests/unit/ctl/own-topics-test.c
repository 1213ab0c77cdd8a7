/* millctl kafka topics, on Kafka's own topics. A refused command needs no client. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl/verbs/kafka/own-topics.h"

static void only_harmless_changes_pass(void **state _unused_) {
        static const struct {
                int (*run)(Admin *admin, MrError *err);
                const char *topic, *option, *value, *refusal;
        } cases[] = {
                {admin_topics_delete, "__remote_log_metadata", "yes", "", "nor deletes"},
                {admin_topics_create, "__transaction_state", "replicas", "1", "creates"},
                {admin_topics_alter, "__consumer_offsets", "partitions", "9", "--partitions"},
                {admin_topics_alter, "__consumer_offsets", "set", "cleanup.policy=delete",
                 "=compact"},
                {admin_topics_alter, "__transaction_state", "unset", "cleanup.policy", "=compact"},
                {admin_topics_alter, "__share_group_state", "set", "retention.bytes=1", "-1"},
                {admin_topics_alter, "__remote_log_metadata", "unset", "retention.ms", "-1"},
                {NULL, "__remote_log_metadata", "set", "retention.ms=-1"},
                {NULL, "__consumer_offsets", "set", "cleanup.policy=compact"},
                {NULL, "__consumer_offsets", "replicas", "3"},
                {NULL, "__mine", "partitions", "9"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *words = mr_json_parse("[\"orders\"]"),
                                                *options = mr_tree_new_map();
                _cleanup_error_ MrError err = {};
                Admin admin = {.words = words, .options = options};

                mr_tree_append(words, mr_tree_new_string(cases[i].topic));
                mr_tree_append(mr_tree_need_list(options, cases[i].option),
                               mr_tree_new_string(cases[i].value));
                if (!cases[i].run) {
                        assert_int_equal(admin_guard_own_topics(&admin, true, &err), 0);
                        continue;
                }
                assert_true(cases[i].run(&admin, &err) < 0);
                assert_non_null(strstr(err.message, cases[i].refusal));
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {cmocka_unit_test(only_harmless_changes_pass)};

        return cmocka_run_group_tests_name("own-topics", tests, NULL, NULL);
}
