/* Watches what a pass looks up: data on the platform, and other resources. */

#include <string.h>

#include "internal/certificates.h"
#include "internal/tenant-notes.h"
#include "private.h"
#include "reconcile/transfer/take-over/take-over.h"

static bool is_made_here(const Desire *desire, const char *ns, const char *name) {
        const MrManifest *map =
                desire ? mr_manifests_find(desire->wanted, "ConfigMap", ns, name) : NULL;

        return (desire && (mr_manifests_find(desire->wanted, "Secret", ns, name) ||
                           mr_streq(mr_parts_notes(desire->parts)->withheld_secret, name))) ||
               (map && map->carrier == MR_CARRIER_PLATFORM);
}

/* Returns whether it is a secret of a lent CA. The platform knows that under its own name. */
static bool add_lent(const Tracked *tracked, const MrFacts *facts, const char *secret,
                     MrTree *names) {
        const MrResource *cluster = planner_lender(tracked, facts, secret);

        if (cluster && (!facts_is_made(facts, secret) || facts_is_written(facts, secret))) {
                _cleanup_free_ char *key =
                        mr_resource_key("Secret", cluster->ns, strchr(secret, MR_LENT_MARK) + 1);
                mr_tree_set(names, key, mr_tree_new_null());
        }
        return cluster;
}

/* Keeps the previous dependencies while the new list is incomplete. */
static MrTree *needed(const Tracked *tracked, const MrFacts *facts, const Desire *desire,
                      bool is_all) {
        const MrPairs *lookups = facts_lookups(facts);
        const char *ns = tracked->document->resource.ns;
        MrTree *names = tracked->followed && !(desire && is_all) ? mr_tree_copy(tracked->followed)
                                                                 : mr_tree_new_map();

        for (size_t i = 0; i < lookups->n; i++) {
                const char *kind = lookups->items[i].value;
                const char *name = lookups->items[i].key + strlen(kind) + 1;
                if (add_lent(tracked, facts, name, names))
                        continue;
                _cleanup_free_ char *key = mr_resource_key(kind, ns, name);
                if (mr_streq(kind, "Secret") &&
                    take_over_has_secret(&tracked->document->resource, facts, name))
                        mr_tree_remove(names, key);
                else if (!is_made_here(desire && desire->dropped ? desire->dropped : desire, ns,
                                       name))
                        mr_tree_set(names, key, mr_tree_new_null());
        }
        for (size_t i = 0; i < mr_tree_size(tracked->secrets); i++)
                (void) add_lent(tracked, facts, mr_tree_key(tracked->secrets, i), names);
        return names;
}

static int send_followed(Planner *planner, const Tracked *tracked, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrStrings names = {};

        for (size_t i = 0; i < mr_tree_size(tracked->followed); i++)
                mr_strings_add(arena, &names, mr_tree_key(tracked->followed, i));
        return planner->args->platform->platform->follow(observer_platform(planner->observer),
                                                         tracked->key, &names, err);
}

/* Whether `other` is the resource itself, or one of its members or tasks. */
static bool is_own(const Tracked *whose, const Tracked *other) {
        return mr_streq(other->key, whose->key) ||
               (other->kind &&
                mr_streq(other->kind->owner_kind, whose->document->resource.kind->name) &&
                mr_streq(other->ns, whose->ns) && mr_streq(other->cluster, whose->name));
}

/* Tenants are too many to be queued for each status of their cluster. */
static void note_read(const Planner *planner, Tracked *tracked, const MrFacts *facts) {
        const MrPairs *read = facts_read_resources(facts);

        if (tracked_is_tenant(tracked) || tracked->instead)
                return;
        PlanState *state = TRACKED_STATE(tracked->planning);
        mr_tree_free(state->read);
        state->read = mr_tree_new_map();
        for (size_t i = 0; i < read->n; i++) {
                const char *kind = read->items[i].value;
                _cleanup_free_ char *key =
                        mr_resource_key(kind, tracked->ns, read->items[i].key + strlen(kind) + 1);
                const Tracked *other = cache_get_key(planner->cache, key);
                if (!other || !is_own(tracked, other))
                        mr_tree_set(state->read, key, NULL);
        }
}

int planner_follow(Planner *planner, Tracked *tracked, const MrFacts *facts, const Desire *desire,
                   bool is_all, MrError *err) {
        MrTree *names = needed(tracked, facts, desire, is_all);

        note_read(planner, tracked, facts);
        mr_tree_free(tracked->followed);
        tracked->followed = mr_tree_size(names) > 0 ? names : mr_tree_free(names);
        if (tracked->followed && tracked->tenant)
                tracked->followed = cache_share_followed(planner->cache, tracked->followed);
        return planner->args->platform->platform->follow ? send_followed(planner, tracked, err) : 1;
}

void planner_unfollow(Planner *planner, Tracked *tracked) {
        if (mr_tree_size(tracked->followed) == 0)
                return;
        tracked->followed = mr_tree_free(tracked->followed);
        if (planner->args->platform->platform->follow)
                (void) send_followed(planner, tracked, NULL);
}
