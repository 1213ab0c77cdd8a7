#pragma once

/* The Kafka operand: clusters (Kafka), their pools (KafkaNodePool) and users (KafkaUser). This
 * header holds the structs the field tables fill. */

#include "desired.h"
#include "operand.h"

#include "inherited.h"
#include "plugins/common/java/jmx.h"
#include "plugins/common/java/logging.h"
#include "plugins/common/java/metrics.h"
#include "plugins/common/nodes/rack.h"
#include "plugins/common/nodes/storage.h"
#include "sdk/java.h"
#include "secret-keys.h"

typedef enum ListenerTrait {
        LISTENER_INSIDE = 1 << 0,       /* it is for clients within the platform */
        LISTENER_OWN_SERVICES = 1 << 1, /* one for the bootstrap, and one for each broker */
        LISTENER_ROUTED = 1 << 2,       /* a router tells those apart by host name, on port 443 */
        LISTENER_ADMITTED = 1 << 3,     /* that router reports which host it has admitted */
        LISTENER_BALANCED = 1 << 4,     /* each has a load balancer */
        LISTENER_MACHINE_PORT = 1 << 5, /* each has a port of every machine */
        LISTENER_HAS_CLASS = 1 << 6,    /* configuration.class chooses a controller */
        LISTENER_NEEDS_TLS = 1 << 7,
        LISTENER_NEEDS_HOSTS = 1 << 8,
        LISTENER_NEEDS_GATEWAY = 1 << 9,
        /* The Service itself leads clients in, with no router in front of it. */
        LISTENER_EXPOSED = LISTENER_BALANCED | LISTENER_MACHINE_PORT,
        LISTENER_OUTSIDE = LISTENER_ROUTED | LISTENER_EXPOSED,
} ListenerTrait;

/* A row of the table in listener-types.c. */
typedef struct ListenerType {
        const char *name;
        unsigned traits;
        MrReach reach;
        MrRouting routing;
} ListenerType;

typedef enum AuthenticationType {
        AUTHENTICATION_TLS,
        AUTHENTICATION_SCRAM_SHA_512,
        AUTHENTICATION_OAUTH,
        AUTHENTICATION_CUSTOM,
} AuthenticationType;

/* Authentication of type oauth: token validation, user names and the server connection. */
typedef struct OAuth {
        int has_bearer, has_plain;
        const char *client_id, *issuer, *claim_check, *scope, *audience;
        SecretKey *client_secret;
        int is_jwt, checks_type, checks_audience, checks_issuer, ignores_key_use;
        const char *keys_uri, *introspection_uri, *user_info_uri, *token_uri;
        int64_t refresh_sec, expiry_sec, pause_sec, session_sec;
        const char *token_location, *valid_token_type;
        const char *name_claim, *name_prefix, *fallback_claim, *fallback_prefix;
        const char *groups_claim, *groups_delimiter;
        int skips_host_name, has_metrics, fails_fast, has_accept_header;
        int64_t connect_sec, read_sec, retries, retry_pause_ms;
        MrList trusted; /* of TrustedCertificate */
} OAuth;

typedef struct ListenerAuthentication {
        int type;
        int sasl;
        MrPairs config;
        MrList secrets; /* of SecretKey */
        OAuth oauth;
        MrUnread unread;
} ListenerAuthentication;

typedef struct ListenerBootstrap {
        const char *host;
        int64_t node_port;
        MrStrings alternative_names;
        const char *load_balancer_ip;
        MrStrings external_ips;
        MrPairs annotations, labels;
} ListenerBootstrap;

typedef struct ListenerBroker {
        int64_t id;
        const char *advertised_host;
        int64_t advertised_port;
        const char *host;
        int64_t node_port;
        const char *load_balancer_ip;
        MrStrings external_ips;
        MrPairs annotations, labels;
} ListenerBroker;

typedef struct ListenerConfiguration {
        KeyPairSecret *key_pair;
        ListenerBootstrap *bootstrap;
        MrList brokers; /* of ListenerBroker */
        const char *host_template, *advertised_host_template, *advertised_port_template;
        int64_t max_connections;
        int64_t max_connection_creation_rate;
        int creates_bootstrap, uses_service_domain, publishes_not_ready, allocates_node_ports;
        const char *class;
        int traffic_policy, family_policy, address_type;
        MrStrings source_ranges, families, finalizers;
        MrPairs annotations_template, labels_template;
        MrList parents; /* of ListenerParent */
} ListenerConfiguration;

typedef struct ListenerParent {
        const char *kind, *group, *name, *ns, *section;
        int64_t port;
} ListenerParent;

/* An allowed peer is a network or a set of pods. */
typedef struct PeerNetwork {
        const char *cidr;
        MrStrings except;
} PeerNetwork;

typedef struct PeerExpression {
        const char *key, *operator;
        MrStrings values;
} PeerExpression;

typedef struct PeerSelector {
        MrPairs labels;
        MrList expressions; /* of PeerExpression */
} PeerSelector;

typedef struct ListenerPeer {
        PeerNetwork *network;
        PeerSelector *namespaces, *pods;
} ListenerPeer;

typedef struct Listener {
        const char *name;
        int64_t port;
        int type; /* an index of listener_types[] */
        int tls;
        ListenerAuthentication *authentication;
        ListenerConfiguration *configuration;
        MrList peers;          /* of ListenerPeer */
        const char *inherited; /* not a field: its name from spec.inherited, or NULL */
        const char *kept; /* not a field: an earlier name in Kafka, or NULL; see listeners/ids.h */
} Listener;

typedef enum AuthorizationType {
        AUTHORIZATION_SIMPLE,
        AUTHORIZATION_CUSTOM,
        AUTHORIZATION_OPA,
        AUTHORIZATION_KEYCLOAK,
} AuthorizationType;

typedef struct Authorization {
        int type;
        const char *authorizer_class;
        MrStrings super_users;
        int has_admin_api;
        /* For Keycloak and Open Policy Agent. */
        const char *client_id, *token_uri, *url;
        int delegates, always_latest, allows_on_error;
        int64_t refresh_sec, pool_size, idle_sec, gc_sec;
        int64_t cache_initial, cache_max, expire_ms;
        int skips_host_name, has_metrics, has_accept_header;
        int64_t connect_sec, read_sec, retries;
        MrList trusted; /* of TrustedCertificate */
} Authorization;

typedef enum QuotasType {
        QUOTAS_KAFKA,
        QUOTAS_STRIMZI,
} QuotasType;

typedef struct Quotas {
        int type;
        int64_t producer_byte_rate, consumer_byte_rate, request_percentage;
        double controller_mutation_rate;
        int64_t min_available_bytes;
        double min_available_ratio;
        MrStrings excluded;
} Quotas;

/* spec.kafka.tieredStorage */
typedef struct StorageManager {
        const char *class_name;
        const char *class_path;
        MrPairs config;
} StorageManager;

typedef struct TieredStorage {
        int type;
        StorageManager *manager;
} TieredStorage;

/* spec.kafka */
typedef struct KafkaServer {
        const char *version;
        const char *metadata_version;
        int64_t replicas;
        MrList listeners; /* of Listener */
        MrPairs config;
        Storage *storage;
        Authorization *authorization;
        JavaOptions *jvm;
        Resources *resources;
        Logging *logging;
        Metrics *metrics;
        Jmx *jmx;
        Rack *rack;
        Quotas *quotas;
        TieredStorage *tiered;
        MrUnread unread;
        const MrTree *not_yet;
} KafkaServer;

#define LISTENER_EACH(one, server)                                                                 \
        for (const Listener *one = (server)->listeners.items;                                      \
             one && one < (const Listener *) (server)->listeners.items + (server)->listeners.n;    \
             one++)

/* spec.clusterCa, spec.clientsCa */
typedef enum ExpirationPolicy {
        EXPIRATION_RENEW_CERTIFICATE,
        EXPIRATION_REPLACE_KEY,
} ExpirationPolicy;

typedef enum AuthorityType {
        AUTHORITY_BUILT_IN,
        AUTHORITY_CERT_MANAGER,
} AuthorityType;

typedef struct IssuerRef {
        const char *name, *kind, *group;
} IssuerRef;

typedef struct CertificateRef {
        const char *secret, *key;
} CertificateRef;

typedef struct CertManager {
        IssuerRef *issuer;
        CertificateRef *certificate;
} CertManager;

typedef struct CertificateAuthority {
        int type;
        CertManager *cert_manager;
        int generate;
        int64_t validity_days;
        int64_t renewal_days;
        int expiration_policy;
        int goes_with_cluster;
} CertificateAuthority;

typedef struct KafkaSpec {
        KafkaServer *kafka;
        const MrTree *zookeeper; /* NULL: KRaft */
        Inherited *inherited;
        CertificateAuthority *cluster_ca;
        CertificateAuthority *clients_ca;
        MrUnread unread;
        MrStrings maintenance_windows;
        const MrTree *not_yet;
        struct Teams *teams; /* from an annotation; NULL: it has none */
} KafkaSpec;

typedef struct PoolSpec {
        int64_t replicas;
        MrStrings roles;
        Storage *storage;
        JavaOptions *jvm;
        Resources *resources;
        MrUnread unread;
} PoolSpec;

#define TOPIC_KIND "KafkaTopic"
#define USER_KIND "KafkaUser"
#define PRINCIPAL_BUILDER "principal.builder.class"

extern const MrKind kafka_kind, pool_kind;
/* Rows of objects that nothing reads from a struct yet. */
extern const MrField kafka_template_fields[], pool_template_fields[];
extern const MrField entity_operator_fields[], cruise_control_fields[], kafka_exporter_fields[],
        jmx_trans_fields[];
/* The fields of spec.kafka.listeners[], and the checks of one listener and of the list. */
extern const MrField listener_fields[];
extern const MrField listener_configuration_fields[], listener_bootstrap_fields[],
        listener_broker_fields[];
extern const MrField listener_authentication_fields[];
extern const MrEnum listener_type_words[];
extern const ListenerType listener_types[];
int listener_rule(const void *object, MrError *err);
int listeners_check(const MrList *listeners, MrError *err);
void old_forms_explain(const MrTree *document, MrTree *warnings, MrError *err);

extern const MrField authorization_fields[];
int authorization_rule(const void *object, MrError *err);
int oauth_rule(const OAuth *oauth, MrError *err);
extern const MrField quotas_fields[];
int quotas_rule(const void *object, MrError *err);
extern const MrField tiered_storage_fields[];
int tiered_storage_rule(const void *object, MrError *err);

bool listener_has(const Listener *listener, AuthenticationType type);
bool listener_is_anonymous(const Listener *listener); /* it asks for no login */
/* Whether the type has any of these traits. The second is false for an unknown name. */
static inline bool listener_is(const Listener *listener, unsigned traits) {
        return listener_types[listener->type].traits & traits;
}
bool listener_type_has(const char *name, unsigned traits);

#define REASON_NOT_SUPPORTED "NotSupported"
