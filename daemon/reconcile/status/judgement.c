#include <string.h>

#include "model/secret-text.h"
#include "private.h"

#define AFFECTED_MAX 10U
#define MESSAGE_MAX 100U

void conditions_add(Conditions *list, const char *type, const char *status, const char *reason,
                    const char *message) {
        Condition *added = mr_arena_new_array(list->arena, Condition, 1);

        *added = (Condition){type, status, reason, message};
        *(list->last ? &list->last->next : &list->first) = added;
        list->last = added;
}

const Condition *conditions_find(const Conditions *list, const char *type) {
        for (const Condition *one = list->first; one; one = one->next)
                if (mr_streq(one->type, type))
                        return one;
        return NULL;
}

const Condition *conditions_find_like(const Conditions *list, const Condition *like) {
        for (const Condition *one = list->first; one; one = one->next)
                if (mr_streq(one->type, like->type) && mr_streq(one->status, like->status) &&
                    (!mr_streq(one->type, CONDITION_WARNING) ||
                     mr_streq(one->message, like->message)))
                        return one;
        return NULL;
}

/* --- reading */

/* A state that only a later release knows has the lowest rank. */
static Verdict read_verdict(const MrTree *stored) {
        const char *state = mr_tree_get_string(stored, "state");
        MrFinding finding = {.message = mr_tree_get_string(stored, "message")};

        if (!stored)
                return (Verdict){VERDICT_NONE};
        for (MrVerdict verdict = MR_VERDICT_HEALTHY; verdict <= MR_VERDICT_OFFLINE; verdict++)
                if (mr_streq(state, mr_verdict_name(verdict)))
                        finding.verdict = verdict;
        return (Verdict){mr_streq(state, MR_STOPPED) ? VERDICT_STOPPED : VERDICT_FINDING, finding};
}

LastStatus last_status_read(MrArena *arena, const MrTree *status) {
        const MrTree *stored = mr_tree_get(status, "conditions");
        Conditions list = {arena};

        MR_TREE_EACH (one, stored) {
                conditions_add(&list, mr_tree_get_string(one, "type"),
                               mr_tree_get_string(one, "status"), mr_tree_get_string(one, "reason"),
                               mr_tree_get_string(one, "message"));
                list.last->since = mr_tree_get_string(one, "lastTransitionTime");
        }
        const Condition *ready = conditions_find(&list, CONDITION_READY),
                        *work = conditions_find(&list, CONDITION_RECONCILING);
        return (LastStatus){
                .conditions = list,
                .verdict = read_verdict(mr_tree_get(status, MR_VERDICT_KEY)),
                .stored_verdict = mr_tree_get(status, MR_VERDICT_KEY),
                .generation = mr_tree_get_int(status, "observedGeneration", -1),
                /* Only a Kafka has LAST_VERSION. Reconciling outlasts failed passes, so it
                   remembers the same for other kinds. */
                .was_ready = mr_tree_get(status, LAST_VERSION) ||
                             (work && !mr_streq(work->reason, CREATING)),
                .is_ready = ready && mr_streq(ready->status, "True"),
                .has_lost_service = ready && mr_streq(ready->reason, NOT_READY),
                .is_reconciling = work && mr_streq(work->status, "True"),
                .is_updating = work && mr_streq(work->reason, UPDATING),
        };
}

/* --- writing */

/* The first `mark` outside parentheses and quotes that follows at least three words, or the end.
 * Fewer words are only the name of a node or field. */
static size_t clause_size(const char *text, const char *mark) {
        size_t n = 0;

        for (int spaces = 0, depth = 0, quotes = 0; text[n]; n++) {
                if (spaces >= 2 && depth <= 0 && quotes % 2 == 0 && mr_starts_with(text + n, mark))
                        break;
                spaces += text[n] == ' ';
                quotes += text[n] == '"';
                depth += (text[n] == '(') - (text[n] == ')');
        }
        return n;
}

/* Findings say what is wrong first, and then why and what to do. A long one is cut at ever weaker
 * marks until its start is short. One with a secret stays whole, because the mask for viewers finds
 * a secret by the words before it. */
static void set_message(MrTree *verdict, const char *text) {
        static const char *const marks[] = {"\n",         ". ",     "; ",     ": ",      ", so ",
                                            ", because ", ", but ", ", and ", ", which "};
        const bool may_cut =
                secret_text_find(text, NULL, NULL) == SIZE_MAX && !strstr(text, "PRIVATE KEY-----");
        size_t size = strlen(text);

        for (size_t i = 0; may_cut && i < MR_ELEMENTS(marks) && size > MESSAGE_MAX; i++) {
                size_t n = clause_size(text, marks[i]);
                size = n < size ? n : size;
        }
        mr_tree_set(verdict, "message", mr_tree_new_string_n(text, size));
        if (text[size])
                mr_tree_set_string(verdict, "details",
                                   text + size + 1 + strspn(text + size + 1, " "));
}

static void write_verdict(const Verdict *verdict, MrTree *status) {
        MrTree *map = mr_tree_set(status, MR_VERDICT_KEY, mr_tree_new_map());
        const MrFinding *finding = &verdict->finding;

        mr_tree_set_string(map, "state",
                           verdict->kind == VERDICT_STOPPED ? MR_STOPPED
                                                            : mr_verdict_name(finding->verdict));
        set_message(map, finding->message ?: "");
        for (size_t i = 0; i < mr_tree_size(finding->entities) && i < AFFECTED_MAX; i++)
                mr_tree_append(mr_tree_need_list(map, "affected"),
                               mr_tree_new_string(mr_tree_key(finding->entities, i)));
}

static void write_condition(const Condition *condition, const LastStatus *last, const char *now,
                            MrTree *status) {
        MrTree *map = mr_tree_append(mr_tree_need_list(status, "conditions"), mr_tree_new_map());
        const Condition *same = conditions_find_like(&last->conditions, condition);

        mr_tree_set_string(map, "type", condition->type);
        mr_tree_set_string(map, "status", condition->status);
        mr_tree_set_string(map, "reason", condition->reason);
        mr_tree_set_string(map, "message", condition->message);
        mr_tree_set_string(map, "lastTransitionTime", same && same->since ? same->since : now);
}

/* A column shows only the first warning, so the permanent one of a single host goes last. */
void judgement_write(const Judgement *judgement, const LastStatus *last, const char *now,
                     MrTree *status) {
        for (const Condition *one = judgement->conditions.first; one; one = one->next)
                if (!mr_streq(one->reason, MR_SHARED_HOST))
                        write_condition(one, last, now, status);
        for (const Condition *one = judgement->conditions.first; one; one = one->next)
                if (mr_streq(one->reason, MR_SHARED_HOST))
                        write_condition(one, last, now, status);
        if (judgement->verdict.kind != VERDICT_NONE)
                write_verdict(&judgement->verdict, status);
        else if (last->stored_verdict)
                mr_tree_set(status, MR_VERDICT_KEY, mr_tree_copy(last->stored_verdict));
}
