/* What keeps a relocation from beginning. */

#include "plugins/kafka/cluster/relocation.h"

#include <inttypes.h>
#include <string.h>

#include "environment.h"
#include "inline-secrets.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/cluster/templates.h"
#include "plugins/kafka/health/starts.h"
#include "plugins/kafka/listeners/outer.h"
#include "plugins/kafka/quorum/removed-controllers.h"
#include "plugins/kafka/rebalance/layout.h"
#include "relocation.h"
#include "sdk/chain.h"

#define CERTIFICATE_DAYS 30

typedef struct Problems {
        MrArena *arena;
        MrStrings *texts;
} Problems;

_printf_(2, 3) static void add(Problems problems, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        if (!mr_strings_has(problems.texts, text))
                mr_strings_add(problems.arena, problems.texts,
                               mr_arena_strdup(problems.arena, text));
}

/* --- one side */

static bool has_issuer(const CertificateAuthority *spec) {
        return spec && spec->type == AUTHORITY_CERT_MANAGER;
}

static void check_either(const KafkaCluster *cluster, Problems p) {
        const MrPairs *annotations = &cluster->resource->annotations;

        if (!cluster->is_kraft || cluster->migration.is_active)
                add(p, "it uses ZooKeeper; migrate it to KRaft with 'millctl migrate'");
        else if (!cluster->is_dynamic)
                add(p, "its quorum is static; use Kafka 4.1 or newer, and for a running cluster "
                       "the annotation millrace.io/quorum=dynamic");
        else if (mr_environment(cluster->facts)->has_services && outer_kind(cluster) == OUTER_NONE)
                add(p, "the other side cannot reach its nodes; set the annotation " OUTER_ANNOTATION
                       " to " OUTER_KINDS);
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (storage_volume_at(cluster->nodes[i].storage, cluster->nodes[i].metadata)
                            ->type == STORAGE_EPHEMERAL)
                        add(p, "its storage is ephemeral; use pools with persistent storage");
        if (!inherited_is_secured(cluster))
                add(p, "its nodes use inherited listeners; " SECURE_FIRST);
        if (has_issuer(cluster->spec->cluster_ca) || has_issuer(cluster->spec->clients_ca))
                add(p, "an issuer signs its certificates; use generated CAs for the relocation");
        if (mr_pairs_get(annotations, MR_PROCEDURE_ANNOTATION))
                add(p, "it has the annotation " MR_PROCEDURE_ANNOTATION
                       "; run 'millctl procedure resume'");
        if (mr_pairs_get(annotations, MR_PAUSE_ANNOTATION) &&
            !mr_streq(mr_pairs_get(annotations, MR_PAUSE_ANNOTATION), "false"))
                add(p, "it is paused; run 'millctl resume'");
}

static void check_reference(const KafkaCluster *cluster, const char *kind, const char *name,
                            const MrTree *keys, Problems p) {
        const bool is_secret = mr_streq(kind, "Secret");
        const MrStrings has = is_secret ? mr_facts_secret_keys(cluster->facts, name, cluster->arena)
                                        : (MrStrings){};
        const char *key;

        if (has.n == 0 && !mr_facts_resource(cluster->facts, kind, name))
                return add(p, "it lacks the %s %s; create it there", kind, name);
        for (size_t i = 0; (key = mr_tree_key(keys, i)); i++)
                if (is_secret ? !mr_strings_has(&has, key)
                              : !mr_facts_config(cluster->facts, name, key))
                        add(p, "its %s %s lacks the key %s; add it", kind, name, key);
}

static bool comes_with_cluster(const KafkaCluster *cluster, const char *name) {
        return mr_starts_with(name, cluster->resource->name) &&
               mr_matches(
                       name + strlen(cluster->resource->name),
                       "-((cluster|clients)-ca-cert|cluster-operator-certs|trustbundle|kafka-jmx)");
}

/* A platform may notice that one is missing only when a node starts. */
static void check_references(const KafkaCluster *cluster, Problems p) {
        _cleanup_(mr_tree_freep) MrTree *found = mr_tree_new_map();

        mr_find_references(mr_tree_find(cluster->resource->tree, "spec.kafka", false), found);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrResource *pool = kafka_node_pool(cluster, &cluster->nodes[i]);
                mr_find_references(pool ? mr_tree_get(pool->tree, "spec") : NULL, found);
        }
        for (size_t i = 0; i < mr_tree_size(found); i++) {
                const MrTree *names = mr_tree_at(found, i);
                for (size_t k = 0; k < mr_tree_size(names); k++)
                        if (!comes_with_cluster(cluster, mr_tree_key(names, k)))
                                check_reference(cluster, mr_tree_key(found, i),
                                                mr_tree_key(names, k), mr_tree_at(names, k), p);
        }
}

/* A hand-over carries only what millrace has generated. */
static void check_own_authority(const KafkaCluster *cluster, const CertificateAuthority *spec,
                                const char *suffix, Problems p) {
        if (!spec || spec->generate != 0 || has_issuer(spec))
                return;
        const char *name = relocation_secret(cluster, suffix),
                   *public = mr_arena_strf(cluster->arena, "%s-cert", name);
        const MrSigner signer = {mr_facts_secret(cluster->facts, public, "ca.crt"),
                                 mr_facts_secret(cluster->facts, name, "ca.key")};
        const char *fault =
                signer.chain && signer.key ? mr_signer_check(cluster->arena, signer).fault : NULL;

        if (!signer.chain)
                add(p, "it lacks the Secret %s with the ca.crt of your CA; create it there",
                    public);
        if (!signer.key)
                add(p, "it lacks the Secret %s with the ca.key of your CA; create it there", name);
        if (fault)
                add(p, "its CA %s cannot sign: %s; use the source's certificate and key", name,
                    fault);
}

static void check_target(const KafkaCluster *cluster, Problems p) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        const bool is_closed = mr_environment(cluster->facts)->has_services &&
                               outer_kind(cluster) != OUTER_ROUTABLE;

        check_references(cluster, p);
        check_own_authority(cluster, cluster->spec->cluster_ca, "-cluster-ca", p);
        check_own_authority(cluster, cluster->spec->clients_ca, "-clients-ca", p);
        for (size_t i = 0; is_closed && i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (listener_is(listener, LISTENER_INSIDE))
                        add(p,
                            "clients outside cannot reach its listener %s; give that a type such "
                            "as route or loadbalancer",
                            listener->name);
        }
        HOLDER_EACH (holder, cluster->holders)
                if (!holder->fact && (relocation_phase(cluster) == RELOCATION_WAITING ||
                                      mr_claim_handed_over(cluster->facts, holder->claim)))
                        add(p,
                            "its claim %s is from an earlier cluster or relocation; unless it has "
                            "the only copy of messages, delete this Kafka, then its claims, and "
                            "apply it again",
                            holder->claim);
}

/* Of all faults, only the expiry depends on the time. */
static bool expires_soon(const KafkaCluster *cluster, const char *secret, const char *key) {
        const MrKeyPair pair = {mr_facts_secret(cluster->facts, secret, key)};
        const int64_t now = mr_facts_now(cluster->facts),
                      limit = now + INT64_C(86400) * CERTIFICATE_DAYS;

        return !mr_streq(mr_key_pair_check(cluster->arena, pair, now).faults,
                         mr_key_pair_check(cluster->arena, pair, limit).faults);
}

static bool has_key_like(const KafkaCluster *cluster, const char *suffix, const char *pattern) {
        MrStrings keys = mr_facts_secret_keys(cluster->facts, relocation_secret(cluster, suffix),
                                              cluster->arena);

        for (size_t i = 0; i < keys.n; i++)
                if (mr_matches(keys.items[i], pattern))
                        return true;
        return false;
}

static void check_certificates(const KafkaCluster *cluster, Problems p) {
        static const char *const authorities[] = {"-cluster-ca", "-clients-ca"};
        bool is_old =
                expires_soon(cluster, relocation_secret(cluster, "-cluster-ca-cert"), "ca.crt");

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                is_old =
                        is_old || expires_soon(cluster, node->name,
                                               mr_arena_strf(cluster->arena, "%s.crt", node->name));
        if (is_old)
                add(p,
                    "its certificates expire within %d days; raise validityDays, or renew "
                    "them with the annotation strimzi.io/force-renew",
                    CERTIFICATE_DAYS);
        for (size_t i = 0; i < MR_ELEMENTS(authorities); i++)
                if (has_key_like(cluster, authorities[i], "ca-.*\\.key"))
                        add(p, "the key of %s is being replaced; let that end",
                            relocation_secret(cluster, authorities[i]));
        /* A generated CA keeps its former certificate only while nodes use it. */
        if ((!cluster->spec->cluster_ca || cluster->spec->cluster_ca->generate != 0) &&
            has_key_like(cluster, "-cluster-ca-cert", "ca-.*\\.crt"))
                add(p, "its nodes get certificates from a new CA key; let that end");
}

static void check_nodes(const KafkaCluster *cluster, const MrHealth *health, Problems p) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                if (!starts_is_working(cluster, health, i))
                        add(p, "%s is not ready: %s", node->name,
                            mr_waiting(cluster->parts, MR_GATE_READY, node->name)->message);
                else if (!outer_is_in_force(cluster, node))
                        add(p, "its nodes restart for their new addresses; let that end");
        }
        if (cluster->n_leftovers > 0)
                add(p, "%s is in no pool; put it back, or let its removal end",
                    cluster->leftovers[0].name);
}

static void warn_of_next_upgrade(const KafkaCluster *cluster, MrParts *parts) {
        _cleanup_buf_ MrBuf ids = {};

        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller)
                        mr_buf_printf(&ids, "%s%s", ids.size > 0 ? ", " : "",
                                      kafka_id_text(cluster, cluster->nodes[i].id));
        if (ids.size > 0 && !look_may_unregister_controllers(cluster))
                mr_parts_warn(parts, REMOVED_CONTROLLERS_REASON,
                              "Kafka will remember its controllers, so the next upgrade cannot "
                              "raise the metadata version by itself. Upgrade to Kafka 4.4 before "
                              "the move. Otherwise, %s",
                              removed_controllers_remedy(cluster, ids.data));
}

static void check_source(const KafkaCluster *cluster, const MrDesired *out, Problems p) {
        const MrUnderWay *work = mr_work_declared(cluster->parts);
        const Relocation *r = cluster->relocation;

        check_nodes(cluster, &out->health, p);
        check_certificates(cluster, p);
        warn_of_next_upgrade(cluster, out->parts);
        if (work || cluster->is_adopting)
                add(p, "%s", kafka_forbidden(cluster, MR_CHANGE_SUPERVISOR) ?: work->work->reason);
        if (cluster->view->reassignments.n > 0)
                add(p, "partitions are being reassigned; let that end");
        /* A take-back removes all throttles, because it cannot tell whose they are. */
        MR_EACH (broker, cluster->view->rates)
                if (!work && mr_tree_size(broker->tree) > 0)
                        add(p, "broker %s has a throttle; delete its rates with kafka-configs.sh",
                            broker->key);
        if (mr_pairs_get(&cluster->resource->annotations, "millrace.io/namespaces") ||
            mr_tree_find(cluster->resource->tree,
                         "spec.entityOperator.userOperator.watchedNamespace", false))
                add(p, "it accepts users from other namespaces, whose Secrets cannot be handed "
                       "over; move those users into its own namespace");
        if (r->foreign.n + r->foreign_voters > 0)
                add(p, "Kafka has nodes that are in no pool; remove them");
        if (cluster->is_kraft && r->id && !r->is_seen)
                add(p, "Kafka cannot be read: %s", cluster->view->error ?: "it has no quorum");
}

MrStrings relocation_problems(const KafkaCluster *cluster, const MrDesired *out) {
        MrStrings texts = {};
        Problems p = {cluster->arena, &texts};

        check_either(cluster, p);
        if (relocation_is_target(cluster))
                check_target(cluster, p);
        else
                check_source(cluster, out, p);
        return texts;
}

/* --- both sides */

static void compare_terms(const Side *source, const Side *target, const MrTree *keys, Problems p) {
        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                const char *key = mr_tree_key(keys, i),
                           *from = mr_tree_get_string(source->terms, key),
                           *to = mr_tree_get_string(target->terms, key);
                const char *from_text = mr_tree_get_string(source->values, key) ?: from,
                           *to_text = mr_tree_get_string(target->values, key) ?: to;
                if (!mr_streq(from, to))
                        add(p, "%s is %s at the source, and %s at the target; make them equal", key,
                            from_text ?: "absent", to_text ?: "absent");
        }
}

static void add_problems(const Side *side, const char *name, Problems p) {
        for (size_t i = 0; i < mr_tree_size(side->problems); i++)
                add(p, "the %s: %s", name, mr_tree_string(mr_tree_at(side->problems, i)) ?: "");
}

void relocation_compare(const Side *source, const Side *target, MrArena *arena,
                        MrStrings *blockers) {
        Problems p = {arena, blockers};

        add_problems(source, "source", p);
        add_problems(target, "target", p);
        compare_terms(source, target, source->terms, p);
        compare_terms(source, target, target->terms, p);
        for (size_t i = 0; i < mr_tree_size(source->names); i++) {
                const char *name = mr_tree_string(mr_tree_at(source->names, i));
                if (name && !mr_tree_has_string(target->names, name))
                        add(p,
                            "the target lacks the bootstrap name %s; add it to "
                            "configuration.bootstrap of a "
                            "listener, as the host of a route or ingress, or else to "
                            "alternativeNames",
                            name);
        }
        MR_EACH (node, target->nodes) {
                MR_EACH (old, source->nodes)
                        if (old->id.value == node->id.value)
                                add(p,
                                    "both sides have the node id %" PRId64 "; delete the target's "
                                    "pools, and apply them with other ids in the annotation "
                                    "strimzi.io/next-node-ids",
                                    node->id.value);
                if ((node->is_broker && !node->replication) ||
                    (node->is_controller && !node->control))
                        add(p, "%s has no address yet; see 'millctl describe' at the target",
                            node->name);
        }
}

void relocation_check_room(const KafkaCluster *cluster, MrTree *status, MrStrings *blockers) {
        const Side *target = &cluster->relocation->peer;
        const size_t n = side_count_brokers(target);
        Problems p = {cluster->arena, blockers};
        int64_t bytes = 0;
        Layout layout;

        if (!layout_read(cluster, &layout)) {
                if (cluster->relocation->is_seen)
                        add(p, "the sizes of the partitions are being read; wait a moment");
                return;
        }
        const RebalancePartition *widest = NULL;
        for (const RebalancePartition *at = layout.partitions; at < layout.partitions + layout.n;
             at++) {
                if (bytes < INT64_MAX / 2)
                        bytes += at->bytes * (int64_t) at->replicas.n;
                widest = widest && widest->replicas.n >= at->replicas.n ? widest : at;
        }
        if (widest && widest->replicas.n > n)
                add(p, "%s has %zu replicas, and the target has %zu brokers; add brokers there",
                    widest->topic, widest->replicas.n, n);
        if (target->room.is_known && target->room.value < bytes)
                add(p, "the replicas have %s, and the target's volumes only %s; enlarge those",
                    mr_size_text(cluster->arena, bytes),
                    mr_size_text(cluster->arena, target->room.value));
        /* The throttle holds for each broker that sends or receives. */
        const size_t lanes = n < kafka_brokers(cluster) ? n : kafka_brokers(cluster);
        mr_tree_set_int(status, "bytes", bytes);
        if (mr_number_or(target->rate, 0) > 0 && lanes > 0)
                mr_tree_set_int(status, "seconds", bytes / target->rate.value / (int64_t) lanes);
}
