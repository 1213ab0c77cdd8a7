#include "io/net/stream.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "sdk/alloc.h"
#include "sdk/buf.h"

#define CONNECT_TIMEOUT_USEC (10U * 1000 * 1000)
/* How long one of several addresses gets at first, as in RFC 8305. */
#define ATTEMPT_USEC (250U * 1000)
#define TIMER_ACCURACY_USEC (20U * 1000)
#define READ_SIZE 16384U
/* The limit on reads per wake-up, so that a fast peer cannot starve the event loop. */
#define READS_MAX 16U

typedef enum StreamState {
        STREAM_RESOLVING,
        STREAM_CONNECTING,
        STREAM_SHAKING_HANDS,
        STREAM_OPEN,
        STREAM_CLOSED,
} StreamState;

struct Stream {
        sd_event *event;
        const StreamOps *ops;
        void *userdata;
        TlsClient *tls;
        char *server_name;
        char *peer;
        StreamState state;

        Resolve *resolve;
        MrTree *addresses; /* those that have not refused */
        size_t at;         /* the one that is tried */
        uint16_t port;
        uint64_t connect_usec, attempt_usec;
        int fd;
        TlsSession *session;
        MrBuf output;
        uint32_t extra_events; /* events that TLS needs besides EPOLLIN */

        sd_event_source *io;
        sd_event_source *attempt_timer;
        sd_event_source *connect_timer;
        sd_event_source *timer;

        unsigned n_entered; /* > 0 while one of our functions is on the stack */
        bool lacked_resources;
        bool is_freed; /* free the memory when n_entered drops to 0 */
};

static void stream_attend(Stream *stream);

MrTree *stream_shown(const Stream *stream) {
        return stream->session ? tls_session_shown(stream->session, stream->server_name) : NULL;
}

const char *stream_peer(const Stream *stream) {
        return stream->peer;
}

static void stream_disconnect(Stream *stream) {
        stream->io = sd_event_source_disable_unref(stream->io);
        stream->attempt_timer = sd_event_source_disable_unref(stream->attempt_timer);
        stream->session = tls_session_free(stream->session);
        if (stream->fd >= 0)
                close(stream->fd);
        stream->fd = -1;
        stream->extra_events = 0;
}

static void stream_shut(Stream *stream) {
        if (stream->state == STREAM_OPEN && stream->session)
                tls_session_end(stream->session);
        stream->state = STREAM_CLOSED;
        stream_disconnect(stream);
        stream->resolve = resolve_free(stream->resolve);
        stream->connect_timer = sd_event_source_disable_unref(stream->connect_timer);
        stream->timer = sd_event_source_disable_unref(stream->timer);
        mr_buf_wipe(&stream->output);
}

static void stream_release(Stream *stream) {
        tls_client_unref(stream->tls);
        sd_event_unref(stream->event);
        free(stream->server_name);
        free(stream->peer);
        mr_tree_free(stream->addresses);
        free(stream);
}

Stream *stream_free(Stream *stream) {
        if (!stream)
                return NULL;
        stream_shut(stream);
        stream->is_freed = true;
        if (stream->n_entered == 0)
                stream_release(stream);
        return NULL;
}

static void stream_enter(Stream *stream) {
        stream->n_entered++;
}

static void stream_leave(Stream *stream) {
        if (--stream->n_entered == 0 && stream->is_freed)
                stream_release(stream);
}

static void stream_close(Stream *stream, const MrError *err) {
        if (stream->state == STREAM_CLOSED)
                return;
        stream_shut(stream);
        stream->ops->closed(stream, err, stream->userdata);
}

bool stream_lacked_resources(const Stream *stream) {
        return stream->lacked_resources;
}

static void stream_close_failed(Stream *stream, int r, MrError *err) {
        stream->lacked_resources =
                r == -EMFILE || r == -ENFILE || r == -ENOBUFS || r == -ENOMEM || r == -ENOSPC;
        (void) mr_error_within(err, r, "%s", stream->peer);
        stream_close(stream, err);
}

static void stream_opened(Stream *stream) {
        stream->state = STREAM_OPEN;
        stream->connect_timer = sd_event_source_disable_unref(stream->connect_timer);
        if (stream->ops->connected)
                stream->ops->connected(stream, stream->userdata);
}

static void stream_shake_hands(Stream *stream) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = tls_session_handshake(stream->session, &err);
        if (r == 0)
                stream_opened(stream);
        else if (r != -EAGAIN)
                stream_close_failed(stream, r, &err);
}

static ssize_t stream_read_some(Stream *stream, char *buffer, size_t size, MrError *err) {
        if (stream->session)
                return tls_session_read(stream->session, buffer, size, err);
        ssize_t n = recv(stream->fd, buffer, size, 0);
        if (n >= 0)
                return n;
        if (errno == EAGAIN || errno == EINTR)
                return -EAGAIN;
        return mr_fail_errno(err, errno, NULL, "cannot read");
}

static ssize_t stream_write_some(Stream *stream, MrError *err) {
        if (stream->session)
                return tls_session_write(stream->session, stream->output.data, stream->output.size,
                                         err);
        ssize_t n = send(stream->fd, stream->output.data, stream->output.size, MSG_NOSIGNAL);
        if (n >= 0)
                return n;
        if (errno == EAGAIN || errno == EINTR)
                return -EAGAIN;
        return mr_fail_errno(err, errno, NULL, "cannot write");
}

static void stream_note_wants(Stream *stream) {
        if (stream->session)
                stream->extra_events |= tls_session_wants(stream->session);
}

static void stream_read(Stream *stream) {
        char buffer[READ_SIZE];

        for (unsigned i = 0; stream->state == STREAM_OPEN; i++) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                if (i >= READS_MAX &&
                    !(stream->session && tls_session_has_pending(stream->session)))
                        return;
                ssize_t n = stream_read_some(stream, buffer, sizeof(buffer), &err);
                if (n == -EAGAIN)
                        return stream_note_wants(stream);
                if (n == 0)
                        return stream_close(stream, NULL);
                if (n < 0)
                        return stream_close_failed(stream, (int) n, &err);
                stream->ops->received(stream, buffer, (size_t) n, stream->userdata);
        }
}

/* The peer may have sent a reason before closing, as TLS does when it refuses a certificate. Read
 * that first, because it explains more than the write error. */
static void stream_write_failed(Stream *stream, int r, MrError *err) {
        stream_read(stream);
        if (stream->state == STREAM_OPEN)
                stream_close_failed(stream, r, err);
}

static void stream_flush(Stream *stream) {
        while (stream->state == STREAM_OPEN && stream->output.size > 0) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                ssize_t n = stream_write_some(stream, &err);
                if (n == -EAGAIN)
                        return stream_note_wants(stream);
                if (n < 0)
                        return stream_write_failed(stream, (int) n, &err);
                mr_buf_drop(&stream->output, (size_t) n);
        }
}

/* The events that the present state waits for. */
static uint32_t stream_events(const Stream *stream) {
        switch (stream->state) {
        case STREAM_CONNECTING:
                return EPOLLOUT;
        case STREAM_SHAKING_HANDS:
                return tls_session_wants(stream->session);
        default:
                return EPOLLIN | stream->extra_events | (stream->output.size > 0 ? EPOLLOUT : 0);
        }
}

static int stream_start_tls(Stream *stream, MrError *err) {
        stream->state = STREAM_SHAKING_HANDS;
        return tls_session_new(stream->tls, stream->fd, stream->server_name, &stream->session, err);
}

static void stream_tcp_connected(Stream *stream) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        stream->attempt_timer = sd_event_source_disable_unref(stream->attempt_timer);
        if (!stream->tls)
                return stream_opened(stream);
        int r = stream_start_tls(stream, &err);
        if (r < 0)
                return stream_close_failed(stream, r, &err);
        stream_shake_hands(stream);
}

static int on_io(sd_event_source *source, int fd, uint32_t revents, void *userdata);
static int on_timeout(sd_event_source *source, uint64_t usec, void *userdata);

static int stream_arm(Stream *stream, sd_event_source **timer, uint64_t usec) {
        return sd_event_add_time_relative(stream->event, timer, CLOCK_MONOTONIC, usec,
                                          TIMER_ACCURACY_USEC, on_timeout, stream);
}

static int stream_connect_to(Stream *stream, const struct addrinfo *address) {
        static const int on = 1;

        stream->fd = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (stream->fd < 0)
                return -errno;
        (void) setsockopt(stream->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
        (void) setsockopt(stream->fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
        if (connect(stream->fd, address->ai_addr, address->ai_addrlen) < 0 && errno != EINPROGRESS)
                return -errno;
        return sd_event_add_io(stream->event, &stream->io, stream->fd, EPOLLOUT, on_io, stream);
}

static int stream_attempt(Stream *stream, const char *address) {
        const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                       .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV};
        struct addrinfo *info;
        char port[8];

        stream_disconnect(stream);
        (void) snprintf(port, sizeof(port), "%u", (unsigned) stream->port);
        if (getaddrinfo(address, port, &hints, &info) != 0)
                return -EADDRNOTAVAIL;
        int r = stream_connect_to(stream, info);
        freeaddrinfo(info);
        if (r >= 0 && !stream->connect_timer)
                r = stream_arm(stream, &stream->connect_timer, stream->connect_usec);
        if (r >= 0 && mr_tree_size(stream->addresses) > 1)
                r = stream_arm(stream, &stream->attempt_timer, stream->attempt_usec);
        return r;
}

/* An address may drop packets, so the addresses take turns, with more time in each round. The
 * error of the last one to fail is reported. */
static void stream_connect_next(Stream *stream, int r) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        stream->state = STREAM_CONNECTING;
        while (mr_tree_size(stream->addresses) > 0) {
                if (stream->at >= mr_tree_size(stream->addresses)) {
                        stream->at = 0;
                        stream->attempt_usec *= 2;
                }
                r = stream_attempt(stream,
                                   mr_tree_string(mr_tree_at(stream->addresses, stream->at)));
                if (r >= 0)
                        return;
                mr_tree_remove_at(stream->addresses, stream->at);
        }
        (void) mr_fail_errno(&err, -r, NULL, "cannot connect");
        stream_close_failed(stream, r, &err);
}

static void stream_finish_connect(Stream *stream) {
        int failure = 0;
        socklen_t size = sizeof(failure);

        if (getsockopt(stream->fd, SOL_SOCKET, SO_ERROR, &failure, &size) < 0)
                failure = errno;
        if (failure == 0)
                return stream_tcp_connected(stream);
        mr_tree_remove_at(stream->addresses, stream->at);
        stream_connect_next(stream, -failure);
}

static void stream_attend(Stream *stream) {
        if (stream->state == STREAM_CLOSED || !stream->io)
                return;
        int r = sd_event_source_set_io_events(stream->io, stream_events(stream));
        if (r < 0) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                (void) mr_fail_errno(&err, -r, NULL, "cannot watch a socket");
                stream_close_failed(stream, r, &err);
        }
}

static int on_io(sd_event_source *source, int fd, uint32_t revents, void *userdata) {
        Stream *stream = userdata;

        (void) source;
        (void) fd;
        (void) revents;
        stream_enter(stream);
        stream->extra_events = 0;
        if (stream->state == STREAM_CONNECTING)
                stream_finish_connect(stream);
        else if (stream->state == STREAM_SHAKING_HANDS)
                stream_shake_hands(stream);
        /* Data may arrive with the end of the handshake, and a TLS write may need a read. */
        if (stream->state == STREAM_OPEN)
                stream_flush(stream);
        if (stream->state == STREAM_OPEN)
                stream_read(stream);
        stream_attend(stream);
        stream_leave(stream);
        return 0;
}

static void on_resolved(const MrError *err, const MrTree *addresses, void *userdata) {
        Stream *stream = userdata;

        stream_enter(stream);
        stream->resolve = resolve_free(stream->resolve);
        if (err)
                stream_close(stream, err);
        else {
                stream->addresses = mr_tree_copy(addresses);
                stream_connect_next(stream, -EADDRNOTAVAIL);
        }
        stream_leave(stream);
}

static int on_timeout(sd_event_source *source, uint64_t usec _unused_, void *userdata) {
        Stream *stream = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        stream_enter(stream);
        if (source == stream->attempt_timer) {
                stream->at++;
                stream_connect_next(stream, -ETIMEDOUT);
        } else {
                (void) mr_fail_errno(&err, ETIMEDOUT, NULL,
                                     stream->resolve           ? "cannot resolve the name"
                                     : source == stream->timer ? "no answer in time"
                                                               : "cannot connect");
                stream_close_failed(stream, -ETIMEDOUT, &err);
        }
        stream_leave(stream);
        return 0;
}

static int stream_start(Stream *stream, const StreamArgs *args, MrError *err) {
        int r = args->timeout_usec > 0 ? stream_arm(stream, &stream->timer, args->timeout_usec) : 0;
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot arm a timer");
        return resolve_start(stream->event, args->resolver, args->host, on_resolved, stream,
                             &stream->resolve, err);
}

int stream_new(sd_event *event, const StreamArgs *args, Stream **ret, MrError *err) {
        _cleanup_(stream_freep) Stream *stream = mr_new(Stream, 1);

        *stream = (Stream){
                .event = sd_event_ref(event),
                .ops = args->ops,
                .userdata = args->userdata,
                .tls = tls_client_ref(args->tls),
                .server_name = mr_strdup(args->server_name ? args->server_name : args->host),
                .peer = mr_strf(strchr(args->host, ':') ? "[%s]:%u" : "%s:%u", args->host,
                                (unsigned) args->port),
                .port = args->port,
                .connect_usec = args->connect_timeout_usec ?: CONNECT_TIMEOUT_USEC,
                .attempt_usec = ATTEMPT_USEC,
                .fd = -1,
        };
        int r = stream_start(stream, args, err);
        if (r < 0)
                return r;
        *ret = TAKE(stream);
        return 0;
}

void stream_write(Stream *stream, const void *data, size_t size) {
        if (stream->state == STREAM_CLOSED)
                return;
        mr_buf_append(&stream->output, data, size);
        /* The event loop does the sending, so that no callback runs inside this call. */
        stream_attend(stream);
}
