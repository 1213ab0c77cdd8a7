/* UTF-8 and UTF-16, also as Java's properties escape them. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "internal/utf8.h"
#include "java-properties.h"

#define BYTES(text) text, sizeof(text) - 1

static void a_cut_keeps_characters_whole(void **state _unused_) {
        assert_int_equal(mr_utf8_fit("aä€", 2), 1);
        assert_int_equal(mr_utf8_fit("aä€", 5), 3);
        assert_int_equal(mr_utf8_fit("aä€", 9), 6);
}

static void wide_characters_take_two_columns(void **state _unused_) {
        assert_int_equal(mr_utf8_width("aä"), 2);
        assert_int_equal(mr_utf8_width("注文"), 4);
}

static void control_characters_are_replaced(void **state _unused_) {
        char text[] = "a\033[1m\xc2\x9b\x7fä\n";

        assert_string_equal(mr_utf8_make_printable(text), "a?[1m\?\?\?ä?");
        assert_null(mr_utf8_make_printable(NULL));
}

static void only_valid_utf16_with_a_mark_is_converted(void **state _unused_) {
        static const struct {
                const char *bytes;
                size_t size;
                const char *text; /* NULL: the bytes stay */
        } cases[] = {
                {BYTES("\xff\xfeg\0\xe4\0\x42\xd8\xb7\xdf"), "gä𠮷"},
                {BYTES("\xfe\xff\0g\0\xe4\xd8\x42\xdf\xb7"), "gä𠮷"},
                {BYTES("\xff\xfe"), ""},
                {BYTES("\xff\xfeg\0h")},
                {BYTES("\xff\xfe\x42\xd8g\0")},
                {BYTES("g\0h\0")},
                {BYTES("")},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_buf_ MrBuf file = {};
                mr_buf_append(&file, cases[i].bytes, cases[i].size);
                mr_utf16_convert_file(&file);
                assert_int_equal(file.size, cases[i].text ? strlen(cases[i].text) : cases[i].size);
                assert_memory_equal(mr_buf_text(&file), cases[i].text ?: cases[i].bytes,
                                    file.size + 1);
        }
}

static void a_pair_of_escapes_is_one_character(void **state _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_buf_ MrBuf written = {};

        assert_string_equal(mr_properties_value(arena, "\\u00e4\\uD842\\udfb7\\u20AC1"), "ä𠮷€1");
        assert_string_equal(mr_properties_value(arena, "\\uD842\\\n  \\uDFB7"), "𠮷");
        assert_string_equal(mr_properties_value(arena, "\\uD842\\u0041\\uDFB7"), "\uFFFDA\uFFFD");
        mr_properties_escape(&written, "ä𠮷\xe4!", false);
        assert_string_equal(mr_buf_text(&written), "\\u00E4\\uD842\\uDFB7\\u00E4!");
        const MrPairs pairs = mr_properties_read_latin1(arena, "k=\xe4");
        assert_string_equal(mr_pairs_get(&pairs, "k"), "ä");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_cut_keeps_characters_whole),
                cmocka_unit_test(wide_characters_take_two_columns),
                cmocka_unit_test(control_characters_are_replaced),
                cmocka_unit_test(only_valid_utf16_with_a_mark_is_converted),
                cmocka_unit_test(a_pair_of_escapes_is_one_character),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
