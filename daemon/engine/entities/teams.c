/* Gives the inventory to the rules for teams, and keeps their survey; see internal/sharing.h. */

#include "model/annotations.h"
#include "model/facts-stored.h"
#include "private.h"

/* A survey reads all entities of all teams, so many changes share one. */
#define SURVEY_USEC SEC
#define SURVEY_DELAY_MAX_USEC (60 * SEC)
#define SURVEY_EACH_USEC 500

static bool is_complete(const void *source, const char *kind) {
        const System *system = source;

        return system->options && mr_tree_get(system->swept, kind);
}

static bool next(const void *source, MrEntityName prefix, size_t *cursor, MrListed *ret) {
        const Inventory *inventory = &((const System *) source)->inventory;
        const size_t at = *cursor ?: inventory_place(inventory, prefix.kind, prefix.name);
        const Entry *entry = at < inventory->n ? inventory->entries[at] : NULL;

        if (!entry || !mr_streq(entry->kind, prefix.kind) ||
            !mr_starts_with(entry->name, prefix.name))
                return false;
        *ret = (MrListed){entry->name, entry_namespace(entry), entry->size, entry->json,
                          entry->seen_usec == 0 || entry_is_awaited(entry)};
        for (unsigned i = 0; i < entry->n_owners; i++) {
                const Tenant *owner = entry_owner(entry, i);
                if (owner->entries[0] == entry && owner->reserved > ret->size)
                        ret->size = owner->reserved;
        }
        *cursor = at + 1;
        return true;
}

MrListing system_listing(const System *system) {
        return (MrListing){system, is_complete, next, system->options};
}

static bool is_current(const void *source, const char *kind) {
        const System *system = source;

        return system->is_listed && system->custody == CUSTODY_OURS &&
               system_has_listed(system, kind);
}

MrListing system_current_listing(const System *system) {
        return (MrListing){system, is_current, next, system->options};
}

static void queue_survey(const System *system) {
        /* A cluster without a system is being forgotten. */
        if (!system->cluster->system)
                return;
        workqueue_add_after(system->cluster, SURVEY_USEC + system->inventory.n * SURVEY_EACH_USEC);
        workqueue_wake(system->tenants->queue);
}

void system_survey_soon(System *system) {
        if (!system || !system->is_surveyed)
                return;
        system->is_surveyed = false;
        queue_survey(system);
}

void system_wake_limited(const System *system) {
        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache))
                if (tracked->tenant->system == system && tracked->tenant->awaits_budget)
                        workqueue_add(tracked, 0, "its team's budget may have room");
}

void system_add_unaccepted(const System *system, const MrResource *cluster, MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *counts = mr_tree_new_map();

        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache))
                if (tracked->tenant->system == system && !mr_streq(tracked->ns, cluster->ns) &&
                    !system->ops->serves(cluster, tracked->kind, tracked->ns))
                        mr_tree_set_int(counts, tracked->ns,
                                        mr_tree_get_int(counts, tracked->ns, 0) + 1);
        facts_store(facts, MR_UNACCEPTED_FACT, counts);
}

void system_count_unaccepted_soon(const Tenant *tenant) {
        if (tenant->system && tenant->is_passive && tenant->is_of_team)
                queue_survey(tenant->system);
}

static void survey(System *system) {
        const MrResource *cluster = system_resource(system);
        const MrListing listing = system_listing(system);
        const bool is_busy = workqueue_has_tenants(system->tenants->queue);

        /* Queued tenants may not have named their entities yet. But a team can keep some queued. */
        if (!deadline_watch(&system->unsurveyed, is_busy, SURVEY_DELAY_MAX_USEC) && is_busy)
                return queue_survey(system);
        _cleanup_(mr_tree_freep) MrTree *before = system->survey;
        system->survey = registry_operand_of(system->tenants->args->registry, cluster->kind)
                                 ->sharing->survey(cluster, &listing);
        system->is_surveyed = true;
        system->unsurveyed = (Deadline){};
        if (mr_tree_equal(before, system->survey))
                return;
        workqueue_add(system->cluster, 0, "the usage of its teams changed");
        system_wake_limited(system);
}

static bool may_write(System *system, const MrTree *changes) {
        for (size_t i = 0; i < mr_tree_size(changes); i++)
                if (entry_is_awaited(system_entry(system, mr_tree_at(changes, i))))
                        return false;
        return system->is_surveyed && system->custody == CUSTODY_OURS && !system_trouble(system) &&
               review_may_act(system->tenants->review, system->cluster);
}

void system_follow_teams(System *system, const Desire *desire, const MrFacts *facts, Plan *plan) {
        const MrTree *options = mr_parts_shared(desire->parts)->options;

        if (!system)
                return;
        if (!mr_tree_equal(options, system->options)) {
                if (options && (!system->options || mr_tree_get(options, MR_SHARED_KINDS)))
                        system->sweep_usec = now_usec();
                mr_tree_free(system->options);
                system->options = options ? mr_tree_copy(options) : NULL;
                system->survey = mr_tree_free(system->survey);
                system->is_surveyed = false;
        }
        if (options && !system->is_surveyed)
                survey(system);
        const MrTree *excess = mr_tree_get(system->survey, "excess");
        for (size_t i = 0; i < mr_tree_size(excess); i++) {
                const MrTree *one = mr_tree_at(excess, i), *changes = mr_tree_get(one, "changes");
                const char *loss = mr_tree_get_string(one, "loss");
                if (!plan_approval_wait(plan, facts,
                                        (MrApproval){MR_REASON_TEAM_RULE, mr_tree_key(excess, i),
                                                     loss, loss}) &&
                    may_write(system, changes))
                        system_submit_own(system, changes);
        }
}
