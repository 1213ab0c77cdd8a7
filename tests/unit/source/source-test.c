/* Files of resources.d, as far as they hold what is not for us, or several errors. */

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/file.h"
#include "sdk/str.h"
#include "source/source.h"

typedef struct Fish {
        int64_t fins, eyes;
} Fish;

static const MrField fields[] = {
        MR_INT("fins", Fish, fins, .doc = "Fins."),
        MR_INT("eyes", Fish, eyes, .doc = "Eyes."),
        {},
};
static const char *const versions[] = {"v1", NULL};
static const MrKind fish = {
        .group = "sea.example.com",
        .versions = versions,
        .name = "Fish",
        .plural = "fishes",
        .spec = fields,
        .spec_size = sizeof(Fish),
};
static const MrKind flea = {
        .group = "sea.example.com",
        .versions = versions,
        .name = "Flea",
        .plural = "fleas",
        .spec = fields,
        .spec_size = sizeof(Fish),
        .about_kind = "Fish",
        .about_label = "fish",
};
static const MrKind *const kinds[] = {&fish, &flea, NULL};
static size_t n_parsed;

static int count_parsed(const MrResource *resource _unused_, const void *spec _unused_,
                        MrError *err _unused_) {
        n_parsed++;
        return 0;
}

static const MrOperandOps ops = {
        .struct_size = sizeof(MrOperandOps), .kinds = kinds, .admit = count_parsed};
static const MrPlugin plugin = {MR_PLUGIN_HEADER, .name = "fish", .operand = &ops};

typedef struct World {
        char folder[64], *log;
        Registry *registry;
        sd_event *event;
        Store *store;
        Source *source;
        int errors; /* standard error as it was */
} World;

static int set_up(void **state) {
        World *w = mr_new(World, 1);

        (void) snprintf(w->folder, sizeof(w->folder), "/tmp/millrace-source-XXXXXX");
        w->registry = registry_new();
        *state = w;
        if (!mkdtemp(w->folder) || registry_add(w->registry, &plugin, NULL) < 0 ||
            sd_event_new(&w->event) < 0 || store_open(":memory:", &w->store, NULL) < 0 ||
            source_new(w->event, w->folder, w->registry, w->store, &w->source, NULL) < 0)
                return -1;
        w->log = mr_strf("%s/log", w->folder);
        w->errors = dup(STDERR_FILENO);
        int fd = open(w->log, O_CREAT | O_RDWR | O_APPEND | O_CLOEXEC, 0600);
        int r = dup2(fd, STDERR_FILENO);
        close(fd);
        return r < 0 ? -1 : 0;
}

static int tear_down(void **state) {
        World *w = *state;
        _cleanup_free_ char *command = mr_strf("rm -rf '%s'", w->folder);

        (void) dup2(w->errors, STDERR_FILENO);
        close(w->errors);
        source_free(w->source);
        store_free(w->store);
        sd_event_unref(w->event);
        registry_free(w->registry);
        free(w->log);
        free(w);
        return system(command);
}

/* What is logged while the file has this content, with the folder left out. */
static char *said_of(World *w, const char *text) {
        _cleanup_free_ char *path = mr_strf("%s/f.yaml", w->folder);
        _cleanup_buf_ MrBuf log = {}, prefix = {};
        MrBuf said = {};
        FILE *file = fopen(path, "we");

        assert_non_null(file);
        assert_true(fputs(text, file) >= 0);
        assert_int_equal(fclose(file), 0);
        assert_int_equal(truncate(w->log, 0), 0);
        assert_true(source_scan(w->source, true, NULL) >= 0);
        while (sd_event_run(w->event, 0) > 0)
                ;
        assert_int_equal(read_file_capped(w->log, 100000, &log, NULL), 0);
        mr_buf_printf(&prefix, "%s/", w->folder);
        for (const char *c = mr_buf_text(&log); *c; c++) {
                if (mr_starts_with(c, mr_buf_text(&prefix)))
                        c += prefix.size;
                mr_buf_putc(&said, *c);
        }
        return mr_buf_take(&said);
}

static bool is_there(const World *w, const char *name) {
        _cleanup_resource_ StoreResource stored = {};

        return store_get(w->store, "Fish", "default", name, &stored, NULL) >= 0;
}

#define FISH(name, spec)                                                                           \
        "apiVersion: sea.example.com/v1\nkind: Fish\nmetadata: {name: " name "}\nspec: " spec "\n"
#define NAMESPACE "apiVersion: v1\nkind: Namespace\nmetadata: {name: n}\n---\n"

static void what_is_for_others_is_told_once(void **state) {
        World *w = *state;
        _cleanup_free_ char *first = said_of(w, NAMESPACE NAMESPACE FISH("a", "{}")),
                            *again = said_of(w, NAMESPACE NAMESPACE FISH("a", "{}"));

        assert_non_null(strstr(first, "f.yaml: skipped: 2 Namespace.\n"));
        assert_string_equal(again, "");
        assert_true(is_there(w, "a"));
        assert_int_equal(source_errors(w->source), 0);
}

static char *log_of_fleas(World *w, size_t n) {
        _cleanup_buf_ MrBuf text = {};

        mr_buf_puts(&text, FISH("a", "{}"));
        for (size_t i = 0; i < n; i++)
                mr_buf_printf(&text,
                              "---\n{apiVersion: sea.example.com/v1, kind: Flea, metadata: {name: "
                              "f%zu}, spec: {}}\n",
                              i);
        return said_of(w, mr_buf_text(&text));
}

static void many_new_tenants_are_counted_and_few_are_named(void **state) {
        _cleanup_free_ char *many = log_of_fleas(*state, 101), *few = log_of_fleas(*state, 102);

        assert_non_null(strstr(many, "f.yaml: accepted 101 new or changed resources.\n"));
        assert_non_null(strstr(many, "f.yaml: accepted Fish default/a.\n"));
        assert_null(strstr(many, "Flea"));
        assert_non_null(strstr(few, "f.yaml: accepted Flea default/f101.\n"));
        assert_null(strstr(few, "new or changed"));
}

static void what_holds_nothing_is_told_and_no_error(void **state) {
        World *w = *state;
        _cleanup_free_ char *none = said_of(w, "# later\n"), *other = said_of(w, NAMESPACE);

        assert_non_null(strstr(none, "f.yaml: there is nothing in it.\n"));
        assert_non_null(strstr(other, "f.yaml: skipped: 1 Namespace.\n"));
        assert_int_equal(source_errors(w->source), 0);
}

/* A resource whose document became another program's is not taken down for that. */
static void a_file_with_only_others_left_takes_nothing_down(void **state) {
        World *w = *state;
        _cleanup_free_ char *first = said_of(w, FISH("a", "{}")), *after = said_of(w, NAMESPACE);

        assert_non_null(first);
        assert_non_null(strstr(after, "holds no resource any more; to take down Fish default/a"));
        assert_true(is_there(w, "a"));
        assert_int_equal(source_errors(w->source), 1);
}

static void a_refused_file_tells_what_it_may_have(void **state) {
        World *w = *state;

        free(said_of(w, FISH("a", "{fins: x}")));
        assert_true(source_may_have(w->source, "Fish", "default", "a"));
        assert_false(source_may_have(w->source, "Fish", "default", "b"));
        free(said_of(w, "kind: ["));
        assert_true(source_may_have(w->source, "Fish", "default", "b"));
        free(said_of(w, FISH("a", "{}")));
        assert_false(source_may_have(w->source, "Fish", "default", "a"));
}

static void each_error_has_its_entry(void **state) {
        World *w = *state;
        _cleanup_free_ char *said = said_of(w, FISH("a", "{fins: x, eyes: z}"));

        assert_non_null(strstr(said, "f.yaml:4:14: spec.fins: must be an integer, is a string "
                                     "(\"x\"); write a number.\n"));
        assert_non_null(strstr(said,
                               "f.yaml:4:23: spec.eyes: must be an integer, is a string (\"z\"); "
                               "write a number. Its previous content stays in effect.\n"));
        assert_int_equal(source_errors(w->source), 1);
}

/* NULL removes the file. */
static void put(const World *w, const char *name, const char *text) {
        _cleanup_free_ char *path = mr_strf("%s/%s.yaml", w->folder, name);
        FILE *file = text ? fopen(path, "we") : NULL;

        if (!text) {
                assert_int_equal(unlink(path), 0);
                return;
        }
        assert_non_null(file);
        assert_true(fputs(text, file) >= 0);
        assert_int_equal(fclose(file), 0);
}

/* Takes the events first, so that no file counts as open for writing. */
static void scan(const World *w, bool again) {
        while (sd_event_run(w->event, 0) > 0)
                ;
        assert_true(source_scan(w->source, again, NULL) >= 0);
        while (sd_event_run(w->event, 0) > 0)
                ;
}

static void restart(World *w) {
        source_free(w->source);
        assert_int_equal(source_new(w->event, w->folder, w->registry, w->store, &w->source, NULL),
                         0);
        scan(w, false);
}

static bool is_deleting(const World *w, const char *name) {
        _cleanup_resource_ StoreResource stored = {};

        assert_true(store_get(w->store, "Fish", "default", name, &stored, NULL) >= 0);
        return stored.is_deleting;
}

static void leave_beside_a_broken_file(const World *w) {
        put(w, "f", FISH("a", "{}") "---\n" FISH("b", "{}"));
        put(w, "g", "{");
        scan(w, false);
        put(w, "f", FISH("a", "{}"));
        scan(w, false);
        assert_false(is_deleting(w, "b"));
}

static void a_missing_plugin_takes_nothing_down(void **state) {
        World *w = *state;
        _cleanup_(registry_freep) Registry *whole _unused_ = w->registry;

        put(w, "f", FISH("a", "{}"));
        put(w, "g", FISH("b", "{}") "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: m}}");
        scan(w, false);
        w->registry = registry_new();
        restart(w);
        assert_false(is_deleting(w, "a"));
        assert_false(is_deleting(w, "b"));
        assert_int_equal(source_errors(w->source), 0);
        /* A removal counts once the plugin is back. */
        put(w, "f", NULL);
        scan(w, false);
        assert_int_equal(registry_add(w->registry, &plugin, NULL), 0);
        restart(w);
        assert_true(is_deleting(w, "a"));
        assert_false(is_deleting(w, "b"));
}

static void what_left_its_file_goes_when_a_broken_one_is_fixed(void **state) {
        leave_beside_a_broken_file(*state);
        put(*state, "g", FISH("c", "{}"));
        scan(*state, false);
        assert_true(is_deleting(*state, "b"));
        assert_false(is_deleting(*state, "a"));
}

static void or_is_removed(void **state) {
        leave_beside_a_broken_file(*state);
        put(*state, "g", NULL);
        scan(*state, false);
        assert_true(is_deleting(*state, "b"));
}

static void but_it_stays_if_it_moved_there(void **state) {
        leave_beside_a_broken_file(*state);
        put(*state, "g", FISH("b", "{}"));
        scan(*state, false);
        assert_false(is_deleting(*state, "b"));
        put(*state, "g", NULL);
        scan(*state, false);
        assert_true(is_deleting(*state, "b"));
}

static void a_file_that_is_half_written_loses_no_more(void **state) {
        World *w = *state;
        _cleanup_free_ char *path = mr_strf("%s/f.yaml", w->folder);

        leave_beside_a_broken_file(w);
        FILE *file = fopen(path, "we");
        put(w, "g", FISH("c", "{}"));
        scan(w, false);
        assert_int_equal(fclose(file), 0);
        assert_true(is_deleting(w, "b"));
        assert_false(is_deleting(w, "a"));
}

static void a_second_file_takes_over_when_the_first_lets_go(void **state) {
        World *w = *state;

        put(w, "f", FISH("a", "{}") "---\n" FISH("b", "{}"));
        scan(w, false);
        put(w, "g", FISH("b", "{}"));
        scan(w, false);
        assert_int_equal(source_errors(w->source), 1);
        put(w, "f", FISH("a", "{}"));
        scan(w, false);
        assert_int_equal(source_errors(w->source), 0);
        assert_false(is_deleting(w, "b"));
}

static void a_file_is_accepted_when_the_former_resource_is_gone(void **state) {
        World *w = *state;

        put(w, "f", FISH("a", "{}"));
        scan(w, false);
        put(w, "f", NULL);
        restart(w);
        assert_true(is_deleting(w, "a"));
        put(w, "f", FISH("a", "{}"));
        scan(w, false);
        assert_int_equal(source_errors(w->source), 1);
        assert_true(store_remove(w->store, "Fish", "default", "a", NULL) >= 0);
        scan(w, false);
        assert_false(is_deleting(w, "a"));
}

static void a_file_from_before_the_upgrade_takes_over_only_when_written_again(void **state) {
        World *w = *state;
        _cleanup_(mr_tree_freep) MrTree *applied =
                mr_json_parse("{\"kind\":\"Fish\",\"metadata\":{\"name\":\"a\"}}");

        assert_int_equal(store_apply(w->store, applied, NULL, NULL), 1);
        assert_int_equal(store_remember(w->store, "files/take-over-since", NULL, NULL), 1);
        put(w, "f", FISH("a", "{fins: 1}"));
        /* File times advance in ticks of up to 10 ms. */
        (void) usleep(50000);
        restart(w);
        _cleanup_(mr_tree_freep) MrTree *errors = source_list_errors(w->source);
        assert_int_equal(mr_tree_size(errors), 1);
        assert_non_null(strstr(mr_tree_get_string(mr_tree_at(errors, 0), "message"), "touch it"));
        put(w, "f", FISH("a", "{fins: 1}"));
        (void) usleep(50000);
        restart(w);
        assert_int_equal(source_errors(w->source), 0);
        assert_true(store_delete(w->store, "Fish", "default", "a", NULL) < 0);
}

static void put_many(const World *w, const char *file, size_t from, size_t to) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = from; i < to; i++)
                mr_buf_printf(&text, "---\n" FISH("f%zu", "{}"), i);
        put(w, file, mr_buf_text(&text));
}

/* Loads, reloads, restarts, and moves half of the resources to another file. */
static void use_one_file(World *w, size_t n) {
        put_many(w, "all", 0, n);
        scan(w, false);
        scan(w, true);
        restart(w);
        put_many(w, "all", 0, n / 2);
        put_many(w, "a-half", n / 2, n);
        scan(w, false);
}

static void use_a_folder(World *w, size_t n) {
        for (size_t i = 0; i < n; i++) {
                _cleanup_free_ char *name = mr_strf("f%zu", i), *other = mr_strf("n%zu", i);
                put_many(w, name, i, i + 1);
                if (i % 10 == 0)
                        put(w, other, NAMESPACE);
        }
        restart(w);
        scan(w, true);
        restart(w);
}

static void a_file_that_has_lost_nothing_is_parsed_once(void **state) {
        World *w = *state;

        n_parsed = 0;
        put_many(w, "f", 0, 10);
        scan(w, false);
        assert_int_equal(n_parsed, 10);
        put_many(w, "f", 1, 10);
        scan(w, false);
        assert_true(is_deleting(w, "f0"));
}

/* Processor time in user mode. That of the kernel depends on the file system. */
static double cost_of(void (*use)(World *w, size_t n), size_t n) {
        struct rusage before, after;
        void *state;

        assert_int_equal(set_up(&state), 0);
        n_parsed = 0;
        (void) getrusage(RUSAGE_SELF, &before);
        use(state, n);
        (void) getrusage(RUSAGE_SELF, &after);
        size_t n_errors = source_errors(((World *) state)->source);
        bool is_in_force = is_there(state, "f999") && !is_deleting(state, "f999");
        assert_int_equal(tear_down(&state), 0);
        assert_true(is_in_force && n_errors == 0);
        assert_in_range(n_parsed, n, 16 * n);
        return (double) (after.ru_utime.tv_sec - before.ru_utime.tv_sec) +
               (double) (after.ru_utime.tv_usec - before.ru_utime.tv_usec) / 1e6;
}

static void assert_linear(void (*use)(World *w, size_t n)) {
        double few = cost_of(use, 1000), many = cost_of(use, 10000);

        print_message("# %.2f s for 1,000 resources, %.2f s for 10,000\n", few, many);
        assert_true(many < 25 * few);
}

static void a_large_file_takes_linear_time(void **state _unused_) {
        assert_linear(use_one_file);
}

static void a_large_folder_takes_linear_time(void **state _unused_) {
        assert_linear(use_a_folder);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, set_up, tear_down)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(what_is_for_others_is_told_once),
                TEST(many_new_tenants_are_counted_and_few_are_named),
                TEST(what_holds_nothing_is_told_and_no_error),
                TEST(a_file_with_only_others_left_takes_nothing_down),
                TEST(a_refused_file_tells_what_it_may_have),
                TEST(each_error_has_its_entry),
                TEST(a_missing_plugin_takes_nothing_down),
                TEST(what_left_its_file_goes_when_a_broken_one_is_fixed),
                TEST(or_is_removed),
                TEST(a_file_from_before_the_upgrade_takes_over_only_when_written_again),
                TEST(but_it_stays_if_it_moved_there),
                TEST(a_second_file_takes_over_when_the_first_lets_go),
                TEST(a_file_is_accepted_when_the_former_resource_is_gone),
                TEST(a_file_that_has_lost_nothing_is_parsed_once),
                cmocka_unit_test(a_large_file_takes_linear_time),
                cmocka_unit_test(a_large_folder_takes_linear_time),
                TEST(a_file_that_is_half_written_loses_no_more),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
