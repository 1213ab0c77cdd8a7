/* The engine's guards, in the order in which they see a plan. A guard holds steps, or takes note of
 * them. The guards of the pure planner come before all of these; see plan_make(). One of those
 * holds the plan of a paused resource. After the table, a new tenant still waits for its finalizer
 * and its status, which report_tenant() writes from the guarded plan. */

#include "guards.h"

#include "engine/entities/stalled.h"
#include "engine/limiter/limiter.h"
#include "environment.h"
#include "model/file-grace.h"
#include "private.h"
#include "reconcile/omissions.h"
#include "reconcile/order/machine-stop.h"
#include "reconcile/order/renew.h"
#include "reconcile/transfer/take-over/take-over.h"

static void hold_all_but_renewals(Planner *planner _unused_, Guarded *g) {
        renew_hold_others(g->input, g->plan);
}

/* In its grace time a deleted tenant loses only entities that its file can bring back. */
static void keep_data_and_keys(Planner *planner, Guarded *g) {
        const MrResource *resource = &g->tracked->document->resource;
        const char *end = file_grace_end(resource->tree);

        if (!end)
                return;
        const MrTenantOps *ops =
                registry_operand_of(planner->args->registry, resource->kind)->tenants;
        const Wait *waits =
                plan_waitf(g->plan, (Wait){WAIT_TIME, REASON_FILE_REMOVED}, FILE_GRACE_TEXT, end);
        for (size_t i = 0; i < plan_size(g->plan); i++) {
                const MrManifest *manifest = plan_at(g->plan, i)->manifest;
                if (manifest && (manifest->carrier != MR_CARRIER_SYSTEM ||
                                 mr_streq(manifest->kind, ops->data_entity)))
                        plan_hold_step(g->plan, i, waits);
        }
}

static void note_stops(Planner *planner, Guarded *g) {
        if (mr_environment(g->facts)->machines)
                hosts_note_stops(planner->hosts, g->tracked,
                                 machine_stops(g->input, g->desire->parts, g->plan));
}

static void explain(Planner *planner, Guarded *g) {
        planner_explain(planner, g->tracked, g->desire, g->facts, g->plan);
}

static void await_review(Planner *planner, Guarded *g) {
        review_guard(planner->review, g->tracked, g->desire, g->facts, g->plan);
}

static void await_procedure_record(Planner *planner, Guarded *g) {
        procedures_guard(planner->procedures, g->tracked, g->input, g->desire, g->plan);
}

static void await_other_clusters(Planner *planner, Guarded *g) {
        hosts_guard_replacement(planner->hosts, g->tracked, g->plan);
}

static void end_way_back(Planner *planner _unused_, Guarded *g) {
        take_over_guard(&g->tracked->document->resource, g->facts, g->desire, g->plan);
}

static void warn_of_renewals(Planner *planner _unused_, Guarded *g) {
        renew_warn(g->input, g->plan, g->desire->wanted);
}

static void warn_of_omissions(Planner *planner _unused_, Guarded *g) {
        omissions_warn(g->desire->parts, g->facts, g->desire->wanted);
}

static void pass_request_on(Planner *planner, Guarded *g) {
        procedures_request(planner->procedures, g->tracked, g->facts,
                           review_may_act(planner->review, g->tracked) ? g->desire->request : NULL);
}

static void slow_repeats(Planner *planner, Guarded *g) {
        limiter_guard(planner->emitter, g->tracked, g->plan);
}

static void await_tenants(Planner *planner _unused_, Guarded *g) {
        system_follow_notes(g->tracked->system, g->desire, g->facts, g->plan);
}

static void confirm_pruning(Planner *planner _unused_, Guarded *g) {
        system_ask_pruning(g->tracked->system, g->facts, g->plan);
}

static void confirm_excess(Planner *planner _unused_, Guarded *g) {
        system_follow_teams(g->tracked->system, g->desire, g->facts, g->plan);
}

static void confirm_deletions(Planner *planner _unused_, Guarded *g) {
        g->reason = tenant_guard_deletion(g->tracked->tenant, g->desire, g->facts, g->plan);
}

static void preview_deletions(Planner *planner, Guarded *g) {
        tenant_preview_deletion(planner->tenants, g->tracked, g->desire, g->facts, g->plan);
}

static void await_secret(Planner *planner _unused_, Guarded *g) {
        tenant_await_secret(g->tracked->tenant, g->desire, g->plan);
}

static void await_new_cluster(Planner *planner _unused_, Guarded *g) {
        tenant_await_nodes(g->tracked->tenant, g->plan);
}

#define OF_ANY (OF_CLUSTER | OF_TENANT)
#define IF_ANY (IF_LIVE | IF_DELETED)

/* The order matters: a guard sees the waits of those above it, and plan_hold() erases their
 * rechecks. A pass that only renews certificates runs the rows of any pass. */
const Guard guards[] = {
        {"renewals only", hold_all_but_renewals, IN_PASS | OF_CLUSTER | IF_LIVE},
        {"data and keys", keep_data_and_keys, IN_PASS | IN_PREVIEW | OF_TENANT | IF_DELETED},
        {"stops of hosts", note_stops, IN_PASS | OF_CLUSTER | IF_ANY, .only_notes = true},
        {"change", explain, IN_PASS | IN_PREVIEW | OF_ANY | IF_LIVE, .only_notes = true},
        {"review", await_review, IN_PASS | IN_PREVIEW | OF_ANY | IF_ANY},
        {"procedure", await_procedure_record, IN_PASS | IN_PREVIEW | OF_ANY | IF_ANY},
        {"spare", await_other_clusters, IN_PASS | IN_PREVIEW | OF_CLUSTER | IF_LIVE},
        {"way back", end_way_back, IN_PASS | IN_PREVIEW | OF_ANY | IF_LIVE},
        {"late renewals", warn_of_renewals, IN_PASS | IN_PREVIEW | OF_ANY | IF_ANY,
         .only_notes = true},
        {"omitted facts", warn_of_omissions, IN_PASS | IN_PREVIEW | OF_CLUSTER | IF_LIVE,
         .only_notes = true},
        {"request", pass_request_on, IN_PASS | OF_TENANT | IF_ANY, .only_notes = true},
        {"repeats", slow_repeats, IN_REPORT | OF_ANY | IF_ANY},
        {"tenants first", await_tenants, IN_REPORT | OF_CLUSTER | IF_ANY},
        {"pruning", confirm_pruning, IN_REPORT | OF_CLUSTER | IF_ANY},
        {"teams", confirm_excess, IN_REPORT | OF_CLUSTER | IF_ANY},
        {"deletions", confirm_deletions, IN_REPORT | OF_TENANT | IF_ANY},
        {"deletions in a preview", preview_deletions, IN_PREVIEW | OF_TENANT | IF_DELETED,
         .only_notes = true},
        {"secret first", await_secret, IN_REPORT | OF_TENANT | IF_LIVE},
        {"new cluster", await_new_cluster, IN_REPORT | OF_TENANT | IF_LIVE},
        {},
};

void planner_guard(Planner *planner, GuardMode stage, Guarded *guarded) {
        const MrResource *resource = &guarded->tracked->document->resource;
        const unsigned mode = stage | (resource->kind->about_kind ? OF_TENANT : OF_CLUSTER) |
                              (resource->is_deleted ? IF_DELETED : IF_LIVE);

        for (const Guard *guard = guards; guard->name; guard++)
                if ((guard->modes & mode) == mode)
                        guard->run(planner, guarded);
}
