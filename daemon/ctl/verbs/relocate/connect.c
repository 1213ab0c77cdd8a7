/* Tries TCP connections side by side. It sends nothing. */

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "ctl/verbs/relocate/relocate.h"
#include "sdk/alloc.h"
#include "sdk/fd.h"
#include "sdk/str.h"

#define TIMEOUT_USEC 5000000
#define AT_ONCE 256

/* Returns the socket, a negative errno, or -ENXIO if the name does not resolve. */
static int begin(const char *address) {
        const char *colon = strrchr(address, ':');
        const size_t brackets = address[0] == '[';
        struct addrinfo *found = NULL;

        if (!colon || (size_t) (colon - address) < 2 * brackets)
                return -ENXIO;
        _cleanup_free_ char *host = mr_strf(
                "%.*s", (int) ((size_t) (colon - address) - 2 * brackets), address + brackets);
        if (getaddrinfo(host, colon + 1, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &found))
                return -ENXIO;
        int fd = socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        int r = fd >= 0 && (connect(fd, found->ai_addr, found->ai_addrlen) == 0 ||
                            errno == EINPROGRESS)
                        ? fd
                        : -errno;
        if (r < 0)
                fd_close(&fd);
        freeaddrinfo(found);
        return r;
}

/* Returns 0 or an errno, and closes the socket. */
static int end(int fd, uint64_t deadline) {
        const uint64_t now = now_usec();
        socklen_t size = sizeof(int);
        int error = ETIMEDOUT;

        if (fd < 0)
                return -fd;
        if (poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1,
                 now < deadline ? (int) ((deadline - now) / 1000) : 0) > 0)
                (void) getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size);
        fd_close(&fd);
        return error;
}

void relocate_connect(const MrTree *addresses, bool may_refuse, MrTree *faults) {
        for (size_t first = 0; first < mr_tree_size(addresses); first += AT_ONCE) {
                int fds[AT_ONCE];
                size_t n = 0;

                for (; n < AT_ONCE && mr_tree_key(addresses, first + n); n++)
                        fds[n] = begin(mr_tree_key(addresses, first + n));
                const uint64_t deadline = now_usec() + TIMEOUT_USEC;
                for (size_t i = 0; i < n; i++) {
                        const int error = end(fds[i], deadline);
                        if (error != 0 && !(may_refuse && error == ECONNREFUSED))
                                mr_tree_set_string(faults, mr_tree_key(addresses, first + i),
                                                   error == ENXIO ? "The name does not resolve"
                                                                  : strerror(error));
                }
        }
}

void relocate_resolve(const MrTree *names, MrTree *faults) {
        for (size_t i = 0; i < mr_tree_size(names); i++) {
                struct addrinfo *found;
                int r = getaddrinfo(mr_tree_key(names, i), NULL, NULL, &found);
                if (r == 0)
                        freeaddrinfo(found);
                else
                        mr_tree_set_string(faults, mr_tree_key(names, i), gai_strerror(r));
        }
}
