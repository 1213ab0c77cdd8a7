/* The take-over of a stopped cluster. Each pass derives the phase from the objects that are still
 * foreign. Those that make the cluster foreign come last, so the operands get all or none. */

#include "private.h"
#include "sdk/adoption.h"

/* --- checks */

/* All that can be mended while the other operator runs the cluster, or NULL. */
static const char *find_obstacles(const Transfer *transfer, const MrError *failure) {
        const char *own = mr_foreign_obstacle(transfer->resource->kind, transfer->resource->tree);
        _cleanup_free_ char *refusal = failure ? mr_error_text(failure) : NULL;
        _cleanup_buf_ MrBuf text = {};

        if (own)
                mr_buf_printf(&text, "; %s", own);
        if (refusal)
                mr_buf_printf(&text, "; %s", refusal);
        for (size_t i = 0; i < transfer->foreign.problems.n; i++)
                mr_buf_printf(&text, "; %s", transfer->foreign.problems.items[i]);
        return text.size > 0 ? mr_arena_strdup(transfer->out->arena, mr_buf_text(&text) + 2) : NULL;
}

static const char *what_runs(const Transfer *transfer) {
        const ForeignFact *foreign = &transfer->foreign;

        if (foreign->pods.n > 0)
                return mr_arena_strf(transfer->out->arena,
                                     "the pod %s still exists; stop " MR_FOREIGN_OPERATOR
                                     "'s operator, then the cluster",
                                     foreign->pods.items[0]);
        if (foreign->set)
                return mr_arena_strf(transfer->out->arena,
                                     "the " MR_FOREIGN_SET_KIND
                                     " %s could start pods again; stop " MR_FOREIGN_OPERATOR
                                     "'s operator, then delete that set",
                                     foreign->set);
        return NULL;
}

/* The request may be left from the first time. An operator that has woken up changes other objects
 * before it starts pods, and may fail in between. */
static const char *approval_to_repeat(const Transfer *transfer) {
        if (!transfer->own_node || transfer_records(transfer, MR_TAKE_OVER_PROCEDURE))
                return NULL;
        return mr_approval_wait(transfer->out->parts, transfer->facts,
                                (MrApproval){"TakeOver", transfer->resource->name,
                                             .loss = "unless " MR_FOREIGN_OPERATOR
                                                     "'s operator is stopped, both operators go on "
                                                     "changing the cluster"});
}

/* The warnings that it would have under millrace. */
static void copy_warnings(const Desire *usual, MrParts *parts) {
        DesireWarning warning;

        for (size_t i = 0; desire_warning_at(usual, i, &warning); i++)
                mr_parts_warn(parts, warning.reason, "%s", warning.message);
}

static void report_stopped(const char *why, bool is_inspected, Desire *out) {
        if (why) {
                out->state = (DesireState){
                        "TakeOverWaits",
                        mr_arena_strf(out->arena, "millrace does not take it over %s: %s",
                                      is_inspected ? "as a stopped cluster" : "yet", why),
                        .is_quiet = true};
                mr_wait(out->parts,
                        (MrWait){MR_GATE_SPEC, NULL, "TakeOverWaits", out->state.message});
                return;
        }
        out->state = (DesireState){
                "TakeOverPossible",
                mr_arena_strf(out->arena,
                              "nothing blocks its take-over%s; stop it, and annotate it "
                              "with " MR_TAKE_OVER_ANNOTATION "=" MR_TAKE_OVER_STOPPED,
                              mr_parts_warnings(out->parts) > 0 ? ", but read its warnings first"
                                                                : ""),
                .is_answer = true};
}

/* An inspection also answers for the adoption of the running cluster. If that is possible, it does
 * not matter what blocks the other way. Returns whether it is. */
static bool report_adoption(const MrAdoption *adoption, const char *why_not_stopped, Desire *out) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < adoption->problems.n; i++)
                mr_buf_printf(&text, "; %s", adoption->problems.items[i]);
        if (text.size > 0)
                mr_parts_warn(out->parts, "AdoptionWaits", "it cannot be adopted while it runs: %s",
                              mr_buf_text(&text) + 2);
        if (text.size > 0 || adoption->unknown)
                return false;
        out->state = (DesireState){
                "TakeOverPossible",
                mr_arena_strf(
                        out->arena,
                        "nothing blocks its adoption while it runs; read its warnings, and "
                        "annotate it with " MR_TAKE_OVER_ANNOTATION "=" MR_TAKE_OVER_START "%s%s",
                        why_not_stopped ? ". It cannot be taken over as a stopped cluster: " : "",
                        why_not_stopped ?: ""),
                .is_answer = true};
        return true;
}

/* --- steps */

/* Nodes of ours show that it was ours before, and may have changed for good. */
static bool needs_annotation(const Transfer *transfer) {
        return !transfer->own_node && !transfer_is_reversible(transfer->resource);
}

static size_t current_phase(const Transfer *transfer) {
        for (size_t i = 0; i < transfer->foreign.n_objects; i++)
                if (!transfer->foreign.objects[i].is_last)
                        return TAKE_OVER_PREPARING;
        return needs_annotation(transfer) ? TAKE_OVER_PREPARING : TAKE_OVER_CLAIMING;
}

static void add_steps(Transfer *transfer, const Wait *waits) {
        const Wait *last_waits =
                waits || current_phase(transfer) == TAKE_OVER_CLAIMING
                        ? waits
                        : plan_wait(transfer->out->plan,
                                    (Wait){WAIT_STEP, "Phase",
                                           .message = "the other objects come first"});

        if (needs_annotation(transfer))
                transfer_add(transfer,
                             (Step){MR_VERB_UPDATE,
                                    .reason = "it gets the annotation " MR_REVERSIBLE_ANNOTATION,
                                    .wait = waits},
                             (MrManifest){.kind = transfer->resource->kind->name,
                                          .name = transfer->resource->name},
                             MR_TRANSFER_SET_REVERSIBLE);
        for (size_t i = 0; i < transfer->foreign.n_objects; i++) {
                const ForeignObject *object = &transfer->foreign.objects[i];
                Step step =
                        mr_streq(object->kind, MR_FOREIGN_BINDING)
                                ? (Step){MR_VERB_REMOVE,
                                         .reason = "it names the other operator's role"}
                                : (Step){MR_VERB_UPDATE, .reason = "it is labelled as millrace's"};
                step.wait = object->is_last ? last_waits : waits;
                transfer_add(transfer, step,
                             (MrManifest){.kind = object->kind, .name = object->name},
                             MR_TRANSFER_TAKE);
        }
}

static void run(Transfer *transfer) {
        const char *activity = mr_arena_strf(transfer->out->arena,
                                             "it is being taken over from " MR_FOREIGN_OPERATOR
                                             "; objects left: %zu",
                                             transfer->foreign.n_objects);

        add_steps(transfer,
                  transfer_enter(transfer, &take_over_work, current_phase(transfer), activity));
}

void transfer_forward(Transfer *transfer, const Desire *usual, const MrError *failure) {
        bool is_inspected = mr_streq(transfer->request, MR_TAKE_OVER_INSPECT);
        Desire *out = transfer->out;

        if (!transfer->foreign.is_surveyed) {
                out->state.message = "the objects that " MR_FOREIGN_OPERATOR " made are being read";
                if (transfer->foreign.pods.n == 0)
                        out->procedure.foreign = transfer->record;
                return;
        }
        const char *why = find_obstacles(transfer, failure)
                                  ?: is_inspected ? NULL
                                                  : what_runs(transfer);
        if (!why && !is_inspected)
                why = approval_to_repeat(transfer);
        if (!why && !is_inspected)
                return run(transfer);
        if (!transfer->record)
                copy_warnings(usual, out->parts);
        if (is_inspected && !failure && !transfer->own_node && transfer->foreign.pods.n > 0 &&
            report_adoption(mr_parts_adoption(usual->parts), why, out))
                why = NULL;
        else
                report_stopped(why, is_inspected, out);
        add_steps(transfer, plan_wait(out->plan, (Wait){WAIT_HOLD, "TakeOverWaits",
                                                        .message = why ?: "it is only inspected"}));
}
