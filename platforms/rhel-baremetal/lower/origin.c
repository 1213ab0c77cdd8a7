/* Adopted nodes: what they keep, and the steps before and after they move. A host has a record of
 * each, in `origins` of its facts; see daemon/host/README.md. */

#include <string.h>

#include "claim.h"
#include "internal/node-parts.h"
#include "lower.h"
#include "owner.h"
#include "rhel-baremetal/names.h"
#include "str.h"

static MrMachine machine_facts(const Lowering *lowering, const char *machine) {
        const MrTree *machines = mr_environment(lowering->facts)->machines;

        return machines ? mr_machine_read(mr_tree_get(machines, machine ?: ""))
                        : mr_environment(lowering->facts)->host;
}

static const MrTree *record_on(const Lowering *lowering, const char *machine, const char *node) {
        const MrTree *origins = machine_facts(lowering, machine).origins;

        return mr_tree_size(origins) > 0
                       ? mr_tree_get(origins, instance_name(lowering->arena, lowering->ns, node))
                       : NULL;
}

const MrTree *lower_origin_record(const Lowering *lowering, const char *node) {
        return record_on(lowering, lower_home(lowering, node).machine, node);
}

static bool is_open(const MrTree *record) {
        return record && !mr_tree_get_bool(record, "finished", false);
}

static const char *recorded_directory(const Lowering *lowering, const MrVolume *volume) {
        const MrTree *record = lower_origin_record(lowering, volume->node);

        return record ? mr_tree_get_string(
                                mr_tree_get(record, "directories"),
                                instance_name(lowering->arena, lowering->ns, volume->claim))
                      : NULL;
}

/* Without a slash at its end. */
static const char *wanted_directory(const Lowering *lowering, const MrVolume *volume) {
        const MrOrigin *origin = mr_parts_origin(lowering->parts, volume->node);
        const char *path = origin ? mr_pairs_get(&origin->directories, volume->name) : NULL;

        return path ? mr_arena_strndup(lowering->arena, path,
                                       strlen(path) - mr_ends_with(path, "/"))
                    : NULL;
}

/* --- what a node keeps */

/* Once an adopted claim is removed, its directory is outdated for good. */
const char *lower_adopted_directory(const Lowering *lowering, const MrVolume *volume) {
        MrClaimFact found = mr_claim_fact(lowering->facts, volume->claim);

        if (!found.is_seen)
                return lowering->is_unadopted ? wanted_directory(lowering, volume) : NULL;
        return mr_streq(found.directory, recorded_directory(lowering, volume)) ? found.directory
                                                                               : NULL;
}

const char *lower_origin_problem(const Lowering *lowering, const MrVolume *volume) {
        const char *directory = lower_adopted_directory(lowering, volume);

        if (!directory || mr_streq(directory, wanted_directory(lowering, volume)))
                return NULL;
        return mr_arena_strf(lowering->arena,
                             "%s was adopted with its data in %s; name that directory in "
                             "spec.inherited again",
                             volume->claim, directory);
}

bool lower_keeps_jars(const Lowering *lowering, const MrWorkload *workload) {
        const MrOrigin *origin = mr_parts_origin(lowering->parts, workload->node);
        const MrTree *record = origin ? lower_origin_record(lowering, workload->node) : NULL;

        if (record)
                return mr_streq(mr_tree_get_string(record, "version"), workload->version);
        return origin && lowering->is_unadopted && mr_streq(origin->version, workload->version);
}

/* The spec adopts the node of a lost control host under its old name. Its claims then look like
 * ours, but its keys are not. */
static bool is_own_unit(const Lowering *lowering, const char *node) {
        const MrOrigin *origin = mr_parts_origin(lowering->parts, node);

        return origin && origin->service &&
               mr_ends_with(origin->service,
                            mr_arena_strf(lowering->arena, "@%s.service",
                                          instance_name(lowering->arena, lowering->ns, node)));
}

/* Adopted nodes may have moved or lost their hosts since, so any claim outside an adoption shows
 * that the cluster is ours. A host that cannot be seen shows nothing. */
bool lower_is_unadopted(const Lowering *lowering) {
        bool lacks_node = false;

        PART_EACH (part, lowering->parts, MR_PART_VOLUME) {
                const MrVolume *volume = &part->volume;
                const char *machine = homes_origin(lowering->parts, lowering->facts, volume->node);
                const MrTree *record = record_on(lowering, machine, volume->node)
                                               ?: lower_origin_record(lowering, volume->node);
                const char *id = mr_tree_get_string(record, "cluster_id")
                                         ?: mr_claim_fact(lowering->facts, volume->claim)
                                                    .identity.cluster_id;
                if (is_own_unit(lowering, volume->node))
                        return true;
                if (!is_open(record) && mr_streq(id, volume->cluster_id))
                        return false;
                lacks_node |= wanted_directory(lowering, volume) &&
                              (machine_facts(lowering, machine).origins ||
                               !mr_claim_is_known(lowering->facts, lowering->ns, volume));
        }
        return lacks_node;
}

/* --- steps */

/* The body is the step for hostd. */
static void add_step(const Lowering *lowering, MrAdoptionPhase phase, const char *machine,
                     const char *node, MrTree *take_body) {
        static const struct {
                MrVerb verb;
                const char *op, *reason;
        } steps[] = {
                [MR_ADOPTION_PREPARING] = {MR_VERB_CREATE, "origin.prepare",
                                           "the host records how the node runs"},
                [MR_ADOPTION_FINISHING] = {MR_VERB_UPDATE, "origin.finish",
                                           "the old unit stays blocked"},
                [MR_ADOPTION_RELEASING] = {MR_VERB_REMOVE, "origin.release",
                                           "the old unit runs the node"},
        };
        MrManifest manifest = {.kind = "Origin",
                               .ns = lowering->ns,
                               .name = node,
                               .node = node,
                               .machine = machine,
                               .body = take_body};

        mr_tree_set_string(take_body, "op", steps[phase].op);
        mr_adoption_add_step(lowering->parts, (MrAdoptionStep){phase, steps[phase].verb, manifest,
                                                               .reason = steps[phase].reason});
}

static void set_strings(MrTree *map, const char *key, MrStrings strings) {
        for (size_t i = 0; i < strings.n; i++)
                mr_tree_append(mr_tree_need_list(map, key), mr_tree_new_string(strings.items[i]));
}

static MrTree *request_of(const Lowering *lowering, const MrWorkload *workload,
                          const MrOrigin *origin) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "class", workload->role);
        mr_tree_set_string(body, "service", origin->service);
        mr_tree_set_string(body, "version", origin->version ?: workload->version);
        set_strings(body, "files", origin->files);
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, origin->node) {
                const MrVolume *volume = &part->volume;
                if (!wanted_directory(lowering, volume))
                        continue;
                mr_tree_set_string(body, "owner", mr_owner_read(lowering->arena, volume->cluster));
                mr_tree_set_string(body, "cluster_id", volume->cluster_id);
                MrTree *entry =
                        mr_tree_append(mr_tree_need_list(body, "volumes"), mr_tree_new_map());
                mr_tree_set_string(entry, "claim",
                                   instance_name(lowering->arena, lowering->ns, volume->claim));
                mr_tree_set_string(entry, "directory", wanted_directory(lowering, volume));
                mr_tree_set_string(entry, "marker", volume->marker);
                set_strings(entry, "lines", volume->marker_lines);
        }
        return body;
}

static void add_claims(const Lowering *lowering, const char *node) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node) {
                const MrVolume *volume = &part->volume;
                if (!recorded_directory(lowering, volume) ||
                    mr_truth_is_known(mr_claim_fact(lowering->facts, volume->claim).held_data))
                        continue;
                MrManifest claim =
                        *mr_manifests_find(lowering->out, "Volume", lowering->ns, volume->claim);
                claim.body = mr_tree_copy(claim.body);
                claim.pending = NULL;
                mr_adoption_add_step(lowering->parts,
                                     (MrAdoptionStep){MR_ADOPTION_PREPARING, MR_VERB_CREATE, claim,
                                                      .reason = "it names the existing directory"});
        }
}

static void prepare(const Lowering *lowering, const MrWorkload *workload, const MrOrigin *origin) {
        const char *node = origin->node,
                   *machine = homes_origin(lowering->parts, lowering->facts, node);
        MrMachine host = machine_facts(lowering, machine);

        if (host.offline)
                return;
        if (is_open(lower_origin_record(lowering, node)))
                add_claims(lowering, node);
        else if (is_own_unit(lowering, node))
                mr_adoption_refuse(lowering->parts,
                                   "%s would replace itself; give the cluster another name",
                                   origin->service);
        else if (!host.is_seen)
                mr_adoption_refuse(lowering->parts,
                                   "%s runs on %s, which is not a Host; add it with 'millctl host "
                                   "add', or correct spec.inherited",
                                   node, machine ?: "this machine");
        else if (!mr_tree_get(lower_host_extras(lowering, machine).consents, origin->service ?: ""))
                mr_adoption_refuse(
                        lowering->parts,
                        "root on %s has not consented to the adoption of %s; run 'millctl "
                        "adopt start', or 'millctl adopt consent %s' there as root",
                        machine ?: "this host", origin->service, origin->service);
        else
                add_step(lowering, MR_ADOPTION_PREPARING, machine, node,
                         request_of(lowering, workload, origin));
}

/* No node is stopped for a move that its old unit could not take back. */
static void check_way_back(const Lowering *lowering, const MrResource *resource, const char *node,
                           const MrTree *record) {
        const char *fault = mr_tree_get_string(record, "unit");

        if (!fault)
                return;
        const char *service = mr_tree_get_string(record, "service"),
                   *why = mr_arena_strf(lowering->arena, "%s is %s, so it cannot run %s again; %s",
                                        service, fault, node,
                                        mr_streq(fault, "masked") ? "unmask it"
                                                                  : "restore its unit file");
        if (!mr_tree_get_bool(record, "taken", false))
                return mr_adoption_refuse(lowering->parts, "%s", why);
        mr_adoption_add_step(
                lowering->parts,
                (MrAdoptionStep){
                        MR_ADOPTION_RETURNING,
                        MR_VERB_UPDATE,
                        {.node = node},
                        .waits = mr_arena_strf(lowering->arena,
                                               "%s, or go on with 'millctl adopt start %s -n %s'",
                                               why, resource->name, resource->ns)});
}

/* Each observed node with an open record gets the steps that finish or release its adoption, even
 * if it has left the spec. */
static void add_endings(const Lowering *lowering, MrAdoption *adoption) {
        const char *owner = mr_owner_key(lowering->arena, adoption->resource);
        const MrNodeFact *fact;

        for (size_t i = 0;
             (fact = mr_facts_next_node(lowering->facts, adoption->resource->name, &i));) {
                const MrTree *record = record_on(lowering, fact->host, fact->node);
                if (!mr_streq(fact->owner, owner) || !is_open(record))
                        continue;
                adoption->is_open = true;
                check_way_back(lowering, adoption->resource, fact->node, record);
                add_step(lowering, MR_ADOPTION_FINISHING, fact->host, fact->node,
                         mr_tree_new_map());
                add_step(lowering, MR_ADOPTION_RELEASING, fact->host, fact->node,
                         mr_tree_new_map());
        }
}

static void warn_of_groups(const Lowering *lowering, const char *node) {
        const MrTree *record = lower_origin_record(lowering, node);
        const char *groups = mr_tree_get_string(record, "root_groups");

        if (groups)
                mr_manifests_warn(lowering->out, "RootGroups",
                                  "%s was adopted with the groups %s, so an editor can become root "
                                  "on its host. Run 'millctl adopt consent %s' there as root, and "
                                  "restart the node. To keep a group, add --keep-groups",
                                  node, groups, mr_tree_get_string(record, "service") ?: "SERVICE");
}

void lower_adoption(const Lowering *lowering) {
        MrAdoption *adoption = mr_parts_adoption(lowering->parts);

        if (!adoption->resource || !adoption->observed)
                return;
        adoption->is_open |= lowering->is_unadopted;
        add_endings(lowering, adoption);
        for (size_t i = 0; i < lowering->homes.n; i++) {
                const Home *home = &lowering->homes.items[i];
                const MrOrigin *origin = mr_parts_origin(lowering->parts, home->workload->node);
                warn_of_groups(lowering, home->workload->node);
                if (origin && home->facts->offline)
                        adoption->unknown = home->waits;
                if (origin && lowering->is_unadopted)
                        prepare(lowering, home->workload, origin);
        }
}
