#include "sign.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "call.h"
#include "host/common/files.h"
#include "host/common/issuers.h"

#define SOCKET "/run/millrace-sign.socket"
#define ANSWER_MAX ((size_t) 256 * 1024)

typedef struct HostSigning {
        struct HostSigning *next;
        HostSignings *all;
        sd_bus_message *call;
        sd_event_source *source;
        int fd;
        MrBuf answer;
} HostSigning;

static void signing_free(HostSigning *signing) {
        HostSigning **place = &signing->all->first;

        while (*place != signing)
                place = &(*place)->next;
        *place = signing->next;
        sd_event_source_disable_unref(signing->source);
        fd_close(&signing->fd);
        sd_bus_message_unref(signing->call);
        mr_buf_done(&signing->answer);
        free(signing);
}

static void signing_reply(const HostSigning *signing) {
        _cleanup_(mr_tree_freep) MrTree *whole = mr_json_parse(signing->answer.data);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (whole && sd_bus_reply_method_return(signing->call, "s", signing->answer.data) >= 0)
                return;
        int r = mr_fail(&err, MR_TRANSIENT, NULL,
                        "millrace-sign gave no answer; see \"journalctl -u 'millrace-sign*'\" on "
                        "the daemon's host");
        (void) reply_error(signing->call, r, &err);
}

static int on_readable(sd_event_source *source _unused_, int fd, uint32_t events _unused_,
                       void *userdata) {
        HostSigning *signing = userdata;
        HostSignings *all = signing->all;
        char chunk[4096];

        ssize_t n = read(fd, chunk, sizeof(chunk));
        if (n < 0 && (errno == EAGAIN || errno == EINTR))
                return 0;
        if (n > 0 && signing->answer.size < ANSWER_MAX) {
                mr_buf_append(&signing->answer, chunk, (size_t) n);
                return 0;
        }
        signing_reply(signing);
        signing_free(signing);
        all->ended(all->userdata);
        return 0;
}

/* The buffer of a socket holds the largest request, so nothing blocks. */
static int request_send(int fd, const char *root, const char *text, MrError *err) {
        struct sockaddr_un address = {.sun_family = AF_UNIX};

        (void) snprintf(address.sun_path, sizeof(address.sun_path), "%s" SOCKET, root);
        if (fd < 0 || connect(fd, (const struct sockaddr *) &address, sizeof(address)) < 0 ||
            send(fd, text, strlen(text), MSG_NOSIGNAL) < 0 || shutdown(fd, SHUT_WR) < 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "cannot write to " SOCKET ": %s; run 'systemctl restart "
                               "millrace-sign.socket' on the daemon's host",
                               strerror(errno));
        return 0;
}

int host_signing_start(HostSignings *all, const HostConfig *config, sd_bus_message *call,
                       const char *text, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        HostSignRequest request;

        /* The unit checks again. This spares its start. */
        int r = host_sign_request_read(config, text, arena, &request, err);
        if (r < 0)
                return r;
        HostSigning *signing = mr_new(HostSigning, 1);
        *signing = (HostSigning){
                .next = all->first,
                .all = all,
                .call = sd_bus_message_ref(call),
                .fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0),
        };
        all->first = signing;
        r = request_send(signing->fd, all->args->root, text, err);
        if (r >= 0 && (r = sd_event_add_io(all->args->event, &signing->source, signing->fd, EPOLLIN,
                                           on_readable, signing)) < 0)
                r = mr_fail_errno(err, -r, NULL, "cannot wait for millrace-sign");
        if (r < 0)
                signing_free(signing);
        return r;
}

void host_signings_done(HostSignings *all) {
        for (HostSigning *signing = all->first, *next; signing; signing = next) {
                next = signing->next;
                signing_free(signing);
        }
}
