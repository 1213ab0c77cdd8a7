#pragma once

/* A byte stream to one TCP peer on the event loop, with or without TLS. The stream resolves the
 * name, connects and does the handshake. It never blocks, and reports through three callbacks. It
 * never interprets or logs the bytes. */

#include <stddef.h>
#include <stdint.h>
#include <systemd/sd-event.h>

#include "io/net/resolve.h"
#include "io/net/tls.h"
#include "sdk/error.h"

typedef struct Stream Stream;

/* All callbacks run from the event loop, never from stream_new() or stream_write(). Each may free
 * the stream. */
typedef struct StreamOps {
        /* The connection is ready. May be NULL. */
        void (*connected)(Stream *stream, void *userdata);
        /* Data has arrived. It is borrowed. */
        void (*received)(Stream *stream, const void *data, size_t size, void *userdata);
        /* The last callback. `err` is borrowed, and NULL if the peer closed cleanly. */
        void (*closed)(Stream *stream, const MrError *err, void *userdata);
} StreamOps;

typedef struct StreamArgs {
        const char *host; /* name or numeric address */
        uint16_t port;
        Resolver *resolver;            /* may be NULL */
        TlsClient *tls;                /* NULL: plain TCP */
        const char *server_name;       /* expected in the peer's certificate; NULL: host */
        uint64_t connect_timeout_usec; /* for TCP and TLS, after the lookup; 0: ten seconds */
        uint64_t timeout_usec;         /* for the stream's whole lifetime; 0: none */
        const StreamOps *ops;          /* static */
        void *userdata;
} StreamArgs;

/* Starts to connect. From `args`, the stream keeps only ops, userdata and a reference to tls. */
int stream_new(sd_event *event, const StreamArgs *args, Stream **ret, MrError *err) _must_check_;
/* Closes without a further callback. Takes and returns NULL. */
Stream *stream_free(Stream *stream);
DEFINE_CLEANUP(Stream *, stream_free);
/* Whether it closed because this machine had no descriptor or memory for it. That says nothing
 * about the peer. */
bool stream_lacked_resources(const Stream *stream);
/* Queues bytes. They are buffered until the stream connects, and dropped after it has closed. */
void stream_write(Stream *stream, const void *data, size_t size);
/* Returns what the peer presented in the handshake; see tls_session_shown(). Call it once
 * connected. Returns NULL without TLS. */
MrTree *stream_shown(const Stream *stream);
/* "host:port", for messages. */
const char *stream_peer(const Stream *stream);
