#include "deletion.h"

#include <inttypes.h>
#include <string.h>

#include "internal/tenant-leaving.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "model/annotation-table.h"
#include "model/annotations.h"
#include "sdk/procedure.h"
#include "sdk/verdict.h"
#include "str.h"

#define MANY 5U

static const MrTenantOps *ops_of(const Registry *registry, const MrResource *tenant) {
        return registry_operand_of(registry, tenant->kind)->tenants;
}

/* Entities of a deleted resource go, or a resource goes because its entity has. */
static bool is_removal(const MrResource *tenant, const Step *step) {
        return step->verb == MR_VERB_REMOVE && step->manifest &&
               step->manifest->carrier ==
                       (tenant->is_deleted ? MR_CARRIER_SYSTEM : MR_CARRIER_RESOURCE);
}

bool deletion_needs_verdict(const Registry *registry, const MrResource *tenant, const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (is_removal(tenant, plan_at(plan, i)))
                        return !ops_of(registry, tenant)->deletes_at_once &&
                               !mr_streq(mr_pairs_get(&tenant->annotations, ANNOTATION_CONFIRM),
                                         "true");
        return false;
}

const MrTree *deletion_usage(const MrFacts *facts, const char *kind, const char *name) {
        _cleanup_free_ char *key = mr_strf("%s/%s", kind, name);
        const MrTree *entities = mr_tree_get(mr_facts_view(facts, MR_SYSTEM_VIEW), "entities");

        return mr_tree_get(mr_tree_get(entities, key), MR_USAGE);
}

const char *deletion_usage_text(const MrTree *usage, MrArena *arena) {
        const int64_t messages = mr_tree_get_int(usage, "messages", -1),
                      bytes = mr_tree_get_int(usage, "bytes", 0);
        const MrTree *groups = mr_tree_get(usage, "groups");
        _cleanup_buf_ MrBuf text = {};

        if (messages < 0)
                return NULL;
        mr_buf_printf(&text, "%" PRId64 " message%s", messages, messages == 1 ? "" : "s");
        if (messages > 0 && bytes > 0)
                mr_buf_printf(&text, ", %s", mr_size_text(arena, bytes));
        if (mr_tree_get_bool(usage, "written", false))
                mr_buf_puts(&text, ", written in the last minute");
        if (mr_tree_size(groups) > 0)
                mr_buf_printf(&text, ", read by the group%s %s",
                              mr_tree_size(groups) > 1 ? "s" : "", mr_names_text(arena, groups));
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

DeletionFacts deletion_facts(const Registry *registry, const MrResource *tenant,
                             const MrFacts *facts, MrParts *parts, Plan *plan) {
        DeletionFacts found = {.resource = tenant};
        _cleanup_buf_ MrBuf entities = {};

        if (!tenant->is_deleted)
                return found;
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (!is_removal(tenant, step))
                        continue;
                mr_buf_printf(&entities, "%s%s", entities.size > 0 ? ", " : "", step->subject);
                if (!mr_streq(step->manifest->kind, ops_of(registry, tenant)->data_entity))
                        continue;
                found.usage = deletion_usage(facts, step->manifest->kind, step->manifest->name);
                found.has_data = mr_tree_get_int(found.usage, "messages", 1) > 0;
        }
        found.entities = mr_arena_strdup(plan_arena(plan), mr_buf_text(&entities));
        found.state_user = mr_facts_remembered(facts, MR_STATE_USER_FACT);
        found.missed_switch = registry_missed_switch(registry, tenant);
        found.doubt = mr_parts_notes(parts)->doubt;
        return found;
}

bool deletions_are_many(DeletionCount count) {
        return count.n >= MANY && count.n * 10 > count.total;
}

/* --- the causes. Each function returns a clause, or NULL. */

static const char *keeps_state(const DeletionFacts *facts, MrArena *arena) {
        return facts->state_user
                       ? mr_arena_strf(arena, "%s keeps its state there", facts->state_user)
                       : NULL;
}

static const char *is_misspelled(const DeletionFacts *facts, MrArena *arena) {
        return facts->missed_switch
                       ? mr_arena_strf(arena, "the annotation %s is misspelled or misplaced",
                                       facts->missed_switch)
                       : NULL;
}

static const char *is_imported(const DeletionFacts *facts, MrArena *arena _unused_) {
        return facts->resource->is_deleted &&
                               mr_pairs_get(&facts->resource->labels, MR_IMPORTED_LABEL)
                       ? "the resource was imported, so an application may still need the data"
                       : NULL;
}

static const char *is_doubted(const DeletionFacts *facts, MrArena *arena _unused_) {
        return facts->doubt;
}

static const char *is_one_of_many(const DeletionFacts *facts, MrArena *arena _unused_) {
        if (facts->has_data && deletions_are_many((DeletionCount){facts->n_with_data}))
                return "five or more with messages were deleted in its namespace within ten "
                       "minutes";
        if (!deletions_are_many(facts->count))
                return NULL;
        return mr_tenant_is_leaving(facts->resource)
                       ? "many resources were deleted or got another cluster's label at once"
                       : "many resources were deleted at once";
}

/* An empty list is more likely a fault than a wish. */
static const char *is_all_gone(const DeletionFacts *facts, MrArena *arena _unused_) {
        return facts->is_system_empty ? "all others are missing too" : NULL;
}

static const char *may_be_closing(const DeletionFacts *facts, MrArena *arena _unused_) {
        return facts->has_data && mr_streq(facts->closing, "")
                       ? "its namespace may be going too, which the daemon can check only with the "
                         "right to create such a resource"
                       : NULL;
}

static const char *is_in_use(const DeletionFacts *facts, MrArena *arena _unused_) {
        return facts->has_data && (mr_tree_get_bool(facts->usage, "written", false) ||
                                   mr_tree_size(mr_tree_get(facts->usage, "groups")) > 0)
                       ? "it is in use"
                       : NULL;
}

static const char *is_unchecked(const DeletionFacts *facts, MrArena *arena) {
        const char *error = mr_tree_get_string(facts->usage, "error");

        return facts->has_data && error
                       ? mr_arena_strf(arena, "it may be in use, which cannot be checked (%s)",
                                       error)
                       : NULL;
}

typedef struct Cause {
        const char *name; /* in the status */
        const char *(*find)(const DeletionFacts *facts, MrArena *arena);
        const char *former; /* the clause once it no longer holds */
        bool passes;        /* alone, it first only delays */
} Cause;

#define ASKED_EARLIER "it has waited for an approval before"

static const Cause causes[] = {
        {"State", keeps_state, "another resource kept its state there"},
        {"Misspelled", is_misspelled, "an annotation was misspelled or misplaced"},
        {"Imported", is_imported, "the resource was imported"},
        {"Doubt", is_doubted, "it was not as the resource had recorded it"},
        {"Many", is_one_of_many, "many resources were deleted at once"},
        {"AllGone", is_all_gone, "all others were missing too"},
        {"NoRight", may_be_closing, "its namespace could not be checked"},
        {"InUse", is_in_use, "it was in use", .passes = true},
        {"Unchecked", is_unchecked, "its use could not be checked", .passes = true},
};

/* --- the verdict */

static MrApproval approval_of(const DeletionFacts *facts, const char *names, const char *why,
                              MrArena *arena) {
        const char *usage = deletion_usage_text(facts->usage, arena);

        if (!facts->resource->is_deleted)
                return (MrApproval){
                        MR_DELETE_RESOURCE, facts->resource->name,
                        .loss = "it is missing in the cluster, which may have lost data, so the "
                                "resource would be deleted; a change of its spec creates it again"};
        return (MrApproval){MR_DELETE_IN_CLUSTER, facts->resource->name, names,
                            mr_arena_strf(arena,
                                          "%s%s%s%s would be deleted, and %s (to keep it, set the "
                                          "annotation " ANNOTATION_CONFIRM "=false)",
                                          facts->entities, usage ? " (" : "", usage ?: "",
                                          usage ? ")" : "", why),
                            .causes = names};
}

/* A deleted namespace never waits for an approval, because its users may have lost their access. */
DeletionVerdict deletion_judge(const DeletionFacts *facts, MrArena *arena) {
        const MrTree *asked = mr_deletion_approval(facts->resource);
        const char *listed = mr_tree_get_string(asked, "causes");
        bool asks = asked || mr_deletion_waits(facts->resource);
        _cleanup_buf_ MrBuf names = {}, clauses = {};

        for (const Cause *cause = causes; cause < causes + MR_ELEMENTS(causes); cause++) {
                const char *clause = cause->find(facts, arena);
                if (!clause && !(listed && strstr(listed, cause->name)))
                        continue;
                asks |= !cause->passes || facts->waited_sec >= DELETION_PATIENCE_SEC;
                mr_buf_printf(&names, "%s%s", names.size > 0 ? "," : "", cause->name);
                mr_buf_printf(&clauses, "%s%s", clauses.size > 0 ? ", and " : "",
                              clause ?: cause->former);
        }
        if (!mr_is_empty(facts->closing) && (asks || facts->has_data))
                return (DeletionVerdict){DELETION_KEEPS, facts->closing};
        const char *why = mr_arena_strdup(arena, clauses.data);
        if (!asks)
                return (DeletionVerdict){why ? DELETION_IS_DELAYED : DELETION_GOES, why};
        why = why ?: ASKED_EARLIER;
        return (DeletionVerdict){
                DELETION_ASKS, why,
                approval_of(facts, mr_arena_strdup(arena, names.data), why, arena)};
}
