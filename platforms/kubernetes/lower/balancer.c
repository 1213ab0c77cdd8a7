#include "balancer.h"

#include "internal/balancers.h"

#define BETA "service.beta.kubernetes.io/"
#define AWS_SCHEME BETA "aws-load-balancer-scheme"

static const struct Private {
        const char *key, *values;
        const char *beside; /* it matters only with this private annotation; may be NULL */
} privates[] = {
        {AWS_SCHEME, "internal"},
        /* Only the controller that this one chooses reads the scheme. */
        {BETA "aws-load-balancer-type", "external|nlb-ip", AWS_SCHEME},
        /* Any value that is not false counts, such as a network. */
        {BETA "aws-load-balancer-internal", "(?!(?i:false|f|0)$).+"},
        {BETA "azure-load-balancer-internal", "true"},
        {"networking.gke.io/load-balancer-type", "[Ii]nternal"},
        {"cloud.google.com/load-balancer-type", "[Ii]nternal"},
        {BETA "oci-load-balancer-internal", "true"},
        {"oci-network-load-balancer.oraclecloud.com/internal", "true"},
        {BETA "openstack-internal-load-balancer", "true"},
        {BETA "alibaba-cloud-loadbalancer-address-type", "intranet"},
        {"service.kubernetes.io/ibm-load-balancer-cloud-provider-ip-type", "private"},
        {BETA "do-loadbalancer-network", "INTERNAL"},
        {"load-balancer.hetzner.cloud/disable-public-network", "true"},
};

static bool is_private(const struct Private *row, const char *value) {
        return value && mr_matches(value, row->values);
}

MrTree *balancer_private_annotations(const MrTree *annotations) {
        MrTree *found = NULL;

        for (const struct Private *row = privates; row < privates + MR_ELEMENTS(privates); row++) {
                const char *value = mr_tree_get_string(annotations, row->key);
                if (!is_private(row, value))
                        continue;
                found = found ?: mr_tree_new_map();
                mr_tree_set_string(found, row->key, value);
        }
        return found;
}

static const char *private_value(const struct Private *row, const MrTree *siblings) {
        const MrTree *values = mr_tree_get(siblings, row->key);

        for (size_t i = 0; i < mr_tree_size(values); i++)
                if (is_private(row, mr_tree_key(values, i)))
                        return mr_tree_key(values, i);
        return NULL;
}

/* A value that the spec writes for this Service wins. But its own annotations count before a
 * template, which otherwise replaces them. */
static bool is_public_by_spec(const struct Private *row, const MrService *service,
                              const MrTree *annotations) {
        const char *value = mr_tree_get_string(annotations, row->key),
                   *own = mr_tree_get_string(mr_tree_get(service->own, "annotations"), row->key);

        return value && !is_private(row, value) && !is_private(row, own);
}

void balancer_keep_private(Lowering *lowering, const MrService *service, MrTree *body) {
        const MrTree *siblings = mr_tree_get(service->options, MR_SIBLING_ANNOTATIONS);
        const KubeService found = lower_seen_service(lowering, service->name);
        MrTree *metadata = mr_tree_get(body, "metadata");

        for (const struct Private *row = privates; row < privates + MR_ELEMENTS(privates); row++) {
                const MrTree *annotations = mr_tree_get(metadata, "annotations");
                const char *value = private_value(row, siblings);
                if (!value || is_private(row, mr_tree_get_string(annotations, row->key)) ||
                    is_public_by_spec(row, service, annotations) ||
                    (row->beside &&
                     !is_private(privates, mr_tree_get_string(annotations, row->beside))))
                        continue;
                /* The cloud would replace the load balancer, and cut off its clients. */
                if (!found.class || mr_tree_get(found.private_annotations, row->key))
                        mr_tree_set_string(mr_tree_need_map(metadata, "annotations"), row->key,
                                           value);
                else if (!row->beside)
                        mr_manifests_warn(
                                lowering->out, "PublicLoadBalancer",
                                "the load balancer of service %s may be public, because it "
                                "lacks the annotation %s: %s of its siblings; delete the "
                                "service so that it is recreated, or give it that "
                                "annotation in the spec",
                                service->name, row->key, value);
        }
}
