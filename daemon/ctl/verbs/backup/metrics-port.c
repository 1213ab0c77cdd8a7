/* Alerts come from the daemon's metrics. So a new control host serves them as the former did. */

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "config/config.h"
#include "ctl/verbs/backup/restore.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static const uint8_t *bytes_of(const struct sockaddr *address) {
        const void *any = address;

        return address->sa_family == AF_INET
                       ? (const uint8_t *) &((const struct sockaddr_in *) any)->sin_addr
                       : ((const struct sockaddr_in6 *) any)->sin6_addr.s6_addr;
}

static bool is_in_network(const struct ifaddrs *own, const struct sockaddr *address) {
        bool is_in =
                own->ifa_addr && own->ifa_netmask && own->ifa_addr->sa_family == address->sa_family;

        for (size_t i = 0; is_in && i < (address->sa_family == AF_INET ? 4U : 16U); i++)
                is_in = !((bytes_of(own->ifa_addr)[i] ^ bytes_of(address)[i]) &
                          bytes_of(own->ifa_netmask)[i]);
        return is_in;
}

/* The port has no password, so only an address in the same network replaces the former one. */
static char *address_beside(const struct sockaddr *former) {
        char text[INET6_ADDRSTRLEN] = "";
        struct ifaddrs *all;

        if (getifaddrs(&all) < 0)
                return NULL;
        for (const struct ifaddrs *own = all; own && !*text; own = own->ifa_next)
                if (is_in_network(own, former))
                        (void) inet_ntop(former->sa_family, bytes_of(own->ifa_addr), text,
                                         sizeof(text));
        freeifaddrs(all);
        return *text ? mr_strdup(text) : NULL;
}

/* The daemon would not start with an address that it cannot bind. `ret_other` may be NULL. */
static int try_bind(const char *address, const char *port, char **ret_other) {
        const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                       .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV};
        struct addrinfo *info;

        if (getaddrinfo(address, port, &hints, &info) != 0)
                return -EINVAL;
        const int fd = socket(info->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
        int r = fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) < 0 ||
                                bind(fd, info->ai_addr, info->ai_addrlen) < 0
                        ? -errno
                        : 0;
        if (fd >= 0)
                close(fd);
        if (r == -EADDRNOTAVAIL && ret_other)
                *ret_other = address_beside(info->ai_addr);
        freeaddrinfo(info);
        return r;
}

/* The file keeps its comments, its owner and its mode. It is replaced only by one that is valid. */
static int settings_append(const char *line, MrError *err) {
        static const char fresh[] = CONFIG_PATH ".new";
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_buf_ MrBuf text = {};
        struct stat st;

        if (stat(CONFIG_PATH, &st) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot read " CONFIG_PATH);
        int r = read_file_capped(CONFIG_PATH, MR_DOCUMENT_MAX, &text, err);
        mr_buf_printf(&text, "\n%s\n", line);
        if (r >= 0)
                r = write_file_atomic(fresh, text.data, text.size, st.st_mode & 0777, err);
        if (r >= 0)
                r = config_read(fresh, &config, err);
        if (r >= 0 && (chown(fresh, st.st_uid, st.st_gid) < 0 || rename(fresh, CONFIG_PATH) < 0))
                r = mr_fail_errno(err, errno, NULL, "cannot replace " CONFIG_PATH);
        (void) unlink(fresh);
        return r;
}

static int port_open(Ctl *ctl, const MrTree *http, MrError *err) {
        const char *former = mr_tree_get_string(http, "address") ?: "127.0.0.1";
        _cleanup_free_ char *port = mr_strf("%lld",
                                            (long long) mr_tree_get_int(http, "port", 8085)),
                            *own = NULL;

        int r = try_bind(former, port, &own);
        if (own)
                r = try_bind(own, port, NULL);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot listen on port %s of %s", port,
                                     own ?: former);
        _cleanup_free_ char *line =
                mr_strf("http: {address: \"%s\", port: %s}", own ?: former, port);
        r = settings_append(line, err);
        if (r >= 0)
                fprintf(ctl->out, CONFIG_PATH ": added '%s', for Prometheus.\n", line);
        return r;
}

void restore_metrics_port(Ctl *ctl, const Backup *all) {
        const BackupFile *file = backup_find(all, BACKUP_SETTINGS);
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;
        _cleanup_error_ MrError err = {};

        if (!file || config_read(CONFIG_PATH, &config, NULL) < 0 || config->site.http ||
            mr_yaml_read(mr_buf_text(&file->content), file->content.size, file->name, &documents,
                         NULL, NULL) < 0)
                return;
        const MrTree *http = mr_tree_get(mr_tree_at(documents, 0), "http");
        if (mr_tree_type(http) == MR_TREE_MAP && port_open(ctl, http, &err) < 0)
                fprintf(ctl->errors,
                        "warning: this host serves no metrics for alerts: %s; set http "
                        "in " CONFIG_PATH ", and restart millraced\n",
                        err.message);
}
