/* Carries notes from tenants to their cluster, and its notice back; see internal/tenant-notes.h. */

#include "notes.h"
#include "internal/tenant-notes.h"
#include "model/annotations.h"
#include "model/facts-stored.h"
#include "model/facts.h"
#include "private.h"

/* A tenant that keeps changing must not hold up its cluster. */
#define LAG_MAX_USEC (60 * SEC)
#define RELIST_USEC (SEC / 4)

/* --- tenants */

MrTree *note_of(const MrResource *tenant, MrParts *parts) {
        const char *note = mr_parts_notes(parts)->note;
        _cleanup_free_ char *text =
                note ? mr_strf("%s%s", resource_is_paused(tenant) ? MR_NOTE_STUCK : "", note)
                     : NULL;

        return text ? mr_tree_new_string(text) : NULL;
}

const MrTree *tenant_last_note(const Tracked *tracked) {
        return tracked && tracked->tenant ? tracked->tenant->note : NULL;
}

void tenant_set_note(Tenant *tenant, MrTree *take_note) {
        _cleanup_(mr_tree_freep) MrTree *old = tenant->note;
        System *system = tenant->system;

        tenant->note = take_note;
        tenant->has_noted = true;
        if (!system || mr_tree_equal(old, take_note))
                return;
        system->notes = mr_tree_free(system->notes);
        if (system->follows_notes)
                tenant_tell_cluster(tenant);
        else if (tenant->is_of_team)
                system_survey_soon(system);
}

void tenant_note_failure(Tenant *tenant, bool will_pass) {
        if (will_pass)
                tenant->has_noted = true;
        else
                tenant_set_note(tenant, NULL);
}

void tenant_note_stuck(Tenant *tenant) {
        const char *note = mr_tree_string(tenant->note);

        if (!note || mr_starts_with(note, MR_NOTE_STUCK))
                return;
        _cleanup_free_ char *text = mr_strf(MR_NOTE_STUCK "%s", note);
        tenant_set_note(tenant, mr_tree_new_string(text));
}

/* --- the cluster */

/* A tenant that has had no pass may belong to any cluster. */
bool tenants_lack_pass(const Tenants *tenants, const System *system) {
        TRACKED_EACH (tracked, cache_tenants(tenants->cache))
                if (!tracked->tenant->has_noted &&
                    (!tracked->tenant->system || tracked->tenant->system == system))
                        return true;
        return false;
}

static MrTree *need_notes(System *system) {
        if (system->notes)
                return system->notes;
        system->notes = mr_tree_new_map();
        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache))
                if (tracked->tenant->system == system && tracked->tenant->note)
                        mr_tree_set(system->notes, tracked->key,
                                    mr_tree_share(tracked->tenant->note));
        return system->notes;
}

bool system_has_listed(const System *system, const char *kind) {
        return mr_tree_get(system->swept, kind) && !mr_tree_get(system->disabled, kind) &&
               !system_trouble(system) && system->custody < CUSTODY_MOVING;
}

static void add_watched(const System *system, MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();
        const Inventory *inventory = &system->inventory;

        for (size_t i = inventory_place(inventory, system->watched_kind, "");
             i < inventory->n && mr_streq(inventory->entries[i]->kind, system->watched_kind); i++) {
                const Entry *entry = inventory->entries[i];
                const char *owner = entry_namespace(entry);
                if ((owner && !mr_tree_get(system->watched, entry->name)) ||
                    (!entry->json && entry->seen_usec > 0))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *body = entry_body(entry);
                MrTree *view = mr_tree_need_map(all, entry->name);
                mr_tree_set_string(view, "owner", owner);
                if (body && !mr_tree_get(body, "error") && !entry_is_awaited(entry))
                        mr_tree_set(view, "found", TAKE(body));
        }
        facts_store(facts, MR_WATCHED_FACT, all);
}

void system_add_notes(Tenants *tenants, System *system, MrFacts *facts) {
        const bool lags = tenants_lack_pass(tenants, system);

        if (lags && !(system && deadline_is_due(system->notes_lag)))
                facts_remember(facts, MR_NOTES_LAG_FACT, "true");
        if (!system)
                return;
        if (mr_tree_size(need_notes(system)) > 0)
                facts_store(facts, MR_NOTES_FACT, system->notes);
        if (mr_tree_size(system_revoked(system)) > 0)
                facts_store(facts, MR_REVOKED, system->revoked);
        if (system->follows_notes &&
            !observer_has_status(tenants->observer, system_resource(system)))
                facts_remember(facts, MR_UNSAVED_STATUS_FACT, "true");
        if (system->watched_kind && system_has_listed(system, system->watched_kind))
                add_watched(system, facts);
}

static bool replace(MrTree **kept, const MrTree *next) {
        if (mr_tree_equal(*kept, next))
                return false;
        mr_tree_free(*kept);
        *kept = next ? mr_tree_copy(next) : NULL;
        return true;
}

/* A failed write leaves an entity unknown until the next sweep. */
static bool is_watch_blind(const System *system, const MrFacts *facts) {
        const MrTree *listed = mr_facts_stored(facts, MR_WATCHED_FACT);

        for (size_t i = 0; i < mr_tree_size(system->watched); i++) {
                const MrTree *one = mr_tree_get(listed, mr_tree_key(system->watched, i));
                if (one && !mr_tree_get(one, "found"))
                        return true;
        }
        return !listed;
}

static void watch(System *system, const MrNotes *notes, const MrFacts *facts) {
        (void) replace(&system->watched, notes->watched);
        free(system->watched_kind);
        system->watched_kind = mr_strdup(notes->watched_kind);
        if (!system->watched_kind || system_trouble(system) || !is_watch_blind(system, facts)) {
                system->blind_usec = 0;
                return;
        }
        /* The delay grows, because the kind may stay unreadable. */
        system->blind_usec = system->blind_usec ?: now_usec();
        system->sweep_usec =
                earlier_usec(system->sweep_usec,
                             now_usec() + RELIST_USEC + (now_usec() - system->blind_usec) / 4);
        workqueue_wake(system->tenants->queue);
}

void system_follow_notes(System *system, const Desire *desire, const MrFacts *facts, Plan *plan) {
        const MrNotes *notes = mr_parts_notes(desire->parts);
        const bool lags = mr_facts_remembered(facts, MR_NOTES_LAG_FACT);

        if (notes->needs_all && lags)
                plan_hold(plan, plan_waitf(plan, (Wait){WAIT_STEP, "Tenants"},
                                           "the resources that belong to it are read first"));
        if (!system)
                return;
        system->follows_notes = notes->follows;
        (void) deadline_watch(&system->notes_lag,
                              notes->follows && tenants_lack_pass(system->tenants, system),
                              LAG_MAX_USEC);
        if (lags && (notes->needs_all || notes->progress || notes->watched_kind ||
                     (notes->follows && plan_size(plan) > 0)))
                workqueue_add_after(system->cluster, SEC);
        watch(system, notes, facts);
        _cleanup_(mr_tree_freep) MrTree *notice =
                notes->notice ? mr_tree_copy(notes->notice) : NULL;
        if (notice && !cluster_has_saved_record(system->cluster, desire))
                mr_tree_remove(notice, MR_RECORDED);
        if (replace(&system->notice, notice))
                system_wake_unsettled(system);
}

/* Only a whole list ends the doubt, because it also replaces what was read meanwhile. */
void system_note_disabled(System *system, const char *kind, bool is_disabled, bool is_whole) {
        if (is_disabled)
                return (void) mr_tree_set(system->disabled, kind, NULL);
        if (!mr_tree_get(system->disabled, kind))
                return;
        if (!is_whole)
                return system_sweep_soon(system);
        mr_tree_remove(system->disabled, kind);
        system_wake_unsettled(system);
}
