/* The driver of the table of remedies. */

#include "remedies.h"

#include <inttypes.h>

#include "internal/effects.h"
#include "internal/tenants.h"
#include "sdk/verdict.h"

int64_t remedy_lasted_sec(const RemedyRun *run, const char *key, bool is_true) {
        const int64_t now = mr_watch(run->cluster->facts).now_ms,
                      since = mr_tree_get_int(run->watched, key, now);

        if (!is_true)
                return -1;
        mr_tree_set_int(run->watch, key, since);
        return (now - since) / 1000;
}

bool remedy_has_lasted(const RemedyRun *run, const char *key, bool is_true, int64_t sec) {
        const int64_t lasted = remedy_lasted_sec(run, key, is_true), left = sec - lasted;
        int64_t *recheck = &run->out->recheck_sec;

        if (lasted >= 0 && left > 0 && (*recheck == 0 || left < *recheck))
                *recheck = left;
        return lasted >= sec;
}

static bool is_held(const KafkaCluster *cluster) {
        return mr_watch(cluster->facts).is_paused || cluster->resource->is_deleted ||
               mr_is_under_review(cluster->facts) ||
               mr_has_effect(cluster->facts, cluster->parts, MR_EFFECT_OUTAGE);
}

static void give_up(const Remedy *row, const RemedyRun *run, const char *fault) {
        const char *message = mr_arena_strf(
                run->cluster->arena, "%s; the remedy %s has stopped after %" PRId64 " %s: %s",
                fault, row->name, run->tries, run->tries == 1 ? "try" : "tries, the last",
                run->action ?: "");

        mr_parts_warn(run->cluster->parts, "RemedyExhausted", "%s", message);
        mr_parts_finding(run->cluster->parts, (MrFinding){MR_VERDICT_WAITING_FOR_YOU, message});
}

/* The next try waits for the saved record of the last one, so that none is skipped. */
static void try_if_due(const Remedy *row, RemedyRun *run, RemedyFinding *found) {
        const bool is_due = remedy_has_lasted(run, "needed",
                                              found->need == REMEDY_NEEDED && !run->is_held,
                                              row->lasts_sec),
                   has_rested = remedy_has_lasted(run, "tried", run->saved, row->rest_sec);

        if (!is_due) {
                found->obstacle = NULL;
        } else if (run->request && !has_rested) {
                return;
        } else if (run->tries >= row->tries || found->is_last) {
                give_up(row, run, found->fault);
        } else if (!found->obstacle && found->request) {
                run->request = mr_parts_own(run->cluster->parts, mr_tree_copy(found->request));
                run->action = found->action;
                run->tries++;
                mr_tree_set_int(run->watch, "tried", mr_watch(run->cluster->facts).now_ms);
        }
}

/* A new message of a warning is also an event. */
static void report(const Remedy *row, const RemedyRun *run, RemedyFinding found) {
        if (found.obstacle)
                mr_parts_warn(run->cluster->parts, "RemedyWaits", "%s; the remedy %s waits: %s",
                              found.fault, row->name, found.obstacle);
        if (run->action && found.need != REMEDY_GONE)
                mr_parts_warn(run->cluster->parts, row->reason, "%s", run->action);
}

static void write_record(const Remedy *row, const RemedyRun *run, bool is_ending) {
        MrTree *record =
                mr_tree_need_map(mr_tree_need_map(run->out->status, MR_REMEDIES_KEY), row->name);

        mr_tree_set_int(record, "tries", run->tries);
        mr_tree_set_string(record, "message", run->action);
        mr_tree_set(record, "request", mr_tree_copy(run->request));
        if (is_ending)
                mr_tree_set_bool(record, "ending", true);
}

static RemedyRun run_of(const Remedy *row, const KafkaCluster *cluster, const MrTree *record,
                        MrDesired *out) {
        const MrTree *request = mr_tree_get(record, "request");

        return (RemedyRun){
                .cluster = cluster,
                .out = out,
                .request = mr_tree_type(request) == MR_TREE_MAP
                                   ? mr_parts_own(cluster->parts, mr_tree_copy(request))
                                   : NULL,
                .tries = mr_tree_get_int(record, "tries", 0),
                .action = mr_tree_get_string(record, "message"),
                .saved = request ? mr_remedy_request(cluster->facts, row->name) : NULL,
                .is_held = is_held(cluster),
                .watched = mr_tree_get(mr_watch(cluster->facts).last, row->name),
                .watch = mr_tree_need_map(mr_parts_watch(cluster->parts), row->name),
        };
}

static void run_row(const Remedy *row, const KafkaCluster *cluster, bool is_off, MrDesired *out) {
        const MrTree *status = mr_resource_status(cluster->resource),
                     *record = mr_tree_get(mr_tree_get(status, MR_REMEDIES_KEY), row->name),
                     *saved = mr_tree_get(mr_facts_stored(cluster->facts, MR_SAVED_REMEDIES_FACT),
                                          row->name);
        RemedyRun run = run_of(row, cluster, record, out);
        const bool was_ending = run.request && mr_tree_get(record, "ending");
        RemedyFinding found = is_off || was_ending ? (RemedyFinding){REMEDY_GONE} : row->find(&run);

        if (run.request &&
            (is_off || was_ending ||
             remedy_has_lasted(&run, "gone", found.need == REMEDY_GONE, row->gone_sec))) {
                if (row->end && !(mr_tree_get(saved, "ending") && row->end(&run)))
                        write_record(row, &run, true);
                return;
        }
        try_if_due(row, &run, &found);
        report(row, &run, found);
        if (run.saved && row->act && !run.is_held)
                row->act(&run);
        if (run.request)
                write_record(row, &run, false);
}

void remedies_run(const Remedy *const *table, const KafkaCluster *cluster, MrDesired *out) {
        for (; *table; table++)
                run_row(*table, cluster, mr_remedy_is_off(cluster->resource, (*table)->name), out);
}
