#include "io/net/http-client.h"

#include <errno.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/clock.h"
#include "io/command-name.h"
#include "sdk/alloc.h"

#define TIMEOUT_MSEC 30000

struct HttpClient {
        CurlLoop loop;
        HttpExchange *exchange;
};

HttpClient *http_client_free(HttpClient *client) {
        if (!client)
                return NULL;
        http_exchange_free(client->exchange);
        curl_loop_done(&client->loop);
        free(client);
        return NULL;
}

unsigned http_client_status(const HttpClient *client) {
        return client->exchange->status;
}

const char *http_client_warning(const HttpClient *client, size_t i) {
        return mr_tree_string(mr_tree_at(client->exchange->warnings, i));
}

static int fail_connect(const char *path, int errnum, MrError *err) {
        if (errnum == ENOENT || errnum == ECONNREFUSED) {
                (void) mr_fail(err, MR_TRANSIENT, NULL, "cannot reach millraced at %s; %s", path,
                               command_is_in_pod() ? "its pod is starting, stopping or standing "
                                                     "by; try again in a few seconds"
                                                   : "is it running? systemctl status millraced");
                return -ECONNREFUSED;
        }
        /* The socket's mode admits this user, so a security module has refused. */
        if ((errnum == EACCES || errnum == EPERM) && (geteuid() == 0 || access(path, W_OK) == 0))
                return mr_fail(err, MR_DENIED, NULL,
                               "a security policy such as SELinux denies you %s; 'sudo millctl "
                               "check' names the remedy",
                               path);
        if (errnum == EACCES || errnum == EPERM)
                return mr_fail(err, MR_DENIED, NULL,
                               "you may not use %s; run as root, or add yourself to group millrace "
                               "and log in again",
                               path);
        return mr_fail_errno(err, errnum, NULL, "cannot connect to %s", path);
}

static int fail_late(MrError *err) {
        (void) mr_fail(err, MR_TRANSIENT, NULL,
                       "millraced does not answer; see journalctl -u millraced");
        return -ETIMEDOUT;
}

static int fail_gone(MrError *err) {
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "millraced exited before it answered, so the result is unknown; check it, "
                       "and try again");
}

static int fail_answer(MrError *err) {
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "the answer is not HTTP; does another program listen on the socket?");
}

static bool has_head(const HttpExchange *exchange) {
        return exchange->status != 0;
}

static bool has_line(const HttpExchange *exchange) {
        return memchr(mr_buf_text(&exchange->body), '\n', exchange->body.size);
}

/* Returns 1 when the exchange has finished or `is_enough` holds, and 0 on timeout. `is_enough` may
 * be NULL. */
static int run(HttpClient *client, bool (*is_enough)(const HttpExchange *exchange),
               int64_t timeout_msec, MrError *err) {
        uint64_t deadline = now_usec() + (uint64_t) timeout_msec * 1000;

        while (!client->exchange->is_finished && !(is_enough && is_enough(client->exchange))) {
                uint64_t now = now_usec(), left = now < deadline ? deadline - now : 0;
                int r = sd_event_run(client->loop.event, timeout_msec < 0 ? UINT64_MAX : left);
                if (r < 0)
                        return mr_fail_errno(err, -r, NULL, "cannot wait for the answer");
                if (r == 0 && timeout_msec >= 0 && left == 0)
                        return 0;
        }
        return 1;
}

static bool is_cut_off(const HttpExchange *exchange) {
        return exchange->code == CURLE_GOT_NOTHING || exchange->code == CURLE_PARTIAL_FILE ||
               exchange->code == CURLE_SEND_ERROR || exchange->errnum == ECONNRESET ||
               (exchange->remote && has_head(exchange) && exchange->code == CURLE_RECV_ERROR);
}

static int fail_remote(const HttpExchange *exchange, MrError *err) {
        bool is_down = exchange->code == CURLE_COULDNT_CONNECT ||
                       exchange->code == CURLE_OPERATION_TIMEDOUT;
        bool has_detail = *exchange->detail && exchange->code != CURLE_SSL_CERTPROBLEM;
        int r = mr_fail(err, is_down ? MR_TRANSIENT : MR_DENIED, NULL,
                        "cannot reach millraced at %s: %s; %s", exchange->remote->url,
                        has_detail ? exchange->detail : curl_easy_strerror(exchange->code),
                        is_down ? "check its setting api, and the firewall"
                                : "check the kubeconfig, or make a new one");

        return is_down ? -ECONNREFUSED : r;
}

static int open_either(const char *socket_path, const HttpRemote *remote, const HttpCall *call,
                       HttpClient **ret, MrError *err) {
        _cleanup_(http_client_freep) HttpClient *client = mr_new(HttpClient, 1);
        _cleanup_(sd_event_unrefp) sd_event *event = NULL;

        if (strlen(socket_path) >= sizeof((struct sockaddr_un){}.sun_path))
                return mr_fail(err, MR_INVALID, NULL,
                               "the path of the socket is too long; use a shorter one");
        int r = sd_event_new(&event);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot set up the event loop");
        r = curl_loop_init(&client->loop, event, http_exchange_finished, err);
        if (r >= 0)
                r = remote ? http_exchange_new_remote(&client->loop, remote, call,
                                                      &client->exchange, err)
                           : http_exchange_new_local(&client->loop, socket_path, call,
                                                     &client->exchange, err);
        if (r >= 0)
                r = run(client, has_head,
                        call->timeout_msec > 0 ? call->timeout_msec : TIMEOUT_MSEC, err);
        if (r <= 0)
                return r < 0 ? r : fail_late(err);
        if (remote && !has_head(client->exchange) && !is_cut_off(client->exchange))
                return fail_remote(client->exchange, err);
        if (client->exchange->code == CURLE_COULDNT_CONNECT)
                return fail_connect(socket_path,
                                    client->exchange->errnum ? (int) client->exchange->errnum : EIO,
                                    err);
        if (!has_head(client->exchange))
                return is_cut_off(client->exchange) ? fail_gone(err) : fail_answer(err);
        *ret = TAKE(client);
        return 0;
}

int http_client_open(const char *socket_path, const HttpCall *call, HttpClient **ret,
                     MrError *err) {
        return open_either(socket_path, NULL, call, ret, err);
}

int http_client_open_remote(const HttpRemote *remote, const HttpCall *call, HttpClient **ret,
                            MrError *err) {
        return open_either("", remote, call, ret, err);
}

int http_client_read(HttpClient *client, MrBuf *out, MrError *err) {
        const HttpExchange *exchange = client->exchange;

        int r = run(client, NULL, TIMEOUT_MSEC, err);
        if (r <= 0)
                return r < 0 ? r : fail_late(err);
        if (is_cut_off(exchange))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the answer of millraced is incomplete; try again");
        if (exchange->code != CURLE_OK)
                return fail_answer(err);
        mr_buf_append(out, mr_buf_text(&exchange->body), exchange->body.size);
        return 0;
}

int http_client_read_line(HttpClient *client, int64_t timeout_msec, char **ret, MrError *err) {
        HttpExchange *exchange = client->exchange;

        int r = run(client, has_line, timeout_msec, err);
        if (r <= 0)
                return r;
        const char *text = mr_buf_text(&exchange->body),
                   *end = memchr(text, '\n', exchange->body.size);
        if (!end)
                return exchange->code == CURLE_OK || is_cut_off(exchange) ? -ENODATA
                                                                          : fail_answer(err);
        *ret = mr_strndup(text, (size_t) (end - text));
        mr_buf_drop(&exchange->body, (size_t) (end - text) + 1);
        return 1;
}
