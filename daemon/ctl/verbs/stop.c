/* millctl stop and start, which set and remove the request to stop a whole cluster. */

#include <string.h>

#include "ctl/follower.h"
#include "ctl/fresh.h"
#include "ctl/names.h"
#include "ctl/obstacles.h"
#include "model/cluster-stop.h"
#include "model/conditions.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static int judge_stop(Follower *follower, void *userdata _unused_, MrError *err) {
        const char *waits = condition_message(follower->tree, "StopWaits"),
                   *used = condition_message(follower->tree, "StartedByHand"),
                   *message = follower_text(follower, "status.conditions[Ready].message");

        if (!follower_annotation(follower, STOP_ANNOTATION_KEY))
                return mr_fail(err, MR_INVALID, NULL, "the stop of %s was withdrawn",
                               follower->name);
        if (used)
                return mr_fail(err, MR_INVALID, NULL, "%s; then stop it again", used);
        follower_report(follower, follower->name, waits ?: message);
        if (follower_text(follower, "status.conditions[" STOPPED "].status"))
                return 1;
        return follower_check_obstacle(follower, obstacle_of_status(follower->tree), err);
}

static int ask(Ctl *ctl, const Name *name, bool stops) {
        _cleanup_(follower_done) Follower follower =
                follower_make(ctl, name->kind, name->name, ctl->out);
        _cleanup_free_ char *value =
                                    stops ? mr_strf("%s/%s", api_namespace(ctl), name->name) : NULL,
                            *title = kind_title(name->kind, name->name);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = follower_read(&follower, &err);
        const bool is_new = !mr_streq(follower_annotation(&follower, STOP_ANNOTATION_KEY), value);
        if (r >= 0 && is_new)
                r = follower_patch(&follower, patch_annotate(NULL, STOP_ANNOTATION_KEY, value),
                                   &err);
        if (r < 0)
                return ctl_fail(ctl, &err);
        fprintf(ctl->out, "%s %s\n", title,
                stops    ? "is asked to stop"
                : is_new ? "is asked to start"
                         : "has no request to stop");
        if (ctl->options.no_wait)
                return CTL_OK;
        if (!stops)
                return wait_for_condition(ctl, name->kind, name->name, CONDITION_READY);
        r = follower_run(&follower, judge_stop, NULL, &err);
        return r < 0 ? follower_fail(ctl, r, &err) : CTL_OK;
}

static int run(Ctl *ctl, bool stops) {
        const char *verb = stops ? "stop" : "start";
        const Options *options = &ctl->options;
        _cleanup_names_ Names names = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (options->n_arguments == 0 ||
            (options->n_arguments == 1 && !strchr(options->arguments[0], '/')))
                return ctl_misused(ctl,
                                   "name a whole cluster: millctl %s kafka my-cluster; for one "
                                   "node, see 'millctl help hold'",
                                   verb);
        if (names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        if (names.n > 1)
                return ctl_misused(ctl, "%s one cluster at a time", verb);
        const MrKind *kind = names.items[0].kind;
        if (!kind->status || !mr_field_find(kind->status, STOP_KEY))
                return ctl_misused(ctl, "only a Kafka can %s; for workers, use 'millctl scale'",
                                   verb);
        return ask(ctl, &names.items[0], stops);
}

int verb_stop(Ctl *ctl) {
        return run(ctl, true);
}

int verb_start(Ctl *ctl) {
        return run(ctl, false);
}
