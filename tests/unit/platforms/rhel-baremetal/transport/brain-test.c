/* The daemon reads its identity from its own folder. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "rhel-baremetal/transport/brain.c"
#include "unit/skip.h"

#define NOBODY 65534

static void a_folder_with_a_wrong_owner_names_its_repair(void **state _unused_) {
        char folder[] = "/tmp/brain-test-XXXXXX";
        const uid_t self = geteuid();
        _cleanup_error_ MrError err = {};
        MrTree *identity;

        assert_non_null(mkdtemp(folder));
        assert_int_equal(chmod(folder, 0), 0);
        /* No mode keeps root out. */
        const bool is_kept_out = self != 0 || seteuid(NOBODY) == 0;
        int r = brain_read(folder, &identity, &err);
        assert_int_equal(seteuid(self), 0);
        assert_int_equal(rmdir(folder), 0);
        if (!is_kept_out)
                skip_because("root cannot become another user here");
        assert_int_equal(mr_error_kind(&err, r), MR_DENIED);
        assert_non_null(strstr(err.message, folder));
        assert_non_null(strstr(err.message, "run 'systemctl restart millraced'"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_folder_with_a_wrong_owner_names_its_repair),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
