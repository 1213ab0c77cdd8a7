/* Reads and writes the other systems of a resource; see internal/remote.h. */

#include "internal/remote.h"
#include "base/clock.h"
#include "internal/tenant-notes.h"
#include "model/facts-stored.h"
#include "private.h"

/* A large system is read less often, so that it costs at most a twentieth of the time. */
#define INTERVAL_USEC (30 * SEC)
#define INTERVAL_FACTOR 20U

typedef struct Remote {
        ListEntry entry; /* in System.remotes */
        System *system;
        char *name;
        MrTree *access, *request; /* the second one without its access and its changes */
        Link *link;
        MrTree *sent;   /* the query or the changes under way; NULL: none */
        MrTree *result; /* NULL: not read yet */
        char *id, *refused;
        uint64_t sent_usec, due_usec;
        bool needs_read; /* before the next write */
        bool is_fresh;   /* the last read was made for the next pass */
} Remote;

static void remote_free(Remote *remote) {
        list_remove(&remote->entry);
        link_free(remote->link);
        mr_tree_free(remote->access);
        mr_tree_free(remote->request);
        mr_tree_free(remote->sent);
        mr_tree_free(remote->result);
        free(remote->name);
        free(remote->id);
        free(remote->refused);
        free(remote);
}

void system_free_remotes(System *system) {
        LIST_EACH (Remote, remote, &system->remotes)
                remote_free(remote);
}

static const char *text_of(const Remote *remote, const char *key) {
        return mr_tree_get_string(remote->request, key);
}

/* --- reads */

static void on_read(void *userdata, MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer, *old = NULL;
        Remote *remote = userdata;
        const char *kind = text_of(remote, "kind"),
                   *error = mr_tree_get_string(answer, "error")
                                    ?: mr_tree_get_string(mr_tree_get(answer, "errors"), kind);
        MrTree *found = mr_tree_get(mr_tree_get(answer, "found"), kind);
        const uint64_t now = now_usec(), took = error ? 0 : now - remote->sent_usec;

        old = remote->result;
        remote->result = mr_tree_new_map();
        mr_tree_set_string(remote->result, "error", error);
        if (!error && found)
                mr_tree_set(remote->result, "found", mr_tree_share(found));
        free(remote->id);
        remote->id = mr_strdup(mr_tree_get_string(answer, "id"));
        remote->sent = mr_tree_free(remote->sent);
        remote->due_usec = now + INTERVAL_USEC + took * INTERVAL_FACTOR;
        if (remote->needs_read || !mr_tree_equal(old, remote->result))
                workqueue_add(remote->system->cluster, 0, "another system that it reads changed");
        remote->is_fresh = remote->needs_read;
        remote->needs_read = false;
        workqueue_wake(remote->system->tenants->queue);
}

static void fail_read(Remote *remote, const char *why) {
        MrTree *answer = mr_tree_new_map();

        mr_tree_set_string(answer, "error", why);
        on_read(remote, answer);
}

static const System *managed_system(const Remote *remote) {
        const char *key = text_of(remote, "cluster");
        const Tracked *cluster = key ? cache_get_key(remote->system->tenants->cache, key) : NULL;

        return cluster ? cluster->system : NULL;
}

/* Each read opens a new link, so it has the present addresses and credentials. */
static void begin_read(Remote *remote) {
        const System *managed = managed_system(remote);
        const MrTree *access = remote->access ?: managed ? managed->access : NULL;
        _cleanup_error_ MrError err = {};

        remote->link = link_free(remote->link);
        if (!access)
                return fail_read(remote, managed && managed->down
                                                 ? managed->down
                                                 : "the cluster does not answer yet");
        if (link_new(remote->system->tenants->means, access, &remote->link, &err) < 0)
                return fail_read(remote, err.message);
        remote->sent = mr_tree_new_map();
        remote->sent_usec = now_usec();
        mr_tree_set_bool(remote->sent, text_of(remote, "kind"), true);
        link_describe(remote->link, remote->sent, on_read, remote);
}

uint64_t system_next_remote_usec(const System *system) {
        uint64_t next = 0;

        LIST_EACH (Remote, remote, &system->remotes)
                if (!remote->sent)
                        next = earlier_usec(next, remote->due_usec);
        return next;
}

void system_read_remotes(System *system) {
        LIST_EACH (Remote, remote, &system->remotes)
                if (!remote->sent && now_usec() >= remote->due_usec)
                        begin_read(remote);
}

/* --- writes */

static void on_written(void *userdata, MrTree *take_results) {
        _cleanup_(mr_tree_freep) MrTree *results = take_results;
        Remote *remote = userdata;
        const System *system = remote->system;
        const char *refused = NULL;

        MR_TREE_EACH (change, remote->sent) {
                const char *error = mr_tree_get_string(mr_tree_at(results, change_at), "error");
                refused = refused ?: error;
                if (!error)
                        emitter_notice(system->tenants->emitter, system->cluster, "Updated",
                                       mr_tree_get_string(change, "reason"));
        }
        if (!mr_streq(remote->refused, refused))
                workqueue_add(system->cluster, 0, "a write to another system has ended");
        free(remote->refused);
        remote->refused = mr_strdup(refused);
        remote->sent = mr_tree_free(remote->sent);
        /* The brokers need a moment to show the change. */
        if (!refused)
                remote->due_usec = now_usec() + INTERVAL_USEC / 6;
        workqueue_wake(system->tenants->queue);
}

/* A write after an older read could undo what someone has changed since. */
static void begin_write(Remote *remote, const MrTree *changes) {
        const bool is_fresh = remote->is_fresh;

        remote->is_fresh = false;
        if (mr_tree_size(changes) == 0)
                free(TAKE(remote->refused));
        if (mr_tree_size(changes) == 0 || remote->sent || remote->needs_read || !remote->link ||
            !review_may_act(remote->system->tenants->review, remote->system->cluster))
                return;
        remote->needs_read = true;
        if (!is_fresh) {
                remote->due_usec = now_usec();
                return workqueue_wake(remote->system->tenants->queue);
        }
        remote->sent = mr_tree_copy(changes);
        link_change(remote->link, remote->sent, on_written, remote);
}

/* --- passes */

static MrTree *essence_of(const MrTree *request) {
        static const char *const keys[] = {"cluster", "kind", "owned"};
        MrTree *essence = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                mr_tree_set_string(essence, keys[i], mr_tree_get_string(request, keys[i]));
        return essence;
}

static bool is_requested(const Remote *remote, const MrTree *requests) {
        const MrTree *request = mr_tree_get(requests, remote->name);
        _cleanup_(mr_tree_freep) MrTree *essence = essence_of(request);

        return mr_tree_equal(essence, remote->request) &&
               mr_tree_equal(mr_tree_get(request, "access"), remote->access);
}

/* A result of another system, or of other credentials, must not cause a write. */
void system_follow_remotes(System *system, const Desire *desire) {
        const MrTree *requests = mr_parts_notes(desire->parts)->remote;
        _cleanup_(mr_tree_freep) MrTree *known = mr_tree_new_map();
        bool is_same = true;

        LIST_EACH (Remote, remote, &system->remotes)
                if (is_requested(remote, requests))
                        mr_tree_set(known, remote->name, NULL);
                else
                        is_same = false;
        if (is_same)
                LIST_EACH (Remote, remote, &system->remotes)
                        begin_write(remote,
                                    mr_tree_get(mr_tree_get(requests, remote->name), "changes"));
        MR_TREE_EACH (request, requests) {
                if (mr_tree_get(known, mr_tree_key(requests, request_at)))
                        continue;
                const MrTree *access = mr_tree_get(request, "access");
                Remote *remote = mr_new(Remote, 1);
                *remote = (Remote){.system = system,
                                   .name = mr_strdup(mr_tree_key(requests, request_at)),
                                   .access = access ? mr_tree_copy(access) : NULL,
                                   .request = essence_of(request),
                                   .due_usec = now_usec()};
                list_append(&system->remotes, &remote->entry);
                workqueue_wake(system->tenants->queue);
        }
        LIST_EACH (Remote, remote, &system->remotes)
                if (!is_same && !is_requested(remote, requests))
                        remote_free(remote);
}

/* Returns false while a tenant of that system may be missing. A refused one counts too. */
static bool add_owners(const System *system, const char *kind, MrTree *owners) {
        _cleanup_(mr_tree_freep) MrTree *holders = system_holders(system);
        const Inventory *inventory = &system->inventory;

        if (!holders || mr_tree_get(holders, HOLDS_ALL) || system->custody >= CUSTODY_SHARED ||
            tenants_lack_pass(system->tenants, system))
                return false;
        for (size_t i = inventory_place(inventory, kind, "");
             i < inventory->n && mr_streq(inventory->entries[i]->kind, kind); i++)
                if (inventory->entries[i]->n_owners > 0)
                        mr_tree_set_string(owners, inventory->entries[i]->name,
                                           entry_owner(inventory->entries[i], 0)->tracked->key);
        MR_TREE_EACH (holder, holders)
                if (mr_below(mr_tree_key(holders, holder_at), kind))
                        mr_tree_set_string(owners, mr_below(mr_tree_key(holders, holder_at), kind),
                                           mr_tree_string(holder));
        return true;
}

/* A standalone daemon has tenants in a system that no resource runs, so the id counts too. */
static MrTree *owners_of(const Remote *remote) {
        _cleanup_(mr_tree_freep) MrTree *owners = mr_tree_new_map();

        LIST_EACH (System, other, &remote->system->tenants->systems)
                if ((other == managed_system(remote) ||
                     (remote->id && mr_streq(other->id, remote->id))) &&
                    !add_owners(other, text_of(remote, "owned"), owners))
                        return NULL;
        return TAKE(owners);
}

void system_add_remotes(const System *system, MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();

        LIST_EACH (Remote, remote, &system->remotes) {
                if (!remote->result)
                        continue;
                MrTree *result = mr_tree_need_map(all, remote->name),
                       *found = mr_tree_get(remote->result, "found"),
                       *owners = found && text_of(remote, "owned") ? owners_of(remote) : NULL;
                mr_tree_set_string(result, "error", mr_tree_get_string(remote->result, "error"));
                mr_tree_set_string(result, "refused", remote->refused);
                if (found)
                        mr_tree_set(result, "found", mr_tree_share(found));
                if (owners)
                        mr_tree_set(result, "owners", owners);
        }
        if (mr_tree_size(all) > 0)
                facts_store(facts, MR_REMOTE_FACT, all);
}
