#include "readiness.h"
#include "internal/tenant-notes.h"
#include "sdk/fact-list.h"
#include "sdk/relocation.h"
#include "sdk/restart.h"
#include "sdk/retained.h"
#include "sdk/str.h"

PlanInput desire_input(const Desire *desire, const MrFacts *facts) {
        return (PlanInput){.wanted = desire->wanted,
                           .found = desire->found,
                           .facts = facts,
                           .health = &desire->health,
                           .parts = desire->parts,
                           .owner = desire->owner,
                           .asked = *approvals_of_parts(desire->parts)};
}

MrWait desire_wait(const Desire *desire, const MrFacts *facts, Held step, const char *subject) {
        const PlanInput input = desire_input(desire, facts);

        return gate_judge(&input, step, subject);
}

MrWait desire_lack(const Desire *desire) {
        return desire_wait(desire, NULL, HELD_RESOURCE, NULL);
}

const char *desire_why_unready(const Desire *desire, const char *node) {
        return desire_wait(desire, NULL, HELD_READINESS, node).message;
}

const MrNodeHealth *desire_health_of(const Desire *desire, const char *node) {
        return gates_health(&(PlanInput){.health = &desire->health}, node);
}

bool desire_node_is_ready(const Desire *desire, const MrFacts *facts, const char *node) {
        const MrNodeFact *fact = mr_facts_node(facts, node);

        return fact && fact->state == MR_NODE_RUNNING && !desire_why_unready(desire, node);
}

static bool lags(const Desire *desire, const MrNodeHealth *health) {
        return health && mr_streq(health->reason, MR_HEALTH_LAGGING) &&
               desire_why_unready(desire, health->node);
}

bool desire_node_is_back(const Desire *desire, const MrFacts *facts, const char *node) {
        return desire_node_is_ready(desire, facts, node) ||
               lags(desire, desire_health_of(desire, node));
}

bool desire_only_lags(const Desire *desire) {
        MR_EACH (health, desire->health)
                if (desire_why_unready(desire, health->node) && !lags(desire, health))
                        return false;
        return !desire_lack(desire).message && !desire_all_ready(desire);
}

bool desire_has_node_in(const Desire *desire, const MrFacts *facts, MrNodeState state) {
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const MrNodeFact *fact =
                        mr_facts_node(facts, mr_manifests_node_at(desire->wanted, i)->node);
                if (fact && fact->state == state)
                        return true;
        }
        return false;
}

bool desire_has_running_node(const Desire *desire, const MrFacts *facts) {
        const MrAddress *retained;

        for (size_t i = 0; (retained = mr_parts_address_at(desire->parts, i)); i++) {
                const MrNodeFact *fact = mr_facts_node(facts, retained->node);
                if (fact && fact->state == MR_NODE_RUNNING)
                        return true;
        }
        return mr_parts_relocation(desire->parts)->probes_peer ||
               desire_has_node_in(desire, facts, MR_NODE_RUNNING);
}

bool desire_all_ready(const Desire *desire) {
        MR_EACH (health, desire->health)
                if (desire_why_unready(desire, health->node))
                        return false;
        PART_EACH (part, desire->parts, MR_PART_WORKLOAD)
                if (desire_why_unready(desire, part->workload.node))
                        return false;
        return !desire_lack(desire).message;
}

/* The status may lag behind the operand, because a new record needs a fresh view. */
const char *desire_progress(const Desire *desire) {
        const MrProcedure *next = &desire->procedure;
        const char *text = mr_procedure_progress(mr_tree_get(desire->status, MR_PROCEDURE_KEY));

        text = text || !next->kind || next->is_blocked ? text : next->activity;
        return text ?: mr_parts_notes(desire->parts)->progress;
}

const Step *plan_waiting_restart(const Plan *plan) {
        const Step *first = NULL;

        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (step->verb != MR_VERB_RESTART || step->delay_sec > 0)
                        continue;
                if (!step->waits)
                        return NULL;
                first = first ? first : step;
        }
        return first;
}

bool desire_waits_for_time(const Desire *desire, const Plan *plan) {
        const Step *step = plan_waiting_restart(plan);

        return step && desire_wait(desire, NULL, HELD_REMOVAL, step->node).seconds > 0;
}

MrCarrier step_carrier(const Step *step) {
        return step->manifest ? step->manifest->carrier : MR_CARRIER_PLATFORM;
}

bool plan_has_ready(const Plan *plan, unsigned verbs, unsigned carriers) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!step->waits && verbs & STEP_BIT(step->verb) &&
                    carriers & STEP_BIT(step_carrier(step)))
                        return true;
        }
        return false;
}

bool facts_entities_have(const MrFacts *facts, const char *key) {
        const MrTree *entities = mr_tree_get(mr_facts_view(facts, MR_SYSTEM_VIEW), "entities");

        for (size_t i = 0; i < mr_tree_size(entities); i++)
                if (mr_tree_get(mr_tree_at(entities, i), key))
                        return true;
        return false;
}
