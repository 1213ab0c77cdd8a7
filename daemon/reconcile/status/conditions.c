/* Strimzi's conditions and ours, in the order that model/failed.h explains. */

#include <string.h>

#include "internal/certificates.h"
#include "model/annotations.h"
#include "model/drains.h"
#include "model/failed.h"
#include "model/file-grace.h"
#include "private.h"
#include "reconcile/expiry.h"
#include "reconcile/ignored.h"
#include "sdk/task.h"

#define HELD_UP "RestartHeldUp"
#define APPROVAL_NEEDED "ApprovalNeeded"
#define APPROVALS_NAMED 5

static void keep(Conditions *list, const Condition *last) {
        if (last)
                conditions_add(list, last->type, last->status, last->reason, last->message);
}

static void add_ready(Conditions *list, const Standing *standing) {
        if (!standing->missing || standing->is_served)
                return conditions_add(list, CONDITION_READY, "True", NULL, NULL);
        conditions_add(list, CONDITION_READY, standing->is_under_way ? "Unknown" : "False",
                       standing->reason, standing->missing);
        if (standing->failure)
                conditions_add(list, CONDITION_NOT_READY, "True", standing->failure,
                               standing->missing);
        if (mr_streq(standing->failure, REASON_INVALID))
                conditions_add(list, CONDITION_STALLED, "True", REASON_INVALID, standing->missing);
}

/* A failed pass does not know the progress, so the previous condition stays. */
static void add_reconciling(Conditions *list, const JudgeInput *input, const Standing *standing) {
        const Condition *last = conditions_find(&input->last.conditions, CONDITION_RECONCILING);

        if (standing->progress)
                conditions_add(list, CONDITION_RECONCILING, "True", standing->activity,
                               standing->progress);
        else if (standing->has_nodes || (last && !standing->missing))
                conditions_add(list, CONDITION_RECONCILING, "False", NULL, NULL);
        else
                keep(list, last);
}

/* A node of a pool is called CLUSTER-POOL-ID. */
static bool is_of_pool(const JudgeInput *input, const char *node) {
        _cleanup_free_ char *prefix =
                mr_strf("%s-%s-", input->pool_of, input->document->resource.name);

        return mr_starts_with(node, prefix) && !strchr(node + strlen(prefix), '-');
}

/* This column of `get` is a condition, so that it also works with the CRDs of an earlier release.
 */
static void add_nodes_ready(Conditions *list, const JudgeInput *input) {
        size_t n = 0, n_ready = 0;

        MR_EACH (node, *input->nodes)
                if (!input->pool_of || is_of_pool(input, node->name)) {
                        n++;
                        n_ready += node->is_ready;
                }
        if (input->nodes->n > 0)
                conditions_add(list, "NodesReady", n_ready == n ? "True" : "False", NULL,
                               mr_arena_strf(list->arena, "%zu/%zu", n_ready, n));
}

static const char *why_drains_wait(const Desire *desire, const Plan *plan) {
        const char *waits = drains_wait(desire->wanted);

        if (mr_streq(desire->condition, MR_STOPPED))
                return NULL;
        for (size_t i = 0; !waits && i < plan_size(plan); i++)
                if (plan_at(plan, i)->is_of_drain)
                        waits = plan_at(plan, i)->waits ?: "the nodes are being checked";
        return waits;
}

/* A failed pass leaves the guards as they are, so the previous condition stays. */
static void add_drainable(Conditions *list, const JudgeInput *input) {
        if (!input->plan)
                keep(list, conditions_find(&input->last.conditions, CONDITION_DRAINABLE));
        else if (drains_are_gated(input->desire->wanted)) {
                const char *waits = why_drains_wait(input->desire, input->plan);
                conditions_add(list, CONDITION_DRAINABLE, waits ? "False" : "True", NULL, waits);
        }
}

/* --- warnings */

/* Copies the texts. Does nothing without a message. */
static void add_warning(Conditions *list, const char *reason, const char *message) {
        if (message)
                conditions_add(list, CONDITION_WARNING, "True",
                               mr_arena_strdup(list->arena, reason),
                               mr_arena_strdup(list->arena, message));
}

/* Unsupported fields share one condition. */
static void add_document_warnings(Conditions *list, const JudgeInput *input) {
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_list();
        _cleanup_buf_ MrBuf not_yet = {};
        const char *end = file_grace_end(input->document->resource.tree);

        if (end)
                add_warning(list, REASON_FILE_REMOVED,
                            mr_arena_strf(list->arena, FILE_GRACE_TEXT, end));
        ignored_warnings(input->document, input->platform, warnings);
        MR_TREE_EACH (warning, warnings) {
                const char *path = mr_tree_get_string(warning, "path"),
                           *reason = mr_tree_get_string(warning, "reason");
                if (mr_streq(reason, "NotYet")) {
                        mr_buf_printf(&not_yet, "%s%s", not_yet.size ? ", " : "", path);
                        continue;
                }
                _cleanup_free_ char *message = mr_strf("%s%s%s", path ? path : "", path ? " " : "",
                                                       mr_tree_get_string(warning, "message"));
                add_warning(list, reason ? reason : "Surprise", message);
        }
        if (not_yet.size > 0) {
                mr_buf_puts(&not_yet, " has no effect in this version");
                add_warning(list, "NotYet", mr_buf_text(&not_yet));
        }
}

static void add_desire_warnings(Conditions *list, const Desire *desire) {
        DesireWarning warning;

        for (size_t i = 0; desire_warning_at(desire, i, &warning); i++)
                add_warning(list, warning.reason, warning.message);
}

/* A pause hides other new warnings, but not that the key of a CA was copied. */
static void add_key_warnings(Conditions *list, const MrParts *parts) {
        for (size_t i = 0; parts && i < mr_parts_warnings(parts); i++) {
                const char *reason, *message;
                mr_parts_warning_at(parts, i, &reason, &message);
                if (mr_streq(reason, MR_REASON_CA_KEY))
                        add_warning(list, reason, message);
        }
}

/* A failed pass keeps the earlier warnings of the same spec. Otherwise they would flap and raise an
 * event each time. */
static void keep_warnings(Conditions *list, const JudgeInput *input) {
        if (input->last.generation != input->document->resource.generation)
                return;
        for (const Condition *last = input->last.conditions.first; last; last = last->next)
                if (mr_streq(last->type, CONDITION_WARNING) && !mr_streq(last->reason, HELD_UP) &&
                    !mr_streq(last->reason, APPROVAL_NEEDED) &&
                    !mr_streq(last->reason, REASON_FILE_REMOVED) &&
                    !(input->expiry && mr_streq(last->reason, REASON_RENEWAL)) &&
                    !conditions_find_like(list, last))
                        keep(list, last);
}

static bool shows_text(const Conditions *list, const char *text) {
        for (const Condition *one = list->first; text && one; one = one->next)
                if (strstr(one->message ?: "", text))
                        return true;
        return false;
}

/* The open approvals that no condition shows yet. */
static void add_approvals(Conditions *list, const MrTree *approvals) {
        _cleanup_buf_ MrBuf text = {};
        size_t n = 0;

        MR_TREE_EACH (entry, approvals) {
                if (!approval_is_awaited(entry) ||
                    shows_text(list, mr_tree_get_string(entry, "token")) || n++ >= APPROVALS_NAMED)
                        continue;
                _cleanup_free_ char *message = approval_message(entry);
                mr_buf_printf(&text, "%s%s", n > 1 ? "; " : "", message);
        }
        if (n > APPROVALS_NAMED)
                mr_buf_printf(&text, "; status.approvals has %zu more", n - APPROVALS_NAMED);
        if (n > 0)
                add_warning(list, APPROVAL_NEEDED, mr_buf_text(&text));
}

/* A warning that shows a wait speaks for all waits of the node or claim that it names. */
static bool shows_wait(const Conditions *list, const JudgeInput *input, const Step *step) {
        const Wait *wait = step->wait;
        const char *subject = wait->gate == MR_GATE_CLAIM ? step->manifest->name : step->node;

        for (const Condition *one = list->first; one; one = one->next)
                if (one->reason && mr_tree_get(input->blocking, one->reason) &&
                    strstr(one->message, subject))
                        return true;
        return shows_text(list, wait->message);
}

/* Other steps that wait show in Ready or Reconciling. A removal affects neither. */
static void add_held_removals(Conditions *list, const JudgeInput *input) {
        for (size_t i = 0; input->plan && i < plan_size(input->plan); i++) {
                const Step *step = plan_at(input->plan, i);
                if (step->verb == MR_VERB_REMOVE && step->wait && step->wait->gate &&
                    !shows_wait(list, input, step))
                        add_warning(list, "RemovalWaits",
                                    mr_arena_strf(list->arena, "remove %s waits: %s", step->subject,
                                                  step->wait->message));
        }
}

/* --- each kind of resource */

Conditions judge_conditions(const JudgeInput *input, const Standing *standing,
                            const MrParts *paused) {
        Conditions list = {input->arena};

        add_ready(&list, standing);
        if (!input->document)
                return list;
        add_reconciling(&list, input, standing);
        add_nodes_ready(&list, input);
        add_drainable(&list, input);
        if (input->refusal || resource_is_paused(&input->document->resource))
                conditions_add(&list, CONDITION_PAUSED, "True", NULL,
                               input->refusal
                                       ?: "it is paused by " ANNOTATION_PAUSE
                                          "; 'millctl resume' ends that");
        if (input->desire && input->desire->condition)
                conditions_add(&list, input->desire->condition, "True", NULL, NULL);
        add_document_warnings(&list, input);
        add_key_warnings(&list, paused);
        add_warning(&list, REASON_RENEWAL, input->expiry);
        if (input->desire)
                add_desire_warnings(&list, input->desire);
        else
                keep_warnings(&list, input);
        add_warning(&list, input->strays.key, input->strays.value);
        add_warning(&list, HELD_UP, input->held_up);
        add_approvals(&list, input->approvals);
        add_held_removals(&list, input);
        return list;
}

Judgement judge_tenant(const JudgeInput *input, Standing standing, const MrParts *paused) {
        return (Judgement){judge_conditions(input, &standing, paused), standing};
}

Judgement judge_member(const JudgeInput *input, Standing standing) {
        Conditions list = {input->arena};

        add_ready(&list, &standing);
        add_nodes_ready(&list, input);
        add_document_warnings(&list, input);
        return (Judgement){list, standing};
}

Judgement judge_task(const JudgeInput *input, const MrTaskReport *report, const MrParts *parts) {
        Conditions list = {input->arena};

        conditions_add(&list, report->state, "True", report->reason, report->message);
        if (!mr_streq(report->state, CONDITION_READY))
                conditions_add(&list, CONDITION_READY, "False", report->reason ?: report->state,
                               report->message);
        add_document_warnings(&list, input);
        for (const MrNameCheck *check = mr_parts_name_checks(parts); check; check = check->next)
                if (check->task == report->resource)
                        add_warning(&list, MR_CERTIFICATE_NAMES, check->warning);
        add_warning(&list, report->warning.key, report->warning.value);
        return (Judgement){list};
}
