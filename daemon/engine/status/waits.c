/* What a resource waits for, or millrace cannot repair, although no step of its plan says so. */

#include <string.h>

#include "engine/monitor/monitor.h"
#include "engine/monitor/progress.h"
#include "model/approvals.h"
#include "model/failed.h"
#include "model/file-grace.h"
#include "private.h"

#define NODES_NAMED 10
/* An empty plan from older observations is not shown without a new look. */
#define OUTDATED_USEC (5 * UINT64_C(1000000))

static void add(MrTree *waits, char *take_text) {
        mr_tree_append(waits, mr_tree_new_string(take_text));
        free(take_text);
}

/* A ready voter shows that the quorum works. Nodes that are still to join do not count then. */
static void add_quorum(MrTree *waits, const NodeStates *nodes) {
        size_t total = 0, running = 0;

        MR_EACH (node, *nodes)
                if (node->votes) {
                        if (node->is_ready)
                                return;
                        total++;
                        running += node->state == MR_NODE_RUNNING;
                }
        if (total > 1 && running <= total / 2)
                add(waits, mr_strf("the quorum needs %zu of %zu voters, but millrace sees %zu "
                                   "running; no restart of the others can repair that",
                                   total / 2 + 1, total, running));
}

static void add_nodes(MrTree *waits, const NodeStates *nodes, const MrTree *steps) {
        size_t n = 0;

        MR_EACH (node, *nodes) {
                const char *why = node->state != MR_NODE_RUNNING && node->message ? node->message
                                                                                  : node->objection;
                if (!node->is_ready && !mr_tree_element(steps, "node", node->name) &&
                    n++ < NODES_NAMED)
                        add(waits, mr_strf("%s is not ready: %s", node->name,
                                           why ?: mr_node_state_name(node->state)));
        }
        if (n > NODES_NAMED)
                add(waits, mr_strf("%zu more nodes are not ready", n - NODES_NAMED));
}

static void add_warnings(MrTree *waits, const Tracked *tracked, const Conditions *conditions) {
        for (const Condition *one = conditions->first; one; one = one->next)
                if (one->message && one->reason &&
                    (mr_streq(one->reason, REASON_FILE_REMOVED) ||
                     mr_tree_get(monitor_blocking(tracked), one->reason)))
                        add(waits, mr_strdup(one->message));
}

/* Whether a field of a map in the list has the token. */
static bool shows_token(const MrTree *list, const char *field, const MrTree *approval) {
        const char *token = mr_tree_get_string(approval, "token");

        for (size_t i = 0; token && i < mr_tree_size(list); i++) {
                const MrTree *one = mr_tree_at(list, i);
                if (strstr((field ? mr_tree_get_string(one, field) : mr_tree_string(one)) ?: "",
                           token))
                        return true;
        }
        return false;
}

void status_add_approvals(const MrTree *list, MrTree *answer) {
        if (mr_tree_size(list) > 0)
                mr_tree_set(answer, MR_APPROVALS_KEY, mr_tree_copy(list));
        MR_TREE_EACH (entry, list)
                if (approval_is_awaited(entry) &&
                    !shows_token(mr_tree_get(answer, "steps"), "waits", entry) &&
                    !shows_token(mr_tree_get(answer, "warnings"), "message", entry) &&
                    !shows_token(mr_tree_get(answer, "waits"), NULL, entry) &&
                    !mr_tree_get(answer, "error"))
                        add(mr_tree_need_list(answer, "waits"), approval_message(entry));
}

void status_add_waits(Reporter *reporter, const Tracked *tracked, MrTree *answer) {
        const NodeStates *nodes = tracked_nodes(tracked);
        const MrTree *steps = mr_tree_get(answer, "steps");
        MrTree *waits = mr_tree_need_list(answer, "waits");
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        if (store_get_key(reporter->args->store, tracked->key, &stored, NULL) < 0)
                return;
        const MrTree *status = mr_tree_get(stored.tree, "status");
        const LastStatus last = last_status_read(arena, status);
        if (tracked->error && conditions_find(&last.conditions, CONDITION_STALLED))
                mr_tree_set_bool(answer, "invalid", true);
        if (mr_tree_get(answer, "error"))
                return status_add_approvals(mr_tree_get(status, MR_APPROVALS_KEY), answer);
        if (monitor_window_sec(tracked) > 0)
                mr_tree_set_int(answer, "windowClosedSeconds", monitor_window_sec(tracked));
        if (mr_effects_of_status(status).keeps_nodes_down)
                return add(waits, mr_strdup(last.verdict.finding.message));
        if (last.was_ready && !progress_is_planned_outage(tracked))
                add_quorum(waits, nodes);
        add_nodes(waits, nodes, steps);
        add_warnings(waits, tracked, &last.conditions);
        const char *progress = mr_procedure_progress(mr_tree_get(status, MR_PROCEDURE_KEY));
        if (progress)
                add(waits, mr_strdup(progress));
        status_add_approvals(mr_tree_get(status, MR_APPROVALS_KEY), answer);
        if (mr_tree_size(waits) + mr_tree_size(steps) > 0)
                return;
        const Condition *ready = conditions_find(&last.conditions, CONDITION_READY);
        if (ready && ready->message)
                add(waits, mr_strdup(ready->message));
        else if (nodes->n > 0 && monitor_age_usec(tracked) > OUTDATED_USEC)
                mr_tree_set_bool(answer, "outdated", true);
}
