#include "ctl/follower.h"

#include <errno.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/obstacles.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define POLL_USEC 500000
/* A status does not say which annotation it answers, so an obstacle counts only if it lasts. */
#define OBSTACLE_USEC 15000000U

Follower follower_make(Ctl *ctl, const MrKind *kind, const char *name, FILE *out) {
        int64_t timeout = ctl->options.timeout_sec;

        return (Follower){
                .ctl = ctl,
                .kind = kind,
                .name = mr_strdup(name),
                .target = api_target(kind, api_namespace(ctl), name),
                .out = out,
                .deadline = timeout < 0 ? UINT64_MAX : now_usec() + (uint64_t) timeout * 1000000,
        };
}

void follower_done(Follower *follower) {
        free(follower->name);
        free(follower->target);
        free(follower->shown);
        mr_tree_free(follower->tree);
}

int follower_read(Follower *follower, MrError *err) {
        follower->tree = mr_tree_free(follower->tree);
        return api_get(follower->ctl, follower->target, &follower->tree, err);
}

int follower_patch(Follower *follower, MrTree *take_patch, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch = take_patch;
        _cleanup_reply_ ApiReply reply = {};

        follower->tree = mr_tree_merge_patch(follower->tree, patch);
        if (follower->ctl->options.dry_run)
                return 0;
        return api_call(follower->ctl, "PATCH", follower->target, "application/merge-patch+json",
                        patch, &reply, err);
}

MrTree *patch_annotate(MrTree *patch, const char *key, const char *value) {
        patch = patch ?: mr_tree_new_map();
        mr_tree_set(mr_tree_need_map(mr_tree_need_map(patch, "metadata"), "annotations"), key,
                    mr_tree_new_string(value));
        return patch;
}

const char *follower_text(const Follower *follower, const char *path) {
        return mr_tree_find_string(follower->tree, path);
}

const char *follower_annotation(const Follower *follower, const char *key) {
        return mr_tree_get_string(mr_tree_find(follower->tree, "metadata.annotations", false), key);
}

const char *condition_message(const MrTree *resource, const char *reasons) {
        MR_TREE_EACH (condition, mr_tree_find(resource, "status.conditions", false))
                if (mr_matches(mr_tree_get_string(condition, "reason") ?: "", reasons))
                        return mr_tree_get_string(condition, "message") ?: "";
        return NULL;
}

void follower_report(Follower *follower, const char *subject, const char *news) {
        if (!news || mr_streq(news, follower->shown))
                return;
        fprintf(follower->out, "%s%s%s\n", subject ?: "", subject ? ": " : "", news);
        (void) fflush(follower->out);
        free(follower->shown);
        follower->shown = mr_strdup(news);
}

int follower_stop_at(const char *obstacle, MrError *err) {
        if (!obstacle)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "%s\nThe request stays, and the daemon goes on once that is corrected.",
                       obstacle);
}

int follower_check_obstacle(Follower *follower, const char *obstacle, MrError *err) {
        follower->obstructed_since = obstacle ? follower->obstructed_since ?: now_usec() : 0;
        if (!obstacle || now_usec() - follower->obstructed_since < OBSTACLE_USEC)
                return follower_stop_at(obstacle_of_pause(follower->tree), err);
        return follower_stop_at(obstacle, err);
}

int follower_run(Follower *follower, FollowerJudge judge, void *userdata, MrError *err) {
        for (;; (void) usleep(POLL_USEC)) {
                _cleanup_error_ MrError why = MR_ERROR_INIT;
                int r = follower_read(follower, &why);
                if (r >= 0)
                        r = judge(follower, userdata, &why);
                if (r > 0 || (r < 0 && why.kind != MR_TRANSIENT)) {
                        mr_error_move(err, &why);
                        return r;
                }
                follower_report(follower, NULL, why.message);
                if (now_usec() > follower->deadline) {
                        (void) mr_fail(err, MR_TRANSIENT, NULL,
                                       "timed out; the daemon goes on, and the same command "
                                       "follows it again");
                        return -ETIME;
                }
        }
}

int follower_fail(Ctl *ctl, int r, const MrError *err) {
        (void) ctl_fail(ctl, err);
        return r == -ETIME ? CTL_TIMEOUT : CTL_FAILED;
}
