/* The table of expected rights covers every route, and the role view gets no quoted secret. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "api/access/access.h"
#include "api/routes.h"
#include "base/file.h"
#include "fixture.h"
#include "sdk/str.h"

#define TABLE "tests/api/routes.tsv"

static void note_line(Api *api, char *line, MrTree *covered) {
        char *methods = strsep(&line, "\t"), *path = strsep(&line, "\t");

        while (methods && path && *path == '/') {
                _cleanup_(call_done) Call call = {.api = api};
                const char *method = strsep(&methods, " ");
                if (route_find(&call, method, path) < 0)
                        fail_msg("%s %s has no route", method, path);
                else
                        mr_tree_set_bool(mr_tree_need_map(covered, call.route->path), method, true);
        }
}

static void every_method_of_every_route_is_in_the_table_test(void **state) {
        _cleanup_(mr_tree_freep) MrTree *covered = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        assert_int_equal(read_file_capped(TABLE, MR_DOCUMENT_MAX, &text, NULL), 0);
        for (char *rest = text.data; rest;)
                note_line(((ApiFixture *) *state)->api, strsep(&rest, "\n"), covered);
        for (const Route *route = api_routes; route->methods; route++) {
                _cleanup_free_ char *methods = mr_strdup(route->methods);
                for (char *rest = methods; rest;)
                        if (!mr_tree_get(mr_tree_get(covered, route->path), strsep(&rest, " ")))
                                fail_msg("add %s %s to " TABLE, route->methods, route->path);
        }
}

static void answer_raw(Call *call) {
        call->response->status = 200;
        mr_buf_puts(&call->response->body, "CANARY");
}

static void a_viewer_gets_no_answer_that_bypasses_the_masks(void **state _unused_) {
        _cleanup_(http_response_done) HttpResponse response = {};
        const Route route = {.role = ROLE_VIEW, .handle = answer_raw};

        call_run(&(Call){.route = &route, .response = &response, .caller.role = ROLE_VIEW});
        assert_int_equal(response.status, 403);
        assert_null(strstr(mr_buf_text(&response.body), "CANARY"));
}

static MrTree *parse(const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        assert_int_equal(mr_yaml_read(yaml, strlen(yaml), NULL, &list, NULL, NULL), 0);
        return mr_tree_copy(mr_tree_at(list, 0));
}

static void put(Store *store, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *object = parse(yaml);

        assert_int_equal(store_apply(store, object, NULL, NULL), 1);
}

static bool shows(const Redactor *redactor, const char *ns, const char *yaml) {
        _cleanup_(mr_tree_freep) MrTree *tree = parse(yaml),
                                        *masked = redactor_copy(redactor, ns, tree);
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(masked, 0, &text);
        return strstr(mr_buf_text(&text), "CANARY");
}

static void statuses_events_and_plans_quote_no_present_or_former_secret(void **state) {
        static const MrField fields[] = {
                {.name = "url", .type = MR_TYPE_STRING, .flags = MR_SECRET}, {}};
        static const MrKind kind = {.name = "Thing", .spec = fields}, *const kinds[] = {&kind,
                                                                                        NULL};
        static const char *const answers[] = {
                "{status: {conditions: [{message: cannot log in with CANARY-old}]}}",
                "{events: [{message: CANARY-new}]}",
                "{status: {verdict: {details: CANARY-new}}}",
                "{steps: [{reason: it was CANARY-stored}]}",
                "{error: the value CANARY-file is wrong}",
                "{error: the value CANARY-made is wrong}",
                "{status: {tasks: [{trace: CANARY}]}}",
                "{env: [{name: API_TOKEN, value: CANARY}]}",
                "{kind: Thing, spec: {url: CANARY}}",
        };
        const StoreSecretValue made = {"password", "CANARY-made", strlen("CANARY-made")};
        Store *store = ((ApiFixture *) *state)->store;
        _cleanup_(redactor_freep) Redactor *redactor = NULL;

        put(store, "{kind: Thing, metadata: {name: a}, spec: {password: CANARY-old}}");
        assert_int_equal(redactor_new(store, kinds, &redactor, NULL), 0);
        put(store, "{kind: Thing, metadata: {name: a}, spec: {password: CANARY-new}}");
        put(store, "{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {a: "
                   "CANARY-stored, b: user=u password=CANARY-file}}");
        assert_int_equal(store_secrets_put(store, "default",
                                           &(StoreSecretPut){.name = "u", .values = &made, .n = 1},
                                           1, NULL),
                         1);
        for (size_t i = 0; i < MR_ELEMENTS(answers); i++)
                if (shows(redactor, "default", answers[i]))
                        fail_msg("%s", answers[i]);
        assert_false(
                shows(redactor, NULL, "{metadata: {namespace: default}, message: CANARY-new}"));
        assert_true(shows(redactor, "other", "{message: a guess of CANARY-new}"));
        assert_true(shows(redactor, "default", "{status: {secret: CANARY}}"));
        assert_true(shows(redactor, "default", "{passwordSecret: {password: CANARY}}"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                API_TEST(every_method_of_every_route_is_in_the_table_test),
                API_TEST(a_viewer_gets_no_answer_that_bypasses_the_masks),
                API_TEST(statuses_events_and_plans_quote_no_present_or_former_secret),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
