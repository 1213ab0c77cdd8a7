/* Which tenant owns which entity, and the view of its system that a tenant is planned with. */

#include <stdio.h>
#include <string.h>

#include "internal/passwords.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "model/annotation-table.h"
#include "model/annotations.h"
#include "model/facts.h"
#include "private.h"
#include "sdk/no-cluster.h"

/* A preview reads entities again that are older than this. */
#define FRESH_USEC (10 * SEC)

void entry_wake_owners(const Entry *entry) {
        for (unsigned i = 0; i < entry->n_owners; i++)
                workqueue_add(entry_owner(entry, i)->tracked, WORK_READ,
                              "its entity or the owners of that changed");
}

/* Fills `ret`, which has room for MR_OWNED_MAX. The names in the result are not valid. */
static MrOwnership entries_of(System *system, const MrResource *resource, Entry **ret) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        if (!system)
                return (MrOwnership){};
        MrOwnership ownership = tenant_ownership(
                registry_operand_of(system->tenants->args->registry, resource->kind),
                system_resource(system), resource, arena);
        if (!system->cluster && standalone_limits(system->tenants, resource->ns))
                ownership.unmanaged = UINT8_MAX;
        for (size_t i = 0; i < ownership.owned.n; i++)
                ret[i] = inventory_need(&system->inventory, ownership.owned.items[i].kind,
                                        ownership.owned.items[i].name);
        return ownership;
}

void tenant_unindex(Tenant *tenant) {
        tenant_set_note(tenant, NULL);
        tenant_set_revoked(tenant, NULL);
        tenant->has_noted = false;
        if (tenant->needs)
                tenant_tell_cluster(tenant);
        for (size_t i = 0; i < tenant->n_entries; i++) {
                entry_remove_owner(tenant->entries[i], tenant);
                entry_wake_owners(tenant->entries[i]);
        }
        free(TAKE(tenant->entries));
        tenant->n_entries = 0;
        if (tenant->system && tenant->system->scout == tenant)
                tenant->system->scout = NULL;
        system_survey_soon(tenant->system);
        system_count_unaccepted_soon(tenant);
        tenant->system = NULL;
}

static void note_rank(Tenant *tenant, const MrResource *resource) {
        const char *created =
                mr_tree_get_string(mr_tree_get(resource->tree, "metadata"), "creationTimestamp");

        (void) snprintf(tenant->created, sizeof(tenant->created), "%s", created ? created : "");
        tenant->has_status = mr_resource_status(resource);
        tenant->is_certified = mr_tree_find(mr_resource_status(resource),
                                            STATUS_MANAGES "." MR_CERTIFIED_NAME, false);
        tenant->has_lost = mr_streq(resource_last_reason(resource), MR_REASON_CONFLICT);
        tenant->needs_usage =
                resource->is_deleted &&
                !mr_matches(mr_pairs_get(&resource->annotations, ANNOTATION_CONFIRM) ?: "",
                            "true|false");
        free(tenant->tracked->cluster);
        tenant->tracked->cluster =
                mr_strdup(mr_pairs_get(&resource->labels, tenant->tracked->kind->about_label));
}

static void note_ownership(Tenant *tenant, const MrOwnership *ownership) {
        const bool differs = tenant->only_read != ownership->only_read ||
                             tenant->unmanaged != ownership->unmanaged;

        if (differs || tenant->recorded != ownership->recorded)
                system_survey_soon(tenant->system);
        tenant->recorded = ownership->recorded;
        tenant->is_of_team = ownership->is_of_team;
        tenant->only_read = ownership->only_read;
        tenant->unmanaged = ownership->unmanaged;
        for (size_t i = 0; differs && i < tenant->n_entries; i++)
                if (tenant->entries[i]->n_owners > 1)
                        entry_wake_owners(tenant->entries[i]);
}

/* A tenant that has lost its cluster still keeps its entities from being pruned or imported. */
bool tenant_index(Tenant *tenant) {
        const MrResource *resource = &tenant->tracked->document->resource;
        System *home = system_of_tenant(tenant->tenants, resource),
               *system = home ?: system_of_former(tenant->tenants, resource);
        Entry *entries[MR_OWNED_MAX];
        const MrOwnership ownership = entries_of(system, resource, entries);
        const bool is_passive = ownership.owned.is_passive || system != home;
        const size_t n = ownership.owned.n;

        note_rank(tenant, resource);
        note_ownership(tenant, &ownership);
        if (system == tenant->system && n == tenant->n_entries &&
            (n == 0 || memcmp(entries, tenant->entries, n * sizeof(Entry *)) == 0) &&
            is_passive == tenant->is_passive && resource->is_deleted == tenant->is_deleted)
                return false;
        tenant_unindex(tenant);
        tenant->system = system;
        tenant->is_passive = is_passive;
        tenant->reserved = 0;
        system_survey_soon(system);
        system_count_unaccepted_soon(tenant);
        tenant->is_deleted = resource->is_deleted;
        if (tenant->needs)
                tenant_tell_cluster(tenant);

        tenant->entries = mr_new(Entry *, n);
        for (size_t i = 0; i < n; i++) {
                tenant->entries[tenant->n_entries++] = entries[i];
                entry_wake_owners(entries[i]);
                entry_add_owner(entries[i], tenant);
        }
        return true;
}

Entry *tenant_data_entry(const Tenant *tenant) {
        for (size_t i = 0; i < tenant->n_entries; i++)
                if (mr_streq(tenant->entries[i]->kind, tenant->system->ops->data_entity))
                        return tenant->entries[i];
        return NULL;
}

static bool has_in_mask(const Tenant *tenant, unsigned mask, const Entry *entry) {
        for (size_t i = 0; i < tenant->n_entries; i++)
                if (tenant->entries[i] == entry)
                        return mask & 1U << i;
        return false;
}

/* The older resource wins. Times have whole seconds, so a tie goes to the last winner. A team's old
 * resource gains nothing by changing its name. */
static bool ranks_before(const Tenant *a, const Tenant *b, const Entry *entry) {
        const int lateness =
                          has_in_mask(a, a->unmanaged, entry) - has_in_mask(b, b->unmanaged, entry),
                  order = lateness ?: strcmp(a->created, b->created);

        if (a->is_deleted != b->is_deleted && (a->is_deleted ? a : b)->is_certified)
                return a->is_deleted;
        /* Data passes to a team, but a team must not keep a right from being revoked. */
        if (a->is_deleted != b->is_deleted &&
            (lateness == 0 || mr_streq(entry->kind, a->system->ops->data_entity)))
                return b->is_deleted;
        return order != 0 ? order < 0 : b->has_lost && !a->has_lost;
}

/* NULL: no tenant manages it. */
static const Tenant *manager_of(const Entry *entry) {
        const Tenant *best = NULL;

        for (unsigned i = 0; i < entry->n_owners; i++) {
                const Tenant *one = entry_owner(entry, i);
                if (!one->is_passive && !has_in_mask(one, one->only_read, entry) &&
                    (!best || ranks_before(one, best, entry)))
                        best = one;
        }
        return best;
}

const char *entry_namespace(const Entry *entry) {
        const Tenant *manager = manager_of(entry);

        if (manager && !has_in_mask(manager, manager->unmanaged, entry))
                return manager->tracked->ns;
        for (unsigned i = 0; i < entry->n_owners; i++)
                if (has_in_mask(entry_owner(entry, i), entry_owner(entry, i)->recorded, entry))
                        return entry_owner(entry, i)->tracked->ns;
        return NULL;
}

/* Who gets the data of a tenant whose deletion is only previewed, or NULL. */
static const Tenant *heir_of(const Entry *entry, const Tenant *leaving) {
        for (unsigned i = 0; i < entry->n_owners; i++) {
                const Tenant *one = entry_owner(entry, i);
                if (one != leaving && !one->is_passive && !one->is_deleted)
                        return one;
        }
        return NULL;
}

/* A cluster can be down for long, and until then no resource of this name can be created. */
static MrTree *why_deletion_waits(const System *system, const Tracked *tracked) {
        const MrAnnotation *row =
                registry_annotation(system->tenants->args->registry, "strimzi.io/managed");
        _cleanup_free_ char *text =
                mr_strf("%s, so %s, run 'millctl annotate -n %s %s %s %s=false'", system->down,
                        tracked->document && mr_tenant_is_leaving(&tracked->document->resource)
                                ? "the change of the label waits; to leave the access there"
                                : "the deletion waits; to delete only the resource",
                        tracked->ns, tracked->kind->plural, tracked->name,
                        row && registry_annotation_is_for(row, tracked->kind) ? row->key
                                                                              : ANNOTATION_CONFIRM);

        return mr_tree_new_string(text);
}

static MrTree *view_of_entry(const System *system, const Entry *entry, const Tenant *tenant,
                             bool is_deleted) {
        _cleanup_(mr_tree_freep) MrTree *body = entry_body(entry);
        const char *error = mr_tree_get_string(body, "error");
        const Tenant *heir = is_deleted && tenant && !tenant->is_deleted &&
                                             mr_streq(entry->kind, system->ops->data_entity)
                                     ? heir_of(entry, tenant)
                                     : NULL,
                     *manager = heir ?: manager_of(entry);
        MrTree *view = mr_tree_new_map();

        if (manager && manager != tenant)
                mr_tree_set_string(view, "owner", manager->tracked->key);
        mr_tree_set_bool(view, MR_ENTITY_REMOVED, entry->is_removed);
        /* The system has declined to write it. */
        if (!body && entry->answer)
                mr_tree_set(view, MR_ENTITY_ANSWER, mr_tree_copy(entry->answer));
        if (system->custody >= CUSTODY_MOVING)
                mr_tree_set_string(view, "unknown",
                                   system->left_alone
                                           ?: "it is left alone until millrace has adopted all "
                                              "nodes of its cluster");
        else if (system->down && tenant && tenant->is_deleted)
                mr_tree_set(view, "unknown", why_deletion_waits(system, tenant->tracked));
        else if (system_trouble(system) || error)
                mr_tree_set_string(view, "unknown",
                                   system_trouble(system) ? system_trouble(system) : error);
        else if (entry->seen_usec == 0)
                mr_tree_set_string(view, "unknown", "the cluster has not been read yet");
        else if (body)
                mr_tree_set(view, "found", TAKE(body));
        if (is_deleted && entry->usage)
                mr_tree_set(view, MR_USAGE, mr_tree_share(entry->usage->body));
        if (mr_tree_get(system->disabled, entry->kind))
                mr_tree_set_bool(view, MR_DISABLED, true);
        if (mr_tree_get(body, MR_ENTITY_BEHIND))
                mr_tree_set_bool(view, MR_ENTITY_BEHIND, true);
        return view;
}

/* A resource whose deletion was declined sees no entities, so it leaves without removing any.
 * So does one whose cluster millrace does not run. */
static bool abandons_entities(const System *system, const MrResource *resource,
                              const Tracked *known) {
        return resource->is_deleted &&
               ((known && known->tenant->is_kept) || system->custody == CUSTODY_FOREIGN ||
                mr_streq(mr_pairs_get(&resource->annotations, ANNOTATION_CONFIRM), "false"));
}

void tenant_add_facts(Tenants *tenants, const MrResource *resource, MrFacts *facts) {
        const Tracked *known =
                cache_get(tenants->cache, resource->kind->name, resource->ns, resource->name);
        System *system = system_of_tenant(tenants, resource);
        Entry *entries[MR_OWNED_MAX];

        if (!system) {
                _cleanup_free_ char *why = tenant_why_homeless(tenants, resource);
                if (why)
                        facts_remember(facts, MR_NO_CLUSTER_FACT, why);
                return;
        }
        const bool abandons = abandons_entities(system, resource, known);
        size_t n = abandons ? 0 : entries_of(system, resource, entries).owned.n;
        const MrResource *cluster = system_resource(system);
        _cleanup_free_ char *limited = cluster ? NULL : standalone_why_limited(tenants, resource);
        if (limited)
                facts_remember(facts, MR_UNNAMED_FACT, limited);
        MrTree *view = mr_tree_new_map();
        mr_tree_set_string(view, "id", system->id);
        mr_tree_set_bool(view, "read_only", known && known->tenant->is_read_only);
        mr_tree_set_string(view, "common_name", standalone_common_name(system));
        if (abandons)
                mr_tree_set_bool(view, MR_ABANDONS, true);
        if (!resource->is_deleted && mr_tree_size(system_revoked(system)) > 0)
                mr_tree_set(view, MR_REVOKED, mr_tree_share(system->revoked));
        if (!resource->is_deleted && mr_tree_size(system_record(system)) > 0)
                mr_tree_set(view, MR_REVOKED_RECORD, mr_tree_share(system->record));
        if (system->defaults)
                mr_tree_set(view, MR_DEFAULTS, mr_tree_copy(system->defaults));
        if (system->notice)
                mr_tree_set(view, MR_NOTICE, mr_tree_share(system->notice));
        if (!cluster)
                mr_tree_remove(
                        mr_tree_set(view, "standalone", mr_tree_copy(tenants->args->standalone)),
                        "password");
        else if (!mr_streq(cluster->ns, resource->ns)) /* it comes before a namesake here */
                facts_add_resource(facts, cluster);
        for (size_t i = 0; i < n; i++) {
                _cleanup_free_ char *key = mr_strf("%s/%s", entries[i]->kind, entries[i]->name);
                mr_tree_set(mr_tree_need_map(view, "entities"), key,
                            view_of_entry(system, entries[i], known ? known->tenant : NULL,
                                          resource->is_deleted));
                const char *user = mr_streq(entries[i]->kind, system->ops->data_entity)
                                           ? entry_user(system, entries[i])
                                           : NULL;
                if (user)
                        facts_remember(facts, MR_STATE_USER_FACT, user);
        }
        facts_take_system(facts, view);
        facts_set_listing(facts, system_listing(system));
}

static bool is_recent(uint64_t usec) {
        return usec > 0 && now_usec() <= usec + FRESH_USEC;
}

bool tenant_look_again(Tenants *tenants, const MrResource *resource) {
        System *system = system_of_tenant(tenants, resource);
        Entry *entries[MR_OWNED_MAX];
        size_t n = entries_of(system, resource, entries).owned.n;
        bool is_fresh = true;

        for (size_t i = 0; i < n && !system_trouble(system); i++) {
                const Entry *entry = entries[i];
                const bool needs_usage =
                        resource->is_deleted && mr_streq(entry->kind, system->ops->data_entity);
                if (is_recent(entry->seen_usec) &&
                    (!needs_usage || (entry->usage && is_recent(entry->usage->seen_usec))))
                        continue;
                system_request(system, entry->kind, entry->name);
                if (needs_usage)
                        system_request(system, MR_USAGE, entry->name);
                is_fresh = false;
        }
        return is_fresh;
}
