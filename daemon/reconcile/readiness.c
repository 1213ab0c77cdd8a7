#include "readiness.h"
#include "internal/tenant-notes.h"
#include "sdk/relocation.h"
#include "sdk/restart.h"
#include "sdk/retained.h"
#include "sdk/str.h"

const MrNodeHealth *desire_health_of(const Desire *desire, const char *node) {
        for (size_t i = 0; i < desire->health.n; i++)
                if (mr_streq(desire->health.items[i].node, node))
                        return &desire->health.items[i];
        return NULL;
}

bool desire_node_is_ready(const Desire *desire, const MrFacts *facts, const char *node) {
        const MrNodeHealth *health = desire_health_of(desire, node);
        const MrNodeFact *fact = mr_facts_node(facts, node);

        return fact && fact->state == MR_NODE_RUNNING && (!health || health->is_ready);
}

static bool lags(const MrNodeHealth *health) {
        return health && !health->is_ready && mr_streq(health->reason, MR_HEALTH_LAGGING);
}

bool desire_node_is_back(const Desire *desire, const MrFacts *facts, const char *node) {
        return desire_node_is_ready(desire, facts, node) || lags(desire_health_of(desire, node));
}

bool desire_only_lags(const Desire *desire) {
        for (size_t i = 0; i < desire->health.n; i++)
                if (!desire->health.items[i].is_ready && !lags(&desire->health.items[i]))
                        return false;
        return !desire_all_ready(desire);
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
        for (size_t i = 0; i < desire->health.n; i++)
                if (!desire->health.items[i].is_ready)
                        return false;
        return true;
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
        const MrNodeHealth *health = step ? desire_health_of(desire, step->node) : NULL;

        return health && health->passes_sec > 0;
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
