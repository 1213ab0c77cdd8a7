/* Sets up the TLS listener. */

#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "api/access/private.h"
#include "sdk/str.h"

void remote_free(Remote *remote) {
        if (!remote)
                return;
        http_tls_free(remote->tls);
        redactor_free(remote->redactor);
        grants_free(remote->grants);
        free(remote->url);
        free(remote);
}

static int64_t accepted_until(void *userdata, const char *certificate) {
        const Api *api = userdata;

        return mr_tree_get_int(grants_find(api->remote->grants, certificate), "expires", 0);
}

static void refused(void *userdata, const char *address, const char *reason) {
        audit_refusal(((Api *) userdata)->remote, address, reason);
}

/* The first name goes into kubeconfigs. The loopback names serve ssh tunnels. */
static int issue_server(Remote *remote, const ApiListener *listener, Credentials *ret,
                        MrError *err) {
        _cleanup_free_ const char **names = mr_new(const char *, listener->names.n + 4);
        char host[HOST_NAME_MAX + 1] = "";
        size_t n = 0;

        for (; n < listener->names.n; n++)
                names[n] = listener->names.items[n];
        if (!mr_streq(listener->address, "::") && !mr_streq(listener->address, "0.0.0.0"))
                names[n++] = listener->address;
        (void) gethostname(host, sizeof(host) - 1);
        _cleanup_free_ char *own = certificate_name_normal(host);
        if (own)
                names[n++] = own;
        names[n++] = "localhost";
        names[n++] = "127.0.0.1";
        remote->url = mr_strf(strchr(names[0], ':') ? "https://[%s]:%u" : "https://%s:%u", names[0],
                              listener->port);
        return grants_issue_server(remote->grants, (MrStrings){names, n}, ret, err);
}

int remote_open(Api *api, const ApiListener *listener, HttpHandler handler, HttpHandler screen,
                MrError *err) {
        _cleanup_free_ char *address = mr_strf("%s:%u", listener->address, listener->port);
        _cleanup_(credentials_done) Credentials server = {};
        Remote *remote = api->remote = mr_new(Remote, 1);

        int r = grants_open(listener->file, &remote->grants, err);
        if (r >= 0)
                r = issue_server(remote, listener, &server, err);
        if (r >= 0)
                r = redactor_new(api->store, api->kinds, &remote->redactor, err);
        int fd = r < 0 ? r : http_listen_tcp(address, err);
        if (fd < 0)
                return fd;
        const HttpTlsArgs args = {.event = api->event,
                                  .certificate = server.certificate,
                                  .key = server.key,
                                  .authority = grants_authority(remote->grants),
                                  .accepted_until = accepted_until,
                                  .refused = refused,
                                  .handler = handler,
                                  .screen = screen,
                                  .userdata = api};
        return http_tls_new(&args, fd, &remote->tls, err);
}

Redactor *remote_redactor(const Remote *remote) {
        return remote->redactor;
}
