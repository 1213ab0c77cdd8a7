/* The files of nodes on a host, and what their references become. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "fixture.h"
#include "model/facts.h"

static void a_file_has_its_references_resolved(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_see_host(&w, "{\"address\": \"h1\", \"storage_classes\": {\"directory\": \"/data\"}, "
                          "\"distributions\": [{\"software\": "
                          "\"fish\", \"version\": \"1.0\", \"state\": \"ready\", \"directory\": "
                          "\"/opt/fish\"}]}");
        bare_add_node(&w, "n");
        bare_add_volume(&w, "n", "data-n");
        bare_add_endpoint(&w, "n", "e", 9092);
        bare_add_endpoint(&w, "m", "e", 9092);
        facts_add_secret(w.facts, "s", "k", "hidden");
        bare_add_file(
                &w, "n", "f",
                "@{addr:m}:@{port:m/e} @{bind:e} @{dir:data} @{file:g} @{lib} a@{at}@{addr:m}",
                MR_EFFECT_NONE);
        bare_add_file(&w, "n", "key", "<@{secret:s/k}>", MR_EFFECT_RESTART);
        bare_lower_well(&w);
        const MrManifest *file = mr_manifests_find(w.out, "File", "default", "n/f");
        const MrManifest *key = mr_manifests_find(w.out, "File", "default", "n/key");
        assert_string_equal(
                file->payload,
                "h1:9102 9092 /data/data-n/data /etc/millrace/nodes/n/g /opt/fish/libs a@h1");
        assert_false(file->is_secret || file->restarts || file->pending);
        assert_true(key->is_secret && key->restarts);
        assert_string_equal(key->payload, "<hidden>");
}

static void a_missing_secret_keeps_the_node_waiting(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        bare_add_file(&w, "n", "key", "@{secret:s/k}", MR_EFFECT_RESTART);
        bare_lower_well(&w);
        assert_string_equal(mr_manifests_find(w.out, "File", "default", "n/key")->pending,
                            "secret s");
        assert_string_equal(bare_unit(&w, "n")->pending, "secret s");
        assert_null(mr_manifests_node_at(w.out, 0)->fingerprint);
        assert_string_equal(mr_manifests_node_at(w.out, 0)->pending, "secret s");
}

static void references_that_lead_nowhere(void **state _unused_) {
        static const char *const texts[] = {"@{dir:none}", "@{port:m/none}", "@{bind:none}",
                                            "@{what:ever}"};

        for (size_t i = 0; i < MR_ELEMENTS(texts); i++) {
                _cleanup_world_ w = bare_world("default");
                _cleanup_error_ MrError err = {};
                bare_add_node(&w, "n");
                bare_add_file(&w, "n", "f", texts[i], MR_EFFECT_NONE);
                assert_true(bare_lower(&w, &err) < 0);
                assert_int_equal(err.kind, MR_BUG);
        }
}

static void another_namespace_has_names_of_its_own(void **state _unused_) {
        _cleanup_world_ w = bare_world("sea");

        bare_add_node(&w, "n");
        bare_add_volume(&w, "n", "data-n");
        bare_add_file(&w, "n", "f", "@{file:f} @{dir:data}", MR_EFFECT_NONE);
        bare_lower_well(&w);
        assert_string_equal(mr_manifests_find(w.out, "File", "sea", "n/f")->payload,
                            "/etc/millrace/nodes/sea_n/f /var/lib/millrace-data/sea_data-n/data");
        assert_string_equal(mr_tree_string(bare_property(&w, "n", "volumes[0].claim")),
                            "sea_data-n");
}

static const char *file_text(const BareWorld *w, const char *name) {
        return mr_manifests_find(w->out, "File", w->ns, name)->payload;
}

static void jars_are_found_by_name(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_see_host(
                &w,
                "{\"distributions\": [{\"software\": \"fish\", \"version\": \"1.0\", \"state\": "
                "\"ready\", \"directory\": \"/opt/fish\", \"libs\": [\"fin-other-1.jar\", "
                "\"fin-1.2.jar\", \"gill.jar\"], \"extras\": \"/opt/more\", \"extra_jars\": "
                "[\"gill-3.jar\"]}]}");
        bare_add_node(&w, "c-fish-0");
        bare_add_file(&w, "c-fish-0", "f", "@{jar:fin} @{jar:gill} @{jar:tail}", MR_EFFECT_NONE);
        bare_lower_well(&w);
        assert_string_equal(file_text(&w, "c-fish-0/f"),
                            "/opt/fish/libs/fin-1.2.jar /opt/more/gill-3.jar "
                            "/opt/fish/libs/tail.jar");
}

static void labels_of_the_host(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "c-fish-0");
        bare_add_file(&w, "c-fish-0", "f", "[@{label:zone}]", MR_EFFECT_NONE);
        bare_add_file(&w, "c-fish-0", "g", "[@{variable:zone}]", MR_EFFECT_NONE);
        bare_lower_well(&w);
        assert_string_equal(file_text(&w, "c-fish-0/f"), "[<label zone of the host>]");
        bare_see_host(&w, "{\"labels\": {\"zone\": \"west\"}}");
        bare_lower_well(&w);
        assert_string_equal(file_text(&w, "c-fish-0/f"), "[west]");
        assert_string_equal(file_text(&w, "c-fish-0/g"), "[west]");
        bare_see_host(&w, "{\"labels\": {}}");
        bare_lower_well(&w);
        assert_string_equal(file_text(&w, "c-fish-0/f"), "[]");
}

static void what_a_file_is_for_the_process(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "c-fish-0");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_FILE,
                                       .file = {.node = "c-fish-0",
                                                .name = "secret",
                                                .content = "x",
                                                .is_private = true,
                                                .effect = MR_EFFECT_RELOAD}});
        bare_add_file(&w, "c-fish-0", "f", "x", MR_EFFECT_RESTART);
        bare_lower_well(&w);
        const MrManifest *secret = mr_manifests_find(w.out, "File", "default", "c-fish-0/secret");
        assert_true(secret->is_private && secret->reloads && !secret->restarts);
        const MrManifest *other = mr_manifests_find(w.out, "File", "default", "c-fish-0/f");
        assert_true(!other->is_private && !other->reloads && other->restarts);
}

static void a_node_waits_for_the_jar_of_its_agent(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");
        MrArena *arena = mr_parts_arena(w.parts);

        bare_see_host(&w, "{\"distributions\": [{\"software\": \"fish\", \"version\": \"1.0\", "
                          "\"state\": \"ready\", \"libs\": [\"fin.jar\"]}]}");
        mr_strings_add(arena, &bare_add_node(&w, "a")->jvm_options, "-javaagent:@{jar:fin}");
        mr_strings_add(arena, &bare_add_node(&w, "b")->jvm_options, "-javaagent:@{jar:tail}");
        bare_lower_well(&w);
        assert_null(bare_unit(&w, "a")->pending);
        assert_string_equal(
                bare_unit(&w, "b")->pending,
                "the jar tail on this host; put it into the libs or extras of fish 1.0");
}

#define HOST(facts, extras)                                                                        \
        "{" facts "\"distributions\": [{\"software\": \"fish\", \"version\": \"1.0\", \"state\": " \
        "\"ready\", \"libs\": [\"fin.jar\"], \"extras\": \"/opt\", \"extra_jars\": [" extras       \
        "]}]}"

static BareWorld with_metrics_agent(const char *host) {
        BareWorld w = bare_world("default");

        mr_strings_add(mr_parts_arena(w.parts), &bare_add_node(&w, "a")->jvm_options,
                       "-javaagent:@{jar:jmx_prometheus_javaagent}=1:f");
        bare_see_host(&w, host);
        bare_lower_well(&w);
        assert_null(bare_unit(&w, "a")->pending);
        return w;
}

static void a_package_that_brings_the_metrics_agent_restarts_no_node(void **state _unused_) {
        _cleanup_world_ before = with_metrics_agent(HOST("", ""));
        _cleanup_world_ after = with_metrics_agent(HOST("\"metrics_agent\": true, ", ""));

        assert_null(bare_property(&before, "a", "jvm_options[0]"));
        assert_int_equal(mr_manifests_warnings(before.out), 1);
        assert_string_equal(mr_tree_string(bare_property(&after, "a", "jvm_options[0]")),
                            "-javaagent:/usr/share/millrace/jmx_prometheus_javaagent.jar=1:f");
        assert_int_equal(mr_manifests_warnings(after.out), 0);
        assert_string_equal(mr_manifests_node_at(before.out, 0)->fingerprint,
                            mr_manifests_node_at(after.out, 0)->fingerprint);
}

static void a_metrics_agent_among_the_extras_comes_first(void **state _unused_) {
        _cleanup_world_ w = with_metrics_agent(
                HOST("\"metrics_agent\": true, ", "\"jmx_prometheus_javaagent-2.jar\""));

        assert_string_equal(mr_tree_string(bare_property(&w, "a", "jvm_options[0]")),
                            "-javaagent:/opt/jmx_prometheus_javaagent-2.jar=1:f");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_package_that_brings_the_metrics_agent_restarts_no_node),
                cmocka_unit_test(a_metrics_agent_among_the_extras_comes_first),
                cmocka_unit_test(a_file_has_its_references_resolved),
                cmocka_unit_test(a_node_waits_for_the_jar_of_its_agent),
                cmocka_unit_test(a_missing_secret_keeps_the_node_waiting),
                cmocka_unit_test(references_that_lead_nowhere),
                cmocka_unit_test(another_namespace_has_names_of_its_own),
                cmocka_unit_test(jars_are_found_by_name),
                cmocka_unit_test(labels_of_the_host),
                cmocka_unit_test(what_a_file_is_for_the_process),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
