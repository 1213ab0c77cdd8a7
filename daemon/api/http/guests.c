#include "api/http/guests.h"

#include <stdbool.h>
#include <sys/socket.h>

#include "sdk/alloc.h"

struct HttpGuest {
        HttpGuest *older, *newer;
        int fd;
        bool is_counted;
};

static void guest_leave(HttpGuests *guests, HttpGuest *guest) {
        if (!guest->is_counted)
                return;
        *(guest->older ? &guest->older->newer : &guests->oldest) = guest->newer;
        *(guest->newer ? &guest->newer->older : &guests->newest) = guest->older;
        guest->is_counted = false;
        guests->n--;
}

/* Only shuts the socket down. libmicrohttpd sees a normal disconnect, calls the notify callback,
 * and then closes the descriptor. */
static void end_oldest(HttpGuests *guests) {
        HttpGuest *oldest = guests->oldest;

        (void) shutdown(oldest->fd, SHUT_RDWR);
        guest_leave(guests, oldest);
}

static HttpGuest *guest_come(HttpGuests *guests, int fd) {
        HttpGuest *guest = mr_new(HttpGuest, 1);

        *guest = (HttpGuest){.older = guests->newest, .fd = fd, .is_counted = true};
        *(guest->older ? &guest->older->newer : &guests->oldest) = guest;
        guests->newest = guest;
        guests->n++;
        return guest;
}

void http_guests_notify(void *userdata, struct MHD_Connection *connection, void **context,
                        enum MHD_ConnectionNotificationCode what) {
        HttpGuests *guests = userdata;
        const union MHD_ConnectionInfo *info =
                MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);

        if (what == MHD_CONNECTION_NOTIFY_CLOSED && *context) {
                guest_leave(guests, *context);
                free(TAKE(*context));
        } else if (what == MHD_CONNECTION_NOTIFY_STARTED && info) {
                *context = guest_come(guests, info->connect_fd);
                if (guests->n > HTTP_GUESTS_MAX)
                        end_oldest(guests);
        }
}
