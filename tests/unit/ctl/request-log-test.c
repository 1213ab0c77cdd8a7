/* Odd lines and gaps in a broker's log. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ctl/verbs/kafka/request-log.h"
#include "sdk/alloc.h"

#define OLD ",\"requestApiVersionDeprecated\":true"
#define HEAD(client, name, old, body)                                                              \
        "INFO Completed "                                                                          \
        "request:{\"isForwarded\":false,\"requestHeader\":{\"requestApiVersion\":0,"               \
        "\"clientId\":" client ",\"requestApiKeyName\":\"" name "\"" old "},\"request\":{" body    \
        "},"
#define TAIL(connection)                                                                           \
        "\"connection\":\"" connection "\",\"principal\":\"User:ann\",\"clientInformation\":{}}"
#define V4 TAIL("192.0.2.1:9092-192.0.2.7:4711-3")
#define MARKER(id)                                                                                 \
        HEAD("\"millrace\"", "DESCRIBE_LOG_DIRS", OLD, "\"topic\":\"millrace-marker-" id "\"") V4
#define FETCH(client) HEAD(client, "FETCH", OLD, "")

static void lines_give_clients(void **state _unused_) {
        static const struct {
                const char *first, *second, *found;
        } cases[] = {
                {FETCH("\"c\"") V4, FETCH("\"c\"") TAIL("192.0.2.2:9092-192.0.2.7:99-0"),
                 "c User:ann 192.0.2.7 "},
                {FETCH("null") TAIL("fe80:0:0:0:0:0:0:1%br-a:9092-fe80:0:0:0:0:0:0:7%br-a:1-3"), "",
                 "- User:ann fe80:0:0:0:0:0:0:7%br-a "},
                {FETCH("\"\\\"connection\\\":\"") V4, "", "\"connection\": User:ann 192.0.2.7 "},
                {HEAD("\"c\"", "CREATE_ACLS", OLD, "\"principal\":\"User:bob\"") V4, "",
                 "c User:ann 192.0.2.7 "},
                {FETCH("\"split\""), V4, "split User:ann 192.0.2.7 "},
                {FETCH("\"cut\""), HEAD("\"new\"", "FETCH", "", "") V4, "cut - - "},
                {HEAD("\"c\"", "JOIN_GROUP", OLD, "") V4, MARKER("b-7"), ""},
        };
        static const char *const keys[] = {"client", "user", "address"};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(mr_tree_freep) MrTree *clients = mr_tree_new_map();
                _cleanup_buf_ MrBuf found = {};
                RequestLog log = {"a", clients};
                request_log_add(&log, FETCH("\"before the watch\"") V4);
                request_log_add(&log, MARKER("a-1"));
                request_log_add(&log, cases[i].first);
                request_log_add(&log, cases[i].second);
                request_log_add(&log, MARKER("a-2"));
                for (size_t k = 0; k < mr_tree_size(clients); k++)
                        for (size_t f = 0; f < MR_ELEMENTS(keys); f++)
                                mr_buf_printf(&found, "%s ",
                                              mr_tree_get_string(mr_tree_at(clients, k), keys[f])
                                                      ?: "-");
                assert_string_equal(mr_buf_text(&found), cases[i].found);
                assert_false(log.has_gap);
        }
}

/* Each digit is a marker, and a space begins another read. */
static bool has_gap(const char *markers) {
        RequestLog log = {"a"};

        for (; *markers; markers++) {
                _cleanup_free_ char *line = mr_strf(MARKER("a-%c"), *markers);
                if (*markers == ' ')
                        request_log_rewind(&log);
                else
                        request_log_add(&log, line);
        }
        return log.has_gap;
}

static void lost_lines_are_noticed(void **state _unused_) {
        assert_false(has_gap("3445"));
        assert_false(has_gap("123 2345 56"));
        assert_true(has_gap("1245"));
        assert_true(has_gap("123 45"));
}

static void a_flood_fills_it(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *clients = mr_tree_new_map();
        _cleanup_free_ char *line = mr_strf(FETCH("\"c\"") "%500000s" V4, "");
        RequestLog log = {"a", clients};

        request_log_add(&log, MARKER("a-1"));
        for (int i = 0; i < 200; i++)
                request_log_add(&log, line);
        assert_true(log.is_full);
        assert_int_equal(mr_tree_size(clients), 1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(lines_give_clients),
                cmocka_unit_test(lost_lines_are_noticed),
                cmocka_unit_test(a_flood_fills_it),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
