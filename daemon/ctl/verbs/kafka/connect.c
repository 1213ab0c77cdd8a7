/* Finds the brokers and the credentials. Those of a managed cluster come from Secrets that the
 * local API already serves to the caller, so these commands grant no new rights. */

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "ctl/ctl-api.h"
#include "ctl/names.h"
#include "ctl/verbs/kafka/kafka.h"
#include "internal/effects.h"
#include "kafka/client/contact.h"

#define PEM_MAX (1U << 20)
#define PASSWORD_MAX 4096U

/* Reads byte by byte: standard input may have a second password on its next line. */
int admin_read_password(const char *path, MrBuf *out, MrError *err) {
        int fd = mr_streq(path, "-") ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC);
        char c;

        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot open %s", path);
        while (out->size <= PASSWORD_MAX && read(fd, &c, 1) == 1 && c != '\n')
                mr_buf_putc(out, c);
        close(fd);
        if (out->size == 0 || out->size > PASSWORD_MAX || strlen(out->data) != out->size)
                return mr_fail(err, MR_INVALID, path,
                               "the first line must be a password of 1 to %u bytes", PASSWORD_MAX);
        return 0;
}

static int add_address(MrTree *addresses, const char *text, MrError *err) {
        const char *colon = strrchr(text, ':');
        int64_t port = 0;

        if (!colon || colon == text || mr_parse_int(colon + 1, &port) < 0 || port < 1 ||
            port > UINT16_MAX)
                return mr_fail(err, MR_INVALID, NULL,
                               "--bootstrap-server takes HOST:PORT, not \"%s\"", text);
        size_t bracket = *text == '[' && colon[-1] == ']';
        MrTree *address = mr_tree_append(addresses, mr_tree_new_map());
        mr_tree_set(address, "host",
                    mr_tree_new_string_n(text + bracket, (size_t) (colon - text) - 2 * bracket));
        mr_tree_set_int(address, "port", port);
        return 0;
}

static int read_pem_files(Admin *admin, MrError *err) {
        static const char *const names[_ADMIN_PEM_MAX] = {"cert-file", "key-file", "ca-file"};
        int r = 0;

        for (size_t i = 0; r >= 0 && i < _ADMIN_PEM_MAX; i++) {
                const char *path = admin_option(admin, names[i]);
                r = path ? read_file_capped(path, PEM_MAX, &admin->pem[i], err) : 0;
                if (r >= 0 && path && admin->pem[i].size == 0)
                        r = mr_fail(err, MR_INVALID, path, "the file is empty");
        }
        return r;
}

static int open_client(Admin *admin, const MrTree *addresses, MrError *err) {
        _cleanup_(tls_client_unrefp) TlsClient *tls = NULL;
        TlsClientArgs args = {admin->pem[ADMIN_CERTIFICATE].data, admin->pem[ADMIN_KEY].data,
                              admin->pem[ADMIN_TRUST].data,
                              .accepts_any_name =
                                      mr_tree_get_bool(admin->contact, "anyName", false)};

        int r = admin->pem[ADMIN_TRUST].size > 0 ? tls_client_new(&args, &tls, err) : 0;
        if (r < 0)
                return r;
        return kafka_contact_connect(
                admin->event, addresses,
                (KafkaSecurity){tls, admin->user.data, admin->password.data,
                                mr_tree_get_string(admin->contact, "mechanism")},
                &admin->client, err);
}

static int connect_directly(Admin *admin, MrError *err) {
        _cleanup_free_ char *servers = mr_strdup(admin_option(admin, "bootstrap-server"));
        _cleanup_(mr_tree_freep) MrTree *addresses = mr_tree_new_list();
        int r = 0;

        for (char *rest = servers; r >= 0 && rest;)
                r = add_address(addresses, strsep(&rest, ","), err);
        if (r >= 0)
                r = read_pem_files(admin, err);
        if (admin_option(admin, "user"))
                mr_buf_puts(&admin->user, admin_option(admin, "user"));
        if (r >= 0 && admin_option(admin, "user"))
                r = admin_read_password(admin_option(admin, "password-file"), &admin->password,
                                        err);
        return r < 0 ? r : open_client(admin, addresses, err);
}

static int get_resource(Ctl *ctl, const char *plural, const char *name, MrTree **ret,
                        MrError *err) {
        const MrKind *kind;

        int r = ctl_kind(ctl, plural, &kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(kind, api_namespace(ctl), name);
        return api_get(ctl, target, ret, err);
}

int admin_clusters(Admin *admin, MrTree *names, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = get_resource(admin->ctl, "kafkas", NULL, &list, err);
        MR_TREE_EACH_IN (item, list, "items")
                mr_tree_set(names, mr_tree_get_string(mr_tree_get(item, "metadata"), "name"), NULL);
        return r;
}

static int find_only_cluster(Admin *admin, MrTree *names, MrError *err) {
        _cleanup_buf_ MrBuf list = {};

        int r = admin_clusters(admin, names, err);
        if (r < 0 || mr_tree_size(names) == 1)
                return r;
        for (size_t i = 0; i < mr_tree_size(names); i++)
                mr_buf_printf(&list, "%s%s", i > 0 ? ", " : "", mr_tree_key(names, i));
        if (list.size > 0)
                return mr_fail(err, MR_INVALID, NULL, "choose a cluster with --cluster: %s",
                               mr_buf_text(&list));
        return mr_fail(err, MR_INVALID, NULL,
                       "there is no Kafka in namespace %s; use --namespace or --bootstrap-server",
                       api_namespace(admin->ctl));
}

/* The daemon logs each read, so `known` keeps the Secrets by name. */
static int read_secret(Ctl *ctl, MrTree *known, const MrTree *place, MrBuf *out, MrError *err) {
        const char *name = mr_tree_get_string(place, "secret"),
                   *key = mr_tree_get_string(place, "key");
        MrTree *secret = NULL;

        if (!place)
                return 0;
        int r = mr_tree_get(known, name) ? 0 : get_resource(ctl, "secrets", name, &secret, err);
        if (secret)
                mr_tree_set(known, name, secret);
        const char *value = mr_tree_get_string(mr_tree_get(mr_tree_get(known, name), "data"), key);
        if (r >= 0 && (mr_is_empty(value) || mr_unbase64(value, strlen(value), out) < 0))
                return mr_fail(err, MR_TRANSIENT, NULL, "secret %s has no %s yet", name, key);
        return r;
}

static int connect_managed(Admin *admin, MrError *err) {
        static const char *const places[_ADMIN_PEM_MAX] = {"certificate", "key", "trust"};
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map(), *secrets = mr_tree_new_map(),
                                        *described = NULL;
        const char *name = admin_option(admin, "cluster");

        int r = name ? names_skip_kafka(admin->ctl, name, err)
                     : find_only_cluster(admin, names, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target =
                api_own_target(api_namespace(admin->ctl), "kafkas",
                               name ? name + r : mr_tree_key(names, 0), "describe");
        r = api_get(admin->ctl, target, &described, err);
        if (r < 0)
                return r;
        if (mr_effects_of_status(mr_tree_get(described, "status")).rests)
                return mr_fail(err, MR_INVALID, NULL,
                               "the cluster is stopped; 'millctl start' starts it");
        const MrTree *contact = mr_tree_get(described, "contact");
        if (tree_count(contact, "addresses") == 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "no broker has an address yet");
        admin->contact = mr_tree_copy(contact);
        admin->described = mr_tree_share(described);
        for (size_t i = 0; r >= 0 && i < _ADMIN_PEM_MAX; i++)
                r = read_secret(admin->ctl, secrets, mr_tree_get(contact, places[i]),
                                &admin->pem[i], err);
        if (r >= 0)
                r = read_secret(admin->ctl, secrets, mr_tree_get(contact, "user"), &admin->user,
                                err);
        if (r >= 0)
                r = read_secret(admin->ctl, secrets, mr_tree_get(contact, "password"),
                                &admin->password, err);
        return r < 0 ? r : open_client(admin, mr_tree_get(contact, "addresses"), err);
}

int admin_connect(Admin *admin, MrError *err) {
        int r = sd_event_new(&admin->event);

        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot make an event loop");
        return admin_option(admin, "bootstrap-server") ? connect_directly(admin, err)
                                                       : connect_managed(admin, err);
}
