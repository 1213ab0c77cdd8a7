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

static int count_user(void *userdata, const char *ns _unused_, const char *secret, const char *key,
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
        MrTree *group = mr_tree_need_map(census->groups, issuer);
        int64_t n = mr_tree_get_int(group, "n", 0);
        mr_tree_set_int(group, "n", n + 1);
        if (n == 0)
                mr_tree_set_string(group, "certificate", chain);
        if (n < USERS_NAMED_MAX)
                mr_tree_append(mr_tree_need_list(group, "names"),
                               mr_tree_new_string(user ? user->name : secret));
        return 0;
}

void planner_add_users(const Tracked *tracked, MrFacts *facts) {
        if (tracked->planning)
                facts_store(facts, USERS_FACT, tracked->planning->users);
}

int planner_fill_users(Planner *planner, Tracked *tracked, const Desire *desire, MrFacts *facts,
                       MrError *err) {
        const char *ns = tracked->document->resource.ns;

        if (!desire || mr_facts_stored(facts, USERS_FACT) ||
            !users_are_needed(desire->parts, facts))
                return 0;
        _cleanup_(mr_tree_freep) MrTree *notes = NULL, *groups = mr_tree_new_map();
        int r = store_secret_annotations(planner->args->store, ns, NULL, &notes, err);
        if (r >= 0)
                r = store_secret_each(planner->args->store, ns, NULL, count_user,
                                      &(Census){tracked, notes, groups}, err);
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

static uint64_t reread_usec(const MrTree *groups) {
        int64_t n = 0;

        for (size_t i = 0; i < mr_tree_size(groups); i++)
                n += mr_tree_get_int(mr_tree_at(groups, i), "n", 0);
        return REREAD_USEC + (uint64_t) n * REREAD_PER_USER_USEC;
}

void planner_users_changed(Planner *planner, const char *ns) {
        TRACKED_EACH (tracked, cache_resources(planner->cache))
                if (tracked->planning && tracked->planning->users && mr_streq(tracked->ns, ns)) {
                        workqueue_add_after(tracked, reread_usec(tracked->planning->users));
                        tracked->planning->users = mr_tree_free(tracked->planning->users);
                }
}
