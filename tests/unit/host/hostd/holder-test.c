/* A host admits one process of its brain at a time. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "host/hostd/holder.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define REQUEST "{\"brain\":{\"term\":%d},\"token\":\"%032d\",\"started\":1,\"name\":\"%s\"%s}"
#define _cleanup_holder_ _cleanup_(host_holder_drop)

typedef struct Call {
        const char *connection;
        int token;
        uint64_t sec;
        int term, kept_term;
        bool yields;
} Call;

static HostCaller caller_of(Call call) {
        return (HostCaller){call.connection, 1 + call.sec * 1000000};
}

static MrTree *brain_of(int term) {
        MrTree *brain = mr_tree_new_map();

        mr_tree_set_int(brain, "term", term);
        return brain;
}

static int ask(HostHolder *holder, Call call) {
        _cleanup_free_ char *text = mr_strf(REQUEST, call.term, call.token, call.connection,
                                            call.yields ? ",\"yields\":true" : "");
        _cleanup_(mr_tree_freep) MrTree *request = mr_json_parse(text),
                                        *kept = brain_of(call.kept_term);

        return host_holder_ask(holder, caller_of(call), kept, request, NULL);
}

static bool refuses(HostHolder *holder, Call call) {
        _cleanup_(mr_tree_freep) MrTree *brain = brain_of(call.term);

        return host_holder_refuses(holder, caller_of(call), brain);
}

static void a_holder_that_answers_keeps_the_host(void **state _unused_) {
        _cleanup_holder_ HostHolder holder = {};

        assert_int_equal(ask(&holder, (Call){"a", 1}), 0);
        for (uint64_t sec = 1000; sec < 1100; sec += 10) {
                assert_int_equal(ask(&holder, (Call){"b", 2, sec}), 1);
                assert_int_equal(ask(&holder, (Call){"a", 1, sec + 9}), 0);
        }
        assert_string_equal(mr_tree_get_string(holder.daemon, "name"), "a");
        assert_int_equal(mr_tree_get_int(holder.daemon, "calls", 0), 11);
}

static void a_silent_holder_loses_the_host(void **state _unused_) {
        _cleanup_holder_ HostHolder holder = {};

        assert_int_equal(ask(&holder, (Call){"a", 1}), 0);
        assert_int_equal(ask(&holder, (Call){"b", 2, 100}), 1);
        assert_int_equal(ask(&holder, (Call){"b", 2, 110}), 1);
        assert_int_equal(ask(&holder, (Call){"b", 2, 115}), 0);
        assert_int_equal(ask(&holder, (Call){"a", 1, 116}), 1);
}

static void a_cloned_token_is_refused_but_a_new_connection_soon_is_not(void **state _unused_) {
        _cleanup_holder_ HostHolder holder = {};

        assert_int_equal(ask(&holder, (Call){"a", 1}), 0);
        assert_int_equal(ask(&holder, (Call){"b", 1, 10}), 1);
        assert_int_equal(ask(&holder, (Call){"a", 1, 10}), 0);
        assert_int_equal(ask(&holder, (Call){"b", 1, 13}), 1);
        assert_int_equal(ask(&holder, (Call){"b", 1, 16}), 0);
}

static void only_the_holder_can_free_the_host(void **state _unused_) {
        _cleanup_holder_ HostHolder holder = {};

        assert_int_equal(ask(&holder, (Call){"a", 1}), 0);
        assert_int_equal(ask(&holder, (Call){"b", 2, .yields = true}), 1);
        assert_int_equal(ask(&holder, (Call){"a", 1, .yields = true}), 0);
        assert_int_equal(ask(&holder, (Call){"b", 2, .yields = true}), 0);
        assert_null(holder.connection);
}

static void a_hold_counts_only_in_its_term(void **state _unused_) {
        _cleanup_holder_ HostHolder holder = {};

        assert_int_equal(ask(&holder, (Call){"a", 1}), 0);
        assert_int_equal(ask(&holder, (Call){"b", 2, .term = 1}), 0);
        assert_string_equal(holder.connection, "a");
        assert_false(refuses(&holder, (Call){"b", .term = 1}));
        assert_int_equal(ask(&holder, (Call){"b", 2, .term = 1, .kept_term = 1}), 0);
        assert_int_equal(ask(&holder, (Call){"a", 1, .kept_term = 1}), 0);
        assert_string_equal(holder.connection, "b");
}

static void an_older_daemon_is_refused_only_while_a_holder_lives(void **state _unused_) {
        _cleanup_holder_ HostHolder holder = {};

        assert_false(refuses(&holder, (Call){"old"}));
        assert_int_equal(ask(&holder, (Call){"a", 1}), 0);
        assert_false(refuses(&holder, (Call){"a"}));
        assert_true(refuses(&holder, (Call){"old", .sec = 1}));
        assert_false(refuses(&holder, (Call){"old", .sec = 20}));
}

static void a_malformed_request_holds_nothing(void **state _unused_) {
        _cleanup_holder_ HostHolder holder = {};
        _cleanup_(mr_tree_freep) MrTree *empty = mr_tree_new_map();

        assert_true(ask(&holder, (Call){"a", -1}) < 0);
        assert_true(ask(&holder, (Call){"two\\nlines", 1}) < 0);
        assert_true(host_holder_ask(&holder, (HostCaller){"a", 1}, empty, empty, NULL) < 0);
        assert_null(holder.connection);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_holder_that_answers_keeps_the_host),
                cmocka_unit_test(a_silent_holder_loses_the_host),
                cmocka_unit_test(a_cloned_token_is_refused_but_a_new_connection_soon_is_not),
                cmocka_unit_test(only_the_holder_can_free_the_host),
                cmocka_unit_test(a_hold_counts_only_in_its_term),
                cmocka_unit_test(an_older_daemon_is_refused_only_while_a_holder_lives),
                cmocka_unit_test(a_malformed_request_holds_nothing),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
