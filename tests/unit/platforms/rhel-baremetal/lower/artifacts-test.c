/* A node waits for its set of artifacts, and keeps its files meanwhile. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "artifacts.h"
#include "fixture.h"
#include "str.h"

#define SET(url) "{\"artifacts\":[{\"url\":\"" url "\"}]}"

static BareWorld world_with(const char *set) {
        BareWorld w = bare_world("default");

        bare_add_node(&w, "n");
        MrArtifacts artifacts = {.group = mr_parts_find_workload(w.parts, "n")->workload.group,
                                 .set = mr_parts_own(w.parts, mr_json_parse(set))};
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_ARTIFACTS, .artifacts = artifacts});
        bare_add_file(&w, "n", "options", "path=" MR_ARTIFACTS_REFERENCE, MR_EFFECT_RESTART);
        bare_lower_well(&w);
        return w;
}

static const char *id_of(const BareWorld *w) {
        return mr_tree_string(bare_property(w, "n", "artifacts"));
}

static void see(BareWorld *w, const char *members) {
        _cleanup_free_ char *json =
                mr_strf("{%s\"distributions\": [{\"software\": \"fish\", \"version\": \"1.0\", "
                        "\"state\": \"ready\"}]}",
                        members);

        bare_see_host(w, json);
        bare_lower_well(w);
}

static void waits_for(const BareWorld *w, const char *words) {
        assert_non_null(strstr(bare_unit(w, "n")->pending, words));
        assert_non_null(mr_manifests_find(w->out, "File", "default", "n/options")->pending);
}

static void the_id_leaves_the_login_out(void **state _unused_) {
        _cleanup_world_ a = world_with(SET("http://me:one@h/a"));
        _cleanup_world_ b = world_with(SET("http://you:t@o@h/a"));
        _cleanup_world_ c = world_with(SET("http://me:one@h/b"));
        const MrManifest *set = mr_manifests_find(a.out, "Artifacts", "", id_of(&a));

        assert_string_equal(id_of(&a), id_of(&b));
        assert_string_not_equal(id_of(&a), id_of(&c));
        assert_true(set->is_secret);
        assert_string_equal(set->payload, SET("http://me:one@h/a"));
}

static void a_node_waits_until_the_set_is_ready(void **state _unused_) {
        _cleanup_world_ w = world_with(SET("http://h/a"));
        _cleanup_free_ char *failed =
                mr_strf("\"artifacts\": {\"%s\": {\"state\": \"failed\", \"message\": \"why\"}}, ",
                        id_of(&w));
        _cleanup_free_ char *ready =
                mr_strf("\"artifacts\": {\"%s\": {\"state\": \"ready\"}}, ", id_of(&w));

        see(&w, "\"artifacts\": {}, ");
        waits_for(&w, "is not fetched yet");
        see(&w, failed);
        waits_for(&w, "which failed: why");
        see(&w, ready);
        assert_null(bare_unit(&w, "n")->pending);
        assert_true(mr_ends_with(mr_manifests_find(w.out, "File", "default", "n/options")->payload,
                                 id_of(&w)));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_id_leaves_the_login_out),
                cmocka_unit_test(a_node_waits_until_the_set_is_ready),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
