/* The link to a machine, as platforms/rhel-baremetal/transport/link.h describes it. Like TCP, it
 * delivers late what was sent during a short cut. After a long one the keepalive ends it, and calls
 * fail whether or not the machine has carried them out. */

#include <errno.h>

#include "hold.h"
#include "hung.h"
#include "large.h"
#include "machines.h"
#include "rhel-baremetal/fleet/batch.h"

#include "fleet.h"
#include "host/common/batch.h"
#include "sdk/str.h"

#include "rhel-baremetal/transport/link.h"

#define CONNECT_USEC (10 * SIM_SEC)
#define KEEPALIVE_USEC (20 * SIM_SEC)
#define RESEND_USEC (500 * SIM_MSEC)

int (*sim_hold_machine)(const Contender *process, const SimMachine *machine, MrTree **ret_other);

struct Wire {
        unsigned n_refs;
        SimMachine *machine;
        bool is_up;
        unsigned session;     /* counts lost connections */
        unsigned boots;       /* of the machine, when the connection was made */
        uint64_t silent_usec; /* since when the machine is unreachable; 0: it is not */
        LinkChanged changed, pinged;
        LinkObserved observed;
        MrApplied applied;
        void *userdata, *observed_userdata, *applied_userdata, *pinged_userdata;
        const Contender *self;
};

/* A call, its answer or a signal, on its way. */
typedef struct Message {
        Wire *wire;
        unsigned session;
        void (*arrive)(Sim *sim, struct Message *take_message);
        MrTree *tree;
        int refusal;
        size_t n_done;
        bool is_stopping;
        uint64_t seen_usec; /* Sim.batch_seen_usec of its batch */
} Message;

static void wire_unref(Wire *wire) {
        if (--wire->n_refs == 0)
                free(wire);
}

static Message *message_new(Wire *wire) {
        Message *message = mr_new(Message, 1);

        wire->n_refs++;
        *message = (Message){wire, wire->session};
        return message;
}

static void message_free(Message *message) {
        wire_unref(message->wire);
        mr_tree_free(message->tree);
        free(message);
}
DEFINE_CLEANUP(Message *, message_free);

static bool is_current(const Sim *sim, const Message *message) {
        return !sim->is_ending && message->session == message->wire->session;
}

static void disconnect(Wire *wire, const char *why) {
        _cleanup_error_ MrError err = {};
        const int r = mr_fail(&err, wire->machine->has_other_key ? MR_DENIED : MR_TRANSIENT, NULL,
                              "%s", why);
        const bool was_up = wire->is_up, was_applying = wire->applied;

        wire->is_up = false;
        wire->session++;
        wire->silent_usec = 0;
        if (wire->observed)
                TAKE(wire->observed)(wire->observed_userdata, r, &err, NULL);
        if (was_applying && wire->applied)
                TAKE(wire->applied)(wire->applied_userdata, r, &err, mr_results_after(0));
        if (was_up && wire->changed)
                wire->changed(wire->userdata);
}

static void travel(Sim *sim, void *data) {
        _cleanup_(message_freep) Message *message = data;
        Wire *wire = message->wire;

        if (!is_current(sim, message))
                return;
        if (sim_machine_is_reachable(sim, wire->machine)) {
                wire->silent_usec = 0;
                if (wire->is_up && wire->boots != wire->machine->boots)
                        disconnect(wire, "connection reset by peer");
                else
                        ((Message *) data)->arrive(sim, TAKE(message));
                return;
        }
        if (wire->silent_usec == 0)
                wire->silent_usec = sim->now;
        if (sim->now - wire->silent_usec >= (wire->is_up ? KEEPALIVE_USEC : CONNECT_USEC))
                disconnect(wire, "connection timed out");
        else
                sim_at(sim, RESEND_USEC, travel, TAKE(message));
}

static void post(Sim *sim, Message *take_message, void (*arrive)(Sim *, Message *)) {
        take_message->arrive = arrive;
        sim_at(sim, SIM_MSEC * (1 + sim_random(sim, 10)), travel, take_message);
}

static void keepalive_arrives(Sim *sim _unused_, Message *take_message) {
        message_free(take_message);
}

void sim_wire_review(Sim *sim, SimMachine *machine) {
        if (machine->wire && machine->wire->is_up)
                post(sim, message_new(machine->wire), keepalive_arrives);
}

static void signal_arrives(Sim *sim _unused_, Message *take_message) {
        take_message->wire->changed(take_message->wire->userdata);
        message_free(take_message);
}

void sim_wire_signal(Sim *sim, SimMachine *machine) {
        if (machine->wire && machine->wire->is_up && !machine->is_off)
                post(sim, message_new(machine->wire), signal_arrives);
}

/* --- Observe */

static void answer_arrives(Sim *sim _unused_, Message *take_message) {
        Wire *wire = take_message->wire;
        const bool came_up = !wire->is_up && wire->machine->index > 0;

        wire->is_up = true;
        TAKE(wire->observed)(wire->observed_userdata, 0, NULL, TAKE(take_message->tree));
        if (came_up && wire->changed)
                wire->changed(wire->userdata);
        message_free(take_message);
}

static void refusal_arrives(Sim *sim _unused_, Message *take_message) {
        _cleanup_error_ MrError err = {};
        Wire *wire = take_message->wire;
        const LinkObserved done = TAKE(wire->observed);

        (void) mr_fail(&err, MR_TRANSIENT, NULL, "it refuses the call");
        done(wire->observed_userdata, take_message->refusal, &err, TAKE(take_message->tree));
        message_free(take_message);
}

static void question_arrives(Sim *sim, Message *take_message) {
        Wire *wire = take_message->wire;

        if (sim_hold_machine)
                take_message->refusal =
                        sim_hold_machine(wire->self, wire->machine, &take_message->tree);
        if (take_message->refusal < 0)
                return post(sim, take_message, refusal_arrives);
        wire->boots = wire->machine->boots;
        take_message->tree = sim_machine_observe(sim, wire->machine);
        if (sim_chance(sim, sim->observe_fails))
                mr_tree_remove(take_message->tree, sim_chance(sim, 50) ? "instances" : "claims");
        post(sim, take_message, answer_arrives);
}

int wire_observe(Wire *wire, LinkObserved done, void *userdata, MrError *err _unused_) {
        if (wire->observed)
                sim_violated(sim_now, "two observations use one link at once");
        wire->observed = done;
        wire->observed_userdata = userdata;
        post(sim_now, message_new(wire), question_arrives);
        return 0;
}

/* --- Apply */

static MrTree *batch_for(const Wire *wire, const MrAction *actions, size_t n) {
        if (wire->machine->protocol != PROTOCOL)
                sim_violated(sim_now, "an outdated host gets a batch");
        return batch_of_actions(actions, n);
}

static void result_arrives(Sim *sim _unused_, Message *take_message) {
        _cleanup_error_ MrError err = {};
        Wire *wire = take_message->wire;
        int r = take_message->is_stopping ? -EINPROGRESS
                : take_message->n_done < mr_tree_size(mr_tree_get(take_message->tree, "steps"))
                        ? mr_fail(&err, MR_TRANSIENT, NULL, "the disk is full")
                        : 0;

        TAKE(wire->applied)
        (wire->applied_userdata, r, &err, mr_results_after(take_message->n_done));
        message_free(take_message);
}

/* hostd finishes a batch without the daemon and without the link, but not without power. */
static void next_step(Sim *sim, void *data) {
        Message *message = data;
        SimMachine *machine = message->wire->machine;
        const MrTree *step = mr_tree_at(mr_tree_get(message->tree, "steps"), message->n_done);

        if (sim->is_ending || message->wire->boots != machine->boots) {
                message_free(message);
        } else if (!step || message->is_stopping || sim_chance(sim, sim->apply_fails)) {
                post(sim, message, result_arrives);
        } else {
                sim->batch_seen_usec = message->seen_usec;
                const SimHungStep hung = sim_hung_step(sim, machine, step);
                if (hung != SIM_HUNG_UNTOUCHED) {
                        message->is_stopping = hung == SIM_HUNG_STOPS;
                        message->n_done += message->is_stopping && sim_large_leave(sim, step);
                        return post(sim, message, result_arrives);
                }
                const uint64_t usec =
                        sim_home_of(sim, mr_tree_get_string(step, "instance") ?: "") == machine
                                ? sim_large_wait(sim, step)
                                : 0;
                message->is_stopping = usec > SIM_BRIEF_USEC;
                if (message->is_stopping)
                        message->n_done += sim_large_leave(sim, step);
                if (usec > 0)
                        return sim_at(sim, message->is_stopping ? SIM_BRIEF_USEC : usec, next_step,
                                      message);
                sim_step(sim, machine, step);
                message->n_done++;
                sim_at(sim, SIM_MSEC + machine->step_usec, next_step, message);
        }
}

static void batch_arrives(Sim *sim, Message *take_message) {
        next_step(sim, take_message);
}

int wire_apply(Wire *wire, const MrAction *actions, size_t n, MrApplied done, void *userdata,
               MrError *err) {
        if (wire->applied)
                sim_violated(sim_now, "two batches use one link at once");
        if (!wire->is_up)
                return mr_fail(err, MR_TRANSIENT, NULL, "the host is not connected");

        Message *message = message_new(wire);
        message->tree = batch_for(wire, actions, n);
        message->seen_usec = sim_now->batch_seen_usec;
        wire->applied = done;
        wire->applied_userdata = userdata;
        post(sim_now, message, batch_arrives);
        return 0;
}

static void early_batch_arrives(Sim *sim, Message *take_message) {
        const MrTree *steps = mr_tree_get(take_message->tree, "steps");

        sim->batch_seen_usec = take_message->seen_usec;
        for (size_t i = 0; i < mr_tree_size(steps); i++) {
                const MrTree *step = mr_tree_at(steps, i);
                if (mr_tree_get(step, "lasting") && sim_large_wait(sim, step) > 0)
                        (void) sim_large_leave(sim, step);
                else
                        sim_step(sim, take_message->wire->machine, step);
        }
        message_free(take_message);
}

void wire_send_ahead(Wire *wire, const MrAction *actions, size_t n) {
        if (!wire->is_up)
                return;
        Message *message = message_new(wire);
        message->tree = batch_for(wire, actions, n);
        message->seen_usec = sim_now->batch_seen_usec;
        post(sim_now, message, early_batch_arrives);
}

/* --- ping */

static void ping_returns(Sim *sim _unused_, Message *take_message) {
        take_message->wire->pinged(take_message->wire->pinged_userdata);
        message_free(take_message);
}

void wire_ping(Wire *wire, LinkChanged done, void *userdata) {
        wire->pinged = done;
        wire->pinged_userdata = userdata;
        post(sim_now, message_new(wire), ping_returns);
}

/* --- the link */

Wire *wire_new(sd_event *event _unused_, const MrTree *config _unused_, Contender *self,
               const LinkTarget *target, LinkChanged changed, void *userdata) {
        Wire *wire = mr_new(Wire, 1);
        size_t at = 0;

        while (target && !mr_streq(sim_now->machines[at]->id, target->machine_id))
                at++;
        *wire = (Wire){1, sim_now->machines[at], .changed = changed, .userdata = userdata,
                       .self = self};
        return wire->machine->wire = wire;
}

Wire *wire_free(Wire *wire) {
        if (!wire)
                return NULL;
        if (wire->machine->wire == wire)
                wire->machine->wire = NULL;
        wire->changed = NULL;
        wire->observed = NULL;
        wire->applied = NULL;
        wire->session++;
        wire_unref(wire);
        return NULL;
}
