/* The list of parts an operand wants, and the texts they share. */

#include "part.h"

#include <string.h>

#include "adoption.h"
#include "alias.h"
#include "approvals.h"
#include "aside.h"
#include "awaited.h"
#include "core-work.h"
#include "defaults-mark.h"
#include "drains.h"
#include "internal/certificates.h"
#include "internal/node-parts.h"
#include "internal/parts-memo.h"
#include "internal/reach.h"
#include "internal/remedies.h"
#include "internal/sharing.h"
#include "internal/tenant-notes.h"
#include "issuer.h"
#include "logins.h"
#include "loss.h"
#include "owner.h"
#include "part-list.h"
#include "retained.h"
#include "sdk/empty.h"
#include "sdk/relocation.h"
#include "sdk/restart.h"
#include "str.h"
#include "verdict.h"
#include "waits.h"

typedef struct Note {
        const char *reason;
        const char *message;
        const MrWait *wait; /* NULL: it only warns */
} Note;

typedef struct Drain {
        const char *group;
        MrDrain verdict;
        struct Drain *next;
} Drain;

struct MrParts {
        MrArena *arena;
        PartList *list;       /* the parts are in the arena, so that a returned one stays valid */
        MrTree *trees;        /* a list; NULL: none */
        MrTree *backlogs;     /* a map by node; NULL: none */
        MrTree *to_reach;     /* among the trees; NULL: none */
        MrTree *watch, *memo; /* the same */
        Note *notes;
        size_t n_notes, allocated_notes;
        MrAddress *addresses;
        size_t n_addresses, allocated_addresses;
        MrLogin *logins;
        size_t n_logins, allocated_logins;
        MrIssuer *issuers;
        size_t n_issuers, allocated_issuers;
        MrPairs awaited, awaited_too; /* subject → two nodes that do not accept it yet */
        MrTree *findings;             /* among the trees; NULL: none */
        Asked *asked;
        MrPairs inspections, restarts, pinned, deferred;
        Waits *waits;
        MrTree *losses; /* among the trees; NULL: none */
        MrEmptyStart *empty_starts;
        size_t n_empty_starts, allocated_empty_starts;
        MrOrigin *origins;
        size_t n_origins, allocated_origins;
        MrNameCheck *name_checks;
        MrAdoption *adoption;
        MrRelocation *relocation;
        WorkList *work;
        MrShared shared;
        MrNotes tenant_notes;
        bool guards_drains;
        MrDefaults defaults;
        Drain *drains;
};

MrParts *mr_parts_new(void) {
        MrParts *parts = mr_new(MrParts, 1);

        parts->arena = mr_arena_new();
        parts->list = mr_arena_new_array(parts->arena, PartList, 1);
        parts->list->arena = parts->arena;
        parts->adoption = mr_new(MrAdoption, 1);
        parts->adoption->parts = parts;
        parts->relocation = mr_arena_new_array(parts->arena, MrRelocation, 1);
        parts->work = mr_arena_new_array(parts->arena, WorkList, 1);
        parts->work->arena = parts->arena;
        parts->waits = mr_arena_new_array(parts->arena, Waits, 1);
        return parts;
}

MrRelocation *mr_parts_relocation(const MrParts *parts) {
        return parts->relocation;
}

MrShared *mr_parts_shared(MrParts *parts) {
        return &parts->shared;
}

MrNotes *mr_parts_notes(MrParts *parts) {
        return &parts->tenant_notes;
}

MrParts *mr_parts_free(MrParts *parts) {
        if (!parts)
                return NULL;
        free(parts->waits->subjects);
        part_list_done(parts->list);
        mr_arena_free(parts->arena);
        free(parts->notes);
        free(parts->empty_starts);
        free(parts->origins);
        free(parts->adoption->steps);
        free(parts->adoption);
        free(parts->addresses);
        free(parts->logins);
        free(parts->issuers);
        mr_tree_free(parts->trees);
        free(parts);
        return NULL;
}

MrTree *mr_parts_own(MrParts *parts, MrTree *take_tree) {
        parts->trees = parts->trees ? parts->trees : mr_tree_new_list();
        return mr_tree_append(parts->trees, take_tree);
}

void mr_parts_finding(MrParts *parts, MrFinding finding) {
        if (!parts->findings)
                parts->findings = mr_parts_own(parts, mr_tree_new_list());
        MrTree *entry = mr_tree_append(parts->findings, mr_tree_new_map());
        mr_tree_set_int(entry, "verdict", finding.verdict);
        mr_tree_set_string(entry, "message", finding.message);
        if (finding.entities)
                mr_tree_set(entry, "entities", mr_tree_share(finding.entities));
        if (finding.is_of_all)
                mr_tree_set_bool(entry, "of_all", true);
}

void mr_parts_backlog(MrParts *parts, const char *node, int64_t entities, int64_t messages) {
        parts->backlogs = parts->backlogs ?: mr_parts_own(parts, mr_tree_new_map());
        MrTree *entry = mr_tree_need_map(parts->backlogs, node ?: "");
        mr_tree_set_int(entry, "entities", entities);
        mr_tree_set_int(entry, "messages", messages);
}

const MrTree *mr_parts_backlog_of(const MrParts *parts, const char *node) {
        return mr_tree_get(parts->backlogs, node ?: "");
}

MrTree *mr_parts_to_reach(MrParts *parts) {
        return parts->to_reach = parts->to_reach ?: mr_parts_own(parts, mr_tree_new_map());
}

MrTree *mr_parts_watch(MrParts *parts) {
        return parts->watch = parts->watch ?: mr_parts_own(parts, mr_tree_new_map());
}

MrTree *mr_parts_memo(MrParts *parts) {
        return parts->memo = parts->memo ?: mr_parts_own(parts, mr_tree_new_map());
}

MrTree *mr_parts_findings(const MrParts *parts) {
        return parts->findings;
}

WorkList *work_of_parts(const MrParts *parts) {
        return parts->work;
}

Waits *waits_of_parts(const MrParts *parts) {
        return parts->waits;
}

Asked **approvals_of_parts(MrParts *parts) {
        return &parts->asked;
}

void mr_parts_add_address(MrParts *parts, MrAddress address) {
        MR_GROW(parts->addresses, parts->n_addresses, parts->allocated_addresses);
        parts->addresses[parts->n_addresses++] = address;
}

const MrAddress *mr_parts_address_at(const MrParts *parts, size_t i) {
        return i < parts->n_addresses ? &parts->addresses[i] : NULL;
}

void mr_parts_add_login(MrParts *parts, const MrLogin *login) {
        MrLogin whole = {};

        memcpy(&whole, login,
               login->struct_size < sizeof(whole) ? login->struct_size : sizeof(whole));
        MR_GROW(parts->logins, parts->n_logins, parts->allocated_logins);
        parts->logins[parts->n_logins++] = whole;
}

const MrLogin *parts_login_at(const MrParts *parts, size_t i) {
        return i < parts->n_logins ? &parts->logins[i] : NULL;
}

void mr_parts_add_issuer(MrParts *parts, const MrIssuer *issuer) {
        MrIssuer whole = {};

        memcpy(&whole, issuer,
               issuer->struct_size < sizeof(whole) ? issuer->struct_size : sizeof(whole));
        MR_GROW(parts->issuers, parts->n_issuers, parts->allocated_issuers);
        parts->issuers[parts->n_issuers++] = whole;
}

const MrIssuer *mr_parts_issuer(const MrParts *parts, const char *authority) {
        for (size_t i = 0; i < parts->n_issuers; i++)
                if (mr_streq(parts->issuers[i].authority, authority))
                        return &parts->issuers[i];
        return NULL;
}

void mr_parts_await_subject(MrParts *parts, const char *subject, const char *node) {
        const char *other = parts_subject_awaits_other(parts, subject, node);

        if (other)
                mr_pairs_set(parts->arena, &parts->awaited_too, subject, other);
        mr_pairs_set(parts->arena, &parts->awaited, subject, node);
}

const char *mr_parts_subject_awaits(const MrParts *parts, const char *subject) {
        return mr_pairs_get(&parts->awaited, subject);
}

const char *parts_subject_awaits_other(const MrParts *parts, const char *subject,
                                       const char *node) {
        const char *last = mr_parts_subject_awaits(parts, subject);

        return mr_streq(last, node) ? mr_pairs_get(&parts->awaited_too, subject) : last;
}

void mr_parts_start_empty(MrParts *parts, MrEmptyStart start) {
        MR_GROW(parts->empty_starts, parts->n_empty_starts, parts->allocated_empty_starts);
        parts->empty_starts[parts->n_empty_starts++] = start;
}

const MrEmptyStart *mr_parts_empty_start(const MrParts *parts, const char *node) {
        for (size_t i = 0; parts && i < parts->n_empty_starts; i++)
                if (mr_streq(parts->empty_starts[i].node, node))
                        return &parts->empty_starts[i];
        return NULL;
}

static void add_loss(MrParts *parts, const char *reason, const char *message) {
        if (mr_tree_element(parts->losses, "message", message))
                return;
        if (!parts->losses)
                parts->losses = mr_parts_own(parts, mr_tree_new_list());
        MrTree *loss = mr_tree_append(parts->losses, mr_tree_new_map());
        mr_tree_set_string(loss, "reason", reason);
        mr_tree_set_string(loss, "message", message);
}

void mr_parts_loss(MrParts *parts, MrLossKind kind, const char *format, ...) {
        static const char *const reasons[] = {[MR_LOSS_MESSAGES] = "Messages",
                                              [MR_LOSS_COPIES] = "Copies",
                                              [MR_LOSS_TOLERANCE] = "FaultTolerance"};
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        add_loss(parts, reasons[kind], message);
}

void mr_parts_caution(MrParts *parts, const char *message) {
        add_loss(parts, MR_CAUTION, message);
}

const MrTree *mr_parts_losses(const MrParts *parts) {
        return parts->losses;
}

void mr_parts_inspect(MrParts *parts, const char *claim, const char *like_node) {
        mr_pairs_set(parts->arena, &parts->inspections, mr_arena_strdup(parts->arena, claim),
                     mr_arena_strdup(parts->arena, like_node));
}

const MrPairs *mr_parts_inspections(const MrParts *parts) {
        return &parts->inspections;
}

void mr_parts_add_origin(MrParts *parts, MrOrigin origin) {
        MR_GROW(parts->origins, parts->n_origins, parts->allocated_origins);
        parts->origins[parts->n_origins++] = origin;
}

const MrOrigin *mr_parts_origin(const MrParts *parts, const char *node) {
        for (size_t i = 0; i < parts->n_origins; i++)
                if (mr_streq(parts->origins[i].node, node))
                        return &parts->origins[i];
        return NULL;
}

MrAdoption *mr_parts_adoption(const MrParts *parts) {
        return parts->adoption;
}

void mr_parts_restart(MrParts *parts, const char *node, const char *reason) {
        mr_pairs_set(parts->arena, &parts->restarts, node, reason);
}

const char *mr_parts_restart_reason(const MrParts *parts, const char *node) {
        return parts ? mr_pairs_get(&parts->restarts, node) : NULL;
}

static void mark_defaults(const MrParts *parts, MrPart *part) {
        if (parts->defaults > MR_DEFAULTS_FORMER && part->kind == MR_PART_WORKLOAD)
                mr_workload_note(parts->arena, &part->workload, MR_SAFE_DEFAULTS_NOTE,
                                 parts->defaults == MR_DEFAULTS_0_9
                                         ? "true"
                                         : mr_arena_strf(parts->arena, "%d", parts->defaults));
}

void mr_parts_set_defaults(MrParts *parts, MrDefaults generation) {
        parts->defaults = generation;
        for (size_t i = 0; i < parts->list->n; i++)
                mark_defaults(parts, parts->list->items[i].part);
}

MrDefaults mr_parts_defaults(const MrParts *parts) {
        return parts->defaults;
}

void mr_parts_mark_defaults(MrParts *parts) {
        mr_parts_set_defaults(parts, MR_DEFAULTS_0_9);
}

bool mr_parts_have_defaults_mark(const MrParts *parts) {
        return parts->defaults > MR_DEFAULTS_FORMER;
}

void mr_parts_guard_drains(MrParts *parts) {
        parts->guards_drains = true;
}

bool drains_are_guarded(const MrParts *parts) {
        return parts->guards_drains;
}

void drains_set(MrParts *parts, const char *group, MrDrain drain) {
        Drain *entry = mr_arena_new_array(parts->arena, Drain, 1);

        *entry = (Drain){group, drain, parts->drains};
        parts->drains = entry;
}

const MrDrain *mr_parts_drain(const MrParts *parts, const char *group) {
        for (const Drain *entry = parts->drains; entry; entry = entry->next)
                if (mr_streq(entry->group, group))
                        return &entry->verdict;
        return NULL;
}

void mr_parts_pin_endpoint(MrParts *parts, const char *endpoint) {
        mr_pairs_set(parts->arena, &parts->pinned, endpoint, "");
}

bool mr_parts_is_pinned(const MrParts *parts, const char *endpoint) {
        return mr_pairs_get(&parts->pinned, endpoint);
}

void mr_parts_check_names(MrParts *parts, MrNameCheck check) {
        MrNameCheck **last = &parts->name_checks;

        while (*last)
                last = &(*last)->next;
        *last = mr_arena_new_array(parts->arena, MrNameCheck, 1);
        **last = check;
}

MrNameCheck *mr_parts_name_checks(const MrParts *parts) {
        return parts->name_checks;
}

void mr_parts_defer_alias(MrParts *parts, const char *node) {
        mr_pairs_set(parts->arena, &parts->deferred, node, "");
}

bool mr_parts_alias_is_deferred(const MrParts *parts, const char *node) {
        return mr_pairs_get(&parts->deferred, node);
}

MrArena *mr_parts_arena(MrParts *parts) {
        return parts->arena;
}

MrPart *mr_parts_add(MrParts *parts, MrPart part) {
        MrPart *stored = mr_arena_alloc(parts->arena, sizeof(MrPart));
        *stored = part;
        mark_defaults(parts, stored);
        part_list_add(parts->list, stored);
        return stored;
}

size_t mr_parts_size(const MrParts *parts) {
        return parts->list->n;
}

const MrPart *mr_parts_at(const MrParts *parts, size_t i) {
        return i < parts->list->n ? parts->list->items[i].part : NULL;
}

MrPart *mr_parts_edit(MrParts *parts, size_t i) {
        return i < parts->list->n ? part_list_edit(parts->list, i) : NULL;
}

const MrPart *mr_parts_next(const MrParts *parts, MrPartKind kind, size_t *cursor) {
        return part_list_next(parts->list, kind, cursor);
}

const MrPart *mr_parts_next_of(const MrParts *parts, MrPartKind kind, const char *node,
                               size_t *cursor) {
        return part_list_next_of(parts->list, kind, node, cursor);
}

const MrVolume *mr_parts_find_volume(const MrParts *parts, const char *node, const char *name) {
        NODE_PART_EACH (part, parts, MR_PART_VOLUME, node)
                if (mr_streq(part->volume.name, name))
                        return &part->volume;
        return NULL;
}

const MrPart *mr_parts_find_workload(const MrParts *parts, const char *node) {
        return mr_parts_next_of(parts, MR_PART_WORKLOAD, node, &(size_t){0});
}

static void add_note(MrParts *parts, Note note) {
        MR_GROW(parts->notes, parts->n_notes, parts->allocated_notes);
        parts->notes[parts->n_notes++] = note;
}

void mr_parts_warn(MrParts *parts, const char *reason, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        add_note(parts, (Note){mr_arena_strdup(parts->arena, reason),
                               mr_arena_strdup(parts->arena, message)});
}

void parts_show_wait(MrParts *parts, const MrWait *wait) {
        add_note(parts, (Note){wait->reason, wait->message, wait});
}

bool mr_parts_extend_warning(MrParts *parts, const char *reason, const char *more) {
        for (size_t i = 0; i < parts->n_notes; i++) {
                Note *note = &parts->notes[i];
                if (!mr_streq(note->reason, reason))
                        continue;
                if (!strstr(note->message, more))
                        note->message = mr_arena_strf(parts->arena, "%s%s", note->message, more);
                return true;
        }
        return false;
}

size_t mr_parts_warnings(const MrParts *parts) {
        return parts->n_notes;
}

const MrWait *mr_parts_warning_at(const MrParts *parts, size_t i, const char **ret_reason,
                                  const char **ret_message) {
        *ret_reason = parts->notes[i].reason;
        *ret_message = parts->notes[i].message;
        return parts->notes[i].wait;
}

const char *mr_parts_literal(MrParts *parts, const char *s) {
        if (!s || !strstr(s, "@{"))
                return s;
        _cleanup_buf_ MrBuf text = {};
        for (; *s; s++) {
                if (s[0] == '@' && s[1] == '{')
                        mr_buf_putc(&text, '@');
                mr_buf_putc(&text, *s);
        }
        return mr_arena_strdup(parts->arena, mr_buf_text(&text));
}
