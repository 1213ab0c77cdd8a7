/* What the local API says about itself, and that it is open over its socket alone. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

#include "api/call/call.h"
#include "fixture.h"

static void discovery_is_derived_from_the_kinds(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask(fixture, "GET", "/apis", NULL), 200);
        assert_string_equal(answer(fixture, "groups[0].name"), "kafka.strimzi.io");
        assert_string_equal(answer(fixture, "groups[0].preferredVersion.version"), "v1beta2");
        assert_int_equal(mr_tree_size(mr_tree_get(fixture->answer, "groups")), 5);
        assert_int_equal(ask(fixture, "GET", "/apis/kafka.strimzi.io", NULL), 200);
        assert_int_equal(ask(fixture, "GET", "/apis/kafka.strimzi.io/v1", NULL), 200);
        assert_string_equal(answer(fixture, "resources[0].name"), "kafkas");
        assert_string_equal(answer(fixture, "resources[0].shortNames[0]"), "k");
        assert_int_equal(ask(fixture, "GET", "/apis/millrace.io/v1", NULL), 200);
        assert_int_equal(ask(fixture, "GET", "/apis/nothing.io", NULL), 404);
        assert_int_equal(ask(fixture, "GET", "/apis/kafka.strimzi.io/v9", NULL), 404);
        assert_int_equal(ask(fixture, "GET", "/api", NULL), 200);
        assert_int_equal(ask(fixture, "GET", "/api/v1", NULL), 200);
        assert_string_equal(answer(fixture, "resources[0].name"), "secrets");
        assert_int_equal(ask(fixture, "GET", "/api/v2", NULL), 404);
        assert_int_equal(ask(fixture, "GET", "/version", NULL), 200);
        assert_string_equal(answer(fixture, "gitVersion"), "v1.34.0+millrace-0.1.0");
        assert_string_equal(answer(fixture, "millrace"), "0.1.0");
}

static void paths_that_lead_nowhere_are_not_found(void **state) {
        ApiFixture *fixture = *state;
        static const char *const targets[] = {
                "/",
                "/x",
                "/api/v1/x",
                "/apis/a/b/c/d/e/f/g/h/i/j/k",
                "/version/x",
                "/apis/kafka.strimzi.io/v1/namespaces/default/kafkas/a/b/c",
                "/apis/kafka.strimzi.io/v1/namespaces",
                "/apis/kafka.strimzi.io/v1/kafkas/a",
                "/apis/kafka.strimzi.io/v1/namespaces/default/kafkas/a/scale"};

        for (size_t i = 0; i < MR_ELEMENTS(targets); i++)
                assert_int_equal(ask(fixture, "GET", targets[i], NULL), 404);
        assert_int_equal(ask(fixture, "DELETE", KAFKAS, NULL), 405);
        assert_int_equal(ask(fixture, "POST", KAFKAS "/a", KAFKA), 405);
        assert_int_equal(ask(fixture, "POST", "/apis", KAFKA), 405);
}

static void health_and_metrics_are_open_and_nothing_else_is(void **state) {
        ApiFixture *fixture = *state;

        assert_int_equal(ask_as(fixture, false, "GET", "/healthz", NULL, NULL), 200);
        assert_int_equal(ask_as(fixture, false, "GET", "/readyz", NULL, NULL), 200);
        assert_int_equal(ask_as(fixture, false, "GET", "/metrics", NULL, NULL), 200);
        assert_string_equal(mr_buf_text(&fixture->response.body), "millrace_up 1\n");
        fixture->is_sick = true;
        assert_int_equal(ask_as(fixture, false, "GET", "/readyz", NULL, NULL), 503);
        assert_string_equal(mr_buf_text(&fixture->response.body), "the first pass is not done\n");
        assert_int_equal(ask_as(fixture, false, "GET", "/healthz", NULL, NULL), 200);
        assert_int_equal(ask_as(fixture, false, "GET", KAFKAS, NULL, NULL), 403);
        assert_int_equal(ask_as(fixture, false, "GET", "/api/v1/secrets", NULL, NULL), 403);
        assert_int_equal(ask_as(fixture, false, "GET", "/version", NULL, NULL), 403);
}

static int deposed(Engine *engine _unused_, bool ready _unused_, MrError *err) {
        (void) mr_fail(err, MR_TRANSIENT, NULL, "h2 manages the hosts");
        return -EOWNERDEAD;
}

static void only_a_deposed_daemon_refuses_writes(void **state) {
        ApiFixture *fixture = *state;
        ApiOps ops = api_fixture_ops;

        fixture->is_sick = true;
        assert_int_equal(ask(fixture, "POST", KAFKAS, KAFKA), 201);
        ops.health = deposed;
        fixture->api->ops = &ops;
        assert_int_equal(ask(fixture, "DELETE", KAFKAS "/a", NULL), 403);
        assert_non_null(strstr(answer(fixture, "message"), "h2 manages the hosts"));
        assert_int_equal(ask(fixture, "GET", KAFKAS "/a", NULL), 200);
        fixture->api->ops = &api_fixture_ops;
}

static int connect_to(const char *path) {
        struct sockaddr_un address = {.sun_family = AF_UNIX};
        int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

        memcpy(address.sun_path, path, strlen(path));
        assert_int_equal(connect(fd, (const struct sockaddr *) &address, sizeof(address)), 0);
        return fd;
}

static void the_socket_answers_like_the_function(void **state) {
        ApiFixture *fixture = *state;
        char folder[] = "/tmp/api-test-XXXXXX", chunk[4096] = {};
        sd_event *event = NULL;
        HttpServer *server = NULL;

        assert_non_null(mkdtemp(folder));
        _cleanup_free_ char *path = mr_strf("%s/api.sock", folder);
        assert_true(sd_event_new(&event) >= 0);
        int fd = http_listen_unix(path, NULL, NULL);
        assert_true(fd >= 0);
        assert_int_equal(http_server_new(event, fd, api_handle, fixture->api, &server, NULL), 0);
        int client = connect_to(path);
        static const char request[] =
                "POST " KAFKAS " HTTP/1.1\r\nHost: x\r\nContent-Type: application/yaml\r\n"
                "Content-Length: 105\r\n\r\n" KAFKA;
        assert_int_equal(strlen(KAFKA), 105);
        assert_int_equal(send(client, request, strlen(request), MSG_NOSIGNAL), strlen(request));
        for (int i = 0; i < 100 && !strstr(chunk, "\r\n\r\n"); i++) {
                (void) sd_event_run(event, 2000);
                (void) recv(client, chunk, sizeof(chunk) - 1, MSG_DONTWAIT);
        }
        assert_non_null(strstr(chunk, "HTTP/1.1 201"));
        assert_non_null(strstr(chunk, "\"resourceVersion\":\"1\""));
        close(client);
        http_server_free(server);
        sd_event_unref(event);
        assert_int_equal(unlink(path), 0);
        assert_int_equal(rmdir(folder), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                API_TEST(discovery_is_derived_from_the_kinds),
                API_TEST(paths_that_lead_nowhere_are_not_found),
                API_TEST(health_and_metrics_are_open_and_nothing_else_is),
                API_TEST(only_a_deposed_daemon_refuses_writes),
                API_TEST(the_socket_answers_like_the_function),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
