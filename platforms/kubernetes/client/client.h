#pragma once

/* Non-blocking requests to the API server. Responses arrive by callback from the event loop.
 *
 * Concurrency adapts to the server's latency; see window.h. Throttled requests (429, 503) are
 * retried as Retry-After says. */

#include <systemd/sd-event.h>

#include "kubeconfig.h"
#include "lines.h"

typedef struct Client Client;
typedef struct Request Request;

/* On failure `r` is negative and `err` has the message: -ENOENT for a missing object, -ESTALE for a
 * conflict. The callback owns `take_answer`, which may be NULL. The request is already freed. */
typedef void (*ClientDone)(void *userdata, int r, const MrError *err, unsigned status,
                           MrTree *take_answer);

/* The content type of a JSON merge patch. */
#define MERGE_TYPE "application/merge-patch+json"

typedef struct RequestArgs {
        const char *method;
        const char *path;      /* with its query */
        const MrTree *content; /* NULL: none */
        const char *type;      /* of the content; NULL: application/json */
        const char *what;      /* for messages: "secret default/a" */
        bool is_secret;        /* hide server messages that may quote the content */
        bool is_minor;         /* low priority: uses at most half of the window */
        bool takes_429;        /* 429 is a final response and is not retried */
        bool takes_503;        /* so is 503 */
        bool is_urgent;        /* bypasses the queue and the write guard */
        unsigned timeout_sec;
        uint64_t place_usec; /* it is queued like a request made at this time; 0: now */
        /* For a stream: called once it is accepted, and for each line. */
        void (*begun)(void *userdata);
        LineFound found;
        ClientDone done;
        void *userdata;
} RequestArgs;

/* `config` is borrowed and must outlive the client. */
int client_new(sd_event *event, const KubeConfig *config, Client **ret, MrError *err) _must_check_;
/* Cancels all requests without calling their callbacks. */
Client *client_free(Client *client);
/* Installs a guard that is checked right before each write is sent, so that a process that was
 * paused does not write after its lease has expired. A blocked write fails as transient. */
void client_guard_writes(Client *client, bool (*may_write)(void *userdata), void *userdata);
/* Everything is copied. Valid until `done` is called. */
Request *client_request(Client *client, const RequestArgs *args);
/* A blocking request for use after the loop has ended. `done` is not called. */
void client_request_at_once(Client *client, const RequestArgs *args);
/* A `place_usec` that lets the requests of the next seconds pass. */
uint64_t client_later(const Client *client);
/* Whether so many requests are under way that another one would delay them. */
bool client_is_busy(const Client *client);
/* How far the server's clock is ahead of ours. 0 while that is unknown. */
int64_t client_clock_sec(const Client *client);
/* How long the server has had the request; 0 while it is queued. */
uint64_t client_waited_usec(const Request *request);
void client_cancel(Client *client, Request *request);
