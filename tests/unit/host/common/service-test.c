/* Whether a foreign service has a unit file. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "host/common/service.h"
#include "unit/host/host-fixture.h"

#define ETC "etc/systemd/system"
#define USR "usr/lib/systemd/system"

static void the_first_unit_file_of_a_name_decides(void **state) {
        const HostFixture *f = *state;

        assert_string_equal(host_service_fault(f->root, "k.service"), "missing");
        shell(f, "mkdir -p " ETC " " USR " && echo '[Service]' >" USR "/k.service");
        assert_null(host_service_fault(f->root, "k.service"));
        shell(f, "ln -s /dev/null " ETC "/k.service");
        assert_string_equal(host_service_fault(f->root, "k.service"), "masked");
        shell(f, "ln -sf nowhere " ETC "/k.service");
        assert_string_equal(host_service_fault(f->root, "k.service"), "missing");
}

static void an_instance_has_its_template_unless_it_is_masked(void **state) {
        const HostFixture *f = *state;

        assert_string_equal(host_service_fault(f->root, "k@1.service"), "missing");
        shell(f, "mkdir -p " ETC " && echo '[Service]' >" ETC "/k@.service && touch " ETC
                 "/k@2.service");
        assert_null(host_service_fault(f->root, "k@1.service"));
        assert_string_equal(host_service_fault(f->root, "k@2.service"), "masked");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, host_fixture_begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(the_first_unit_file_of_a_name_decides),
                TEST(an_instance_has_its_template_unless_it_is_masked),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
