#pragma once

/* How a process reaches a Kafka cluster: servers, TLS, authentication and further options. */

#include "plugins/connect/workers/workers.h"
#include "secret-keys.h"

typedef struct ClientTls {
        MrList trusted; /* of TrustedCertificate; empty: the authorities of the JVM */
} ClientTls;

typedef enum LoginType {
        LOGIN_TLS,
        LOGIN_SCRAM_SHA_256,
        LOGIN_SCRAM_SHA_512,
        LOGIN_PLAIN,
        LOGIN_OAUTH,
        LOGIN_CUSTOM,
} LoginType;

typedef struct LoginOAuth {
        const char *client_id, *token_uri, *scope, *audience;
        const char *token_location, *assertion_location, *assertion_type;
        SecretKey *client_secret, *access_token, *refresh_token, *assertion;
        int is_jwt, skips_host_name, has_metrics, has_accept_header;
        int64_t connect_sec, read_sec, retries, retry_pause_ms, expiry_sec;
        MrPairs extensions;
        MrList trusted; /* of TrustedCertificate */
} LoginOAuth;

typedef struct Login {
        int type;
        KeyPairSecret *key_pair;
        const char *user;
        SecretKey *password;
        int sasl;
        MrPairs config;
        LoginOAuth oauth;
} Login;

typedef struct Client {
        const char *servers;
        ClientTls *tls;
        Login *login;
        MrPairs config;
} Client;

/* client-spec.c */
extern const MrField client_tls_fields[], login_fields[];
int login_rule(const void *object, MrError *err);

/* The rows of the Client in the member `m` of T, except its options. */
#define CLIENT_ROWS(T, m)                                                                          \
        MR_STRING("bootstrapServers", T, m.servers, .flags = MR_REQUIRED,                          \
                  .pattern = "^ *[]A-Za-z0-9._:/%${}[-]+( *, *[]A-Za-z0-9._:/%${}[-]+)* *$",       \
                  .form = "HOST:PORT, or several with commas between them",                        \
                  .doc = "Addresses of the Kafka cluster. NAME-kafka-bootstrap:PORT means the "    \
                         "listener with that port of the Kafka NAME, on hosts too."),              \
                MR_OBJECT("tls", T, m.tls, ClientTls, client_tls_fields,                           \
                          .doc = "Connects with TLS."),                                            \
                MR_OBJECT("authentication", T, m.login, Login, login_fields, .rule = login_rule,   \
                          .doc = "How the client proves who it is.")

/* client.c */

/* Sets bootstrap.servers and the security options, and gives the workers the files that these
 * refer to. `where` is the path of the client in the resource: "spec.target". */
int client_options(Workers *workers, const Client *client, const char *where, MrPairs *ret,
                   MrError *err) _must_check_;
/* Copies a user's options, except security options and those that begin with one of `ours`
 * (NULL-terminated, or NULL). Warns about each that it leaves out. */
void client_add_config(Workers *workers, const MrPairs *config, const char *where,
                       const char *const *ours, MrPairs *options);
/* The same for the source of a mirror. As in Strimzi, it may also have security options. */
void client_add_source_config(Workers *workers, const Client *client, const char *where,
                              MrPairs *options);
/* Copies options, each behind a prefix. */
void options_add(MrArena *arena, const char *prefix, const MrPairs *from, MrPairs *to);

/* client-access.c */

/* Fills the map with the daemon's access to the client's Kafka. Returns NULL, or why there is none.
 * That text is empty if a Secret is missing, because the workers then wait for it too. */
const char *client_access(const Workers *workers, const Client *client, MrTree *access);

/* client-listener.c */

/* Warns if the client, with the `security` options of client_options(), cannot use the listener
 * that it names. Sets `listener_waits` until the Kafka's spec and each broker have that listener.
 * Only a Kafka of the workers' namespace is known. */
void client_check_listeners(Workers *workers, const Client *client, const char *where,
                            const MrPairs *security);

/* client-servers.c */

typedef struct NamedKafka {
        const MrResource *kafka; /* NULL: the server belongs to no Kafka of this namespace */
        int64_t port;
        bool is_internal; /* the service has only the ports of internal listeners */
        bool is_listed;   /* the addresses of all brokers take the place of the server */
} NamedKafka;

/* The servers as the workers reach them. Fails while a cluster of ours has no brokers. */
int client_servers(const Workers *workers, const Client *client, const char **ret,
                   MrError *err) _must_check_;
/* Whether two lists of servers, each written in its namespace, share a server or a cluster. */
bool client_servers_overlap(const Workers *workers, const char *ns_a, const char *a,
                            const char *ns_b, const char *b);
/* A set of keys for the servers. Two lists that share a key surely lead to one cluster, whereas an
 * overlap only makes that likely. With `facts`, a Kafka's service also stands for its brokers. */
MrPairs client_places(MrArena *arena, const MrFacts *facts, const char *ns, const char *servers);
/* Whether a new list of servers may lead to another cluster. `old` may be NULL. */
bool client_may_move(const MrFacts *facts, const char *ns, const char *old, const char *servers);
/* Warns if the options with this prefix have a heartbeat that is not below its session. `session`
 * is the default. */
#define CONSUMER_SESSION_MS 45000
void client_check_heartbeat(MrParts *parts, const char *where, const MrPairs *config,
                            const char *prefix, int64_t session);
/* Warns if `option`, a replication factor in the `config` at `where`, exceeds the brokers of a
 * Kafka in the workers' namespace. `usual` is its default. */
void client_check_factor(const Workers *workers, const Client *client, const char *where,
                         const MrPairs *config, const char *option, int64_t usual);
/* Reads the next server of a list and advances *list. */
NamedKafka client_next_kafka(const Workers *workers, const char **list);
/* Calls mr_parts_rely_on() if the first server is the service of a Kafka. */
void client_rely_on_kafka(const Workers *workers, const Client *client);
/* Warns of each address that Kafka's clients cannot read. `list` may be NULL. */
void client_check_servers(MrParts *parts, const char *where, const char *list);
/* For a client that verifies the names of its servers. */
void client_check_names(MrParts *parts, const char *where, const char *list);
