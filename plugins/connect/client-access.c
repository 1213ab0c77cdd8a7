/* How the daemon itself reaches a Kafka with the login of a client; see MrProtocolArgs. */

#include "client.h"

#include <fnmatch.h>
#include <string.h>

#include "internal/certificates.h"
#include "internal/remote.h"
#include "sdk/fact-list.h"
#include "sdk/java-properties.h"

/* A name without a dot is that of a service beside the workers, and the daemon may be elsewhere. */
static void add_address(const Workers *workers, const char *server, MrTree *list) {
        const char *scheme = strstr(server, "://"),
                   *host = scheme ? scheme + strlen("://") : server, *colon = strrchr(host, ':');
        int64_t port;

        if (!colon || mr_parse_int(colon + 1, &port) < 0 || port < 1 || port > UINT16_MAX)
                return;
        const size_t bracket = *host == '[' && colon[-1] == ']';
        const char *name = mr_arena_strndup(workers->arena, host + bracket,
                                            (size_t) (colon - host) - 2 * bracket);
        MrTree *address = mr_tree_append(list, mr_tree_new_map());
        mr_tree_set_string(address, "server_name", name);
        mr_tree_set_string(
                address, "host",
                java_is_in_container(workers->facts) && !strpbrk(name, ".:")
                        ? mr_arena_strf(workers->arena, "%s.%s.svc", name, workers->resource->ns)
                        : name);
        mr_tree_set_int(address, "port", port);
}

static const char *trust_of(const Workers *workers, const ClientTls *tls) {
        const char *text = NULL;

        if (!tls || tls->trusted.n == 0)
                return MR_SYSTEM_TRUST;
        for (size_t i = 0; i < tls->trusted.n; i++) {
                const TrustedCertificate *one = (const TrustedCertificate *) tls->trusted.items + i;
                const MrStrings keys =
                        mr_facts_secret_keys(workers->facts, one->secret, workers->arena);
                MR_EACH (key, keys)
                        if (one->pattern ? fnmatch(one->pattern, *key, 0) == 0
                                         : mr_streq(one->certificate, *key))
                                text = mr_arena_strf(
                                        workers->arena, "%s%s\n", text ?: "",
                                        mr_facts_secret(workers->facts, one->secret, *key) ?: "");
        }
        return text;
}

/* The key of a CA never leaves the daemon. */
static bool set_secret(const Workers *workers, MrTree *access, const char *name, const char *secret,
                       const char *key) {
        const char *value = key ? mr_facts_secret(workers->facts, secret, key) : NULL;

        return value && !mr_is_ca_key(workers->facts, secret, key) &&
               mr_tree_set_string(access, name, value);
}

static const char *add_login(const Workers *workers, const Login *login, MrTree *access) {
        static const char *const mechanisms[] = {[LOGIN_SCRAM_SHA_256] = "SCRAM-SHA-256",
                                                 [LOGIN_SCRAM_SHA_512] = "SCRAM-SHA-512",
                                                 [LOGIN_PLAIN] = "PLAIN"};
        const KeyPairSecret *pair = login->key_pair;

        if (login->type > LOGIN_PLAIN)
                return "the daemon cannot use this type of authentication";
        mr_tree_set_string(access, "mechanism", mechanisms[login->type]);
        if (login->type != LOGIN_TLS)
                mr_tree_set_string(access, "user", login->user);
        const bool is_whole =
                login->type == LOGIN_TLS
                        ? set_secret(workers, access, "certificate", pair->secret,
                                     pair->certificate) &&
                                  set_secret(workers, access, "key", pair->secret,
                                             key_pair_key(workers->arena, workers->facts, pair))
                        : set_secret(workers, access, "password", login->password->secret,
                                     login->password->key);
        return is_whole ? NULL : "";
}

const char *client_access(const Workers *workers, const Client *client, MrTree *access) {
        _cleanup_(mr_tree_freep) MrTree *servers = mr_properties_split(client->servers, ',');

        mr_tree_set_string(access, "protocol", "kafka");
        MR_TREE_EACH (server, strstr(client->servers, "${") ? NULL : servers)
                add_address(workers, mr_tree_string(server),
                            mr_tree_need_list(access, "addresses"));
        if (mr_tree_size(mr_tree_get(access, "addresses")) == 0)
                return "only the workers can resolve its servers";
        MR_EACH (option, client->config)
                if (mr_streq(option->key, "ssl.endpoint.identification.algorithm"))
                        mr_tree_set_bool(access, "anyName", !*option->value);
                else if (mr_matches(option->key, "security[.].*|sasl[.].*|ssl[.](key|trust).*"))
                        return "the daemon cannot use a login that is written as options";
        if ((client->tls || (client->login && client->login->type == LOGIN_TLS)) &&
            !mr_tree_set_string(access, "trust", trust_of(workers, client->tls)))
                return "";
        return client->login ? add_login(workers, client->login, access) : NULL;
}
