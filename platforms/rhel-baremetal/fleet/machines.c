#include "machines.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "aside.h"
#include "batch.h"
#include "claim-fact.h"
#include "environment.h"
#include "internal/frozen-text.h"
#include "internal/observed.h"
#include "internal/spares.h"
#include "node-fact.h"
#include "node-version.h"
#include "quantity.h"
#include "relocation.h"
#include "retained.h"
#include "rhel-baremetal/lower/private-ports.h"
#include "rhel-baremetal/names.h"
#include "str.h"

/* One machine on its way into the merged observation. */
typedef struct Merge {
        MrArena *arena;
        const Machine *machine;
        MrObservation part;
        MrTree *facts;   /* its entry among the machines */
        MrMachine known; /* that entry, decoded */
        MrTree *twins;   /* map of its nodes, by "NS/NODE", that another machine has too */
        MrObservation *out;
} Merge;

/* If two machines have the same node, the one from the earlier turn counts. */
enum {
        TURN_ONLINE,
        TURN_REPLACED,
        TURN_OFFLINE,
        TURN_REPLACED_BY_OFFLINE, /* its nodes may have started empty on the successor */
        _TURN_MAX,
};

static const MrTree *spec_of(const Machine *machine) {
        return mr_tree_get(machine->document, "spec");
}

static const Machine *successor_of(const Machine *machines, size_t n, const Machine *machine) {
        for (size_t i = 0; i < n; i++)
                if (&machines[i] != machine &&
                    mr_streq(mr_tree_get_string(spec_of(&machines[i]), "replaces"), machine->name))
                        return &machines[i];
        return NULL;
}

/* --- the facts of a machine */

/* The labels of the Host win over those of hostd.yaml. */
static void add_labels(const Machine *machine, MrTree *facts) {
        const MrTree *written = mr_tree_find(machine->document, "metadata.labels", false);
        MrTree *labels = mr_tree_need_map(facts, MR_MACHINE_KEY(labels));

        if (!mr_tree_get(labels, MR_HOSTNAME_LABEL))
                mr_tree_set_string(labels, MR_HOSTNAME_LABEL, machine->name);
        for (size_t i = 0; i < mr_tree_size(written); i++)
                mr_tree_set(labels, mr_tree_key(written, i), mr_tree_copy(mr_tree_at(written, i)));
}

/* What the Host and the daemon know of the machine. It overrides the machine's own report. */
static MrMachine described(const Machine *machine, const char *successor) {
        const MrTree *spec = spec_of(machine),
                     *status = machine->answer ? NULL : mr_tree_get(machine->document, "status");
        const char *address = mr_tree_get_string(spec, "nodeAddress");

        return (MrMachine){
                .address = address ?: mr_tree_get_string(status, "address"),
                .addresses = mr_tree_get(status, "addresses"),
                .package = mr_tree_get_string(status, "version"),
                .build = mr_tree_get_string(status, "build"),
                .offline = machine->offline,
                .offline_since = {machine->offline != NULL, machine->offline_since},
                .clock_sec = {!machine->offline, machine->clock_sec},
                .is_late = machine->is_late,
                .is_unlisted = !machine->document,
                .is_deleted = mr_tree_find(machine->document, "metadata.deletionTimestamp", false),
                .is_drained = mr_tree_get_bool(spec, "drain", false),
                .is_in_maintenance = mr_tree_get_bool(spec, "maintenance", false),
                /* An IPv6 address of hostd.yaml stays bare, because a change would restart its
                   nodes. */
                .needs_brackets = address && strchr(address, ':'),
                .replaces = mr_tree_get_string(spec, "replaces"),
                .replaced_by = successor,
                .taints = mr_tree_get(spec, "taints"),
        };
}

static void add_spare_facts(const Machine *machine, MrTree *facts) {
        const char *after = mr_tree_get_string(spec_of(machine), "spareAfter");
        int64_t sec;

        mr_tree_remove(facts, MR_SPARE_AFTER_KEY);
        mr_tree_remove(facts, MR_REFUSED_KEY);
        if (after && mr_parse_duration(after, MR_DAY_SEC, &sec) >= 0)
                mr_tree_set_int(facts, MR_SPARE_AFTER_KEY, sec);
        if (machine->offline && machine->is_refused)
                mr_tree_set_bool(facts, MR_REFUSED_KEY, true);
}

static MrTree *facts_of(const Merge *merge, const char *successor) {
        const Machine *machine = merge->machine;
        MrTree *facts = merge->part.host ? mr_tree_copy(merge->part.host) : mr_tree_new_map();
        const MrMachine ours = described(machine, successor);

        mr_tree_remove(facts, "time");
        mr_tree_need_map(facts, MR_MACHINE_KEY(nodes));
        add_labels(machine, facts);
        if (!machine->offline && protocol_is_older(machine->answer))
                mr_tree_set_string(
                        facts, OUTDATED_KEY,
                        mr_arena_strf(
                                merge->arena,
                                "host %s has an older millrace; run 'millctl host upgrade %s'",
                                machine->name, machine->name));
        /* Also if false, so that no machine can say it of itself. */
        mr_tree_set_bool(facts, MR_MACHINE_KEY(is_local), machine->is_local);
        add_spare_facts(machine, facts);
        return mr_fact_write(mr_machine_fields, &ours, facts);
}

/* Operands ask which jars a distribution has, and a deletion asks for hidden objects. Neither
 * knows machines. Only the issuers of the daemon's own machine sign. */
static void add_common_facts(const Merge *merge) {
        const MrTree *distributions = merge->known.distributions, *problems = merge->known.problems,
                     *issuers = mr_tree_get(merge->facts, MR_ISSUERS_FACT);
        MrTree *all = mr_tree_need_list(merge->out->host, MR_MACHINE_KEY(distributions));

        if (merge->machine->is_local && issuers)
                mr_tree_set(merge->out->host, MR_ISSUERS_FACT, mr_tree_copy(issuers));
        for (size_t i = 0; i < mr_tree_size(distributions); i++) {
                MrDistribution one = mr_distribution_read(mr_tree_at(distributions, i));
                if (mr_tree_size(one.libs) > 0 &&
                    !mr_distribution_find(all, one.software, one.version).is_seen)
                        mr_tree_append(all, mr_tree_copy(mr_tree_at(distributions, i)));
        }
        for (size_t i = 0; i < mr_tree_size(problems); i++)
                mr_tree_append(mr_tree_need_list(merge->out->host, MR_MACHINE_KEY(problems)),
                               mr_tree_copy(mr_tree_at(problems, i)));
}

/* The core lists what is set aside on all machines. */
static void add_aside(const Merge *merge) {
        const MrTree *list = mr_tree_get(merge->facts, MR_ENVIRONMENT_KEY(aside));
        MrTree *host = merge->out->host;

        if (list)
                mr_tree_need_list(host, MR_ENVIRONMENT_KEY(aside));
        for (size_t i = 0; i < mr_tree_size(list); i++)
                mr_tree_set_string(mr_tree_append(mr_tree_get(host, MR_ENVIRONMENT_KEY(aside)),
                                                  mr_tree_copy(mr_tree_at(list, i))),
                                   "host", merge->machine->name);
        if (merge->machine->offline || merge->machine->is_late ||
            mr_tree_get(merge->facts, MR_ENVIRONMENT_KEY(is_aside_partial)))
                mr_tree_set_bool(host, MR_ENVIRONMENT_KEY(is_aside_partial), true);
        mr_tree_remove(merge->facts, MR_ENVIRONMENT_KEY(aside));
}

/* --- nodes */

/* The bytes of the last -Xmx option, or 0. */
static int64_t heap_of(const MrTree *options) {
        static const char units[] = "kmgt";
        int64_t bytes = 0;

        for (size_t i = 0; i < mr_tree_size(options); i++) {
                const char *option = mr_tree_string(mr_tree_at(options, i));
                char *end;
                if (!option || !mr_starts_with(option, "-Xmx"))
                        continue;
                uint64_t number = strtoull(option + strlen("-Xmx"), &end, 10);
                const char *unit = *end ? strchr(units, tolower((unsigned char) *end)) : NULL;
                unsigned shift = unit ? 10 * (unsigned) (unit - units + 1) : 0;
                bytes = number <= (uint64_t) INT64_MAX >> shift ? (int64_t) (number << shift) : 0;
        }
        return bytes;
}

/* Records the room that a node takes on its machine. */
static void add_resident(const Merge *merge, const char *key, const char *role) {
        const char *slash = strchr(key, '/');
        const char *ns = mr_arena_strndup(merge->arena, key, (size_t) (slash - key));
        const MrManifest *unit =
                merge->part.found ? mr_manifests_find(merge->part.found, "Unit", ns, slash + 1)
                                  : NULL;
        const MrTree *properties = unit ? mr_tree_get(unit->body, "properties") : NULL;
        MrTree *resident = mr_tree_need_map(mr_tree_get(merge->facts, MR_MACHINE_KEY(nodes)), key);
        int64_t request = mr_tree_get_int(properties, "memory_request", 0);

        mr_tree_set_string(resident, "role", role);
        mr_tree_set_int(resident, "memory",
                        request > 0 ? request : heap_of(mr_tree_get(properties, "jvm_options")));
}

static void set_unknown(MrNodeFact *node, int64_t since, const char *why) {
        node->state = MR_NODE_UNKNOWN;
        node->since = since;
        node->message = why;
}

/* The option of millctl for the namespace of "NS/NODE", or "". */
static const char *namespace_option(const Merge *merge, const char *key) {
        return mr_starts_with(key, "default/")
                       ? ""
                       : mr_arena_strf(merge->arena, " -n %.*s", (int) strcspn(key, "/"), key);
}

/* hostd advises commands for its own machine, and the user is on the daemon's. */
static void redirect_advice(const Merge *merge, const char *key, MrNodeFact *node) {
        const char *message = node->message, *name = strchr(key, '/') + 1,
                   *journal = message ? strstr(message, FROZEN_SEE_JOURNAL) : NULL;

        if (journal)
                node->message = mr_arena_strf(merge->arena, "%.*s; see: millctl logs %s%s",
                                              (int) (journal - message), message, name,
                                              namespace_option(merge, key));
        else if (message && strstr(message, FROZEN_SEE))
                node->message = mr_arena_strf(merge->arena, "%s, on host %s", message,
                                              merge->machine->name);
}

/* Returns the node's map. */
static MrTree *merge_node(const Merge *merge, const char *key, MrNodeFact node,
                          MrForeignFact foreign) {
        const Machine *machine = merge->machine;

        node.host = machine->name;
        node.address = merge->known.address ?: node.address;
        node.is_cached = machine->is_cached;
        if (!machine->is_local)
                redirect_advice(merge, key, &node);
        if (machine->offline)
                set_unknown(&node, machine->offline_since,
                            mr_arena_strf(merge->arena, "host %s is offline: %s", machine->name,
                                          machine->offline));
        else if (node.since > 0)
                node.since -= machine->clock_sec;
        add_resident(merge, key, node.role);
        return mr_tree_set(merge->out->nodes, key,
                           mr_node_write(&(MrObservedNode){.fact = node, .foreign = foreign}));
}

/* hostd does not know that there are other hosts. */
static void advise_leaving(const Merge *merge, const char *key, MrTree *node) {
        const char *fault = mr_tree_get_string(node, MR_SILENT_DISK_KEY);

        if (!fault)
                return;
        const char *advice =
                merge->known.is_drained
                        ? "If no other host fits the node, add one with 'millctl host add'"
                        : mr_arena_strf(merge->arena,
                                        "To give the disk up, run 'millctl host drain %s', or "
                                        "'millctl move %s HOST%s'",
                                        merge->machine->name, strchr(key, '/') + 1,
                                        namespace_option(merge, key));
        mr_tree_set_string(node, MR_SILENT_DISK_KEY,
                           mr_arena_strf(merge->arena, "%s. %s", fault, advice));
}

/* Neither copy is touched until an administrator has removed one. */
static void note_twin(const Merge *merge, const char *key, MrNodeState state) {
        MrObservedNode first = mr_node_read(mr_tree_get(merge->out->nodes, key));
        const bool runs = state == MR_NODE_RUNNING;

        mr_tree_set_bool(merge->twins, key, true);
        if (!first.is_seen || merge->machine->offline || merge->known.replaced_by)
                return;
        const char *hint = runs == (first.fact.state == MR_NODE_RUNNING)
                                   ? ""
                                   : mr_arena_strf(merge->arena, ", and runs on %s",
                                                   runs ? merge->machine->name : first.fact.host);
        set_unknown(&first.fact, 0,
                    mr_arena_strf(merge->arena,
                                  "it exists on the hosts %s and %s%s; on the host that lacks its "
                                  "current data, disable and stop its unit, and move "
                                  "/etc/millrace/nodes/%s and any storage of it away",
                                  first.fact.host, merge->machine->name, hint,
                                  strchr(key, '/') + 1));
        mr_tree_set(merge->out->nodes, key,
                    mr_node_write(&(MrObservedNode){.fact = first.fact, .foreign = first.foreign}));
}

/* A successor gets the claims of a node before it gets the unit. */
static void note_twins_of_claims(const Merge *merge) {
        const MrTree *claims = merge->part.claims;

        for (size_t i = 0; merge->known.replaced_by && i < mr_tree_size(claims); i++) {
                const char *key = mr_tree_key(claims, i),
                           *node = mr_claim_read(mr_tree_at(claims, i)).node;
                if (node && mr_tree_get(merge->out->claims, key))
                        note_twin(merge,
                                  mr_arena_strf(merge->arena, "%.*s/%s", (int) strcspn(key, "/"),
                                                key, node),
                                  MR_NODE_ABSENT);
        }
}

static void add_nodes(const Merge *merge) {
        const MrTree *answer = merge->machine->answer,
                     *listed = mr_tree_find(merge->machine->document, "status.nodes", false);
        const char *key;
        MrObservedNode node;

        note_twins_of_claims(merge);
        for (size_t i = 0; (key = answer_node(merge->arena, answer, i, &node)); i++) {
                if (mr_tree_get(merge->out->nodes, key))
                        note_twin(merge, key, node.fact.state);
                if (!mr_tree_get(merge->twins, key))
                        advise_leaving(merge, key,
                                       answer_node_extras(
                                               answer, i,
                                               merge_node(merge, key, node.fact, node.foreign)));
        }
        for (size_t i = 0; !answer && i < mr_tree_size(listed); i++) {
                key = mr_tree_string(mr_tree_at(listed, i));
                if (key && strchr(key, '/') && !mr_tree_get(merge->out->nodes, key))
                        merge_node(merge, key, (MrNodeFact){.state = MR_NODE_UNKNOWN},
                                   (MrForeignFact){});
        }
}

/* --- objects */

static bool is_of_twin(const Merge *merge, const MrManifest *manifest) {
        return manifest->node &&
               mr_tree_get(merge->twins,
                           mr_arena_strf(merge->arena, "%s/%s", manifest->ns, manifest->node));
}

/* A replaced host that comes back starts its old nodes. Their units are removed, and their data
 * stays. */
static bool retire(const Merge *merge, MrManifest *manifest) {
        if (!mr_streq(manifest->kind, "Unit") || !merge->known.replaced_by)
                return false;
        manifest->name = name_on_machine(merge->arena, manifest->name, manifest->machine);
        return true;
}

/* Of two claims with one name, the one that a node uses counts. An unused claim on a replaced host
 * never counts: its data is outdated, and would attract the node while that moves. */
static bool take_claim(const Merge *merge, const MrManifest *volume) {
        const char *key = mr_arena_strf(merge->arena, "%s/%s", volume->ns, volume->name);
        MrClaimFact other = mr_claim_read(mr_tree_get(merge->out->claims, key)),
                    claim = mr_claim_read(mr_tree_get(merge->part.claims, key));

        if (other.node || (!volume->node && (other.is_seen || merge->known.replaced_by)))
                return false;
        claim.host = volume->machine;
        mr_tree_set(
                merge->out->claims, key,
                mr_claim_carry_mark(mr_claim_write(&claim), mr_tree_get(merge->part.claims, key)));
        return true;
}

static void add_manifest(const Merge *merge, MrManifest manifest) {
        manifest.machine = merge->machine->name;
        if (merge->machine->is_late && manifest.owner)
                mr_tree_set_bool(mr_tree_need_map(merge->out->host, MR_ENVIRONMENT_KEY(late)),
                                 manifest.owner, true);
        if (is_of_twin(merge, &manifest)) {
                if (!retire(merge, &manifest))
                        return;
        } else if (mr_streq(manifest.kind, PRIVATE_PORTS_KIND) && merge->machine->offline) {
                return; /* A lost control host must not hold up a removal. */
        } else if (mr_streq(manifest.kind, "Distribution") ||
                   mr_streq(manifest.kind, PRIVATE_PORTS_KIND) ||
                   mr_streq(manifest.kind, "Artifacts")) {
                manifest.name = name_on_machine(merge->arena, manifest.name, manifest.machine);
        } else if (mr_streq(manifest.kind, "Volume") && !take_claim(merge, &manifest)) {
                return;
        }
        manifest.body = mr_tree_share(manifest.body);
        mr_manifests_add(merge->out->found, manifest);
}

static void add_machine(MrArena *arena, Machine machine, const char *successor,
                        MrObservation *out) {
        _cleanup_(mr_tree_freep) MrTree *twins = mr_tree_new_map();
        _cleanup_error_ MrError err = {};
        Merge merge = {.arena = arena, .machine = &machine, .twins = twins, .out = out};

        if (machine.answer && answer_objects(machine.answer, &merge.part, &err) < 0) {
                machine.answer = NULL;
                machine.offline = err.message;
                machine.is_refused = true;
        }
        merge.facts = mr_tree_set(mr_tree_get(out->host, MR_ENVIRONMENT_KEY(machines)),
                                  machine.name, facts_of(&merge, successor));
        merge.known = mr_machine_read(merge.facts);
        if (machine.is_cached)
                mr_tree_set_bool(out->host, MR_ENVIRONMENT_KEY(is_cached), true);
        /* What a lost host had is gone. */
        if (!machine.offline || !successor) {
                add_common_facts(&merge);
                add_aside(&merge);
                add_nodes(&merge);
                for (size_t i = 0; machine.answer && i < mr_manifests_size(merge.part.found); i++)
                        add_manifest(&merge, *mr_manifests_at(merge.part.found, i));
        }
        mr_observation_done(&merge.part);
}

static int turn_of(const Machine *machine, const Machine *successor) {
        if (machine->offline)
                return TURN_OFFLINE;
        if (!successor)
                return TURN_ONLINE;
        return successor->offline ? TURN_REPLACED_BY_OFFLINE : TURN_REPLACED;
}

void observation_of_machines(const Machine *machines, size_t n, MrObservation *ret) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Machine **successors = mr_arena_new_array(arena, const Machine *, n);

        *ret = (MrObservation){
                .found = mr_manifests_new(),
                .nodes = mr_tree_new_map(),
                .claims = mr_tree_new_map(),
                .host = mr_tree_new_map(),
        };
        mr_tree_set_bool(ret->host, MR_FINAL_STOP, true);
        mr_tree_need_map(ret->host, MR_ENVIRONMENT_KEY(machines));
        for (size_t i = 0; i < n; i++)
                successors[i] = successor_of(machines, n, &machines[i]);
        for (int turn = 0; turn < _TURN_MAX; turn++)
                for (size_t i = 0; i < n; i++)
                        if (turn == turn_of(&machines[i], successors[i]))
                                add_machine(arena, machines[i],
                                            successors[i] ? successors[i]->name : NULL, ret);
}
