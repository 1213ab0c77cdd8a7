/* Asks the daemon for a step of an adoption, and follows it. Each command can be repeated. */

#include "adopt.h"
#include "ctl/procedures.h"
#include "model/approvals.h"
#include "sdk/adoption.h"

typedef struct Request {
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
        MR_TREE_EACH (approval, mr_tree_find(kafka->tree, "status." MR_APPROVALS_KEY, false))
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
        if (retention && kafka->ctl->options.yes)
                return approve(kafka, retention, err);
        int r = follower_check_obstacle(kafka, adopt_obstacle(kafka->tree), err);
        return r < 0 ? r : adopt_handle_failure(kafka, &request->may_retry, err);
}

static int judge(Follower *kafka, void *userdata, MrError *err) {
        Request *request = userdata;
        const char *asked = follower_annotation(kafka, MR_TAKE_OVER_ANNOTATION);

        if (asked && !mr_streq(asked, MR_TAKE_OVER_START))
                return mr_fail(err, MR_INVALID, NULL, "the request has changed to '%s'", asked);
        if (mr_streq(follower_annotation(kafka, MR_PROCEDURE_ANNOTATION), "undo"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the annotation " MR_PROCEDURE_ANNOTATION " asks for an undo");
        request->has_ended = phase_of(kafka->tree) == MR_ADOPTION_ADOPTED;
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
static int ask(Follower *kafka, MrError *err) {
        int r = follower_read(kafka, err);
        if (r < 0)
                return r;
        MrTree *patch = patch_annotate(NULL, MR_TAKE_OVER_ANNOTATION, MR_TAKE_OVER_START);
        if (mr_streq(follower_annotation(kafka, MR_PROCEDURE_ANNOTATION), "undo"))
                patch_annotate(patch, MR_PROCEDURE_ANNOTATION, NULL);
        return follower_patch(kafka, patch, err);
}

int adopt_request(Ctl *ctl, const char *name, MrError *err) {
        Request request = {.may_retry = true};
        const MrKind *kind;

        if (ctl->options.dry_run) {
                fprintf(ctl->out,
                        "%s: each node would stop in its turn, and start under millrace\n", name);
                return 0;
        }
        int r = ctl_kind(ctl, "Kafka", &kind, err);
        if (r < 0)
                return r;
        _cleanup_(follower_done) Follower kafka = follower_make(ctl, kind, name, ctl->out);
        r = ask(&kafka, err);
        if (r >= 0)
                r = follower_run(&kafka, judge, &request, err);
        if (r < 0)
                return r;
        if (request.has_ended)
                adopt_print_end(ctl, name, MR_TAKE_OVER_START);
        else
                fprintf(ctl->out,
                        "%s: " MR_TAKE_OVER_START
                        " is requested; the same command without --no-wait follows it\n",
                        name);
        return 0;
}
