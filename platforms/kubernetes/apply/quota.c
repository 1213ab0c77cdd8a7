/* A refusal names each exceeded resource three times:
 *
 *     exceeded quota: NAME, requested: cpu=2,pods=1, used: cpu=3,pods=3, limited: cpu=4,pods=3 */

#include "quota.h"

#include <string.h>

#include "alloc.h"
#include "str.h"

/* The bound keeps sums from overflowing. */
int64_t quota_amount(const char *resource, const char *text) {
        uint64_t amount;

        if (!text || (mr_ends_with(resource, "cpu") ? mr_parse_milli(text, &amount)
                                                    : mr_parse_bytes(text, &amount)) < 0)
                return -1;
        return amount < (UINT64_C(1) << 52) ? (int64_t) amount : -1;
}

static int64_t amount_in(const MrTree *amounts, const char *name) {
        int64_t amount = quota_amount(name, mr_tree_get_string(amounts, name));

        return amount > 0 ? amount : 0;
}

static int64_t size_of(const MrTree *container, const char *side, const char *name) {
        return amount_in(mr_tree_get(mr_tree_get(container, "resources"), side), name);
}

/* Containers and sidecars add up. An init container runs beside the sidecars before it. */
static int64_t usage_of(const MrTree *spec, const char *side, const char *name) {
        const MrTree *before = mr_tree_get(spec, "initContainers"),
                     *containers = mr_tree_get(spec, "containers");
        int64_t sum = 0, peak = 0;

        for (size_t i = 0; i < mr_tree_size(before); i++) {
                int64_t with = sum + size_of(mr_tree_at(before, i), side, name);
                peak = with > peak ? with : peak;
                if (mr_streq(mr_tree_get_string(mr_tree_at(before, i), "restartPolicy"), "Always"))
                        sum = with;
        }
        for (size_t i = 0; i < mr_tree_size(containers); i++)
                sum += size_of(mr_tree_at(containers, i), side, name);
        return (sum > peak ? sum : peak) + amount_in(mr_tree_get(spec, "overhead"), name);
}

/* Any other resource, such as "pods", counts the same for both pods. */
static int64_t freed_by(const MrTree *old, const char *resource, int64_t requested) {
        const char *name = strchr(resource, '.') ? strchr(resource, '.') + 1 : resource;

        if (!mr_streq(name, "cpu") && !mr_streq(name, "memory") &&
            !mr_streq(name, "ephemeral-storage"))
                return requested;
        return usage_of(mr_tree_get(old, "spec"),
                        mr_starts_with(resource, "limits.") ? "limits" : "requests", name);
}

/* The "NAME=AMOUNT" pairs after `label`, as a map. */
static MrTree *list_after(const char *refusal, const char *label) {
        const char *at = strstr(refusal, label);
        MrTree *map = mr_tree_new_map();

        for (at = at ? at + strlen(label) : "";;) {
                size_t size = strcspn(at, ", "), n = strcspn(at, "=, ");
                if (n == size)
                        return map;
                _cleanup_free_ char *name = mr_strndup(at, n);
                mr_tree_set(map, name, mr_tree_new_string_n(at + n + 1, size - n - 1));
                at += size + (at[size] == ',');
        }
}

bool quota_fits_in_place_of(const char *refusal, const MrTree *old) {
        _cleanup_(mr_tree_freep) MrTree *requests = list_after(refusal, "requested: "),
                                        *uses = list_after(refusal, "used: "),
                                        *limits = list_after(refusal, "limited: ");

        for (size_t i = 0; i < mr_tree_size(requests); i++) {
                const char *name = mr_tree_key(requests, i);
                int64_t requested = amount_in(requests, name),
                        limit = quota_amount(name, mr_tree_get_string(limits, name));
                if (limit >= 0 &&
                    amount_in(uses, name) - freed_by(old, name, requested) + requested > limit)
                        return false;
        }
        return true;
}

/* --- the quotas themselves. A refusal names only the first that is exceeded. */

/* What the pod counts for a key of a quota. */
static int64_t charge_of(const MrTree *spec, const char *resource) {
        if (mr_streq(resource, "pods") || mr_streq(resource, "count/pods"))
                return 1;
        if (mr_starts_with(resource, "limits."))
                return usage_of(spec, "limits", resource + strlen("limits."));
        return usage_of(spec, "requests",
                        resource +
                                (mr_starts_with(resource, "requests.") ? strlen("requests.") : 0));
}

static bool has_key(const MrTree *tree, const char *key) {
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                if (has_key(mr_tree_at(tree, i), key))
                        return true;
        return mr_tree_get(tree, key);
}

/* `rule` is an expression of a scope selector, or NULL. Other scopes are not about pods. */
static bool is_in_scope(const MrTree *spec, const char *scope, const MrTree *rule) {
        const char *class = mr_tree_get_string(spec, "priorityClassName"),
                   *test = mr_tree_get_string(rule, "operator") ?: "Exists";
        const MrTree *affinity = mr_tree_get(spec, "affinity");

        if (mr_streq(scope, "Terminating") || mr_streq(scope, "NotTerminating"))
                return mr_starts_with(scope, "Not") == !mr_tree_get(spec, "activeDeadlineSeconds");
        if (mr_streq(scope, "BestEffort") || mr_streq(scope, "NotBestEffort"))
                return mr_starts_with(scope, "Not") ==
                       (charge_of(spec, "cpu") + charge_of(spec, "memory") > 0);
        if (mr_streq(scope, "CrossNamespacePodAffinity"))
                return has_key(affinity, "namespaces") || has_key(affinity, "namespaceSelector");
        if (!mr_streq(scope, "PriorityClass"))
                return false;
        if (mr_streq(test, "Exists") || mr_streq(test, "DoesNotExist"))
                return mr_streq(test, "Exists") == !mr_is_empty(class);
        return mr_streq(test, "In") ==
               (class && mr_tree_has_string(mr_tree_get(rule, "values"), class));
}

static bool is_counted(const MrTree *spec, const MrTree *quota) {
        const MrTree *asked =
                             mr_tree_find(quota, "spec.quota", false) ?: mr_tree_get(quota, "spec"),
                     *scopes = mr_tree_get(asked, "scopes"),
                     *rules = mr_tree_find(asked, "scopeSelector.matchExpressions", false);

        for (size_t i = 0; i < mr_tree_size(scopes); i++)
                if (!is_in_scope(spec, mr_tree_string(mr_tree_at(scopes, i)), NULL))
                        return false;
        for (size_t i = 0; i < mr_tree_size(rules); i++)
                if (!is_in_scope(spec, mr_tree_get_string(mr_tree_at(rules, i), "scopeName"),
                                 mr_tree_at(rules, i)))
                        return false;
        return true;
}

static void add_missing(MrTree *container, const char *side, const MrTree *from) {
        for (size_t i = 0; i < mr_tree_size(from); i++) {
                MrTree *amounts = mr_tree_need_map(mr_tree_need_map(container, "resources"), side);
                if (!mr_tree_get(amounts, mr_tree_key(from, i)))
                        mr_tree_set(amounts, mr_tree_key(from, i),
                                    mr_tree_copy(mr_tree_at(from, i)));
        }
}

/* A limit is also the request, if there is none. The old pod shows sidecars and default sizes. */
static void complete(MrTree *containers, const MrTree *old) {
        for (size_t i = 0; i < mr_tree_size(containers); i++)
                add_missing(mr_tree_at(containers, i), "requests",
                            mr_tree_find(mr_tree_at(containers, i), "resources.limits", false));
        MR_TREE_EACH (former, old) {
                MrTree *own =
                        mr_tree_element(containers, "name", mr_tree_get_string(former, "name"))
                                ?: mr_tree_append(containers, mr_tree_copy(former));
                add_missing(own, "limits", mr_tree_find(former, "resources.limits", false));
                add_missing(own, "requests", mr_tree_find(former, "resources.requests", false));
        }
}

/* The spec that admission will most likely make of `next`. */
static MrTree *as_admitted(const MrTree *next, const MrTree *old) {
        static const char *const lists[] = {"containers", "initContainers"},
                                 *const added[] = {"overhead", "priorityClassName"};
        MrTree *spec = next ? mr_tree_copy(next) : mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(lists); i++)
                complete(mr_tree_need_list(spec, lists[i]), mr_tree_get(old, lists[i]));
        for (size_t i = 0; i < MR_ELEMENTS(added); i++)
                if (!mr_tree_get(spec, added[i]) && mr_tree_get(old, added[i]))
                        mr_tree_set(spec, added[i], mr_tree_copy(mr_tree_get(old, added[i])));
        return spec;
}

static char *objection_of(const MrTree *quota, const MrTree *next, const MrTree *old) {
        const MrTree *status = mr_tree_find(quota, "status.total", false)
                                       ?: mr_tree_get(quota, "status"),
                     *limits = mr_tree_get(status, "hard"), *uses = mr_tree_get(status, "used");

        for (size_t i = 0; i < mr_tree_size(limits); i++) {
                const char *name = mr_tree_key(limits, i),
                           *limit = mr_tree_string(mr_tree_at(limits, i));
                int64_t needed = charge_of(next, name), most = quota_amount(name, limit),
                        freed = is_counted(old, quota) ? charge_of(old, name) : 0;
                if (needed > 0 && most >= 0 && amount_in(uses, name) - freed + needed > most)
                        return mr_strf("the quota %s has no room for it: %s of %s %s are used",
                                       mr_tree_get_string(mr_tree_get(quota, "metadata"), "name")
                                               ?: "",
                                       mr_tree_get_string(uses, name) ?: "0", limit, name);
        }
        return NULL;
}

char *quota_objection(const MrTree *quotas, const MrTree *next, const MrTree *old) {
        const MrTree *former = mr_tree_get(old, "spec");
        _cleanup_(mr_tree_freep) MrTree *spec = as_admitted(mr_tree_get(next, "spec"), former);
        char *why = NULL;

        for (size_t i = 0; !why && i < mr_tree_size(quotas); i++)
                if (is_counted(spec, mr_tree_at(quotas, i)))
                        why = objection_of(mr_tree_at(quotas, i), spec, former);
        return why;
}
