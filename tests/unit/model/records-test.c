/* Records keep the spelling that released versions have stored. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sdk/empty.h"
#include "sdk/records.h"
#include "sdk/str.h"

static void each_released_key_has_exactly_one_type(void **state _unused_) {
        static const char *const keys[_MR_RECORD_TYPE_MAX] = {
                "restart/d/n", "discard/d/n",        "renew/d/n",  "move/d/n",
                "machine/d/n", "machine/d/n/traits", "filled/d/n", "run/d/n",
                "counts/d/n",  "port/d/n",           "claim/d/n",  "signs/d/n",
        };

        for (MrRecordType type = 0; type < _MR_RECORD_TYPE_MAX; type++) {
                _cleanup_free_ char *key = mr_record_key(type, "d", "n");
                assert_string_equal(key, keys[type]);
                for (MrRecordType other = 0; other < _MR_RECORD_TYPE_MAX; other++) {
                        _cleanup_free_ char *id = mr_record_id(other, key);
                        assert_string_equal(id ? id : "", other == type ? "d/n" : "");
                }
        }
        assert_null(mr_record_id(MR_RECORD_TRAITS, "machine/d/traits"));
}

static void claim_records_open_with_and_without_a_cluster_id(void **state _unused_) {
        static const char *const texts[] = {"n made", "n prepared", "n id made", "n id prepared"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = 0; i < MR_ELEMENTS(texts); i++) {
                MrClaimRecord record = mr_claim_record_read(arena, texts[i]);
                assert_string_equal(record.node, "n");
                assert_string_equal(record.cluster_id ? record.cluster_id : "any",
                                    i < 2 ? "any" : "id");
                assert_int_equal(record.held_data, i % 2);
                assert_string_equal(mr_claim_record_text(arena, record), texts[i]);
        }
        assert_false(mr_claim_record_read(arena, "prepared").held_data);
        assert_null(mr_claim_record_read(arena, NULL).node);
}

static void home_records_keep_their_machine_and_state(void **state _unused_) {
        static const char *const texts[] = {[MR_HOME_NORMAL] = "h1",
                                            [MR_HOME_RESTS] = "h1 rests",
                                            [MR_HOME_EMPTIED] = "h1 emptied",
                                            [MR_HOME_REPLACES] = "h1 replaces"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = 0; i < MR_ELEMENTS(texts); i++) {
                MrHomeRecord record = mr_home_record_read(arena, texts[i]);
                assert_string_equal(record.machine, "h1");
                assert_int_equal(record.state, i);
                assert_string_equal(mr_home_record_text(arena, record), texts[i]);
        }
        assert_int_equal(mr_home_record_read(arena, "emptied").state, MR_HOME_NORMAL);
        assert_null(mr_home_record_read(arena, NULL).machine);
}

static void renew_records_keep_any_reason_apart_from_the_consent(void **state _unused_) {
        static const char *const reasons[] = {"why", "with --lose-data: why",
                                              "without --lose-data: with --lose-data: why"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = 0; i < 2 * MR_ELEMENTS(reasons); i++) {
                const char *text =
                        mr_renew_record_text(arena, (MrRenewRecord){reasons[i / 2], i % 2});
                assert_string_equal(mr_renew_record_read(text).reason, reasons[i / 2]);
                assert_int_equal(mr_renew_record_read(text).may_lose_data, i % 2);
                /* As it is stored. */
                assert_int_equal(mr_starts_with(text, "with --lose-data: "), i % 2);
        }
        assert_false(mr_renew_record_read(NULL).may_lose_data);
}

static void only_a_whole_port_record_allocates_a_port(void **state _unused_) {
        static const char *const damaged[] = {NULL, "", "9092", "9092/", "/9102", "9092/x"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrPortRecord record = mr_port_record_read("9092/9102");

        assert_int_equal(record.allocated, 9102);
        assert_string_equal(mr_port_record_text(arena, record), "9092/9102");
        for (size_t i = 0; i < MR_ELEMENTS(damaged); i++)
                assert_int_equal(mr_port_record_read(damaged[i]).allocated, 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_released_key_has_exactly_one_type),
                cmocka_unit_test(claim_records_open_with_and_without_a_cluster_id),
                cmocka_unit_test(home_records_keep_their_machine_and_state),
                cmocka_unit_test(renew_records_keep_any_reason_apart_from_the_consent),
                cmocka_unit_test(only_a_whole_port_record_allocates_a_port),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
