#include "pod-change.h"

#include "quota.h"
#include "str.h"

static bool is_same_amount(const char *name, const MrTree *a, const MrTree *b) {
        return quota_amount(name, mr_tree_string(a)) == quota_amount(name, mr_tree_string(b));
}

/* The server spells amounts in its own way, and adds the request for a limit that has none. */
static bool is_sized_as(const MrTree *wanted, const MrTree *tried) {
        const MrTree *limits = mr_tree_get(wanted, "limits");
        _cleanup_(mr_tree_freep) MrTree *requests =
                limits ? mr_tree_copy(limits) : mr_tree_new_map();

        if (mr_tree_get(wanted, "requests"))
                requests = mr_tree_merge_patch(requests, mr_tree_get(wanted, "requests"));
        const MrTree *const sides[][2] = {{limits, mr_tree_get(tried, "limits")},
                                          {requests, mr_tree_get(tried, "requests")}};
        for (size_t i = 0; i < MR_ELEMENTS(sides); i++)
                for (size_t k = 0; k < mr_tree_size(sides[i][1]); k++) {
                        const char *name = mr_tree_key(sides[i][1], k);
                        if (!is_same_amount(name, mr_tree_get(sides[i][0], name),
                                            mr_tree_at(sides[i][1], k)))
                                return false;
                }
        return true;
}

/* A policy may have told the kubelet to restart the container for a new size. */
static bool restarts_for_size(const MrTree *before, const MrTree *tried) {
        static const char *const sides[] = {"limits", "requests"};
        const MrTree *rules = mr_tree_get(tried, "resizePolicy");

        for (size_t i = 0; i < mr_tree_size(rules); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(rules, i), "resourceName") ?: "";
                if (!mr_streq(mr_tree_get_string(mr_tree_at(rules, i), "restartPolicy"),
                              "RestartContainer"))
                        continue;
                for (size_t k = 0; k < MR_ELEMENTS(sides); k++) {
                        const MrTree *a = mr_tree_get(mr_tree_get(before, "resources"), sides[k]),
                                     *b = mr_tree_get(mr_tree_get(tried, "resources"), sides[k]);
                        if (!is_same_amount(name, mr_tree_get(a, name), mr_tree_get(b, name)))
                                return true;
                }
        }
        return false;
}

static bool is_as_asked(const MrTree *before, const MrTree *asked, const MrTree *tried) {
        if (!asked)
                return mr_tree_equal(before, tried);
        _cleanup_(mr_tree_freep) MrTree *wanted = mr_tree_merge_patch(mr_tree_copy(before), asked);
        const MrTree *sizes = mr_tree_get(tried, "resources");

        if (!sizes || !is_sized_as(mr_tree_get(wanted, "resources"), sizes) ||
            restarts_for_size(before, tried))
                return false;
        mr_tree_set(wanted, "resources", mr_tree_copy(sizes));
        return mr_tree_equal(wanted, tried);
}

static char *change_in(const MrTree *before, const MrTree *asked, const MrTree *tried) {
        for (size_t i = 0; i < mr_tree_size(before); i++) {
                const MrTree *old = mr_tree_at(before, i);
                const char *name = mr_tree_get_string(old, "name"),
                           *image = mr_tree_get_string(mr_tree_at(tried, i), "image");
                if (is_as_asked(old, mr_tree_element(asked, "name", name), mr_tree_at(tried, i)))
                        continue;
                if (image && !mr_streq(image, mr_tree_get_string(old, "image")))
                        return mr_strf("admission would give its container %s the image %s", name,
                                       image);
                return mr_strf("admission would change or restart its container %s", name);
        }
        return mr_tree_size(tried) > mr_tree_size(before)
                       ? mr_strdup("admission would add a container")
                       : NULL;
}

char *pod_change_beyond(const MrTree *before, const MrTree *patch, const MrTree *tried) {
        static const char *const lists[] = {"spec.containers", "spec.initContainers"};
        char *why = NULL;

        for (size_t i = 0; !why && i < MR_ELEMENTS(lists); i++)
                why = change_in(mr_tree_find(before, lists[i], false),
                                mr_tree_find(patch, lists[i], false),
                                mr_tree_find(tried, lists[i], false));
        return why;
}

static Object *set_of(const Cache *cache, const Object *pod) {
        const char *node = mr_tree_get_string(pod->state, "set");

        return node ? cache_find(cache, api_kind_of_manifest("StatefulSet"), pod->ns, node) : NULL;
}

void pod_mark(Cache *cache, const Object *pod, const MrTree *patch, const char *why) {
        Object *own = cache_find(cache, pod->kind, pod->ns, pod->name), *set = set_of(cache, pod);

        if (!why == !own->unwritable)
                return;
        own->unwritable = mr_tree_free(own->unwritable);
        if (why) {
                own->unwritable = mr_tree_new_map();
                mr_tree_set_string(own->unwritable, "why", why);
                mr_tree_set(own->unwritable, "patch",
                            patch ? mr_tree_copy(patch) : mr_tree_new_map());
        }
        if (why && set && !set->first_unwritable)
                set->first_unwritable =
                        mr_strdup(mr_tree_get_string(set->state, "unwritable") ?: pod->uid);
        cache_touch(cache, pod);
        if (cache->changed)
                cache->changed(cache->userdata, pod);
}
