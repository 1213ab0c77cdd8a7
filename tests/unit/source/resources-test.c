/* Resources that a platform keeps: into the store, and their status back. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "crypto/certificate.h"
#include "crypto/key.h"
#include "crypto/secret.h"
#include "model/annotations.h"
#include "sdk/alloc.h"
#include "sdk/secret-notes.h"
#include "sdk/str.h"
#include "source/resources.h"

typedef struct Fish {
        const char *color;
} Fish;

static const MrField fish_fields[] = {
        MR_STRING("color", Fish, color, .flags = MR_REQUIRED, .pattern = "^[a-z]+$",
                  .form = "a color", .doc = "Its color."),
        {},
};

static const char *const versions[] = {"v1", NULL};
static const MrKind fish_kind = {
        .group = "example.com",
        .versions = versions,
        .name = "Fish",
        .plural = "fishes",
        .spec = fish_fields,
        .spec_size = sizeof(Fish),
};
static const MrKind *const kinds[] = {&fish_kind, NULL};

static int admit(const MrResource *resource _unused_, const void *spec, MrError *err) {
        return mr_streq(((const Fish *) spec)->color, "pink")
                       ? mr_fail(err, MR_INVALID, "spec.color", "is pink; choose another")
                       : 0;
}

static const MrOperandOps fish_ops = {
        .struct_size = sizeof(MrOperandOps), .kinds = kinds, .admit = admit};
static const MrPlugin fish_plugin = {MR_PLUGIN_HEADER, .name = "fish", .operand = &fish_ops};

/* What the platform was told last. */
struct MrPlatform {
        MrTree *status;
        int n_statuses, n_held, n_released, n_told;
};

static void write_status(MrPlatform *platform, const char *kind, const char *ns _unused_,
                         const char *name _unused_, const MrTree *status) {
        assert_string_equal(kind, "Fish");
        mr_tree_free(platform->status);
        platform->status = mr_tree_copy(status);
        platform->n_statuses++;
}

static void hold(MrPlatform *platform, const char *kind _unused_, const char *ns _unused_,
                 const char *name _unused_) {
        platform->n_held++;
}

static void release(MrPlatform *platform, const char *kind _unused_, const char *ns _unused_,
                    const char *name _unused_) {
        platform->n_released++;
}

static void tell(MrPlatform *platform, const MrEvent *event) {
        assert_string_equal(event->kind, "Fish");
        assert_string_equal(event->ns, "sea");
        assert_string_equal(event->name, "nemo");
        assert_true(event->is_warning);
        assert_string_equal(event->reason, "InvalidResource");
        assert_non_null(event->message);
        platform->n_told++;
}

static const MrPlatformOps ops = {
        .struct_size = sizeof(MrPlatformOps),
        .write_status = write_status,
        .hold = hold,
        .release = release,
        .tell = tell,
};

typedef struct Fixture {
        Registry *registry;
        Store *store;
        Resources *resources;
        MrPlatform platform;
} Fixture;

static void begin_watching(Fixture *fixture) {
        fixture->resources = resources_new(fixture->registry, fixture->store, NULL);
        resources_attach(fixture->resources, &ops, &fixture->platform);
}

static void begin(Fixture *fixture) {
        begin_watching(fixture);
        resources_activate(fixture->resources);
}

static int set_up(void **state) {
        Fixture *fixture = mr_new(Fixture, 1);

        *state = fixture;
        fixture->registry = registry_new();
        if (registry_add(fixture->registry, &fish_plugin, NULL) < 0 ||
            store_open(":memory:", &fixture->store, NULL) < 0)
                return -1;
        begin(fixture);
        return 0;
}

static int tear_down(void **state) {
        Fixture *fixture = *state;

        resources_free(fixture->resources);
        store_free(fixture->store);
        registry_free(fixture->registry);
        mr_tree_free(fixture->platform.status);
        free(fixture);
        return 0;
}

static void see(Fixture *fixture, const char *uid, int generation, const char *color,
                const char *more) {
        const MrFollowing *following = resources_following(fixture->resources);
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        _cleanup_free_ char *json =
                mr_strf("{\"apiVersion\":\"example.com/v1\",\"kind\":\"Fish\",\"metadata\":{"
                        "\"name\":\"nemo\",\"namespace\":\"sea\",\"uid\":\"%s\",\"generation\":%d,"
                        "\"resourceVersion\":\"77\",\"creationTimestamp\":\"2026-01-01T00:00:00Z\""
                        "%s},\"spec\":{\"color\":\"%s\"}}",
                        uid, generation, more, color);

        assert_int_equal(mr_json_read(json, strlen(json), NULL, &tree, NULL), 0);
        following->seen(following->userdata, &fish_kind, tree);
}

static void lose(Fixture *fixture) {
        const MrFollowing *following = resources_following(fixture->resources);

        following->gone(following->userdata, &fish_kind, "sea", "nemo");
}

static const char *color_of(const StoreResource *stored) {
        return mr_tree_get_string(mr_tree_get(stored->tree, "spec"), "color");
}

static bool is_stored(Fixture *fixture, StoreResource *ret) {
        return store_get(fixture->store, "Fish", "sea", "nemo", ret, NULL) >= 0;
}

static const MrTree *ready_of(const MrTree *status) {
        return mr_tree_at(mr_tree_get(status, "conditions"), 0);
}

static void it_is_what_it_is_there(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {};

        see(fixture, "u-1", 5, "red", "");
        assert_true(is_stored(fixture, &stored));
        assert_string_equal(stored.uid, "u-1");
        assert_string_equal(stored.source, STORE_SOURCE_PLATFORM);
        assert_int_equal(stored.generation, 5);
        assert_string_equal(color_of(&stored), "red");
        assert_string_equal(
                mr_tree_get_string(mr_tree_get(stored.tree, "metadata"), "creationTimestamp"),
                "2026-01-01T00:00:00Z");
}

static void its_status_goes_back(void **state) {
        Fixture *fixture = *state;
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();

        see(fixture, "u-1", 1, "red", "");
        assert_int_equal(fixture->platform.n_statuses, 0);
        mr_tree_set_int(status, "scales", 12);
        assert_int_equal(
                store_update_status(fixture->store, "Fish", "sea", "nemo", status, 0, NULL), 1);
        assert_int_equal(fixture->platform.n_statuses, 1);
        assert_true(mr_tree_equal(fixture->platform.status, status));
}

static void what_is_not_valid_leaves_what_was(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map(), *first = NULL;

        see(fixture, "u-1", 1, "red", "");
        mr_tree_set_int(status, "scales", 12);
        (void) store_update_status(fixture->store, "Fish", "sea", "nemo", status, 0, NULL);
        see(fixture, "u-1", 2, "R2", "");
        assert_int_equal(resources_refused(fixture->resources), 1);
        assert_true(is_stored(fixture, &stored));
        assert_string_equal(color_of(&stored), "red");
        first = mr_tree_copy(fixture->platform.status);
        assert_int_equal(mr_tree_get_int(first, "observedGeneration", 0), 2);
        assert_int_equal(mr_tree_get_int(first, "scales", 0), 12);
        assert_string_equal(mr_tree_get_string(ready_of(first), "status"), "False");
        assert_string_equal(mr_tree_get_string(ready_of(first), "reason"), "InvalidResource");
        assert_non_null(strstr(mr_tree_get_string(ready_of(first), "message"), "spec.color: "));
        assert_string_equal(
                mr_tree_string(mr_tree_find(first, "conditions[NotReady].reason", false)),
                "InvalidResourceException");
        assert_string_equal(mr_tree_string(mr_tree_find(first, "conditions[2].type", false)),
                            "Stalled");
        /* What the engine says of the one in force does not hide that. */
        mr_tree_set_int(status, "scales", 13);
        (void) store_update_status(fixture->store, "Fish", "sea", "nemo", status, 0, NULL);
        assert_int_equal(mr_tree_get_int(fixture->platform.status, "scales", 0), 13);
        assert_true(mr_tree_equal(ready_of(fixture->platform.status), ready_of(first)));
        see(fixture, "u-1", 3, "blue", "");
        assert_int_equal(resources_refused(fixture->resources), 0);
        assert_true(mr_tree_equal(fixture->platform.status, status));
}

static void a_refusal_is_told_once(void **state) {
        Fixture *fixture = *state;

        see(fixture, "u-1", 1, "R2", "");
        see(fixture, "u-1", 2, "R2", "");
        assert_int_equal(fixture->platform.n_told, 1);
        see(fixture, "u-1", 3, "R3", "");
        assert_int_equal(fixture->platform.n_told, 2);
}

/* By whoever acts, and not before. */
static void a_refusal_is_told_by_who_acts(void **state) {
        Fixture *fixture = *state;

        resources_free(fixture->resources);
        begin_watching(fixture);
        see(fixture, "u-1", 1, "R2", "");
        see(fixture, "u-1", 2, "R2", "");
        assert_int_equal(fixture->platform.n_told, 0);
        resources_activate(fixture->resources);
        assert_int_equal(fixture->platform.n_told, 1);
}

static void a_refusal_keeps_its_time(void **state) {
        Fixture *fixture = *state;
        const char *since;
        _cleanup_free_ char *status = NULL;
        _cleanup_buf_ MrBuf message = {};

        see(fixture, "u-1", 1, "R2", "");
        mr_json_write(mr_tree_get(ready_of(fixture->platform.status), "message"), 0, &message);
        resources_free(fixture->resources);
        begin(fixture);
        status = mr_strf("},\"status\":{\"conditions\":[{\"type\":\"Ready\",\"reason\":"
                         "\"InvalidResource\",\"message\":%s,\"lastTransitionTime\":"
                         "\"2026-02-02T00:00:00Z\"}]",
                         mr_buf_text(&message));
        see(fixture, "u-1", 1, "R2", status);
        since = mr_tree_get_string(ready_of(fixture->platform.status), "lastTransitionTime");
        assert_string_equal(since, "2026-02-02T00:00:00Z");
}

static void it_is_deleted_in_two_steps(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {}, none = {};

        see(fixture, "u-1", 1, "red", "");
        see(fixture, "u-1", 2, "red", ",\"deletionTimestamp\":\"2026-01-02T00:00:00Z\"");
        assert_true(is_stored(fixture, &stored));
        assert_true(stored.is_deleting);
        assert_int_equal(fixture->platform.n_released, 0);
        assert_true(store_remove(fixture->store, "Fish", "sea", "nemo", NULL) >= 0);
        assert_int_equal(fixture->platform.n_released, 1);
        lose(fixture);
        assert_false(is_stored(fixture, &none));
}

/* What was made of it in an earlier life goes before it is let go. */
static void one_that_was_not_known_is_taken_down(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {};

        see(fixture, "u-1", 2, "red", ",\"deletionTimestamp\":\"2026-01-02T00:00:00Z\"");
        assert_true(is_stored(fixture, &stored));
        assert_true(stored.is_deleting);
        assert_int_equal(fixture->platform.n_released, 0);
        assert_true(store_remove(fixture->store, "Fish", "sea", "nemo", NULL) >= 0);
        assert_int_equal(fixture->platform.n_released, 1);
}

static void one_that_makes_no_sense_is_let_go(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource none = {};

        see(fixture, "u-1", 2, "R2", ",\"deletionTimestamp\":\"2026-01-02T00:00:00Z\"");
        assert_int_equal(fixture->platform.n_released, 1);
        assert_false(is_stored(fixture, &none));
}

static void another_of_its_name_waits_for_its_end(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource first = {}, second = {};

        see(fixture, "u-1", 1, "red", "");
        see(fixture, "u-2", 1, "blue", "");
        assert_true(is_stored(fixture, &first));
        assert_true(first.is_deleting);
        assert_string_equal(first.uid, "u-1");
        assert_true(store_remove(fixture->store, "Fish", "sea", "nemo", NULL) >= 0);
        assert_true(is_stored(fixture, &second));
        assert_false(second.is_deleting);
        assert_string_equal(second.uid, "u-2");
        assert_string_equal(color_of(&second), "blue");
        assert_int_equal(fixture->platform.n_released, 0);
}

static void what_a_file_holds_stays_its(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {}, taken = {};
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        static const char json[] =
                "{\"apiVersion\":\"example.com/v1\",\"kind\":\"Fish\",\"metadata\":"
                "{\"name\":\"nemo\",\"namespace\":\"sea\"},\"spec\":{\"color\":\"green\"}}";

        assert_int_equal(mr_json_read(json, strlen(json), NULL, &tree, NULL), 0);
        StoreFilePut put = {.object = tree};
        assert_int_equal(store_put_file(fixture->store, "/x.yaml", &put, 1, NULL), 0);
        see(fixture, "u-1", 1, "red", "");
        assert_true(is_stored(fixture, &stored));
        assert_string_equal(color_of(&stored), "green");
        assert_non_null(strstr(mr_tree_get_string(ready_of(fixture->platform.status), "message"),
                               "/x.yaml"));
        lose(fixture);
        store_resource_done(&stored);
        assert_true(is_stored(fixture, &stored));
        assert_false(stored.is_deleting);
        see(fixture, "u-1", 1, "red", "");
        assert_true(store_remove(fixture->store, "Fish", "sea", "nemo", NULL) >= 0);
        assert_true(is_stored(fixture, &taken));
        assert_string_equal(color_of(&taken), "red");
}

/* After a start: only what is stored is known, and what is in the list is told. */
static void restart(Fixture *fixture, const char *namespaces, bool is_seen) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        resources_free(fixture->resources);
        begin(fixture);
        const MrFollowing *following = resources_following(fixture->resources);
        if (is_seen)
                see(fixture, "u-1", 1, "red", "");
        if (namespaces)
                assert_int_equal(mr_json_read(namespaces, strlen(namespaces), NULL, &list, NULL),
                                 0);
        following->listed(following->userdata, &fish_kind, list);
}

/* After an upgrade the definitions of newer kinds may be missing. */
static void an_unlisted_kind_holds_back_only_its_own(void **state) {
        Fixture *fixture = *state;
        const MrFollowing *following = resources_following(fixture->resources);

        assert_true(resources_may_lack(fixture->resources, "Fish", NULL, NULL));
        assert_false(resources_may_lack(fixture->resources, "Bird", "sea", "nemo"));
        following->listed(following->userdata, &fish_kind, NULL);
        assert_false(resources_may_lack(fixture->resources, "Fish", "sea", "nemo"));
        see(fixture, "u", 1, "pink", "");
        assert_true(resources_may_lack(fixture->resources, "Fish", "sea", "nemo"));
        assert_true(resources_may_lack(fixture->resources, "Fish", "sea", NULL));
        assert_false(resources_may_lack(fixture->resources, "Fish", "sea", "other"));
        assert_false(resources_may_lack(fixture->resources, "Fish", "other", NULL));
}

static void what_went_meanwhile_is_deleted(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {}, gone = {};

        see(fixture, "u-1", 1, "red", "");
        restart(fixture, NULL, true);
        assert_true(is_stored(fixture, &stored));
        assert_false(stored.is_deleting);
        restart(fixture, "[\"sea\"]", false);
        assert_true(is_stored(fixture, &gone));
        assert_true(gone.is_deleting);
}

static void a_missing_plugin_deletes_and_releases_nothing(void **state) {
        Fixture *fixture = *state;
        _cleanup_(registry_freep) Registry *whole _unused_ = fixture->registry;
        _cleanup_resource_ StoreResource stored = {};

        see(fixture, "u-1", 1, "red", "");
        resources_free(fixture->resources);
        fixture->registry = registry_new();
        begin(fixture);
        const MrFollowing *following = resources_following(fixture->resources);
        for (size_t i = 0; following->kinds[i]; i++)
                following->listed(following->userdata, following->kinds[i], NULL);
        assert_true(is_stored(fixture, &stored));
        assert_false(stored.is_deleting);
        assert_int_equal(fixture->platform.n_released, 0);
}

static void what_is_not_followed_is_forgotten_untouched(void **state) {
        Fixture *fixture = *state;
        const MrFollowing *following = resources_following(fixture->resources);
        _cleanup_resource_ StoreResource none = {};

        see(fixture, "u-1", 1, "red", "");
        restart(fixture, "[\"lake\"]", false);
        assert_false(is_stored(fixture, &none));
        following = resources_following(fixture->resources);
        see(fixture, "u-1", 1, "red", "");
        following->left(following->userdata, &fish_kind, "sea", "nemo");
        assert_false(is_stored(fixture, &none));
}

static void who_does_not_act_does_not_write(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {};

        resources_free(fixture->resources);
        begin_watching(fixture);
        see(fixture, "u-1", 1, "red", "},\"status\":{\"scales\":1");
        see(fixture, "u-1", 1, "red", "},\"status\":{\"scales\":2");
        assert_true(is_stored(fixture, &stored));
        assert_int_equal(mr_tree_get_int(mr_tree_get(stored.tree, "status"), "scales", 0), 2);
        see(fixture, "u-1", 2, "R2", "},\"status\":{\"scales\":2");
        assert_int_equal(fixture->platform.n_statuses, 0);
        resources_activate(fixture->resources);
        assert_int_equal(fixture->platform.n_statuses, 1);
        assert_int_equal(mr_tree_get_int(fixture->platform.status, "scales", 0), 2);
        assert_string_equal(mr_tree_get_string(ready_of(fixture->platform.status), "reason"),
                            "InvalidResource");
}

#define STATUS(reason, more)                                                                       \
        "},\"status\":{\"observedGeneration\":2," more                                             \
        "\"conditions\":[{\"type\":\"Ready\",\"reason\":\"" reason "\"}]"

static bool is_stand_in(Fixture *fixture) {
        _cleanup_resource_ StoreResource stored = {};

        assert_true(is_stored(fixture, &stored));
        return mr_tree_get(mr_tree_find(stored.tree, "metadata.annotations", false),
                           ANNOTATION_REFUSED);
}

/* The store is empty, as in a new pod. */
static void a_refusal_outlasts_the_store(void **state) {
        Fixture *fixture = *state;

        see(fixture, "u-1", 2, "pink", STATUS("InvalidResource", "\"scales\":1,"));
        assert_int_equal(resources_refused(fixture->resources), 1);
        assert_string_equal(mr_tree_get_string(ready_of(fixture->platform.status), "reason"),
                            "InvalidResource");
        assert_int_equal(mr_tree_get_int(fixture->platform.status, "scales", 0), 1);
        assert_true(is_stand_in(fixture));
        see(fixture, "u-1", 3, "red", STATUS("InvalidResource", "\"scales\":1,"));
        assert_int_equal(resources_refused(fixture->resources), 0);
        assert_false(is_stand_in(fixture));
}

static void an_edit_while_no_daemon_ran_is_refused_alike(void **state) {
        see(*state, "u-1", 3, "pink", STATUS("Fine", "\"scales\":1,"));
        assert_true(is_stand_in(*state));
}

static void put_certificate(Fixture *fixture, const char *name, const char *owner, int days) {
        _cleanup_(secret_text_freep) char *key = NULL;
        _cleanup_free_ char *pem = NULL, *file = mr_strf("%s.crt", name);
        CertificateRequest request = {.common_name = name, .validity_days = days};

        assert_int_equal(key_generate(KEY_EC_P256, &key, NULL), 0);
        assert_int_equal(certificate_issue(&request, key, NULL, NULL, &pem, NULL), 0);
        StoreSecretPut put = {name, &(StoreSecretValue){file, pem, strlen(pem)}, 1};
        assert_int_equal(store_secrets_put(fixture->store, "sea", &put, 1, NULL), 1);
        assert_int_equal(
                store_secret_annotate(fixture->store, "sea", name, MR_OWNER_NOTE, owner, NULL), 1);
}

/* No pass runs for it, so nothing renews them. */
static void an_undecodable_spec_warns_of_its_certificates(void **state) {
        Fixture *fixture = *state;

        put_certificate(fixture, "fin", "Fish/sea/nemo", 300);
        put_certificate(fixture, "gill", "Fish/sea/nemo", 200);
        put_certificate(fixture, "tail", "Fish/sea/other", 100);
        see(fixture, "u-1", 2, "R2", STATUS("InvalidResource", "\"scales\":1,"));
        const MrTree *warning = mr_tree_element(mr_tree_get(fixture->platform.status, "conditions"),
                                                "reason", "CertificateRenewal");
        assert_non_null(strstr(mr_tree_get_string(warning, "message") ?: "",
                               "the Secret gill is valid only until 1970-07-20"));
}

static void what_never_ran_needs_no_stand_in(void **state) {
        _cleanup_resource_ StoreResource none = {};

        see(*state, "u-1", 2, "pink", STATUS("InvalidResource", ""));
        assert_false(is_stored(*state, &none));
}

static void a_spec_in_force_passes_a_newer_rule(void **state) {
        see(*state, "u-1", 2, "pink", STATUS("Fine", "\"scales\":1,"));
        assert_false(is_stand_in(*state));
        see(*state, "u-1", 3, "pink", STATUS("Fine", "\"scales\":1,"));
        assert_false(is_stand_in(*state));
}

static void a_refused_one_is_still_taken_down(void **state) {
        _cleanup_resource_ StoreResource stored = {};

        see(*state, "u-1", 2, "pink",
            ",\"deletionTimestamp\":\"2026-01-02T00:00:00Z\"" STATUS("InvalidResource",
                                                                     "\"scales\":1,"));
        assert_true(is_stored(*state, &stored));
        assert_true(stored.is_deleting);
}

static void an_owner_misses_a_member_that_cannot_be_decoded(void **state) {
        static const char json[] =
                "{\"apiVersion\":\"example.com/v1\",\"kind\":\"Fish\",\"spec\":{\"color\":\"R2\"},"
                "\"metadata\":{\"name\":\"nemo\",\"namespace\":\"sea\",\"labels\":{\"swarm\":"
                "\"s\"}" STATUS("InvalidResource", "\"scales\":1,") "}}";
        Fixture *fixture = *state;
        const MrFollowing *following = resources_following(fixture->resources);
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;
        MrKind member = fish_kind;

        member.owner_kind = "Swarm";
        member.owner_label = "swarm";
        assert_int_equal(mr_json_read(json, strlen(json), NULL, &tree, NULL), 0);
        following->seen(following->userdata, &member, tree);
        assert_true(resources_lack_member(fixture->resources, "Swarm/sea/s"));
        assert_false(resources_lack_member(fixture->resources, "Swarm/sea/other"));
        lose(fixture);
        assert_false(resources_lack_member(fixture->resources, "Swarm/sea/s"));
}

#define PAUSED ",\"annotations\":{\"" ANNOTATION_PAUSE "\":\"true\"}"

static bool is_paused(Fixture *fixture) {
        _cleanup_resource_ StoreResource stored = {};

        assert_true(is_stored(fixture, &stored));
        return mr_tree_get(mr_tree_find(stored.tree, "metadata.annotations", false),
                           ANNOTATION_PAUSE);
}

static void a_refused_spec_adds_a_protection_and_removes_none(void **state) {
        see(*state, "u-1", 1, "red", "");
        see(*state, "u-1", 2, "R2", PAUSED);
        assert_true(is_paused(*state));
        see(*state, "u-1", 3, "pink", "");
        assert_true(is_paused(*state));
        see(*state, "u-1", 4, "blue", "");
        assert_false(is_paused(*state));
}

static void a_removed_protection_outlasts_the_store(void **state) {
        Fixture *fixture = *state;
        _cleanup_buf_ MrBuf more = {};

        see(fixture, "u-1", 1, "red", PAUSED);
        see(fixture, "u-1", 2, "pink", "");
        mr_buf_puts(&more, "},\"status\":{\"scales\":1,\"observedGeneration\":2,\"conditions\":");
        mr_json_write(mr_tree_get(fixture->platform.status, "conditions"), 0, &more);
        assert_true(store_remove(fixture->store, "Fish", "sea", "nemo", NULL) >= 0);
        restart(fixture, NULL, false);
        see(fixture, "u-1", 2, "pink", mr_buf_text(&more));
        assert_true(is_paused(fixture));
}

static void a_protection_that_0_5_recorded_stays(void **state) {
        see(*state, "u-1", 2, "pink",
            "},\"status\":{\"scales\":1,\"observedGeneration\":2,\"conditions\":[{"
            "\"type\":\"Ready\",\"status\":\"False\",\"reason\":\"InvalidResource\","
            "\"message\":\"spec.color: is pink; strimzi.io/pause-reconciliation=true "
            "stays in force until the spec is valid\"}]");
        assert_true(is_paused(*state));
}

/* A new daemon sees the last status, of which another operator's CRD has kept the conditions. */
static void see_conditions_after_restart(void **state, const char *color) {
        _cleanup_(mr_tree_freep) MrTree *fish = mr_json_parse(
                "{\"apiVersion\": \"example.com/v1\", \"kind\": \"Fish\", \"metadata\": "
                "{\"name\": \"nemo\", \"namespace\": \"sea\", \"uid\": \"u-1\"}}");
        const MrTree *conditions = mr_tree_get(((Fixture *) *state)->platform.status, "conditions");

        assert_non_null(conditions);
        mr_tree_set(mr_tree_need_map(fish, "status"), "conditions", mr_tree_copy(conditions));
        mr_tree_set_string(mr_tree_need_map(fish, "spec"), "color", color);
        assert_int_equal(tear_down(state), 0);
        assert_int_equal(set_up(state), 0);
        const MrFollowing *following = resources_following(((Fixture *) *state)->resources);
        following->seen(following->userdata, &fish_kind, fish);
}

static void what_it_manages_outlasts_pruning_and_a_refusal(void **state) {
        _cleanup_(mr_tree_freep) MrTree *status =
                mr_json_parse("{\"manages\": {\"acls\": \"User:a\"}}");
        _cleanup_resource_ StoreResource stored = {};

        see(*state, "u-1", 1, "red", "");
        assert_int_equal(store_update_status(((Fixture *) *state)->store, "Fish", "sea", "nemo",
                                             status, 0, NULL),
                         1);
        see_conditions_after_restart(state, "NO COLOR");
        see_conditions_after_restart(state, "blue");
        assert_true(is_stored(*state, &stored));
        assert_true(mr_tree_equal(mr_tree_find(stored.tree, "status.manages", false),
                                  mr_tree_get(status, "manages")));
        assert_null(mr_tree_find(stored.tree, "status.conditions[Manages]", false));
}

static void a_lower_generation_brings_its_own_status(void **state) {
        static const struct { int generation, scales; } steps[] = {{5, 5}, {6, 5}, {4, 4}};

        for (size_t i = 0; i < MR_ELEMENTS(steps); i++) {
                _cleanup_free_ char *status =
                        mr_strf("},\"status\":{\"scales\":%d", steps[i].generation);
                _cleanup_resource_ StoreResource stored = {};
                see(*state, "u-1", steps[i].generation, "red", status);
                assert_true(is_stored(*state, &stored));
                assert_int_equal(mr_tree_get_int(mr_tree_get(stored.tree, "status"), "scales", 0),
                                 steps[i].scales);
        }
}

static void a_tenant_that_vanishes_with_its_finalizer_keeps_its_entities(void **state) {
        Fixture *fixture = *state;
        const MrFollowing *following = resources_following(fixture->resources);
        MrKind tenant = fish_kind;

        tenant.finalizer = "example.com/net";
        for (int has_finalizer = 0; has_finalizer < 2; has_finalizer++) {
                _cleanup_resource_ StoreResource stored = {};
                see(fixture, "u-1", 1, "red",
                    has_finalizer ? ",\"finalizers\":[\"example.com/net\"]" : "");
                following->gone(following->userdata, &tenant, "sea", "nemo");
                assert_true(is_stored(fixture, &stored) && stored.is_deleting);
                const MrTree *annotations =
                        mr_tree_find(stored.tree, "metadata.annotations", false);
                assert_int_equal(
                        mr_streq(mr_tree_get_string(annotations, ANNOTATION_CONFIRM), "false"),
                        has_finalizer);
                assert_true(store_remove(fixture->store, "Fish", "sea", "nemo", NULL) >= 0);
        }
}

static void a_standby_takes_the_status_of_a_deletion(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {};

        resources_free(fixture->resources);
        begin_watching(fixture);
        see(fixture, "u-1", 1, "red", "},\"status\":{\"scales\":1");
        see(fixture, "u-1", 2, "red",
            ",\"deletionTimestamp\":\"2026-01-02T00:00:00Z\"},\"status\":{\"scales\":2");
        assert_true(is_stored(fixture, &stored) && stored.is_deleting);
        assert_int_equal(mr_tree_get_int(mr_tree_get(stored.tree, "status"), "scales", 0), 2);
}

static void a_standby_forgets_a_tenant_that_is_gone(void **state) {
        Fixture *fixture = *state;
        _cleanup_resource_ StoreResource stored = {};
        MrKind tenant = fish_kind;

        tenant.finalizer = "example.com/net";
        resources_free(fixture->resources);
        begin_watching(fixture);
        const MrFollowing *following = resources_following(fixture->resources);
        see(fixture, "u-1", 1, "red", "");
        following->listed(following->userdata, &fish_kind, NULL);
        following->gone(following->userdata, &tenant, "sea", "nemo");
        assert_false(is_stored(fixture, &stored));
}

static void a_deletion_takes_back_a_queued_release_only_once(void **state) {
        Fixture *fixture = *state;
        const MrFollowing *following = resources_following(fixture->resources);
        _cleanup_resource_ StoreResource stored = {};
        MrKind tenant = fish_kind;

        tenant.finalizer = "example.com/net";
        see(fixture, "u-1", 1, "red", ",\"finalizers\":[\"example.com/net\"]");
        assert_true(is_stored(fixture, &stored));
        mr_tree_set_string(mr_tree_get(stored.tree, "metadata"), "deletionTimestamp",
                           "2026-01-02T00:00:00Z");
        for (int i = 0; i < 2; i++) {
                following->seen(following->userdata, &tenant, stored.tree);
                assert_int_equal(fixture->platform.n_held, 1);
        }
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test_setup_teardown(it_is_what_it_is_there, set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_lower_generation_brings_its_own_status, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_standby_takes_the_status_of_a_deletion, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_standby_forgets_a_tenant_that_is_gone, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(
                        a_tenant_that_vanishes_with_its_finalizer_keeps_its_entities, set_up,
                        tear_down),
                cmocka_unit_test_setup_teardown(a_deletion_takes_back_a_queued_release_only_once,
                                                set_up, tear_down),
                cmocka_unit_test_setup_teardown(its_status_goes_back, set_up, tear_down),
                cmocka_unit_test_setup_teardown(what_is_not_valid_leaves_what_was, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_refusal_is_told_once, set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_refusal_is_told_by_who_acts, set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_refusal_keeps_its_time, set_up, tear_down),
                cmocka_unit_test_setup_teardown(it_is_deleted_in_two_steps, set_up, tear_down),
                cmocka_unit_test_setup_teardown(one_that_makes_no_sense_is_let_go, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(one_that_was_not_known_is_taken_down, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(another_of_its_name_waits_for_its_end, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(what_a_file_holds_stays_its, set_up, tear_down),
                cmocka_unit_test_setup_teardown(who_does_not_act_does_not_write, set_up, tear_down),
                cmocka_unit_test_setup_teardown(an_unlisted_kind_holds_back_only_its_own, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(what_went_meanwhile_is_deleted, set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_missing_plugin_deletes_and_releases_nothing,
                                                set_up, tear_down),
                cmocka_unit_test_setup_teardown(what_is_not_followed_is_forgotten_untouched, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_refusal_outlasts_the_store, set_up, tear_down),
                cmocka_unit_test_setup_teardown(an_edit_while_no_daemon_ran_is_refused_alike,
                                                set_up, tear_down),
                cmocka_unit_test_setup_teardown(an_undecodable_spec_warns_of_its_certificates,
                                                set_up, tear_down),
                cmocka_unit_test_setup_teardown(what_never_ran_needs_no_stand_in, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_spec_in_force_passes_a_newer_rule, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_refused_one_is_still_taken_down, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(an_owner_misses_a_member_that_cannot_be_decoded,
                                                set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_refused_spec_adds_a_protection_and_removes_none,
                                                set_up, tear_down),
                cmocka_unit_test_setup_teardown(a_removed_protection_outlasts_the_store, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(a_protection_that_0_5_recorded_stays, set_up,
                                                tear_down),
                cmocka_unit_test_setup_teardown(what_it_manages_outlasts_pruning_and_a_refusal,
                                                set_up, tear_down),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
