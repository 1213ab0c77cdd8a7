/* KafkaConnector, a tenant of a KafkaConnect. */

#include <string.h>

#include "connector.h"
#include "desired.h"
#include "plugins/common/history.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/connect/mirror.h"
#include "sdk/take-over.h"

#define USE_ANNOTATION "strimzi.io/use-connector-resources"
#define RESTART_ANNOTATION "strimzi.io/restart"
#define RESTART_TASK_ANNOTATION "strimzi.io/restart-task"

/* Until an adoption has finished, the resources are Strimzi's and are not reported. */
bool connector_uses_resources(const MrResource *cluster) {
        return cluster && cluster->kind == &connect_kind &&
               !mr_pairs_get(&cluster->annotations, MR_FOREIGN_ANNOTATION) &&
               mr_streq(mr_pairs_get(&cluster->annotations, USE_ANNOTATION), "true");
}

static ConnectorRequest request_of(const MrResource *resource, const char *annotation) {
        const char *value = mr_pairs_get(&resource->annotations, annotation);

        return (ConnectorRequest){.annotation = annotation,
                                  .value = mr_streq(value, "false") ? NULL : value};
}

/* Until Connect reports again, the status keeps the last state and topics. */
static void report(const Connector *connector) {
        const MrTree *old = mr_resource_status(connector->resource),
                     *topics = mr_tree_get(connector->fact.found, "topics");
        MrTree *status = connector->out->status, *restarts = connector_restarts(connector);

        if (connector->status)
                mr_tree_set(status, "connectorStatus", connector_status(connector));
        else if (mr_tree_get(old, "connectorStatus") &&
                 (connector->fact.found || connector->fact.unknown))
                mr_tree_set(status, "connectorStatus",
                            mr_tree_copy(mr_tree_get(old, "connectorStatus")));
        topics = topics ? topics : mr_tree_get(old, "topics");
        if (mr_tree_size(topics) > 0)
                mr_tree_set(status, "topics", mr_tree_copy(topics));
        mr_tree_set_int(status, "tasksMax",
                        mr_tree_get_int(connector->spec, "tasksMax",
                                        (int64_t) mr_tree_size(mr_tree_find(
                                                status, "connectorStatus.tasks", false))));
        if (restarts)
                mr_tree_set(status, "autoRestart", restarts);
        mr_wait(connector->out->parts,
                (MrWait){MR_GATE_RESOURCE, NULL, connector->reason, connector->waits,
                         connector->reason ? MR_ENDS_BY_USER : MR_ENDS_WITH_CAUSE});
}

static void remove_connector(const MrResource *resource, const MrFacts *facts, MrDesired *ret) {
        MrEntityFact fact = mr_facts_entity(facts, CONNECTOR_ENTITY, resource->name);
        MrEntity entity = {.kind = CONNECTOR_ENTITY,
                           .name = mr_arena_strdup(mr_parts_arena(ret->parts), resource->name),
                           .found = fact.found,
                           .reason = "its KafkaConnector was deleted; its offsets stay"};

        mr_wait(ret->parts, RESOURCE_LACKS(fact.unknown));
        mr_parts_add(ret->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

static const char *why_not_served(const MrResource *cluster, const char *name, MrArena *arena) {
        if (!cluster)
                return mr_arena_strf(
                        arena,
                        "there is no " CONNECT_KIND
                        " %s in this namespace yet; create it, or correct the label " CLUSTER_LABEL,
                        name);
        return mr_arena_strf(
                arena,
                "the " CONNECT_KIND
                " %s does not take connectors from resources; annotate it with " USE_ANNOTATION
                "=true",
                name);
}

/* The workers' options are the defaults. The workers have the warning if the sink sets neither. */
static void check_heartbeat(const Connector *connector) {
        static const char *const names[] = {"heartbeat.interval.ms", "session.timeout.ms"};
        const MrPairs *shared =
                &((const ConnectSpec *) connector->cluster->spec)->home.client.config;
        MrArena *arena = connector->arena;
        MrPairs options = {};
        bool has_own = false;

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                const char *key = mr_arena_strf(arena, "consumer.override.%s", names[i]),
                           *own = mr_pairs_get(&connector->config, key),
                           *value = own
                                            ?: mr_pairs_get(shared,
                                                            mr_arena_strf(arena, "consumer.%s",
                                                                          names[i]));
                has_own = has_own || own;
                if (value)
                        mr_pairs_set(arena, &options, key, value);
        }
        if (has_own)
                client_check_heartbeat(connector->out->parts, "spec", &options,
                                       "consumer.override.", CONSUMER_SESSION_MS);
}

static bool awaits_source(const Connector *connector) {
        const MrEntityFact fact =
                mr_facts_entity(connector->facts, CONNECTOR_ENTITY, connector->name);
        MrParts *parts = connector->out->parts;

        if (!connector_is_mirror(connector->class))
                return false;
        const Hiding change = mirror_source_change(
                mr_parts_arena(parts), connector->facts, connector->resource->ns,
                mr_tree_get(fact.found, "config"), &connector->config);
        return change.text && effect_wait(parts, connector->facts, connector->name, change, NULL);
}

static void synchronize(const MrResource *resource, const MrResource *cluster, const MrFacts *facts,
                        MrDesired *ret) {
        const ConnectorSpec *spec = resource->spec;
        Connector connector = {
                .resource = resource,
                .cluster = cluster,
                .facts = facts,
                .out = ret,
                .name = resource->name,
                .class = spec->class,
                .where = "spec",
                .config = spec->config,
                .spec = mr_tree_get(resource->tree, "spec"),
                .offsets_key = "offsets.json",
                .restart = request_of(resource, RESTART_ANNOTATION),
                .restart_task = request_of(resource, RESTART_TASK_ANNOTATION),
                .offsets = request_of(resource, OFFSETS_ANNOTATION),
        };

        connector.keeps_config = awaits_source(&connector);
        connector_plan(&connector);
        connector_state_changes(&connector);
        check_heartbeat(&connector);
        mirror_check_connector(ret->parts, "spec", spec->class, &spec->config);
        report(&connector);
}

int connector_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret,
                     MrError *err) {
        const char *name = mr_pairs_get(&resource->labels, CLUSTER_LABEL);
        const MrResource *cluster = name ? mr_facts_resource(facts, CONNECT_KIND, name) : NULL;

        if (mr_is_empty(name) && !resource->is_deleted)
                return mr_fail(err, MR_INVALID, "metadata.labels",
                               "a connector belongs to a " CONNECT_KIND
                               "; add the label " CLUSTER_LABEL " with its name");
        if (connector_uses_resources(cluster) && !resource->is_deleted) {
                synchronize(resource, cluster, facts, ret);
                return 0;
        }
        desired_keep_status(ret, resource);
        if (!resource->is_deleted)
                mr_wait(ret->parts,
                        RESOURCE_LACKS(why_not_served(cluster, name, mr_parts_arena(ret->parts))));
        else if (connector_uses_resources(cluster))
                remove_connector(resource, facts, ret);
        return 0;
}

/* --- for the core */

static void owns(const MrResource *resource, MrArena *arena _unused_, MrOwned *ret) {
        *ret = (MrOwned){.items = {{CONNECTOR_ENTITY, resource->name}}, .n = 1};
}

static bool serves(const MrResource *cluster _unused_, const MrKind *kind _unused_,
                   const char *ns _unused_) {
        return false;
}

static MrStrayFate stray(const MrStray *entity, MrTree *resource _unused_) {
        return connector_uses_resources(entity->cluster) ? MR_STRAY_PRUNE : MR_STRAY_IGNORE;
}

static bool is_owner(const MrResource *cluster) {
        return mr_streq(cluster->kind->name, MIRROR_KIND);
}

static MrStrings lists(const MrResource *cluster, MrArena *arena) {
        MrStrings kinds = {};

        if (connector_uses_resources(cluster) || is_owner(cluster))
                mr_strings_add(arena, &kinds, CONNECTOR_ENTITY);
        return kinds;
}

/* The workers may need a file for a placeholder, their upgrade depends on filters, mirrors must
 * see each other, and a topic must see whose history it keeps. */
static bool concerns_cluster(const MrResource *resource) {
        const ConnectorSpec *spec = resource->spec;

        for (size_t i = 0; i < spec->config.n; i++)
                if (strstr(spec->config.items[i].value, "${") ||
                    strstr(spec->config.items[i].value, "$(") ||
                    strstr(spec->config.items[i].value, "ReplaceField"))
                        return true;
        return history_topic(resource) || connector_is_mirror(spec->class) ||
               strstr(spec->class, "MirrorCheckpoint");
}

const MrTenantOps connector_tenant_ops = {
        .owns = owns,
        .serves = serves,
        .stray = stray,
        .lists = lists,
        .protocol = CONNECT_PROBE,
        .is_owner = is_owner,
        .concerns_cluster = concerns_cluster,
        .deletes_at_once = true,
        .confirms_pruning = true,
};
