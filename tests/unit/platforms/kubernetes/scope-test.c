/* Which namespaces and which resources are followed. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "kubernetes/lease/settings.c"
#include "kubernetes/settings.c"
#include "kubernetes/variables.c"
#include "str.h"

static void assert_scope(const char *json, const char *namespaces, const char *selector) {
        _cleanup_(mr_tree_freep) MrTree *config = NULL, *names = NULL, *labels = NULL;
        _cleanup_buf_ MrBuf first = {}, second = {};

        assert_int_equal(mr_json_read(json, strlen(json), NULL, &config, NULL), 0);
        assert_int_equal(kubernetes_scope(config, &names, &labels, NULL), 0);
        mr_json_write(names, 0, &first);
        mr_json_write(labels, 0, &second);
        assert_string_equal(mr_buf_text(&first), namespaces);
        assert_string_equal(mr_buf_text(&second), selector);
}

static int clear(void **state _unused_) {
        unsetenv(MR_NAMESPACES_VARIABLE);
        unsetenv(MR_SELECTOR_VARIABLE);
        return 0;
}

static void settings_say_it(void **state _unused_) {
        assert_scope("{}", "null", "null");
        assert_scope("{\"namespaces\": []}", "null", "null");
        assert_scope("{\"namespaces\": [\"a\"], \"selector\": \"team=x, tier==gold\"}", "[\"a\"]",
                     "{\"team\":\"x\",\"tier\":\"gold\"}");
}

static void variables_win(void **state _unused_) {
        setenv(MR_NAMESPACES_VARIABLE, "red, blue", 1);
        setenv(MR_SELECTOR_VARIABLE, "team=y", 1);
        assert_scope("{\"namespaces\": [\"a\"], \"selector\": \"team=x\"}", "[\"red\",\"blue\"]",
                     "{\"team\":\"y\"}");
        setenv(MR_NAMESPACES_VARIABLE, "*", 1);
        setenv(MR_SELECTOR_VARIABLE, "", 1);
        assert_scope("{\"namespaces\": [\"a\"], \"selector\": \"team=x\"}", "null",
                     "{\"team\":\"x\"}");
}

/* The Operator Lifecycle Manager says so when all namespaces are meant. */
static void an_empty_variable_says_nothing(void **state _unused_) {
        setenv(MR_NAMESPACES_VARIABLE, "", 1);
        assert_scope("{}", "null", "null");
        assert_scope("{\"namespaces\": [\"a\"]}", "[\"a\"]", "null");
}

static void a_selector_that_is_none(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *names = NULL, *labels = NULL;
        _cleanup_error_ MrError err = {};

        setenv(MR_SELECTOR_VARIABLE, "team in (a)", 1);
        assert_true(kubernetes_scope(NULL, &names, &labels, &err) < 0);
        assert_non_null(strstr(err.message, "write KEY=VALUE"));
}

/* Earlier releases started with such a file. */
static void a_limit_without_a_value_is_accepted(void **state _unused_) {
        static const char *const keys[] = {"namespaces", "namespace_selector", "selector"};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++) {
                _cleanup_(mr_tree_freep) MrTree *config = mr_tree_new_map(),
                                                *host = mr_tree_new_map();
                mr_tree_set(config, keys[i], mr_tree_new_null());
                assert_true(kubernetes_settings(NULL, config, host, NULL) >= 0);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(settings_say_it, clear, clear),
                cmocka_unit_test_setup_teardown(variables_win, clear, clear),
                cmocka_unit_test_setup_teardown(an_empty_variable_says_nothing, clear, clear),
                cmocka_unit_test_setup_teardown(a_selector_that_is_none, clear, clear),
                cmocka_unit_test(a_limit_without_a_value_is_accepted),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
