#pragma once

/* HTTP/1.1 over a UNIX socket or TLS, for command line tools: one connection a request, blocking
 * with deadlines. */

#include "io/net/http-exchange.h"

typedef struct HttpClient HttpClient;

/* Sends the request and reads the response head. Returns -ECONNREFUSED if no server listens,
 * including when the socket file is missing. The timeout of the call ends with the head; 0: 30 s.
 */
int http_client_open(const char *socket_path, const HttpCall *call, HttpClient **ret,
                     MrError *err) _must_check_;
/* The same over TLS. It borrows `remote`. */
int http_client_open_remote(const HttpRemote *remote, const HttpCall *call, HttpClient **ret,
                            MrError *err) _must_check_;
HttpClient *http_client_free(HttpClient *client); /* returns NULL; takes NULL */
DEFINE_CLEANUP(HttpClient *, http_client_free);

unsigned http_client_status(const HttpClient *client);
/* Texts of the Warning headers; NULL beyond the last. */
const char *http_client_warning(const HttpClient *client, size_t i);
/* Reads the whole body. Not for endless streams. */
int http_client_read(HttpClient *client, MrBuf *out, MrError *err) _must_check_;
/* Reads the next line of a stream, without its newline. Returns 1 for a line, 0 on timeout, and
 * -ENODATA when the stream has ended. A timeout of -1 means no limit. The caller frees *ret. */
int http_client_read_line(HttpClient *client, int64_t timeout_msec, char **ret,
                          MrError *err) _must_check_;
