/* Builds of images: what causes one, what the Dockerfile shows, and what is refused. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "artifacts.h"
#include "fixture.h"
#include "sdk/adoption.h"
#include "str.h"

#define LIVE "{\"live\": true}"

static const MrKind kind = {.name = "Db"};
static const MrResource owner = {.kind = &kind, .ns = "ns", .name = "c", .generation = 1};

static KubeWorld world_with(const char *platform, const char *type, const char *url, size_t n,
                            MrImageBuild image) {
        KubeWorld w = kube_world(platform);
        MrImageBuild *kept = mr_arena_new_array(mr_parts_arena(w.parts), MrImageBuild, 1);
        MrTree *set = mr_parts_own(w.parts, mr_tree_new_map());

        for (size_t i = 0; i < n; i++) {
                MrTree *one =
                        mr_tree_append(mr_tree_need_list(set, "artifacts"), mr_tree_new_map());
                mr_tree_set_string(one, "directory", "p");
                mr_tree_set_string(one, "type", type);
                mr_tree_set_string(one, "url", url);
        }
        *kept = image;
        kept->where = "spec.build";
        kept->software = "kafka";
        kept->version = "1.0.0";
        kept->directory = "/plugins";
        kept->tags.owner = &owner;
        kube_add_node(&w, "n");
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_ARTIFACTS,
                                       .artifacts = {.group = "c-db", .set = set, .image = kept}});
        return w;
}

static KubeWorld lowered(const char *type, const char *url, const char *host) {
        KubeWorld w = world_with("kubernetes", type, url, 1, (MrImageBuild){.output = "me/db:1"});

        kube_see_host(&w, host);
        kube_must_lower(&w);
        return w;
}

static const char *dockerfile_of(const KubeWorld *w) {
        return kube_text_at(w, "ConfigMap", "c-db-dockerfile", "data.Dockerfile");
}

static const MrManifest *pod_of(const KubeWorld *w) {
        for (size_t i = 0; i < mr_manifests_size(w->out); i++)
                if (mr_streq(mr_manifests_at(w->out, i)->kind, "Pod"))
                        return mr_manifests_at(w->out, i);
        return NULL;
}

static void assert_has(const char *text, const char *part) {
        if (!text || !strstr(text, part))
                fail_msg("no %s in: %s", part, text ? text : "nothing");
}

static void a_url_stays_one_argument(void **state _unused_) {
        _cleanup_world_ file = lowered("tar", "http://h/\"]$(a)\\", LIVE);
        _cleanup_world_ maven = lowered("maven", "http://h/</url>&${env.A}", LIVE);

        assert_has(dockerfile_of(&file), "\"--url\", \"http://h/\\\"]$(a)\\\\\", ");
        assert_has(dockerfile_of(&maven), "<url>http://h/&#60;/url&#62;&#38;$%7Benv.A}</url>");
}

static void logins_and_queries_are_only_in_the_secret(void **state _unused_) {
        static const char *const cases[][3] = {
                {"tar", "http://me:s3cr@h/a", "http://me:s3cr@h/a"},
                {"zip", "http://h/a?token=s3cr", "?token=s3cr"},
                {"maven", "http://me:s3cr%3c%4@h/a", "<password>s3cr&#60;%4</password>"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = lowered(cases[i][0], cases[i][1], LIVE);
                assert_null(strstr(dockerfile_of(&w), "s3cr"));
                assert_has(kube_find(&w, MR_SECRET_COPY, "c-db-build-logins")->payload,
                           cases[i][2]);
        }
}

static void short_names_get_their_registry(void **state _unused_) {
        _cleanup_world_ w = lowered("tar", "http://h/a", LIVE);

        assert_has(dockerfile_of(&w), "\nFROM docker.io/apache/kafka:1.0.0\n");
        assert_has(kube_text_at(&w, "Pod", pod_of(&w)->name, "spec.containers[0].args[2]"),
                   "echo \"docker.io/me/db@");
}

/* The first line of the Dockerfile has the revision. */
static bool is_same_revision(const KubeWorld *a, const KubeWorld *b) {
        return strncmp(dockerfile_of(a), dockerfile_of(b), strcspn(dockerfile_of(a), "\n")) == 0;
}

static void only_the_content_of_the_image_causes_a_build(void **state _unused_) {
        _cleanup_world_ a = lowered("tar", "http://h/a", LIVE);
        _cleanup_world_ login = lowered("tar", "http://me:x@h/a", LIVE);
        _cleanup_world_ tools = lowered("tar", "http://h/a", "{\"fetch_image\": \"f\"}");
        _cleanup_world_ other = lowered("tar", "http://h/b", LIVE);
        _cleanup_world_ base =
                lowered("tar", "http://h/a", "{\"images\": {\"kafka\": {\"1.0.0\": \"b\"}}}");

        assert_true(is_same_revision(&a, &login) && is_same_revision(&a, &tools));
        assert_false(is_same_revision(&a, &other) || is_same_revision(&a, &base));
}

static void an_adopted_image_is_not_built_again(void **state _unused_) {
        _cleanup_world_ w = lowered("tar", "http://h/a",
                                    "{\"live\": true, \"foreign\": {\"Db/ns/c\": {\"adoption\": "
                                    "{\"nodes\": {\"n\": {\"image\": \"theirs\"}}}}}}");
        MrResource adopted = owner;

        assert_non_null(pod_of(&w));
        mr_pairs_set(mr_parts_arena(w.parts), &adopted.annotations, MR_FOREIGN_ANNOTATION,
                     MR_FOREIGN_ADOPTING);
        mr_parts_adoption(w.parts)->resource = &adopted;
        kube_must_lower(&w);
        assert_null(pod_of(&w));

        /* After the adoption, only the record tells. */
        _cleanup_free_ char *host =
                mr_strf("{\"live\": true, \"builds\": {\"ns/c-db\": %s}}",
                        kube_text_at(&w, "ConfigMap", "c-db-dockerfile",
                                     "metadata.annotations[\"millrace.io/build-record\"]"));
        _cleanup_world_ later = lowered("tar", "http://h/a", host);
        _cleanup_world_ changed = lowered("tar", "http://h/b", host);
        assert_null(pod_of(&later));
        assert_string_equal(kube_text_at(&later, "StatefulSet", "n", CONTAINER "image"), "theirs");
        assert_non_null(pod_of(&changed));
}

static void see_failure(KubeWorld *w, const char *pod, int ended) {
        _cleanup_free_ char *host =
                mr_strf("{\"live\": true, \"builds\": {\"ns/%s\": {\"state\": \"failed\", "
                        "\"message\": \"why\", \"generation\": 1, \"ended\": %d}}}",
                        pod, ended);

        kube_see_host(w, host);
        kube_must_lower(w);
}

static void a_failed_build_is_repeated_later(void **state _unused_) {
        _cleanup_world_ w = lowered("tar", "http://h/a", LIVE);
        _cleanup_free_ char *pod = mr_strdup(pod_of(&w)->name);

        see_failure(&w, pod, -99);
        assert_non_null(pod_of(&w));
        assert_has(kube_find(&w, "StatefulSet", "n")->pending, "failed to build: why");
        assert_non_null(kube_find(&w, "ConfigMap", "n")->pending);
        assert_int_equal(mr_manifests_find_node(w.out, "n")->restart_sec, 200);
        see_failure(&w, pod, -299);
        assert_null(pod_of(&w));
}

static void what_cannot_be_built_is_refused(void **state _unused_) {
        static const struct {
                const char *platform, *words;
                size_t n;
                MrImageBuild image;
        } cases[] = {
                {"kubernetes", "spec.build.output: is missing", 1},
                {"kubernetes", "has no image streams", 1, {.output = "a", .is_stream = true}},
                {"kubernetes", "has invalid characters", 1, {.output = "a", .base = "b\nRUN c"}},
                {"kubernetes", "the base image of the build", 1, {.output = "a", .base = "a"}},
                {"openshift", "60 kB that OpenShift allows", 1000, {.output = "a"}},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = world_with(cases[i].platform, "tar", "http://h/a", cases[i].n,
                                               cases[i].image);
                _cleanup_error_ MrError err = {};
                assert_true(kube_lower(&w, &err) < 0);
                _cleanup_free_ char *text = mr_error_text(&err);
                assert_has(text, cases[i].words);
        }
}

static void buildah_is_unconfined_unless_the_template_has_a_profile(void **state _unused_) {
        static const char field[] = "spec.securityContext.appArmorProfile.type",
                          annotation[] = "metadata.annotations[\"container.apparmor.security.beta."
                                         "kubernetes.io/c-db-build\"]";
        _cleanup_(mr_tree_freep) MrTree *pod = kube_json(
                "{\"securityContext\": {\"appArmorProfile\": {\"type\": \"RuntimeDefault\"}}}");
        _cleanup_world_ old = lowered("tar", "http://h", LIVE);
        _cleanup_world_ recent = lowered("tar", "http://h", "{\"live\": true, \"resizes\": true}");
        _cleanup_world_ own = world_with("kubernetes", "tar", "http://h", 1,
                                         (MrImageBuild){.output = "me/db:1", .pod = pod});

        kube_must_lower(&own);
        assert_has(kube_text_at(&old, "Pod", pod_of(&old)->name, annotation), "unconfined");
        assert_has(kube_text_at(&recent, "Pod", pod_of(&recent)->name, field), "Unconfined");
        assert_has(kube_text_at(&own, "Pod", pod_of(&own)->name, field), "RuntimeDefault");
        assert_null(kube_text_at(&own, "Pod", pod_of(&own)->name, annotation));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(buildah_is_unconfined_unless_the_template_has_a_profile),
                cmocka_unit_test(a_url_stays_one_argument),
                cmocka_unit_test(logins_and_queries_are_only_in_the_secret),
                cmocka_unit_test(short_names_get_their_registry),
                cmocka_unit_test(only_the_content_of_the_image_causes_a_build),
                cmocka_unit_test(an_adopted_image_is_not_built_again),
                cmocka_unit_test(a_failed_build_is_repeated_later),
                cmocka_unit_test(what_cannot_be_built_is_refused),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
