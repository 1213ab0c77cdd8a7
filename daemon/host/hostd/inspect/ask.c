/* Each connection to the socket starts a short-lived unit, which writes its answer and ends. So the
 * secrets in it reach no file. */

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "host/common/files.h"
#include "inspect.h"

#define SOCKET "/run/millrace-inspect.socket"
#define PATIENCE_SEC 20

int host_inspect_ask(const char *root, MrBuf *out, MrError *err) {
        _cleanup_fd_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
        struct sockaddr_un address = {.sun_family = AF_UNIX};
        const struct timeval patience = {.tv_sec = PATIENCE_SEC};
        char chunk[4096];
        ssize_t n;

        (void) snprintf(address.sun_path, sizeof(address.sun_path), "%s" SOCKET, root);
        if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience)) < 0 ||
            connect(fd, (const struct sockaddr *) &address, sizeof(address)) < 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "cannot connect to " SOCKET
                               ": %s; run 'systemctl restart millrace-inspect.socket' on that host",
                               strerror(errno));
        while ((n = read(fd, chunk, sizeof(chunk))) > 0)
                mr_buf_append(out, chunk, (size_t) n);
        explicit_bzero(chunk, sizeof(chunk));
        if (n < 0 || out->size == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the services were not read; see 'journalctl -t millrace-inspect' "
                               "on that host");
        return 0;
}
