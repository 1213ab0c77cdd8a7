#pragma once

/* The TLS client for streams. Identity and trust come from PEM text in memory. It requires TLS 1.2
 * or newer, and a peer certificate that matches the requested name or address. No function blocks:
 * a session reports which event it needs, and the caller retries. */

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "sdk/error.h"
#include "sdk/tree.h"

typedef struct TlsClient TlsClient;
typedef struct TlsSession TlsSession;

typedef struct TlsClientArgs {
        const char *certificate; /* PEM, own certificate first, then its chain; NULL: no client
                                    identity */
        const char *key;         /* PEM, not encrypted; NULL exactly when certificate is */
        const char *trust;       /* PEM, one or more certificates to trust */
        /* Probe mode: the client verifies nothing and sends no certificate. The handshake counts as
         * done when the peer requests one. No data can be sent. */
        bool only_looks;
        bool accepts_any_name; /* in a certificate that a trusted CA has signed */
        /* For the dates of certificates; borrowed. NULL: the system's clock. */
        const struct Clocks *clocks;
} TlsClientArgs;

/* Shared by all streams of one identity. Reference counted; the text of args is not kept. */
int tls_client_new(const TlsClientArgs *args, TlsClient **ret, MrError *err) _must_check_;
TlsClient *tls_client_ref(TlsClient *client);
TlsClient *tls_client_unref(TlsClient *client);
DEFINE_CLEANUP(TlsClient *, tls_client_unref);

/* Creates a session on a connected non-blocking socket. The caller still owns the socket. */
int tls_session_new(TlsClient *client, int fd, const char *server_name, TlsSession **ret,
                    MrError *err) _must_check_;
TlsSession *tls_session_free(TlsSession *session);

/* Returns what the peer presented in a finished handshake: {certificate, pem, not_before,
 * not_after, authorities}. `certificate` is the SHA-256 of its certificate `pem`, which is valid
 * between those times. `authorities` lists the SHA-256 of the name of each CA it accepts, and is
 * absent if the peer requests no certificate. If its certificate is not valid for `name`, the key
 * `lacks` has that name. */
MrTree *tls_session_shown(const TlsSession *session, const char *name);

/* 0 when done, -EAGAIN when the socket must become ready first. */
int tls_session_handshake(TlsSession *session, MrError *err) _must_check_;
/* Return the number of bytes transferred, or -EAGAIN as above. A read returns 0 at EOF. */
ssize_t tls_session_read(TlsSession *session, void *buffer, size_t size, MrError *err) _must_check_;
ssize_t tls_session_write(TlsSession *session, const void *data, size_t size,
                          MrError *err) _must_check_;
/* Whether the session has buffered bytes, which polling the socket does not reveal. */
bool tls_session_has_pending(const TlsSession *session);
/* EPOLLIN or EPOLLOUT: what the last -EAGAIN waits for. */
uint32_t tls_session_wants(const TlsSession *session);
/* Sends close_notify to the peer, without waiting. */
void tls_session_end(TlsSession *session);
