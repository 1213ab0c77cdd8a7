/* The handlers of the local API that approve and withdraw. */

#include <errno.h>
#include <string.h>

#include "private.h"

static int find(Engine *engine, const char *kind, const char *ns, const char *name, Tracked **ret,
                MrError *err) {
        if (observer_waits_for(engine->observer))
                return mr_fail(err, MR_INVALID, NULL,
                               "this replica stands by for %s; give the command there",
                               observer_waits_for(engine->observer));
        *ret = cache_get(engine->cache, kind, ns, name);
        if (*ret)
                return 0;
        (void) mr_fail(err, MR_INVALID, NULL, "there is no %s %s/%s", kind, ns, name);
        return -ENOENT;
}

/* The caller frees it. */
static MrTree *stored_status(Engine *engine, const Tracked *tracked) {
        _cleanup_resource_ StoreResource stored = {};

        status_flush(engine->writer, tracked);
        (void) store_get_key(engine->args.store, tracked->key, &stored, NULL);
        const MrTree *status = mr_tree_get(stored.tree, "status");
        return status ? mr_tree_copy(status) : mr_tree_new_map();
}

static int save(Engine *engine, Tracked *tracked, const MrTree *status, MrError *err) {
        int r = store_update_status(engine->args.store, tracked->kind->name, tracked->ns,
                                    tracked->name, status, 0, err);
        if (r < 0)
                return r;
        workqueue_reset_backoff(tracked);
        workqueue_add(tracked, tracked->tenant ? WORK_READ : WORK_OBSERVE, "an approval changed");
        return 0;
}

static int fail_unlisted(const Tracked *tracked, const char *token, MrError *err) {
        return mr_fail(
                err, MR_INVALID, NULL,
                "%s has no approval with the token %.32s; 'millctl list approvals' shows them",
                tracked->key, token);
}

int engine_approve(Engine *engine, const char *kind, const char *ns, const char *name,
                   const char *token, MrError *err) {
        Tracked *tracked = NULL;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *status = stored_status(engine, tracked);
        if (!approvals_grant(status, token))
                return fail_unlisted(tracked, token, err);
        r = save(engine, tracked, status, err);
        if (r >= 0)
                log_notice(NULL, NULL, "%s: a user has approved: %s", tracked->key,
                           mr_tree_get_string(mr_tree_element(mr_tree_get(status, MR_APPROVALS_KEY),
                                                              "token", token),
                                              "loss"));
        return r;
}

/* The status lags behind the annotation while the running system cannot be read. */
static bool is_approved(Engine *engine, const Tracked *tracked, const MrTree *entry) {
        _cleanup_resource_ StoreResource stored = {};

        (void) store_get_key(engine->args.store, tracked->key, &stored, NULL);
        const char *given = mr_tree_get_string(
                           mr_tree_find(stored.tree, "metadata.annotations", false),
                           MR_APPROVE_ANNOTATION),
                   *token = mr_tree_get_string(entry, "token");
        return token && (!approval_is_open(entry) || (given && strstr(given, token)));
}

/* A NULL `token` means all that are approved. */
static int withdraw_approvals(Engine *engine, Tracked *tracked, const char *token,
                              MrTree *withdrawn, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *status = stored_status(engine, tracked),
                                        *before = mr_tree_copy(status);
        const MrTree *list = mr_tree_get(before, MR_APPROVALS_KEY);

        if (token && !mr_tree_element(list, "token", token))
                return fail_unlisted(tracked, token, err);
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *own = mr_tree_get_string(mr_tree_at(list, i), "token");
                if (token ? !mr_streq(own, token)
                          : !is_approved(engine, tracked, mr_tree_at(list, i)))
                        continue;
                (void) approvals_withdraw(status, own);
                mr_tree_set_string(mr_tree_append(withdrawn, mr_tree_new_map()), "token", own);
        }
        return mr_tree_equal(status, before) ? 0 : save(engine, tracked, status, err);
}

/* One node whose request must stay does not keep those of the others. */
static int withdraw_requests(Engine *engine, const Tracked *tracked, MrTree *withdrawn,
                             MrError *err) {
        int result = 0;

        MR_EACH (node, *tracked_nodes(tracked)) {
                int r = requests_withdraw(engine->requests, tracked->ns, node->name, withdrawn,
                                          result < 0 ? NULL : err);
                result = result < 0 ? result : r;
        }
        return result;
}

int engine_withdraw(Engine *engine, const char *ns, const MrTree *what, MrTree **ret,
                    MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *withdrawn = mr_tree_new_list();
        const char *node = mr_tree_get_string(what, "node"),
                   *token = mr_tree_get_string(what, "token");
        Tracked *tracked = NULL;

        int r = node ? requests_withdraw(engine->requests, ns, node, withdrawn, err)
                     : find(engine, mr_tree_get_string(what, "kind"), ns,
                            mr_tree_get_string(what, "name"), &tracked, err);
        if (r >= 0 && tracked)
                r = withdraw_approvals(engine, tracked, token, withdrawn, err);
        if (r >= 0 && tracked && !token)
                r = withdraw_requests(engine, tracked, withdrawn, err);
        if (r < 0)
                return r;
        if (mr_tree_size(withdrawn) == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "%.320s has no request or approval to withdraw; see 'millctl plan'",
                               tracked ? tracked->key : node);
        *ret = TAKE(withdrawn);
        return 0;
}

void engine_list_approvals(Engine *engine, Tracked *tracked, const Desire *desire,
                           const MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *status = stored_status(engine, tracked);

        planner_record_approvals(tracked, desire, NULL, facts, status);
        (void) store_update_status(engine->args.store, tracked->kind->name, tracked->ns,
                                   tracked->name, status, 0, NULL);
}
