/* Chooses the direction, and keeps the record and the steps of both. */

#include "private.h"

/* In a record's data: the operand's record that it has displaced. */
#define INTERRUPTED "interrupted"

bool transfer_records(const Transfer *transfer, const char *kind) {
        return mr_streq(mr_tree_get_string(transfer->record, "kind"), kind);
}

static bool has_record(const Transfer *transfer) {
        return transfer_records(transfer, MR_TAKE_OVER_PROCEDURE) ||
               transfer_records(transfer, MR_HAND_BACK_PROCEDURE);
}

static const MrTree *record_of_operand(const Transfer *transfer) {
        return has_record(transfer)
                       ? mr_tree_get(mr_tree_get(transfer->record, "data"), INTERRUPTED)
                       : transfer->record;
}

const Wait *transfer_enter(Transfer *transfer, const MrWork *work, size_t phase,
                           const char *activity) {
        const MrResource *resource = transfer->resource;
        Desire *out = transfer->out;
        MrProcedure *next = &out->procedure;
        MrDriver driver = {work};
        MrRun run = mr_run_make(&driver, resource, transfer->facts, out->parts, next, NULL);

        *next = transfer_records(transfer, work->kind.name)
                        ? mr_procedure_read(&work->kind, resource, transfer->facts, out->parts)
                        : (MrProcedure){};
        /* Only the status knows that a token is used, and the other operator overwrites it. */
        if (next->kind && transfer->own_node &&
            mr_pairs_get(&resource->annotations, MR_APPROVE_ANNOTATION))
                mr_strings_add(out->arena, &out->answered, MR_APPROVE_ANNOTATION);
        if (!next->foreign && (!next->kind || next->phase != phase))
                mr_run_enter(&run, phase);
        if (next->kind && record_of_operand(transfer) && !mr_tree_get(next->data, INTERRUPTED))
                mr_tree_set(next->data, INTERRUPTED, mr_tree_copy(record_of_operand(transfer)));
        next->activity = activity;
        out->state = (DesireState){work->kind.name, activity};
        const char *waits = next->foreign ? "another version has begun status.procedure"
                                          : mr_work_pause(work, resource);
        return plan_wait(out->plan, (Wait){WAIT_HOLD, "Paused", .message = waits});
}

static void add_step(Transfer *transfer, Step step, MrManifest target, MrTree *take_body) {
        Plan *plan = transfer->out->plan;
        MrArena *arena = plan_arena(plan);
        MrManifest manifest = {.kind = mr_arena_strdup(arena, target.kind),
                               .ns = mr_arena_strdup(arena, transfer->resource->ns),
                               .name = mr_arena_strdup(arena, target.name),
                               .owner = transfer->out->owner,
                               .is_of_procedure = transfer->out->procedure.kind};

        step.manifest = plan_manifest(plan, &manifest, take_body);
        step.ns = manifest.ns;
        step.subject = mr_arena_strf(arena, "%s %s",
                                     mr_streq(target.kind, MR_SECRET_COPY) ? "Secret" : target.kind,
                                     target.name);
        step.is_memory = step.verb == MR_VERB_UPDATE;
        plan_add(plan, step);
}

void transfer_add(Transfer *transfer, Step step, MrManifest target, MrTransfer what) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_int(body, MR_TRANSFER_KEY, what);
        add_step(transfer, step, target, body);
}

void transfer_remove(Transfer *transfer, const MrManifest *found, const char *reason,
                     const Wait *waits) {
        add_step(transfer, (Step){MR_VERB_REMOVE, .reason = reason, .wait = waits}, *found,
                 mr_tree_new_map());
}

static void plan_transfer(Transfer *transfer, const Desire *usual, const MrError *failure) {
        const char *cancelled = mr_work_request_waits(&take_over_work, transfer->resource);
        Desire *out = transfer->out;

        if (mr_streq(transfer->request, MR_TAKE_OVER_UNDO))
                return transfer_back(transfer);
        if (!transfer->is_foreign && transfer_records(transfer, MR_TAKE_OVER_PROCEDURE))
                out->state = (DesireState){"TakenOver",
                                           "millrace has taken it over from " MR_FOREIGN_OPERATOR};
        else if (!transfer->is_foreign)
                out->state = (DesireState){MR_HAND_BACK_PROCEDURE,
                                           "the request is withdrawn, so millrace runs it again"};
        else if (transfer->request &&
                 mr_matches(transfer->request, MR_TAKE_OVER_STOPPED "|" MR_TAKE_OVER_INSPECT))
                transfer_forward(transfer, usual, failure);
        else if (mr_streq(transfer->request, MR_TAKE_OVER_START) && cancelled)
                mr_waitf(out->parts, (MrWait){MR_GATE_SPEC, .reason = "AdoptionWaits"},
                         "the adoption does not begin: %s", cancelled);
        if (transfer->is_foreign && !out->procedure.kind)
                transfer_watch_other(transfer);
}

/* A cluster of ours is managed as usual until its hand-back may begin. */
static bool replaces_operands(const Transfer *transfer, Desire *usual) {
        if (transfer->is_foreign || transfer->resource->is_deleted)
                return transfer->is_foreign;
        if (has_record(transfer))
                return true;
        if (!mr_streq(transfer->request, MR_TAKE_OVER_UNDO))
                return false;
        const char *waits = mr_work_request_waits(&hand_back_work, transfer->resource)
                                    ?: mr_forbidden(transfer->facts, mr_work_declared(usual->parts), hand_back_work.changes)
                                    ?: transfer_back_waits(transfer, usual->parts);
        if (waits)
                mr_waitf(usual->parts, (MrWait){MR_GATE_SPEC, .reason = "TakeOverWaits"},
                         "millrace does not hand it back yet: %s", waits);
        return !waits;
}

/* An undo turns either direction around. */
static const char *request_of(const Transfer *transfer) {
        const MrPairs *annotations = &transfer->resource->annotations;
        const char *request = mr_pairs_get(annotations, MR_TAKE_OVER_ANNOTATION);

        if (mr_work_request(&take_over_work, transfer->resource) != MR_WORK_UNDO ||
            !(transfer->is_foreign || has_record(transfer)))
                return request;
        if (request ? mr_streq(request, MR_TAKE_OVER_UNDO)
                    : transfer_records(transfer, MR_HAND_BACK_PROCEDURE))
                return transfer->is_foreign ? MR_TAKE_OVER_UNDO : NULL;
        return has_record(transfer) || mr_streq(request, MR_TAKE_OVER_STOPPED) ? MR_TAKE_OVER_UNDO
                                                                               : request;
}

Desire *take_over_desire(const MrResource *resource, const MrFacts *facts,
                         const MrManifests *observed, Desire *usual, const MrError *failure) {
        if (!transfer_is_possible(resource, facts))
                return NULL;
        _cleanup_(mr_tree_freep) MrTree *record = mr_procedure_stored(facts);
        Transfer transfer = {resource,
                             facts,
                             observed,
                             .is_foreign = take_over_is_foreign(resource, facts),
                             .own_node = transfer_own_node(resource, facts),
                             .record = record};

        transfer.request = request_of(&transfer);
        if (!replaces_operands(&transfer, usual))
                return NULL;
        Desire *out = transfer.out = desire_new_unchanged(resource);
        if (record)
                mr_parts_own(out->parts, TAKE(record));
        transfer.foreign = foreign_fact(resource, facts, out->arena);
        out->plan = plan_new();
        out->procedure.foreign = record_of_operand(&transfer);
        out->state =
                (DesireState){"OtherOperator", "it has objects that " MR_FOREIGN_OPERATOR " made",
                              .is_quiet = true};
        if (!resource->is_deleted)
                plan_transfer(&transfer, usual, failure);
        desire_record_procedure(out);
        return out;
}
