/* The answers of a running system: they update its inventory and send tenants on. */

#include "base/message-ids.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "private.h"

/* A sweep costs as much as all entities, so a large system is swept less often. */
#define SWEEP_USEC (30 * SEC)
#define SWEEP_EACH_USEC (SEC / 100)
#define SWEEP_SOONEST_USEC (SEC / 2)
#define CREATIONS_AN_ENTRY 50U

void system_wake_unsettled(System *system) {
        const TrackedList *all = cache_tenants(system->tenants->cache);

        TRACKED_EACH (tracked, all)
                if (tracked->tenant->system == system && !tracked->is_settled)
                        workqueue_add(tracked, WORK_READ, "the connection to its cluster changed");
        system_wake_owner(system);
}

static uint64_t sweep_interval(const System *system) {
        uint64_t usec = (uint64_t) system->sweep_ms * 1000;

        if (usec == 0)
                return SWEEP_USEC + system->inventory.n * SWEEP_EACH_USEC;
        return usec < SEC ? SEC : usec;
}

/* Where one request lists everything, sweeps follow a change until its effects have ended. */
static void schedule_sweep(System *system) {
        uint64_t now = now_usec(), usec = sweep_interval(system),
                 soon = SWEEP_SOONEST_USEC + (now - system->changed_usec) / 4;

        if (system->protocol->lists_all)
                system->sweep_usec =
                        earlier_usec(system->sweep_usec, now + (soon < usec ? soon : usec));
        else if (system->sweep_usec == 0)
                system->sweep_usec = now + usec;
}

/* A read that began before a write ended may lack it. */
static bool see(System *system, Entry *entry, const MrTree *body) {
        if (entry->written_usec > system->request_usec || !entry_see(entry, body))
                return false;
        system->changed_usec = now_usec();
        system_wake_owner(system);
        system_survey_soon(system);
        return true;
}

static void resume_owners(const Entry *entry) {
        for (unsigned i = 0; i < entry->n_owners; i++)
                workqueue_add(entry_owner(entry, i)->tracked, 0, "its entity changed");
}

static void read_failed(System *system, const char *error) {
        bool is_new = !system->error;

        free(system->error);
        system->error = mr_strf("the cluster cannot be read: %s", error);
        /* The resource of a cluster reports its outages itself. */
        if (is_new && !system->cluster)
                log_warning(NULL, NULL, "Standalone: %s", system->error);
        system->is_link_outdated = true;
        system->sweep_usec = now_usec() + backoff_usec(++system->failures);
        system_wake_owner(system);
}

/* Nothing that is known holds for another cluster behind the same address. */
static void note_id(System *system, const char *id) {
        if (mr_streq(system->id, id))
                return;
        for (size_t i = 0; system->id && i < system->inventory.n; i++) {
                entry_forget(system->inventory.entries[i]);
                entry_wake_owners(system->inventory.entries[i]);
        }
        free(system->id);
        system->id = mr_strdup(id);
}

/* `found` NULL: the kind could not be read. */
static void see_named(System *system, const char *kind, const MrTree *names, const MrTree *found,
                      const char *error) {
        _cleanup_(mr_tree_freep) MrTree *failure = mr_tree_new_map();

        mr_tree_set_string(failure, "error", error ? error : "the cluster did not describe it");
        for (size_t i = 0; i < mr_tree_size(names); i++) {
                const char *name = mr_tree_key(names, i);
                Entry *entry = inventory_need(&system->inventory, kind, name);
                /* A preview or a second owner may be the first to see a change. */
                if (see(system, entry, found ? mr_tree_get(found, name) : failure))
                        resume_owners(entry);
        }
}

static void see_all(System *system, const char *kind, const MrTree *found) {
        Inventory *inventory = &system->inventory;

        for (size_t i = 0; i < mr_tree_size(found); i++)
                (void) inventory_need(inventory, kind, mr_tree_key(found, i));
        for (size_t i = inventory_place(inventory, kind, "");
             i < inventory->n && mr_streq(inventory->entries[i]->kind, kind); i++) {
                Entry *entry = inventory->entries[i];
                if (!see(system, entry, mr_tree_get(found, entry->name)))
                        continue;
                /* Otherwise the list may lag, and the owners read by name before they act. */
                if (system->protocol->lists_all)
                        resume_owners(entry);
                else
                        entry_wake_owners(entry);
        }
        system->tenants->n_handled += mr_tree_size(found);
        inventory_trim(inventory);
        system->has_new_strays = true;
        if (mr_tree_get(system->swept, kind))
                return;
        mr_tree_set(system->swept, kind, NULL);
        system_survey_soon(system);
        system_wake_limited(system);
}

static void see_usage(System *system, const MrTree *names, const MrTree *found, const char *error) {
        for (size_t i = 0; i < mr_tree_size(names); i++) {
                const MrTree *seen = mr_tree_get(found, mr_tree_key(names, i));
                MrTree *body = seen ? mr_tree_copy(seen) : mr_tree_new_map();
                if (!seen)
                        mr_tree_set_string(body, "error",
                                           error ?: "the cluster did not describe it");
                entry_see_usage(inventory_need(&system->inventory, system->ops->data_entity,
                                               mr_tree_key(names, i)),
                                body);
        }
}

void system_described(void *userdata, MrTree *take_result) {
        System *system = userdata;
        _cleanup_(mr_tree_freep) MrTree *result = take_result, *query = TAKE(system->request);

        tenant_release_all(&system->reading, 0, "the read of its entities has ended");
        workqueue_wake(system->tenants->queue);
        if (mr_tree_get(result, "error")) {
                read_failed(system, mr_tree_get_string(result, "error"));
                return;
        }
        if (system->error)
                system_wake_unsettled(system);
        else if (!system->is_listed)
                system_wake_owner(system);
        system->is_listed = true;
        free(TAKE(system->error));
        system->failures = 0;
        note_id(system, mr_tree_get_string(result, "id"));
        for (size_t i = 0; i < mr_tree_size(query); i++) {
                const char *kind = mr_tree_key(query, i);
                const MrTree *found = mr_tree_get(mr_tree_get(result, "found"), kind);
                const char *error = mr_tree_get_string(mr_tree_get(result, "errors"), kind);
                bool is_named = mr_tree_type(mr_tree_at(query, i)) == MR_TREE_MAP;
                if (mr_streq(kind, MR_USAGE)) {
                        see_usage(system, mr_tree_at(query, i), found, error);
                        continue;
                }
                if (found)
                        system_note_disabled(system, kind,
                                             mr_tree_get(mr_tree_get(result, MR_DISABLED), kind),
                                             !is_named);
                if (found && !is_named && mr_streq(kind, system->watched_kind))
                        system_wake_owner(system);
                if (found && (!is_named || system->protocol->lists_all))
                        see_all(system, kind, found);
                if (is_named)
                        see_named(system, kind, mr_tree_at(query, i), found, error);
        }
        schedule_sweep(system);
}

/* --- changes */

static bool is_declined(const MrTree *result) {
        return !mr_tree_get(result, "found") && mr_tree_get(result, MR_ENTITY_ANSWER);
}

static bool is_created(const MrTree *change, const MrTree *result) {
        return !mr_tree_get(change, "found") && !mr_tree_get(result, "error") &&
               !is_declined(result);
}

/* The journal drops messages after a flood, errors too. So many creations share their entries.
 * Returns whether they were logged here. */
static bool log_creations(const Write *write, const MrTree *results) {
        const Tracked *cluster = write->system->cluster;
        _cleanup_buf_ MrBuf names = {};
        size_t n = mr_tree_size(results), n_created = 0;

        if (write->tenants.n <= TENANTS_MANY)
                return false;
        for (size_t i = 0; i < n; i++) {
                const MrTree *change = mr_tree_at(write->changes, i);
                if (is_created(change, mr_tree_at(results, i)) && !mr_tree_get(change, "own"))
                        mr_buf_printf(&names, "%s%s", n_created++ > 0 ? ", " : "",
                                      mr_tree_get_string(change, "subject"));
                if (n_created < CREATIONS_AN_ENTRY && (n_created == 0 || i + 1 < n))
                        continue;
                log_info(&(LogScope){.station = "apply"}, MSG_PART_APPLIED, "%s: create %s",
                         cluster ? cluster->key : "Standalone", mr_buf_text(&names));
                mr_buf_clear(&names);
                n_created = 0;
        }
        return true;
}

/* Records a step that succeeded, or adds its error. */
static void report_change(Tenants *tenants, const Tracked *tracked, const MrTree *change,
                          const MrTree *result, bool is_logged, MrBuf *errors) {
        const char *error = mr_tree_get_string(result, "error");
        Step step = {
                .verb = !mr_tree_get(change, "found")   ? MR_VERB_CREATE
                        : mr_tree_get(change, "wanted") ? MR_VERB_UPDATE
                                                        : MR_VERB_REMOVE,
                .subject = mr_tree_get_string(change, "subject"),
                .reason = mr_tree_get_string(change, "reason"),
        };

        if (error) {
                mr_buf_printf(errors, "%s%s: %s", errors->size > 0 ? "; " : "", step.subject,
                              error);
                return;
        }
        emitter_step(tenants->emitter, is_logged ? NULL : tracked, &step);
}

/* A failed change may be partly applied, so its entity is unknown until it is read again. After
 * an invalid change the entry stays for comparison: otherwise each sweep would see a difference
 * and cause a retry. */
static void note_change(System *system, const MrTree *change, const MrTree *result) {
        Entry *entry = system_entry(system, change);
        _cleanup_buf_ MrBuf error = {};

        if (mr_tree_get(change, "found") && !mr_tree_get(result, "error"))
                system_note_written(system, entry->kind, entry->name);
        if (mr_tree_get_bool(result, "invalid", false))
                entry->written_usec = 0;
        else if (mr_tree_get(result, "error"))
                entry_forget(entry);
        else
                entry_write(entry, mr_tree_get(result, "found"),
                            mr_tree_get_string(mr_tree_get(change, "wanted"), MR_ENTITY_REVISION),
                            mr_tree_get(result, MR_ENTITY_ANSWER));
        entry->is_removed = !mr_tree_get(change, "wanted") && !mr_tree_get(result, "error");
        system_survey_soon(system);
        if (mr_tree_get(change, "own")) {
                report_change(system->tenants, system->cluster, change, result, false, &error);
                entry_wake_owners(entry);
        }
        if (error.size > 0 && !(entry->own && mr_streq(entry->own->error, error.data)))
                emitter_warning(system->tenants->emitter, system->cluster, "Failed",
                                mr_buf_text(&error));
        system_end_own(system, change, error.data);
}

/* A deletion that can never succeed would block the deletion of the namespace. */
static bool lets_go(Tenant *tenant, const MrTree *change, const MrTree *result) {
        if (!tenant->is_deleted || !mr_tree_get_bool(result, "kept", false))
                return false;
        _cleanup_free_ char *text =
                mr_strf("%s stays in the cluster, which forbids its deletion: %s",
                        mr_tree_get_string(change, "subject"), mr_tree_get_string(result, "error"));
        emitter_warning(tenant->tenants->emitter, tenant->tracked, "NotDeleted", text);
        tenant->is_kept = true;
        return true;
}

static void report_changes(Tenant *tenant, const MrTree *changes, const MrTree *results,
                           bool are_creations_logged) {
        _cleanup_buf_ MrBuf errors = {};
        bool may_pass = false;

        for (size_t i = tenant->first; i < tenant->first + tenant->count; i++) {
                const MrTree *change = mr_tree_at(changes, i), *result = mr_tree_at(results, i);
                if (!lets_go(tenant, change, result) && !is_declined(result))
                        report_change(tenant->tenants, tenant->tracked, change, result,
                                      are_creations_logged && is_created(change, result), &errors);
                may_pass |=
                        mr_tree_get(result, "error") && !mr_tree_get_bool(result, "invalid", false);
        }
        tenant_written(tenant, errors.data, errors.size > 0 && !may_pass);
}

void system_changed(void *userdata, MrTree *take_results) {
        Write *write = userdata;
        System *system = write->system;
        _cleanup_(mr_tree_freep) MrTree *results = take_results;

        for (size_t i = 0; i < mr_tree_size(write->changes); i++)
                note_change(system, mr_tree_at(write->changes, i), mr_tree_at(results, i));
        bool are_logged = log_creations(write, results);
        while (write->tenants.first)
                report_changes(LIST_ITEM(Tenant, entry, write->tenants.first), write->changes,
                               results, are_logged);
        write_free(write);
        system->changed_usec = now_usec();
        if (system->protocol->lists_all)
                schedule_sweep(system);
        workqueue_wake(system->tenants->queue);
}
