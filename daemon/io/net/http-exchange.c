#include "io/net/http-exchange.h"

#include <openssl/ssl.h>
#include <string.h>

#include "base/clock.h"
#include "crypto/pem.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define HEAD_MAX (64U * 1024 + 4) /* with the empty line that ends it */
#define HEADS_MAX 16U             /* with interim responses, such as "100 Continue" */
#define BODY_MAX (64U * 1024 * 1024)
#define LOCAL_BODY_MAX (256U * 1024 * 1024)
#define CONNECT_MSEC 3000L

void http_encode(const char *text, MrBuf *out) {
        char *encoded = curl_easy_escape(NULL, text, 0);

        if (!encoded)
                abort();
        mr_buf_puts(out, encoded);
        curl_free(encoded);
}

HttpExchange *http_exchange_free(HttpExchange *exchange) {
        if (!exchange)
                return NULL;
        (void) curl_multi_remove_handle(exchange->loop->multi, exchange->easy);
        curl_easy_cleanup(exchange->easy);
        curl_slist_free_all(exchange->headers);
        curl_slist_free_all(exchange->addresses);
        curl_slist_free_all(exchange->route);
        resolve_free(exchange->resolve);
        sd_event_source_disable_unref(exchange->timer);
        mr_buf_wipe(&exchange->request);
        mr_buf_wipe(&exchange->body);
        mr_tree_free(exchange->warnings);
        free(exchange->peer);
        free(exchange);
        return NULL;
}

static size_t on_header(char *data, size_t one _unused_, size_t size, void *userdata) {
        HttpExchange *exchange = userdata;
        _cleanup_free_ char *line = mr_strndup(data, size);
        const char *quote = strchr(line, '"');
        long status = 0;

        exchange->head_size += size;
        if (exchange->head_size > HEAD_MAX || exchange->n_heads == HEADS_MAX)
                return 0;
        if (quote && strncasecmp(line, "Warning:", strlen("Warning:")) == 0) {
                _cleanup_free_ char *text = mr_strndup(quote + 1, strcspn(quote + 1, "\"\r\n"));
                mr_tree_append(exchange->warnings, mr_tree_new_string(text));
        } else if (strcspn(line, "\r\n") == 0) {
                (void) curl_easy_getinfo(exchange->easy, CURLINFO_RESPONSE_CODE, &status);
                exchange->status = status < 200 ? 0 : (unsigned) status;
                exchange->n_heads++;
        }
        return size;
}

static size_t on_data(char *data, size_t one _unused_, size_t size, void *userdata) {
        HttpExchange *exchange = userdata;

        mr_buf_append(&exchange->body, data, size);
        return exchange->body.size > exchange->body_max ? 0 : size;
}

/* libcurl refuses a NULL handle everywhere, so start() reports a failure to make one. */
static HttpExchange *prepare(CurlLoop *loop, const char *peer, const HttpCall *call) {
        HttpExchange *exchange = mr_new(HttpExchange, 1);
        _cleanup_free_ char *url = mr_strf("http://%s/", peer);
        CURL *easy = curl_easy_init();

        *exchange = (HttpExchange){
                .loop = loop,
                .easy = easy,
                .warnings = mr_tree_new_list(),
                .headers = curl_slist_append(NULL, "Connection: close"),
                .body_max = BODY_MAX,
        };
        if (call->content_type) {
                _cleanup_free_ char *type = mr_strf("Content-Type: %s", call->content_type);
                exchange->headers = curl_slist_append(exchange->headers, type);
                mr_buf_append(&exchange->request, call->body, call->body_size);
                (void) curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE, (long) call->body_size);
                (void) curl_easy_setopt(easy, CURLOPT_POSTFIELDS, mr_buf_text(&exchange->request));
        }
        (void) curl_easy_setopt(easy, CURLOPT_URL, url);
        (void) curl_easy_setopt(easy, CURLOPT_REQUEST_TARGET, call->target);
        (void) curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, call->method);
        (void) curl_easy_setopt(easy, CURLOPT_HTTPHEADER, exchange->headers);
        (void) curl_easy_setopt(easy, CURLOPT_PROXY, "");
        /* libcurl would repeat a write when a reused connection breaks. */
        (void) curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
        (void) curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
        (void) curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
        (void) curl_easy_setopt(easy, CURLOPT_HEADERDATA, exchange);
        (void) curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_data);
        (void) curl_easy_setopt(easy, CURLOPT_WRITEDATA, exchange);
        (void) curl_easy_setopt(easy, CURLOPT_PRIVATE, exchange);
        return exchange;
}

static bool start(HttpExchange *exchange) {
        return curl_multi_add_handle(exchange->loop->multi, exchange->easy) == CURLM_OK;
}

/* `error` NULL: the response is complete. */
static void report(HttpExchange *exchange, const char *error) {
        _cleanup_(mr_buf_wipe) MrBuf body = exchange->body;
        _cleanup_error_ MrError err = {};

        if (error)
                (void) mr_fail(&err, MR_TRANSIENT, exchange->peer, "%s", error);
        exchange->body = (MrBuf){};
        exchange->resolve = resolve_free(exchange->resolve);
        exchange->timer = sd_event_source_disable_unref(exchange->timer);
        (void) curl_multi_remove_handle(exchange->loop->multi, exchange->easy);
        exchange->done(exchange->userdata, error ? &err : NULL, exchange->status, &body);
}

/* libcurl's detailed messages contain durations, so each would change the status. */
static char *error_of(const HttpExchange *exchange) {
        if (exchange->code == CURLE_COULDNT_CONNECT && exchange->errnum != 0)
                return mr_strf("cannot connect: %s", strerror((int) exchange->errnum));
        if (exchange->body.size > BODY_MAX)
                return mr_strdup("the answer is larger than 64 MiB");
        if (exchange->code == CURLE_WRITE_ERROR || exchange->code == CURLE_UNSUPPORTED_PROTOCOL)
                return mr_strdup("the answer is not HTTP");
        if (exchange->code != CURLE_OK)
                return mr_strdup(curl_easy_strerror(exchange->code));
        return exchange->status ? NULL : mr_strdup("the connection ended before the answer did");
}

void http_exchange_finished(void *transfer, CURLcode code) {
        HttpExchange *exchange = transfer;

        exchange->is_finished = true;
        exchange->code = code;
        (void) curl_easy_getinfo(exchange->easy, CURLINFO_OS_ERRNO, &exchange->errnum);
        if (!exchange->done)
                return;
        _cleanup_free_ char *error = error_of(exchange);
        report(exchange, error);
}

static int on_timeout(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        HttpExchange *exchange = userdata;

        report(exchange,
               exchange->resolve ? "the name is not resolved in time" : "no answer in time");
        return 0;
}

/* With libcurl's own resolver, cancelling a transfer blocks until the name server answers. */
static void on_resolved(const MrError *err, const MrTree *addresses, void *userdata) {
        HttpExchange *exchange = userdata;
        _cleanup_buf_ MrBuf list = {};

        if (err)
                return report(exchange, err->message);
        for (size_t i = 0; i < mr_tree_size(addresses); i++) {
                const char *text = mr_tree_string(mr_tree_at(addresses, i));
                if (!strchr(text, '%'))
                        mr_buf_printf(&list, "%s%s", list.size > 0 ? "," : "", text);
        }
        _cleanup_free_ char *entry = mr_strf("%s:%s", exchange->peer, mr_buf_text(&list));
        /* The option takes neither an IPv6 address as the name, nor an address with a scope. */
        if (*entry != '[' && list.size > 0)
                exchange->addresses = curl_slist_append(NULL, entry);
        (void) curl_easy_setopt(exchange->easy, CURLOPT_RESOLVE, exchange->addresses);
        (void) curl_easy_setopt(exchange->easy, CURLOPT_CONNECTTIMEOUT_MS, CONNECT_MSEC);
        exchange->resolve = resolve_free(exchange->resolve);
        (void) sd_event_source_set_time(exchange->timer, exchange->deadline_usec);
        if (!start(exchange))
                report(exchange, "libcurl takes no request");
}

/* RHEL 9's libcurl lacks CURLOPT_CAINFO_BLOB. */
static CURLcode on_context(CURL *easy _unused_, void *context, void *userdata) {
        const HttpRemote *remote = ((const HttpExchange *) userdata)->remote;
        _cleanup_(x509_stack_freep) STACK_OF(X509) *trusted = NULL;
        _cleanup_(X509_freep) X509 *certificate = NULL;
        _cleanup_(EVP_PKEY_freep) EVP_PKEY *key = NULL;

        if (pem_read_certificates(mr_buf_text(&remote->authority), "the CA", &trusted, NULL) < 0 ||
            pem_read_certificate(mr_buf_text(&remote->certificate), "the certificate", &certificate,
                                 NULL) < 0 ||
            pem_read_key(mr_buf_text(&remote->key), "the key", &key, NULL) < 0 ||
            SSL_CTX_use_certificate(context, certificate) != 1 ||
            SSL_CTX_use_PrivateKey(context, key) != 1)
                return CURLE_SSL_CERTPROBLEM;
        for (int i = 0; i < sk_X509_num(trusted); i++)
                if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context),
                                        sk_X509_value(trusted, i)) != 1)
                        return CURLE_SSL_CERTPROBLEM;
        return CURLE_OK;
}

static bool use_tls(HttpExchange *exchange, const HttpRemote *remote, const char *url) {
        CURL *easy = exchange->easy;

        exchange->remote = remote;
        (void) curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
        (void) curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
        (void) curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, exchange);
        return curl_easy_setopt(easy, CURLOPT_URL, url) == CURLE_OK &&
               curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, on_context) == CURLE_OK;
}

static char *peer_of(const char *host, uint16_t port) {
        return mr_strf(strchr(host, ':') && *host != '[' ? "[%s]:%u" : "%s:%u", host, port);
}

/* The URL has the server's name, but the connection goes to the peer. */
static bool use_tls_by_name(HttpExchange *exchange, const HttpCall *call, uint16_t port) {
        _cleanup_free_ char *named = peer_of(call->server_name, port),
                            *url = mr_strf("https://%s/", named),
                            *route = mr_strf("::%s", exchange->peer);

        exchange->route = curl_slist_append(NULL, route);
        return curl_easy_setopt(exchange->easy, CURLOPT_CONNECT_TO, exchange->route) == CURLE_OK &&
               use_tls(exchange, call->tls, url);
}

int http_exchange_new(CurlLoop *loop, const char *host, uint16_t port, const HttpCall *call,
                      HttpExchanged done, void *userdata, HttpExchange **ret, MrError *err) {
        char *peer = peer_of(host, port);
        _cleanup_(http_exchange_freep) HttpExchange *exchange = prepare(loop, peer, call);
        uint64_t now = now_usec();

        exchange->peer = peer;
        exchange->done = done;
        exchange->userdata = userdata;
        exchange->deadline_usec = now + (uint64_t) call->timeout_msec * 1000;
        if (call->tls && !use_tls_by_name(exchange, call, port))
                return mr_fail(err, MR_TRANSIENT, NULL, "libcurl takes no request");
        int r = sd_event_add_time(loop->event, &exchange->timer, CLOCK_MONOTONIC,
                                  now + CONNECT_MSEC * 1000, 1000, on_timeout, exchange);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot arm a timer");
        r = resolve_start(loop->event, call->resolver, host, on_resolved, exchange,
                          &exchange->resolve, err);
        if (r < 0)
                return r;
        *ret = TAKE(exchange);
        return 0;
}

int http_exchange_new_local(CurlLoop *loop, const char *path, const HttpCall *call,
                            HttpExchange **ret, MrError *err) {
        _cleanup_(http_exchange_freep) HttpExchange *exchange = prepare(loop, "localhost", call);

        exchange->body_max = LOCAL_BODY_MAX;
        if (curl_easy_setopt(exchange->easy, CURLOPT_UNIX_SOCKET_PATH, path) != CURLE_OK ||
            !start(exchange))
                return mr_fail(err, MR_TRANSIENT, NULL, "libcurl takes no request");
        *ret = TAKE(exchange);
        return 0;
}

int http_exchange_new_remote(CurlLoop *loop, const HttpRemote *remote, const HttpCall *call,
                             HttpExchange **ret, MrError *err) {
        _cleanup_(http_exchange_freep) HttpExchange *exchange = prepare(loop, "", call);
        CURL *easy = exchange->easy;

        exchange->body_max = LOCAL_BODY_MAX;
        (void) curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, exchange->detail);
        (void) curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, 15L);
        (void) curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
        if (!use_tls(exchange, remote, remote->url) || !start(exchange))
                return mr_fail(err, MR_TRANSIENT, NULL, "libcurl takes no request");
        *ret = TAKE(exchange);
        return 0;
}
