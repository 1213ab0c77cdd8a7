/* CPU and memory of a node. Kubernetes can resize a running pod, so the fingerprint lists the sizes
 * separately from the digest of all that needs a restart:
 *
 *     DIGEST cpu_limit=2 memory_limit=4Gi */

#include <string.h>

#include "lower.h"

#define MEMORY_LIMIT "memory_limit"

static const struct {
        const char *key, *side, *name;
} rows[] = {
        {"cpu_limit", "limits", "cpu"},
        {"cpu_request", "requests", "cpu"},
        {MEMORY_LIMIT, "limits", "memory"},
        {"memory_request", "requests", "memory"},
};

/* NULL: there is none. */
static const char *size_of(const Lowering *lowering, const MrWorkload *workload, size_t row) {
        const uint64_t sizes[] = {workload->cpu_limit, workload->cpu_request,
                                  workload->memory_limit, workload->memory_request};

        if (sizes[row] == 0)
                return NULL;
        return mr_streq(rows[row].name, "cpu") ? milli_text(lowering->arena, sizes[row])
                                               : bytes_text(lowering->arena, sizes[row]);
}

void sizes_add(const Lowering *lowering, const MrWorkload *workload, MrTree *container) {
        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                const char *size = size_of(lowering, workload, i);
                if (size)
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(container, "resources"),
                                                 rows[i].side),
                                rows[i].name, size);
        }
}

const char *sizes_fingerprint(const Lowering *lowering, const MrWorkload *workload,
                              const char *digest) {
        const char *ret = mr_arena_strdup(lowering->arena, digest);

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                const char *size = size_of(lowering, workload, i);
                if (size)
                        ret = mr_arena_strf(lowering->arena, "%s %s=%s", ret, rows[i].key, size);
        }
        return ret;
}

MrTree *sizes_read(const char *fingerprint) {
        const char *at = fingerprint ? strchr(fingerprint, ' ') : NULL;
        MrTree *sizes = mr_tree_new_map();

        while (at) {
                size_t n = strcspn(++at, " ");
                _cleanup_free_ char *word = mr_strndup(at, n);
                char *sign = strchr(word, '=');
                at = at[n] ? at + n : NULL;
                if (!sign)
                        continue;
                *sign = '\0';
                mr_tree_set_string(sizes, word, sign + 1);
        }
        return sizes;
}

MrTree *sizes_resources(const MrTree *sizes) {
        MrTree *resources = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                const char *size = mr_tree_get_string(sizes, rows[i].key);
                if (size)
                        mr_tree_set_string(mr_tree_need_map(resources, rows[i].side), rows[i].name,
                                           size);
        }
        return resources;
}

/* A resize cannot remove a request or limit. */
static bool has_all(const MrTree *sizes, const MrTree *before) {
        for (size_t i = 0; i < mr_tree_size(before); i++)
                if (!mr_tree_get(sizes, mr_tree_key(before, i)))
                        return false;
        return true;
}

/* The QoS class. It is immutable, so the server rejects a resize that would change it. */
static int qos_class(const MrTree *sizes) {
        static const char *const pairs[][2] = {{"cpu_limit", "cpu_request"},
                                               {MEMORY_LIMIT, "memory_request"}};

        if (mr_tree_size(sizes) == 0)
                return 0;
        for (size_t i = 0; i < MR_ELEMENTS(pairs); i++) {
                const char *limit = mr_tree_get_string(sizes, pairs[i][0]),
                           *request = mr_tree_get_string(sizes, pairs[i][1]);
                if (!limit || (request && !mr_streq(request, limit)))
                        return 1;
        }
        return 2;
}

/* Only the sizes may differ. Without an explicit heap size, Java derives it from the memory limit
 * at startup, so a new limit needs a restart. */
bool sizes_may_change(const Lowering *lowering, const MrWorkload *workload, const char *from,
                      const char *to) {
        _cleanup_(mr_tree_freep) MrTree *before = sizes_read(from), *after = sizes_read(to);
        size_t n = strcspn(to, " ");

        return lowering->kube.resizes.yes && strcspn(from, " ") == n && strncmp(from, to, n) == 0 &&
               !mr_ends_with(from, UNRESIZED) && has_all(after, before) &&
               qos_class(before) == qos_class(after) &&
               (workload->heap_bytes > 0 || mr_streq(mr_tree_get_string(before, MEMORY_LIMIT),
                                                     mr_tree_get_string(after, MEMORY_LIMIT)));
}
