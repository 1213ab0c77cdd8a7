/* What the host says of its configuration, of masked units and of disks concerns only those who
 * depend on it. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "str.h"

static void see_problem(BareWorld *w, const char *members) {
        _cleanup_free_ char *json =
                mr_strf("{\"problems\": [{%s\"message\": \"hostd.yaml:3:1: it is wrong\"}], "
                        "\"distributions\": [{\"software\": \"fish\", \"version\": \"1.0\", "
                        "\"state\": \"ready\"}]}",
                        members);

        bare_see_host(w, json);
}

static void fails(BareWorld *w) {
        _cleanup_error_ MrError err = {};

        assert_true(bare_lower(w, &err) < 0);
        assert_int_equal(err.kind, MR_TRANSIENT);
        assert_string_equal(err.message, "hostd.yaml:3:1: it is wrong");
}

static void a_wrong_entry_concerns_who_uses_it(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        MrVolume *volume = bare_add_volume(&w, "n", "data-n");
        see_problem(&w, "\"entry\": \"storage_classes\", \"name\": \"fast\", ");
        bare_lower_well(&w);
        assert_null(bare_unit(&w, "n")->pending);
        volume->storage_class = "fast";
        fails(&w);
        see_problem(&w, "\"entry\": \"storage_classes\", \"name\": \"directory\", ");
        bare_lower_well(&w);
        volume->storage_class = NULL;
        fails(&w);
        see_problem(&w, "\"entry\": \"classes\", \"name\": \"bird\", ");
        bare_lower_well(&w);
        see_problem(&w, "\"entry\": \"classes\", \"name\": \"fish\", ");
        fails(&w);
        see_problem(&w, "");
        fails(&w);
}

static void a_wrong_distribution_is_waited_for(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        see_problem(&w, "\"entry\": \"distributions\", \"name\": \"fish\", \"version\": \"2.0\", ");
        bare_lower_well(&w);
        assert_null(bare_unit(&w, "n")->pending);
        see_problem(&w, "\"entry\": \"distributions\", \"name\": \"fish\", \"version\": \"1.0\", ");
        bare_lower_well(&w);
        assert_string_equal(bare_unit(&w, "n")->pending,
                            "the distribution of fish 1.0: hostd.yaml:3:1: it is wrong");
}

/* A user of the cluster is made all the same. */
static void who_has_no_node_here_is_not_concerned(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        see_problem(&w, "");
        bare_lower_well(&w);
}

static void a_masked_node_is_left_as_it_is(void **state _unused_) {
        _cleanup_world_ w = bare_world("x");
        _cleanup_free_ char *fingerprint = NULL;

        bare_add_node(&w, "a");
        bare_add_node(&w, "b");
        bare_add_file(&w, "a", "f", "1", MR_EFFECT_RESTART);
        bare_lower_well(&w);
        fingerprint = mr_strdup(mr_tree_string(bare_property(&w, "a", "fingerprint")));
        bare_see_host(&w, "{\"masked\": [\"x_a\"]}");
        bare_lower_well(&w);
        assert_string_equal(bare_unit(&w, "a")->pending, "it is held: its unit is masked");
        assert_non_null(mr_manifests_find(w.out, "File", "x", "a/f")->pending);
        assert_null(bare_unit(&w, "b")->pending);
        /* Nothing differs that did not differ before, and nothing is restarted. */
        assert_string_equal(mr_tree_string(bare_property(&w, "a", "fingerprint")), fingerprint);
        assert_null(mr_manifests_find_node(w.out, "a")->fingerprint);
        bare_see_host(&w, "{\"masked\": [\"a\"]}");
        bare_lower_well(&w);
        assert_null(bare_unit(&w, "a")->pending);
}

/* All warnings of that reason, one a line. */
static char *warnings(const BareWorld *w) {
        MrBuf text = {};

        for (size_t i = 0; i < mr_manifests_warnings(w->out); i++) {
                const char *reason, *message;
                mr_manifests_warning_at(w->out, i, &reason, &message);
                if (mr_streq(reason, "DiskFilling"))
                        mr_buf_printf(&text, "%.*s\n", (int) strcspn(message, ","), message);
        }
        return mr_buf_take(&text);
}

static void assert_warns(BareWorld *w, const char *filling, const char *expected) {
        _cleanup_free_ char *json = mr_strf("{\"filling\": {%s}}", filling);

        bare_see_host(w, json);
        bare_lower_well(w);
        _cleanup_free_ char *text = warnings(w);
        assert_string_equal(text, expected);
}

static void disks_that_are_full_soon_are_told(void **state _unused_) {
        _cleanup_world_ w = bare_world("x");
        static const char then[] = " at the current rate";
        _cleanup_free_ char *class = mr_strf("the disk of storage class directory is full within "
                                             "two hours%s\n",
                                             then),
                            *claim = mr_strf("the disk of data-b is full within a day%s\n", then);

        bare_add_node(&w, "a");
        bare_add_node(&w, "b");
        bare_add_volume(&w, "a", "data-a");
        bare_add_volume(&w, "b", "data-b");
        assert_warns(&w, "", "");
        assert_warns(&w, "\"class/other\": 600, \"claim/data-b\": 600", "");
        assert_warns(&w, "\"class/directory\": 7200", class);
        assert_warns(&w, "\"claim/x_data-b\": 86400", claim);
}

static size_t count_warnings(BareWorld *w, const char *host, const char *wanted,
                             const char *words) {
        size_t n = 0;

        bare_see_host(w, host);
        bare_lower_well(w);
        for (size_t i = 0; i < mr_manifests_warnings(w->out); i++) {
                const char *reason, *message;
                mr_manifests_warning_at(w->out, i, &reason, &message);
                n += mr_streq(reason, wanted) && strstr(message, words);
        }
        return n;
}

static void a_replaced_java_and_a_new_host_name_are_told_once(void **state _unused_) {
        _cleanup_world_ w = bare_world("x");

        bare_add_node(&w, "a");
        bare_add_node(&w, "b");
        assert_int_equal(count_warnings(&w, "{\"replaced_java\": [\"a\"]}", "JavaReplaced", ""), 0);
        assert_int_equal(count_warnings(&w, "{\"replaced_java\": [\"x_a\", \"x_b\"]}",
                                        "JavaReplaced", "a and b"),
                         1);
        assert_int_equal(
                count_warnings(
                        &w, "{\"address\": \"old\", \"former_name\": \"old\", \"fqdn\": \"new\"}",
                        "HostRenamed", "new"),
                1);
        assert_int_equal(
                count_warnings(
                        &w, "{\"address\": \"set\", \"former_name\": \"old\", \"fqdn\": \"new\"}",
                        "HostRenamed", ""),
                0);
}

static void an_adopted_node_keeps_a_longer_stop_timeout(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *pod =
                mr_json_parse("{\"terminationGracePeriodSeconds\": 9}");
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "short");
        bare_add_node(&w, "long");
        bare_add_node(&w, "set")->pod = pod;
        bare_see_host(&w, "{\"origins\": {\"short\": {\"finished\": true, \"stop_sec\": 5}, "
                          "\"long\": {\"finished\": true, \"stop_sec\": 1800}, \"set\": "
                          "{\"finished\": true, \"stop_sec\": 1800}}}");
        bare_lower_well(&w);
        assert_int_equal(mr_tree_int(bare_property(&w, "short", "stop_timeout_sec"), 0), 9);
        assert_int_equal(mr_tree_int(bare_property(&w, "long", "stop_timeout_sec"), 0), 1800);
        assert_int_equal(mr_tree_int(bare_property(&w, "set", "stop_timeout_sec"), 0), 9);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_adopted_node_keeps_a_longer_stop_timeout),
                cmocka_unit_test(a_wrong_entry_concerns_who_uses_it),
                cmocka_unit_test(a_wrong_distribution_is_waited_for),
                cmocka_unit_test(who_has_no_node_here_is_not_concerned),
                cmocka_unit_test(a_masked_node_is_left_as_it_is),
                cmocka_unit_test(a_replaced_java_and_a_new_host_name_are_told_once),
                cmocka_unit_test(disks_that_are_full_soon_are_told),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
