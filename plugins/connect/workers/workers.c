/* One worker: its process, endpoints and options. */

#include "workers.h"

#include <inttypes.h>
#include <string.h>

#include "plugins/common/advisories.h"
#include "plugins/common/java/variables.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/secret-settings.h"
#include "plugins/common/version-choice.h"
#include "sdk/adoption.h"
#include "sdk/properties.h"
#include "strays.h"

#define USUAL_HEAP (UINT64_C(1) << 30)
#define HEAP_PERCENT 75
#define STOP_TIMEOUT_SEC 30
#define ORDER 2 /* after controllers and brokers */
#define ADOPTED_SETTING "adopted"

static bool are_adopted(const MrResource *resource, const MrFacts *facts) {
        const MrNodeFact *node;

        for (size_t i = 0; (node = mr_facts_next_node_of(facts, resource, &i));)
                if (mr_tree_get(mr_node_told(node), ADOPTED_SETTING))
                        return true;
        return mr_adoption_phase(facts) != MR_ADOPTION_NONE;
}

Workers workers_of(const WorkersKind *kind, const WorkersSpec *spec, const MrResource *resource,
                   const MrFacts *facts, MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);

        return (Workers){.kind = kind,
                         .spec = spec,
                         .resource = resource,
                         .facts = facts,
                         .parts = parts,
                         .arena = arena,
                         .are_adopted = are_adopted(resource, facts),
                         .space = workspace_of(resource, facts, parts),
                         .group = mr_arena_strf(arena, "%s-%s", resource->name, kind->suffix)};
}

int workers_choose_kafka(Workers *workers, bool is_before_4, MrError *err) {
        const char *name = workers->spec->version;
        const KafkaVersion *version = kafka_version_wanted(workers->arena, name, is_before_4,
                                                           workers->resource, workers->facts);

        if (!version)
                return mr_fail(err, MR_INVALID, "spec.version",
                               "Kafka %s is not known; use one of %s", name,
                               kafka_versions_text(workers->arena));
        if (kafka_version_is_old(version))
                return mr_fail(err, MR_INVALID, "spec.version",
                               "workers of Kafka %s are not supported; use 3.9.1, which also works "
                               "with older brokers",
                               name);
        int r = kafka_version_check(
                (VersionUse){version, workers->resource, "spec.version", "spec.image"},
                workers->facts, workers->parts, err);
        if (r < 0)
                return r;
        workers->software = CLUSTER_SOFTWARE;
        workers->version = version->name;
        workers->log_library = version->major < 4 ? LOG_RELOAD4J : LOG_LOG4J2;
        /* The old MirrorMaker has no REST API. */
        if (!workers->resource->is_deleted)
                advisories_warn(&(Exposed){.version = version,
                                           .field = "spec.version",
                                           .exposures = EXPOSES_PRODUCER |
                                                        (is_before_4 ? 0 : EXPOSES_CONNECT)},
                                workers->parts);
        return 0;
}

int workers_begin(Workers *workers, MrError *err) {
        const WorkersSpec *spec = workers->spec;
        /* The ConfigMaps of a deleted resource may be gone already. */
        bool is_deleted = workers->resource->is_deleted;
        MetricsRequest metrics = {.metrics = is_deleted ? NULL : spec->metrics,
                                  .where = "spec.metricsConfig",
                                  .version = workers->version,
                                  .facts = workers->facts};

        jmx_warn(workers->parts, workers->resource, workers->facts, spec->jmx, "spec.jmxOptions");
        rack_warn(workers->parts, spec->rack, workers->facts, "spec.rack");
        int r = workers_make_log(workers, err);
        if (r >= 0 && !workers->kind->has_own_metrics)
                r = metrics_agent_rules(workers->parts, &metrics, &workers->metrics_rules, err);
        return r < 0 ? r : workers_collect_inputs(workers, err);
}

const char *workers_node(const Workers *workers, int64_t i) {
        return mr_arena_strf(workers->arena, "%s-%" PRId64, workers->group, i);
}

MrWorkload workers_workload(const Workers *workers, int64_t i) {
        JavaHeap heap = java_heap(workers->facts, HEAP_PERCENT, UINT64_MAX, USUAL_HEAP);
        MrWorkload workload = {
                .node = workers_node(workers, i),
                .node_id = i,
                .role = "connect",
                .group = workers->group,
                .order = ORDER,
                .software = workers->software,
                .version = workers->version,
                .main_class = workers->kind->main_class,
                .jars = workers->jars,
                .supplied_jar = workers->supplied_jar,
                .stop_timeout_sec = mr_tree_get_int(workers->pod, "terminationGracePeriodSeconds",
                                                    STOP_TIMEOUT_SEC),
        };

        java_apply(workers->parts, workers->spec->jvm, workers->spec->resources, &heap, &workload);
        java_apply_variables(workers->parts, workers->facts, workers->spec->jvm, workers->container,
                             &workload);
        if (workers->other_log_option) {
                mr_strings_add(workers->arena, &workload.jvm_options, workers->other_log_option);
                workload.n_replaced++;
        }
        mr_strings_add(workers->arena, &workload.jvm_options, workers->log.option);
        for (size_t k = 0; k < workers->jvm_options.n; k++)
                mr_strings_add(workers->arena, &workload.jvm_options,
                               workers->jvm_options.items[k]);
        workers_tag(workers, &workload);
        if (workers->keeps_release)
                workload.image = workers->kept_image;
        if (!workers->image)
                classes_supply_oauth(workers->arena, workers->facts,
                                     mr_tree_get(workers->resource->tree, "spec"), &workload);
        /* The bridge is not Apache's. */
        if (i == 0 && !workers->image)
                classes_check(workers->parts, workers->facts,
                              mr_tree_get(workers->resource->tree, "spec"), &workload, true);
        return workload;
}

/* The settings hold `servers`, the text of the spec. So a new broker restarts no worker. */
void workers_add_options(const Workers *workers, const char *file, const MrPairs *options,
                         const char *servers, MrWorkload *workload) {
        MrArena *arena = workers->arena;
        MrPairs complete = workers_complete(workers, options);
        bool is_first = workload->settings.n == 0;

        for (size_t i = 0; i < options->n; i++) {
                const MrPair *pair = &options->items[i];
                bool is_servers = mr_streq(pair->key, SERVERS_OPTION) ||
                                  mr_streq(pair->key, "kafka." SERVERS_OPTION);
                const char *key =
                        is_first ? pair->key : mr_arena_strf(arena, "%s: %s", file, pair->key);
                mr_pairs_set(arena, &workload->settings, key, is_servers ? servers : pair->value);
                setting_hide(arena, key, pair->value, &workload->notes);
        }
        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_FILE,
                                              .file = {.node = workload->node,
                                                       .name = file,
                                                       .content = properties_text(arena, &complete),
                                                       .effect = MR_EFFECT_NONE}});
}

static void add_endpoints(const Workers *workers, const char *node) {
        for (size_t i = 0; i < workers->n_ports; i++)
                mr_parts_add(workers->parts,
                             (MrPart){.kind = MR_PART_ENDPOINT,
                                      .endpoint = {.node = node,
                                                   .name = workers->ports[i].name,
                                                   .group = workers->group,
                                                   .port = workers->ports[i].port,
                                                   .is_ready_check = i == 0,
                                                   .is_external = true,
                                                   .is_guarded = workers->kind->is_private}});
        if (workers->has_reporter)
                metrics_add_endpoint(workers->parts, node, workers->group);
}

void workers_read_committed(const Workers *workers, MrDefaults since, const char *where,
                            const char *key, MrPairs *options) {
        if (mr_pairs_get(options, key))
                return;
        if (safe_defaults_apply(workers->resource, workers->facts, since))
                mr_pairs_set(workers->arena, options, key, "read_committed");
        else
                safe_defaults_advise(
                        workers->parts, "it passes on the messages of aborted transactions",
                        mr_arena_strf(workers->arena, "%s.%s: read_committed", where, key));
}

void workers_guard_api(const Workers *workers, MrStrings peers) {
        for (size_t i = 0; i < mr_parts_size(workers->parts); i++) {
                MrPart *part = mr_parts_edit(workers->parts, i);
                if (part->kind != MR_PART_ENDPOINT || !mr_streq(part->endpoint.name, REST_ENDPOINT))
                        continue;
                part->endpoint.is_guarded = true;
                part->endpoint.peers = peers;
        }
}

void workers_add(const Workers *workers, MrWorkload *workload) {
        workers_state_changes(workers, workload);
        if (workers->are_adopted)
                mr_pairs_set(workers->arena, &workload->settings, ADOPTED_SETTING, "true");
        add_endpoints(workers, workload->node);
        workers_add_files(workers, workload->node);
        metrics_add_agent(workers->parts, workers->metrics_rules, workers->group, workload);
        jmx_add(workers->parts, workers->resource, workers->facts, workers->spec->jmx,
                workers_jmx_secret(workers), workload);
        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_WORKLOAD, .workload = *workload});
}

static bool is_surplus(const Workers *workers, const char *node) {
        const char *prefix = mr_arena_strf(workers->arena, "%s-", workers->group);
        int64_t i;

        return mr_starts_with(node, prefix) && mr_parse_int(node + strlen(prefix), &i) == 0 &&
               i >= workers->spec->replicas;
}

/* A worker keeps no data, and its stop moves its tasks to the others. */
static void grant(const Workers *workers, const char *node) {
        mr_grant(workers->parts, MR_GATE_STOP, node);
        mr_grant(workers->parts, MR_GATE_DISCARD, node);
}

void workers_grant_stops(const Workers *workers, MrHealth *health) {
        const MrNodeFact *fact;

        for (int64_t i = 0; i < workers->spec->replicas; i++)
                grant(workers, workers_node(workers, i));
        for (size_t i = 0; (fact = mr_facts_node_at(workers->facts, i)); i++)
                if (is_surplus(workers, fact->node))
                        grant(workers, mr_health_add(workers->parts, health, fact->node)->node);
}
