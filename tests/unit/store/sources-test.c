/* Resources that are kept elsewhere, in files or by the platform: the store follows them, and
 * nobody else may change them here. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "fixture.h"
#include "store/private.h"

static void uid_in_new_store(const char *name, char ret[37]) {
        _cleanup_(mr_tree_freep) MrTree *object = kafka_of(name, 1);
        _cleanup_resource_ StoreResource made = {};
        Store *store = NULL;

        assert_int_equal(store_open(":memory:", &store, NULL), 0);
        assert_int_equal(store_fixture_put(store, "/etc/x/a.yaml", object, &made, NULL), 1);
        assert_int_equal(strlen(made.uid), 36);
        memcpy(ret, made.uid, 37);
        store_free(store);
}

static void files_have_the_same_uid_in_each_store_in_memory(void **state _unused_) {
        char first[37], again[37], other[37];

        uid_in_new_store("a", first);
        uid_in_new_store("a", again);
        uid_in_new_store("b", other);
        assert_string_equal(first, again);
        assert_string_not_equal(first, other);
        assert_int_equal(first[14], '8');
}

static void a_resource_of_a_file_is_read_only_and_keeps_its_uid(void **state) {
        StoreFixture *fixture = *state;
        _cleanup_tree_ MrTree *one = kafka_of("a", 1), *three = kafka_of("a", 3),
                              *other = kafka_of("b", 1);
        _cleanup_resource_ StoreResource first = {}, second = {}, moved = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        assert_int_equal(store_fixture_put(fixture->store, "/etc/x/a.yaml", one, &first, NULL), 1);
        assert_string_equal(first.source, "file:/etc/x/a.yaml");
        assert_int_equal(store_update(fixture->store, three, NULL, &err), -EPERM);
        assert_non_null(strstr(err.message, "/etc/x/a.yaml"));
        assert_int_equal(store_delete(fixture->store, "Kafka", "default", "a", NULL), -EPERM);
        store_fixture_reopen(fixture);
        assert_int_equal(store_fixture_put(fixture->store, "/etc/x/a.yaml", one, NULL, NULL), 0);
        assert_int_equal(store_fixture_put(fixture->store, "/etc/x/a.yaml", three, &second, NULL),
                         1);
        assert_string_equal(second.uid, first.uid);
        assert_int_equal(second.generation, 2);
        assert_int_equal(store_fixture_put(fixture->store, "/etc/x/b.yaml", three, &moved, NULL),
                         1);
        assert_string_equal(moved.source, "file:/etc/x/b.yaml");
        assert_int_equal(moved.generation, 2);
        assert_int_equal(store_create(fixture->store, other, NULL, NULL), 0);
        assert_int_equal(store_fixture_put(fixture->store, "/etc/x/a.yaml", other, NULL, NULL), 1);
        assert_int_equal(store_delete(fixture->store, "Kafka", "default", "b", NULL), -EPERM);
        assert_int_equal(store_delete_file_resource(fixture->store, "Kafka", "default", "a", NULL),
                         1);
        assert_int_equal(store_fixture_put(fixture->store, "/etc/x/b.yaml", three, NULL, NULL),
                         -EEXIST);
}

static void on_added(void *userdata, const StoreEvent *event) {
        Store *store = userdata;
        _cleanup_resource_ StoreResource all = {};

        /* Whoever hears of the first sees the last. */
        assert_int_equal(event->change, STORE_ADDED);
        assert_int_equal(store_get(store, "Kafka", "default", "b", &all, NULL), 0);
}

/* The second is refused for what it is, or the disk is full when it is written. */
static void a_file_comes_into_force_as_a_whole_or_not_at_all(void **state) {
        StoreFixture *fixture = *state;
        _cleanup_tree_ MrTree *one = kafka_of("a", 1), *three = kafka_of("a", 3),
                              *other = kafka_of("b", 1);
        _cleanup_resource_ StoreResource first = {}, second = {};
        StoreFilePut puts[] = {{.object = three}, {.object = other}};
        _cleanup_error_ MrError err = MR_ERROR_INIT, full = MR_ERROR_INIT;

        assert_int_equal(store_fixture_put(fixture->store, "/f.yaml", one, &first, NULL), 1);
        int64_t version = store_version(fixture->store);
        sqlite3_exec(fixture->store->db,
                     "CREATE TRIGGER full BEFORE INSERT ON resources WHEN NEW.name = 'b' BEGIN "
                     "SELECT RAISE(ABORT, 'full'); END",
                     NULL, NULL, NULL);
        assert_true(store_put_file(fixture->store, "/f.yaml", puts, 2, &full) < 0);
        assert_int_equal(store_version(fixture->store), version);
        sqlite3_exec(fixture->store->db, "DROP TRIGGER full", NULL, NULL, NULL);

        assert_int_equal(store_create(fixture->store, other, NULL, NULL), 0);
        assert_int_equal(store_delete(fixture->store, "Kafka", "default", "b", NULL), 1);
        version = store_version(fixture->store);
        assert_int_equal(store_put_file(fixture->store, "/f.yaml", puts, 2, &err), -EEXIST);
        assert_string_equal(err.source, "/f.yaml");
        assert_int_equal(err.line, mr_tree_line(other));
        assert_int_equal(store_version(fixture->store), version);
        assert_int_equal(store_get(fixture->store, "Kafka", "default", "a", &second, NULL), 0);
        assert_true(mr_tree_equal(first.tree, second.tree));

        assert_int_equal(store_remove(fixture->store, "Kafka", "default", "a", NULL), 0);
        assert_int_equal(store_remove(fixture->store, "Kafka", "default", "b", NULL), 0);
        StoreSubscription *subscription = store_subscribe(fixture->store, on_added, fixture->store);
        assert_int_equal(store_put_file(fixture->store, "/f.yaml", puts, 2, NULL), 0);
        assert_true(puts[0].has_changed && puts[1].has_changed);
        store_unsubscribe(subscription);
}

static MrTree *platform_object(const char *uid, int64_t generation, int64_t replicas) {
        MrTree *object = mr_tree_new_map(), *metadata = mr_tree_need_map(object, "metadata");

        mr_tree_set_string(object, "apiVersion", "v1");
        mr_tree_set_string(object, "kind", "Kafka");
        mr_tree_set_string(metadata, "name", "kept");
        mr_tree_set_string(metadata, "uid", uid);
        if (generation > 0)
                mr_tree_set_int(metadata, "generation", generation);
        mr_tree_set_int(mr_tree_need_map(object, "spec"), "replicas", replicas);
        mr_tree_set_int(mr_tree_need_map(object, "status"), "seen", 1);
        return object;
}

static void a_resource_of_the_platform_is_a_copy(void **state) {
        StoreFixture *fixture = *state;
        _cleanup_resource_ StoreResource first = {}, second = {}, third = {};
        _cleanup_(mr_tree_freep) MrTree *one = platform_object("u-1", 4, 1),
                                        *two = platform_object("u-1", 5, 2),
                                        *bare = platform_object("u-1", 0, 3),
                                        *other = platform_object("u-2", 1, 1);

        assert_int_equal(store_put_platform_resource(fixture->store, one, &first, NULL), 1);
        assert_int_equal(first.generation, 4);
        assert_string_equal(first.uid, "u-1");
        assert_int_equal(mr_tree_get_int(mr_tree_get(first.tree, "status"), "seen", 0), 1);
        assert_int_equal(store_put_platform_resource(fixture->store, one, NULL, NULL), 0);
        assert_int_equal(store_put_platform_resource(fixture->store, two, &second, NULL), 1);
        assert_int_equal(second.generation, 5);
        /* Without a generation of its own, it gets one here. */
        assert_int_equal(store_put_platform_resource(fixture->store, bare, &third, NULL), 1);
        assert_int_equal(third.generation, 6);
        assert_int_equal(store_put_platform_resource(fixture->store, other, NULL, NULL), -ESTALE);
        assert_int_equal(store_update(fixture->store, one, NULL, NULL), -EREMOTE);
        assert_int_equal(store_delete(fixture->store, "Kafka", "default", "kept", NULL), -EREMOTE);
        assert_int_equal(store_fixture_put(fixture->store, "/a.yaml", one, NULL, NULL), -EEXIST);
        assert_int_equal(
                store_delete_platform_resource(fixture->store, "Kafka", "default", "kept", NULL),
                1);
        assert_int_equal(store_put_platform_resource(fixture->store, two, NULL, NULL), -ESTALE);
        assert_true(store_remove(fixture->store, "Kafka", "default", "kept", NULL) >= 0);
        assert_int_equal(store_put_platform_resource(fixture->store, other, NULL, NULL), 1);
}

static void what_comes_from_elsewhere_is_not_the_platforms(void **state) {
        StoreFixture *fixture = *state;
        _cleanup_(mr_tree_freep) MrTree *one = platform_object("u-1", 1, 1);

        assert_int_equal(store_create(fixture->store, one, NULL, NULL), 0);
        assert_int_equal(store_put_platform_resource(fixture->store, one, NULL, NULL), -EEXIST);
        assert_int_equal(
                store_delete_platform_resource(fixture->store, "Kafka", "default", "kept", NULL),
                -ENOENT);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(files_have_the_same_uid_in_each_store_in_memory),
                cmocka_unit_test_setup_teardown(a_resource_of_a_file_is_read_only_and_keeps_its_uid,
                                                store_fixture_begin, store_fixture_end),
                cmocka_unit_test_setup_teardown(a_resource_of_the_platform_is_a_copy,
                                                store_fixture_begin, store_fixture_end),
                cmocka_unit_test_setup_teardown(what_comes_from_elsewhere_is_not_the_platforms,
                                                store_fixture_begin, store_fixture_end),
                cmocka_unit_test_setup_teardown(a_file_comes_into_force_as_a_whole_or_not_at_all,
                                                store_fixture_begin, store_fixture_end),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
