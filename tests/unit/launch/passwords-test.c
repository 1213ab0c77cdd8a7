/* On a host, java gets the file of options only if it has nothing but system properties. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <unistd.h>

#include "launch/launch.h"

static void only_system_properties_pass(void **state _unused_) {
        static const struct {
                const char *text;
                size_t n_options;
        } cases[] = {
                {"\"-Da=b \\\" \\\\\"\n\"-Dc\"\n", 1}, {"\"-XX:OnError=x\"\n"},
                {"\"-Da\" -XX:OnError=x\n"},           {"\"-Da\\\\\" -XX:OnError=\"x\"\n"},
                {"\"-Da\r-XX:OnError=x\"\n"},
        };
        char directory[] = "/tmp/launch-passwords-XXXXXX";

        assert_non_null(mkdtemp(directory));
        _cleanup_(text_free) char *path = text_format("%s/" FROZEN_OPTIONS_FILE, directory);
        for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
                Launch launch = {.java = "/usr/bin/java"};
                FILE *file = fopen(path, "w");
                assert_true(fputs(cases[i].text, file) >= 0 && fclose(file) == 0);
                options_hide_passwords(directory, &launch);
                assert_int_equal(launch.options.n, cases[i].n_options);
                words_done(&launch.options);
                owned_done(&launch.made);
        }
        assert_true(unlink(path) == 0 && rmdir(directory) == 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {cmocka_unit_test(only_system_properties_pass)};

        return cmocka_run_group_tests(tests, NULL, NULL);
}
