#include "cluster-stop.h"

#include "core-work.h"
#include "internal/effects.h"
#include "sdk/restart.h"
#include "sdk/stored.h"
#include "sdk/str.h"

#define DOWN (MR_EFFECT_OUTAGE | MR_EFFECT_NODES_DOWN)

const MrStage stop_stages[] = {
        [STOP_STOPPING] = {"Stopping", .flags = DOWN},
        [STOP_STOPPED] = {"Stopped", .flags = DOWN | MR_EFFECT_RESTS},
        [STOP_STARTING] = {"Starting", .flags = MR_EFFECT_OUTAGE},
        [STOP_STARTED_BY_HAND] = {"StartedByHand"},
};

const char *stop_phase_name(StopPhase phase) {
        return stop_stages[phase].name;
}

StopPhase stop_phase_of(const MrTree *status) {
        for (StopPhase phase = STOP_STOPPING; phase < MR_ELEMENTS(stop_stages); phase++)
                if (mr_streq(mr_tree_get_string(status, STOP_KEY), stop_stages[phase].name))
                        return phase;
        return STOP_NONE;
}

bool stop_has_begun(const MrTree *status) {
        return stop_phase_of(status) == STOP_STOPPING || stop_phase_of(status) == STOP_STOPPED;
}

ClusterStop *stop_of_parts(const MrParts *parts) {
        return &work_of_parts(parts)->stop;
}

bool stop_is_asked(const MrResource *resource) {
        const char *value = mr_pairs_get(&resource->annotations, STOP_ANNOTATION_KEY);

        return value && !resource->is_deleted &&
               mr_streq(mr_below(value, resource->ns), resource->name);
}

size_t mr_stop_stage(const MrResource *resource) {
        const MrTree *status = mr_resource_status(resource);

        if (!stop_is_asked(resource) || !stop_has_begun(status))
                return MR_STAGE_END;
        return stop_phase_of(status) - STOP_STOPPING;
}
