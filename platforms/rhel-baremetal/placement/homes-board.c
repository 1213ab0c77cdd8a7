/* Describes machines and nodes for placement. */

#include <inttypes.h>
#include <string.h>

#include "adoption.h"
#include "homes-private.h"
#include "internal/names.h"
#include "internal/node-parts.h"
#include "internal/observed.h"
#include "internal/spares.h"
#include "rhel-baremetal/names.h"
#include "str.h"
#include "verdict.h"

bool homes_is_maintained(const MrMachine *machine) {
        return machine->is_in_maintenance && !machine->replaced_by;
}

const char *homes_why_left(MrArena *arena, const MrMachine *machine) {
        const char *successor = machine->replaced_by;

        if (successor)
                return mr_arena_strf(arena, "is replaced by %s", successor);
        return machine->is_drained && !homes_is_maintained(machine) ? "is drained" : NULL;
}

const char *homes_why_incomplete(const Housing *housing) {
        _cleanup_buf_ MrBuf names = {};

        for (size_t i = 0; i < mr_tree_size(housing->machines); i++) {
                const MrMachine *machine = &housing->decoded[i];
                if (mr_tree_get(machine->labels, MR_ADDING_LABEL) && !machine->is_deleted &&
                    !machine->replaced_by)
                        mr_buf_printf(&names, "%s%s", names.size > 0 ? ", " : "",
                                      mr_tree_key(housing->machines, i));
        }
        if (names.size == 0)
                return NULL;
        return mr_arena_strf(housing->arena,
                             "'millctl host add' has not finished for %s; if it has stopped, run "
                             "it again, and 'millctl host remove' a host that you give up",
                             names.data);
}

/* The list of its directories on disks that do not answer. */
static const MrTree *silent_places(const Housing *housing, const MrMachine *machine) {
        return mr_tree_get(mr_tree_at(housing->machines, (size_t) (machine - housing->decoded)),
                           "silent");
}

static const char *why_unavailable(const Housing *housing, const MrMachine *machine) {
        const char *left = homes_why_left(housing->arena, machine);
        int64_t minutes =
                (mr_facts_now(housing->facts) - mr_number_or(machine->offline_since, 0)) / 60;

        if (left)
                return left;
        if (homes_is_maintained(machine))
                return "is in maintenance";
        if (mr_spare_after(housing->machines, (size_t) (machine - housing->decoded)) > 0)
                return "is a spare";
        if (machine->is_unlisted)
                return "is not a Host";
        if (machine->is_deleted)
                return "is being deleted";
        if (machine->offline)
                return minutes > 0 ? mr_arena_strf(housing->arena, "is offline for %" PRId64 " min",
                                                   minutes)
                                   : "is offline";
        const char *silent = mr_tree_string(mr_tree_at(silent_places(housing, machine), 0));
        if (silent)
                return mr_arena_strf(housing->arena, "has a disk that does not answer at %s",
                                     silent);
        /* A bad entry may hide the claims that a node already has there. */
        const MrTree *problems = machine->problems;
        for (size_t i = 0; i < mr_tree_size(problems); i++)
                if (!mr_streq(mr_problem_read(mr_tree_at(problems, i)).entry, "distributions"))
                        return "has an error in its hostd.yaml";
        return NULL;
}

static PlaceMachine machine_of(const Housing *housing, size_t i) {
        const MrMachine *machine = &housing->decoded[i];

        return (PlaceMachine){
                .name = mr_tree_key(housing->machines, i),
                .labels = machine->labels,
                .taints = machine->taints,
                .unavailable = why_unavailable(housing, machine),
                .memory = (uint64_t) mr_number_or(machine->memory, 0),
                .storage = machine->storage,
                .taken_ports = machine->taken_ports,
        };
}

/* An adopted volume is outside the storage class. */
static uint64_t size_of(const Housing *housing, const MrVolume *volume) {
        const MrOrigin *origin = mr_parts_origin(housing->parts, volume->node);

        return origin && mr_pairs_get(&origin->directories, volume->name) ? 0 : volume->size;
}

/* Adds the disks and fixed ports of the node. */
static void add_needs(const Housing *housing, PlaceNode *node) {
        size_t n_needs = 0;

        NODE_PART_EACH (part, housing->parts, MR_PART_VOLUME, node->name)
                n_needs++;
        NODE_PART_EACH (part, housing->parts, MR_PART_ENDPOINT, node->name)
                n_needs++;
        PlaceDisk *disks = mr_arena_new_array(housing->arena, PlaceDisk, n_needs);
        int64_t *ports = mr_arena_new_array(housing->arena, int64_t, n_needs);
        NODE_PART_EACH (part, housing->parts, MR_PART_VOLUME, node->name)
                disks[node->n_disks++] =
                        (PlaceDisk){.storage_class = storage_class_of(&part->volume),
                                    .size = size_of(housing, &part->volume)};
        NODE_PART_EACH (part, housing->parts, MR_PART_ENDPOINT, node->name)
                if (part->endpoint.is_fixed)
                        ports[node->n_fixed_ports++] = part->endpoint.port;
        node->disks = disks;
        node->fixed_ports = ports;
}

/* The labels that the node would have as a pod, so that the user's selectors match. */
static MrPairs labels_of(MrArena *arena, const MrWorkload *workload) {
        const MrTree *written = mr_tree_find(workload->pod, "metadata.labels", false);
        const MrResource *owner = workload->pod_tags.owner;
        const MrPairs all[] = {owner ? owner->labels : (MrPairs){}, mr_pairs_of(arena, written),
                               workload->labels, workload->pod_tags.labels};
        MrPairs labels = {};

        for (size_t i = 0; i < MR_ELEMENTS(all); i++)
                for (size_t k = 0; k < all[i].n; k++)
                        mr_pairs_set(arena, &labels, all[i].items[k].key, all[i].items[k].value);
        return labels;
}

static PlaceNode node_of(const Housing *housing, const Home *home) {
        const MrWorkload *workload = home->workload;
        PlaceNode node = {
                .ns = housing->ns,
                .name = workload->node,
                .role = workload->role,
                .group = workload->group,
                .duties = workload->duties,
                .votes = workload->votes,
                .labels = labels_of(housing->arena, workload),
                .pod = workload->pod,
                .rack_key = workload->rack_key,
                .memory = workload->memory_request > 0 ? workload->memory_request
                                                       : workload->heap_bytes,
                .machine = home->machine,
        };

        add_needs(housing, &node);
        return node;
}

/* `key` is "NS/NODE". `resident` is NULL for a node that is placed and does not exist yet. */
static void add_other(const Housing *housing, size_t at, const char *key, const MrTree *resident,
                      PlaceInput *board) {
        const char *ours = mr_below(key, housing->ns), *role = mr_tree_get_string(resident, "role");
        size_t n = strcspn(key, "/");

        if (!key[n] || (ours && homes_find(&housing->homes, ours)))
                return;
        board->nodes[board->n_nodes++] = (PlaceNode){
                .ns = mr_arena_strndup(housing->arena, key, n),
                .name = key + n + 1,
                .role = role ? role : "",
                .group = "",
                .is_other = true,
                .memory = (uint64_t) mr_tree_get_int(resident, "memory", 0),
                .machine = mr_tree_key(housing->machines, at),
        };
}

static void add_others(const Housing *housing, size_t at, PlaceInput *board) {
        const MrTree *residents = housing->decoded[at].nodes, *traits = housing->decoded[at].traits;

        for (size_t i = 0; i < mr_tree_size(residents); i++)
                add_other(housing, at, mr_tree_key(residents, i), mr_tree_at(residents, i), board);
        for (size_t i = 0; i < mr_tree_size(traits); i++)
                if (!mr_tree_get(residents, mr_tree_key(traits, i)))
                        add_other(housing, at, mr_tree_key(traits, i), NULL, board);
}

PlaceInput homes_board(const Housing *housing) {
        PlaceInput board = {.n_machines = mr_tree_size(housing->machines)};
        size_t most = housing->homes.n;

        for (size_t i = 0; i < board.n_machines; i++)
                most += mr_tree_size(housing->decoded[i].nodes) +
                        mr_tree_size(housing->decoded[i].traits);
        board.machines = mr_arena_new_array(housing->arena, PlaceMachine, board.n_machines);
        board.nodes = mr_arena_new_array(housing->arena, PlaceNode, most);
        for (size_t i = 0; i < housing->homes.n; i++)
                board.nodes[board.n_nodes++] = node_of(housing, &housing->homes.items[i]);
        for (size_t i = 0; i < board.n_machines; i++) {
                board.machines[i] = machine_of(housing, i);
                add_others(housing, i, &board);
        }
        return board;
}

/* `found` maps each problem to the nodes that have it. */
static void find_problems(const Housing *housing, const MrWorkload *workload, MrTree *found) {
        const MrStrings problems = place_check(housing->arena, workload->pod);

        if (!housing->machines && place_has_rules(workload->pod))
                mr_tree_set(mr_tree_need_map(found, "the placement rules of template.pod have no "
                                                    "effect until 'millctl host add' adds hosts"),
                            workload->node, NULL);
        for (size_t i = 0; housing->machines && i < problems.n; i++)
                mr_tree_set(mr_tree_need_map(found, mr_arena_strf(housing->arena, "template.pod.%s",
                                                                  problems.items[i])),
                            workload->node, NULL);
}

/* The nodes of a pool are neighbors and share a template, so only the first is named. Pools with
 * the same problem share a warning. */
void homes_check_rules(const Housing *housing, MrManifests *out) {
        _cleanup_(mr_tree_freep) MrTree *found = mr_tree_new_map();
        const Home *homes = housing->homes.items;

        for (size_t i = 0; i < housing->homes.n; i++)
                if (i == 0 || !mr_tree_equal(homes[i].workload->pod, homes[i - 1].workload->pod))
                        find_problems(housing, homes[i].workload, found);
        for (size_t i = 0; i < mr_tree_size(found); i++)
                mr_manifests_warn(out, "Ignored", "%s: %s",
                                  mr_names_text(housing->arena, mr_tree_at(found, i)),
                                  mr_tree_key(found, i));
}
