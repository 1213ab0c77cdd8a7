/* Sets the libcurl options of a request. */

#include <string.h>

#include "alloc.h"
#include "pace.h"
#include "private.h"
#include "str.h"

/* CURLOPT_CA_CACHE_TIMEOUT of libcurl 7.87, which our build headers may lack. The default is a
 * day. */
#define CA_CACHE_TIMEOUT ((CURLoption) (CURLOPTTYPE_LONG + 321))
/* With the default of 16 KiB, libcurl 7.88 can stall in a larger HTTP/2 response until the timeout,
 * if the other streams of the connection are idle. */
#define BUFFER_SIZE (64L * 1024)

/* Trust only the named CA: clear libcurl's built-in CA directory (Debian has one). Disable the CA
 * cache, because the file may be replaced. */
static void set_authority(const Client *client, CURL *easy) {
        _cleanup_free_ char *fd_path = client->authority_fd >= 0
                                               ? mr_strf("/proc/self/fd/%d", client->authority_fd)
                                               : NULL;
        const char *authority = fd_path ? fd_path : client->config->authority;

        if (!authority)
                return;
        (void) curl_easy_setopt(easy, CURLOPT_CAINFO, authority);
        (void) curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
        (void) curl_easy_setopt(easy, CA_CACHE_TIMEOUT, 0L);
}

/* Pass data, not a path: libcurl would reuse old connections after the file changed. */
static void set_pem(CURL *easy, CURLoption option, char *data, const PemFile *file) {
        char *text = data ? data : file->text.size > 0 ? file->text.data : NULL;
        struct curl_blob blob = {
                .data = text, .len = text ? strlen(text) : 0, .flags = CURL_BLOB_COPY};

        if (text)
                (void) curl_easy_setopt(easy, option, &blob);
}

static void set_identity(const Client *client, CURL *easy) {
        const KubeConfig *config = client->config;
        const Credential *credential = client->identity ? identity_last(client->identity) : NULL;

        set_pem(easy, CURLOPT_SSLCERT_BLOB,
                credential ? credential->certificate : config->certificate_data,
                &client->pair.certificate);
        set_pem(easy, CURLOPT_SSLKEY_BLOB, credential ? credential->key : config->key_data,
                &client->pair.key);
}

/* --- requests */

static void add_header(Request *request, const char *text) {
        request->headers = curl_slist_append(request->headers, text);
}

static const char *token_of(const Client *client) {
        const Credential *credential = client->identity ? identity_last(client->identity) : NULL;

        if (credential)
                return credential->token;
        return client->config->token_file ? mr_buf_text(&client->token) : client->config->token;
}

static void set_headers(Client *client, Request *request) {
        const char *token = token_of(client);
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        add_header(request, "Accept: application/json");
        add_header(request, "Expect:");
        if (request->body) {
                mr_buf_printf(&text, "Content-Type: %s", request->type);
                add_header(request, mr_buf_text(&text));
        }
        if (!mr_is_empty(token)) {
                mr_buf_clear(&text);
                mr_buf_printf(&text, "Authorization: Bearer %s", token);
                add_header(request, mr_buf_text(&text));
        }
}

void transfer_wipe(Request *request) {
        for (struct curl_slist *entry = request->headers; entry; entry = entry->next)
                explicit_bzero(entry->data, strlen(entry->data));
        curl_slist_free_all(request->headers);
        request->headers = NULL;
}

static size_t on_data(char *data, size_t one, size_t n, void *userdata) {
        Request *request = userdata;
        long status = 0;

        if (request->cancelled.in)
                return 0;
        (void) curl_easy_getinfo(request->easy, CURLINFO_RESPONSE_CODE, &status);
        request->client->is_inside = true;
        int r = request_take(request, (unsigned) status, data, one * n);
        request->client->is_inside = false;
        return r < 0 ? 0 : one * n;
}

static void note_date(Client *client, const char *header, size_t size) {
        const size_t n = strlen("Date:");

        if (size <= n || strncasecmp(header, "Date:", n) != 0)
                return;
        _cleanup_free_ char *text = mr_strndup(header + n, size - n);
        const time_t date = curl_getdate(text, NULL);
        if (date > 0) {
                client->date_sec = date;
                client->dated_usec = pace_now(client->event, CLOCK_BOOTTIME);
        }
}

int64_t client_clock_sec(const Client *client) {
        const uint64_t age = pace_now(client->event, CLOCK_BOOTTIME) - client->dated_usec;

        if (client->date_sec == 0)
                return 0;
        return client->date_sec + (int64_t) (age / SEC) -
               (int64_t) (pace_now(client->event, CLOCK_REALTIME) / SEC);
}

/* A stream has begun at the empty line after the headers. */
static size_t on_header(char *data, size_t one, size_t n, void *userdata) {
        Request *request = userdata;
        long status = 0;

        note_date(request->client, data, one * n);
        if (one * n > 2 || *data != '\r' || !request->begun || request->cancelled.in)
                return one * n;
        (void) curl_easy_getinfo(request->easy, CURLINFO_RESPONSE_CODE, &status);
        request->client->is_inside = true;
        if (status == 200)
                request->begun(request->userdata);
        request->client->is_inside = false;
        return one * n;
}

static void set_content(const Request *request) {
        (void) curl_easy_setopt(request->easy, CURLOPT_CUSTOMREQUEST, request->method);
        if (!request->body)
                return;
        (void) curl_easy_setopt(request->easy, CURLOPT_POSTFIELDSIZE_LARGE,
                                (curl_off_t) strlen(request->body));
        (void) curl_easy_setopt(request->easy, CURLOPT_POSTFIELDS, request->body);
}

static void set_transfer(const Client *client, Request *request) {
        _cleanup_free_ char *url = mr_strf("%s%s", client->config->server, request->path);
        CURL *easy = request->easy;

        (void) curl_easy_setopt(easy, CURLOPT_URL, url);
        if (client->config->is_pod)
                (void) curl_easy_setopt(easy, CURLOPT_NOPROXY, "*");
        (void) curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
        (void) curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long) CURL_HTTP_VERSION_2TLS);
        (void) curl_easy_setopt(easy, CURLOPT_PIPEWAIT, 1L);
        (void) curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, BUFFER_SIZE);
        (void) curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
        (void) curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, 20L);
        (void) curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, 5L);
        (void) curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, 10L);
        (void) curl_easy_setopt(easy, CURLOPT_TIMEOUT, (long) request->timeout_sec);
        (void) curl_easy_setopt(easy, CURLOPT_USERAGENT, "millrace/" MILLRACE_VERSION);
        (void) curl_easy_setopt(easy, CURLOPT_HTTPHEADER, request->headers);
        (void) curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, request->trouble);
        (void) curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_data);
        (void) curl_easy_setopt(easy, CURLOPT_WRITEDATA, request);
        (void) curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
        (void) curl_easy_setopt(easy, CURLOPT_HEADERDATA, request);
        (void) curl_easy_setopt(easy, CURLOPT_PRIVATE, request);
}

void transfer_prepare(Client *client, Request *request) {
        set_headers(client, request);
        set_transfer(client, request);
        set_authority(client, request->easy);
        set_identity(client, request->easy);
        set_content(request);
}
