#include "inventory.h"

#include <string.h>

#include "base/clock.h"
#include "internal/sharing.h"
#include "internal/tenants.h"
#include "sdk/str.h"
#include "sdk/tenant.h"

/* A node may answer from a copy that lacks the last write, so the write counts for this long. */
#define LAG_USEC UINT64_C(1000000)

static void entry_free(Entry *entry) {
        entry_forget(entry);
        free(entry->own);
        if (entry->usage)
                mr_tree_free(entry->usage->body);
        free(entry->usage);
        if (entry->n_owners > 1)
                free(entry->owners);
        free(entry);
}

void inventory_done(Inventory *inventory) {
        for (size_t i = 0; i < inventory->n; i++)
                entry_free(inventory->entries[i]);
        free(inventory->entries);
        *inventory = (Inventory){};
}

static int compare(const Entry *entry, const char *kind, const char *name) {
        int order = strcmp(entry->kind, kind);

        return order ? order : strcmp(entry->name, name);
}

size_t inventory_place(const Inventory *inventory, const char *kind, const char *name) {
        size_t low = 0, high = inventory->n;

        while (low < high) {
                size_t middle = (low + high) / 2;
                if (compare(inventory->entries[middle], kind, name) < 0)
                        low = middle + 1;
                else
                        high = middle;
        }
        return low;
}

Entry *inventory_need(Inventory *inventory, const char *kind, const char *name) {
        size_t at = inventory_place(inventory, kind, name);

        if (at < inventory->n && compare(inventory->entries[at], kind, name) == 0)
                return inventory->entries[at];
        size_t kind_size = strlen(kind) + 1, name_size = strlen(name) + 1;
        Entry *entry = mr_calloc(1, sizeof(Entry) + kind_size + name_size);
        memcpy(entry->kind, kind, kind_size);
        entry->name = memcpy(entry->kind + kind_size, name, name_size);
        MR_GROW(inventory->entries, inventory->n, inventory->allocated);
        memmove(inventory->entries + at + 1, inventory->entries + at,
                (inventory->n++ - at) * sizeof(Entry *));
        return inventory->entries[at] = entry;
}

size_t inventory_count(const Inventory *inventory, const char *kind) {
        size_t n = 0;

        for (size_t i = inventory_place(inventory, kind, "");
             i < inventory->n && mr_streq(inventory->entries[i]->kind, kind); i++)
                n += inventory->entries[i]->json != NULL;
        return n;
}

static bool is_just_written(const Entry *entry) {
        return entry->written_usec > 0 && now_usec() < entry->written_usec + LAG_USEC;
}

void inventory_trim(Inventory *inventory) {
        size_t n = 0;

        for (size_t i = 0; i < inventory->n; i++) {
                Entry *entry = inventory->entries[i];
                if (entry->json || entry->n_owners > 0 || entry_is_awaited(entry) ||
                    is_just_written(entry))
                        inventory->entries[n++] = entry;
                else
                        entry_free(entry);
        }
        inventory->n = n;
}

bool entry_see(Entry *entry, const MrTree *body) {
        _cleanup_buf_ MrBuf json = {};

        if (is_just_written(entry))
                return false;
        entry->seen_usec = now_usec();
        /* The result of our write is newer than what a lagging node knows. */
        if (entry->written_usec > 0 && mr_tree_get(body, MR_ENTITY_BEHIND))
                return false;
        if (body)
                mr_json_write(body, 0, &json);
        entry->is_imported = false;
        if (!mr_tree_get(body, "error"))
                entry->size = (uint32_t) mr_tree_get_int(body, MR_ENTITY_SIZE, body != NULL);
        if (mr_streq(entry->json, json.data))
                return false;
        free(entry->json);
        entry->json = mr_strdup(json.data);
        if (!body) {
                free(TAKE(entry->revision));
                entry->answer = mr_tree_free(entry->answer);
        }
        return true;
}

/* Clients choose the timestamps of their messages, so a log that has grown counts as written too.
 */
void entry_see_usage(Entry *entry, MrTree *take_body) {
        const uint64_t now = now_usec(), recent = MR_USAGE_SEC * UINT64_C(1000000);
        Usage *usage = entry->usage = entry->usage ?: mr_new(Usage, 1);

        if (!usage->body || now > usage->seen_usec + 2 * recent)
                usage->first_usec = now;
        else if (mr_tree_get(usage->body, "messages") && mr_tree_get(take_body, "messages") &&
                 !mr_tree_equal(mr_tree_get(usage->body, "end"), mr_tree_get(take_body, "end")))
                usage->grown_usec = now;
        if (usage->grown_usec > 0 && now < usage->grown_usec + recent)
                mr_tree_set_bool(take_body, "written", true);
        mr_tree_free(usage->body);
        usage->body = take_body;
        usage->seen_usec = now;
}

void entry_write(Entry *entry, const MrTree *body, const char *revision, const MrTree *answer) {
        entry_forget(entry);
        (void) entry_see(entry, body);
        entry->revision = body ? mr_strdup(revision) : NULL;
        entry->answer = answer ? mr_tree_copy(answer) : NULL;
        entry->written_usec = now_usec();
}

bool entry_is_awaited(const Entry *entry) {
        return entry->own && (entry->own->retry_usec == 0 || now_usec() < entry->own->retry_usec);
}

void entry_forget(Entry *entry) {
        free(TAKE(entry->json));
        free(TAKE(entry->revision));
        entry->answer = mr_tree_free(entry->answer);
        entry->seen_usec = entry->written_usec = 0;
        entry->is_removed = false;
}

MrTree *entry_body(const Entry *entry) {
        MrTree *body = NULL;

        if (!entry->json)
                return NULL;
        /* An unreadable entity must not look like a missing one. */
        if (mr_json_read(entry->json, strlen(entry->json), NULL, &body, NULL) < 0) {
                body = mr_tree_new_map();
                mr_tree_set_string(body, "error", "its description is too large");
        }
        mr_tree_set_string(body, MR_ENTITY_REVISION, entry->revision);
        if (entry->answer)
                mr_tree_set(body, MR_ENTITY_ANSWER, mr_tree_copy(entry->answer));
        return body;
}

Tenant *entry_owner(const Entry *entry, unsigned i) {
        return entry->n_owners > 1 ? entry->owners[i] : entry->owner;
}

/* Sets the owners to the present ones without `gone`, and then `added`. Both may be NULL. */
static void change_owners(Entry *entry, const Tenant *gone, Tenant *added) {
        _cleanup_free_ Tenant **owners = mr_new(Tenant *, entry->n_owners + 1);
        unsigned n = 0;

        for (unsigned i = 0; i < entry->n_owners; i++)
                if (entry_owner(entry, i) != gone)
                        owners[n++] = entry_owner(entry, i);
        if (added)
                owners[n++] = added;
        if (entry->n_owners > 1)
                free(entry->owners);
        entry->n_owners = n;
        if (n > 1)
                entry->owners = TAKE(owners);
        else
                entry->owner = owners[0];
}

void entry_add_owner(Entry *entry, Tenant *tenant) {
        change_owners(entry, NULL, tenant);
}

void entry_remove_owner(Entry *entry, const Tenant *tenant) {
        change_owners(entry, tenant, NULL);
}
