#pragma once

/* A small HTTP/1.1 server on sd-event. libmicrohttpd implements the protocol, and this module
 * reduces it to one handler from request to response. A response may be a stream, which carries
 * lines for as long as the client stays connected. tls.h adds TLS. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-event.h>

#include "api/http/stream.h"
#include "sdk/buf.h"
#include "sdk/error.h"
#include "sdk/tree.h"

#define HTTP_BODY_MAX (4U * 1024 * 1024)
#define HTTP_SMALL_BODY_MAX (16U * 1024)
#define HTTP_PARAMETERS_MAX 32U
#define HTTP_NOT_ACCEPTED                                                                          \
        "this kubeconfig has expired or was revoked; make a new one with 'millctl kubeconfig'"

typedef struct HttpParameter {
        char *name;
        char *value; /* "" for "?watch" */
} HttpParameter;

/* A request with its complete body. Tests and the fuzz target construct one directly. */
typedef struct HttpRequest {
        const char *method;        /* "GET", borrowed */
        char *path;                /* decoded, without the query: "/apis/…" */
        HttpParameter *parameters; /* decoded, in order */
        size_t n_parameters;
        char *content_type; /* without parameters, lower case; NULL when absent */
        MrBuf body;
        uid_t uid;     /* of the peer on a UNIX socket, (uid_t) -1 otherwise */
        bool is_local; /* came over the UNIX socket */
        /* These are borrowed, and may be NULL. */
        const char *accept;
        const char *impersonated;          /* the user of `kubectl --as` */
        const char *certificate, *address; /* see http_server_adopt() */
} HttpRequest;

void http_request_done(HttpRequest *request);
/* Splits and decodes "/path?name=value&…". Rejects a path that is not absolute, a broken escape and
 * NUL bytes. */
int http_request_set_target(HttpRequest *request, const char *target, MrError *err) _must_check_;
/* The value of a parameter, NULL when absent. */
const char *http_request_parameter(const HttpRequest *request, const char *name);
/* "1", "" or "true" in any case: Python sends "True". */
bool http_request_flag(const HttpRequest *request, const char *name);

typedef struct HttpResponse {
        unsigned status;          /* 200 … */
        const char *content_type; /* static text */
        MrBuf body;
        HttpStream *stream; /* replaces the body; the server takes over this reference */
        char **warnings;    /* texts of Warning headers */
        size_t n_warnings;
        /* May be NULL. Returns the tree that a JSON answer has in place of the given one. */
        MrTree *(*filter)(void *userdata, unsigned status, const MrTree *tree);
        void *filter_userdata;
} HttpResponse;

void http_response_done(HttpResponse *response);
/* Responds with a Kubernetes Status object. A NULL `reason` selects the usual one for the status
 * code. `take_details` may be NULL. */
void http_response_fail(HttpResponse *response, unsigned status, const char *reason,
                        const char *message, MrTree *take_details);
void http_response_json(HttpResponse *response, unsigned status, const MrTree *tree);
/* Adds `Warning: 299 - "text"`. Replaces characters that are not safe in a header. */
void http_response_warn(HttpResponse *response, const char *text);

/* Fills the response; called on the loop, must not block. */
typedef void (*HttpHandler)(void *userdata, const HttpRequest *request, HttpResponse *response);

typedef struct HttpServer HttpServer;

/* Serves a listening socket. The server owns the socket and closes it, even if this call fails.
 * With -1, it serves only adopted connections. */
int http_server_new(sd_event *event, int take_fd, HttpHandler handler, void *userdata,
                    HttpServer **ret, MrError *err);
/* `screen` gets each request whose body may not be small, before that body is read. It refuses the
 * request by filling the response. */
void http_server_set_screen(HttpServer *server, HttpHandler screen);
/* The time to receive a request, and again to send an answer that is no stream. Default: 60 s. */
void http_server_set_deadline(HttpServer *server, uint64_t usec);
/* Serves a connection whose client has proved the certificate with this SHA-256. */
int http_server_adopt(HttpServer *server, int take_fd, const char *certificate,
                      const char *address);
HttpServer *http_server_free(HttpServer *server); /* returns NULL; takes NULL; ends all streams */
DEFINE_CLEANUP(HttpServer *, http_server_free);

/* Create listening sockets. http_listen_unix() replaces a stale socket, but never a live one or
 * another file. The socket gets mode 0660 and belongs to `group` (NULL: unchanged). A TCP address
 * is "127.0.0.1:9404", "[::1]:9404" or ":9404" (every address). */
int http_listen_unix(const char *path, const char *group, MrError *err);
int http_listen_tcp(const char *address, MrError *err);
