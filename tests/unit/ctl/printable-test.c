/* Control characters never pass the stream, also if a write ends within one. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "alloc.h"
#include "ctl/printable.h"

static void control_characters_are_escaped(void **state _unused_) {
        for (int is_buffered = 0; is_buffered < 2; is_buffered++) {
                _cleanup_free_ char *text = NULL;
                size_t size;
                FILE *file = open_memstream(&text, &size),
                     *stream = printable_stream(file, is_buffered);
                for (const char *at = "\033[2J\r\302\233 \302\251\303\234\t\177\n"; *at; at++)
                        assert_int_not_equal(fputc(*at, stream), EOF);
                assert_int_equal(fclose(stream), 0);
                assert_int_equal(fclose(file), 0);
                assert_string_equal(text, "\\u001b[2J\\u000d\\u009b ©Ü\t\\u007f\n");
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {cmocka_unit_test(control_characters_are_escaped)};

        return cmocka_run_group_tests(tests, NULL, NULL);
}
