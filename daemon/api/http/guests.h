#pragma once

/* Tracks connections to a TCP port, which non-administrators can reach. Scrapers and probes need
 * only a few. Above the limit the oldest connection is closed, so idle connections can neither
 * exhaust file descriptors nor lock out new clients. */

#include <microhttpd.h>
#include <stddef.h>

#define HTTP_GUESTS_MAX 64U

typedef struct HttpGuest HttpGuest;

typedef struct HttpGuests {
        HttpGuest *oldest, *newest;
        size_t n;
} HttpGuests;

/* An MHD_NotifyConnectionCallback; userdata is the HttpGuests. */
void http_guests_notify(void *userdata, struct MHD_Connection *connection, void **context,
                        enum MHD_ConnectionNotificationCode what);
