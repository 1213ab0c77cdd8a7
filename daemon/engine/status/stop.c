/* The status of a cluster that stops, is stopped or starts on request. */

#include "engine/monitor/progress.h"
#include "model/cluster-stop.h"
#include "private.h"

void status_note_stop(Reporter *reporter, const Tracked *tracked, const MrTree *old,
                      Standing *standing) {
        const ClusterStop *stop = stop_of_parts(standing->desire->parts);

        if (!stop->message)
                return;
        if (stop->phase == STOP_STOPPED && stop_phase_of(old) != STOP_STOPPED)
                emitter_notice(reporter->emitter, tracked, STOPPED, stop->message);
        standing->is_served = false;
        if (!progress_is_planned_outage(tracked) || tracked->error)
                return;
        if (stop->phase == STOP_STARTING) {
                standing->reason = "Starting";
                return;
        }
        standing->reason = stop->phase == STOP_STOPPED ? STOPPED : "Stopping";
        standing->missing = stop->message;
        standing->progress = stop->phase == STOP_STOPPED ? NULL : stop->message;
}

bool status_set_stop_verdict(Tracked *tracked, const Desire *desire, MrTree *status) {
        if (!progress_is_planned_outage(tracked))
                return false;
        status_set_verdict(status,
                           (MrFinding){MR_VERDICT_CHANGING, stop_of_parts(desire->parts)->message});
        if (mr_streq(desire->condition, STOPPED))
                mr_tree_set_string(mr_tree_get(status, MR_VERDICT_KEY), "state", STOPPED);
        tracked->findings = mr_tree_free(tracked->findings);
        return true;
}

bool status_stays_stopped(const Tracked *tracked, const MrTree *old) {
        return mr_streq(mr_tree_string(mr_tree_find(old, MR_VERDICT_KEY ".state", false)),
                        STOPPED) &&
               tracked->document && stop_is_asked(&tracked->document->resource);
}
