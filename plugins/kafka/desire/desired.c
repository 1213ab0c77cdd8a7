/* The parts of one cluster: authorities, and for each node its certificate, volumes, ports, files
 * and process. */

#include "desire.h"

#include <inttypes.h>
#include <string.h>

#include "alias.h"
#include "desired.h"
#include "internal/guards.h"
#include "internal/kafka-rules.h"
#include "plugins/common/java/variables.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/kafka/acls/rollout.h"
#include "plugins/kafka/adoption/frozen.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/certificates/certificates.h"
#include "plugins/kafka/certificates/ciphers.h"
#include "plugins/kafka/certificates/issuers.h"
#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/cluster/pace.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/cluster/templates.h"
#include "plugins/kafka/config/authorization.h"
#include "plugins/kafka/config/defaults.h"
#include "plugins/kafka/config/inherited.h"
#include "plugins/kafka/config/logging.h"
#include "plugins/kafka/config/metrics.h"
#include "plugins/kafka/config/minimum.h"
#include "plugins/kafka/config/mirrors.h"
#include "plugins/kafka/config/option-changes.h"
#include "plugins/kafka/config/option-check.h"
#include "plugins/kafka/config/overrides.h"
#include "plugins/kafka/config/properties.h"
#include "plugins/kafka/config/providers.h"
#include "plugins/kafka/config/quotas.h"
#include "plugins/kafka/config/replication.h"
#include "plugins/kafka/config/tiered-change.h"
#include "plugins/kafka/health/empty.h"
#include "plugins/kafka/health/faults.h"
#include "plugins/kafka/health/findings.h"
#include "plugins/kafka/health/health.h"
#include "plugins/kafka/health/serving.h"
#include "plugins/kafka/health/starts.h"
#include "plugins/kafka/health/survivors.h"
#include "plugins/kafka/health/twins.h"
#include "plugins/kafka/listeners/change.h"
#include "plugins/kafka/listeners/exposure.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/listeners/oauth.h"
#include "plugins/kafka/listeners/reach.h"
#include "plugins/kafka/listeners/sasl-check.h"
#include "plugins/kafka/migration/migration.h"
#include "plugins/kafka/quorum/quorum.h"
#include "plugins/kafka/quorum/removed-controllers.h"
#include "plugins/kafka/quorum/undo.h"
#include "plugins/kafka/rebalance/factor.h"
#include "plugins/kafka/remedies/remedies.h"
#include "plugins/kafka/team/usage.h"
#include "sdk/drain.h"
#include "sdk/properties.h"
#include "sdk/spelling.h"

#define USUAL_HEAP (UINT64_C(1) << 30)
#define HEAP_MAX (UINT64_C(5) << 30)
#define STOP_TIMEOUT_SEC 300
/* Kafka may spend five minutes on moving its leaders before it flushes its logs. A broker that is
 * killed must recover them, which takes far longer. */
#define PERSISTENT_STOP_TIMEOUT_SEC 900
/* Set on the Kafka: a pod waits for a resize that does not fit its machine, instead of moving. */
#define WAIT_ANNOTATION "strimzi.io/in-place-resizing-wait-for-deferred"
/* Brokers need the controllers or ZooKeeper to start and to shut down cleanly. */
#define ORDER_CONTROLLER 0
#define ORDER_BROKER 1

/* A volume is identified by the meta.properties that Kafka writes to each disk. */
static void add_marker(const KafkaCluster *cluster, const KafkaNode *node, size_t i,
                       MrVolume *volume) {
        bool is_kraft = kafka_has_roles(node);
        MrArena *arena = cluster->arena;

        volume->marker =
                inherited_directory(node, i)
                        ? "meta.properties"
                        : mr_arena_strf(arena, "kafka-log%" PRId64 "/meta.properties", node->id);
        /* A migrated broker has broker.id, until it formats a replaced disk. */
        if (!is_kraft || !migration_is_old_claim(cluster, node, volume->claim))
                mr_strings_add(arena, &volume->marker_lines,
                               mr_arena_strf(arena, "%s=%" PRId64,
                                             is_kraft ? "node.id" : "broker.id", node->id));
        if (is_kraft || inherited_directory(node, i))
                mr_strings_add(arena, &volume->marker_lines,
                               mr_arena_strf(arena, "cluster.id=%s", cluster->id));
        volume->may_be_empty =
                volume->is_ephemeral && (!node->is_controller || i != node->metadata ||
                                         kafka_majority_without(cluster, node));
        /* The claims of an undone relocation had the same names and the same cluster id. */
        volume->may_be_empty |=
                relocation_phase(cluster) == RELOCATION_JOINING && cluster->relocation->is_seen &&
                kafka_hosted(cluster, node->id) == 0 && !kafka_may_vote(cluster, node->id) &&
                !mr_claim_fact(cluster->facts, volume->claim).held_data.yes;
}

static void add_volumes(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                MrVolume volume =
                        storage_volume_part(cluster->arena, node->storage,
                                            storage_volume_at(node->storage, i), node->name);
                volume.cluster = cluster_key(cluster->arena, cluster->resource);
                bool is_old = migration_is_old_claim(cluster, node, volume.claim);
                volume.cluster_id = is_old ? cluster->zookeeper_id : cluster->id;
                volume.delete_claim |= migration_discards(cluster, node);
                volume.role = "kafka";
                volume.quorum = is_old                ? "zookeeper"
                                : cluster->is_dynamic ? "kraft-dynamic"
                                                      : "kraft-static";
                volume.node_id = node->id;
                if (node->is_controller && i == node->metadata)
                        volume.directory_id = kafka_directory_id(cluster, node);
                add_marker(cluster, node, i, &volume);
                mr_parts_add(parts, (MrPart){.kind = MR_PART_VOLUME, .volume = volume});
        }
}

static void add_endpoints(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        const MrList *listeners = &cluster->spec->kafka->listeners;

        if ((node->is_controller || frozen_has_control_plane(cluster)) &&
            cluster->traffic > TRAFFIC_INHERITED)
                kafka_add_endpoint(cluster, node,
                                   (MrEndpoint){.name = ENDPOINT_CONTROL,
                                                .port = 9090,
                                                .is_ready_check = !node->is_broker},
                                   parts);
        if (node->is_broker && cluster->traffic > TRAFFIC_INHERITED)
                kafka_add_endpoint(cluster, node,
                                   (MrEndpoint){.name = ENDPOINT_REPLICATION,
                                                .port = 9091,
                                                .is_ready_check = true},
                                   parts);
        inherited_add_endpoints(cluster, node, parts);
        for (size_t i = 0; node->is_broker && i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                if (listener_is_pinned(cluster->arena, listener, node))
                        mr_parts_pin_endpoint(parts, listener_endpoint(cluster->arena, listener));
                if (!listener->inherited)
                        kafka_add_endpoint(cluster, node,
                                           listener_endpoint_part(cluster, listener, node), parts);
        }
}

static void add_listener_files(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        MrArena *arena = cluster->arena;

        LISTENER_EACH (listener, cluster->spec->kafka) {
                if (listener_has(listener, AUTHENTICATION_OAUTH))
                        oauth_add_files(cluster, node, listener, parts);
                if (!listener_has(listener, AUTHENTICATION_CUSTOM))
                        continue;
                const MrList *secrets = &listener->authentication->secrets;
                for (size_t k = 0; k < secrets->n; k++) {
                        const SecretKey *key = (const SecretKey *) secrets->items + k;
                        kafka_add_file(
                                node, listener_secret_file(arena, listener, key),
                                mr_arena_strf(arena, "@{secret:%s/%s}", key->secret, key->key),
                                MR_EFFECT_RESTART, parts);
                }
        }
}

static void add_files(const KafkaCluster *cluster, const KafkaNode *node, const MrPairs *properties,
                      const LogFile *log, MrParts *parts) {
        MrArena *arena = cluster->arena;

        /* Options that need a restart are in the workload's settings. The others are altered on the
         * running broker. */
        kafka_add_file(node, "server.properties", properties_text(arena, properties),
                       MR_EFFECT_NONE, parts);
        kafka_add_file(node, log->name, log->content, kafka_log_effect(cluster), parts);
        authorization_add_files(cluster, node, parts);
        if (node->is_broker)
                add_listener_files(cluster, node, parts);
}

/* Formats a KRaft node's storage once. A founder (initial voter) of a dynamic quorum writes the
 * list of initial controllers; a node that joins later must not. */
static void add_preparation(const KafkaCluster *cluster, const KafkaNode *node,
                            MrWorkload *workload) {
        /* An id from ZooKeeper can look like an option. */
        bool has_dash = cluster->id[0] == '-';
        const char *const common[] = {
                "format",
                /* Formats a newly added disk and skips those that hold data. */
                "--ignore-formatted",
                has_dash ? NULL : "-t",
                has_dash ? mr_arena_strf(cluster->arena, "--cluster-id=%s", cluster->id)
                         : cluster->id,
                "-c",
                "@{file:server.properties}",
                "-r",
                cluster->metadata_version,
        };
        MrStrings *arguments = &workload->prepare_arguments;
        MrArena *arena = cluster->arena;

        workload->prepare_class = "kafka.tools.StorageTool";
        workload->prepared_path = mr_arena_strf(arena, "%s/meta.properties",
                                                kafka_log_dir(cluster, node, node->metadata));
        for (size_t i = 0; i < MR_ELEMENTS(common); i++)
                if (common[i])
                        mr_strings_add(arena, arguments, common[i]);
        if (!cluster->is_dynamic || !node->is_controller)
                return;
        workload->is_founder = node->founds;
        if (!node->founds) {
                mr_strings_add(arena, arguments, "--no-initial-controllers");
                return;
        }
        mr_strings_add(arena, arguments, "--initial-controllers");
        mr_strings_add(arena, arguments, kafka_initial_controllers(cluster));
}

static MrPairs node_labels(const KafkaCluster *cluster, const KafkaNode *node) {
        MrPairs labels = cluster_labels(cluster->arena, cluster->resource, "kafka");

        if (node->pool)
                mr_pairs_set(cluster->arena, &labels, "strimzi.io/pool-name", node->pool);
        mr_pairs_set(cluster->arena, &labels, "strimzi.io/broker-role",
                     node->is_broker ? "true" : "false");
        mr_pairs_set(cluster->arena, &labels, "strimzi.io/controller-role",
                     node->is_controller ? "true" : "false");
        return labels;
}

static int64_t stop_timeout(const KafkaNode *node) {
        for (size_t i = 0; node->is_broker && i < storage_volumes(node->storage); i++)
                if (storage_volume_at(node->storage, i)->type == STORAGE_PERSISTENT)
                        return PERSISTENT_STOP_TIMEOUT_SEC;
        return STOP_TIMEOUT_SEC;
}

static void add_workload(const KafkaCluster *cluster, const KafkaNode *node,
                         const ServerProperties *properties, const LogFile *log,
                         const char *metrics, MrParts *parts) {
        MrArena *arena = cluster->arena;
        JavaHeap heap = java_heap(cluster->facts, 50, HEAP_MAX, USUAL_HEAP);
        MrWorkload workload = {
                .node = node->name,
                .node_id = node->id,
                .role = "kafka",
                .group = kafka_group(cluster),
                .order = node->is_broker ? ORDER_BROKER : ORDER_CONTROLLER,
                .software = CLUSTER_SOFTWARE,
                .version = cluster->version->name,
                .main_class = "kafka.Kafka",
                .settings = properties->restart,
                .notes = properties->masks,
                .stop_timeout_sec = stop_timeout(node),
                .labels = node_labels(cluster, node),
                .votes = node->is_controller,
                .rack_key = node->is_broker && cluster->spec->kafka->rack
                                    ? cluster->spec->kafka->rack->topology_key
                                    : NULL,
                .waits_for_room = mr_streq(
                        mr_pairs_get(&cluster->resource->annotations, WAIT_ANNOTATION), "true"),
        };

        if (node->is_broker)
                mr_strings_add(arena, &workload.duties, "data");
        if (node->is_controller)
                mr_strings_add(arena, &workload.duties, "quorum");
        kafka_note_founders(cluster, &workload.notes);
        mr_strings_add(arena, &workload.arguments, "@{file:server.properties}");
        for (size_t i = 0; i < storage_volumes(node->storage); i++)
                if (!inherited_directory(node, i))
                        mr_strings_add(arena, &workload.directories,
                                       kafka_log_dir(cluster, node, i));
        java_apply(parts, node->jvm, node->resources, &heap, &workload);
        java_apply_variables(parts, cluster->facts, node->jvm,
                             kafka_template(cluster, node, "kafkaContainer"), &workload);
        mr_strings_add(arena, &workload.jvm_options, log->option);
        const char *allowed = listeners_allow_urls(cluster, node, &properties->restart);
        if (allowed) {
                mr_strings_add(arena, &workload.jvm_options, allowed);
                mr_workload_note(arena, &workload, ALLOWED_URLS_NOTE, "true");
        }
        kafka_metrics_add(cluster, metrics, parts, &workload);
        if (node->is_broker)
                oauth_add_jar(cluster, &workload.jars);
        authorization_add_jar(cluster, &workload.jars);
        /* Kafka refuses an unformatted disk, even if a reboot starts the node. */
        if (kafka_has_roles(node) && !kafka_format_waits(cluster, node) &&
            frozen_may_format(cluster, node))
                add_preparation(cluster, node, &workload);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_WORKLOAD, .workload = workload});
}

static void warn_of_notes(const KafkaCluster *cluster, MrParts *parts) {
        for (size_t i = 0; i < cluster->n_notes; i++)
                if (cluster->notes[i].gate)
                        mr_wait(parts, cluster->notes[i]);
                else
                        mr_parts_warn(parts, cluster->notes[i].reason, "%s",
                                      cluster->notes[i].message);
}

/* The longest common name in a certificate is the cluster's name plus "-zookeeper". */
static int check_name(const MrResource *resource, MrError *err) {
        size_t most = COMMON_NAME_MAX - strlen("-zookeeper");

        if (strlen(resource->name) <= most || resource->is_deleted)
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.name",
                       "certificates limit a cluster's name to %zu characters; use a shorter one",
                       most);
}

static void add_settings(const KafkaCluster *cluster, const LogFile *log, MrParts *parts) {
        if (kafka_forbidden(cluster, MR_CHANGE_SETTINGS)) {
                kafka_add_members(cluster, parts);
                return cluster->is_adopting ? frozen_report(cluster, parts) : (void) 0;
        }
        options_add_settings(cluster, parts);
        kafka_add_metadata(cluster, parts);
        kafka_add_members(cluster, parts);
        kafka_log_settings(cluster, log, parts);
        quotas_add_settings(cluster, parts);
}

static int add_parts(KafkaCluster *cluster, MrParts *parts, MrError *err) {
        const char *metrics;
        LogFile log;

        int r = kafka_log_file(cluster, parts, &log, err);
        if (r >= 0)
                r = kafka_metrics_prepare(cluster, parts, &metrics, err);
        if (r < 0)
                return r;
        if (!cluster->resource->is_deleted) {
                r = listeners_check_nodes(cluster, err);
                if (r >= 0)
                        r = oauth_check(cluster, err);
                if (r >= 0)
                        r = authorization_check(cluster, err);
                if (r >= 0)
                        r = ciphers_check(cluster, parts, err);
                if (r >= 0)
                        r = issuers_check(cluster, parts, err);
                if (r < 0)
                        return r;
                pitfalls_warn(cluster, parts);
        }
        kafka_warn_of_options(cluster, parts);
        options_warn(cluster, parts);
        if (!kafka_has_effect(cluster, KAFKA_LOSES_BROKERS))
                kafka_warn_of_replication(cluster, parts);
        listeners_warn(cluster, parts);
        warn_of_notes(cluster, parts);
        certificates_add(cluster, parts);
        ClusterExposure exposure = {};
        for (size_t i = 0, brokers = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                ServerProperties properties = kafka_properties(cluster, node, parts);
                /* All brokers have the same options for authentication and authorization. */
                if (node->is_broker && brokers++ == 0 && !cluster->resource->is_deleted) {
                        listeners_check_sasl(cluster, node, &properties.all);
                        authorization_warn(cluster, node, &properties.all);
                }
                r = providers_add(cluster, node, &properties, err);
                if (r < 0)
                        return r;
                option_changes_state(cluster, node, &properties, parts);
                exposure_add_node(cluster, &properties.all, &exposure);
                certificates_add_node(cluster, node, parts);
                add_volumes(cluster, node, parts);
                add_endpoints(cluster, node, parts);
                kafka_log_restart(cluster, node, &log, &properties.restart);
                add_files(cluster, node, &properties.all, &log, parts);
                add_workload(cluster, node, &properties, &log, metrics, parts);
        }
        certificates_check(cluster, parts);
        inherited_add_origins(cluster, parts);
        add_settings(cluster, &log, parts);
        quotas_warn(cluster, parts);
        exposure_warn(cluster, &exposure, parts);
        mr_parts_add(parts, (MrPart){
                                    .kind = MR_PART_GUARD,
                                    .guard = {.group = kafka_group(cluster), .max_unavailable = 1},
                            });
        if (!mr_is_word(mr_pairs_get(&cluster->resource->annotations, SAFE_DRAIN_ANNOTATION),
                        "false"))
                mr_parts_guard_drains(parts);
        kafka_add_objects(cluster, parts);
        return kafka_names_check(cluster, parts, err);
}

/* A cluster with a broker can serve while other nodes wait. */
static bool has_broker(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_leftovers; i++)
                if (cluster->leftovers[i].was_broker)
                        return true;
        return kafka_brokers(cluster) > 0;
}

int kafka_desire(const MrResource *resource, const KafkaSpec *spec, const MrFacts *facts,
                 MrDesired *ret, MrError *err) {
        MrArena *arena = mr_parts_arena(ret->parts);
        KafkaCluster cluster = {resource, spec, facts, ret->parts};

        int r = check_name(resource, err);
        if (r >= 0)
                r = refusals_make_cluster(&cluster, err);
        if (r < 0)
                return r;
        /* A table shows only the first warning, and this one may mean an outage. */
        listeners_reach(&cluster, ret->status);
        frozen_settle_retention(&cluster, ret);
        rollout_settle(&cluster);
        r = add_parts(&cluster, ret->parts, err);
        if (r < 0)
                return r;
        kafka_health(&cluster, ret);
        claims_judge(&cluster, ret);
        kafka_probes(&cluster, ret->parts, &ret->probes);
        starts_desire(&cluster, ret);
        kafka_guard_data(&cluster, ret);
        faults_desire(&cluster, ret);
        survivors_elect_only_replicas(&cluster, ret);
        inherited_keep_overrides(&cluster, ret);
        inherited_guard_hosts(&cluster, ret);
        inherited_warn_of_expiry(&cluster, ret->parts);
        frozen_guard_retention(&cluster);
        options_hold_restarts(&cluster);
        minimum_guard(&cluster, ret);
        defaults_guard(&cluster, ret);
        ret->health.roll = kafka_pace(&cluster);
        kafka_serving(&cluster, ret);
        if (!kafka_has_effect(&cluster, KAFKA_NO_FINDINGS))
                kafka_findings(&cluster, ret->parts);
        twins_report(&cluster, ret);
        kafka_work_desire(&cluster, ret);
        stored_options_guard(&cluster, ret);
        remedies_desire(&cluster, ret);
        removed_controllers_warn(&cluster, ret);
        kafka_log_end_watch(&cluster, ret);
        kafka_status(&cluster, ret->status);
        option_changes_record(&cluster, ret->status);
        overrides_record(&cluster, ret->status);
        defaults_record(&cluster, ret->status);
        tiered_record(&cluster, ret->status);
        undo_record(&cluster, ret);
        listeners_state_changes(&cluster, ret);
        losses_state(&cluster, ret->parts);
        replication_record(&cluster, ret->status);
        safe_defaults_mark(resource, facts, ret);
        ret->sweep_ms = policy_interval_ms(resource);
        if (resource->is_deleted)
                return 0;
        kafka_advise_zones(&cluster, ret->parts);
        revoked_warn(&cluster);
        rollout_report(&cluster, ret);
        factor_tell_tenants(&cluster);
        kafka_assume(&cluster);
        mirrors_state_defaults(&cluster, ret->parts);
        own_names_check(&cluster, ret);
        mr_wait(ret->parts,
                RESOURCE_LACKS(kafka_missing_authorities(resource, spec, facts, arena)));
        if (!has_broker(&cluster))
                mr_wait(ret->parts, RESOURCE_LACKS(cluster.lacks));
        return teams_desire(&cluster, ret, err);
}
