/* The table of kinds, sorted by manifest kind. */

#include "kinds.h"

#include <string.h>

#include "internal/names.h"
#include "kubernetes/lower/lower.h"

#define CORE "/api/v1"
#define NETWORKING "/apis/networking.k8s.io/v1"

#define GATEWAY "/apis/gateway.networking.k8s.io/"

/* Gateway API has v1 since 1.5. */
static const char *const former_gateways[] = {GATEWAY "v1alpha3", GATEWAY "v1alpha2", NULL};

const ApiKind api_kinds[] = {
        {"Build", "Build", BUILDS, "builds", RANK_SET, true, false, false},
        {"BuildConfig", "BuildConfig", BUILDS, "buildconfigs", RANK_FILES, true, false, false},
        {"ClusterRoleBinding", "ClusterRoleBinding", "/apis/rbac.authorization.k8s.io/v1",
         "clusterrolebindings", RANK_SHARED, true, true, true},
        {"ConfigMap", "ConfigMap", CORE, "configmaps", RANK_FILES, false, false, true},
        /* Kubernetes copies our usual label from a Service to its own slices. */
        {"EndpointSlice", "EndpointSlice", "/apis/discovery.k8s.io/v1", "endpointslices",
         RANK_SERVICE, true, false, true,
         "labelSelector=endpointslice.kubernetes.io%2Fmanaged-by%3D" MANAGER},
        /* Only Events say why a set cannot create its pod. */
        {"Event", "Event", "/apis/events.k8s.io/v1", "events", RANK_SET, true, false, false,
         "fieldSelector=regarding.kind%3DStatefulSet%2Creason%3DFailedCreate"},
        /* All streams, because they are the user's. */
        {"ImageStream", "ImageStream", IMAGES, "imagestreams", RANK_SET, true, false, false, ""},
        {"Ingress", "Ingress", NETWORKING, "ingresses", RANK_SERVICE, false, false, true},
        {"NetworkPolicy", "NetworkPolicy", NETWORKING, "networkpolicies", RANK_SHARED, false, false,
         true},
        /* All claims, because one that a user made for a retained volume has no label. */
        {"PersistentVolumeClaim", "PersistentVolumeClaim", CORE, "persistentvolumeclaims",
         RANK_CLAIM, false, false, true, ""},
        {"Pod", "Pod", CORE, "pods", RANK_SET, false, false, false},
        {"PodDisruptionBudget", "PodDisruptionBudget", "/apis/policy/v1", "poddisruptionbudgets",
         RANK_SHARED, false, false, true},
        /* Only Events have the output of a startup probe. */
        {"Event", "ProbeEvent", "/apis/events.k8s.io/v1", "events", RANK_SET, true, false, false,
         "fieldSelector=regarding.kind%3DPod%2Creason%3DUnhealthy"},
        /* Before Kubernetes 1.32, and for an exhausted quota, only Events quote the provider. */
        {"Event", "ResizeEvent", "/apis/events.k8s.io/v1", "events", RANK_CLAIM, true, false, false,
         "fieldSelector=regarding.kind%3DPersistentVolumeClaim%2Creason%3DVolumeResizeFailed"},
        {"Route", "Route", "/apis/route.openshift.io/v1", "routes", RANK_SERVICE, true, false,
         true},
        {"Secret", SECRET_OBJECT, CORE, "secrets", RANK_FILES, false, false, true},
        {"Service", "Service", CORE, "services", RANK_SERVICE, false, false, true},
        {"ServiceAccount", "ServiceAccount", CORE, "serviceaccounts", RANK_SHARED, false, false,
         true},
        {"StatefulSet", "StatefulSet", "/apis/apps/v1", "statefulsets", RANK_SET, false, false,
         true},
        {"TLSRoute", "TLSRoute", GATEWAY "v1", "tlsroutes", RANK_SERVICE, true, false, true, NULL,
         former_gateways},
        /* Kubernetes' own slices of our headless Services; see observe/zones.c. */
        {"EndpointSlice", "ZoneSlice", "/apis/discovery.k8s.io/v1", "endpointslices", RANK_SERVICE,
         true, false, false,
         "labelSelector=service.kubernetes.io%2Fheadless%2Capp.kubernetes.io%2Fmanaged-by%"
         "3D" MANAGER},
};

size_t api_kinds_size(void) {
        return MR_ELEMENTS(api_kinds);
}

const ApiKind *api_kind_of_manifest(const char *manifest) {
        for (size_t i = 0; i < MR_ELEMENTS(api_kinds); i++)
                if (mr_streq(api_kinds[i].manifest, manifest))
                        return &api_kinds[i];
        return NULL;
}

const char *api_version(const ApiKind *kind) {
        static const char named[] = "/apis/", core[] = "/api/";

        return kind->group + strlen(mr_starts_with(kind->group, named) ? named : core);
}

size_t api_versions_size(const ApiKind *kind) {
        size_t n = 1;

        while (kind->others && kind->others[n - 1])
                n++;
        return n;
}

const char *api_next_version(const ApiKind *kind, const char *group) {
        size_t n = api_versions_size(kind) - 1;

        for (size_t i = 0; i < n; i++)
                if (mr_streq(kind->others[i], group))
                        return i + 1 < n ? kind->others[i + 1] : kind->group;
        return n > 0 ? kind->others[0] : kind->group;
}

char *api_path(const ApiKind *kind, const char *ns, const char *name) {
        MrShortName set;

        if (name && mr_streq(kind->kind, "StatefulSet")) {
                set = mr_set_name(name);
                name = set.text;
        }
        ns = kind->is_global ? NULL : ns;
        return mr_strf("%s%s%s/%s%s%s", kind->group, ns ? "/namespaces/" : "", ns ? ns : "",
                       kind->plural, name ? "/" : "", name ? name : "");
}
