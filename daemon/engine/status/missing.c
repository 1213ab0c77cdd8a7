/* Says what keeps a resource from being ready. */

#include <string.h>

#include "model/approvals.h"
#include "private.h"
#include "reconcile/readiness.h"
#include "sdk/tenant.h"

/* The first node that is not ready, in words, or NULL; `broken`: only one that does not run and
 * says why. */
static char *what_nodes_miss(const Desire *desire, const MrFacts *facts, bool broken) {
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const char *node = mr_manifests_node_at(desire->wanted, i)->node;
                const MrNodeHealth *health = desire_health_of(desire, node);
                const MrNodeFact *fact = mr_facts_node(facts, node);
                bool runs = fact && fact->state == MR_NODE_RUNNING,
                     says = fact && !runs && !mr_is_empty(fact->message);
                if (broken ? !says : runs && (!health || health->is_ready))
                        continue;
                const char *why = says ? fact->message
                                  : health && health->waits
                                          ? health->waits
                                          : mr_node_state_name(fact ? fact->state : MR_NODE_ABSENT);
                return mr_strf("%s: %s", node, why);
        }
        /* See sdk/retained.h. */
        for (size_t i = 0; !broken && i < desire->health.n; i++) {
                const MrNodeHealth *health = &desire->health.items[i];
                if (!health->is_ready && !health->may_stop && health->waits &&
                    mr_facts_node(facts, health->node))
                        return mr_strf("%s: %s", health->node, health->waits);
        }
        return NULL;
}

/* Waiting restarts and removals do not affect readiness, unless the node could not start. */
static bool is_kept_waiting(const Step *step) {
        return step->waits && step->verb != MR_VERB_REMOVE &&
               (step->verb != MR_VERB_RESTART || step_wait(step, "Pending"));
}

static bool is_first_to_wait_so(const Plan *plan, size_t at) {
        for (size_t i = 0; i < at; i++)
                if (is_kept_waiting(plan_at(plan, i)) &&
                    plan_at(plan, i)->waits_for->wait == plan_at(plan, at)->waits_for->wait)
                        return false;
        return true;
}

/* More reasons to wait than this are counted, not named. */
#define REASONS_MAX 3

/* One step for each thing that is waited for, or NULL. */
static char *what_waits(const Plan *plan) {
        _cleanup_buf_ MrBuf text = {};
        size_t n = 0;

        for (size_t i = 0; i < plan_size(plan); i++)
                if (step_wait(plan_at(plan, i), WAIT_DEADLOCK))
                        return mr_strf("restart %s waits: %s", plan_at(plan, i)->subject,
                                       plan_at(plan, i)->waits);
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!is_kept_waiting(step) || !is_first_to_wait_so(plan, i) || n++ >= REASONS_MAX)
                        continue;
                mr_buf_puts(&text, n > 1 ? "; " : "");
                /* A step without an object only carries what the resource lacks. */
                if (step->node || step->manifest)
                        mr_buf_printf(&text, "%s %s waits: ", mr_verb_name(step->verb),
                                      step->subject);
                mr_buf_puts(&text, step->waits);
        }
        if (n > REASONS_MAX)
                mr_buf_printf(&text, "; and %zu more", n - REASONS_MAX);
        return n > 0 ? mr_buf_take(&text) : NULL;
}

char *status_missing(const Desire *desire, const Plan *plan, const MrFacts *facts) {
        _cleanup_free_ char *waits = what_waits(plan),
                            *broken = what_nodes_miss(desire, facts, true);

        /* A step names the node that it waits for, but seldom why that node is down. */
        if (waits && broken && !strstr(waits, strchr(broken, ' ') + 1))
                return mr_strf("%s; %s", waits, broken);
        char *why = waits    ? TAKE(waits)
                    : broken ? TAKE(broken)
                             : what_nodes_miss(desire, facts, false);
        if (why)
                return why;
        for (size_t i = 0; i < plan_size(plan); i++)
                if (!plan_at(plan, i)->waits && !plan_at(plan, i)->is_repair)
                        return mr_strf("%s %s: %s", mr_verb_name(plan_at(plan, i)->verb),
                                       plan_at(plan, i)->subject, step_cause(plan_at(plan, i)));
        return NULL;
}

bool status_is_under_way(const Tracked *tracked, const Desire *desire, const Plan *plan,
                         const MrFacts *facts) {
        const MrTree *approvals = mr_tree_get(desire->status, MR_APPROVALS_KEY);

        if (tracked->error)
                return false;
        for (size_t i = 0; i < mr_tree_size(approvals); i++)
                if (approval_is_open(mr_tree_at(approvals, i)) && plan_ready(plan) == 0)
                        return false;
        for (size_t i = 0; i < plan_size(plan); i++)
                for (const WaitList *one = plan_at(plan, i)->waits_for; one; one = one->next)
                        if (one->wait->kind == WAIT_HOLD || one->wait->kind == WAIT_APPROVAL)
                                return false;
        const MrNodeHealth *lack = desire_health_of(desire, NULL);
        return !lack || (!lack->reason && facts_entities_have(facts, MR_ENTITY_BEHIND));
}
