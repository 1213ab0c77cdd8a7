#include "approvals.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "facts.h"
#include "internal/sharing.h"
#include "internal/utf8.h"
#include "kubectl-options.h"
#include "str.h"

/* The key of the remembered fact: {seed, given, advice, approvals, approvalRecord}. */
#define FACT "approvals"
#define HOLD_FACT "approvals/held/%s"
#define APPROVED_BY "approvedBy"
#define BY_COMMAND "command"
#define BY_ANNOTATION "annotation"
#define MESSAGE "%s; to approve that, run '%s'"
#define SEPARATORS ", \t\n"
#define DIGEST_LENGTH 10
/* A status must stay small. */
#define LISTED_MAX 256
#define LOSS_MAX 2000

static void copy_field(MrTree *to, const MrTree *from, const char *key) {
        if (mr_tree_get(from, key))
                mr_tree_set(to, key, mr_tree_copy(mr_tree_get(from, key)));
        else
                mr_tree_remove(to, key);
}

/* The words that come before a token. */
static char *advice_for(const MrResource *resource, bool has_commands) {
        _cleanup_free_ char *kind = mr_strdup(resource->kind->name);
        bool is_default = mr_streq(resource->ns, "default");

        for (char *c = kind; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        if (has_commands)
                return mr_strf("millctl approve %s%s%s%s %s ", is_default ? "" : "-n ",
                               is_default ? "" : resource->ns, is_default ? "" : " ", kind,
                               resource->name);
        return mr_strf(KUBECTL_ANNOTATE " -n %s %s %s " MR_APPROVE_ANNOTATION "=", resource->ns,
                       kind, resource->name);
}

/* A store in memory derives the uid of a file's resource, and forgets the round with the status.
 * The time of creation is new with each start then. */
void approvals_add_facts(MrFacts *facts, const MrResource *resource, bool has_commands) {
        const MrTree *metadata = mr_tree_get(resource->tree, "metadata"),
                     *status = mr_resource_status(resource);
        _cleanup_(mr_tree_freep) MrTree *fact = mr_tree_new_map();
        _cleanup_free_ char *advice = advice_for(resource, has_commands),
                            *seed = mr_strf(
                                    "%s/%s/%s %s %s", resource->kind->name, resource->ns,
                                    resource->name, mr_tree_get_string(metadata, "uid") ?: "",
                                    mr_tree_get_string(metadata, "creationTimestamp") ?: "");
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_string(fact, "seed", seed);
        mr_tree_set_string(fact, "advice", advice);
        mr_tree_set_string(fact, "given",
                           mr_pairs_get(&resource->annotations, MR_APPROVE_ANNOTATION));
        copy_field(fact, status, MR_APPROVALS_KEY);
        copy_field(fact, status, APPROVAL_RECORD_KEY);
        mr_json_write(fact, 0, &text);
        facts_remember(facts, FACT, mr_buf_text(&text));
}

/* --- asking */

/* It begins with a letter, so that YAML reads it as a string. */
static const char *short_digest(MrArena *arena, char letter, const char *text) {
        char digest[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), digest);
        return mr_arena_strf(arena, "%c%.*s", letter, DIGEST_LENGTH - 1, digest);
}

static bool has_word(const char *words, const char *word) {
        for (size_t n; words && word && *(words += strspn(words, SEPARATORS)); words += n) {
                n = strcspn(words, SEPARATORS);
                if (n == strlen(word) && strncmp(words, word, n) == 0)
                        return true;
        }
        return false;
}

static int64_t round_of(const MrTree *status) {
        return mr_tree_get_int(mr_tree_get(status, APPROVAL_RECORD_KEY), "round", 0);
}

static const char *approver_of(const MrTree *fact, const MrTree *listed, const char *token) {
        if (mr_streq(mr_tree_get_string(listed, APPROVED_BY), BY_COMMAND))
                return BY_COMMAND;
        return has_word(mr_tree_get_string(fact, "given"), token) ? BY_ANNOTATION : NULL;
}

void approvals_add_hold(MrFacts *facts, const char *node) {
        _cleanup_free_ char *key = mr_strf(HOLD_FACT, node);

        facts_remember(facts, key, "true");
}

bool approvals_has_hold(const MrFacts *facts, const char *node) {
        _cleanup_free_ char *key = mr_strf(HOLD_FACT, node);

        return mr_facts_remembered(facts, key);
}

/* A hold stops the steps on its node. An approval can also allow steps elsewhere, such as
 * elections. */
static bool is_held(const MrFacts *facts, const char *subject) {
        const MrNodeFact *node = mr_facts_node(facts, subject);

        return approvals_has_hold(facts, subject) || (node && node->state == MR_NODE_HELD);
}

static void decide(MrArena *arena, const MrFacts *facts, const MrTree *fact, Asked *asked) {
        const MrTree *listed =
                mr_tree_element(mr_tree_get(fact, MR_APPROVALS_KEY), "id", asked->id);
        const char *token = mr_tree_get_string(listed, "token"),
                   *advice = mr_tree_get_string(fact, "advice");

        asked->token = token ? mr_arena_strdup(arena, token)
                             : short_digest(arena, 'a',
                                            mr_arena_strf(arena, "%s %" PRId64, asked->id,
                                                          round_of(fact)));
        asked->approved_by = approver_of(fact, listed, asked->token);
        asked->command = advice ? mr_arena_strf(arena, "%s%s", advice, asked->token) : NULL;
        /* An offline plan knows no stored resource, so its token would approve nothing. */
        if (!advice)
                asked->message = mr_arena_strf(arena, "%s; that needs an approval", asked->loss);
        else if (!asked->approved_by)
                asked->message = mr_arena_strf(arena, MESSAGE, asked->loss, asked->command);
        else if (is_held(facts, asked->subject))
                asked->message = mr_arena_strf(
                        arena, "%s; that is approved, and happens once %s is no longer held",
                        asked->loss, asked->subject);
}

static const char *bounded(MrArena *arena, const char *text) {
        const size_t n = mr_utf8_fit(text, LOSS_MAX);

        return mr_arena_strf(arena, "%.*s%s", (int) n, text, text[n] ? "…" : "");
}

const Asked *approvals_ask(MrArena *arena, Asked **list, const MrFacts *facts,
                           MrApproval approval) {
        _cleanup_(mr_tree_freep) MrTree *fact = mr_json_parse(mr_facts_remembered(facts, FACT));
        const char *id = short_digest(
                arena, 'i',
                mr_arena_strf(arena, "%s\n%s\n%s\n%s", mr_tree_get_string(fact, "seed") ?: "",
                              approval.reason, approval.subject ?: "", approval.identity ?: ""));

        for (; *list; list = &(*list)->next)
                if (mr_streq((*list)->id, id))
                        return *list;
        *list = mr_arena_new_array(arena, Asked, 1);
        **list = (Asked){.id = id,
                         .reason = mr_arena_strdup(arena, approval.reason),
                         .subject = mr_arena_strdup(arena, approval.subject ?: ""),
                         .loss = bounded(arena, approval.loss),
                         .causes = mr_arena_strdup(arena, approval.causes)};
        decide(arena, facts, fact, *list);
        return *list;
}

const char *mr_approval_wait(MrParts *parts, const MrFacts *facts, MrApproval approval) {
        return approvals_ask(mr_parts_arena(parts), approvals_of_parts(parts), facts, approval)
                ->message;
}

/* A team must not turn the verdict of the cluster that it shares. */
bool approval_is_optional(const char *reason) {
        return mr_streq(reason, APPROVAL_DROP_CA) || mr_streq(reason, MR_REASON_FORMER_TEAM) ||
               mr_streq(reason, MR_REASON_EXISTING_PASSWORD);
}

bool approvals_are_required(MrParts *parts) {
        for (const Asked *asked = *approvals_of_parts(parts); asked; asked = asked->next)
                if (!approval_is_optional(asked->reason))
                        return true;
        return false;
}

/* --- the status */

void approvals_list(const Asked *asked, MrTree *list) {
        for (; asked && mr_tree_size(list) < LISTED_MAX; asked = asked->next) {
                if (mr_tree_element(list, "id", asked->id))
                        continue;
                MrTree *entry = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(entry, "id", asked->id);
                mr_tree_set_string(entry, "token", asked->token);
                mr_tree_set_string(entry, "reason", asked->reason);
                mr_tree_set_string(entry, "subject", asked->subject);
                mr_tree_set_string(entry, "loss", asked->loss);
                mr_tree_set_string(entry, "causes", asked->causes);
                mr_tree_set_string(entry, "command", asked->command);
                mr_tree_set_string(entry, APPROVED_BY, asked->approved_by);
        }
}

static void end_round(MrTree *status) {
        mr_tree_set_int(mr_tree_need_map(status, APPROVAL_RECORD_KEY), "round",
                        round_of(status) + 1);
}

/* A token that approves nothing now must not approve a later loss, so each new value ends the
 * round. */
static void note_annotation(const MrTree *fact, MrTree *status) {
        const char *given = mr_tree_get_string(fact, "given");
        char digest[MR_DIGEST_MAX];

        if (mr_is_empty(given))
                return;
        mr_digest(given, strlen(given), digest);
        digest[DIGEST_LENGTH] = '\0';
        MrTree *record = mr_tree_need_map(status, APPROVAL_RECORD_KEY);
        if (mr_streq(mr_tree_get_string(record, "annotation"), digest))
                return;
        mr_tree_set_string(record, "annotation", digest);
        end_round(status);
}

void approvals_record(const MrFacts *facts, MrTree *take_list, ApprovalIsUndecided is_undecided,
                      void *userdata, MrTree *status) {
        _cleanup_(mr_tree_freep) MrTree *fact = mr_json_parse(mr_facts_remembered(facts, FACT)),
                                        *list = take_list;
        const MrTree *before = mr_tree_get(fact, MR_APPROVALS_KEY);

        copy_field(status, fact, APPROVAL_RECORD_KEY);
        MR_TREE_EACH (old, before) {
                const char *id = mr_tree_get_string(old, "id"),
                           *by = approver_of(fact, old, mr_tree_get_string(old, "token"));
                if (!id || mr_tree_element(list, "id", id))
                        continue;
                if (is_undecided(NULL, userdata) ||
                    (by && is_undecided(mr_tree_get_string(old, "subject") ?: "", userdata))) {
                        MrTree *kept = mr_tree_append(list, mr_tree_copy(old));
                        mr_tree_remove(kept, APPROVED_BY);
                        mr_tree_set_string(kept, APPROVED_BY, by);
                } else if (by) {
                        end_round(status);
                }
        }
        if (!is_undecided(NULL, userdata))
                note_annotation(fact, status);
        mr_tree_remove(status, MR_APPROVALS_KEY);
        if (mr_tree_size(list) > 0)
                mr_tree_set(status, MR_APPROVALS_KEY, TAKE(list));
}

bool approval_is_open(const MrTree *entry) {
        return !mr_tree_get(entry, APPROVED_BY);
}

bool approval_is_awaited(const MrTree *entry) {
        return approval_is_open(entry) &&
               !approval_is_optional(mr_tree_get_string(entry, "reason"));
}

char *approval_message(const MrTree *entry) {
        return mr_strf(MESSAGE, mr_tree_get_string(entry, "loss") ?: "",
                       mr_tree_get_string(entry, "command") ?: "millctl approve");
}

bool approvals_grant(MrTree *status, const char *token) {
        MrTree *entry = mr_tree_element(mr_tree_get(status, MR_APPROVALS_KEY), "token", token);

        if (entry)
                mr_tree_set_string(entry, APPROVED_BY, BY_COMMAND);
        return entry;
}

/* The token may stay in an annotation, so the loss gets a new one. */
bool approvals_withdraw(MrTree *status, const char *token) {
        MrTree *entry = mr_tree_element(mr_tree_get(status, MR_APPROVALS_KEY), "token", token);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        if (!entry)
                return false;
        const char *next = short_digest(arena, 'a', token),
                   *command = mr_tree_get_string(entry, "command");
        if (command && mr_ends_with(command, token))
                mr_tree_set_string(entry, "command",
                                   mr_arena_strf(arena, "%.*s%s",
                                                 (int) (strlen(command) - strlen(token)), command,
                                                 next));
        mr_tree_set_string(entry, "token", next);
        mr_tree_remove(entry, APPROVED_BY);
        end_round(status);
        return true;
}
