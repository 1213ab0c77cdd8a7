/* Checks the certificates from users' Secrets before they reach a broker. */

#include <string.h>

#include "certificates.h"
#include "plugins/common/in-force.h"
#include "plugins/kafka/listeners/listener.h"
#include "trusted.h"

/* Only these classes read trusted certificates, for listeners and for Keycloak. */
#define OAUTH_CLASSES "io.strimzi.kafka.oauth."

/* How many brokers present the listener's own certificate, and how many another. */
typedef struct Shown {
        size_t n_same, n_other;
} Shown;

static Shown shown_of(const KafkaCluster *cluster, const Listener *listener) {
        const KeyPairSecret *pair = listener->configuration->key_pair;
        const MrTree *view = mr_facts_view(cluster->facts, "tls");
        const char *endpoint = listener_endpoint(cluster->arena, listener);
        MrChain chain = mr_chain_read(
                cluster->arena, mr_facts_secret(cluster->facts, pair->secret, pair->certificate));
        Shown shown = {};

        for (size_t i = 0; chain.n > 0 && i < mr_tree_size(view); i++) {
                const char *digest = mr_tree_get_string(mr_tree_get(mr_tree_at(view, i), endpoint),
                                                        "certificate");
                if (mr_streq(digest, chain.items[0].digest))
                        shown.n_same++;
                else if (digest)
                        shown.n_other++;
        }
        return shown;
}

bool certificates_may_show_former(const KafkaCluster *cluster, const Listener *listener) {
        const char *own = listener_key_pair_file(cluster->arena, listener),
                   *key = listener_key(cluster->arena, listener_id(cluster->arena, listener),
                                       "ssl.keystore.location");

        IN_FORCE_EACH (one, cluster->facts, cluster->resource) {
                const char *file = strrchr(in_force_get(&one, key) ?: "", '/');
                if (file && mr_starts_with(file, "/listener-") != (own != NULL))
                        return true;
        }
        return own &&
               (!mr_facts_view(cluster->facts, "tls") || shown_of(cluster, listener).n_other > 0);
}

static void replace_files(MrParts *parts, const char *name, const char *content) {
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                MrPart *part = mr_parts_edit(parts, i);
                if (part->kind == MR_PART_FILE && mr_streq(part->file.name, name))
                        part->file.content = content;
        }
}

/* If brokers show the certificate already, there is no better one to keep, and rolls must go on. */
static bool is_refused(const KafkaCluster *cluster, const Listener *listener,
                       MrPairVerdict verdict) {
        return verdict.faults && !(verdict.is_loadable && shown_of(cluster, listener).n_same > 0);
}

bool certificates_hold_pair(const KafkaCluster *cluster, const Listener *listener) {
        const KeyPairSecret *pair = listener->configuration->key_pair;

        return !mr_facts_secret(cluster->facts, pair->secret, pair->certificate) ||
               !mr_facts_secret(cluster->facts, pair->secret, pair->key) ||
               is_refused(cluster, listener,
                          key_pair_check(cluster->arena, cluster->facts, pair, MR_TLS_SERVER));
}

static void check_pair(const KafkaCluster *cluster, const Listener *listener, size_t i,
                       MrParts *parts) {
        MrArena *arena = cluster->arena;
        const KeyPairSecret *pair = listener->configuration->key_pair;
        MrPairVerdict verdict = key_pair_check(arena, cluster->facts, pair, MR_TLS_SERVER);
        const char *where = mr_arena_strf(
                arena, "spec.kafka.listeners[%zu].configuration.brokerCertChainAndKey", i);

        if (verdict.faults && !is_refused(cluster, listener, verdict))
                mr_parts_warn(parts, "UnusableKey",
                              "%s: clients refuse %s of the Secret %s, because %s; write a new one",
                              where, pair->certificate, pair->secret, verdict.faults);
        else if (verdict.faults)
                replace_files(parts, listener_key_pair_file(arena, listener),
                              key_pair_refuse(parts, where, pair, verdict.faults));
}

void certificates_check(const KafkaCluster *cluster, MrParts *parts) {
        const MrList *listeners = &cluster->spec->kafka->listeners;

        for (size_t i = 0; i < listeners->n && !cluster->resource->is_deleted; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (listener_key_pair_file(cluster->arena, listener))
                        check_pair(cluster, listener, i, parts);
        }
        trusted_certificates_narrow((TrustedOwner){cluster->resource, OAUTH_CLASSES},
                                    cluster->facts, parts);
}
