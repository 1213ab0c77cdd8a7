/* The platform of OpenShift clusters: the objects of Kubernetes, with routes, builds, and users
 * that the cluster assigns. */

#include <string.h>

#include "build-config.h"
#include "plugin.h"

/* The maximum length of a DNS label. */
#define LABEL_MAX 63

static const Flavor flavor = {
        .name = "OpenShift",
        .plugin = "openshift",
        .has_routes = true,
        .assigns_users = true,
        .dns_reads_slices = true,
        .has_builds = true,
        .builder = &config_builder,
};

#define NO_BUILD_POD "OpenShift runs the build, with its own pod, account and options"

static const MrExcept except[] = {
        KUBERNETES_EXCEPT,
        {"buildPod", false, NO_BUILD_POD},
        {"buildContainer", false, NO_BUILD_POD},
        {"buildServiceAccount", false, NO_BUILD_POD},
        {"additionalBuildOptions", false, NO_BUILD_POD},
        {"additionalPushOptions", false, NO_BUILD_POD},
        {"additionalKanikoOptions", false, NO_BUILD_POD},
        {},
};

/* The router names a default host ROUTE-NAMESPACE, and rejects the route if that is too long. */
static void warn_of_hosts(const char *ns, const MrParts *parts, MrManifests *ret) {
        PART_EACH (part, parts, MR_PART_SERVICE) {
                if (part->service.routing != MR_ROUTING_ROUTE || part->service.host)
                        continue;
                size_t n = strlen(part->service.route) + strlen("-") + strlen(ns);
                if (n > LABEL_MAX)
                        mr_manifests_warn(ret, "HostTooLong",
                                          "the default host of the route %s joins its name and "
                                          "namespace to %zu characters, and the limit is %d; set "
                                          "hosts in the listener, or use shorter names",
                                          part->service.route, n, LABEL_MAX);
        }
}

static int lower(const MrPlatformOps *platform, const char *ns, const MrParts *parts,
                 const MrFacts *facts, MrManifests *ret, MrError *err) {
        int r = kubernetes_lower(platform, ns, parts, facts, ret, err);

        if (r >= 0)
                warn_of_hosts(ns, parts, ret);
        return r;
}

/* All other ops are those of Kubernetes. */
#define kubernetes_lower lower
static const MrPlatformOps ops = KUBERNETES_OPS(&flavor, except);

_public_
const MrPlugin mr_plugin = {
        MR_PLUGIN_HEADER,
        .name = "openshift",
        .doc = "OpenShift clusters: what Kubernetes has, and routes.",
        .platform = &ops,
};
