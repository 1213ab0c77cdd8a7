/* A watch's stream becomes events. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "alloc.h"
#include "kubernetes/client/answer.c"
#include "kubernetes/client/lines.c"

typedef struct Heard {
        unsigned n;
        int64_t sum;
        int answer;
} Heard;

static int hear(void *userdata, MrTree *event, MrError *err _unused_) {
        Heard *heard = userdata;

        heard->n++;
        heard->sum += mr_tree_get_int(event, "a", 0);
        return heard->answer;
}

static int push(Lines *lines, const char *text, Heard *heard, MrError *err) {
        return lines_push(lines, text, strlen(text), hear, heard, err);
}

static void pieces_make_lines(void **state _unused_) {
        _cleanup_(lines_done) Lines lines = {};
        Heard heard = {};

        assert_int_equal(push(&lines, "{\"a\":", &heard, NULL), 0);
        assert_int_equal(heard.n, 0);
        assert_int_equal(push(&lines, "1}\n\n{\"a\":20}\r\n{\"a\"", &heard, NULL), 0);
        assert_int_equal(heard.n, 2);
        assert_int_equal(push(&lines, ":300}\n", &heard, NULL), 0);
        assert_int_equal(heard.n, 3);
        assert_int_equal(heard.sum, 321);
        assert_int_equal(lines.rest.size, 0);
}

static void no_json_is_an_error(void **state _unused_) {
        _cleanup_(lines_done) Lines lines = {};
        _cleanup_error_ MrError err = {};
        Heard heard = {};

        assert_int_equal(push(&lines, "{\"a\":1}\nno\n{\"a\":1}\n", &heard, &err), -EBADMSG);
        assert_int_equal(heard.n, 1);
        assert_non_null(err.message);
}

static void who_has_heard_enough_hears_no_more(void **state _unused_) {
        _cleanup_(lines_done) Lines lines = {};
        Heard heard = {.answer = -ESTALE};

        assert_int_equal(push(&lines, "{\"a\":1}\n{\"a\":1}\n", &heard, NULL), -ESTALE);
        assert_int_equal(heard.n, 1);
}

static void a_line_without_end_is_an_error(void **state _unused_) {
        _cleanup_(lines_done) Lines lines = {};
        _cleanup_error_ MrError err = {};
        _cleanup_free_ char *block = mr_malloc(ANSWER_MAX);
        Heard heard = {};

        memset(block, ' ', ANSWER_MAX);
        assert_int_equal(lines_push(&lines, block, ANSWER_MAX, hear, &heard, &err), 0);
        assert_int_equal(lines_push(&lines, " ", 1, hear, &heard, &err), -EAGAIN);
        assert_int_equal(err.kind, MR_TRANSIENT);
}

#define OBJECT(name, spec) "{\"metadata\":{\"name\":\"" name "\"},\"spec\":{\"a\":1," spec "}}"
#define LEVELS_35(inner)                                                                           \
        "[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[" inner "]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]"

static void a_refused_value_marks_only_its_object(void **state _unused_) {
        static const struct Case {
                const char *member, *message;
        } cases[] = {
                {"\"b\":9223372036854776000", "spec.b: the number does not fit"},
                {"\"b\":[1,-1e999]", "spec.b[1]: the number does not fit"},
                {"\"b\":\"}\\\"\\u0000\"", "spec.b: a string contains a NUL"},
                {"\"\\u0000\":1", "a key contains a NUL"},
                {"\"b\":" LEVELS_35(LEVELS_35("")), "nested deeper"},
        };

        for (const struct Case *one = cases; one < cases + MR_ELEMENTS(cases); one++) {
                _cleanup_free_ char *list = mr_strf(
                        "{\"items\":[" OBJECT("bad", "%s") "," OBJECT("good", "\"b\":2") "]}",
                        one->member);
                _cleanup_free_ char *event = mr_strf(
                        "{\"type\":\"ADDED\",\"object\":" OBJECT("bad", "%s") "}", one->member);
                _cleanup_(mr_tree_freep) MrTree *items = NULL, *added = NULL;
                assert_int_equal(answer_read(list, strlen(list), &items, NULL), 0);
                assert_int_equal(answer_read(event, strlen(event), &added, NULL), 0);
                const MrTree *bad = mr_tree_at(mr_tree_get(items, "items"), 0),
                             *good = mr_tree_at(mr_tree_get(items, "items"), 1);
                assert_true(mr_tree_equal(bad, mr_tree_get(added, "object")));
                assert_string_equal(mr_tree_find_string(bad, "metadata.name"), "bad");
                assert_non_null(
                        strstr(mr_tree_find_string(bad, "metadata.unreadable"), one->message));
                assert_int_equal(mr_tree_get_int(mr_tree_get(bad, "spec"), "a", 0), 1);
                assert_null(mr_tree_find_string(good, "metadata.unreadable"));
                assert_int_equal(mr_tree_get_int(mr_tree_get(good, "spec"), "b", 0), 2);
                assert_int_equal(answer_read(list, strlen(list) - 1, &items, NULL), -EBADMSG);
        }
}

static void a_refused_value_in_the_status_is_only_left_out(void **state _unused_) {
        static const char text[] = "{\"metadata\":{},\"status\":{\"a\":1e999,\"b\":2}}";
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        assert_int_equal(answer_read(text, strlen(text), &object, NULL), 0);
        assert_int_equal(mr_tree_size(mr_tree_get(object, "metadata")), 0);
        assert_int_equal(mr_tree_size(mr_tree_get(object, "status")), 1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(pieces_make_lines),
                cmocka_unit_test(a_refused_value_marks_only_its_object),
                cmocka_unit_test(a_refused_value_in_the_status_is_only_left_out),
                cmocka_unit_test(no_json_is_an_error),
                cmocka_unit_test(who_has_heard_enough_hears_no_more),
                cmocka_unit_test(a_line_without_end_is_an_error),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
