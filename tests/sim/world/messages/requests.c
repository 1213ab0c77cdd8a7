/* Replaces client.c and the clock of pace.c in platforms/kubernetes/client/. */

#include "requests.h"

#include <string.h>

#include "base/clock.h"
#include "kubernetes/client/request.h"
#include "sdk/alloc.h"

#define pace_now pace_now_of_loop
#include "kubernetes/client/pace.c"
#undef pace_now

struct Client {
        Request **items;
        size_t n, allocated;
};

uint64_t pace_now(sd_event *event, clockid_t clock);
uint64_t pace_now(sd_event *event _unused_, clockid_t clock) {
        return clock == CLOCK_REALTIME ? (uint64_t) now_realtime_sec() * SEC : now_usec();
}

SimRequests *sim_requests_new(void) {
        return mr_new(Client, 1);
}

Client *client_free(Client *client) {
        while (client && client->n > 0)
                client_cancel(client, client->items[0]);
        free(client ? client->items : NULL);
        free(client);
        return NULL;
}

Request *client_request(Client *client, const RequestArgs *args) {
        MR_GROW(client->items, client->n, client->allocated);
        return client->items[client->n++] = request_new(args);
}

static void forget(Client *client, const Request *request) {
        for (size_t i = 0; i < client->n; i++)
                if (client->items[i] == request)
                        memmove(client->items + i, client->items + i + 1,
                                (--client->n - i) * sizeof(*client->items));
}

void client_cancel(Client *client, Request *request) {
        forget(client, request);
        request_free(request);
}

uint64_t client_later(const Client *client _unused_) {
        return 0;
}

bool client_is_busy(const Client *client _unused_) {
        return false;
}

uint64_t client_waited_usec(const Request *request _unused_) {
        return 0;
}

/* Only the real platform's opening and its lease call these. */
int client_new(sd_event *event _unused_, const KubeConfig *config _unused_, Client **ret _unused_,
               MrError *err _unused_) {
        abort();
}

void client_guard_writes(Client *client _unused_, bool (*may_write)(void *userdata) _unused_,
                         void *userdata _unused_) {
        abort();
}

void client_request_at_once(Client *client _unused_, const RequestArgs *args _unused_) {
        abort();
}

int64_t client_clock_sec(const Client *client _unused_) {
        abort();
}

bool sim_requests_wait(const SimRequests *requests) {
        return requests && requests->n > 0;
}

bool sim_requests_serve(SimRequests *requests, SimServe serve) {
        if (!sim_requests_wait(requests))
                return false;
        Request *request = requests->items[0];
        _cleanup_(mr_tree_freep) MrTree *content = mr_json_parse(request->body), *sent = NULL;
        _cleanup_error_ MrError err = {};
        MrTree *answer = NULL;

        forget(requests, request);
        const unsigned status = serve(request->method, request->path, content, &sent);
        mr_json_write(sent, 0, &request->content);
        int r = request_answer(request, status, &answer, &err);
        request->done(request->userdata, r, &err, status, answer);
        request_free(request);
        return true;
}
