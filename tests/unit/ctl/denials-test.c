/* The refusals in a broker's log. journeys/denied has the lines of real brokers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl/kafka/denials.h"
#include "sdk/alloc.h"
#include "sdk/part.h"
#include "sdk/str.h"

static void deny(Denials *denials, const char *resource, const char *rest) {
        _cleanup_free_ char *line = mr_strf("2026-01-31T12:00:05,123 INFO Principal = User:ann is "
                                            "Denied operation = DESCRIBE_CONFIGS "
                                            "from host = 10.0.0.1 on resource = %s for request = "
                                            "Metadata with resourceRefCount = 1%s",
                                            resource, rest);

        denials_add(denials, line);
}

static const char *text_at(const Denials *denials, const char *path) {
        return mr_tree_string(mr_tree_find(mr_tree_at(denials->rows, 0), path, false)) ?: "";
}

static void equal_denials_make_one_row_with_a_rule(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};

        deny(&denials, "Group:LITERAL:a: b", " based on rule DefaultDeny");
        deny(&denials, "Group:LITERAL:a: b", " based on rule DefaultDeny");
        assert_int_equal(mr_tree_size(denials.rows), 1);
        assert_int_equal(mr_tree_get_int(mr_tree_at(denials.rows, 0), "count", 0), 2);
        assert_string_equal(text_at(&denials, "last"), "2026-01-31T12:00:05");
        assert_string_equal(text_at(&denials, "rule.resource.name"), "a: b");
        assert_string_equal(text_at(&denials, "rule.operations[0]"), "DescribeConfigs");
}

static void a_wildcard_or_a_changed_name_gets_no_rule(void **state _unused_) {
        static const MrPair names[] = {{"Group:LITERAL:*", "*"},
                                       {"Group:LITERAL:\x1b[2J\xff", "\\x1b[2J\\xff"}};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_(denials_done) Denials denials = {};
                deny(&denials, names[i].key, "");
                assert_string_equal(text_at(&denials, "name"), names[i].value);
                assert_null(mr_tree_get(mr_tree_at(denials.rows, 0), "rule"));
        }
}

static void a_flood_keeps_the_newest_rows(void **state _unused_) {
        _cleanup_(denials_done) Denials denials = {};

        for (unsigned i = 0; i < 3 * DENIALS_MAX; i++) {
                _cleanup_free_ char *resource = mr_strf("Topic:LITERAL:%u", i);
                deny(&denials, resource, "");
        }
        assert_true(denials.has_dropped);
        assert_int_equal(mr_tree_size(denials.rows), DENIALS_MAX);
        assert_string_equal(text_at(&denials, "name"), "2000");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(equal_denials_make_one_row_with_a_rule),
                cmocka_unit_test(a_wildcard_or_a_changed_name_gets_no_rule),
                cmocka_unit_test(a_flood_keeps_the_newest_rows),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
