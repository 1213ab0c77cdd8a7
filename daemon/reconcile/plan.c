/* The list of steps, and how it prints itself. */

#include "plan.h"

#include <assert.h>
#include <string.h>

#include "interim.h"
#include "str.h"

struct Plan {
        MrArena *arena;
        Step *steps;
        size_t n, allocated;
        const Wait **waits;
        size_t n_made, allocated_made;
        Asked *asked;
        const Asked *asked_by_operands;
        int64_t recheck;
        MrTree *bodies; /* list: of manifests that are neither wanted nor found; NULL: none */
};

Plan *plan_new(void) {
        Plan *plan = mr_new(Plan, 1);

        plan->arena = mr_arena_new();
        return plan;
}

Plan *plan_free(Plan *plan) {
        if (!plan)
                return NULL;
        mr_tree_free(plan->bodies);
        mr_arena_free(plan->arena);
        free(plan->steps);
        free(plan->waits);
        free(plan);
        return NULL;
}

MrArena *plan_arena(Plan *plan) {
        return plan->arena;
}

/* --- waits */

/* A plan has each wait once, so steps that wait for the same thing share one object. */
const Wait *plan_wait(Plan *plan, Wait wait) {
        if (!wait.message)
                return NULL;
        for (size_t i = plan->n_made; i-- > 0;) {
                const Wait *other = plan->waits[i];
                if (other->kind == wait.kind && mr_streq(other->reason, wait.reason) &&
                    mr_streq(other->subject, wait.subject) &&
                    mr_streq(other->message, wait.message))
                        return other;
        }
        Wait *made = mr_arena_new_array(plan->arena, Wait, 1);
        *made = wait;
        made->message = mr_arena_strdup(plan->arena, wait.message);
        made->subject = wait.subject ? mr_arena_strdup(plan->arena, wait.subject) : NULL;
        MR_GROW(plan->waits, plan->n_made, plan->allocated_made);
        plan->waits[plan->n_made++] = made;
        return made;
}

const Wait *plan_waitf(Plan *plan, Wait wait, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        wait.message = message;
        return plan_wait(plan, wait);
}

const Wait *plan_approval_wait(Plan *plan, const MrFacts *facts, MrApproval approval) {
        const Asked *asked = approvals_ask(plan->arena, &plan->asked, facts, approval);

        return plan_wait(plan, (Wait){WAIT_APPROVAL, asked->reason, asked->subject, asked->message,
                                      asked->token});
}

const Asked *plan_asked(const Plan *plan) {
        return plan->asked;
}

void plan_know_asked(Plan *plan, const Asked *asked) {
        plan->asked_by_operands = asked;
}

const Wait *plan_operand_wait(Plan *plan, Wait wait) {
        for (const Asked *asked = plan->asked_by_operands; asked; asked = asked->next)
                if (asked->message && wait.message && strstr(wait.message, asked->message))
                        return plan_wait(plan, (Wait){WAIT_APPROVAL, asked->reason, asked->subject,
                                                      wait.message, asked->token});
        return plan_wait(plan, wait);
}

const Wait *plan_objection(Plan *plan, const char *message) {
        return plan_operand_wait(plan, (Wait){WAIT_HEALTH, "Unsafe", .message = message});
}

static void add_wait(Plan *plan, Step *step, const Wait *wait) {
        for (const WaitList *one = step->waits_for; one; one = one->next)
                if (one->wait == wait)
                        return;
        WaitList *list = mr_arena_new_array(plan->arena, WaitList, 1);
        *list = (WaitList){wait, step->waits_for};
        step->waits_for = list;
        step->waits = step->waits ? mr_arena_strf(plan->arena, "%s; %s", wait->message, step->waits)
                                  : wait->message;
}

void plan_hold(Plan *plan, const Wait *wait) {
        for (size_t i = 0; i < plan->n; i++)
                add_wait(plan, &plan->steps[i], wait);
        plan->recheck = 0;
}

void plan_hold_step(Plan *plan, size_t i, const Wait *wait) {
        add_wait(plan, &plan->steps[i], wait);
}

bool step_ends_remedy(const Step *step) {
        return step->manifest &&
               mr_tree_get_bool(step->manifest->body, MR_ENTITY_ENDS_REMEDY, false);
}

const Wait *step_wait(const Step *step, const char *reason) {
        for (const WaitList *one = step->waits_for; one; one = one->next)
                if (mr_streq(one->wait->reason, reason))
                        return one->wait;
        return NULL;
}

/* --- steps */

Step *plan_add(Plan *plan, Step step) {
        assert(!step.waits);
        MR_GROW(plan->steps, plan->n, plan->allocated);
        if (step.wait)
                add_wait(plan, &step, step.wait);
        plan->steps[plan->n] = step;
        return &plan->steps[plan->n++];
}

void plan_move(Plan *plan, size_t i, size_t to) {
        const Step step = plan->steps[i];

        for (; i > to; i--)
                plan->steps[i] = plan->steps[i - 1];
        plan->steps[to] = step;
}

void plan_remove(Plan *plan, size_t i) {
        for (plan->n--; i < plan->n; i++)
                plan->steps[i] = plan->steps[i + 1];
}

const MrManifest *plan_manifest(Plan *plan, const MrManifest *like, MrTree *take_body) {
        MrManifest *manifest = mr_arena_new_array(plan->arena, MrManifest, 1);

        plan->bodies = plan->bodies ? plan->bodies : mr_tree_new_list();
        *manifest = *like;
        manifest->body = mr_tree_append(plan->bodies, take_body);
        return manifest;
}

size_t plan_size(const Plan *plan) {
        return plan->n;
}

const Step *plan_at(const Plan *plan, size_t i) {
        return i < plan->n ? &plan->steps[i] : NULL;
}

Step *plan_step(Plan *plan, size_t i) {
        return &plan->steps[i];
}

const char *step_cause(const Step *step) {
        return step->change ? step->change : step->reason;
}

size_t plan_ready(const Plan *plan) {
        size_t n = 0;

        for (size_t i = 0; i < plan->n; i++)
                n += !plan->steps[i].waits;
        return n;
}

void plan_set_recheck(Plan *plan, int64_t seconds) {
        if (plan->recheck == 0 || seconds < plan->recheck)
                plan->recheck = seconds;
}

int64_t plan_recheck(const Plan *plan) {
        return plan->recheck;
}

const char *outcome_name(Outcome outcome) {
        static const char *const names[] = {
                [OUTCOME_RELOAD] = "reload",
                [OUTCOME_ALTER] = "alter",
                [OUTCOME_LIMIT] = "live limit",
                [OUTCOME_ROLL] = "roll",
        };

        return outcome < MR_ELEMENTS(names) ? names[outcome] : NULL;
}

/* Prints the reason, and the outcome unless the verb implies it. */
static void print_reason(const Step *step, MrBuf *out) {
        const char *outcome = step->verb == MR_VERB_RESTART ? NULL : outcome_name(step->outcome);

        mr_buf_puts(out, step->reason);
        if (outcome)
                mr_buf_printf(out, " (%s)", outcome);
        mr_buf_putc(out, '\n');
}

void plan_print_text(const Plan *plan, MrBuf *out) {
        for (size_t i = 0; i < plan->n; i++) {
                const Step *step = &plan->steps[i];
                mr_buf_printf(out, "%-8s %s: ", mr_verb_name(step->verb), step->subject);
                print_reason(step, out);
                if (step->waits)
                        mr_buf_printf(out, "         waits: %s\n", step->waits);
        }
        if (plan->n == 0)
                mr_buf_puts(out, "Nothing to do.\n");
}

static void add_waits(const Step *step, MrTree *entry) {
        static const char *const kinds[] = {
                [WAIT_HEALTH] = "health",
                [WAIT_STEP] = "step",
                [WAIT_DEPENDENCY] = "dependency",
                [WAIT_TIME] = "time",
                [WAIT_SAVE] = "save",
                [WAIT_HOLD] = "hold",
                [WAIT_APPROVAL] = "approval",
        };

        mr_tree_set_string(entry, "waits", step->waits);
        for (const WaitList *one = step->waits_for; one; one = one->next) {
                MrTree *map =
                        mr_tree_append(mr_tree_need_list(entry, "waitsFor"), mr_tree_new_map());
                mr_tree_set_string(map, "kind", kinds[one->wait->kind]);
                mr_tree_set_string(map, "reason", one->wait->reason);
                mr_tree_set_string(map, "subject", one->wait->subject);
                mr_tree_set_string(map, "message", one->wait->message);
                mr_tree_set_string(map, "token", one->wait->token);
        }
}

MrTree *plan_to_tree(const Plan *plan) {
        MrTree *list = mr_tree_new_list();

        for (size_t i = 0; i < plan->n; i++) {
                const Step *step = &plan->steps[i];
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "verb", mr_verb_name(step->verb));
                mr_tree_set_string(entry, "subject", step->subject);
                mr_tree_set_string(entry, "namespace", step->ns);
                mr_tree_set_string(entry, "node", step->node);
                mr_tree_set_string(entry, "reason", step->reason);
                mr_tree_set_string(entry, "change", step->change);
                mr_tree_set_string(entry, "outcome", outcome_name(step->outcome));
                add_waits(step, entry);
        }
        return list;
}

static void print_plain(const MrManifest *manifest, MrTree *body, const Masks *masks, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *masked =
                manifest->payload ? masks_copy_file(masks, manifest->name, manifest->payload)
                                  : NULL;

        /* The digest would confirm a guess of what is masked. */
        if (masked && !mr_streq(mr_tree_string(masked), manifest->payload))
                mr_tree_remove(body, "digest");
        mr_yaml_write(body, out);
        if (!masked)
                return;
        if (manifest->is_secret) {
                mr_buf_puts(out, "content: (secret)\n");
                return;
        }
        mr_buf_puts(out, "content: |\n");
        for (const char *line = mr_tree_string(masked); *line;) {
                size_t n = strcspn(line, "\n");
                mr_buf_puts(out, n > 0 ? "  " : "");
                mr_buf_append(out, line, n);
                mr_buf_putc(out, '\n');
                line += n + (line[n] == '\n');
        }
}

/* Keys that the core adds to a body. They are not part of the API object. */
static const char *const beyond[] = {"certificate", "terms", "digests"};

static void print_comment(const char *key, const MrTree *value, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *map = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set(map, key, mr_tree_copy(value));
        mr_yaml_write(map, &text);
        for (const char *line = mr_buf_text(&text); *line;) {
                size_t n = strcspn(line, "\n");
                mr_buf_puts(out, "# ");
                mr_buf_append(out, line, n);
                mr_buf_putc(out, '\n');
                line += n + (line[n] == '\n');
        }
}

/* An object of an API is printed so that it can be applied as it is. */
static void print_object(MrTree *body, MrBuf *out) {
        for (size_t i = 0; i < MR_ELEMENTS(beyond); i++) {
                const MrTree *value = mr_tree_get(body, beyond[i]);
                if (value)
                        print_comment(beyond[i], value, out);
                mr_tree_remove(body, beyond[i]);
        }
        mr_yaml_write(body, out);
}

void manifests_print(const MrManifests *manifests, const Masks *masks, MrBuf *out) {
        for (size_t i = 0; i < mr_manifests_size(manifests); i++) {
                const MrManifest *manifest = mr_manifests_at(manifests, i);
                _cleanup_(mr_tree_freep) MrTree *body = masks_copy(masks, manifest->body);
                mr_buf_printf(out, "---\n# %s %s%s%s\n", manifest->kind, manifest->ns,
                              *manifest->ns ? "/" : "", manifest->name);
                if (mr_tree_get(body, "apiVersion")) {
                        print_object(body, out);
                        continue;
                }
                print_plain(manifest, body, masks, out);
        }
}
