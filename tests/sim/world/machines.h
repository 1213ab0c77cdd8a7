#pragma once

/* A world with several machines. The daemon runs on the first.
 *
 * The instances and claims of Sim are the copies that count, and `homes` says where each is. When a
 * node begins on the successor of a host, its former copy becomes a relic of that host. */

#include "sim.h"

struct SimMachine {
        char name[16], id[33];
        size_t index;
        bool is_enrolled; /* it has a Host */
        bool is_off;
        bool is_cut;        /* from the daemon only */
        bool is_isolated;   /* from all others */
        bool has_other_key; /* while it is off, something else answers at its address */
        bool is_drained, is_replaced, is_readdressed;
        uint64_t undrained_usec; /* when the last drain ended */
        uint64_t step_usec;      /* how much longer each step of a batch takes */
        const SimMachine *replaces;
        bool is_maintained;
        bool is_inhibited, needs_daemon; /* as the daemon last told it */
        int64_t protocol;                /* of its hostd */
        unsigned boots;
        size_t n_observed; /* answers to Observe */
        MrTree *distributions;
        MrTree *relics;    /* {instances, claims} */
        struct Wire *wire; /* of the running daemon; may be NULL */
};

/* machine.c. Add the first machine before sim_start(). */
SimMachine *sim_machine_add(Sim *sim);
/* Writes its Host, with `is_drained` and `replaces`. The zones are a, b and c in turn. */
void sim_machine_enrol(Sim *sim, SimMachine *machine);
void sim_machine_drain(Sim *sim, SimMachine *machine, bool is_drained);
SimMachine *sim_machine_replace(Sim *sim, SimMachine *machine); /* returns the successor */
/* The daemon ends and starts with the first machine. */
void sim_machine_power(Sim *sim, SimMachine *machine, bool is_on);
void sim_machine_connect(Sim *sim, SimMachine *machine, bool is_cut, bool is_isolated);
bool sim_machine_is_reachable(const Sim *sim, const SimMachine *machine);
size_t sim_machine_count(const Sim *sim, const SimMachine *machine); /* of its nodes */
MrTree *sim_machine_observe(Sim *sim, SimMachine *machine);
/* Where an instance or a claim is; NULL: nowhere. */
SimMachine *sim_home_of(const Sim *sim, const char *name);

/* steps.c: what hostd does with a step. */
void sim_step(Sim *sim, SimMachine *machine, const MrTree *step);
const char *sim_claim_of(const Sim *sim, const SimNode *node); /* NULL: it has none */
bool sim_node_has_data(const Sim *sim, const SimNode *node);

/* rules.c: the safety rules. Each reports a violation unless the action is allowed now. */
void sim_rule_take_down(Sim *sim, SimNode *node, bool is_restart);
void sim_rule_empty(Sim *sim, const SimNode *node); /* its data is deleted */
void sim_rule_remove(Sim *sim, const SimNode *node, bool is_data);
void sim_rule_take_vote(Sim *sim, const SimNode *node);
void sim_rule_start(Sim *sim, const SimNode *node);
void sim_rule_write(Sim *sim, const char *content);
bool sim_node_votes(const Sim *sim, const SimNode *node);

/* wire.c: the link to a machine. Call this whenever its reachability has changed. */
void sim_wire_review(Sim *sim, SimMachine *machine);

/* user.c: one fresh answer for `millctl wait` and `millctl host ok-to-stop`. Time passes. */
bool sim_user_condition(Sim *sim, const char *kind, const char *name, const char *type);
bool sim_user_may_stop(Sim *sim, const SimMachine *machine);
MrTree *sim_user_ok_to_stop(Sim *sim, const SimMachine *machine); /* with the reasons; free it */

/* fleet.c */
void sim_fleet_init(Sim *sim);
