/* What an adopted node keeps, and which steps its adoption needs. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "adoption.h"
#include "claim-fact.h"
#include "fixture.h"
#include "str.h"

#define RECORD(finished)                                                                           \
        "{\"origins\": {\"c-0\": {\"cluster_id\": \"id\", \"version\": \"1.0\", \"directories\": " \
        "{\"data-c-0\": \"/srv/a\"}, \"finished\": " finished "}}}"

static BareWorld world(const char *host, const char *service, const char *directory,
                       const char *version) {
        static const MrKind kind = {.name = "Kafka"};
        static const MrResource resource = {.kind = &kind, .ns = "default", .name = "c"};
        BareWorld w = bare_world("default");
        MrOrigin origin = {"c-0", .service = service, .version = "1.0"};

        bare_add_node(&w, "c-0")->version = version;
        bare_add_volume(&w, "c-0", "data-c-0");
        bare_add_file(&w, "c-0", "f", "@{dir:data}", MR_EFFECT_RESTART);
        mr_pairs_set(mr_parts_arena(w.parts), &origin.directories, "data", directory);
        mr_parts_add_origin(w.parts, origin);
        mr_parts_adoption(w.parts)->resource = &resource;
        bare_see_host(&w, host);
        return w;
}

static void see_claim(BareWorld *w, const char *directory) {
        const MrClaimFact claim = {true,
                                   {"default/c", "id", "fish", .node_id = {true, 3}},
                                   .directory = directory,
                                   .held_data.yes = true,
                                   .lost_data.no = true};

        w->claims = mr_tree_new_map();
        mr_tree_set(w->claims, "default/data-c-0", mr_claim_write(&claim));
        facts_set_claims(w->facts, "default", w->claims);
}

static const MrAdoption *lower(BareWorld *w) {
        _cleanup_(mr_manifests_freep) MrManifests *observed = mr_manifests_new();
        MrAdoption *adoption = mr_parts_adoption(w->parts);

        adoption->observed = observed;
        bare_lower_well(w);
        adoption->observed = NULL;
        return adoption;
}

static const MrManifest *file(const BareWorld *w, const char *name) {
        return mr_manifests_find(w->out, "File", "default", name);
}

static void the_record_comes_before_the_claim(void **state _unused_) {
        _cleanup_world_ first = world("{\"origins\": {}, \"consents\": {\"a.service\": true}}",
                                      "a.service", "/srv/a", "1.0");
        _cleanup_world_ second = world(RECORD("false"), "a.service", "/srv/a", "1.0");
        const MrAdoption *adoption = lower(&first);

        assert_true(adoption->is_open);
        assert_int_equal(adoption->n_steps, 1);
        assert_string_equal(mr_tree_get_string(adoption->steps[0].manifest.body, "service"),
                            "a.service");
        adoption = lower(&second);
        assert_int_equal(adoption->n_steps, 1);
        assert_non_null(strstr(adoption->steps[0].manifest.payload, "\"directory\":\"/srv/a\""));
}

static void a_unit_cannot_replace_itself(void **state _unused_) {
        _cleanup_world_ w = world("{\"origins\": {}}", "fish@c-0.service", "/srv/a", "1.0");

        see_claim(&w, "/var/lib/millrace-data/data-c-0/data");
        const MrAdoption *adoption = lower(&w);
        assert_true(adoption->is_open);
        assert_non_null(strstr(adoption->problems.items[0], "another name"));
}

static void a_new_version_changes_the_jars_but_not_the_directory(void **state _unused_) {
        for (int is_new = 0; is_new < 2; is_new++) {
                _cleanup_world_ w =
                        world(RECORD("true"), "a.service", "/srv/a", is_new ? "2.0" : "1.0");

                see_claim(&w, "/srv/a");
                assert_false(lower(&w)->is_open);
                assert_null(bare_unit(&w, "c-0")->pending);
                assert_string_equal(file(&w, "c-0/f")->payload, "/srv/a");
                assert_int_equal(mr_tree_bool(bare_property(&w, "c-0", "keeps_jars"), false),
                                 !is_new);
        }
}

static void another_directory_in_the_spec_holds_the_node(void **state _unused_) {
        _cleanup_world_ w = world(RECORD("true"), "a.service", "/srv/b", "1.0");

        see_claim(&w, "/srv/a");
        lower(&w);
        assert_non_null(strstr(bare_unit(&w, "c-0")->pending, "its data in /srv/a"));
}

static void a_discarded_directory_is_never_used_again(void **state _unused_) {
        _cleanup_world_ w = world(RECORD("true"), "a.service", "/srv/a", "1.0");

        assert_false(lower(&w)->is_open);
        assert_string_equal(file(&w, "c-0/f")->payload, "/var/lib/millrace-data/data-c-0/data");
}

static void a_node_elsewhere_has_only_addresses(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "far");
        bare_add_volume(&w, "far", "data-far");
        bare_add_endpoint(&w, "far", "e", 9092);
        bare_add_file(&w, "far", "f", "", MR_EFFECT_RESTART);
        mr_parts_add_origin(w.parts, (MrOrigin){"far", .address = "h9"});
        bare_add_node(&w, "n");
        bare_add_endpoint(&w, "n", "e", 9092);
        bare_add_file(&w, "n", "f", "@{addr:far}:@{port:far/e} @{port:n/e}", MR_EFFECT_RESTART);
        bare_lower_well(&w);
        assert_string_equal(file(&w, "n/f")->payload, "h9:9092 9092");
        assert_string_equal(mr_manifests_find_address(w.out, "far", "e")->host, "h9");
        for (size_t i = 0; i < mr_manifests_size(w.out); i++)
                assert_false(mr_streq(mr_manifests_at(w.out, i)->node, "far"));
}

static void an_unknown_node_has_no_address(void **state _unused_) {
        _cleanup_world_ w = bare_world("default");

        bare_add_node(&w, "n");
        bare_add_file(&w, "n", "f", "@{addr:gone}", MR_EFFECT_RESTART);
        bare_lower_well(&w);
        assert_string_equal(file(&w, "n/f")->pending, "the address of gone");
}

static void a_group_that_amounts_to_root_gives_a_warning(void **state _unused_) {
        _cleanup_world_ w =
                world(RECORD("true, \"service\": \"a.service\", \"root_groups\": \"docker\""),
                      "a.service", "/srv/a", "1.0");
        const char *reason, *message;

        see_claim(&w, "/srv/a");
        lower(&w);
        assert_int_equal(mr_manifests_warnings(w.out), 1);
        assert_false(mr_manifests_warning_at(w.out, 0, &reason, &message));
        assert_string_equal(reason, "RootGroups");
        assert_non_null(strstr(message, "docker"));
        assert_non_null(strstr(message, "millctl adopt consent a.service"));
}

static void an_adoption_waits_for_the_consent_of_root(void **state _unused_) {
        _cleanup_world_ other = world("{\"origins\": {}, \"consents\": {\"b.service\": true}}",
                                      "a.service", "/srv/a", "1.0");
        _cleanup_world_ own = world("{\"origins\": {}, \"consents\": {\"a.service\": true}}",
                                    "a.service", "/srv/a", "1.0");
        const MrAdoption *adoption = lower(&other);

        assert_int_equal(adoption->n_steps, 0);
        assert_non_null(strstr(adoption->problems.items[0], "millctl adopt consent a.service"));
        assert_int_equal(lower(&own)->n_steps, 1);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_record_comes_before_the_claim),
                cmocka_unit_test(a_group_that_amounts_to_root_gives_a_warning),
                cmocka_unit_test(an_adoption_waits_for_the_consent_of_root),
                cmocka_unit_test(a_unit_cannot_replace_itself),
                cmocka_unit_test(a_new_version_changes_the_jars_but_not_the_directory),
                cmocka_unit_test(another_directory_in_the_spec_holds_the_node),
                cmocka_unit_test(a_discarded_directory_is_never_used_again),
                cmocka_unit_test(a_node_elsewhere_has_only_addresses),
                cmocka_unit_test(an_unknown_node_has_no_address),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
