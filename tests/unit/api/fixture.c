#include "fixture.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "sdk/alloc.h"
#include "sdk/str.h"

static const char *const versions[] = {"v1beta2", "v1", NULL};
static const char *const own_versions[] = {"v1", NULL};
static const char *const short_names[] = {"k", NULL};
static const MrKind kafka_kind = {.group = "kafka.strimzi.io",
                                  .versions = versions,
                                  .name = "Kafka",
                                  .plural = "kafkas",
                                  .short_names = short_names};
static const MrKind user_kind = {.group = "kafka.strimzi.io",
                                 .versions = versions,
                                 .name = "KafkaUser",
                                 .plural = "kafkausers"};
static const MrKind own_kind = {
        .group = "millrace.io", .versions = own_versions, .name = "Thing", .plural = "things"};
static const MrKind *const kinds[] = {&kafka_kind, &user_kind, &own_kind, NULL};

static int admit(void *userdata _unused_, const MrTree *resource, MrTree *warnings, MrError *err) {
        const MrTree *bad = mr_tree_find(resource, "spec.bad", false);

        if (bad) {
                int r = mr_fail(err, MR_INVALID, "spec.bad", "it is bad; make it good");
                return mr_error_at(err, r, NULL, mr_tree_line(bad), mr_tree_column(bad));
        }
        if (mr_tree_find(resource, "spec.odd", false)) {
                MrTree *warning = mr_tree_append(warnings, mr_tree_new_map());
                mr_tree_set_string(warning, "path", "spec.odd");
                mr_tree_set_string(warning, "message", "it is \"odd\"");
        }
        if (mr_tree_find(resource, "spec.typo", false)) {
                MrTree *warning = mr_tree_append(warnings, mr_tree_new_map());
                mr_tree_set_string(warning, "path", "spec.typo");
                mr_tree_set_string(warning, "reason", "UnknownField");
                mr_tree_set_string(warning, "message", "it is not known");
        }
        return 0;
}

static int plan(Engine *engine _unused_, const char *kind, const char *ns, const char *name,
                MrTree **ret, MrError *err _unused_) {
        *ret = mr_tree_new_map();
        _cleanup_free_ char *text = mr_strf("%s/%s/%s", kind, ns, name);
        mr_tree_set_string(*ret, "of", text);
        return 0;
}

static int preview(Engine *engine _unused_, const MrTree *resources, MrTree **ret,
                   MrError *err _unused_) {
        *ret = mr_tree_copy(resources);
        return 0;
}

static int restart(Engine *engine, const char *ns _unused_, const char *cluster, const char *node,
                   const char *reason _unused_, MrError *err) {
        ApiFixture *fixture = (void *) engine;

        if (mr_streq(node, "nobody"))
                return mr_fail(err, MR_INVALID, NULL, "there is no node nobody");
        fixture->restarts += cluster || node;
        return 0;
}

static int renew(Engine *engine, const char *ns _unused_, const char *node,
                 const char *reason _unused_, bool may_lose_data, MrError *err) {
        ApiFixture *fixture = (void *) engine;

        if (mr_streq(node, "nobody"))
                return mr_fail(err, MR_INVALID, NULL, "there is nothing to renew");
        fixture->renewals++;
        fixture->losing_renewals += may_lose_data;
        return 0;
}

static int discard(Engine *engine, const char *ns _unused_, const char *node,
                   const char *reason _unused_, MrError *err) {
        ApiFixture *fixture = (void *) engine;

        if (mr_streq(node, "nobody"))
                return mr_fail(err, MR_INVALID, NULL, "there is nothing to give up");
        fixture->discards++;
        return 0;
}

static int health(Engine *engine, bool ready, MrError *err) {
        ApiFixture *fixture = (void *) engine;

        return fixture->is_sick && ready
                       ? mr_fail(err, MR_TRANSIENT, NULL, "the first pass is not done")
                       : 0;
}

static void metrics(void *userdata _unused_, MrBuf *out) {
        mr_buf_puts(out, "millrace_up 1\n");
}

const ApiOps api_fixture_ops = {.admit = admit,
                                .plan = plan,
                                .preview = preview,
                                .restart = restart,
                                .renew = renew,
                                .discard = discard,
                                .health = health,
                                .metrics = metrics};

int api_fixture_begin(void **state) {
        ApiFixture *fixture = mr_new(ApiFixture, 1);

        *state = fixture;
        int r = store_open(":memory:", &fixture->store, NULL);
        return r < 0 ? r
                     : api_new(fixture->store, kinds, "0.1.0", &api_fixture_ops, (Engine *) fixture,
                               fixture, &fixture->api, NULL);
}

int api_fixture_end(void **state) {
        ApiFixture *fixture = *state;

        http_response_done(&fixture->response);
        fixture->answer = mr_tree_free(fixture->answer);
        api_free(fixture->api);
        store_free(fixture->store);
        free(fixture);
        return 0;
}

unsigned ask_as(ApiFixture *fixture, bool is_local, const char *method, const char *target,
                const char *type, const char *body) {
        HttpRequest request = {
                .method = method, .is_local = is_local, .content_type = mr_strdup(type)};

        http_response_done(&fixture->response);
        fixture->answer = mr_tree_free(fixture->answer);
        assert_int_equal(http_request_set_target(&request, target, NULL), 0);
        if (body)
                mr_buf_puts(&request.body, body);
        api_handle(fixture->api, &request, &fixture->response);
        http_request_done(&request);
        if (mr_streq(fixture->response.content_type, "application/json") &&
            !fixture->response.stream)
                assert_int_equal(mr_json_read(mr_buf_text(&fixture->response.body),
                                              fixture->response.body.size, NULL, &fixture->answer,
                                              NULL),
                                 0);
        return fixture->response.status;
}

unsigned ask(ApiFixture *fixture, const char *method, const char *target, const char *body) {
        return ask_as(fixture, true, method, target, "application/yaml", body);
}

const char *answer(ApiFixture *fixture, const char *path) {
        const char *text = mr_tree_string(mr_tree_find(fixture->answer, path, false));
        return text ? text : "(none)";
}
