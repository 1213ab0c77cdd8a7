/* The HTTP client against a peer that says exactly what the test wants. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "api/http/server.h"
#include "io/net/http-client.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "unit/io/net/tls-peer.h"

#define PATIENCE_MSEC 60000

typedef struct Fixture {
        char folder[32];
        char *path;
        pid_t pid;
        int gate[2];
} Fixture;

/* At this part, the child waits until the test writes to the gate or closes it. */
static const char hold[] = "hold";

/* The child answers one connection with `parts`, one write each, with a pause between them. */
static void serve(Fixture *fixture, const char *const *parts) {
        int fd = http_listen_unix(fixture->path, NULL, NULL);

        assert_true(fd >= 0);
        fixture->pid = fork();
        if (fixture->pid == 0) {
                char request[4096];
                int client;
                close(fixture->gate[1]);
                while ((client = accept(fd, NULL, NULL)) < 0 && (errno == EAGAIN || errno == EINTR))
                        usleep(1000);
                (void) !recv(client, request, sizeof(request), 0);
                for (size_t i = 0; parts[i]; i++) {
                        usleep(3000);
                        if (parts[i] == hold)
                                (void) !read(fixture->gate[0], request, 1);
                        else
                                (void) !send(client, parts[i], strlen(parts[i]), MSG_NOSIGNAL);
                }
                close(client);
                _exit(0);
        }
        close(fd);
}

static int set_up(void **state) {
        Fixture *fixture = mr_new(Fixture, 1);

        (void) snprintf(fixture->folder, sizeof(fixture->folder), "/tmp/client-test-XXXXXX");
        *state = fixture;
        if (!mkdtemp(fixture->folder) || pipe(fixture->gate) < 0)
                return -1;
        fixture->path = mr_strf("%s/socket", fixture->folder);
        return 0;
}

static int tear_down(void **state) {
        Fixture *fixture = *state;

        close(fixture->gate[0]);
        close(fixture->gate[1]);
        if (fixture->pid > 0)
                (void) waitpid(fixture->pid, NULL, 0);
        (void) unlink(fixture->path);
        int r = rmdir(fixture->folder);
        free(fixture->path);
        free(fixture);
        return r;
}

static int open_client(Fixture *fixture, HttpClient **ret, MrError *err) {
        return http_client_open(
                fixture->path,
                &(HttpCall){.method = "GET", .target = "/", .timeout_msec = PATIENCE_MSEC}, ret,
                err);
}

static void a_body_of_known_length_is_read(void **state) {
        static const char *const parts[] = {"HTTP/1.1 200 OK\r\nContent-Le",
                                            "ngth: 5\r\nWarning: 299 - \"a\"\r\n\r\nhe", "llo",
                                            NULL};
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_buf_ MrBuf body = {};

        serve(*state, parts);
        assert_int_equal(open_client(*state, &client, NULL), 0);
        assert_int_equal(http_client_status(client), 200);
        assert_string_equal(http_client_warning(client, 0), "a");
        assert_null(http_client_warning(client, 1));
        assert_int_equal(http_client_read(client, &body, NULL), 0);
        assert_string_equal(mr_buf_text(&body), "hello");
}

static void a_body_until_the_end_of_the_connection_is_read(void **state) {
        static const char *const parts[] = {"HTTP/1.1 404 Not Found\r\n\r\n", "all", NULL};
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_buf_ MrBuf body = {};

        serve(*state, parts);
        assert_int_equal(open_client(*state, &client, NULL), 0);
        assert_int_equal(http_client_status(client), 404);
        assert_int_equal(http_client_read(client, &body, NULL), 0);
        assert_string_equal(mr_buf_text(&body), "all");
}

static void chunks_are_put_together_however_they_arrive(void **state) {
        static const char *const parts[] = {("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 "
                                             "OK\r\nTransfer-Encoding: chunked\r\n\r\n1"),
                                            "\r\na",
                                            "\r",
                                            "\n2;x=y\r\nb",
                                            "c\r\n",
                                            "0",
                                            "\r\n\r\n",
                                            NULL};
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_buf_ MrBuf body = {};

        serve(*state, parts);
        assert_int_equal(open_client(*state, &client, NULL), 0);
        assert_int_equal(http_client_read(client, &body, NULL), 0);
        assert_string_equal(mr_buf_text(&body), "abc");
}

static void a_stream_is_read_line_by_line(void **state) {
        static const char *const parts[] = {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
                                            "3\r\na\nb\r\n", "2\r\nc\n\r\n", "0\r\n\r\n", NULL};
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_free_ char *one = NULL, *two = NULL, *none = NULL;

        serve(*state, parts);
        assert_int_equal(open_client(*state, &client, NULL), 0);
        assert_int_equal(http_client_read_line(client, PATIENCE_MSEC, &one, NULL), 1);
        assert_string_equal(one, "a");
        assert_int_equal(http_client_read_line(client, -1, &two, NULL), 1);
        assert_string_equal(two, "bc");
        assert_int_equal(http_client_read_line(client, PATIENCE_MSEC, &none, NULL), -ENODATA);
}

static void a_line_that_does_not_come_is_not_waited_for_too_long(void **state) {
        static const char *const parts[] = {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
                                            "1\r\na\r\n", hold, "1\r\n\n\r\n", NULL};
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_free_ char *line = NULL;

        serve(*state, parts);
        assert_int_equal(open_client(*state, &client, NULL), 0);
        assert_int_equal(http_client_read_line(client, 10, &line, NULL), 0);
        assert_int_equal(write(((Fixture *) *state)->gate[1], "x", 1), 1);
        assert_int_equal(http_client_read_line(client, PATIENCE_MSEC, &line, NULL), 1);
        assert_string_equal(line, "a");
}

#define INTERIM "HTTP/1.1 102 Processing\r\n\r\n"
#define FOUR INTERIM INTERIM INTERIM INTERIM

static void what_comes_before_the_answer_says_nothing_of_its_body(void **state) {
        static const char *const parts[] = {
                "HTTP/1.1 103 Early Hints\r\nTransfer-Encoding: chunked\r\n\r\n" FOUR,
                "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nall", NULL};
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_buf_ MrBuf body = {};

        serve(*state, parts);
        assert_int_equal(open_client(*state, &client, NULL), 0);
        assert_int_equal(http_client_read(client, &body, NULL), 0);
        assert_string_equal(mr_buf_text(&body), "all");
}

static void nonsense_is_refused(void **state) {
        Fixture *fixture = *state;
        static const char *const answers[] = {
                "SSH-2.0-x\r\n\r\n",
                "HTTP/1.1 xyz\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
                "HTTP",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nxyz\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0x\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffffff\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\naXX",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nab",
                "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nshort",
                FOUR FOUR FOUR FOUR "HTTP/1.1 200 OK\r\n\r\n",
                NULL,
        };

        for (size_t i = 0; answers[i]; i++) {
                const char *parts[] = {answers[i], NULL};
                _cleanup_(http_client_freep) HttpClient *client = NULL;
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                _cleanup_buf_ MrBuf body = {};

                serve(fixture, parts);
                int r = open_client(fixture, &client, &err);
                if (r == 0)
                        r = http_client_read(client, &body, &err);
                assert_int_equal(r, -EAGAIN);
                assert_non_null(err.message);
                (void) waitpid(fixture->pid, NULL, 0);
                fixture->pid = 0;
        }
}

/* Whether an answer is taken that ends with so many of these, at once or in two pieces. */
static int take(Fixture *fixture, const char *begin, char filler, size_t n, const char *end,
                bool is_cut) {
        _cleanup_buf_ MrBuf first = {}, second = {}, body = {};
        _cleanup_(http_client_freep) HttpClient *client = NULL;

        mr_buf_puts(&first, begin);
        for (size_t i = 0; i < n; i++)
                mr_buf_putc(&first, filler);
        mr_buf_puts(is_cut ? &second : &first, end);
        serve(fixture, (const char *[]){mr_buf_text(&first), mr_buf_text(&second), NULL});
        int r = open_client(fixture, &client, NULL);
        if (r == 0)
                r = http_client_read(client, &body, NULL);
        (void) waitpid(fixture->pid, NULL, 0);
        fixture->pid = 0;
        return r;
}

static void how_an_answer_is_cut_decides_nothing(void **state) {
        static const char chunked[] = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
                          long_header[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nX: ";

        for (int is_cut = 0; is_cut < 2; is_cut++) {
                assert_int_equal(take(*state, chunked, '0', 16, "\r\n\r\n", is_cut), 0);
                assert_int_equal(take(*state, chunked, '0', 1025, "\r\n\r\n", is_cut), -EAGAIN);
                size_t n = 65536 - strlen(long_header);
                assert_int_equal(take(*state, long_header, 'x', n, "\r\n\r\n", is_cut), 0);
                assert_int_equal(take(*state, long_header, 'x', n + 1, "\r\n\r\n", is_cut),
                                 -EAGAIN);
        }
}

static void an_absent_socket_is_explained(void **state) {
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        assert_int_equal(open_client(*state, &client, &err), -ECONNREFUSED);
        assert_non_null(strstr(err.message, "is it running? systemctl status millraced"));
}

static void a_forbidden_socket_is_explained(void **state) {
        Fixture *fixture = *state;
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int status = 0;

        int fd = http_listen_unix(fixture->path, NULL, NULL);
        assert_true(fd >= 0);
        if (geteuid() == 0) {
                assert_int_equal(chmod(fixture->folder, 0755), 0);
                pid_t pid = fork();
                if (pid == 0) {
                        if (setgid(65534) < 0 || setuid(65534) < 0)
                                _exit(1);
                        _exit(open_client(fixture, &client, &err) == -EACCES &&
                                              strstr(err.message, "group millrace")
                                      ? 0
                                      : 1);
                }
                assert_int_equal(waitpid(pid, &status, 0), pid);
                assert_int_equal(status, 0);
        }
        close(fd);
}

static void on_exchanged(void *userdata, const MrError *err, unsigned status _unused_,
                         const MrBuf *body) {
        *(char **) userdata = mr_strdup(err ? err->message : mr_buf_text(body));
}

static void expect_over_tcp(const char *host, uint16_t port, const char *expected) {
        _cleanup_(sd_event_unrefp) sd_event *event = NULL;
        _cleanup_(curl_loop_done) CurlLoop loop = {};
        _cleanup_(http_exchange_freep) HttpExchange *exchange = NULL;
        _cleanup_free_ char *result = NULL;
        HttpCall call = {.method = "GET", .target = "/", .timeout_msec = 30000};

        assert_true(sd_event_new(&event) >= 0);
        assert_int_equal(curl_loop_init(&loop, event, http_exchange_finished, NULL), 0);
        assert_int_equal(
                http_exchange_new(&loop, host, port, &call, on_exchanged, &result, &exchange, NULL),
                0);
        while (!result)
                assert_true(sd_event_run(event, UINT64_MAX) >= 0);
        assert_string_equal(result, expected);
}

static void a_proxy_in_the_environment_is_ignored(void **state _unused_) {
        TestPeer *server = test_peer_new(&(TestPeerArgs){
                TEST_PEER_SERVE, .answer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"});
        TestPeer *proxy = test_peer_new(&(TestPeerArgs){TEST_PEER_ECHO});
        TestPeer *dead = test_peer_new(&(TestPeerArgs){TEST_PEER_DEAD});
        _cleanup_free_ char *url = mr_strf("http://127.0.0.1:%u", test_peer_port(proxy));
        uint16_t port = test_peer_port(server);

        assert_int_equal(setenv("http_proxy", url, 1) | unsetenv("no_proxy") | unsetenv("NO_PROXY"),
                         0);
        expect_over_tcp("localhost", port, "ok");
        test_peer_free(server);
        expect_over_tcp("127.0.0.1", test_peer_port(dead), "cannot connect: Connection refused");
        test_peer_free(dead);
        assert_int_equal(test_peer_accepted(proxy), 0);
        test_peer_free(proxy);
        assert_int_equal(unsetenv("http_proxy"), 0);
}

static void names_are_encoded(void **state _unused_) {
        _cleanup_buf_ MrBuf out = {};

        http_encode("a-b.c/d e\xc3\xa9?", &out);
        assert_string_equal(mr_buf_text(&out), "a-b.c%2Fd%20e%C3%A9%3F");
}

int main(void) {
#define TEST(function) cmocka_unit_test_setup_teardown(function, set_up, tear_down)
        const struct CMUnitTest tests[] = {
                TEST(a_body_of_known_length_is_read),
                TEST(a_body_until_the_end_of_the_connection_is_read),
                TEST(chunks_are_put_together_however_they_arrive),
                TEST(a_stream_is_read_line_by_line),
                TEST(a_line_that_does_not_come_is_not_waited_for_too_long),
                TEST(what_comes_before_the_answer_says_nothing_of_its_body),
                TEST(nonsense_is_refused),
                TEST(how_an_answer_is_cut_decides_nothing),
                TEST(an_absent_socket_is_explained),
                TEST(a_forbidden_socket_is_explained),
                TEST(a_proxy_in_the_environment_is_ignored),
                TEST(names_are_encoded),
        };
        return cmocka_run_group_tests(tests, NULL, NULL);
}
