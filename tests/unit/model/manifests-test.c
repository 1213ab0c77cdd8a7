#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "model/manifests.h"
#include "sdk/str.h"

static void add(MrManifests *manifests, const char *kind, const char *name, const char *owner) {
        mr_manifests_add(manifests,
                         (MrManifest){.kind = kind, .ns = "d", .name = name, .owner = owner});
}

static void assert_owns(const MrManifests *manifests, const char *owner, const char *names) {
        _cleanup_buf_ MrBuf text = {};
        const MrManifest *one;

        for (size_t i = 0; (one = manifests_next_of(manifests, owner, &i));)
                mr_buf_printf(&text, "%s/%s ", one->kind, one->name);
        assert_string_equal(mr_buf_text(&text), names);
}

static void they_are_found_by_their_owner(void **state _unused_) {
        _cleanup_(mr_manifests_freep) MrManifests *manifests = mr_manifests_new();

        assert_owns(manifests, "c", "");
        add(manifests, "Unit", "x", "c");
        add(manifests, "File", "y", "c");
        add(manifests, "File", "x", "c-1");
        add(manifests, "File", "z", NULL);
        assert_owns(manifests, "b", "");
        assert_owns(manifests, "c", "File/y Unit/x ");
        add(manifests, "File", "x", "c");
        add(manifests, "File", "y", NULL);
        add(manifests, "File", "z", "c-1");
        mr_manifests_remove(manifests, "Unit", "d", "x");
        assert_owns(manifests, "c", "File/x ");
        assert_owns(manifests, "c-1", "File/z ");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(they_are_found_by_their_owner),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
