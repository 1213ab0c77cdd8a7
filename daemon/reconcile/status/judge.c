#include "private.h"

static Verdict found(MrVerdict verdict, const char *message) {
        return (Verdict){VERDICT_FINDING, {verdict, message}};
}

/* The status of a recreated resource does not show that the cluster was ready, but its claims do.
 * Only a node that runs ends such an outage, because a crash loop keeps starting. */
static bool is_missed(const JudgeInput *input) {
        return input->presence.should_run &&
               (!input->presence.starts ||
                input->last.verdict.finding.verdict == MR_VERDICT_OFFLINE);
}

static void note_missed(const JudgeInput *input, Judgement *judgement) {
        const MrVerdict verdict =
                input->presence.is_unseen ? MR_VERDICT_UNKNOWN : MR_VERDICT_OFFLINE;

        if (is_missed(input) && judgement->verdict.finding.verdict <= MR_VERDICT_WAITING_FOR_YOU)
                judgement->verdict =
                        found(verdict,
                              mr_arena_strf(input->arena, "no node %s: %s",
                                            input->presence.is_unseen ? "is seen to run" : "runs",
                                            judgement->standing.missing ?: "they are down"));
}

static bool are_all_down(const Presence *presence) {
        return (presence->has_node || presence->should_run) && !presence->runs &&
               !presence->starts && !presence->is_unseen;
}

/* Before the first probe of a new daemon, no node counts as ready, so the last verdict stays. */
static void judge_with_plan(const JudgeInput *input, Judgement *judgement) {
        if (input->pace.is_planned_outage) {
                judgement->voids_findings = true;
                judgement->verdict =
                        mr_streq(input->desire->condition, MR_STOPPED)
                                ? (Verdict){VERDICT_STOPPED, {.message = input->effects.outage}}
                                : found(MR_VERDICT_CHANGING, input->effects.outage);
        } else if (!input->sight.is_unprobed || input->last.verdict.kind == VERDICT_NONE) {
                judgement->verdict = (Verdict){VERDICT_FINDING, judge_worst(input, judgement)};
                if (input->nodes->n > 0 && !input->desire->state.reason)
                        note_missed(input, judgement);
        }
}

/* Failed steps follow a plan, so a worse verdict of that plan still holds. So does that of the last
 * daemon, until the first probe. */
static void judge_without_plan(const JudgeInput *input, Judgement *judgement) {
        if (input->stand_in && !input->sight.is_unprobed) {
                judgement->verdict = (Verdict){VERDICT_FINDING, judge_unplanned(input, judgement)};
        } else if (input->pass == JUDGE_UNOBSERVED || (input->pass != JUDGE_STEPS_FAILED &&
                                                       input->last.was_ready && !input->stand_in)) {
                judgement->voids_findings = true;
                judgement->verdict = found(
                        are_all_down(&input->presence) ? MR_VERDICT_OFFLINE : MR_VERDICT_UNKNOWN,
                        mr_arena_strf(input->arena, "%s: %s",
                                      are_all_down(&input->presence)
                                              ? "no node runs, and it cannot be planned"
                                              : "it is not checked until this is solved",
                                      input->error));
        } else if (input->last.verdict.finding.verdict <= MR_VERDICT_WAITING_FOR_YOU)
                judgement->verdict = found(MR_VERDICT_WAITING_FOR_YOU, input->error);
        note_missed(input, judgement);
}

Judgement judge_cluster(const JudgeInput *input) {
        Judgement judgement = {};
        bool has_verdict = input->last.verdict.kind != VERDICT_NONE;

        if (input->pass != JUDGE_UNOBSERVED) {
                judgement.standing = judge_standing(input);
                judgement.conditions = judge_conditions(input, &judgement.standing, NULL);
                has_verdict = input->kind && mr_kind_has_verdict(input->kind);
        }
        if (input->pass == JUDGE_PLANNED)
                judge_with_plan(input, &judgement);
        else if (has_verdict && !input->stays_stopped)
                judge_without_plan(input, &judgement);
        else if (has_verdict && input->last.verdict.kind != VERDICT_STOPPED)
                judgement.verdict =
                        (Verdict){VERDICT_STOPPED, {.message = "the cluster is stopped"}};
        return judgement;
}
