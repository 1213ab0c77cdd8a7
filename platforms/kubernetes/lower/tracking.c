#include "tracking.h"

#include "user-pattern.h"

#define ARGO "argocd.argoproj.io/"
#define VELERO "velero.io/"

bool tracking_inherited_before(const Lowering *lowering _unused_, const char *label) {
        return !mr_starts_with(label, "app.kubernetes.io/") &&
               !mr_starts_with(label, "kustomize.toolkit.fluxcd.io");
}

/* A match that fails excludes nothing, like a pattern that cannot be used. */
static int is_excluded(const Lowering *lowering, const char *label, MrError *err) {
        const char *pattern = lowering->kube.labels_exclusion;

        return pattern ? mr_pattern_match(pattern, label, err) : 0;
}

bool tracking_is_of_user(const Lowering *lowering, const char *label) {
        static const char *const prefixes[] = {
                "applyset.kubernetes.io/", /* kubectl apply --prune */
                ARGO,
                "configmanagement.gke.io/",
                "configsync.gke.io/",
                "fluxcd.io/",
                "helm.toolkit.fluxcd.io/",
                "kapp.k14s.io/",
                "kubecfg.ksonnet.io/",
                "objectset.rio.cattle.io/", /* Fleet */
                "qbec.io/",
                "tanka.dev/",
                VELERO, /* each restore sets new values */
        };

        for (size_t i = 0; i < MR_ELEMENTS(prefixes); i++)
                if (mr_starts_with(label, prefixes[i]))
                        return false;
        return tracking_inherited_before(lowering, label);
}

bool tracking_inherits(const Lowering *lowering, const char *label) {
        return tracking_is_of_user(lowering, label) && is_excluded(lowering, label, NULL) <= 0;
}

bool tracking_is_of_backup(const Lowering *lowering, const char *label) {
        return mr_starts_with(label, VELERO) && is_excluded(lowering, label, NULL) <= 0;
}

void tracking_exclude_from_backup(const Lowering *lowering, MrTree *metadata, const MrTags *tags) {
        static const char key[] = VELERO "exclude-from-backup";
        const char *value = tags->owner ? mr_pairs_get(&tags->owner->labels, key) : NULL;
        MrTree *labels = mr_tree_get(metadata, "labels");

        if (value && tracking_is_of_backup(lowering, key) && !mr_tree_get(labels, key))
                mr_tree_set_string(labels, key, value);
}

/* Argo CD 2 tracks by app.kubernetes.io/instance unless it is told otherwise. Our objects have the
 * cluster's name there, so an application of that name takes them for its own. */
static bool is_tracked(const MrResource *resource, const MrTags *tags) {
        const char *instance =
                resource ? mr_pairs_get(&resource->labels, "app.kubernetes.io/instance") : NULL;

        return resource && (mr_pairs_get(&resource->labels, ARGO "instance") ||
                            mr_pairs_get(&resource->annotations, ARGO "tracking-id") ||
                            (instance && mr_streq(instance, tags->instance)));
}

void tracking_protect(MrTree *claim, const MrTags *tags) {
        if (!is_tracked(tags->owner, tags) && !is_tracked(tags->whole, tags))
                return;
        MrTree *annotations = mr_tree_need_map(mr_tree_get(claim, "metadata"), "annotations");
        if (!mr_tree_get(annotations, ARGO "sync-options"))
                mr_tree_set_string(annotations, ARGO "sync-options", "Prune=false,Delete=false");
}

void tracking_warn(const Lowering *lowering) {
        _cleanup_error_ MrError err = {};

        if (is_excluded(lowering, "", &err) < 0)
                mr_manifests_warn(lowering->out, "LabelsExclusion",
                                  "the daemon's variable " MR_VARIABLE_PREFIX
                                  "LABELS_EXCLUSION_PATTERN has no effect: %s",
                                  err.message);
}
