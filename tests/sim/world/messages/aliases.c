/* The addresses of Services, and the names that a DNS server reads from EndpointSlices. */

#include "objects.h"
#include "rights.h"

static const char *text_at(const MrTree *object, const char *path) {
        return mr_tree_string(mr_tree_find(object, path, false));
}

void sim_kubernetes_use_aliases(Sim *sim) {
        sim_watch_use_aliases(sim->kafka->kubernetes->watch);
}

/* Only aliases need an address here. The write of a hand-back has no name in its body. */
void aliases_assign_address(SimKafka *kafka, MrTree *service, const MrTree *former) {
        if (!mr_ends_with(object_name(service) ?: "", "-alias"))
                return;
        const char *old = text_at(former, "spec.clusterIPs[0]");
        _cleanup_free_ char *address = mr_strf("fd00::%x", (unsigned) ++kafka->n_serials);

        mr_tree_append(mr_tree_need_list(mr_tree_get(service, "spec"), "clusterIPs"),
                       mr_tree_new_string(old ?: address));
}

static const MrTree *service_at(const SimKafka *kafka, const char *address) {
        MR_TREE_EACH (service, objects_of(kafka, "Service"))
                if (mr_streq(text_at(service, "spec.clusterIPs[0]"), address))
                        return service;
        return NULL;
}

const MrTree *aliases_resolve(const SimKafka *kafka, const char *host, const char *service) {
        MR_TREE_EACH (slice, objects_of(kafka, "EndpointSlice"))
                if (mr_streq(text_at(slice, "endpoints[0].hostname"), host) &&
                    mr_streq(text_at(slice, "metadata.labels[\"kubernetes.io/service-name\"]"),
                             service))
                        return service_at(kafka, text_at(slice, "endpoints[0].addresses[0]"));
        return NULL;
}
