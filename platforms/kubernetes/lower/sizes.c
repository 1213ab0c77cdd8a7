/* CPU and memory of a node. Kubernetes can resize a running pod, so the fingerprint lists the sizes
 * separately from the digest of all that needs a restart:
 *
 *     DIGEST cpu_limit=2 memory_limit=4Gi */

#include <string.h>

#include "ample.h"
#include "internal/observed.h"
#include "lower.h"

#define MEMORY_LIMIT "memory_limit"

static const struct {
        const char *key, *side, *name;
        const char *ample; /* of a limit: more than any node uses */
} rows[] = {
        {"cpu_limit", "limits", "cpu", "1000"},
        {"cpu_request", "requests", "cpu"},
        {MEMORY_LIMIT, "limits", "memory", "64Ti"},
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

/* The server has made each limit without a request the request too, and a resize has to keep that.
 * No machine has room for an ample request. */
MrTree *sizes_resources(const MrTree *sizes) {
        MrTree *resources = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                const char *size = mr_tree_get_string(sizes, rows[i].key);
                if (size)
                        mr_tree_set_string(mr_tree_need_map(resources, rows[i].side), rows[i].name,
                                           size);
                /* The row of the request comes next, and replaces this. */
                if (size && rows[i].ample && !mr_streq(size, rows[i].ample))
                        mr_tree_set_string(mr_tree_need_map(resources, "requests"), rows[i].name,
                                           size);
        }
        return resources;
}

bool sizes_are_ample(const MrTree *resources) {
        const MrTree *limits = mr_tree_get(resources, "limits");

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                if (rows[i].ample &&
                    mr_streq(mr_tree_get_string(limits, rows[i].name), rows[i].ample))
                        return true;
        return false;
}

/* A resize cannot remove a request or limit. But a request can become as high as its limit. */
static bool has_all(const MrTree *sizes, const MrTree *before) {
        for (size_t i = 0; i < MR_ELEMENTS(rows); i++)
                if (mr_tree_get(before, rows[i].key) && !mr_tree_get(sizes, rows[i].key) &&
                    (rows[i].ample || !mr_tree_get(sizes, rows[i - 1].key)))
                        return false;
        return true;
}

static bool can_resize(const Lowering *lowering, const MrWorkload *workload) {
        return lowering->kube.resizes.yes &&
               !mr_observed_node(lowering->facts, workload->node)->has_fixed_limits;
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

bool sizes_have_same_digest(const char *from, const char *to) {
        size_t n = strcspn(to, " ");

        return strcspn(from, " ") == n && strncmp(from, to, n) == 0;
}

/* Only the sizes may differ. Without an explicit heap size, Java derives it from the memory limit
 * at startup, so a new limit needs a restart. */
bool sizes_may_change(const Lowering *lowering, const MrWorkload *workload, const char *from,
                      const char *to) {
        _cleanup_(mr_tree_freep) MrTree *before = sizes_read(from), *after = sizes_read(to);

        return can_resize(lowering, workload) && sizes_have_same_digest(from, to) &&
               has_all(after, before) && qos_class(before) == qos_class(after) &&
               (workload->heap_bytes > 0 || mr_streq(mr_tree_get_string(before, MEMORY_LIMIT),
                                                     mr_tree_get_string(after, MEMORY_LIMIT)));
}

/* A missing limit counts as ample, and a missing request as 0. */
static const char *text_of(const MrTree *sizes, size_t row) {
        return mr_tree_get_string(sizes, rows[row].key) ?: rows[row].ample;
}

static uint64_t amount_of(const MrTree *sizes, size_t row) {
        const char *text = text_of(sizes, row) ?: "0";
        uint64_t amount;

        int r = mr_streq(rows[row].name, "cpu") ? mr_parse_milli(text, &amount)
                                                : mr_parse_bytes(text, &amount);
        return r < 0 ? 0 : amount;
}

static bool rises(const MrTree *before, const MrTree *after, size_t row) {
        return amount_of(after, row) > amount_of(before, row);
}

/* A limit that goes becomes ample until the restart, which may need a healthy cluster. A memory
 * limit that sets the heap stays, or the fingerprint would not ask for that restart any more. */
const char *sizes_raised(const Lowering *lowering, const MrWorkload *workload, const char *from,
                         const char *to) {
        _cleanup_(mr_tree_freep) MrTree *before = sizes_read(from), *after = sizes_read(to);
        const char *ret = mr_arena_strndup(lowering->arena, from, strcspn(from, " "));
        bool is_raised = false;

        if (!can_resize(lowering, workload))
                return NULL;
        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                bool takes = rises(before, after, i) &&
                             (workload->heap_bytes > 0 || !mr_streq(rows[i].name, "memory"));
                is_raised |= takes && rows[i].ample;
                if (takes || mr_tree_get(before, rows[i].key))
                        ret = mr_arena_strf(lowering->arena, "%s %s=%s", ret, rows[i].key,
                                            text_of(takes ? after : before, i));
        }
        _cleanup_(mr_tree_freep) MrTree *raised = sizes_read(ret);
        return is_raised && qos_class(raised) == qos_class(before) ? ret : NULL;
}

/* `row` is that of a request, and `limits` has the form of MR_LIMITS_KEY. */
static int64_t request_in(const MrTree *limits, size_t row) {
        return mr_tree_get_int(limits, rows[row].key, 0)
                       ?: mr_tree_get_int(limits, rows[row - 1].key, 0);
}

/* A limit that goes does not count: a quota or a policy may refuse a pod without it, and only the
 * node's turn has a dry run of the next pod. */
bool sizes_only_relax(const Lowering *lowering, const MrWorkload *workload, const char *to) {
        const MrObservedNode *node = mr_observed_node(lowering->facts, workload->node);
        const char *from = node->fact.fingerprint;

        if (!from || mr_streq(from, to) || !sizes_have_same_digest(from, to))
                return false;
        _cleanup_(mr_tree_freep) MrTree *old = sizes_read(from), *new = sizes_read(to),
                                        *before = mr_limits_copy(old), *after = mr_limits_copy(new);
        bool is_raised = false;

        if (mr_tree_equal(node->limits, after))
                return true;
        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                if (rows[i].ample ? rises(new, old, i)
                                  : request_in(after, i) > request_in(before, i))
                        return false;
                if (rows[i].ample && mr_tree_get(old, rows[i].key) &&
                    !mr_tree_get(new, rows[i].key))
                        return false;
                is_raised |= rises(old, new, i);
        }
        return is_raised;
}

static bool is_deferred(const MrNodeFact *fact) {
        return fact && mr_starts_with(fact->unresized ?: "", "Deferred");
}

static bool does_any_lack_room(const Lowering *lowering) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                if (mr_tree_get(lower_seen_set(lowering, part->workload.node), "lacks_room"))
                        return true;
        return false;
}

const char *sizes_yielded(const Lowering *lowering, const MrWorkload *workload) {
        const MrObservedNode *node = mr_observed_node(lowering->facts, workload->node);
        const MrNodeFact *fact = &node->fact;
        const MrWorkload has = {
                .cpu_limit = (uint64_t) mr_tree_get_int(node->limits, "cpu_limit", 0),
                .cpu_request = (uint64_t) mr_tree_get_int(node->limits, "cpu_request", 0),
                .memory_limit = (uint64_t) mr_tree_get_int(node->limits, MEMORY_LIMIT, 0),
                .memory_request = (uint64_t) mr_tree_get_int(node->limits, "memory_request", 0)};

        if (!node->granted || !fact->fingerprint || (fact->unresized && !is_deferred(fact)) ||
            ((workload->cpu_request ?: workload->cpu_limit) <= (has.cpu_request ?: has.cpu_limit) &&
             (workload->memory_request ?: workload->memory_limit) <=
                     (has.memory_request ?: has.memory_limit)) ||
            !does_any_lack_room(lowering))
                return NULL;
        if (!fact->unresized)
                return fact->fingerprint;
        const char *ret = sizes_fingerprint(lowering, &has,
                                            mr_arena_strndup(lowering->arena, fact->fingerprint,
                                                             strcspn(fact->fingerprint, " ")));
        _cleanup_(mr_tree_freep) MrTree *before = sizes_read(fact->fingerprint),
                                        *after = sizes_read(ret);
        return has_all(after, before) ? ret : NULL;
}

/* Another node on the same machine whose resize is deferred, or NULL. */
static const char *deferred_neighbour(const Lowering *lowering, const char *node) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const char *other = part->workload.node;
                if (mr_streq(other, node) || !is_deferred(mr_facts_node(lowering->facts, other)))
                        continue;
                const char *machine =
                        mr_tree_get_string(lower_seen_set(lowering, other), "placed_on");
                if (machine && mr_streq(machine, mr_tree_get_string(lower_seen_set(lowering, node),
                                                                    "placed_on")))
                        return other;
        }
        return NULL;
}

/* Up to 0.7, each template got a request before its pod. */
const char *sizes_lack_room(const Lowering *lowering, const char *node) {
        const MrObservedNode *fact = mr_observed_node(lowering->facts, node);
        const char *why = fact->fact.unresized;

        for (size_t i = 0; why && i < MR_ELEMENTS(rows); i++)
                if (!rows[i].ample &&
                    request_in(fact->next_limits, i) > request_in(fact->limits, i))
                        return mr_arena_strf(lowering->arena,
                                             "its next pod asks for more %s than its machine has "
                                             "granted (%s); make room, or lower the request",
                                             mr_streq(rows[i].name, "cpu") ? "CPU" : "memory", why);
        const char *other = deferred_neighbour(lowering, node);
        return other ? mr_arena_strf(lowering->arena,
                                     "the deferred resize of %s claims all room on their machine; "
                                     "make room, or lower the request",
                                     other)
                     : NULL;
}
