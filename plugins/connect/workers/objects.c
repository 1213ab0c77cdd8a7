/* The services, account, firewall and guard that workers share, and the tags of all their parts. */

#include "workers.h"

#include <inttypes.h>
#include <string.h>

#include "plugins/common/objects.h"
#include "plugins/common/safe-defaults.h"
#include "sdk/roll.h"
#include "tags.h"
#include "trusted.h"

#define DISCOVERY "strimzi.io/discovery"
#define NAME_LABEL "strimzi.io/name"
#define POD_NAME_LABEL "strimzi.io/pod-name"

const MrTree *workers_template(const Workers *workers, const char *name) {
        return mr_tree_get(mr_tree_find(workers->resource->tree, "spec.template", false), name);
}

const char *workers_jmx_secret(const Workers *workers) {
        return mr_arena_strf(workers->arena, "%s-kafka-%s-jmx", workers->resource->name,
                             workers->kind->suffix);
}

static MrTags tags_of(const Workers *workers, const char *template) {
        MrTags tags =
                cluster_tags(workers->arena, workers->resource, NULL, workers->kind->component);

        tags_label(workers->arena, &tags, NAME_LABEL, workers->group);
        if (template)
                tags.template = workers_template(workers, template);
        return tags;
}

static MrPairs selector_of(const Workers *workers) {
        return cluster_selector(workers->arena, workers->resource, workers->kind->suffix);
}

void workers_tag(const Workers *workers, MrWorkload *workload) {
        const MrTree *spec = mr_tree_get(workers->resource->tree, "spec");
        const char *image = mr_tree_get_string(spec, "image");

        workload->image = image ? image : workers->image;
        objects_read_section(workload, spec);
        workload->service = workload->account = workers->group;
        workload->selector = selector_of(workers);
        mr_pairs_set(workers->arena, &workload->selector, POD_NAME_LABEL, workload->node);
        workload->tags = tags_of(workers, workers->kind->set_template);
        workload->labels = workload->tags.labels;
        workload->pod_tags = tags_of(workers, "pod");
        tags_label(workers->arena, &workload->pod_tags, POD_NAME_LABEL, workload->node);
        workload->pod = workers->pod;
        workload->container = workers->container;
        workload->init = workers_template(workers, "initContainer");
}

static MrService service_of(const Workers *workers, const char *suffix, const char *template) {
        return (MrService){.name = mr_arena_strf(workers->arena, "%s%s", workers->group, suffix),
                           .reach = MR_REACH_NODES,
                           .selector = selector_of(workers),
                           .ports = workers->ports,
                           .n_ports = workers->n_ports,
                           .template = workers_template(workers, template),
                           .tags = tags_of(workers, template)};
}

static MrService api_service(const Workers *workers) {
        MrService service = service_of(workers, workers->kind->api_suffix, "apiService");
        MrServicePort *ports =
                mr_arena_new_array(workers->arena, MrServicePort, service.n_ports + 1);

        service.reach = MR_REACH_INSIDE;
        service.ports = memcpy(ports, service.ports, service.n_ports * sizeof(*ports));
        if (jmx_is_reached(workers->spec->jmx))
                ports[service.n_ports++] = (MrServicePort){.name = JMX_ENDPOINT, .port = JMX_PORT};
        if (workers->kind->has_sessions) {
                MrTree *options = mr_parts_own(workers->parts, mr_tree_new_map());
                mr_tree_set_string(options, "sessionAffinity", "ClientIP");
                service.options = options;
        }
        if (workers->discovery) {
                tags_label(workers->arena, &service.tags, DISCOVERY, "true");
                tags_annotate(workers->arena, &service.tags, DISCOVERY, workers->discovery);
        }
        return service;
}

static void add_services(const Workers *workers) {
        mr_parts_add(workers->parts,
                     (MrPart){.kind = MR_PART_SERVICE, .service = api_service(workers)});
        mr_parts_add(workers->parts,
                     (MrPart){.kind = MR_PART_SERVICE,
                              .service = service_of(workers, "", "headlessService")});
}

static void add_account(const Workers *workers) {
        MrAccount account = {
                .name = workers->group,
                .tags = tags_of(workers, "serviceAccount"),
                .binding = mr_arena_strf(workers->arena, "strimzi-%s-%s-init",
                                         workers->resource->ns, workers->group),
                .binding_tags = tags_of(workers, "clusterRoleBinding"),
        };

        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_ACCOUNT, .account = account});
}

/* Connect's REST API has no password. The platform limits any other port by its endpoint. */
static void add_firewall(const Workers *workers) {
        MrPeer *peers = mr_arena_new_array(workers->arena, MrPeer, 2);
        MrAccess *accesses = mr_arena_new_array(workers->arena, MrAccess, workers->n_ports + 2);
        MrFirewall firewall = {.name = workers->group,
                               .selector = selector_of(workers),
                               .accesses = accesses,
                               .tags = tags_of(workers, NULL)};

        peers[0].labels = selector_of(workers);
        peers[1] = objects_operator_peer(workers->arena);
        for (size_t i = 0; i < workers->n_ports; i++)
                accesses[firewall.n_accesses++] = (MrAccess){workers->ports[i].port, peers,
                                                             workers->kind->is_private ? 2 : 0};
        if (workers->metrics_rules || workers->has_reporter)
                accesses[firewall.n_accesses++] = (MrAccess){.port = METRICS_PORT};
        if (jmx_is_reached(workers->spec->jmx))
                accesses[firewall.n_accesses++] = (MrAccess){.port = JMX_PORT};
        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_FIREWALL, .firewall = firewall});
}

static bool has_peers(const Workers *workers) {
        PART_EACH (part, workers->parts, MR_PART_ENDPOINT)
                if (part->endpoint.peers.n > 0)
                        return true;
        return false;
}

static void add_guard(const Workers *workers) {
        MrGuard guard = {.group = workers->group,
                         .selector = selector_of(workers),
                         .tags = tags_of(workers, "podDisruptionBudget")};

        guard.max_unavailable = mr_tree_get_int(guard.tags.template, "maxUnavailable", 1);
        mr_parts_add(workers->parts, (MrPart){.kind = MR_PART_GUARD, .guard = guard});
}

static void add_jmx_secret(const Workers *workers) {
        MrTags tags = tags_of(workers, "jmxSecret");
        size_t at = mr_parts_size(workers->parts);

        jmx_add_secret(workers->parts, workers->spec->jmx, workers_jmx_secret(workers),
                       tags.labels);
        if (mr_parts_size(workers->parts) > at)
                mr_parts_edit(workers->parts, at)->secret.tags = tags;
}

/* Without services, the first worker stands for all. */
static const char *url_of(const Workers *workers) {
        const char *node = workers_node(workers, 0), *scheme = workers->is_https ? "https" : "http";

        if (java_is_in_container(workers->facts))
                return mr_arena_strf(workers->arena, "%s://%s%s.%s.svc:%" PRId64, scheme,
                                     workers->group, workers->kind->api_suffix,
                                     workers->resource->ns, workers->ports[0].port);
        return mr_arena_strf(workers->arena, "%s://@{addr:%s}:@{port:%s/" REST_ENDPOINT "}", scheme,
                             node, node);
}

/* A worker that works keeps its configuration until the brokers have its next listener. As with a
 * closed window, a drain, a repair and a restart on request go ahead. */
static const MrRoll *pace_of(const Workers *workers) {
        if (!workers->listener_waits)
                return NULL;
        MrRoll *roll = mr_arena_new_array(workers->arena, MrRoll, 1);
        roll->paces[MR_ROLL_UPGRADE] = roll->paces[MR_ROLL_CONFIGURATION] =
                (MrPace){.closed_sec = LISTENER_RECHECK_SEC, .closed = workers->listener_waits};
        return roll;
}

void workers_end(const Workers *workers, MrDesired *ret) {
        const MrResource *resource = workers->resource;
        MrTree *status = ret->status;

        trusted_certificates_narrow(
                (TrustedOwner){resource, workers->kind->has_sources ? NULL : TRUSTED_FILE_PREFIX},
                workers->facts, workers->parts);
        workers_grant_stops(workers, &ret->health);
        ret->health.roll = pace_of(workers);
        add_account(workers);
        add_guard(workers);
        add_jmx_secret(workers);
        if (workers->kind->is_private || has_peers(workers))
                add_firewall(workers);
        if (workers->kind->api_suffix) {
                add_services(workers);
                if (workers->spec->replicas > 0)
                        mr_tree_set_string(status, "url", url_of(workers));
        }
        mr_tree_set_int(status, "replicas", workers->spec->replicas);
        mr_tree_set_string(status, "labelSelector",
                           mr_arena_strf(workers->arena,
                                         "strimzi.io/cluster=%s," NAME_LABEL
                                         "=%s,strimzi.io/kind=%s",
                                         resource->name, workers->group, resource->kind->name));
        safe_defaults_mark(resource, workers->facts, ret);
}
