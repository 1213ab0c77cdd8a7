/* Reads what a binding looks up, and queues the binding when that changes; see sdk/binding.h.
 *
 * A binding is behind from the change of a secret that it read until a plan has nothing to update.
 * Its cluster knows that, and does not switch to a CA that the binding's secret may lack. */

#include <errno.h>

#include "model/core-kinds.h"
#include "model/facts-bound.h"
#include "private.h"
#include "sdk/secret-notes.h"

/* --- facts */

static int add_value(void *userdata, const char *ns _unused_, const char *name _unused_,
                     const char *key, const void *data, size_t size) {
        Bound *bound = userdata;

        mr_pairs_set(bound->arena, &bound->fact.values, mr_arena_strdup(bound->arena, key),
                     mr_arena_strndup(bound->arena, data, size));
        return 0;
}

static void add_written(const MrResource *secret, const MrPairs *keys, Bound *bound) {
        for (size_t i = 0; i < keys->n; i++) {
                _cleanup_(mr_buf_wipe) MrBuf value = {};
                if (document_secret_value(secret, keys->items[i].key, &value) > 0)
                        add_value(bound, NULL, NULL, keys->items[i].key, mr_buf_text(&value),
                                  value.size);
        }
}

/* A user's Secret is in the cache because the resource that it belongs to follows it. */
static int fill_secret(Planner *planner, Bound *bound, MrError *err) {
        const char *ns = bound->name.ns, *name = bound->name.name;
        const Tracked *written = cache_get(planner->cache, "Secret", ns, name);
        _cleanup_(mr_tree_freep) MrTree *notes = NULL;

        int r = store_secret_each(planner->args->store, ns, name, add_value, bound, err);
        if (r >= 0)
                r = store_secret_annotations(planner->args->store, ns, name, &notes, err);
        const MrTree *own = mr_tree_get(notes, name);
        for (size_t i = 0; i < mr_tree_size(own); i++)
                mr_pairs_set(bound->arena, &bound->notes,
                             mr_arena_strdup(bound->arena, mr_tree_key(own, i)),
                             mr_arena_strdup(bound->arena, mr_tree_string(mr_tree_at(own, i))));
        bound->fact.owner = mr_pairs_get(&bound->notes, MR_OWNER_NOTE);
        bound->fact.is_known = true;
        if (written && written->document && !written->document->resource.is_deleted) {
                const MrResource *secret = &written->document->resource;
                bound->fact.resource = secret;
                add_written(secret, &((const SecretData *) secret->spec)->data, bound);
                add_written(secret, &((const SecretData *) secret->spec)->string_data, bound);
        }
        return r;
}

/* The store lacks resources that are not listed yet, or are refused. */
static bool is_surely_missing(const Planner *planner, const Bound *bound) {
        const EngineArgs *args = planner->args;

        return !mr_tree_get(observer_last(planner->observer)->unseen, bound->name.ns) &&
               !(args->may_lack &&
                 args->may_lack(args->userdata, bound->kind, bound->name.ns, bound->name.name));
}

static int fill_resource(Planner *planner, const Tracked *whose, Bound *bound, MrError *err) {
        const MrResource like = {.kind = registry_find(planner->args->registry, bound->kind),
                                 .ns = bound->name.ns,
                                 .name = bound->name.name};
        const Document *previewed = documents_find(whose->instead, &like);
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_error_ MrError why = {};

        if (previewed) {
                bound->fact = (MrBoundFact){.is_known = true, .resource = &previewed->resource};
                return 0;
        }
        int r = store_get(planner->args->store, bound->kind, bound->name.ns, bound->name.name,
                          &stored, &why);
        if (r == -ENOENT) {
                bound->fact.is_known = is_surely_missing(planner, bound);
                return 0;
        }
        if (r >= 0)
                r = document_read(planner->args->registry, TAKE(stored.tree), NULL,
                                  &bound->document, &why);
        if (r < 0) {
                mr_error_move(err, &why);
                return r;
        }
        bound->fact = (MrBoundFact){.is_known = true, .resource = &bound->document->resource};
        return 0;
}

int planner_fill_bound(Planner *planner, Tracked *tracked, MrFacts *facts, MrError *err) {
        PlanState *state = tracked->planning;
        bool any = false;

        if (!mr_kind_is_binding(tracked->document->resource.kind))
                return 0;
        for (Bound *bound = facts_bound(facts); bound; bound = bound->next) {
                if (bound->is_filled)
                        continue;
                _cleanup_free_ char *key =
                        mr_resource_key(bound->kind, bound->name.ns, bound->name.name);
                if (state)
                        mr_tree_set(state->read, key, NULL);
                any = bound->is_filled = true;
                int r = mr_streq(bound->kind, "Secret")
                                ? fill_secret(planner, bound, err)
                                : fill_resource(planner, tracked, bound, err);
                if (r < 0)
                        return r;
        }
        return any;
}

/* --- changes */

void planner_binding_stored(Planner *planner, Tracked *tracked) {
        _cleanup_resource_ StoreResource stored = {};
        const MrKind *kind = tracked->kind;

        if (!mr_kind_is_binding(kind))
                return;
        PlanState *state = TRACKED_STATE(tracked->planning);
        (void) store_get_key(planner->args->store, tracked->key, &stored, NULL);
        MrBoundName cluster =
                mr_bound_name(mr_tree_find(stored.tree, kind->about_label, false), tracked->ns);
        free(state->cluster);
        state->cluster = mr_resource_key(kind->about_kind, cluster.ns, cluster.name ?: "");
        mr_tree_free(state->read);
        state->read = mr_tree_new_map();
        state->is_behind = true;
}

static void queue_readers(const TrackedList *list, const char *key) {
        TRACKED_EACH (tracked, list) {
                if (!tracked->planning || !mr_tree_get(tracked->planning->read, key))
                        continue;
                tracked->planning->is_behind |= mr_starts_with(key, SECRETS_BEGIN);
                workqueue_add(tracked, 0, "something that it reads changed");
        }
}

void planner_store_changed(Planner *planner, const StoreEvent *event) {
        const MrKind *kind = registry_find(planner->args->registry, event->kind);
        _cleanup_free_ char *key = mr_resource_key(event->kind, event->ns, event->name);

        if (mr_streq(event->kind, "Secret") && !event->json)
                planner_users_changed(planner, event->ns);
        queue_readers(cache_bindings(planner->cache), key);
        if (kind && !kind->about_kind && !kind->is_data)
                queue_readers(cache_resources(planner->cache), key);
}

const char *planner_binding_behind(const Planner *planner, const char *cluster) {
        TRACKED_EACH (tracked, cache_bindings(planner->cache))
                if (tracked->planning->is_behind && mr_streq(tracked->planning->cluster, cluster))
                        return tracked->key;
        return NULL;
}

/* No application uses a secret that is still to be created, so only updates count. */
void planner_binding_planned(Planner *planner, const Tracked *tracked, const Plan *plan) {
        PlanState *state = tracked->planning;

        if (!state || !state->cluster)
                return;
        bool was_behind = state->is_behind;
        state->is_behind = false;
        for (size_t i = 0; plan && i < plan_size(plan); i++)
                state->is_behind |= plan_at(plan, i)->verb == MR_VERB_UPDATE;
        const Tracked *cluster = cache_get_key(planner->cache, state->cluster);
        if (cluster && was_behind && !planner_binding_behind(planner, state->cluster))
                workqueue_add(cluster, 0, "its bindings are up to date");
}
