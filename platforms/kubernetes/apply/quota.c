/* A refusal names each exceeded resource three times:
 *
 *     exceeded quota: NAME, requested: cpu=2,pods=1, used: cpu=3,pods=3, limited: cpu=4,pods=3 */

#include "quota.h"

#include <string.h>

#include "alloc.h"
#include "str.h"

/* In thousandths for CPU; -1 if it cannot be read. The bound keeps sums from overflowing. */
static int64_t amount_of(const char *resource, const char *text) {
        uint64_t amount;

        if (!text || (mr_ends_with(resource, "cpu") ? mr_parse_milli(text, &amount)
                                                    : mr_parse_bytes(text, &amount)) < 0)
                return -1;
        return amount < (UINT64_C(1) << 52) ? (int64_t) amount : -1;
}

static int64_t amount_in(const MrTree *amounts, const char *name) {
        int64_t amount = amount_of(name, mr_tree_get_string(amounts, name));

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
                        limit = amount_of(name, mr_tree_get_string(limits, name));
                if (limit >= 0 &&
                    amount_in(uses, name) - freed_by(old, name, requested) + requested > limit)
                        return false;
        }
        return true;
}
