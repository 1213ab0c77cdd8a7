#pragma once

/* Lets the simulated host treat removed claims as a real platform does. The test says which claims
 * have records. One world at a time can use it. */

#include "base/clock.h"
#include "rhel-baremetal/fleet/batch.h"
#include "sdk/aside.h"
#include "sdk/str.h"
#include "sim/world/sim.h"

typedef enum HostKind {
        HOST_SETS_ASIDE,
        HOST_READS, /* as on Kubernetes */
} HostKind;

typedef struct AsideHost {
        Sim *sim;
        HostKind kind;
        MrPlatformOps inner;
        MrTree *full;       /* the claims with records, a map */
        MrTree *aside;      /* as in Observe; each has its former claim in `saved` */
        const char *unread; /* a claim whose reader never ends */
        int n_removed, n_restored;
        int restores_until; /* a restore fails after so many; 0: never */
} AsideHost;

typedef struct AsideCall {
        MrPlatform *platform;
        MrObserved observed;
        MrApplied applied;
        void *userdata;
        size_t n_done, n;
} AsideCall;

static inline AsideHost *aside_host(void) {
        static AsideHost host;

        return &host;
}

static inline void aside_add_content(const AsideHost *host, MrTree *claims) {
        for (size_t i = 0; i < mr_tree_size(claims); i++) {
                const char *name = mr_below(mr_tree_key(claims, i), "default");
                MrTree *claim = mr_tree_at(claims, i);
                mr_tree_set_int(claim, "content_since", now_realtime_sec() - 1000);
                mr_tree_set_string(claim, "content",
                                   mr_streq(name, host->unread)    ? "unread"
                                   : mr_tree_get(host->full, name) ? "data"
                                                                   : "empty");
        }
}

static inline void aside_end_observe(Sim *sim, void *data) {
        _cleanup_free_ AsideCall *call = data;
        const AsideHost *host = aside_host();
        MrObservation seen = {};

        if (sim->platform != call->platform || sim->is_ending)
                return;
        MrTree *answer = sim_host_observe(sim), *facts = mr_tree_get(answer, "host");
        if (host->kind == HOST_SETS_ASIDE) {
                mr_tree_set_int(facts, "set_aside_hours", 24);
                mr_tree_set(facts, "aside", mr_tree_copy(host->aside));
        }
        sim->observed_well = observation_of_host(answer, &seen, NULL) >= 0;
        if (host->kind == HOST_READS)
                aside_add_content(host, seen.claims);
        call->observed(call->userdata, 0, NULL, &seen);
}

static inline int aside_observe(MrPlatform *platform, MrObserved done, void *userdata,
                                MrError *err _unused_) {
        AsideCall *call = mr_new(AsideCall, 1);

        *call = (AsideCall){platform, .observed = done, .userdata = userdata};
        sim_at(aside_host()->sim, SIM_MSEC, aside_end_observe, call);
        return 0;
}

static inline void aside_put(AsideHost *host, const MrTree *step) {
        const char *name = mr_tree_get_string(step, "claim"),
                   *group = mr_tree_get_string(step, "group");
        const MrTree *claim = mr_tree_get(host->sim->claims, name);

        if (!claim || mr_tree_get_bool(claim, "is_noted", false) || host->kind != HOST_SETS_ASIDE ||
            mr_tree_get(step, "purge") || !(group || mr_tree_get(host->full, name)))
                return;
        _cleanup_free_ char *id = mr_strf("v%07x", (unsigned) ++host->n_removed);
        MrTree *entry = mr_tree_append(host->aside, mr_tree_new_map());
        mr_tree_set_string(entry, "name", id);
        mr_tree_set_string(entry, "id", group ? group : id);
        mr_tree_set_string(entry, "claim", name);
        mr_tree_set_int(entry, "since", now_realtime_sec());
        mr_tree_set_int(entry, "until", now_realtime_sec() + 600);
        mr_tree_set(entry, "identity", mr_tree_copy(mr_tree_get(claim, "identity")));
        mr_tree_set(entry, "saved", mr_tree_copy(claim));
        mr_tree_set_bool(mr_tree_get(host->sim->claims, name), "is_noted", true);
}

/* Carries out claim.restore or claim.purge. */
static inline bool aside_take(AsideHost *host, const MrTree *step) {
        bool restores = mr_streq(mr_tree_get_string(step, "op"), "claim.restore");
        size_t i = 0;

        if (restores && ++host->n_restored == host->restores_until)
                return false;
        while (!mr_tree_equal(mr_tree_get(mr_tree_at(host->aside, i), "name"),
                              mr_tree_get(step, "aside")))
                if (++i >= mr_tree_size(host->aside))
                        return false;
        const MrTree *entry = mr_tree_at(host->aside, i);
        const char *name = mr_tree_get_string(entry, "claim");
        if (restores && mr_tree_get(host->sim->claims, name))
                sim_violated(host->sim, "%s was to be restored over another claim", name);
        if (restores)
                mr_tree_set_bool(mr_tree_set(host->sim->claims, name,
                                             mr_tree_copy(mr_tree_get(entry, "saved"))),
                                 "delete", false);
        mr_tree_remove_at(host->aside, i);
        return true;
}

static inline void aside_end_apply(Sim *sim, void *data) {
        _cleanup_free_ AsideCall *call = data;
        _cleanup_error_ MrError err = {};

        if (sim->platform == call->platform && !sim->is_ending)
                call->applied(call->userdata,
                              call->n_done < call->n ? mr_fail(&err, MR_TRANSIENT, NULL, "it fails")
                                                     : 0,
                              &err, mr_results_after(call->n_done));
}

static inline int aside_apply(MrPlatform *platform, const MrAction *actions, size_t n,
                              MrApplied done, void *userdata, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *batch = batch_of_actions(actions, n);
        const MrTree *steps = mr_tree_get(batch, "steps");
        AsideHost *host = aside_host();

        for (size_t i = 0; i < n; i++)
                if (mr_streq(mr_tree_get_string(mr_tree_at(steps, i), "op"), "claim.remove"))
                        aside_put(host, mr_tree_at(steps, i));
        if (!mr_tree_get(mr_tree_at(steps, 0), "aside"))
                return host->inner.apply(platform, actions, n, done, userdata, err);
        AsideCall *call = mr_new(AsideCall, 1);
        *call = (AsideCall){platform, .applied = done, .userdata = userdata, .n = n};
        while (call->n_done < n && aside_take(host, mr_tree_at(steps, call->n_done)))
                call->n_done++;
        sim_at(host->sim, SIM_MSEC, aside_end_apply, call);
        return 0;
}

static inline AsideHost *aside_host_begin(Sim *sim, HostKind kind) {
        AsideHost *host = aside_host();

        mr_tree_free(host->full);
        mr_tree_free(host->aside);
        *host = (AsideHost){sim, kind, sim->ops, mr_tree_new_map(), mr_tree_new_list()};
        sim->ops.observe = aside_observe;
        sim->ops.apply = aside_apply;
        sim_host_changed(sim);
        return host;
}
