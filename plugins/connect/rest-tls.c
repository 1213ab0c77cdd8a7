#include "rest-tls.h"

#include <string.h>

#include "internal/authorities.h"
#include "internal/effects.h"
#include "internal/peers.h"
#include "sdk/environment.h"
#include "sdk/login.h"
#include "sdk/owner.h"
#include "sdk/secret-notes.h"
#include "sdk/spelling.h"
#include "strays.h"
#include "tags.h"

#define SSL "listeners.https.ssl."
#define KEY_STORE "rest.jks"
#define TRUST_STORE "rest-ca.jks"
#define AUTHORITY "rest-ca"
#define TRUST "rest-trust"
#define TRUST_KEY "rest-ca.crt"
/* The API has no roles, so administrators and the daemon share this certificate. */
#define ADMIN "admin"
#define VALIDITY_DAYS 365

static bool is_typo(const MrPair *pair) {
        if (mr_streq(pair->key, REST_TLS_ANNOTATION))
                return !mr_is_word(pair->value, "true") && !mr_is_word(pair->value, "false");
        return mr_is_spelled_like(pair->key, REST_TLS_ANNOTATION);
}

int rest_tls_check(const MrResource *resource, MrError *err) {
        for (size_t i = 0; !resource->is_deleted && i < resource->annotations.n; i++) {
                const MrPair *pair = &resource->annotations.items[i];
                if (!is_typo(pair))
                        continue;
                _cleanup_free_ char *path = mr_strf("metadata.annotations[\"%s\"]", pair->key);
                return mr_fail(err, MR_INVALID, path,
                               "this does not say whether the REST API needs a certificate; "
                               "write " REST_TLS_ANNOTATION " with \"true\" or \"false\"");
        }
        return 0;
}

/* --- what the workers run with */

static const MrTree *settings_of(const MrNodeFact *fact) {
        return fact ? fact->settings ?: fact->applied : NULL;
}

static bool serves(const MrNodeFact *fact) {
        return mr_starts_with(mr_tree_get_string(settings_of(fact), "listeners") ?: "", "https:");
}

/* A worker that does not run gets its stores before it starts. */
static bool lacks_stores(const MrNodeFact *fact) {
        return fact && fact->settings && !mr_tree_get(fact->settings, SSL "keystore.location");
}

RestTls rest_tls_of(const Workers *workers) {
        const MrResource *resource = workers->resource;
        RestTls tls = {
                workers,
                mr_is_word(mr_pairs_get(&resource->annotations, REST_TLS_ANNOTATION), "true")};
        const MrNodeFact *fact;

        for (size_t i = 0; (fact = mr_facts_next_node_of(workers->facts, resource, &i));) {
                tls.n_without_stores += lacks_stores(fact);
                tls.n_serving += serves(fact);
        }
        return tls;
}

/* Until an adoption has ended, another supervisor's workers may run, or come back. */
static bool is_to_serve(const RestTls *tls, const MrNodeFact *fact) {
        return tls->is_asked &&
               (serves(fact) || (tls->n_without_stores == (size_t) lacks_stores(fact) &&
                                 !mr_has_effect(tls->workers->facts, tls->workers->parts,
                                                MR_EFFECT_FOREIGN_NODES)));
}

bool rest_tls_is_served(const RestTls *tls, const char *node) {
        const MrNodeFact *fact = mr_facts_node(tls->workers->facts, node);

        return settings_of(fact) ? serves(fact) : is_to_serve(tls, fact);
}

/* --- secrets */

static const char *secret_of(const Workers *workers, const char *suffix) {
        return mr_arena_strf(workers->arena, "%s-%s", workers->group, suffix);
}

static const char *secret_of_node(const Workers *workers, const char *node) {
        return mr_arena_strf(workers->arena, "%s-rest", node);
}

static MrCertificate certificate_of(const Workers *workers, const char *name, const char *role) {
        MrTags tags =
                cluster_tags(workers->arena, workers->resource, NULL, workers->kind->component);

        return (MrCertificate){.name = name,
                               .authority = secret_of(workers, AUTHORITY),
                               .key_prefix = role,
                               .common_name = role,
                               .validity_days = VALIDITY_DAYS,
                               .renewal_days = cluster_renewal_days(VALIDITY_DAYS),
                               .labels = tags.labels,
                               .tags = tags};
}

static void add_certificate(const Workers *workers, MrCertificate certificate) {
        mr_parts_add(workers->parts,
                     (MrPart){.kind = MR_PART_CERTIFICATE, .certificate = certificate});
}

static void add_authority(const Workers *workers) {
        MrCertificate authority = certificate_of(workers, secret_of(workers, AUTHORITY), AUTHORITY);
        MrTrust trust = {.name = secret_of(workers, TRUST),
                         .key = TRUST_KEY,
                         .authority = authority.name,
                         .renewal_days = authority.renewal_days,
                         .labels = authority.labels,
                         .tags = authority.tags};

        authority.authority = NULL;
        authority.key_prefix = "ca";
        authority.validity_days = MR_AUTHORITY_DAYS;
        authority.with_pkcs12 = true;
        add_certificate(workers, authority);
        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_TRUST, .trust = trust});
}

/* From Kafka 4.0 on, a worker refuses requests for any other name. "localhost" is for tunnels. */
static void add_worker_certificate(const Workers *workers, const char *node) {
        MrCertificate certificate =
                certificate_of(workers, secret_of_node(workers, node), "worker");
        MrArena *arena = workers->arena;

        mr_strings_add(arena, &certificate.names, mr_arena_strf(arena, "@{addr:%s}", node));
        mr_strings_add(arena, &certificate.names, "localhost");
        if (java_is_in_container(workers->facts))
                cluster_add_service_names(
                        arena, workers->facts, &certificate.names,
                        mr_arena_strf(arena, "%s%s", workers->group, workers->kind->api_suffix),
                        workers->resource->ns);
        add_certificate(workers, certificate);
}

static bool has_made(const Workers *workers, const char *secret) {
        MrPairs notes = mr_facts_secret_notes(workers->facts, secret, workers->arena);

        return mr_streq(mr_pairs_get(&notes, MR_OWNER_NOTE),
                        mr_owner_key(workers->arena, workers->resource));
}

static void retire_surplus(const Workers *workers) {
        for (int64_t i = workers->spec->replicas;; i++) {
                const char *name = secret_of_node(workers, workers_node(workers, i));
                if (!has_made(workers, name))
                        return;
                mr_parts_add(workers->parts,
                             (MrPart){.kind = MR_PART_RETIRED_SECRET, .secret = {.name = name}});
        }
}

/* They outlast the annotation, so the files of administrators still work when it returns. */
void rest_tls_add_secrets(const RestTls *tls) {
        const Workers *workers = tls->workers;

        if (!tls->is_asked && tls->n_serving == 0 &&
            !has_made(workers, secret_of(workers, AUTHORITY)))
                return;
        add_authority(workers);
        add_certificate(workers, certificate_of(workers, secret_of(workers, ADMIN), ADMIN));
        for (int64_t i = 0; i < workers->spec->replicas; i++)
                add_worker_certificate(workers, workers_node(workers, i));
        retire_surplus(workers);
}

/* --- a worker */

/* Kafka passes these options to Jetty, which reads no PEM, and never reloads. */
static void add_stores(const Workers *workers, const char *node, MrPairs *options,
                       Workspace *space) {
        static const MrPair ssl[] = {
                /* Empty means the default. Without it, Kafka 4.2.0 crashes (KAFKA-20572). */
                {SSL "cipher.suites", ""},
                {SSL "client.auth", "required"},
                {SSL "keystore.location", KEY_STORE},
                {SSL "keystore.password", ""},
                {SSL "truststore.location", TRUST_STORE},
        };
        MrArena *arena = workers->arena;
        MrFile own = {.node = node,
                      .name = "rest.pem",
                      .content = mr_arena_strf(arena, "@{secret:%s/worker.pem}",
                                               secret_of_node(workers, node)),
                      .shows = MR_SHOWS_CERTIFICATE},
               trust = {.node = node,
                        .name = TRUST_KEY,
                        .content = mr_arena_strf(arena, "@{secret:%s/" TRUST_KEY "}",
                                                 secret_of(workers, TRUST)),
                        .shows = MR_SHOWS_TRUST};

        for (size_t i = 0; i < MR_ELEMENTS(ssl); i++)
                mr_pairs_set(arena, options, ssl[i].key, ssl[i].value);
        workspace_add_store(space, KEY_STORE, own);
        workspace_add_store(space, TRUST_STORE, trust);
}

void rest_tls_configure(const RestTls *tls, const char *node, MrPairs *options, Workspace *space) {
        const MrNodeFact *fact = mr_facts_node(tls->workers->facts, node);

        mr_pairs_set(tls->workers->arena, options, "listeners",
                     is_to_serve(tls, fact) ? "https://:@{bind:" REST_ENDPOINT "}"
                                            : "http://:@{bind:" REST_ENDPOINT "}");
        if (tls->is_asked || tls->n_serving > (size_t) serves(fact))
                add_stores(tls->workers, node, options, space);
}

/* The certificate then says who may call, so its holder needs no particular account. */
void rest_tls_admit_holders(const RestTls *tls) {
        const Workers *workers = tls->workers;
        MrStrings peers = {};

        if (!tls->is_asked || java_is_in_container(workers->facts))
                return;
        for (int64_t i = 0; i < workers->spec->replicas; i++)
                if (!rest_tls_is_served(tls, workers_node(workers, i)))
                        return;
        mr_strings_add(workers->arena, &peers, MR_PEER_OWN_MACHINES);
        workers_guard_api(workers, peers);
}

/* --- the probe */

void rest_tls_look(const RestTls *tls, MrProbe *probe) {
        const Workers *workers = tls->workers;
        MrStrings plain = {};

        for (size_t i = 0; i < probe->nodes.n; i++)
                if (!rest_tls_is_served(tls, probe->nodes.items[i]))
                        mr_strings_add(workers->arena, &plain, probe->nodes.items[i]);
        if (tls->is_asked && plain.n > 0)
                mr_parts_warn(workers->parts, "RestApiOpen",
                              "the REST API takes requests without a certificate until all workers "
                              "have restarted with TLS");
        if (!tls->is_asked && tls->n_serving > 0 && !workers->resource->is_deleted)
                mr_parts_warn(
                        workers->parts, "RestApiOpen",
                        "the REST API will take requests without a certificate, so any client that "
                        "reaches it can read and change connectors; to keep it closed, set "
                        "the annotation " REST_TLS_ANNOTATION "=true");
        if (plain.n == probe->nodes.n)
                return;
        probe->secret = secret_of(workers, ADMIN);
        probe->secret_prefix = ADMIN;
        probe->authority = secret_of(workers, TRUST);
        probe->authority_key = TRUST_KEY;
        for (size_t i = 0; i < plain.n; i++)
                mr_strings_add(workers->arena, &probe->also,
                               mr_arena_strf(workers->arena, MR_LOGIN_PLAIN "%s", plain.items[i]));
}
