/* Which images pods run, how they are pulled, and what they may lack. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"

static void images_are_those_of_the_version(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", CONTAINER "image"),
                            "docker.io/apache/kafka:1.0.0");
        kube_see_host(&w,
                      "{\"images\": {\"kafka\": {\"1.0.0\": \"r/db:a\", \"2.0.0\": \"r/db:b\"}}}");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", CONTAINER "image"), "r/db:a");
        /* Whoever names some has no others. */
        _cleanup_error_ MrError err = {};
        mr_parts_edit(w.parts, 0)->workload.version = "3.0.0";
        assert_true(kube_lower(&w, &err) < 0);
        assert_non_null(strstr(err.message, "no image of kafka 3.0.0, only of 1.0.0, 2.0.0"));
        mr_parts_edit(w.parts, 0)->workload.image = "own";
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", CONTAINER "image"), "own");
}

static void other_software_gets_no_made_up_image(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        const char *reason, *message;

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 0)->workload.software = "registry";
        kube_must_lower(&w);
        assert_non_null(strstr(mr_manifests_find(w.out, "StatefulSet", "ns", "n")->pending ?: "",
                               "set platform_config.images.registry.\"1.0.0\""));
        assert_int_equal(mr_manifests_warnings(w.out), 1);
        mr_manifests_warning_at(w.out, 0, &reason, &message);
        assert_string_equal(reason, "NoImage");
        kube_see_host(&w, "{\"images\": {\"registry\": {\"1.0.0\": \"r/registry:a\"}}}");
        kube_must_lower(&w);
        assert_null(mr_manifests_find(w.out, "StatefulSet", "ns", "n")->pending);
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

static void a_node_of_an_earlier_release_keeps_its_made_up_image(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        mr_parts_edit(w.parts, 0)->workload.software = "registry";
        facts_add_node(w.facts, "n", w.node = kube_json("{\"state\": \"running\"}"));
        kube_must_lower(&w);
        assert_null(mr_manifests_find(w.out, "StatefulSet", "ns", "n")->pending);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", CONTAINER "image"),
                            "docker.io/apache/registry:1.0.0");
        assert_int_equal(mr_manifests_warnings(w.out), 1);
}

static void the_launcher_comes_from_the_image_of_the_settings(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");

        kube_add_node(&w, "n");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", INIT "image"),
                            "registry.invalid/millrace/millraced:" MILLRACE_VERSION);
        kube_see_host(&w, "{\"launcher_image\": \"r/l:2\"}");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", INIT "image"), "r/l:2");
}

#define PULL_SECRETS "spec.template.spec.imagePullSecrets"

static void images_are_pulled_as_the_settings_say(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        _cleanup_(mr_tree_freep) MrTree *asked = NULL;
        static const char mine[] = "{\"imagePullSecrets\": [{\"name\": \"mine\"}]}";

        kube_add_node(&w, "n");
        kube_see_host(
                &w, "{\"image_pull_policy\": \"Always\", \"image_pull_secrets\": [\"a\", \"b\"]}");
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", CONTAINER "imagePullPolicy"),
                            "Always");
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", INIT "imagePullPolicy"), "Always");
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", PULL_SECRETS "[1].name"), "b");
        assert_int_equal(mr_json_read(mine, strlen(mine), NULL, &asked, NULL), 0);
        mr_parts_edit(w.parts, 0)->workload.pod = asked;
        kube_must_lower(&w);
        assert_string_equal(kube_text_at(&w, "StatefulSet", "n", PULL_SECRETS "[0].name"), "mine");
        assert_null(
                mr_tree_find(kube_find(&w, "StatefulSet", "n")->body, PULL_SECRETS "[1]", false));
}

/* Which jars an image has is seen in it; of the one that nobody named it is known. */
static void what_an_image_may_lack_is_looked_for_there(void **state _unused_) {
        _cleanup_world_ w = kube_world("kubernetes");
        const char *reason, *message;

        kube_add_node(&w, "n");
        kube_add_node(&w, "m");
        MrWorkload *workload = &mr_parts_edit(w.parts, 0)->workload;
        mr_strings_add(mr_parts_arena(w.parts), &workload->jvm_options,
                       "-javaagent:@{jar:spy}=@{bind:tcp-out}");
        mr_strings_add(mr_parts_arena(w.parts), &workload->jars, "lungs");
        kube_add_file(&w, "f", "a=1@{with:gills},2\n", MR_EFFECT_RESTART);
        kube_add_file(&w, "g", "@{file:f}", MR_EFFECT_NONE);
        kube_must_lower(&w);
        const char *launch = kube_text_at(&w, "ConfigMap", "n", "data.launch");
        assert_non_null(strstr(launch, "\noption -javaagent:@{jar:spy}=9094\n"));
        assert_non_null(strstr(launch, "\nfill f\njar gills\njar spy\njars-below /opt\n"));
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.f"), "a=1@{with:gills},2\n");
        assert_string_equal(kube_text_at(&w, "ConfigMap", "n", "data.g"), "/run/millrace/f");
        assert_int_equal(mr_manifests_warnings(w.out), 3);
        mr_manifests_warning_at(w.out, 0, &reason, &message);
        assert_string_equal(reason, "NotInImage");
        assert_non_null(strstr(message, "apache/kafka:1.0.0 has no gills, and nodes of c-db run"));
        mr_manifests_warning_at(w.out, 2, &reason, &message);
        assert_non_null(strstr(message, "has no lungs, without which nodes of c-db do not start"));
        kube_see_host(&w, "{\"images\": {\"kafka\": {\"1.0.0\": \"r/db:a\"}}}");
        kube_must_lower(&w);
        assert_int_equal(mr_manifests_warnings(w.out), 0);
}

static void a_named_image_gets_user_1001_unless_its_node_has_a_claim(void **state _unused_) {
        static const struct {
                const char *image, *pod;
                int64_t user;
        } cases[] = {
                {"r/own", "{}", 1001},
                {"r/apache/db:1", "{}", 1000},
                {"r/own", "{\"securityContext\": {\"runAsUser\": 7}}", 7},
                {"r/own", "{\"volumes\": [{\"name\": \"v\", \"persistentVolumeClaim\": {}}]}",
                 1000},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = kube_world("kubernetes");
                kube_add_node(&w, "n");
                MrWorkload *workload = &mr_parts_edit(w.parts, 0)->workload;
                workload->image = cases[i].image;
                workload->pod = mr_parts_own(w.parts, kube_json(cases[i].pod));
                kube_must_lower(&w);
                assert_int_equal(kube_number_at(&w, "StatefulSet", "n",
                                                "spec.template.spec.securityContext.runAsUser"),
                                 cases[i].user);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_named_image_gets_user_1001_unless_its_node_has_a_claim),
                cmocka_unit_test(images_are_those_of_the_version),
                cmocka_unit_test(other_software_gets_no_made_up_image),
                cmocka_unit_test(a_node_of_an_earlier_release_keeps_its_made_up_image),
                cmocka_unit_test(the_launcher_comes_from_the_image_of_the_settings),
                cmocka_unit_test(images_are_pulled_as_the_settings_say),
                cmocka_unit_test(what_an_image_may_lack_is_looked_for_there),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
