/* Finds the machine of each node: observed, stored, or chosen by placement. */

#include <stdlib.h>
#include <string.h>

#include "adoption.h"
#include "aside.h"
#include "claim.h"
#include "homes-private.h"
#include "internal/node-parts.h"
#include "internal/observed.h"
#include "records.h"
#include "reserved.h"
#include "str.h"

#define RETURN_SEC 30

static int by_node(const void *a, const void *b) {
        return strcmp(((const Home *) a)->workload->node, ((const Home *) b)->workload->node);
}

const Home *homes_find(const Homes *homes, const char *node) {
        const Home key = {.workload = &(MrWorkload){.node = node}};

        return node && homes->n > 0 ? bsearch(&key, homes->items, homes->n, sizeof(Home), by_node)
                                    : NULL;
}

static const char *stored(const Housing *housing, MrRecordType type, const Home *home) {
        return mr_record_get(housing->facts, type, housing->ns, home->workload->node);
}

static MrHomeRecord stored_home(const Housing *housing, const Home *home) {
        return mr_home_record_read(housing->arena, stored(housing, MR_RECORD_HOME, home));
}

const MrMachine *homes_machine(const Housing *housing, const char *name) {
        static const MrMachine unseen = {};

        return name && mr_tree_get(housing->machines, name)
                       ? &housing->decoded[mr_tree_place(housing->machines, name)]
                       : &unseen;
}

static const MrMachine *decode_machines(MrArena *arena, const MrTree *map) {
        MrMachine *all = mr_arena_new_array(arena, MrMachine, mr_tree_size(map));

        for (size_t i = 0; i < mr_tree_size(map); i++)
                all[i] = mr_machine_read(mr_tree_at(map, i));
        return all;
}

/* --- where a node is */

const char *homes_origin(const MrParts *parts, const MrFacts *facts, const char *node) {
        const MrTree *machines = mr_environment(facts)->machines;
        const MrOrigin *origin = machines ? mr_parts_origin(parts, node) : NULL;

        for (size_t i = 0; origin && !origin->host && i < mr_tree_size(machines); i++)
                if (mr_tree_size(machines) == 1 ||
                    mr_machine_read(mr_tree_at(machines, i)).is_local)
                        return mr_tree_key(machines, i);
        return origin ? origin->host : NULL;
}

const char *homes_elsewhere(const MrParts *parts, const char *node) {
        const MrOrigin *origin = node ? mr_parts_origin(parts, node) : NULL;

        return origin ? origin->address : NULL;
}

/* Iterates over the volumes of a node. Start with *cursor 0. */
static const MrVolume *next_volume(const Housing *housing, const Home *home, size_t *cursor) {
        const MrPart *part =
                mr_parts_next_of(housing->parts, MR_PART_VOLUME, home->workload->node, cursor);

        return part ? &part->volume : NULL;
}

/* The machine with the node's unit, files or claims, or NULL. */
static const char *observed_machine(const Housing *housing, const Home *home) {
        const MrNodeFact *fact = mr_facts_node(housing->facts, home->workload->node);
        const char *machine = fact ? fact->host : NULL;
        const MrVolume *volume;

        for (size_t cursor = 0; !machine && (volume = next_volume(housing, home, &cursor));)
                machine = mr_claim_fact(housing->facts, volume->claim).host;
        return machine;
}

static bool held_data(const Housing *housing, const Home *home) {
        const MrVolume *volume;

        for (size_t cursor = 0; (volume = next_volume(housing, home, &cursor));)
                if (mr_claim_is_known(housing->facts, housing->ns, volume))
                        return true;
        return false;
}

static bool has_data_now(const Housing *housing, const Home *home) {
        const MrVolume *volume;

        for (size_t cursor = 0; (volume = next_volume(housing, home, &cursor));)
                if (mr_claim_has_data(mr_claim_fact(housing->facts, volume->claim)))
                        return true;
        return false;
}

static bool is_up(const Housing *housing, const Home *home) {
        const MrNodeFact *fact = mr_facts_node(housing->facts, home->workload->node);

        return fact && (fact->state == MR_NODE_STARTING || fact->state == MR_NODE_RUNNING);
}

/* The machine that replaces one that is offline or not a Host any more, or NULL. */
static const char *successor_of(const Housing *housing, const char *name) {
        const MrMachine *machine = homes_machine(housing, name);

        if (machine->is_seen && !machine->offline)
                return NULL;
        for (size_t i = 0; i < mr_tree_size(housing->machines); i++)
                if (&housing->decoded[i] != machine && mr_streq(housing->decoded[i].replaces, name))
                        return mr_tree_key(housing->machines, i);
        return NULL;
}

/* Where a node goes that has left its machine. NULL: placement decides. */
static const char *destination(const Housing *housing, const Home *home, const char *from) {
        const char *asked = stored(housing, MR_RECORD_MOVE, home);

        return homes_machine(housing, asked)->is_seen && !mr_streq(asked, from)
                       ? asked
                       : homes_machine(housing, from)->replaced_by;
}

/* Nothing of the node is observed, so its stored home decides. */
static void find_absent(const Housing *housing, Home *home, const char *last) {
        const MrMachine *machine = homes_machine(housing, last);
        const char *successor = successor_of(housing, last);

        home->machine = last;
        if (successor) {
                home->machine = successor;
                home->replaces_lost = true;
        } else if (!machine->is_seen) {
                if (!held_data(housing, home))
                        home->machine = NULL;
        } else if (machine->offline) {
                return;
        } else if (destination(housing, home, last)) {
                home->machine = destination(housing, home, last);
                home->placed = mr_arena_strf(housing->arena, "it moves from %s to %s", last,
                                             home->machine);
        } else if (homes_why_left(housing->arena, machine)) {
                home->machine = NULL;
        } else if (!held_data(housing, home)) {
                home->placed = mr_arena_strf(housing->arena, "it goes to %s", last);
        }
}

/* The last answer of an offline machine may be from before the node moved from it or to it. */
static bool may_have_left(const Housing *housing, const char *observed, const char *last) {
        const MrMachine *machine = homes_machine(housing, observed);

        return machine->offline ||
               (mr_streq(machine->replaced_by, last) && homes_machine(housing, last)->offline);
}

/* A discard ends when the start is sent, which may fail, or when the node has data again. An
 * offline machine does not show whether the data is gone. */
static bool is_emptied(const Housing *housing, const Home *home) {
        const bool is_down = !is_up(housing, home),
                   is_discarded = stored(housing, MR_RECORD_DISCARD, home);

        if (has_data_now(housing, home))
                return false;
        if (stored_home(housing, home).state == MR_HOME_EMPTIED)
                return is_discarded || is_down;
        return is_discarded && is_down && !homes_machine(housing, home->machine)->offline;
}

static void find(const Housing *housing, Home *home) {
        const char *last = stored_home(housing, home).machine,
                   *observed = observed_machine(housing, home);

        home->machine = last && may_have_left(housing, observed, last) ? last : observed;
        const bool is_observed = home->machine;
        if (!is_observed && last)
                find_absent(housing, home, last);
        else if (!is_observed)
                home->machine = homes_origin(housing->parts, housing->facts, home->workload->node);
        /* The state follows a node whose successor is drained before the node began there. It also
         * outlasts the node's run on a replaced host that came back. */
        const bool is_up_here = is_up(housing, home) && mr_streq(observed, home->machine);
        if (!is_up_here && (!is_observed || mr_streq(home->machine, last)))
                home->replaces_lost |= stored_home(housing, home).state == MR_HOME_REPLACES;
        home->is_emptied = is_emptied(housing, home);
}

/* The operand's verdict on a claim that does not exist yet holds its node back. */
static const char *held_back(const Housing *housing, const Home *home) {
        const MrWait *wait = NULL;
        const MrVolume *volume;

        for (size_t cursor = 0; !wait && (volume = next_volume(housing, home, &cursor));)
                if (!mr_claim_fact(housing->facts, volume->claim).is_seen)
                        wait = mr_waiting(housing->parts, MR_GATE_CLAIM, volume->claim);
        return wait ? wait->message : NULL;
}

/* A node stays where it is placed. So one whose data may still come back somewhere gets no host. */
static const char *awaited_data(const Housing *housing, const Home *home) {
        const MrEnvironment *all = mr_environment(housing->facts);
        const MrVolume *volume;

        if (stored_home(housing, home).machine || stored(housing, MR_RECORD_MOVE, home))
                return NULL;
        for (size_t cursor = 0; (volume = next_volume(housing, home, &cursor));)
                if (mr_claim_is_known(housing->facts, housing->ns, volume) &&
                    !mr_claim_may_begin_anew(housing->facts, housing->ns, volume) &&
                    (all->is_aside_partial || mr_tree_element(all->aside, "claim", volume->claim)))
                        return mr_arena_strf(housing->arena,
                                             "%s is set aside, or on a host that is not ready; "
                                             "bring back that host and use 'millctl undelete', or "
                                             "give the data up with 'millctl start-empty %s'",
                                             volume->claim, volume->node);
        return NULL;
}

/* --- placing and leaving */

static bool is_any_new(const Homes *homes) {
        for (size_t i = 0; i < homes->n; i++)
                if (!homes->items[i].machine)
                        return true;
        return false;
}

static bool is_just_offline(const Housing *housing, const MrMachine *machine) {
        int64_t age = mr_facts_now(housing->facts) - mr_number_or(machine->offline_since, 0);

        return machine->offline && age >= 0 && age < RETURN_SEC &&
               !homes_why_left(housing->arena, machine) && !homes_is_maintained(machine);
}

/* A node stays where it is placed, so a restart of hostd must not decide that. Returns a machine
 * that has just gone offline and would improve the spread, or NULL. */
static const char *awaited_machine(const Housing *housing, PlaceInput *board) {
        for (size_t i = 0; i < board->n_machines; i++) {
                if (!is_just_offline(housing, &housing->decoded[i]))
                        continue;
                const char *why = TAKE(board->machines[i].unavailable);
                bool is_better = homes_hints(housing, board).n > 0;
                board->machines[i].unavailable = why;
                if (is_better)
                        return board->machines[i].name;
        }
        return NULL;
}

static void place_new(const Housing *housing, PlaceInput *board, MrManifests *out) {
        if (!is_any_new(&housing->homes))
                return;
        traits_read(housing, board);
        place_nodes(housing->arena, board->machines, board->n_machines, board->nodes,
                    board->n_nodes);
        const char *awaited = awaited_machine(housing, board),
                   *incomplete = homes_why_incomplete(housing);
        if (incomplete)
                mr_manifests_block(out, "NoHostFits", "new nodes get no host yet: %s", incomplete);
        for (size_t i = 0; i < housing->homes.n; i++) {
                Home *home = &housing->homes.items[i];
                PlaceNode *node = &board->nodes[i];
                if (home->machine)
                        continue;
                home->waits = awaited_data(housing, home) ?: incomplete;
                if (home->waits) {
                        node->machine = NULL;
                        continue;
                }
                if (awaited) {
                        node->machine = NULL;
                        home->waits = mr_arena_strf(housing->arena,
                                                    "host %s is offline, and has %d s to return "
                                                    "before new nodes are placed",
                                                    awaited, RETURN_SEC);
                        continue;
                }
                home->machine = node->machine;
                if (node->machine)
                        home->placed = mr_arena_strf(housing->arena, "it goes to %s: %s",
                                                     node->machine, node->reason);
                else
                        home->waits = mr_arena_strf(housing->arena, "%s fits on no host: %s",
                                                    node->name, node->reason);
                if (!node->machine)
                        mr_manifests_block(out, "NoHostFits", "%s", home->waits);
        }
}

static bool share_duty(const PlaceNode *a, const PlaceNode *b) {
        for (size_t i = 0; i < a->duties.n; i++)
                if (mr_strings_has(&b->duties, a->duties.items[i]))
                        return true;
        return a->duties.n == 0 && mr_streq(a->role, b->role);
}

/* Where the node would go, of all machines or of `only`. Nodes that fit nowhere are left out. */
static PlaceNode try_move(const Housing *housing, const PlaceInput *board, size_t at,
                          const char *only) {
        _cleanup_free_ PlaceNode *nodes = mr_new(PlaceNode, board->n_nodes);
        size_t n = 1, first = only ? mr_tree_place(housing->machines, only) : 0;

        nodes[0] = board->nodes[at];
        nodes[0].machine = NULL;
        for (size_t i = 0; i < board->n_nodes; i++)
                if (i != at && board->nodes[i].machine)
                        nodes[n++] = board->nodes[i];
        place_nodes(housing->arena, board->machines + first, only ? 1 : board->n_machines, nodes,
                    n);
        return nodes[0];
}

/* Copying data to a machine that has a copy already gains nothing. */
static bool is_worth_it(const Housing *housing, const PlaceInput *board, const PlaceNode *moved) {
        for (size_t i = 0; moved->n_disks > 0 && i < housing->homes.n; i++)
                if (mr_streq(board->nodes[i].machine, moved->machine) &&
                    share_duty(moved, &board->nodes[i]))
                        return false;
        return true;
}

/* Decides whether an existing node moves, or stops because its machine is drained. */
static void decide_leaving(const Housing *housing, PlaceInput *board, size_t at, MrManifests *out) {
        Home *home = &housing->homes.items[at];
        const char *target = destination(housing, home, home->machine),
                   *why = homes_why_left(housing->arena, home->facts);

        if (homes_is_maintained(home->facts)) {
                home->rests =
                        mr_arena_strf(housing->arena, "host %s is in maintenance", home->machine);
                if (target)
                        mr_manifests_block(out, "MoveWaits", "%s cannot move to %s: %s",
                                           home->workload->node, target, home->rests);
                return;
        }
        if (home->waits || (!target && !why) || !observed_machine(housing, home))
                return;
        traits_read(housing, board);
        PlaceNode moved = try_move(housing, board, at, target);
        why = why ? mr_arena_strf(housing->arena, "host %s %s", home->machine, why) : NULL;
        bool fits = moved.machine && (target || is_worth_it(housing, board, &moved));
        const char *forbids = fits ? homes_origin_forbids(housing, home, moved.machine) : NULL;
        if (fits && !forbids)
                forbids = mr_facts_outdated(housing->facts, moved.machine);
        if (fits && !forbids && !target)
                forbids = homes_why_incomplete(housing);
        if (fits && !forbids) {
                home->leaves =
                        mr_arena_strf(housing->arena, "it moves from %s to %s%s%s", home->machine,
                                      moved.machine, why ? ", because " : "", why ? why : "");
                board->nodes[at].machine = moved.machine;
                const MrMachine *next = homes_machine(housing, moved.machine);
                mr_manifests_reserve_host(out, moved.name, MR_NEXT_ADDRESS,
                                          next->address ?: next->fqdn);
                return;
        }
        home->rests = why;
        if (target || forbids)
                mr_manifests_block(out, "MoveWaits", "%s cannot move to %s: %s", moved.name,
                                   target ?: moved.machine, forbids ?: moved.reason);
}

/* --- the result */

static void describe(const Housing *housing, Home *home) {
        const char *last = stored_home(housing, home).machine;

        home->facts = homes_machine(housing, home->machine);
        home->keeps_ports = last ? mr_streq(last, home->machine) : home->facts->is_local;
        home->keeps_ports |= mr_facts_node(housing->facts, home->workload->node) != NULL;
        if (home->machine && !home->facts->is_seen)
                home->waits =
                        mr_arena_strf(housing->arena,
                                      "its host %s is not a Host any more; add it again, or run "
                                      "'millctl host replace %s USER@HOST'",
                                      home->machine, home->machine);
        else if (home->facts->offline)
                home->waits = mr_arena_strf(housing->arena, "host %s is offline", home->machine);
        else if (!home->waits)
                home->waits = held_back(housing, home);
        if (home->replaces_lost && home->machine)
                home->placed = mr_arena_strf(housing->arena,
                                             "it starts empty on %s, which replaces its lost host",
                                             home->machine);
}

static void remember(const Housing *housing, Home *home, const PlaceNode *node, MrManifests *out) {
        bool rested = stored_home(housing, home).state == MR_HOME_RESTS && !is_up(housing, home) &&
                      mr_streq(stored_home(housing, home).machine, home->machine);
        const char *move = stored(housing, MR_RECORD_MOVE, home);

        if (!home->machine)
                return;
        if (rested && !home->rests)
                home->placed = mr_arena_strf(housing->arena, "host %s is no longer drained",
                                             home->machine);
        MrHomeRecord record = {home->machine, home->replaces_lost ? MR_HOME_REPLACES
                                              : home->is_emptied  ? MR_HOME_EMPTIED
                                              : home->rests || (rested && !home->leaves)
                                                      ? MR_HOME_RESTS
                                                      : MR_HOME_NORMAL};
        mr_record_set(out, MR_RECORD_HOME, housing->ns, home->workload->node,
                      mr_home_record_text(housing->arena, record));
        mr_record_set(out, MR_RECORD_TRAITS, housing->ns, home->workload->node,
                      traits_text(housing->arena, node));
        if (move && (mr_streq(move, home->machine) || !homes_machine(housing, move)->is_seen))
                mr_record_set(out, MR_RECORD_MOVE, housing->ns, home->workload->node, NULL);
}

/* Without Hosts, a node needs its record only for the end of a discard. */
static void remember_alone(const Housing *housing, const Home *home, MrManifests *out) {
        MrHomeRecord record = stored_home(housing, home);
        const bool is_now = stored(housing, MR_RECORD_DISCARD, home) && is_emptied(housing, home);

        if (!is_now && record.state != MR_HOME_EMPTIED)
                return;
        record.state = is_now ? MR_HOME_EMPTIED : MR_HOME_NORMAL;
        mr_record_set(out, MR_RECORD_HOME, housing->ns, home->workload->node,
                      is_now || record.machine ? mr_home_record_text(housing->arena, record)
                                               : NULL);
}

static bool needs_home(const MrParts *parts, size_t i) {
        const MrPart *part = mr_parts_at(parts, i);

        return part->kind == MR_PART_WORKLOAD && !homes_elsewhere(parts, part->workload.node);
}

static Homes homes_of_workloads(const MrParts *parts, const MrMachine *facts, MrArena *arena) {
        Homes homes = {};

        for (size_t i = 0; i < mr_parts_size(parts); i++)
                homes.n += needs_home(parts, i);
        homes.items = mr_arena_new_array(arena, Home, homes.n);
        for (size_t i = 0, n = 0; i < mr_parts_size(parts); i++)
                if (needs_home(parts, i))
                        homes.items[n++] = (Home){.workload = &mr_parts_at(parts, i)->workload,
                                                  .facts = facts,
                                                  .keeps_ports = true};
        if (homes.n > 0)
                qsort(homes.items, homes.n, sizeof(Home), by_node);
        return homes;
}

Homes homes_make(const char *ns, const MrParts *parts, const MrFacts *facts, MrManifests *out) {
        _cleanup_(mr_tree_freep) MrTree *parsed = mr_tree_new_list();
        Housing housing = {
                .parsed = parsed,
                .ns = ns,
                .parts = parts,
                .facts = facts,
                .machines = mr_environment(facts)->machines,
                .arena = mr_manifests_arena(out),
        };
        Homes *homes = &housing.homes;

        *homes = homes_of_workloads(parts, &mr_environment(facts)->host, housing.arena);
        homes_check_rules(&housing, out);
        for (size_t i = 0; !housing.machines && i < homes->n; i++) {
                Home *home = &homes->items[i];
                home->waits = home->waits ?: held_back(&housing, home);
                remember_alone(&housing, home, out);
        }
        if (!housing.machines || homes->n == 0)
                return *homes;
        housing.decoded = decode_machines(housing.arena, housing.machines);
        for (size_t i = 0; !homes->local && i < mr_tree_size(housing.machines); i++)
                if (housing.decoded[i].is_local)
                        homes->local = &housing.decoded[i];
        for (size_t i = 0; i < homes->n; i++)
                find(&housing, &homes->items[i]);
        PlaceInput board = homes_board(&housing);
        place_new(&housing, &board, out);
        homes_advise(&housing, &board, out);
        for (size_t i = 0; i < homes->n; i++) {
                describe(&housing, &homes->items[i]);
                decide_leaving(&housing, &board, i, out);
                remember(&housing, &homes->items[i], &board.nodes[i], out);
                if (!homes->items[i].waits)
                        homes->items[i].waits = homes_origin_waits(&housing, &homes->items[i]);
        }
        return *homes;
}
