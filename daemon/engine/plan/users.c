/* Gives a cluster the certificates of its users; see reconcile/secrets/users.h. They come from the
 * store, because a user that is paused or refused still has its Secret. */

#include "reconcile/secrets/users.h"

#include <string.h>

#include "crypto/certificate-expiry.h"
#include "model/facts-stored.h"
#include "private.h"
#include "sdk/secret-notes.h"

/* After a new CA the Secrets of all users change, and one pass covers many of them. Reading
 * 10,000 takes half a second, so the delay grows with their number. */
#define REREAD_USEC (2 * SEC)
#define REREAD_PER_USER_USEC 2000

typedef struct Census {
        const Tracked *cluster;
        const MrTree *notes;
        MrTree *groups;
} Census;

static int count_user(void *userdata, const char *ns, const char *secret, const char *key,
                      const void *data, size_t size) {
        const Census *census = userdata;
        char issuer[MR_DIGEST_MAX];

        if (!mr_streq(key, "user.crt"))
                return 0;
        const char *owner = mr_tree_get_string(mr_tree_get(census->notes, secret), MR_OWNER_NOTE);
        const Tracked *user = owner ? cache_get_key(census->cluster->cache, owner) : NULL;
        if (user && user->cluster &&
            !mr_streq(user->cluster, census->cluster->document->resource.name))
                return 0;
        _cleanup_free_ char *chain = mr_strndup(data, size);
        certificate_issuer_digest(chain, issuer);
        /* A forged certificate must not stand for those of another namespace. */
        _cleanup_free_ char *id = mr_strf("%s/%s", ns, issuer),
                            *name = mr_strf("%s/%s", ns, user ? user->name : secret);
        bool is_near = mr_streq(ns, census->cluster->document->resource.ns);
        MrTree *group = mr_tree_need_map(census->groups, id);
        int64_t n = mr_tree_get_int(group, "n", 0);
        mr_tree_set_int(group, "n", n + 1);
        if (n == 0)
                mr_tree_set_string(group, "certificate", chain);
        if (n < USERS_NAMED_MAX)
                mr_tree_append(mr_tree_need_list(group, "names"),
                               mr_tree_new_string(is_near ? mr_below(name, ns) : name));
        return 0;
}

static int count_namespace(Store *store, const Tracked *cluster, const char *ns, MrTree *groups,
                           MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *notes = NULL;

        int r = store_secret_annotations(store, ns, NULL, &notes, err);
        return r < 0 ? r
                     : store_secret_each(store, ns, NULL, count_user,
                                         &(Census){cluster, notes, groups}, err);
}

static uint64_t reread_usec(const MrTree *groups) {
        int64_t n = 0;

        for (size_t i = 0; i < mr_tree_size(groups); i++)
                n += mr_tree_get_int(mr_tree_at(groups, i), "n", 0);
        return REREAD_USEC + (uint64_t) n * REREAD_PER_USER_USEC;
}

static void count_again(const Tracked *cluster) {
        if (cluster->planning->users)
                workqueue_add_after(cluster, reread_usec(cluster->planning->users));
        cluster->planning->users = mr_tree_free(cluster->planning->users);
}

/* The status still names the cluster when that no longer accepts the namespace. */
static void tell_cluster(const Tracked *tenant, const MrTree *status) {
        const char *recorded = mr_tree_get_string(status, MR_TENANT_CLUSTER);

        if (!recorded || !mr_tree_get(status, "secret") || mr_below(recorded, tenant->ns))
                return;
        _cleanup_free_ char *key = mr_strf("%s/%s", tenant->kind->about_kind, recorded);
        Tracked *cluster = cache_get_key(tenant->cache, key);
        PlanState *state = cluster ? TRACKED_STATE(cluster->planning) : NULL;
        if (!state || mr_tree_get(state->namespaces, tenant->ns))
                return;
        state->namespaces = state->namespaces ?: mr_tree_new_map();
        mr_tree_set(state->namespaces, tenant->ns, NULL);
        count_again(cluster);
}

void planner_add_users(const Tracked *tracked, MrFacts *facts) {
        if (tracked->planning)
                facts_store(facts, USERS_FACT, tracked->planning->users);
}

int planner_fill_users(Planner *planner, Tracked *tracked, const Desire *desire, MrFacts *facts,
                       MrError *err) {
        const MrResource *resource = &tracked->document->resource;
        Store *store = planner->args->store;

        /* The last pass of a deleted user must not bring back a namespace without secrets. */
        if (tracked->tenant &&
            (!resource->is_deleted || store_has_secret(store, resource->ns, NULL)))
                tell_cluster(tracked, desire ? desire->status : mr_resource_status(resource));
        if (!desire || mr_facts_stored(facts, USERS_FACT) ||
            !users_are_needed(desire->parts, facts))
                return 0;
        /* A preview has no state of its own. */
        const Tracked *known =
                cache_get(planner->cache, resource->kind->name, resource->ns, resource->name);
        const MrTree *others = known && known->planning ? known->planning->namespaces : NULL;
        _cleanup_(mr_tree_freep) MrTree *groups = mr_tree_new_map();
        int r = count_namespace(store, tracked, resource->ns, groups, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(others); i++)
                r = count_namespace(store, tracked, mr_tree_key(others, i), groups, err);
        if (r < 0)
                return r;
        facts_store(facts, USERS_FACT, groups);
        if (!tracked->instead) {
                PlanState *state = TRACKED_STATE(tracked->planning);
                mr_tree_free(state->users);
                state->users = TAKE(groups);
        }
        return 1;
}

void planner_users_changed(Planner *planner, const char *ns) {
        TRACKED_EACH (tracked, cache_resources(planner->cache)) {
                MrTree *others = tracked->planning ? tracked->planning->namespaces : NULL;
                if (tracked->planning && (mr_streq(tracked->ns, ns) || mr_tree_get(others, ns)))
                        count_again(tracked);
                if (mr_tree_get(others, ns) && !store_has_secret(planner->args->store, ns, NULL))
                        mr_tree_remove(others, ns);
        }
}
