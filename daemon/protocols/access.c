#include "access.h"

#include <string.h>

#include "model/logins.h"
#include "sdk/str.h"

static const char *const credentials[] = {"certificate", "key", "trust", "user", "password"};

static void add_place(MrTree *access, const char *name, const char *secret, const char *key,
                      const char *suffix) {
        _cleanup_free_ char *full = mr_strf("%s%s", key, suffix);

        mr_tree_set_string(mr_tree_need_map(access, name), "secret", secret);
        mr_tree_set_string(mr_tree_need_map(access, name), "key", full);
}

static MrLogin login_of(const MrProbe *probe, const MrManifests *wanted) {
        const MrLogin *typed = manifests_find_login(wanted, probe->name);

        return typed ? *typed : (MrLogin){};
}

static void add_login(const MrProbe *probe, MrLogin login, MrTree *access) {
        if (probe->secret_prefix) {
                add_place(access, "certificate", probe->secret, probe->secret_prefix, ".crt");
                add_place(access, "key", probe->secret, probe->secret_prefix, ".key");
        }
        if (probe->authority)
                add_place(access, "trust", probe->authority, probe->authority_key ?: "ca.crt", "");
        if (login.accepts_any_name)
                mr_tree_set_bool(access, "anyName", true);
        if (login.mechanism) {
                mr_tree_set_string(access, "mechanism", login.mechanism);
                add_place(access, "user", probe->secret, "username", "");
                add_place(access, "password", probe->secret, "password", "");
        }
}

static int read_credentials(const MrFacts *facts, MrTree *access, MrError *err) {
        for (size_t i = 0; i < MR_ELEMENTS(credentials); i++) {
                const MrTree *place = mr_tree_get(access, credentials[i]);
                if (!place)
                        continue;
                const char *name = mr_tree_get_string(place, "secret"),
                           *key = mr_tree_get_string(place, "key"),
                           *value = mr_facts_secret(facts, name, key);
                if (!value)
                        return mr_fail(err, MR_TRANSIENT, NULL, "secret %s has no %s yet", name,
                                       key);
                mr_tree_set_string(access, credentials[i], value);
        }
        return 0;
}

/* A daemon outside the platform cannot resolve its names, so it connects where the node was seen.
 * The node's certificate still has to match the name. */
static const char *access_host(const MrAddress *address) {
        return address->at ? address->at : address->host;
}

/* The name that the node advertises, and has in its certificate. */
static const char *access_name(const MrProbe *probe, const MrAddress *address) {
        const char *former = mr_pairs_get(&probe->former, address->node);

        return former ? former : address->host;
}

static uint16_t access_port(const MrAddress *address) {
        return (uint16_t) (address->at ? address->at_port : address->port);
}

static void add_address(const MrProbe *probe, const MrManifests *wanted, const char *node,
                        const char *endpoint, MrTree *access) {
        const MrAddress *address = mr_manifests_find_address(wanted, node, endpoint);

        if (!address)
                return;
        MrTree *entry = mr_tree_append(mr_tree_need_list(access, "addresses"), mr_tree_new_map());
        mr_tree_set_string(entry, "node", node);
        mr_tree_set_string(entry, "endpoint", endpoint);
        mr_tree_set_string(entry, "host", access_host(address));
        mr_tree_set_int(entry, "port", access_port(address));
        mr_tree_set_string(entry, "server_name", access_name(probe, address));
        _cleanup_free_ char *plain = mr_strf(MR_LOGIN_PLAIN "%s", node);
        if (mr_strings_has(&probe->also, plain))
                mr_tree_set_bool(entry, "plain", true);
}

MrTree *access_describe(const MrProbe *probe, const MrManifests *wanted) {
        MrTree *access = mr_tree_new_map();

        if (probe->secret)
                add_login(probe, login_of(probe, wanted), access);
        for (size_t i = 0; probe->endpoints.n == 0 && i < probe->nodes.n; i++)
                add_address(probe, wanted, probe->nodes.items[i], probe->endpoint, access);
        for (size_t i = 0; i < probe->endpoints.n; i++) {
                const char *pair = probe->endpoints.items[i], *slash = strchrnul(pair, '/');
                _cleanup_free_ char *node = mr_strndup(pair, (size_t) (slash - pair));
                if (*slash)
                        add_address(probe, wanted, node, slash + 1, access);
        }
        return access;
}

MrTree *access_of_probe(const MrProbe *probe, const MrManifests *wanted, const MrFacts *facts,
                        MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *access = access_describe(probe, wanted);

        mr_tree_set_string(access, "protocol", probe->protocol);
        mr_tree_set_string(access, "probe", probe->name);
        if (read_credentials(facts, access, err) < 0)
                return NULL;
        if (mr_tree_get(access, "addresses"))
                return TAKE(access);
        (void) mr_fail(err, MR_TRANSIENT, NULL, "no node has an address yet");
        return NULL;
}

int access_open_tls(const LookMeans *means, const MrTree *access, TlsClient **ret, MrError *err) {
        TlsClientArgs args = {.certificate = mr_tree_get_string(access, "certificate"),
                              .key = mr_tree_get_string(access, "key"),
                              .trust = mr_tree_get_string(access, "trust"),
                              .accepts_any_name = mr_tree_get_bool(access, "anyName", false)};

        return args.trust ? tls_memo_client(means->memo, &args, ret, err) : 0;
}
