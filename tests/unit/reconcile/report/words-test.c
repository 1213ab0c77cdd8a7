/* A change of a spec in the user's own terms. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "reconcile/report/words.h"

static const MrPair terms[] = {{"kafka", ""}, {}};
static const MrOperandOps operand = {.product = "Kafka", .terms = terms};

static void assert_words(const char *from, const char *to, const char *expected) {
        _cleanup_free_ char *yaml = mr_strf("kafka: {%s}\n---\nkafka: {%s}\n", from, to);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *specs = NULL;

        assert_true(mr_yaml_read(yaml, strlen(yaml), NULL, &specs, NULL, NULL) >= 0);
        const char *text =
                words_of_spec_change(arena, &operand, mr_tree_at(specs, 0), mr_tree_at(specs, 1));
        assert_string_equal(text ? text : "", expected);
}

static void values_appear_as_written(void **state _unused_) {
        assert_words("version: 3.9.2", "version: 4.3.1", "Kafka 3.9.2 → 4.3.1");
        assert_words("", "config: {log.retention.hours: 48}", "log.retention.hours: not set → 48");
        assert_words("storage: {size: 10Gi}", "storage: {size: 20Gi}", "size 10Gi → 20Gi");
        assert_words("", "resources: {limits: {cpu: 2}}", "limits cpu not set → 2");
        assert_words("", "jmxOptions: {}", "jmxOptions added");
}

static void elements_are_matched_by_name(void **state _unused_) {
        assert_words("listeners: [{name: a}], jvmOptions: {-Xmx: 1024m}",
                     "listeners: [{name: scram}, {name: a}], jvmOptions: {-Xmx: 512m}",
                     "heap 1024m → 512m, new listener scram");
        assert_words("listeners: [{name: a}, {name: b}]", "listeners: [{name: b}]",
                     "listener a removed");
        assert_words("listeners: [{name: a}, {name: b}]", "listeners: [{name: b}, {name: a}]", "");
}

static void passwords_are_not_shown(void **state _unused_) {
        assert_words("config: {a.password: x}", "config: {a.password: z}", "a.password: changed");
        assert_words("", "config: {a.url: 'https://me:sesame@host/'}", "a.url: not set → …");
        assert_words("env: [{name: API_TOKEN, value: x}]", "env: [{name: API_TOKEN, value: z}]",
                     "env API_TOKEN changed");
        assert_words("", "env: [{name: API_TOKEN, value: z}]", "new env API_TOKEN");
}

static void grave_changes_come_first_and_are_all_listed(void **state _unused_) {
        assert_words("config: {a: 1, b: 1, c: 1, d: 1, log.retention.ms: 9}, version: 4.3.1, "
                     "listeners: [{name: x}, {name: z, tls: true}], storage: {deleteClaim: false}",
                     "config: {a: 2, b: 2, c: 2, d: 2, log.retention.ms: 1}, version: 4.2.0, "
                     "listeners: [{name: z, tls: false}], storage: {deleteClaim: true}",
                     "Kafka 4.3.1 → 4.2.0, deleteClaim false → true, log.retention.ms: 9 → 1, "
                     "listener z tls true → false, listener x removed, a 1 → 2, b 1 → 2, c 1 → 2 "
                     "and 1 more");
}

static void a_subject_is_added_or_removed_as_a_whole(void **state _unused_) {
        assert_words("config: {super.users: 'User:CN=c-kafka,O=io.strimzi;"
                     "User:CN=cluster-operator,O=io.strimzi'}",
                     "config: {super.users: 'User:CN=c-kafka,O=io.strimzi;User:CN=ann,O=Acme'}",
                     "super.users: User:CN=ann,O=Acme added, "
                     "super.users: User:CN=cluster-operator,O=io.strimzi removed");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(grave_changes_come_first_and_are_all_listed),
                cmocka_unit_test(values_appear_as_written),
                cmocka_unit_test(a_subject_is_added_or_removed_as_a_whole),
                cmocka_unit_test(elements_are_matched_by_name),
                cmocka_unit_test(passwords_are_not_shown),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
