#include "aliases.h"

#include <inttypes.h>
#include <string.h>

#include "claim-fact.h"
#include "internal/names.h"
#include "internal/node-parts.h"
#include "kubernetes/observe/reader.h"
#include "reserved.h"
#include "sdk/adoption.h"

#define SLICE "EndpointSlice"
#define NO_RIGHT                                                                                   \
        "the daemon may not read EndpointSlices, which give the nodes their DNS names; apply the " \
        "Role of this release"

/* Other nodes tell their peers a new name when they start. */
static bool has_quorum(const Lowering *lowering) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                if (part->workload.votes)
                        return true;
        return false;
}

/* A node that has the name of another node's pod, or NULL. Pools "a" and "a-1" can have one. */
static const char *ambiguous_node(const Lowering *lowering) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const char *node = part->workload.node;
                if (mr_ends_with(node, "-0") &&
                    mr_parts_find_workload(lowering->parts, mr_arena_strndup(lowering->arena, node,
                                                                             strlen(node) - 2)))
                        return node;
        }
        return NULL;
}

static bool has_node(const Lowering *lowering) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                if (mr_facts_node(lowering->facts, part->workload.node))
                        return true;
        return false;
}

/* Whether the part has an object that would record aliases. `ret` gets the record, or NULL. */
static bool read_record(const Lowering *lowering, const MrPart *part, const char **ret) {
        if (part->kind == MR_PART_WORKLOAD) {
                *ret = mr_node_aliases(lowering->facts, part->workload.node);
                return mr_facts_node(lowering->facts, part->workload.node);
        }
        if (part->kind == MR_PART_VOLUME && !part->volume.is_ephemeral) {
                MrClaimFact claim = mr_claim_fact(lowering->facts, part->volume.claim);
                /* The volume of another cluster must not rename nodes that exist. */
                bool is_late = reader_of(lowering, &part->volume) && has_node(lowering);
                *ret = is_late ? NULL : claim.identity.aliases;
                return claim.is_seen;
        }
        if (part->kind != MR_PART_SERVICE || part->service.reach != MR_REACH_NODES)
                return false;
        KubeService service = lower_seen_service(lowering, part->service.name);
        *ret = service.aliases;
        return service.is_seen;
}

/* Only an observation shows that the daemon can keep the slices. */
static bool are_wanted(const Lowering *lowering) {
        MrTruth setting = lowering->kube.aliases;

        if (!lowering->kube.absent || lower_is_absent(lowering, SLICE))
                return false;
        return setting.yes || (!setting.no && lowering->flavor->dns_reads_slices);
}

const char *aliases_choose(const Lowering *lowering) {
        const char *recorded = NULL;
        bool exists = false;

        if (mr_adoption_phase(lowering->facts) != MR_ADOPTION_NONE && has_quorum(lowering))
                return MR_ALIASES_ADOPTED;
        for (size_t i = 0; !recorded && i < mr_parts_size(lowering->parts); i++)
                exists |= read_record(lowering, mr_parts_at(lowering->parts, i), &recorded);
        if (exists)
                return recorded;
        return are_wanted(lowering) && has_quorum(lowering) && !ambiguous_node(lowering)
                       ? MR_ALIASES_CREATED
                       : NULL;
}

static void annotate(MrTree *body, const char *key, const char *value) {
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(body, "metadata"), "annotations"), key,
                           value);
}

void aliases_record(const Lowering *lowering, MrTree *body) {
        if (lowering->aliases)
                annotate(body, ALIASES_ANNOTATION, lowering->aliases);
}

/* It comes first, or a variable that the user adds would be reported as a change of this one. */
void aliases_tell_launcher(const Lowering *lowering, MrTree *container) {
        _cleanup_(mr_tree_freep) MrTree *others = mr_tree_copy(mr_tree_get(container, "env"));

        if (!mr_streq(lowering->aliases, MR_ALIASES_CREATED) ||
            mr_tree_element(others, "name", ALIASES_VARIABLE))
                return;
        mr_tree_remove(container, "env");
        container_add_variable(container, ALIASES_VARIABLE, lowering->aliases);
        for (size_t i = 0; i < mr_tree_size(others); i++)
                mr_tree_append(mr_tree_get(container, "env"), mr_tree_copy(mr_tree_at(others, i)));
}

/* Without the operand's labels, so that the other operator does not delete it as a stale Service of
 * a listener. */
static MrTree *body_of(const Lowering *lowering, const MrWorkload *workload,
                       const char *api_version, const char *kind, const char *name) {
        MrTags tags = workload->tags;

        tags.labels = tags.annotations = (MrPairs){};
        tags.template = NULL;
        MrTree *body = object_new(lowering, api_version, kind, name, &tags);
        annotate(body, NODE_ANNOTATION, workload->node);
        annotate(body, ALIAS_OF_ANNOTATION, workload->node);
        return body;
}

/* By number, because a foreign pod may give its ports other names. */
static void add_ports(const Lowering *lowering, const char *node, MrTree *spec) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node) {
                if (part->endpoint.loopback_only)
                        continue;
                int64_t number = inner_port(&part->endpoint);
                MrTree *port = mr_tree_append(mr_tree_need_list(spec, "ports"), mr_tree_new_map());
                mr_tree_set_string(port, "name",
                                   mr_arena_strf(lowering->arena, "tcp-%" PRId64, number));
                mr_tree_set_string(port, "protocol", "TCP");
                mr_tree_set_int(port, "port", number);
                mr_tree_set_int(port, "targetPort", number);
        }
}

static MrTree *service_body(const Lowering *lowering, const MrWorkload *workload,
                            const char *name) {
        MrTree *body = body_of(lowering, workload, "v1", "Service", name);
        MrTree *spec = mr_tree_need_map(body, "spec");

        mr_tree_set_string(spec, "type", "ClusterIP");
        mr_tree_set_bool(spec, "publishNotReadyAddresses", true);
        object_set_labels(spec, "selector", &workload->selector);
        if (mr_parts_alias_is_deferred(lowering->parts, workload->node))
                mr_tree_set_string(mr_tree_need_map(spec, "selector"),
                                   "statefulset.kubernetes.io/pod-name",
                                   mr_pod_name(workload->node).text);
        add_ports(lowering, workload->node, spec);
        PART_EACH (part, lowering->parts, MR_PART_SERVICE)
                if (mr_streq(part->service.name, workload->service))
                        service_set_families(
                                lowering, spec,
                                &(MrService){.name = name, .template = part->service.template});
        return body;
}

/* It has no ports, so it adds no SRV records, and no targets for Prometheus. */
static MrTree *slice_body(const Lowering *lowering, const MrWorkload *workload, const char *name,
                          const char *address) {
        MrTree *body = body_of(lowering, workload, "discovery.k8s.io/v1", SLICE, name);
        MrTree *labels = mr_tree_find(body, "metadata.labels", false);
        MrTree *endpoint = mr_tree_append(mr_tree_need_list(body, "endpoints"), mr_tree_new_map());

        mr_tree_set_string(labels, "kubernetes.io/service-name", workload->service);
        mr_tree_set_string(labels, "endpointslice.kubernetes.io/managed-by", MANAGER);
        mr_tree_set_string(body, "addressType", strchr(address, ':') ? "IPv6" : "IPv4");
        mr_tree_append(mr_tree_need_list(endpoint, "addresses"), mr_tree_new_string(address));
        mr_tree_set_string(endpoint, "hostname", workload->node);
        mr_tree_set_bool(mr_tree_need_map(endpoint, "conditions"), "ready", true);
        return body;
}

/* Returns whether the object exists. */
static bool add_object(Lowering *lowering, const char *node, MrTree *take_body) {
        const MrManifests *observed = mr_parts_adoption(lowering->parts)->observed;
        const MrManifest *added = mr_manifests_add(
                lowering->out,
                (MrManifest){.kind = mr_tree_get_string(take_body, "kind"),
                             .ns = lowering->ns,
                             .name = mr_tree_get_string(mr_tree_get(take_body, "metadata"), "name"),
                             .node = node,
                             .is_way = true,
                             .rank = RANK_SERVICE,
                             .body = take_body});

        return observed && mr_manifests_find(observed, added->kind, added->ns, added->name);
}

/* Ours gives the name up as early as it can, because caches keep it for a while. */
static bool leaves_name(const Lowering *lowering, const char *node) {
        MrForeignFact foreign = mr_foreign_fact(lowering->facts, node);

        return mr_parts_alias_is_deferred(lowering->parts, node) &&
               foreign.state != MR_FOREIGN_NONE &&
               (foreign.state != MR_FOREIGN_TAKEN || !foreign.has_own || foreign.is_withdrawn);
}

/* An adoption holds ordinary removals. */
static void list_removal(const Lowering *lowering, const char *kind, const char *name) {
        const MrManifests *observed = mr_parts_adoption(lowering->parts)->observed;

        if (observed && mr_manifests_find(observed, kind, lowering->ns, name))
                mr_adoption_add_step(
                        lowering->parts,
                        (MrAdoptionStep){mr_adoption_phase(lowering->facts),
                                         MR_VERB_REMOVE,
                                         {.kind = kind, .ns = lowering->ns, .name = name},
                                         .reason = "the node's pod has the name again"});
}

/* Returns whether all its objects exist. The Services of listeners end in a number or in
 * "-bootstrap", so the name is free. */
static bool add_alias(Lowering *lowering, const MrWorkload *workload) {
        const char *service = mr_arena_strdup(
                lowering->arena, mr_short_name(workload->node, MR_ALIAS_SUFFIX, MR_LABEL_MAX).text);
        const MrTree *addresses = lower_seen_service(lowering, service).addresses;
        bool exists =
                add_object(lowering, workload->node, service_body(lowering, workload, service));

        if (lower_does_without(lowering, SLICE))
                return false;
        for (size_t i = 0; i < mr_tree_size(addresses); i++) {
                const char *address = mr_tree_string(mr_tree_at(addresses, i)) ?: "";
                const char *name = mr_arena_strf(lowering->arena, "%s-ipv%d", service,
                                                 strchr(address, ':') ? 6 : 4);
                if (leaves_name(lowering, workload->node)) {
                        list_removal(lowering, SLICE, name);
                        continue;
                }
                /* It is wanted without its node, so a new address does not wait for a restart. */
                exists &= add_object(lowering, NULL, slice_body(lowering, workload, name, address));
        }
        return exists;
}

/* Certificates keep the names of the pod. */
static void reserve_pod_names(Lowering *lowering, const MrWorkload *workload) {
        const char *pod = lower_pod_address(lowering, workload);

        mr_manifests_reserve_host(lowering->out, workload->node, MR_WHOLE_NODE, pod);
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, workload->node) {
                Reached reached;
                if (part->endpoint.with_domain &&
                    lower_reach(lowering, workload->node, part->endpoint.name, &reached) &&
                    mr_starts_with(reached.host, lower_node_address(lowering, workload)))
                        mr_manifests_reserve_host(lowering->out, workload->node,
                                                  part->endpoint.name,
                                                  mr_arena_strf(lowering->arena, "%s.%s", pod,
                                                                mr_facts_domain(lowering->facts)));
        }
}

/* Slices sort before Services, so no name is left with a dead address. */
static void list_removals(const Lowering *lowering) {
        const MrAdoption *adoption = mr_parts_adoption(lowering->parts);
        const MrManifest *found;
        _cleanup_free_ char *owner = mr_resource_key(adoption->resource->kind->name, lowering->ns,
                                                     adoption->resource->name);

        if (lowering->aliases && lower_is_absent(lowering, SLICE))
                return mr_adoption_add_step(
                        lowering->parts,
                        (MrAdoptionStep){MR_ADOPTION_RELEASING, MR_VERB_REMOVE,
                                         .reason = "the nodes' pods have their names again",
                                         .waits = NO_RIGHT});
        for (size_t i = 0; adoption->observed && (found = mr_manifests_at(adoption->observed, i));
             i++)
                if (found->is_way && mr_streq(found->owner, owner) &&
                    mr_tree_get(mr_tree_find(found->body, "metadata.annotations", false),
                                ALIAS_OF_ANNOTATION))
                        list_removal(lowering, found->kind, found->name);
}

/* Beside the old pod, both addresses of a name lead to one process. So the name never vanishes if
 * all aliases come first. */
static void hold_moves(const Lowering *lowering, const char *node) {
        mr_adoption_add_step(
                lowering->parts,
                (MrAdoptionStep){MR_ADOPTION_MOVING, MR_VERB_CREATE,
                                 .reason = "the nodes keep their DNS names",
                                 .waits = mr_arena_strf(lowering->arena, "the alias of %s", node)});
}

int lower_aliases(Lowering *lowering, MrError *err) {
        MrAdoptionPhase phase = mr_adoption_phase(lowering->facts);
        const char *missing = NULL;

        if (lower_is_absent(lowering, SLICE) && has_quorum(lowering))
                mr_adoption_refuse(lowering->parts, NO_RIGHT);
        if (phase == MR_ADOPTION_RELEASING)
                list_removals(lowering);
        if (!lowering->aliases || phase == MR_ADOPTION_RELEASING)
                return 0;
        if (ambiguous_node(lowering))
                return mr_fail(err, MR_INVALID, NULL,
                               "the node %s would have the DNS name of another node's pod; use a "
                               "pool whose name does not end in a number",
                               ambiguous_node(lowering));
        if (lower_does_without(lowering, SLICE))
                mr_manifests_warn(lowering->out, "Unreadable", NO_RIGHT);
        (void) lower_unreadable(lowering, SLICE);
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                if (!add_alias(lowering, &part->workload))
                        missing = part->workload.node;
                if (mr_streq(lowering->aliases, MR_ALIASES_CREATED))
                        reserve_pod_names(lowering, &part->workload);
        }
        if (missing && phase != MR_ADOPTION_NONE)
                hold_moves(lowering, missing);
        return 0;
}
