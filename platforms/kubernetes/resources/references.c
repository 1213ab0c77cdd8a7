/* Which Secrets, ConfigMaps and StorageClasses each resource refers to. The cost for one resource
 * does not grow with the references of others. */

#include "reference.h"
#include "str.h"

static const MrKind *data_kind(const Follow *follow, const char *name) {
        const MrKind *const *kinds = follow->core->kinds;

        for (size_t i = 0; kinds[i]; i++)
                if (kinds[i]->is_data && mr_streq(kinds[i]->name, name))
                        return kinds[i];
        return NULL;
}

static ReferenceGroup *need_group(Follow *follow, const MrKind *kind, const char *ns) {
        for (size_t i = 0; i < follow->n_groups; i++)
                if (follow->groups[i]->kind == kind &&
                    (kind->is_global || mr_streq(follow->groups[i]->ns, ns)))
                        return follow->groups[i];
        MR_GROW(follow->groups, follow->n_groups, follow->allocated_groups);
        return follow->groups[follow->n_groups++] = reference_group_new(follow, kind, ns);
}

/* Finds or adds the reference of a key. An invalid name cannot exist, so it gets none. */
static int need(Follow *follow, const char *key, Reference **ret, MrError *err) {
        _cleanup_free_ char *copy = mr_strdup(key);
        char *ns, *name;

        *ret = NULL;
        if (!mr_resource_key_split(copy, &ns, &name))
                return 0;
        const MrKind *kind = data_kind(follow, copy);
        if (!kind || !mr_is_object_name(name))
                return 0;
        ReferenceGroup *group = need_group(follow, kind, ns);
        *ret = reference_find(group, name);
        return *ret ? 0 : reference_add(group, name, ret, err);
}

/* A reference that a referrer has. It exists, so none is added. */
static Reference *known_at(Follow *follow, const MrTree *keys, size_t i) {
        Reference *reference;

        (void) need(follow, mr_tree_string(mr_tree_at(keys, i)), &reference, NULL);
        return reference;
}

/* The combined state of all references of one resource. */
static int state_for(Follow *follow, const char *referrer, MrError *err) {
        const MrTree *keys = mr_tree_get(follow->referrers, referrer);
        int all = 1;

        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                const Reference *reference = known_at(follow, keys, i);
                /* A StorageClass only gives a warning, and the daemon may lack the right to it. */
                if (reference->group->kind->is_global)
                        continue;
                int r = reference_state(reference, err);
                if (r < 0)
                        return r;
                all = all && r;
        }
        return all;
}

void references_changed(const Reference *reference) {
        Follow *follow = reference->group->follow;

        for (size_t i = 0; i < mr_tree_size(reference->referrers); i++) {
                _cleanup_free_ char *kind = mr_strdup(mr_tree_key(reference->referrers, i));
                char *ns, *name;
                if (state_for(follow, kind, NULL) != 0 && mr_resource_key_split(kind, &ns, &name))
                        follow->concerns(follow->concerned, ns, name);
        }
}

/* Drops unused references. This is deferred because the caller is in the middle of a pass. */
static int on_sweep(sd_event_source *source _unused_, void *userdata) {
        Follow *follow = userdata;

        for (size_t i = follow->n_groups; i-- > 0;) {
                reference_group_sweep(follow->groups[i]);
                if (follow->groups[i]->n > 0)
                        continue;
                reference_group_free(follow->groups[i]);
                follow->groups[i] = follow->groups[--follow->n_groups];
        }
        return 0;
}

/* Removes the referrer from all references that are not in `names`. */
static void leave(Follow *follow, const char *referrer, const MrStrings *names) {
        const MrTree *keys = mr_tree_get(follow->referrers, referrer);

        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                if (mr_strings_has(names, mr_tree_string(mr_tree_at(keys, i))))
                        continue;
                mr_tree_remove(known_at(follow, keys, i)->referrers, referrer);
                (void) sd_event_source_set_enabled(follow->sweep, SD_EVENT_ONESHOT);
        }
}

/* It goes on after an error, because the list must name every reference that has the referrer. */
int references_set(Follow *follow, const char *referrer, const MrStrings *names, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_list();
        int r = 0;

        leave(follow, referrer, names);
        for (size_t i = 0; i < names->n; i++) {
                Reference *reference;
                int own = need(follow, names->items[i], &reference, r < 0 ? NULL : err);
                r = r < 0 ? r : own;
                if (!reference || mr_tree_has_string(keys, names->items[i]))
                        continue;
                mr_tree_set(reference->referrers, referrer, NULL);
                mr_tree_append(keys, mr_tree_new_string(names->items[i]));
        }
        if (mr_tree_size(keys) == 0)
                mr_tree_remove(follow->referrers, referrer);
        else if (!mr_tree_equal(keys, mr_tree_get(follow->referrers, referrer)))
                mr_tree_set(follow->referrers, referrer,
                            mr_tree_share_equal(&follow->last_keys, TAKE(keys)));
        return r < 0 ? r : state_for(follow, referrer, err);
}

int references_new(Follow *follow, MrError *err) {
        int r = sd_event_add_defer(follow->event, &follow->sweep, on_sweep, follow);

        follow->referrers = mr_tree_new_map();
        if (r >= 0)
                r = sd_event_source_set_enabled(follow->sweep, SD_EVENT_OFF);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}

void references_done(Follow *follow) {
        for (size_t i = 0; i < follow->n_groups; i++)
                reference_group_free(follow->groups[i]);
        free(follow->groups);
        mr_tree_free(follow->referrers);
        mr_tree_free(follow->last_keys);
}
