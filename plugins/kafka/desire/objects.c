/* The firewall and account of a cluster, and the tags of everything it has. */

#include "plugins/kafka/cluster/templates.h"

#include <string.h>

#include "desire.h"
#include "internal/closed.h"
#include "internal/effects.h"
#include "plugins/common/in-force.h"
#include "plugins/common/java/classes.h"
#include "plugins/common/objects.h"
#include "plugins/kafka/certificates/certificates.h"
#include "plugins/kafka/config/tiered-change.h"
#include "plugins/kafka/listeners/logins.h"
#include "plugins/kafka/listeners/outer.h"

#define OWN_CERTIFICATE "cluster-operator-certs"
#define BROKER_LABEL "strimzi.io/broker-role"

/* --- tags */

/* The volume's subtree in the storage of the pool or the cluster. */
static const MrTree *written_storage(const KafkaCluster *cluster, const KafkaNode *node,
                                     const char *name) {
        const MrResource *pool = kafka_node_pool(cluster, node);
        const MrTree *storage =
                pool ? mr_tree_find(pool->tree, "spec.storage", false)
                     : mr_tree_find(cluster->resource->tree, "spec.kafka.storage", false);
        const MrTree *volumes = mr_tree_get(storage, "volumes");

        MR_TREE_EACH (volume, volumes) {
                const char *own = mr_arena_strf(cluster->arena, "data-%lld",
                                                (long long) mr_tree_get_int(volume, "id", 0));
                if (mr_streq(own, name))
                        return volume;
        }
        return storage;
}

static void tag_volume(const KafkaCluster *cluster, const KafkaNode *node, MrVolume *volume) {
        MrTags tags = kafka_node_tags(cluster, node);

        tags.template = kafka_template(cluster, node, "persistentVolumeClaim");
        objects_tag_volume(cluster->arena, volume, tags,
                           written_storage(cluster, node, volume->name));
}

static MrPairs pod_labels(const KafkaCluster *cluster, const KafkaNode *node) {
        MrTags tags = kafka_node_tags(cluster, node);

        tags_label(cluster->arena, &tags, POD_NAME_LABEL, node->name);
        tags_label(cluster->arena, &tags, BROKER_LABEL, node->is_broker ? "true" : "false");
        tags_label(cluster->arena, &tags, "strimzi.io/controller-role",
                   node->is_controller ? "true" : "false");
        return tags.labels;
}

static void tag_workload(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts,
                         MrWorkload *workload) {
        const MrTree *server = mr_tree_find(cluster->resource->tree, "spec.kafka", false);
        MrArena *arena = cluster->arena;

        const MrResource *pool = kafka_node_pool(cluster, node);
        const MrTree *of_pool = pool ? mr_tree_find(pool->tree, "spec.resources", false) : NULL;

        objects_read_section(workload, server);
        workload->resources = of_pool ?: workload->resources;
        workload->image = cluster->image;
        workload->service = mr_arena_strf(arena, "%s-kafka-brokers", cluster->resource->name);
        workload->account = kafka_group(cluster);
        workload->selector = kafka_node_selector(cluster, node);
        workload->pod = kafka_template(cluster, node, "pod");
        workload->stop_timeout_sec = mr_tree_get_int(workload->pod, "terminationGracePeriodSeconds",
                                                     workload->stop_timeout_sec);
        workload->tags = kafka_node_tags(cluster, node);
        tags_annotate(arena, &workload->tags, "strimzi.io/kafka-version", workload->version);
        workload->pod_tags = workload->tags;
        workload->pod_tags.labels = pod_labels(cluster, node);
        workload->pod_tags.template = workload->pod;
        workload->tags.template = kafka_template(cluster, node, "podSet");
        workload->container = kafka_template(cluster, node, "kafkaContainer");
        workload->init = kafka_template(cluster, node, "initContainer");
        classes_supply(parts, cluster->facts, &workload->settings, server, workload);
        classes_supply_oauth(arena, cluster->facts, server, workload);
        classes_check(parts, cluster->facts, server, workload, false);
        tiered_note_templates(cluster, node, workload);
}

static void tag_certificate(const KafkaCluster *cluster, MrCertificate *certificate) {
        if (kafka_node_named(cluster, certificate->name)) {
                certificate->tags = cluster_tags(cluster->arena, cluster->resource, NULL, "kafka");
        } else if (certificate->authority) {
                if (mr_ends_with(certificate->name, "-" OWN_CERTIFICATE))
                        certificate->tags =
                                cluster_own_tags(cluster->arena, cluster->resource, "strimzi");
        } else {
                certificate->tags = cluster_own_tags(cluster->arena, cluster->resource,
                                                     "certificate-authority");
                if (mr_ends_with(certificate->name, "-cluster-ca"))
                        certificate->tags.template = kafka_template(cluster, NULL, "clusterCaCert");
                if (certificate->outlives)
                        certificate->tags.stays = true;
                certificates_annotate_authority(cluster, certificate);
        }
}

static void tag_guard(const KafkaCluster *cluster, MrGuard *guard) {
        MrTags tags = cluster_tags(cluster->arena, cluster->resource, NULL, "kafka");

        tags.template = kafka_template(cluster, NULL, "podDisruptionBudget");
        objects_tag_guard(guard, cluster_selector(cluster->arena, cluster->resource, "kafka"),
                          tags);
}

static void tag_jmx(const KafkaCluster *cluster, MrSecretPart *secret) {
        secret->tags = cluster_tags(cluster->arena, cluster->resource, NULL, "kafka");
        secret->tags.template = kafka_template(cluster, NULL, "jmxSecret");
}

static void tag_part(const KafkaCluster *cluster, MrParts *parts, MrPart *part) {
        const KafkaNode *node =
                part->kind == MR_PART_VOLUME     ? kafka_node_named(cluster, part->volume.node)
                : part->kind == MR_PART_WORKLOAD ? kafka_node_named(cluster, part->workload.node)
                                                 : NULL;

        if (part->kind == MR_PART_VOLUME && node)
                tag_volume(cluster, node, &part->volume);
        else if (part->kind == MR_PART_WORKLOAD && node)
                tag_workload(cluster, node, parts, &part->workload);
        else if (part->kind == MR_PART_CERTIFICATE)
                tag_certificate(cluster, &part->certificate);
        else if (part->kind == MR_PART_TRUST)
                part->trust.tags =
                        cluster_own_tags(cluster->arena, cluster->resource, "trust-bundle");
        else if (part->kind == MR_PART_SECRET && mr_ends_with(part->secret.name, "-kafka-jmx"))
                tag_jmx(cluster, &part->secret);
        else if (part->kind == MR_PART_GUARD && mr_streq(part->guard.group, kafka_group(cluster)))
                tag_guard(cluster, &part->guard);
}

/* --- drains */

/* During a change of roles, a node still runs with those that it loses. */
static bool has_separate_roles(const KafkaCluster *cluster) {
        bool has_controller = false;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                if (cluster->nodes[i].is_broker && cluster->nodes[i].is_controller)
                        return false;
                has_controller |= cluster->nodes[i].is_controller;
        }
        IN_FORCE_EACH (one, cluster->facts, cluster->resource)
                if (one.is_broker &&
                    strstr(in_force_get(&one, "process.roles") ?: "", "controller"))
                        return false;
        return has_controller && kafka_brokers(cluster) > 0;
}

/* A machine may have a broker and a controller, and the broker may return only with the machine.
 * The quorum can spare that controller meanwhile. */
static void add_controllers_guard(const KafkaCluster *cluster, MrParts *parts) {
        MrGuard guard = {
                .group = mr_arena_strf(cluster->arena, "%s-controllers", kafka_group(cluster)),
                .max_unavailable = 1};

        tag_guard(cluster, &guard);
        if (guard.max_unavailable <= 0 || !has_separate_roles(cluster) ||
            mr_has_effect(cluster->facts, parts, MR_EFFECT_FOREIGN_NODES))
                return;
        /* The template's number is meant for brokers. A quorum of three can spare only one. */
        guard.max_unavailable = 1;
        mr_pairs_set(cluster->arena, &guard.selector, BROKER_LABEL, "false");
        mr_parts_add(parts, (MrPart){.kind = MR_PART_GUARD, .guard = guard});
}

/* --- account and firewall */

static void add_account(const KafkaCluster *cluster, MrParts *parts) {
        MrAccount account = {
                .name = kafka_group(cluster),
                .tags = cluster_tags(cluster->arena, cluster->resource, NULL, "kafka"),
        };

        account.binding = mr_arena_strf(cluster->arena, "strimzi-%s-%s-init", cluster->resource->ns,
                                        account.name);
        account.binding_tags = account.tags;
        account.tags.template = kafka_template(cluster, NULL, "serviceAccount");
        account.binding_tags.template = kafka_template(cluster, NULL, "clusterRoleBinding");
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ACCOUNT, .account = account});
}

static MrPeer named_peer(const KafkaCluster *cluster, const char *component) {
        MrPeer peer = {};

        mr_pairs_set(cluster->arena, &peer.labels, "strimzi.io/name",
                     mr_arena_strf(cluster->arena, "%s-%s", cluster->resource->name, component));
        return peer;
}

/* Internal ports are open to the nodes and millrace. The replication port is also open to
 * companions such as Cruise Control. */
static MrAccess internal_access(const KafkaCluster *cluster, int64_t port, bool with_helpers) {
        static const char *const helpers[] = {"entity-operator", "kafka-exporter",
                                              "cruise-control"};
        MrPeer *peers = mr_arena_new_array(cluster->arena, MrPeer, 2 + MR_ELEMENTS(helpers));
        size_t n = 0;

        /* Nodes outside have no labels. They still need a certificate of the cluster's CA. */
        if (outer_is_open(cluster))
                return (MrAccess){.port = port};
        peers[n++] =
                (MrPeer){.labels = cluster_selector(cluster->arena, cluster->resource, "kafka")};
        peers[n++] = objects_operator_peer(cluster->arena);
        for (size_t i = 0; with_helpers && i < MR_ELEMENTS(helpers); i++)
                peers[n++] = named_peer(cluster, helpers[i]);
        return (MrAccess){.port = port, .peers = peers, .n_peers = n};
}

static MrTags firewall_tags(const KafkaCluster *cluster) {
        MrTags tags = cluster_tags(cluster->arena, cluster->resource, NULL, "kafka");
        const char *ports = NULL;

        LISTENER_EACH (listener, cluster->spec->kafka) {
                const char *port = logins_strict_port(cluster, listener, true);
                if (port)
                        ports = ports ? mr_arena_strf(cluster->arena, "%s,%s", ports, port) : port;
        }
        if (ports)
                tags_annotate(cluster->arena, &tags, MR_STRICT_PORTS_ANNOTATION, ports);
        return tags;
}

static void add_firewall(const KafkaCluster *cluster, MrParts *parts) {
        const MrTree *written =
                mr_tree_find(cluster->resource->tree, "spec.kafka.listeners", false);
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrAccess *accesses = mr_arena_new_array(cluster->arena, MrAccess,
                                                listeners->n + mr_parts_size(parts) + 2);
        size_t n = 0;

        if (cluster->is_kraft)
                accesses[n++] = internal_access(cluster, 9090, false);
        accesses[n++] = internal_access(cluster, 9091, true);
        for (size_t i = 0; i < listeners->n; i++)
                accesses[n++] = (MrAccess){
                        .port = ((const Listener *) listeners->items + i)->port,
                        .asked = mr_tree_get(mr_tree_at(written, i), "networkPolicyPeers"),
                };
        if (cluster->n_nodes > 0)
                n += objects_open_ports(parts, cluster->nodes[0].name, accesses + n);
        mr_parts_add(parts,
                     (MrPart){.kind = MR_PART_FIREWALL,
                              .firewall = {.name = mr_arena_strf(cluster->arena,
                                                                 "%s-network-policy-kafka",
                                                                 cluster->resource->name),
                                           .selector = cluster_selector(cluster->arena,
                                                                        cluster->resource, "kafka"),
                                           .accesses = accesses,
                                           .n_accesses = n,
                                           .tags = firewall_tags(cluster)}});
}

void kafka_add_objects(const KafkaCluster *cluster, MrParts *parts) {
        for (size_t i = 0; i < mr_parts_size(parts); i++)
                tag_part(cluster, parts, mr_parts_edit(parts, i));
        add_controllers_guard(cluster, parts);
        add_account(cluster, parts);
        add_firewall(cluster, parts);
        kafka_add_services(cluster, parts);
        outer_add_services(cluster, parts);
}
