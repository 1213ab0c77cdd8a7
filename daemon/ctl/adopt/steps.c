/* Asks the daemon for a step of an adoption, and follows it. Each command can be repeated. */

#include <errno.h>
#include <unistd.h>

#include "adopt.h"
#include "base/clock.h"
#include "model/approvals.h"
#include "sdk/adoption.h"

#define POLL_USEC 1000000
/* A status does not say which annotation it answers, so an obstacle counts only if it lasts. */
#define OBSTACLE_POLLS 15U

typedef struct Follower {
        Ctl *ctl;
        const char *name, *step;
        bool may_retry; /* the failure is older than this command */
        unsigned n_obstructed;
} Follower;

static MrAdoptionPhase phase_of(const MrTree *kafka) {
        return mr_adoption_phase_of(mr_tree_find(kafka, "status.procedure", false));
}

/* The message of the first condition whose reason matches, or NULL. */
static const char *message_of(const MrTree *kafka, const char *reasons) {
        TREE_EACH (condition, mr_tree_find(kafka, "status.conditions", false))
                if (mr_matches(mr_tree_get_string(condition, "reason") ?: "", reasons))
                        return mr_tree_get_string(condition, "message") ?: "";
        return NULL;
}

bool adopt_is_ordinary(const MrTree *kafka) {
        return phase_of(kafka) == MR_ADOPTION_NONE && adopt_text(kafka, "status.clusterId") &&
               !message_of(kafka, "NotAdopted|Adoption.*|Invalid.*");
}

static int send_json(Ctl *ctl, const char *method, char *take_target, MrTree *take_body,
                     MrError *err) {
        _cleanup_free_ char *target = take_target;
        _cleanup_(mr_tree_freep) MrTree *body = take_body;
        _cleanup_reply_ ApiReply reply = {};

        return api_call(ctl, method, target,
                        mr_streq(method, "PATCH") ? "application/merge-patch+json"
                                                  : "application/json",
                        body, &reply, err);
}

static int approve(const Follower *follower, const MrTree *approval, MrError *err) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "kind", "Kafka");
        mr_tree_set_string(body, "name", follower->name);
        tree_carry(body, "token", approval, "token");
        return send_json(follower->ctl, "POST",
                         api_own_target(api_namespace(follower->ctl), "approvals", NULL, NULL),
                         body, err);
}

/* --yes accepts the spec's options, and retention is one of them. */
static const MrTree *accepted_retention(const Follower *follower, const MrTree *kafka) {
        if (!follower->ctl->options.yes || !mr_streq(follower->step, MR_TAKE_OVER_START))
                return NULL;
        TREE_EACH (approval, mr_tree_find(kafka, "status." MR_APPROVALS_KEY, false))
                if (mr_streq(mr_tree_get_string(approval, "reason"), "ShortenRetention") &&
                    approval_is_open(approval))
                        return approval;
        return NULL;
}

static int handle_failure(Follower *follower, const MrTree *kafka, MrError *err) {
        const MrTree *approval = mr_tree_element(
                mr_tree_find(kafka, "status." MR_APPROVALS_KEY, false), "reason", "RetryAdoption");

        if (!approval || !approval_is_open(approval))
                return 0;
        if (!follower->may_retry)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s failed under millrace, and was handed back: %s\nCorrect the cause and "
                        "run this command again, or go back with 'millctl adopt undo'.",
                        mr_tree_get_string(approval, "subject"),
                        adopt_text(kafka, "status.procedure.data.failure") ?: "see its log");
        return approve(follower, approval, err);
}

/* Returns 1 once the step has ended. */
static int judge(Follower *follower, const MrTree *kafka, MrError *err) {
        const char *asked = adopt_text(kafka,
                                       "metadata.annotations[\"" MR_TAKE_OVER_ANNOTATION "\"]"),
                   *obstacle = message_of(kafka, "AdoptionWaits|Invalid.*|.*Paused");
        bool starts = mr_streq(follower->step, MR_TAKE_OVER_START);
        MrAdoptionPhase phase = phase_of(kafka);

        /* A host that refuses a service goes on refusing it. */
        if (!obstacle && starts && phase == MR_ADOPTION_PREPARING)
                obstacle = message_of(kafka, "Error");
        if (!kafka)
                return mr_fail(err, MR_INVALID, NULL, "%s was deleted", follower->name);
        if (asked && !mr_streq(asked, follower->step))
                return mr_fail(err, MR_INVALID, NULL, "the request has changed to '%s'", asked);
        if (phase == (starts ? MR_ADOPTION_ADOPTED : MR_ADOPTION_NONE))
                return 1;
        const MrTree *retention = accepted_retention(follower, kafka);
        if (retention)
                return approve(follower, retention, err);
        follower->n_obstructed = obstacle ? follower->n_obstructed + 1 : 0;
        if (obstacle && follower->n_obstructed >= OBSTACLE_POLLS)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s\nThe request stays, and the daemon goes on once that is corrected.",
                        obstacle);
        follower->may_retry = follower->may_retry && phase == MR_ADOPTION_FAILED;
        if (phase != MR_ADOPTION_FAILED || mr_streq(follower->step, MR_TAKE_OVER_UNDO))
                return 0;
        return handle_failure(follower, kafka, err);
}

static const char *news_of(const MrTree *kafka) {
        return message_of(kafka, "Error|Invalid.*|Adoption(Waits)?")
                       ?: adopt_text(kafka, "status.procedure.progress.message");
}

static void print_news(Ctl *ctl, const char *news, char **shown) {
        if (!news || mr_streq(news, *shown))
                return;
        fprintf(ctl->out, "%s\n", news);
        (void) fflush(ctl->out);
        free(*shown);
        *shown = mr_strdup(news);
}

/* The daemon may restart meanwhile. */
static int follow(Follower *follower, MrError *err) {
        Ctl *ctl = follower->ctl;
        int64_t timeout = ctl->options.timeout_sec;
        uint64_t deadline = timeout < 0 ? UINT64_MAX : now_usec() + (uint64_t) timeout * 1000000;
        _cleanup_free_ char *shown = NULL;

        for (;; (void) usleep(POLL_USEC)) {
                _cleanup_error_ MrError why = MR_ERROR_INIT;
                _cleanup_(mr_tree_freep) MrTree *kafka = NULL;
                int r = adopt_get(ctl, "Kafka", follower->name, &kafka, &why);
                if (r >= 0)
                        r = judge(follower, kafka, &why);
                if (r > 0 || (r < 0 && why.kind != MR_TRANSIENT)) {
                        mr_error_move(err, &why);
                        return r;
                }
                /* That status may be older than the request. */
                if (ctl->options.no_wait && !follower->may_retry)
                        return 0;
                print_news(ctl, why.message ?: news_of(kafka), &shown);
                if (now_usec() > deadline) {
                        (void) mr_fail(err, MR_TRANSIENT, NULL,
                                       "timed out; the daemon goes on, and the same command "
                                       "follows it again");
                        return -ETIME;
                }
        }
}

static void print_end(Ctl *ctl, const char *name, const char *step) {
        _cleanup_free_ char *which = mr_streq(api_namespace(ctl), "default")
                                             ? mr_strdup(name)
                                             : mr_strf("%s -n %s", name, api_namespace(ctl));

        if (mr_streq(step, MR_TAKE_OVER_START))
                fprintf(ctl->out,
                        "millrace runs all nodes. Test your clients, then run 'millctl adopt "
                        "finish %s', or go back with 'millctl adopt undo %s'.\n",
                        which, which);
        else if (mr_streq(step, MR_TAKE_OVER_UNDO))
                fprintf(ctl->out,
                        "The old supervisor runs all nodes. 'millctl adopt start %s' tries "
                        "again.\n",
                        which);
        else
                fprintf(ctl->out, "The adoption has finished, and %s is an ordinary cluster.\n",
                        name);
}

int adopt_request(Ctl *ctl, const char *name, const char *step, MrError *err) {
        Follower follower = {ctl, name, step, .may_retry = mr_streq(step, MR_TAKE_OVER_START)};
        const MrKind *kind;

        if (ctl->options.dry_run) {
                fprintf(ctl->out, "%s: %s\n", name,
                        follower.may_retry
                                ? "each node would stop in its turn, and start under millrace"
                        : mr_streq(step, MR_TAKE_OVER_UNDO)
                                ? "each node that has moved would go back in its turn"
                                : "the way back would be removed permanently");
                return 0;
        }
        int r = ctl_kind(ctl, "Kafka", &kind, err);
        if (r < 0)
                return r;
        /* A patched field has no manager, so a later apply keeps it. */
        MrTree *patch = mr_tree_new_map();
        mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(patch, "metadata"), "annotations"),
                           MR_TAKE_OVER_ANNOTATION, step);
        r = send_json(ctl, "PATCH", api_target(kind, api_namespace(ctl), name), patch, err);
        if (r >= 0)
                r = follow(&follower, err);
        if (r > 0)
                print_end(ctl, name, step);
        else if (r == 0)
                fprintf(ctl->out,
                        "%s: %s is requested; the same command without --no-wait follows it\n",
                        name, step);
        return r < 0 ? r : 0;
}

static int load(Ctl *ctl, const char *name, MrTree **ret, MrError *err) {
        int r = adopt_get(ctl, "Kafka", name, ret, err);

        if (r >= 0 && !*ret)
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no Kafka %s; 'millctl get kafkas -A' lists them", name);
        return r;
}

int adopt_undo(Ctl *ctl, const char *name, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *kafka = NULL;

        int r = load(ctl, name, &kafka, err);
        if (r < 0)
                return r;
        if (adopt_is_ordinary(kafka) || phase_of(kafka) == MR_ADOPTION_FINISHING)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s has no open adoption; one can be undone only before 'finish'",
                               name);
        return adopt_request(ctl, name, MR_TAKE_OVER_UNDO, err);
}

int adopt_finish(Ctl *ctl, const char *name, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *kafka = NULL;

        int r = load(ctl, name, &kafka, err);
        if (r < 0)
                return r;
        if (adopt_is_ordinary(kafka)) {
                fprintf(ctl->out, "%s is an ordinary cluster already.\n", name);
                return 0;
        }
        if (phase_of(kafka) != MR_ADOPTION_ADOPTED && phase_of(kafka) != MR_ADOPTION_FINISHING)
                return mr_fail(err, MR_INVALID, NULL,
                               "millrace does not run all nodes of %s; 'millctl adopt start %s' "
                               "must succeed first",
                               name, name);
        return adopt_request(ctl, name, MR_TAKE_OVER_FINISH, err);
}
