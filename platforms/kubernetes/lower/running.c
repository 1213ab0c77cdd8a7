/* In-place changes to a running pod: restores labels and annotations, and resizes it. Services and
 * the StatefulSet controller find the pod by its labels. */

#include <string.h>

#include "inline-secrets.h"
#include "internal/names.h"
#include "internal/observed.h"
#include "lower.h"

/* Keeps keys that others added, and annotation values that an admission webhook changed. */
static void add_tags(const MrTree *template, MrTree *pod) {
        const MrTree *metadata = mr_tree_get(template, "metadata"),
                     *labels = mr_tree_get(metadata, "labels"),
                     *annotations = mr_tree_get(metadata, "annotations");
        MrTree *own = mr_tree_need_map(pod, "annotations");

        for (size_t i = 0; i < mr_tree_size(labels); i++)
                mr_tree_set(mr_tree_need_map(pod, "labels"), mr_tree_key(labels, i),
                            mr_tree_copy(mr_tree_at(labels, i)));
        for (size_t i = 0; i < mr_tree_size(annotations); i++)
                if (!mr_tree_get(own, mr_tree_key(annotations, i)) &&
                    !mr_streq(mr_tree_key(annotations, i), REQUIRED_SCC_ANNOTATION))
                        mr_tree_set(own, mr_tree_key(annotations, i),
                                    mr_tree_copy(mr_tree_at(annotations, i)));
}

/* A pod of an earlier release has secret values where a new one has masks. Its other settings tell
 * how it started, so they stay. */
static void mask_settings(const MrWorkload *workload, MrTree *pod) {
        MrTree *annotations = mr_tree_need_map(pod, "annotations");
        _cleanup_(mr_tree_freep) MrTree *settings =
                mr_json_parse(mr_tree_get_string(annotations, SETTINGS_ANNOTATION));
        _cleanup_buf_ MrBuf text = {};
        bool differs = false;

        for (size_t i = 0; i < workload->notes.n; i++) {
                const MrPair *note = &workload->notes.items[i];
                const char *old = mr_tree_get_string(settings, note->key);
                if (!old || !strstr(note->value, MR_SECRET_MASK) || strstr(old, MR_SECRET_MASK))
                        continue;
                mr_tree_set_string(settings, note->key, note->value);
                differs = true;
        }
        if (!differs)
                return;
        mr_json_write(settings, 0, &text);
        mr_tree_set_string(annotations, SETTINGS_ANNOTATION, mr_buf_text(&text));
}

static void add_sizes(const char *fingerprint, MrTree *pod) {
        _cleanup_(mr_tree_freep) MrTree *sizes = sizes_read(fingerprint);

        /* The limit then stands for the request. */
        mr_tree_remove(pod, "cpu_request");
        mr_tree_remove(pod, "memory_request");
        for (size_t i = 0; i < mr_tree_size(sizes); i++)
                mr_tree_set(pod, mr_tree_key(sizes, i), mr_tree_copy(mr_tree_at(sizes, i)));
        mr_tree_set_string(mr_tree_need_map(pod, "annotations"), FINGERPRINT_ANNOTATION,
                           fingerprint);
}

static void want_pod(Lowering *lowering, const MrWorkload *workload, MrTree *take_body) {
        mr_manifests_add(lowering->out, (MrManifest){.kind = "Pod",
                                                     .ns = lowering->ns,
                                                     .name = mr_pod_name(workload->node).text,
                                                     .node = workload->node,
                                                     .rank = RANK_POD,
                                                     .keep = true,
                                                     .body = take_body});
}

const char *lower_running(Lowering *lowering, const MrWorkload *workload, const MrTree *template,
                          const char *fingerprint) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        const char *running = fact ? fact->fingerprint : NULL;
        bool is_same = mr_streq(running, fingerprint);

        if (!running || !fact->object || fact->state == MR_NODE_FAILED)
                return fingerprint;
        const bool stays = is_same || sizes_may_change(lowering, workload, running, fingerprint);
        /* Higher limits come first, because the rest may have to wait for its turn. */
        const char *sizes = sizes_yielded(lowering, workload)
                                    ?: is_same
                                       ? NULL
                                       : sizes_raised(lowering, workload, running, fingerprint);
        if (!stays && !sizes)
                return fingerprint;
        /* The scheduler and the kubelet would judge a new pod by the sizes of a resize. */
        if (!is_same && fact->state == MR_NODE_STARTING &&
            !mr_observed_node(lowering->facts, workload->node)->granted)
                return stays ? running : fingerprint;
        _cleanup_(mr_tree_freep) MrTree *pod = mr_tree_copy(fact->object);
        if (stays) {
                add_tags(template, pod);
                mask_settings(workload, pod);
        }
        if (!mr_streq(sizes ?: fingerprint, running))
                add_sizes(sizes ?: fingerprint, pod);
        if (fact->state != MR_NODE_STOPPING && !mr_tree_equal(pod, fact->object))
                want_pod(lowering, workload, TAKE(pod));
        return stays ? running : fingerprint;
}
