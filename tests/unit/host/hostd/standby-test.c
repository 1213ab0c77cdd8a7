/* The copy on a standby: its format, and that only a complete copy from the right daemon replaces
 * it. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "host/hostd/serial.h"
#include "host/hostd/standby.h"
#include "io/standby-copy.h"
#include "sdk/str.h"
#include "unit/host/host-fixture.h"

#define STANDBY "var/lib/millrace-host/standby"
#define HOLDS(file, text) "test \"$(cat " STANDBY file ")\" = " text
#define KEY(letter) letter "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="

#define BRAIN "{\"id\":\"%032d\",\"term\":%d,\"name\":\"h1\"}"
#define SERIAL(serial, since) "\"serial\":" #serial ",\"since\":" #since ","

/* Sends a part of a copy of four bytes. `members` is empty for a daemon of 0.6. */
static int send_with(const HostFixture *f, int term, const char *members, int offset,
                     const char *text, MrError *err) {
        _cleanup_buf_ MrBuf content = {};

        mr_base64(text, strlen(text), &content);
        _cleanup_free_ char *json =
                mr_strf("{\"brain\":" BRAIN ",%s"
                        "\"key_id\":\"%064d\",\"offset\":%d,\"size\":4,\"content\":\"%s\"}",
                        term, term, members, 1, offset, content.data);
        return host_standby_store(f->root, json, err);
}

static int send_part(const HostFixture *f, int term, int offset, const char *text, MrError *err) {
        return send_with(f, term, "", offset, text, err);
}

static void give_key(const HostFixture *f, int id) {
        shell(f, "mkdir -p var/lib/millrace-host && echo %064d >" STANDBY ".id", id);
}

static void only_a_complete_copy_replaces_the_last_one(void **state) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const HostFixture *f = *state;

        give_key(f, 1);
        assert_int_equal(send_part(f, 1, 0, "past", NULL), 0);
        expect_error(send_part(f, 1, 2, "xt", &err), &err, MR_CONFLICT, "does not follow");
        assert_int_equal(send_part(f, 1, 0, "ne", NULL), 0);
        expect_error(send_part(f, 1, 3, "t", &err), &err, MR_CONFLICT, "does not follow");
        expect_error(send_part(f, 1, 2, "xts", &err), &err, MR_INVALID, "does not fit");
        assert_true(host_standby_store(f->root, "[]", NULL) < 0);
        assert_true(shell_says(f, HOLDS(".copy", "past")));
        assert_int_equal(send_part(f, 1, 2, "xt", NULL), 0);
        assert_true(shell_says(f, HOLDS(".copy", "next")));
}

static void a_host_without_the_key_takes_no_copy(void **state) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const HostFixture *f = *state;

        expect_error(send_part(f, 1, 0, "copy", &err), &err, MR_INVALID, "lacks the key");
        give_key(f, 2);
        expect_error(send_part(f, 1, 0, "copy", &err), &err, MR_INVALID, "lacks the key");
        assert_true(shell_says(f, "test ! -e " STANDBY ".copy"));
}

static void a_new_term_keeps_the_previous_copy_and_refuses_the_old_daemon(void **state) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const HostFixture *f = *state;

        give_key(f, 1);
        assert_int_equal(send_part(f, 1, 0, "past", NULL), 0);
        assert_int_equal(send_part(f, 2, 0, "next", NULL), 0);
        assert_int_equal(send_part(f, 2, 0, "last", NULL), 0);
        expect_error(send_part(f, 1, 0, "late", &err), &err, MR_TRANSIENT, "manages this host");
        expect_error(send_part(f, 1, 0, "late", &err), &err, MR_TRANSIENT, "millctl host promote");
        assert_true(shell_says(f, HOLDS(".copy", "last") " && " HOLDS(".previous", "past")));
}

/* Term 0 is a daemon without Hosts. */
static char *brain_of(int term) {
        return term > 0 ? mr_strf(BRAIN, term, term) : mr_strdup("null");
}

static int advance(const HostFixture *f, int term, const char *members, MrError *err) {
        _cleanup_free_ char *brain = brain_of(term),
                            *json = mr_strf("{%s\"brain\":%s}", members, brain);

        return host_serial_advance(f->root, json, err);
}

static int64_t observed(const HostFixture *f, int term) {
        _cleanup_free_ char *text = brain_of(term);
        _cleanup_(mr_tree_freep) MrTree *brain = mr_json_parse(text), *host = mr_tree_new_map();

        host_serial_observe(f->root, brain, host);
        return mr_tree_get_int(host, "serial", -1);
}

static void the_serial_only_rises_within_a_term(void **state) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const HostFixture *f = *state;

        assert_int_equal(observed(f, 0), 0);
        assert_int_equal(advance(f, 0, SERIAL(7, 0), NULL), 0);
        assert_int_equal(advance(f, 0, SERIAL(7, 0), NULL), 0);
        expect_error(advance(f, 0, SERIAL(6, 0), &err), &err, MR_CONFLICT, "millctl review");
        assert_int_equal(observed(f, 0), 7);
        assert_true(shell_says(f, "test ! -e var/lib/millrace-host/brain.json"));
        assert_int_equal(observed(f, 2), 0);
        assert_int_equal(advance(f, 2, SERIAL(3, 0), NULL), 0);
        expect_error(advance(f, 1, SERIAL(9, 0), &err), &err, MR_TRANSIENT, "manages this host");
        assert_int_equal(observed(f, 2), 3);
}

static void a_malformed_serial_is_never_stored_and_a_damaged_one_is_replaced(void **state) {
        static const char *const texts[] = {"", SERIAL(-1, 0), SERIAL("9", 0), SERIAL(9, []),
                                            SERIAL(9223372036854775807, 0)};
        const HostFixture *f = *state;

        assert_int_equal(advance(f, 1, SERIAL(7, 0), NULL), 0);
        for (size_t i = 0; i < MR_ELEMENTS(texts); i++)
                assert_true(advance(f, 1, texts[i], NULL) < 0);
        assert_true(host_serial_advance(f->root, "[]", NULL) < 0);
        assert_int_equal(observed(f, 1), 7);
        shell(f, ": >var/lib/millrace-host/serial.json");
        assert_int_equal(observed(f, 1), 0);
        assert_int_equal(advance(f, 1, SERIAL(7, 0), NULL), 0);
        assert_int_equal(observed(f, 1), 7);
}

static void an_old_state_never_replaces_the_newest_copy(void **state) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const HostFixture *f = *state;

        give_key(f, 1);
        assert_int_equal(send_with(f, 1, SERIAL(7, 0), 0, "best", NULL), 0);
        expect_error(send_with(f, 1, SERIAL(5, 0), 0, "past", &err), &err, MR_CONFLICT, "is older");
        assert_true(shell_says(f, HOLDS(".copy", "best")));
        assert_int_equal(advance(f, 1, SERIAL(8, 8), NULL), 0);
        assert_int_equal(send_with(f, 1, SERIAL(9, 8), 0, "past", NULL), 0);
        assert_int_equal(send_with(f, 1, SERIAL(10, 8), 0, "next", NULL), 0);
        assert_true(shell_says(f, HOLDS(".copy", "next") " && " HOLDS(".previous", "best")));
}

static void seal(const char *name, MrBuf *out) {
        _cleanup_(backup_done) Backup all = {.created = 7};

        mr_buf_append(backup_add(&all, BACKUP_STATE), "a\0b", 3);
        (void) backup_add(&all, name);
        assert_int_equal(standby_copy_write(&all, KEY("A"), out, NULL), 0);
}

static bool opens(const MrBuf *file, const char *key) {
        _cleanup_(backup_done) Backup all = {};

        return standby_copy_read(file, key, &all, NULL) >= 0;
}

static void a_copy_opens_only_unchanged_and_with_its_key(void **state _unused_) {
        _cleanup_(backup_done) Backup all = {};
        _cleanup_buf_ MrBuf file = {};

        seal("resources/empty.yaml", &file);
        assert_int_equal(standby_copy_read(&file, KEY("A"), &all, NULL), 0);
        assert_int_equal(all.created, 7);
        assert_int_equal(all.n, 2);
        assert_memory_equal(backup_find(&all, BACKUP_STATE)->content.data, "a\0b", 4);
        assert_false(opens(&file, KEY("B")));
        assert_false(opens(&file, "AAAA"));
        for (size_t i = 0; i < file.size; i++) {
                file.data[i] ^= 1;
                assert_false(opens(&file, KEY("A")));
                file.data[i] ^= 1;
        }
}

static void a_copy_with_an_unknown_file_is_refused(void **state _unused_) {
        static const char *const names[] = {"hostd.yaml", "resources/../hostd.yaml", "brain/.."};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_buf_ MrBuf file = {};
                seal(names[i], &file);
                assert_false(opens(&file, KEY("A")));
        }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, host_fixture_begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(only_a_complete_copy_replaces_the_last_one),
                TEST(a_host_without_the_key_takes_no_copy),
                TEST(a_new_term_keeps_the_previous_copy_and_refuses_the_old_daemon),
                TEST(the_serial_only_rises_within_a_term),
                TEST(a_malformed_serial_is_never_stored_and_a_damaged_one_is_replaced),
                TEST(an_old_state_never_replaces_the_newest_copy),
                cmocka_unit_test(a_copy_opens_only_unchanged_and_with_its_key),
                cmocka_unit_test(a_copy_with_an_unknown_file_is_refused),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
