/* Asks the daemon for a step of an adoption, and follows it. Each command can be repeated. */

#include "adopt.h"
#include "ctl/procedures.h"
#include "model/approvals.h"
#include "sdk/adoption.h"

typedef struct Request {
        const char *step;
        bool may_retry, has_ended;
} Request;

static MrAdoptionPhase phase_of(const MrTree *kafka) {
        return mr_adoption_phase_of(mr_tree_find(kafka, "status.procedure", false));
}

bool adopt_is_ordinary(const MrTree *kafka) {
        return phase_of(kafka) == MR_ADOPTION_NONE && adopt_text(kafka, "status.clusterId") &&
               !condition_message(kafka, "NotAdopted|Adoption.*|Invalid.*");
}

static int approve(const Follower *kafka, const MrTree *approval, MrError *err) {
        _cleanup_free_ char *target =
                api_own_target(api_namespace(kafka->ctl), "approvals", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_set_string(body, "kind", kafka->kind->name);
        mr_tree_set_string(body, "name", kafka->name);
        tree_carry(body, "token", approval, "token");
        return api_call(kafka->ctl, "POST", target, "application/json", body, &reply, err);
}

static const MrTree *open_approval(const Follower *kafka, const char *reason) {
        TREE_EACH (approval, mr_tree_find(kafka->tree, "status." MR_APPROVALS_KEY, false))
                if (mr_streq(mr_tree_get_string(approval, "reason"), reason) &&
                    approval_is_open(approval))
                        return approval;
        return NULL;
}

int adopt_handle_failure(const Follower *kafka, bool *may_retry, MrError *err) {
        const MrTree *approval = open_approval(kafka, "RetryAdoption");
        bool has_failed = phase_of(kafka->tree) == MR_ADOPTION_FAILED;

        *may_retry = *may_retry && has_failed;
        if (!has_failed || !approval)
                return 0;
        if (*may_retry)
                return approve(kafka, approval, err);
        _cleanup_free_ char *undo =
                procedures_command(kafka->ctl, "undo", kafka->kind->name, kafka->name);
        return mr_fail(err, MR_INVALID, NULL,
                       "%s failed under millrace, and was handed back: %s\nCorrect the cause and "
                       "run this command again, or go back with %s.",
                       mr_tree_get_string(approval, "subject"),
                       follower_text(kafka, "status.procedure.data.failure") ?: "see its log",
                       undo);
}

const char *adopt_obstacle(const MrTree *kafka) {
        const char *obstacle = condition_message(kafka, "AdoptionWaits|Invalid.*|.*Paused");

        /* A host that refuses a service goes on refusing it. */
        return obstacle || phase_of(kafka) != MR_ADOPTION_PREPARING
                       ? obstacle
                       : condition_message(kafka, "Error");
}

static int go_on(Follower *kafka, Request *request, MrError *err) {
        const MrTree *retention = open_approval(kafka, "ShortenRetention");

        /* --yes accepts the spec's options, and retention is one of them. */
        if (retention && kafka->ctl->options.yes && mr_streq(request->step, MR_TAKE_OVER_START))
                return approve(kafka, retention, err);
        int r = follower_check_obstacle(kafka, adopt_obstacle(kafka->tree), err);
        if (r < 0 || mr_streq(request->step, MR_TAKE_OVER_UNDO))
                return r;
        return adopt_handle_failure(kafka, &request->may_retry, err);
}

static int judge(Follower *kafka, void *userdata, MrError *err) {
        Request *request = userdata;
        const char *asked = follower_annotation(kafka, MR_TAKE_OVER_ANNOTATION);
        bool starts = mr_streq(request->step, MR_TAKE_OVER_START);

        if (asked && !mr_streq(asked, request->step))
                return mr_fail(err, MR_INVALID, NULL, "the request has changed to '%s'", asked);
        if (starts && mr_streq(follower_annotation(kafka, MR_PROCEDURE_ANNOTATION), "undo"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the annotation " MR_PROCEDURE_ANNOTATION " asks for an undo");
        request->has_ended =
                phase_of(kafka->tree) == (starts ? MR_ADOPTION_ADOPTED : MR_ADOPTION_NONE);
        if (request->has_ended)
                return 1;
        int r = go_on(kafka, request, err);
        if (r < 0)
                return r;
        /* That status may be older than the request. */
        if (kafka->ctl->options.no_wait && !request->may_retry)
                return 1;
        follower_report(kafka, NULL,
                        condition_message(kafka->tree, "Error|Invalid.*|Adoption(Waits)?")
                                ?: follower_text(kafka, "status.procedure.progress.message"));
        return 0;
}

void adopt_print_end(Ctl *ctl, const char *name, const char *step) {
        const char *ns = mr_streq(api_namespace(ctl), "default") ? NULL : api_namespace(ctl);

        if (mr_streq(step, MR_TAKE_OVER_START)) {
                fputs("millrace runs all nodes. ", ctl->out);
                procedures_print_choice(ctl, "kafka", name, ctl->out);
        } else if (mr_streq(step, MR_TAKE_OVER_UNDO))
                fprintf(ctl->out,
                        "The old supervisor runs all nodes. 'millctl adopt start %s%s%s' tries "
                        "again.\n",
                        name, ns ? " -n " : "", ns ?: "");
        else
                fprintf(ctl->out, "The adoption has finished, and %s is an ordinary cluster.\n",
                        name);
}

/* A patched field has no manager, so a later apply keeps it. */
static int ask(Follower *kafka, const char *step, MrError *err) {
        int r = follower_read(kafka, err);
        if (r < 0)
                return r;
        MrTree *patch = patch_annotate(NULL, MR_TAKE_OVER_ANNOTATION, step);
        if (mr_streq(step, MR_TAKE_OVER_START) &&
            mr_streq(follower_annotation(kafka, MR_PROCEDURE_ANNOTATION), "undo"))
                patch_annotate(patch, MR_PROCEDURE_ANNOTATION, NULL);
        return follower_patch(kafka, patch, err);
}

int adopt_request(Ctl *ctl, const char *name, const char *step, MrError *err) {
        Request request = {step, .may_retry = mr_streq(step, MR_TAKE_OVER_START)};
        const MrKind *kind;

        if (ctl->options.dry_run) {
                fprintf(ctl->out, "%s: %s\n", name,
                        request.may_retry
                                ? "each node would stop in its turn, and start under millrace"
                        : mr_streq(step, MR_TAKE_OVER_UNDO)
                                ? "each node that has moved would go back in its turn"
                                : "the way back would be removed permanently");
                return 0;
        }
        int r = ctl_kind(ctl, "Kafka", &kind, err);
        if (r < 0)
                return r;
        _cleanup_(follower_done) Follower kafka = follower_make(ctl, kind, name, ctl->out);
        r = ask(&kafka, step, err);
        if (r >= 0)
                r = follower_run(&kafka, judge, &request, err);
        if (r < 0)
                return r;
        if (request.has_ended)
                adopt_print_end(ctl, name, step);
        else
                fprintf(ctl->out,
                        "%s: %s is requested; the same command without --no-wait follows it\n",
                        name, step);
        return 0;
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
