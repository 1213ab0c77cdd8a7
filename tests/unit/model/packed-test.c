#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "sdk/manifest.h"
#include "sdk/packed.h"
#include "sdk/str.h"

#define COMMON "\"labels\": {\"app.kubernetes.io/managed-by\": \"millrace\", \"kind\": \"user\"}"

static MrTree *body_named(const char *name) {
        MrTree *body = mr_json_parse("{" COMMON "}");

        mr_tree_set_string(body, "a", name);
        mr_tree_set_int(body, "z", (int64_t) strlen(name));
        return body;
}

static MrTree *pack_and_check(MrTree *take_body, MrTree *models) {
        _cleanup_(mr_tree_freep) MrTree *body = take_body;
        MrTree *packed = mr_body_pack_among(mr_tree_copy(body), NULL, models);
        _cleanup_(mr_tree_freep) MrTree *back = mr_body_unpack(packed);

        assert_true(mr_tree_equal(back, body));
        return packed;
}

static void every_body_comes_back(void **state _unused_) {
        static const char *const names[] = {"ann", "ann", "",     "7:",  "\"",   "1\"2",
                                            "\\",  "%s",  "\"\"", "zoë", "a\nb", "bob"};
        _cleanup_(mr_tree_freep) MrTree *models = mr_tree_new_list();

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                mr_tree_free(pack_and_check(body_named(names[i]), models));
        for (int i = 0; i < 10; i++) {
                MrTree *body = mr_tree_new_map();
                for (int k = 0; k < i; k++)
                        mr_tree_append(mr_tree_need_list(body, "k"), mr_tree_new_string("x"));
                mr_tree_free(pack_and_check(body, models));
        }
        assert_in_range(mr_tree_size(models), 1, 4);
}

static void similar_bodies_share_a_model(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *models = mr_tree_new_list(), *all = mr_tree_new_list();
        size_t n_models = 0;

        for (size_t i = 0; i < 1000; i++) {
                _cleanup_free_ char *name = mr_strf("user-%zu", i);
                const MrTree *packed =
                        mr_tree_append(all, pack_and_check(body_named(name), models));
                if (i == 0)
                        continue;
                assert_in_range(strlen(mr_tree_string(mr_tree_at(packed, 0))), 1, 24);
                n_models += mr_tree_at(packed, 1) != mr_tree_at(mr_tree_at(all, i - 1), 1);
        }
        assert_in_range(n_models, 1, 5);
}

static void an_unchanged_body_keeps_its_form(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *models = mr_tree_new_list(), *others = mr_tree_new_list();

        mr_tree_free(pack_and_check(body_named("ann"), models));
        _cleanup_(mr_tree_freep) MrTree *old = pack_and_check(body_named("bob"), models),
                                        *same = mr_body_pack_among(body_named("bob"), old, others),
                                        *other = mr_body_pack_among(body_named("bo"), old, models);
        assert_true(mr_tree_equal(same, old));
        assert_false(mr_tree_equal(other, old));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(every_body_comes_back),
                cmocka_unit_test(similar_bodies_share_a_model),
                cmocka_unit_test(an_unchanged_body_keeps_its_form),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
